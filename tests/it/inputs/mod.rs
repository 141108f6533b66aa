//! The tests of `inputs`.

mod command;
mod large_programs;
#[cfg(feature = "long-tests")]
mod long;
mod namelists;
