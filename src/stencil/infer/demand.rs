//! Avoids deriving the specifications that `placement` would discard. Each scalar of a formula passes on the reads of
//! all earlier ones, so most arrays of most parts get no comment.

use super::placement::{ArraySource, WeighedParts};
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
    weighed_later: WeighedParts,
}

impl<'d> DemandFilter<'d> {
    pub(super) fn new(demand: &'d Demand) -> Self {
        DemandFilter { demand, weighed_later: WeighedParts::default() }
    }

    /// Returns how much must be inferred about an array in a computation.
    pub(super) fn need(&self, computation: &Computation, access: &ArrayAccess, source: &ArraySource) -> Need {
        let may_bring_scheme =
            access.reads.len() > 1 && self.weighed_later.is_last_reader(computation.statement, source);
        match self.demand {
            Demand::All => Need::Specifications,
            Demand::Written if computation.reads_neighbour && (source.is_named || may_bring_scheme) => {
                Need::Specifications
            }
            Demand::Written if computation.is_root => Need::Regions,
            Demand::Missing(covered) if computation.reads_neighbour && source.is_named => {
                let is_covered = covered.get(&computation.id()).is_some_and(|names| names.contains_key(&source.name));
                if is_covered { Need::Nothing } else { Need::Specifications }
            }
            Demand::Written | Demand::Missing(_) => Need::Nothing,
        }
    }

    /// Records the arrays that a computation describes for its parts.
    pub(super) fn record(&mut self, computation: &InferredComputation) {
        self.weighed_later.record(computation);
    }
}
