//! Makes the reads of one root relative to its left side, checks that they use the loop variables consistently, and
//! detects repeated reads.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::region::{ANY_FIXED, DecodedIndex, Direction};
use camfort_semantics::flow::{DefinitionKind, FlowPosition, UnitFlow};
use camfort_semantics::names::{Resolved, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::Tree;
use rustc_hash::{FxHashMap, FxHashSet};

use super::contribution::{Contribution, Root};
use super::coordinate::{
    AbsoluteIndex, Axis, ClassifiedRead, Coordinate, LeftSide, classify, classify_partly, left_side,
};
use super::unit::UnitContext;
use super::{ArrayAccess, Computation, ConstantNames, Offsets, Reason, RelativeRead, UndescribedArray};
use crate::indices::ValueContext;
use crate::spec::ComputationKind;

/// Groups the reads that flow to a root assignment by array. The arrays are in the order of their first reads.
pub(super) fn group_by_array(root: &Root) -> Vec<(ArrayKey, Vec<&Contribution>)> {
    let mut groups: Vec<(ArrayKey, Vec<&Contribution>)> = Vec::new();
    let mut group_indices: FxHashMap<&ArrayKey, usize> = FxHashMap::default();
    for contribution in &root.contributions {
        let array = &contribution.read.array;
        let index = *group_indices.entry(array).or_insert_with(|| {
            groups.push((array.clone(), Vec::new()));
            groups.len() - 1
        });
        groups[index].1.push(contribution);
    }
    groups
}

/// Describes the reads of each array relative to the left side of the root assignment.
pub(super) fn relativise(
    unit: &UnitContext<'_>,
    root: &Root,
    by_array: &[(ArrayKey, Vec<&Contribution>)],
) -> Computation {
    let left = left_side(unit, root);
    let arrays = by_array.iter().map(|(array, contributions)| match unparsed_mention(unit, root, array.symbol) {
        Some(span) => Err(undescribed(contributions, Reason::UnparsedStatementInFlow, span)),
        None if root.is_incomplete => Err(undescribed(contributions, Reason::SearchLimit, contributions[0].read.span)),
        None => describe_array(&unit.values, root.position, &left, contributions),
    });
    let arrays = arrays.collect();
    let statement = unit.values.flow.statements[root.position];
    Computation {
        statement,
        unit: unit.values.flow.unit,
        left,
        is_root: root.is_root,
        is_origin_root: false,
        loops: Vec::new(),
        arrays,
        index_lists: Vec::new(),
        interpretations: BTreeMap::new(),
    }
}

/// Maps the position of each unparsed statement to the symbols of the names in its text.
pub(super) fn names_in_unparsed(
    tree: &Tree,
    resolved: &Resolved,
    flow: &UnitFlow,
) -> BTreeMap<FlowPosition, Vec<SymbolId>> {
    let mut symbols_by_position = BTreeMap::new();
    let unparsed_definitions =
        flow.effects.definitions.iter().filter(|definition| definition.kind == DefinitionKind::Unparsed);
    for definition in unparsed_definitions {
        symbols_by_position.entry(definition.position).or_insert_with(|| {
            let id = flow.statements[definition.position];
            let names = camfort_semantics::flow::names_in_text(tree, &tree.statements[id]);
            names.filter_map(|name| resolved.symbol_at(id, name)).collect()
        });
    }
    symbols_by_position
}

/// Returns the span of the first unparsed statement that mentions `symbol` and may define a scalar that flows to the
/// root.
fn unparsed_mention(unit: &UnitContext<'_>, root: &Root, symbol: SymbolId) -> Option<Span> {
    let mentions =
        |position: &FlowPosition| unit.names_in_unparsed.get(position).is_some_and(|symbols| symbols.contains(&symbol));
    let position = root.unparsed.iter().copied().find(mentions)?;
    let id = unit.values.flow.statements[position];
    Some(unit.values.tree.statements[id].span)
}

fn undescribed(contributions: &[&Contribution], reason: Reason, span: Span) -> UndescribedArray {
    let first = &contributions[0].read;
    UndescribedArray::new(first.array.clone(), first.spelling.clone(), reason, span)
}

/// Describes the reads of one array.
fn describe_array(
    values: &ValueContext<'_>,
    root: FlowPosition,
    left: &LeftSide,
    contributions: &[&Contribution],
) -> Result<ArrayAccess, UndescribedArray> {
    let first = &contributions[0].read;
    if !first.is_known_array {
        return Err(undescribed(contributions, Reason::UndeclaredArray, first.span));
    }
    if let Some(contribution) = contributions.iter().find(|contribution| contribution.is_passed_to_unknown) {
        return Err(undescribed(contributions, Reason::ProcedureInFlow, contribution.read.span));
    }
    match classify(values, root, contributions) {
        Ok(reads) => relative_access(left, contributions, reads, values.paper_mode),
        Err((reason, span)) => {
            let partial_reads = if values.paper_mode { None } else { classify_partly(values, root, contributions) };
            let mut undescribed = undescribed(contributions, reason, span);
            match partial_reads.map(|reads| relative_access(left, contributions, reads, false)) {
                Some(Ok(access)) => undescribed.partial = Some(Box::new(ArrayAccess { is_partial: true, ..access })),
                Some(Err(failure)) => undescribed.partly_classified = failure.classified.into(),
                None => {}
            }
            Err(undescribed)
        }
    }
}

/// Makes the classified reads of one array relative to the left side, or returns the reason why they cannot be
/// described.
fn relative_access(
    left: &LeftSide,
    contributions: &[&Contribution],
    reads: Vec<ClassifiedRead>,
    paper_mode: bool,
) -> Result<ArrayAccess, UndescribedArray> {
    let first = &contributions[0].read;
    match relate(left, &reads, paper_mode) {
        Ok(relation) => Ok(ArrayAccess::new(first.array.clone(), first.spelling.clone(), relation, reads)),
        Err((reason, span)) => Err(UndescribedArray { classified: reads, ..undescribed(contributions, reason, span) }),
    }
}

/// The reads of one array, expressed relative to the left side of the assignment.
#[derive(Clone, Debug)]
pub struct RelativeReads {
    /// Whether the array's specification is a `stencil` or an `access`.
    pub kind: ComputationKind,
    /// The reads. They are relative to the left side if the array's loop variables are consistent with those of the
    /// left side.
    pub reads: Vec<RelativeRead>,
    /// Whether no two reads have the same subscripts.
    pub read_once: bool,
    /// For each array dimension, the dimension of the assignment's left side (from 1) whose loop variable it uses by
    /// default.
    pub default_dimensions: Vec<Option<usize>>,
    /// The names of the fixed indices.
    pub constant_names: ConstantNames,
}

/// Expresses the classified reads of one array relative to the left side of their root assignment. There must be at
/// least one read.
///
/// # Errors
///
/// The reason why the reads cannot be described, and its location.
pub fn relate(
    left: &LeftSide,
    classified_reads: &[ClassifiedRead],
    paper_mode: bool,
) -> Result<RelativeReads, (Reason, Span)> {
    let first = classified_reads.first().map_or(Span::new(0, 0), |read| read.span);
    let is_offset = |coordinate: &Coordinate| match coordinate {
        Coordinate::Relative(..) => true,
        // The index may have been measured from an origin that is not a DO variable.
        Coordinate::Absolute(index) => {
            index.encoded.is_some_and(|code| DecodedIndex::decode(code).direction().is_some())
        }
    };
    if !classified_reads.iter().flat_map(|read| &read.coordinates).any(is_offset) {
        return Err((Reason::AbsoluteOnly, first));
    }
    if let Some(problem) = left.problem {
        return Err(problem);
    }
    let frame = if paper_mode {
        ReferenceFrame::for_paper(left, classified_reads)
    } else {
        ReferenceFrame::new(left, classified_reads)
    };
    let frame = frame.map_err(|span| (Reason::InconsistentInductionVariables, span))?;
    let mut reads: Vec<RelativeRead> = Vec::with_capacity(classified_reads.len());
    let mut seen_reads: FxHashSet<RelativeRead> = FxHashSet::default();
    for ClassifiedRead { coordinates, span, statement, .. } in classified_reads {
        let codes = coordinates.iter().enumerate().map(|(dimension, coordinate)| frame.encode(dimension, coordinate));
        let offsets: Option<Offsets> = codes.collect();
        let offsets = offsets.ok_or((Reason::NonNeighbourIndex, *span))?;
        let read = RelativeRead { offsets, span: *span, statement: *statement };
        if classified_reads.len() == 1 || seen_reads.insert(read.clone()) {
            reads.push(read);
        }
    }
    Ok(RelativeReads {
        kind: left.kind,
        reads,
        read_once: !has_repeated_read(classified_reads),
        default_dimensions: frame.default_dimensions,
        constant_names: constant_names(classified_reads),
    })
}

/// The frame of reference for one array's reads: the left side, and the mapping from the array's dimensions to those of
/// the left side.
struct ReferenceFrame<'l> {
    left: &'l LeftSide,
    /// For each array dimension, the dimension of the assignment's left side (from 1) whose loop variable it uses by
    /// default.
    default_dimensions: Vec<Option<usize>>,
    paper: bool,
}

