//! Simplifies a condition using its context. In `a or (b and c)`, `c` matters only where `a` is false and `b` is true.
//! This removes unknown parts that do not affect the result.

use camfort_source::limits;

use super::build::logical;
use super::connect::{all, any, entails, implies, not};
use super::formula::{Formula, Kind};

/// The maximum size of a condition that is simplified using its context.
const MAX_SIZE: u32 = 500;

/// Removes each unknown subcondition whose truth value follows from the rest of the condition.
pub(super) fn without_undecisive(condition: &Formula) -> Formula {
    if limits::exceeds!(condition.size(), MAX_SIZE) {
        condition.clone()
    } else {
        within(condition, &Hypotheses::default())
    }
}

/// The facts that may be assumed while a subcondition is simplified. In `a or b`, `b` may assume that `a` is false.
#[derive(Clone, Default)]
struct Hypotheses(Vec<Formula>);

impl Hypotheses {
    /// Returns a copy of these facts with `fact` added.
    fn and(&self, fact: &Formula) -> Hypotheses {
        let mut made = self.clone();
        for one in fact.conjuncts() {
            // Each occurrence of an unknown is the same value, but it decides nothing about known values.
            if !one.has_unknown() {
                made.0.push(one.clone());
            }
        }
        made.reduce();
        made
    }

    /// Removes from each disjunctive fact the alternatives that the other facts rule out.
    fn reduce(&mut self) {
        for at in 0..self.0.len() {
            let Kind::Any(alternatives) = self.0[at].kind() else { continue };
            let is_ruled_out = |one: &&Formula| {
                self.0.iter().enumerate().any(|(other, fact)| other != at && entails((fact, true), (one, false)))
            };
            let (ruled_out, left): (Vec<&Formula>, Vec<&Formula>) = alternatives.iter().partition(is_ruled_out);
            if !ruled_out.is_empty() && !left.is_empty() {
                let left: Vec<Formula> = left.into_iter().cloned().collect();
                self.0[at] = any(left);
            }
        }
    }

    /// Returns the truth value of a condition, if the facts determine it.
    fn decide(&self, condition: &Formula) -> Option<bool> {
        self.0.iter().find_map(|fact| {
            if implies(fact, condition) {
                return Some(true);
            }
            entails((fact, true), (condition, false)).then_some(false)
        })
    }
}

/// Simplifies a condition under the given facts.
fn within(condition: &Formula, facts: &Hypotheses) -> Formula {
    if let Some(truth) = facts.decide(condition) {
        return logical(truth);
    }
    if !condition.has_unknown() {
        return condition.clone();
    }
    match condition.kind() {
        Kind::All(parts) => all(each(parts, facts, |other| other.clone())),
        Kind::Any(parts) => any(each(parts, facts, not)),
        _ => condition.clone(),
    }
}

/// Simplifies each part, assuming that `holds(other)` is true for every other part.
fn each(parts: &[Formula], facts: &Hypotheses, holds: impl Fn(&Formula) -> Formula) -> Vec<Formula> {
    let mut made = parts.to_vec();
    for at in 0..made.len() {
        if made[at].has_unknown() {
            let others = made.iter().enumerate().filter(|(other, _)| *other != at);
            let known = others.fold(facts.clone(), |known, (_, other)| known.and(&holds(other)));
            made[at] = within(&made[at], &known);
        }
    }
    made
}
