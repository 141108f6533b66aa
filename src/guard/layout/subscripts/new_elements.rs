//! Finds the uses that were left behind when an array gained elements, but kept the indices of the old ones.
//!
//! The bounds are compared by their values, so `a(n)` grows if the set-up now gives `n` a greater one. Most uses of the
//! old elements stay right, and these are the exceptions:
//!
//! - a number that was the old end, as in `do s = 1, 4` after `a(4)` has become `a(5)`;
//! - a subscript of `u(n+2*ng)` that does not depend on `ng`, although the interior has moved with it;
//! - a use that stays where it was, although another has moved from `1:n` to `2:n+1`;
//! - a read of a new end that no statement sets, although one sets the old end, and the reverse.

use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

use super::interiors::{InteriorMove, interior_moves};
use super::ranges::{RangedUse, has_tested_index, may_contain, ranged_uses, reads_values};
use crate::align::AlignedVersions;
use crate::influence::Influence;
use crate::layout::ChangedArrays;
use crate::layout::array_report::{ArrayReports, ComparedUse, Doubt};
use crate::layout::calls::ProceduresByName;
use crate::layout::changes::sizes::is_padded_by;
use crate::message::{Message, fortran, message, quoted};
use crate::snapshot::DeclarationKind::{AssumedSize, ExplicitShape};
use crate::snapshot::affine::{
    Atom, SymbolicSubscript, SymbolicSum, designators_in_list, designators_in_sum, is_inquiry, names_in_sum, written,
};
use crate::snapshot::footprints::range_ends;
use crate::snapshot::{UnitSnapshot, UseKind};

/// Reports the uses that may have been forgotten. Returns the resized arrays, whose uses must all be recorded.
pub(crate) fn report_new_elements<'c, 's>(
    versions: &AlignedVersions<'s>,
    calls: &ProceduresByName<'c, 's>,
    edits: &Influence,
    arrays: &mut ArrayReports,
) -> Vec<&'c EntityId> {
    let changes = calls.changes;
    let resized =
        changes.declared_arrays().filter_map(|array| Some((array, ResizedArray::new(array, changes, edits)?)));
    let resized = FxHashMap::from_iter(resized);
    if resized.is_empty() {
        return Vec::new();
    }
    let all_uses = ranged_uses(versions, changes, &|array| resized.contains_key(array));
    let moves = interior_moves(&all_uses, calls);
    for (&array, uses) in &all_uses {
        for ranged in uses {
            let left_behind = || resized[array].left_behind(ranged, moves.get(array)?, calls);
            let Some(message) = resized[array].doubt(ranged, uses).or_else(left_behind) else { continue };
            let place = &ranged.array_use.provenance;
            let reports = &mut arrays.entry(array).uses;
            // The comparison of the statement may have found a fault already.
            if !reports.iter().any(|report| report.class.is_fault() && report.location.is_same_place(place)) {
                reports.push(ComparedUse::not_compared(Doubt::NewElements, place, &ranged.unit.path, message));
            }
        }
    }
    resized.into_keys().collect()
}

/// An array that has gained or lost elements at some end.
struct ResizedArray<'c, 's> {
    array: &'c EntityId,
    changes: &'c ChangedArrays<'s>,
    edits: &'c Influence,
    /// The values of the old and the new bounds.
    bounds: [Vec<SymbolicSubscript>; 2],
}

impl<'c, 's> ResizedArray<'c, 's> {
    fn new(array: &'c EntityId, changes: &'c ChangedArrays<'s>, edits: &'c Influence) -> Option<Self> {
        let written = changes.bounds(array).filter(|[old, new]| old.len() == new.len())?;
        let units = changes.size_context(array, New, None).units;
        let has_new_size =
            units.iter().any(|unit| edits.redefined_name(unit, designators_in_list(written[New])).is_some());
        if changes.moves_indices(array) || !changes.is_changed(array) && !has_new_size {
            return None;
        }
        let mut resized = ResizedArray { array, changes, edits, bounds: Default::default() };
        resized.bounds =
            [Old, New].map(|side| written[side].iter().map(|bounds| resized.folded(bounds, side, None)).collect());
        let has_grown = (0..written[New].len()).any(|dimension| resized.growth(dimension) != [0, 0]);
        (has_grown || changes.is_changed(array)).then_some(resized)
    }

