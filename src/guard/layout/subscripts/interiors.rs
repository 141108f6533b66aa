//! Finds the resized arrays whose *interior* has moved, which the bounds do not show.
//!
//! From `u(n)` to `u(n+2)`, the array seems to grow at its upper end. If a loop now sets `u(2:n+1)` in place of
//! `u(1:n)`, it has a ghost cell at each end instead.

use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

use super::ranges::RangedUse;
use crate::layout::calls::ProceduresByName;
use crate::snapshot::affine::{SymbolicSubscript, is_zero, minus};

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
        let moves = resized.filter_map(|dimension| uses.iter().find_map(|ranged| move_in(ranged, dimension)));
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

fn move_in(ranged: &RangedUse<'_>, dimension: usize) -> Option<InteriorMove> {
    let ranges = [ranged.old_ranges.as_ref()?.get(dimension)?, ranged.ranges.get(dimension)?];
    let [SymbolicSubscript::Section(old_first, old_last, _), SymbolicSubscript::Section(first, last, _)] = ranges
    else {
        return None;
    };
    let shift = minus(first.as_ref()?, old_first.as_ref()?);
    let has_moved = !is_zero(&shift) && shift == minus(last.as_ref()?, old_last.as_ref()?);
    has_moved.then(|| InteriorMove { dimension, ranges: ranges.map(Clone::clone) })
}
