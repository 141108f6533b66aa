//! The counters of loops: their ranges, and their values in the first and the last iteration.

use camfort_math::symbolic::{Condition, Term, collect_variables, constant, difference, product, sum, variable_term};

use super::place::VariableOrigin;
use super::table::ValueStore;
use crate::forward::region::{Counter, LoopRegionId};

impl ValueStore {
    /// Adds a counter to a loop. Returns the condition that the counter lies within its bounds, and the value of the
    /// loop variable.
    pub fn add_counter(
        &mut self,
        region: LoopRegionId,
        name: String,
        lower: Term,
        upper: Term,
        step: Option<i64>,
    ) -> (Condition, Term) {
        let variable = self.variables.fresh(name.as_str(), region, VariableOrigin::Counter);
        let number = variable_term(variable);
        let is_ascending = step.is_some_and(|step| step > 0);
        let not_after = |left: &Term, right: &Term| {
            if is_ascending { Condition::at_most(left, right) } else { Condition::at_most(right, left) }
        };
        let runs_if = step.and_then(|_| not_after(&lower, &upper));
        let new_counter = |first: Term, last: Option<Term>, value: Term| Counter {
            variable,
            name: name.clone(),
            value,
            first,
            last,
            lower: lower.clone(),
            upper: upper.clone(),
            runs_if: runs_if.clone().unwrap_or(Condition::True),
            is_descending: step == Some(-1),
        };
        let in_order = |conjuncts: [Option<Condition>; 2]| Condition::all(conjuncts.into_iter().flatten());
        let (range, counter) = match step {
            Some(1 | -1) => {
                let conjuncts = [not_after(&lower, &number), not_after(&number, &upper)];
                (in_order(conjuncts), new_counter(lower.clone(), Some(upper.clone()), number))
            }
            Some(step) if step != 0 => {
                let value = number.clone().checked_mul(step).and_then(|distance| sum(&lower, &distance));
                let value = value.unwrap_or_else(|| number.clone());
                let conjuncts = [Condition::at_most(&constant(0), &number), not_after(&value, &upper)];
                let last = self.last_iteration(region, &lower, &upper, step);
                (in_order(conjuncts), new_counter(constant(0), last, value))
            }
            // Whether the loop runs at all depends on the step.
            _ => {
                let mut reads = Vec::new();
                [&lower, &upper].into_iter().for_each(|bound| collect_variables(bound, &mut reads));
                let origin = VariableOrigin::Opaque(reads.into());
                let exists = self.variables.fresh(format!("an iteration for {name}"), region, origin);
                (Condition::Logical(exists, true), new_counter(lower.clone(), None, number))
            }
        };
        let value = counter.value.clone();
        self.regions[region].counters.push(counter);
        (range, value)
    }

    /// Returns the index of the last iteration, counted from 0: the distance between the bounds divided by the step,
    /// rounded down.
    fn last_iteration(&mut self, region: LoopRegionId, lower: &Term, upper: &Term, step: i64) -> Option<Term> {
        let distance = difference(upper, lower)?;
        if let Some(distance) = distance.as_constant() {
            let (distance, step) = if step > 0 { (distance, step) } else { (-distance, -step) };
            return Some(constant(distance.div_euclid(step)));
        }
        let parent = self.regions[region].parent.unwrap_or_default();
        let variable = self.variables.fresh("the last iteration", parent, VariableOrigin::Joined);
        let number = variable_term(variable);
        let (distance, size) = if step > 0 { (distance, step) } else { (distance.checked_mul(-1)?, -step) };
        let covered_distance = product(&number, &constant(size))?;
        let next = covered_distance.clone().checked_add_constant(size)?;
        let range = [Condition::at_most(&covered_distance, &distance)?, Condition::less(&distance, &next)?];
        self.variables.define(variable, Condition::all(range));
        Some(number)
    }
}
