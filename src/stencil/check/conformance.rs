//! Decides whether the reads of one array satisfy the claims that the comments above the statement make about it.

use camfort_math::Budget;
use camfort_math::operator::OperatorSum;
use camfort_math::region::{Interval, RegionLanguage, UnionNormalForm};
use camfort_solve::{Answer, Solver};
use camfort_source::Span;

use super::claim::DenotedClaim;
use super::input::CheckInput;
use super::limited::{incomplete_formula, limited_violation};
use super::sets::ComparedSets;
use crate::computations::{ArrayAccess, GridAssignment, Reason};
use crate::formula::{Disagreement, LimitedFailure, MAX_WEIGHT_STEPS, Obstacle};
use crate::spec::{Approximation, Specification};

/// The way in which the code violates a claim.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Violation {
    /// A `stencil` is specified as an `access`, or the reverse (S013).
    Kind,
    /// The verdict depends on a subscript that cannot be described, for the given reason (S015 or S018).
    Undescribed(Reason, Span),
    /// A subscript uses a different loop variable from the one that the specification requires (S024).
    Direction {
        /// The first dimension, from 0, in which the code follows different loop variables than specified.
        dimension: usize,
    },
    /// The claim has `readOnce`, but an element is read twice (S012).
    RepeatedRead,
    /// The offsets that are read differ from the specified region (S010). At least one example offset is present.
    Region {
        /// An index vector that the code reads but the specification does not allow.
        not_allowed: Option<Vec<i64>>,
        /// An index vector that the specification requires but the code does not read.
        not_read: Option<Vec<i64>>,
    },
    /// The solver could not decide, for the given reason (S016).
    Undecided(String),
    /// The reads differ from the specified region only in their fixed indices (S025).
    FixedIndex {
        /// An index vector that the code reads but the specification does not allow.
        not_allowed: Option<Vec<i64>>,
        /// An index vector that the specification requires but the code does not read.
        not_read: Option<Vec<i64>>,
    },
    /// No element is read twice, but the claim lacks `readOnce` in the paper's model (S011).
    MissingReadOnce,
    /// The weights differ from those of the operator (S030), or agree only for certain unknown values (S018).
    Weights(Box<Disagreement>),
    /// The formula fails a test of its `limited` operator (S030).
    Limited(Box<LimitedFailure>),
    /// The claim is an operator, but the weights are unknown (S018).
    UnknownWeights(Obstacle),
}

impl Violation {
    /// Returns whether changing the array references in the code could remove the violation.
    pub(super) fn is_fixable_in_code(&self) -> bool {
        use Violation::*;
        match self {
            Undescribed(..) | Direction { .. } | RepeatedRead | Region { .. } | FixedIndex { .. } | Weights(_) => true,
            Kind | Undecided(_) | MissingReadOnce | Limited(_) | UnknownWeights(_) => false,
        }
    }

    /// Returns the priority of the violation. For each array, only the violation with the lowest number is reported.
    pub(super) fn priority(&self) -> u8 {
        match self {
            Violation::Kind | Violation::Undescribed(..) => 0,
            Violation::Direction { .. } => 1,
            Violation::Region { .. } => 2,
            Violation::Undecided(_) => 3,
            Violation::FixedIndex { .. } => 4,
            Violation::RepeatedRead => 5,
            Violation::Weights(_) | Violation::Limited(_) => 6,
            Violation::UnknownWeights(_) => 7,
            Violation::MissingReadOnce => 8,
        }
    }
}

/// Returns how an array's reads violate one claim, or `None` if the claim holds.
pub(super) fn claim_violation(
    input: CheckInput<'_>,
    DenotedClaim { claim, access, denotation }: &DenotedClaim<'_>,
    solver: &mut dyn Solver,
) -> Option<Violation> {
    let specification = &claim.attached.specification;
    if let Some(sum) = specification.operator().filter(|_| specification.is_limited()) {
        return incomplete_formula(claim)
            .map(Violation::UnknownWeights)
            .or_else(|| region_violation(input, access, specification, &denotation.union, solver))
            .or_else(|| limited_violation(input, claim, access, sum));
    }
    // The reads of one iteration say nothing about the total of a loop.
    if let Err(obstacle @ Obstacle::InnerLoop(_)) = claim.formula() {
        return Some(Violation::UnknownWeights(obstacle.clone()));
    }
    region_violation(input, access, specification, &denotation.union, solver).or_else(|| {
        weights_violation(claim.formula(), access, specification.operator()?, &mut Budget::new(MAX_WEIGHT_STEPS))
    })
}

