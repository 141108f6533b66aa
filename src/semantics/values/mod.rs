//! The values of expressions as symbolic terms, and the accesses of a unit to its variables.
//!
//! [`integer_term`] and [`logical_condition`] translate an expression, and take the values of its variables from a
//! [`Translator`]. [`accesses`] does so for every subscript and condition of a unit.

#![deny(clippy::wildcard_enum_match_arm)]

pub mod accesses;
mod array;
mod translate;

pub use array::ArrayKey;
pub use translate::{Translator, integer_term, intrinsic_term, logical_condition};
