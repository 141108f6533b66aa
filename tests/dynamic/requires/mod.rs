//! The fixtures of `requires`.

pub mod conditions;
pub mod valid_programs;