/// Returns how the reads violate a specification whose region is already evaluated, or `None` if they agree with it.
/// Weights are not compared.
pub(super) fn region_violation(
    input: CheckInput<'_>,
    access: &ArrayAccess,
    specification: &Specification,
    region: &UnionNormalForm<Interval>,
    solver: &mut dyn Solver,
) -> Option<Violation> {
    let violation = described_violation(access, specification, region, solver);
    let is_constrained = |dimension: usize| region.constraints_in(dimension).next().is_some();
    // An unknown index is within a region only if the region allows every index, and no offset is known to be read.
    let is_affected = violation.is_some() || specification.approximation == Approximation::AtLeast;
    let open = access.open_subscripts.iter().find(|open| is_affected && is_constrained(open.dimension));
    let other_length = access.other_length.map(|span| Violation::Undescribed(Reason::SectionLength, span));
    // In the paper, a region without `readOnce` claims that some element is read twice.
    let lacks_read_once = input.language == RegionLanguage::Paper
        && access.read_once
        && !specification.read_once
        && specification.operator().is_none();
    let missing_read_once = lacks_read_once.then_some(Violation::MissingReadOnce);
    open.map(|open| Violation::Undescribed(open.reason, open.span)).or(violation).or(missing_read_once).or(other_length)
}

/// Returns how the weights of an array differ from an operator, or `None` if they agree.
pub(super) fn weights_violation(
    formula: Result<&GridAssignment, &Obstacle>,
    access: &ArrayAccess,
    operator: &OperatorSum,
    budget: &mut Budget,
) -> Option<Violation> {
    match formula.map_err(Obstacle::clone).and_then(|formula| formula.verdict(access, operator, budget)) {
        Ok(disagreement) => disagreement.map(|disagreement| Violation::Weights(Box::new(disagreement))),
        Err(obstacle) => Some(Violation::UnknownWeights(obstacle)),
    }
}

/// Like [`region_violation`], but takes an unknown index to be every index.
fn described_violation(
    access: &ArrayAccess,
    specification: &Specification,
    region: &UnionNormalForm<Interval>,
    solver: &mut dyn Solver,
) -> Option<Violation> {
    // An operator means the same wherever the result is stored.
    if specification.kind != access.kind && specification.operator().is_none() {
        return Some(Violation::Kind);
    }
    let sets = ComparedSets::new(&access.reads, region);
    let difference = find_difference(&sets, specification.approximation, solver);
    // A wrong loop variable explains a difference, but is not one by itself: `a(i,:)` includes `a(i,i)`.
    if difference.is_some()
        && let Some(dimension) = sets.mismatched_dimension(specification.approximation)
    {
        return Some(Violation::Direction { dimension });
    }
    match difference {
        // If the sets agree once all fixed indices count as equal, the offsets are right. The fault is then an index
        // such as the 2 in `a(i,2)`, which has a separate rule.
        Some(Violation::Region { not_allowed, not_read })
            if sets.has_fixed_index()
                && find_difference(&sets.with_fixed_merged(), specification.approximation, solver).is_none() =>
        {
            Some(Violation::FixedIndex { not_allowed, not_read })
        }
        // A wrong offset often repeats another read, and is the fault to report.
        None if specification.read_once && !access.read_once => Some(Violation::RepeatedRead),
        violation => violation,
    }
}

/// Finds an index vector that is in only one of two sets: the indices that the code reads, and the specified indices.
/// Differences that `atMost` or `atLeast` allows are ignored.
fn find_difference(sets: &ComparedSets, approximation: Approximation, solver: &mut dyn Solver) -> Option<Violation> {
    let ComparedSets { code, specified, .. } = sets;
    let mut not_allowed = None;
    let mut not_read = None;
    if approximation != Approximation::AtLeast {
        match solver.difference(code, specified) {
            Answer::Empty => {}
            Answer::Witness(offset) => not_allowed = Some(sets.reported_witness(offset)),
            Answer::Unknown(reason) => return Some(Violation::Undecided(reason)),
        }
    }
    if approximation != Approximation::AtMost {
        match solver.difference(specified, code) {
            Answer::Empty => {}
            Answer::Witness(offset) => not_read = Some(sets.reported_witness(offset)),
            // The sets are already known to differ.
            Answer::Unknown(_) if not_allowed.is_some() => {}
            Answer::Unknown(reason) => return Some(Violation::Undecided(reason)),
        }
    }
    let has_difference = not_allowed.is_some() || not_read.is_some();
    has_difference.then_some(Violation::Region { not_allowed, not_read })
}
