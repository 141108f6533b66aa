//! Tells a halo from a shift in a pointer that has only lower bounds.
//!
//! From `p(0:) => u` to `p(-1:) => u`, the indices of `p` shift, unless `u` has gained an element at its lower end.

use camfort_semantics::identity::EntityId;

use super::arrays::ChangedArrays;
use crate::align::AlignedVersions;
use crate::layout::shapes::ShapeChange;
use crate::layout::subscripts::UsePair;
use crate::snapshot::affine::{SymbolicSum, is_zero, plus_scaled};

impl<'s> ChangedArrays<'s> {
    /// Gives each pointer the growth of its target in place of a shift, where the two cancel each other.
    pub(super) fn follow_halos_of_targets(&mut self, versions: &AlignedVersions<'s>) {
        if !self.layouts.keys().any(|array| self.may_follow_halo(array)) {
            return;
        }
        for (_, statements) in versions.matched_statements().filter(|(_, [_, new])| new.is_pointer_assignment()) {
            let uses = versions.renamings.matched_uses(statements);
            let Some([_, pointer]) = uses.iter().find(|[_, new]| new.has_bounds() && self.may_follow_halo(&new.array))
            else {
                continue;
            };
            let Some(&[old, new]) = uses.iter().find(|[_, new]| pointer.is_combined_with(new)) else { continue };
            let target = ShapeChange::new(UsePair {
                bounds: self.bounds(&new.array),
                may_resize: true,
                ..UsePair::in_same_loops(old, new, &self.layout_of_use(new))
            });

            let dimensions = self.layouts.get_mut(&pointer.array).into_iter().flat_map(|layout| &mut layout.bounds);
            for (change, axis) in dimensions.zip(target.axes) {
                if let Some(growth) = axis.growth
                    && is_zero(&plus_scaled(&change.shift, 1, &growth[0]))
                {
                    (change.shift, change.growth) = (SymbolicSum::default(), growth);
                }
            }
        }
    }

    fn may_follow_halo(&self, array: &EntityId) -> bool {
        self.shifts_indices(array)
            && self.has_deferred_shape(array)
            && self.bounds(array).is_some_and(|[_, new]| new.iter().all(|bounds| bounds.upper().is_none()))
    }
}
