//! Repairs a use with the section that has its old elements, after its array has gained a halo or dimensions of one
//! element: `a` becomes `a(1:n,:)` or `a(1,:,:)`. The arrays that it meets can then stay as they are.

use camfort_semantics::code::Code;
use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashSet;

use super::{ComparedStatement, UseContext};
use crate::align::dimensions::{LayoutChange, single_element_bounds};
use crate::layout::array_report::{Cause, Doubt, UseClass};
use crate::layout::contiguity::lost_contiguity;
use crate::layout::repair::{NewSubscript, Replacement, THIS_ARRAY};
use crate::layout::subscripts::{BOUND_INQUIRIES, UseVerdict};
use crate::message::{message, quoted};
use crate::snapshot::affine::{SymbolicSubscript, SymbolicSum, is_never_negative, is_zero, names_in_sum, plus_scaled};
use crate::snapshot::footprints::inquiry_atom;
use crate::snapshot::{ArrayUse, OperandSet, UseKind};

impl ComparedStatement<'_, '_> {
    /// Makes each operand stale that needs its old section because another operand of its expression gets one.
    pub(super) fn with_whole_expressions(
        &self,
        mut verdicts: Vec<UseVerdict>,
        context: &UseContext<'_>,
    ) -> Vec<UseVerdict> {
        let values =
            || self.statement().uses.iter().enumerate().filter(|(_, array_use)| array_use.spanned_dimensions != 0);
        let repaired =
            values().filter(|&(position, value)| self.old_section(value, &verdicts[position], context).is_some());
        let repaired_sets = FxHashSet::from_iter(repaired.map(|(_, value)| value.operands.number));

        for (position, value) in values().filter(|(_, value)| repaired_sets.contains(&value.operands.number)) {
            let culprit = values().find(|&(other, operand)| {
                operand.is_combined_with(value) && verdicts[other].class != UseClass::UpToDate
            });
            if let (UseClass::UpToDate, Some((culprit, operand))) = (verdicts[position].class, culprit) {
                let message = message!(quoted(&value.text()), " must keep the shape of ", quoted(&operand.text()));
                let verdict = UseVerdict {
                    cause: verdicts[culprit].cause.clone(),
                    ..UseVerdict::new(verdicts[culprit].class, message)
                };
                if self.old_section(value, &verdict, context).is_some() {
                    verdicts[position] = verdict;
                }
            }
        }
        verdicts
    }

    /// Returns the subscripts with which a faulty use that was not edited selects its old elements.
    pub(super) fn old_section(
        &self,
        array_use: &ArrayUse,
        verdict: &UseVerdict,
        context: &UseContext<'_>,
    ) -> Option<Replacement> {
        let is_about_shape = verdict.class != UseClass::UpToDate
            && verdict.wrong_subscripts.is_empty()
            && verdict.cause != Some(Cause::Doubt(Doubt::Subscripts));
        let is_unedited = |old: &ArrayUse| old.name == array_use.name && old.subscripts == array_use.subscripts;
        if !is_about_shape || verdict.repair.is_some() || !context.old.uses.iter().any(is_unedited) {
            return None;
        }

        let layout = &self.changes.layout(&array_use.array, 0);
        if !layout.keeps_order() || layout.shifts_indices() {
            return None;
        }

        let whole = vec![SymbolicSubscript::WHOLE; layout.old_rank];
        let old = array_use.subscripts.as_deref().unwrap_or(&whole);
        let mut new = layout.moved_subscripts(old)?;
        if array_use.role == UseKind::Allocate {
            for dimension in layout.added_dimensions() {
                new[dimension] = single_element_bounds(layout.bounds[dimension].only_index?);
            }
        }
        let mut has_old_ends = false;
        if !array_use.has_bounds() {
            for (dimension, subscript) in new.iter_mut().enumerate() {
                let SymbolicSubscript::Section(first, last, _) = subscript else { continue };
                for (end, index) in [first, last].into_iter().enumerate() {
                    if index.is_none() && !is_zero(&layout.bounds[dimension].growth[end]) {
                        *index = Some(self.old_end(&array_use.array, layout, dimension, end)?);
                        has_old_ends = true;
                    }
                }
            }
        }

        if array_use.subscripts.is_some() {
            let is_valid = new != old && (!has_old_ends || self.accepts_section(array_use, &new));
            return is_valid.then(|| Replacement::of_subscripts(layout, [old, &new]));
        }
        let items = new.iter().map(|subscript| NewSubscript { stale_position: None, text: Some(Code::new(subscript)) });
        let is_valid = (has_old_ends || layout.rank() > layout.old_rank) && self.accepts_section(array_use, &new);
        is_valid.then(|| Replacement::Subscripts(items.collect()))
    }

