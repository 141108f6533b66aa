//! Generates the candidate repairs of subscripts that have no DO variable, such as `m-1`.

use std::collections::BTreeSet;

use super::bounds::moved_bound;
use super::change::{CoordinateEdit, NewSubscript, Slip, distances, slip_of};
use super::world::CheckedStatement;
use crate::computations::{BasedIndex, WrittenSubscript};

/// Generates the changes of a reference that give one subscript another constant or another base of the statement, or
/// that swap the constants of two subscripts.
pub(super) fn subscripts(
    checked: &CheckedStatement<'_>,
    written: &[WrittenSubscript],
    texts: &[String],
) -> Vec<NewSubscript> {
    let of_reads = checked.all_reads().flat_map(|read| &read.subscripts).filter_map(|one| one.based.as_ref());
    let all = of_reads.chain(checked.computation.left.bases().map(|(_, index)| index));
    let bases: BTreeSet<_> = all.filter(|one| one.name.is_some()).filter_map(|one| one.with_offset(0)).collect();
    let change = |slip, edits: &[(usize, &BasedIndex, i64)]| {
        let (mut texts, mut indices) = (texts.to_vec(), Vec::new());
        for &(dimension, base, offset) in edits {
            let (index, by) = (base.with_offset(offset)?, offset.checked_sub(base.offset)?);
            texts[dimension] = index.text().unwrap_or_else(|| moved_bound(&texts[dimension], by));
            indices.push((dimension, index));
        }
        Some(NewSubscript { slip, edit: CoordinateEdit::Rebase(indices), texts })
    };
    let based = written.iter().enumerate().filter_map(|(dimension, one)| Some((dimension, one.based.as_ref()?)));
    let mut found = Vec::new();
    for (at, index) in based.clone() {
        let offset = index.offset;
        if index.name.is_some() {
            found.extend(change(Slip::Sign, &[(at, index, offset.saturating_neg())]));
            found.extend(bases.iter().filter_map(|base| change(Slip::Variable, &[(at, base, offset)])));
        }
        found.extend(distances().filter_map(|by| change(slip_of(by), &[(at, index, offset.checked_add(by)?)])));
        for (before, other) in based.clone().take_while(|&(before, _)| before < at) {
            found.extend(change(Slip::Swap, &[(at, index, other.offset), (before, other, offset)]));
        }
    }
    found
}
