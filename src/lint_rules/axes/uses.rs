//! Compares each index of a file with the axis of its dimension.

use camfort_syntax::UnitId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::dimension::{AxisBasis, DimensionAxis};
use super::file::AxisFile;
use super::model::Contrast;
use super::reasons::AxisReason;
use super::sites::{IndexOrigin, IndexSite, NO_VARIABLES, TupleRole, TupleSite};

/// If this many procedures index a dimension with variables of another axis, the deviation counts as a convention.
const MIN_DEVIATING_PROCEDURES: usize = 3;
/// A dimension is taken to have a single axis if more than this many subscripts agree with that axis for each subscript
/// that deviates.
const MAX_AGREEING_PER_DEVIATION: u32 = 20;
/// If this many loops or variables in a unit use one axis in place of another, the unit is taken to do so on purpose.
const MIN_DEVIATING_SOURCES: usize = 4;
/// If one loop or variable is on the wrong axis in this many subscripts, that is taken to be intended, as in a
/// transposed layout.
const MIN_DELIBERATE_DEVIATIONS: usize = 12;
/// The number of subscripts that must agree with a dimension's axis if there is little evidence that the two axes
/// differ.
const MIN_AGREEING: u32 = 3;
/// If an index is used on its own axis this many times for each use on another axis, that counts as one more subscript
/// in support of a finding.
const AMPLE_CONFIRMATION: usize = 4;
/// The number of deviating subscripts in one procedure that still count as a single slip.
const MAX_DEVIATIONS_PER_MISTAKE: u32 = 2;

/// An index in a dimension whose axis is known.
#[derive(Clone, Copy)]
pub(super) struct IndexUse<'f> {
    pub tuple: &'f TupleSite,
    pub dimension: usize,
    pub expected: &'f DimensionAxis,
}

impl IndexUse<'_> {
    pub(super) fn index(&self) -> IndexSite {
        self.tuple.indices[self.dimension]
    }

    pub(super) fn source(&self) -> IndexSource {
        match self.index().origin {
            IndexOrigin::Counter(range, _) | IndexOrigin::Range(range) => IndexSource::Range(range),
            _ => IndexSource::Variables(self.tuple.unit, self.index().set),
        }
    }
}

/// An index that seems to be on the wrong axis.
pub(super) struct SuspectIndex<'f> {
    pub index: IndexUse<'f>,
    /// The weakness of the evidence against the index, if there is one.
    pub doubt: Option<AxisReason>,
}

/// The origin of the values of an index: a loop, a section, or a set of variables in a unit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum IndexSource {
    Range(usize),
    Variables(UnitId, usize),
}

/// The uses of one [`IndexSource`].
#[derive(Default)]
struct SourceUses<'f> {
    uses: Vec<IndexUse<'f>>,
    /// The number of uses of the loop or variable in dimensions that are declared on its own axis.
    confirming_count: usize,
    /// The number of uses in dimensions of other axes.
    deviating_count: usize,
}

/// The indices of a file in dimensions with known axes.
pub(super) struct IndexUses<'f> {
    file: &'f AxisFile<'f>,
    /// The uses in source order.
    pub uses: Vec<IndexUse<'f>>,
    by_source: FxHashMap<IndexSource, SourceUses<'f>>,
    /// For each unit and pair of axes, the loops, sections and variables that are on one of the axes but index a
    /// dimension of the other.
    deviations: FxHashMap<(UnitId, usize, usize), FxHashSet<IndexSource>>,
    /// Each pair holds a unit and an array that the unit accesses with rotated subscripts, such as `q(1-j,i)` or
    /// `q(ny-j,i)`.
    rotations: FxHashSet<(UnitId, usize)>,
    /// The variables that are assigned several times, not always with a value of their own axis.
    reused_variables: FxHashSet<usize>,
    /// For each table lookup or flattened index: its unit, the variable set of the index, and the axis of the result.
    translations: FxHashSet<(UnitId, usize, usize)>,
}

