//! Building blocks for the JSON Schemas that describe the input of a Fortran program or procedure.

use serde_json::Value;

/// The number of leading elements of a list that can have a condition of their own. The schema of one element must list
/// all earlier elements.
const MAX_PREFIX_ITEMS: usize = 256;

/// Returns the list for `prefixItems` that applies a schema only to the element at a position, counted from 0. Returns
/// `None` if the list would be too long.
pub fn prefix_items(position: usize, schema: Value) -> Option<Vec<Value>> {
    if position >= MAX_PREFIX_ITEMS {
        return None;
    }
    let mut items = vec![Value::Bool(true); position];
    items.push(schema);
    Some(items)
}

/// Returns whether single precision holds a number exactly. If not, a schema cannot compare a single-precision variable
/// with the number: the variable rounds the input `0.1` to a value that differs from `0.1d0`.
pub fn fits_single_precision(number: f64) -> bool {
    f64::from(number as f32) == number
}
