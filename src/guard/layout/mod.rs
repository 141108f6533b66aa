//! G001 to G006: finds the arrays whose declarations or allocations changed, and classifies and repairs their uses.
//!
//! Entry points: [`ChangedArrays::new`], and then [`statement::ComparedStatement`] for each statement with such a use.
//! The result is one [`ArrayReport`] for each array.
//!
//! A use is up to date only if three checks show it: the values of its subscripts follow the layout ([`subscripts`]),
//! no other edit may have changed these values ([`edited_values`]), and its consumer accepts its new shape
//! ([`shape`]). Any other use is reported, and so is every mention of the array that cannot be compared
//! ([`mentions`]). [`loops`], [`sections`] and [`new_dimensions`] cover the edits of loops that go with a new layout.
//! [`callee_allocations`], [`halo_widths`] and [`written`] decide which allocations and declarations count, and
//! [`dummies`] carries a layout across calls.

pub(crate) mod array_report;
pub(crate) mod callee_allocations;
pub(crate) mod calls;
mod dummies;
pub(crate) mod edited_values;
pub(crate) mod halo_widths;
pub(crate) mod loops;
pub(crate) mod mentions;
pub(crate) mod new_dimensions;
pub(crate) mod repair;
mod sections;
mod shape;
pub(crate) mod statement;
mod subscripts;
mod written;

use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use self::array_report::{ArrayReport, ChangedAllocation, ComparedUse, UseClass};
use self::dummies::Demand;
use self::subscripts::{LoopChange, UsePair};
use self::written::SourceVersions;
use crate::align::dimensions::{self, LayoutChange};
use crate::align::{AlignedVersions, Renamings};
use crate::snapshot::affine::{SymbolicSubscript, TextualSum, is_zero, names_in, names_in_list, names_in_sum};
use crate::snapshot::footprints::substituted_subscript;
use crate::snapshot::written::WrittenBounds;
use crate::snapshot::{
    ArrayDeclaration, ArrayUse, Provenance, Snapshot, UnitSnapshot, UseKind, subscripts_text, unqualified_name,
};

/// The declarations of an array in one program version, and the bounds of its allocations. A COMMON array has one
/// declaration per unit.
#[derive(Clone, Default)]
struct ProgramDeclarations<'s> {
    declarations: Vec<&'s ArrayDeclaration>,
    allocations: BTreeMap<&'s [SymbolicSubscript], &'s Provenance>,
    /// The source text of each allocation, or `None` if a callee allocates the array.
    written_allocations: Vec<Option<&'s WrittenBounds>>,
}

/// The old and new declarations of an array.
#[derive(Default)]
struct DeclarationPair<'s> {
    old: ProgramDeclarations<'s>,
    new: ProgramDeclarations<'s>,
    /// Whether the old declarations were replaced by the new ones, because only their configurations differ.
    is_reconfigured: bool,
}

/// The arrays whose declarations or allocations differ between the two program versions.
pub(super) struct ChangedArrays<'s> {
    declarations: FxHashMap<String, DeclarationPair<'s>>,
    layouts: FxHashMap<String, LayoutChange>,
    /// The dummy arrays whose actual arguments have all changed alike, and those of them that take their layout.
    demands: BTreeMap<&'s str, Demand<'s>>,
    inherited: FxHashSet<&'s str>,
    /// The new names of the units and arrays that were renamed.
    pub renamings: Renamings,
}

/// The old and the new bounds of an array.
pub(super) type BoundsPair<'s> = [&'s [SymbolicSubscript]; 2];

