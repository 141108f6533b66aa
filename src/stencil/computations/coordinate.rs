//! Classifies subscripts as coordinates: relative to an axis, or absolute.
//!
//! This step queries the unit's flow for the induction variables, the variables that change in a loop, and the
//! iteration in which a value was computed. The result, [`ClassifiedRead`], no longer depends on the flow. The
//! remaining steps ([`super::relative`]) are pure arithmetic, so they can be repeated for hypothetical reads.
//!
//! A reference whose subscripts have several values yields several reads. An index may move with a loop on one path,
//! and be fixed or have an unknown offset on another. The second value is then treated as a boundary case and ignored.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::region::{DecodedIndex, UNKNOWN_FIXED};
use camfort_semantics::flow::{BlockId, FlowPosition, LoopId};
use camfort_semantics::names::{ExpressionContext, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_source::{Span, limits};
use camfort_syntax::{Reference, StatementId, Tree};
use smallvec::{SmallVec, smallvec};

use super::contribution::{Contribution, Root};
use super::subscript::{ArrayReference, Subscript, SubscriptKind};
use super::unit::UnitContext;
use super::{BasedIndex, Reason};
use crate::indices::{Index, IndexAtom, IndexSelection, IndexSum, OpaqueKey, ValueContext, are_paired};
use crate::spec::ComputationKind;

/// The loop variable or array section along which a subscript varies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Axis {
    /// An induction variable.
    Variable(SymbolId),
    /// A section of an array assignment, identified by its position among the sections of the left side. In paper mode,
    /// every `:` counts as offset 0 along a single shared axis.
    Section(u32),
}

/// A classified subscript of a read: an offset from a loop variable or section, or an absolute index.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Coordinate {
    /// A neighbourhood index such as `i+1`: the axis and the offset.
    Relative(Axis, i64),
    /// An absolute index such as `1` or `n`, which does not vary with the loops.
    Absolute(AbsoluteIndex),
}

impl Coordinate {
    /// Returns the loop variable or section that the subscript varies with, or `None` for an absolute index.
    pub fn axis(&self) -> Option<Axis> {
        if let Coordinate::Relative(axis, _) = self { Some(*axis) } else { None }
    }
}

/// A subscript that uses no induction variable of the loops around its computation, such as `1` or `n`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct AbsoluteIndex {
    /// The index expression in normal form.
    pub form: IndexSum,
    /// The index encoded as an integer, or `None` if the subscript covers several indices, as a section does.
    pub encoded: Option<i64>,
}

impl AbsoluteIndex {
    pub fn constant(value: i64) -> Self {
        let form = IndexSum::constant(value);
        AbsoluteIndex { encoded: Some(encode_fixed_index(&form, None)), form }
    }
}

/// The left side of a computation's root assignment.
#[derive(Clone, Debug)]
pub struct LeftSide {
    /// `Stencil` if the left side has an index relative to a loop variable or section, and `Access` otherwise.
    pub kind: ComputationKind,
    /// Each loop variable or section on the left side, with its offset: `i` with 1 for `b(i+1)`.
    pub axes: BTreeMap<Axis, i64>,
    /// The loop variable or section of each subscript, or `None` for a subscript that is not of a form such as `i+1` or
    /// `:`.
    pub subscripts: Vec<Option<Axis>>,
    /// The array that is assigned, or `None` if the left side is a scalar.
    pub array: Option<ArrayKey>,
    /// The reference as written, or `None` if the left side is a scalar.
    pub written: Option<WrittenReference>,
    /// Whether the left side has no subscripts and no known declaration, so that it may be an array or a scalar.
    pub may_be_array: bool,
    /// The reason why no array of the computation can be described, with its location.
    pub problem: Option<(Reason, Span)>,
}

impl LeftSide {
    /// Returns the subscripts that have no DO variable and can be origins, each with its dimension (from 0).
    pub fn bases(&self) -> impl Iterator<Item = (usize, &BasedIndex)> {
        let subscripts = self.written.iter().flat_map(|target| &target.subscripts);
        subscripts.enumerate().filter_map(|(dimension, subscript)| Some((dimension, subscript.based.as_ref()?)))
    }

    /// Returns the loop variable or section of the subscript in a dimension (from 1).
    pub fn axis(&self, dimension: usize) -> Option<Axis> {
        self.subscripts.get(dimension - 1).copied().flatten()
    }