    fn folded(&self, range: &SymbolicSubscript, side: Side, unit: Option<&'s UnitSnapshot>) -> SymbolicSubscript {
        range.map(&|sum| self.value(sum, side, unit))
    }

    fn value(&self, sum: &SymbolicSum, side: Side, unit: Option<&'s UnitSnapshot>) -> SymbolicSum {
        self.changes.folded(self.array, side, unit, sum)
    }

    /// Returns the lower (0) or the upper (1) bound of a dimension.
    fn end(&self, side: Side, dimension: usize, end: usize) -> Option<SymbolicSum> {
        let bounds = &self.bounds[side][dimension];
        if end == 0 { Some(bounds.lower()) } else { bounds.upper().cloned() }
    }

    /// Returns the number of new elements at each end of a dimension, or 0 if that is not a constant.
    fn growth(&self, dimension: usize) -> [i64; 2] {
        let increase = |end| self.end(New, dimension, end)?.distance_from(&self.end(Old, dimension, end)?);
        [increase(0).map_or(0, i64::saturating_neg), increase(1).unwrap_or(0)]
    }

    /// Returns the reason to review one of the `uses` of the array.
    fn doubt(&self, ranged: &RangedUse<'s>, uses: &[RangedUse<'s>]) -> Option<Message> {
        let text = || quoted(&ranged.array_use.text());
        (0..self.bounds[New].len()).find_map(|dimension| {
            if let Some(width) = self.ignored_width(ranged, dimension, uses) {
                let width = quoted(&width);
                return Some(message!(text(), " does not depend on ", width, ", but the halo has another width now"));
            }
            if let Some(number) = self.old_number(ranged, dimension, uses) {
                let bound = quoted(&written(self.bounds[New][dimension].upper()?));
                let new_end = message!("dimension ", dimension + 1, " now ends at ", bound);
                return Some(message!(text(), " still goes by the number ", number, ", but ", new_end));
            }
            let end = ["lower", "upper"][(0..2).find(|&end| self.is_alone_at_end(ranged, dimension, end, uses))?];
            let [verb, lack] =
                if ranged.array_use.role == UseKind::Write { [" sets", "read"] } else { [" reads", "set"] };
            let end = message!(" the new ", end, " end of dimension ", dimension + 1);
            Some(message!(text(), verb, end, ", but only the old one is ", lack))
        })
    }

    /// Returns the reason to review a use that has not followed a move of the interior.
    fn left_behind(
        &self,
        ranged: &RangedUse<'s>,
        moves: &[InteriorMove],
        calls: &ProceduresByName<'_, 's>,
    ) -> Option<Message> {
        // `x(n)` and `x(*)` still take the first elements.
        let takes_start = ranged.old.is_some()
            && ranged.array_use.has_all_elements()
            && calls.dummy(ranged.unit, ranged.array_use).is_some_and(|(_, dummy)| {
                matches!(dummy.kind, ExplicitShape | AssumedSize) && !self.changes.is_changed(&dummy.array)
            });
        let moved = moves.iter().find(|moved| takes_start || self.keeps_start(ranged, moved.dimension))?;
        let [old, new] = moved.ranges.each_ref().map(fortran);
        Some(message!(
            quoted(&ranged.array_use.text()),
            " starts where it did, but another use has moved from ",
            old,
            " to ",
            new
        ))
    }

    /// Returns whether a subscript has its old first index, and does not run to the new end of its dimension.
    fn keeps_start(&self, ranged: &RangedUse<'s>, dimension: usize) -> bool {
        let old = ranged.old_ranges.as_ref().and_then(|ranges| ranges.get(dimension));
        let Some((old, new)) = old.zip(ranged.ranges.get(dimension)) else { return false };
        let upper = self.changes.bounds(self.array).and_then(|[_, bounds]| bounds[dimension].upper());
        let [first, last] = range_ends(new).map_or(new.ends(), |(first, last)| [Some(first), Some(last)]);
        first == range_ends(old).map_or(old.ends()[0], |(first, _)| Some(first))
            && first.is_none_or(|first| !self.may_follow(ranged, first))
            && last.is_some_and(|last| Some(last) != upper && !self.may_follow(ranged, last))
    }

    /// Returns whether an index of a use depends on an edited size, or on the bounds of an array.
    fn may_follow(&self, ranged: &RangedUse<'s>, index: &SymbolicSum) -> bool {
        self.edits.may_change(ranged.unit, designators_in_sum(index)) || names_in_sum(index).any(is_inquiry)
    }

    /// Returns the width of a halo that is counted from 1 and has changed, if an unchanged subscript does not follow
    /// it.
    fn ignored_width(&self, ranged: &RangedUse<'s>, dimension: usize, uses: &[RangedUse<'s>]) -> Option<Atom> {
        let [below, gain] = self.growth(dimension);
        if below != 0 || gain == 0 || gain % 2 != 0 || self.follows_width(ranged, dimension) {
            return None;
        }
        // `u(nt)` has a halo if `nt = n + 2*ng`.
        let [old, new] = [Old, New].map(|side| {
            let context = self.changes.size_context(self.array, side, None);
            let bounds = &self.changes.bounds(self.array)?[side][dimension];
            let total =
                bounds.upper()?.single_term().and_then(|(size, _)| self.changes.sizes(side).definition(size, &context));
            Some(total.map_or_else(|| bounds.clone(), |total| bounds.map(&|_| total.clone())))
        });
        let (old, new) = old.zip(new)?;
        let value = |width: &Atom, side| self.value(&SymbolicSum::atom(width.clone()), side, None);
        // From `u(n+2)` or `u(n)`, only other subscripts can show that `u(n+2*ng)` has a halo at both ends.
        let is_moved = |other: &RangedUse<'s>| {
            other.ranges.get(dimension).is_some_and(|range| *range != SymbolicSubscript::WHOLE)
                && self.follows_width(other, dimension)
        };
        let has_changed = |width: &&Atom| match is_padded_by(&old, width) {
            true => value(width, New) != value(width, Old),
            false => uses.iter().any(is_moved),
        };
        new.upper()?.atoms().filter(|width| is_padded_by(&new, width)).find(has_changed).cloned()
    }

    /// Returns whether a subscript was edited, or each of its ends is that of the array or depends on an edited size.
    fn follows_width(&self, ranged: &RangedUse<'s>, dimension: usize) -> bool {
        let follows = |index: &SymbolicSum| self.may_follow(ranged, index);
        !ranged.is_unchanged()
            || match ranged.ranges.get(dimension) {
                Some(SymbolicSubscript::Index(index)) => follows(index),
                Some(SymbolicSubscript::Section(first, last, _)) => {
                    first.as_ref().is_none_or(|first| first.as_constant() == Some(1) || follows(first))
                        && last.as_ref().is_none_or(follows)
                }
                Some(SymbolicSubscript::Star(_)) | None => true,
            }
    }

    /// Returns the old upper bound of a dimension, if an unchanged use still has it as a literal number: as the end of
    /// its range, as its index, or in the count of its call.
    fn old_number(&self, ranged: &RangedUse<'s>, dimension: usize, uses: &[RangedUse<'s>]) -> Option<i64> {
        let (first, last) = (self.end(Old, dimension, 0)?.as_constant()?, self.end(Old, dimension, 1)?.as_constant()?);
        let mut indices = uses.iter().filter_map(|other| match other.ranges.get(dimension)? {
            SymbolicSubscript::Index(index) => index.as_constant(),
            _ => None,
        });
        // After `x(3)` has become `x(4)`, a use of `x(4)` shows that the new element is not like the others.
        let is_apart = || indices.clone().any(|index| index > last);
        let [below, above] = self.growth(dimension);
        if below != 0 || above <= 0 || last <= first || !ranged.is_unchanged() || is_apart() {
            return None;
        }
        let has_number = match ranged.ranges.get(dimension) {
            // Other numbers show that each element has a meaning of its own.
            Some(SymbolicSubscript::Index(index)) => {
                index.as_constant() == Some(last)
                    && last > first + 1
                    && indices.all(|index| [first, last].contains(&index))
            }
            Some(SymbolicSubscript::Section(_, Some(end), _)) => end.as_constant() == Some(last),
            _ => self.has_old_count(ranged, last),
        };
        has_number.then_some(last)
    }

    /// Returns whether a call gets the old size of its whole argument, with the old extent as a number in it.
    fn has_old_count(&self, RangedUse { array_use, old, unit, .. }: &RangedUse<'s>, number: i64) -> bool {
        let is_old_size = |count: &SymbolicSum| {
            let has_number = count.terms().any(|(_, factor)| factor == number);
            count.as_constant() == Some(number)
                || has_number && self.changes.is_size(self.array, Old, &self.value(count, New, Some(unit)))
        };
        old.is_some_and(|old| old.has_same_integer_arguments(array_use))
            && array_use.integer_arguments().any(is_old_size)
    }

    /// Returns whether a use reads a new end of a dimension, although the statements that set elements reach only the
    /// old one, or sets a new end that nothing reads.
    fn is_alone_at_end(&self, ranged: &RangedUse<'s>, dimension: usize, end: usize, uses: &[RangedUse<'s>]) -> bool {
        let (Some(old_end), Some(new_end)) = (self.end(Old, dimension, end), self.end(New, dimension, end)) else {
            return false;
        };
        let range = |ranged: &RangedUse<'s>| Some(self.folded(ranged.ranges.get(dimension)?, New, Some(ranged.unit)));
        let ends_at = |ranged: &RangedUse<'s>, index: &SymbolicSum| {
            range(ranged).is_some_and(|range| range_ends(&range).is_some_and(|ends| <[_; 2]>::from(ends)[end] == index))
        };
        let growth = self.growth(dimension);
        let is_partner = match ranged.array_use.role {
            _ if reads_values(ranged.array_use, ranged.statement) => may_set,
            // A wider halo may be filled for a stencil that comes later.
            UseKind::Write if growth[1 - end] == 0 && !ranged.is_unchanged() && !ranged.ranges.is_empty() => may_read,
            _ => return false,
        };
        // Arithmetic on a whole array may include a halo that nobody needs, but `sum(a)` needs all elements.
        let reaches_end =
            ends_at(ranged, &new_end) || ranged.ranges.is_empty() && ranged.array_use.role != UseKind::Read;
        if growth[end] <= 0
            || !self.changes.has_only_recorded_uses(self.array)
            || has_tested_index(ranged.array_use, ranged.unit)
            || !reaches_end
        {
            return false;
        }

        // `call f(a(1))` may reach the elements after that one.
        let misses = |other: &RangedUse<'s>| {
            let may_start_sequence = matches!(other.array_use.role, UseKind::Argument(_, Some(_)))
                && other.array_use.spanned_dimensions == 0;
            !may_start_sequence && range(other).is_some_and(|range| !may_contain(&range, &new_end))
        };
        let mut partners = uses.iter().filter(|other| is_partner(other));
        partners.clone().all(misses) && partners.any(|other| other.is_unchanged() && ends_at(other, &old_end))
    }
}

/// Returns whether a use may give elements their values. `u = 0` does not give a new end the one that the old end
/// needed.
fn may_set(RangedUse { array_use, statement, .. }: &RangedUse<'_>) -> bool {
    let is_output = array_use.role == UseKind::InputOutput && statement.is_output();
    array_use.may_define() && !statement.is_fill() && !is_output
        || matches!(array_use.role, UseKind::Data | UseKind::Namelist | UseKind::Equivalence)
}

fn may_read(RangedUse { array_use, .. }: &RangedUse<'_>) -> bool {
    array_use.role != UseKind::Write && !array_use.is_status_test()
}