impl<'s> ChangedArrays<'s> {
    pub(super) fn new(versions: &AlignedVersions<'s>) -> Self {
        let mut declarations: FxHashMap<String, DeclarationPair<'s>> = FxHashMap::default();
        let old_name = |array: &str| versions.renamings.current_name(array);
        add_declarations(&mut declarations, versions.old, &old_name, |pair| &mut pair.old);
        add_declarations(&mut declarations, versions.new, &str::to_owned, |pair| &mut pair.new);

        let sources = SourceVersions::new([&versions.old.source, &versions.new.source]);
        for pair in declarations.values_mut().filter(|pair| pair.differs_only_by_configuration(&sources)) {
            pair.old = pair.new.clone();
            pair.is_reconfigured = true;
        }

        // `a(n,n)` looks the same after a swap, so an array whose subscripts changed is a candidate too.
        let moved_arrays = versions.arrays_with_changed_subscripts();
        let mut bounds = FxHashMap::default();
        let mut bound_names = BoundNames::default();
        for (array, pair) in &declarations {
            let Some([old, new]) = pair.bounds() else { continue };
            bound_names.add(array, [old, new]);
            if old != new || moved_arrays.contains(array.as_str()) {
                bounds.insert(array.as_str(), [old, new]);
            }
        }

        let uses = versions.matched_uses(&|array| bounds.contains_key(array));
        let layout = |(&array, &[old, new]): (&&str, &BoundsPair<'s>)| {
            let uses = uses.get(array).map(Vec::as_slice).unwrap_or_default();
            let old = if bound_names.is_renaming(array, [old, new]) { new } else { old };
            let mut layout = dimensions::deduce_layout(old, new, &|layout| count_votes(layout, uses));
            layout.is_known &= !layout.moves_indices() || declarations[array].has_one_layout(&layout);
            (array.to_owned(), layout)
        };
        let layouts = bounds.iter().map(layout).collect();

        let demands = BTreeMap::new();
        let inherited = FxHashSet::default();
        let renamings = versions.renamings.clone();
        let mut changes = ChangedArrays { declarations, layouts, demands, inherited, renamings };
        changes.follow_calls(versions);
        changes
    }

    /// Returns the arrays that changed.
    pub(super) fn changed_arrays(&self) -> impl Iterator<Item = (&str, &LayoutChange)> {
        let layouts = self.layouts.iter().filter(|(_, layout)| !layout.is_identity());
        layouts.map(|(array, layout)| (array.as_str(), layout))
    }

    /// Returns whether an old and a new declaration are those of one array.
    fn is_same_array(&self, [old, new]: [&ArrayDeclaration; 2]) -> bool {
        self.renamings.current_name(&old.array) == new.array
    }

    /// Returns whether the subscripts of an array have to change.
    pub(super) fn moves_indices(&self, array: &str) -> bool {
        self.layouts.get(array).is_some_and(LayoutChange::moves_indices)
    }

    /// Returns whether the bounds of an array differ only because the versions were read in other configurations.
    pub(super) fn is_reconfigured(&self, array: &str) -> bool {
        self.declarations.get(array).is_some_and(|pair| pair.is_reconfigured)
    }

    /// Returns whether the indices of an array are higher or lower than before.
    pub(super) fn shifts_indices(&self, array: &str) -> bool {
        self.layouts.get(array).is_some_and(LayoutChange::shifts_indices)
    }

    /// Returns the variables and the components, without their parents, in the bounds of the shifted arrays.
    fn sizes_of_shifted_arrays(&self) -> FxHashSet<String> {
        let shifted_arrays = self.layouts.keys().filter(|array| self.shifts_indices(array));
        let bounds = shifted_arrays.filter_map(|array| self.bounds(array)).flatten();
        bounds.flat_map(names_in_list).map(|name| unqualified_name(name).to_owned()).collect()
    }

