//! Decides whether the statements that set the elements of a resized array follow its new ends.
//!
//! `w = 0` and `do i = 1, size(w)` do. After `w(n)` has become `w(n+1)`, a loop up to `n` leaves an element unset,
//! which an operation on the whole array then reads.

use std::cell::{OnceCell, RefCell};

use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::EntityId;
use camfort_source::limits::Cutoff;
use rustc_hash::{FxHashMap, FxHashSet};

use super::loops::UnitLoops;
use super::own_bounds::{asks_own_array, margin};
use super::ranges::{ranges_of, reads_values};
use crate::align::AlignedVersions;
use crate::layout::calls::ProceduresByName;
use crate::snapshot::affine::{SymbolicSubscript, SymbolicSum, is_inquiry, is_zero, names_in_sum};
use crate::snapshot::footprints::range_ends;
use crate::snapshot::{ArrayUse, DeclarationKind, Site, StorageUse, UseKind};

/// The maximum number of procedures through which an array is followed to the statements that set it.
const MAX_CALL_DEPTH: Cutoff = Cutoff::new(3, "calls that pass on an array before it is set");

/// An end of a dimension that has moved.
#[derive(Clone, Copy)]
struct MovedEnd<'e> {
    dimension: usize,
    /// 0 is the lower end, and 1 the upper one.
    end: usize,
    /// The old and the new bound. An assumed-shape dummy array has none.
    bounds: Option<&'e [SymbolicSum; 2]>,
}

/// A use that may set elements, with the position of its unit in the new version.
type Setter<'s> = (usize, Site<'s, 's>);

/// The statements of the new version that may set the elements of each array.
pub(crate) struct Setters<'a, 's> {
    versions: &'a AlignedVersions<'s>,
    calls: &'a ProceduresByName<'a, 's>,
    /// Most comparisons ask nothing, so the table is built on first use.
    sites: OnceCell<FxHashMap<&'s EntityId, Vec<Setter<'s>>>>,
    answers: RefCell<FxHashMap<EntityId, bool>>,
}

impl<'a, 's> Setters<'a, 's> {
    pub(crate) fn new(versions: &'a AlignedVersions<'s>, calls: &'a ProceduresByName<'a, 's>) -> Self {
        Setters { versions, calls, sites: OnceCell::new(), answers: RefCell::default() }
    }

    /// Returns whether every statement that sets an array takes its extent from the array. After `t = w`, the new
    /// elements of `t` have a value only if those of `w` do.
    pub(crate) fn reach_ends(&self, array: &EntityId) -> bool {
        let (mut seen, mut pending) = (FxHashSet::from_iter([array]), vec![array]);
        while let Some(array) = pending.pop() {
            if !self.reach_own_ends(array) {
                return false;
            }
            let assignments = self.of(array).iter().filter(|(_, site)| site.array_use.role == UseKind::Write);
            let operands = assignments.flat_map(|(_, site)| site.statement().operands_with(site.array_use));
            let is_resized = |operand: &&ArrayUse| {
                operand.has_all_elements() && self.calls.changes.layout(&operand.array, 0).is_resized()
            };
            pending
                .extend(operands.filter(is_resized).map(|operand| &operand.array).filter(|&array| seen.insert(array)));
        }
        true
    }

    fn reach_own_ends(&self, array: &EntityId) -> bool {
        let changes = self.calls.changes;
        // If the array is known to have changed, a caller or a pointer may still set only the old elements.
        let search = || {
            (changes.has_only_recorded_uses(array) || changes.has_unrelated_ends(array))
                && self.search(array) == Some(true)
        };
        *self.answers.borrow_mut().entry(array.clone()).or_insert_with(search)
    }

    fn search(&self, array: &EntityId) -> Option<bool> {
        let changes = self.calls.changes;
        let (layout, bounds) = (changes.layout(array, 0), changes.bounds(array)?);
        for (old, dimension) in layout.common_dimensions() {
            for end in (0..2).filter(|&end| !is_zero(&layout.bounds[dimension].growth[end])) {
                let bound =
                    |bounds: &SymbolicSubscript| if end == 0 { Some(bounds.lower()) } else { bounds.upper().cloned() };
                let bounds = [bound(bounds[Old].get(old)?)?, bound(bounds[New].get(dimension)?)?];
                if !self.all_follow(array, MovedEnd { dimension, end, bounds: Some(&bounds) }, 0) {
                    return Some(false);
                }
            }
        }
        Some(true)
    }

    fn all_follow(&self, array: &EntityId, end: MovedEnd<'_>, depth: usize) -> bool {
        self.of(array).iter().all(|&setter| self.follows(setter, end, depth))
    }

