//! Infers the reading plan of an inlined program.
//!
//! `constants`, `connections` and `files` find the unit and the file of each READ. `conditions` computes the conditions
//! that must hold after each READ, as weakest preconditions. `structure` turns the graph into a tree of steps.

mod conditions;
mod connections;
mod constants;
mod files;
mod joins;
mod loops;
mod reads;
mod statuses;
mod structure;

pub(super) use conditions::ProgramFlow;
pub(super) use statuses::thread_statuses;
pub(super) use structure::build_plan;
