//! The values that a namelist file gives, on which the program's conditions can be evaluated.

use std::ops::Range;

use super::cursor::DataPosition;
use crate::analysis::inputs::expression::Value;

/// One occurrence of a known group in a file.
#[derive(Clone, PartialEq, Debug)]
pub struct GivenGroup {
    /// The name, in lower case.
    pub name: String,
    /// The position of its `&`.
    pub place: DataPosition,
    /// The valid values, in the order of the file. A repeated value has one entry for each element.
    pub values: Vec<GivenValue>,
    /// Whether these are all its values. After a fault, or a value of unknown type, a variable without an entry need
    /// not have its default.
    pub is_complete: bool,
}

/// The value for a scalar or for one element of an array.
#[derive(Clone, PartialEq, Debug)]
pub struct GivenValue {
    /// The lower-case name of the variable with its components, such as `grid%nx`.
    pub name: String,
    /// The index of the element in array element order, from 0. It is absent if the bounds are not constant.
    pub number: Option<usize>,
    /// The first and last character that are set, from 1, if the name has a substring range.
    pub substring: Option<(usize, usize)>,
    /// The value; it is absent for a kind that is not represented.
    pub value: Option<Value>,
    /// The position of its first character.
    pub place: DataPosition,
    /// Its text, as byte offsets into the file.
    pub range: Range<usize>,
}
