//! Counters that a loop increments explicitly, as in `n = n + 1`.
//!
//! In a counted loop such a variable is a linear function of the iteration. In `do while (n < limit)` it takes the
//! place of the loop variable, so that the last iteration is known.

use camfort_math::symbolic::{Atom, Condition, Relation, Term, constant, difference, maximum, variable_term};
use camfort_syntax::DoControl;

use super::region::{Counter, LoopRegionId, is_within};
use super::state::SymbolicState;
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Sets the variables that a counted loop increments, as in `n = n + 1`, to their values at the start of an
    /// iteration (`body_state`) and after the last iteration (`exit_state`).
    pub(super) fn advance_counters(
        &mut self,
        region: LoopRegionId,
        entry_state: &SymbolicState,
        body_state: &mut SymbolicState,
        exit_state: &mut SymbolicState,
    ) {
        let [counter] = self.store.regions[region].counters.as_slice() else { return };
        let direction = if counter.is_descending { -1 } else { 1 };
        let iterations_before =
            |counter_value: &Term| difference(counter_value, &counter.first)?.checked_mul(direction);
        let Some(last) = counter.last.as_ref().and_then(iterations_before) else { return };
        let Some(completed_count) = iterations_before(&variable_term(counter.variable)) else { return };
        let trip_count = last.checked_add_constant(1).and_then(|count| maximum(vec![constant(0), count]));
        for (key, increment) in self.code.increments(&self.store.regions[region]) {
            let Some(start) = self.value(entry_state, &key) else { continue };
            if let Some(value) = start.clone().checked_add_multiple(&completed_count, increment) {
                self.history.set_scalar(body_state, &key, value);
            }
            if let Some(value) = trip_count.as_ref().and_then(|count| start.checked_add_multiple(count, increment)) {
                self.history.set_scalar(exit_state, &key, value);
            }
        }
    }

    /// Treats `n` in `do while (n < limit)` as the loop's counter, if each iteration changes `n` by 1 and `limit` does
    /// not change.
    pub(super) fn count_while_loop(
        &mut self,
        enclosing_loops: &[LoopRegionId],
        entry_state: &SymbolicState,
        body_state: &SymbolicState,
    ) -> Option<()> {
        let &region = enclosing_loops.last()?;
        let (header, DoControl::While(condition)) = self.do_statement(region)? else { return None };
        let increments = self.code.increments(&self.store.regions[region]);
        if increments.is_empty() {
            return None;
        }
        let condition = self.point_at(body_state, header, enclosing_loops, &Condition::True).condition(condition);
        let Condition::Compare(Relation::NotNegative, margin) = &condition else { return None };
        for (key, increment) in increments.into_iter().filter(|(_, increment)| increment.abs() == 1) {
            let value = self.value(body_state, &key)?;
            let Some((atom @ &Atom::SymbolicVariable(variable), 1)) = value.single_term() else { continue };
            let mut varies = |candidate| {
                candidate != variable
                    && is_within(&self.store.regions, self.store.variables.info(candidate).region, region)
            };
            if margin.coefficient(atom) != -increment || condition.any_variable(&mut varies) {
                continue;
            }
            let (first, last) =
                (self.value(entry_state, &key)?, value.clone().checked_add_multiple(margin, increment)?);
            let has_passed = |start: &Term, end: &Term| {
                Some(Condition::compare(Relation::NotNegative, difference(end, start)?.checked_mul(increment)?))
            };
            self.store.variables.define(variable, has_passed(&first, &value)?);
            let counter = Counter {
                variable,
                name: self.code.name_of(&key),
                runs_if: has_passed(&first, &last)?,
                value,
                lower: first.clone(),
                upper: last.clone(),
                first,
                last: Some(last),
                is_descending: increment < 0,
            };
            self.store.regions[region].counters.push(counter);
            break;
        }
        Some(())
    }
}
