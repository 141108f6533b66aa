//! The changed layouts through which the elements of arrays are matched.

use std::sync::Arc;

use camfort_diagnostics::Location;
use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_interpreter::{Axis, Layout, Margins};
use camfort_project::workspace::Side::{self, New, Old};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::align::correspondence::Place;
use crate::align::dimensions::{BoundsChange, LayoutChange, extent};
use crate::align::disambiguate::without_file;
use crate::compare::ProgramComparison;
use crate::layout::array_report::{ArrayReport, UseClass};
use crate::snapshot::affine::{SymbolicSubscript, is_zero};
use crate::snapshot::outline::Lifetime;
use crate::snapshot::{DeclarationKind, unqualified_name};

/// An array whose remaining elements all have known places in its new layout.
#[derive(Clone, Debug)]
pub(crate) struct ChangedLayout {
    pub(crate) change: LayoutChange,
    /// For each current dimension, the elements that only the old and only the new version have.
    margins: Vec<[Margins; 2]>,
    /// The bounds in the old declaration.
    pub(crate) old_bounds: Arc<[SymbolicSubscript]>,
    /// The name of the declaring file, if other files have a copy of its module.
    file: Option<String>,
    /// Whether a use means the same as before if it has the same subscripts in each dimension, and is up to date.
    pub(crate) keeps_indices: bool,
}

impl ChangedLayout {
    /// Returns how one version's elements correspond to the other's.
    pub(crate) fn layout(&self, side: Side) -> Layout {
        let axes = (0..self.change.old_rank).filter_map(|old| {
            let new = self.change.new_dimension(old)?;
            let is_shifted = !is_zero(&self.change.bounds[new].shift);
            Some(Axis { position: [old, new][side], is_shifted, margins: self.margins[new][side] })
        });
        Layout { axes: axes.collect(), has_surplus_inputs: side == Old }
    }
}

/// The extent to which the runs match the elements of an array in both versions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Mapping {
    Complete,
    /// The elements are matched, but the runs may invent extents that do not fit the other version.
    WithoutExtents,
    Missing,
}

/// Returns whether a dimension has gained or lost elements at both ends.
fn is_halo(change: &BoundsChange) -> bool {
    !change.growth.iter().any(is_zero)
}

/// Returns the elements of a current dimension that only the old and only the new version have, if they are known.
fn margins(report: &ArrayReport, dimension: usize) -> Option<[Margins; 2]> {
    let change = &report.layout.bounds[dimension];
    if let Some(growth) = change.constant_growth() {
        // From `a(n)` to `a(n-1)`, the array loses data and not a halo, so the runs must see the difference.
        let is_truncated = growth.iter().any(|&gain| gain < 0) && !is_halo(change);
        if is_truncated {
            return None;
        }
        return Some([-1, 1].map(|sign| Margins::Fixed(growth.map(|gain| gain.saturating_mul(sign).max(0)))));
    }

    // Between `a(0:n+1)` and `a(1-h:n+h)`, the version with a number says where the common elements start.
    let [below, above] = &change.growth;
    let old = report.bounds[Old].get(report.layout.old_dimensions[dimension]?)?;
    match [old, report.bounds[New].get(dimension)?].map(|bounds| bounds.lower().as_constant()) {
        [Some(first), None] if below == above => Some([Margins::NONE, Margins::Below(first)]),
        [None, Some(first)] if below == above => Some([Margins::Below(first), Margins::NONE]),
        _ => None,
    }
}

/// Returns whether an old dimension had one element. That of `a(:,:)` is the concern of the actual arguments.
fn had_one_element(report: &ArrayReport, dimension: usize) -> bool {
    let Some(declaration) = &report.old_declaration else { return false };
    let bounds = declaration.constant_bounds.as_deref().unwrap_or(&report.bounds[Old]);
    declaration.kind == DeclarationKind::AssumedShape
        || bounds.get(dimension).and_then(extent).is_some_and(|span| is_zero(&span))
}

/// Returns the [`margins`] of each current dimension, if the runs can match the elements through the new layout.
fn mapped_margins(report: &ArrayReport) -> Option<Vec<[Margins; 2]>> {
    let change = &report.layout;
    let keeps_slices = change.dropped_dimensions().into_iter().all(|dimension| had_one_element(report, dimension));
    if !report.is_settled || !keeps_slices || change.old_rank == 0 || change.rank() == 0 {
        return None;
    }
    // A moved array needs its layout in any case. A dimension with other bounds is then matched by its subscripts.
    let fallback = change.moves_indices().then_some([Margins::NONE; 2]);
    (0..change.rank()).map(|dimension| margins(report, dimension).or(fallback)).collect()
}

fn mapping(report: &ArrayReport) -> Mapping {
    let change = &report.layout;
    if mapped_margins(report).is_none() {
        // If only `a(n)` has become `a(m)`, the elements are matched without a layout.
        let needs_layout = change.rank() != change.old_rank || !change.is_known || change.bounds.iter().any(is_halo);
        return if needs_layout { Mapping::Missing } else { Mapping::Complete };
    }
    let halos = (0..change.rank()).filter(|&dimension| is_halo(&change.bounds[dimension]));
    let mappings = halos.map(|dimension| match margins(report, dimension) {
        Some([Margins::Fixed(_), Margins::Fixed(_)]) => Mapping::Complete,
        Some(_) => Mapping::WithoutExtents,
        None => Mapping::Missing,
    });
    mappings.max().unwrap_or(Mapping::Complete)
}

