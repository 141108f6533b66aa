//! Decides whether new subscripts restore the meaning of a stale use.

use camfort_project::workspace::Side::New;
use camfort_semantics::identity::EntityId;

use super::{ComparedStatement, UseContext};
use crate::layout::repair::UseRepair;
use crate::layout::subscripts::UseVerdict;
use crate::snapshot::affine::names_in_sum;
use crate::snapshot::{ArrayUse, Provenance, StatementSnapshot, UseKind};

impl ComparedStatement<'_, '_> {
    /// Returns the repair of a use or the obstacle to it, if its new subscripts are known.
    pub(super) fn repair(
        &self,
        array_use: &ArrayUse,
        verdict: &UseVerdict,
        context: &UseContext<'_>,
    ) -> Option<UseRepair> {
        let replacement = match &verdict.repair {
            Some(replacement) => replacement.clone(),
            None => self.old_section(array_use, verdict, context)?,
        };
        Some(self.repair_obstacle(array_use, context).map_or(Ok(replacement), Err))
    }

    /// Returns the locations of the uses that the old statement lacks. No fix may adapt a comment to these.
    pub(crate) fn edited_uses(&self) -> Vec<Provenance> {
        let old_uses = self.loops.old_version(self.index).map_or(&[][..], |(unit, index)| &unit.statements[index].uses);
        let is_edited = |new: &&ArrayUse| !old_uses.iter().any(|old| old.name == new.name && old.values == new.values);
        self.statement().uses.iter().filter(is_edited).map(|array_use| array_use.provenance.clone()).collect()
    }

    /// Returns whether a name in the bounds of an array still has the value that it had there. That holds for a
    /// constant, and for an argument of the declaring procedure that nothing assigns.
    pub(super) fn keeps_value_of_bound(&self, array: &EntityId, name: &str) -> bool {
        if self.unit.declares(array) {
            return self.unit.constants.contains_key(name) || self.shapes.sizes(New).is_fixed_argument(self.unit, name);
        }
        let declared_value =
            self.changes.declaration(array).and_then(|declaration| declaration.written_bounds.value(name));
        declared_value.is_some() && declared_value == self.unit.constants.get(name).copied()
    }

    /// Returns whether a section spans a dimension that was removed, and its consumer may mind: `sum(w(:,2))`.
    fn may_need_old_rank(&self, array_use: &ArrayUse) -> bool {
        let dropped = |array_use: &ArrayUse| self.changes.layout(&array_use.array, 0).dropped_dimensions();
        let is_alike = |other: &ArrayUse| {
            other.spanned_dimensions == array_use.spanned_dimensions && dropped(other) == dropped(array_use)
        };
        let mut operands = self.statement().uses.iter().filter(|other| array_use.is_combined_with(other));
        let accepts_any_rank =
            matches!(array_use.role, UseKind::Read | UseKind::Write | UseKind::Allocate | UseKind::InputOutput)
                && !array_use.operands.has_unknown_shape
                && operands.all(is_alike);
        dropped(array_use).into_iter().any(|dimension| array_use.spans(dimension)) && !accepts_any_rank
    }

    /// Returns the positions of the dimensions that an old use spans, in their new order: `[1, 0]` after a swap.
    fn new_axis_order(&self, old: &ArrayUse) -> Vec<usize> {
        let spanned = Vec::from_iter((0..u16::BITS as usize).filter(|&dimension| old.spans(dimension)));
        let rank = spanned.last().map_or(0, |last| last + 1);
        let dimensions = self.changes.layout(&self.changes.renamings.current_name(&old.array), rank).old_dimensions;
        let position_of = |dimension| spanned.iter().position(|&candidate| candidate == dimension);
        dimensions.into_iter().flatten().filter_map(position_of).collect()
    }

    /// Returns whether a section keeps the order of its dimensions, or all that it is combined with change theirs
    /// alike. `old` is the old statement, whose text is the same but for the subscripts.
    fn keeps_meaning_if_transposed(&self, array_use: &ArrayUse, old: &StatementSnapshot) -> bool {
        let operands = old.uses.iter().filter(|operand| operand.operands.number == array_use.operands.number);
        let orders =
            Vec::from_iter(operands.map(|operand| self.new_axis_order(operand)).filter(|order| order.len() > 1));
        let is_free = match array_use.role {
            UseKind::Read | UseKind::Write => !array_use.operands.has_unknown_shape,
            UseKind::Allocate | UseKind::Inquiry(..) => true,
            // A sum would be rounded in another way.
            UseKind::Argument(ref name, None) => {
                matches!(name.text(), "size" | "maxval" | "minval" | "any" | "all" | "count")
            }
            // The dummy argument is compared once this use is up to date.
            _ => self.calls.passes_elements(self.unit, array_use),
        };
        array_use.spanned_dimensions.count_ones() < 2
            || orders.iter().all(|order| order.is_sorted())
            || is_free && orders.iter().all(|order| *order == orders[0])
    }

    /// Returns the reason why new subscripts may not restore the meaning of a stale use.
    fn repair_obstacle(&self, array_use: &ArrayUse, context: &UseContext<'_>) -> Option<&'static str> {
        let layout = self.changes.layout(&array_use.array, 0);
        let is_by_storage = matches!(array_use.role, UseKind::Equivalence | UseKind::Reshape)
            || self.calls.may_start_sequence(self.unit, array_use);
        let UseContext { old, old_loops, new_loops, loop_change, .. } = context;
        let is_edited = self.is_edited(context)
            || !loop_change.renamings.is_empty()
            || !loop_change.shift.is_empty()
            || layout.shifts_indices() && new_loops.iter().any(|new_loop| !old_loops.contains(new_loop));
        let mut shift_names = layout.bounds.iter().flat_map(|change| names_in_sum(&change.shift));
        let moved_subscripts = array_use.subscripts.as_deref().and_then(|old| layout.moved_subscripts(old));
        let mut subscripts = array_use.subscripts.iter().flat_map(|subscripts| subscripts.iter());

        if !self.changes.is_implied_by_bounds(&array_use.array) {
            Some("the bounds alone do not determine the new layout")
        } else if !self.changes.stale_branches(&array_use.array).is_empty() {
            Some("another preprocessor branch still declares the array with the old bounds")
        } else if layout.moves_storage() && is_by_storage {
            Some("the use may depend on the order of the elements in memory")
        } else if array_use.role == UseKind::Allocate && array_use.written_bounds.is_none() {
            Some("the bounds are arguments of a call")
        } else if layout.shifts_indices() && !new_loops.is_empty() && self.loops.has_edited_terms() {
            Some("another use of a loop variable was edited, so the loop may be meant to shift")
        } else if moved_subscripts.is_some_and(|moved| self.must_stay_contiguous(array_use, &moved)) {
            Some("the section would no longer be contiguous, and a callee or a pointer may rely on its address")
        } else if shift_names.any(|name| !self.keeps_value_of_bound(&array_use.array, name)) {
            Some("the variable by which the indices shift may have another value here")
        } else if self.may_need_old_rank(array_use) {
            Some("the section would have a lower rank")
        } else if is_edited {
            Some("the statement or a loop around it was edited too")
        } else if !self.keeps_meaning_if_transposed(array_use, old) {
            Some("the section would be transposed, but the arrays used with it would not")
        } else if (layout.shifts_indices() || !layout.keeps_order())
            && subscripts.any(|index| {
                self.edits.changed_value(self.unit, &context.dependencies(index), new_loops, loop_change).is_some()
            })
        {
            Some("a variable in the subscripts was edited too")
        } else {
            None
        }
    }
}
