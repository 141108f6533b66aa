//! The meaning of one Fortran file: its names, control flow, side effects and values.
//!
//! With `camfort-source` and `camfort-syntax`, this crate forms a Fortran front end that other programs can use. It also
//! uses `camfort-math`. It does not use Z3, reads no files, and reports no findings.
//!
//! Read the modules in this order, because each builds on those before it:
//!
//! 1. [`names`] resolves each name to a symbol, with its type and shape.
//! 2. [`flow`] builds the control flow graph of a unit, with its loops and reaching definitions.
//! 3. [`procedures`] computes the side effects of statements and procedures.
//! 4. [`values`] evaluates subscripts, bounds and conditions, and lists the accesses to each variable.
//!
//! The example `array_reads` goes from the bytes of a file to its array reads:
//! `cargo run -p camfort-semantics --example array_reads -- FILE`.

pub mod flow;
pub mod names;
pub mod procedures;
pub mod values;