    /// Returns the offset of `axis` on the left side, such as 1 for `i` in `b(i+1)`. Returns 0 if the left side does
    /// not use `axis`.
    pub fn origin(&self, axis: Axis) -> i64 {
        self.axes.get(&axis).copied().unwrap_or(0)
    }
}

/// An array read in which every subscript is an offset from a loop variable or section (`i+1`), or an absolute index
/// (`n`).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClassifiedRead {
    /// The classified subscripts, one per dimension.
    pub coordinates: Vec<Coordinate>,
    pub subscripts: Vec<WrittenSubscript>,
    pub span: Span,
    /// A number that distinguishes the reads made by one function reference, or 0 for a direct read.
    pub ordinal: u32,
    /// The statement that contains the read: the root assignment, or a statement whose value flows to the root.
    pub statement: StatementId,
    /// Whether every subscript is written directly, as in `i+1`, and not computed by another statement.
    pub is_direct: bool,
    /// Whether the array is a factor of a matrix product.
    pub is_factor: bool,
    /// The span of a subscript, such as `min(i+1, n)`, whose special value at the array boundary is ignored.
    pub boundary_subscript: Option<Span>,
}

impl ClassifiedRead {
    /// Returns the subscript in a dimension (from 0) as a base plus a constant, if it has no DO variable.
    pub fn based_index(&self, dimension: usize) -> Option<&BasedIndex> {
        self.subscripts.get(dimension)?.based.as_ref()
    }
}

/// The source location and subscripts of an array reference.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WrittenReference {
    pub span: Span,
    pub subscripts: Vec<WrittenSubscript>,
}

/// The source location and syntactic form of one subscript.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WrittenSubscript {
    pub span: Span,
    /// The constant term of the subscript, such as 1 for `i+1`. It is 0 for a section.
    pub constant: i64,
    /// The spelling of the subscript, if it is a named constant.
    pub constant_name: Option<Box<str>>,
    /// Whether the subscript is written directly, is computed, or selects several indices.
    pub form: WrittenForm,
    /// The subscript as a base plus a constant, if it has no DO variable and other origins are considered.
    pub based: Option<BasedIndex>,
}

/// The written form of a subscript.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WrittenForm {
    /// An index that is written directly: `i+1`.
    Direct,
    /// An index that is computed by another statement, such as `ip`, or is read from an array, such as `next(i)`.
    Computed,
    /// Several indices: an array section, a vector subscript, or a dimension of a whole array.
    Several,
}

impl WrittenSubscript {
    fn new(subscript: &Subscript) -> Self {
        let values: &[Index] = if let SubscriptKind::Index(values) = &subscript.kind { values } else { &[] };
        let form = match values {
            _ if values.iter().all(|value| value.inside.runs_over) => WrittenForm::Several,
            [value] if !value.derivation.is_computed && !value.inside.indirect => WrittenForm::Direct,
            _ => WrittenForm::Computed,
        };
        WrittenSubscript {
            span: subscript.span,
            constant: values.first().map_or(0, |value| value.form.constant_term()),
            constant_name: subscript.constant_name.clone(),
            form,
            based: None,
        }
    }
}

/// The maximum number of reads that one array reference may expand into when its subscripts have several values.
const READS: usize = 4096;

/// One possible value of a subscript: its coordinate (`None` for a boundary value), and the basic block that assigns
/// the value.
type PossibleValue = (Option<Coordinate>, Option<BlockId>);

/// The combinations of subscript values that occur together. There is usually one short combination.
type Combinations = SmallVec<[SmallVec<[PossibleValue; 3]>; 1]>;

/// Classifies the reads of one array that flow to a root. Fails at the first subscript that is neither a neighbourhood
/// index nor absolute.
pub(super) fn classify(
    values: &ValueContext<'_>,
    root: FlowPosition,
    contributions: &[&Contribution],
) -> Result<Vec<ClassifiedRead>, (Reason, Span)> {
    let mut reads = Vec::with_capacity(contributions.len());
    for contribution in contributions {
        classify_reference(values, root, contribution, &mut reads)?;
    }
    Ok(reads)
}

