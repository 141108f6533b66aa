//! The tests of `explain`.

mod rules;
mod terms;
