//! The tests of `explain`.

mod terms;
