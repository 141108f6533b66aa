//! Translates logical expressions into conditions.

use camfort_math::symbolic::{Atom, Condition, Term, constant, place_term};
use camfort_semantics::flow::canonical;
use camfort_semantics::names::BaseType;
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, LiteralKind, Operations, Reference, UnaryOperator};

use super::point::Point;
use super::store::{Aspect, PlaceInfo, PlaceOrigin};

impl Point<'_, '_> {
    /// Translates a logical expression into a condition.
    pub fn condition(&mut self, expression: &Expression) -> Condition {
        match self.known_condition(expression) {
            Some(condition) => condition,
            None => {
                let reads = self.reads(expression);
                let text = self.text(expression.span);
                let region = self.region();
                let reads = reads.into();
                let origin =
                    if self.is_of_data(expression) { PlaceOrigin::Data(reads) } else { PlaceOrigin::Opaque(reads) };
                let info = PlaceInfo { text: text.into(), region, origin, definition: None };
                Condition::Logical(self.unit.store.places.add(info), true)
            }
        }
    }

    /// Evaluates a logical expression as an integer term that is 0 for false.
    pub fn truth(&mut self, expression: &Expression) -> Term {
        match self.condition(expression) {
            Condition::True => constant(1),
            Condition::False => constant(0),
            Condition::Logical(place, true) => place_term(place),
            condition @ (Condition::Compare(..)
            | Condition::Logical(_, false)
            | Condition::All(_)
            | Condition::Any(_)) => {
                let text = self.text(expression.span);
                let region = self.region();
                let info = PlaceInfo { text: text.into(), region, origin: PlaceOrigin::Joined, definition: None };
                let place = self.unit.store.places.add(info);
                let same = Condition::any([
                    Condition::all([Condition::Logical(place, true), condition.clone()]),
                    Condition::all([Condition::Logical(place, false), condition.not()]),
                ]);
                self.unit.store.places.define(place, same);
                place_term(place)
            }
        }
    }

    fn known_condition(&mut self, expression: &Expression) -> Option<Condition> {
        match &expression.kind {
            ExpressionKind::Literal(literal) => match literal.kind {
                LiteralKind::Logical(true) => Some(Condition::True),
                LiteralKind::Logical(false) => Some(Condition::False),
                LiteralKind::Integer(_)
                | LiteralKind::Real
                | LiteralKind::Character
                | LiteralKind::Boz
                | LiteralKind::Hollerith => None,
            },
            ExpressionKind::Parenthesised(inner) => Some(self.condition(inner)),
            ExpressionKind::Unary(UnaryOperator::Not, inner) => Some(self.condition(inner).not()),
            ExpressionKind::Binary(operations) => self.logical_operations(operations),
            ExpressionKind::Reference(reference) => self.logical_reference(reference),
            ExpressionKind::Complex(_)
            | ExpressionKind::Substring(..)
            | ExpressionKind::Unary(..)
            | ExpressionKind::ArrayConstructor { .. }
            | ExpressionKind::ImpliedDo(_)
            | ExpressionKind::Conditional(..)
            | ExpressionKind::PercentFunction(..)
            | ExpressionKind::Nil
            | ExpressionKind::Star
            | ExpressionKind::Repeat(..) => None,
        }
    }

