//! Classifies the array uses in a statement after the dimensions of its arrays changed. The subscripts are compared
//! first, then the way in which the uses are combined, and finally the stencil specifications of the whole statement.

use std::collections::BTreeMap;

use camfort_syntax::intrinsics::{self, ResultShape};
use rustc_hash::FxHashMap;
use thin_vec::ThinVec;

use super::affine::{SymbolicSubscript, TextualSum, is_offset_from};
use super::calls::ProceduresByName;
use super::changes::ChangedArrays;
use super::layout::LayoutChange;
use super::matching;
use super::region::{self, ArraySpecification};
use super::report::{ArrayReport, ComparedUse, UseClass};
use super::snapshot::{ArrayUse, LoopBounds, StatementSnapshot, UnitSnapshot, UseKind};
use super::verdict::{self, LoopChange, UsePair, UseVerdict};

pub(super) struct UnitLoops<'s> {
    unit: &'s UnitSnapshot,
    /// For each statement, the index of the statement that opens its innermost enclosing loop.
    innermost_loops: Vec<Option<usize>>,
}

impl<'s> UnitLoops<'s> {
    pub(super) fn new(unit: &'s UnitSnapshot) -> Self {
        let mut open_loops: Vec<usize> = Vec::new();
        let enclosing_loops = unit.statements.iter().enumerate().map(|(position, statement)| {
            while open_loops.pop_if(|last| unit.statements[*last].depth >= statement.depth).is_some() {}
            let enclosing_loop = open_loops.last().copied();
            if !statement.loops.is_empty() {
                open_loops.push(position);
            }
            enclosing_loop
        });
        UnitLoops { unit, innermost_loops: enclosing_loops.collect() }
    }

    /// Returns the loops that enclose a statement and the loops that the statement opens, outermost first.
    fn enclosing_loops(&self, position: usize) -> Vec<&'s LoopBounds> {
        let groups = std::iter::successors(Some(position), |&position| self.innermost_loops[position])
            .map(|position| &self.unit.statements[position].loops);
        let groups: Vec<&ThinVec<LoopBounds>> = groups.collect();
        groups.into_iter().rev().flatten().collect()
    }
}

/// A statement that uses an array whose dimensions changed.
pub(super) struct ComparedStatement<'a, 's> {
    pub changes: &'a ChangedArrays<'s>,
    pub calls: &'a ProceduresByName<'a, 's>,
    pub unit: &'s UnitSnapshot,
    /// The index of the statement in its unit.
    pub index: usize,
    /// The old version of the statement's unit, and the statement's index in that unit.
    pub old_version: Option<(&'s UnitSnapshot, usize)>,
    /// The loops in the old and in the new version of the statement's unit.
    pub loops: (&'a UnitLoops<'s>, &'a UnitLoops<'s>),
}

/// The context that all array uses of one statement share.
struct UseContext<'a> {
    /// The loops around the old statement.
    old_loops: &'a [&'a LoopBounds],
    /// The loops around the new statement.
    new_loops: &'a [&'a LoopBounds],
    /// The change from the old enclosing loops to the new enclosing loops.
    loop_change: &'a LoopChange,
    /// The changed arrays that appear in the subscripts of the new statement.
    arrays_in_subscripts: &'a [&'a str],
}

