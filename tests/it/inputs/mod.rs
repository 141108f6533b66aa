//! The tests of `inputs`.

mod changed_data_oracle;
mod command;
mod data_random;
mod failures;
mod large_programs;
mod namelist_oracle;
mod namelists;
mod plan_oracle;
mod reader_oracle;
mod records;
mod runs;
