//! Repairs a use with the section that has its old elements, after its array has gained a halo or dimensions of one
//! element: `a` becomes `a(1:n,:)` or `a(1,:,:)`. The arrays that it meets can then stay as they are.

use std::sync::Arc;

use camfort_project::workspace::Side::New;
use camfort_semantics::identity::EntityId;
use camfort_syntax::UnitKind;

use super::{ComparedStatement, UseContext};
use crate::layout::repair::{BoundsOrigin, NewSubscript, Replacement};
use crate::layout::storage::contiguity::lost_contiguity;
use crate::snapshot::affine::{
    SymbolicSubscript, SymbolicSum, designators_in_sum, is_never_negative, is_zero, plus_scaled,
};
use crate::snapshot::footprints::inquiry_atom;
use crate::snapshot::{ArrayDeclaration, ArrayUse, DeclarationKind, Site, UnitSnapshot, UseKind};

/// The intrinsic functions that give the lower and the upper end of a dimension.
const BOUND_INQUIRIES: [&str; 2] = ["lbound", "ubound"];

impl ComparedStatement<'_, '_> {
    /// Extends the replacement that moves the subscripts of a use, so that it *cuts* off a halo or a new dimension.
    /// Returns `moved` if there is nothing to cut, and `None` if no section can take the place of the use.
    pub(super) fn old_section(
        &self,
        array_use: &ArrayUse,
        moved: &Replacement,
        context: &UseContext<'_>,
    ) -> Option<Replacement> {
        let layout = &self.changes.layout(&array_use.array, 0);
        let mut replacement = self.with_list(array_use, moved)?;
        let mut is_cut = array_use.subscripts.is_none() && layout.rank() > layout.old_rank;
        let present = replacement.new_list(array_use.subscript_list())?;
        for (dimension, (subscript, change)) in present.iter().zip(&layout.bounds).enumerate() {
            let SymbolicSubscript::Section(..) = subscript else { continue };
            // An open end would include the new elements: after `a(n)` has become `a(0:n)`, `a(:)` needs a `1:`.
            for end in (0..2).filter(|&end| subscript.ends()[end].is_none() && !is_zero(&change.growth[end])) {
                let gain = &change.growth[end];
                let is_known = designators_in_sum(gain).all(|name| self.keeps_value_of_bound(&array_use.array, name));
                // No section has the elements that were lost, or suits several different bounds.
                if !is_never_negative(gain) || !self.changes.has_unique_bounds(&array_use.array) {
                    return None;
                }
                let index = self.inner_index(array_use, dimension, end, gain);
                let index = index.or_else(|| is_known.then(|| inquired_index(array_use, dimension, end, gain)))?;
                set_end(&mut replacement.list[dimension], end, index);
                is_cut = true;
            }
        }
        if !is_cut {
            return Some(moved.clone());
        }

        let new = replacement.new_list(array_use.subscript_list())?;
        // The author may have meant an edited use as it is, and a function result `f(x)` cannot take subscripts.
        let is_valid =
            context.has_unedited(array_use) && !array_use.is_result && self.accepts_section(array_use, &new, context);
        is_valid.then_some(replacement)
    }

    /// Writes out both ends of the range in one dimension, or returns `None`. A dummy `x(:)` has `1:size(x,1)`.
    pub(super) fn write_ends(
        &self,
        array_use: &ArrayUse,
        dimension: usize,
        replacement: &mut Replacement,
    ) -> Option<()> {
        *replacement = self.with_list(array_use, replacement)?;
        let list = replacement.new_list(array_use.subscript_list())?;
        let subscript @ SymbolicSubscript::Section(..) = list.get(dimension)? else { return None };

        let starts_at_one = self.changes.declaration(&array_use.array).is_some_and(|declaration| {
            declaration.kind == DeclarationKind::AssumedShape
                && declaration.bounds[dimension] == SymbolicSubscript::WHOLE
        });
        let none = &SymbolicSum::default();
        for end in (0..2).filter(|&end| subscript.ends()[end].is_none()) {
            let index = match end {
                0 if starts_at_one => SymbolicSum::constant(1),
                _ if starts_at_one => SymbolicSum::atom(inquiry_atom("size", &array_use.name, dimension)),
                _ => self
                    .inner_index(array_use, dimension, end, none)
                    .unwrap_or_else(|| inquired_index(array_use, dimension, end, none)),
            };
            set_end(&mut replacement.list[dimension], end, index);
        }
        Some(())
    }

