//! The two symbolic engines on which analyses are built. They decide conditions and report nothing themselves.
//!
//! - [`forward`] executes a unit symbolically and checks the obligations of each statement, such as subscript bounds.
//! - [`backward`] computes the weakest precondition under which a procedure reaches a failure.

pub mod backward;
pub mod forward;
