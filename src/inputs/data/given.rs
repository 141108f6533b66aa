//! The values that a namelist file assigns. The program's conditions are evaluated on these values.

use std::ops::Range;

use super::cursor::DataPosition;
use crate::expression::Value;

/// One occurrence of a declared namelist group in a data file.
#[derive(Clone, PartialEq, Debug)]
pub struct SuppliedGroup {
    /// The group's name, in lower case.
    pub name: String,
    /// The position of the `&` that opens the group.
    pub position: DataPosition,
    /// The valid values, in the order of the file. A repeated value has one entry for each element.
    pub values: Vec<SuppliedValue>,
    /// Whether `values` lists every value that the group assigns. This is false after a fault or a value of unknown
    /// type, and a variable without an entry may then differ from its default.
    pub is_complete: bool,
}

/// The value that a namelist file assigns to a scalar or to one array element.
#[derive(Clone, PartialEq, Debug)]
pub struct SuppliedValue {
    /// The lower-case name of the variable with its components, such as `grid%nx`.
    pub name: String,
    /// The index of the element in array element order, from 0. It is `None` if the bounds are not constant.
    pub element_index: Option<usize>,
    /// The value, or `None` if it sets only a substring, or if `Value` cannot represent its Fortran kind.
    pub value: Option<Value>,
    /// The position of the value's first character.
    pub position: DataPosition,
    /// The range of the value's text, as byte offsets into the file.
    pub range: Range<usize>,
}
