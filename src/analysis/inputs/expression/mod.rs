//! Values, types and expressions over the variables that a program reads, and the code that simplifies and prints the
//! expressions.

mod simplify;
mod text;
mod tree;
mod types;
mod value;

pub use simplify::simplified;
pub use text::text;
pub use tree::{CONCATENATE, DataExpression, DataOperator, DataSubscript, DataVariable, DataVariableId, InternalRead};
pub use types::{converted, type_of};
pub use value::{DataType, Value, trimmed};
