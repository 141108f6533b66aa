//! The changed layouts through which the elements of arrays are matched.

use std::sync::Arc;

use camfort_guard::pairing::{ElementMap, ElementMaps, KeptDimension, Mapping, Resizing};
use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_interpreter::{Axis, Layout, Margins};
use camfort_project::workspace::Side::{self, Old};
use camfort_semantics::identity::EntityId;

use super::files::FileNames;

/// Returns how the runs match one version's elements with the other's.
pub(crate) fn run_layout(map: &ElementMap, side: Side) -> Layout {
    let axis = |dimension: &KeptDimension| Axis {
        position: dimension.positions[side],
        is_shifted: dimension.is_shifted,
        margins: margins(dimension.resizing, side),
    };
    Layout { axes: map.dimensions.iter().map(axis).collect(), has_surplus_inputs: side == Old }
}

/// Returns the elements of a dimension that only one version has.
fn margins(resizing: Resizing, side: Side) -> Margins {
    match resizing {
        Resizing::Constant(gains) if side == Old => Margins::Fixed(gains.map(|gain| gain.saturating_neg().max(0))),
        Resizing::Constant(gains) => Margins::Fixed(gains.map(|gain| gain.max(0))),
        Resizing::NamedHalo { side: named_side, first } if named_side == side => Margins::Below(first),
        Resizing::NamedHalo { .. } => Margins::NONE,
    }
}

/// The changed layouts of a program, which are looked up by the entities of the interpreter.
pub(crate) struct Layouts {
    pub(crate) maps: ElementMaps,
    pub(super) file_names: Arc<FileNames>,
}

impl Layouts {
    /// Returns the worst mapping of the arrays and components that a plain name may denote in a run of a new unit.
    pub(crate) fn mapping(&self, unit: ProgramUnit<'_>, name: &str) -> Mapping {
        let is_meant = |array: &EntityId| {
            array.is_component() || unit.declared(name).is_none_or(|local| local.identity() == *array)
        };
        let arrays = self.maps.incomplete_mappings(name).iter().filter(|(array, _)| is_meant(array));
        arrays.map(|&(_, mapping)| mapping).max().unwrap_or(Mapping::Complete)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.maps.mapped_arrays().next().is_none()
    }

    /// Returns the layout of an array of one version. `file` returns the file that declares it, if that is known.
    pub(crate) fn get<'f>(
        &self,
        side: Side,
        array: &EntityId,
        file: impl Fn() -> Option<&'f File>,
    ) -> Option<&ElementMap> {
        self.maps.get(side, array, |name| file().is_none_or(|file| self.file_names.of(side, file) == Some(name)))
    }

    /// Returns the layout of a variable of one version.
    pub(crate) fn of(&self, side: Side, array: Entity<'_>) -> Option<&ElementMap> {
        self.get(side, &array.identity(), || Some(array.file))
    }
}
