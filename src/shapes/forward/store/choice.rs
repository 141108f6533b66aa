//! Values that depend on the path by which control reaches a join.

use std::rc::Rc;

use camfort_math::symbolic::{Condition, Term, place_term, places_of};
use camfort_source::limits;

use super::definition::{Deferred, size_of_choice};
use super::place::{PlaceInfo, PlaceOrigin};
use super::table::ValueStore;
use crate::forward::region::LoopRegionId;

/// The maximum number of comparisons in the definition of a value that is merged from several paths. A value with a
/// larger definition becomes unknown.
const MAX_DEFINITION: usize = 120;

/// The conditions of the paths that join, without their common conjuncts.
pub struct BranchConditions {
    ways: Rc<[Condition]>,
    /// Whether values are tracked through the join, rather than becoming unknown.
    is_followed: bool,
}

impl BranchConditions {
    /// Creates the branch conditions from the path condition of each incoming path.
    pub fn new<'c>(paths: impl Iterator<Item = &'c Condition> + Clone) -> Self {
        let branches = without_common(paths);
        let is_modelled = !limits::exceeds!(branches.len(), MAX_DEFINITION)
            && !limits::exceeds!(size_of_choice(&branches), MAX_DEFINITION);
        BranchConditions { ways: branches.into(), is_followed: is_modelled }
    }
}

impl ValueStore {
    /// Builds the merged value at a join. It equals each of `terms` under the corresponding branch condition.
    pub fn joined(
        &mut self,
        name: impl FnOnce() -> String,
        conditions: &BranchConditions,
        terms: Vec<Term>,
        region: LoopRegionId,
    ) -> Term {
        if terms.iter().all(|term| *term == terms[0]) {
            return terms[0].clone();
        }
        let variable =
            self.places.add(PlaceInfo { text: name().into(), region, origin: PlaceOrigin::Joined, definition: None });
        if conditions.is_followed {
            self.deferred.insert(variable, Deferred::Join(Rc::clone(&conditions.ways), terms));
        } else {
            let mut reads = Vec::new();
            conditions.ways.iter().for_each(|condition| condition.places(&mut reads));
            terms.iter().for_each(|term| places_of(term, &mut reads));
            reads.sort_unstable();
            reads.dedup();
            self.places.give_up(variable, reads);
        }
        place_term(variable)
    }
}

/// Removes the conjuncts that all conditions share.
fn without_common<'c>(conditions: impl Iterator<Item = &'c Condition> + Clone) -> Vec<Condition> {
    let mut iterator = conditions.clone();
    let Some(first) = iterator.next() else { return Vec::new() };
    let other_conditions: Vec<&Condition> = iterator.collect();
    let is_common = |part: &&Condition| other_conditions.iter().all(|condition| condition.conjuncts().contains(part));
    let common: Vec<&Condition> = first.conjuncts().iter().filter(is_common).collect();
    let rest = |condition: &Condition| {
        Condition::all(condition.conjuncts().iter().filter(|part| !common.contains(part)).cloned())
    };
    conditions.map(rest).collect()
}