/// Like [`classify`], but leaves the subscripts that cannot be classified unconstrained, if they are all in one
/// dimension.
pub(super) fn classify_partly(
    values: &ValueContext<'_>,
    root: FlowPosition,
    contributions: &[&Contribution],
) -> Option<Vec<ClassifiedRead>> {
    let mut reads = Vec::with_capacity(contributions.len());
    let mut open_dimensions = BTreeSet::new();
    for contribution in contributions {
        let mut leave_open = |dimension: usize| {
            open_dimensions.insert(dimension);
            Some(any_index(&contribution.read.subscripts[dimension]))
        };
        classify_with_fallback(values, root, contribution, &mut reads, &mut leave_open).ok()?;
    }
    (open_dimensions.len() == 1).then_some(reads)
}

/// Classifies the reads of one reference, and appends them to the list.
pub(super) fn classify_reference(
    values: &ValueContext<'_>,
    root: FlowPosition,
    contribution: &Contribution,
    reads: &mut Vec<ClassifiedRead>,
) -> Result<(), (Reason, Span)> {
    classify_with_fallback(values, root, contribution, reads, &mut |_| None)
}

/// Like [`classify_reference`], but `fallback` may supply the index of a dimension whose subscript cannot be
/// classified.
pub(super) fn classify_with_fallback(
    values: &ValueContext<'_>,
    root: FlowPosition,
    contribution: &Contribution,
    reads: &mut Vec<ClassifiedRead>,
    fallback: &mut dyn FnMut(usize) -> Option<AbsoluteIndex>,
) -> Result<(), (Reason, Span)> {
    let read = &contribution.read;
    let mut is_direct = read.ordinal == 0;
    let mut boundary_subscript = None;
    let mut combinations: Combinations = smallvec![SmallVec::new()];
    let mut earlier_subscripts: SmallVec<[SubscriptValues; 3]> = SmallVec::new();
    for (dimension, subscript) in read.subscripts.iter().enumerate() {
        let blame = |reason| (reason, subscript.span);
        let classification = classify_subscript(values, root, contribution.position, &contribution.distance, subscript);
        let candidates = match classification {
            Err(reason) if reason != Reason::ProcedureInFlow => {
                SubscriptValues::single(Coordinate::Absolute(fallback(dimension).ok_or(blame(reason))?))
            }
            classification => classification.map_err(blame)?,
        };
        is_direct &= candidates.is_direct;
        boundary_subscript = boundary_subscript.or(candidates.has_boundary_value.then_some(subscript.span));
        extend_combinations(&mut combinations, &earlier_subscripts, &candidates)
            .ok_or(blame(Reason::LoopVaryingIndex))?;
        earlier_subscripts.push(candidates);
    }
    let subscripts: Vec<WrittenSubscript> = read.subscripts.iter().map(WrittenSubscript::new).collect();
    let mut distinct_coordinates: SmallVec<[Vec<Coordinate>; 1]> = SmallVec::new();
    for combination in combinations {
        // Drop every combination that includes a boundary value.
        let coordinates: Option<Vec<_>> = combination.into_iter().map(|(coordinate, _)| coordinate).collect();
        if let Some(coordinates) = coordinates.filter(|coordinates| !distinct_coordinates.contains(coordinates)) {
            distinct_coordinates.push(coordinates);
        }
    }
    // There is usually one read, which then needs no copy.
    for (subscripts, coordinates) in
        std::iter::repeat_n(subscripts, distinct_coordinates.len()).zip(distinct_coordinates)
    {
        reads.push(ClassifiedRead {
            coordinates,
            subscripts,
            span: read.span,
            ordinal: read.ordinal,
            statement: read.statement,
            is_direct,
            is_factor: read.is_factor,
            boundary_subscript,
        });
    }
    Ok(())
}

/// Returns the unconstrained index that stands in for a subscript that cannot be classified.
fn any_index(subscript: &Subscript) -> AbsoluteIndex {
    let values: &[Index] = if let SubscriptKind::Index(values) = &subscript.kind { values } else { &[] };
    let form = values.first().map(|value| value.form.clone());
    let span_atom = || IndexSum::atom(IndexAtom::Opaque(OpaqueKey::Unclassified(subscript.span).into()));
    AbsoluteIndex { form: form.unwrap_or_else(span_atom), encoded: None }
}

