//! The uses of an array as evidence for its layout.

use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::align::MatchedUse;
use crate::align::dimensions::LayoutChange;
use crate::layout::subscripts::UsePair;
use crate::snapshot::affine::SymbolicSubscript::Index;
use crate::snapshot::{ArrayUse, StatementSnapshot};

/// Counts the array uses whose subscripts changed in the way that the candidate mapping `layout` predicts.
pub(super) fn count_votes(layout: &LayoutChange, uses: &[MatchedUse<'_>]) -> usize {
    uses.iter().filter(|MatchedUse { old, new, .. }| votes_for(layout, old, new)).count()
}

/// Returns whether the subscripts of a use are up to date for a layout, if its loops are taken to be unchanged.
fn votes_for(layout: &LayoutChange, old: &ArrayUse, new: &ArrayUse) -> bool {
    // A use inside subscripts moves with them, so its counterpart is uncertain.
    if new.subscripts.is_none() || new.nested_reference.is_some() {
        return false;
    }

    // A new dimension at the same rank replaces one. That needs other variables, as from `a(i,j)` to `a(i,k)`; new
    // bounds in an allocation show only another size.
    let has_other_variables =
        |dimension: usize| match [old, new].map(|array_use| array_use.subscript_list().get(dimension)) {
            [Some(Index(before)), Some(Index(after))] => !new.has_bounds() && !before.has_same_terms(after),
            _ => false,
        };
    if layout.rank() == layout.old_rank && !layout.added_dimensions().into_iter().all(has_other_variables) {
        return false;
    }

    UsePair::in_same_loops(old, new, layout).is_up_to_date()
}

/// Returns the statements with a use that follows a new layout, and does not fit the old one.
pub(super) fn following_statements<'s>(layout: &LayoutChange, uses: &[MatchedUse<'s>]) -> Vec<&'s StatementSnapshot> {
    let identity = LayoutChange::identity(layout.old_rank);
    let following = uses
        .iter()
        .filter(|MatchedUse { old, new, .. }| votes_for(layout, old, new) && !votes_for(&identity, old, new));
    let mut statements = Vec::from_iter(following.map(|matched| matched.statement));
    statements.dedup_by(|left, right| std::ptr::eq(*left, *right));
    statements
}

/// Withdraws the swaps for which the bounds are unchanged and one statement is the only evidence: `b(i,j) = a(j,i)` may
/// be a deliberate transposition. They stay if that statement uses an array whose swap has better evidence.
pub(super) fn withdraw_lone_swaps(
    layouts: &mut FxHashMap<EntityId, LayoutChange>,
    uses: &FxHashMap<&EntityId, Vec<MatchedUse<'_>>>,
    has_same_bounds: &dyn Fn(&EntityId) -> bool,
) {
    let mut lone_swaps = Vec::new();
    let mut moved_arrays = FxHashSet::default();
    for (array, layout) in layouts.iter().filter(|(_, layout)| layout.moves_dimensions()) {
        let uses = uses.get(array).map(Vec::as_slice).unwrap_or_default();
        if has_same_bounds(array)
            && let [statement] = following_statements(layout, uses)[..]
        {
            lone_swaps.push((array.clone(), statement));
        } else {
            moved_arrays.insert(array.clone());
        }
    }

    for (array, statement) in lone_swaps {
        if !statement.uses.iter().any(|array_use| moved_arrays.contains(&array_use.array)) {
            layouts.remove(&array);
        }
    }
}
