//! The reading plan of a program as plain data, and the code that slices and prints it.

mod slice;
mod steps;
mod text;

pub use slice::slice;
pub use steps::*;
pub use text::{is_known, place, plan_text, reads_nothing};
