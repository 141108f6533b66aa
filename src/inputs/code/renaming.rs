//! Maps the variables of a procedure to those of the inlined program.

use super::graph::InputItem;
use crate::expression::{DataExpression, DataType, DataVariable, DataVariableId};

/// Returns whether two declarations agree in type and rank, and put each array element at the same position in array
/// element order.
pub(crate) fn has_same_layout(left: &DataVariable, right: &DataVariable) -> bool {
    let are_bounds_compatible = |left_bound: Option<i64>, right_bound: Option<i64>| {
        left_bound == right_bound || left_bound.is_none() || right_bound.is_none()
    };
    let types = match (left.data_type, right.data_type) {
        (Some(DataType::Character(None)), Some(DataType::Character(_)))
        | (Some(DataType::Character(_)), Some(DataType::Character(None))) => true,
        (left_type, right_type) => left_type == right_type,
    };
    types
        && left.bounds.len() == right.bounds.len()
        && left.bounds.iter().zip(&right.bounds).all(|(left_bounds, right_bounds)| left_bounds[0] == right_bounds[0])
        && (left.bounds.len() < 2
            || left
                .bounds
                .iter()
                .zip(&right.bounds)
                .all(|(left_bounds, right_bounds)| are_bounds_compatible(left_bounds[1], right_bounds[1])))
}

/// Rewrites an expression of a procedure in terms of the variables of the inlined program.
pub(crate) fn renamed(expression: &DataExpression, mapped: &[DataVariableId]) -> DataExpression {
    renamed_by(expression, &|variable| mapped.get(variable.index()).copied().unwrap_or(variable))
}

/// Renames the variables of an expression.
pub(crate) fn renamed_by(
    expression: &DataExpression,
    variable: &dyn Fn(DataVariableId) -> DataVariableId,
) -> DataExpression {
    let rename_all = |parts: &[DataExpression]| parts.iter().map(|part| renamed_by(part, variable)).collect();
    expression.replaced(&|part| match part {
        DataExpression::Variable(original) => Some(DataExpression::Variable(variable(*original))),
        DataExpression::Element(array, parts) => Some(DataExpression::Element(variable(*array), rename_all(parts))),
        DataExpression::Section(array, subscripts) => {
            let subscripts =
                subscripts.iter().map(|subscript| subscript.replaced(&|part| Some(renamed_by(part, variable))));
            Some(DataExpression::Section(variable(*array), subscripts.collect()))
        }
        _ => None,
    })
}

pub(crate) fn renamed_item(item: &InputItem, mapped: &[DataVariableId]) -> InputItem {
    match item {
        InputItem::Reference(reference, data_type) => InputItem::Reference(renamed(reference, mapped), *data_type),
        InputItem::Loop { variable, lower, upper, step, items } => InputItem::Loop {
            variable: mapped.get(variable.index()).copied().unwrap_or(*variable),
            lower: renamed(lower, mapped),
            upper: renamed(upper, mapped),
            step: renamed(step, mapped),
            items: items.iter().map(|item| renamed_item(item, mapped)).collect(),
        },
        InputItem::Unknown(text) => InputItem::Unknown(text.clone()),
    }
}
