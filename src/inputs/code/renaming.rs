//! Maps the variables of a procedure to those of the inlined program.

use super::graph::InputItem;
use crate::expression::{DataExpression, DataType, DataVariable, DataVariableId};

/// Returns whether two declarations agree in type and rank, and put each array element at the same position in array
/// element order.
pub(crate) fn is_alike(one: &DataVariable, other: &DataVariable) -> bool {
    let is_bound_alike = |one: Option<i64>, other: Option<i64>| one == other || one.is_none() || other.is_none();
    let types = match (one.data_type, other.data_type) {
        (Some(DataType::Character(None)), Some(DataType::Character(_)))
        | (Some(DataType::Character(_)), Some(DataType::Character(None))) => true,
        (one, other) => one == other,
    };
    types
        && one.bounds.len() == other.bounds.len()
        && one.bounds.iter().zip(&other.bounds).all(|(one, other)| one[0] == other[0])
        && (one.bounds.len() < 2
            || one.bounds.iter().zip(&other.bounds).all(|(one, other)| is_bound_alike(one[1], other[1])))
}

/// Rewrites an expression of a procedure in terms of the variables of the inlined program.
pub(crate) fn renamed(expression: &DataExpression, mapped: &[DataVariableId]) -> DataExpression {
    renamed_by(expression, &|it| mapped.get(it.index()).copied().unwrap_or(it))
}

/// Renames the variables of an expression.
pub(crate) fn renamed_by(
    expression: &DataExpression,
    variable: &dyn Fn(DataVariableId) -> DataVariableId,
) -> DataExpression {
    let each = |parts: &[DataExpression]| parts.iter().map(|part| renamed_by(part, variable)).collect();
    expression.replaced(&|part| match part {
        DataExpression::Variable(it) => Some(DataExpression::Variable(variable(*it))),
        DataExpression::Element(it, parts) => Some(DataExpression::Element(variable(*it), each(parts))),
        DataExpression::Section(it, subscripts) => {
            let subscripts = subscripts.iter().map(|it| it.replaced(&|part| Some(renamed_by(part, variable))));
            Some(DataExpression::Section(variable(*it), subscripts.collect()))
        }
        _ => None,
    })
}

pub(crate) fn renamed_item(item: &InputItem, mapped: &[DataVariableId]) -> InputItem {
    match item {
        InputItem::Reference(place, of) => InputItem::Reference(renamed(place, mapped), *of),
        InputItem::Loop { variable, lower, upper, step, items } => InputItem::Loop {
            variable: mapped.get(variable.index()).copied().unwrap_or(*variable),
            lower: renamed(lower, mapped),
            upper: renamed(upper, mapped),
            step: renamed(step, mapped),
            items: items.iter().map(|item| renamed_item(item, mapped)).collect(),
        },
        InputItem::Unknown(written) => InputItem::Unknown(written.clone()),
    }
}
