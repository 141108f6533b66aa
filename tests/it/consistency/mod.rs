//! The commands must treat equivalent forms of Fortran alike.

mod call_forms;
mod program_units;
