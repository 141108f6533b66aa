//! Finds the resized arrays whose *interior* has moved, which the bounds do not show.
//!
//! From `u(n)` to `u(n+2)`, the array seems to grow at its upper end. If a loop now sets `u(2:n+1)` in place of
//! `u(1:n)`, it has a ghost cell at each end instead.

use camfort_project::workspace::Side::Old;
use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

use super::ranges::RangedUse;
use crate::layout::calls::ProceduresByName;
use crate::snapshot::affine::{SymbolicSubscript, is_inquiry, is_negative, is_zero, minus, names_in_sum};
use crate::snapshot::footprints::range_ends;

/// A range of indices whose ends have both moved by the same amount.
#[derive(Clone)]
pub(super) struct InteriorMove {
    pub dimension: usize,
    /// The old and the new range.
    pub ranges: [SymbolicSubscript; 2],
}

/// Returns the moves that the uses of each array show, or those of an array on the other side of one of its calls.
pub(super) fn interior_moves<'s>(
    uses: &FxHashMap<&'s EntityId, Vec<RangedUse<'s>>>,
    calls: &ProceduresByName<'_, 's>,
) -> FxHashMap<&'s EntityId, Vec<InteriorMove>> {
    let mut own = FxHashMap::default();
    for (&array, uses) in uses {
        let layout = calls.changes.layout(array, 0);
        let resized = (0..layout.rank()).filter(|&dimension| layout.bounds[dimension].is_resized());
        let moves = resized.filter_map(|dimension| {
            let bounds = calls.changes.bounds(array)?[Old].get(dimension)?;
            uses.iter().find_map(|ranged| move_in(ranged, dimension, bounds))
        });
        own.insert(array, Vec::from_iter(moves));
    }

    let mut all = own.clone();
    for RangedUse { unit, array_use, .. } in
        uses.values().flatten().filter(|ranged| ranged.array_use.has_all_elements())
    {
        let Some((_, dummy)) = calls.dummy(unit, array_use) else { continue };
        for [from, to] in [[&array_use.array, &dummy.array], [&dummy.array, &array_use.array]] {
            if let Some(moves) = all.get_mut(to).filter(|moves| moves.is_empty()) {
                moves.extend(own.get(from).into_iter().flatten().cloned());
            }
        }
    }
    all
}

/// Returns the move that a use shows in a dimension, given the old bounds of that dimension.
fn move_in(ranged: &RangedUse<'_>, dimension: usize, bounds: &SymbolicSubscript) -> Option<InteriorMove> {
    let new = ranged.ranges.get(dimension)?;
    let old = ranged.old_ranges.as_ref()?.get(dimension).unwrap_or(&SymbolicSubscript::WHOLE);
    let old = if *old == SymbolicSubscript::WHOLE { &bounds.with_lower_bound() } else { old };
    let ((old_first, old_last), (first, last)) = (range_ends(old)?, range_ends(new)?);
    // From `u(n)` to `u(n+1)`, an index only follows the end.
    if matches!(new, SymbolicSubscript::Index(_)) && new.names().all(|name| bounds.has_name(name)) {
        return None;
    }

    let (shift, shift_of_last) = (minus(first, old_first), minus(last, old_last));
    // `2:size(u)-1` does not show how far its end has moved.
    let may_move_alike = !is_negative(&shift) && names_in_sum(last).any(is_inquiry);
    // `lbound(u,1)+1` may be the old first index.
    let is_shifted = !is_zero(&shift) && !names_in_sum(&shift).any(is_inquiry);
    let has_moved = is_shifted && (shift == shift_of_last || may_move_alike);
    has_moved.then(|| InteriorMove { dimension, ranges: [old.clone(), new.clone()] })
}
