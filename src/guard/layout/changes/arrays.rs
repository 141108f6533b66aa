//! The changed arrays with their layouts, and the questions that the other modules ask about them.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::declarations::DeclarationPair;
use super::groups::roles::{Follower, Helper, Lead};
use super::sizes::Sizes;
use crate::align::correspondence::Correspondence;
use crate::align::dimensions::{self, LayoutChange};
use crate::align::{AlignedVersions, Renamings};
use crate::layout::BoundsPair;
use crate::layout::repair::BoundsOrigin;
use crate::snapshot::affine::{designators_in_list, is_zero, names_in_list};
use crate::snapshot::{ArrayDeclaration, ArrayUse, DeclarationKind, Provenance, Snapshot};

/// The arrays that take no layout from another array.
pub(crate) type KeptArrays = FxHashSet<EntityId>;

/// The arrays whose declarations or allocations differ between the two program versions.
pub(crate) struct ChangedArrays<'s> {
    pub(super) declarations: FxHashMap<EntityId, DeclarationPair<'s>>,
    pub(super) layouts: FxHashMap<EntityId, LayoutChange>,
    /// The arrays from which a layout may still spread. The others cost nothing in a further pass.
    pub(super) leaders: BTreeSet<&'s EntityId>,
    /// The earlier layouts of the arrays that have taken one in the current pass.
    pub(super) replaced_layouts: FxHashMap<&'s EntityId, Option<LayoutChange>>,
    /// The arrays that need new bounds to follow an array that they meet.
    pub(super) followers: BTreeMap<&'s EntityId, Follower<'s>>,
    /// The dummy arrays of general helpers, which do not follow their actual arguments.
    pub(super) helpers: FxHashMap<&'s EntityId, Helper>,
    /// The dummy arrays that have changed as all their actual arguments have.
    pub(super) confirmed_dummies: FxHashSet<&'s EntityId>,
    /// The arrays that take their layout from others: from actual arguments, targets or the arrays in their bounds.
    pub(super) inherited: FxHashMap<&'s EntityId, Lead<'s>>,
    /// The dummy arrays that have their layout from an actual argument.
    pub(super) takers: FxHashSet<&'s EntityId>,
    pub kept: KeptArrays,
    /// The inquiries in bounds such as `w(size(q,1),size(q,2))`, through which an array follows a swap.
    pub(super) following_inquiries: Vec<&'s Provenance>,
    /// The arrays whose uses have a new layout, but whose bounds do not.
    pub(super) forgotten: FxHashSet<&'s EntityId>,
    /// The arrays whose uses are all permuted, with no other sign of a new layout.
    pub(super) possible_swaps: FxHashSet<&'s EntityId>,
    /// The new names of the units and arrays that were renamed.
    pub renamings: Renamings,
    pub(super) correspondence: &'s Correspondence,
    pub programs: [&'s Snapshot; 2],
    /// The definitions of the integers in each version, which most commits do not need.
    pub(super) sizes: [OnceCell<Sizes<'s>>; 2],
}

impl<'s> ChangedArrays<'s> {
    /// Gives an array a layout that has spread to it, and that it may pass on.
    pub(super) fn take_layout(&mut self, array: &'s EntityId, layout: LayoutChange) {
        let previous = self.layouts.insert(array.clone(), layout);
        self.replaced_layouts.entry(array).or_insert(previous);
        self.leaders.insert(array);
    }

    /// Returns whether a dummy array had explicit bounds, and now takes the extents of its actual argument.
    pub(crate) fn has_become_assumed_shape(&self, dummy: &ArrayDeclaration) -> bool {
        let old = || self.declarations.get(&dummy.array)?.replaced_declaration();
        dummy.kind == DeclarationKind::AssumedShape
            && old().is_some_and(|old| old.kind == DeclarationKind::ExplicitShape)
    }

    /// Returns whether the bounds of an array were forgotten when its uses got a new layout.
    pub(crate) fn has_forgotten_bounds(&self, array: &EntityId) -> bool {
        self.forgotten.contains(array)
    }

    /// Returns whether a use is an inquiry through which another array follows the swap of its array.
    pub(crate) fn passes_swap_on(&self, inquiry: &ArrayUse) -> bool {
        let place = &inquiry.provenance;
        self.following_inquiries.iter().any(|other| other.start == place.start && other.path == place.path)
    }

    /// Returns whether all declarations and allocations of an array now give it the same bounds.
    pub(crate) fn has_unique_bounds(&self, array: &EntityId) -> bool {
        self.declarations.get(array).is_some_and(|DeclarationPair { new, .. }| {
            new.allocations.len() <= 1 && new.declarations.windows(2).all(|pair| pair[0].bounds == pair[1].bounds)
        })
    }

    /// Returns the bounds that an array has now, with their place, if they are written in only one.
    pub(in crate::layout) fn origin_of_bounds(&self, array: &EntityId) -> Option<BoundsOrigin> {
        self.declarations.get(array)?.origin()
    }

    /// Returns whether a macro may supply a part of the bounds that an array has now.
    pub(in crate::layout) fn may_have_macro_in_bounds(&self, array: &EntityId) -> bool {
        let mut written = self.declarations.get(array).into_iter().flat_map(|pair| pair.new.written_bounds());
        written.any(|bounds| bounds.may_have_macro)
    }

    /// Returns whether either version allocates an array with explicit bounds.
    pub(crate) fn is_allocated(&self, array: &EntityId) -> bool {
        self.declarations
            .get(array)
            .is_some_and(|pair| !pair.old.allocations.is_empty() || !pair.new.allocations.is_empty())
    }

    /// Returns the arrays that either version declares or allocates.
    pub(crate) fn declared_arrays(&self) -> impl Iterator<Item = &EntityId> {
        self.declarations.keys()
    }

    pub(crate) fn changed_arrays(&self) -> impl Iterator<Item = (&EntityId, &LayoutChange)> {
        self.layouts.iter().filter(|(_, layout)| !layout.is_identity())
    }

    /// Returns whether an old and a new declaration are those of one array.
    pub(in crate::layout) fn is_same_array(&self, [old, new]: [&ArrayDeclaration; 2]) -> bool {
        self.renamings.current_name(&old.array) == new.array
    }

    /// Returns whether the subscripts of an array have to change.
    pub(crate) fn moves_indices(&self, array: &EntityId) -> bool {
        self.layouts.get(array).is_some_and(LayoutChange::moves_indices)
    }

    /// Returns whether the bounds of an array differ only because the versions were read in other configurations.
    pub(crate) fn is_reconfigured(&self, array: &EntityId) -> bool {
        self.declarations.get(array).is_some_and(|pair| pair.is_reconfigured)
    }

    /// Returns whether the indices of an array are higher or lower than before.
    pub(crate) fn shifts_indices(&self, array: &EntityId) -> bool {
        self.layouts.get(array).is_some_and(LayoutChange::shifts_indices)
    }

    /// Returns the constants that have the same value in both versions of a unit, as entities of the new unit.
    pub(crate) fn unchanged_constants(&self, versions: &AlignedVersions<'_>) -> FxHashSet<EntityId> {
        let mut constants = FxHashSet::default();
        for &(old, new) in &versions.units {
            let (old, new) = (&versions.old.units[old], &versions.new.units[new]);
            let unchanged = new.constants.iter().filter(|&(name, &value)| old.constant(name) == Some(value));
            constants.extend(unchanged.filter_map(|(name, _)| name.as_variable()).map(|name| new.path.entity(name)));
        }
        constants
    }

    /// Returns the variables and the components, without their parents, in the bounds of the shifted arrays.
    pub(crate) fn sizes_of_shifted_arrays(&self) -> FxHashSet<String> {
        let shifted_arrays = self.layouts.keys().filter(|array| self.shifts_indices(array));
        let bounds = shifted_arrays.filter_map(|array| self.bounds(array)).flatten();
        bounds.flat_map(designators_in_list).map(|size| size.last_name().to_owned()).collect()
    }

    /// Returns the bounds of an array's declaration or allocation in both versions.
    pub(crate) fn bounds(&self, array: &EntityId) -> Option<BoundsPair<'s>> {
        self.declarations.get(array)?.bounds()
    }

    /// Returns the current declaration of an array, preferably one that the old version lacks.
    pub(in crate::layout) fn declaration(&self, array: &EntityId) -> Option<&'s ArrayDeclaration> {
        self.declarations.get(array)?.changed_declaration()
    }

    pub(crate) fn layout_of_use(&self, array_use: &ArrayUse) -> LayoutChange {
        let declared_rank = || self.bounds(&array_use.array).map(|[_, bounds]| bounds.len());
        let rank = array_use.subscripts.as_ref().map(|subscripts| subscripts.len()).or_else(declared_rank);
        self.layout(&array_use.array, rank.unwrap_or(array_use.spanned_dimensions.count_ones() as usize))
    }

    /// Returns whether an array is allocatable or a pointer, so that its bounds are passed with it.
    pub(crate) fn has_deferred_shape(&self, array: &EntityId) -> bool {
        self.declaration(array).is_some_and(ArrayDeclaration::has_deferred_shape)
    }

    /// Returns whether a dummy array with a deferred shape has changed only with one of its actual arguments.
    pub(in crate::layout) fn only_takes_bounds(&self, dummy: &EntityId) -> bool {
        self.has_unknown_bounds(dummy) && self.takers.contains(dummy)
    }

    /// Returns whether an allocatable array or a pointer gets its bounds only from other arrays, as in `p => a`.
    pub(in crate::layout) fn has_unknown_bounds(&self, array: &EntityId) -> bool {
        self.has_deferred_shape(array) && !self.is_allocated(array)
    }

    /// Returns the preprocessor branch of each declaration of a changed array that still has the old bounds.
    pub(crate) fn stale_branches(&self, array: &EntityId) -> Vec<u64> {
        let declarations = self.declarations.get(array).into_iter().flat_map(DeclarationPair::stale_declarations);
        declarations.map(|declaration| declaration.written_bounds.branch).collect()
    }

    /// Returns the change of dimensions for each array whose subscripts change in a known way.
    pub(crate) fn changed_layouts(&self) -> FxHashMap<EntityId, LayoutChange> {
        let changes = self.layouts.iter().filter(|(_, layout)| layout.is_known && layout.moves_indices());
        changes.map(|(array, layout)| (array.clone(), layout.clone())).collect()
    }

    pub(crate) fn is_changed(&self, array: &EntityId) -> bool {
        self.layouts.get(array).is_some_and(|layout| !layout.is_identity())
    }

    /// Returns the mapping from an array's old dimensions to its new ones. An unchanged array is given the `rank`.
    pub(crate) fn layout(&self, array: &EntityId, rank: usize) -> LayoutChange {
        self.layouts.get(array).cloned().unwrap_or_else(|| LayoutChange::identity(rank))
    }

    /// Returns whether an array inherits its layout or has bounds that imply it, whatever its uses say.
    pub(crate) fn is_implied_by_bounds(&self, array: &EntityId) -> bool {
        if self.inherited.contains_key(array) {
            return true;
        }
        let Some(bounds @ [_, new_bounds]) = self.bounds(array) else { return false };
        let old_bounds = &self.restated_bounds(array, bounds);

        // No use gets a vote, so a dimension that moves or shifts must be recognisable by its extent or its names.
        let mut layout = dimensions::deduce_layout(old_bounds, new_bounds, &|_| 0);
        // Dimensions of one element are marked as in the stored layout. `a(n)` keeps its order in `a(1,n+1)`.
        self.declarations[array].account_for_single_elements(&mut layout);
        let keeps_order = layout.keeps_order();
        let keeps_extent = |&(old, new): &(usize, usize)| {
            // From `a(n,m)` to `a(m,0:n+1)`, only one old dimension has the name `n`. But `0:n-2` may hide a shift.
            let has_its_names = |bounds| dimensions::has_similar_extent(bounds, &new_bounds[new]);
            let is_named = names_in_list(&old_bounds[old..=old]).next().is_some()
                && !layout.bounds[new].is_ambiguous
                && old_bounds.iter().enumerate().all(|(other, bounds)| has_its_names(bounds) == (other == old));
            let is_identified = old == new || keeps_order || is_named;
            // A shift is certain only if both ends have moved, as from `a(n)` to `a(0:n-1)`.
            is_identified && is_zero(&layout.bounds[new].shift)
                || dimensions::has_same_extent(&old_bounds[old], &new_bounds[new])
        };
        self.layouts.get(array) == Some(&layout) && layout.common_dimensions().iter().all(keeps_extent)
    }
}
