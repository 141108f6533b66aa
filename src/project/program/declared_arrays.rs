//! The declarations of a file: array shapes and members of COMMON blocks.

use std::collections::BTreeMap;

use camfort_semantics::names::{Resolved, ScopeKind, SymbolId, SymbolType};
use camfort_syntax::{ArraySpec, DimensionSpec, NamedGroup, StatementId, StatementKind, Tree, UnitId};
use rustc_hash::FxHashMap;

use super::scan::variable_name;

/// The arrays that a file declares, and the members of its COMMON blocks.
#[derive(Debug, Default)]
pub struct DeclaredArrays<'t> {
    specs: FxHashMap<SymbolId, (StatementId, &'t ArraySpec)>,
    common_names: FxHashMap<SymbolId, String>,
    common_members: FxHashMap<Option<UnitId>, Vec<SymbolId>>,
}

impl<'t> DeclaredArrays<'t> {
    pub fn new(tree: &'t Tree, resolved: &Resolved) -> Self {
        let mut arrays = DeclaredArrays::default();
        // Several statements of a unit can continue the same block.
        let mut blocks: BTreeMap<(Option<UnitId>, String), Vec<SymbolId>> = BTreeMap::new();
        for (id, statement) in tree.statements.iter_enumerated() {
            if let ScopeKind::Type(_) = resolved.scope_kind(resolved.scope_of(id)) {
                continue;
            }
            for (entity, spec) in statement.kind.shapes() {
                if let Some(symbol) = resolved.symbol_at(id, entity.name.name) {
                    arrays.specs.insert(symbol, (id, spec));
                }
            }
            if let StatementKind::Common(groups) = &statement.kind {
                for group in groups {
                    let members = blocks.entry((tree.unit_of[id], block_name(tree, group))).or_default();
                    let symbols = group.entities.iter().filter_map(|entity| resolved.symbol_at(id, entity.name.name));
                    members.extend(symbols);
                }
            }
        }
        for ((unit, block), members) in blocks {
            arrays.common_members.entry(unit).or_default().extend(&members);
            let mut offset = 0;
            for &member in &members {
                let variable = resolved.symbol(member);
                // After an array or a member of another type, the storage offset is unknown.
                let has_default_size = |type_: SymbolType| type_.kind.is_none() && type_.length.is_none();
                let type_ = variable.type_.filter(|type_| variable.shape.is_none() && has_default_size(*type_));
                let Some(bytes) = type_.and_then(|type_| type_.bytes()) else { break };
                arrays.common_names.insert(member, format!("/{block}/{offset}"));
                offset += bytes;
            }
        }
        arrays
    }

    /// Returns the declared shape of an array and the statement that declares it.
    pub fn spec(&self, symbol: SymbolId) -> Option<(StatementId, &'t ArraySpec)> {
        self.specs.get(&symbol).copied()
    }

    /// Returns whether an array is declared with an explicit shape or an assumed size.
    pub fn has_explicit_shape(&self, symbol: SymbolId) -> bool {
        let is_colon = |dimension: &DimensionSpec| matches!(dimension, DimensionSpec::Colon(_));
        self.spec(symbol).is_some_and(|(_, spec)| !spec.dimensions.iter().any(is_colon))
    }

    pub fn specs(&self) -> impl Iterator<Item = (SymbolId, StatementId, &'t ArraySpec)> + '_ {
        self.specs.iter().map(|(&symbol, &(statement, spec))| (symbol, statement, spec))
    }

    /// Returns a program-wide name for a module variable or a scalar in a COMMON block.
    pub fn global_name(&self, tree: &Tree, resolved: &Resolved, symbol: SymbolId) -> Option<String> {
        let variable = resolved.symbol(symbol);
        if variable.in_common {
            return self.common_names.get(&symbol).cloned();
        }
        variable_name(tree, resolved, symbol)
    }

    /// Returns the variables that a unit has in COMMON blocks.
    pub fn common_variables(&self, unit: UnitId) -> &[SymbolId] {
        self.common_members.get(&Some(unit)).map_or(&[], Vec::as_slice)
    }
}

fn block_name(tree: &Tree, group: &NamedGroup) -> String {
    group.name.map_or(String::new(), |name| tree.names.text(name.name).to_owned())
}
