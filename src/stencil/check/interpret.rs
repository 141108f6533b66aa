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
    for (number, attached) in input.specifications.attached.iter().enumerate() {
        for name in &attached.specification.variables {
            let Ok(Claim { computation, array, .. }) = locate_claim(input, number, attached, name) else { continue };
            let index = arrays(computation).position(|candidate| candidate.key() == array.key());
            if let Some(index) = index.filter(|index| computation.interpretations.contains_key(index)) {
                groups.entry((computation.statement, index)).or_insert((computation, Vec::new())).1.push(attached);
            }
        }
    }
    let mut descriptions = Descriptions::new();
    for ((statement, array_index), (computation, claims)) in groups {
        let possible = &computation.interpretations[&array_index];
        let mut description = possible.describe(&computation.left, &interpretations(input, &claims, possible.rank()));
        if let (Ok(access), Ok(inferred)) = (&mut description, &computation.arrays[array_index]) {
            access.inferred = (access.reads != inferred.reads).then(|| Box::new(inferred.clone()));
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
    let mut chosen = vec![Interpretation::default(); rank];
    for region in claims.iter().flat_map(|attached| evaluate_region(input, attached, rank, &[])) {
        let components = region.union.schemes().iter().flat_map(|scheme| scheme.components.iter().enumerate());
        for (dimension, component) in components {
            if let Component::Within(interval) = component {
                chosen[dimension].uses_offsets |= interval.direction().is_some();
                chosen[dimension].uses_names |= matches!(interval.fixed_index(), Some(DecodedIndex::Named(_)));
            }
        }
    }
    chosen
}
