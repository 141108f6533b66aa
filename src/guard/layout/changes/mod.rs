//! Deduces the change of each array's layout.
//!
//! The evidence is weighed in this order: the array's bounds ([`declarations`], [`written`]), its subscripts
//! ([`votes`]), and the arrays that it meets ([`groups`]). If the subscripts contradict the bounds, the declaration may
//! be the [`forgotten`] edit, and if they suit only the new bounds, the edit [`mends`] a fault. The result is in
//! [`arrays`].
//!
//! [`callee_allocations`], [`sizes`], [`relations`], [`remappings`] and [`halo_widths`] supply what the text of the
//! bounds does not show. [`elements`] states the result element by element, and [`initial_values`] checks what a new
//! kind of declaration loses.

mod arrays;
pub(crate) mod callee_allocations;
mod declarations;
pub(crate) mod elements;
mod forgotten;
mod groups;
pub(crate) mod halo_widths;
mod initial_values;
mod mends;
mod relations;
mod remappings;
pub(crate) mod sizes;
mod votes;
mod written;

use std::collections::{BTreeMap, BTreeSet};

use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::EntityId;
use camfort_source::limits::Cutoff;
use rustc_hash::{FxHashMap, FxHashSet};

pub(crate) use self::arrays::{ChangedArrays, KeptArrays};
use self::callee_allocations::IndirectAllocation;
use self::declarations::{DeclarationPair, add_declarations};
use self::forgotten::LayoutOfUses;
use self::groups::links::Links;
pub(super) use self::groups::roles::Helper;
use self::votes::{count_votes, withdraw_lone_swaps};
use self::written::SourceVersions;
use super::BoundsPair;
use super::array_report::{ArrayReport, ArrayReports};
use crate::align::dimensions::{self, LayoutChange};
use crate::align::{AlignedVersions, MatchedUse};
use crate::snapshot::Snapshot;
use crate::snapshot::affine::Atom;

/// The maximum number of times that layouts are passed on through all links and bounds.
const MAX_PASSES: Cutoff = Cutoff::new(16, "passes that spread a change of layout");

impl<'s> ChangedArrays<'s> {
    /// Deduces the layouts and spreads them. An array that is then still unchanged may have forgotten bounds.
    /// `old_calls` are the calls that may allocate an array in the old version.
    pub(crate) fn new(versions: &AlignedVersions<'s>, kept: KeptArrays, old_calls: &[IndirectAllocation]) -> Self {
        let mut declarations: FxHashMap<EntityId, DeclarationPair<'s>> = FxHashMap::default();
        let old_name = |array: &EntityId| versions.renamings.current_name(array);
        add_declarations(&mut declarations, versions.old, &old_name, |pair| &mut pair.old);
        add_declarations(&mut declarations, versions.new, &EntityId::clone, |pair| &mut pair.new);

        let sources = SourceVersions::new([&versions.old.source, &versions.new.source]);
        for pair in declarations.values_mut().filter(|pair| pair.differs_only_by_configuration(&sources)) {
            *pair.old_mut() = pair.new.clone();
            pair.is_reconfigured = true;
        }

        for call in old_calls {
            if let Some(pair) = declarations.get_mut(&old_name(&call.array)) {
                pair.old_mut().indirect_lower_bounds.extend(call.lower_bounds.clone());
            }
        }

        let mut changes = ChangedArrays {
            layouts: FxHashMap::default(),
            programs: [versions.old, versions.new],
            sizes: Default::default(),
            declarations,
            leaders: BTreeSet::new(),
            replaced_layouts: FxHashMap::default(),
            followers: BTreeMap::new(),
            helpers: FxHashMap::default(),
            confirmed_dummies: FxHashSet::default(),
            inherited: FxHashMap::default(),
            takers: FxHashSet::default(),
            kept,
            following_inquiries: Vec::new(),
            forgotten: FxHashSet::default(),
            possible_swaps: FxHashSet::default(),
            renamings: versions.renamings.clone(),
            correspondence: versions.correspondence,
        };
        changes.layouts = deduce_layouts(versions, &changes);
        changes.keep_mended_indices(versions);
        changes.follow_halos_of_targets(versions);
        changes.spread_layouts(versions);

        for (array, layout) in forgotten::layouts_of_uses(versions, &changes) {
            let LayoutOfUses::Forgotten(layout) = layout else {
                changes.possible_swaps.insert(array);
                continue;
            };
            changes.forgotten.insert(array);
            changes.layouts.insert(array.clone(), layout);
        }
        if !changes.forgotten.is_empty() {
            changes.spread_layouts(versions);
        }
        changes
    }

    fn spread_layouts(&mut self, versions: &AlignedVersions<'s>) {
        if self.changed_arrays().next().is_none() {
            return;
        }
        let links = &Links::new(versions);
        self.leaders = links.arrays().collect();
        self.spread_along(links, versions);
        self.confirm_dummies(links);
    }

    /// Gives each group of connected arrays one layout, by passing the known layouts on until no array follows.
    fn spread_along(&mut self, links: &Links<'s>, versions: &AlignedVersions<'s>) {
        for _ in MAX_PASSES.take(0..) {
            self.replaced_layouts.clear();
            self.follow_links(links, versions);
            self.follow_inquiries(links, versions);
            if self.replaced_layouts.iter().all(|(&array, previous)| self.layouts.get(array) == previous.as_ref()) {
                return;
            }
        }
    }

