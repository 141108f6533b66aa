//! Instantiates an obligation in a loop at selected iterations.
//!
//! A condition that holds in all iterations holds in the first and the last. For comparisons that are linear in the
//! counter, the converse is true as well. So no quantifier is needed: if an instance fails, the obligation fails.

use std::rc::Rc;

use camfort_math::symbolic::{Atom, Condition, SymbolicVariable, Term, place_term, places_of, substitute};
use camfort_source::limits;
use smallvec::SmallVec;

use super::definition::{Deferred, chosen};
use super::place::PlaceInfo;
use super::table::ValueStore;
use crate::forward::region::{
    Iteration, Iterations, LoopRegionId, ReachedThere, Replacement, ReplacementId, is_within,
};

/// The maximum number of instances of one obligation.
const MAX_INSTANCES: usize = 24;

/// The maximum number of comparisons in all instances of one obligation.
const MAX_COMPARISONS: usize = 100;

/// The maximum number of counters of one loop (DO CONCURRENT, FORALL) whose last values are examined.
const MAX_COUNTERS: usize = 3;

/// A condition instantiated for particular iterations of the enclosing loops.
#[derive(Clone, Debug)]
pub struct Instance {
    /// The selected iterations of the inner enclosing loops. The remaining outer loops are at arbitrary iterations.
    pub iterations: Iterations,
    /// The condition that the obligation holds if the statement is reached in these iterations.
    pub condition: Condition,
    /// The path condition of the outer loops that enclose the selected iterations.
    pub reached: Condition,
}

/// Whether to allow for calls in a loop that may end the program before the last iteration.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CalleeStops {
    /// A call may end the program, so the loop need not reach its last iteration.
    Possible,
    /// All calls are assumed to return.
    Ignored,
}

impl ValueStore {
    /// Instantiates an obligation for the first and last iterations of the enclosing loops.
    pub fn instances(
        &mut self,
        chain: &[LoopRegionId],
        reached: &Condition,
        condition: &Condition,
        stops: CalleeStops,
    ) -> Vec<Instance> {
        let mut found: Vec<Instance> = Vec::new();
        let mut size = 0;
        for iterations in self.looked_at(chain, reached, condition, stops) {
            if limits::reached!(MAX_INSTANCES, found.len() >= MAX_INSTANCES) {
                return found;
            }
            let Some(instance) = self.instance(iterations, reached, condition) else { continue };
            if found.iter().all(|other| other.condition != instance.condition) {
                size += instance.condition.size();
            }
            if limits::exceeds!(size, MAX_COMPARISONS) {
                return found;
            }
            found.push(instance);
        }
        found
    }

    /// Returns the combinations of first and last iterations in which to check an obligation. The list starts with the
    /// combinations in which no counter has its last value unless the obligation mentions that counter.
    fn looked_at(
        &self,
        chain: &[LoopRegionId],
        reached: &Condition,
        condition: &Condition,
        stops: CalleeStops,
    ) -> Vec<Iterations> {
        let counting = self.counting(chain, condition);
        let splits = || (0..chain.len()).rev();
        // The path condition holds in every iteration of a loop on which it does not depend.
        let changes = |region: LoopRegionId| {
            self.regions[region].first_values.iter().any(|(place, _)| condition.mentions(*place))
        };
        let is_of_interest = |split: &usize| counting.contains(&chain[*split]) || changes(chain[*split]);
        let spoken_of =
            splits().filter(is_of_interest).flat_map(|split| self.choices(&chain[split..], &counting, stops));
        let mut all: Vec<Iterations> = spoken_of.collect();
        if counting.len() == chain.len() {
            return all;
        }
        let matters =
            |region: &LoopRegionId| counting.contains(region) || self.may_differ_at_last(*region, reached, condition);
        let with_last: Vec<LoopRegionId> = chain.iter().copied().filter(matters).collect();
        for iterations in splits().flat_map(|split| self.choices(&chain[split..], &with_last, stops)) {
            if all.len() >= 2 * MAX_INSTANCES {
                break;
            }
            if !all.contains(&iterations) {
                all.push(iterations);
            }
        }
        all
    }

    /// Returns whether an obligation may be stricter in a loop's last iteration than in its first, although the
    /// obligation does not mention the counter. This happens if a test other than the loop's range test mentions the
    /// counter, or if a value defined in the loop may depend on the counter.
    fn may_differ_at_last(&self, region: LoopRegionId, reached: &Condition, condition: &Condition) -> bool {
        let tests = |place: SymbolicVariable| {
            reached.conjuncts().iter().filter(|part| part.mentions(place)).map(Condition::size).sum::<usize>()
        };
        let mut is_defined_inside = |place: SymbolicVariable| {
            let info = self.places.info(place);
            is_within(&self.regions, info.region, region) && self.is_defined(place)
        };
        self.regions[region].counters.iter().any(|counter| tests(counter.place) > 2)
            || condition.any_place(&mut is_defined_inside)
            || reached.any_place(&mut is_defined_inside)
    }

