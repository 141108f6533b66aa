//! Stencil specifications: descriptions of the elements that each array computation reads, which can be inferred and
//! checked.
//!
//! This crate uses `camfort-project` and the crates below it, but no other analysis. Read [`spec`] (the language),
//! [`computations`] (the reads of each statement), [`infer`] and [`check`], in that order. Two more commands build on
//! them: [`guard`] compares two versions of a program, and [`survey`] counts the kinds of computations.
//!
//! The two analyses, [`Infer`] and [`Check`], use each other. `infer` inserts nothing where an existing specification
//! is wrong, and `check` replaces a wrong specification with the inferred one.

pub mod assist;
pub mod attach;
pub mod check;
pub mod computations;
mod counts;
mod file;
pub mod guard;
mod index_record;
pub mod infer;
pub mod rules;
pub mod spec;
pub mod survey;
#[cfg(test)]
mod tests;

pub use assist::{Assist, AssistOptions, AssistOutcome};
pub use check::{Check, CheckOptions, CheckOutcome, SpecificationVerdicts};
pub use counts::{CheckCounts, InferenceCounts};
pub use file::{Depth, StencilFile, StencilOptions, Stencils, summarise};
pub use infer::{Infer, InferOptions, InferOutcome};
