//! The tests of `explain`.

mod rules;
mod schemes;
mod stencils;
mod terms;
