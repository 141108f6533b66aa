//! The code on which a finding depends. A [gap](super::gaps) in that code makes the finding uncertain.

use std::collections::BTreeSet;

use super::claim::Claim;
use super::conformance::Violation;
use super::verdict::Verdict;
use crate::formula::{Disagreement, UnknownValue};

/// The code that must be complete for a finding to be certain.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) enum Evidence {
    /// The references to the array, and the subscripts on the left side. No other code could excuse these reads.
    Reads,
    /// Also the code that could add a read.
    AllReads,
    /// Every name in the formula.
    #[default]
    Formula,
    /// Also the definitions of the tables among these values.
    Values(BTreeSet<UnknownValue>),
}

impl Evidence {
    /// Returns the evidence for a violation that has been reported with a verdict.
    pub(super) fn new(claim: &Claim<'_>, violation: &Violation, verdict: Verdict) -> Self {
        match violation {
            Violation::Weights(weights) if verdict == Verdict::NotChecked => Evidence::Values(weights.unknowns.clone()),
            _ if verdict == Verdict::NotChecked => Evidence::Formula,
            Violation::Region { not_allowed: None, .. }
            | Violation::FixedIndex { not_allowed: None, .. }
            | Violation::MissingReadOnce => Evidence::AllReads,
            Violation::Region { .. }
            | Violation::FixedIndex { .. }
            | Violation::Direction { .. }
            | Violation::RepeatedRead => Evidence::Reads,
            Violation::Weights(disagreement) if fails_for_all_factors(claim, disagreement) => Evidence::AllReads,
            Violation::Weights(_)
            | Violation::Limited(_)
            | Violation::Kind
            | Violation::Undescribed(..)
            | Violation::Undecided(_)
            | Violation::UnknownWeights(_) => Evidence::Formula,
        }
    }
}

/// Returns whether no values of the factors in the code give the operator. `c*(a(i+1) + a(i))` is never a difference,
/// but `c*(a(i) - a(i+1))` is one if a missing module makes `c` negative.
fn fails_for_all_factors(claim: &Claim<'_>, Disagreement { mismatch, .. }: &Disagreement) -> bool {
    let basis = Vec::from_iter(mismatch.groups.iter().map(|group| &group.weights));
    claim.operator().is_some_and(|sum| sum.terms.len() == mismatch.terms.len())
        && !mismatch.specified.is_combination_of(&basis)
}
