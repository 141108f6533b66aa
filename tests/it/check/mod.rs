//! The tests of `check`.

mod command;
mod daily_loop;
pub mod example_programs;
mod formulas;
mod hints;
mod limited;
#[cfg(feature = "long-tests")]
mod long;
mod operators;
mod paper_experiment;
mod replacements;
mod rounding;
mod schemes;
mod step_limits;
mod unproved;
