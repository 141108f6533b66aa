//! Compares two arrays that meet, for one declaration or allocation of each.

use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::EntityId;

use super::shapes::{Origin, Shape};
use super::{Meeting, ShapeComparer};
use crate::layout::allocations;
use crate::layout::changes::sizes::{Relation, SizeContext};
use crate::layout::shapes::AxisChange;
use crate::message::{Message, fortran, message, quoted};
use crate::snapshot::affine::{
    Atom, SymbolicSubscript, SymbolicSum, designators_in_list, designators_in_sum, is_inquiry, is_zero, minus,
    names_in_sum, plus_scaled,
};
use crate::snapshot::footprints::substituted;
use crate::snapshot::{ArrayUse, Provenance, Target, subscripts_text};

/// The result for one origin of each array, the worst last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    Kept,
    /// The shapes are not known to agree, but differ just as they did.
    AsBefore,
    Unknown,
    Broken {
        dimension: usize,
    },
}

/// A meeting of two arrays, its *parties*, with one *origin* for each: a declaration or allocation of its bounds.
pub(super) struct Case<'c, 's> {
    pub comparer: &'c ShapeComparer<'c, 's>,
    pub meeting: &'c Meeting<'c, 's>,
    /// The old and the new shape of each party.
    pub histories: [[&'c Shape<'s>; 2]; 2],
}

