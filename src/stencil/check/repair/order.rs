//! Ranks equally likely repairs by the order in which programmers usually write reads.

use camfort_source::Span;

use super::change::{Change, ChangeSite, Mistake};
use super::world::{ArrayId, CheckedStatement};
use crate::computations::{Axis, ClassifiedRead, Coordinate};

/// A measure of how unusual the order of an array's reads is in the source. The number counts the pairs of reads that
/// are written against the array's prevailing order (ascending or descending offsets), or the subscripts with an
/// unusual loop variable. The flag is set if the prevailing order is the opposite of the order of the other arrays.
pub(super) type Disorder = (usize, bool);

/// Measures how much the order of the reads after a change differs from the rest of the computation. If two references
/// are identical by mistake, either may be wrong. But programmers write the offsets of a statement in one direction, as
/// in `a(i+1) - a(i-1)` next to `b(i+1) - b(i-1)`, and more often upwards than downwards.
pub(super) fn disorder(statement: &CheckedStatement<'_>, change: &Change) -> Disorder {
    let ChangeSite::Reference(array) = change.site else { return Disorder::default() };
    let Some(new_reads) = change.changed.reads.get(&array) else { return Disorder::default() };
    if matches!(change.mistake, Mistake::Swap | Mistake::Variable) {
        return (count_unusual_axes(statement, array, change.span, new_reads), false);
    }
    let old_reads = statement.reads(array);
    let is_twin = |read: &ClassifiedRead| {
        let has_same_coordinates =
            |candidate: &ClassifiedRead| candidate.span == change.span && candidate.coordinates == read.coordinates;
        read.span != change.span && old_reads.iter().any(has_same_coordinates)
    };
    if !old_reads.iter().any(is_twin) {
        return Disorder::default();
    }
    let (upwards, downwards) = count_directions(new_reads);
    let (mut up_in_others, mut down_in_others) = (0, 0);
    for other_array in other_arrays(statement, array) {
        let (ascending_count, descending_count) = count_directions(statement.reads(other_array));
        up_in_others += ascending_count;
        down_in_others += descending_count;
    }
    let is_downwards = downwards > upwards;
    (upwards.min(downwards), is_downwards != (down_in_others > up_in_others))
}

/// Returns the arrays of a computation other than `array`.
fn other_arrays<'j>(statement: &'j CheckedStatement<'_>, array: ArrayId) -> impl Iterator<Item = ArrayId> + 'j {
    (0..statement.computation.arrays.len()).map(ArrayId::Read).filter(move |candidate| *candidate != array)
}

/// Counts how often a subscript of the reference at `span` uses a different loop variable from the corresponding
/// subscript of the left side or of another reference.
fn count_unusual_axes(
    statement: &CheckedStatement<'_>,
    array: ArrayId,
    span: Span,
    new_reads: &[ClassifiedRead],
) -> usize {
    let Some(changed_read) = new_reads.iter().find(|read| read.span == span) else { return 0 };
    let changed_axes = axes_of(changed_read);
    let count_differences = |other_axes: &[Option<Axis>]| {
        let pairs = changed_axes.iter().zip(other_axes);
        pairs.filter(|(left, right)| left.is_some() && right.is_some() && left != right).count()
    };
    let other_reads = other_arrays(statement, array).flat_map(|other_array| statement.reads(other_array));
    let compared_reads = other_reads.chain(new_reads.iter().filter(|read| read.span != span));
    compared_reads.map(|read| count_differences(&axes_of(read))).sum::<usize>()
        + count_differences(&statement.computation.left.subscripts)
}

fn axes_of(read: &ClassifiedRead) -> Vec<Option<Axis>> {
    read.coordinates.iter().map(Coordinate::axis).collect()
}

/// Counts the pairs of reads that differ in one dimension. Returns the number with ascending offsets, as in
/// `a(i-1) + a(i+1)`, and the number with descending offsets.
fn count_directions(reads: &[ClassifiedRead]) -> (usize, usize) {
    let mut in_order: Vec<&ClassifiedRead> = reads.iter().collect();
    in_order.sort_by_key(|read| read.span);
    let (mut upwards, mut downwards) = (0, 0);
    for (index, first) in in_order.iter().enumerate() {
        for second in &in_order[index + 1..] {
            let mut differences =
                first.coordinates.iter().zip(&second.coordinates).filter(|(left, right)| left != right);
            if let (Some((left, right)), None) = (differences.next(), differences.next()) {
                *(if left < right { &mut upwards } else { &mut downwards }) += 1;
            }
        }
    }
    (upwards, downwards)
}
