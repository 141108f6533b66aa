//! Chooses the short forms that replace a full region: an operator, or `pointed` without arguments.
//!
//! A short form is chosen only if it catches every slip in one subscript that the full region catches.

use std::borrow::Cow;

use camfort_math::Budget;
use camfort_math::operator::{OperatorSum, Term};
use camfort_math::region::{Component, DecodedIndex, Direction, Interval};

use crate::computations::{ArrayAccess, Computation, Interpretation, Offsets, RelativeRead};
use crate::formula::{MAX_WEIGHT_STEPS, NamedWeights, OperatorCache, StatedNames};
use crate::spec::{ComputationKind, MAX_EXPANSION_STEPS, Region, RegionEnvironment, denote};

/// The length, without named factors, up to which an operator is written, even if the region is shorter.
const MAX_LENGTH: usize = 100;

/// Returns the operator of the array at a position in a computation, if it has one. `access` is the description from
/// which its region is inferred.
pub fn operator_of(
    computation: &Computation,
    index: usize,
    access: &ArrayAccess,
    cache: Option<&OperatorCache>,
) -> Option<NamedWeights> {
    let formula = computation.formula_for(index).ok()?;
    let rank = access.default_dimensions.len();
    if access.reads.iter().all(|read| read.offsets == access.reads[0].offsets)
        || !(0..rank).all(|dimension| is_implied(access, dimension))
    {
        return None;
    }
    let measured = &*measured_as(computation, index, access, &Interpretation::all_offsets(rank))?;
    let weights = formula.weights(measured, StatedNames::default()).ok()?;
    let NamedWeights { mut sum, may_mislead } =
        cache.map_or_else(|| weights.operator(), |cache| cache.operator(&weights))?;
    // In `a(i) = a(i) + a(i-1)`, the neighbour is a running total and not a value of the same field.
    let is_total = |term: &Term| term.derivative() == 0 && !term.operators.is_empty() && term.factor.numer().abs() > 1;
    if computation.left.array.as_ref() == Some(&access.array) && sum.terms.iter().any(is_total) {
        return None;
    }
    for term in &mut sum.terms {
        term.names = term.names.powers().map(|(name, power)| (formula.spelling_of(name), power)).collect();
    }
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
    let environment = RegionEnvironment { default_dimensions, pointed, ..RegionEnvironment::EMPTY };
    let points = denote(&region, rank, &environment, &mut Budget::new(MAX_EXPANSION_STEPS)).ok()?.union;
    let is_allowed = |offsets: &Offsets| points.contains(&Vec::from_iter(offsets.iter().flatten().copied()));
    let is_short = sum.without_names().to_string().len() <= MAX_LENGTH;
    (is_short && measured.reads.iter().all(|read| is_allowed(&read.offsets)))
        .then_some(NamedWeights { sum, may_mislead })
}

/// Returns an inferred operator with the named factors of a stated one, if the array at a position in a computation has
/// these. Each term takes those of a term with the same derivative, or else of the first.
pub(super) fn with_factors_of(
    computation: &Computation,
    index: usize,
    inferred: &OperatorSum,
    stated: &OperatorSum,
) -> Option<OperatorSum> {
    let derivatives = |term: &Term| Vec::from_iter(term.operators.iter().map(|own| (own.dimension, own.derivative)));
    let mut sum = Some(inferred.clone()).filter(|_| !stated.names().is_empty())?;
    for term in &mut sum.terms {
        let counterpart = stated.terms.iter().find(|own| derivatives(own) == derivatives(term));
        term.names = counterpart.or(stated.terms.first())?.names.clone();
    }
    let (formula, access) = (computation.formula_for(index).ok()?, computation.arrays[index].as_ref().ok()?);
    (formula.verdict(access, &sum, &mut Budget::new(MAX_WEIGHT_STEPS)) == Ok(None)).then_some(sum)
}

