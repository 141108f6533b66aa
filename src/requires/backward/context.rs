//! Simplifies a condition using its context. In `a or (b and c)`, `c` matters only where `a` is false and `b` is true.
//! This removes unknown parts that do not affect the result.

use camfort_source::limits;

use super::build::logical;
use super::connect::{all, any, entails, not};
use super::term::{Kind, StateTerm};

/// The maximum size of a condition that is simplified using its context.
const MAX_SIZE: u32 = 500;

/// Removes each unknown subcondition whose truth value follows from the rest of the condition.
pub(super) fn without_implied_unknowns(condition: &StateTerm) -> StateTerm {
    if limits::exceeds!(condition.size(), MAX_SIZE) {
        return condition.clone();
    }
    simplify_under(condition, &Hypotheses::default())
}

/// The facts that may be assumed while a subcondition is simplified. In `a or b`, `b` may assume that `a` is false.
#[derive(Clone, Default)]
struct Hypotheses(Vec<StateTerm>);

impl Hypotheses {
    /// Returns a copy of these facts with `fact` added.
    fn with_fact(&self, fact: &StateTerm) -> Hypotheses {
        let mut hypotheses = self.clone();
        // Each occurrence of an unknown is the same value, but it decides nothing about known values.
        hypotheses.0.extend(fact.conjuncts().iter().filter(|conjunct| !conjunct.has_unknown()).cloned());
        hypotheses.prune_alternatives();
        hypotheses
    }

    /// Removes from each disjunctive fact the alternatives that the other facts rule out.
    fn prune_alternatives(&mut self) {
        for position in 0..self.0.len() {
            let Kind::Any(alternatives) = self.0[position].kind() else { continue };
            let is_possible = |alternative: &&StateTerm| {
                let mut facts = self.0.iter().enumerate();
                !facts.any(|(index, fact)| index != position && entails((fact, true), (alternative, false)))
            };
            let survivors: Vec<StateTerm> = alternatives.iter().filter(is_possible).cloned().collect();
            if !survivors.is_empty() && survivors.len() < alternatives.len() {
                self.0[position] = any(survivors);
            }
        }
    }

    /// Returns the truth value of a condition, if the facts determine it.
    fn decide(&self, condition: &StateTerm) -> Option<bool> {
        let decide = |fact| [true, false].into_iter().find(|&truth| entails((fact, true), (condition, truth)));
        self.0.iter().find_map(decide)
    }
}

fn simplify_under(condition: &StateTerm, facts: &Hypotheses) -> StateTerm {
    if let Some(truth) = facts.decide(condition) {
        return logical(truth);
    }
    if !condition.has_unknown() {
        return condition.clone();
    }
    match condition.kind() {
        Kind::All(conjuncts) => all(simplify_each(conjuncts, facts, |part| part.clone())),
        Kind::Any(disjuncts) => any(simplify_each(disjuncts, facts, not)),
        _ => condition.clone(),
    }
}

/// Simplifies each part, assuming that `assumption(other)` is true for every other part.
fn simplify_each(
    operands: &[StateTerm],
    facts: &Hypotheses,
    assumption: impl Fn(&StateTerm) -> StateTerm,
) -> Vec<StateTerm> {
    let mut new_parts = operands.to_vec();
    for position in 0..new_parts.len() {
        if new_parts[position].has_unknown() {
            let siblings = new_parts.iter().enumerate().filter(|(index, _)| *index != position);
            let hypotheses =
                siblings.fold(facts.clone(), |hypotheses, (_, sibling)| hypotheses.with_fact(&assumption(sibling)));
            new_parts[position] = simplify_under(&new_parts[position], &hypotheses);
        }
    }
    new_parts
}
