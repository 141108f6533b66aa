//! The tests of `shapes`.

mod command;
#[cfg(feature = "long-tests")]
mod long;
