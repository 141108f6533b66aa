//! The side effects of procedures, with those of their callees: their *mod/ref summaries*.
//!
//! A summary lists the dummy arguments (`arguments`) and the [storages](camfort_semantics::names::Storage) that a
//! procedure may change: module variables with their components, COMMON blocks, and the variables of hosts. It ignores
//! the order of statements, and it exists for all procedures, whatever the form of their calls.
//!
//! `record` lists the changes of each procedure's own statements. `summary` adds them up for all procedures of many
//! files at once. `code` adds them up for one piece of code in one configuration, and lists its reads too.
//! `callees` answers for one call and one variable, and reads only the files that this needs.
//!
//! Code outside the project may change every public variable. It can change a PRIVATE or PROTECTED variable only
//! through a procedure of that variable's module, and it is assumed to know only the procedures that the project passes
//! or assigns somewhere.

mod arguments;
mod callees;
mod code;
mod record;
mod summary;

pub use callees::{CallChange, CalleeEffects};
pub use code::{CodeEffects, EffectSummary, summarise};
pub(super) use record::{DummyEffect, FileEffects, dummy_effects, receiving_dummies};
pub use summary::{CallChanges, ProgramEffects};
