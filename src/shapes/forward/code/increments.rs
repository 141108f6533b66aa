//! The integers to which every iteration of a loop adds a constant.

use camfort_semantics::flow::{FlowPosition, may_jump};
use camfort_semantics::names::ExpressionContext;
use camfort_semantics::sums;
use camfort_semantics::values::ArrayKey;
use camfort_syntax::forms::as_name;
use camfort_syntax::{Expression, StatementId, StatementKind, Tree};

use super::unit::UnitCode;
use crate::forward::region::LoopRegion;

impl UnitCode<'_> {
    /// Returns the local integers to which every iteration of a loop adds the same constant, with that constant.
    pub fn increments(&self, region: &LoopRegion) -> Vec<(ArrayKey, i64)> {
        let (tree, flow) = (self.tree, self.flow);
        let Some(header) = region.do_loop.map(|id| flow.loops.loops[id].header) else { return Vec::new() };
        let body = || (region.first.raw() + 1..=region.last.raw()).map(FlowPosition::from_raw);
        let mut steps: Vec<(ArrayKey, FlowPosition, i64)> = Vec::new();
        for position in body() {
            let id = flow.statements[position];
            if tree.construct_of[id] == tree.construct_of[header] {
                steps.extend(self.increment(id).map(|(key, step)| (key, position, step)));
            }
        }
        if steps.is_empty() || body().any(|position| may_skip_statements(tree, flow.statements[position])) {
            return Vec::new();
        }
        let mut increments: Vec<(ArrayKey, i64)> = Vec::new();
        for (key, ..) in &steps {
            let steps_of_variable = || steps.iter().filter(|(step_key, ..)| step_key == key);
            let is_changed_otherwise = flow.effects.changes.iter().any(|&(symbol, change_position)| {
                let is_step = || steps_of_variable().any(|&(_, position, _)| position == change_position);
                let is_unchanged_argument =
                    || self.calls(flow.statements[change_position]).unchanged_arguments.contains(key);
                symbol == key.symbol && region.contains(change_position) && !is_step() && !is_unchanged_argument()
            });
            if !is_changed_otherwise && increments.iter().all(|(known_key, _)| known_key != key) {
                let total = steps_of_variable().try_fold(0_i64, |total, &(.., step)| total.checked_add(step));
                increments.extend(total.map(|total| (key.clone(), total)));
            }
        }
        increments
    }

    /// Returns the variable and the constant of an assignment such as `n = n + c`, if only this unit changes `n`.
    fn increment(&self, id: StatementId) -> Option<(ArrayKey, i64)> {
        let StatementKind::Assignment { target, value } = &self.tree.statements[id].kind else { return None };
        let (name, key) = (target.as_name()?.name, self.key_of(id, target)?);
        let variable = self.resolved.symbol(key.symbol);
        let is_counter = variable.is_scalar_variable() && variable.type_.is_some_and(|type_| type_.is_integer());
        if !is_counter
            || self.is_shared(key.symbol)
            || !self.is_unaliased(key.symbol)
            || self.tree.is_fypp_generated(id)
        {
            return None;
        }
        let context = ExpressionContext { tree: self.tree, resolved: self.resolved, statement: id };
        let is_target = |operand: &Expression| as_name(operand) == Some(name);
        Some((key, sums::increment(value, &|operand| context.integer_constant(operand), &is_target)?))
    }
}

/// Returns whether a statement may transfer control to a later statement of its loop, or to the next iteration.
fn may_skip_statements(tree: &Tree, id: StatementId) -> bool {
    use StatementKind::{Cycle, MacroStatement, Unparsed};
    may_jump(tree, id)
        || matches!(tree.statements[id].kind.executed_statement(), Cycle(_) | MacroStatement(_) | Unparsed(_))
}
