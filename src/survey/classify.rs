//! Derives the classes of a computation from the forms of its indices (paper, section 2.1).

use std::collections::{BTreeMap, BTreeSet};

use super::class::{Category, LeftClass, Relation, Reuse, RightClass};
use super::pattern::{self, OffsetVector};
use camfort_stencil::computations::{Axis, IndexForm, SurveyRead};

/// The induction variable or section that a subscript varies with, and its factor, such as `i` and 2 for `2*i+1`.
/// Subscripts with different factors count as unrelated, as in `b(i) = a(2*i)`.
type ScaledAxis = (Axis, i64);

/// The classification of the reads of one array.
#[derive(Clone, Debug)]
pub(super) struct ReadClasses {
    /// The classes of the left side and of the array's reads.
    pub category: Category,
    /// The stencil as a list of offsets, such as `(-1) (0) (1)`. It is present only if the subscripts are offsets such
    /// as `i+1`, and all reads agree on the loop variable of each dimension.
    pub shape: Option<String>,
}

/// Classifies the left side of an assignment by the forms of its subscripts. `left` is `None` for a scalar.
pub(super) fn left_class(left: Option<&[IndexForm]>) -> LeftClass {
    let Some(indices) = left else { return LeftClass::Variable };
    let is_bare = |index: &IndexForm| matches!(index, IndexForm::Neighbour(_, 0));
    match forms_class(indices) {
        RightClass::Neighbourhood if indices.iter().all(is_bare) => LeftClass::InductionVariables,
        RightClass::Neighbourhood => LeftClass::Neighbourhood,
        RightClass::NeighbourhoodAbsolute => LeftClass::NeighbourhoodAbsolute,
        RightClass::Affine => LeftClass::Affine,
        RightClass::AffineAbsolute => LeftClass::AffineAbsolute,
        RightClass::Absolute => LeftClass::Absolute,
        RightClass::Other => LeftClass::Other,
    }
}

/// Classifies some subscripts by the forms that occur among them, such as `i + c`.
fn forms_class<'a>(indices: impl IntoIterator<Item = &'a IndexForm>) -> RightClass {
    let (mut has_neighbour, mut has_affine, mut has_absolute) = (false, false, false);
    for index in indices {
        match index {
            IndexForm::Neighbour(..) => has_neighbour = true,
            IndexForm::Affine(..) => has_affine = true,
            IndexForm::Absolute(_) => has_absolute = true,
            IndexForm::Other(..) => return RightClass::Other,
        }
    }

    match (has_affine, has_neighbour, has_absolute) {
        (true, _, false) => RightClass::Affine,
        (true, _, true) => RightClass::AffineAbsolute,
        (false, true, false) => RightClass::Neighbourhood,
        (false, true, true) => RightClass::NeighbourhoodAbsolute,
        (false, false, _) => RightClass::Absolute,
    }
}

/// Classifies the reads of one array relative to the left side. If `is_array` is false, the name may be a function, and
/// the reads are not classified further.
pub(super) fn classify(left: Option<&[IndexForm]>, reads: &[SurveyRead], is_array: bool) -> ReadClasses {
    let right = if is_array { forms_class(reads.iter().flat_map(|read| &read.indices)) } else { RightClass::Other };
    let left_class = left_class(left);
    let mut category = Category::new(left_class, right);
    if !right.is_static() {
        return ReadClasses { category, shape: None };
    }
    let left = left.unwrap_or_default();
    let axes = scaled_axes(reads);
    if left_class != LeftClass::Other {
        category.relation = Some(relation(left, axes.as_deref()));
    }
    let is_related = category.relation.is_some_and(|relation| relation != Relation::Inconsistent);
    let shifts = if is_related { left_offsets(left).unwrap_or_default() } else { BTreeMap::new() };
    let unshifted_points = offset_vectors(reads, &BTreeMap::new());
    let relative_offsets = offset_vectors(reads, &shifts);
    category.relativised = relative_offsets != unshifted_points;
    category.contiguity = Some(match axes {
        Some(_) => pattern::contiguity(&relative_offsets),
        // Reads along different variables are never adjacent.
        None => super::class::Contiguity::Disjoint,
    });
    category.position = Some(pattern::position(&relative_offsets));
    category.reuse = Some(if has_repeated_read(reads) { Reuse::Repeated } else { Reuse::Once });
    let shape = (right.is_neighbourhood() && axes.is_some()).then(|| pattern::format_offsets(&relative_offsets));
    ReadClasses { category, shape }
}

