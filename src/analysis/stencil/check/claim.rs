//! Claims: the part of a specification that describes one array.

use super::input::CheckInput;
use crate::analysis::stencil::attach::{Attached, denote_finding};
use crate::analysis::stencil::computations::{ArrayAccess, Computation, Undescribed};
use crate::analysis::stencil::spec::{Approximation, Denotation, DenoteError, SpelledName, on_paper};
use crate::diagnostics::Finding;
use crate::values::ArrayKey;

/// The part of a specification that describes one array.
#[derive(Clone, Copy, Debug)]
pub struct Claim<'s> {
    /// The index of the specification among the attached ones of the file.
    pub number: usize,
    /// The specification.
    pub attached: &'s Attached,
    /// The name in it.
    pub variable: &'s SpelledName,
    pub computation: &'s Computation,
    /// The array that the name refers to.
    pub array: ComputationArray<'s>,
}

/// A claim with the meaning of its region for the rank of the array.
#[derive(Clone, Debug)]
pub struct DenotedClaim<'s> {
    pub claim: Claim<'s>,
    /// The set that its region denotes.
    pub meaning: Denotation,
}

impl<'s> Claim<'s> {
    /// Returns the reads of the array as this claim sees them. An upper bound may leave a dimension with an unknown
    /// index unconstrained.
    pub fn access(&self) -> Result<&'s ArrayAccess, &'s Undescribed> {
        let is_upper = self.attached.specification.approximation == Approximation::AtMost;
        self.array.described.or_else(|undescribed| undescribed.at_most().filter(|_| is_upper).ok_or(undescribed))
    }
}

#[derive(Clone, Copy, Debug)]
pub struct ComputationArray<'s> {
    /// How it is read.
    pub described: Result<&'s ArrayAccess, &'s Undescribed>,
}

impl<'s> ComputationArray<'s> {
    /// Returns the key that identifies the array within its computation.
    pub fn key(&self) -> &'s ArrayKey {
        match self.described {
            Ok(access) => &access.array,
            Err(undescribed) => &undescribed.array,
        }
    }

    /// Its name as spelt in the first read.
    pub fn spelling(&self) -> &str {
        match self.described {
            Ok(access) => &access.spelling,
            Err(undescribed) => &undescribed.spelling,
        }
    }

    /// Its name in lower case. Two arrays of a computation may share it: one of a BLOCK construct and one of its host.
    pub fn name(&self) -> String {
        self.spelling().to_ascii_lowercase()
    }
}

pub fn arrays(computation: &Computation) -> impl Iterator<Item = ComputationArray<'_>> {
    computation.arrays.iter().map(|array| ComputationArray { described: array.as_ref() })
}

/// Interprets a claim for its array.
///
/// # Errors
///
/// The finding S002 or S005, if it cannot be interpreted.
pub fn denote<'s>(input: CheckInput<'s>, claim: Claim<'s>) -> Result<DenotedClaim<'s>, Box<Finding>> {
    let (rank, usual) = match claim.access() {
        Ok(access) => (access.usual.len(), access.usual.as_slice()),
        Err(undescribed) => (undescribed.classified.first().map_or(0, |read| read.coordinates.len()), &[][..]),
    };
    match meaning(input, claim.attached, rank, usual) {
        Ok(meaning) => Ok(DenotedClaim { claim, meaning }),
        Err(error) => Err(Box::new(denote_finding(input.scopes.tree, &claim.attached.text, &error))),
    }
}

/// Interprets a specification for an array of this rank, given the dimension of the left side that each dimension
/// follows by default.
///
/// # Errors
///
/// If a region variable or a dimension is invalid.
pub fn meaning(
    input: CheckInput<'_>,
    attached: &Attached,
    rank: usize,
    usual: &[Option<usize>],
) -> Result<Denotation, DenoteError> {
    let meaning = input.scopes.denote(&attached.specification.region, rank, usual, attached.unit, attached.order)?;
    Ok(match input.paper {
        true => Denotation { union: on_paper(&meaning.union), ..meaning },
        false => meaning,
    })
}
