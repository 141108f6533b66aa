//! Arithmetic on scalar and array values, with the same results as the compiled program.

use camfort_syntax::intrinsics::{ArithmeticOperation, compare_strings, integer_power, integer_to_real, round_to_kind};
use serde::{Deserialize, Serialize};

use crate::expression::{DataOperator, Value};

/// A scalar or array value. The elements of an array are in array element order.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) enum Data {
    /// A scalar, if it is known.
    Scalar(Option<Value>),
    /// The elements of an array.
    Array(Vec<Option<Value>>),
}

/// Returns the elements of an array, or a scalar as one element.
pub(crate) fn elements(data: &Data) -> &[Option<Value>] {
    match data {
        Data::Scalar(value) => std::slice::from_ref(value),
        Data::Array(elements) => elements,
    }
}

/// Applies a function to a scalar, or to each element of an array.
pub(crate) fn map_elements(data: Data, function: &impl Fn(&Value) -> Option<Value>) -> Data {
    match data {
        Data::Scalar(value) => Data::Scalar(value.as_ref().and_then(function)),
        Data::Array(values) => Data::Array(values.iter().map(|value| value.as_ref().and_then(function)).collect()),
    }
}

/// Applies a binary function to two values, element by element for arrays.
pub(crate) fn zip_elements(left: Data, right: Data, function: &impl Fn(&Value, &Value) -> Option<Value>) -> Data {
    let apply = |left: &Option<Value>, right: &Option<Value>| function(left.as_ref()?, right.as_ref()?);
    match (left, right) {
        (Data::Scalar(left), Data::Scalar(right)) => Data::Scalar(apply(&left, &right)),
        (Data::Array(left), Data::Scalar(right)) => Data::Array(left.iter().map(|left| apply(left, &right)).collect()),
        (Data::Scalar(left), Data::Array(right)) => {
            Data::Array(right.iter().map(|right| apply(&left, right)).collect())
        }
        (Data::Array(left), Data::Array(right)) if left.len() == right.len() => {
            Data::Array(left.iter().zip(&right).map(|(left, right)| apply(left, right)).collect())
        }
        (Data::Array(_), Data::Array(_)) => Data::Scalar(None),
    }
}

/// Returns the conjunction of possibly unknown operands if `deciding_value` is false, and their disjunction if it is
/// true. The operands after a deciding one are not evaluated.
pub(crate) fn connective(operands: impl IntoIterator<Item = Option<bool>>, deciding_value: bool) -> Option<bool> {
    let mut result = Some(!deciding_value);
    for operand in operands {
        match operand {
            Some(value) if value == deciding_value => return Some(deciding_value),
            None => result = None,
            Some(_) => {}
        }
    }
    result
}

/// Returns the Fortran kind of the result of a binary operation that has a real operand.
fn real_kind(left: &Value, right: &Value) -> u8 {
    let kind = |value: &Value| match value {
        Value::Real(_, kind) | Value::Complex(_, _, kind) => *kind,
        Value::Integer(_) | Value::Logical(_) | Value::Character(_) => 0,
    };
    kind(left).max(kind(right))
}

/// Converts a number to a real of the given kind.
pub(super) fn as_real(value: &Value, kind: u8) -> Option<f64> {
    match *value {
        Value::Integer(value) => Some(integer_to_real(value, kind)),
        Value::Real(value, _) => Some(value),
        Value::Complex(..) | Value::Logical(_) | Value::Character(_) => None,
    }
}

/// Rounds a real result to the precision of the given kind.
pub(super) fn rounded(value: f64, kind: u8) -> Value {
    Value::Real(round_to_kind(value, kind), kind)
}

pub(crate) fn logical_not(value: &Value) -> Option<Value> {
    Some(Value::Logical(!value.as_logical()?))
}

pub(crate) fn negate(value: &Value) -> Option<Value> {
    Some(match value {
        Value::Integer(value) => Value::Integer(-value),
        Value::Real(value, kind) => Value::Real(-value, *kind),
        Value::Complex(real, imaginary, kind) => Value::Complex(-real, -imaginary, *kind),
        Value::Logical(_) | Value::Character(_) => return None,
    })
}

/// Applies an operator to two values. Returns `None` if the result is not known exactly.
pub(crate) fn apply_operator(operator: DataOperator, left: &Value, right: &Value) -> Option<Value> {
    let operation = ArithmeticOperation::from_operator(operator.syntax());
    if let (Some(operation), &Value::Integer(left), &Value::Integer(right)) = (operation, left, right) {
        // A result outside the default integer range is unknown, because the operands' kind is unknown.
        let value = i32::try_from(operation.apply(left.try_into().ok()?, right.try_into().ok()?)?).ok()?;
        return Some(Value::Integer(value.into()));
    }
    // These powers are one operation, which is rounded once.
    if let (DataOperator::Power, &Value::Real(base, kind), &Value::Integer(exponent @ (-1 | 2))) =
        (operator, left, right)
    {
        return Some(Value::Real(integer_power(base, exponent as i64, kind), kind));
    }
    if matches!(left, Value::Complex(..)) || matches!(right, Value::Complex(..)) {
        return complex_operation(operator, left, right);
    }
    let kind = real_kind(left, right);
    let reals = as_real(left, kind).zip(as_real(right, kind));
    // Other powers of reals are not exact.
    if let Some(operation) = operation.filter(|&operation| operation != ArithmeticOperation::Power) {
        return reals.map(|(left, right)| Value::Real(operation.apply_to_reals(left, right, kind), kind));
    }
    let order = match (left, right) {
        (Value::Character(left), Value::Character(right)) => Some(compare_strings(left, right)),
        (Value::Logical(left), Value::Logical(right)) => {
            return match operator {
                DataOperator::Equivalent | DataOperator::Equal => Some(Value::Logical(left == right)),
                DataOperator::NotEquivalent | DataOperator::NotEqual => Some(Value::Logical(left != right)),
                _ => None,
            };
        }
        (Value::Integer(left), Value::Integer(right)) => Some(left.cmp(right)),
        _ => reals.map(|(left, right)| left.partial_cmp(&right))?,
    };
    operator.syntax().is_relational().then(|| Value::Logical(operator.syntax().holds(order)))
}

fn complex_operation(operator: DataOperator, left: &Value, right: &Value) -> Option<Value> {
    let parts = |value: &Value| match *value {
        Value::Complex(real, imaginary, _) => Some((real, imaginary)),
        _ => Some((as_real(value, real_kind(left, right))?, 0.0)),
    };
    let is_equal = parts(left)? == parts(right)?;
    match operator {
        DataOperator::Equal => Some(Value::Logical(is_equal)),
        DataOperator::NotEqual => Some(Value::Logical(!is_equal)),
        _ => None,
    }
}
