//! The old uses of changed arrays that have no new version.
//!
//! A new use has nothing to be compared with. But if it is written like a removed one, it may be that use in a moved or
//! rewritten statement, and then it is stale.

use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::align::AlignedVersions;
use crate::align::dimensions::LayoutChange;
use crate::layout::ChangedArrays;
use crate::snapshot::{ArrayUse, UseKind};

/// The removed uses, by the current names of their arrays.
pub(crate) struct RemovedUses<'s>(FxHashMap<EntityId, Vec<&'s ArrayUse>>);

impl<'s> RemovedUses<'s> {
    pub(crate) fn new(versions: &AlignedVersions<'s>, changes: &ChangedArrays<'_>) -> Self {
        let mut removed: FxHashMap<_, Vec<_>> = FxHashMap::default();
        if changes.changed_arrays().next().is_none() {
            return RemovedUses(removed);
        }
        let matched = versions.matched_uses(&|array| changes.is_changed(array));
        let matched = FxHashSet::from_iter(matched.values().flatten().map(|uses| std::ptr::from_ref(uses.old)));
        for array_use in versions.old.units.iter().flat_map(|unit| unit.uses()) {
            let array = versions.renamings.current_name(&array_use.array);
            if changes.is_changed(&array) && !matched.contains(&std::ptr::from_ref(array_use)) {
                removed.entry(array).or_default().push(array_use);
            }
        }
        RemovedUses(removed)
    }

    pub(crate) fn of(&self, array: &EntityId) -> &[&'s ArrayUse] {
        self.0.get(array).map_or(&[], Vec::as_slice)
    }

    /// Returns whether a new use is written like a removed one that the layout does not leave as it is.
    pub(crate) fn has_stale_copy(&self, new: &ArrayUse, layout: &LayoutChange) -> bool {
        // After a swap, `a(i,j)` selects another element, but `a(i,i)` does not.
        let must_move = |old| layout.moves_indices() && layout.moved_subscripts(old).is_none_or(|moved| moved != old);
        let has_moved = new.subscripts.as_deref().is_some_and(must_move);
        let has_other_elements = layout.moves_storage() && new.subscripts.is_none() && needs_sequence(new);

        let mut copies = self.of(&new.array).iter().filter(|old| old.subscripts == new.subscripts);
        copies.any(|old| has_moved || has_other_elements && needs_sequence(old))
    }
}

/// Returns whether a use depends on the order of its elements, as `write(u) a` and `call f(a)` do, but not `a = 0`.
fn needs_sequence(array_use: &ArrayUse) -> bool {
    let is_elementwise = matches!(array_use.role, UseKind::Read | UseKind::Write | UseKind::Allocate);
    array_use.spanned_dimensions != 0 && !is_elementwise && !array_use.is_inquiry() && !array_use.is_status_test()
}
