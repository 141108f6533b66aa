//! The long tests of `shapes`: random programs and mutants.

mod mutants;
mod run_time_checks_oracle;
