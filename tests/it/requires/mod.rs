//! The tests of `requires`.

mod command;
#[cfg(feature = "long-tests")]
mod long;
mod simplification;
