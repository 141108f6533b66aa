//! Recognises a *mend*: a use that did not fit the old bounds of its array, and fits the new ones.
//!
//! The subscripts that a new layout demands fit the new bounds exactly as well as the old subscripts fitted the old
//! ones. So if those did not, nothing may be demanded.

use camfort_project::workspace::Side::{New, Old};

use super::{ComparedStatement, UseContext};
use crate::layout::array_report::{Doubt, UseClass};
use crate::layout::subscripts::ranges::{Misfit, has_tested_index, ranges_of};
use crate::layout::subscripts::{UsePair, UseVerdict};
use crate::message::{message, quoted};

impl ComparedStatement<'_, '_> {
    /// Returns what remains of a verdict against the subscripts of a use, or `None` if the edit has mended them.
    pub(super) fn unless_mended(
        &self,
        verdict: UseVerdict,
        pair: UsePair<'_>,
        context: &UseContext<'_>,
    ) -> Option<UseVerdict> {
        let Some(bounds) = pair.bounds else { return Some(verdict) };
        let ranges = [ranges_of(pair.old, &context.old_loops), ranges_of(pair.new, &context.new_loops)];
        if pair.layout.is_identity() {
            let [old, new] = [Old, New].map(|side| Misfit::new(bounds[side], [&ranges[side][..]]));
            return (!new.mends(&old)).then_some(verdict);
        }
        let has_ranks = [Old, New].into_iter().all(|side| ranges[side].len() == bounds[side].len());
        if verdict.class >= UseClass::NotCompared || pair.is_bounds() || !has_ranks {
            return Some(verdict);
        }

        let misfits = verdict.wrong_subscripts.iter().map(|&(dimension, _)| {
            [Old, New].map(|side| {
                Misfit::new(bounds[side].get(dimension..).unwrap_or_default(), ranges[side].get(dimension..=dimension))
            })
        });
        // `if (i > 1)` may have kept `a(i-1)` inside the old bounds. So may a mask, so even an overrun needs a review.
        let is_tested = has_tested_index(pair.old, context.old_unit);
        let was_outside = |[old, _]: [Misfit; 2]| old.outside > 0 && !is_tested;
        // Names that match the new bounds better need a review too: `a(1:m,1:n)` was right for `a(n,m)` if `m == n`.
        let [old, new] = [Old, New].map(|side| misfits.clone().map(|misfit| misfit[side].unrelated).sum::<usize>());
        let fits_better = new < old && pair.old.subscripts == pair.new.subscripts;
        if !fits_better && !misfits.clone().any(was_outside) {
            return Some(verdict);
        }
        let message =
            message!(quoted(&pair.new.text()), " does not follow the new layout, but may not have suited the old one");
        Some(UseVerdict::not_compared(Doubt::Subscripts, message))
    }
}
