//! Checks the subscripts in a new dimension. They have no old version, so they are compared with each other.

use std::sync::Arc;

use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::UseVerdict;
use super::loops::UnitLoops;
use crate::align::dimensions::has_same_extent;
use crate::layout::ChangedArrays;
use crate::layout::array_report::UseClass;
use crate::message::{Message, message, quoted};
use crate::snapshot::affine::{Atom, SymbolicSubscript, is_offset_from};
use crate::snapshot::{ArrayUse, LoopBounds, UseKind};

/// How the old statements of a unit now index each new dimension. The keys are an array and a dimension.
pub(crate) struct NewDimensions<'s> {
    /// The loops whose variables are in the subscripts.
    loops: FxHashMap<(&'s EntityId, usize), Vec<&'s LoopBounds>>,
    /// The dimensions in which some subscript grows with such a variable.
    forwards: FxHashSet<(&'s EntityId, usize)>,
}

impl<'s> NewDimensions<'s> {
    pub(crate) fn new(loops: &UnitLoops<'_, 's>) -> Self {
        let changes = loops.changes;
        let mut dimensions: FxHashMap<_, Vec<&LoopBounds>> = FxHashMap::default();
        let mut forwards = FxHashSet::default();
        for (index, statement) in loops.unit().statements.iter().enumerate() {
            let Some((old_unit, old_index)) = loops.old_version(index) else { continue };
            for array_use in statement.uses.iter().filter(|array_use| changes.moves_indices(&array_use.array)) {
                // A loop that indexed an old dimension of the array does not show how the new one should be indexed.
                let old_uses = || old_unit.statements[old_index].uses.iter().filter(|old| old.name == array_use.name);
                let is_new = |around: &&LoopBounds| old_uses().all(|old| indexed_by(old, around).is_empty());
                for dimension in changes.layout(&array_use.array, 0).added_dimensions() {
                    let key = (&array_use.array, dimension);
                    let mut indexing_loops = loops.around(index);
                    indexing_loops.retain(|around| indexed_by(array_use, around) == [dimension] && is_new(around));
                    if indexing_loops.iter().any(|around| strides(array_use, around).nth(dimension) > Some(0)) {
                        forwards.insert(key);
                    }
                    dimensions.entry(key).or_default().extend(indexing_loops);
                }
            }
        }

        // If the uses disagree, the declaration shows which of them are right.
        for ((array, dimension), indexing_loops) in &mut dimensions {
            let bounds = changes.bounds(array).and_then(|[_, bounds]| bounds.get(*dimension));
            let spans_dimension =
                |around: &&LoopBounds| bounds.is_some_and(|bounds| has_same_extent(bounds, &around.bounds));
            if indexing_loops.iter().any(spans_dimension) {
                indexing_loops.retain(spans_dimension);
            }
            indexing_loops.dedup();
        }
        NewDimensions { loops: dimensions, forwards }
    }

    /// Reports the uses whose index in a new dimension disagrees with the others. A whole array has missed the edit.
    pub(crate) fn check(
        &self,
        uses: &[ArrayUse],
        loops: &[&LoopBounds],
        changes: &ChangedArrays<'_>,
        verdicts: &mut [UseVerdict],
    ) {
        let offsets = StatementOffsets::new(uses, loops);
        for (array_use, verdict) in uses.iter().zip(verdicts).filter(|(_, verdict)| !verdict.class.is_fault()) {
            let added_dimensions = changes.layout(&array_use.array, 0).added_dimensions();
            for &dimension in &added_dimensions {
                let text = quoted(&array_use.text());
                let number = dimension + 1;
                let message = if offsets.is_neighbour(array_use, dimension) {
                    message!(text, " differs from the rest of the statement in the new dimension ", number)
                } else if self.forwards.contains(&(&array_use.array, dimension))
                    && offsets.is_reversed(uses, array_use, dimension)
                {
                    message!(text, " runs backwards in the new dimension ", number, ", unlike other uses")
                } else if let Some(LoopBounds { variable, .. }) =
                    self.ignored_loop(array_use, dimension, &added_dimensions, loops)
                {
                    let place = message!(" in the new dimension ", number);
                    message!(text, " is not indexed by ", quoted(variable), place, ", unlike other uses")
                } else {
                    continue;
                };
                let wrong_subscripts = vec![(dimension, Message::default())];
                let class = if array_use.subscripts.is_some() { UseClass::UnexplainedChange } else { UseClass::Stale };
                *verdict = UseVerdict { wrong_subscripts, ..UseVerdict::new(class, message) };
            }
        }
    }

    /// Returns an enclosing loop over a new dimension, if the index of a use in that dimension follows no such loop.
    /// For example, `t(i,1)` ignores `do k` if the other uses have become `t(i,k)`. A loop that indexes an old
    /// dimension of the use does not count.
    fn ignored_loop<'l>(
        &self,
        array_use: &ArrayUse,
        dimension: usize,
        added_dimensions: &[usize],
        loops: &[&'l LoopBounds],
    ) -> Option<&'l LoopBounds> {
        // Bounds and reads of all slices need no index. An assignment to all slices wipes those of earlier iterations.
        if array_use.role == UseKind::Allocate || array_use.spans(dimension) && array_use.role != UseKind::Write {
            return None;
        }

        let indexing_loops = self.loops.get(&(&array_use.array, dimension))?;
        let is_over_dimension = |around: &&LoopBounds| {
            indexing_loops
                .iter()
                .any(|indexing| indexing.variable == around.variable || indexing.bounds == around.bounds)
        };
        let mut candidates = loops.iter().copied().filter(is_over_dimension);
        if candidates.clone().any(|around| indexed_by(array_use, around) == [dimension]) {
            return None;
        }
        candidates.find(|around| indexed_by(array_use, around).iter().all(|other| added_dimensions.contains(other)))
    }
}

