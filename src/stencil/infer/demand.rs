//! Avoids deriving the specifications that `placement` would discard. Each scalar of a formula passes on the reads of
//! all earlier ones, so most arrays of most parts get no comment.

use std::collections::{BTreeMap, BTreeSet};

use camfort_syntax::StatementId;

use super::placement::ArraySource;
use super::{CoveredArrays, InferredComputation};
use crate::computations::{ArrayAccess, Computation};

/// The specifications that an inference must contain.
pub(crate) enum Demand {
    /// Those of all arrays.
    All,
    /// Those that a plain `infer` may write, and the regions of the roots, which it counts.
    Written,
    /// Those of the arrays that a statement names, apart from the given ones, which have a specification.
    Missing(CoveredArrays),
}

/// The part of the inference that one array needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Need {
    Nothing,
    /// Only its regions, which show whether it could be specified.
    Regions,
    Specifications,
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

    /// Returns how much must be inferred about an array in a computation.
    pub(super) fn need(&self, computation: &Computation, access: &ArrayAccess, source: &ArraySource) -> Need {
        let is_settled =
            self.settled_parts.get(&source.name).is_some_and(|parts| parts.contains(&computation.statement));
        let may_bring_scheme = source.reads_neighbour && access.reads.len() > 1 && !is_settled;
        match self.demand {
            Demand::All => Need::Specifications,
            Demand::Written if computation.reads_neighbour && (source.is_named || may_bring_scheme) => {
                Need::Specifications
            }
            Demand::Written if computation.is_root => Need::Regions,
            Demand::Missing(covered) if computation.reads_neighbour && source.is_named => {
                let is_covered = covered.get(&computation.id()).is_some_and(|names| names.contains(&source.name));
                // Only its operator shows whether a far offset is a reason to specify the other arrays.
                if is_covered && !source.is_far { Need::Nothing } else { Need::Specifications }
            }
            Demand::Written | Demand::Missing(_) => Need::Nothing,
        }
    }

    /// Records the arrays that a computation describes for its parts.
    pub(super) fn record(&mut self, computation: &InferredComputation) {
        for name in computation.weighed_arrays().cloned() {
            self.settled_parts.entry(name).or_default().extend(computation.subordinate_parts());
        }
    }
}
