//! Detects path conditions whose unknown parts may be related to a statement's obligations. Such a *gap* makes the
//! verdict undecided, or a failure less certain.

use std::collections::BTreeSet;

use camfort_math::symbolic::{Condition, SymbolicVariable};
use camfort_solve::conditions::Satisfiable;

use super::checker::ObligationChecker;
use super::verdict::Gap;
use crate::forward::store::{Aspect, VariableOrigin, boolean_variables, condition_variables};

impl ObligationChecker<'_> {
    /// Returns the unmodelled value, if any, that leaves open whether a failure of `requirements` is reached.
    ///
    /// # Errors
    ///
    /// If an unmodelled test names a variable of the requirements, so that it may be meant to prevent the failure.
    pub(super) fn doubt(
        &mut self,
        path_condition: &Condition,
        requirements: &[Condition],
    ) -> Result<Option<SymbolicVariable>, Gap> {
        let Some(unknown) = self.related_unknown(path_condition, requirements) else { return Ok(None) };
        let relevant_variables = self.store.dependency_closure(requirements);
        let mut unknowns = self.store.definition_closure(condition_variables(path_condition));
        unknowns.retain(|&variable| self.store.is_opaque(variable));
        let (mut pending, mut visited) = (Vec::from_iter(unknowns.iter().copied()), BTreeSet::new());
        while let Some(variable) = pending.pop() {
            if relevant_variables.contains(&variable) && !unknowns.contains(&variable) {
                return Err(Gap::Opaque(unknown));
            }
            // A test of a loop counter does not name the bounds of its loop.
            if visited.insert(variable) && !self.store.is_counter(variable) {
                let tested_variables = self.exits.tested_variables.get(&variable);
                pending.extend(tested_variables.map_or(self.store.inputs_of(variable), Vec::as_slice));
                self.store.definition(variable).inspect(|definition| definition.collect_variables(&mut pending));
            }
        }
        Ok(Some(unknown))
    }

    /// Returns an unmodelled value in a path condition that depends on the same variables as `requirements`.
    fn related_unknown(&mut self, path_condition: &Condition, requirements: &[Condition]) -> Option<SymbolicVariable> {
        let mut relevant_variables: Option<BTreeSet<SymbolicVariable>> = None;
        for conjunct in path_condition.conjuncts() {
            let variables = condition_variables(conjunct);
            let dependencies = self.store.dependency_closure(std::slice::from_ref(conjunct));
            let sources = self.store.definition_closure(boolean_variables(conjunct));
            let opaque_truth = sources.iter().copied().find(|&variable| self.store.is_opaque(variable));
            // An unmodelled number also has inputs.
            let read: Vec<SymbolicVariable> =
                variables.iter().flat_map(|&variable| self.store.inputs_of(variable)).copied().collect();
            if opaque_truth.is_none() && read.is_empty() {
                continue;
            }
            let relevant = relevant_variables.get_or_insert_with(|| self.store.dependency_closure(requirements));
            if opaque_truth.is_some() {
                let is_other =
                    |variable: &&SymbolicVariable| !self.store.is_opaque(**variable) || !sources.contains(variable);
                if dependencies.iter().filter(is_other).any(|variable| relevant.contains(variable)) {
                    return opaque_truth;
                }
            } else if read.iter().any(|variable| relevant.contains(variable)) {
                return variables.into_iter().find(|&variable| self.store.is_opaque(variable));
            }
        }
        None
    }

    /// Returns a reason not to report a required equality of extents: an unmodelled test on the path may already imply
    /// the equality. Returns `None` if some path to the statement has no such test.
    pub(super) fn gap_of_equality(
        &mut self,
        path_condition: &Condition,
        requirements: &[Condition],
        equality: &Condition,
    ) -> Option<Gap> {
        // An unmodelled truth value may depend on sizes, unless it is a test of data.
        let is_data_test = |variable: SymbolicVariable| {
            let origin = &self.store.variables.info(variable).origin;
            matches!(origin, VariableOrigin::Data(_))
                || matches!(origin, VariableOrigin::Entry(entry) if entry.aspect == Aspect::Present)
        };
        let unknown_variable = boolean_variables(path_condition).into_iter().find(|&variable| !is_data_test(variable));
        let gap = Gap::Opaque(self.related_unknown(path_condition, requirements).or(unknown_variable)?);
        let relevant_variables = self.store.dependency_closure(requirements);
        let modelled_condition = self.without_related_unknowns(path_condition, &relevant_variables);
        let query = self.store.with_definitions(Condition::all([modelled_condition, equality.not()]));
        (!matches!(self.solver.satisfiable(&query), Satisfiable::Model(_))).then_some(gap)
    }

    /// Returns a condition that implies `condition` and contains no unmodelled value that may depend on the variables
    /// in `relevant_variables`.
    fn without_related_unknowns(
        &mut self,
        condition: &Condition,
        relevant_variables: &BTreeSet<SymbolicVariable>,
    ) -> Condition {
        condition.map_tests(&mut |test| {
            let sources = self.store.definition_closure(condition_variables(test));
            let is_truth = matches!(test, Condition::Logical(..));
            let is_dependent = |variable: &SymbolicVariable| {
                let reads = self.store.inputs_of(*variable);
                match &self.store.variables.info(*variable).origin {
                    VariableOrigin::Data(_) => reads.iter().any(|read| relevant_variables.contains(read)),
                    VariableOrigin::Opaque(_) => is_truth || reads.iter().any(|read| relevant_variables.contains(read)),
                    VariableOrigin::Entry(entry) => is_truth && entry.aspect != Aspect::Present,
                    VariableOrigin::Element | VariableOrigin::Counter | VariableOrigin::Joined => false,
                }
            };
            let call_conditions: Vec<_> =
                sources.iter().filter_map(|source| self.exits.call_conditions.get(source)).cloned().collect();
            let may_depend = sources.iter().any(is_dependent)
                || !self.store.dependency_closure(&call_conditions).is_disjoint(relevant_variables);
            if may_depend { Condition::False } else { test.clone() }
        })
    }
}
