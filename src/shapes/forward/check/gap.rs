//! Detects path conditions whose unknown parts may be related to a statement's obligations. Such a *gap* makes the
//! verdict undecided.

use std::collections::BTreeSet;

use camfort_math::symbolic::{Condition, SymbolicVariable};
use camfort_solve::conditions::Satisfiable;

use super::checker::ObligationChecker;
use super::verdict::Gap;
use crate::forward::store::{Aspect, PlaceOrigin, truths};

impl ObligationChecker<'_> {
    /// Returns a reason to leave the verdict undecided if an unmodelled part of the path condition depends on the same
    /// variables as the obligations in `parts`.
    pub(super) fn gap(&mut self, path_condition: &Condition, parts: &[Condition]) -> Option<Gap> {
        let mut relevant_variables: Option<BTreeSet<SymbolicVariable>> = None;
        for part in path_condition.conjuncts() {
            let mut variables = Vec::new();
            part.places(&mut variables);
            let dependencies = self.store.closure(std::slice::from_ref(part));
            let sources = self.booleans_in(part);
            let opaque = sources.iter().copied().find(|&variable| self.store.is_opaque(variable));
            let is_truth = opaque.is_some();
            // An unmodelled number also has inputs.
            let read: Vec<SymbolicVariable> =
                variables.iter().flat_map(|&variable| self.store.inputs_of(variable)).copied().collect();
            if !is_truth && !read.is_empty() {
                let relevant_variables = relevant_variables.get_or_insert_with(|| self.store.closure(parts));
                if read.iter().any(|variable| relevant_variables.contains(variable)) {
                    return variables.into_iter().find(|&variable| self.store.is_opaque(variable)).map(Gap::Opaque);
                }
            }
            if is_truth {
                let relevant_variables = relevant_variables.get_or_insert_with(|| self.store.closure(parts));
                let other_dependencies = dependencies
                    .iter()
                    .filter(|&&variable| !self.store.is_opaque(variable) || !sources.contains(&variable));
                if other_dependencies.into_iter().any(|variable| relevant_variables.contains(variable)) {
                    return opaque.map(Gap::Opaque);
                }
            }
        }
        None
    }

    /// Returns the Boolean variables that occur in a condition or in the definitions of the condition's variables.
    fn booleans_in(&mut self, condition: &Condition) -> BTreeSet<SymbolicVariable> {
        self.store.defined_by(truths(condition))
    }

    /// Returns a reason not to report a required equality of extents: an unmodelled test on the path may already imply
    /// the equality. Returns `None` if some path to the statement has no such test.
    pub(super) fn gap_of_equality(
        &mut self,
        path_condition: &Condition,
        parts: &[Condition],
        equality: &Condition,
    ) -> Option<Gap> {
        // An unmodelled truth value may depend on sizes, unless it is a test of data.
        let is_data_test = |variable: SymbolicVariable| match &self.store.places.info(variable).origin {
            PlaceOrigin::Data(_) => true,
            PlaceOrigin::Entry(entry) => entry.aspect == Aspect::Present,
            PlaceOrigin::Element | PlaceOrigin::Opaque(_) | PlaceOrigin::Counted | PlaceOrigin::Joined => false,
        };
        let unknown = truths(path_condition).into_iter().find(|&variable| !is_data_test(variable));
        let gap = self.gap(path_condition, parts).or(unknown.map(Gap::Opaque))?;
        let relevant_variables = self.store.closure(parts);
        let modelled_condition = self.without_unknown(path_condition, &relevant_variables);
        let question = self.store.with_definitions(Condition::all([modelled_condition, equality.not()]));
        (!matches!(self.solver.satisfiable(&question), Satisfiable::Model(_))).then_some(gap)
    }

    /// Returns a condition that implies `condition` and contains no unmodelled value that may depend on the variables
    /// in `relevant_variables`.
    fn without_unknown(&mut self, condition: &Condition, relevant_variables: &BTreeSet<SymbolicVariable>) -> Condition {
        match condition {
            Condition::All(parts) => {
                Condition::all(parts.iter().map(|part| self.without_unknown(part, relevant_variables)))
            }
            Condition::Any(parts) => {
                Condition::any(parts.iter().map(|part| self.without_unknown(part, relevant_variables)))
            }
            Condition::Logical(..) | Condition::Compare(..) => {
                let mut variables = Vec::new();
                condition.places(&mut variables);
                let sources = self.store.defined_by(variables);
                let is_truth = matches!(condition, Condition::Logical(..));
                let is_dependent = |variable: &SymbolicVariable| {
                    let reads = self.store.inputs_of(*variable);
                    match &self.store.places.info(*variable).origin {
                        PlaceOrigin::Data(_) => reads.iter().any(|read| relevant_variables.contains(read)),
                        PlaceOrigin::Opaque(_) => {
                            is_truth || reads.iter().any(|read| relevant_variables.contains(read))
                        }
                        PlaceOrigin::Entry(entry) => is_truth && entry.aspect != Aspect::Present,
                        PlaceOrigin::Element | PlaceOrigin::Counted | PlaceOrigin::Joined => false,
                    }
                };
                let leading: Vec<_> =
                    sources.iter().filter_map(|source| self.exits.leading_to_calls.get(source)).cloned().collect();
                let may_depend =
                    sources.iter().any(is_dependent) || !self.store.closure(&leading).is_disjoint(relevant_variables);
                if may_depend { Condition::False } else { condition.clone() }
            }
            Condition::True | Condition::False => condition.clone(),
        }
    }
}