    fn of(&self, array: &EntityId) -> &[Setter<'s>] {
        let sites = self.sites.get_or_init(|| {
            let mut sites: FxHashMap<_, Vec<_>> = FxHashMap::default();
            for (position, unit) in self.versions.new.units.iter().enumerate() {
                for site in unit.sites().filter(|&site| self.may_set(site)) {
                    sites.entry(&site.array_use.array).or_default().push((position, site));
                }
            }
            sites
        });
        sites.get(array).map_or(&[], Vec::as_slice)
    }

    fn may_set(&self, site: Site<'s, 's>) -> bool {
        let array_use = site.array_use;
        match array_use.role {
            _ if array_use.storage == StorageUse::Value || reads_values(array_use, site.statement()) => false,
            UseKind::Sequence => matches!(array_use.storage, StorageUse::Selector(_)),
            UseKind::Argument(_, Some(_)) => {
                self.calls.dummy(site.unit, array_use).is_none_or(|(_, dummy)| !dummy.is_intent_in)
            }
            UseKind::Write | UseKind::InputOutput | UseKind::Data | UseKind::Namelist | UseKind::Equivalence => true,
            _ => false,
        }
    }

    /// Returns whether a statement sets the elements up to an end, or only some that have nothing to do with it.
    fn follows(&self, (position, site): Setter<'s>, moved: MovedEnd<'_>, depth: usize) -> bool {
        let (array_use, MovedEnd { dimension, end, bounds }) = (site.array_use, moved);
        let loops = UnitLoops::new(site.unit, self.versions.statements[position].as_ref(), self.calls.changes);
        let range = ranges_of(array_use, &loops.around(site.index)).get(dimension).cloned();
        // An unedited `size(w)-1` is the end of the interior, but a new one may be meant to stop at the old end.
        let is_unedited = || {
            let old_use = loops.uses_with_history(site.index, |new| std::ptr::eq(new, array_use)).pop();
            let old = old_use.and_then(|(_, old)| old).zip(loops.around_old(site.index));
            old.is_some_and(|(old, around)| range.as_ref().is_some_and(|range| ranges_of(old, &around).contains(range)))
        };
        let index = match &range {
            Some(section @ SymbolicSubscript::Section(..)) => section.ends()[end],
            Some(range) => range_ends(range).map(|(index, _)| index),
            None => None,
        };
        let follows_bound = |index: &SymbolicSum| match (index.as_constant(), bounds) {
            (_, Some([old, new]))
                if index == new
                    || index.atoms().any(|size| new.coefficient(size) != 0 && old.coefficient(size) == 0) =>
            {
                true
            }
            _ if names_in_sum(index).any(is_inquiry) => {
                let declared = self.calls.changes.bounds(&array_use.array);
                asks_own_array(index, array_use)
                    && (is_unedited() || is_zero(&margin(index, array_use, (dimension, end), declared)))
            }
            // `w(1)` is a boundary value, but `w(4)` was the end of `w(4)`.
            (Some(_), Some([old, _])) => index != old,
            (None, Some(_)) => false,
            (number, None) => number.is_some() && end == 1 && !array_use.spans(dimension),
        };
        // Nothing shows which loops suit an unrelated bound, unless the author has rewritten them. An edit of the
        // subscript alone does not count.
        let has_rewritten_loops = || {
            loops.around_old(site.index).is_none_or(|old| ranges_of(array_use, &old).get(dimension) != range.as_ref())
                && self.calls.changes.has_unrelated_ends(&array_use.array)
        };
        if !index.is_none_or(follows_bound) && !has_rewritten_loops() {
            return false;
        }
        match array_use.role {
            UseKind::Write | UseKind::InputOutput => true,
            UseKind::Argument(_, Some(_)) => self.callee_follows(site, moved, depth),
            _ => false,
        }
    }

    /// Returns whether a procedure sets an assumed-shape dummy array up to an end of its actual argument.
    fn callee_follows(&self, Site { unit, array_use, .. }: Site<'s, 's>, moved: MovedEnd<'_>, depth: usize) -> bool {
        let Some((callee, dummy)) = self.calls.dummy(unit, array_use) else {
            return array_use.spanned_dimensions == 0 && self.calls.callee_of(unit, array_use).is_some();
        };
        let Some(dimension) = array_use.axes().iter().position(|&axis| axis == moved.dimension) else {
            return dummy.kind == DeclarationKind::AssumedShape;
        };
        // In an unchanged file, only a procedure that gets a changed array is sure to have all its uses recorded.
        let is_recorded = self.calls.units_of(callee).is_some_and(|units| depth == 0 || units[0].footprints.is_some());
        dummy.kind == DeclarationKind::AssumedShape
            && is_recorded
            && !MAX_CALL_DEPTH.is_exceeded_by(depth + 1)
            && self.all_follow(&dummy.array, MovedEnd { dimension, bounds: None, ..moved }, depth + 1)
    }
}
