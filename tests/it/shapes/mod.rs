//! The tests of `shapes`.

mod command;
mod example_programs;
mod footprints;
#[cfg(feature = "long-tests")]
mod long;
mod run_time_checks_oracle;