    /// Returns the old lower (0) or upper (1) bound of a current dimension, if that has only gained elements. The bound
    /// is written with LBOUND or UBOUND unless its own names are known to have their old values.
    fn old_end(&self, array: &EntityId, layout: &LayoutChange, dimension: usize, end: usize) -> Option<SymbolicSum> {
        let gain = &layout.bounds[dimension].growth[end];
        if !is_never_negative(gain) || !self.changes.has_unique_bounds(array) {
            return None;
        }
        let is_known = |sum: &SymbolicSum| names_in_sum(sum).all(|name| self.keeps_value_of_bound(array, name));
        let [old_bounds, _] = self.changes.bounds(array)?;
        let old = old_bounds.get(layout.old_dimensions[dimension]?)?;
        let bound = old.upper().map(|upper| if end == 0 { old.lower() } else { upper.clone() });

        let inquiry = SymbolicSum::atom(inquiry_atom(BOUND_INQUIRIES[end], THIS_ARRAY, dimension));
        let is_intrinsic = !self.unit.has_local(BOUND_INQUIRIES[end]);
        let by_inquiry =
            || (is_known(gain) && is_intrinsic).then(|| plus_scaled(&inquiry, if end == 0 { 1 } else { -1 }, gain));
        let may_be_reallocated = self.changes.has_deferred_shape(array)
            && self
                .unit
                .uses()
                .any(|other| other.array == *array && other.may_take_shape() && other.operands.shares_bounds);
        bound.filter(|bound| is_known(bound) && !may_be_reallocated).or_else(by_inquiry)
    }

    /// Returns whether a section with some subscripts can take the place of a use.
    fn accepts_section(&self, array_use: &ArrayUse, subscripts: &[SymbolicSubscript]) -> bool {
        if self.must_stay_contiguous(array_use, subscripts) {
            return false;
        }
        let is_whole = array_use.subscripts.is_none();
        match &array_use.role {
            UseKind::Write if is_whole && self.changes.has_deferred_shape(&array_use.array) => {
                let OperandSet { shares_bounds, has_unknown_shape, .. } = array_use.operands;
                // The assignment may have been meant to allocate the array.
                self.changes.is_allocated(&array_use.array) && !shares_bounds && !has_unknown_shape
            }
            UseKind::Read | UseKind::Write | UseKind::Sequence | UseKind::InputOutput => {
                !(is_whole && array_use.operands.shares_bounds)
            }
            UseKind::Inquiry(name, _) | UseKind::Argument(name, None) => {
                !BOUND_INQUIRIES.contains(&name.text())
                    && name.text() != "is_contiguous"
                    && !self.calls.takes_address(self.unit, array_use)
            }
            UseKind::Argument(procedure, Some(_)) => {
                let Some((_, dummy)) = self.calls.dummy(self.unit, array_use) else {
                    // The other arguments may tell a library where the elements are, as a leading dimension does.
                    let is_never_copied = lost_contiguity(self.changes, None, array_use, subscripts).is_none();
                    // A binding or a procedure pointer may lead to an allocatable or optional dummy array.
                    let is_indirect = procedure.is_component()
                        || array_use.callee.as_ref().is_some_and(|callee| callee.path.host().is_some());
                    return is_never_copied && !is_indirect && self.calls.callee_of(self.unit, array_use).is_none();
                };
                let may_be_absent = dummy.is_optional
                    && self
                        .changes
                        .declaration(&array_use.array)
                        .is_none_or(|actual| actual.is_optional || actual.has_deferred_shape());
                let needs_whole_array = dummy.has_deferred_shape() || is_whole && may_be_absent;
                !needs_whole_array
            }
            UseKind::Allocate
            | UseKind::Namelist
            | UseKind::Data
            | UseKind::Equivalence
            | UseKind::Reshape
            | UseKind::Unparsed => false,
        }
    }
}
