//! Linear facts about sizes and array bounds that hold in the whole program.
//!
//! The facts about shared variables come from [`super::definitions`]. `callers` adds the extents that assumed-shape
//! dummy arguments have in all calls, which `collect` lists for each file. The result is [`DataFacts`]. A
//! [`StatedFact`] comes from the configuration instead.

mod callers;
mod collect;
mod facts;
mod stated;

pub(super) use collect::FileData;
pub use facts::{CallerFact, DataFacts};
pub use stated::StatedFact;
