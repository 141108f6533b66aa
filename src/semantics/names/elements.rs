//! The number of elements in an expression, where its declarations make that a constant.

use camfort_syntax::forms::unparenthesised;
use camfort_syntax::intrinsics::ResultShape;
use camfort_syntax::{ArgumentValue, BinaryOperator, Expression, ExpressionKind, ImpliedDo, Reference, UnaryOperator};

use super::{Bounds, ExpressionContext, SymbolKind};

/// Returns the number of elements of an expression, if it is constant.
#[expect(clippy::wildcard_enum_match_arm, reason = "the size of any other item is unknown")]
pub fn element_count(context: ExpressionContext<'_>, item: &Expression) -> Option<i64> {
    match &unparenthesised(item).kind {
        ExpressionKind::Literal(_) | ExpressionKind::Complex(_) => Some(1),
        ExpressionKind::Unary(UnaryOperator::Plus | UnaryOperator::Minus | UnaryOperator::Not, operand) => {
            element_count(context, operand)
        }
        ExpressionKind::Binary(operations) if !matches!(operations.rest[0].0, BinaryOperator::Defined(_)) => {
            elemental_size(context, operations.operands())
        }
        ExpressionKind::Reference(reference) => match context.intrinsic(reference) {
            Some((function, list)) if function.shape == ResultShape::Elemental => {
                elemental_size(context, list.items.iter().filter_map(|argument| argument.expression()))
            }
            Some(_) => context.is_scalar(item).then_some(1),
            None => designator_size(context, reference),
        },
        ExpressionKind::ArrayConstructor { values, .. } => total_count(context, values),
        ExpressionKind::ImpliedDo(implied_do) => {
            total_count(context, &implied_do.items)?.checked_mul(trip_count(context, implied_do)?)
        }
        _ => None,
    }
}

fn total_count(context: ExpressionContext<'_>, values: &[Expression]) -> Option<i64> {
    values.iter().try_fold(0_i64, |total, value| total.checked_add(element_count(context, value)?))
}

/// Returns the number of iterations of an implied DO with constant bounds and no step.
pub fn trip_count(context: ExpressionContext<'_>, implied_do: &ImpliedDo) -> Option<i64> {
    if implied_do.step.is_some() {
        return None;
    }
    let [lower, upper] = [&implied_do.lower, &implied_do.upper].map(|bound| context.integer_constant(bound));
    Bounds { lower, upper }.extent()
}

/// Returns the size of the first operand that may be an array. The other operands conform with it.
fn elemental_size<'e>(context: ExpressionContext<'_>, operands: impl Iterator<Item = &'e Expression>) -> Option<i64> {
    operands.map(|operand| element_count(context, operand)).find(|&size| size != Some(1)).unwrap_or(Some(1))
}

fn designator_size(context: ExpressionContext<'_>, reference: &Reference) -> Option<i64> {
    let ExpressionContext { tree, resolved, statement } = context;
    let symbol = resolved.symbol(resolved.symbol_at(statement, reference.parts[0].name.name)?);
    let mut count = matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Parameter(_)).then_some(1_i64)?;
    let bound = |explicit_bound: Option<&Expression>, declared_bound| {
        explicit_bound.map_or(declared_bound, |bound| context.integer_constant(bound))
    };
    for (part, shape) in reference.parts.iter().zip(resolved.part_shapes(tree, statement, reference)) {
        if shape.is_none() && part.lists.iter().all(|list| list.is_range()) {
            continue;
        }
        for dimension in 0..usize::from(shape?.rank) {
            let Bounds { lower, upper } = shape?.bounds.get(dimension).copied().unwrap_or_default();
            let selected_count = match part.lists.first().and_then(|list| Some(&list.items.get(dimension)?.value)) {
                None => Bounds { lower, upper }.extent()?,
                Some(ArgumentValue::Expression(subscript)) => element_count(context, subscript)?,
                Some(ArgumentValue::Section(section)) if section.stride.is_none() => {
                    let lower = bound(section.lower.as_deref(), lower);
                    Bounds { lower, upper: bound(section.upper.as_deref(), upper) }.extent()?
                }
                Some(_) => return None,
            };
            count = count.checked_mul(selected_count)?;
        }
    }
    Some(count)
}
