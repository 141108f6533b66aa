//! The claims of a file with their verdicts, for use by other analyses.

use camfort_math::Budget;
use camfort_solve::Solver;

use super::claim::{self, Claim};
use super::conformance;
use super::input::CheckInput;
use super::locate::locate_claim;
use crate::attach::AttachedSpecification;
use crate::computations::{ArrayAccess, Computation, UndescribedArray};

/// A claim of one specification about one array, with its verdict.
#[derive(Clone, Copy, Debug)]
pub struct CheckedClaim<'s> {
    /// The computation that the specification describes, with its reads of the array. It is `None` if no computation
    /// reads an array with this name.
    pub read: Option<(&'s Computation, Result<&'s ArrayAccess, &'s UndescribedArray>)>,
    /// Whether the claim holds, regardless of other claims on the same array.
    pub holds: bool,
}

/// Returns the claims of one specification, one for each array that it names. All specifications of a file share the
/// budget for expanding regions.
pub fn check_specification_claims<'s>(
    input: CheckInput<'s>,
    number: usize,
    attachment: &'s AttachedSpecification,
    solver: &mut dyn Solver,
    budget: &mut Budget,
) -> Vec<CheckedClaim<'s>> {
    let mut is_satisfied = |claim: Claim<'s>| {
        let Ok(access) = claim.array.access else { return false };
        let Ok(denoted_claim) = claim::denote(input, claim, access, budget) else { return false };
        conformance::claim_violation(access, &denoted_claim, solver).is_none()
    };
    let check_variable = |variable| match locate_claim(input, number, attachment, variable) {
        Ok(claim) => CheckedClaim { read: Some((claim.computation, claim.array.access)), holds: is_satisfied(claim) },
        Err(_) => CheckedClaim { read: None, holds: false },
    };
    attachment.specification.variables.iter().map(check_variable).collect()
}
