//! Finds out what has changed between the two versions of a unit, without running it.
//!
//! Entry point: [`variant::Variant`], which is both versions of a procedure in one configuration; result: its
//! [changed statements](statements::ChangedStatement).
//!
//! `versions` pairs the units and configurations. `signature`, `moves` and `layouts` pair the arguments, variables and
//! elements. `statements` aligns the statements by their `meaning`, which is their `canonical` text with its
//! `declarations`, and finds their changed `operands`. `liveness` knows which statements cannot affect a result.

mod canonical;
pub(super) mod declarations;
pub(crate) mod layouts;
pub(super) mod liveness;
mod meaning;
pub(super) mod moves;
pub(super) mod operands;
pub(super) mod signature;
pub(super) mod statements;
pub(super) mod variant;
pub(super) mod versions;