impl<'s> ComparedStatement<'_, 's> {
    fn statement(&self) -> &'s StatementSnapshot {
        &self.unit.statements[self.index]
    }

    /// Classifies every array use in the statement. A use of an unchanged array is reported only if the use differs
    /// from its old version. Returns the arrays whose specification changed unexpectedly.
    pub(super) fn classify_uses(self, arrays: &mut FxHashMap<String, ArrayReport>) -> Vec<SuspectArray> {
        let mut verdicts = self.verdicts();
        let suspicions = self.compare_specifications(&mut verdicts);
        for (array_use, outcome) in self.statement().uses.iter().zip(verdicts) {
            let UseVerdict { class, message, wrong_subscripts, repair, .. } = outcome;
            let is_changed = self.changes.is_changed(&array_use.array);
            if !is_changed && class >= UseClass::NotCompared {
                continue;
            }
            let locate = |(dimension, label): (usize, String)| Some((array_use.places.get(dimension)?.clone(), label));
            let wrong_subscripts = wrong_subscripts.into_iter().filter_map(locate).collect();
            let repair = repair.map(|subscripts| self.repair_obstacle(array_use).map_or(Ok(subscripts), Err));
            let compared_use = ComparedUse { wrong_subscripts, repair, ..self.compared_use(array_use, class, message) };
            ArrayReport::for_use(arrays, array_use).uses.push(compared_use);
        }
        suspicions
    }

    /// Returns the reason why new subscripts may not restore the meaning of a stale use.
    fn repair_obstacle(&self, array_use: &ArrayUse) -> Option<&'static str> {
        let layout = self.changes.layout(&array_use.array, 0);
        let is_by_storage = matches!(array_use.role, UseKind::Equivalence | UseKind::Reshape)
            || self.calls.may_start_sequence(self.unit, array_use);
        if !self.changes.is_implied_by_bounds(&array_use.array) {
            Some("the bounds alone do not determine the new layout")
        } else if layout.moves_dimensions() && is_by_storage {
            Some("the use may depend on the order of the elements in memory")
        } else if layout.shifts_indices() && self.changes.has_shifted_bound_inquiry {
            Some("the index may come from LBOUND or UBOUND, which have shifted too")
        } else if self.may_be_adapted(&layout) {
            Some("the statement or a loop around it was edited too")
        } else {
            None
        }
    }

    /// Returns whether an edit to the statement or its loops may already account for a new layout.
    fn may_be_adapted(&self, layout: &LayoutChange) -> bool {
        let Some((old_unit, old_position)) = self.old_version else { return true };
        let (old, new) = (self.loops.0.enclosing_loops(old_position), self.loops.1.enclosing_loops(self.index));
        let LoopChange { renamings, shift } = LoopChange::between(&old, &new);
        old_unit.statements[old_position].hash != self.statement().hash
            || !renamings.is_empty()
            || !shift.is_empty()
            || layout.shifts_indices() && new.iter().any(|new_loop| !old.contains(new_loop))
    }

    fn compared_use(&self, array_use: &ArrayUse, class: UseClass, message: String) -> ComparedUse {
        ComparedUse {
            class,
            unit: self.unit.name.clone(),
            message,
            notes: Vec::new(),
            location: array_use.provenance.clone(),
            wrong_subscripts: Vec::new(),
            repair: None,
            statement_location: self.statement().provenance.clone(),
        }
    }

    fn verdicts(&self) -> Vec<UseVerdict> {
        let statement = self.statement();
        let Some((old_unit, old_position)) = self.old_version else {
            return statement.uses.iter().map(|array_use| self.new_use_verdict(array_use)).collect();
        };
        let old = &old_unit.statements[old_position];
        let (old_loops, new_loops) =
            (self.loops.0.enclosing_loops(old_position), self.loops.1.enclosing_loops(self.index));
        let loops = LoopChange::between(&old_loops, &new_loops);
        let pairs = matching::match_uses(old, statement, &|array| self.changes.renamings.current_name(array));
        let pairs: FxHashMap<usize, usize> = pairs.into_iter().map(|(old, new)| (new, old)).collect();
        let is_in_subscript =
            |array_use: &&ArrayUse| array_use.role == UseKind::Index && self.changes.is_changed(&array_use.array);
        let in_subscripts: Vec<&str> =
            statement.uses.iter().filter(is_in_subscript).map(|array_use| &*array_use.name).collect();
        let context = UseContext {
            old_loops: &old_loops,
            new_loops: &new_loops,
            loop_change: &loops,
            arrays_in_subscripts: &in_subscripts,
        };
        let verdict_for = |(index, array_use): (usize, &'s ArrayUse)| match pairs.get(&index) {
            None => self.new_use_verdict(array_use),
            Some(&old_index) => self.verdict(&old.uses[old_index], array_use, &context),
        };
        let mut verdicts: Vec<UseVerdict> = statement.uses.iter().enumerate().map(verdict_for).collect();
        self.check_conformity(old, &pairs, &mut verdicts);
        verdicts
    }

    fn verdict(&self, old: &'s ArrayUse, new: &'s ArrayUse, context: &UseContext<'_>) -> UseVerdict {
        if let (UseKind::Argument(..), Some(call_verdict)) =
            (&new.role, self.calls.verdict(self.unit, self.old_version.map(|(unit, _)| unit), old, new))
        {
            return call_verdict;
        }
        if old.subscripts.is_none() && new.subscripts.is_none() && !matches!(new.role, UseKind::Inquiry(..)) {
            return self.whole_array_verdict(new);
        }
        let layout = self.changes.layout(&new.array, new.subscripts.as_ref().map_or(0, |subscripts| subscripts.len()));
        let bounds = self.changes.bounds.get(&*new.array).map(|(old, new)| (old.as_slice(), new.as_slice()));
        let bounds = bounds.unwrap_or_default();
        let UseContext { old_loops, new_loops, loop_change, arrays_in_subscripts } = *context;
        let mut outcome = UsePair { old, new, layout: &layout, bounds, loop_change, arrays_in_subscripts }.verdict();
        if let (Some(old_subscripts), Some(new_subscripts)) = (&old.subscripts, &new.subscripts) {
            let may_be_rewritten = |&dimension: &usize| {
                let old_dimension = layout.old_dimensions.get(dimension).copied().flatten();
                old_dimension.and_then(|index| old_subscripts.get(index)).is_some_and(|old_subscript| {
                    !is_simple_subscript(old_subscript, old_loops)
                        || !is_simple_subscript(&new_subscripts[dimension], new_loops)
                })
            };
            outcome.may_be_rewritten = !outcome.wrong_subscripts.is_empty()
                && outcome.wrong_subscripts.iter().all(|(dimension, _)| may_be_rewritten(dimension));
        }
        // A section such as `a(:,:,k)` may have the right subscripts, and yet its elements in another order.
        let is_transposed =
            || self.elementwise_shape(old, new).is_some_and(|shape| !shape.old_positions.iter().flatten().is_sorted());
        if outcome.class == UseClass::UpToDate
            && is_transposed()
            && !self.calls.is_passed_to_changed_dummy(self.unit, new)
        {
            return self.whole_array_verdict(new);
        }
        let is_passed_on = matches!(new.role, UseKind::Argument(..)) && outcome.class == UseClass::UpToDate;
        // An element or section that is passed by sequence association also passes the following elements.
        if is_passed_on && self.calls.is_sequence_associated(self.unit, new) {
            return self.unchecked_argument_verdict(new);
        }
        outcome
    }

    /// Classifies a use that has no old counterpart.
    fn new_use_verdict(&self, array_use: &ArrayUse) -> UseVerdict {
        let layout = self.changes.layout(&array_use.array, 0);
        match &array_use.subscripts {
            Some(subscripts) if self.changes.is_changed(&array_use.array) && subscripts.len() != layout.rank() => {
                UseVerdict::new(UseClass::Stale, verdict::rank_mismatch_message(array_use, subscripts.len(), &layout))
            }
            _ => UseVerdict::new(
                UseClass::NotCompared,
                format!("'{}' is a new use, so it cannot be compared", array_use.text()),
            ),
        }
    }

    /// Classifies a reference to a whole array, if the old version of the statement also referred to the whole array.
    fn whole_array_verdict(&self, new: &ArrayUse) -> UseVerdict {
        let layout = self.changes.layout(&new.array, 0);
        let is_grown = layout.growth.iter().any(|&growth| growth != 0);
        if !self.changes.is_changed(&new.array) || !(layout.moves_dimensions() || is_grown) {
            return UseVerdict::up_to_date();
        }
        let name = &new.name;
        let message = match &new.role {
            UseKind::InputOutput => {
                format!("Whole-array I/O of '{name}' now transfers a different number or order of elements")
            }
            UseKind::Data => {
                format!("Whole-array initialisation of '{name}' now fills a different number or order of elements")
            }
            UseKind::Argument(..) => return self.unchecked_argument_verdict(new),
            UseKind::Unparsed => format!("This statement mentions '{name}' but could not be parsed"),
            _ => return UseVerdict::up_to_date(),
        };
        UseVerdict::new(UseClass::NotCompared, message)
    }

    /// Classifies an actual argument that cannot be compared with its dummy argument, because the dummy argument is
    /// unknown or sequence association is used.
    fn unchecked_argument_verdict(&self, new: &ArrayUse) -> UseVerdict {
        let UseKind::Argument(procedure, _) = &new.role else { return UseVerdict::up_to_date() };
        if self.calls.is_layout_independent(procedure) || !self.changes.layout(&new.array, 0).moves_dimensions() {
            return UseVerdict::up_to_date();
        }
        let name = match intrinsics::procedure(procedure) {
            Some(_) => procedure.to_uppercase(),
            None => format!("'{}'", procedure.trim_start_matches('%')),
        };
        let message = format!("'{}' is passed to {name}, which may depend on the old layout", new.text());
        UseVerdict::new(UseClass::NotCompared, message)
    }

    /// Checks that the operands of an array expression still conform in each dimension. For example, `a = b` no longer
    /// conforms if the dimensions of `a` were swapped but those of `b` were not.
    fn check_conformity(
        &self,
        old: &'s StatementSnapshot,
        pairs: &FxHashMap<usize, usize>,
        verdicts: &mut [UseVerdict],
    ) {
        let uses = &self.statement().uses;
        let is_elementwise = |array_use: &ArrayUse| match array_use.role {
            UseKind::Read | UseKind::Write => true,
            // `allocate (a, source=b)` and MOVE_ALLOC take the shape from another array.
            UseKind::Allocate => array_use.subscripts.is_none(),
            UseKind::Argument(ref procedure, _) => {
                intrinsics::subroutine(procedure).is_some_and(|subroutine| subroutine.shape == ResultShape::Elemental)
            }
            _ => false,
        };
        let is_operand = |index: &usize| is_elementwise(&uses[*index]) && pairs.contains_key(index);
        let shapes: Vec<(usize, ElementwiseShape)> = (0..uses.len())
            .filter(is_operand)
            .filter_map(|index| Some((index, self.elementwise_shape(&old.uses[pairs[&index]], &uses[index])?)))
            .filter(|(_, shape)| shape.old_rank > 0)
            .collect();
        let Some((first, expected)) = shapes.first() else { return };
        // Skip operands whose ranks already differed, as they do with a vector subscript.
        for (index, shape) in
            shapes.iter().filter(|(_, shape)| shape.old_rank == expected.old_rank && *shape != *expected)
        {
            // Blame the operand that changed, unless it already has a worse verdict.
            let culprit = if self.changes.is_changed(&uses[*index].array) { *index } else { *first };
            if verdicts[culprit].class >= UseClass::NotCompared {
                let mismatch = if shape.old_positions == expected.old_positions {
                    "extents no longer match"
                } else {
                    "dimensions no longer correspond"
                };
                let message = format!(
                    "'{}' and '{}' are combined element by element, but their {mismatch}",
                    uses[*first].text(),
                    uses[*index].text()
                );
                verdicts[culprit] = UseVerdict::new(UseClass::Stale, message);
            }
        }
    }

    /// Returns the change in the dimensions that a section or whole-array reference spans. For example, `a(:,j,:)`
    /// spans dimensions 1 and 3.
    fn elementwise_shape(&self, old: &ArrayUse, new: &ArrayUse) -> Option<ElementwiseShape> {
        let rank = match &new.subscripts {
            Some(subscripts) => subscripts.len(),
            None => self.changes.ranks(&new.array)?.1,
        };
        let layout = self.changes.layout(&new.array, rank);
        let spanned_dimensions = |array_use: &ArrayUse, rank: usize| -> Vec<usize> {
            let is_section = |dimension: &usize| match &array_use.subscripts {
                None => true,
                Some(subscripts) => matches!(subscripts.get(*dimension), Some(SymbolicSubscript::Section(..))),
            };
            (0..rank).filter(is_section).collect()
        };
        let old_dimensions = spanned_dimensions(old, layout.old_rank);
        let is_whole_dimension = |dimension: usize| match &new.subscripts {
            None => true,
            Some(subscripts) => matches!(subscripts.get(dimension), Some(SymbolicSubscript::Section(None, None, None))),
        };
        let growth_in = |dimension: usize| {
            layout.growth.get(dimension).copied().filter(|_| is_whole_dimension(dimension)).unwrap_or(0)
        };
        let growth = spanned_dimensions(new, rank).into_iter().map(growth_in).collect();
        let old_positions = spanned_dimensions(new, rank).into_iter().map(|dimension| {
            let old_dimension = layout.old_dimensions.get(dimension).copied().flatten()?;
            old_dimensions.iter().position(|&dimension| dimension == old_dimension)
        });
        Some(ElementwiseShape { old_positions: old_positions.collect(), growth, old_rank: old_dimensions.len() })
    }

    /// Compares the old and new stencil specifications of the statement. The comparison determines the verdict for
    /// subscripts that were rewritten, and may reveal a change where the subscripts look right.
    fn compare_specifications(&self, verdicts: &mut [UseVerdict]) -> Vec<SuspectArray> {
        let mut suspicions = Vec::new();
        let Some((old_unit, old_position)) = self.old_version else { return suspicions };
        let (old, new) = (&old_unit.statements[old_position], self.statement());
        let left = new.uses.iter().zip(&*verdicts).find(|(array_use, _)| array_use.role == UseKind::Write);
        let left_follows = left.is_none_or(|(_, verdict)| verdict.class == UseClass::UpToDate);
        let all_follow = verdicts.iter().all(|verdict| verdict.class >= UseClass::NotCompared);
        let mut arrays: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (index, array_use) in new.uses.iter().enumerate().filter(|(_, array_use)| array_use.role != UseKind::Write)
        {
            arrays.entry(&*array_use.array).or_default().push(index);
        }
        for (array, uses) in arrays {
            let Some((old_specification, new_specification, layout, shift)) =
                self.specification_pair(old, new, array, &uses)
            else {
                continue;
            };
            match region::matches_layout_change(&old_specification, &new_specification, &layout, &shift) {
                Some(true) if left_follows => {
                    for index in uses {
                        // An absolute index leaves no trace in a specification.
                        let is_relative =
                            |(dimension, _): &(usize, String)| new_specification.is_constrained(*dimension);
                        if verdicts[index].may_be_rewritten && verdicts[index].wrong_subscripts.iter().all(is_relative)
                        {
                            verdicts[index] = UseVerdict::up_to_date();
                        }
                    }
                }
                Some(false) if all_follow => {
                    suspicions.push(self.suspect_array(
                        &new.uses[uses[0]],
                        &old_specification,
                        &new_specification,
                        &layout,
                    ));
                }
                _ => {}
            }
        }
        suspicions
    }

    /// Builds the report for a stencil specification that changed more than the array's new dimensions explain. The
    /// report blames the uses whose index in a new dimension differs from most uses in the unit, or else the whole
    /// statement.
    fn suspect_array(
        &self,
        array_use: &ArrayUse,
        old_specification: &ArraySpecification,
        new_specification: &ArraySpecification,
        layout: &LayoutChange,
    ) -> SuspectArray {
        let notes = vec![
            format!("old specification: '{}'", old_specification.text),
            format!("new specification: '{}'", new_specification.text),
        ];
        let mut reported_uses: Vec<ComparedUse> = Vec::new();
        for (outlier, dimension) in self.outlier_uses(&array_use.array, layout) {
            let name = outlier.text();
            let message = format!("'{name}' differs from most other uses in the new dimension {}", dimension + 1);
            let wrong_subscripts =
                Vec::from_iter(outlier.places.get(dimension).map(|subscript| (subscript.clone(), String::new())));
            let compared_use = self.compared_use(outlier, UseClass::UnexplainedChange, message);
            reported_uses.push(ComparedUse { notes: notes.clone(), wrong_subscripts, ..compared_use });
        }
        if reported_uses.is_empty() {
            let message = format!(
                "Each use of '{}' matches the new layout, but together they read a different stencil",
                array_use.name
            );
            reported_uses
                .push(ComparedUse { notes, ..self.compared_use(array_use, UseClass::UnexplainedChange, message) });
        }
        SuspectArray { array_use: array_use.clone(), unit: self.unit.name.clone(), reported_uses }
    }

    /// Returns the uses of an array in this unit whose index in a new dimension differs by a constant from the most
    /// common index there, such as `k+1` among many `k`.
    fn outlier_uses(&self, array: &str, layout: &LayoutChange) -> Vec<(&'s ArrayUse, usize)> {
        let all_uses = || self.unit.statements.iter().flat_map(|statement| &statement.uses);
        let uses = || all_uses().filter(|array_use| *array_use.array == *array);
        let mut outliers = Vec::new();
        for dimension in layout.added_dimensions() {
            let index = |array_use: &'s ArrayUse| match array_use.subscripts.as_ref()?.get(dimension)? {
                SymbolicSubscript::Index(index) if index.as_constant().is_none() => Some(index),
                _ => None,
            };
            let mut counts: BTreeMap<_, usize> = BTreeMap::new();
            uses().filter_map(index).for_each(|index| *counts.entry(index).or_default() += 1);
            let Some((commonest_index, _)) = counts.into_iter().max_by_key(|(_, count)| *count) else { continue };
            let is_odd = |array_use: &&'s ArrayUse| {
                index(array_use).is_some_and(|index| index.has_same_terms(commonest_index) && index != commonest_index)
            };
            outliers.extend(uses().filter(is_odd).map(|array_use| (array_use, dimension)));
        }
        outliers
    }

    /// Returns the old and new specification of an array in this statement, and the shift of its indices relative to
    /// the left side of the assignment.
    fn specification_pair(
        &self,
        old: &StatementSnapshot,
        new: &StatementSnapshot,
        array: &str,
        uses: &[usize],
    ) -> Option<(ArraySpecification, ArraySpecification, LayoutChange, Vec<i64>)> {
        let first_use = &new.uses[*uses.first()?];
        let rank = first_use.subscripts.as_ref()?.len();
        let layout = self.changes.layout(array, rank);
        if layout.rank() != rank {
            return None;
        }
        let old_use = old.uses.iter().find(|old_use| self.changes.renamings.current_name(&old_use.array) == array)?;
        let old_specification = region::parse_array_specification(&old.specifications, &old_use.name, layout.old_rank)?;
        let new_specification = region::parse_array_specification(&new.specifications, &first_use.name, rank)?;
        let left = new.uses.iter().find(|array_use| array_use.role == UseKind::Write);
        let shift_of_left = |index: &TextualSum| {
            let left = left?;
            let subscripts = left.subscripts.as_ref()?;
            let layout = self.changes.layout(&left.array, subscripts.len());
            let has_same_terms =
                |left: &SymbolicSubscript| matches!(left, SymbolicSubscript::Index(left) if left.has_same_terms(index));
            subscripts.iter().position(has_same_terms).and_then(|dimension| layout.shift.get(dimension).copied())
        };
        let shift = first_use.subscripts.as_ref()?.iter().enumerate().map(|(dimension, index)| match index {
            SymbolicSubscript::Index(index) => layout.shift[dimension] - shift_of_left(index).unwrap_or(0),
            _ => layout.shift[dimension],
        });
        let shift = shift.collect();
        Some((old_specification, new_specification, layout, shift))
    }
}

