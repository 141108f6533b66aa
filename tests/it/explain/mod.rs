//! The tests of `explain`.

mod rules;
mod stencils;
mod terms;
