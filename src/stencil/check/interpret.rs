//! Interprets the code in the way that its specifications do. That concerns the subscripts that are not neighbourhood
//! indices, the results of callees, the frame of a scalar, and the earlier terms of a sum.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::Budget;
use camfort_math::region::{Component, DecodedIndex, Direction, IntervalKind};
use camfort_solve::{Native, Solver};
use camfort_syntax::StatementId;

use super::checked_claim::holds;
use super::claim::{Claim, ComputationArray, DenotedClaim, denote, evaluate_region};
use super::conformance::region_violation;
use super::input::CheckInput;
use super::locate::{locate_claim, located_claims};
use crate::attach::AttachedSpecification;
use crate::builds::is_in_optional_term;
use crate::computations::{
    ArrayAccess, Computation, ComputationId, Description, DimensionUse, FormulaKind, IndexReading, Interpretation,
    Reason, RelatedConstants, UndescribedArray, first_on_line, parts_of,
};
use crate::spec::{ComputationKind, MAX_EXPANSION_STEPS, MIN_EXPANSION_STEPS};

/// New descriptions of arrays, keyed by the computation and the array's position in it.
pub(crate) type Descriptions = BTreeMap<(ComputationId, usize), Description>;

/// Describes each specified array that has several interpretations by the one that its specifications use.
/// `kind` selects the computations.
pub(crate) fn describe_as_specified(input: CheckInput<'_>, kind: FormulaKind) -> Descriptions {
    let mut groups: BTreeMap<(ComputationId, usize), Vec<Claim<'_>>> = BTreeMap::new();
    for claim @ Claim { computation, array, .. } in located_claims(input) {
        if computation.formula_kind == kind && computation.has_interpretations(array.index) {
            groups.entry((computation.id(), array.index)).or_default().push(claim);
        }
    }

    let mut descriptions = Descriptions::new();
    let mut budget = Budget::new(MAX_EXPANSION_STEPS);
    for ((id, index), claims) in groups {
        let computation = claims[0].computation;
        let mut description = fitting_description(input, &claims, &mut budget);
        // The text that a finding suggests must be the one that `infer` writes, whatever the comment uses.
        if let (Ok(access), Ok(inferred_access)) = (&mut description, &computation.arrays[index]) {
            access.inferred = Some(Box::new(ArrayAccess { classified: Vec::new(), ..inferred_access.clone() }));
        }
        descriptions.insert((id, index), description);
    }
    descriptions
}

/// Describes an array by the [`interpretation`] of the claims on it, unless their regions hold only under one of its
/// [`alternatives`].
pub(super) fn fitting_description(input: CheckInput<'_>, claims: &[Claim<'_>], budget: &mut Budget) -> Description {
    let Claim { computation, array: ComputationArray { index, .. }, .. } = claims[0];
    let (array, spelling, [first_read, ..]) = parts_of(&computation.arrays[index]) else {
        return computation.arrays[index].clone();
    };

    // The budget is shared by the file, and one huge region must not leave the later arrays unchecked.
    budget.ensure(MIN_EXPANSION_STEPS * claims.len() as u64);
    let attachments = Vec::from_iter(claims.iter().map(|claim| claim.attached));
    let ranks = [first_read.coordinates.len(), computation.left.subscripts.len()];
    let usual = interpretation(input, &attachments, ranks, budget);
    let is_complete = !budget.is_exhausted();

    let mut fits = |description: &Description| {
        description.as_ref().is_ok_and(|access| claims.iter().all(|&claim| has_region(input, claim, access, budget)))
    };
    let mut description = computation.describe(index, &usual);
    if computation.has_constant_on_left(index) && !fits(&description) {
        let mut others = alternatives(claims, usual).into_iter().map(|other| computation.describe(index, &other));
        description = others.find(fits).unwrap_or(description);
    }
    if !is_complete || budget.is_exhausted() {
        // A region was not evaluated, so a verdict on these reads could be wrong.
        return Err(UndescribedArray::new(array, spelling, (Reason::SearchLimit, first_read.span)));
    }
    description
}