    /// Returns the bounds of an array's declaration or allocation in both versions.
    pub(super) fn bounds(&self, array: &str) -> Option<BoundsPair<'s>> {
        self.declarations.get(array)?.bounds()
    }

    /// Returns the bounds of an array's declaration in both versions, if each has only one.
    fn declared_bounds(&self, array: &str) -> Option<BoundsPair<'s>> {
        let DeclarationPair { old, new, .. } = self.declarations.get(array)?;
        let ([old], [new]) = (&old.declarations[..], &new.declarations[..]) else { return None };
        Some([&old.bounds, &new.bounds])
    }

    /// Returns the index of the only element in a current dimension of an array, if that is a known constant.
    pub(super) fn only_index(&self, array: &str, dimension: usize) -> Option<i64> {
        let new = &self.declarations.get(array)?.new;
        let bounds = self.bounds(array)?[1].get(dimension)?;
        let written = new
            .declarations
            .iter()
            .map(|declaration| &declaration.written_bounds)
            .chain(new.written_allocations.iter().flatten().copied());
        let value = |name: &str| written.clone().find_map(|written| written.value(name)).map(TextualSum::constant);
        let bounds = substituted_subscript(bounds, &value);
        // The extent is the upper bound minus the lower bound.
        if !is_zero(&dimensions::extent(&bounds)?) {
            return None;
        }
        bounds.lower().as_constant()
    }

    /// Returns the layout of the array in a use.
    pub(super) fn layout_of_use(&self, array_use: &ArrayUse) -> LayoutChange {
        let declared_rank = || self.bounds(&array_use.array).map(|[_, bounds]| bounds.len());
        let rank = array_use.subscripts.as_ref().map(|subscripts| subscripts.len()).or_else(declared_rank);
        self.layout(&array_use.array, rank.unwrap_or(array_use.spanned_dimensions.count_ones() as usize))
    }

    /// Returns whether an array is allocatable or a pointer, so that its bounds are passed with it.
    pub(super) fn has_deferred_shape(&self, array: &str) -> bool {
        let declaration = self.declarations.get(array).and_then(DeclarationPair::changed_declaration);
        declaration.is_some_and(ArrayDeclaration::has_deferred_shape)
    }

    /// Returns the preprocessor branch of each declaration of a changed array that still has the old bounds.
    pub(super) fn stale_branches(&self, array: &str) -> Vec<u64> {
        let declarations = self.declarations.get(array).into_iter().flat_map(DeclarationPair::stale_declarations);
        declarations.map(|declaration| declaration.written_bounds.branch).collect()
    }

    /// Returns the change of dimensions for each array whose subscripts change in a known way.
    pub(super) fn changed_layouts(&self) -> FxHashMap<String, LayoutChange> {
        let changes = self.layouts.iter().filter(|(_, layout)| layout.is_known && layout.moves_indices());
        changes.map(|(array, layout)| (array.clone(), layout.clone())).collect()
    }

    /// Returns whether the dimensions of an array changed.
    pub(super) fn is_changed(&self, array: &str) -> bool {
        self.layouts.get(array).is_some_and(|layout| !layout.is_identity())
    }

    /// Returns the mapping from an array's old dimensions to its new dimensions. `rank` is the rank to assume if the
    /// array did not change.
    pub(super) fn layout(&self, array: &str, rank: usize) -> LayoutChange {
        self.layouts.get(array).cloned().unwrap_or_else(|| LayoutChange::identity(rank))
    }

    /// Returns whether the bounds of an array or its actual arguments imply its layout, whatever its uses say.
    pub(super) fn is_implied_by_bounds(&self, array: &str) -> bool {
        if self.inherited.contains(array) {
            return true;
        }
        let Some([old_bounds, new_bounds]) = self.bounds(array) else { return false };

        // No use gets a vote here. A dimension that moves or shifts must be recognisable by its extent.
        let layout = dimensions::deduce_layout(old_bounds, new_bounds, &|_| 0);
        let keeps_extent = |&(old, new): &(usize, usize)| {
            old == new && is_zero(&layout.bounds[new].shift)
                || dimensions::has_same_extent(&old_bounds[old], &new_bounds[new])
        };
        self.layouts.get(array) == Some(&layout) && layout.common_dimensions().iter().all(keeps_extent)
    }

    /// Returns a report for each array whose declaration changed.
    pub(super) fn reports(&self, program: &Snapshot) -> FxHashMap<String, ArrayReport> {
        let dummies =
            program.units.iter().flat_map(|unit| unit.dummies.iter().map(|name| format!("{}::{name}", unit.name)));
        let dummies = FxHashSet::from_iter(dummies);

        let mut arrays = FxHashMap::default();
        for (name, declarations) in &self.declarations {
            let Some(old_declaration) = declarations.replaced_declaration() else { continue };
            let Some(new_declaration) = declarations.changed_declaration() else { continue };
            let layout = self.layout(name, new_declaration.bounds.len());
            let is_changed_by_allocation = !layout.is_identity() && old_declaration.bounds == new_declaration.bounds;
            let mut array = ArrayReport {
                array: name.clone(),
                old_declaration: Some(old_declaration.clone()),
                new_declaration: Some(new_declaration.clone()),
                allocation: if is_changed_by_allocation { declarations.changed_allocation() } else { None },
                uses: Vec::new(),
                removed_uses: 0,
                is_settled: layout.is_known
                    && !layout.is_identity()
                    && (!dummies.contains(name)
                        || self.follows_arguments(name)
                        || !layout.is_resized() && self.is_implied_by_bounds(name)),
                has_one_slice: layout
                    .added_dimensions()
                    .into_iter()
                    .all(|dimension| self.only_index(name, dimension).is_some()),
                has_table: false,
                layout,
            };
            array.uses = declarations.declaration_reports(&array);
            arrays.insert(name.clone(), array);
        }
        arrays
    }
}

