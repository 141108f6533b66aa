//! Finds loops, declarations and allocations that keep the bounds of their twin (T003).
//!
//! Twins often have different bounds on purpose, so one pair proves nothing. Instead, the pairs of a file are grouped
//! by their substitution and by the bounds of their model. A copy is reported if all the other copies of its group
//! agree on their bounds, and it has the model's bounds wherever it disagrees with them.

use rustc_hash::{FxHashMap, FxHashSet};

use super::align::AxisExchange;
use super::compare::TwinContext;
use super::pairs::TwinPair;
use super::parts::PartSubstitution;
use super::subscript::{argument_hash, text_hash};
use crate::source::Span;
use crate::syntax::{
    ArraySpec, DimensionSpec, DoControl, Identifier, Name, Reference, StatementId, StatementKind, Tree,
};

/// The number of following arrays among which the twin of a declared or allocated array is sought.
const NEARBY_ARRAYS: usize = 8;
/// The least number of other pairs that must agree. With just this many, the finding is a note.
pub const MIN_PRECEDENTS: usize = 2;

/// The range of one loop or dimension.
#[derive(Clone, Copy, Debug)]
pub struct HashedRange {
    /// A hash of the text of the bounds.
    text: u64,
    pub span: Span,
}

/// The ranges of a loop nest or an array.
#[derive(Clone, Debug)]
pub struct BoundedItem {
    pub statement: StatementId,
    /// The name of the array, or `None` for a loop nest.
    pub array: Option<Identifier>,
    pub ranges: Vec<HashedRange>,
}

impl BoundedItem {
    fn texts(&self) -> Vec<u64> {
        self.ranges.iter().map(|range| range.text).collect()
    }
}

/// The relation between a model and its copy.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum TwinRelation<'t> {
    Arrays(PartSubstitution<'t>),
    Loops(AxisExchange),
}

/// A copy that keeps bounds of its model.
#[derive(Debug)]
pub struct KeptRange {
    pub model: BoundedItem,
    pub copy: BoundedItem,
    /// The first of the other copies, which has the expected bounds.
    pub precedent: BoundedItem,
    /// The number of other copies.
    pub precedents: usize,
    /// The positions of the ranges that differ from the precedent's; there is at least one.
    pub positions: Vec<usize>,
}