impl<'f> IndexUses<'f> {
    pub(super) fn new(file: &'f AxisFile<'f>) -> Self {
        let (by_source, deviations, rotations) = Default::default();
        let lookups = file.sites.lookups.iter();
        let translations = lookups
            .filter_map(|&(unit, value_set, subscript_set)| Some((unit, subscript_set, file.axis(value_set)?)))
            .collect();
        let reused_variables = reused_variables(file);
        let mut uses =
            IndexUses { file, uses: Vec::new(), by_source, deviations, rotations, reused_variables, translations };
        for tuple in file.sites.tuples.iter().filter(|tuple| tuple.role != TupleRole::Inquiry) {
            if (0..tuple.indices.len()).any(|dimension| is_rotated(file, tuple, dimension)) {
                uses.rotations.insert((tuple.unit, tuple.array));
                continue;
            }
            for (dimension, _) in tuple.indices.iter().enumerate().filter(|(_, index)| index.set != NO_VARIABLES) {
                if let Some(expected) = file.dimension(tuple.array, dimension) {
                    uses.add(IndexUse { tuple, dimension, expected });
                }
            }
        }
        uses
    }

    fn add(&mut self, usage: IndexUse<'f>) {
        let source_uses = self.by_source.entry(usage.source()).or_default();
        source_uses.uses.push(usage);
        self.uses.push(usage);
        match self.file.axis(usage.index().set) {
            Some(axis) if axis != usage.expected.axis => {
                source_uses.deviating_count += 1;
                self.deviations.entry(deviation_key(&usage, axis)).or_default().insert(usage.source());
            }
            Some(_) => source_uses.confirming_count += usize::from(usage.expected.basis == AxisBasis::Bounds),
            None => {}
        }
    }

    /// Returns the uses of a loop variable or a section.
    pub(super) fn uses_of_range(&self, range: usize) -> &[IndexUse<'f>] {
        self.by_source.get(&IndexSource::Range(range)).map_or(&[], |uses| &uses.uses)
    }

    /// Tests whether an index is a loop variable that is used in at least one dimension that is declared on its axis.
    pub(super) fn is_confirmed(&self, index: IndexSite) -> bool {
        let IndexOrigin::Counter(range, _) = index.origin else { return false };
        self.by_source.get(&IndexSource::Range(range)).is_some_and(|uses| uses.confirming_count > 0)
    }

    /// Tests whether a loop or variable is used for another axis so often that it must be intended.
    pub(super) fn is_deliberate_deviation(&self, source: IndexSource) -> bool {
        self.by_source[&source].deviating_count >= MIN_DELIBERATE_DEVIATIONS
    }