    /// Returns a replacement that has a list, even if that changes nothing. A whole array loses its new dimensions.
    fn with_list(&self, array_use: &ArrayUse, replacement: &Replacement) -> Option<Replacement> {
        let mut replacement = replacement.clone();
        if !replacement.list.is_empty() {
            return Some(replacement);
        }
        let layout = self.changes.layout_of_use(array_use);
        replacement.list = match &array_use.subscripts {
            Some(stale) => {
                (0..stale.len()).map(|position| NewSubscript::Moved { position, additions: [None, None] }).collect()
            }
            None => {
                let whole = vec![SymbolicSubscript::WHOLE; layout.old_rank];
                layout.moved_subscripts(&whole)?.into_iter().map(NewSubscript::Added).collect()
            }
        };
        Some(replacement)
    }

    /// Returns the index that is `margin` elements inside the lower (0) or upper (1) bound of a dimension, if the
    /// array is known to have that bound, and the names in it to have kept their values.
    fn inner_index(
        &self,
        array_use: &ArrayUse,
        dimension: usize,
        end: usize,
        margin: &SymbolicSum,
    ) -> Option<SymbolicSum> {
        let array = &array_use.array;
        let [old_bounds, bounds] = self.changes.bounds(array)?;
        let bounds = bounds.get(dimension)?;
        let upper = bounds.upper()?;
        let index = if end == 0 { plus_scaled(&bounds.lower(), 1, margin) } else { plus_scaled(upper, -1, margin) };
        let is_known = designators_in_sum(&index).all(|name| self.keeps_value_of_bound(array, name));
        // A macro in the bounds may expand differently in other configurations, but `a(NX)` always started at 1.
        let has_default_start = |&old: &usize| matches!(old_bounds.get(old), Some(SymbolicSubscript::Index(_)));
        let is_default = end == 0
            && self.changes.layout(array, 0).old_dimensions.get(dimension)?.as_ref().is_some_and(has_default_start);
        let is_written = is_default || !self.changes.may_have_macro_in_bounds(array);
        // For an allocation, `rewrite` decides whether a bound can replace `lbound(a,1)+h`. But if `h` may have another
        // value here, only the `1` that follows from `allocate(a(1-h:n+h))` can be written.
        let needs_bound = !designators_in_sum(margin).all(|name| self.keeps_value_of_bound(array, name));
        let has_fixed_bounds = !self.changes.has_deferred_shape(array)
            || needs_bound && self.unit.declares(array) && !self.may_be_reallocated(array);
        (is_known && is_written && self.changes.has_unique_bounds(array) && has_fixed_bounds).then_some(index)
    }

    /// Returns the bounds that an array is taken to have in the statement, with their place.
    pub(super) fn origin_of_bounds(&self, array: &EntityId) -> Option<Arc<BoundsOrigin>> {
        if self.may_be_reallocated(array) { None } else { self.changes.origin_of_bounds(array).map(Arc::new) }
    }

    /// Returns whether a caller or a statement may give a local array other bounds than its ALLOCATE statement does, as
    /// `call grow(a)`, `a = b + c` and `call move_alloc(b, a)` may. `rewrite` checks the other arrays.
    fn may_be_reallocated(&self, array: &EntityId) -> bool {
        let is_procedure = |unit: &&UnitSnapshot| {
            !matches!(unit.kind, UnitKind::Module | UnitKind::Submodule) && array.unit() == Some(&unit.path)
        };
        let Some(owner) = self.changes.size_context(array, New, None).units.into_iter().find(is_procedure) else {
            return false;
        };
        let takes_bounds = |site @ Site { unit, array_use: whole, .. }: Site<'_, '_>| {
            let is_passed = self.calls.dummy(unit, whole).is_some_and(|(_, dummy)| dummy.has_deferred_shape());
            let has_operand = site.statement().operands_with(whole).next().is_some();
            let is_assigned = whole.may_take_shape()
                && !whole.is_own_operand(&site.statement().uses)
                && (has_operand || whole.operands.has_unknown_extents());
            is_passed || is_assigned || whole.operands.shares_bounds && whole.role != UseKind::Read
        };
        let units = self.calls.program.units.iter().filter(|unit| owner.path.encloses(&unit.path));
        let sites = units.flat_map(UnitSnapshot::sites);
        let mut whole_uses = sites.filter(|site| site.array_use.array == *array && site.array_use.subscripts.is_none());
        self.changes.has_deferred_shape(array) && (owner.has_dummy(array.name()) || whole_uses.any(takes_bounds))
    }