/// The dimensions that a section or whole-array use spans, before and after the change.
#[derive(PartialEq, Eq)]
struct ElementwiseShape {
    /// For each dimension that the new reference spans, the position of that dimension among the dimensions that the
    /// old reference spanned.
    old_positions: Vec<Option<usize>>,
    /// The number of elements that each dimension gained.
    growth: Vec<i64>,
    /// The number of dimensions that the old use spanned.
    old_rank: usize,
}

/// An array whose stencil specification changed more than its new dimensions explain, although the subscripts are up to
/// date.
pub(super) struct SuspectArray {
    array_use: ArrayUse,
    unit: String,
    reported_uses: Vec<ComparedUse>,
}

impl SuspectArray {
    /// Reports the array, unless the same unit already has a suspicious use of the array that may be the cause.
    pub(super) fn report(self, arrays: &mut FxHashMap<String, ArrayReport>) {
        let array = ArrayReport::for_use(arrays, &self.array_use);
        let is_suspicious =
            |array_use: &ComparedUse| array_use.class < UseClass::NotCompared && array_use.unit == self.unit;
        if array.uses.iter().any(is_suspicious) {
            return;
        }
        for reported_use in self.reported_uses {
            let location = reported_use.location.location();
            array.uses.retain(|array_use| array_use.location.location() != location);
            array.uses.push(reported_use);
        }
    }
}

/// Returns whether a subscript is a constant, or a loop variable with an optional offset. The text of such a subscript
/// determines which element is accessed.
fn is_simple_subscript(index: &SymbolicSubscript, loops: &[&LoopBounds]) -> bool {
    match index {
        SymbolicSubscript::Index(index) => {
            index.as_constant().is_some()
                || loops.iter().any(|enclosing_loop| is_offset_from(index, &enclosing_loop.variable))
        }
        _ => true,
    }
}
