//! The static view of a unit: its declarations, its calls and their side effects. Nothing here depends on symbolic
//! execution.

mod aliases;
mod call_effects;
mod called;
mod increments;
mod mentioned;
mod unchanged;
mod unit;

pub use called::ProcedureCall;
pub(super) use called::StatementCalls;
pub(super) use mentioned::{KeyId, KeyRange};
pub use unit::UnitCode;
