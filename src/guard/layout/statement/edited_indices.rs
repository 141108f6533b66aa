//! Finds the values in the subscripts of a use that the author may have adapted elsewhere.

use super::{ComparedStatement, UseContext};
use crate::align::dimensions::LayoutChange;
use crate::layout::array_report::UseClass;
use crate::layout::subscripts::{UsePair, UseVerdict};
use crate::message::Message;
use crate::snapshot::affine::{SymbolicSubscript, is_zero};
use crate::snapshot::{ArrayUse, LoopBounds};

impl ComparedStatement<'_, '_> {
    /// Describes a value in the subscripts that may have been adapted elsewhere, so that the verdict `by_value` is not
    /// certain. For example, `a(k)` may follow a shift of `a` because the caller now passes another `k`.
    pub(super) fn doubtful_value(
        &self,
        pair: UsePair<'_>,
        by_value: &UseVerdict,
        context: &UseContext<'_>,
    ) -> Option<Message> {
        if pair.is_bounds() {
            return None;
        }
        let indices = pair.new.values.as_deref()?;
        // `a(i,j)` follows a swap only if both `i` and `j` have other values now.
        let is_edited = |index| self.edited_value(index, pair.layout, context).is_some();
        let mut wrong_indices = by_value.wrong_subscripts.iter().filter_map(|&(dimension, _)| indices.get(dimension));
        let has_missed_swap = by_value.class == UseClass::Stale && !pair.layout.shifts_indices();
        if has_missed_swap && !wrong_indices.all(is_edited) {
            return None;
        }

        for (dimension, index) in indices.iter().enumerate() {
            let is_shifted = pair.layout.bounds.get(dimension).is_some_and(|change| !is_zero(&change.shift));
            let is_wrong = by_value.wrong_subscripts.iter().any(|(wrong, _)| *wrong == dimension);
            let is_doubtful = match by_value.class {
                // The index may have been shifted twice: here, and where its variable is defined.
                UseClass::UpToDate => is_shifted,
                _ => pair.layout.moves_indices() && is_wrong,
            };
            if !is_doubtful {
                continue;
            }

            if let Some(value) = self.edited_value(index, pair.layout, context) {
                return Some(value);
            }
        }
        None
    }

    /// Describes a value that may have changed, among those of an index and of the bounds of its loops.
    pub(super) fn edited_value(
        &self,
        index: &SymbolicSubscript,
        layout: &LayoutChange,
        context: &UseContext<'_>,
    ) -> Option<Message> {
        // The bounds of an unedited loop do not count if it has an *anchor*, an unedited use of an unchanged array. In
        // `q(i,j)/area(i,j)`, `q` shows that `i` and `j` have not exchanged their ranges. It cannot rule out a shift.
        let is_anchor = |new: &&ArrayUse| {
            !self.changes.is_changed(&new.array)
                && context.old.uses.iter().any(|old| old.name == new.name && old.values == new.values)
        };
        let keeps_meaning = |variable: &str| {
            !layout.shifts_indices()
                && self.statement.uses.iter().filter(is_anchor).any(|new| new.is_indexed_by(variable))
        };

        let mut names = Vec::from_iter(index.designators());
        for around @ LoopBounds { variable, bounds } in context.new_loops.iter().rev() {
            if names.iter().any(|name| name.path() == &**variable)
                && !(context.old_loops.contains(around) && keeps_meaning(variable))
            {
                names.extend(bounds.designators());
            }
        }
        self.edits.changed_value(self.unit, &names, &context.new_loops, &context.loop_change.shift)
    }
}
