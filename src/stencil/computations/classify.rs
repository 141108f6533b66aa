//! Classifies the subscripts of a computation as coordinates.
//!
//! This step queries the unit's flow for the induction variables, the variables that change in a loop, and the
//! iteration in which a value was computed. A reference whose subscripts have several values yields several reads.
//! A boundary value is omitted if it only replaces a neighbour that would lie beyond the end of the loop.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use camfort_semantics::flow::{BlockId, FlowPosition, LoopId};
use camfort_semantics::names::{ExpressionContext, SymbolId};
use camfort_source::Span;
use camfort_source::limits::Cutoff;
use camfort_syntax::{Reference, Tree};
use smallvec::SmallVec;

use super::contribution::{Contribution, Root};
use super::coordinate::{
    AbsoluteIndex, Axis, ClassifiedRead, Coordinate, LeftSide, WrittenReference, WrittenSubscript, encode_fixed_index,
};
use super::subscript::{ArrayReference, Subscript, SubscriptKind};
use super::unit::UnitContext;
use super::{BaseKind, BasedIndex, Reason};
use crate::formula::ElementId;
use crate::indices::{Index, IndexAtom, IndexSum, MAX_BOUNDARY_WIDTH, OpaqueKey, are_paired, substitute};
use crate::spec::ComputationKind;

/// The maximum number of reads that one array reference may expand into when its subscripts have several values.
const MAX_READS: Cutoff = Cutoff::new(4096, "reads of one array reference");

/// The smallest distance from an interior value at which a boundary value counts as wrapped around.
const MIN_WRAP_DISTANCE: u64 = 4;

/// One value of a subscript, with its base if it is not a neighbourhood index.
type Value = (Coordinate, Option<BasedIndex>);

/// One possible value of a subscript (`None` for a boundary value), and the basic block that assigns the value.
type PossibleValue = (Option<Value>, Option<BlockId>);

/// The possible values of a subscript.
struct SubscriptValues {
    values: SmallVec<PossibleValue, 1>,
    /// Whether each value occurs with each value of any other subscript, as the indices of a short section do.
    is_independent: bool,
}

impl SubscriptValues {
    fn single(value: Value) -> Self {
        SubscriptValues { values: SmallVec::from([(Some(value), None)]), is_independent: true }
    }

    fn has_boundary_value(&self) -> bool {
        self.values.iter().any(|(value, _)| value.is_none())
    }

    fn interior(&self) -> impl Iterator<Item = &Value> {
        self.values.iter().filter_map(|(value, _)| value.as_ref())
    }
}

/// Classifies the subscripts of one reference, for the root that it flows to.
pub(super) struct Classifier<'a, 't> {
    pub unit: &'a UnitContext<'t>,
    pub root: FlowPosition,
    /// The left side of the root, unless the reference is that left side.
    pub left: Option<&'a LeftSide>,
    /// The position of the reference.
    pub position: FlowPosition,
    /// For each loop, the number of iterations by which the reference precedes the root.
    pub distance: &'a [(LoopId, Option<i64>)],
}

/// Classifies the reads of one array that flow to a root. `element` returns the place of a read in the formula.
pub(super) fn classify(
    unit: &UnitContext<'_>,
    root: FlowPosition,
    left: &LeftSide,
    contributions: &[&Contribution],
    element: &dyn Fn(&Contribution) -> Option<ElementId>,
) -> Vec<ClassifiedRead> {
    let mut reads = Vec::with_capacity(contributions.len());
    let mut priming_reads = Vec::new();
    let root_loop = if unit.uses_origins { unit.values.flow.loops.innermost(root) } else { None };
    for &contribution in contributions {
        let Contribution { position, ref distance, .. } = *contribution;
        let primed_loop = root_loop
            .filter(|&id| !unit.values.begins_in(id, Some(position)) && unit.values.is_overwritten_in(id, position));
        let classifier = Classifier { unit, root, left: Some(left), position, distance };
        let read = match unit.uses_origins {
            true => classifier.with_ranges(left, &contribution.read, contributions),
            false => Cow::Borrowed(&*contribution.read),
        };
        let contributed_reads =
            classifier.reads(&read).map(|read| ClassifiedRead { element: element(contribution), ..read });
        match primed_loop {
            Some(id) => priming_reads.extend(contributed_reads.map(|read| (id, distance, read))),
            None => reads.extend(contributed_reads),
        }
    }

    // A scalar that carries a neighbour is primed before the loop with the element that the pattern calls for.
    priming_reads.retain(|(id, distance, read)| {
        !reads.iter().any(|other| primes(unit, *id, distance, read, other) == Some(true))
    });
    reads.splice(..0, priming_reads.into_iter().map(|(.., read)| read));
    reads
}

