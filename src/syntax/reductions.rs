//! Recognises the assignments of a reduction, such as `s = s + x`, `s = max(s, x)` and `if (x > s) s = x`.

use crate::forms::form;
use crate::{BinaryOperator, Expression, ExpressionKind, StatementId, StatementKind, Tree};

/// Returns the operator of a statement that has the form of a reduction, as a REDUCTION clause spells it. `is_variable`
/// accepts the one operand that reads the assigned variable.
pub fn reduction_operator(
    tree: &Tree,
    id: StatementId,
    is_variable: impl Fn(&Expression) -> bool + Copy,
) -> Option<&'static str> {
    let kind = &tree.statements[id].kind;
    let StatementKind::Assignment { value, .. } = kind.executed_statement() else { return None };
    if let StatementKind::If { condition, .. } = kind
        && let ExpressionKind::Binary(comparison) = &condition.kind
        && let [(operator, second)] = &comparison.rest[..]
        && comparison.operands().any(is_variable)
        && comparison.operands().any(|operand| form(operand) == form(value))
    {
        let is_less = matches!(operator, BinaryOperator::Less | BinaryOperator::LessEqual);
        let is_greater = matches!(operator, BinaryOperator::Greater | BinaryOperator::GreaterEqual);
        return (is_less || is_greater).then_some(if is_less == is_variable(second) { "min" } else { "max" });
    }
    if let ExpressionKind::Reference(function) = &value.kind {
        let mut names = ["iand", "ior", "max", "min"].into_iter();
        let name = names.find(|&name| name == tree.names.text(function.parts[0].name.name))?;
        return function.arguments().filter_map(|argument| argument.expression()).any(is_variable).then_some(name);
    }
    let ExpressionKind::Binary(operations) = &value.kind else { return None };
    match operations.rest.iter().find(|(_, operand)| is_variable(operand)) {
        Some((BinaryOperator::Subtract, _)) => None,
        Some((operator, _)) => reduction_identifier(operator),
        None if is_variable(&operations.first) => reduction_identifier(&operations.rest.first()?.0),
        None => None,
    }
}

/// Returns the spelling in a REDUCTION clause of the reduction that an operator makes.
pub fn reduction_identifier(operator: &BinaryOperator) -> Option<&'static str> {
    match operator {
        BinaryOperator::Add | BinaryOperator::Subtract => Some("+"),
        BinaryOperator::Multiply => Some("*"),
        BinaryOperator::And => Some(".and."),
        BinaryOperator::Or => Some(".or."),
        _ => None,
    }
}

/// Returns whether each operator at the top of a reduction's value makes a reduction. The division in `s*x/y` does not.
pub fn has_only_reduction_operators(value: &Expression) -> bool {
    let ExpressionKind::Binary(operations) = &value.kind else { return true };
    operations.rest.iter().all(|(operator, _)| reduction_identifier(operator).is_some())
}