/// Returns the loop nests and arrays that keep bounds of their twins, ordered by statement.
pub fn kept_ranges(context: TwinContext<'_, '_>, pairs: &[TwinPair<'_>]) -> Vec<KeptRange> {
    let mut groups: FxHashMap<_, Vec<(BoundedItem, BoundedItem)>> = FxHashMap::default();
    for (relation, model, copy) in twin_arrays(context.tree).into_iter().chain(twin_loops(context, pairs)) {
        groups.entry((relation, model.texts())).or_default().push((model, copy));
    }
    let mut found: Vec<KeptRange> = groups.into_values().filter_map(odd_copy).collect();
    let start = |item: &BoundedItem| item.ranges.first().map(|range| range.span.start);
    found.sort_by_key(|kept| (start(&kept.copy), start(&kept.model), start(&kept.precedent)));
    found.dedup_by_key(|kept| start(&kept.copy));
    // Two arrays that each keep the other's bounds somewhere are meant to be at the same points.
    let name = |item: &BoundedItem| item.array.map(|array| array.name);
    let blamed: FxHashSet<Name> = found.iter().filter_map(|kept| name(&kept.copy)).collect();
    found.retain(|kept| name(&kept.model).is_none_or(|model| !blamed.contains(&model)));
    found
}

/// Returns the one copy of a group that keeps bounds of the model which all other copies change.
fn odd_copy(mut group: Vec<(BoundedItem, BoundedItem)>) -> Option<KeptRange> {
    if group.len() <= MIN_PRECEDENTS {
        return None;
    }
    // If all but one agree, two of the first three do.
    let (first, second) = (group[0].1.texts(), group[1].1.texts());
    let expected = if first == second { first } else { group[2].1.texts() };
    let (model, copy) = group.remove(group.iter().position(|(_, copy)| copy.texts() != expected)?);
    let positions: Vec<usize> = (0..expected.len()).filter(|&at| copy.ranges[at].text != expected[at]).collect();
    // One DIMENSION attribute for both arrays is deliberate.
    let is_kept =
        |&at: &usize| copy.ranges[at].text == model.ranges[at].text && copy.ranges[at].span != model.ranges[at].span;
    // Staggering moves a bound from one axis to the other, so it changes two ranges.
    let changes = model.texts().iter().zip(&expected).filter(|(old, new)| old != new).count();
    let is_odd =
        changes >= 2 && positions.iter().all(is_kept) && group.iter().all(|(_, other)| other.texts() == expected);
    let precedents = group.len();
    is_odd.then(|| KeptRange { model, copy, precedent: group.swap_remove(0).1, precedents, positions })
}

/// Returns the pairs of nearby arrays of equal rank whose names differ in the letter of an axis, in both directions.
fn twin_arrays(tree: &Tree) -> Vec<(TwinRelation<'_>, BoundedItem, BoundedItem)> {
    let arrays = bounded_arrays(tree);
    let name = |item: &BoundedItem| item.array.map_or("", |array| tree.names.text(array.name));
    let mut twins = Vec::new();
    for (index, one) in arrays.iter().enumerate() {
        for other in arrays[index + 1..].iter().take(NEARBY_ARRAYS) {
            if one.ranges.len() < 2
                || one.ranges.len() != other.ranges.len()
                || tree.unit_of[one.statement] != tree.unit_of[other.statement]
            {
                continue;
            }
            for (model, copy) in [(one, other), (other, one)] {
                if let [part] = PartSubstitution::between(name(model), name(copy))[..]
                    && part.axes().is_some()
                    && !part.is_mixed_in(name(model))
                    && !part.is_mixed_in(name(copy))
                {
                    twins.push((TwinRelation::Arrays(part), model.clone(), copy.clone()));
                }
            }
        }
    }
    twins
}

/// Returns the arrays that are declared or allocated with explicit bounds, in source order.
fn bounded_arrays(tree: &Tree) -> Vec<BoundedItem> {
    let mut arrays = Vec::new();
    for (statement, kind) in tree.statements.iter_enumerated().map(|(id, statement)| (id, statement.kind.executed())) {
        let mut add = |array, ranges| arrays.push(BoundedItem { statement, array: Some(array), ranges });
        if let StatementKind::Allocate { objects, .. } = kind {
            objects
                .iter()
                .filter_map(|object| allocated_ranges(tree, object))
                .for_each(|(name, ranges)| add(name, ranges));
        }
        for (entity, shape) in kind.shapes() {
            if let Some(ranges) = declared_ranges(tree, shape) {
                add(entity.name, ranges);
            }
        }
    }
    arrays
}

fn allocated_ranges(tree: &Tree, object: &Reference) -> Option<(Identifier, Vec<HashedRange>)> {
    let part = object.parts.last()?;
    let bounds = part.lists.first()?.items.iter();
    Some((
        part.name,
        bounds.map(|bounds| HashedRange { text: argument_hash(tree, bounds), span: bounds.span }).collect(),
    ))
}

fn declared_ranges(tree: &Tree, shape: &ArraySpec) -> Option<Vec<HashedRange>> {
    let range = |dimension: &DimensionSpec| {
        let DimensionSpec::Explicit(lower, upper) = dimension else { return None };
        let span = Span::new(lower.as_ref().unwrap_or(upper).span.start, upper.span.end);
        Some(HashedRange { text: text_hash(tree, [lower.as_ref(), Some(upper)]), span })
    };
    shape.dimensions.iter().map(range).collect()
}

/// Returns the pairs of loop nests that hold transposed twins. Each nest is a copy at most once, of its first twin.
fn twin_loops<'t>(
    context: TwinContext<'_, 't>,
    pairs: &[TwinPair<'_>],
) -> Vec<(TwinRelation<'t>, BoundedItem, BoundedItem)> {
    let (mut twins, mut seen) = (Vec::new(), FxHashSet::default());
    for pair in pairs.iter().filter(|pair| pair.faults() == 0 && pair.comparisons[0].unrelated <= 1) {
        let Some(exchange) = pair.alignment.exchange else { continue };
        let nests = pair.fragments.map(|fragment| {
            let statement = context.file.fragments[fragment].statement;
            let ranges =
                [exchange.0, exchange.1].into_iter().map(|variable| loop_range(context.tree, statement, variable));
            Some(BoundedItem { statement, array: None, ranges: ranges.collect::<Option<_>>()? })
        });
        let [Some(one), Some(other)] = nests else { continue };
        // Twins that share a loop say nothing about its range, and other procedures may work on other halos.
        if context.tree.unit_of[one.statement] != context.tree.unit_of[other.statement]
            || one.ranges.iter().zip(&other.ranges).any(|(left, right)| left.span == right.span)
        {
            continue;
        }
        for (model, copy) in [(&one, &other), (&other, &one)] {
            if seen.insert([copy.ranges[0].span.start, copy.ranges[1].span.start]) {
                twins.push((TwinRelation::Loops(exchange), model.clone(), copy.clone()));
            }
        }
    }
    twins
}

/// Returns the range of the DO loop over a variable that encloses a statement.
fn loop_range(tree: &Tree, statement: StatementId, counter: Name) -> Option<HashedRange> {
    let mut constructs = std::iter::successors(tree.construct_of[statement], |&inner| tree.constructs[inner].parent);
    constructs.find_map(|construct| {
        let header = &tree.statements[*tree.constructs[construct].headers.first()?].kind;
        let StatementKind::Do { control: DoControl::Counted { variable, lower, upper, step }, .. } = header else {
            return None;
        };
        let span = Span::new(lower.span.start, step.as_ref().unwrap_or(upper).span.end);
        let text = || text_hash(tree, [Some(lower), Some(upper), step.as_deref()]);
        (variable.as_name()?.name == counter).then(|| HashedRange { text: text(), span })
    })
}
