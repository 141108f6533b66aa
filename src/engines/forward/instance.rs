//! Instantiates an obligation in a loop at selected iterations.
//!
//! A condition that holds in all iterations holds in the first and the last. For comparisons that are linear in the
//! counter, the converse is true as well. So no quantifier is needed: if an instance fails, the obligation fails.

use std::rc::Rc;

use smallvec::SmallVec;

use crate::limits;
use crate::symbolic::{Atom, Condition, SymbolicVariable, Term, place_term, places_of, substitute};

use super::definition::{Deferred, chosen};
use super::place::PlaceInfo;
use super::region::{Iteration, Iterations, LoopRegionId, ReachedThere, Replacement, ReplacementId, is_within};
use super::unit::SymbolicUnit;

/// Instances of one demand that are looked at.
const MAX_INSTANCES: usize = 24;

/// Comparisons in the instances of one demand that are looked at.
const MAX_COMPARISONS: usize = 100;

/// Counters of one loop (DO CONCURRENT, FORALL) whose last values are looked at.
const MAX_COUNTERS: usize = 3;

/// A condition in some iterations of the loops around it.
#[derive(Clone, Debug)]
pub struct Instance {
    /// The iterations of inner loops; those of outer ones are any.
    pub iterations: Iterations,
    /// That it is as demanded, if it is reached there.
    pub condition: Condition,
    /// Under what the loops around those iterations are reached.
    pub reached: Condition,
}

impl SymbolicUnit<'_> {
    /// A demand in the first and last iterations of the loops around it.
    pub fn instances(&mut self, chain: &[LoopRegionId], reached: &Condition, condition: &Condition) -> Vec<Instance> {
        let mut found: Vec<Instance> = Vec::new();
        let mut size = 0;
        for iterations in self.looked_at(chain, reached, condition) {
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

    /// The iterations that a demand is asked of: first those in which only what it speaks of is at its last.
    fn looked_at(&self, chain: &[LoopRegionId], reached: &Condition, condition: &Condition) -> Vec<Iterations> {
        let counting = self.counting(chain, condition);
        let splits = || (0..chain.len()).rev();
        // What holds where the statement is reached holds in each iteration of a loop that it has nothing to do with.
        let changes = |region: LoopRegionId| {
            self.regions[region].first_values.iter().any(|(place, _)| condition.mentions(*place))
        };
        let is_of_interest = |split: &usize| counting.contains(&chain[*split]) || changes(chain[*split]);
        let spoken_of = splits().filter(is_of_interest).flat_map(|split| self.choices(&chain[split..], &counting));
        let mut all: Vec<Iterations> = spoken_of.collect();
        if counting.len() == chain.len() {
            return all;
        }
        let matters =
            |region: &LoopRegionId| counting.contains(region) || self.may_differ_at_last(*region, reached, condition);
        let with_last: Vec<LoopRegionId> = chain.iter().copied().filter(matters).collect();
        for iterations in splits().flat_map(|split| self.choices(&chain[split..], &with_last)) {
            if all.len() >= 2 * MAX_INSTANCES {
                break;
            }
            if !all.contains(&iterations) {
                all.push(iterations);
            }
        }
        all
    }

    /// Whether the last iteration of a loop may demand more than the first, though the demand does not speak of what it
    /// counts: a test other than the two of its range does, or a value may that is defined in it.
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

    /// The loops that count what a condition speaks of, or what the bounds of such a loop speak of.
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

    /// The iterations of some loops that are looked at; `with_last` says of which the last one is.
    fn choices(&self, chain: &[LoopRegionId], with_last: &[LoopRegionId]) -> Vec<Iterations> {
        let mut all: Vec<Iterations> = vec![Iterations::new()];
        for &region in chain {
            let of = &self.regions[region];
            let count = if with_last.contains(&region) { of.counters.len().min(MAX_COUNTERS) } else { 0 };
            // Where a procedure may end the program, the last iterations need not come.
            let comes_to_end = !of.is_left_early && (self.takes_calls_to_return || !self.may_stop_in(region));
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

    /// How far from an end of a loop the nearest iteration is in which the loops of a chain run, if they certainly
    /// do not at that end.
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

    /// Whether a procedure that is called in a loop may end the program.
    pub fn may_stop_in(&self, region: LoopRegionId) -> bool {
        let of = &self.regions[region];
        self.stopping_calls.iter().any(|&call| of.first <= call && call <= of.end)
    }

    /// A demand in some iterations; nothing if no more follows from it than that something is not known there.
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
        let demanded = self.replaced(replacement, condition)?;
        if there.unknown.iter().any(|&place| !demanded.mentions(place)) {
            return None;
        }
        let condition = Condition::any([there.unreached.clone(), demanded]);
        (condition != Condition::True).then(|| Instance { iterations, condition, reached: there.around.clone() })
    }

    /// What counters are in some iterations, of which there is at least one.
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

    /// Under what a statement is reached in some iterations, given that it is in one.
    fn reached_there(
        &mut self,
        replacement: ReplacementId,
        iterations: &[Iteration],
        reached: &Condition,
    ) -> Option<ReachedThere> {
        let (mut around, mut unreached, mut unknown) = (Vec::new(), Vec::new(), Vec::new());
        for part in reached.conjuncts() {
            let there = self.replaced(replacement, part)?;
            // What is the same in all iterations holds, and each loop has an iteration with the bounds that it has now.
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

    /// Whether a place has a definition, made or not.
    fn is_defined(&self, place: SymbolicVariable) -> bool {
        self.places.info(place).definition.is_some() || self.deferred.contains_key(&place)
    }

    fn replaced(&mut self, replacement: ReplacementId, condition: &Condition) -> Option<Condition> {
        if let Some(known) = self.replacements.all[replacement].conditions.get(condition) {
            return Some(known.clone());
        }
        condition.each_place(|place| self.make_copy(replacement, place));
        let Replacement { terms, conditions, .. } = &mut self.replacements.all[replacement];
        let made = condition.substitute(&|place| terms.get(&place).cloned())?;
        conditions.insert(condition.clone(), made.clone());
        Some(made)
    }

    fn replaced_term(&mut self, replacement: ReplacementId, term: &Term) -> Option<Term> {
        let mut places = Vec::new();
        crate::symbolic::places_of(term, &mut places);
        places.into_iter().for_each(|place| self.make_copy(replacement, place));
        let terms = &self.replacements.all[replacement].terms;
        substitute(term, &|place| terms.get(&place).cloned())
    }

    /// Gives a place that is another one in each iteration its value in those of a replacement: what it is at first, if
    /// that is known and asked for, or else a place of its own.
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

    /// What always holds of a place.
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
