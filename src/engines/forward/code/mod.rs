//! The static view of a unit: its declarations, its calls and their side effects. Nothing here depends on symbolic
//! execution.

mod aliases;
mod call_effects;
mod called;
mod declared;
mod increments;
mod initial;
mod unchanged;
mod unit;

pub use called::ProcedureCall;
pub(super) use called::StatementCalls;
pub use declared::DeclaredArrays;
pub use initial::InitialValues;
pub(super) use unit::argument_reference;
pub use unit::{UnitCode, UnitParts};