    /// Returns the most suspect of the given indices. The first index wins a tie.
    pub(super) fn strongest_suspect(&self, uses: &mut dyn Iterator<Item = &IndexUse<'f>>) -> Option<SuspectIndex<'f>> {
        uses.filter_map(|usage| self.suspect(usage)).min_by_key(|suspect| suspect.doubt.is_some())
    }

    /// Returns `None` if an index is not suspect.
    fn suspect(&self, usage: &IndexUse<'f>) -> Option<SuspectIndex<'f>> {
        let (model, expected, index) = (self.file.model, usage.expected, usage.index());
        let index_variables = &self.file.sets[index.set];
        let contrast = model.contrast(index_variables, &expected.witnesses)?;
        let sources = self.deviations.get(&deviation_key(usage, model.axis_of(index_variables)?))?.len();
        let is_frequent = expected.deviating_count * MAX_AGREEING_PER_DEVIATION > expected.agreeing_count;
        let is_convention = expected.deviating_procedures >= MIN_DEVIATING_PROCEDURES && is_frequent
            || self.file.compared_with(usage.tuple.unit, expected.axis).contains(&model.axis_of(index_variables)?)
            || sources >= MIN_DEVIATING_SOURCES
            || self.rotations.contains(&(usage.tuple.unit, usage.tuple.array));
        let SourceUses { confirming_count: confirmations, deviating_count: deviations, .. } =
            self.by_source[&usage.source()];
        // A variable other than a loop variable gets its axis only from its uses.
        let is_confirmed = confirmations >= deviations;
        let is_reused = self.file.sites.sets[index.set].iter().any(|variable| self.reused_variables.contains(variable));
        let is_variable = matches!(usage.source(), IndexSource::Variables(..));
        if is_convention || is_variable && (is_reused || !is_confirmed) {
            return None;
        }
        let doubt = self.dimension_doubt(usage);
        let has_extents = model.has_extent(&expected.witnesses)
            && if is_variable { is_confirmed } else { model.has_extent(index_variables) };
        // All statements of a loop already count as one.
        let max_deviations =
            if matches!(index.origin, IndexOrigin::Counter(..)) { 1 } else { MAX_DEVIATIONS_PER_MISTAKE };
        let is_one_slip = expected.deviating_count <= max_deviations && expected.deviating_procedures <= 1;
        let is_isolated = doubt.is_none() && has_extents && is_one_slip;
        // After `p = owner(t)`, the procedure itself shows that `t` must be translated for the arrays of `p`.
        let is_translated = self.translations.contains(&(usage.tuple.unit, index.set, expected.axis));
        let support = expected.agreeing_count
            + u32::from(is_translated)
            + u32::from(confirmations >= AMPLE_CONFIRMATION * deviations);
        let reason = match contrast {
            Contrast::Clear => doubt,
            Contrast::Sparse if is_isolated && support > 0 => {
                (support < MIN_AGREEING).then_some(AxisReason::ThinEvidence)
            }
            Contrast::Doubtful if is_isolated && is_confirmed && support >= MIN_AGREEING => {
                Some(AxisReason::UncertainAxes)
            }
            Contrast::Sparse | Contrast::Doubtful => return None,
        };
        Some(SuspectIndex { index: *usage, doubt: reason })
    }

    /// Returns the reason why the dimension of an index may not be tied to its axis.
    fn dimension_doubt(&self, usage: &IndexUse<'_>) -> Option<AxisReason> {
        let (model, expected, index_variables) = (self.file.model, usage.expected, &self.file.sets[usage.index().set]);
        let is_vector = usage.tuple.indices.len() == 1;
        match expected.basis {
            AxisBasis::Bounds => {
                (expected.deviating_count > expected.agreeing_count.max(1)).then_some(AxisReason::OthersDeviate)
            }
            AxisBasis::Subscripts if is_vector => Some(AxisReason::VectorWithoutBounds),
            AxisBasis::Subscripts => {
                (expected.deviating_count > 1 + expected.agreeing_count / 10).then_some(AxisReason::OthersDeviate)
            }
            // One named constant is often the capacity of unrelated lists whose lengths are only known at run time.
            // A list of selected items likewise has room for all items, and no array has both as its dimensions.
            AxisBasis::SubscriptsAgainstBounds => {
                let is_shared_capacity =
                    model.are_constant(index_variables) && !model.are_constant(&expected.witnesses);
                let is_selection = is_vector && !model.occurs_beside_axis(index_variables, expected.axis);
                (is_shared_capacity || is_selection).then_some(AxisReason::Capacity)
            }
        }
    }
}

fn reused_variables(file: &AxisFile<'_>) -> FxHashSet<usize> {
    let mut assignments: FxHashMap<usize, (usize, bool)> = FxHashMap::default();
    for assignment in &file.sites.assignments {
        let (count, has_other_value) = assignments.entry(assignment.variable).or_default();
        *count += 1;
        *has_other_value |= file.axis(assignment.value.set) != file.axis_of_variable(assignment.variable);
    }
    assignments.retain(|_, &mut (count, has_other_value)| count > 1 && has_other_value);
    assignments.into_keys().collect()
}

fn deviation_key(usage: &IndexUse<'_>, actual_axis: usize) -> (UnitId, usize, usize) {
    (usage.tuple.unit, actual_axis.min(usage.expected.axis), actual_axis.max(usage.expected.axis))
}

/// Tests whether a subscript is computed from an index of another axis, as in `q(ny-j,i)`. Such a subscript is never a
/// typo.
fn is_rotated(file: &AxisFile<'_>, tuple: &TupleSite, dimension: usize) -> bool {
    let index = tuple.indices[dimension];
    let mut axes = file.sets[index.set].iter().filter_map(|&variable| file.model.axis_of(&[variable]));
    let expected = file.dimension(tuple.array, dimension).map(|expected| expected.axis);
    let is_foreign = |axis| expected.is_some_and(|expected| file.model.contrast_of_axes(axis, expected).is_some());
    index.origin == IndexOrigin::Reflected || index.origin == IndexOrigin::Sum && axes.any(is_foreign)
}