    /// Returns whether neither a section nor an expression can be passed in place of an actual argument. An allocatable
    /// or pointer dummy array needs its bounds, and `a(1:n)` is invalid if `a` is absent or not allocated.
    pub(super) fn needs_whole_array(&self, argument: &ArrayUse, dummy: &ArrayDeclaration) -> bool {
        let actual = self.changes.declaration(&argument.array);
        let may_be_absent = actual.is_none_or(|actual| actual.is_optional || actual.has_deferred_shape());
        dummy.has_deferred_shape() || argument.subscripts.is_none() && dummy.is_optional && may_be_absent
    }

    /// Returns whether a section with some subscripts can take the place of a use.
    fn accepts_section(
        &self,
        array_use: &ArrayUse,
        subscripts: &[SymbolicSubscript],
        context: &UseContext<'_>,
    ) -> bool {
        if self.must_stay_contiguous(array_use, subscripts) {
            return false;
        }
        let is_whole = array_use.subscripts.is_none();
        match &array_use.role {
            UseKind::Write if is_whole && self.changes.has_deferred_shape(&array_use.array) => {
                // The assignment may have been meant to allocate the array.
                let operands = array_use.operands;
                self.changes.is_allocated(&array_use.array)
                    && !operands.shares_bounds
                    && !operands.has_unknown_extents()
            }
            UseKind::Read | UseKind::Write | UseKind::Sequence | UseKind::InputOutput => {
                // `p => a(0:n)` does not give `p` the lower bound that `p => a` does.
                !(is_whole && array_use.operands.shares_bounds)
            }
            UseKind::Inquiry(name, _) | UseKind::Argument(name, None) => {
                // A section may have other bounds, strides or another address than the use that it replaces.
                !BOUND_INQUIRIES.contains(&name.text())
                    && name.text() != "is_contiguous"
                    && !self.calls.takes_address(self.unit, array_use)
            }
            UseKind::Argument(procedure, Some(_)) => {
                // With its old rank, the argument selects the same specific procedure as before.
                let old_dummy = || self.calls.dummy(self.unit, self.old_use(array_use, context)?);
                let Some((_, dummy)) = self.calls.dummy(self.unit, array_use).or_else(old_dummy) else {
                    // The other arguments may tell a library where the elements are, as a leading dimension does.
                    let is_never_copied = lost_contiguity(self.changes, None, array_use, subscripts).is_none();
                    // A binding or a procedure pointer may lead to an allocatable or optional dummy array.
                    let is_indirect = procedure.is_component()
                        || array_use.callee.as_ref().is_some_and(|callee| callee.path.host().is_some());
                    return is_never_copied && !is_indirect && self.calls.callee_of(self.unit, array_use).is_none();
                };
                !self.needs_whole_array(array_use, dummy)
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

/// Returns the index that is `margin` elements inside a bound of a dimension, written with LBOUND (0) or UBOUND (1).
fn inquired_index(array_use: &ArrayUse, dimension: usize, end: usize, margin: &SymbolicSum) -> SymbolicSum {
    let bound = SymbolicSum::atom(inquiry_atom(BOUND_INQUIRIES[end], &array_use.name, dimension));
    plus_scaled(&bound, if end == 0 { 1 } else { -1 }, margin)
}

/// Gives a value to the omitted lower (0) or upper (1) end of a section.
fn set_end(subscript: &mut NewSubscript, end: usize, index: SymbolicSum) {
    match subscript {
        NewSubscript::Moved { additions, .. } => additions[end] = Some(index),
        NewSubscript::Added(SymbolicSubscript::Section(first, last, _)) => *[first, last][end] = Some(index),
        NewSubscript::Added(_) => {}
    }
}
