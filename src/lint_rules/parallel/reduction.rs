//! Decides whether the accesses to a variable form a reduction.

use camfort_semantics::names::{ExpressionContext, PartClass, TypeCategory};
use camfort_semantics::values::accesses::{AccessKind, DataAccess};
use camfort_syntax::reductions;
use camfort_syntax::{Expression, ExpressionKind, StatementId, StatementKind};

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
    let in_statement = nest.unit.accesses_in(access.statement..=access.statement).iter();
    let mut variable_accesses = in_statement.filter(|candidate| candidate.variable == access.variable);
    let (read, write) = (variable_accesses.next()?, variable_accesses.next()?);
    if write.kind != AccessKind::Write || read.subscripts != write.subscripts {
        return None;
    }
    reductions::reduction_operator(nest.file.tree, access.statement, |operand| operand.span == read.span)
}

/// Tests whether an access is part of a reduction with `operator` whose result, apart from rounding, does not depend on
/// the order of the iterations. That is not so if each step truncates a real to an integer, or divides.
pub(super) fn is_exact_reduction(nest: &ConstructNest<'_, '_>, access: &DataAccess, operator: &str) -> bool {
    let (file, id) = (nest.file, access.statement);
    let Some(value) = assigned_value(file, id) else { return false };
    let is_intrinsic_operation = if let ExpressionKind::Reference(function) = &value.kind {
        file.resolved.classify(file.tree, id, function).last() == Some(&PartClass::Intrinsic)
    } else {
        matches!(&value.kind, ExpressionKind::Binary(_)) && reductions::has_only_reduction_operators(value)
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

/// Tests whether a numeric expression certainly has type INTEGER.
fn is_integer(file: &ParallelFile<'_>, statement: StatementId, expression: &Expression) -> bool {
    let context = ExpressionContext { tree: file.tree, resolved: file.resolved, statement };
    let type_ = context.type_assuming(expression, &|reference| context.apparent_type(reference));
    type_.is_some_and(|type_| type_.category == TypeCategory::Integer)
}
