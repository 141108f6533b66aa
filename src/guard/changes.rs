//! The arrays that changed: their old and new declarations and allocations, and the changes to their dimensions.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use super::affine::SymbolicSubscript;
use super::aligned::{Aligned, Renamings, UseSite};
use super::layout::{self, Layout};
use super::report::{ArrayReport, ChangedAllocation, ComparedUse, UseClass};
use super::snapshot::{ArrayDeclaration, Provenance, Snapshot, UnitSnapshot, UseKind, list, own_name};
use super::verdict::{LoopChange, Pair};

/// The declarations of an array in one program version, and the bounds of its allocations. A COMMON array has one
/// declaration per unit.
#[derive(Default)]
struct ProgramDeclarations<'s> {
    all: Vec<&'s ArrayDeclaration>,
    allocated: BTreeMap<&'s [SymbolicSubscript], &'s Provenance>,
}

/// The old and new declarations of an array.
#[derive(Default)]
struct DeclarationPair<'s> {
    before: ProgramDeclarations<'s>,
    now: ProgramDeclarations<'s>,
}

/// The arrays whose declarations or allocations differ between the two program versions.
pub(super) struct ChangedArrays<'s> {
    declared: FxHashMap<String, DeclarationPair<'s>>,
    layouts: FxHashMap<String, Layout>,
    /// The old and new bounds of each array, keyed by the array's name.
    pub bounds: FxHashMap<String, (Vec<SymbolicSubscript>, Vec<SymbolicSubscript>)>,
    /// The new names of the units and arrays that were renamed.
    pub names: Renamings,
    /// Whether any unit applies LBOUND or UBOUND to an array whose indices shifted. The result may reach any index.
    pub is_shift_inquired: bool,
}

impl<'s> ChangedArrays<'s> {
    pub(super) fn new(aligned: &Aligned<'s>) -> Self {
        let mut declared: FxHashMap<String, DeclarationPair<'s>> = FxHashMap::default();
        let old_name = |array: &str| aligned.names.current(array);
        add_declarations(&mut declared, aligned.old, &old_name, |declared| &mut declared.before);
        add_declarations(&mut declared, aligned.new, &str::to_owned, |declared| &mut declared.now);
        let moved_arrays = aligned.moved();
        let mut bounds: FxHashMap<String, (Vec<SymbolicSubscript>, Vec<SymbolicSubscript>)> = FxHashMap::default();
        for (array, declared) in &declared {
            let (Some(before), Some(new_bounds)) = (declared.bounds_before(), declared.bounds_now()) else { continue };
            if before != new_bounds || moved_arrays.contains(array.as_str()) {
                bounds.insert(array.clone(), (before.to_vec(), new_bounds.to_vec()));
            }
        }
        let uses = aligned.uses(&|array| bounds.contains_key(array));
        let layout = |(array, (before, new_bounds)): (&String, &(Vec<SymbolicSubscript>, Vec<SymbolicSubscript>))| {
            let uses = uses.get(array.as_str()).map(Vec::as_slice).unwrap_or_default();
            (array.clone(), layout::deduce(before, new_bounds, &|layout| votes(layout, uses)))
        };
        let layouts: FxHashMap<String, Layout> = bounds.iter().map(layout).collect();
        let statements = aligned.new.units.iter().flat_map(|unit| unit.statements.iter());
        let is_shift_inquired = statements.flat_map(|statement| &statement.uses).any(|array_use| {
            let (UseKind::Inquiry(name, _) | UseKind::Argument(name, _)) = &array_use.role else { return false };
            matches!(&**name, "lbound" | "ubound") && layouts.get(&*array_use.array).is_some_and(Layout::shifts_indices)
        });
        ChangedArrays { declared, layouts, bounds, names: aligned.names.clone(), is_shift_inquired }
    }

    /// Returns the change of dimensions for each array that changed, omitting the arrays whose dimensions cannot be
    /// matched.
    pub(super) fn changed_layouts(&self) -> FxHashMap<String, Layout> {
        let changed = self.layouts.iter().filter(|(_, layout)| layout.is_known && !layout.is_same());
        changed.map(|(array, layout)| (array.clone(), layout.clone())).collect()
    }

    /// Returns whether the dimensions of an array changed.
    pub(super) fn is_changed(&self, array: &str) -> bool {
        self.layouts.get(array).is_some_and(|layout| !layout.is_same())
    }

    /// Returns the mapping from an array's old dimensions to its new dimensions. `rank` is the rank to assume if the
    /// array did not change.
    pub(super) fn layout(&self, array: &str, rank: usize) -> Layout {
        self.layouts.get(array).cloned().unwrap_or_else(|| Layout::same(rank))
    }

    /// Returns whether the bounds of an array imply its layout, without the evidence of its uses.
    pub(super) fn is_implied_by_bounds(&self, array: &str) -> bool {
        self.bounds.get(array).is_some_and(|(before, new_bounds)| {
            let layout = layout::deduce(before, new_bounds, &|_| 0);
            let keeps_extent = |&(old, new): &(usize, usize)| {
                old == new && layout.shift[new] == 0 || layout::has_same_extent(&before[old], &new_bounds[new])
            };
            self.layouts.get(array) == Some(&layout) && layout.kept().iter().all(keeps_extent)
        })
    }

    /// Returns the old and new declared rank of an array.
    pub(super) fn ranks(&self, array: &str) -> Option<(usize, usize)> {
        let declared = self.declared.get(array)?;
        Some((declared.bounds_before()?.len(), declared.bounds_now()?.len()))
    }

