//! Recognises defined operations and assignments by the types of their operands. Only the combinations in tables 10.2
//! and 10.8 are intrinsic. A defined operation has no conformance obligations.

use camfort_semantics::names::BaseType;
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, LiteralKind, Operations, Reference, UnaryOperator};

use super::point::Point;

/// A group of types that can be mixed in intrinsic operations and assignments.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TypeFamily {
    Numeric,
    Logical,
    Character,
    Derived,
}

impl Point<'_, '_> {
    /// Returns whether an assignment is certainly a defined assignment.
    pub fn is_defined_assignment(&self, target: &Reference, value: &Expression) -> bool {
        match (self.family_of_reference(target), self.family(value)) {
            (Some(left), Some(right)) => left != right,
            (Some(one), None) | (None, Some(one)) => one == TypeFamily::Derived,
            (None, None) => false,
        }
    }

    /// Returns whether any operation in a chain such as `a + b - c` is certainly a defined operation.
    pub fn has_defined_operation(&self, operations: &Operations) -> bool {
        let mut left = self.family(&operations.first);
        for (operator, operand) in &operations.rest {
            let right = self.family(operand);
            let Some((of_operands, of_result)) = intrinsic_families(operator) else { return true };
            let is_other = |family: TypeFamily| match of_operands {
                Some(wanted) => family != wanted,
                None => family == TypeFamily::Derived,
            };
            if left.is_some_and(is_other) || right.is_some_and(is_other) {
                return true;
            }
            left = Some(of_result);
        }
        false
    }

    /// Returns whether an expression has a derived type or is polymorphic.
    pub fn is_derived(&self, expression: &Expression) -> bool {
        self.family(expression) == Some(TypeFamily::Derived)
    }

    /// Returns the type family of an expression, if it is evident. Operations are assumed to be intrinsic.
    fn family(&self, expression: &Expression) -> Option<TypeFamily> {
        match &expression.kind {
            ExpressionKind::Literal(literal) => match literal.kind {
                LiteralKind::Integer(_) | LiteralKind::Real => Some(TypeFamily::Numeric),
                LiteralKind::Logical(_) => Some(TypeFamily::Logical),
                LiteralKind::Character => Some(TypeFamily::Character),
                LiteralKind::Boz | LiteralKind::Hollerith => None,
            },
            ExpressionKind::Complex(_) => Some(TypeFamily::Numeric),
            ExpressionKind::Substring(..) => Some(TypeFamily::Character),
            ExpressionKind::Parenthesised(inner) => self.family(inner),
            ExpressionKind::Unary(UnaryOperator::Plus | UnaryOperator::Minus, _) => Some(TypeFamily::Numeric),
            ExpressionKind::Unary(UnaryOperator::Not, _) => Some(TypeFamily::Logical),
            ExpressionKind::Binary(operations) => Some(intrinsic_families(&operations.rest.last()?.0)?.1),
            ExpressionKind::Reference(reference) => self.family_of_reference(reference),
            ExpressionKind::ArrayConstructor { values, .. } => self.family(values.first()?),
            ExpressionKind::Unary(UnaryOperator::Defined(_), _)
            | ExpressionKind::ImpliedDo(_)
            | ExpressionKind::Conditional(..)
            | ExpressionKind::PercentFunction(..)
            | ExpressionKind::Nil
            | ExpressionKind::Star
            | ExpressionKind::Repeat(..) => None,
        }
    }

    fn family_of_reference(&self, reference: &Reference) -> Option<TypeFamily> {
        if self.context().intrinsic(reference).is_some() {
            return None;
        }
        match self.unit.code.resolved.type_of(self.unit.code.tree, self.statement, reference)?.base {
            BaseType::Integer
            | BaseType::Byte
            | BaseType::Real
            | BaseType::DoublePrecision
            | BaseType::Complex
            | BaseType::DoubleComplex => Some(TypeFamily::Numeric),
            BaseType::Logical => Some(TypeFamily::Logical),
            BaseType::Character => Some(TypeFamily::Character),
            BaseType::Derived(_) | BaseType::Class(_) | BaseType::Unlimited => Some(TypeFamily::Derived),
            BaseType::Unknown => None,
        }
    }
}

/// Returns the type families of an intrinsic operator's operands and result. The operands' family is `None` if the
/// operator accepts several families.
fn intrinsic_families(operator: &BinaryOperator) -> Option<(Option<TypeFamily>, TypeFamily)> {
    match operator {
        BinaryOperator::Defined(_) => None,
        BinaryOperator::Concatenate => Some((Some(TypeFamily::Character), TypeFamily::Character)),
        BinaryOperator::Power
        | BinaryOperator::Multiply
        | BinaryOperator::Divide
        | BinaryOperator::Add
        | BinaryOperator::Subtract => Some((Some(TypeFamily::Numeric), TypeFamily::Numeric)),
        BinaryOperator::Equal
        | BinaryOperator::NotEqual
        | BinaryOperator::Less
        | BinaryOperator::LessEqual
        | BinaryOperator::Greater
        | BinaryOperator::GreaterEqual => Some((None, TypeFamily::Logical)),
        BinaryOperator::And | BinaryOperator::Or | BinaryOperator::Equivalent | BinaryOperator::NotEquivalent => {
            Some((Some(TypeFamily::Logical), TypeFamily::Logical))
        }
    }
}