impl<'l> ReferenceFrame<'l> {
    /// Builds the frame for these reads. By default, the array dimensions with an index such as `i+1` are matched, in
    /// order, with the dimensions of the left side that have such an index.
    ///
    /// # Errors
    ///
    /// The first read that disagrees with an earlier one: in its rank, or by using a different variable that is not on
    /// the left side.
    fn new(left: &'l LeftSide, reads: &[ClassifiedRead]) -> Result<Self, Span> {
        let free_axes = axes_of(reads, |axis| !left.axes.contains_key(&axis))?;
        let rank = free_axes.len();
        let follows_left = |dimension: &usize| {
            let mut axes = reads.iter().filter_map(|read| read.coordinates[*dimension].axis());
            axes.any(|axis| left.axes.contains_key(&axis))
        };
        if reads.iter().all(|read| read.is_factor) {
            let default_dimensions = factor_dimensions(left, reads, rank);
            return Ok(ReferenceFrame { left, default_dimensions, paper: false });
        }
        let mut left_dimensions =
            left.subscripts.iter().zip(1..).filter_map(|(axis, dimension)| axis.map(|_| dimension));
        let mut default_dimensions = vec![None; rank];
        for dimension in (0..rank).filter(follows_left) {
            default_dimensions[dimension] = left_dimensions.next();
        }
        Ok(ReferenceFrame { left, default_dimensions, paper: false })
    }