    /// Returns the loops whose counters a condition depends on, directly or through the bounds of an inner loop.
    fn counting(&self, chain: &[LoopRegionId], condition: &Condition) -> Vec<LoopRegionId> {
        let mut places = Vec::new();
        condition.places(&mut places);
        let mut counting = Vec::new();
        for &region in chain.iter().rev() {
            let counters = &self.regions[region].counters;
            if counters.iter().any(|counter| places.contains(&counter.place)) {
                counting.push(region);
                for counter in counters {
                    places_of(&counter.first, &mut places);
                    counter.last.iter().for_each(|last| places_of(last, &mut places));
                }
            }
        }
        counting
    }

    /// Returns the combinations of iterations to examine. `with_last` lists the loops whose last iteration is included.
    fn choices(&self, chain: &[LoopRegionId], with_last: &[LoopRegionId], stops: CalleeStops) -> Vec<Iterations> {
        let mut all: Vec<Iterations> = vec![Iterations::new()];
        for &region in chain {
            let of = &self.regions[region];
            let count = if with_last.contains(&region) { of.counters.len().min(MAX_COUNTERS) } else { 0 };
            // If a callee may end the program, the last iterations need not be executed.
            let comes_to_end =
                !of.exits.is_left_early() && (stops == CalleeStops::Ignored || !self.may_stop_in(region));
            let is_there = |lasts: usize| {
                (0..count).all(|at| lasts & (1 << at) == 0 || comes_to_end && of.counters[at].last.is_some())
            };
            let ends = (0..1 << count).filter(|&lasts| is_there(lasts)).map(|lasts| {
                let end = Iteration { region, lasts, shift: 0 };
                Iteration { shift: self.shift(end, chain).filter(|_| comes_to_end).unwrap_or(0), ..end }
            });
            let ends: SmallVec<[Iteration; 2]> = ends.collect();
            if let [end] = *ends {
                all.iter_mut().for_each(|before| before.push(end));
                continue;
            }
            all = all
                .iter()
                .flat_map(|before| ends.iter().map(|&end| before.iter().copied().chain([end]).collect()))
                .collect();
            all.truncate(MAX_INSTANCES);
        }
        all
    }

    /// Returns the offset from a loop's first or last iteration to the nearest iteration in which the inner loops run.
    /// Applies only if the inner loops certainly do not run in iteration `end`.
    fn shift(&self, end: Iteration, chain: &[LoopRegionId]) -> Option<i64> {
        let [counter] = self.regions[end.region].counters.as_slice() else { return None };
        let shifts = chain.iter().flat_map(|&region| &self.regions[region].counters).filter_map(|inner| {
            let Condition::Compare(_, room) = &inner.runs else { return None };
            let slope =
                Some(room.coefficient(&Atom::SymbolicVariable(counter.place))).filter(|slope| slope.abs() == 1)?;
            let value = end.value(&self.regions, 0)?;
            let room = substitute(room, &|place| (place == counter.place).then(|| value.clone()))?.as_constant()?;
            room.min(0).checked_mul(-slope)
        });
        shifts.max_by_key(|shift| shift.unsigned_abs()).filter(|_| counter.last.is_some())
    }

    /// Returns whether a procedure that is called in a loop may end the program.
    pub fn may_stop_in(&self, region: LoopRegionId) -> bool {
        let of = &self.regions[region];
        self.stopping_calls.iter().any(|&call| of.first <= call && call <= of.end)
    }

    /// Instantiates an obligation for the given iterations. Returns nothing if the instance would constrain only
    /// unknown values.
    fn instance(&mut self, iterations: Iterations, reached: &Condition, condition: &Condition) -> Option<Instance> {
        let replacement = self.replacements.numbers.get(&iterations).copied().unwrap_or_else(|| {
            let made = self.replacement(&iterations);
            self.replacements.numbers.insert(iterations.clone(), made);
            made
        })?;
        let there = match self.replacements.all[replacement].reached.get(reached) {
            Some(known) => Rc::clone(known),
            None => {
                let made = Rc::new(self.reached_there(replacement, &iterations, reached)?);
                self.replacements.all[replacement].reached.insert(reached.clone(), Rc::clone(&made));
                made
            }
        };
        if there.unreached == Condition::True {
            return None;
        }
        let required = self.replaced(replacement, condition)?;
        if there.unknown.iter().any(|&place| !required.mentions(place)) {
            return None;
        }
        let condition = Condition::any([there.unreached.clone(), required]);
        (condition != Condition::True).then(|| Instance { iterations, condition, reached: there.around.clone() })
    }

