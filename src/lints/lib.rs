//! The rule families of `lint` that need no symbolic execution: [`loops`] (L), [`twins`] (T), [`parallel`] (P),
//! [`undefined`] (U) and [`axes`] (X).
//!
//! This crate uses `camfort-project` and the crates below it, but no other analysis. Start with [`loops`], the
//! simplest family.

pub mod axes;
pub mod loops;
pub mod parallel;
pub mod twins;
pub mod undefined;