    /// Builds the frame as CamFort does. In each dimension all reads must use the same variable, and the variables must
    /// be a subset or superset of those on the left.
    ///
    /// # Errors
    ///
    /// The offending read.
    fn for_paper(left: &'l LeftSide, reads: &[ClassifiedRead]) -> Result<Self, Span> {
        let axes = axes_of(reads, |_| true)?;
        let default_dimensions = vec![None; axes.len()];
        let axes: BTreeSet<Axis> = axes.into_iter().flatten().collect();
        let on_left: BTreeSet<Axis> = left.axes.keys().copied().collect();
        if !axes.is_subset(&on_left) && !axes.is_superset(&on_left) {
            return Err(reads.first().map_or(Span::new(0, 0), |read| read.span));
        }
        Ok(ReferenceFrame { left, default_dimensions, paper: true })
    }

    /// Encodes a classified subscript as an integer, relative to the left side. Returns `Some(None)` if the subscript
    /// is unconstrained, and `None` if it cannot be encoded.
    fn encode(&self, dimension: usize, coordinate: &Coordinate) -> Option<Option<i64>> {
        match coordinate {
            Coordinate::Absolute(_) if self.paper => Some(None),
            Coordinate::Absolute(index) => Some(index.encoded),
            Coordinate::Relative(axis, offset) => {
                let offset = offset.checked_sub(self.left.origin(*axis))?;
                DecodedIndex::Offset(self.direction(dimension, *axis), offset).encode().map(Some)
            }
        }
    }

    /// Returns how the loop variable `axis` relates to an array dimension: it is the default there, or belongs to
    /// another dimension of the left side, or is not on the left side.
    fn direction(&self, dimension: usize, axis: Axis) -> Direction {
        if self.paper || self.left.kind == ComputationKind::Access {
            return Direction::Usual;
        }
        let default_axis = self.default_dimensions[dimension].and_then(|number| self.left.axis(number));
        match self.left.subscripts.iter().position(|candidate| *candidate == Some(axis)) {
            _ if default_axis == Some(axis) => Direction::Usual,
            Some(index) => Direction::Along(index + 1),
            None => Direction::Free,
        }
    }
}