/// Returns whether a read before a loop is of the element that `other` denotes in the iteration that uses its value.
fn primes(
    unit: &UnitContext<'_>,
    id: LoopId,
    distance: &[(LoopId, Option<i64>)],
    read: &ClassifiedRead,
    other: &ClassifiedRead,
) -> Option<bool> {
    let counter = unit.values.flow.loops.loops[id].variables.first()?;
    let advance = counter.change_over(iterations_of(distance, id)?)?;
    let counter_value = unit.values.first_value(id, counter.symbol)?.checked_add_constant(advance)?;
    let element =
        other.coordinates.iter().map(|coordinate| substitute(&coordinate.value()?, counter.symbol, &counter_value));
    let read_element: Option<Vec<IndexSum>> = read.coordinates.iter().map(Coordinate::value).collect();
    Some(element.collect::<Option<Vec<_>>>()? == read_element?)
}

/// Returns the number of iterations of one loop in an iteration distance, or `None` if that number varies.
pub(super) fn iterations_of(distance: &[(LoopId, Option<i64>)], id: LoopId) -> Option<i64> {
    distance.iter().find(|(loop_id, _)| *loop_id == id).map_or(Some(0), |&(_, iterations)| iterations)
}

impl Classifier<'_, '_> {
    /// Returns the reads of a reference: one for each combination of its subscripts' values.
    pub(super) fn reads(&self, read: &ArrayReference) -> impl Iterator<Item = ClassifiedRead> + use<> {
        let mut combinations: SmallVec<SmallVec<PossibleValue, 3>, 1> = SmallVec::from([SmallVec::new()]);
        let mut earlier_subscripts: SmallVec<SubscriptValues, 3> = SmallVec::new();
        let mut boundary_subscript = None;
        for (dimension, subscript) in read.subscripts.iter().enumerate() {
            let mut candidates = self.subscript_values(subscript, read.ordinal == 0);
            if candidates.has_boundary_value() && self.has_foreign_clamp(read, dimension, &candidates) {
                candidates = SubscriptValues::single(unclassified(subscript, Reason::ForeignClamp));
            }
            if candidates.values.len() > 1 {
                match combine(&combinations, &earlier_subscripts, &candidates) {
                    Some(extended) => combinations = extended,
                    None => candidates = SubscriptValues::single(unclassified(subscript, Reason::LoopVaryingIndex)),
                }
            }
            if let [value] = candidates.values.as_slice() {
                combinations.iter_mut().for_each(|combination| combination.push(value.clone()));
            }
            if candidates.has_boundary_value() && boundary_subscript.is_none() {
                boundary_subscript = Some(subscript.span);
            }
            earlier_subscripts.push(candidates);
        }

        // A combination with a boundary value gives no read, and equal combinations give one.
        let mut reads: SmallVec<ClassifiedRead, 1> = SmallVec::new();
        let is_single = combinations.len() == 1;
        let mut seen = BTreeSet::new();
        for combination in combinations {
            let values: Option<SmallVec<Value, 3>> = combination.into_iter().map(|(value, _)| value).collect();
            let Some(values) = values else { continue };
            let written = |((coordinate, based), subscript): (Value, _)| {
                (coordinate, WrittenSubscript { based: based.map(Box::new), ..WrittenSubscript::new(subscript) })
            };
            let (coordinates, subscripts): (Vec<_>, _) = values.into_iter().zip(&read.subscripts).map(written).unzip();
            let is_new = is_single || seen.insert(coordinates.clone());
            if is_new {
                reads.push(ClassifiedRead {
                    coordinates,
                    subscripts,
                    span: read.span,
                    ordinal: read.ordinal,
                    statement: read.statement,
                    is_direct: read.ordinal == 0 && read.subscripts.iter().all(is_direct),
                    is_carried: !self.distance.is_empty(),
                    is_factor: read.is_factor,
                    boundary_subscript,
                    element: None,
                });
            }
        }
        reads.into_iter()
    }