impl<'s> DeclarationPair<'s> {
    /// Returns whether the bounds differ although their source text does not.
    fn differs_only_by_configuration(&self, sources: &SourceVersions<'_>) -> bool {
        let differs =
            self.bounds().is_some_and(|[old, new]| old != new) && self.old.all_bounds().ne(self.new.all_bounds());
        let declarations = |side: &ProgramDeclarations<'s>| {
            Vec::from_iter(side.declarations.iter().map(|declaration| &declaration.written_bounds))
        };
        let allocations =
            |side: &ProgramDeclarations<'s>| side.written_allocations.iter().copied().collect::<Option<Vec<_>>>();
        differs
            && sources.are_alike([&declarations(&self.old), &declarations(&self.new)])
            && allocations(&self.old)
                .zip(allocations(&self.new))
                .is_some_and(|(old, new)| sources.are_alike([&old, &new]))
    }

    /// Returns a current declaration whose bounds do not occur in the old version, or else the first current
    /// declaration.
    fn changed_declaration(&self) -> Option<&'s ArrayDeclaration> {
        let is_new = |declaration: &&&'s ArrayDeclaration| {
            self.old.declarations.iter().all(|old_declaration| old_declaration.bounds != declaration.bounds)
        };
        self.new.declarations.iter().find(is_new).or(self.new.declarations.first()).copied()
    }

    /// Returns an old declaration whose bounds no longer occur, or else the first old declaration.
    fn replaced_declaration(&self) -> Option<&'s ArrayDeclaration> {
        let is_replaced =
            |old: &&&'s ArrayDeclaration| self.new.declarations.iter().all(|new| new.bounds != old.bounds);
        self.old.declarations.iter().find(is_replaced).or(self.old.declarations.first()).copied()
    }

    /// Returns the old and the new bounds of the array, preferably bounds that the other version lacks.
    fn bounds(&self) -> Option<BoundsPair<'s>> {
        let old = self.replaced_declaration()?;
        let new = self.changed_declaration()?;
        // `a(lo:hi)` has the same text after its constants were edited, so only their values show a shift.
        if let (Some(old_values), Some(new_values)) = (&old.constant_bounds, &new.constant_bounds)
            && old.bounds == new.bounds
            && dimensions::deduce_layout(old_values, new_values, &|_| 0).shifts_indices()
        {
            return Some([old_values, new_values]);
        }
        Some([self.old.distinctive_bounds(old, &self.new), self.new.distinctive_bounds(new, &self.old)])
    }

    /// Returns whether the declarations in all preprocessor branches changed in the same way, if they differed before.
    fn has_one_layout(&self, layout: &LayoutChange) -> bool {
        let old = &self.old.declarations;
        let new = &self.new.declarations;
        let has_same_moves = |(old, new): (&&ArrayDeclaration, &&ArrayDeclaration)| {
            // If the bounds allow several layouts, the vote prefers the given one.
            dimensions::deduce_layout(&old.bounds, &new.bounds, &|candidate| usize::from(candidate == layout))
                == *layout
        };
        old.iter().all(|declaration| declaration.bounds == old[0].bounds)
            || old.len() == new.len() && old.iter().zip(new).all(has_same_moves)
    }

    fn changed_allocation(&self) -> Option<ChangedAllocation> {
        let [old_bounds, new_bounds] = self.bounds()?;
        let location = Provenance::clone(self.new.allocations.get(new_bounds)?);
        (old_bounds != new_bounds).then(|| ChangedAllocation {
            old_bounds: subscripts_text(Some(old_bounds)),
            new_bounds: subscripts_text(Some(new_bounds)),
            location,
        })
    }

    /// Returns the declarations that still have the bounds that another one replaced. They are in other units of a
    /// COMMON array, or in other preprocessor branches.
    fn stale_declarations(&self) -> impl Iterator<Item = &'s ArrayDeclaration> {
        let bounds = self.replaced_declaration().zip(self.changed_declaration());
        let old_bounds = bounds.filter(|(old, new)| old.bounds != new.bounds).map(|(old, _)| &old.bounds);
        self.new.declarations.iter().copied().filter(move |declaration| Some(&declaration.bounds) == old_bounds)
    }

    /// Reports the stale declarations of a changed array, and bounds that do not show how it changed.
    fn declaration_reports(&self, array: &ArrayReport) -> Vec<ComparedUse> {
        if !array.is_changed() {
            return Vec::new();
        }
        let Some(changed) = self.changed_declaration() else { return Vec::new() };

        let name = unqualified_name(&array.array);
        let class = if array.layout.moves_indices() { UseClass::Stale } else { UseClass::NotCompared };
        let report = |declaration: &ArrayDeclaration| {
            let [here, elsewhere] =
                [declaration, changed].map(|declaration| subscripts_text(Some(&declaration.bounds)));
            let message = format!("'{name}' is declared as '{here}' here, and as '{elsewhere}' elsewhere");
            ComparedUse {
                branch: Some(declaration.written_bounds.branch),
                ..ComparedUse::new(class, &declaration.provenance, "", message)
            }
        };
        let mut reports: Vec<_> = self.stale_declarations().map(report).collect();

        if array.layout.bounds.iter().any(|change| change.is_ambiguous) {
            let location = array.allocation.as_ref().map_or(&changed.provenance, |allocation| &allocation.location);
            let message =
                format!("The new bounds of '{name}' do not show whether its indices shift; none is assumed to");
            reports.push(ComparedUse::new(UseClass::NotCompared, location, "", message));
        }
        reports
    }
}

