//! The initial values in the declarations of a file.

use camfort_semantics::names::{Resolved, SymbolId, TypeId};
use camfort_syntax::{Expression, Initializer, StatementId, StatementKind, Tree, UnitKind};
use rustc_hash::FxHashMap;

use super::scan::data_values;

/// The initial values of variables, named constants and components.
#[derive(Debug, Default)]
pub struct InitialValues<'t> {
    variables: FxHashMap<SymbolId, (StatementId, &'t Expression)>,
    components: FxHashMap<(String, String), (StatementId, &'t Expression)>,
    modules: FxHashMap<(String, String), (StatementId, &'t Expression)>,
}

impl<'t> InitialValues<'t> {
    pub fn new(tree: &'t Tree, resolved: &Resolved) -> Self {
        let mut values = InitialValues::default();
        for (id, statement) in tree.statements.iter_enumerated() {
            // The real build may give other values.
            if tree.source.is_replaceable(statement.span) {
                continue;
            }
            #[expect(clippy::wildcard_enum_match_arm, reason = "an initial value that is not found here is unknown")]
            match &statement.kind {
                StatementKind::TypeDeclaration(declaration) => {
                    let enclosing_type = resolved.enclosing_type(tree, id);
                    for entity in &declaration.entities {
                        let Some(Initializer::Value(value)) = entity.initial.as_deref() else { continue };
                        if let Some(enclosing_type) = enclosing_type {
                            let key = (
                                tree.names.text(enclosing_type).to_owned(),
                                tree.names.text(entity.name.name).to_owned(),
                            );
                            values.components.insert(key, (id, value));
                        } else if let Some(symbol) = resolved.symbol_at(id, entity.name.name) {
                            values.variables.insert(symbol, (id, value));
                        }
                    }
                }
                StatementKind::Parameter(constants) => {
                    for (name, value) in constants {
                        if let Some(symbol) = resolved.symbol_at(id, name.name) {
                            values.variables.insert(symbol, (id, value));
                        }
                    }
                }
                StatementKind::Data(sets) => {
                    for (variable, value) in sets.iter().flat_map(data_values) {
                        if let Some(symbol) = resolved.symbol_at(id, variable.name) {
                            values.variables.insert(symbol, (id, value));
                        }
                    }
                }
                _ => {}
            }
        }
        for (&symbol, &value) in &values.variables {
            if let Some(unit) = tree.unit_of[value.0].filter(|&unit| tree.units[unit].kind == UnitKind::Module) {
                let key = (tree.unit_path(unit), tree.names.text(resolved.symbol(symbol).name).to_owned());
                values.modules.insert(key, value);
            }
        }
        values
    }

    /// Returns the initial value of a module's variable or named constant.
    pub fn module_value(&self, module: &str, name: &str) -> Option<(StatementId, &'t Expression)> {
        self.modules.get(&(module.to_owned(), name.to_owned())).copied()
    }

    /// Returns the initial value of a variable or named constant, and the statement that specifies it.
    pub fn variable_value(&self, symbol: SymbolId) -> Option<(StatementId, &'t Expression)> {
        self.variables.get(&symbol).copied()
    }

    /// Returns the default initial value of a component.
    pub fn component_value(
        &self,
        resolved: &Resolved,
        type_: TypeId,
        component: &str,
    ) -> Option<(StatementId, &'t Expression)> {
        let name = resolved.derived_type(type_)?.name.clone();
        self.components.get(&(name, component.to_owned())).copied()
    }
}
