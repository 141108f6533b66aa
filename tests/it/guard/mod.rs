//! The tests of `guard`.

mod account;
mod affected_files;
mod baseline;
mod changed_lines;
mod changes;
mod command;
mod cuda;
mod dimensions_oracle;
mod fix;
mod fix_keeps_check;
mod interpreter_oracle;
mod layout_oracle;
#[cfg(feature = "long-tests")]
mod long;
mod moves;
mod mutants_oracle;
mod normal_form_oracle;
mod relayout_oracle;
mod repaired_lines;
mod same_results;
mod same_results_oracle;
mod spelling;
mod stencil_gate;
mod stencil_runs;
