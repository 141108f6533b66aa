//! Measures the subscripts that have no DO variable from their origins. This step is pure arithmetic, so it can be
//! repeated for a candidate repair.

use camfort_math::region::{DecodedIndex, Direction};
use camfort_source::Span;

use super::{BaseKind, BasedIndex};
use crate::computations::coordinate::encode_fixed_index;
use crate::computations::{
    AbsoluteIndex, ArrayAccess, ClassifiedRead, Coordinate, LeftSide, Reason, RelativeReads, UndescribedArray, relate,
};
use crate::spec::ComputationKind;

/// The meaning of the subscripts without a DO variable in one dimension of an array.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Interpretation {
    /// Whether they are offsets, if they have an origin. Those that have none then keep their names.
    pub uses_offsets: bool,
    /// Whether a fixed index such as `m-1` is distinguished by its name.
    pub uses_names: bool,
}

/// The data from which the reads of one array can be described under any interpretation.
#[derive(Clone, Debug)]
pub struct Interpretations {
    /// The description in which only DO variables and sections are origins.
    pub(super) plain: Result<ArrayAccess, UndescribedArray>,
    /// The reads, with the bases of their subscripts. There is at least one, and all have the same rank.
    pub(super) reads: Vec<ClassifiedRead>,
}

impl Interpretations {
    pub fn rank(&self) -> usize {
        self.reads[0].coordinates.len()
    }

    /// Describes the reads under one interpretation for each dimension.
    ///
    /// # Errors
    ///
    /// The reason why no specification can describe the reads in this way.
    pub fn describe(&self, left: &LeftSide, choices: &[Interpretation]) -> Result<ArrayAccess, UndescribedArray> {
        let is_applicable = |(dimension, interpretation): (usize, &Interpretation)| {
            interpretation.uses_names || interpretation.uses_offsets && has_origin(left, &self.reads, dimension)
        };
        if !choices.iter().enumerate().any(is_applicable) {
            return self.plain.clone();
        }
        let (Ok(ArrayAccess { array, spelling, .. }) | Err(UndescribedArray { array, spelling, .. })) = &self.plain;
        let (array, spelling, reads) = (array.clone(), spelling.clone(), self.reads.clone());
        match relate_to_origins(left, &reads, choices) {
            Ok(relation) => Ok(ArrayAccess::new(array, spelling, relation, reads)),
            Err((Reason::LoopVaryingIndex, _)) => self.plain.clone(),
            Err((reason, span)) => {
                Err(UndescribedArray { classified: reads, ..UndescribedArray::new(array, spelling, reason, span) })
            }
        }
    }
}

/// Like [`relate`], but with one interpretation for each dimension of the array.
///
/// # Errors
///
/// The reason why the reads cannot be described, and its location.
pub fn relate_to_origins(
    left: &LeftSide,
    reads: &[ClassifiedRead],
    choices: &[Interpretation],
) -> Result<RelativeReads, (Reason, Span)> {
    if let Some(mismatched_read) = reads.iter().find(|read| read.coordinates.len() != choices.len()) {
        return Err((Reason::InconsistentInductionVariables, mismatched_read.span));
    }
    let offset_dimensions: Vec<usize> = (0..choices.len())
        .filter(|&dimension| choices[dimension].uses_offsets && has_origin(left, reads, dimension))
        .collect();
    let mut left = left.clone();
    let assigns_point = left.bases().any(|(_, index)| index.kind != BaseKind::Row);
    if offset_dimensions.iter().any(|&dimension| assigns_point || follows_left(&left, reads, dimension)) {
        left.kind = ComputationKind::Stencil;
    }
    // Under `d(1,j)`, `pointed(dim=1)` must not describe both `c(j)` and `c(1)`, so the second needs `along`.
    let is_used =
        |axis| reads.iter().flat_map(|read| &read.coordinates).any(|coordinate| coordinate.axis() == Some(axis));
    let has_default = offset_dimensions.len() > 1 || left.axes.keys().copied().all(is_used);
    let mut adjusted_reads = reads.to_vec();
    for (dimension, interpretation) in choices.iter().enumerate() {
        if offset_dimensions.contains(&dimension) {
            convert_to_offsets(&left, &mut adjusted_reads, dimension, has_default)?;
            continue;
        }
        for read in &mut adjusted_reads {
            if read.based_index(dimension).is_some_and(|index| index.kind == BaseKind::List) {
                return Err((Reason::LoopVaryingIndex, read.subscripts[dimension].span));
            }
            if interpretation.uses_names {
                identify_by_name(read, dimension);
            }
        }
    }
    let mut relation = relate(&left, &adjusted_reads, false)?;
    for dimension in offset_dimensions.into_iter().filter(|_| has_default && left.kind == ComputationKind::Stencil) {
        relation.default_dimensions[dimension] = Some(dimension + 1);
    }
    Ok(relation)
}

