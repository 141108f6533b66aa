//! The variables that a unit mentions.

use std::collections::{BTreeMap, BTreeSet};

use camfort_semantics::flow::{FlowPosition, UnitFlow, canonical};
use camfort_semantics::names::{Resolved, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Reference, StatementId, Tree};
use rustc_hash::FxHashMap;

/// The variables that a unit mentions.
#[derive(Debug, Default)]
pub(super) struct Mentioned {
    /// The mentioned variables and components, keyed by the symbol of the first name: `a` for `a%b`.
    pub variables: BTreeMap<SymbolId, BTreeSet<ArrayKey>>,
    /// The integer arrays whose elements are referenced, keyed by the positions at which they may change.
    pub changed_arrays: FxHashMap<FlowPosition, Vec<ArrayKey>>,
}

impl Mentioned {
    /// Collects the variables that a unit mentions.
    pub(super) fn new(tree: &Tree, resolved: &Resolved, flow: &UnitFlow) -> Self {
        let mut found = Mentioned::default();
        let mut arrays: BTreeMap<SymbolId, BTreeSet<ArrayKey>> = BTreeMap::new();
        for &id in &flow.statements {
            walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
                let Some(first) = reference.parts.first() else { return };
                let Some(symbol) = resolved.symbol_at(id, first.name.name) else { return };
                let is_integer_element = is_integer_element(tree, resolved, id, symbol, reference);
                let symbol = canonical(resolved, symbol);
                if is_integer_element {
                    arrays.entry(symbol).or_default().insert(ArrayKey::canonical(resolved, symbol, &reference.parts));
                }
                for length in 1..=reference.parts.len() {
                    found.variables.entry(symbol).or_default().insert(ArrayKey::canonical(
                        resolved,
                        symbol,
                        &reference.parts[..length],
                    ));
                }
            });
        }
        for (symbol, position) in &flow.effects.changes {
            for array in arrays.get(symbol).into_iter().flatten() {
                found.changed_arrays.entry(*position).or_default().push(array.clone());
            }
        }
        found
    }
}

/// Returns whether a reference is an element or section of an integer array.
fn is_integer_element(
    tree: &Tree,
    resolved: &Resolved,
    id: StatementId,
    symbol: SymbolId,
    reference: &Reference,
) -> bool {
    let has_subscripts = reference.parts.last().is_some_and(|part| part.lists.len() == 1);
    let type_ = || match reference.parts.len() {
        1 => resolved.symbol(symbol).shape.as_ref().and(resolved.symbol(symbol).type_),
        _ => resolved.type_of(tree, id, reference),
    };
    has_subscripts && type_().is_some_and(|type_| type_.is_integer())
}
