//! Translates logical expressions into conditions.

use camfort_math::symbolic::{Condition, Term, boolean_condition, constant, variable_term};
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::values::{ArrayKey, logical_condition};
use camfort_syntax::{Expression, ExpressionKind, Reference};

use super::point::Point;
use super::store::{Aspect, VariableOrigin};

impl Point<'_, '_> {
    /// Translates a logical expression into a condition.
    pub fn condition(&mut self, expression: &Expression) -> Condition {
        logical_condition(self, expression).unwrap_or_else(|| {
            let reads = self.variables_read(expression).into();
            let origin =
                if self.is_data_test(expression) { VariableOrigin::Data(reads) } else { VariableOrigin::Opaque(reads) };
            let tested_variables = self.variables_tested(expression);
            let variable = self.fresh(self.text(expression.span), origin);
            self.unit.exits.tested_variables.insert(variable, tested_variables);
            Condition::Logical(variable, true)
        })
    }

    /// Evaluates a logical expression as an integer term that is 0 for false.
    pub fn logical_term(&mut self, expression: &Expression) -> Term {
        match self.condition(expression) {
            Condition::True => constant(1),
            Condition::False => constant(0),
            Condition::Logical(variable, true) => variable_term(variable),
            condition @ (Condition::Compare(..)
            | Condition::Logical(_, false)
            | Condition::All(_)
            | Condition::Any(_)) => {
                let variable = self.fresh(self.text(expression.span), VariableOrigin::Joined);
                let equivalence =
                    Condition::choice(&Condition::Logical(variable, true), condition.clone(), condition.not());
                self.unit.store.variables.define(variable, equivalence);
                variable_term(variable)
            }
        }
    }

    /// Returns the value of a logical variable or constant, or of PRESENT.
    pub(super) fn logical_value(&mut self, reference: &Reference) -> Option<Condition> {
        if let Some((function, arguments)) = self.context().intrinsic(reference) {
            let names = &self.unit.code.tree.names;
            if function.name != "present" {
                return None;
            }
            let ExpressionKind::Reference(argument) = &function.argument("a", arguments, names)?.kind else {
                return None;
            };
            let symbol = self.unit.code.resolved.symbol_at(self.statement, argument.as_name()?.name)?;
            let key = ArrayKey::new(canonical_symbol(self.unit.code.resolved, symbol), &[]);
            return Some(Condition::Logical(self.unit.entry_variable(&key, Aspect::Present), true));
        }
        if !self.is_logical(reference) {
            return None;
        }
        let named_constant = self.unit.named_constant(self.statement, reference);
        boolean_condition(&named_constant.or_else(|| self.unit.value(self.state, &self.scalar_key(reference)?))?, true)
    }
}
