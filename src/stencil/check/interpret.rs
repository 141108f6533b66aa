//! Interprets the subscripts that are not neighbourhood indices in the way that their specifications do.

use std::collections::BTreeMap;

use camfort_math::Budget;
use camfort_math::region::{Component, DecodedIndex, Direction};

use super::claim::{Claim, evaluate_region};
use super::input::CheckInput;
use super::locate::locate_claim;
use crate::attach::AttachedSpecification;
use crate::computations::{
    ArrayAccess, Computation, ComputationId, Description, DimensionUse, Interpretation, Reason, UndescribedArray,
    parts_of,
};
use crate::spec::{MAX_EXPANSION_STEPS, MIN_EXPANSION_STEPS};

/// New descriptions of arrays, keyed by the computation and the array's position in it.
pub(crate) type Descriptions = BTreeMap<(ComputationId, usize), Description>;

/// Describes each specified array that has several interpretations by the one that its specifications use.
/// `is_detailed` selects the kind of computations.
pub(crate) fn describe_as_specified(input: CheckInput<'_>, is_detailed: bool) -> Descriptions {
    if input.paper {
        return Descriptions::new();
    }

    let mut groups: BTreeMap<(ComputationId, usize), (&Computation, Vec<&AttachedSpecification>)> = BTreeMap::new();
    for (number, attachment) in input.specifications.attached.iter().enumerate() {
        for name in &attachment.specification.variables {
            let Ok(Claim { computation, array, .. }) = locate_claim(input, number, attachment, name) else { continue };
            if computation.is_detailed == is_detailed && computation.has_interpretations(array.index) {
                groups.entry((computation.id(), array.index)).or_insert((computation, Vec::new())).1.push(attachment);
            }
        }
    }

    let mut descriptions = Descriptions::new();
    let mut budget = Budget::new(MAX_EXPANSION_STEPS);
    for ((id, index), (computation, claims)) in groups {
        let (.., reads) = parts_of(&computation.arrays[index]);
        // The budget is shared by the file, and one huge region must not leave the later arrays unchecked.
        budget.ensure(MIN_EXPANSION_STEPS * claims.len() as u64);
        let interpretation = interpretation(input, &claims, reads[0].coordinates.len(), &mut budget);
        let mut description = computation.describe(index, &interpretation);
        if budget.is_exhausted() {
            // The interpretation lacks a region, so a verdict on these reads could be wrong.
            let (array, spelling, _) = parts_of(&description);
            description = Err(UndescribedArray::new(array, spelling, (Reason::SearchLimit, reads[0].span)));
        }
        // The text that a finding suggests must be the one that `infer` writes, whatever the comment uses.
        if let (Ok(access), Ok(inferred_access)) = (&mut description, &computation.arrays[index]) {
            access.inferred = Some(Box::new(ArrayAccess { classified: Vec::new(), ..inferred_access.clone() }));
        }
        descriptions.insert((id, index), description);
    }
    descriptions
}

/// Returns the interpretation that the specifications of an array use.
pub(super) fn interpretation(
    input: CheckInput<'_>,
    claims: &[&AttachedSpecification],
    rank: usize,
    budget: &mut Budget,
) -> Interpretation {
    let mut dimensions = vec![DimensionUse { uses_names: true, ..DimensionUse::default() }; rank];
    let mut has_free_origin = false;
    for region in claims.iter().flat_map(|attachment| evaluate_region(input, attachment, rank, None, budget)) {
        for (dimension, component) in
            region.union.schemes().iter().flat_map(|scheme| scheme.components.iter().enumerate())
        {
            let (usage, Component::Within(interval)) = (&mut dimensions[dimension], component) else { continue };
            usage.uses_offsets |= interval.direction().is_some();
            usage.uses_fixed |= interval.direction().is_none();
            usage.listed_indices.extend(interval.fixed_index().and_then(DecodedIndex::encode));
            has_free_origin |= interval.direction() == Some(Direction::Free);
        }
    }
    Interpretation { dimensions, has_free_origin }
}