/// Returns the mapping between a variable or component and its replacement.
fn mapping_of_pair([old, new]: &[Place; 2]) -> Mapping {
    if old.rank() != new.rank() {
        // `p(:)%x` may be any column of `p%x(:,:)`.
        Mapping::Missing
    } else if old.last().rank != new.last().rank
        && [old, new].iter().any(|place| place.lifetime == Some(Lifetime::Dummy))
    {
        // The extents of the argument `p(:)` and of `p%x(:)` are invented separately.
        Mapping::WithoutExtents
    } else {
        Mapping::Complete
    }
}

/// The changed layouts of a program.
#[derive(Default)]
pub(crate) struct Layouts {
    /// For each version, the arrays by their qualified names.
    arrays: [FxHashMap<String, Vec<ChangedLayout>>; 2],
    /// The uses in the new version that are up to date.
    up_to_date: FxHashSet<Location>,
    /// The qualified names and the mappings of the arrays that are not matched completely, by their plain names.
    incomplete: FxHashMap<String, Vec<(String, Mapping)>>,
}

impl Layouts {
    pub(crate) fn new(comparison: &ProgramComparison) -> Self {
        let mut layouts = Layouts::default();
        for pair in &comparison.correspondence.variables {
            let report = comparison.arrays.iter().find(|report| report.array == pair.places[New].last().name);
            // An array with a mapped layout gets its mapping from its report, in the next loop.
            if report.and_then(mapped_margins).is_none() {
                pair.places
                    .iter()
                    .for_each(|place| layouts.add_mapping(&place.last().name, mapping_of_pair(&pair.places)));
            }
        }

        for report @ ArrayReport { layout: change, .. } in &comparison.arrays {
            layouts.add_mapping(&without_file(&report.array).0, mapping(report));
            let Some(margins) = mapped_margins(report) else { continue };
            let only_grows = change
                .bounds
                .iter()
                .all(|bounds| bounds.constant_growth().is_some_and(|[below, above]| below >= 0 && above >= 0));
            let keeps_elements = only_grows && change.dropped_dimensions().is_empty();
            let keeps_indices = keeps_elements && !change.shifts_indices() && report.has_one_slice && !report.has_table;
            for (side, declaration) in [(Old, &report.old_declaration), (New, &report.new_declaration)] {
                let (name, file) =
                    without_file(declaration.as_ref().map_or(&report.array, |declaration| &declaration.array));
                let layout = ChangedLayout {
                    change: change.clone(),
                    margins: margins.clone(),
                    old_bounds: report
                        .old_declaration
                        .as_ref()
                        .map(|declaration| Arc::clone(&declaration.bounds))
                        .unwrap_or_default(),
                    file: file.map(str::to_owned),
                    keeps_indices,
                };
                layouts.arrays[side].entry(name).or_default().push(layout);
            }
            let uses = report.uses.iter().filter(|array_use| array_use.class == UseClass::UpToDate);
            layouts.up_to_date.extend(uses.map(|array_use| array_use.location.location()));
        }
        layouts
    }

    fn add_mapping(&mut self, array: &str, mapping: Mapping) {
        if mapping != Mapping::Complete {
            self.incomplete.entry(unqualified_name(array).to_owned()).or_default().push((array.to_owned(), mapping));
        }
    }

    /// Returns the worst mapping of the arrays and components that a plain name may denote in a run of a new unit.
    pub(crate) fn mapping(&self, unit: ProgramUnit<'_>, name: &str) -> Mapping {
        let Some(arrays) = self.incomplete.get(name) else { return Mapping::Complete };
        let local = unit.declared(name).map(Entity::qualified_name);
        let is_meant = |array: &String| array.contains('%') || local.as_ref().is_none_or(|local| local == array);
        arrays
            .iter()
            .filter(|(array, _)| is_meant(array))
            .map(|&(_, mapping)| mapping)
            .max()
            .unwrap_or(Mapping::Complete)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.arrays[New].is_empty()
    }

    /// Returns the layout of an array of one version, given its qualified name. `file` returns the file that declares
    /// it, if that is known.
    pub(crate) fn get<'f>(
        &self,
        side: Side,
        array: &str,
        file: impl Fn() -> Option<&'f File>,
    ) -> Option<&ChangedLayout> {
        let is_in = |name: &String| file().is_none_or(|file| file.tree.source.texts.root().path.ends_with(name));
        self.arrays[side].get(array)?.iter().find(|layout| layout.file.as_ref().is_none_or(is_in))
    }

    /// Returns the layout of a variable of one version.
    pub(crate) fn of(&self, side: Side, array: Entity<'_>) -> Option<&ChangedLayout> {
        self.get(side, &array.qualified_name(), || Some(array.file))
    }

    /// Returns the qualified names of the arrays in the new version.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.arrays[New].keys().map(String::as_str)
    }

    /// Returns whether the use at a location of the new version is up to date.
    pub(crate) fn is_up_to_date(&self, location: &Location) -> bool {
        self.up_to_date.contains(location)
    }
}
