//! The arrays that changed: their old and new declarations and allocations, and the changes to their dimensions.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use super::affine::SymbolicSubscript;
use super::aligned::{AlignedVersions, Renamings, UseSite};
use super::layout::{self, LayoutChange};
use super::report::{ArrayReport, ChangedAllocation, ComparedUse, UseClass};
use super::snapshot::{
    ArrayDeclaration, Provenance, Snapshot, UnitSnapshot, UseKind, subscripts_text, unqualified_name,
};
use super::verdict::{LoopChange, UsePair};

/// The declarations of an array in one program version, and the bounds of its allocations. A COMMON array has one
/// declaration per unit.
#[derive(Default)]
struct ProgramDeclarations<'s> {
    declarations: Vec<&'s ArrayDeclaration>,
    allocations: BTreeMap<&'s [SymbolicSubscript], &'s Provenance>,
}

/// The old and new declarations of an array.
#[derive(Default)]
struct DeclarationPair<'s> {
    old: ProgramDeclarations<'s>,
    new: ProgramDeclarations<'s>,
}

/// The arrays whose declarations or allocations differ between the two program versions.
pub(super) struct ChangedArrays<'s> {
    declarations: FxHashMap<String, DeclarationPair<'s>>,
    layouts: FxHashMap<String, LayoutChange>,
    /// The old and new bounds of each array, keyed by the array's name.
    pub bounds: FxHashMap<String, (Vec<SymbolicSubscript>, Vec<SymbolicSubscript>)>,
    /// The new names of the units and arrays that were renamed.
    pub renamings: Renamings,
    /// Whether any unit applies LBOUND or UBOUND to an array whose indices shifted. The result may reach any index.
    pub has_shifted_bound_inquiry: bool,
}

impl<'s> ChangedArrays<'s> {
    pub(super) fn new(versions: &AlignedVersions<'s>) -> Self {
        let mut declarations: FxHashMap<String, DeclarationPair<'s>> = FxHashMap::default();
        let old_name = |array: &str| versions.renamings.current_name(array);
        add_declarations(&mut declarations, versions.old, &old_name, |pair| &mut pair.old);
        add_declarations(&mut declarations, versions.new, &str::to_owned, |pair| &mut pair.new);
        let moved_arrays = versions.arrays_with_changed_subscripts();
        let mut bounds: FxHashMap<String, (Vec<SymbolicSubscript>, Vec<SymbolicSubscript>)> = FxHashMap::default();
        for (array, pair) in &declarations {
            let (Some(old_bounds), Some(new_bounds)) = (pair.old_bounds(), pair.new_bounds()) else { continue };
            if old_bounds != new_bounds || moved_arrays.contains(array.as_str()) {
                bounds.insert(array.clone(), (old_bounds.to_vec(), new_bounds.to_vec()));
            }
        }
        let uses = versions.matched_uses(&|array| bounds.contains_key(array));
        let layout =
            |(array, (old_bounds, new_bounds)): (&String, &(Vec<SymbolicSubscript>, Vec<SymbolicSubscript>))| {
                let uses = uses.get(array.as_str()).map(Vec::as_slice).unwrap_or_default();
                (array.clone(), layout::deduce_layout(old_bounds, new_bounds, &|layout| count_votes(layout, uses)))
            };
        let layouts: FxHashMap<String, LayoutChange> = bounds.iter().map(layout).collect();
        let statements = versions.new.units.iter().flat_map(|unit| unit.statements.iter());
        let has_shifted_bound_inquiry = statements.flat_map(|statement| &statement.uses).any(|array_use| {
            let (UseKind::Inquiry(name, _) | UseKind::Argument(name, _)) = &array_use.role else { return false };
            matches!(&**name, "lbound" | "ubound")
                && layouts.get(&*array_use.array).is_some_and(LayoutChange::shifts_indices)
        });
        let renamings = versions.renamings.clone();
        ChangedArrays { declarations, layouts, bounds, renamings, has_shifted_bound_inquiry }
    }

