//! Classifies the array uses in a statement after the dimensions of its arrays changed. The subscripts are compared
//! first, then the way in which the uses are combined, and finally the stencil specifications of the whole statement.

use std::collections::BTreeMap;

use camfort_syntax::intrinsics::{self, ResultShape};
use rustc_hash::FxHashMap;
use thin_vec::ThinVec;

use super::affine::{SymbolicSubscript, TextualSum, is_over};
use super::calls::ProceduresByName;
use super::changes::ChangedArrays;
use super::layout::Layout;
use super::matching;
use super::region::{self, Specified};
use super::report::{ArrayReport, ComparedUse, UseClass};
use super::snapshot::{ArrayUse, LoopBounds, StatementSnapshot, UnitSnapshot, UseKind};
use super::verdict::{self, LoopChange, Pair, UseVerdict};

pub(super) struct UnitLoops<'s> {
    unit: &'s UnitSnapshot,
    /// For each statement, the index of the statement that opens its innermost enclosing loop.
    around: Vec<Option<usize>>,
}

impl<'s> UnitLoops<'s> {
    pub(super) fn new(unit: &'s UnitSnapshot) -> Self {
        let mut open: Vec<usize> = Vec::new();
        let around = unit.statements.iter().enumerate().map(|(at, statement)| {
            while open.pop_if(|last| unit.statements[*last].depth >= statement.depth).is_some() {}
            let around = open.last().copied();
            if !statement.loops.is_empty() {
                open.push(at);
            }
            around
        });
        let around = around.collect();
        UnitLoops { unit, around }
    }

    /// Returns the loops that enclose a statement and the loops that the statement opens, outermost first.
    fn around(&self, at: usize) -> Vec<&'s LoopBounds> {
        let groups = std::iter::successors(Some(at), |&at| self.around[at]).map(|at| &self.unit.statements[at].loops);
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
    pub at: usize,
    /// The old version of the statement's unit, and the statement's index in that unit.
    pub before: Option<(&'s UnitSnapshot, usize)>,
    /// The loops in the old and in the new version of the statement's unit.
    pub loops: (&'a UnitLoops<'s>, &'a UnitLoops<'s>),
}

/// The context that all array uses of one statement share.
struct UseContext<'a> {
    /// The loops around the old statement.
    old: &'a [&'a LoopBounds],
    /// The loops around the new statement.
    new: &'a [&'a LoopBounds],
    /// The change from the old enclosing loops to the new enclosing loops.
    change: &'a LoopChange,
    /// The changed arrays that appear in the subscripts of the new statement.
    in_subscripts: &'a [&'a str],
}