/// Returns the dimensions of a use whose subscripts depend on the variable of a loop.
fn indexed_by(array_use: &ArrayUse, around: &LoopBounds) -> Vec<usize> {
    let subscripts = array_use.value_list();
    (0..subscripts.len()).filter(|&dimension| subscripts[dimension].has_name(&around.variable)).collect()
}

/// Returns the coefficient of a loop's variable in each subscript of a use. That of a section is 0.
fn strides(array_use: &ArrayUse, around: &LoopBounds) -> impl Iterator<Item = i64> {
    let variable = Atom::variable(&around.variable);
    array_use.value_list().iter().map(move |subscript| match subscript {
        SymbolicSubscript::Index(index) => index.coefficient(&variable),
        _ => 0,
    })
}

/// A loop variable, and the number that a subscript adds to it.
type Offset<'l> = (&'l Arc<str>, i64);

/// The offsets from the loop variables in the subscripts of one statement.
struct StatementOffsets<'a> {
    loops: &'a [&'a LoopBounds],
    target: Option<&'a ArrayUse>,
    all: FxHashSet<Offset<'a>>,
}

impl<'a> StatementOffsets<'a> {
    fn new(uses: &'a [ArrayUse], loops: &'a [&'a LoopBounds]) -> Self {
        let target = uses.iter().find(|array_use| array_use.role == UseKind::Write);
        let offsets = StatementOffsets { loops, target, all: FxHashSet::default() };
        let all = uses.iter().flat_map(|array_use| offsets.offsets(array_use)).flatten().collect();
        StatementOffsets { all, ..offsets }
    }

    fn offsets(&self, array_use: &ArrayUse) -> Vec<Option<Offset<'a>>> {
        let offset = |subscript: &SymbolicSubscript| {
            let SymbolicSubscript::Index(index) = subscript else { return None };
            let counter = self.loops.iter().find(|around| is_offset_from(index, &around.variable))?;
            Some((&counter.variable, index.constant_term()))
        };
        array_use.value_list().iter().map(offset).collect()
    }

    /// Returns whether an index falls with a loop variable, while the indices of the statement's other arrays grow.
    fn is_reversed(&self, uses: &[ArrayUse], array_use: &ArrayUse, dimension: usize) -> bool {
        self.loops.iter().any(|around| {
            let other_uses = uses.iter().filter(|other| other.array != array_use.array);
            let other_strides = other_uses.flat_map(|other| strides(other, around)).filter(|&stride| stride != 0);
            strides(array_use, around).nth(dimension).is_some_and(i64::is_negative)
                && other_strides.min().is_some_and(i64::is_positive)
        })
    }

    /// Returns whether an index is a neighbour of the statement's own, such as `k+1` beside `k`. The statement's own
    /// indices are those of its left side, and those with the smallest offset.
    fn is_neighbour(&self, array_use: &ArrayUse, dimension: usize) -> bool {
        let Some((counter, offset)) = self.offsets(array_use).get(dimension).copied().flatten() else {
            return false;
        };
        let target = self.target.filter(|&target| !std::ptr::eq(target, array_use));
        let has_smaller_offset = self.all.iter().any(|&(other_counter, other_offset)| {
            other_counter == counter && other_offset.unsigned_abs() < offset.unsigned_abs()
        });
        has_smaller_offset && !target.is_some_and(|target| self.offsets(target).contains(&Some((counter, offset))))
    }
}
