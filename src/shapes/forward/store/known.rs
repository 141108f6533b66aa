//! Selects the known facts that are relevant to a solver query.

use std::collections::BTreeSet;

use camfort_math::symbolic::{Condition, SymbolicVariable};
use camfort_source::limits;
use rustc_hash::{FxBuildHasher, FxHashSet};

use super::facts::Facts;
use super::place::{VariableOrigin, condition_variables};
use super::table::ValueStore;

/// The maximum number of facts in one solver query, not counting definitions.
const MAX_FACTS: usize = 10;

/// The maximum number of comparisons in the definitions of one solver query.
const MAX_DEFINITIONS_SIZE: usize = 150;

/// A path condition with at most this many conjuncts is used in full.
const MAX_UNFILTERED_CONJUNCTS: usize = 6;

/// The maximum number of comparisons in a conjunct that is selected from a longer path condition.
const MAX_CONJUNCT_SIZE: usize = 12;

impl ValueStore {
    /// Returns the conjuncts of a path condition that are related to `conditions` by shared variables: directly,
    /// through definitions, or through one other conjunct.
    pub fn relevant_conjuncts(&mut self, path_condition: &Condition, conditions: &[Condition]) -> Condition {
        let conjuncts = path_condition.conjuncts();
        if conjuncts.len() <= MAX_UNFILTERED_CONJUNCTS {
            return path_condition.clone();
        }
        let mut visited: FxHashSet<SymbolicVariable> = FxHashSet::with_capacity_and_hasher(56, FxBuildHasher);
        let mut pending: Vec<SymbolicVariable> = Vec::with_capacity(128);
        conditions.iter().for_each(|condition| condition.collect_variables(&mut pending));
        let mut selection = vec![false; conjuncts.len()];
        for _ in 0..2 {
            self.follow_definitions(&mut pending, &mut visited, |_, _| &[]);
            for (index, conjunct) in
                conjuncts.iter().enumerate().filter(|(_, conjunct)| conjunct.size() <= MAX_CONJUNCT_SIZE)
            {
                if !selection[index] && conjunct.any_variable(&mut |variable| visited.contains(&variable)) {
                    selection[index] = true;
                    conjunct.collect_variables(&mut pending);
                }
            }
        }
        let selected_conjuncts = conjuncts.iter().zip(selection).filter(|(_, is_selected)| *is_selected);
        Condition::all(selected_conjuncts.map(|(conjunct, _)| conjunct.clone()))
    }

    /// Extends a condition with the definitions of all variables on which it depends, without a size limit.
    pub fn with_definitions(&mut self, condition: Condition) -> Condition {
        let definitions = self.limited_background_for(std::slice::from_ref(&condition), None, usize::MAX);
        Condition::all(definitions.into_iter().chain([condition]))
    }

    /// Returns the definitions of the variables in `conditions`, and the most recent `facts` about those variables.
    pub fn background_for(&mut self, conditions: &[Condition], facts: Option<&Facts>) -> Vec<Condition> {
        self.limited_background_for(conditions, facts, MAX_DEFINITIONS_SIZE)
    }

    /// Like `background_for`, with at most `most_defined` comparisons in definitions.
    fn limited_background_for(
        &mut self,
        conditions: &[Condition],
        facts: Option<&Facts>,
        most_defined: usize,
    ) -> Vec<Condition> {
        let mut premises = Vec::new();
        let mut visited: FxHashSet<SymbolicVariable> = FxHashSet::with_capacity_and_hasher(56, FxBuildHasher);
        let mut pending: Vec<SymbolicVariable> = Vec::with_capacity(128);
        conditions.iter().for_each(|condition| condition.collect_variables(&mut pending));
        let mut used_facts = Vec::new();
        // For each variable that has been met, the facts about it.
        let mut related_facts: Vec<&[usize]> = Vec::new();
        let mut total_size = 0;
        loop {
            while let Some(variable) = pending.pop() {
                if !visited.insert(variable) {
                    continue;
                }
                related_facts.extend(facts.and_then(|facts| facts.by_variable.get(&variable)).map(Vec::as_slice));
                if total_size < most_defined
                    && let Some(definition) = self.definition(variable)
                    && !limits::exceeds!(total_size + definition.size(), most_defined)
                {
                    total_size += definition.size();
                    definition.collect_variables(&mut pending);
                    premises.push(definition);
                }
            }
            let Some(facts) = facts else { break };
            if limits::reached!(MAX_FACTS, used_facts.len() >= MAX_FACTS) {
                break;
            }
            // The latest facts are the most relevant.
            let latest_indices = related_facts
                .iter()
                .filter_map(|indices| indices.iter().copied().rfind(|index| !used_facts.contains(index)));
            let Some(index) = latest_indices.max() else { break };
            let fact = &facts.facts[index];
            used_facts.push(index);
            pending.extend(&fact.variables);
            premises.push(fact.condition.clone());
        }
        premises
    }

    /// Returns all variables on which `conditions` depend, including indirectly through definitions and through the
    /// inputs of unmodelled values.
    pub fn dependency_closure(&mut self, conditions: &[Condition]) -> BTreeSet<SymbolicVariable> {
        let mut pending = Vec::new();
        conditions.iter().for_each(|condition| condition.collect_variables(&mut pending));
        let mut visited = FxHashSet::default();
        self.follow_definitions(&mut pending, &mut visited, Self::inputs_of);
        visited.into_iter().collect()
    }

    /// Returns whether a condition mentions only entry values, loop counters and variables defined from these.
    pub fn depends_only_on_entry(&mut self, condition: &Condition) -> bool {
        let variables = condition_variables(condition);
        self.definition_closure(variables).into_iter().all(|variable| match self.variables.info(variable).origin {
            VariableOrigin::Entry(_) | VariableOrigin::Counter => true,
            VariableOrigin::Joined => self.definition(variable).is_some(),
            VariableOrigin::Element | VariableOrigin::Opaque(_) | VariableOrigin::Data(_) => false,
        })
    }

    /// Returns the given variables and all variables that occur in their definitions.
    pub fn definition_closure(&mut self, mut pending: Vec<SymbolicVariable>) -> BTreeSet<SymbolicVariable> {
        let mut visited = FxHashSet::default();
        self.follow_definitions(&mut pending, &mut visited, |_, _| &[]);
        visited.into_iter().collect()
    }

    /// Moves variables from `pending` to `visited`, with all those that their definitions or their `inputs` lead to.
    fn follow_definitions(
        &mut self,
        pending: &mut Vec<SymbolicVariable>,
        visited: &mut FxHashSet<SymbolicVariable>,
        inputs: impl Fn(&Self, SymbolicVariable) -> &[SymbolicVariable],
    ) {
        while let Some(variable) = pending.pop() {
            if visited.insert(variable) {
                self.definition(variable).inspect(|definition| definition.collect_variables(pending));
                pending.extend(inputs(self, variable));
            }
        }
    }
}