    /// Returns the change of dimensions for each array that changed, omitting the arrays whose dimensions cannot be
    /// matched.
    pub(super) fn changed_layouts(&self) -> FxHashMap<String, LayoutChange> {
        let changes = self.layouts.iter().filter(|(_, layout)| layout.is_known && !layout.is_identity());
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

    /// Returns whether the bounds of an array imply its layout, without the evidence of its uses.
    pub(super) fn is_implied_by_bounds(&self, array: &str) -> bool {
        self.bounds.get(array).is_some_and(|(old_bounds, new_bounds)| {
            let layout = layout::deduce_layout(old_bounds, new_bounds, &|_| 0);
            let keeps_extent = |&(old, new): &(usize, usize)| {
                old == new && layout.shift[new] == 0 || layout::has_same_extent(&old_bounds[old], &new_bounds[new])
            };
            self.layouts.get(array) == Some(&layout) && layout.common_dimensions().iter().all(keeps_extent)
        })
    }

    /// Returns the old and new declared rank of an array.
    pub(super) fn ranks(&self, array: &str) -> Option<(usize, usize)> {
        let declarations = self.declarations.get(array)?;
        Some((declarations.old_bounds()?.len(), declarations.new_bounds()?.len()))
    }

    /// Returns a report for each array whose declaration changed.
    pub(super) fn reports(&self) -> FxHashMap<String, ArrayReport> {
        let mut arrays = FxHashMap::default();
        for (name, declarations) in &self.declarations {
            let (old_declaration, new_declaration) =
                (declarations.old.declarations.first(), declarations.changed_declaration());
            let (Some(old_declaration), Some(new_declaration)) = (old_declaration, new_declaration) else { continue };
            let layout = self.layout(name, new_declaration.bounds.len());
            let mut array = ArrayReport {
                array: name.clone(),
                old_declaration: Some((*old_declaration).clone()),
                new_declaration: Some(new_declaration.clone()),
                allocation: declarations
                    .changed_allocation()
                    .filter(|_| !layout.is_identity() && old_declaration.bounds == new_declaration.bounds),
                uses: Vec::new(),
                removed_uses: 0,
                layout,
            };
            if array.is_changed() {
                array.uses.extend(declarations.stale_declarations(new_declaration));
            }
            arrays.insert(name.clone(), array);
        }
        arrays
    }
}

impl<'s> DeclarationPair<'s> {
    /// Returns a current declaration whose bounds do not occur in the old version, or else the first current
    /// declaration.
    fn changed_declaration(&self) -> Option<&'s ArrayDeclaration> {
        let is_new = |declaration: &&&'s ArrayDeclaration| {
            self.old.declarations.iter().all(|old_declaration| old_declaration.bounds != declaration.bounds)
        };
        self.new.declarations.iter().find(is_new).or(self.new.declarations.first()).copied()
    }

    fn old_bounds(&self) -> Option<&'s [SymbolicSubscript]> {
        let declared_bounds = self.old.declarations.first()?.bounds.as_ref();
        Some(self.old.allocations_of(declared_bounds).next().unwrap_or(declared_bounds))
    }

    /// Returns bounds of the array that occur in the current version but not in the old version, if there are any.
    fn new_bounds(&self) -> Option<&'s [SymbolicSubscript]> {
        let declared_bounds = self.changed_declaration()?.bounds.as_ref();
        let new = self.new.allocations_of(declared_bounds).find(|bounds| !self.old.allocations.contains_key(bounds));
        Some(new.or_else(|| self.new.allocations_of(declared_bounds).next()).unwrap_or(declared_bounds))
    }

    fn changed_allocation(&self) -> Option<ChangedAllocation> {
        let (old_bounds, new_bounds) = (self.old_bounds()?, self.new_bounds()?);
        let location = Provenance::clone(self.new.allocations.get(new_bounds)?);
        (old_bounds != new_bounds).then(|| ChangedAllocation {
            old_bounds: subscripts_text(Some(old_bounds)),
            new_bounds: subscripts_text(Some(new_bounds)),
            location,
        })
    }

    /// Reports the declarations of a COMMON array that still have the old bounds, although `changed_declaration` has
    /// new bounds.
    fn stale_declarations(&self, changed_declaration: &'s ArrayDeclaration) -> Vec<ComparedUse> {
        let is_old = |declaration: &&&ArrayDeclaration| {
            declaration.bounds != changed_declaration.bounds
                && self.old.declarations.iter().any(|old_declaration| old_declaration.bounds == declaration.bounds)
        };
        let outcome = |declaration: &&ArrayDeclaration| {
            let reason = format!(
                "'{}' is declared as '{}' here, and as '{}' elsewhere",
                unqualified_name(&declaration.array),
                subscripts_text(Some(&declaration.bounds)),
                subscripts_text(Some(&changed_declaration.bounds))
            );
            ComparedUse::for_declaration(declaration, "", reason)
        };
        self.new.declarations.iter().filter(is_old).map(outcome).collect()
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
        for (array, bounds, location) in allocations(unit) {
            side(declarations.entry(name(array)).or_default()).allocations.entry(bounds).or_insert(location);
        }
    }
}

impl<'s> ProgramDeclarations<'s> {
    /// Returns the bounds from the array's ALLOCATE statements, if they have the declared rank. The result is empty
    /// unless the declared shape is deferred.
    fn allocations_of(&self, declared_bounds: &[SymbolicSubscript]) -> impl Iterator<Item = &'s [SymbolicSubscript]> {
        let (rank, is_deferred) = (declared_bounds.len(), is_deferred(declared_bounds));
        self.allocations.keys().copied().filter(move |bounds| is_deferred && bounds.len() == rank)
    }
}

/// Returns whether a declaration has a deferred shape, such as `(:,:)`.
fn is_deferred(bounds: &[SymbolicSubscript]) -> bool {
    bounds.iter().all(|bound| matches!(bound, SymbolicSubscript::Section(None, None, None)))
}

fn allocations(unit: &UnitSnapshot) -> impl Iterator<Item = (&str, &[SymbolicSubscript], &Provenance)> {
    let uses = unit.statements.iter().flat_map(|statement| &statement.uses);
    uses.filter(|array_use| array_use.role == UseKind::Allocate)
        .filter_map(|array_use| Some((&*array_use.array, array_use.subscripts.as_deref()?, &array_use.provenance)))
}

/// Counts the array uses whose subscripts changed in the way that the candidate mapping `layout` predicts.
fn count_votes(layout: &LayoutChange, uses: &[(UseSite<'_>, UseSite<'_>)]) -> usize {
    let no_loops = LoopChange::default();
    let follows_layout = |(old_site, new_site): &&(UseSite<'_>, UseSite<'_>)| {
        let (old, new) = (old_site.array_use(), new_site.array_use());
        let pair = UsePair { old, new, layout, bounds: (&[], &[]), loop_change: &no_loops, arrays_in_subscripts: &[] };
        new.subscripts.is_some() && pair.verdict().class == UseClass::UpToDate
    };
    uses.iter().filter(follows_layout).count()
}
