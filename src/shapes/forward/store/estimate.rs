//! Approximates terms and conditions using only values on entry, so that a caller can evaluate them. An example is the
//! largest value of a subscript in a loop.

use camfort_math::symbolic::{Atom, Condition, SymbolicVariable, Term, any_variable, substitute};

use super::place::VariableOrigin;
use super::table::ValueStore;
use crate::forward::region::LoopRegionId;

/// The maximum number of comparisons in one conjunct of the condition that guards an array access.
const MAX_GUARD_CONJUNCT_SIZE: usize = 4;

impl ValueStore {
    /// Returns the conjuncts of `condition` that are short and depend only on values on entry.
    pub fn entry_conjuncts(&self, condition: &Condition) -> Condition {
        let is_entry_test = |conjunct: &&Condition| {
            conjunct.size() <= MAX_GUARD_CONJUNCT_SIZE
                && !conjunct.any_variable(&mut |variable| !self.is_entry_value(variable))
        };
        Condition::all(condition.conjuncts().iter().filter(is_entry_test).cloned())
    }

    fn is_entry_value(&self, variable: SymbolicVariable) -> bool {
        matches!(self.variables.info(variable).origin, VariableOrigin::Entry(_))
    }

    /// Returns the largest value of a term over the iterations of `loops`, which are listed outermost first.
    ///
    /// Returns `None` unless the term is linear in the loops' counters and the result depends only on values on entry.
    pub fn largest_value(&self, loops: &[LoopRegionId], term: &Term) -> Option<Term> {
        let maximum = self.largest_in_loops(loops, term)?;
        let is_unknown = any_variable(&maximum, &mut |variable| !self.is_entry_value(variable));
        (!is_unknown).then_some(maximum)
    }

    /// Replaces each loop counter in a linear term with the loop bound that maximises the term. `loops` is ordered
    /// outermost first.
    pub fn largest_in_loops(&self, loops: &[LoopRegionId], term: &Term) -> Option<Term> {
        let mut maximum = term.clone();
        for counter in loops.iter().rev().flat_map(|&region| self.regions[region].counters.iter().rev()) {
            let slope = maximum.coefficient(&Atom::SymbolicVariable(counter.variable));
            if slope != 0 {
                let end = if (slope > 0) == counter.is_descending { &counter.first } else { counter.last.as_ref()? };
                maximum = substitute(&maximum, &|variable| (variable == counter.variable).then(|| end.clone()))?;
            }
        }
        Some(maximum)
    }
}
