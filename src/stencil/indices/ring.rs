//! Decides whether the remainder of a loop variable is a periodic index. That requires the loop to cover at most one
//! period.
//!
//! `mod(i, n) + 1` is the next position if *i* runs from 1 to *n*. If *i* runs to `n*m`, or is also divided by *n*, the
//! remainder and the quotient instead unpack two indices from one.

use camfort_semantics::flow::{LoopId, canonical_symbol};
use camfort_semantics::names::SymbolId;
use camfort_syntax::visit::{walk_expressions, walk_subexpressions};
use camfort_syntax::{BinaryOperator, DoControl, Expression, ExpressionKind, StatementId, StatementKind};

use super::context::ValueContext;
use super::evaluator::Evaluator;
use super::index::{Index, IndexSum};

impl Evaluator<'_, '_> {
    /// Returns whether the enclosing loop with the counter `symbol` provably covers at most one period of length
    /// `size`, so that `mod(i, size)` is a periodic index.
    pub(super) fn covers_at_most_one_period(&self, symbol: SymbolId, size: &Index) -> bool {
        let values = self.values;
        let Some(id) = values.loop_with_counter(self.position, symbol) else { return false };
        values.spans_at_most(id, symbol, size) && !values.is_divided(id, symbol, &size.form)
    }
}

impl ValueContext<'_> {
    /// Returns whether a loop's variable provably takes at most `size` consecutive values.
    fn spans_at_most(&self, id: LoopId, symbol: SymbolId, size: &Index) -> bool {
        let flow_loop = &self.flow.loops.loops[id];
        let Some(variable) = flow_loop.variables.iter().find(|variable| variable.symbol == symbol) else {
            return false;
        };
        let Some((first, last)) = self.counter_bounds(id, symbol) else { return false };
        let (lowest, highest) = match variable.step {
            Some(step) if step > 0 => (first, last),
            Some(_) => (last, first),
            None => return false,
        };
        let slack = size.plus_scaled(&highest, -1).and_then(|rest| rest.plus_scaled(&lowest, 1));
        slack.and_then(|slack| slack.form.as_constant()).is_some_and(|slack| slack >= 1)
    }

    /// Returns the first and the last value of a loop's variable.
    #[expect(clippy::wildcard_enum_match_arm, reason = "of any other loop no bounds are known")]
    pub(super) fn counter_bounds(&self, id: LoopId, symbol: SymbolId) -> Option<(Index, Index)> {
        let flow_loop = &self.flow.loops.loops[id];
        let (lower, upper) = match &self.tree.statements[flow_loop.header].kind {
            StatementKind::Do { control: DoControl::Counted { lower, upper, .. }, .. } => (&**lower, &**upper),
            StatementKind::Do { control: DoControl::Concurrent(header), .. }
            | StatementKind::ForallConstruct(header)
            | StatementKind::Forall { header, .. } => {
                let index = flow_loop.variables.iter().position(|variable| variable.symbol == symbol)?;
                let control = header.controls.get(index)?;
                (&control.lower, &control.upper)
            }
            _ => return None,
        };
        let evaluator = Evaluator::new(self, flow_loop.first_position);
        let value = |bound: &Expression| {
            let mut values = evaluator.evaluate(bound);
            values.pop().filter(|_| values.is_empty())
        };
        Some((value(lower)?, value(upper)?))
    }

    /// Returns whether a loop divides an expression that contains its counter by `divisor`, as in `(i - 1) / n`.
    fn is_divided(&self, id: LoopId, symbol: SymbolId, divisor: &IndexSum) -> bool {
        if !self.memo.divisors.borrow().contains_key(&(id, symbol)) {
            // A recursive query finds no divisors.
            self.memo.divisors.borrow_mut().insert((id, symbol), Vec::new());
            let divisors = self.divisors(id, symbol);
            self.memo.divisors.borrow_mut().insert((id, symbol), divisors);
        }
        self.memo.divisors.borrow().get(&(id, symbol)).is_some_and(|divisors| divisors.contains(divisor))
    }

    /// Returns the divisors of the expressions in a loop that contain the loop's counter, such as `n` in `(i - 1) / n`.
    fn divisors(&self, id: LoopId, symbol: SymbolId) -> Vec<IndexSum> {
        let mut divisors = Vec::new();
        let positions = self.flow.positions_of(id);
        let statements = self.flow.statements.iter_enumerated();
        for (position, &statement) in statements.filter(|(position, _)| positions.contains(position)) {
            let evaluator = Evaluator::new(self, position);
            let mut record_divisors = |expression: &Expression| {
                let ExpressionKind::Binary(operations) = &expression.kind else { return };
                for (index, (operator, divisor)) in operations.rest.iter().enumerate() {
                    let mut dividends = operations.operands().take(index + 1);
                    if *operator == BinaryOperator::Divide
                        && dividends.any(|operand| self.mentions(statement, operand, symbol))
                    {
                        divisors.extend(evaluator.evaluate(divisor).into_iter().map(|value| value.form));
                    }
                }
            };
            walk_expressions(&self.tree.names, &self.tree.statements[statement].kind, &mut record_divisors);
        }
        divisors
    }

    /// Whether an expression names a variable.
    fn mentions(&self, statement: StatementId, expression: &Expression, symbol: SymbolId) -> bool {
        let mut is_mentioned = false;
        walk_subexpressions(expression, &mut |subexpression| {
            if let ExpressionKind::Reference(reference) = &subexpression.kind
                && let Some(name) = reference.as_name()
                && let Some(referenced_symbol) = self.resolved.symbol_at(statement, name.name)
            {
                is_mentioned |= canonical_symbol(self.resolved, referenced_symbol) == symbol;
            }
        });
        is_mentioned
    }
}