/// The names that occur in the old and in the new bounds of the arrays of each scope.
#[derive(Default)]
struct BoundNames<'a>(FxHashMap<&'a str, [FxHashSet<&'a str>; 2]>);

impl<'a> BoundNames<'a> {
    fn scope(array: &str) -> &str {
        &array[..array.len() - unqualified_name(array).len()]
    }

    fn add(&mut self, array: &'a str, bounds: BoundsPair<'a>) {
        for (names, bounds) in self.0.entry(Self::scope(array)).or_default().iter_mut().zip(bounds) {
            for dimension in bounds {
                if let SymbolicSubscript::Section(Some(lower), ..) = dimension {
                    names.extend(names_in_sum(lower));
                }
                names.extend(dimension.upper().into_iter().flat_map(names_in_sum));
            }
        }
    }

    /// Returns whether two bounds differ only in variables that the whole scope has replaced by new ones.
    fn is_renaming(&self, array: &str, bounds: BoundsPair<'_>) -> bool {
        let [old_names, new_names] = &self.0[Self::scope(array)];
        let [old, new] = bounds.map(|bounds| subscripts_text(Some(bounds)));
        let is_renamed = |(old, new): (&str, &str)| {
            let is_replaced = old_names.contains(old) && !new_names.contains(old);
            old == new || is_replaced && new_names.contains(new) && !old_names.contains(new)
        };
        let punctuation = |text: &str| String::from_iter(text.matches(['(', ')', ',', ':', '+', '-', '*', '/']));
        punctuation(&old) == punctuation(&new) && names_in(&old).zip(names_in(&new)).all(is_renamed)
    }
}

/// Adds the declarations of one program version, keyed by the current names of the arrays.
fn add_declarations<'s>(
    declarations: &mut FxHashMap<String, DeclarationPair<'s>>,
    program: &'s Snapshot,
    name: &dyn Fn(&str) -> String,
    side: for<'d> fn(&'d mut DeclarationPair<'s>) -> &'d mut ProgramDeclarations<'s>,
) {
    for unit in &program.units {
        for declaration in &unit.arrays {
            side(declarations.entry(name(&declaration.array)).or_default()).declarations.push(declaration);
        }
        for (allocation, bounds) in allocations(unit) {
            let side = side(declarations.entry(name(&allocation.array)).or_default());
            side.allocations.entry(bounds).or_insert(&allocation.provenance);
            side.written_allocations.push(allocation.written_bounds.as_deref());
        }
    }
}

