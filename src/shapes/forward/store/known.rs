//! Selects the known facts that are relevant to a solver query.

use std::collections::BTreeSet;

use camfort_math::symbolic::{Condition, SymbolicVariable};
use camfort_source::limits;
use rustc_hash::{FxBuildHasher, FxHashSet};

use super::facts::Facts;
use super::place::PlaceOrigin;
use super::table::ValueStore;

/// The maximum number of facts in one solver query, not counting definitions.
const MAX_FACTS: usize = 10;

/// The maximum number of comparisons in the definitions of one solver query.
const MAX_DEFINED: usize = 150;

/// A path condition with at most this many conjuncts is used in full.
const FEW_PARTS: usize = 6;

/// The maximum number of comparisons in a conjunct that is selected from a longer path condition.
const MAX_PART: usize = 12;

impl ValueStore {
    /// Returns the conjuncts of a path condition that are related to `conditions` by shared variables: directly,
    /// through definitions, or through one other conjunct.
    pub fn relevant(&mut self, reached: &Condition, conditions: &[Condition]) -> Condition {
        let parts = reached.conjuncts();
        if parts.len() <= FEW_PARTS {
            return reached.clone();
        }
        let mut met: FxHashSet<SymbolicVariable> = FxHashSet::with_capacity_and_hasher(56, FxBuildHasher);
        let mut pending: Vec<SymbolicVariable> = Vec::with_capacity(128);
        conditions.iter().for_each(|condition| condition.places(&mut pending));
        let mut taken = vec![false; parts.len()];
        for _ in 0..2 {
            while let Some(place) = pending.pop() {
                if met.insert(place)
                    && let Some(definition) = self.definition(place)
                {
                    definition.places(&mut pending);
                }
            }
            for (at, part) in parts.iter().enumerate().filter(|(_, part)| part.size() <= MAX_PART) {
                if !taken[at] && part.any_place(&mut |place| met.contains(&place)) {
                    taken[at] = true;
                    part.places(&mut pending);
                }
            }
        }
        Condition::all(parts.iter().zip(taken).filter(|(_, taken)| *taken).map(|(part, _)| part.clone()))
    }

    /// Extends a condition with the definitions of all variables on which it depends, without a size limit.
    pub fn with_definitions(&mut self, condition: Condition) -> Condition {
        let known = self.known_within(std::slice::from_ref(&condition), None, usize::MAX);
        Condition::all(known.into_iter().chain([condition]))
    }

    /// Returns the definitions of the variables in `conditions`, and the most recent `facts` about those variables.
    pub fn known_of(&mut self, conditions: &[Condition], facts: Option<&Facts>) -> Vec<Condition> {
        self.known_within(conditions, facts, MAX_DEFINED)
    }

    /// Like `known_of`, with at most `most_defined` comparisons in definitions.
    fn known_within(&mut self, conditions: &[Condition], facts: Option<&Facts>, most_defined: usize) -> Vec<Condition> {
        let mut known = Vec::new();
        let mut met: FxHashSet<SymbolicVariable> = FxHashSet::with_capacity_and_hasher(56, FxBuildHasher);
        let mut pending: Vec<SymbolicVariable> = Vec::with_capacity(128);
        conditions.iter().for_each(|condition| condition.places(&mut pending));
        let mut taken = Vec::new();
        // For each variable that has been met, the facts about it.
        let mut related: Vec<&[usize]> = Vec::new();
        let mut defined = 0;
        loop {
            while let Some(place) = pending.pop() {
                if !met.insert(place) {
                    continue;
                }
                related.extend(facts.and_then(|facts| facts.by_place.get(&place)).map(Vec::as_slice));
                if defined < most_defined
                    && let Some(definition) = self.definition(place)
                    && !limits::exceeds!(defined + definition.size(), most_defined)
                {
                    defined += definition.size();
                    definition.places(&mut pending);
                    known.push(definition);
                }
            }
            let Some(facts) = facts else { break };
            if limits::reached!(MAX_FACTS, taken.len() >= MAX_FACTS) {
                break;
            }
            // The latest facts are the most relevant.
            let latest = related.iter().filter_map(|about| about.iter().copied().rfind(|at| !taken.contains(at)));
            let Some(at) = latest.max() else { break };
            let fact = &facts.noted[at];
            taken.push(at);
            pending.extend(&fact.places);
            known.push(fact.condition.clone());
        }
        known
    }

    /// Returns all variables on which `conditions` depend, including indirectly through definitions and through the
    /// inputs of unmodelled values.
    pub fn closure(&mut self, conditions: &[Condition]) -> BTreeSet<SymbolicVariable> {
        let mut pending = Vec::new();
        conditions.iter().for_each(|condition| condition.places(&mut pending));
        let mut met = FxHashSet::default();
        while let Some(place) = pending.pop() {
            if met.insert(place) {
                if let Some(definition) = self.definition(place) {
                    definition.places(&mut pending);
                }
                pending.extend(self.inputs_of(place));
            }
        }
        met.into_iter().collect()
    }

    /// Returns whether a condition mentions only entry values, loop counters and variables defined from these.
    pub fn is_of_entry(&mut self, condition: &Condition) -> bool {
        let mut places = Vec::new();
        condition.places(&mut places);
        self.defined_by(places).into_iter().all(|place| match self.places.info(place).origin {
            PlaceOrigin::Entry(_) | PlaceOrigin::Counted => true,
            PlaceOrigin::Joined => self.definition(place).is_some(),
            PlaceOrigin::Element | PlaceOrigin::Opaque(_) | PlaceOrigin::Data(_) => false,
        })
    }

    /// Returns whether a condition depends only on entry values and on tests of *data*. Data means reals and
    /// characters, which may have any value, and the results of loops that end only on tests of data.
    pub fn is_of_entry_and_data(&mut self, condition: &Condition) -> bool {
        self.closure(std::slice::from_ref(condition)).into_iter().all(|place| match self.places.info(place).origin {
            PlaceOrigin::Entry(_) | PlaceOrigin::Counted | PlaceOrigin::Data(_) => true,
            PlaceOrigin::Joined => self.definition(place).is_some(),
            PlaceOrigin::Opaque(_) => self.regions.iter().any(|region| region.ends_normally == Some(place)),
            PlaceOrigin::Element => false,
        })
    }

    /// Returns the given variables and all variables that occur in their definitions.
    pub fn defined_by(&mut self, places: Vec<SymbolicVariable>) -> BTreeSet<SymbolicVariable> {
        let mut met = BTreeSet::new();
        let mut pending = places;
        while let Some(place) = pending.pop() {
            if met.insert(place)
                && let Some(definition) = self.definition(place)
            {
                // The definition of a joined value equates it with others.
                definition.places(&mut pending);
            }
        }
        met
    }
}
