//! Generates the candidate repairs of subscripts that have no DO variable, such as `m-1`.

use std::collections::BTreeSet;

use super::bounds::shifted_bound;
use super::change::{CoordinateEdit, Mistake, NewSubscript, mistake_for_shift, shift_amounts};
use super::world::CheckedStatement;
use crate::computations::{BasedIndex, WrittenForm, WrittenSubscript};

/// Generates the changes of a reference that give one subscript another constant or another base of the statement, or
/// that swap the constants of two subscripts.
pub(super) fn based_subscript_changes(
    statement: &CheckedStatement<'_>,
    written_subscripts: &[WrittenSubscript],
    texts: &[String],
) -> Vec<NewSubscript> {
    let bases = named_bases(statement);
    let change = |mistake, edits: &[(usize, &BasedIndex, i64)]| rebased(texts, mistake, edits);
    let subscripts = written_subscripts.iter().enumerate().filter(|(_, subscript)| is_one_index(subscript));
    let based_subscripts =
        subscripts.filter_map(|(dimension, subscript)| Some((dimension, subscript.based.as_deref()?)));

    let mut candidates = Vec::new();
    for (dimension, index) in based_subscripts.clone() {
        let offset = index.offset;
        // Only a subscript with a name has a sign or a base to mistake: `a(n+1)` for `a(n-1)` or `a(m+1)`.
        if index.name.is_some() {
            candidates.extend(change(Mistake::Sign, &[(dimension, index, offset.saturating_neg())]));
            candidates.extend(bases.iter().filter_map(|base| change(Mistake::Variable, &[(dimension, base, offset)])));
        }

        let shifted_change =
            |shift| change(mistake_for_shift(shift), &[(dimension, index, offset.checked_add(shift)?)]);
        candidates.extend(shift_amounts().filter_map(shifted_change));

        for (earlier_dimension, earlier_index) in
            based_subscripts.clone().take_while(|&(candidate, _)| candidate < dimension)
        {
            candidates.extend(change(
                Mistake::Swap,
                &[(dimension, index, earlier_index.offset), (earlier_dimension, earlier_index, offset)],
            ));
        }
    }
    candidates
}

/// Returns the names on which the subscripts of a statement are based: `m` and `n` for `d(m) = f(n-1)`.
fn named_bases(statement: &CheckedStatement<'_>) -> BTreeSet<BasedIndex> {
    let on_left = statement.computation.left.written.iter().flat_map(|target| &target.subscripts);
    let subscripts = statement.all_reads().flat_map(|read| &read.subscripts).chain(on_left);
    let indices =
        subscripts.filter(|subscript| is_one_index(subscript)).filter_map(|subscript| subscript.based.as_deref());
    indices
        .filter(|index| index.name.is_some() && index.written.is_none())
        .filter_map(|index| index.with_offset(0))
        .collect()
}

/// Returns the change that gives some subscripts new values. Each edit has a dimension, a base and an offset.
fn rebased(texts: &[String], mistake: Mistake, edits: &[(usize, &BasedIndex, i64)]) -> Option<NewSubscript> {
    let mut texts = texts.to_vec();
    let mut indices = Vec::new();
    for &(dimension, base, offset) in edits {
        let index = base.with_offset(offset)?;
        let shift = offset.checked_sub(base.offset)?;
        texts[dimension] =
            if mistake == Mistake::Variable { index.text()? } else { shifted_bound(&texts[dimension], shift) };
        indices.push((dimension, index));
    }
    Some(NewSubscript { mistake, edit: CoordinateEdit::Rebase(indices), texts })
}

fn is_one_index(subscript: &WrittenSubscript) -> bool {
    matches!(subscript.form, WrittenForm::Direct | WrittenForm::Computed)
}