    /// Returns a report for each array that both versions declare, with the faults of its bounds but no uses yet.
    pub(crate) fn reports(&self, program: &Snapshot) -> ArrayReports {
        let dummies = program.units.iter().flat_map(|unit| unit.dummies.iter().map(|name| unit.path.entity(name)));
        let dummies = FxHashSet::from_iter(dummies);

        let mut arrays = ArrayReports::default();
        for (name, declarations) in &self.declarations {
            let Some(old_declaration) = declarations.replaced_declaration() else { continue };
            let Some(new_declaration) = declarations.changed_declaration() else { continue };
            let layout = self.layout(name, new_declaration.bounds.len());
            let is_changed_by_allocation = !layout.is_identity() && old_declaration.bounds == new_declaration.bounds;
            // A dummy `x(0:n+1)` that was `x(n)` has a halo only if its actual arguments do. Bounds can prove a swap.
            let is_confirmed = || {
                !dummies.contains(name)
                    || self.confirmed_dummies.contains(name)
                    || !layout.is_resized() && self.is_implied_by_bounds(name)
            };
            let mut array = ArrayReport {
                array: name.clone(),
                old_declaration: Some(old_declaration.clone()),
                new_declaration: Some(new_declaration.clone()),
                allocation: if is_changed_by_allocation { declarations.changed_allocation() } else { None },
                bounds: self.bounds(name).unwrap_or_default().map(<[_]>::to_vec),
                uses: Vec::new(),
                removed_uses: 0,
                is_settled: layout.is_known
                    && !layout.is_identity()
                    && !self.has_forgotten_bounds(name)
                    && is_confirmed(),
                has_table: false,
                layout,
            };
            array.uses = declarations.declaration_reports(&array);
            array.uses.extend(declarations.unfollowed_bounds(&array));
            if self.has_forgotten_bounds(name) {
                array.uses.extend(forgotten::report(self, name));
            } else if self.possible_swaps.contains(name) && !self.is_changed(name) {
                array.uses.extend(forgotten::review(self, name));
            } else {
                array.uses.extend(declarations.stale_rank_report());
            }
            arrays.insert(array);
        }
        arrays
    }
}

/// Deduces the layout of each array whose bounds or subscripts changed, from these alone.
fn deduce_layouts(versions: &AlignedVersions<'_>, changes: &ChangedArrays<'_>) -> FxHashMap<EntityId, LayoutChange> {
    let declarations = &changes.declarations;
    // `a(n,n)` looks the same after a swap, so an array whose subscripts changed is a candidate too.
    let moved_arrays = versions.arrays_with_changed_subscripts();
    let mut bounds = FxHashMap::default();
    for (array, pair) in declarations {
        let Some([old, new]) = pair.bounds() else { continue };
        if old != new || moved_arrays.contains(array) {
            bounds.insert(array, [old, new]);
        }
    }

    let uses = versions.matched_uses(&|array| bounds.contains_key(array));
    let deduce = |(&array, &[old, new]): (&&EntityId, &BoundsPair<'_>)| {
        let uses = uses.get(array).map(Vec::as_slice).unwrap_or_default();
        let old = &changes.restated_bounds(array, [old, new]);
        let mut layout = dimensions::deduce_layout(old, new, &|layout| count_votes(layout, uses));
        declarations[array].account_for_edited_width(&mut layout);
        // No single layout fits all subscripts if `#if` and `#else` have changed their declarations differently.
        layout.is_known &= !layout.moves_indices() || declarations[array].has_one_layout(&layout);
        declarations[array].account_for_single_elements(&mut layout);
        (array.clone(), layout)
    };
    let deduce_all = |bounds: &FxHashMap<&EntityId, BoundsPair<'_>>| {
        let mut layouts = bounds.iter().map(deduce).collect();
        withdraw_lone_swaps(&mut layouts, &uses, &|array| bounds[array][Old] == bounds[array][New]);
        layouts
    };
    let layouts = deduce_all(&bounds);

    // `allocate(a(first(1,k):last(1,k)))` keeps its bounds if only the subscripts of these tables have moved.
    let references = moved_references(&layouts, &uses);
    if references.is_empty() {
        return layouts;
    }
    for (&array, [old, new]) in &mut bounds {
        if declarations[array].has_same_bounds_with(&references) {
            *old = *new;
        }
    }
    deduce_all(&bounds)
}

/// Returns the old and the new form of each reference in bounds or subscripts that has followed its array's layout.
fn moved_references(
    layouts: &FxHashMap<EntityId, LayoutChange>,
    uses: &FxHashMap<&EntityId, Vec<MatchedUse<'_>>>,
) -> Vec<[Atom; 2]> {
    let mut references = BTreeSet::new();
    for MatchedUse { old, new, .. } in uses.values().flatten() {
        if let (Some(before), Some(after)) = (&old.nested_reference, &new.nested_reference)
            && let Some(layout) = layouts.get(&new.array)
            && let Some(moved) = old.subscripts.as_deref().and_then(|old| layout.moved_subscripts(old))
            && new.subscripts.as_deref() == Some(&moved)
            && before != after
        {
            references.insert([before.clone(), after.clone()]);
        }
    }
    Vec::from_iter(references)
}