    /// Returns whether a subscript is clamped at an end of another dimension, and at none of its own. `min(i+1, ny)`
    /// may then replace the neighbour anywhere.
    fn has_foreign_clamp(&self, read: &ArrayReference, dimension: usize, candidates: &SubscriptValues) -> bool {
        let values = &self.unit.values;
        let ends_of = |axis: usize| {
            let variables = read.subscripts[axis].values().iter().flat_map(Index::variables);
            let ends = variables.flat_map(|symbol| values.loop_ends(self.position, symbol));
            ends.chain(values.declared_end(self.position, &read.array, axis))
        };
        let all_ends = || {
            let axes = self.left.into_iter().flat_map(|left| left.axes.keys());
            let variables =
                axes.filter_map(|axis| if let Axis::Variable(symbol) = axis { Some(*symbol) } else { None });
            variables
                .flat_map(|symbol| values.loop_ends(self.position, symbol))
                .chain((0..read.subscripts.len()).flat_map(ends_of))
        };
        let is_foreign = |limit: &Index| {
            let is_near = |end: IndexSum| {
                limit.form.distance_from(&end).is_some_and(|gap| gap.unsigned_abs() <= MAX_BOUNDARY_WIDTH)
            };
            let mut interior = candidates.interior().filter_map(|(coordinate, _)| coordinate.value());
            // A small number is the start of any axis.
            let is_size = limit.form.as_constant().is_none_or(|value| value.unsigned_abs() > MAX_BOUNDARY_WIDTH);
            limit.derivation.is_clamped
                && is_size
                && !interior.any(|value| value.has_same_terms(&limit.form))
                && !ends_of(dimension).any(is_near)
                && all_ends().any(is_near)
        };
        self.unit.uses_origins && read.subscripts[dimension].values().iter().any(is_foreign)
    }

    /// Returns the coordinates that a subscript of the left side has away from the boundary. There is at least one.
    pub(super) fn left_coordinates(&self, subscript: &Subscript) -> Vec<Coordinate> {
        // The sections of the left side define the axes.
        if let SubscriptKind::Aligned { axis, .. } = subscript.kind {
            return vec![Coordinate::Relative(Axis::Section(axis), 0)];
        }
        self.subscript_values(subscript, false).interior().map(|(coordinate, _)| coordinate.clone()).collect()
    }

    /// Classifies one subscript. `is_written` is whether its names belong to the statement at this position.
    fn subscript_values(&self, subscript: &Subscript, is_written: bool) -> SubscriptValues {
        let value = |index: &Index| self.value(index, subscript, is_written);
        SubscriptValues::single(match &subscript.kind {
            SubscriptKind::Index(values) if values.len() == 1 => value(&values[0]),
            SubscriptKind::Index(values) => {
                // Whichever value `k` has in `b(k) = a(k+1)`, both sides have the same one.
                match subscript.exact.as_deref().map(value).filter(|exact| self.is_on_left(exact)) {
                    Some(exact) => exact,
                    None => return self.alternatives(values, subscript, is_written),
                }
            }
            SubscriptKind::Range(values) => {
                let values = values.iter().map(|index| (Some(value(index)), None)).collect();
                return SubscriptValues { values, is_independent: true };
            }
            SubscriptKind::Aligned { axis, offset: Ok(offset), .. } => {
                (Coordinate::Relative(Axis::Section(*axis), *offset), None)
            }
            SubscriptKind::Aligned { offset: Err(reason), value: Some(index), .. } => {
                let based =
                    self.unit.uses_origins.then(|| self.based_index(BaseKind::Section, index, subscript, false));
                (Coordinate::Other(index.form.clone(), *reason), based)
            }
            SubscriptKind::Aligned { offset: Err(reason), .. }
            | SubscriptKind::Other(reason)
            | SubscriptKind::Unaligned(reason) => unclassified(subscript, *reason),
        })
    }

    /// Returns whether a value is at a constant distance from a subscript of the left side.
    fn is_on_left(&self, (_, based): &Value) -> bool {
        let mut origins = self.left.into_iter().flat_map(LeftSide::bases);
        based.as_ref().is_some_and(|index| origins.any(|(_, origin)| origin.form.has_same_terms(&index.form)))
    }