    /// Returns a report for each array whose declaration changed.
    pub(super) fn reported(&self) -> FxHashMap<String, ArrayReport> {
        let mut arrays = FxHashMap::default();
        for (name, declared) in &self.declared {
            let (before, new_declaration) = (declared.before.all.first(), declared.changed_now());
            let (Some(before), Some(new_declaration)) = (before, new_declaration) else { continue };
            let layout = self.layout(name, new_declaration.bounds.len());
            let mut array = ArrayReport {
                array: name.clone(),
                before: Some((*before).clone()),
                now: Some(new_declaration.clone()),
                allocation: declared
                    .changed_allocation()
                    .filter(|_| !layout.is_same() && before.bounds == new_declaration.bounds),
                uses: Vec::new(),
                gone: 0,
                layout,
            };
            if array.is_changed() {
                array.uses.extend(declared.stale_declarations(new_declaration));
            }
            arrays.insert(name.clone(), array);
        }
        arrays
    }
}

impl<'s> DeclarationPair<'s> {
    /// Returns a current declaration whose bounds do not occur in the old version, or else the first current
    /// declaration.
    fn changed_now(&self) -> Option<&'s ArrayDeclaration> {
        let is_new = |declaration: &&&'s ArrayDeclaration| {
            self.before.all.iter().all(|before| before.bounds != declaration.bounds)
        };
        self.now.all.iter().find(is_new).or(self.now.all.first()).copied()
    }

    fn bounds_before(&self) -> Option<&'s [SymbolicSubscript]> {
        let declared = self.before.all.first()?.bounds.as_ref();
        Some(self.before.allocations_of(declared).next().unwrap_or(declared))
    }

    /// Returns bounds of the array that occur in the current version but not in the old version, if there are any.
    fn bounds_now(&self) -> Option<&'s [SymbolicSubscript]> {
        let declared = self.changed_now()?.bounds.as_ref();
        let new = self.now.allocations_of(declared).find(|bounds| !self.before.allocated.contains_key(bounds));
        Some(new.or_else(|| self.now.allocations_of(declared).next()).unwrap_or(declared))
    }

    fn changed_allocation(&self) -> Option<ChangedAllocation> {
        let (before, new_bounds) = (self.bounds_before()?, self.bounds_now()?);
        let location = Provenance::clone(self.now.allocated.get(new_bounds)?);
        (before != new_bounds).then(|| ChangedAllocation {
            before: list(Some(before)),
            now: list(Some(new_bounds)),
            place: location,
        })
    }

    /// Reports the declarations of a COMMON array that still have the old bounds, although the declaration `changed`
    /// has new bounds.
    fn stale_declarations(&self, changed: &'s ArrayDeclaration) -> Vec<ComparedUse> {
        let is_old = |declaration: &&&ArrayDeclaration| {
            declaration.bounds != changed.bounds
                && self.before.all.iter().any(|before| before.bounds == declaration.bounds)
        };
        let outcome = |declaration: &&ArrayDeclaration| {
            let reason = format!(
                "'{}' is declared as '{}' here, and as '{}' elsewhere",
                own_name(&declaration.array),
                list(Some(&declaration.bounds)),
                list(Some(&changed.bounds))
            );
            ComparedUse::of_declaration(declaration, "", reason)
        };
        self.now.all.iter().filter(is_old).map(outcome).collect()
    }
}

/// Adds the declarations of one program version, keyed by the current names of the arrays.
fn add_declarations<'s>(
    declared: &mut FxHashMap<String, DeclarationPair<'s>>,
    program: &'s Snapshot,
    name: &dyn Fn(&str) -> String,
    side: for<'d> fn(&'d mut DeclarationPair<'s>) -> &'d mut ProgramDeclarations<'s>,
) {
    for unit in &program.units {
        for declaration in &unit.arrays {
            side(declared.entry(name(&declaration.array)).or_default()).all.push(declaration);
        }
        for (array, bounds, location) in allocations(unit) {
            side(declared.entry(name(array)).or_default()).allocated.entry(bounds).or_insert(location);
        }
    }
}

impl<'s> ProgramDeclarations<'s> {
    /// Returns the bounds from the array's ALLOCATE statements, if they have the declared rank. The result is empty
    /// unless the declared shape is deferred.
    fn allocations_of(&self, declared: &[SymbolicSubscript]) -> impl Iterator<Item = &'s [SymbolicSubscript]> {
        let (rank, is_deferred) = (declared.len(), is_deferred(declared));
        self.allocated.keys().copied().filter(move |bounds| is_deferred && bounds.len() == rank)
    }
}

/// Returns whether a declaration has a deferred shape, such as `(:,:)`.
fn is_deferred(bounds: &[SymbolicSubscript]) -> bool {
    bounds.iter().all(|bound| matches!(bound, SymbolicSubscript::Section(None, None, None)))
}

fn allocations(unit: &UnitSnapshot) -> impl Iterator<Item = (&str, &[SymbolicSubscript], &Provenance)> {
    let uses = unit.statements.iter().flat_map(|statement| &statement.uses);
    uses.filter(|array_use| array_use.role == UseKind::Allocate)
        .filter_map(|array_use| Some((&*array_use.array, array_use.subscripts.as_deref()?, &array_use.place)))
}

/// Counts the array uses whose subscripts changed in the way that the candidate mapping `layout` predicts.
fn votes(layout: &Layout, uses: &[(UseSite<'_>, UseSite<'_>)]) -> usize {
    let no_loops = LoopChange::default();
    let follows_layout = |(before, new_site): &&(UseSite<'_>, UseSite<'_>)| {
        let (old, new) = (before.used(), new_site.used());
        new.subscripts.is_some()
            && Pair { old, new, layout, bounds: (&[], &[]), loops: &no_loops, in_subscripts: &[] }.verdict().class
                == UseClass::Follows
    };
    uses.iter().filter(follows_layout).count()
}