impl<'s> ComparedStatement<'_, 's> {
    fn statement(&self) -> &'s StatementSnapshot {
        &self.unit.statements[self.at]
    }

    /// Classifies every array use in the statement. A use of an unchanged array is reported only if the use differs
    /// from its old version. Returns the arrays whose specification changed unexpectedly.
    pub(super) fn into_arrays(self, arrays: &mut FxHashMap<String, ArrayReport>) -> Vec<Suspicion> {
        let mut verdicts = self.verdicts();
        let suspicions = self.by_regions(&mut verdicts);
        for (used, outcome) in self.statement().uses.iter().zip(verdicts) {
            let UseVerdict { class, why, subscripts, repair, .. } = outcome;
            let is_changed = self.changes.is_changed(&used.array);
            if !is_changed && class >= UseClass::NotCompared {
                continue;
            }
            let blamed = subscripts.into_iter().filter_map(|(at, label)| Some((used.places.get(at)?.clone(), label)));
            let blamed = blamed.collect();
            let repair = repair.map(|subscripts| self.obstacle(used).map_or(Ok(subscripts), Err));
            ArrayReport::of_use(arrays, used).uses.push(ComparedUse {
                subscripts: blamed,
                repair,
                ..self.compared(used, class, why)
            });
        }
        suspicions
    }

    /// Returns the reason why new subscripts may not restore the meaning of a stale use.
    fn obstacle(&self, used: &ArrayUse) -> Option<&'static str> {
        let layout = self.changes.layout(&used.array, 0);
        let is_by_storage = matches!(used.role, UseKind::Equivalence | UseKind::Reshape)
            || self.calls.may_start_sequence(self.unit, used);
        if !self.changes.is_implied_by_bounds(&used.array) {
            Some("the bounds alone do not determine the new layout")
        } else if layout.moves_dimensions() && is_by_storage {
            Some("the use may depend on the order of the elements in memory")
        } else if layout.shifts_indices() && self.changes.is_shift_inquired {
            Some("the index may come from LBOUND or UBOUND, which have shifted too")
        } else if self.may_be_adapted(&layout) {
            Some("the statement or a loop around it was edited too")
        } else {
            None
        }
    }

    /// Returns whether an edit to the statement or its loops may already account for a new layout.
    fn may_be_adapted(&self, layout: &Layout) -> bool {
        let Some((old_unit, old_at)) = self.before else { return true };
        let (old, new) = (self.loops.0.around(old_at), self.loops.1.around(self.at));
        let LoopChange { names, shift } = LoopChange::between(&old, &new);
        old_unit.statements[old_at].hash != self.statement().hash
            || !names.is_empty()
            || !shift.is_empty()
            || layout.shifts_indices() && new.iter().any(|one| !old.contains(one))
    }

    fn compared(&self, used: &ArrayUse, class: UseClass, why: String) -> ComparedUse {
        ComparedUse {
            class,
            unit: self.unit.name.clone(),
            why,
            notes: Vec::new(),
            place: used.place.clone(),
            subscripts: Vec::new(),
            repair: None,
            statement: self.statement().place.clone(),
        }
    }

    fn verdicts(&self) -> Vec<UseVerdict> {
        let statement = self.statement();
        let Some((old_unit, old_at)) = self.before else {
            return statement.uses.iter().map(|used| self.verdict_on_new(used)).collect();
        };
        let old = &old_unit.statements[old_at];
        let (old_loops, new_loops) = (self.loops.0.around(old_at), self.loops.1.around(self.at));
        let loops = LoopChange::between(&old_loops, &new_loops);
        let pairs: FxHashMap<usize, usize> = matching::uses(old, statement, &|array| self.changes.names.current(array))
            .into_iter()
            .map(|(old, new)| (new, old))
            .collect();
        let is_in_subscript = |used: &&ArrayUse| used.role == UseKind::Index && self.changes.is_changed(&used.array);
        let in_subscripts: Vec<&str> = statement.uses.iter().filter(is_in_subscript).map(|used| &*used.name).collect();
        let around = UseContext { old: &old_loops, new: &new_loops, change: &loops, in_subscripts: &in_subscripts };
        let of_use = |(at, used): (usize, &'s ArrayUse)| match pairs.get(&at) {
            None => self.verdict_on_new(used),
            Some(&before) => self.verdict(&old.uses[before], used, &around),
        };
        let mut verdicts: Vec<UseVerdict> = statement.uses.iter().enumerate().map(of_use).collect();
        self.conformity(old, &pairs, &mut verdicts);
        verdicts
    }

    fn verdict(&self, old: &'s ArrayUse, new: &'s ArrayUse, around: &UseContext<'_>) -> UseVerdict {
        if let (UseKind::Argument(..), Some(reported)) =
            (&new.role, self.calls.verdict(self.unit, self.before.map(|(unit, _)| unit), old, new))
        {
            return reported;
        }
        if old.subscripts.is_none() && new.subscripts.is_none() && !matches!(new.role, UseKind::Inquiry(..)) {
            return self.whole(new);
        }
        let layout = self.changes.layout(&new.array, new.subscripts.as_ref().map_or(0, |all| all.len()));
        let (empty_before, empty_now) = (Vec::new(), Vec::new());
        let bounds = self.changes.bounds.get(&*new.array);
        let (before, now) = bounds.map_or((&empty_before, &empty_now), |(before, now)| (before, now));
        let (loops, in_subscripts) = (around.change, around.in_subscripts);
        let pair = Pair { old, new, layout: &layout, bounds: (before, now), loops, in_subscripts };
        let mut outcome = pair.verdict();
        if let (Some(was), Some(is)) = (&old.subscripts, &new.subscripts) {
            let may_be = |at: &usize| match layout.from.get(*at).copied().flatten().and_then(|from| was.get(from)) {
                Some(was) => !is_plain(was, around.old) || !is_plain(&is[*at], around.new),
                None => false,
            };
            outcome.may_be_rewritten =
                !outcome.subscripts.is_empty() && outcome.subscripts.iter().all(|(at, _)| may_be(at));
        }
        // A section such as `a(:,:,k)` may have the right subscripts, and yet its elements in another order.
        let is_transposed = || self.run(old, new).is_some_and(|shape| !shape.now.iter().flatten().is_sorted());
        if outcome.class == UseClass::Follows && is_transposed() && !self.calls.is_for_changed(self.unit, new) {
            return self.whole(new);
        }
        let is_passed_on = matches!(new.role, UseKind::Argument(..)) && outcome.class == UseClass::Follows;
        // An element or section that is passed by sequence association also passes the following elements.
        match is_passed_on && self.calls.is_row(self.unit, new) {
            true => self.passed_on(new),
            false => outcome,
        }
    }

    /// Classifies a use that has no old counterpart.
    fn verdict_on_new(&self, used: &ArrayUse) -> UseVerdict {
        let layout = self.changes.layout(&used.array, 0);
        match &used.subscripts {
            Some(subscripts) if self.changes.is_changed(&used.array) && subscripts.len() != layout.rank() => {
                UseVerdict::new(UseClass::StillOld, verdict::wrong_number(used, subscripts.len(), &layout))
            }
            _ => UseVerdict::new(
                UseClass::NotCompared,
                format!("'{}' is a new use, so it cannot be compared", used.text()),
            ),
        }
    }

    /// Classifies a reference to a whole array, if the old version of the statement also referred to the whole array.
    fn whole(&self, new: &ArrayUse) -> UseVerdict {
        let layout = self.changes.layout(&new.array, 0);
        let is_grown = layout.grown.iter().any(|&grown| grown != 0);
        if !self.changes.is_changed(&new.array) || !(layout.moves_dimensions() || is_grown) {
            return UseVerdict::follows();
        }
        let name = &new.name;
        let why = match &new.role {
            UseKind::InputOutput => {
                format!("Whole-array I/O of '{name}' now transfers a different number or order of elements")
            }
            UseKind::Data => {
                format!("Whole-array initialisation of '{name}' now fills a different number or order of elements")
            }
            UseKind::Argument(..) => return self.passed_on(new),
            UseKind::NotUnderstood => format!("This statement mentions '{name}' but could not be parsed"),
            _ => return UseVerdict::follows(),
        };
        UseVerdict::new(UseClass::NotCompared, why)
    }

    /// Classifies an actual argument that cannot be compared with its dummy argument, because the dummy argument is
    /// unknown or sequence association is used.
    fn passed_on(&self, new: &ArrayUse) -> UseVerdict {
        let UseKind::Argument(procedure, _) = &new.role else { return UseVerdict::follows() };
        if self.calls.is_indifferent(procedure) || !self.changes.layout(&new.array, 0).moves_dimensions() {
            return UseVerdict::follows();
        }
        let name = match intrinsics::procedure(procedure) {
            Some(_) => procedure.to_uppercase(),
            None => format!("'{}'", procedure.trim_start_matches('%')),
        };
        let why = format!("'{}' is passed to {name}, which may depend on the old layout", new.text());
        UseVerdict::new(UseClass::NotCompared, why)
    }

    /// Checks that the operands of an array expression still conform in each dimension. For example, `a = b` no longer
    /// conforms if the dimensions of `a` were swapped but those of `b` were not.
    fn conformity(&self, old: &'s StatementSnapshot, pairs: &FxHashMap<usize, usize>, verdicts: &mut [UseVerdict]) {
        let uses = &self.statement().uses;
        let is_elementwise = |used: &ArrayUse| match used.role {
            UseKind::Read | UseKind::Write => true,
            // `allocate (a, source=b)` and MOVE_ALLOC take the shape from another array.
            UseKind::Allocate => used.subscripts.is_none(),
            UseKind::Argument(ref procedure, _) => {
                intrinsics::subroutine(procedure).is_some_and(|subroutine| subroutine.shape == ResultShape::Elemental)
            }
            _ => false,
        };
        let elementwise = |at: &usize| is_elementwise(&uses[*at]) && pairs.contains_key(at);
        let runs: Vec<(usize, ElementwiseShape)> = (0..uses.len())
            .filter(elementwise)
            .filter_map(|at| Some((at, self.run(&old.uses[pairs[&at]], &uses[at])?)))
            .filter(|(_, run)| run.before > 0)
            .collect();
        let Some((first, expected)) = runs.first() else { return };
        // Skip operands whose ranks already differed, as they do with a vector subscript.
        for (at, run) in runs.iter().filter(|(_, run)| run.before == expected.before && *run != *expected) {
            // Blame the operand that changed, unless it already has a worse verdict.
            let changed = if self.changes.is_changed(&uses[*at].array) { *at } else { *first };
            if verdicts[changed].class >= UseClass::NotCompared {
                let what =
                    if run.now == expected.now { "extents no longer match" } else { "dimensions no longer correspond" };
                let why = format!(
                    "'{}' and '{}' are combined element by element, but their {what}",
                    uses[*first].text(),
                    uses[*at].text()
                );
                verdicts[changed] = UseVerdict::new(UseClass::StillOld, why);
            }
        }
    }

    /// Returns the change in the dimensions that a section or whole-array reference spans. For example, `a(:,j,:)`
    /// spans dimensions 1 and 3.
    fn run(&self, old: &ArrayUse, new: &ArrayUse) -> Option<ElementwiseShape> {
        let rank = new
            .subscripts
            .as_ref()
            .map_or_else(|| self.changes.ranks(&new.array).map(|ranks| ranks.1), |all| Some(all.len()))?;
        let layout = self.changes.layout(&new.array, rank);
        let runs = |used: &ArrayUse, rank: usize| -> Vec<usize> {
            let is_section = |at: &usize| match &used.subscripts {
                None => true,
                Some(all) => matches!(all.get(*at), Some(SymbolicSubscript::Section(..))),
            };
            (0..rank).filter(is_section).collect()
        };
        let before = runs(old, layout.old_rank);
        let is_whole = |at: usize| match &new.subscripts {
            None => true,
            Some(all) => matches!(all.get(at), Some(SymbolicSubscript::Section(None, None, None))),
        };
        let grown = |at: usize| layout.grown.get(at).copied().filter(|_| is_whole(at)).unwrap_or(0);
        let grown = runs(new, rank).into_iter().map(grown).collect();
        let now = runs(new, rank).into_iter().map(|at| {
            let was = layout.from.get(at).copied().flatten()?;
            before.iter().position(|&dimension| dimension == was)
        });
        Some(ElementwiseShape { now: now.collect(), grown, before: before.len() })
    }

    /// Compares the old and new stencil specifications of the statement. The comparison determines the verdict for
    /// subscripts that were rewritten, and may reveal a change where the subscripts look right.
    fn by_regions(&self, verdicts: &mut [UseVerdict]) -> Vec<Suspicion> {
        let mut suspicions = Vec::new();
        let Some((old_unit, old_at)) = self.before else { return suspicions };
        let (old, new) = (&old_unit.statements[old_at], self.statement());
        let left = new.uses.iter().zip(&*verdicts).find(|(used, _)| used.role == UseKind::Write);
        let left_follows = left.is_none_or(|(_, verdict)| verdict.class == UseClass::Follows);
        let all_follow = verdicts.iter().all(|verdict| verdict.class >= UseClass::NotCompared);
        let mut arrays: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (at, used) in new.uses.iter().enumerate().filter(|(_, used)| used.role != UseKind::Write) {
            arrays.entry(&*used.array).or_default().push(at);
        }
        for (array, uses) in arrays {
            let Some((before, now, layout, shift)) = self.specified(old, new, array, &uses) else { continue };
            match region::follows(&before, &now, &layout, &shift) {
                Some(true) if left_follows => {
                    for at in uses {
                        // An absolute index leaves no trace in a specification.
                        let is_relative = |(at, _): &(usize, String)| now.is_constrained(*at);
                        if verdicts[at].may_be_rewritten && verdicts[at].subscripts.iter().all(is_relative) {
                            verdicts[at] = UseVerdict::follows();
                        }
                    }
                }
                Some(false) if all_follow => {
                    suspicions.push(self.suspicion(&new.uses[uses[0]], &before, &now, &layout));
                }
                _ => {}
            }
        }
        suspicions
    }

    /// Builds the report for a stencil specification that changed more than the array's new dimensions explain. The
    /// report blames the uses whose index in a new dimension differs from most uses in the unit, or else the whole
    /// statement.
    fn suspicion(&self, used: &ArrayUse, before: &Specified, now: &Specified, layout: &Layout) -> Suspicion {
        let notes = vec![format!("old specification: '{}'", before.text), format!("new specification: '{}'", now.text)];
        let mut reported: Vec<ComparedUse> = Vec::new();
        for (odd, dimension) in self.odd_ones(&used.array, layout) {
            let name = odd.text();
            let why = format!("'{name}' differs from most other uses in the new dimension {}", dimension + 1);
            let subscripts =
                Vec::from_iter(odd.places.get(dimension).map(|subscript| (subscript.clone(), String::new())));
            reported.push(ComparedUse {
                notes: notes.clone(),
                subscripts,
                ..self.compared(odd, UseClass::DiffersOtherwise, why)
            });
        }
        if reported.is_empty() {
            let why = format!(
                "Each use of '{}' matches the new layout, but together they read a different stencil",
                used.name
            );
            reported.push(ComparedUse { notes, ..self.compared(used, UseClass::DiffersOtherwise, why) });
        }
        Suspicion { used: used.clone(), unit: self.unit.name.clone(), reported }
    }

    /// Returns the uses of an array in this unit whose index in a new dimension differs by a constant from the most
    /// common index there, such as `k+1` among many `k`.
    fn odd_ones(&self, array: &str, layout: &Layout) -> Vec<(&'s ArrayUse, usize)> {
        let uses =
            || self.unit.statements.iter().flat_map(|statement| &statement.uses).filter(|used| *used.array == *array);
        let mut odd = Vec::new();
        for dimension in layout.added() {
            let index = |used: &'s ArrayUse| match used.subscripts.as_ref()?.get(dimension)? {
                SymbolicSubscript::Index(index) if index.as_constant().is_none() => Some(index),
                _ => None,
            };
            let mut counts: BTreeMap<_, usize> = BTreeMap::new();
            uses().filter_map(index).for_each(|index| *counts.entry(index).or_default() += 1);
            let Some((most, _)) = counts.into_iter().max_by_key(|(_, count)| *count) else { continue };
            let is_odd =
                |used: &&'s ArrayUse| index(used).is_some_and(|index| index.has_same_terms(most) && index != most);
            odd.extend(uses().filter(is_odd).map(|used| (used, dimension)));
        }
        odd
    }

    /// Returns the old and new specification of an array in this statement, and the shift of its indices relative to
    /// the left side of the assignment.
    fn specified(
        &self,
        old: &StatementSnapshot,
        new: &StatementSnapshot,
        array: &str,
        uses: &[usize],
    ) -> Option<(Specified, Specified, Layout, Vec<i64>)> {
        let used = &new.uses[*uses.first()?];
        let rank = used.subscripts.as_ref()?.len();
        let layout = self.changes.layout(array, rank);
        if layout.rank() != rank {
            return None;
        }
        let old_name =
            old.uses.iter().find(|was| self.changes.names.current(&was.array) == array).map(|was| &was.name)?;
        let before = region::specified(&old.specifications, old_name, layout.old_rank)?;
        let now = region::specified(&new.specifications, &used.name, rank)?;
        let left = new.uses.iter().find(|used| used.role == UseKind::Write);
        let shift_of_left = |index: &TextualSum| {
            let left = left?;
            let subscripts = left.subscripts.as_ref()?;
            let layout = self.changes.layout(&left.array, subscripts.len());
            let is_same =
                |left: &SymbolicSubscript| matches!(left, SymbolicSubscript::Index(left) if left.has_same_terms(index));
            subscripts.iter().position(is_same).and_then(|at| layout.shift.get(at).copied())
        };
        let shift = used.subscripts.as_ref()?.iter().enumerate().map(|(at, index)| match index {
            SymbolicSubscript::Index(index) => layout.shift[at] - shift_of_left(index).unwrap_or(0),
            _ => layout.shift[at],
        });
        let shift = shift.collect();
        Some((before, now, layout, shift))
    }
}