    /// Classifies a subscript that has one of several values.
    fn alternatives(&self, indices: &[Index], subscript: &Subscript, is_written: bool) -> SubscriptValues {
        let marked_indices = self.unit.values.with_guarded_boundaries(self.position, indices);
        let indices = marked_indices.as_deref().unwrap_or(indices);
        let interior = || indices.iter().filter(|index| index.derivation.boundary_width.is_none());
        // A neighbour such as `i+2` leaves the grid in two iterations, so no wider boundary belongs to it.
        let reach = interior().map(|index| self.offset_from_left(index).unsigned_abs().max(1)).max();

        let mut values: SmallVec<PossibleValue, 1> = SmallVec::new();
        for index in indices {
            let is_near = |other: &Index| {
                index
                    .form
                    .distance_from(&other.form)
                    .is_some_and(|distance| distance.unsigned_abs() < MIN_WRAP_DISTANCE)
            };
            // In `mod(i, n) + 1`, the value 1 only replaces the neighbour `i+1` at the end of the loop.
            let is_boundary =
                index.derivation.boundary_width.is_some_and(|width| Some(width) <= reach) && !interior().any(is_near);
            // The written name stands for all the values, so it is not the base of any. But each value may come from a
            // named constant.
            let mut value = if is_boundary { None } else { Some(self.value(index, subscript, false)) };
            if is_written && let Some((_, Some(based))) = &mut value {
                based.from_constant = self.text_from_constant(index, subscript);
            }
            values.push((value, index.derivation.origin));
        }

        // Each subscript of `a(min(i+1,n), min(j+1,m))` reaches its limit separately, so all combinations occur. And
        // several branches, one for each kind of boundary, may give the same neighbour.
        let coordinates = Vec::from_iter(values.iter().filter_map(|(value, _)| Some(&value.as_ref()?.0)));
        let is_repeated = coordinates.len() > 1 && coordinates.iter().all(|&other| other == coordinates[0]);
        let is_independent = indices.iter().all(|index| index.derivation.is_clamped)
            || is_repeated && self.unit.values.follows_indices();
        SubscriptValues { values, is_independent }
    }

    /// Returns the distance of an index from the left side, or else from its source.
    fn offset_from_left(&self, index: &Index) -> i64 {
        let axes = self.left.into_iter().flat_map(|left| &left.axes);
        let axes = axes.filter_map(|(axis, offset)| Coordinate::Relative(*axis, *offset).value());
        let bases = self.left.into_iter().flat_map(LeftSide::bases).map(|(_, origin)| origin.form.clone());
        let mut origins = axes.chain(bases).filter(|origin| origin.as_constant().is_none());
        let age = self.distance.iter().filter_map(|(_, iterations)| *iterations).sum::<i64>();
        let offset = origins.find_map(|origin| index.form.distance_from(&origin)).unwrap_or(index.offset());
        offset.saturating_abs().saturating_add(age)
    }

    /// Classifies one value of a subscript.
    fn value(&self, index: &Index, subscript: &Subscript, is_written: bool) -> Value {
        let values = &self.unit.values;
        let counter = self.counter(index);
        let is_of_unknown_age = |version| values.is_in_jump_loop(version, self.position, self.root);

        // A read of `a(i)` one iteration before the root is a read of `a(i-1)`.
        let shifted = (!self.distance.is_empty()).then(|| values.shifted_by(index.clone(), self.distance));
        let current = shifted.as_ref().map_or(Some(index), Option::as_ref);
        // A loop of GO TOs may change the index any number of times between the read and the root.
        let is_unplaced =
            current.is_some() && self.position != self.root && index.inside.version.is_some_and(is_of_unknown_age);
        let current = if is_unplaced { None } else { current };
        let Some(index) = current else {
            let has_known_age =
                !self.distance.is_empty() && self.distance.iter().all(|(_, iterations)| iterations.is_some());
            let reason = if has_known_age { Reason::LoopVaryingIndex } else { Reason::UnknownAge };
            return unclassified(subscript, counter.err().unwrap_or(reason));
        };

        let coordinate = match counter {
            Ok(Some(symbol)) => {
                return (Coordinate::Relative(Axis::Variable(symbol), index.form.constant_term()), None);
            }
            Ok(None) => {
                let name = subscript.constant_name.as_deref();
                // The subscript in `sum(a(1:n))` does not move either, but it is not a single fixed index.
                let encoded = (!index.inside.runs_over).then(|| encode_fixed_index(&index.form, name));
                Coordinate::Absolute(AbsoluteIndex { form: index.form.clone(), encoded })
            }
            Err(reason) => Coordinate::Other(index.form.clone(), reason),
        };
        (
            coordinate,
            self.unit.uses_origins.then(|| self.based_index(self.base_kind(index), index, subscript, is_written)),
        )
    }

