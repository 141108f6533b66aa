//! Decides whether a use that cannot be compared needs a review: does it reach the same elements as before?
//!
//! A use that depends on something that may have moved always needs one. That is an index after a change of a lower
//! bound, the order or the rank, or else a position in storage. Any other use needs a review only on *evidence*: it
//! still goes by a *lost* bound, whose name is gone from the new bounds, it may leave the array, it is I/O of the whole
//! array, or it hands the array to a procedure without source. Other edits of its statement clear no use.

use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::EntityId;
use camfort_syntax::intrinsics;

use super::{ComparedStatement, UseContext};
use crate::layout::array_report::{Cause, Doubt, UseClass};
use crate::layout::shapes::agreement::Meeting;
use crate::layout::subscripts::UseVerdict;
use crate::layout::subscripts::loops::UnitLoops;
use crate::layout::subscripts::ranges::ranges_of;
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, is_zero, shifted};
use crate::snapshot::footprints::range_ends;
use crate::snapshot::{ArgumentPosition, ArrayUse, DeclarationKind, UseKind};

impl<'s> ComparedStatement<'_, 's> {
    /// Clears a use of a review if nothing that it depends on has moved, and there is no evidence against it. A new
    /// statement has no `context`.
    pub(super) fn unless_in_place(
        &self,
        verdict: UseVerdict,
        array_use: &ArrayUse,
        context: Option<&UseContext<'s>>,
    ) -> UseVerdict {
        if verdict.class != UseClass::NotCompared {
            return verdict;
        }
        let old = context.and_then(|context| self.old_use(array_use, context));
        let is_in_place = old.is_some_and(|old| self.passes_new_extents([old, array_use]))
            || !self.may_have_moved(array_use) && !self.has_evidence(&verdict, array_use);
        if is_in_place { UseVerdict::up_to_date() } else { verdict }
    }

    /// Returns the array of a use, and those that it meets as an operand or as an actual argument.
    pub(super) fn arrays_at<'u>(&'u self, array_use: &'u ArrayUse) -> impl Iterator<Item = &'u EntityId> {
        let dummy = self.calls.dummy(self.unit, array_use).map(|(_, dummy)| &dummy.array);
        self.statement.operands_with(array_use).chain([array_use]).map(|operand| &operand.array).chain(dummy)
    }

    /// Returns whether a use depends on an index or on a position in storage that may denote another element now.
    fn may_have_moved(&self, array_use: &ArrayUse) -> bool {
        let goes_by_position = self.goes_by_position(array_use);
        let mut layouts = self.arrays_at(array_use).map(|array| self.changes.layout(array, 0));
        layouts.any(|layout| !layout.keeps_indices() || goes_by_position && !layout.keeps_positions())
    }

    /// Returns whether a call tells a procedure without source where the elements are now: only upper ends have
    /// changed, and the new size, or each new extent that positions depend on, has taken the place of the old one.
    fn passes_new_extents(&self, uses: [&ArrayUse; 2]) -> bool {
        let array = &uses[New].array;
        let [Some(old), Some(new)] = [Old, New].map(|side| self.changes.extents(array, side)) else { return false };
        let [old_counts, new_counts] =
            [Old, New].map(|side| uses[side].integer_arguments().map(move |count| self.folded(array, side, count)));
        let counts = Vec::from_iter(old_counts.zip(new_counts));
        let is_passed =
            |(old, new): (&SymbolicSum, &SymbolicSum)| old == new || counts.contains(&(old.clone(), new.clone()));
        let own_size = SymbolicSum::atom(Atom::intrinsic_call("size", [uses[New].name.clone()]));
        let passes_any = old.iter().zip(&new).any(|extents @ (old, new)| old != new && is_passed(extents));
        let is_size = |(old, new): &(SymbolicSum, SymbolicSum)| {
            old != new
                && self.changes.is_size(array, Old, old)
                && (*new == own_size || self.changes.is_size(array, New, new))
        };
        self.changes.layout(array, 0).keeps_indices()
            && self.calls.dummy(self.unit, uses[New]).is_none()
            && (counts.iter().any(is_size) || passes_any && old.iter().zip(&new).rev().skip(1).all(is_passed))
            && !uses[New].integer_arguments().any(|count| self.is_old_count(array, count))
    }

    /// Returns whether a collective operation of MPI works in place on all elements of an array, as it did before. It
    /// treats them alike, and each process has the same layout.
    pub(super) fn is_collective_of_all(&self, uses: [&ArrayUse; 2]) -> bool {
        let (array, UseKind::Argument(procedure, Some(ArgumentPosition::Index(position)))) =
            (&uses[New].array, &uses[New].role)
        else {
            return false;
        };
        let first =
            uses[New].call_arguments.as_deref().and_then(<[_]>::first).and_then(|first| first.value.single_term());
        let is_in_place = match (procedure.text(), position) {
            ("mpi_allreduce", 1) => first.is_some_and(|(buffer, _)| buffer.path() == "mpi_in_place"),
            (name, position) => (name, position) == ("mpi_bcast", &0),
        };
        let has_all = |side: Side| {
            let bounds = self.changes.bounds(array).unwrap_or_default()[side];
            let is_first = |(index, bounds): (&SymbolicSubscript, &SymbolicSubscript)| {
                *index == SymbolicSubscript::Index(bounds.lower())
            };
            let is_size = |count| self.changes.is_size(array, side, &self.folded(array, side, count));
            uses[side].subscript_list().iter().zip(bounds).all(is_first)
                && uses[side].count_argument().is_some_and(is_size)
        };
        is_in_place && has_all(Old) && has_all(New)
    }

    /// Returns whether the consumer of a use takes its elements as a sequence.
    fn goes_by_position(&self, array_use: &ArrayUse) -> bool {
        use DeclarationKind::{AssumedSize, ExplicitShape};
        match array_use.role {
            UseKind::Argument(_, Some(_)) => {
                let dummy = self.calls.dummy(self.unit, array_use);
                dummy.is_none_or(|(_, dummy)| matches!(dummy.kind, ExplicitShape | AssumedSize))
            }
            UseKind::Sequence | UseKind::Data | UseKind::Equivalence | UseKind::Unparsed => true,
            _ => array_use.operands.is_remapping || self.calls.takes_address(self.unit, array_use),
        }
    }

    /// Returns whether the size or a bound of an array goes into a value of its own, as in `dx = length/size(x)`. In a
    /// subscript, a loop header or an ALLOCATE, or beside its array in a call, it only counts the elements.
    fn takes_size_as_value(&self, inquiry: &ArrayUse) -> bool {
        let is_counted = |other: &ArrayUse| {
            other.has_bounds() || other.array == inquiry.array && matches!(other.role, UseKind::Argument(_, Some(_)))
        };
        inquiry.is_inquiry()
            && inquiry.nested_reference.is_none()
            && !self.statement.is_loop_header()
            && !self.statement.uses.iter().any(is_counted)
    }

    /// Returns whether the doubt about a use remains, although only upper ends have changed.
    fn has_evidence(&self, verdict: &UseVerdict, array_use: &ArrayUse) -> bool {
        let mut changed = self.arrays_at(array_use).filter(|array| self.changes.is_changed(array));
        let takes_extent = match verdict.cause {
            Some(Cause::Doubt(Doubt::Extents)) => true,
            Some(Cause::Doubt(Doubt::Intrinsic)) => adapts_to_extent(array_use) && !self.takes_size_as_value(array_use),
            Some(Cause::Doubt(Doubt::Callee))
                if array_use.spanned_dimensions == 0 || self.calls.missing_callee(self.unit, array_use).is_none() =>
            {
                return self.passes_lost_bound(array_use)
                    || self.callee_keeps_lost_bound(array_use)
                    || !self.has_unrelated_ends(changed);
            }
            _ => false,
        };
        // `sum(w)` may read an element that a loop up to the old end does not set.
        !takes_extent || self.passes_lost_bound(array_use) || changed.any(|array| !self.setters.reach_ends(array))
    }

    /// Returns whether some arrays have changed, and each only in upper ends that may have moved either way.
    fn has_unrelated_ends<'u>(&self, arrays: impl IntoIterator<Item = &'u EntityId>) -> bool {
        let mut changed = arrays.into_iter().filter(|array| self.changes.is_changed(array)).peekable();
        changed.peek().is_some() && changed.all(|array| self.changes.has_unrelated_ends(array))
    }

    /// Returns whether nothing speaks against a meeting whose extents cannot be compared. If they were equal, then one
    /// array still has the bound that the other has lost.
    pub(super) fn may_still_agree(&self, meeting: &Meeting<'_, 's>, array_use: &ArrayUse) -> bool {
        !self.may_have_moved(array_use)
            && self.has_unrelated_ends(self.arrays_at(array_use))
            && !self.shapes.had_equal_end(meeting)
    }

    /// Returns whether a call may notice that its argument has another size, although no element has moved.
    pub(super) fn may_notice_size(&self, argument: &ArrayUse) -> bool {
        if !argument.has_all_elements() || !self.changes.layout(&argument.array, 0).is_resized() {
            return false;
        }
        let dummy = self.calls.dummy(self.unit, argument);
        self.calls.missing_callee(self.unit, argument).is_some() && dummy.is_none()
            || dummy.is_some_and(|(_, dummy)| dummy.kind == DeclarationKind::AssumedSize)
                && self.passes_lost_bound(argument)
            || self.callee_keeps_lost_bound(argument)
    }

    /// Returns whether a callee runs through `x(:)` or `x(*)` up to a shared variable that its argument has lost.
    fn callee_keeps_lost_bound(&self, argument: &ArrayUse) -> bool {
        let Some((callee, dummy)) = self.calls.dummy(self.unit, argument) else { return false };
        if dummy.kind == DeclarationKind::ExplicitShape || !self.changes.has_unrelated_ends(&argument.array) {
            return false;
        }
        let is_lost = |last: &SymbolicSum| {
            self.changes.has_lost_bound(&argument.array, callee, last)
                && last.atoms().all(|size| self.changes.sizes(New).is_shared(size, [callee, self.unit]))
        };
        let loops = UnitLoops::new(callee, None, self.changes);
        let uses = callee.sites().filter(|site| site.array_use.array == dummy.array);
        let mut ranges = uses.flat_map(|site| ranges_of(site.array_use, &loops.around(site.index)));
        ranges.any(|range| range_ends(&range).is_some_and(|(_, last)| is_lost(last)))
    }

    /// Returns whether a call still gets a size that its argument may no longer have, as `call send(a, 2*n)` does after
    /// `a(n,2)` has become `a(m,2)`, and `call send(a, 8)` after `a(8)` has become `a(6)`.
    fn passes_lost_bound(&self, argument: &ArrayUse) -> bool {
        let array = &argument.array;
        !self.changes.only_grows(array)
            && argument
                .integer_arguments()
                .any(|count| self.changes.has_lost_bound(array, self.unit, count) || self.is_old_count(array, count))
    }

    /// Returns whether a number was an upper bound, an extent or the size of an array, and no longer is.
    fn is_old_count(&self, array: &EntityId, count: &SymbolicSum) -> bool {
        let is_count = |side| {
            let count = self.folded(array, side, count);
            self.counts(array, side).contains(&count) || self.changes.is_size(array, side, &count)
        };
        is_count(Old) && !is_count(New)
    }

    /// Returns the upper bounds and the extents of an array in one version.
    fn counts(&self, array: &EntityId, side: Side) -> Vec<SymbolicSum> {
        let bounds = self.changes.bounds(array).map_or(&[][..], |bounds| bounds[side]);
        let uppers = bounds.iter().filter_map(SymbolicSubscript::upper).map(|upper| self.folded(array, side, upper));
        uppers
            .chain(self.changes.extents(array, side).into_iter().flatten())
            .filter(|count| !is_zero(&shifted(count, -1)))
            .collect()
    }

    fn folded(&self, array: &EntityId, side: Side, sum: &SymbolicSum) -> SymbolicSum {
        let unit = if side == New { Some(self.unit) } else { self.loops.old_version(self.index).map(|(unit, _)| unit) };
        self.changes.folded(array, side, unit, sum)
    }
}

/// Returns whether an intrinsic procedure suits any extent of its argument. An array result, as of MATMUL, may meet
/// arrays that have the old one.
fn adapts_to_extent(argument: &ArrayUse) -> bool {
    let (UseKind::Argument(name, None) | UseKind::Inquiry(name, _)) = &argument.role else { return false };
    let has_dimension = matches!(argument.role, UseKind::Inquiry(..));
    intrinsics::function(name.text())
        .is_none_or(|function| function.is_inquiry() || function.shape.is_scalar(has_dimension))
}
