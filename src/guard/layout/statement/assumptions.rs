//! Decides which uses need no review, although they cannot be compared.
//!
//! Most changes of bounds by hand give a size another name, or come with edited calls. A review of each such use would
//! teach nothing. Where the growth is known, or indices move, an unedited use still needs one.

use std::sync::Arc;

use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::EntityId;

use super::{ComparedStatement, UseContext};
use crate::layout::array_report::{Assumption, Cause, Doubt, UseClass};
use crate::layout::subscripts::UseVerdict;
use crate::snapshot::affine::{
    Atom, SymbolicSubscript, SymbolicSum, designators_in_list, designators_in_sum, is_inquiry, is_zero, minus,
    names_in_sum, plus_scaled, shifted,
};
use crate::snapshot::{ArrayDeclaration, ArrayUse, DeclarationKind, UseKind};

impl<'s> ComparedStatement<'_, 's> {
    /// Waives the review of a use if nothing is known about the new bounds of the arrays that meet in it. The order and
    /// the number of all elements still matter to I/O, to intrinsic functions and to a call that has an old count.
    pub(super) fn unless_unrelated(&self, verdict: UseVerdict, array_use: &ArrayUse) -> UseVerdict {
        let depends_on_all = matches!(verdict.cause, Some(Cause::Doubt(Doubt::Elements | Doubt::Intrinsic)));
        if verdict.class != UseClass::NotCompared || depends_on_all {
            return verdict;
        }
        let operands = self.statement.operands_with(array_use);
        let dummy = self.calls.dummy(self.unit, array_use).map(|(_, dummy)| &dummy.array);
        let arrays = operands.chain([array_use]).map(|operand| &operand.array).chain(dummy);
        let changed = Vec::from_iter(arrays.filter(|array| self.changes.is_changed(array)));
        let is_unrelated = !changed.is_empty() && changed.iter().all(|array| self.changes.has_unrelated_bounds(array));
        if is_unrelated && !self.passes_lost_bound(array_use) {
            return verdict.assuming(Assumption::UnrelatedBounds);
        }
        verdict
    }

    /// Returns whether a call still gets a size that the bounds of its argument no longer have, as `call send(a, 2*n)`
    /// does after `a(n,2)` has become `a(m,2)`.
    fn passes_lost_bound(&self, argument: &ArrayUse) -> bool {
        let Some([old, new]) = self.changes.bounds(&argument.array).filter(|[old, new]| old.len() == new.len()) else {
            return false;
        };
        let dummy = self.calls.dummy(self.unit, argument).map(|(_, dummy)| dummy);
        // `x(:,:)` gets its extents with the argument.
        if dummy.is_some_and(|dummy| dummy.kind == DeclarationKind::AssumedShape || dummy.has_deferred_shape()) {
            return false;
        }
        // `x(n)` may well take the first `n` elements of `a(m)`, so only the other dimensions count if there is source.
        let has_source = dummy.is_some();
        let rank = old.len().saturating_sub(usize::from(has_source));
        let is_lost = |name: &str| {
            let has_name = |bounds| designators_in_list(bounds).any(|size| size.last_name() == name);
            has_name(&old[..rank]) && !has_name(new)
        };
        // The count may have been computed before, as in `length = 2*n`.
        let context = self.changes.size_context(&argument.array, New, Some(self.unit));
        let has_lost_name = |count| {
            let other_sizes =
                designators_in_sum(count).filter(|size| designators_in_list(new).all(|kept| kept != *size));
            let definitions = other_sizes.filter_map(|size| self.changes.sizes(New).definition(size, &context));
            definitions.chain([count]).flat_map(designators_in_sum).map(Atom::last_name).any(is_lost)
        };
        // Or it is a number, as in `call send(a, 8)` after `a(8)` has become `a(m)`.
        let is_old_number = |count: &SymbolicSum| {
            (!has_source || rank > 0 && count.as_constant().is_some()) && self.is_old_count(&argument.array, count)
        };
        argument.integer_arguments().any(|count| has_lost_name(count) || is_old_number(count))
    }

    /// Returns whether the count in a call may exceed its whole argument now. This is a reason for a review even where
    /// no element has moved.
    pub(super) fn may_pass_too_few(&self, argument: &ArrayUse, dummy: Option<&ArrayDeclaration>) -> bool {
        let array = &argument.array;
        if argument.subscripts.is_some() || dummy.is_some_and(|dummy| dummy.kind != DeclarationKind::AssumedSize) {
            return false;
        }
        // `call send(a, n)` after `a(n)` has become `a(m)`.
        if self.changes.has_unrelated_bounds(array) {
            return dummy.is_none() && self.passes_lost_bound(argument);
        }
        // `call fill(a, 8)` for `x(*)` after `a(8)` has become `a(6)`.
        let has_shrunk = self.changes.layout(array, 0).bounds.iter().any(|change| {
            plus_scaled(&change.growth[0], 1, &change.growth[1]).as_constant().is_some_and(i64::is_negative)
        });
        has_shrunk && argument.integer_arguments().any(|count| self.is_old_count(array, count))
    }

    /// Waives the review of an actual argument that the author has rewritten, or whose count has followed its bounds.
    pub(super) fn unless_adapted(
        &self,
        verdict: UseVerdict,
        uses: [&ArrayUse; 2],
        context: &UseContext<'s>,
    ) -> UseVerdict {
        let is_argument = matches!(uses[New].role, UseKind::Argument(_, Some(_)));
        if verdict.class != UseClass::NotCompared || !is_argument || !self.trusts_calls {
            return verdict;
        }
        // An array that has not changed is concerned only through the counts of the other arguments.
        let is_counted = || match self.changes.is_changed(&uses[New].array) {
            true => self.has_adapted_count(uses),
            false => self.other_arguments(uses[New], context).any(|others| self.has_adapted_count(others)),
        };
        if self.is_rewritten(uses) || is_counted() {
            return verdict.assuming(Assumption::AdaptedArgument);
        }
        verdict
    }

    /// Returns both versions of the arrays in the same call as an argument.
    fn other_arguments(&self, argument: &ArrayUse, context: &UseContext<'s>) -> impl Iterator<Item = [&ArrayUse; 2]> {
        let uses = self.changes.renamings.matched_uses([context.old, self.statement]).into_iter();
        let call = |array_use: &ArrayUse| array_use.call_arguments.as_ref().map(Arc::as_ptr);
        uses.filter(move |[_, other]| call(other) == call(argument))
    }

    /// Returns whether the subscripts of a use were edited, and have not merely moved with the layout. `a(j,1)` for
    /// `a(1,j)` after a swap says nothing about the elements that the callee takes after that one.
    fn is_rewritten(&self, uses: [&ArrayUse; 2]) -> bool {
        let selects_part = |list: &&[SymbolicSubscript]| list.iter().any(|index| *index != SymbolicSubscript::WHOLE);
        let [old, new] = uses.map(|array_use| array_use.subscripts.as_deref().filter(selects_part));
        let layout = self.changes.layout_of_use(uses[New]);
        let whole = vec![SymbolicSubscript::WHOLE; layout.old_rank];
        old != new
            && new.is_none_or(|new| layout.moved_subscripts(old.unwrap_or(&whole)).is_none_or(|moved| moved != new))
    }

    /// Returns whether an integer argument has grown like a bound, an extent or the size of an array, and no other
    /// has stayed at an old one.
    fn has_adapted_count(&self, uses @ [_, argument]: [&ArrayUse; 2]) -> bool {
        let array = &argument.array;
        let [old, new] = uses.map(|array_use| Vec::from_iter(array_use.integer_arguments()));
        let mut increases = Vec::new();
        for [below, above] in self.changes.layout(array, 0).bounds.into_iter().map(|change| change.growth) {
            increases.extend([minus(&SymbolicSum::default(), &below), plus_scaled(&below, 1, &above), below, above]);
        }
        let has_followed = |(&old, &new): (&&SymbolicSum, &&SymbolicSum)| {
            // A number may be the width of a halo, but for a library it may as well be a tag.
            let may_be_width = old.as_constant().is_none() || self.calls.dummy(self.unit, argument).is_some();
            let is_new_count =
                self.counts(array, New).contains(&self.folded(array, New, new)) || names_in_sum(new).any(is_inquiry);
            old != new
                && (may_be_width && increases.contains(&minus(new, old))
                    || self.is_size(array, Old, old) && self.is_size(array, New, new)
                    || self.is_old_count(array, old) && is_new_count)
        };
        old.len() == new.len()
            && old.iter().zip(&new).any(has_followed)
            && !old.iter().zip(&new).any(|(old, new)| old == new && self.is_old_count(array, old))
    }

    /// Returns whether a number was an upper bound, an extent or the size of an array, and no longer is.
    fn is_old_count(&self, array: &EntityId, count: &SymbolicSum) -> bool {
        let is_count = |side| {
            self.counts(array, side).contains(&self.folded(array, side, count)) || self.is_size(array, side, count)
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

    fn is_size(&self, array: &EntityId, side: Side, count: &SymbolicSum) -> bool {
        self.changes.is_size(array, side, &self.folded(array, side, count))
    }

    fn folded(&self, array: &EntityId, side: Side, sum: &SymbolicSum) -> SymbolicSum {
        let unit = if side == New { Some(self.unit) } else { self.loops.old_version(self.index).map(|(unit, _)| unit) };
        self.changes.folded(array, side, unit, sum)
    }
}