    /// Returns the induction variable of a neighbourhood index, `None` for an absolute index, or else the reason why
    /// the index is neither. Only the loops around both the reference and the root count.
    fn counter(&self, index: &Index) -> Result<Option<SymbolId>, Reason> {
        let mut counters = self.used_counters(index);
        let Some(symbol) = counters.next() else {
            return self.variation(index).map_or(Ok(None), Err);
        };

        if index.inside.indirect {
            // `a(list(i))`
            Err(Reason::IndirectIndex)
        } else if counters.next().is_some() || index.form.coefficient(&IndexAtom::Variable(symbol)) != 1 {
            // `a(i+j)` or `a(2*i)`
            Err(Reason::NonNeighbourIndex)
        } else if index.form.single_term().is_some() {
            Ok(Some(symbol))
        } else if index.inside.variables.contains(&symbol) {
            // `a(i + i/2)`
            Err(Reason::NonNeighbourIndex)
        } else {
            // `a(i+n)`
            Err(Reason::SymbolicOffset)
        }
    }

    /// Returns the reason why an index without an induction variable is not absolute, as `k` is not if the loop has
    /// `k = 2*k`.
    fn variation(&self, index: &Index) -> Option<Reason> {
        let varies = self.outermost_loop().is_some_and(|id| self.unit.values.begins_in(id, index.inside.version));
        varies.then_some(if index.inside.calls { Reason::IndirectIndex } else { Reason::LoopVaryingIndex })
    }

    /// Returns the induction variables that occur in an index, innermost first.
    pub(super) fn used_counters(&self, index: &Index) -> impl Iterator<Item = SymbolId> {
        let counters =
            self.unit.values.flow.induction_variables(self.unit.values.common_loop(self.root, self.position));
        counters.map(|(_, counter)| counter.symbol).filter(|counter| index.variables().any(|symbol| symbol == *counter))
    }

    pub(super) fn outermost_loop(&self) -> Option<LoopId> {
        self.unit.values.flow.loops.self_and_ancestors(self.unit.values.common_loop(self.root, self.position)).last()
    }
}

/// Returns whether a subscript has one value that is written out, as in `a(i+1)` but not in `a(ip)`.
fn is_direct(subscript: &Subscript) -> bool {
    matches!(&subscript.kind, SubscriptKind::Index(values) if values.len() == 1 && !values[0].derivation.is_computed)
}

/// Returns the value of a subscript that equals no other and has no origin.
fn unclassified(subscript: &Subscript, reason: Reason) -> Value {
    let atom = IndexAtom::Opaque(OpaqueKey::Unclassified(subscript.span).into());
    (Coordinate::Other(IndexSum::atom(atom), reason), None)
}