/// Returns the number of distinct references to the array. A reference counts once even if its subscripts have several
/// values.
pub(super) fn reference_count(reads: &[SurveyRead]) -> usize {
    reads.iter().map(|read| (read.span.start, read.span.end, read.ordinal)).collect::<BTreeSet<_>>().len()
}

/// Splits a subscript `f * i + c` into its variable and factor (`i`, `f`) and its offset `c`. Returns `None` if the
/// subscript has another form.
fn split_index(index: &IndexForm) -> Option<(ScaledAxis, i64)> {
    match index {
        IndexForm::Neighbour(axis, offset) => Some(((*axis, 1), *offset)),
        IndexForm::Affine(axis, factor, offset) => Some(((*axis, *factor), *offset)),
        IndexForm::Absolute(_) | IndexForm::Other(..) => None,
    }
}

/// Returns the loop variable and factor that the reads use in each dimension, with `None` for a dimension where all
/// reads are absolute. The whole result is `None` if the reads disagree.
fn scaled_axes(reads: &[SurveyRead]) -> Option<Vec<Option<ScaledAxis>>> {
    let mut axes: Vec<Option<ScaledAxis>> = vec![None; reads.first()?.indices.len()];
    for read in reads {
        if read.indices.len() != axes.len() {
            return None;
        }
        for (known_axis, index) in axes.iter_mut().zip(&read.indices) {
            if let Some((axis, _)) = split_index(index)
                && *known_axis.get_or_insert(axis) != axis
            {
                return None;
            }
        }
    }
    Some(axes)
}

/// Compares the loop variables on the left side of an assignment with `right`, the loop variables of an array's reads.
fn relation(left: &[IndexForm], right: Option<&[Option<ScaledAxis>]>) -> Relation {
    let (Some(right), Some(_)) = (right, left_offsets(left)) else { return Relation::Inconsistent };
    let with_dimensions = |axes: &mut dyn Iterator<Item = Option<ScaledAxis>>| -> BTreeSet<(usize, ScaledAxis)> {
        axes.enumerate().filter_map(|(dimension, axis)| Some((dimension, axis?))).collect()
    };
    let on_left = with_dimensions(&mut left.iter().map(|index| split_index(index).map(|(axis, _)| axis)));
    let on_right = with_dimensions(&mut right.iter().copied());
    let without_dimensions =
        |axes: &BTreeSet<(usize, ScaledAxis)>| axes.iter().map(|&(_, axis)| axis).collect::<BTreeSet<ScaledAxis>>();
    let (left, right) = (without_dimensions(&on_left), without_dimensions(&on_right));
    match (left.is_subset(&right), left.is_superset(&right)) {
        (true, true) if on_left == on_right => Relation::Direct,
        (true, true) => Relation::Permutation,
        (true, false) => Relation::LeftSubset,
        (false, true) => Relation::LeftSuperset,
        (false, false) => Relation::Inconsistent,
    }
}

/// Returns the offset of each loop variable on the left side. Returns `None` if a variable has several offsets, as in
/// `b(i,i+1)`.
fn left_offsets(left: &[IndexForm]) -> Option<BTreeMap<ScaledAxis, i64>> {
    let mut shifts = BTreeMap::new();
    for (axis, offset) in left.iter().filter_map(split_index) {
        if *shifts.entry(axis).or_insert(offset) != offset {
            return None;
        }
    }
    Some(shifts)
}

/// Returns the offsets of the reads, after subtracting `shifts`, the offsets on the assignment's left side.
fn offset_vectors(reads: &[SurveyRead], shifts: &BTreeMap<ScaledAxis, i64>) -> BTreeSet<OffsetVector> {
    let component = |index: &IndexForm| {
        let (axis, offset) = split_index(index)?;
        Some(offset.saturating_sub(shifts.get(&axis).copied().unwrap_or(0)))
    };
    reads.iter().map(|read| read.indices.iter().map(component).collect()).collect()
}

/// Returns whether two separate references have the same subscripts.
fn has_repeated_read(reads: &[SurveyRead]) -> bool {
    let mut first_locations: BTreeMap<&[IndexForm], (u32, u32, u32)> = BTreeMap::new();
    reads.iter().any(|read| {
        let location = (read.span.start, read.span.end, read.ordinal);
        *first_locations.entry(&read.indices).or_insert(location) != location
    })
}