/// Extends the combinations of subscript values by one dimension. Values that are assigned in the same basic block stay
/// paired. Returns `None` if several dimensions have several values and their pairing is unknown.
fn extend_combinations(
    combinations: &mut Combinations,
    earlier_subscripts: &[SubscriptValues],
    candidates: &SubscriptValues,
) -> Option<()> {
    if let [(coordinate, origin)] = candidates.values.as_slice() {
        // A single value is combined with all values of the other subscripts.
        combinations.iter_mut().for_each(|combination| combination.push((coordinate.clone(), *origin)));
        return Some(());
    }
    let origins = |subscript: &SubscriptValues| subscript.values.iter().map(|&(_, origin)| origin).collect::<Vec<_>>();
    let mut is_paired = Vec::with_capacity(earlier_subscripts.len());
    for earlier_subscript in earlier_subscripts {
        is_paired.push(match are_paired(&origins(earlier_subscript), &origins(candidates)) {
            _ if earlier_subscript.are_all_read || candidates.are_all_read => false,
            Some(is_paired) => is_paired,
            // One of them has a single interior value, which occurs with each value of the other.
            None if earlier_subscript.interior_count() <= 1 || candidates.interior_count() <= 1 => false,
            None => return None,
        });
    }
    for combination in std::mem::take(combinations) {
        for (coordinate, origin) in &candidates.values {
            let mut pairs = is_paired.iter().zip(&combination);
            if pairs.all(|(&is_paired, (_, earlier_origin))| !is_paired || earlier_origin == origin) {
                let mut extension = combination.clone();
                extension.push((coordinate.clone(), *origin));
                combinations.push(extension);
            }
        }
    }
    (!limits::exceeds!(combinations.len(), READS) && !combinations.is_empty()).then_some(())
}

/// Classifies the subscripts on the left side of a root assignment.
pub(super) fn left_side(unit: &UnitContext<'_>, root: &Root) -> LeftSide {
    let Root { position, written: ref references, .. } = *root;
    let mut left = LeftSide {
        kind: ComputationKind::Access,
        axes: BTreeMap::new(),
        subscripts: Vec::new(),
        array: None,
        written: None,
        may_be_array: false,
        problem: None,
    };
    let Some((target, _)) = unit.values.assignment(position) else { return left };
    let ExpressionContext { tree, resolved, statement } = unit.values.expression_context(position);
    let span = tree.statements[statement].span;
    // An implicitly typed name is assumed to be a scalar, which it nearly always is.
    let is_implicit = || target.parts.len() == 1 && resolved.type_of(tree, statement, target).is_some();
    left.may_be_array = !unit.values.paper_mode
        && references.is_empty()
        && resolved.unknown_reason(tree, statement, target).is_some()
        && !is_implicit();
    if let [reference] = references.as_slice() {
        left.array = Some(reference.array.clone());
        let subscripts = reference.subscripts.iter().map(WrittenSubscript::new).collect();
        left.written = Some(WrittenReference { span: written_span(tree, span, reference, target), subscripts });
    }
    for subscript in references.iter().flat_map(|reference| &reference.subscripts) {
        let possible_coordinates: Result<Vec<Coordinate>, Reason> = match &subscript.kind {
            // The sections of the left side define the axes.
            SubscriptKind::Aligned { axis, .. } => Ok(vec![Coordinate::Relative(Axis::Section(*axis), 0)]),
            SubscriptKind::Index(_)
            | SubscriptKind::Window(_)
            | SubscriptKind::Other(_)
            | SubscriptKind::Unaligned(_) => classify_subscript(&unit.values, position, position, &[], subscript)
                .map(|candidates| candidates.values.into_iter().filter_map(|(coordinate, _)| coordinate).collect()),
        };
        left.subscripts.push(match possible_coordinates.as_deref() {
            Ok([Coordinate::Relative(axis, _), ..]) => Some(*axis),
            _ => None,
        });
        for coordinate in possible_coordinates.iter().flatten() {
            let Coordinate::Relative(axis, offset) = *coordinate else { continue };
            left.kind = ComputationKind::Stencil;
            let first_offset = *left.axes.entry(axis).or_insert(offset);
            if first_offset != offset && left.problem.is_none() {
                left.problem = Some((Reason::SeveralOffsetsOnLeft, subscript.span));
            }
        }
        if possible_coordinates.is_err() && unit.values.paper_mode {
            if varies_with_loop(&unit.values, position, subscript) {
                left.kind = ComputationKind::Stencil;
            }
            left.problem = Some((Reason::LeftSideNotNeighbour, subscript.span));
        }
    }
    left
}

