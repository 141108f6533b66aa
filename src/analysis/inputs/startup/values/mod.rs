//! Symbolic values: a graph of operations on constants, namelist variables and unknown values.

mod builder;
mod graph;
mod operations;

pub use builder::ValueBuilder;
pub use graph::{SymbolicValue, ValueGraph, ValueOperation};
pub use operations::{MAX_ELEMENTS, apply, truth};
