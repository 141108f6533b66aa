//! The tests of `guard`.

mod affected_files;
mod baseline;
mod changed_lines;
mod changes;
mod command;
mod cuda;
mod fix;
#[cfg(feature = "long-tests")]
mod long;
mod moves;
mod same_results;
mod spelling;
mod stencil_gate;
