//! The declarations of a file: array shapes and members of COMMON blocks.

use std::collections::BTreeMap;

use camfort_semantics::names::{Resolved, ScopeKind, SymbolId};
use camfort_syntax::forms::Shifted;
use camfort_syntax::{ArraySpec, DimensionSpec, NamedGroup, StatementId, StatementKind, Tree, UnitId};
use rustc_hash::{FxHashMap, FxHashSet};

use super::scan::variable_name;

/// The largest last bound that old code writes in place of `*`.
const MAX_PLACEHOLDER: i64 = 3;
/// The same limit for an array of rank 1. `x(3)` is usually a point in space.
const MAX_VECTOR_PLACEHOLDER: i64 = 2;
/// The number of procedures with a dummy argument such as `x(1)` that shows a file to be in the style of FORTRAN 66.
const MIN_OLD_PROCEDURES: usize = 2;

/// The arrays that a file declares, and the members of its COMMON blocks.
#[derive(Debug, Default)]
pub struct DeclaredArrays<'t> {
    specs: FxHashMap<SymbolId, (StatementId, &'t ArraySpec)>,
    common: FxHashMap<SymbolId, String>,
    members: FxHashMap<Option<UnitId>, Vec<SymbolId>>,
    last_in_common: FxHashSet<SymbolId>,
    /// Whether the file writes `x(1)` for `x(*)`, which FORTRAN 66 lacked.
    is_old_style: bool,
}

impl<'t> DeclaredArrays<'t> {
    /// Collects the declarations of a file.
    pub fn new(tree: &'t Tree, resolved: &Resolved) -> Self {
        let mut found = DeclaredArrays::default();
        // Several statements of a unit can continue the same block.
        let mut blocks: BTreeMap<(Option<UnitId>, String), Vec<SymbolId>> = BTreeMap::new();
        for (id, statement) in tree.statements.iter_enumerated() {
            if let ScopeKind::Type(_) = resolved.scope_kind(resolved.scope_of(id)) {
                continue;
            }
            for (entity, spec) in statement.kind.shapes() {
                if let Some(symbol) = resolved.symbol_at(id, entity.name.name) {
                    found.specs.insert(symbol, (id, spec));
                }
            }
            if let StatementKind::Common(groups) = &statement.kind {
                for group in groups {
                    let members = blocks.entry((tree.unit_of[id], block_name(tree, group))).or_default();
                    let named = group.entities.iter().filter_map(|entity| resolved.symbol_at(id, entity.name.name));
                    members.extend(named);
                }
            }
        }
        for ((unit, block), members) in blocks {
            found.members.entry(unit).or_default().extend(&members);
            found.last_in_common.extend(members.last());
            let mut offset = 0;
            for &member in &members {
                let of = resolved.symbol(member);
                // After an array or a member of another type, the storage offset is unknown.
                let is_plain =
                    |type_: camfort_semantics::names::SymbolType| type_.kind.is_none() && type_.length.is_none();
                let type_ = of.type_.filter(|type_| of.shape.is_none() && is_plain(*type_));
                let Some(bytes) = type_.and_then(|type_| type_.bytes()) else { break };
                found.common.insert(member, format!("/{block}/{offset}"));
                offset += bytes;
            }
        }
        let open_ended = found.specs.keys().filter(|&&symbol| found.is_plain_dummy_up_to(resolved, symbol, 1));
        let procedures = FxHashSet::from_iter(open_ended.map(|&symbol| resolved.symbol(symbol).scope));
        found.is_old_style = procedures.len() >= MIN_OLD_PROCEDURES;
        found
    }

    /// Returns whether the small last bound of a dummy argument may stand for `*`. Code that writes `x(1)` for this
    /// also writes `x(2)` or `x(n,3)`, so that the compiler accepts these constant subscripts.
    pub fn has_placeholder_bound(&self, resolved: &Resolved, symbol: SymbolId) -> bool {
        let is_vector = self.spec(symbol).is_some_and(|(_, spec)| spec.dimensions.len() == 1);
        let limit = if is_vector { MAX_VECTOR_PLACEHOLDER } else { MAX_PLACEHOLDER };
        self.is_old_style && self.is_plain_dummy_up_to(resolved, symbol, limit)
    }

    /// Tests whether a symbol is a dummy argument without INTENT whose last extent is a literal from 1 to `limit`.
    fn is_plain_dummy_up_to(&self, resolved: &Resolved, symbol: SymbolId, limit: i64) -> bool {
        let (variable, last) = (resolved.symbol(symbol), self.spec(symbol).and_then(|(_, it)| it.dimensions.last()));
        let Some(DimensionSpec::Explicit(None, upper)) = last else { return false };
        variable.is_dummy
            && variable.intent.is_none()
            && (1..=limit).any(|it| Shifted::new(upper) == Shifted::literal(it))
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

    /// Returns all declared arrays.
    pub fn specs(&self) -> impl Iterator<Item = (SymbolId, StatementId, &'t ArraySpec)> + '_ {
        self.specs.iter().map(|(&symbol, &(statement, spec))| (symbol, statement, spec))
    }

    /// Returns a program-wide name for a module variable or a scalar in a COMMON block.
    pub fn global_name(&self, tree: &Tree, resolved: &Resolved, symbol: SymbolId) -> Option<String> {
        let variable = resolved.symbol(symbol);
        if variable.in_common {
            return self.common.get(&symbol).cloned();
        }
        variable_name(tree, resolved, symbol)
    }

    /// Returns the variables that a unit has in COMMON blocks.
    pub fn in_common(&self, unit: UnitId) -> &[SymbolId] {
        self.members.get(&Some(unit)).map_or(&[], Vec::as_slice)
    }

    /// Returns whether a variable is the last member of a COMMON block.
    pub fn is_last_in_common(&self, symbol: SymbolId) -> bool {
        self.last_in_common.contains(&symbol)
    }
}

fn block_name(tree: &Tree, group: &NamedGroup) -> String {
    group.name.map_or(String::new(), |name| tree.names.text(name.name).to_owned())
}
