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
    pub(super) fn gap(&mut self, reached: &Condition, parts: &[Condition]) -> Option<Gap> {
        let mut wanted: Option<BTreeSet<SymbolicVariable>> = None;
        for part in reached.conjuncts() {
            let mut places = Vec::new();
            part.places(&mut places);
            let depends = self.store.closure(std::slice::from_ref(part));
            let sources = self.booleans_in(part);
            let opaque = sources.iter().copied().find(|&place| self.store.is_opaque(place));
            let is_truth = opaque.is_some();
            // An unmodelled number also has inputs.
            let read: Vec<SymbolicVariable> =
                places.iter().flat_map(|&place| self.store.inputs_of(place)).copied().collect();
            if !is_truth && !read.is_empty() {
                let wanted = wanted.get_or_insert_with(|| self.store.closure(parts));
                if read.iter().any(|place| wanted.contains(place)) {
                    return places.into_iter().find(|&place| self.store.is_opaque(place)).map(Gap::Opaque);
                }
            }
            if is_truth {
                let wanted = wanted.get_or_insert_with(|| self.store.closure(parts));
                let others = depends.iter().filter(|&&place| !self.store.is_opaque(place) || !sources.contains(&place));
                if others.into_iter().any(|place| wanted.contains(place)) {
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
        reached: &Condition,
        parts: &[Condition],
        equality: &Condition,
    ) -> Option<Gap> {
        // An unmodelled truth value may depend on sizes, unless it is a test of data.
        let is_of_data = |place: SymbolicVariable| match &self.store.places.info(place).origin {
            PlaceOrigin::Data(_) => true,
            PlaceOrigin::Entry(entry) => entry.aspect == Aspect::Present,
            PlaceOrigin::Element | PlaceOrigin::Opaque(_) | PlaceOrigin::Counted | PlaceOrigin::Joined => false,
        };
        let unknown = truths(reached).into_iter().find(|&place| !is_of_data(place));
        let gap = self.gap(reached, parts).or(unknown.map(Gap::Opaque))?;
        let wanted = self.store.closure(parts);
        let known = self.without_unknown(reached, &wanted);
        let question = self.store.with_definitions(Condition::all([known, equality.not()]));
        (!matches!(self.solver.satisfiable(&question), Satisfiable::Model(_))).then_some(gap)
    }

    /// Returns a condition that implies `condition` and contains no unmodelled value that may depend on the variables
    /// in `wanted`.
    fn without_unknown(&mut self, condition: &Condition, wanted: &BTreeSet<SymbolicVariable>) -> Condition {
        match condition {
            Condition::All(parts) => Condition::all(parts.iter().map(|part| self.without_unknown(part, wanted))),
            Condition::Any(parts) => Condition::any(parts.iter().map(|part| self.without_unknown(part, wanted))),
            Condition::Logical(..) | Condition::Compare(..) => {
                let mut places = Vec::new();
                condition.places(&mut places);
                let sources = self.store.defined_by(places);
                let is_truth = matches!(condition, Condition::Logical(..));
                let depends = |place: &SymbolicVariable| {
                    let reads = self.store.inputs_of(*place);
                    match &self.store.places.info(*place).origin {
                        PlaceOrigin::Data(_) => reads.iter().any(|read| wanted.contains(read)),
                        PlaceOrigin::Opaque(_) => is_truth || reads.iter().any(|read| wanted.contains(read)),
                        PlaceOrigin::Entry(entry) => is_truth && entry.aspect != Aspect::Present,
                        PlaceOrigin::Element | PlaceOrigin::Counted | PlaceOrigin::Joined => false,
                    }
                };
                let leading: Vec<_> =
                    sources.iter().filter_map(|it| self.exits.leading_to_calls.get(it)).cloned().collect();
                let may_depend = sources.iter().any(depends) || !self.store.closure(&leading).is_disjoint(wanted);
                if may_depend { Condition::False } else { condition.clone() }
            }
            Condition::True | Condition::False => condition.clone(),
        }
    }
}
