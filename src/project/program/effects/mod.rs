//! The side effects of every procedure of the program, with those of its callees: its *mod summary*.
//!
//! A summary lists the dummy arguments (`arguments`) and the module variables (`summary`) that a procedure may change.
//! It ignores the order of statements, and it exists for all procedures, whatever the form of their calls. The engines
//! use it where they have no more precise description of a callee, or where that description allows any change.
//!
//! Code outside the project may change every public variable. It can change a PRIVATE or PROTECTED variable only
//! through a procedure of that variable's module, and it is assumed to know only the procedures that the project passes
//! or assigns somewhere.
//!
//! Entry points: [`FileEffects::collect`] and [`ProgramEffects::solve`].

mod arguments;
mod record;
mod summary;

pub(super) use arguments::LinkedArgument;
pub(super) use record::{DummyEffect, FileEffects, dummy_effects, receiving_dummies};
pub use summary::{CallChanges, ProgramEffects};
