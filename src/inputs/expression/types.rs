//! The types of expressions, and the conversion of values on assignment.

use std::borrow::Borrow;

use camfort_syntax::intrinsics::{self, ResultType, wrap_to_kind};

use super::tree::{DataExpression, DataVariable};
use super::value::{DataType, LetterCase, Value};

/// Returns the type of an expression, if it is known.
pub(crate) fn type_of(expression: &DataExpression, variables: &[impl Borrow<DataVariable>]) -> Option<DataType> {
    match expression {
        DataExpression::Constant(value) => Some(match value {
            Value::Integer(_) => DataType::Integer(4),
            Value::Real(_, kind) => DataType::Real(*kind),
            Value::Complex(_, _, kind) => DataType::Complex(*kind),
            Value::Logical(_) => DataType::Logical(4),
            Value::Character(text) => DataType::Character(u32::try_from(text.len()).ok()),
        }),
        DataExpression::Variable(variable)
        | DataExpression::Element(variable, _)
        | DataExpression::Section(variable, _) => variables.get(variable.index())?.borrow().data_type,
        DataExpression::Not(_) | DataExpression::And(_) | DataExpression::Or(_) | DataExpression::All { .. } => {
            Some(DataType::Logical(4))
        }
        DataExpression::Negate(operand) => type_of(operand, variables),
        DataExpression::Binary(operator, ..) if !operator.syntax().is_numeric() => Some(DataType::Logical(4)),
        DataExpression::Binary(_, left, right) => match (type_of(left, variables)?, type_of(right, variables)?) {
            (DataType::Integer(left), DataType::Integer(right)) => Some(DataType::Integer(left.max(right))),
            (DataType::Real(left), DataType::Real(right)) => Some(DataType::Real(left.max(right))),
            (real @ DataType::Real(_), DataType::Integer(_)) | (DataType::Integer(_), real @ DataType::Real(_)) => {
                Some(real)
            }
            _ => None,
        },
        DataExpression::Array(elements) => type_of(elements.first()?, variables),
        DataExpression::Call(name, arguments) if LetterCase::from_function_name(name).is_some() => {
            type_of(arguments.first()?, variables)
        }
        DataExpression::Call(name, arguments) => {
            let function = intrinsics::function(name)?;
            let kind = match function.position("kind").and_then(|position| arguments.get(position)) {
                Some(DataExpression::Constant(Value::Integer(kind))) => Some(u8::try_from(*kind).ok()?),
                Some(_) => return None,
                None => None,
            };
            match function.result {
                ResultType::OfArgument => type_of(arguments.first()?, variables),
                ResultType::Integer => Some(DataType::Integer(kind.unwrap_or(4))),
                // Without KIND, REAL of a complex number has the kind of its argument.
                ResultType::Real => kind.map(DataType::Real),
                ResultType::Double => Some(DataType::Real(8)),
                ResultType::Logical => Some(DataType::Logical(kind.unwrap_or(4))),
                ResultType::Character | ResultType::Other => None,
            }
        }
        DataExpression::FromText(read) if read.is_status => Some(DataType::Integer(4)),
        DataExpression::FromText(read) => Some(read.items.last()?.1),
        DataExpression::Substring(..) | DataExpression::Unknown => None,
    }
}

/// Converts a value to the type of the variable to which it is assigned. The result may be unknown.
pub(crate) fn converted(
    value: &DataExpression,
    target_type: Option<DataType>,
    variables: &[DataVariable],
) -> DataExpression {
    let Some(source_type) = type_of(value, variables) else { return DataExpression::Unknown };
    match (target_type, source_type) {
        (Some(DataType::Integer(kind)), DataType::Integer(source_kind)) if source_kind <= kind => value.clone(),
        (Some(DataType::Logical(_)), DataType::Logical(_)) => value.clone(),
        (Some(DataType::Integer(kind)), DataType::Integer(_)) if fits_kind(kind, value) => value.clone(),
        (Some(DataType::Integer(4)), DataType::Real(_)) => DataExpression::Call("int".to_owned(), vec![value.clone()]),
        (Some(DataType::Integer(kind)), DataType::Integer(_) | DataType::Real(_)) => {
            DataExpression::Call("int".to_owned(), vec![value.clone(), DataExpression::integer(kind.into())])
        }
        (Some(DataType::Real(kind)), DataType::Real(source_kind)) if kind == source_kind => value.clone(),
        (Some(DataType::Real(kind)), DataType::Integer(_) | DataType::Real(_)) => {
            DataExpression::Call("real".to_owned(), vec![value.clone(), DataExpression::integer(kind.into())])
        }
        (Some(DataType::Complex(kind)), DataType::Complex(source_kind)) if kind == source_kind => value.clone(),
        (Some(DataType::Character(Some(length))), DataType::Character(Some(source_length)))
            if source_length <= length =>
        {
            value.clone()
        }
        _ => DataExpression::Unknown,
    }
}

/// Returns whether an expression is a constant that fits into an integer of the given kind.
fn fits_kind(kind: u8, value: &DataExpression) -> bool {
    let DataExpression::Constant(Value::Integer(value)) = value else { return false };
    wrap_to_kind(*value, kind) == *value
}