    /// Returns the substitution that gives the loop counters their values in `iterations`, which must not be empty.
    fn replacement(&mut self, iterations: &Iterations) -> Option<ReplacementId> {
        let replacement =
            self.replacements.all.push(Replacement { iterations: iterations.clone(), ..Replacement::default() });
        for iteration in iterations {
            for at in 0..self.regions[iteration.region].counters.len() {
                let place = self.regions[iteration.region].counters[at].place;
                let value = self.replaced_term(replacement, &iteration.value(&self.regions, at)?)?;
                self.replacements.all[replacement].terms.insert(place, value);
            }
        }
        Some(replacement)
    }

    /// Returns the path condition of a statement in the given iterations, assuming that it is reached in at least one
    /// iteration.
    fn reached_there(
        &mut self,
        replacement: ReplacementId,
        iterations: &[Iteration],
        reached: &Condition,
    ) -> Option<ReachedThere> {
        let (mut around, mut unreached, mut unknown) = (Vec::new(), Vec::new(), Vec::new());
        for part in reached.conjuncts() {
            let there = self.replaced(replacement, part)?;
            // The loop-invariant conditions hold, and each loop runs with its current bounds.
            let mut counters = iterations.iter().flat_map(|iteration| &self.regions[iteration.region].counters);
            if there == *part || counters.any(|counter| counter.runs == there && part.mentions(counter.place)) {
                around.push(there);
                continue;
            }
            if matches!(there, Condition::Compare(..) | Condition::Logical(..)) {
                there.each_place(|place| {
                    unknown.extend((self.is_opaque(place) && !self.is_defined(place)).then_some(place))
                });
            }
            unreached.push(there.not());
        }
        Some(ReachedThere { around: Condition::all(around), unreached: Condition::any(unreached), unknown })
    }

    /// Returns whether a variable has a definition, which may still be deferred.
    fn is_defined(&self, place: SymbolicVariable) -> bool {
        self.places.info(place).definition.is_some() || self.deferred.contains_key(&place)
    }

    fn replaced(&mut self, replacement: ReplacementId, condition: &Condition) -> Option<Condition> {
        if let Some(known) = self.replacements.all[replacement].conditions.get(condition) {
            return Some(known.clone());
        }
        let around = self.replacements.all[replacement].iterations[0].region;
        if !condition.any_place(&mut |place| is_within(&self.regions, self.places.info(place).region, around)) {
            return Some(condition.clone());
        }
        condition.each_place(|place| self.make_copy(replacement, place));
        let Replacement { terms, conditions, .. } = &mut self.replacements.all[replacement];
        let made = condition.substitute(&|place| terms.get(&place).cloned())?;
        conditions.insert(condition.clone(), made.clone());
        Some(made)
    }

    fn replaced_term(&mut self, replacement: ReplacementId, term: &Term) -> Option<Term> {
        let mut places = Vec::new();
        camfort_math::symbolic::places_of(term, &mut places);
        places.into_iter().for_each(|place| self.make_copy(replacement, place));
        let terms = &self.replacements.all[replacement].terms;
        substitute(term, &|place| terms.get(&place).cloned())
    }

    /// Extends a substitution with a variable that differs between iterations. The variable maps to its value in the
    /// first iteration, if that value is known and applies, and otherwise to a fresh variable.
    fn make_copy(&mut self, replacement: ReplacementId, place: SymbolicVariable) {
        let Replacement { iterations, terms, .. } = &self.replacements.all[replacement];
        let (around, info) = (iterations[0].region, self.places.info(place));
        if !is_within(&self.regions, info.region, around) || terms.contains_key(&place) {
            return;
        }
        let is_first = iterations.contains(&Iteration { region: info.region, lasts: 0, shift: 0 });
        let first = self.regions[info.region].first_values.iter().find(|(of, _)| is_first && *of == place).cloned();
        let value = first.and_then(|(_, value)| self.replaced_term(replacement, &value)).unwrap_or_else(|| {
            let info = self.places.info(place);
            let region = self.regions[around].parent.unwrap_or_default();
            let copy = self.places.add(PlaceInfo { region, definition: None, ..info.clone() });
            if self.is_defined(place) {
                self.deferred.insert(copy, Deferred::Copy(place, replacement));
            }
            place_term(copy)
        });
        self.replacements.all[replacement].terms.insert(place, value);
    }

    /// Returns the condition that always holds for a variable.
    pub fn definition(&mut self, place: SymbolicVariable) -> Option<Condition> {
        match self.deferred.remove(&place) {
            Some(Deferred::Copy(original, replacement)) => {
                let definition = self.definition(original)?;
                let definition = self.replaced(replacement, &definition)?;
                self.places.define(place, definition);
            }
            Some(Deferred::Join(ways, terms)) => self.places.define(place, chosen(&place_term(place), &ways, &terms)),
            None => {}
        }
        self.places.info(place).definition.clone()
    }
}
