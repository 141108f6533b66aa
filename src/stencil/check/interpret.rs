//! Interprets the subscripts that have no DO variable in the way that their specifications do.

use std::collections::BTreeMap;

use camfort_math::region::{Component, DecodedIndex};
use camfort_syntax::StatementId;

use super::claim::{Claim, arrays, evaluate_region};
use super::input::CheckInput;
use super::locate::locate_claim;
use crate::attach::AttachedSpecification;
use crate::computations::{ArrayAccess, Computation, Interpretation, UndescribedArray};

/// New descriptions of arrays, keyed by the statement and the array's position in its computation.
pub(crate) type Descriptions = BTreeMap<(StatementId, usize), Result<ArrayAccess, UndescribedArray>>;

/// Describes each specified array that has several interpretations by the one that its specifications use.
pub(crate) fn describe_as_specified(input: CheckInput<'_>) -> Descriptions {
    let mut groups: BTreeMap<(StatementId, usize), (&Computation, Vec<&AttachedSpecification>)> = BTreeMap::new();
    for (number, attachment) in input.specifications.attached.iter().enumerate() {
        for name in &attachment.specification.variables {
            let Ok(Claim { computation, array, .. }) = locate_claim(input, number, attachment, name) else { continue };
            let index = arrays(computation).position(|candidate| candidate.key() == array.key());
            if let Some(index) = index.filter(|index| computation.interpretations.contains_key(index)) {
                groups.entry((computation.statement, index)).or_insert((computation, Vec::new())).1.push(attachment);
            }
        }
    }
    let mut descriptions = Descriptions::new();
    for ((statement, array_index), (computation, claims)) in groups {
        let candidates = &computation.interpretations[&array_index];
        let mut description =
            candidates.describe(&computation.left, &interpretations(input, &claims, candidates.rank()));
        if let (Ok(access), Ok(inferred_access)) = (&mut description, &computation.arrays[array_index]) {
            access.inferred = (access.reads != inferred_access.reads).then(|| Box::new(inferred_access.clone()));
        }
        descriptions.insert((statement, array_index), description);
    }
    descriptions
}

/// Returns the interpretation of each dimension that the specifications of an array use.
pub(super) fn interpretations(
    input: CheckInput<'_>,
    claims: &[&AttachedSpecification],
    rank: usize,
) -> Vec<Interpretation> {
    let mut choices = vec![Interpretation::default(); rank];
    for region in claims.iter().flat_map(|attachment| evaluate_region(input, attachment, rank, &[])) {
        let components = region.union.schemes().iter().flat_map(|scheme| scheme.components.iter().enumerate());
        for (dimension, component) in components {
            if let Component::Within(interval) = component {
                choices[dimension].uses_offsets |= interval.direction().is_some();
                choices[dimension].uses_names |= matches!(interval.fixed_index(), Some(DecodedIndex::Named(_)));
            }
        }
    }
    choices
}
