//! The tests of `guard`.

mod account;
mod affected_files;
mod baseline;
mod changed_lines;
mod changes;
mod clean_ups_oracle;
mod command;
mod cuda;
mod dimensions_oracle;
mod fix;
mod fix_keeps_check;
mod gate;
mod gate_limits;
mod interpreter_oracle;
mod layout_oracle;
#[cfg(feature = "long-tests")]
mod long;
mod moves;
mod mutants_oracle;
mod overview;
mod questions;
mod relayout_oracle;
mod repaired_lines;
mod rewrites;
mod same_results;
mod same_results_oracle;
mod spelling;
mod unread_changes;