/// Returns the other true interpretations that some claims may mean. A region does not say which constants are offsets
/// from a constant on the left side.
fn alternatives(claims: &[Claim<'_>], usual: Interpretation) -> Vec<Interpretation> {
    let Claim { computation, array: ComputationArray { index, .. }, .. } = claims[0];
    let specifications = || claims.iter().map(|claim| &claim.attached.specification);
    let is_joined = computation.shared_arrays.contains_key(&index);
    let mut alternatives = Vec::new();
    if specifications().all(|specification| specification.kind == ComputationKind::Stencil) {
        let related = Interpretation { related_constants: RelatedConstants::All, ..usual.clone() };
        alternatives.push(related.clone());
        // Both assignments in `c(2) = h(1); d = h(1)` are an `access`, so their reads are joined. But a `stencil` that
        // relates the 1 to the 2 can only describe the first.
        if is_joined && computation.kind_of(index) == ComputationKind::Access {
            alternatives.push(Interpretation { selects_stencils: true, ..related });
        }
    }

    // In `b(2) = a(m+1) - a(m)`, a named constant may be an origin by itself. A short form would then leave it open.
    if !specifications().any(|specification| specification.region.has_short_form()) {
        let by_names =
            |usage: &DimensionUse| DimensionUse { uses_fixed: true, relates_constants: false, ..usage.clone() };
        alternatives.push(Interpretation { dimensions: usual.dimensions.iter().map(by_names).collect(), ..usual });
        // The region of several statements does not show which of its terms belongs to which.
        if is_joined {
            alternatives.extend(computation.arrays[index].iter().map(|access| access.interpretation.clone()));
        }
    }
    alternatives
}

/// Returns whether some reads have the region of a claim, whatever their weights.
fn has_region(input: CheckInput<'_>, claim: Claim<'_>, access: &ArrayAccess, budget: &mut Budget) -> bool {
    let Ok(DenotedClaim { denotation, .. }) = denote(input, claim, access, budget) else { return false };
    region_violation(input, access, &claim.attached.specification, &denotation.union, &mut Native::default()).is_none()
}

/// Returns the interpretation that the specifications of an array use, given its rank and that of the left side.
pub(super) fn interpretation(
    input: CheckInput<'_>,
    claims: &[&AttachedSpecification],
    [rank, left_rank]: [usize; 2],
    budget: &mut Budget,
) -> Interpretation {
    let mut dimensions = vec![DimensionUse { uses_names: true, ..DimensionUse::default() }; rank];
    let mut has_free_origin = false;
    let (operators, regions): (Vec<&AttachedSpecification>, Vec<_>) =
        claims.iter().copied().partition(|claim| claim.specification.operator().is_some());
    for attachment in regions.into_iter().chain(operators) {
        let Ok(region) = evaluate_region(input, attachment, rank, None, budget) else { continue };
        for (dimension, component) in
            region.union.schemes().iter().flat_map(|scheme| scheme.components.iter().enumerate())
        {
            let (usage, Component::Within(interval)) = (&mut dimensions[dimension], component) else { continue };
            // A region may fix the index in a dimension that an operator does not name.
            let operator = attachment.specification.operator();
            if usage.uses_fixed && operator.is_some_and(|sum| sum.direction(dimension + 1).is_none()) {
                continue;
            }
            usage.uses_offsets |= interval.direction().is_some();
            usage.uses_fixed |= interval.direction().is_none();
            usage.listed_indices.extend(interval.fixed_index().and_then(DecodedIndex::encode));
            usage.is_window |= interval.direction().is_some() && interval.kind() != IntervalKind::Pointed;
            usage.uses_frame |= matches!(interval.direction(), Some(Direction::Along(number)) if number > left_rank);
            has_free_origin |= interval.direction() == Some(Direction::Free) || usage.uses_frame;
        }
    }
    let is_stencil = |claim: &&&AttachedSpecification| claim.specification.kind == ComputationKind::Stencil;
    for (number, usage) in (1..).zip(&mut dimensions) {
        usage.is_window &= !usage.uses_fixed;
        usage.relates_constants =
            claims.iter().filter(is_stencil).any(|claim| claim.specification.region.names_offsets_in(number));
    }
    let ignores_frame = claims.iter().find(is_stencil).is_none();
    let has_pointed = claims.iter().filter(is_stencil).any(|claim| claim.specification.region.has_pointed());
    let related_constants = if has_pointed { RelatedConstants::Lone } else { RelatedConstants::Evident };
    Interpretation { dimensions, has_free_origin, ignores_frame, related_constants, selects_stencils: false }
}

/// Returns the indices of the computations whose specifications describe the total of a sum, and not the increment.
pub(crate) fn specified_totals(input: CheckInput<'_>, solver: &mut dyn Solver) -> Vec<usize> {
    let mut indices = Vec::new();
    let mut budget = Budget::new(MAX_EXPANSION_STEPS);
    for (index, increment) in input.computations.iter().enumerate() {
        let Some(total) = &increment.total else { continue };
        let of_increment = agreements(input, increment, solver, &mut budget);
        let of_total = agreements(input, total, solver, &mut budget);
        let count = |claims: &[Agreement]| claims.iter().filter(|&&claim| claim == Agreement::Full).count();
        if count(&of_increment) >= of_total.len() {
            continue;
        }

        // If both fail alike, the earlier terms tell. Where they have no comments, this one is meant to cover them.
        let is_specified = |part| attachments_of(input, part).next().is_some();
        let covers_parts = of_increment.len() < of_total.len() || !total.parts.iter().copied().any(is_specified);
        if (count(&of_total), covers_parts) > (count(&of_increment), false) {
            indices.push(index);
        }
    }
    indices
}

/// Returns the statements whose indices were [followed](IndexReading), and on which some claim does not hold.
pub(crate) fn disputed_indices(input: CheckInput<'_>, solver: &mut dyn Solver) -> BTreeSet<StatementId> {
    let budget = &mut Budget::new(MAX_EXPANSION_STEPS);
    let followed = input.computations.iter().filter(|found| found.index_reading == IndexReading::Followed);
    let disputed = followed.filter(|computation| least_agreement(input, computation, solver, budget) < Agreement::Full);
    disputed.map(|computation| computation.statement).collect()
}

/// Returns the candidates that agree better with their specifications than the present ones, and have the
/// regions of all. Each comes with the index of the computation that it replaces.
pub(crate) fn better_computations(
    input: CheckInput<'_>,
    candidates: Vec<Computation>,
    solver: &mut dyn Solver,
) -> Vec<(usize, Computation)> {
    let budget = &mut Budget::new(MAX_EXPANSION_STEPS);
    let replacement = |candidate: Computation| {
        let index = input.computations.binary_search_by_key(&candidate.id(), Computation::id).ok()?;
        let present = &input.computations[index];
        let is_better = present.index_reading == IndexReading::Followed
            && least_agreement(input, &candidate, solver, budget) > least_agreement(input, present, solver, budget);
        is_better.then(|| (index, Computation { is_root: present.is_root, is_part: present.is_part, ..candidate }))
    };
    candidates.into_iter().filter_map(replacement).collect()
}

/// The degree to which a claim agrees with the code.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Agreement {
    None,
    /// Only the region agrees. The weights may still do so with more detail.
    Region,
    Full,
}

