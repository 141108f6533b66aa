//! The conditions under which a scalar is assigned.
//!
//! A fixed index on one path is a boundary case if the loop position selects that path: `if (i == n)`. If data (`if
//! (u(i) > 0)`) or a switch (`if (periodic)`) selects it, the fixed element counts as a read too.

use camfort_semantics::flow::{FlowPosition, LoopId};
use camfort_semantics::names::SymbolId;
use camfort_syntax::{
    BinaryOperator, CaseRange, ConstructId, Expression, ExpressionKind, StatementId, StatementKind, UnaryOperator,
    declarative,
};

use super::context::ValueContext;
use super::evaluator::Evaluator;
use super::index::{Index, IndexAtom, IndexSelection, scaled_sums};

impl ValueContext<'_> {
    /// Returns the kind of condition (none, a test of a loop counter, or a test of data) under which execution passes
    /// through `position` on its path to `use_position`.
    pub fn selection(&self, position: FlowPosition, use_position: FlowPosition) -> IndexSelection {
        let (id, use_statement) = (self.flow.statements[position], self.flow.statements[use_position]);
        let mut selection = self.statement_selection(id, &[]);
        let mut enclosing_construct = self.tree.construct_of[id];
        while let Some(construct) = enclosing_construct {
            let block = &self.tree.constructs[construct];
            if block.headers.first().is_some_and(|&first| (first..=block.last).contains(&use_statement)) {
                break;
            }
            selection = selection.max(self.branch_selection(construct, id));
            enclosing_construct = block.parent;
        }
        // Old code uses conditional forward jumps in place of IF blocks.
        let jumps = self.flow.control.jumps.all();
        let bypassing_jumps = jumps.iter().filter(|jump| jump.from < id && id < jump.to && jump.to <= use_statement);
        bypassing_jumps.map(|jump| self.statement_selection(jump.from, &[])).fold(selection, IndexSelection::max)
    }

    /// Returns whether a branching statement tests a loop counter, data, or nothing. If the statement opens a branch,
    /// `headers` are the statements that open all branches of its construct.
    fn statement_selection(&self, statement: StatementId, headers: &[StatementId]) -> IndexSelection {
        match &self.tree.statements[statement].kind {
            StatementKind::If { condition, .. }
            | StatementKind::IfThen(condition)
            | StatementKind::ElseIf(condition, _) => self.condition_selection(statement, condition),
            StatementKind::ArithmeticIf(value, _) | StatementKind::ComputedGoTo(_, value) => {
                self.value_selection(statement, value)
            }
            StatementKind::SelectCase(selector) => self.case_selection(statement, selector, headers),
            StatementKind::SelectType(_) | StatementKind::SelectRank(_) => IndexSelection::Data,
            declarative!()
            | StatementKind::Assignment { .. }
            | StatementKind::PointerAssignment { .. }
            | StatementKind::Call { .. }
            | StatementKind::Allocate { .. }
            | StatementKind::Deallocate { .. }
            | StatementKind::Nullify(_)
            | StatementKind::GoTo(_)
            | StatementKind::AssignedGoTo(..)
            | StatementKind::Assign(..)
            | StatementKind::Continue
            | StatementKind::Cycle(_)
            | StatementKind::Exit(_)
            | StatementKind::Return(_)
            | StatementKind::Stop { .. }
            | StatementKind::Pause(_)
            | StatementKind::InputOutput(_)
            | StatementKind::ImageControl { .. }
            | StatementKind::Else(_)
            | StatementKind::Do { .. }
            | StatementKind::Case { .. }
            | StatementKind::TypeGuard(..)
            | StatementKind::RankCase(..)
            | StatementKind::Where { .. }
            | StatementKind::WhereConstruct(_)
            | StatementKind::ElseWhere(..)
            | StatementKind::Forall { .. }
            | StatementKind::ForallConstruct(_)
            | StatementKind::Associate(_)
            | StatementKind::Block
            | StatementKind::Critical(_)
            | StatementKind::ChangeTeam { .. }
            | StatementKind::End { .. }
            | StatementKind::CrayPointer(_)
            | StatementKind::MacroStatement(_)
            | StatementKind::Unparsed(_) => IndexSelection::Always,
        }
    }

    /// Returns whether a loop counter or data decides that a statement of a construct is reached. The conditions of the
    /// statement's branch and of all earlier branches count.
    fn branch_selection(&self, construct: ConstructId, statement: StatementId) -> IndexSelection {
        let headers = &self.tree.constructs[construct].headers;
        let preceding_headers = headers.iter().filter(|&&header| header <= statement);
        preceding_headers.map(|&header| self.statement_selection(header, headers)).max().unwrap_or_default()
    }

    /// Returns whether a condition in `statement` tests only the position in a loop, or depends on data.
    fn condition_selection(&self, statement: StatementId, condition: &Expression) -> IndexSelection {
        let evaluator = self.flow.position(statement).map(|position| Evaluator::new(self, position));
        evaluator.map_or(IndexSelection::Data, |evaluator| evaluator.condition_selection(condition))
    }

    /// Returns whether a SELECT CASE chooses its branch by the position in a loop, or by data.
    fn case_selection(&self, statement: StatementId, selector: &Expression, headers: &[StatementId]) -> IndexSelection {
        let is_constant =
            |case: StatementId, value: &Expression| self.statement_context(case).integer_constant(value).is_some();
        let are_constant = headers.iter().all(|&case| {
            let StatementKind::Case { ranges, .. } = &self.tree.statements[case].kind else { return true };
            ranges.iter().all(|range| match range {
                CaseRange::Value(value) => is_constant(case, value),
                CaseRange::Range(lower, upper) => lower.iter().chain(upper).all(|bound| is_constant(case, bound)),
            })
        });
        if are_constant { self.value_selection(statement, selector) } else { IndexSelection::Data }
    }

    /// Returns whether the value on which `statement` branches depends only on the position in a loop, or on data.
    fn value_selection(&self, statement: StatementId, value: &Expression) -> IndexSelection {
        let Some(position) = self.flow.position(statement) else { return IndexSelection::Data };
        let evaluator = Evaluator::new(self, position);
        let is_border = evaluator.evaluate(value).iter().all(|value| evaluator.depends_only_on_counter(value));
        if is_border { IndexSelection::Border } else { IndexSelection::Data }
    }
}