    fn logical_operations(&mut self, operations: &Operations) -> Option<Condition> {
        let operator = operations.rest.first()?.0;
        match operator {
            BinaryOperator::And => {
                let parts: Vec<Condition> = operations.operands().map(|operand| self.condition(operand)).collect();
                Some(Condition::all(parts))
            }
            BinaryOperator::Or => {
                let parts: Vec<Condition> = operations.operands().map(|operand| self.condition(operand)).collect();
                Some(Condition::any(parts))
            }
            BinaryOperator::Equivalent | BinaryOperator::NotEquivalent if operations.rest.len() == 1 => {
                let (left, right) = (self.condition(&operations.first), self.condition(&operations.rest[0].1));
                let same = Condition::any([
                    Condition::all([left.clone(), right.clone()]),
                    Condition::all([left.not(), right.not()]),
                ]);
                Some(if operator == BinaryOperator::Equivalent { same } else { same.not() })
            }
            BinaryOperator::Equal
            | BinaryOperator::NotEqual
            | BinaryOperator::Less
            | BinaryOperator::LessEqual
            | BinaryOperator::Greater
            | BinaryOperator::GreaterEqual => self.comparison(operator, operations),
            BinaryOperator::Equivalent
            | BinaryOperator::NotEquivalent
            | BinaryOperator::Power
            | BinaryOperator::Multiply
            | BinaryOperator::Divide
            | BinaryOperator::Add
            | BinaryOperator::Subtract
            | BinaryOperator::Concatenate
            | BinaryOperator::Defined(_) => None,
        }
    }

    /// Translates a comparison of two integer scalars.
    fn comparison(&mut self, operator: BinaryOperator, operations: &Operations) -> Option<Condition> {
        let (left, right) = (&operations.first, &operations.rest[0].1);
        let is_scalar = |expression: &Expression| {
            self.unit.code.resolved.rank(self.unit.code.tree, self.statement, expression).is_none_or(|rank| rank == 0)
        };
        if operations.rest.len() != 1
            || !self.is_integer(left)
            || !self.is_integer(right)
            || !is_scalar(left)
            || !is_scalar(right)
        {
            return None;
        }
        let (left, right) = (self.integer(left), self.integer(right));
        let equal = || Condition::equal(&left, &right);
        match operator {
            BinaryOperator::Equal => equal(),
            BinaryOperator::NotEqual => Some(equal()?.not()),
            BinaryOperator::Less => Condition::less(&left, &right),
            BinaryOperator::LessEqual => Condition::at_most(&left, &right),
            BinaryOperator::Greater => Condition::less(&right, &left),
            BinaryOperator::GreaterEqual => Condition::at_most(&right, &left),
            BinaryOperator::Power
            | BinaryOperator::Multiply
            | BinaryOperator::Divide
            | BinaryOperator::Add
            | BinaryOperator::Subtract
            | BinaryOperator::Concatenate
            | BinaryOperator::And
            | BinaryOperator::Or
            | BinaryOperator::Equivalent
            | BinaryOperator::NotEquivalent
            | BinaryOperator::Defined(_) => None,
        }
    }

    fn logical_reference(&mut self, reference: &Reference) -> Option<Condition> {
        if let Some((function, list)) = self.context().intrinsic(reference) {
            let names = &self.unit.code.tree.names;
            if function.name == "present"
                && let Some(ExpressionKind::Reference(of)) = function.argument("a", list, names).map(|of| &of.kind)
            {
                let name = of.as_name()?;
                let symbol = self.unit.code.resolved.symbol_at(self.statement, name.name)?;
                let key = ArrayKey { symbol: canonical(self.unit.code.resolved, symbol), components: Vec::new() };
                return Some(Condition::Logical(self.unit.entry_place(&key, Aspect::Present), true));
            }
            return None;
        }
        let is_logical = self
            .unit
            .code
            .resolved
            .type_of(self.unit.code.tree, self.statement, reference)
            .is_some_and(|type_| type_.base == BaseType::Logical);
        if !is_logical {
            return None;
        }
        let value = match self.unit.named_constant(self.statement, reference) {
            Some(value) => value,
            None => self.unit.value(self.state, &self.scalar_key(reference)?)?,
        };
        match value {
            term if term == constant(0) => Some(Condition::False),
            term if term == constant(1) => Some(Condition::True),
            term => match term.single_term() {
                Some((Atom::SymbolicVariable(place), 1)) if term.constant_term() == 0 => {
                    Some(Condition::Logical(*place, true))
                }
                _ => None,
            },
        }
    }
}
