//! X001 and X002 for arrays that have the same axis in two dimensions, when there are too few subscripts to show the
//! right axis of each dimension.

use std::cell::LazyCell;

use camfort_diagnostics::Finding;
use camfort_source::Span;
use rustc_hash::FxHashMap;

use super::dimension::AxisBasis;
use super::file::AxisFile;
use super::model::Contrast;
use super::reasons::AxisReason;
use super::rules::{MIXED_AXIS_RANGE, WRONG_AXIS_SUBSCRIPT};
use super::sites::{IndexOrigin, TupleRole, TupleSite};

/// The maximum number of array references in one statement that are compared with each other.
const MAX_NEIGHBOURS: usize = 32;
/// The number of similar arrays that are needed as evidence for the intended shape of an array.
const MIN_SIBLINGS: usize = 3;
/// The number of declarations in a file that make a shape with a repeated axis a convention.
const MIN_DECLARATIONS_FOR_CONVENTION: usize = 3;

/// Finds `real :: t(nx,ny,nx)` in a program that has practically no other array with that axis twice.
///
/// A matrix that only library routines use has no subscripts either, but its two dimensions are adjacent. Adjacent
/// dimensions are therefore reported only if several arrays of the file differ from this one in just that dimension.
pub(super) fn repeated_bounds(file: &AxisFile<'_>) -> Vec<Finding> {
    let declarations = || file.sites.tuples.iter().filter(|tuple| tuple.role == TupleRole::Declaration);
    let shape_without = |tuple: &TupleSite, gap: usize| {
        let sets = tuple.indices.iter().enumerate().map(|(dimension, index)| (dimension != gap).then_some(index.set));
        sets.collect::<Vec<_>>()
    };
    let siblings = LazyCell::new(|| {
        let mut counts: FxHashMap<Vec<Option<usize>>, usize> = FxHashMap::default();
        for tuple in declarations() {
            let axis = |dimension: usize| file.axis(tuple.indices[dimension].set);
            if dimension_pairs(tuple).all(|(first, second)| axis(first).is_some() && axis(first) != axis(second)) {
                (0..tuple.indices.len()).for_each(|gap| *counts.entry(shape_without(tuple, gap)).or_default() += 1);
            }
        }
        counts
    });
    let mut findings = Vec::new();
    for tuple in declarations() {
        // A subscript on any axis decides the matter, and the other checks report a contradiction.
        let is_untested = |dimension: usize| {
            let axis = file.dimension(tuple.array, dimension);
            axis.is_some_and(|axis| axis.basis == AxisBasis::Bounds && axis.subscript_count == 0)
        };
        let upper = |dimension: usize| match tuple.indices[dimension].origin {
            IndexOrigin::Range(range) => file.sites.ranges[range].ends[1].first().map(|term| term.variable),
            _ => None,
        };
        let is_repeat = |&(first, second): &(usize, usize)| {
            upper(first).is_some() && upper(first) == upper(second) && (is_untested(first) || is_untested(second))
        };
        let Some((first, second)) = dimension_pairs(tuple).find(is_repeat) else { continue };
        // Two repeated axes, as in `a(nx,ny,nx,ny)`, make a matrix that maps one field to another.
        if dimension_pairs(tuple).filter(is_repeat).any(|(other_dimension, _)| upper(other_dimension) != upper(first)) {
            continue;
        }
        let (suspect, partner) = if is_untested(second) { (second, first) } else { (first, second) };
        let set = tuple.indices[suspect].set;
        let is_unusual = !file.has_undeclared_variable(set)
            && file.axis(set).is_some_and(|axis| {
                file.model.is_never_squared(axis) && file.compared_with(tuple.unit, axis).is_empty()
            });
        let has_siblings = || siblings.get(&shape_without(tuple, suspect)).is_some_and(|&count| count >= MIN_SIBLINGS);
        let has_same_shape = |declaration: &&TupleSite| {
            declaration.indices.iter().map(|index| index.set).eq(tuple.indices.iter().map(|index| index.set))
        };
        let is_convention = || declarations().filter(has_same_shape).nth(MIN_DECLARATIONS_FOR_CONVENTION - 1).is_some();
        // A matrix may couple each level with every level and with a few boundaries.
        let bounds = |dimension: usize| file.text(tuple.statement, tuple.indices[dimension].span).to_ascii_lowercase();
        if !is_unusual || bounds(first) != bounds(second) || second == first + 1 && !has_siblings() || is_convention() {
            continue;
        }
        let (array, phrase) = (file.array_name(tuple), file.axis_phrase(&file.sets[set]));
        let message = format!("Dimensions {} and {} of '{array}' are both on {phrase}", first + 1, second + 1);
        let reason = (tuple.indices.len() == 2).then_some(AxisReason::SquareMatrix);
        let mut finding = file.finding(&MIXED_AXIS_RANGE, tuple.statement, reason, message);
        finding.add_subject(&array);
        finding.blame(file.location(tuple.indices[suspect].span), "no subscript confirms these bounds");
        finding.cite(file.location(tuple.indices[partner].span), "the same axis");
        finding.add_remark("Few or no other arrays in the program have two dimensions on this axis");
        findings.push(finding);
    }
    findings
}

