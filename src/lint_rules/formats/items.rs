//! The number of elements in an item of an input or output list, or in a message.

use camfort_semantics::names::{Bounds, ExpressionContext, SymbolKind};
use camfort_syntax::forms::unparenthesised;
use camfort_syntax::intrinsics::ResultShape;
use camfort_syntax::{ArgumentValue, BinaryOperator, Expression, ExpressionKind, ImpliedDo, Reference, UnaryOperator};

/// Returns the number of elements of an expression, if it is constant.
#[expect(clippy::wildcard_enum_match_arm, reason = "the size of any other item is unknown")]
pub(super) fn size(context: ExpressionContext<'_>, item: &Expression) -> Option<i64> {
    match &unparenthesised(item).kind {
        ExpressionKind::Literal(_) | ExpressionKind::Complex(_) => Some(1),
        ExpressionKind::Unary(UnaryOperator::Plus | UnaryOperator::Minus | UnaryOperator::Not, operand) => {
            size(context, operand)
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
        _ => None,
    }
}

/// Returns the number of iterations of an implied DO with constant bounds and no step.
pub(super) fn trip_count(context: ExpressionContext<'_>, implied_do: &ImpliedDo) -> Option<i64> {
    if implied_do.step.is_some() {
        return None;
    }
    extent(context.integer_constant(&implied_do.lower), context.integer_constant(&implied_do.upper))
}

/// Returns the size of the first operand that may be an array. The other operands conform with it.
fn elemental_size<'e>(context: ExpressionContext<'_>, operands: impl Iterator<Item = &'e Expression>) -> Option<i64> {
    operands.map(|operand| size(context, operand)).find(|&size| size != Some(1)).unwrap_or(Some(1))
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
                None => extent(lower, upper)?,
                Some(ArgumentValue::Expression(subscript)) => size(context, subscript)?,
                Some(ArgumentValue::Section(section)) if section.stride.is_none() => {
                    extent(bound(section.lower.as_deref(), lower), bound(section.upper.as_deref(), upper))?
                }
                Some(_) => return None,
            };
            count = count.checked_mul(selected_count)?;
        }
    }
    Some(count)
}

fn extent(lower: Option<i64>, upper: Option<i64>) -> Option<i64> {
    Some(upper?.checked_sub(lower?)?.checked_add(1)?.max(0))
}
