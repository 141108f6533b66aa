//! Values, types and expressions over the variables that a program reads, and the code that simplifies and prints the
//! expressions.

mod simplify;
mod text;
mod tree;
mod types;
mod value;

pub(super) use simplify::simplified;
pub(super) use text::expression_text;
pub(super) use tree::{CONCATENATE, base_variable};
pub use tree::{DataExpression, DataOperator, DataSubscript, DataVariable, DataVariableId, InternalRead};
pub(super) use types::{converted, type_of};
pub(super) use value::LetterCase;
pub use value::{DataType, Value, trimmed};