/// Returns the span of the array reference on the left side, from its name to the parenthesis after its last subscript.
fn written_span(tree: &Tree, statement: Span, reference: &ArrayReference, target: &Reference) -> Span {
    let start = target.parts.first().map_or(statement.start, |part| part.name.span.start);
    let last = reference.subscripts.last().map_or(start, |subscript| subscript.span.end);
    let tail = tree.source.texts.bytes(Span::new(last, statement.end));
    let tail_length = memchr::memchr(b')', tail).map_or(0, |index| index as u32 + 1);
    Span::new(start, last + tail_length)
}

/// Whether an induction variable of the loops around a position occurs in a subscript, in whatever form.
fn varies_with_loop(values: &ValueContext<'_>, position: FlowPosition, subscript: &Subscript) -> bool {
    let SubscriptKind::Index(indices) = &subscript.kind else { return false };
    indices.iter().flat_map(Index::variables).any(|symbol| values.is_loop_counter(position, symbol))
}

/// The possible values of a subscript.
pub(super) struct SubscriptValues {
    values: SmallVec<[PossibleValue; 1]>,
    /// Whether all the values are read, as in a short section, as opposed to just one of them.
    are_all_read: bool,
    /// Whether the subscript is written directly, as in `i+1`, and not computed by another statement.
    is_direct: bool,
    /// Whether the subscript has a special value at the array boundary, which is ignored.
    has_boundary_value: bool,
}

impl SubscriptValues {
    /// Returns the number of possible values, not counting the special values at the array boundary.
    fn interior_count(&self) -> usize {
        self.values.iter().filter(|(coordinate, _)| coordinate.is_some()).count()
    }

    /// Returns the first possible value that is not a special value at the array boundary.
    pub(super) fn first_interior(&self) -> Option<&Coordinate> {
        self.values.iter().find_map(|(coordinate, _)| coordinate.as_ref())
    }

    fn single(coordinate: Coordinate) -> Self {
        let values = smallvec![(Some(coordinate), None)];
        SubscriptValues { values, are_all_read: false, is_direct: false, has_boundary_value: false }
    }
}

/// Classifies one subscript of a read as an offset or an absolute index. For a subscript on the left side, pass the
/// root's position as the position of the read.
pub(super) fn classify_subscript(
    values: &ValueContext<'_>,
    root: FlowPosition,
    read: FlowPosition,
    distance: &[(LoopId, Option<i64>)],
    subscript: &Subscript,
) -> Result<SubscriptValues, Reason> {
    let name = subscript.constant_name.as_deref();
    let classify_value = |value: &Index| classify_index(values, root, read, distance, value, name);
    match &subscript.kind {
        SubscriptKind::Index(values) => classify_alternatives(values, classify_value),
        SubscriptKind::Window(values) => {
            let classify_element = |value: &Index| Ok((Some(classify_value(value)?), None));
            let values = values.iter().map(classify_element).collect::<Result<_, Reason>>()?;
            Ok(SubscriptValues { values, are_all_read: true, is_direct: false, has_boundary_value: false })
        }
        SubscriptKind::Aligned { axis, offset } => {
            Ok(SubscriptValues::single(Coordinate::Relative(Axis::Section(*axis), (*offset)?)))
        }
        SubscriptKind::Other(reason) | SubscriptKind::Unaligned(reason) => Err(*reason),
    }
}

/// Classifies a subscript that has several possible values, using `classify_value` to classify each value.
fn classify_alternatives(
    values: &[Index],
    classify_value: impl Fn(&Index) -> Result<Coordinate, Reason>,
) -> Result<SubscriptValues, Reason> {
    if let [value] = values {
        let values = smallvec![(Some(classify_value(value)?), value.derivation.origin)];
        let (is_direct, has_boundary_value) = (!value.derivation.is_computed, value.derivation.at_border);
        return Ok(SubscriptValues { values, are_all_read: false, is_direct, has_boundary_value });
    }
    let results: Vec<(Result<Coordinate, Reason>, &Index)> =
        values.iter().map(|value| (classify_value(value), value)).collect();
    let is_relative = |result: &Result<Coordinate, Reason>| matches!(result, Ok(Coordinate::Relative(..)));
    let any_moves = results.iter().any(|(result, _)| is_relative(result));
    let mut alternatives = SmallVec::new();
    let mut has_boundary_value = false;
    let by_data = |value: &Index| value.derivation.selection == IndexSelection::Data;
    let any_moves_by_data = results.iter().any(|(result, value)| is_relative(result) && by_data(value));
    for (result, value) in results {
        has_boundary_value |= value.derivation.at_border;
        let is_at_border = match value.derivation.selection {
            IndexSelection::Always => !any_moves_by_data,
            IndexSelection::Border => true,
            IndexSelection::Data => false,
        };
        match result {
            Ok(Coordinate::Absolute(_)) | Err(Reason::SymbolicOffset) if any_moves && is_at_border => {
                has_boundary_value = true;
                alternatives.push((None, value.derivation.origin));
            }
            result => alternatives.push((Some(result?), value.derivation.origin)),
        }
    }
    Ok(SubscriptValues { values: alternatives, are_all_read: false, is_direct: false, has_boundary_value })
}

