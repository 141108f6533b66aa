//! The parts of declarations that matter to the whole program: global names, initial values and aliases.

use camfort_semantics::identity::EntityId;
use camfort_semantics::names::{Resolved, ScopeKind, SymbolId, SymbolKind};
use camfort_syntax::{
    Construct, DataSet, Expression, ExpressionKind, GenericSpec, Identifier, Name, StatementId, StatementKind, Tree,
    UnitKind,
};

/// Returns whether a symbol is a variable that a main program shares with its internal procedures and nothing else.
pub(crate) fn is_program_variable(tree: &Tree, resolved: &Resolved, symbol: SymbolId) -> bool {
    let variable = resolved.symbol(symbol);
    let ScopeKind::Unit(unit) = resolved.scope_kind(variable.scope) else { return false };
    tree.units[unit].kind == UnitKind::MainProgram
        && tree.units[unit].contains.is_some()
        && matches!(variable.kind, SymbolKind::Variable)
        && !(variable.use_associated || variable.in_common || variable.is_doubtful)
}

/// Returns the identity of an entity of a module, or of a variable that a main program
/// [shares](is_program_variable).
pub(crate) fn module_or_program_variable(tree: &Tree, resolved: &Resolved, symbol: SymbolId) -> Option<EntityId> {
    if is_program_variable(tree, resolved, symbol) {
        // Other files may have a main program or a module of the same name.
        return Some(resolved.identity(tree, symbol).with_file(Some(&tree.source.texts.root().path.to_string_lossy())));
    }
    resolved.module_entity(tree, symbol)
}

/// Returns whether an expression is a reference to NULL.
pub(crate) fn is_null(tree: &Tree, expression: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &expression.kind else { return false };
    matches!(reference.parts.as_slice(), [part] if tree.names.text(part.name.name) == "null" && !part.lists.is_empty())
}

/// Returns the variables in one `objects /values/` pair of a DATA statement, with their values. The result is empty
/// unless each object is a plain name with one value.
pub fn data_values(data_set: &DataSet) -> Vec<(Identifier, &Expression)> {
    let name = |object: &Expression| match &object.kind {
        ExpressionKind::Reference(reference) => reference.as_name(),
        _ => None,
    };
    let names: Option<Vec<Identifier>> = data_set.objects.iter().map(name).collect();
    let has_repeats = data_set.values.iter().any(|value| matches!(value.kind, ExpressionKind::Repeat(..)));
    match names {
        Some(names) if names.len() == data_set.values.len() && !has_repeats => {
            names.into_iter().zip(&data_set.values).collect()
        }
        _ => Vec::new(),
    }
}

/// The aliases through which the procedures and variables of a file may be referenced.
#[derive(Default)]
pub(crate) struct DeclaredAliases {
    /// Pairs of an alias and a name that it may stand for. Aliases are generic names, bindings and renames.
    pub pairs: Vec<(String, String)>,
    /// The procedures that have a binding or a generic interface of their own name.
    pub self_aliased: Vec<String>,
    /// The procedures that are called without being named: final procedures, defined operations and assignments.
    pub implicitly_called: Vec<String>,
}

impl DeclaredAliases {
    /// Adds the aliases that a tree declares.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only these declarations introduce another name")]
    pub(super) fn add(&mut self, tree: &Tree) {
        let text = |name: Name| tree.names.text(name).to_owned();
        let mut add = |alias: Option<Name>, target: Name| match alias {
            Some(alias) if alias == target => self.self_aliased.push(text(target)),
            Some(alias) => self.pairs.push((text(alias), text(target))),
            None => self.implicitly_called.push(text(target)),
        };
        let name_of = |spec: &GenericSpec| if let GenericSpec::Name(name) = spec { Some(name.name) } else { None };
        let enclosing_generic = |id: StatementId| {
            let header = *tree.constructs[tree.construct_of[id]?].headers.first()?;
            let StatementKind::Interface { generic, .. } = &tree.statements[header].kind else { return None };
            generic.as_ref()
        };
        for (id, statement) in tree.statements.iter_enumerated() {
            match &statement.kind {
                StatementKind::Use { items, .. } => {
                    for (local, remote) in items.iter().filter_map(|item| item.renaming()) {
                        add(Some(local.name), remote.name);
                    }
                }
                StatementKind::ModuleProcedure { names, .. } => {
                    if let Some(generic) = enclosing_generic(id) {
                        names.iter().for_each(|specific| add(name_of(generic), specific.name));
                    }
                }
                StatementKind::TypeBoundProcedure { bindings, .. } => {
                    for binding in bindings {
                        add(Some(binding.name.name), binding.target.unwrap_or(binding.name).name);
                    }
                }
                StatementKind::Generic { spec, targets, .. } => {
                    targets.iter().for_each(|target| add(name_of(spec), target.name))
                }
                StatementKind::Final(names) => names.iter().for_each(|procedure| add(None, procedure.name)),
                _ => {}
            }
        }
        for (unit, body) in tree.units.iter_enumerated().filter(|(_, unit)| unit.kind == UnitKind::InterfaceBody) {
            let is_opened_before = |block: &&Construct| {
                Some(block.unit) == body.parent && block.headers.first().is_some_and(|&header| header < body.first)
            };
            let block = tree.constructs.iter().filter(is_opened_before).rfind(|block| body.last <= block.last);
            let generic = block.and_then(|block| enclosing_generic(*block.headers.first()?));
            if let (Some(generic), Some(specific)) = (generic, tree.unit_name(unit)) {
                add(name_of(generic), specific);
            }
        }
    }
}
