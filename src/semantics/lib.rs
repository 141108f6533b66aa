//! The meaning of one Fortran file: its names, control flow, side effects and values.
//!
//! With `camfort-source` and `camfort-syntax`, this crate forms a Fortran front end that other programs can use. It
//! also uses `camfort-math`. It does not use Z3, reads no files, and reports no findings.
//!
//! Read the modules in this order, because each builds on those before it:
//!
//! 1. [`names`] resolves each name to a symbol, and gives the type, kind and rank of each expression.
//! 2. [`flow`] builds the control flow graph of a unit, with its loops and reaching definitions.
//! 3. [`procedures`] computes the side effects of statements and procedures.
//! 4. [`sums`] converts an integer expression to a linear sum, and [`expression`] any expression to a tree that
//!    depends on no file. [`identity`] does that for units and variables, and [`code`] prints both.
//! 5. [`values`] translates expressions to symbolic terms, and lists the accesses to each variable.
//!
//! The example `array_reads` goes from the bytes of a file to its array reads:
//! `cargo run -p camfort-semantics --example array_reads -- FILE`.
//!
//! # Design
//!
//! - *Data flow uses static single assignment (SSA) form.* Each use refers to one definition or one join (phi node).
//!   The work therefore grows with the number of joins, and not with the product of definitions and uses. The loop
//!   headers on the path from a use to its definition show whether a value comes from the current or the previous
//!   iteration. The offsets of array reads in a value from the previous iteration are shifted accordingly. A jump into
//!   a loop, which the standard forbids, is treated like entry through the header.
//! - *Each analysis builds its own flow graph.* The variables that a call defines depend on what the analysis knows
//!   about procedures. Each analysis therefore builds the flow graph of a unit with its own model of side effects, and
//!   drops the graph afterwards.
//! - *Procedure summaries are plain data*, without spans or trees. A file may be parsed again when another file needs
//!   its summaries. A summary depends only on how many files the call chain has already crossed, and not on which file
//!   requested it first.
//! - *A procedure's summary does not depend on the order of queries* (`procedures::Summaries`). Call chains may have
//!   any length, and recursive procedures get a conservative summary.

#![warn(missing_docs)]

pub mod code;
pub mod expression;
pub mod flow;
pub mod identity;
pub mod names;
pub mod procedures;
pub mod sums;
pub mod values;