/// Finds `u(j,k) = inflow(j,j)` for an array that is indexed by two different axes everywhere else.
pub(super) fn repeated_subscripts(file: &AxisFile<'_>) -> Vec<Finding> {
    let tuples = &file.sites.tuples;
    let is_clear =
        |left: usize, right: usize| file.model.contrast(&file.sets[left], &file.sets[right]) == Some(Contrast::Clear);
    // For each array and two of its dimensions: the number of diagonal references, and whether any crosses two axes.
    let mut counts: FxHashMap<(usize, usize, usize), (usize, bool)> = FxHashMap::default();
    let mut diagonals = Vec::new();
    for (position, tuple) in tuples.iter().enumerate().filter(|(_, tuple)| tuple.role == TupleRole::Reference) {
        let is_open = |dimension| file.dimension(tuple.array, dimension).is_none();
        let is_storage = file.sites.arrays[tuple.array].is_storage;
        for (first, second) in
            dimension_pairs(tuple).filter(|&(first, second)| !is_storage && (is_open(first) || is_open(second)))
        {
            let (left, right) = (&tuple.indices[first], &tuple.indices[second]);
            let (diagonal_count, crosses_axes) = counts.entry((tuple.array, first, second)).or_default();
            if let Some(range) = left.counter_range().filter(|&range| right.counter_range() == Some(range)) {
                *diagonal_count += 1;
                diagonals.push((position, first, second, range));
            } else {
                *crosses_axes = *crosses_axes || is_clear(left.set, right.set);
            }
        }
    }
    let mut findings = Vec::new();
    for (position, first, second, range) in diagonals {
        let tuple = &tuples[position];
        let uses_counter =
            |tuple: &TupleSite, range: usize| tuple.indices.iter().any(|index| index.counter_range() == Some(range));
        let neighbours = tuples[position.saturating_sub(MAX_NEIGHBOURS)..].iter().take(2 * MAX_NEIGHBOURS);
        let siblings = neighbours.filter(|neighbour| {
            neighbour.statement == tuple.statement && neighbour.array != tuple.array && uses_counter(neighbour, range)
        });
        let omitted_index = siblings.flat_map(|sibling| &sibling.indices).find(|index| {
            index.counter_range().is_some_and(|other_range| !uses_counter(tuple, other_range))
                && is_clear(index.set, tuple.indices[first].set)
        });
        let Some(omitted_index) = omitted_index else { continue };
        if counts[&(tuple.array, first, second)] != (1, true) {
            continue;
        }
        let array = file.array_name(tuple);
        let message = format!("Subscripts {} and {} of '{array}' use the same loop variable", first + 1, second + 1);
        let mut finding = file.finding(&WRONG_AXIS_SUBSCRIPT, tuple.statement, None, message);
        finding.add_subject(&array);
        let (start, end) = (tuple.indices[first].span.start, tuple.indices[second].span.end);
        finding.blame(file.location(Span::new(start, end.max(start))), "on the diagonal");
        finding.cite(file.location(omitted_index.span), "this loop variable is missing from the reference");
        finding.add_remark(format!("Elsewhere, '{array}' has two different loop variables in these subscripts"));
        findings.push(finding);
    }
    findings
}

/// Returns all pairs of dimension numbers of an array reference or declaration, the smaller number first.
fn dimension_pairs(tuple: &TupleSite) -> impl Iterator<Item = (usize, usize)> {
    (0..tuple.indices.len()).flat_map(|second| (0..second).map(move |first| (first, second)))
}