/// The dimensions that a section or whole-array use spans, before and after the change.
#[derive(PartialEq, Eq)]
struct ElementwiseShape {
    /// For each dimension that the new reference spans, the position of that dimension among the dimensions that the
    /// old reference spanned.
    now: Vec<Option<usize>>,
    /// The number of elements that each dimension gained.
    grown: Vec<i64>,
    /// The number of dimensions that the old use spanned.
    before: usize,
}

/// An array whose stencil specification changed more than its new dimensions explain, although the subscripts are up to
/// date.
pub(super) struct Suspicion {
    used: ArrayUse,
    unit: String,
    reported: Vec<ComparedUse>,
}

impl Suspicion {
    /// Reports the array, unless the same unit already has a suspicious use of the array that may be the cause.
    pub(super) fn report(self, arrays: &mut FxHashMap<String, ArrayReport>) {
        let array = ArrayReport::of_use(arrays, &self.used);
        let is_suspicious = |used: &ComparedUse| used.class < UseClass::NotCompared && used.unit == self.unit;
        if array.uses.iter().any(is_suspicious) {
            return;
        }
        for reported in self.reported {
            let here = reported.place.location();
            array.uses.retain(|used| used.place.location() != here);
            array.uses.push(reported);
        }
    }
}

/// Returns whether a subscript is a constant, or a loop variable with an optional offset. The text of such a subscript
/// determines which element is accessed.
fn is_plain(index: &SymbolicSubscript, loops: &[&LoopBounds]) -> bool {
    match index {
        SymbolicSubscript::Index(index) => {
            index.as_constant().is_some() || loops.iter().any(|one| is_over(index, &one.variable))
        }
        _ => true,
    }
}
