//! Queries to the solver, extended with the definitions and facts that are relevant to them.

use std::collections::BTreeSet;

use camfort_math::symbolic::{Condition, Term, constant, evaluate_term};
use camfort_solve::conditions::{ConditionSolver, Satisfiable};
use camfort_syntax::Tree;

use crate::forward::entry::EntryValues;
use crate::forward::exits::UnitExits;
use crate::forward::store::{FactOrigin, Facts, ValueStore};
use crate::forward::unit::SymbolicUnit;

/// Decides the obligations of a unit. It borrows the parts of the unit that this needs.
pub struct ObligationChecker<'u> {
    pub(super) tree: &'u Tree,
    pub(super) store: &'u mut ValueStore,
    pub(super) solver: &'u mut ConditionSolver,
    pub(super) facts: &'u mut Facts,
    pub(super) entry_values: &'u EntryValues<'u>,
    pub(super) exits: &'u UnitExits,
}

impl SymbolicUnit<'_> {
    pub fn checker(&mut self) -> ObligationChecker<'_> {
        let SymbolicUnit { code, store, solver, facts, entry_values, exits, .. } = self;
        ObligationChecker { tree: code.tree, store, solver, facts, entry_values, exits }
    }
}

impl ObligationChecker<'_> {
    /// Extends conditions with the definitions of their symbolic variables and, if `with_facts` is set, with the
    /// obligations of earlier statements.
    pub fn with_background(
        &mut self,
        conditions: impl IntoIterator<Item = Condition>,
        with_facts: bool,
    ) -> Vec<Condition> {
        let mut conjuncts: Vec<Condition> = conditions.into_iter().collect();
        let known_conditions = self.store.background_for(&conjuncts, with_facts.then_some(&*self.facts));
        conjuncts.extend(known_conditions);
        conjuncts
    }

    /// Returns whether conditions certainly contradict each other, given the definitions of their variables.
    pub(super) fn is_impossible(&mut self, conditions: impl IntoIterator<Item = Condition>) -> bool {
        let query = self.with_background(conditions, false);
        self.solver.is_impossible(&query)
    }

    /// Returns the origins of a minimal set of facts that contradict the given conditions, in source order.
    pub(super) fn contradicting_facts(&mut self, conditions: &[Condition]) -> Vec<FactOrigin> {
        let mut query = self.with_background(conditions.iter().cloned(), true);
        if !self.solver.is_impossible(&query) {
            return Vec::new();
        }
        let mut origins = BTreeSet::new();
        for index in (conditions.len()..query.len()).rev() {
            let Some(origin) = self.facts.origin(&query[index]) else { continue };
            let fact = query.remove(index);
            if !self.solver.is_impossible(&query) {
                query.push(fact);
                origins.insert(origin);
            }
        }
        origins.into_iter().collect()
    }

    /// Returns the value of a term, if a condition determines it uniquely.
    pub fn unique_value(&mut self, path_condition: &Condition, term: &Term) -> Option<i64> {
        let query_with = |checker: &mut Self, constraint: Condition| {
            checker.store.with_definitions(Condition::all([path_condition.clone(), constraint]))
        };
        // This bound holds for every realistic value. It only brings the term's variables into the query.
        let query = query_with(self, Condition::at_most(term, &constant(1 << 40))?);
        let Satisfiable::Model(model) = self.solver.satisfiable(&query) else { return None };
        let value = evaluate_term(term, &|variable| model.get(&variable).copied().unwrap_or_default())?;
        let other_value_query = query_with(self, Condition::equal(term, &constant(value))?.not());
        self.solver.is_impossible(&[other_value_query]).then_some(value)
    }
}
