//! The pairs of two versions: of their procedures, their variables, and the elements of their arrays.
//!
//! This is all that other comparisons need from `guard`. They get it from [`ProgramComparison::correspondence`] and
//! [`ProgramComparison::element_maps`].
//!
//! - *path* and *identity*: see [`camfort_semantics::identity`];
//! - *file*: the [name](camfort_project::workspace::program::SourceFile::name) of a file.
//!
//! An array of two items has the old version first, and is indexed by a [`Side`](camfort_project::workspace::Side).
//!
//! [`ProgramComparison::correspondence`]: crate::ProgramComparison::correspondence
//! [`ProgramComparison::element_maps`]: crate::ProgramComparison::element_maps

pub use crate::align::correspondence::{
    Caller, Correspondence, PairRecord, Place, SharedName, UnitPair, Unpaired, VariablePair,
};
pub use crate::layout::changes::elements::{ElementMap, ElementMaps, KeptDimension, Mapping, Resizing};
pub use crate::snapshot::outline::{Designator, Lifetime, Step, path_of, text_of};
