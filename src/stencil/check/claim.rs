//! Claims: the part of a specification that describes one array.

use camfort_diagnostics::Finding;
use camfort_semantics::values::ArrayKey;

use super::input::CheckInput;
use crate::attach::{AttachedSpecification, denote_finding};
use crate::computations::{ArrayAccess, Computation, UndescribedArray};
use crate::spec::{Approximation, Denotation, DenoteError, SpelledName, to_paper_model};

/// The part of a specification that describes one array.
#[derive(Clone, Copy, Debug)]
pub(super) struct Claim<'s> {
    /// The index of the specification among the attached specifications of the file.
    pub specification_index: usize,
    /// The specification that makes this claim.
    pub attached: &'s AttachedSpecification,
    /// The array's name as written in the specification.
    pub variable: &'s SpelledName,
    pub computation: &'s Computation,
    /// The array that the name refers to.
    pub array: ComputationArray<'s>,
}

/// A claim together with its region, evaluated for the rank of the array.
#[derive(Clone, Debug)]
pub(super) struct DenotedClaim<'s> {
    pub claim: Claim<'s>,
    /// The set of offsets that the claim's region denotes.
    pub denotation: Denotation,
}

impl DenotedClaim<'_> {
    pub(super) fn approximation(&self) -> Approximation {
        self.claim.attached.specification.approximation
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct ComputationArray<'s> {
    /// The position of the array in its computation.
    pub index: usize,
    /// The reads of the array, or the reason why they cannot be described.
    pub access: Result<&'s ArrayAccess, &'s UndescribedArray>,
}

impl<'s> ComputationArray<'s> {
    /// Returns the key that identifies the array within its computation.
    pub(super) fn key(&self) -> &'s ArrayKey {
        self.access.map_or_else(|undescribed| &undescribed.array, |access| &access.array)
    }

    /// The array's name as spelt in the first read.
    pub(super) fn spelling(&self) -> &'s str {
        self.access.map_or_else(|undescribed| &undescribed.spelling, |access| &access.spelling)
    }

    /// Returns the array's name in lower case. Two arrays of a computation may have the same name, if one is declared
    /// in a BLOCK construct and the other outside it.
    pub(super) fn name(&self) -> String {
        self.spelling().to_ascii_lowercase()
    }
}

pub(super) fn arrays(computation: &Computation) -> impl Iterator<Item = ComputationArray<'_>> {
    computation.arrays.iter().enumerate().map(|(index, array)| ComputationArray { index, access: array.as_ref() })
}

/// Evaluates the region of a claim for the claim's array.
///
/// # Errors
///
/// The finding S002 or S005, if the region has an unknown variable or an invalid dimension.
pub(super) fn denote<'s>(input: CheckInput<'s>, claim: Claim<'s>) -> Result<DenotedClaim<'s>, Box<Finding>> {
    let (rank, default_dimensions) = match claim.array.access {
        Ok(access) => (access.default_dimensions.len(), access.default_dimensions.as_slice()),
        Err(undescribed) => (undescribed.classified.first().map_or(0, |read| read.coordinates.len()), &[][..]),
    };
    match evaluate_region(input, claim.attached, rank, default_dimensions) {
        Ok(denotation) => Ok(DenotedClaim { claim, denotation }),
        Err(error) => Err(Box::new(denote_finding(input.scopes.tree, &claim.attached.text, &error))),
    }
}

/// Evaluates the region of a specification for an array of the given rank. `default_dimensions` maps each array
/// dimension to the dimension of the assignment's left side whose loop variable it uses by default.
///
/// # Errors
///
/// If a region variable or a dimension is invalid.
pub(super) fn evaluate_region(
    input: CheckInput<'_>,
    attachment: &AttachedSpecification,
    rank: usize,
    default_dimensions: &[Option<usize>],
) -> Result<Denotation, DenoteError> {
    let AttachedSpecification { specification, unit, order, .. } = attachment;
    let denotation = input.scopes.denote(&specification.region, rank, default_dimensions, *unit, *order)?;
    Ok(if input.paper { Denotation { union: to_paper_model(&denotation.union), ..denotation } } else { denotation })
}
