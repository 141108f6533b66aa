//! The values of variables on entry to a unit, and the facts of the whole program that constrain them.

mod applied;
mod program_facts;
mod values;

pub use applied::{FactContradiction, ProgramFacts, StatedInUnit};
pub use values::EntryValues;