impl<'s> Case<'_, 's> {
    pub(super) fn outcome(&self) -> Outcome {
        let [first, second] = &self.meeting.parties;
        let axes = first.axes.iter().zip(&second.axes).enumerate();
        axes.map(|(dimension, axes)| self.outcome_in(dimension, axes.into())).max().unwrap_or(Outcome::Kept)
    }

    /// Compares the extents and the first elements in one dimension. After `a(n)` has become `a(0:n+1)`, passing `a`
    /// is broken for the dummy array `x(n)`, and kept for `x(0:n+1)`.
    fn outcome_in(&self, dimension: usize, axes: [&AxisChange; 2]) -> Outcome {
        let old_dimension = axes[0].old_position;
        let dummy_bounds = self.meeting.parties[1].dummy.and_then(|(_, dummy)| dummy.bounds.get(dimension));
        let start = old_dimension.map_or(Relation::Equal, |old| self.movement_of_start([old, dimension], axes));
        // If the bounds cannot be compared, it is enough that both arrays have gained or lost the same elements.
        let by_growth = if axes[0].grows_like(axes[1]) { Outcome::AsBefore } else { Outcome::Unknown };
        let by_start = match start {
            Relation::Equal => Outcome::Kept,
            Relation::Unknown => by_growth,
            Relation::Greater | Relation::Less | Relation::Unrelated => Outcome::Unknown,
        };
        let broken = Outcome::Broken { dimension };

        // `x(:)` and `x(*)` adapt to any extent, so only the first element can be wrong.
        let Some(new) = self.extent_difference(New, dimension) else {
            return match [Old, New].map(|side| self.has_same_start(side, dimension)) {
                // The argument has got the lower bound that `x(1-h:)` always had, or the reverse.
                [false, true] if self.shapes(New)[1].has_own_start(dimension) => Outcome::Kept,
                [_, false] if start.is_different() && self.expects_old_start(dimension) => broken,
                _ => by_start,
            };
        };
        // Arrays that agreed must agree in a new dimension too.
        let Some(old) = old_dimension.map_or(Some(SymbolicSum::default()), |old| self.extent_difference(Old, old))
        else {
            // The dummy array was `x(:)` or `x(*)`, so there is no old extent to compare.
            return if self.relation(New, &new) == Relation::Equal { by_start } else { by_growth };
        };
        let is_last_of_dummy = dummy_bounds.is_some() && dimension + 1 == self.meeting.parties[1].axes.len();
        // A dummy array with other extents takes the elements as a sequence, so only a last dimension that keeps its
        // size may differ.
        let stays_last = is_last_of_dummy && old_dimension == self.shapes(Old)[1].dimensions.len().checked_sub(1);
        let is_remapping = self.meeting.sites[New].array_use.operands.is_remapping;
        let needs_equal_extents = is_remapping || dummy_bounds.is_some() && (!stays_last || axes[1].is_resized());
        if needs_equal_extents && self.moves_storage() && self.still_differs([&old, &new]) {
            return Outcome::Unknown;
        }
        match self.new_extents([&old, &new]) {
            // The arrays differed, and one has caught up with the other.
            Relation::Equal if self.relation(Old, &old).is_different() => Outcome::Kept,
            Relation::Equal if self.relation(Old, &old) == Relation::Unknown && self.has_same_start(New, dimension) => {
                Outcome::Kept
            }
            // The call may give a dummy array its bounds under other names.
            Relation::Equal if start == Relation::Unknown && axes.iter().all(|axis| axis.keeps_start()) => {
                Outcome::Kept
            }
            Relation::Equal => by_start,
            Relation::Unknown if self.change_of([&old, &new]).as_ref().is_some_and(is_zero) => {
                by_start.max(Outcome::AsBefore)
            }
            // Further elements at the very end of an actual argument move no other. The old `x(1)` takes any number.
            Relation::Unknown
                if !needs_equal_extents && stays_last && self.only_gains_at_end([&old, &new], axes[0]) =>
            {
                by_start.max(Outcome::AsBefore)
            }
            Relation::Unknown => by_growth,
            Relation::Greater if is_last_of_dummy && !start.is_different() && !self.is_halo(&new, dimension) => {
                by_start
            }
            // `a(n)` may be passed for `x(m)` if `m` is smaller.
            Relation::Unrelated if is_last_of_dummy && !start.is_different() => Outcome::Unknown,
            _ if self.may_be_guarded(&new) || self.has_unreliable_name(&new) => Outcome::Unknown,
            Relation::Greater | Relation::Less | Relation::Unrelated => broken,
        }
    }

    /// Returns whether the first array has kept its start, and has gained on the second, given the difference of their
    /// extents in each version.
    fn only_gains_at_end(&self, differences: [&SymbolicSum; 2], axis: &AxisChange) -> bool {
        let is_gain = |change| self.comparer.changes.sizes(New).is_never_negative(&change, &self.context(New));
        axis.growth.as_ref().is_some_and(|[below, _]| is_zero(below))
            && self.change_of(differences).is_some_and(is_gain)
    }

    /// Returns whether either array has another order or number of elements.
    fn moves_storage(&self) -> bool {
        let mut axes = self.meeting.parties.iter().flat_map(|party| party.axes.iter().enumerate());
        axes.any(|(position, axis)| axis.old_position != Some(position) || axis.is_resized())
    }

    /// Returns whether two extents did not correspond and are still not equal, as for `a(n,m)` and `x(n*m,1)`.
    fn still_differs(&self, [old, new]: [&SymbolicSum; 2]) -> bool {
        let old_relation = self.relation(Old, old);
        let differed = old_relation.is_different() || old_relation == Relation::Unknown && !pairs_names(old);
        differed && self.relation(New, new) != Relation::Equal
    }

    /// Compares the new extents, given their difference in each version. They count as different only if they agreed.
    fn new_extents(&self, differences @ [old, new]: [&SymbolicSum; 2]) -> Relation {
        let relation = self.relation(New, new);
        let old_relation = self.relation(Old, old);
        if relation == Relation::Equal || old_relation == Relation::Equal {
            return relation;
        }

        // `allocate(a(n))` in one procedure and `x(m)` in another agreed if the old program was right. Each bound then
        // has a counterpart, and the equation still holds unless one of them was edited.

        match self.change_of(differences) {
            Some(change) if pairs_names(old) && !old_relation.is_different() && !self.is_edited(old) => {
                // A name that replaces another may be the new counterpart.
                let relation = self.relation(New, &change);
                if relation == Relation::Unrelated { Relation::Unknown } else { relation }
            }
            _ => Relation::Unknown,
        }
    }

    /// Finds whether the first elements of the two arrays are still those that corresponded to each other.
    fn movement_of_start(&self, dimensions: [usize; 2], axes: [&AxisChange; 2]) -> Relation {
        // Without a new layout, an edit from `a(1:n)` to `a(2:n+1)` is deliberate.
        if !self.meeting.has_changed_layout {
            return Relation::Equal;
        }
        let [Some(old), Some(new)] = [Old, New].map(|side| self.start_difference(side, dimensions[side])) else {
            return Relation::Unknown;
        };
        let old_number =
            old.as_constant().or_else(|| self.comparer.changes.sizes(Old).constant(&old, &self.context(Old)));
        if old_number == Some(0) && self.relation(New, &new) == Relation::Equal {
            return Relation::Equal;
        }
        // From `a(1:n)` to `a(is:ie)`, the first element may well be the same.
        if axes.iter().any(|axis| axis.bounds.is_ambiguous) {
            return Relation::Unknown;
        }

        // A shift renames the indices and moves no element, so it is taken out of the difference.
        let unshifted = minus(&new, &minus(&axes[0].bounds.shift, &axes[1].bounds.shift));
        let old = old_number.map_or(old, SymbolicSum::constant);
        self.change_of([&old, &unshifted]).map_or(Relation::Unknown, |change| self.relation(New, &change))
    }

    /// Returns whether half of the `surplus` elements of the first array are below the bounds of the second, as for
    /// `a(1-h:n+h)` and `x(n)`.
    fn is_halo(&self, surplus: &SymbolicSum, dimension: usize) -> bool {
        self.start_difference(New, dimension)
            .is_some_and(|start| self.relation(New, &plus_scaled(surplus, 2, &start)) == Relation::Equal)
    }

    /// Returns whether a dummy array without an upper bound still expects the first element that it used to get.
    fn expects_old_start(&self, dimension: usize) -> bool {
        let Some((callee, dummy)) = self.meeting.parties[1].dummy else { return false };
        let [old, new] = self.meeting.sites.map(|site| site.array_use);
        // `call clear(a, n+2)` may be meant to include the new halo.
        let has_same_sizes = old.has_same_integer_arguments(new);
        let uses = || callee.uses().filter(|array_use| array_use.array == dummy.array);
        match dummy.bounds.get(dimension) {
            Some(SymbolicSubscript::Section(Some(_), ..) | SymbolicSubscript::Star(Some(_))) => true,
            Some(SymbolicSubscript::Star(None)) => has_same_sizes,
            // `x(:)` may be meant for any number of elements, unless the callee selects some and never counts them.
            Some(SymbolicSubscript::Section(None, ..)) => {
                has_same_sizes
                    && uses().any(|array_use| !array_use.spans(dimension))
                    && !uses().any(ArrayUse::is_inquiry)
            }
            Some(SymbolicSubscript::Index(_)) | None => false,
        }
    }

    /// Returns the increase of a difference. It is unknown if `size(a,1)` or its like stands for an unknown bound.
    fn change_of(&self, [old, new]: [&SymbolicSum; 2]) -> Option<SymbolicSum> {
        if names_in_sum(old).chain(names_in_sum(new)).any(is_inquiry) {
            return None;
        }
        Some(minus(new, &self.meeting.loop_change.expected_index(old, &SymbolicSum::default())))
    }

    fn is_edited(&self, sum: &SymbolicSum) -> bool {
        self.context(New).units.iter().any(|unit| self.comparer.edits.may_change(unit, designators_in_sum(sum)))
    }

    /// Returns whether a condition may make a difference 0, as in `if (halo == 0) call copy(a, n)`.
    fn may_be_guarded(&self, difference: &SymbolicSum) -> bool {
        // An old test of one name, as in `if (halo > n) stop`, hardly explains a new layout. One between two names may.
        let [old, new] = self.meeting.sites;
        let has_new_condition = new.statement().blocks.0.len() > old.statement().blocks.0.len();
        let trusts_any_test = has_new_condition || !self.meeting.has_changed_layout;

        let is_named = |name: &str| designators_in_sum(difference).any(|size| size.last_name() == name);
        new.unit.definitions.iter().any(|definition| {
            let Target::Tested(tested) = &definition.target else { return false };
            let relates_two_names =
                definition.operands.iter().map(EntityId::name).any(|other| other != &**tested && is_named(other));
            is_named(tested) && (trusts_any_test || relates_two_names)
        })
    }

    /// Returns whether a `difference` of two extents may be false, because a name in it or in the bounds has changed
    /// its value: `allocate(a(n)); n = n + 1; allocate(b(n-1))` gives equal extents.
    fn has_unreliable_name(&self, difference: &SymbolicSum) -> bool {
        let unit = self.meeting.sites[New].unit;
        // `a(1-h:n+h)` and `b(n)` differ by `2*h`. That halo is a difference, whichever value `h` had.
        let width =
            difference.single_term().filter(|&(atom, factor)| factor.abs() == 2 && self.context(New).is_width(atom));
        let is_reassigned = |size: &Atom, unit| {
            width.is_none_or(|(width, _)| width != size)
                && self.comparer.changes.sizes(New).is_reassigned(size, &[unit])
        };
        // A dummy array gets its bounds at the call, so only the other arrays can have outdated ones.
        let arrays = self.meeting.parties.iter().zip(self.shapes(New)).filter(|(party, _)| party.dummy.is_none());
        for origin in arrays.flat_map(|(_, shape)| &shape.origin) {
            for size in designators_in_list(&origin.bounds) {
                let name = size.path();
                // The `n` of `subroutine create(n)` has cancelled the `n` here, but the call may now pass `n+1`.
                let is_namesake = !std::ptr::eq(origin.unit, unit)
                    && origin.unit.has_dummy(name)
                    && names_in_sum(difference).all(|other| other != name);
                if is_namesake && self.comparer.edits.may_change(origin.unit, [size])
                    || is_reassigned(size, origin.unit)
                {
                    return true;
                }
            }
        }
        designators_in_sum(difference).any(|size| is_reassigned(size, unit))
    }

    /// Returns whether this case matters although another agrees: its allocation must reach the use, or was forgotten.
    pub(super) fn has_suspect_allocation(&self) -> bool {
        // The allocations of two arrays may be chosen by one condition, so that only some of the cases occur.
        let parties = self.meeting.parties.iter().zip(self.histories);
        let varying = Vec::from_iter(parties.filter(|(party, _)| party.shapes[New].len() > 1));
        let [(party, [Shape { origin: Some(old), .. }, Shape { origin: Some(new), .. }])] = varying[..] else {
            return false;
        };
        // A new allocation may be a special case, as in `if (n < 1) then; allocate(a(0)); return`.
        party.shapes[Old].len() == party.shapes[New].len() && (new.leads_to_use || is_left_behind([old, new]))
    }

    /// Returns whether the extents are known to be equal. For `x(0:)`, the lower bound counts instead, but `x(:)`
    /// alone shows nothing.
    pub(super) fn fits(&self, side: Side) -> bool {
        let [rank, other_rank] = self.shapes(side).map(|shape| shape.dimensions.len());
        let is_equal = |dimension| match self.extent_difference(side, dimension) {
            Some(difference) => self.relation(side, &difference) == Relation::Equal,
            None => self.has_same_start(side, dimension),
        };
        let is_stated = |dimension| {
            self.extent_difference(side, dimension).is_some() || self.shapes(side)[1].has_own_start(dimension)
        };
        rank == other_rank && (0..rank).all(is_equal) && (0..rank).any(is_stated)
    }

    /// Counts the dimensions in which both arrays state an extent, and these are known to be equal.
    pub(super) fn equal_extents(&self, side: Side) -> usize {
        let rank = self.shapes(side)[0].dimensions.len();
        let differences = (0..rank).filter_map(|dimension| self.extent_difference(side, dimension));
        differences.filter(|difference| self.relation(side, difference) == Relation::Equal).count()
    }

    /// Returns whether the first array has another extent than the second used to have, as `g(10)` has for `w(6)`.
    pub(super) fn differs_from_old_dummy(&self, dimension: usize) -> bool {
        let extent = |party: usize, side| self.shapes(side)[party].dimensions.get(dimension)?.extent.as_ref();
        let Some((actual, dummy)) = extent(0, New).zip(extent(1, Old)) else { return false };
        // A buffer `g(capacity)` of constant size is longer than a count that varies.
        let is_constant =
            |extent, side| self.comparer.changes.sizes(side).constant(extent, &self.context(side)).is_some();
        let relation = self.relation(New, &self.difference(New, actual, dummy));
        relation.is_different() || relation == Relation::Unknown && is_constant(actual, New) && !is_constant(dummy, Old)
    }

    fn has_same_start(&self, side: Side, dimension: usize) -> bool {
        self.start_difference(side, dimension).as_ref().is_some_and(is_zero)
    }

    /// Returns whether an old dimension of each array is known to have had the same extent.
    pub(super) fn had_equal_extents(&self, dimensions: [usize; 2]) -> bool {
        let shapes = self.shapes(Old);
        let extents = [0, 1].map(|party| shapes[party].dimensions.get(dimensions[party])?.extent.as_ref());
        let [Some(left), Some(right)] = extents else { return false };
        let difference = &self.difference(Old, left, right);
        self.relation(Old, difference) == Relation::Equal && !self.has_unreliable_name(difference)
    }

    pub(super) fn evidence(&self) -> Vec<(Provenance, Message)> {
        let mut evidence = Vec::new();
        for (party, shape) in self.meeting.parties.iter().zip(self.shapes(New)) {
            let Some(Origin { location, bounds, .. }) = &shape.origin else { continue };
            let context = if party.dummy.is_some() { " in this call" } else { "" };
            let label = message!(quoted(&party.name), " has the bounds ", fortran(&subscripts_text(bounds)), context);
            evidence.push((Provenance::clone(location), label));
        }
        evidence
    }

    fn shapes(&self, side: Side) -> [&Shape<'s>; 2] {
        self.histories.map(|history| history[side])
    }

    fn extent_difference(&self, side: Side, dimension: usize) -> Option<SymbolicSum> {
        let [left, right] = self.shapes(side).map(|shape| shape.dimensions.get(dimension)?.extent.as_ref());
        Some(self.difference(side, left?, right?))
    }

    fn start_difference(&self, side: Side, dimension: usize) -> Option<SymbolicSum> {
        let [left, right] = self.shapes(side).map(|shape| shape.dimensions.get(dimension));
        Some(self.difference(side, &left?.first, &right?.first))
    }

    /// Subtracts two bounds, with the values of the inquiries about the two arrays: `call f(a, size(a,1))`.
    fn difference(&self, side: Side, left: &SymbolicSum, right: &SymbolicSum) -> SymbolicSum {
        let shapes = self.shapes(side);
        substituted(&minus(left, right), &|atom| shapes.iter().find_map(|shape| shape.inquiries.get(atom).cloned()))
    }

    fn relation(&self, side: Side, difference: &SymbolicSum) -> Relation {
        if is_zero(difference) {
            return Relation::Equal;
        }
        self.comparer.changes.sizes(side).relation(difference, &self.context(side))
    }

    fn context(&self, side: Side) -> SizeContext<'s> {
        let mut context = SizeContext { units: vec![self.meeting.sites[side].unit], ..SizeContext::default() };
        for origin in self.shapes(side).into_iter().flat_map(|shape| &shape.origin) {
            context.units.push(origin.unit);
            context.bounds.push(origin.bounds.clone());
        }
        context
    }
}

/// Returns whether each name in the difference of two extents has a counterpart, as in `n-m`.
fn pairs_names(difference: &SymbolicSum) -> bool {
    difference.constant_term() == 0 && difference.terms().map(|(_, factor)| i128::from(factor)).sum::<i128>() == 0
}

/// Returns whether an allocation keeps its bounds, although most equal allocations in its procedure have changed.
fn is_left_behind([old, new]: [&Origin<'_>; 2]) -> bool {
    let count = |unit| allocations(unit).filter(|&(_, bounds)| *bounds == *old.bounds).count();
    old.bounds == new.bounds && 2 * count(new.unit) < count(old.unit)
}
