//! The indices that a subscript runs through in its loops, and their distance from the bounds.

use std::cell::LazyCell;

use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

use super::loops::UnitLoops;
use crate::align::AlignedVersions;
use crate::layout::ChangedArrays;
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, minus, names_in_list};
use crate::snapshot::footprints::{range_ends, swept_range};
use crate::snapshot::{ArrayUse, LoopBounds, StatementSnapshot, UnitSnapshot, UseKind};

/// A use in the new version, with the indices that each of its subscripts runs through. A whole array has none.
pub(crate) struct RangedUse<'s> {
    pub unit: &'s UnitSnapshot,
    pub statement: &'s StatementSnapshot,
    pub array_use: &'s ArrayUse,
    pub ranges: Vec<SymbolicSubscript>,
    /// The old version of the use.
    pub old: Option<&'s ArrayUse>,
    pub old_ranges: Option<Vec<SymbolicSubscript>>,
}

impl RangedUse<'_> {
    /// Returns whether the subscripts and the loops around them are written as before.
    pub(crate) fn is_unchanged(&self) -> bool {
        self.old_ranges.as_ref() == Some(&self.ranges)
    }
}

/// Returns whether a condition in its unit may keep a subscript of a use from the ends of its range.
pub(crate) fn has_tested_index(array_use: &ArrayUse, unit: &UnitSnapshot) -> bool {
    names_in_list(array_use.value_list()).any(|name| unit.tests(name))
}

/// Returns the uses of the arrays that `is_wanted` accepts, except their allocations.
pub(crate) fn ranged_uses<'s>(
    versions: &AlignedVersions<'s>,
    changes: &ChangedArrays<'s>,
    is_wanted: &dyn Fn(&EntityId) -> bool,
) -> FxHashMap<&'s EntityId, Vec<RangedUse<'s>>> {
    let is_listed = |array_use: &ArrayUse| !array_use.has_bounds() && is_wanted(&array_use.array);
    let mut uses: FxHashMap<_, Vec<_>> = FxHashMap::default();
    for (unit, pairs) in versions.new.units.iter().zip(&versions.statements) {
        let loops = LazyCell::new(|| UnitLoops::new(unit, pairs.as_ref(), changes));
        let statements = unit.statements.iter().enumerate();
        for (index, statement) in statements.filter(|(_, statement)| statement.uses.iter().any(is_listed)) {
            for (array_use, old) in loops.uses_with_history(index, is_listed) {
                let old_ranges = old.zip(loops.around_old(index)).map(|(old, around)| ranges_of(old, &around));
                let ranges = ranges_of(array_use, &loops.around(index));
                let ranged = RangedUse { unit, statement, array_use, ranges, old, old_ranges };
                uses.entry(&array_use.array).or_default().push(ranged);
            }
        }
    }
    uses
}

/// Returns whether a use certainly reads its elements: as an operand, in an intrinsic function or as output.
pub(crate) fn reads_values(array_use: &ArrayUse, statement: &StatementSnapshot) -> bool {
    match array_use.role {
        UseKind::Argument(_, None) | UseKind::Inquiry(..) => !array_use.is_inquiry() && !array_use.is_status_test(),
        UseKind::InputOutput => statement.is_output(),
        _ => array_use.role == UseKind::Read,
    }
}

/// Returns the indices that each subscript of a use takes in some loops.
pub(crate) fn ranges_of(array_use: &ArrayUse, loops: &[&LoopBounds]) -> Vec<SymbolicSubscript> {
    array_use.value_list().iter().map(|value| range_in_loops(value, loops)).collect()
}

/// Returns the indices that a subscript takes in some loops, which are listed outermost first.
pub(crate) fn range_in_loops(index: &SymbolicSubscript, loops: &[&LoopBounds]) -> SymbolicSubscript {
    loops
        .iter()
        .rev()
        .fold(index.clone(), |index, around| swept_range(&index, &Atom::variable(&around.variable), &around.bounds))
}

/// Returns false if an index is outside a range by a constant.
pub(crate) fn may_contain(range: &SymbolicSubscript, index: &SymbolicSum) -> bool {
    let is_before = |left: &SymbolicSum, right| left.distance_from(right).is_some_and(i64::is_negative);
    range_ends(range).is_none_or(|(first, last)| !is_before(index, first) && !is_before(last, index))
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

/// The numbers of ends of ranges that do not suit the bounds of their array.
#[derive(Default, PartialEq)]
pub(crate) struct Misfit {
    pub outside: usize,
    /// The ends of loops and sections that do not follow the bounds. In `a(n)`, `m` is unrelated, but `n-rim` is not.
    pub unrelated: usize,
}

impl Misfit {
    /// Compares some bounds with the ranges that the subscripts of each use run through.
    pub(crate) fn new<'r>(
        bounds: &[SymbolicSubscript],
        uses: impl IntoIterator<Item = &'r [SymbolicSubscript]>,
    ) -> Self {
        let mut misfit = Misfit::default();
        for (range, bounds) in uses.into_iter().flat_map(|ranges| ranges.iter().zip(bounds)) {
            // A single index, as in `a(2,j)`, is not expected to be near a bound.
            let is_range = matches!(range, SymbolicSubscript::Section(..));
            let lower = bounds.lower();
            for (distance, bound) in clearances(range, bounds, &[]).iter().zip([Some(&lower), bounds.upper()]) {
                let Some((distance, bound)) = distance.as_ref().zip(bound) else { continue };
                let has_names_of_bound =
                    bound.as_constant().is_none() && bound.atoms().all(|name| distance.coefficient(name) == 0);
                match distance.as_constant() {
                    Some(number) => misfit.outside += usize::from(number < 0),
                    None => misfit.unrelated += usize::from(is_range && !has_names_of_bound),
                }
            }
        }
        misfit
    }

    /// Returns whether no end is outside or unrelated any longer, although some were in `old`.
    pub(crate) fn mends(&self, old: &Misfit) -> bool {
        *self == Misfit::default() && self != old
    }
}
