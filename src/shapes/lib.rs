//! `shapes`: finds shape mismatches, out-of-bounds subscripts, arguments that are too small, and code that is correct
//! only on a square grid.
//!
//! This crate uses `camfort-project` and the crates below it, but no other analysis. Start with [`Shapes`].
//!
//! `statement`, `collect` and `intrinsic` generate the obligations of each statement. The [forward
//! engine](crate::forward) checks them, and `text` words the findings. `mitigation` turns findings that are
//! probably harmless into notes.

#![deny(clippy::wildcard_enum_match_arm)]

mod analysis;
mod arguments;
mod buffers;
mod collect;
mod file;
pub mod forward;
mod guards;
mod intrinsic;
mod invocation;
mod kept;
mod listed;
mod mitigation;
mod provenance;
mod rules;
mod statement;
mod storage;
mod subscript;
mod substring;
mod summary;
#[cfg(test)]
mod tests;
mod text;

pub use analysis::{ShapeOptions, Shapes, ShapesOutcome};
pub use kept::{DescribeReads, ShapesOfFile};
pub use listed::{ListedProcedure, Shown};
