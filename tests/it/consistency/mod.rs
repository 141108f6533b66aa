//! The commands must treat equivalent forms of Fortran alike.

mod call_forms;
mod offsets_oracle;
mod program_units;