/// Returns the agreement of the worst claim on a computation, or on its total if that is better.
fn least_agreement(
    input: CheckInput<'_>,
    computation: &Computation,
    solver: &mut dyn Solver,
    budget: &mut Budget,
) -> Agreement {
    let mut least = |computation| agreements(input, computation, solver, budget).into_iter().min();
    let own = least(computation).unwrap_or(Agreement::Full);
    computation.total.as_deref().filter(|_| own < Agreement::Full).and_then(least).map_or(own, |total| total.max(own))
}

/// Returns the specifications above a statement and above the constructs around it, with their indices.
fn attachments_of(
    input: CheckInput<'_>,
    statement: StatementId,
) -> impl Iterator<Item = (usize, &AttachedSpecification)> {
    let first = first_on_line(input.scopes.tree, statement);
    let applies = move |(_, attachment): &(usize, &AttachedSpecification)| {
        (attachment.statement..=attachment.construct_end.unwrap_or(attachment.statement)).contains(&first)
    };
    input.specifications.attached.iter().enumerate().filter(applies)
}

/// Returns the agreement of each claim on an array that a computation reads.
fn agreements(
    input: CheckInput<'_>,
    computation: &Computation,
    solver: &mut dyn Solver,
    budget: &mut Budget,
) -> Vec<Agreement> {
    let whole_file = input;
    let input = CheckInput { computations: std::slice::from_ref(computation), ..input };
    let mut agreements = Vec::new();
    for (number, attachment) in attachments_of(input, computation.statement) {
        for name in &attachment.specification.variables {
            // The claim may belong to the other part of a one-line IF.
            let is_elsewhere = |claim: Claim<'_>| claim.computation.is_assignment != computation.is_assignment;
            if locate_claim(whole_file, number, attachment, name).is_ok_and(is_elsewhere) {
                continue;
            }
            let Ok(claim) = locate_claim(input, number, attachment, name) else {
                // A claim on an optional term of an increment must not be taken for one on the earlier terms.
                if is_in_optional_term(input.scopes.tree, attachment.statement, name.text.last_name()) {
                    agreements.push(Agreement::Full);
                }
                continue;
            };
            let description = fitting_description(input, &[claim], budget);
            let array = ComputationArray { access: description.as_ref(), ..claim.array };
            let claim = Claim { array, ..claim };
            agreements.push(match &description {
                _ if holds(input, claim, solver, budget) => Agreement::Full,
                Ok(access) if has_region(input, claim, access, budget) => Agreement::Region,
                _ => Agreement::None,
            });
        }
    }
    agreements
}