/// Replaces the subscripts in one dimension with their offsets. A subscript without an origin stays a fixed index.
fn convert_to_offsets(
    left: &LeftSide,
    reads: &mut [ClassifiedRead],
    dimension: usize,
    has_default: bool,
) -> Result<(), (Reason, Span)> {
    let follows_left = follows_left(left, reads, dimension);
    let mut free_base: Option<BasedIndex> = None;
    for read in reads {
        let Some(index) = read.based_index(dimension) else { continue };
        let (direction, offset) = match origin_on_left(left, read, dimension) {
            Some((left_dimension, offset)) if left_dimension == dimension && has_default => (Direction::Usual, offset),
            Some((left_dimension, offset)) => (Direction::Along(left_dimension + 1), offset),
            None if index.kind == BaseKind::Row || index.kind == BaseKind::Point && follows_left => {
                identify_by_name(read, dimension);
                continue;
            }
            None if index.distance_from(free_base.get_or_insert_with(|| index.clone())).is_none() => {
                return Err((Reason::InconsistentInductionVariables, read.span));
            }
            None if left.kind == ComputationKind::Access => (Direction::Usual, index.offset),
            None => (Direction::Free, index.offset),
        };
        let code = DecodedIndex::Offset(direction, offset).encode().ok_or((Reason::NonNeighbourIndex, read.span))?;
        read.coordinates[dimension] =
            Coordinate::Absolute(AbsoluteIndex { form: index.form.clone(), encoded: Some(code) });
        read.subscripts[dimension].constant_name = None;
    }
    Ok(())
}

/// Identifies a fixed index by its text, such as `m-1`, if its base has a name.
fn identify_by_name(read: &mut ClassifiedRead, dimension: usize) {
    let Some(index) = read.based_index(dimension).filter(|index| index.name.is_some()) else { return };
    let text = index.text();
    let code = Some(encode_fixed_index(&index.form, text.as_deref()));
    read.coordinates[dimension] = Coordinate::Absolute(AbsoluteIndex { form: index.form.clone(), encoded: code });
    read.subscripts[dimension].constant_name = text.map(Box::from);
}

/// Returns whether some read has an origin in a dimension, and no read has a DO variable or a section there.
fn has_origin(left: &LeftSide, reads: &[ClassifiedRead], dimension: usize) -> bool {
    let is_one_index = |read: &ClassifiedRead| {
        matches!(read.coordinates[dimension], Coordinate::Absolute(AbsoluteIndex { encoded: Some(_), .. }))
    };
    let is_free = |read: &ClassifiedRead| read.based_index(dimension).is_some_and(|index| index.kind != BaseKind::Row);
    reads.iter().all(is_one_index) && (reads.iter().any(is_free) || follows_left(left, reads, dimension))
}

fn follows_left(left: &LeftSide, reads: &[ClassifiedRead], dimension: usize) -> bool {
    reads.iter().any(|read| origin_on_left(left, read, dimension).is_some())
}

/// Returns the dimension of the left side (from 0) that has the same base as a subscript, and the offset from it. Of
/// several such dimensions, the nearest one is chosen.
pub(super) fn origin_on_left(left: &LeftSide, read: &ClassifiedRead, dimension: usize) -> Option<(usize, i64)> {
    let index = read.based_index(dimension)?;
    // In `d(j,1) = f(j,2,3)`, the row belongs to the 2 alone.
    let is_taken = |left_dimension: usize| {
        left_dimension != dimension && index.form.as_constant().is_some() && read.based_index(left_dimension).is_some()
    };
    let origins = left.bases().filter(|&(left_dimension, _)| !is_taken(left_dimension));
    let offsets = origins.filter_map(|(left_dimension, origin)| Some((left_dimension, index.distance_from(origin)?)));
    offsets.min_by_key(|&(left_dimension, _)| left_dimension.abs_diff(dimension))
}
