//! Assignments that are executed in every iteration of a loop after the first, such as `if (k > 1) below = edge(k-1)`.
//!
//! The control flow graph has a path around such an assignment, along which the value of the previous iteration seems
//! to arrive. Only the first iteration takes that path, and it has no previous iteration.

use std::cmp::Ordering;

use camfort_semantics::flow::{DefinitionKind, FlowPosition, LoopId, ReachingDefinition};
use camfort_syntax::{
    BinaryOperator, ConstructKind, Expression, ExpressionKind, StatementId, StatementKind, UnaryOperator,
};

use super::context::ValueContext;
use super::evaluator::Evaluator;
use super::index::{IndexAtom, IndexSum, scaled_sums};

impl ValueContext<'_> {
    /// Returns the loops in which no value of an earlier iteration reaches a use, because one of the use's reaching
    /// `definitions` overwrites that value.
    pub fn overwriting_loops(&self, use_position: FlowPosition, definitions: &[ReachingDefinition]) -> Vec<LoopId> {
        let overwriting_loop = |reaching: &ReachingDefinition| {
            let definition = self.flow.effects.definitions[reaching.definition];
            let position = definition.position;
            if definition.kind != DefinitionKind::Assignment || position >= use_position {
                return None;
            }
            let id = self.flow.loops.innermost(position)?;
            let cached_end = self.memo.executed_until.borrow().get(&position).copied();
            let last = cached_end.unwrap_or_else(|| self.executed_until(id, position));
            self.memo.executed_until.borrow_mut().insert(position, last);
            (self.flow.statements[use_position] <= last?).then_some(id)
        };
        definitions.iter().filter_map(overwriting_loop).collect()
    }

    /// Returns the last statement up to which an assignment has certainly been executed, in every iteration of its loop
    /// after the first. Returns `None` unless the assignment is under a condition such as `k > 1` that holds in those
    /// iterations.
    fn executed_until(&self, id: LoopId, position: FlowPosition) -> Option<StatementId> {
        let assignment = self.flow.statements[position];
        let kind = &self.tree.statements[assignment].kind;
        let mut guard = match kind.action() {
            Some(_) if self.is_taken(id, assignment)? => Some(assignment),
            Some(_) => return None,
            None => None,
        };
        let mut construct = &self.tree.constructs[self.tree.construct_of[assignment]?];
        while construct.kind == ConstructKind::If {
            let preceding_headers =
                &construct.headers[..construct.headers.partition_point(|&header| header < assignment)];
            let (&own_header, earlier_headers) = preceding_headers.split_last()?;
            if self.is_taken(id, own_header) != Some(true)
                || earlier_headers.iter().any(|&header| self.is_taken(id, header) != Some(false))
            {
                break;
            }
            guard = preceding_headers.first().copied();
            construct = &self.tree.constructs[construct.parent?];
        }
        let guard = guard?;
        let end_of_block = construct.branch_end(assignment);
        let kind_of = |index: usize| self.tree.statements[StatementId::new(index)].kind.executed_statement();
        // An EXIT can leave an IF construct before the assignment, and a label after it can be the target of a jump.
        if (guard.index()..assignment.index()).any(|index| matches!(kind_of(index), StatementKind::Exit(Some(_)))) {
            return None;
        }
        let successors = (assignment.index() + 1..=end_of_block.index()).map(StatementId::new);
        successors.take_while(|&statement| self.tree.statements[statement].label.is_none()).last()
    }

    /// Returns whether the condition of an IF, ELSE IF or ELSE holds in the iterations of a loop after the first.
    /// Returns `None` if that is unknown or differs between those iterations.
    fn is_taken(&self, id: LoopId, statement: StatementId) -> Option<bool> {
        let kind = &self.tree.statements[statement].kind;
        let (StatementKind::If { condition, .. }
        | StatementKind::IfThen(condition)
        | StatementKind::ElseIf(condition, _)) = kind
        else {
            return matches!(kind, StatementKind::Else(_)).then_some(true);
        };
        Evaluator::new(self, self.flow.position(statement)?).truth_after_first_iteration(id, condition)
    }
}

impl Evaluator<'_, '_> {
    /// Returns the value that a condition has in all iterations of a loop after the first, if it has one.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the value of any other condition is unknown")]
    fn truth_after_first_iteration(&self, id: LoopId, condition: &Expression) -> Option<bool> {
        let operations = match &condition.kind {
            ExpressionKind::Parenthesised(operand) => return self.truth_after_first_iteration(id, operand),
            ExpressionKind::Unary(UnaryOperator::Not, operand) => {
                return Some(!self.truth_after_first_iteration(id, operand)?);
            }
            ExpressionKind::Binary(operations) => operations,
            _ => return None,
        };
        let (operator, right) = operations.rest.first()?;
        let accepts: fn(Ordering) -> bool = match operator {
            _ if operations.rest.iter().any(|(next_operator, _)| next_operator != operator) => return None,
            BinaryOperator::And | BinaryOperator::Or => {
                let deciding_value = *operator == BinaryOperator::Or;
                let values: Vec<_> =
                    operations.operands().map(|operand| self.truth_after_first_iteration(id, operand)).collect();
                let is_decided = values.contains(&Some(deciding_value));
                return (is_decided || !values.contains(&None)).then_some(is_decided == deciding_value);
            }
            BinaryOperator::Equal => Ordering::is_eq,
            BinaryOperator::NotEqual => Ordering::is_ne,
            BinaryOperator::Less => Ordering::is_lt,
            BinaryOperator::LessEqual => Ordering::is_le,
            BinaryOperator::Greater => Ordering::is_gt,
            BinaryOperator::GreaterEqual => Ordering::is_ge,
            _ => return None,
        };
        let (second, slope) = self.difference_in_second_iteration(id, &operations.first, right)?;
        // The difference moves away from 0 in the direction of the slope, or else its sign changes on the way.
        let (second_sign, later_sign) = (second.cmp(&0), slope.cmp(&0));
        (second_sign != later_sign.reverse() && accepts(second_sign) == accepts(later_sign))
            .then_some(accepts(later_sign))
    }

    /// Returns `left - right` in the second iteration of a loop and the change of that difference per iteration, if
    /// both are constants.
    fn difference_in_second_iteration(&self, id: LoopId, left: &Expression, right: &Expression) -> Option<(i64, i64)> {
        let [variable] = self.values.flow.loops.loops[id].variables.as_slice() else { return None };
        let [difference] = &scaled_sums(&self.evaluate(left), &self.evaluate(right), -1)?[..] else { return None };
        let (first, _) = self.values.counter_bounds(id, variable.symbol)?;
        // A periodic or clamped index has another value at the border than its normal form says.
        let is_exact = !difference.derivation.at_border && !first.derivation.at_border;
        if !is_exact || !first.is_linear() || first.variables().any(|symbol| self.values.may_change_in_loop(id, symbol))
        {
            return None;
        }
        let counter = IndexAtom::Variable(variable.symbol);
        let factor = difference.form.coefficient(&counter);
        let without_counter =
            difference.form.clone().checked_add_multiple(&IndexSum::atom(counter), factor.checked_neg()?)?;
        let in_first = without_counter.checked_add_multiple(&first.form, factor)?.as_constant()?;
        let slope = factor.checked_mul(variable.step?).filter(|&slope| slope != 0)?;
        Some((in_first.checked_add(slope)?, slope))
    }
}
