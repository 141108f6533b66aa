//! The tests of `lint`.

mod axes;
pub mod command;
mod fixes_oracle;
#[cfg(feature = "long-tests")]
mod long;
mod parallel;
mod twins;
mod undefined_oracle;