/// For each dimension of a matrix product's factor, returns the dimension of the left side (from 1) that has the same
/// axis. The result determines the default loop variable of each dimension.
fn factor_dimensions(left: &LeftSide, reads: &[ClassifiedRead], rank: usize) -> Vec<Option<usize>> {
    let axis_in = |dimension: usize| reads.iter().find_map(|read| read.coordinates[dimension].axis());
    let left_dimension =
        |axis: Axis| left.subscripts.iter().position(|candidate| *candidate == Some(axis)).map(|index| index + 1);
    (0..rank).map(|dimension| axis_in(dimension).and_then(left_dimension)).collect()
}

/// Returns the loop variable or section that the reads use in each dimension, considering only those that `counts`
/// accepts. The error is the first read that disagrees with the others on an axis or on the rank.
fn axes_of(reads: &[ClassifiedRead], counts: impl Fn(Axis) -> bool) -> Result<Vec<Option<Axis>>, Span> {
    let rank = reads.first().map_or(0, |read| read.coordinates.len());
    let mut axes: Vec<Option<Axis>> = vec![None; rank];
    for ClassifiedRead { coordinates, span, .. } in reads {
        if coordinates.len() != rank {
            return Err(*span);
        }
        for (dimension_axis, coordinate) in axes.iter_mut().zip(coordinates) {
            if let Coordinate::Relative(axis, _) = coordinate
                && counts(*axis)
                && *dimension_axis.get_or_insert(*axis) != *axis
            {
                return Err(*span);
            }
        }
    }
    Ok(axes)
}

/// Returns the indices of the reads in the form that specifications describe. A dimension in which every read has a
/// fixed index becomes unconstrained, unless `is_retained` accepts its zero-based number.
pub fn specifiable_offsets(reads: &[RelativeRead], is_retained: impl Fn(usize) -> bool) -> Vec<Offsets> {
    let is_fixed = |code: i64| (ANY_FIXED.0..=ANY_FIXED.1).contains(&code);
    let rank = reads.first().map_or(0, |read| read.offsets.len());
    let is_silent = |dimension: &usize| {
        let all_fixed = reads.iter().all(|read| read.offsets[*dimension].is_some_and(is_fixed));
        all_fixed && !is_retained(*dimension)
    };
    let masked_dimensions: Vec<usize> = (0..rank).filter(is_silent).collect();
    let masked_offsets = |read: &RelativeRead| {
        let mut offsets = read.offsets.clone();
        masked_dimensions.iter().for_each(|dimension| offsets[*dimension] = None);
        offsets
    };
    reads.iter().map(masked_offsets).collect()
}

/// Converts a read to the paper's model, which ignores which loop variable an offset is relative to, and treats fixed
/// indices as unconstrained.
pub fn to_paper_model(offsets: &Offsets) -> Offsets {
    offsets.iter().map(|&code| DecodedIndex::decode(code?).offset()).collect()
}

/// Returns the names of the constants that form whole subscripts, keyed by dimension (from 0) and encoded index. If
/// several names have the same key, the name in the first read is used.
fn constant_names(reads: &[ClassifiedRead]) -> ConstantNames {
    let mut names = ConstantNames::new();
    for read in reads {
        for (dimension, (coordinate, subscript)) in read.coordinates.iter().zip(&read.subscripts).enumerate() {
            if let (Coordinate::Absolute(AbsoluteIndex { encoded: Some(code), .. }), Some(name)) =
                (coordinate, &subscript.constant_name)
            {
                names.entry((dimension, *code)).or_insert_with(|| name.clone());
            }
        }
    }
    names
}

/// Returns whether two separate references have the same subscripts after normalisation.
fn has_repeated_read<'r>(reads: &'r [ClassifiedRead]) -> bool {
    let mut first_references: BTreeMap<&[Coordinate], (Span, u32)> = BTreeMap::new();
    let identity = |read: &ClassifiedRead| (read.span, read.ordinal);
    let is_repeated = |read: &'r ClassifiedRead| {
        *first_references.entry(&read.coordinates).or_insert(identity(read)) != identity(read)
    };
    reads.len() > 1 && reads.iter().any(is_repeated)
}
