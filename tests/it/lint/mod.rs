//! The tests of `lint`.

mod axes;
pub mod command;
#[cfg(feature = "long-tests")]
mod long;
mod parallel;
mod twins;
