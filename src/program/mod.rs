//! The model of the whole program, which all analyses share.
//!
//! It is built in two phases. *Collect* extracts plain data from each file, in parallel ([`FileModel`]). *Solve*
//! combines the data of all files ([`ProgramModel`]). An analysis then reports on each file with the result.
//! [`Collector`] runs the first phase, for this model and for any analysis that has facts of its own.

pub mod calls;
mod collector;
pub mod data;
mod model;

pub use collector::{Collected, Collector};
pub use model::{FileModel, ProgramModel};
