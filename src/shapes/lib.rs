//! `shapes`: finds shape mismatches, out-of-bounds subscripts, arguments that are too small, and code that is correct
//! only on a square grid.
//!
//! This crate uses `camfort-project` and the crates below it, but no other analysis. Start with [`Shapes`].
//!
//! `statement`, `collect` and `intrinsic` generate the obligations of each statement. The [forward
//! engine](crate::forward) checks them, and `text` words the findings. `mitigation` recognises the
//! `reasons` that turn a probably harmless finding into a note.
//!
//! # Design
//!
//! - *`shapes` uses forward symbolic execution.* Each variable is expressed in terms of the procedure's entry values,
//!   and each obligation is checked under the path condition. A loop body is checked at the first iteration, the last
//!   iteration and one symbolic iteration, so no quantifiers are needed. An unmodelled value becomes a fresh
//!   unconstrained symbol, so a *fails* verdict holds whatever that value is.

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
mod mitigation;
mod possible;
mod provenance;
mod reasons;
mod rules;
mod schedule;
mod selection;
mod statement;
mod storage;
mod subscript;
mod substring;
mod summary;
mod text;

pub use analysis::{ShapeOptions, Shapes, ShapesOutcome};
pub use kept::{DescribeReads, FileShapeSummary};
pub use selection::Selection;

/// The identifiers of the reasons that can lower a finding of the A rules.
pub const REASONS: &[&str] = reasons::Mitigation::IDENTIFIERS;
