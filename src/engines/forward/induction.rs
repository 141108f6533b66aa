//! Counters that a loop advances by hand, as in `n = n + 1`.
//!
//! In a counted loop such a variable is a linear function of the iteration. In `do while (n < limit)` it takes the
//! place of the loop variable, so that the last iteration is known.

use crate::flow::FlowPosition;
use crate::symbolic::{Atom, Condition, Relation, Term, constant, difference, maximum, place_term};
use crate::syntax::{BinaryOperator, DoControl, ExpressionKind, StatementId, StatementKind};
use crate::values::{ArrayKey, ExpressionContext};

use super::region::{Counter, LoopRegionId, is_within};
use super::state::SymbolicState;
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Gives the counters of a counted loop their values at the start of an iteration (`inside`) and after the last
    /// iteration (`after`).
    pub(super) fn advance_counters(
        &mut self,
        region: LoopRegionId,
        before: &SymbolicState,
        inside: &mut SymbolicState,
        after: &mut SymbolicState,
    ) {
        let [counter] = self.regions[region].counters.as_slice() else { return };
        let direction = if counter.is_descending { -1 } else { 1 };
        let iterations_before = |place: &Term| difference(place, &counter.first)?.checked_mul(direction);
        let Some(last) = counter.last.as_ref().and_then(iterations_before) else { return };
        let Some(completed) = iterations_before(&place_term(counter.place)) else { return };
        let trips = last.checked_add_constant(1).and_then(|trips| maximum(vec![constant(0), trips]));
        for (key, increment) in self.increments(region) {
            let Some(start) = self.value(before, &key) else { continue };
            if let Some(value) = start.clone().checked_add_multiple(&completed, increment) {
                inside.set_scalar(key.clone(), value);
            }
            if let Some(value) = trips.as_ref().and_then(|trips| start.checked_add_multiple(trips, increment)) {
                after.set_scalar(key, value);
            }
        }
    }

    /// Makes a variable the counter of a DO WHILE loop, if each iteration changes it by 1 and the condition compares it
    /// with a limit that does not change.
    pub(super) fn count_while_loop(
        &mut self,
        around: &[LoopRegionId],
        before: &SymbolicState,
        inside: &SymbolicState,
    ) -> Option<()> {
        let (&region, tree) = (around.last()?, self.tree);
        let header = self.flow.loops.loops[self.regions[region].of_loop?].header;
        let StatementKind::Do { control: DoControl::While(test), .. } = &tree.statements[header].kind else {
            return None;
        };
        let increments = self.increments(region);
        if increments.is_empty() {
            return None;
        }
        let test = self.point_at(inside, header, around, &Condition::True).condition(test);
        let Condition::Compare(Relation::NotNegative, margin) = &test else { return None };
        for (key, increment) in increments.into_iter().filter(|(_, increment)| increment.abs() == 1) {
            let value = self.value(inside, &key)?;
            let Some((atom @ &Atom::SymbolicVariable(place), 1)) = value.single_term() else { continue };
            if margin.coefficient(atom) != -increment
                || test
                    .any_place(&mut |it| it != place && is_within(&self.regions, self.places.info(it).region, region))
            {
                continue;
            }
            let (first, last) = (self.value(before, &key)?, value.clone().checked_add_multiple(margin, increment)?);
            let has_passed = |from: &Term, to: &Term| {
                Some(Condition::compare(Relation::NotNegative, difference(to, from)?.checked_mul(increment)?))
            };
            self.places.define(place, has_passed(&first, &value)?);
            let counter = Counter {
                place,
                name: self.name_of(&key),
                runs: has_passed(&first, &last)?,
                value,
                lower: first.clone(),
                upper: last.clone(),
                first,
                last: Some(last),
                is_descending: increment < 0,
            };
            self.regions[region].counters.push(counter);
            break;
        }
        Some(())
    }

    /// Returns the local integers to which every iteration of a loop adds the same constant, with that constant.
    fn increments(&self, region: LoopRegionId) -> Vec<(ArrayKey, i64)> {
        let (tree, flow, of) = (self.tree, self.flow, &self.regions[region]);
        let Some(header) = of.of_loop.map(|id| flow.loops.loops[id].header) else { return Vec::new() };
        let body = || (of.first.raw() + 1..=of.end.raw()).map(FlowPosition::from_raw);
        let mut steps: Vec<(ArrayKey, FlowPosition, i64)> = Vec::new();
        for position in body() {
            let id = flow.statements[position];
            if tree.construct_of[id] == tree.construct_of[header] {
                steps.extend(self.increment(id).map(|(key, step)| (key, position, step)));
            }
        }
        // An iteration may skip the statements after a jump.
        if steps.is_empty() || body().any(|position| may_jump(&tree.statements[flow.statements[position]].kind)) {
            return Vec::new();
        }
        let mut found: Vec<(ArrayKey, i64)> = Vec::new();
        for (key, ..) in &steps {
            let own = || steps.iter().filter(|(other, ..)| other == key);
            let is_changed_otherwise = flow.effects.changes.iter().any(|&(symbol, at)| {
                let is_step = || own().any(|&(_, position, _)| position == at);
                let is_kept = || self.calls(flow.statements[at]).kept.contains(key);
                symbol == key.symbol && of.first <= at && at <= of.end && !is_step() && !is_kept()
            });
            if !is_changed_otherwise && found.iter().all(|(other, _)| other != key) {
                let total = own().try_fold(0_i64, |total, &(.., step)| total.checked_add(step));
                found.extend(total.map(|total| (key.clone(), total)));
            }
        }
        found
    }

    /// Returns the variable and the constant of a statement `n = n + c` or `n = n - c`, if only this unit changes `n`.
    fn increment(&self, id: StatementId) -> Option<(ArrayKey, i64)> {
        let StatementKind::Assignment { target, value } = &self.tree.statements[id].kind else { return None };
        let (name, ExpressionKind::Binary(sum)) = (target.as_name()?.name, &value.kind) else { return None };
        let (ExpressionKind::Reference(first), [(operator, step)]) = (&sum.first.kind, sum.rest.as_slice()) else {
            return None;
        };
        let key = self.key_of(id, target).filter(|_| first.as_name().is_some_and(|first| first.name == name))?;
        let variable = self.resolved.symbol(key.symbol);
        let is_counter = variable.is_scalar_variable() && variable.type_.is_some_and(|type_| type_.is_integer());
        if !is_counter || self.is_shared(key.symbol) || !self.has_own_values(key.symbol) || self.tree.hides(id) {
            return None;
        }
        let context = ExpressionContext { tree: self.tree, resolved: self.resolved, statement: id, paper: false };
        match operator {
            BinaryOperator::Add => Some((key, context.constant(step)?)),
            BinaryOperator::Subtract => Some((key, context.constant(step)?.checked_neg()?)),
            _ => None,
        }
    }
}

/// Returns whether a statement may transfer control to a later statement of its loop, or to the next iteration.
fn may_jump(kind: &StatementKind) -> bool {
    match kind.executed() {
        StatementKind::InputOutput(transfer) => transfer.control.iter().any(|control| control.keyword.is_some()),
        StatementKind::Call { procedure } => procedure.arguments().any(|argument| argument.expression().is_none()),
        other => matches!(
            other,
            StatementKind::Cycle(_)
                | StatementKind::GoTo(_)
                | StatementKind::ComputedGoTo(..)
                | StatementKind::AssignedGoTo(..)
                | StatementKind::ArithmeticIf(..)
                | StatementKind::Unparsed(_)
                | StatementKind::MacroStatement(_)
        ),
    }
}
