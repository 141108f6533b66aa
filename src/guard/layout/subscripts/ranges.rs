//! The indices that a subscript runs through in its loops, and their distance from the bounds.

use crate::snapshot::LoopBounds;
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, minus};
use crate::snapshot::footprints::{range_ends, swept_range};

/// Returns the indices that a subscript takes in some loops, which are listed outermost first.
pub(crate) fn range_in_loops(index: &SymbolicSubscript, loops: &[&LoopBounds]) -> SymbolicSubscript {
    loops
        .iter()
        .rev()
        .fold(index.clone(), |index, around| swept_range(&index, &Atom::variable(&around.variable), &around.bounds))
}

/// Returns the distance from each end of a dimension to the indices that a subscript takes in some loops. A distance is
/// negative outside the bounds: for `i+1` in `do i = 1, n` and the bounds `1:n`, the distances are 1 and -1.
pub(crate) fn clearances(
    index: &SymbolicSubscript,
    bounds: &SymbolicSubscript,
    loops: &[&LoopBounds],
) -> [Option<SymbolicSum>; 2] {
    let index = match index {
        SymbolicSubscript::Section(first, last, _) => {
            let last = last.clone().or_else(|| bounds.upper().cloned());
            SymbolicSubscript::Section(first.clone().or_else(|| Some(bounds.lower())), last, None)
        }
        index => index.clone(),
    };
    let range = range_in_loops(&index, loops);
    let Some((first, last)) = range_ends(&range) else { return [None, None] };
    [Some(minus(first, &bounds.lower())), bounds.upper().map(|upper| minus(upper, last))]
}