/// Returns the meaning of `pointed` without arguments for each dimension of the array at a position in a computation,
/// or `None` for a dimension that must be named. The list is empty if this form cannot be used. `names_fixed` selects
/// regions that name every fixed index.
pub(super) fn implied_components(
    computation: &Computation,
    index: usize,
    access: &ArrayAccess,
    names_fixed: bool,
) -> Vec<Option<Component<Interval>>> {
    let rank = access.default_dimensions.len();
    let codes = |access: &ArrayAccess, dimension: usize| {
        Offsets::from_iter(access.reads.iter().map(|read| read.offsets[dimension]))
    };
    let is_retained = |dimension| names_fixed || access.interpretation.dimension(dimension).uses_fixed;
    let fixed_index = |dimension: usize| {
        let indices = access.reads.iter().map(|read| read.offsets[dimension].map(DecodedIndex::decode));
        indices.map(|index| index.filter(|index| index.direction().is_none())).reduce(Option::and).flatten()
    };
    let components = |names_retained: bool| {
        // `pointed` allows any numbers as fixed indices.
        let is_named = |dimension| match fixed_index(dimension).filter(|_| is_retained(dimension)) {
            Some(DecodedIndex::Named(_)) if !names_retained => !is_implied(access, dimension),
            Some(_) => true,
            None => !is_implied(access, dimension),
        };
        let mut interpretation = Interpretation::all_offsets(rank);
        for dimension in (0..rank).filter(|&dimension| is_named(dimension)) {
            interpretation.dimensions[dimension].uses_offsets = fixed_index(dimension).is_none();
            interpretation.dimensions[dimension].uses_fixed = is_retained(dimension);
        }
        let measured = measured_as(computation, index, access, &interpretation)?;
        let component = |(dimension, pointed): (usize, Component<Interval>)| {
            let Some(index) = fixed_index(dimension).filter(|_| !is_named(dimension)) else {
                let is_same = codes(access, dimension) == codes(&measured, dimension);
                return is_same.then_some(Some(pointed).filter(|_| !is_named(dimension)));
            };
            let is_allowed =
                |code: Option<i64>| code.is_some_and(|code| pointed.map(Interval::to_integers).contains(code));
            let own = if is_retained(dimension) {
                Component::Within(Interval::from_index(index))
            } else {
                Component::Unconstrained
            };
            codes(&measured, dimension).into_iter().all(is_allowed).then_some(Some(own))
        };
        measured.pointed_components().into_iter().enumerate().map(component).collect::<Option<_>>()
    };
    components(names_fixed).or_else(|| components(true)).unwrap_or_default()
}

/// Returns the reads of an array as `check` measures them under an interpretation, unless that changes their kind.
fn measured_as<'a>(
    computation: &Computation,
    index: usize,
    access: &'a ArrayAccess,
    interpretation: &Interpretation,
) -> Option<Cow<'a, ArrayAccess>> {
    if !computation.has_interpretations(index) {
        return Some(Cow::Borrowed(access));
    }
    computation.describe(index, interpretation).ok().filter(|measured| measured.kind == access.kind).map(Cow::Owned)
}

/// Returns whether a slip in a dimension is caught although a short form does not say whether it is free or fixed, or
/// at which index. That is so if it follows the left side, or if two references must agree.
fn is_implied(access: &ArrayAccess, dimension: usize) -> bool {
    let index = |read: &RelativeRead| read.offsets[dimension].map(DecodedIndex::decode);
    let first = &access.reads[0];
    let has_two_references = || access.reads.iter().any(|read| read.span != first.span);
    let is_fixed = |read: &RelativeRead| index(read).is_some_and(|index| index.direction().is_none());
    if access.reads.iter().any(is_fixed) {
        let is_uniform = access.reads.iter().all(|read| index(read) == index(first));
        // In an `access`, only the name of an index shows which dimension it belongs to.
        let is_named = access.interpretation.dimension(dimension).uses_fixed;
        return has_two_references()
            && if is_named {
                is_uniform && access.kind == ComputationKind::Stencil
            } else {
                access.reads.iter().all(is_fixed)
            };
    }
    // Without a dimension of the left side to follow, `a(i,1)` would pass for `a(i,j)`.
    let is_free = |read: &RelativeRead| index(read) == Some(DecodedIndex::Offset(Direction::Free, 0));
    let is_bound = access.default_dimensions[dimension].is_some() && !access.reads.iter().all(is_free);
    is_bound || has_two_references() || access.reads.iter().any(|read| index(read).is_none())
}
