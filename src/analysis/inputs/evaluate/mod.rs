//! Evaluates expressions on known values, in the arithmetic of the compiled program.

mod arithmetic;
mod cells;
mod evaluator;
mod functions;

pub use arithmetic::{Data, as_real, rounded};
pub use cells::{Cell, ReadOrigin, Store};
pub use evaluator::{DataEvaluator, trip_count};
pub use functions::integer_of_kind;
