//! Claims: the part of a specification that describes one array.

use camfort_diagnostics::Finding;
use camfort_math::Budget;
use camfort_math::operator::OperatorSum;
use camfort_math::region::RegionLanguage;
use camfort_semantics::expression::NamePath;
use camfort_semantics::values::ArrayKey;

use super::input::CheckInput;
use super::sets::ComparedSets;
use crate::attach::{AttachedSpecification, denote_finding};
use crate::computations::{ArrayAccess, Computation, GridAssignment, UndescribedArray};
use crate::formula::Obstacle;
use crate::spec::{
    Approximation, Denotation, DenoteError, MIN_EXPANSION_STEPS, Specification, SpelledName, to_paper_model,
};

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

impl<'s> Claim<'s> {
    /// Returns the specification for this array alone, as it is printed.
    pub(super) fn text(&self) -> String {
        Specification { variables: vec![self.variable.clone()], ..self.attached.specification.clone() }.to_string()
    }

    pub(super) fn operator(&self) -> Option<&'s OperatorSum> {
        self.attached.specification.operator()
    }

    pub(super) fn formula(&self) -> Result<&'s GridAssignment, &'s Obstacle> {
        self.computation.formula_for(self.array.index)
    }
}

/// A claim together with its region, evaluated for the rank of the array.
#[derive(Clone, Debug)]
pub(super) struct DenotedClaim<'s> {
    pub claim: Claim<'s>,
    /// The reads for which the region was evaluated.
    pub access: &'s ArrayAccess,
    /// The set of offsets that the claim's region denotes.
    pub denotation: Denotation,
}

impl DenotedClaim<'_> {
    pub(super) fn approximation(&self) -> Approximation {
        self.claim.attached.specification.approximation
    }

    /// Returns the indices that the code reads and the specified indices, ready for comparison.
    pub(super) fn compared_sets(&self) -> ComparedSets {
        ComparedSets::new(&self.access.reads, &self.denotation.union)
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
    pub(super) fn spelling(&self) -> &'s NamePath {
        self.access.map_or_else(|undescribed| &undescribed.spelling, |access| &access.spelling)
    }

    /// Returns the array's name in lower case. Two arrays of a computation may have the same name, if one is declared
    /// in a BLOCK construct and the other outside it.
    pub(super) fn name(&self) -> NamePath {
        self.spelling().in_lower_case()
    }
}

pub(super) fn arrays(computation: &Computation) -> impl Iterator<Item = ComputationArray<'_>> {
    computation.arrays.iter().enumerate().map(|(index, array)| ComputationArray { index, access: array.as_ref() })
}

/// Evaluates the region of a claim for the reads of its array. All claims of a file share the budget.
///
/// # Errors
///
/// The finding S001, S002 or S005, if the region is too large, or has an unknown variable or an invalid dimension.
pub(super) fn denote<'s>(
    input: CheckInput<'s>,
    claim: Claim<'s>,
    access: &'s ArrayAccess,
    budget: &mut Budget,
) -> Result<DenotedClaim<'s>, Box<Finding>> {
    budget.ensure(MIN_EXPANSION_STEPS);
    match evaluate_region(input, claim.attached, access.default_dimensions.len(), Some(access), budget) {
        Ok(denotation) => Ok(DenotedClaim { claim, access, denotation }),
        Err(error) => Err(Box::new(denote_finding(input.scopes.tree, &claim.attached.text, &error))),
    }
}

/// Evaluates the region of a specification for the reads of an array, or else for any array of the given rank.
///
/// # Errors
///
/// If a region variable or a dimension is invalid, or the region is too large.
pub(super) fn evaluate_region(
    input: CheckInput<'_>,
    attachment: &AttachedSpecification,
    rank: usize,
    access: Option<&ArrayAccess>,
    budget: &mut Budget,
) -> Result<Denotation, DenoteError> {
    let AttachedSpecification { specification, unit, order, .. } = attachment;
    let mut denotation = input.scopes.denote(&specification.region, rank, access, *unit, *order, budget)?;
    if input.language == RegionLanguage::Paper {
        denotation.union = to_paper_model(&denotation.union);
    }
    Ok(denotation)
}
