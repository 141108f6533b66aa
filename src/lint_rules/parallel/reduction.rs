//! Recognises the assignments of a reduction, such as `s = s + x`, `s = max(s, x)` and `if (x > s) s = x`.

use camfort_semantics::names::{ExpressionContext, PartClass, TypeCategory};
use camfort_semantics::values::accesses::{AccessKind, DataAccess};
use camfort_syntax::forms::form;
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, StatementId, StatementKind};

use super::file::ParallelFile;
use super::nest::ConstructNest;

/// Returns the operator if all accesses to a variable are parts of one kind of reduction.
pub(super) fn common_operator<'a>(
    nest: &ConstructNest<'_, '_>,
    mut accesses: impl Iterator<Item = &'a DataAccess>,
) -> Option<&'static str> {
    let operator = reduction_operator(nest, accesses.next()?)?;
    accesses.all(|access| reduction_operator(nest, access) == Some(operator)).then_some(operator)
}

/// Returns the operator if an access is part of an assignment that has the form of a reduction.
fn reduction_operator(nest: &ConstructNest<'_, '_>, access: &DataAccess) -> Option<&'static str> {
    let (file, value) = (nest.file, assigned_value(nest.file, access.statement)?);
    let in_statement = nest.unit.accesses_in(access.statement..=access.statement).iter();
    let mut variable_accesses = in_statement.filter(|candidate| candidate.variable == access.variable);
    let (read, write) = (variable_accesses.next()?, variable_accesses.next()?);
    if write.kind != AccessKind::Write || read.subscripts != write.subscripts {
        return None;
    }
    let is_variable = |operand: &Expression| operand.span == read.span;
    if let StatementKind::If { condition, .. } = &file.tree.statements[access.statement].kind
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
        let name =
            ["max", "min"].into_iter().find(|&name| name == file.tree.names.text(function.parts[0].name.name))?;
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

/// Tests whether an access is part of a reduction with `operator` whose result, apart from rounding, does not depend on
/// the order of the iterations. That is not so if each step truncates a real to an integer, or divides.
pub(super) fn is_exact_reduction(nest: &ConstructNest<'_, '_>, access: &DataAccess, operator: &str) -> bool {
    let (file, id) = (nest.file, access.statement);
    let Some(value) = assigned_value(file, id) else { return false };
    let is_intrinsic_operation = if let ExpressionKind::Reference(function) = &value.kind {
        file.resolved.classify(file.tree, id, function).last() == Some(&PartClass::Intrinsic)
    } else {
        matches!(&value.kind, ExpressionKind::Binary(operations)
            if operations.rest.iter().all(|(binary_operator, _)| reduction_identifier(binary_operator).is_some()))
    };
    let type_ = file.resolved.symbol(access.variable.symbol).type_;
    reduction_operator(nest, access) == Some(operator)
        && is_intrinsic_operation
        && type_.is_some_and(|type_| !type_.is_character() && (!type_.is_integer() || is_integer(file, id, value)))
}

fn assigned_value<'t>(file: &ParallelFile<'t>, id: StatementId) -> Option<&'t Expression> {
    let kind = file.tree.statements[id].kind.executed_statement();
    if let StatementKind::Assignment { value, .. } = kind { Some(value) } else { None }
}

fn reduction_identifier(operator: &BinaryOperator) -> Option<&'static str> {
    match operator {
        BinaryOperator::Add | BinaryOperator::Subtract => Some("+"),
        BinaryOperator::Multiply => Some("*"),
        BinaryOperator::And => Some(".and."),
        BinaryOperator::Or => Some(".or."),
        _ => None,
    }
}

/// Tests whether a numeric expression certainly has type INTEGER.
fn is_integer(file: &ParallelFile<'_>, statement: StatementId, expression: &Expression) -> bool {
    let context = ExpressionContext { tree: file.tree, resolved: file.resolved, statement };
    let type_ = context.type_assuming(expression, &|reference| context.apparent_type(reference));
    type_.is_some_and(|type_| type_.category == TypeCategory::Integer)
}
