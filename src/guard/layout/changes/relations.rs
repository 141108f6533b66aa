//! Relates the new bounds of an array to the old ones by their values, with the facts from the set-up.

use std::collections::BTreeSet;

use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::expression::Form;
use camfort_semantics::identity::EntityId;

use super::ChangedArrays;
use super::sizes::{SizeContext, Sizes};
use crate::align::dimensions::extent;
use crate::layout::BoundsPair;
use crate::snapshot::UnitSnapshot;
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, minus, shifted};
use crate::snapshot::nonlinear::is_product_of;

impl<'s> ChangedArrays<'s> {
    pub(crate) fn sizes(&self, side: Side) -> &Sizes<'s> {
        self.sizes[side].get_or_init(|| Sizes::new(self.programs[side]))
    }

    /// Returns the place in which to look up the names in the bounds of an array, and in its uses in a unit.
    pub(crate) fn size_context(&self, array: &EntityId, side: Side, unit: Option<&'s UnitSnapshot>) -> SizeContext<'s> {
        let owners = self.declarations.get(array).into_iter().flat_map(|pair| pair.units()[side]);
        SizeContext::of_units(unit.into_iter().chain(owners.copied()))
    }

    /// Returns a sum in the bounds of an array, or in its use in a unit, with the numbers that the set-up gives.
    pub(crate) fn folded(
        &self,
        array: &EntityId,
        side: Side,
        unit: Option<&'s UnitSnapshot>,
        sum: &SymbolicSum,
    ) -> SymbolicSum {
        self.sizes(side).folded(sum, &self.size_context(array, side, unit))
    }

    /// Returns the [folded](Self::folded) number of elements in each dimension of an array, if all have upper bounds.
    pub(crate) fn extents(&self, array: &EntityId, side: Side) -> Option<Vec<SymbolicSum>> {
        let bounds = self.bounds(array)?[side].iter();
        bounds.map(|bounds| Some(self.folded(array, side, None, &shifted(&extent(bounds)?, 1)))).collect()
    }

    /// Returns whether a folded sum is the number of elements of an array.
    pub(crate) fn is_size(&self, array: &EntityId, side: Side, count: &SymbolicSum) -> bool {
        self.extents(array, side).is_some_and(|extents| is_product_of(count, &extents))
    }

    /// Returns the old bounds of an array, with each dimension written as the new one that has the same values.
    pub(super) fn restated_bounds(
        &self,
        array: &EntityId,
        bounds @ [_, new]: BoundsPair<'_>,
    ) -> Vec<SymbolicSubscript> {
        let mut restated = self.constants.restated_bounds(bounds, self.declarations[array].units());
        if restated.len() != new.len() {
            return restated;
        }
        let context = self.size_context(array, New, None);
        // The old bound `n` is not the new bound 5 if `n` was 4 and is 5 now.
        let is_same = |old: &SymbolicSum, new: &SymbolicSum| {
            self.sizes(New).is_zero_by_definition(&minus(new, old), &context)
                && self.folded(array, Old, None, old) == self.folded(array, New, None, old)
        };
        // From `a(nx,ny)` to `a(ny,nx)` is a swap even if `ny = nx`.
        for (old, bounds) in restated.iter_mut().zip(new).filter(|(old, _)| !new.contains(old)) {
            if old.upper().zip(bounds.upper()).is_some_and(|(old, new)| is_same(old, new))
                && is_same(&old.lower(), &bounds.lower())
            {
                *old = bounds.clone();
            }
        }
        restated
    }

    /// Returns whether a dimension has other names in its bounds, and neither their text nor the set-up shows how it
    /// has changed, as from `a(is:ie)` to `a(g%first:g%last)`.
    pub(crate) fn is_unrelated_dimension(&self, array: &EntityId, dimension: usize) -> bool {
        let Some(change) = self.layouts.get(array).and_then(|layout| layout.bounds.get(dimension)) else {
            return false;
        };
        let context = self.size_context(array, New, None);
        // `n/2-n` has no known sign either, but the two bounds have the same names.
        let is_name = |part: &&Atom| matches!(part.form(), Form::Name(_) | Form::Component { .. });
        let has_other_names = |growth: &SymbolicSum| {
            let [gained, lost] = [1, -1].map(|sign| {
                let atoms = growth.terms().filter(|(_, factor)| factor.signum() == sign).map(|(atom, _)| atom);
                BTreeSet::from_iter(atoms.flat_map(Atom::descendants).filter(is_name))
            });
            gained != lost
        };
        change.growth.iter().any(|growth| has_other_names(growth) && !self.sizes(New).has_known_sign(growth, &context))
    }

    /// Returns whether an array has changed only in [unrelated dimensions](Self::is_unrelated_dimension).
    pub(crate) fn has_unrelated_bounds(&self, array: &EntityId) -> bool {
        self.layouts.get(array).is_some_and(|layout| {
            let mut resized = (0..layout.rank()).filter(|&dimension| layout.bounds[dimension].is_resized());
            layout.is_resized()
                && !layout.moves_indices()
                && resized.all(|dimension| self.is_unrelated_dimension(array, dimension))
        })
    }
}
