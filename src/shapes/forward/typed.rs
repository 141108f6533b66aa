//! Distinguishes integers, which are modelled, from other data, which is opaque and assumed to be unrelated to sizes.

use camfort_semantics::names::{ExpressionType, TypeCategory};
use camfort_syntax::forms::unparenthesised;
use camfort_syntax::{Argument, BinaryOperator, Expression, ExpressionKind, LiteralKind, Reference, UnaryOperator};

use super::point::Point;

impl Point<'_, '_> {
    /// Returns whether an expression evidently has type integer.
    pub fn is_integer(&self, expression: &Expression) -> bool {
        self.category(expression) == Some(TypeCategory::Integer)
    }

    /// Returns the type category of an expression. The counters of FORALL and of implied DO loops are integers.
    fn category(&self, expression: &Expression) -> Option<TypeCategory> {
        let context = self.context();
        let reference_type = |reference: &Reference| match self.bound_value(reference) {
            Some(_) => Some(ExpressionType::INTEGER),
            None => context.apparent_type(reference),
        };
        Some(context.type_assuming(expression, &reference_type)?.category)
    }

    /// Returns whether a logical expression tests data that is unrelated to array sizes: it compares characters or
    /// reals, or tests allocation or association.
    pub(super) fn is_data_test(&self, expression: &Expression) -> bool {
        if let ExpressionKind::Reference(reference) = &expression.kind {
            let function = self.context().intrinsic(reference).map(|(function, _)| function.name);
            return matches!(function, Some("allocated" | "associated" | "lge" | "lgt" | "lle" | "llt"));
        }
        let ExpressionKind::Binary(operations) = &expression.kind else { return false };
        operations.rest.len() == 1
            && operations.rest[0].0.is_relational()
            && operations.operands().any(|operand| self.is_data(operand))
    }

    /// Returns whether a value is computed from an operand of type character, real or complex. `real(n)` is not.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the type decides for any other expression")]
    pub fn is_data(&self, expression: &Expression) -> bool {
        let keeps_data = |operator: &BinaryOperator| operator.is_numeric() || *operator == BinaryOperator::Concatenate;
        match &unparenthesised(expression).kind {
            ExpressionKind::Literal(literal) if literal.kind == LiteralKind::Hollerith => true,
            ExpressionKind::Unary(UnaryOperator::Plus | UnaryOperator::Minus, operand) => self.is_data(operand),
            ExpressionKind::Binary(operations) => {
                operations.rest.iter().all(|(operator, _)| keeps_data(operator))
                    && operations.operands().any(|operand| self.is_data(operand))
            }
            ExpressionKind::Reference(call) if let Some((_, arguments)) = self.context().intrinsic(call) => {
                !self.is_integer(expression)
                    && arguments.items.iter().filter_map(Argument::expression).any(|argument| self.is_data(argument))
            }
            _ => self.category(expression).is_some_and(TypeCategory::is_data),
        }
    }
}
