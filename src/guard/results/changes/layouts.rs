//! The changed layouts through which the elements of arrays are matched.

use std::sync::Arc;

use camfort_diagnostics::Location;
use camfort_interpreter::program::{Entity, File};
use camfort_interpreter::{Axis, Layout};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::align::dimensions::LayoutChange;
use crate::align::disambiguate::without_file;
use crate::layout::array_report::{ArrayReport, UseClass};
use crate::side::Side::{self, New, Old};
use crate::snapshot::affine::{SymbolicSubscript, is_zero};

/// An array whose old elements all have known places in its new layout.
#[derive(Clone, Debug)]
pub(crate) struct ChangedLayout {
    pub(crate) change: LayoutChange,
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
        let axis = |old: usize| {
            let new = self.change.new_dimension(old)?;
            let bounds = &self.change.bounds[new];
            let growth = if side == New { bounds.constant_growth().unwrap_or_default() } else { [0, 0] };
            let margins = growth.map(|gain| gain.max(0));
            Some(Axis { position: if side == Old { old } else { new }, is_shifted: !is_zero(&bounds.shift), margins })
        };
        Layout { axes: (0..self.change.old_rank).filter_map(axis).collect() }
    }
}

/// The changed layouts of a program.
#[derive(Default)]
pub(crate) struct Layouts {
    /// For each version, the arrays by their qualified names.
    arrays: [FxHashMap<String, Vec<ChangedLayout>>; 2],
    /// The uses in the new version that are up to date.
    up_to_date: FxHashSet<Location>,
}

impl Layouts {
    pub(crate) fn new(reports: &[ArrayReport]) -> Self {
        let mut layouts = Layouts::default();
        for report @ ArrayReport { layout: change, .. } in reports.iter().filter(|report| report.is_settled) {
            let only_grows = change
                .bounds
                .iter()
                .all(|bounds| bounds.constant_growth().is_some_and(|[below, above]| below >= 0 && above >= 0));
            if !change.dropped_dimensions().is_empty() || !only_grows && !change.moves_indices() {
                continue;
            }

            let keeps_indices = only_grows && !change.shifts_indices() && report.has_one_slice && !report.has_table;
            for (side, declaration) in [(Old, &report.old_declaration), (New, &report.new_declaration)] {
                let (name, file) =
                    without_file(declaration.as_ref().map_or(&report.array, |declaration| &declaration.array));
                let layout = ChangedLayout {
                    change: change.clone(),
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
