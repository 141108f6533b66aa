//! Checks that a removed dimension held no values for a later iteration or a later loop.
//!
//! After `f(i,j)` has become `f(i)`, each iteration over `j` overwrites the slice of the previous one. A read then has
//! its old value only if the same iteration has defined the same slice before.

use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

use super::loops::UnitLoops;
use crate::layout::ChangedArrays;
use crate::layout::array_report::{ArrayReport, ComparedUse, Doubt, UseClass};
use crate::message::{message, quoted};
use crate::snapshot::affine::SymbolicSubscript;
use crate::snapshot::{ArrayUse, UseKind};

/// A use of an array that has lost a dimension.
struct SliceUse<'s> {
    statement: usize,
    array_use: &'s ArrayUse,
    /// The subscript that the use had in that dimension, if it is known.
    slice: Option<&'s SymbolicSubscript>,
}

impl SliceUse<'_> {
    /// Returns the header of the innermost loop that selected the slice.
    fn selecting_loop(&self, loops: &UnitLoops<'_, '_>) -> Option<usize> {
        let slice = self.slice?;
        let mut headers = loops.with_headers(self.statement);
        headers.find(|(_, around)| slice.names().any(|name| *name == *around.variable)).map(|(header, _)| header)
    }

    /// Returns whether the use may define the slice of a later read in its loop.
    fn may_define(&self, read: &Self) -> bool {
        // Only the offsets count, because fused loops may have had different variables.
        let has_same_offset = match (self.slice, read.slice) {
            (Some(SymbolicSubscript::Index(written)), Some(SymbolicSubscript::Index(read))) => {
                written.constant_term() == read.constant_term()
            }
            _ => true,
        };
        self.array_use.may_define() && self.statement < read.statement && has_same_offset
    }
}

/// Withdraws the verdict on each up-to-date read in a unit whose slice may have been overwritten.
pub(crate) fn report_overwritten_slices(
    loops: &UnitLoops<'_, '_>,
    changes: &ChangedArrays<'_>,
    arrays: &mut FxHashMap<EntityId, ArrayReport>,
) {
    for (array, layout) in changes.changed_arrays().filter(|(_, layout)| layout.is_known && layout.loses_slices) {
        for dimension in layout.dropped_dimensions() {
            for read in overwritten_reads(&slice_uses(loops, changes, array, dimension), loops) {
                let location = read.provenance.location();
                let mut reports = ArrayReport::entry(arrays, array).uses.iter_mut();
                let is_read = |report: &&mut ComparedUse| {
                    report.class == UseClass::UpToDate && report.location.location() == location
                };
                let Some(report) = reports.find(is_read) else { continue };
                let reason = " may now get the value of another iteration, because it has lost dimension ";
                let message = message!(quoted(&read.text()), reason, dimension + 1);
                *report = ComparedUse::not_compared(Doubt::Iterations, &read.provenance, &loops.unit().path, message);
            }
        }
    }
}

fn slice_uses<'s>(
    loops: &UnitLoops<'_, 's>,
    changes: &ChangedArrays<'_>,
    array: &EntityId,
    dimension: usize,
) -> Vec<SliceUse<'s>> {
    let mut uses = Vec::new();
    for (index, statement) in loops.unit().statements.iter().enumerate() {
        for array_use in statement.uses.iter().filter(|array_use| array_use.array == *array) {
            let mut pairs = loops.matched_uses(index, &changes.renamings).into_iter();
            let pair = pairs.find(|[_, new]| std::ptr::eq(*new, array_use));
            let slice = pair.and_then(|[old, _]| old.values.as_deref()?.get(dimension));
            uses.push(SliceUse { statement: index, array_use, slice });
        }
    }
    uses
}

/// Returns the reads that no earlier statement of the same iteration defines, such as the former `f(i,j-1)`.
fn overwritten_reads<'s>(uses: &[SliceUse<'s>], loops: &UnitLoops<'_, 's>) -> Vec<&'s ArrayUse> {
    let writes = uses.iter().filter(|write| write.array_use.role == UseKind::Write);
    let overwriting_loops = Vec::from_iter(writes.filter_map(|write| write.selecting_loop(loops)));
    // All slices may have been equal, and are now computed once.
    if overwriting_loops.is_empty() {
        return Vec::new();
    }

    let mut reads = Vec::new();
    for read in uses.iter().filter(|read| read.array_use.role == UseKind::Read && read.slice.is_some()) {
        // A read without a loop that selects its slice may have been moved into the loop that writes.
        let fused_loop = || overwriting_loops.iter().copied().find(|&header| loops.is_in_loop(read.statement, header));
        let is_defined = read.selecting_loop(loops).or_else(fused_loop).is_some_and(|header| {
            uses.iter().any(|other| other.may_define(read) && loops.is_in_loop(other.statement, header))
        });
        if !is_defined {
            reads.push(read.array_use);
        }
    }
    reads
}
