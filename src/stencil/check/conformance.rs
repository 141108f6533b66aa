//! Decides whether the reads of one array satisfy the claims that the comments above the statement make about it.

use camfort_math::region::{Interval, UnionNormalForm};
use camfort_solve::{Answer, Solver};

use super::claim::DenotedClaim;
use super::sets::ComparedSets;
use crate::computations::{ArrayAccess, RelativeRead, RelativeReads};
use crate::spec::{Approximation, ComputationKind, Specification};

/// The properties of an array's reads that a specification describes.
#[derive(Clone, Copy, Debug)]
pub(super) struct ArrayReads<'r> {
    /// Whether the reads form a `stencil` or an `access`.
    pub kind: ComputationKind,
    /// The reads of the array. There is at least one.
    pub reads: &'r [RelativeRead],
    /// Whether no element is read twice.
    pub read_once: bool,
}

impl<'r> From<&'r ArrayAccess> for ArrayReads<'r> {
    fn from(access: &'r ArrayAccess) -> Self {
        ArrayReads { kind: access.kind, reads: &access.reads, read_once: access.read_once }
    }
}

impl<'r> From<&'r RelativeReads> for ArrayReads<'r> {
    fn from(relation: &'r RelativeReads) -> Self {
        ArrayReads { kind: relation.kind, reads: &relation.reads, read_once: relation.read_once }
    }
}

/// The way in which the code violates a claim.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Violation {
    /// A `stencil` is specified as an `access`, or the reverse (S013).
    Kind,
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
    /// No element is read twice, but the claim lacks `readOnce` (S011).
    MissingReadOnce,
}

impl Violation {
    /// Returns whether changing the array references in the code could remove the violation.
    pub(super) fn is_fixable_in_code(&self) -> bool {
        use Violation::*;
        match self {
            Direction { .. } | RepeatedRead | Region { .. } | FixedIndex { .. } => true,
            Kind | Undecided(_) | MissingReadOnce => false,
        }
    }

    /// Returns the priority of the violation. For each array, only the violation with the lowest number is reported.
    fn priority(&self) -> u8 {
        match self {
            Violation::Kind => 0,
            Violation::Direction { .. } => 1,
            Violation::RepeatedRead => 2,
            Violation::Region { .. } => 3,
            Violation::Undecided(_) => 4,
            Violation::FixedIndex { .. } => 5,
            Violation::MissingReadOnce => 6,
        }
    }
}

/// Returns the violation with the highest priority among the claims on one array, and the violated claim. Returns
/// `None` if all claims hold.
pub(super) fn first_violation(
    reads: ArrayReads<'_>,
    claims: &[DenotedClaim<'_>],
    solver: &mut dyn Solver,
) -> Option<(Violation, usize)> {
    let violation = |(index, claim)| Some((claim_violation(reads, claim, solver)?, index));
    claims.iter().enumerate().filter_map(violation).min_by_key(|(violation, _)| violation.priority())
}

/// Returns how an array's reads violate one claim, or `None` if the claim holds.
pub(super) fn claim_violation(
    reads: ArrayReads<'_>,
    claim: &DenotedClaim<'_>,
    solver: &mut dyn Solver,
) -> Option<Violation> {
    specification_violation(reads, &claim.claim.attached.specification, &claim.denotation.union, solver)
}

/// Returns how the reads violate a specification whose region is already evaluated, or `None` if the specification
/// holds.
pub(super) fn specification_violation(
    array_reads: ArrayReads<'_>,
    specification: &Specification,
    region: &UnionNormalForm<Interval>,
    solver: &mut dyn Solver,
) -> Option<Violation> {
    if specification.kind != array_reads.kind {
        return Some(Violation::Kind);
    }
    let sets = ComparedSets::new(array_reads.reads, region);
    if let Some(dimension) = sets.mismatched_dimension(specification.approximation) {
        return Some(Violation::Direction { dimension });
    }
    if specification.read_once && !array_reads.read_once {
        return Some(Violation::RepeatedRead);
    }
    match find_difference(&sets, specification.approximation, solver) {
        Some(Violation::Region { not_allowed, not_read })
            if sets.has_fixed_index()
                && find_difference(&sets.with_fixed_merged(), specification.approximation, solver).is_none() =>
        {
            Some(Violation::FixedIndex { not_allowed, not_read })
        }
        None if !specification.read_once && array_reads.read_once => Some(Violation::MissingReadOnce),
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
