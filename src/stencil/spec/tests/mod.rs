//! Tests of the specification language: errors, printing, parsing and the grammar.

mod errors;
mod grammar;
mod round_trip;