impl Evaluator<'_, '_> {
    /// Returns `Border` if each part of a condition compares an induction variable with a loop invariant, as in
    /// `i == n`. Returns `Data` otherwise.
    pub(super) fn condition_selection(&self, condition: &Expression) -> IndexSelection {
        if self.is_border_test(condition) { IndexSelection::Border } else { IndexSelection::Data }
    }

    fn is_border_test(&self, condition: &Expression) -> bool {
        use BinaryOperator::*;
        match &condition.kind {
            ExpressionKind::Parenthesised(operand) | ExpressionKind::Unary(UnaryOperator::Not, operand) => {
                self.is_border_test(operand)
            }
            ExpressionKind::Binary(operations) => match operations.rest.as_slice() {
                [(Equal | NotEqual | Less | LessEqual | Greater | GreaterEqual, right)] => {
                    let difference = scaled_sums(&self.evaluate(&operations.first), &self.evaluate(right), -1);
                    difference.is_some_and(|values| values.iter().all(|value| self.depends_only_on_counter(value)))
                }
                rest if rest.iter().all(|(operator, _)| matches!(operator, And | Or)) => {
                    operations.operands().all(|operand| self.is_border_test(operand))
                }
                _ => false,
            },
            ExpressionKind::Literal(_)
            | ExpressionKind::Complex(_)
            | ExpressionKind::Reference(_)
            | ExpressionKind::Substring(..)
            | ExpressionKind::Unary(..)
            | ExpressionKind::ArrayConstructor { .. }
            | ExpressionKind::ImpliedDo(_)
            | ExpressionKind::Conditional(..)
            | ExpressionKind::PercentFunction(..)
            | ExpressionKind::Nil
            | ExpressionKind::Star
            | ExpressionKind::Repeat(..) => false,
        }
    }

    /// Returns whether a value depends on a loop's counter, and on nothing else that changes in that loop.
    fn depends_only_on_counter(&self, value: &Index) -> bool {
        let mut counters = self.values.flow.induction_variables(self.values.flow.loops.innermost(self.position));
        let counter = counters.find(|(_, variable)| value.form.coefficient(&IndexAtom::Variable(variable.symbol)) != 0);
        if value.inside.indirect {
            return false;
        }
        let Some((id, variable)) = counter else {
            // A dummy argument may be a counter of the caller.
            let may_be_counter = value.variables().any(|symbol| self.values.is_fixed_dummy(symbol));
            return may_be_counter && !value.variables().any(|symbol| self.values.changes_in_unit(symbol));
        };
        let is_counter_or_invariant = |symbol: SymbolId| symbol == variable.symbol || self.is_invariant_in(id, symbol);
        !value.inside.variables.contains(&variable.symbol) && value.variables().all(is_counter_or_invariant)
    }

    /// Returns whether a variable is invariant in a loop.
    fn is_invariant_in(&self, id: LoopId, symbol: SymbolId) -> bool {
        let counters = self.values.flow.induction_variables(self.values.flow.loops.innermost(self.position));
        let mut inner_counters = counters.take_while(|&(loop_id, _)| loop_id != id);
        !inner_counters.any(|(_, variable)| variable.symbol == symbol) && !self.values.may_change_in_loop(id, symbol)
    }
}