/// Classifies one possible value of a subscript as an offset or an absolute index.
fn classify_index(
    values: &ValueContext<'_>,
    root: FlowPosition,
    read: FlowPosition,
    distance: &[(LoopId, Option<i64>)],
    index: &Index,
    constant_name: Option<&str>,
) -> Result<Coordinate, Reason> {
    let common_loop = values.common_loop(root, read);
    let counters = values.flow.induction_variables(common_loop);
    let mut used_counters = counters.filter(|(_, variable)| index.variables().any(|symbol| symbol == variable.symbol));
    let Some((id, variable)) = used_counters.next() else {
        return classify_absolute(values, read, common_loop, index, constant_name);
    };
    if index.inside.indirect {
        return Err(Reason::IndirectIndex);
    }
    if used_counters.next().is_some() || index.form.coefficient(&IndexAtom::Variable(variable.symbol)) != 1 {
        return Err(Reason::NonNeighbourIndex);
    }
    if index.form.single_term().is_none() {
        let is_inside = index.inside.variables.contains(&variable.symbol);
        return Err(if is_inside { Reason::NonNeighbourIndex } else { Reason::SymbolicOffset });
    }
    let iterations = iterations_of(distance, id).ok_or(Reason::LoopVaryingIndex)?;
    let shift = variable.change_over(iterations).ok_or(Reason::LoopVaryingIndex)?;
    let offset = index.form.constant_term().checked_sub(shift).ok_or(Reason::NonNeighbourIndex)?;
    Ok(Coordinate::Relative(Axis::Variable(variable.symbol), offset))
}

/// Returns the number of iterations of one loop in an iteration distance, or `None` if that number varies.
pub(super) fn iterations_of(distance: &[(LoopId, Option<i64>)], id: LoopId) -> Option<i64> {
    distance.iter().find(|(loop_id, _)| *loop_id == id).map_or(Some(0), |&(_, iterations)| iterations)
}

/// Classifies an index that has no induction variable of the loops around both the read and the root. The index is
/// absolute if it is invariant in those loops. The counter of an inner loop around only the read also counts as
/// absolute.
fn classify_absolute(
    values: &ValueContext<'_>,
    read: FlowPosition,
    common_loop: Option<LoopId>,
    index: &Index,
    constant_name: Option<&str>,
) -> Result<Coordinate, Reason> {
    let flow = values.flow;
    if index.inside.calls {
        return Err(Reason::IndirectIndex);
    }
    let code = (!index.inside.runs_over).then(|| encode_fixed_index(&index.form, constant_name));
    let coordinate = Ok(Coordinate::Absolute(AbsoluteIndex { form: index.form.clone(), encoded: code }));
    if values.paper_mode && !index.inside.indirect {
        return coordinate;
    }
    let Some(outermost_loop) = flow.loops.self_and_ancestors(common_loop).last() else { return coordinate };
    let mut symbols = index.variables().filter(|&symbol| !values.is_loop_counter(read, symbol));
    if symbols.any(|symbol| values.may_change_in_loop(outermost_loop, symbol))
        || index.inside.arrays.iter().any(|&symbol| values.may_change_in_loop(outermost_loop, symbol))
    {
        return Err(Reason::LoopVaryingIndex);
    }
    coordinate
}

/// Encodes a fixed index as an integer. The encoding uses the index's value if that is known, or else the name of the
/// constant. Any other index is encoded as the unknown fixed index.
pub(super) fn encode_fixed_index(form: &IndexSum, constant_name: Option<&str>) -> i64 {
    let index = match (form.as_constant(), constant_name) {
        (Some(value), _) => DecodedIndex::Fixed(value),
        (None, Some(name)) => DecodedIndex::named(name),
        (None, None) => DecodedIndex::UnknownFixed,
    };
    index.encode().unwrap_or(UNKNOWN_FIXED)
}
