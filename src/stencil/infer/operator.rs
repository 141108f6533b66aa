//! Chooses the operator that replaces the region of an array.

use camfort_math::operator::OperatorSum;
use camfort_math::region::{DecodedIndex, Direction};

use crate::computations::{ArrayAccess, Computation, Interpretation, Offsets, RelativeRead};
use crate::spec::{Region, RegionEnvironment, denote};

/// The length up to which an operator is written, even if the region is shorter.
const MAX_LENGTH: usize = 100;

/// Returns the operator of the array at a position in a computation, if it has one that catches every slip in one
/// subscript that its region catches. `access` is the description from which that region is inferred.
///
/// The reads are measured as `check` measures them for an operator, so `check` accepts the result.
pub fn operator_of(computation: &Computation, index: usize, access: &ArrayAccess) -> Option<OperatorSum> {
    let formula = computation.formula_for(index).ok()?;
    let rank = access.default_dimensions.len();
    if access.reads.iter().all(|read| read.offsets == access.reads[0].offsets)
        || !(0..rank).all(|dimension| is_implied(access, dimension))
    {
        return None;
    }
    let has_choice = computation.has_interpretations(index);
    let measured = has_choice.then(|| computation.describe(index, &Interpretation::all_offsets(rank)).ok());
    let measured =
        measured.as_ref().map_or(Some(access), Option::as_ref).filter(|measured| measured.kind == access.kind)?;
    let mut sum = formula.weights(measured).ok()?.operator()?;
    for operator in sum.terms.iter_mut().flat_map(|term| &mut term.operators) {
        let codes = |access: &ArrayAccess| {
            Offsets::from_iter(access.reads.iter().map(|read| read.offsets[operator.dimension - 1]))
        };
        // The region may take the numbers in a dimension for components.
        let code = Some(codes(measured)).filter(|measured| *measured == codes(access))?[0]?;
        operator.direction = DecodedIndex::decode(code).direction()?;
    }
    let region = Region::Operator { sum: sum.clone(), dimension_offset: 0 };
    let (default_dimensions, pointed) = (&measured.default_dimensions, &measured.pointed_components());
    let points = denote(&region, rank, &RegionEnvironment { default_dimensions, pointed, ..RegionEnvironment::EMPTY })
        .ok()?
        .union;
    let is_allowed = |offsets: &Offsets| points.contains(&Vec::from_iter(offsets.iter().flatten().copied()));
    (measured.reads.iter().all(|read| is_allowed(&read.offsets)) && sum.to_string().len() <= MAX_LENGTH).then_some(sum)
}

/// Returns whether a slip in a dimension is caught although an operator does not say whether it is free or fixed, or at
/// which index. That is so if the region does not say it either, or if two references must agree.
pub(super) fn is_implied(access: &ArrayAccess, dimension: usize) -> bool {
    let index = |read: &RelativeRead| read.offsets[dimension].map(DecodedIndex::decode);
    let first = &access.reads[0];
    let has_two_references = || access.reads.iter().any(|read| read.span != first.span);
    let is_fixed = |read: &RelativeRead| index(read).is_some_and(|index| index.direction().is_none());
    if access.reads.iter().any(is_fixed) {
        let is_uniform = access.reads.iter().all(|read| index(read) == index(first));
        return is_uniform && has_two_references()
            || !access.interpretation.dimension(dimension).uses_fixed && access.reads.iter().all(is_fixed);
    }
    let is_free = |read: &RelativeRead| index(read) == Some(DecodedIndex::Offset(Direction::Free, 0));
    !access.reads.iter().all(is_free) || has_two_references()
}
