//! Leaves out the comment on a scalar that only loads an element, if a later comment covers that read.
//!
//! ```fortran
//! east = f(i+1)
//! != stencil diff(dim=1, at=1/2)/dx :: f
//! rate(i) = (east - f(i))/dx
//! ```

use camfort_math::operator::{OperatorSum, Rational};

use super::{Inference, InferredComputation, Omission};
use crate::computations::ComputationId;

/// An assignment that loads an element, and a later statement whose specification covers it.
#[derive(Clone, Debug)]
pub(super) struct CoveredLoad {
    load: ComputationId,
    reader: ComputationId,
    /// The name of the array, in lower case.
    array: String,
}

impl Inference {
    /// Finds the loads that the selected specifications cover, and omits them unless the builds may still disagree.
    pub(super) fn find_covered_loads(&mut self) {
        let mut loads = Vec::new();
        for reader in &self.computations {
            for source in reader.sources.iter().filter(|source| reader.specifies(&source.name)) {
                for &statement in &source.other_statements {
                    let load = ComputationId { statement, is_assignment: true };
                    if self.position(load).is_some_and(|index| self.computations[index].is_load(&source.name)) {
                        loads.push(CoveredLoad { load, reader: reader.id(), array: source.name.clone() });
                    }
                }
            }
        }
        self.covered_loads = loads;
        if !self.awaits_builds {
            self.omit_loads();
        }
    }

    /// Removes the specification of each covered load, if its reader still has one.
    pub(super) fn omit_loads(&mut self) {
        for CoveredLoad { load, reader, array } in std::mem::take(&mut self.covered_loads) {
            if let (Some(load), Some(reader)) = (self.position(load), self.position(reader))
                && self.computations[reader].specifies(&array)
            {
                self.computations[load].omit(&array, Omission::Elsewhere);
            }
        }
    }
}

impl InferredComputation {
    /// Returns whether the statement gives a scalar one element of an array, with no weight that a comment would state.
    pub(super) fn is_load(&self, array: &str) -> bool {
        let is_plain =
            |sum: &OperatorSum| sum.terms.iter().all(|term| term.factor == Rational::ONE && term.names.is_empty());
        self.is_copy() && !self.is_root && self.specifies(array) && self.operator_of(array).is_none_or(is_plain)
    }
}
