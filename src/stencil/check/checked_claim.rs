//! The claims of a file with their verdicts, for use by other analyses.

use std::collections::BTreeSet;

use camfort_math::Budget;
use camfort_solve::Solver;
use camfort_syntax::StatementId;

use super::claim::{self, Claim};
use super::conformance;
use super::input::CheckInput;
use super::locate::{described_computation, locate_claim};
use crate::attach::AttachedSpecification;
use crate::computations::{ArrayAccess, Computation, UndescribedArray};
use crate::spec::{MAX_EXPANSION_STEPS, Specification};

/// A claim of one specification about one array, with its verdict.
#[derive(Clone, Copy, Debug)]
pub struct CheckedClaim<'s> {
    /// The computation that the specification describes, with its reads of the array. It is `None` if no computation
    /// reads an array with this name.
    pub read: Option<(&'s Computation, Result<&'s ArrayAccess, &'s UndescribedArray>)>,
    /// Whether the claim holds, regardless of other claims on the same array.
    pub holds: bool,
}

/// The claims of operators, by their verdicts. A claim is given as in [`DetailedClaims`](super::DetailedClaims).
#[derive(Default)]
pub(crate) struct OperatorClaims {
    /// The claims that hold.
    pub confirmed: BTreeSet<(usize, usize)>,
    /// The claims that may hold with more detail, each with the assignment that it describes.
    pub open: Vec<((usize, usize), StatementId)>,
}

/// Checks the claims of all linear operators in a file.
pub(crate) fn check_operator_claims(input: CheckInput<'_>, solver: &mut dyn Solver) -> OperatorClaims {
    let mut result = OperatorClaims::default();
    let mut budget = Budget::new(MAX_EXPANSION_STEPS);
    let attachments = input.specifications.attached.iter().enumerate();
    let is_linear = |specification: &Specification| specification.operator().is_some() && !specification.is_limited();
    for (number, attachment) in attachments.filter(|(_, attachment)| is_linear(&attachment.specification)) {
        let claims = check_specification_claims(input, number, attachment, solver, &mut budget);
        for (claim, variable) in claims.iter().zip(&attachment.specification.variables) {
            let key = (number, variable.offset);
            if claim.holds {
                result.confirmed.insert(key);
                continue;
            }

            let computation =
                claim.read.map(|(computation, _)| computation).or_else(|| described_computation(input, attachment));
            // The caller describes the assignment again in detail, by itself and in one build. That would miss the
            // other statements on its line, and the weights of other builds.
            let is_alone = |computation: &&Computation| {
                computation.is_assignment
                    && computation.shared_arrays.is_empty()
                    && !computation.has_build_dependent_formula()
            };
            result.open.extend(computation.filter(is_alone).map(|computation| (key, computation.statement)));
        }
    }
    result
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
    let check_variable = |variable| match locate_claim(input, number, attachment, variable) {
        Ok(claim) => CheckedClaim {
            read: Some((claim.computation, claim.array.access)),
            holds: holds(input, claim, solver, budget),
        },
        Err(_) => CheckedClaim { read: None, holds: false },
    };
    attachment.specification.variables.iter().map(check_variable).collect()
}

/// Returns whether a claim holds, regardless of other claims on the same array.
pub(super) fn holds(input: CheckInput<'_>, claim: Claim<'_>, solver: &mut dyn Solver, budget: &mut Budget) -> bool {
    let Ok(access) = claim.array.access else { return false };
    let Ok(denoted_claim) = claim::denote(input, claim, access, budget) else { return false };
    conformance::claim_violation(input, &denoted_claim, solver).is_none()
}