impl<'s> ProgramDeclarations<'s> {
    fn all_bounds(&self) -> impl Iterator<Item = &[SymbolicSubscript]> {
        self.declarations.iter().map(|declaration| &*declaration.bounds).chain(self.allocations.keys().copied())
    }

    /// Returns the bounds of a declaration. For a deferred shape, returns those of an allocation, preferably one that
    /// the other version lacks.
    fn distinctive_bounds(&self, declaration: &'s ArrayDeclaration, other_version: &Self) -> &'s [SymbolicSubscript] {
        let declared_bounds = &*declaration.bounds;
        let allocations = self.allocations.keys().copied();
        let allocations =
            allocations.filter(|bounds| bounds.len() == declared_bounds.len() && is_deferred(declared_bounds));
        allocations.min_by_key(|bounds| other_version.allocations.contains_key(bounds)).unwrap_or(declared_bounds)
    }
}

/// Returns whether a declaration has a deferred shape, such as `(:,:)`.
fn is_deferred(bounds: &[SymbolicSubscript]) -> bool {
    bounds.iter().all(|bound| *bound == SymbolicSubscript::WHOLE)
}

/// Returns each allocation in a unit, with its bounds.
pub(super) fn allocations(unit: &UnitSnapshot) -> impl Iterator<Item = (&ArrayUse, &[SymbolicSubscript])> {
    unit.uses()
        .filter(|array_use| array_use.role == UseKind::Allocate)
        .filter_map(|array_use| Some((array_use, array_use.subscripts.as_deref()?)))
}

/// Counts the array uses whose subscripts changed in the way that the candidate mapping `layout` predicts.
fn count_votes(layout: &LayoutChange, uses: &[(&ArrayUse, &ArrayUse)]) -> usize {
    uses.iter().filter(|(old, new)| votes_for(layout, old, new)).count()
}

fn votes_for(layout: &LayoutChange, old: &ArrayUse, new: &ArrayUse) -> bool {
    // A use inside subscripts moves with them, so its counterpart is uncertain.
    if new.subscripts.is_none() || new.nested_text.is_some() {
        return false;
    }

    // A dimension was replaced only if its subscripts were, as when `a(i,j)` became `a(i,k)`.
    let has_other_variables = |dimension| {
        index_in(old, dimension).zip(index_in(new, dimension)).is_some_and(|(old, new)| !old.has_same_terms(new))
    };
    if layout.rank() == layout.old_rank && !layout.added_dimensions().into_iter().all(has_other_variables) {
        return false;
    }

    let pair = UsePair { old, new, layout, bounds: None, loop_change: &LoopChange::default(), may_resize: false };
    pair.verdict().class == UseClass::UpToDate
}

/// Returns the subscript of a use in a dimension, if it is a single index.
fn index_in(array_use: &ArrayUse, dimension: usize) -> Option<&TextualSum> {
    let SymbolicSubscript::Index(index) = array_use.subscripts.as_deref()?.get(dimension)? else { return None };
    Some(index)
}
