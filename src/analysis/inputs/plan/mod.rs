//! The reading plan of a program as plain data, its slice and its text.

mod slice;
mod steps;
mod text;

pub use slice::slice;
pub use steps::*;
pub use text::{is_known, place, plan_text, reads_nothing};
