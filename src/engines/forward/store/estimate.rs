//! Estimates of terms and conditions that depend only on values on entry, so that a caller can evaluate them.

use crate::engines::forward::region::LoopRegionId;
use crate::symbolic::{Atom, Condition, SymbolicVariable, Term, any_place, substitute};

use super::place::PlaceOrigin;
use super::table::ValueStore;

/// The maximum number of comparisons in a part of the guard of an access.
const MAX_GUARD_PART: usize = 4;

impl ValueStore {
    /// Returns the short parts of a conjunction that depend only on values on entry.
    pub fn tests_of_entry(&self, condition: &Condition) -> Condition {
        let is_kept =
            |part: &&Condition| part.size() <= MAX_GUARD_PART && !part.any_place(&mut |place| !self.is_entry(place));
        Condition::all(condition.conjuncts().iter().filter(is_kept).cloned())
    }

    fn is_entry(&self, place: SymbolicVariable) -> bool {
        matches!(self.places.info(place).origin, PlaceOrigin::Entry(_))
    }

    /// Returns the largest value of a term over the iterations of the given loops, given outermost first.
    ///
    /// Returns `None` unless the term is linear in their counters and the result depends only on values on entry.
    pub fn largest_value(&self, loops: &[LoopRegionId], term: &Term) -> Option<Term> {
        let largest = self.largest_in_loops(loops, term)?;
        let is_unknown = any_place(&largest, &mut |place| !self.is_entry(place));
        (!is_unknown).then_some(largest)
    }

    /// Replaces the counters of the given loops, given outermost first, by the ends at which a linear term is largest.
    pub fn largest_in_loops(&self, loops: &[LoopRegionId], term: &Term) -> Option<Term> {
        let mut largest = term.clone();
        for counter in loops.iter().rev().flat_map(|&region| self.regions[region].counters.iter().rev()) {
            let slope = largest.coefficient(&Atom::SymbolicVariable(counter.place));
            if slope != 0 {
                let end = if (slope > 0) == counter.is_descending { &counter.first } else { counter.last.as_ref()? };
                largest = substitute(&largest, &|place| (place == counter.place).then(|| end.clone()))?;
            }
        }
        Some(largest)
    }
}
