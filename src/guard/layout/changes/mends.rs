//! Recognises the edits that correct the bounds of an array, and leave its uses as they are.
//!
//! If a loop from 1 reads `flux(i-1)`, then `flux(0:)` in place of `flux(:)` is no shift: the subscripts always needed
//! these bounds.

use std::ops::Range;

use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::EntityId;

use super::arrays::ChangedArrays;
use crate::align::AlignedVersions;
use crate::align::dimensions::LayoutChange;
use crate::layout::subscripts::ranges::{Misfit, RangedUse, has_tested_index, ranged_uses};
use crate::snapshot::affine::SymbolicSum;

impl<'s> ChangedArrays<'s> {
    /// Lets the elements of an array keep their indices, if none of its uses has moved, and the unchanged ones fit only
    /// the new bounds. Otherwise each use is [judged by itself](crate::layout::statement).
    pub(super) fn keep_mended_indices(&mut self, versions: &AlignedVersions<'s>) {
        let is_moved = |array: &EntityId| {
            self.layouts.get(array).is_some_and(|layout| layout.moves_indices() && layout.rank() == layout.old_rank)
        };
        if !self.layouts.keys().any(is_moved) {
            return;
        }
        for (array, uses) in ranged_uses(versions, self, &is_moved) {
            let Some(bounds) = self.bounds(array) else { continue };
            let (uses, edited): (Vec<_>, Vec<_>) = uses.iter().partition(|ranged| ranged.is_unchanged());
            let has_moved = |ranged: &RangedUse<'_>| {
                ranged.old_ranges.as_ref().and_then(|old| self.layouts[array].moved_subscripts(old)).as_ref()
                    == Some(&ranged.ranges)
            };
            // `if (i > 1)` may have kept `a(i-1)` inside the old bounds.
            let untested =
                Vec::from_iter(uses.iter().filter(|ranged| !has_tested_index(ranged.array_use, ranged.unit)));
            let is_mended = |dimensions: Range<usize>| {
                let ranges = || untested.iter().filter_map(|ranged| ranged.ranges.get(dimensions.clone()));
                let [old, new] = [Old, New].map(|side| Misfit::new(&bounds[side][dimensions.clone()], ranges()));
                new.mends(&old)
            };
            let rank = bounds[New].len();
            if bounds[Old].len() != rank || !is_mended(0..rank) || edited.into_iter().any(has_moved) {
                continue;
            }
            let was_permuted = self.layouts[array].is_permuted();
            let mut layout = LayoutChange::between(bounds, (0..rank).map(Some).collect());
            // A shift of another dimension is still a shift.
            for (dimension, change) in layout.bounds.iter_mut().enumerate() {
                if was_permuted || is_mended(dimension..dimension + 1) {
                    change.shift = SymbolicSum::default();
                }
            }
            self.layouts.insert(array.clone(), layout);
        }
    }
}
