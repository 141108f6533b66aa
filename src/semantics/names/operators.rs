//! Recognises defined operations and assignments by the types of their operands. Only the combinations in tables 10.2
//! and 10.8 are intrinsic.

use camfort_syntax::forms::unparenthesised;
use camfort_syntax::visit::walk_expressions;
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, Name, NameTable, Operations, Reference, StatementKind, UnaryOperator,
};

use super::expression::ExpressionContext;
use super::symbol::{BaseType, PartClass};
use super::typing::ExpressionType;
use super::typing::TypeCategory::{Character, Complex, Integer, Logical, Real};

/// A group of types that can be mixed in intrinsic operations and assignments.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TypeFamily {
    Numeric,
    Logical,
    Character,
    Derived,
}

impl From<ExpressionType> for TypeFamily {
    fn from(type_: ExpressionType) -> Self {
        match type_.category {
            Integer | Real | Complex => TypeFamily::Numeric,
            Logical => TypeFamily::Logical,
            Character => TypeFamily::Character,
        }
    }
}

impl ExpressionContext<'_> {
    /// Returns whether an assignment is certainly a defined assignment.
    pub fn is_defined_assignment(&self, target: &Reference, value: &Expression) -> bool {
        match (self.family_of_reference(target), self.family(value)) {
            (Some(left), Some(right)) => left != right,
            (Some(family), None) | (None, Some(family)) => family == TypeFamily::Derived,
            (None, None) => false,
        }
    }

    /// Returns whether the statement certainly has a defined operation, or is a defined assignment.
    pub fn calls_defined_operation(&self) -> bool {
        let kind = &self.tree.statements[self.statement].kind;
        let mut is_defined = matches!(kind.executed_statement(),
            StatementKind::Assignment { target, value } if self.is_defined_assignment(target, value));
        walk_expressions(&self.tree.names, kind, &mut |expression| is_defined |= self.is_defined_operation(expression));
        is_defined
    }

    /// Returns whether an expression certainly applies a defined operation to its direct operands.
    pub fn is_defined_operation(&self, expression: &Expression) -> bool {
        if let ExpressionKind::Unary(operator, operand) = &expression.kind {
            return self.is_defined_unary(*operator, operand);
        }
        matches!(&expression.kind, ExpressionKind::Binary(operations) if self.has_defined_operation(operations))
    }

    /// Returns whether any operation in a chain such as `a + b - c` is certainly a defined operation.
    pub fn has_defined_operation(&self, operations: &Operations) -> bool {
        let mut left = self.family(&operations.first);
        for (operator, operand) in &operations.rest {
            let right = self.family(operand);
            let Some((operand_family, result_family)) = intrinsic_families(operator) else { return true };
            let is_unsuitable =
                |family| operand_family.map_or(family == TypeFamily::Derived, |expected| family != expected);
            if left.is_some_and(is_unsuitable) || right.is_some_and(is_unsuitable) {
                return true;
            }
            left = Some(result_family);
        }
        false
    }

    /// Returns whether a unary operation is certainly a defined operation.
    pub fn is_defined_unary(&self, operator: UnaryOperator, operand: &Expression) -> bool {
        let intrinsic_family = match operator {
            UnaryOperator::Plus | UnaryOperator::Minus => TypeFamily::Numeric,
            UnaryOperator::Not => TypeFamily::Logical,
            UnaryOperator::Defined(_) => return true,
        };
        self.family(operand).is_some_and(|family| family != intrinsic_family)
    }

    /// Returns whether an expression has a derived type or is polymorphic.
    pub fn is_derived(&self, expression: &Expression) -> bool {
        self.family(expression) == Some(TypeFamily::Derived)
    }

    /// Returns the type family of an expression, if it is evident. Operations are assumed to be intrinsic, so their
    /// operands are not visited.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the type decides for any other expression")]
    fn family(&self, expression: &Expression) -> Option<TypeFamily> {
        match &unparenthesised(expression).kind {
            ExpressionKind::Unary(UnaryOperator::Plus | UnaryOperator::Minus, _) => Some(TypeFamily::Numeric),
            ExpressionKind::Unary(UnaryOperator::Not, _) => Some(TypeFamily::Logical),
            ExpressionKind::Binary(operations) => Some(intrinsic_families(&operations.rest.last()?.0)?.1),
            ExpressionKind::Reference(reference) => self.family_of_reference(reference),
            ExpressionKind::ArrayConstructor { values, .. } => self.family(values.first()?),
            _ => self.type_of(expression).map(TypeFamily::from),
        }
    }

    fn family_of_reference(&self, reference: &Reference) -> Option<TypeFamily> {
        let first = reference.parts.first()?;
        let symbol = self.first_symbol(reference);
        if symbol.is_some_and(|symbol| self.resolved.classify_first_part(symbol, first) == PartClass::Intrinsic) {
            return None;
        }
        let type_ = self.resolved.type_of(self.tree, self.statement, reference)?;
        (type_.base != BaseType::Unknown).then(|| type_.intrinsic().map_or(TypeFamily::Derived, TypeFamily::from))
    }
}

/// Returns the type families of an intrinsic operator's operands and result. The operands' family is `None` if the
/// operator accepts several families.
#[expect(clippy::wildcard_enum_match_arm, reason = "the operators are distinguished by their classes")]
fn intrinsic_families(operator: &BinaryOperator) -> Option<(Option<TypeFamily>, TypeFamily)> {
    match operator {
        BinaryOperator::Concatenate => Some((Some(TypeFamily::Character), TypeFamily::Character)),
        _ if operator.is_numeric() => Some((Some(TypeFamily::Numeric), TypeFamily::Numeric)),
        _ if operator.is_relational() => Some((None, TypeFamily::Logical)),
        _ if operator.is_logical() => Some((Some(TypeFamily::Logical), TypeFamily::Logical)),
        _ => None,
    }
}

/// The name of the generic interface that may overload an operator.
#[derive(Clone, Copy)]
pub enum OperatorName {
    /// The spellings of an intrinsic operator.
    Intrinsic(&'static [&'static str]),
    /// The name of a defined operator, without its dots.
    Defined(Name),
}

impl OperatorName {
    /// Returns the name of a unary operator.
    pub fn unary(operator: UnaryOperator) -> Self {
        match operator {
            UnaryOperator::Plus => OperatorName::Intrinsic(&["+"]),
            UnaryOperator::Minus => OperatorName::Intrinsic(&["-"]),
            UnaryOperator::Not => OperatorName::Intrinsic(&[".not."]),
            UnaryOperator::Defined(name) => OperatorName::Defined(name),
        }
    }

    /// Returns the name of a binary operator.
    pub fn binary(operator: BinaryOperator) -> Self {
        if let BinaryOperator::Defined(name) = operator {
            return OperatorName::Defined(name);
        }
        OperatorName::Intrinsic(operator.spellings())
    }

    /// Returns the names under which the operator's interfaces and bindings may be declared.
    pub fn spellings(self, names: &NameTable) -> Vec<String> {
        match self {
            OperatorName::Intrinsic(spellings) => spellings.iter().map(|&spelling| spelling.to_owned()).collect(),
            OperatorName::Defined(name) => vec![format!(".{}.", names.text(name))],
        }
    }
}