/// Extends the combinations of subscript values by one dimension. Values that are assigned in the same basic block stay
/// paired. Returns `None` if several dimensions have several values and their pairing is unknown.
fn combine(
    combinations: &[SmallVec<PossibleValue, 3>],
    earlier_subscripts: &[SubscriptValues],
    candidates: &SubscriptValues,
) -> Option<SmallVec<SmallVec<PossibleValue, 3>, 1>> {
    let origins = |subscript: &SubscriptValues| subscript.values.iter().map(|&(_, origin)| origin).collect::<Vec<_>>();
    let mut is_paired = Vec::with_capacity(earlier_subscripts.len());
    for earlier_subscript in earlier_subscripts {
        is_paired.push(match are_paired(&origins(earlier_subscript), &origins(candidates)) {
            _ if earlier_subscript.is_independent || candidates.is_independent => false,
            Some(is_paired) => is_paired,
            // One of them has a single interior value, which occurs with each value of the other.
            None if earlier_subscript.interior().count() <= 1 || candidates.interior().count() <= 1 => false,
            None => return None,
        });
    }

    let mut extended = SmallVec::new();
    for combination in combinations {
        for candidate @ (_, origin) in &candidates.values {
            let mut pairs = is_paired.iter().zip(combination);
            if pairs.all(|(&is_paired, (_, earlier_origin))| !is_paired || earlier_origin == origin) {
                extended.push(combination.iter().chain([candidate]).cloned().collect());
            }
        }
    }
    let has_read = |combination: &SmallVec<PossibleValue, 3>| combination.iter().all(|(value, _)| value.is_some());
    (!MAX_READS.is_exceeded_by(extended.len()) && extended.iter().any(has_read)).then_some(extended)
}

/// Classifies the subscripts on the left side of a root assignment.
pub(super) fn left_side(unit: &UnitContext<'_>, root: &Root) -> LeftSide {
    let (position, reference) = (root.position, root.statement.written.as_deref());
    let mut left = LeftSide {
        kind: ComputationKind::Access,
        axes: BTreeMap::new(),
        subscripts: Vec::new(),
        other_subscripts: Vec::new(),
        array: None,
        written: None,
        may_be_array: false,
        problem: None,
        common_parts: BTreeSet::new(),
        numbered_rows: BTreeSet::new(),
        has_frame: false,
        further_axes: Vec::new(),
        is_copied: false,
        is_in_loop: unit.values.flow.loops.innermost(position).is_some(),
    };
    if !root.is_assignment {
        return left;
    }
    let Some((target, _)) = unit.values.assignment(position) else { return left };

    let ExpressionContext { tree, resolved, statement } = unit.values.expression_context(position);
    let classifier = Classifier { unit, root: position, left: None, position, distance: &[] };
    // An implicitly typed name is assumed to be a scalar, which it nearly always is.
    let is_implicit = || target.parts.len() == 1 && resolved.type_of(tree, statement, target).is_some();
    left.may_be_array =
        reference.is_none() && resolved.unknown_reason(tree, statement, target).is_some() && !is_implicit();

    let Some(reference) = reference else { return left };
    let written = |subscript: &Subscript| {
        let exact = subscript.exact.as_deref().or(subscript.values().first());
        let based = exact.and_then(|index| classifier.value(index, subscript, reference.ordinal == 0).1);
        WrittenSubscript { based: based.map(Box::new), ..WrittenSubscript::new(subscript) }
    };
    let span = written_span(tree, tree.statements[statement].span, reference, target);
    left.array = Some(reference.array.clone());
    left.written = Some(WrittenReference { span, subscripts: reference.subscripts.iter().map(written).collect() });

    for subscript in &reference.subscripts {
        let mut coordinates = classifier.left_coordinates(subscript);
        if let Some(reason) = coordinates.iter().find_map(Coordinate::reason) {
            left.other_subscripts.push((reason, subscript.span));
            coordinates.clear();
        }
        left.subscripts.push(coordinates.first().and_then(Coordinate::axis));
        for coordinate in &coordinates {
            let Coordinate::Relative(axis, offset) = *coordinate else { continue };
            left.kind = ComputationKind::Stencil;
            // Under `b(i,i+1)`, the read `a(i)` would have two offsets.
            let first_offset = *left.axes.entry(axis).or_insert(offset);
            if first_offset != offset && left.problem.is_none() {
                left.problem = Some((Reason::SeveralOffsetsOnLeft, subscript.span));
            }
        }
    }
    left
}

/// Returns the span of the array reference on the left side, from its name to the parenthesis after its last subscript.
fn written_span(tree: &Tree, statement: Span, reference: &ArrayReference, target: &Reference) -> Span {
    let start = target.parts.first().map_or(statement.start, |part| part.name.span.start);
    let last = reference.subscripts.last().map_or(start, |subscript| subscript.span.end.max(start));
    let tail = tree.source.texts.bytes(Span::new(last, statement.end));
    let tail_length = memchr::memchr(b')', tail).map_or(0, |index| index as u32 + 1);
    Span::new(start, last + tail_length)
}
