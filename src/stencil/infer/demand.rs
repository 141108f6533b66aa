//! Avoids deriving the specifications that `placement` would discard. Each scalar of a formula passes on the reads of
//! all earlier ones, so most arrays of most parts get no comment.

use std::collections::{BTreeMap, BTreeSet};

use camfort_syntax::StatementId;

use super::placement::ArraySource;
use super::{CoveredArrays, InferredComputation};
use crate::computations::Computation;

/// The specifications that an inference must contain.
pub(crate) enum Demand {
    /// Those of all arrays.
    All,
    /// Those that a plain `infer` may write, and those of the roots, which it counts.
    Written,
    /// Those that a plain `infer` may add, given the arrays that have a specification.
    Missing(CoveredArrays),
}

/// Decides which arrays a demand concerns, while the computations of a file are inferred from the last to the first.
pub(super) struct DemandFilter<'d> {
    demand: &'d Demand,
    /// For each lower-case name of an array, the parts for which a later statement describes it.
    settled_parts: BTreeMap<String, BTreeSet<StatementId>>,
}

impl<'d> DemandFilter<'d> {
    pub(super) fn new(demand: &'d Demand) -> Self {
        DemandFilter { demand, settled_parts: BTreeMap::new() }
    }

    /// Returns whether the specifications of an array in a computation are needed.
    pub(super) fn accepts(&self, computation: &Computation, source: &ArraySource) -> bool {
        let is_settled =
            || self.settled_parts.get(&source.name).is_some_and(|parts| parts.contains(&computation.statement));
        let may_be_written =
            computation.reads_neighbour && (source.is_named || source.reads_neighbour && !is_settled());
        match self.demand {
            Demand::All => true,
            Demand::Written => may_be_written || computation.is_root,
            Demand::Missing(covered) => {
                let is_covered = covered.get(&computation.id()).is_some_and(|names| names.contains(&source.name));
                // Only its operator shows whether a far offset is a reason to specify the other arrays.
                may_be_written && (!is_covered || source.is_far)
            }
        }
    }

    /// Records the arrays that a computation describes for its parts.
    pub(super) fn record(&mut self, computation: &InferredComputation) {
        let covered = match self.demand {
            Demand::All => return,
            Demand::Written => None,
            Demand::Missing(covered) => covered.get(&computation.id()),
        };
        for name in computation.weighed_arrays().chain(covered.into_iter().flatten()) {
            self.settled_parts.entry(name.clone()).or_default().extend(computation.subordinate_parts());
        }
    }
}
