//! Classifies the *bare* uses of a former scalar, which have no subscripts.
//!
//! Such a use is stale where a scalar is needed, or inside a loop that the other uses follow. It is up to date if it
//! was written for the array, or does to each element what it did to the scalar. Any other is not compared.
//! A use with subscripts is reported only if the scalar carried its value from one iteration to the next.

use camfort_semantics::identity::EntityId;
use camfort_syntax::intrinsics::{self, ResultShape};
use rustc_hash::FxHashMap;

use super::{FormerScalars, ignores_rank};
use crate::layout::array_report::{ArrayReports, ComparedUse, Doubt, UseClass};
use crate::layout::calls::ProceduresByName;
use crate::layout::subscripts::loops::UnitLoops;
use crate::message::{message, quoted};
use crate::snapshot::{ArrayUse, LoopBounds, Site, StatementSnapshot, UseKind};

/// A use with the index of its statement.
type PlacedUse<'s> = (usize, &'s ArrayUse);

impl<'s> FormerScalars<'s> {
    /// Reports the uses in a unit that may still treat one of the arrays as a scalar.
    pub(crate) fn report_uses(
        &self,
        loops: &UnitLoops<'_, 's>,
        calls: &ProceduresByName<'_, 's>,
        arrays: &mut ArrayReports,
    ) {
        let mut by_array: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for Site { index, array_use, .. } in loops.unit().sites().filter(|site| self.contains(site.array_use)) {
            if array_use.subscripts.is_none() || !array_use.has_bounds() {
                by_array.entry(&array_use.array).or_default().push((index, array_use));
            }
        }

        let uses = UnitUses { scalars: self, loops, calls, by_array };
        for &(index, array_use) in uses.by_array.values().flatten() {
            let report = match array_use.subscripts {
                None => uses.report(index, array_use),
                Some(_) => uses.report_carried_value(index, array_use),
            };
            arrays.entry(&array_use.array).uses.extend(report);
        }
    }
}

struct UnitUses<'a, 's> {
    scalars: &'a FormerScalars<'s>,
    loops: &'a UnitLoops<'a, 's>,
    calls: &'a ProceduresByName<'a, 's>,
    by_array: FxHashMap<&'s EntityId, Vec<PlacedUse<'s>>>,
}

impl<'s> UnitUses<'_, 's> {
    fn statement(&self, index: usize) -> &'s StatementSnapshot {
        &self.loops.unit().statements[index]
    }

    /// Reports the read in `s(i) = s(i) + u(i)`, which got the value of the previous iteration. If loops or statements
    /// were moved too, the old flow of values is not known.
    fn report_carried_value(&self, index: usize, read: &ArrayUse) -> Option<ComparedUse> {
        if read.role != UseKind::Read || !self.scalars.statements.keeps_structure(&read.array) {
            return None;
        }
        let (header, _) = self.loops.with_headers(index).find(|(_, around)| read.is_indexed_by(&around.variable))?;
        let mut definitions = self.by_array[&read.array].iter().filter(|(_, other)| other.may_define());
        let &(first_index, first) = definitions.find(|&&(index, _)| self.loops.is_in_loop(index, header))?;
        // If the iteration assigns `s(i)` before the read, no value was carried.
        let is_assigned_later = first_index >= index && first.role == UseKind::Write && first.values == read.values;
        if !is_assigned_later || !self.loops.are_unchanged() {
            return None;
        }
        let message = message!(quoted(&read.text()), " no longer gets the value of the previous iteration");
        Some(ComparedUse::not_compared(Doubt::Iterations, &read.provenance, &self.loops.unit().path, message))
    }

    /// Returns the report for a bare use, unless it is up to date.
    fn report(&self, index: usize, bare: &ArrayUse) -> Option<ComparedUse> {
        let needs_scalar = self.needs_scalar(index, bare);
        if !needs_scalar && self.is_meant_for_array(index, bare) {
            return None;
        }

        let unit = &self.loops.unit().path;
        let name = quoted(&bare.name);
        let stale = |message| Some(ComparedUse::new(UseClass::Stale, &bare.provenance, unit, message));
        // An edited statement may have been written for the array, and a callee may take one.
        let is_edited = self.scalars.statements.has_new_text(&self.statement(index).provenance, &bare.array);
        let may_get_array = (is_edited || matches!(bare.role, UseKind::Argument(..))) && !needs_scalar;
        let followed_loop = self.followed_loop(index, bare);
        if !may_get_array && let Some(LoopBounds { variable, .. }) = followed_loop {
            let reason = " is now an array, but has no subscript here, while other uses are indexed by ";
            return stale(message!(name, reason, quoted(&variable)));
        }
        if needs_scalar {
            return stale(message!(name, " is now an array, but a scalar is needed here"));
        }
        if followed_loop.is_none() && self.is_elementwise(index, bare) {
            return None;
        }
        let message = message!(name, " was a scalar, and is now a whole array here");
        let review = ComparedUse::not_compared(Doubt::Elements, &bare.provenance, unit, message);
        Some(ComparedUse { cause: self.calls.missing_callee(self.loops.unit(), bare).or(review.cause), ..review })
    }

    /// Returns whether a use is assigned to a scalar, or is passed to one.
    fn needs_scalar(&self, index: usize, bare: &ArrayUse) -> bool {
        let unit = self.loops.unit();
        let statement = self.statement(index);
        match &bare.role {
            // Set 0 has the operands of the assignment itself. A target that is not an array use is a scalar.
            UseKind::Read if statement.is_assignment() && bare.operands.number == 0 => {
                let mut targets = statement.uses.iter().filter(|target| target.role == UseKind::Write);
                !bare.operands.has_unknown_extents() && targets.all(|target| target.spanned_dimensions == 0)
            }
            // A procedure with an explicit interface may be elemental or generic.
            UseKind::Argument(_, Some(_)) if !bare.operands.may_pass_descriptor => {
                self.calls.callee_of(unit, bare).is_some() && self.calls.dummy(unit, bare).is_none()
            }
            _ => false,
        }
    }

    /// Returns whether a use is new, or has a consumer that is known to take an array.
    fn is_meant_for_array(&self, index: usize, bare: &ArrayUse) -> bool {
        let statement = self.statement(index);
        if self.scalars.statements.is_added(&statement.provenance, &bare.array) {
            return true;
        }
        // `total(:) = total(:) + x` is adapted if it was `total(i) = total(i) + x`, but not if it spread a scalar `x`.
        if self.partners(index, bare).any(|other| other.subscripts.is_some() || !self.scalars.contains(other)) {
            let old = self.loops.old_version(index).map(|(old_unit, old_index)| &old_unit.statements[old_index]);
            // An unchanged file retains few of its old statements, and has adapted none.
            return self.scalars.statements.is_in_changed_file(&statement.provenance)
                && old.is_none_or(|old| old.uses.iter().all(|array_use| array_use.spanned_dimensions == 0));
        }
        match &bare.role {
            UseKind::Argument(_, Some(_)) => self.calls.dummy(self.loops.unit(), bare).is_some(),
            UseKind::Argument(function, None) => bare.is_inquiry() || suits_arrays(function.text()),
            UseKind::Inquiry(..) => true,
            // Old input sets the first element.
            UseKind::Namelist => true,
            // An initial value must conform to its array, but a DATA statement may fill a part of it.
            UseKind::Data => !statement.is_data(),
            _ => false,
        }
    }

    /// Returns the arrays that must conform to a use.
    fn partners(&self, index: usize, bare: &ArrayUse) -> impl Iterator<Item = &'s ArrayUse> {
        self.statement(index).operands_with(bare)
    }

    /// Returns whether a use does to each element what it did to the scalar.
    fn is_elementwise(&self, index: usize, bare: &ArrayUse) -> bool {
        if !self.partners(index, bare).all(|other| self.scalars.contains(other)) {
            return false;
        }
        match bare.role {
            UseKind::Write => !self.may_overwrite_elements(index, bare),
            // The target of an assignment has its own verdict.
            UseKind::Read => {
                self.statement(index).is_deallocation()
                    || self.partners(index, bare).any(|other| other.role == UseKind::Write)
            }
            _ => false,
        }
    }

    /// Returns whether an assignment to a whole array may be executed once for each element, by a loop or by callers.
    fn may_overwrite_elements(&self, index: usize, target: &ArrayUse) -> bool {
        let uses = self.by_array[&target.array].iter();
        let mut adapted_uses =
            uses.filter(|&&(index, other)| other.subscripts.is_some() || self.is_meant_for_array(index, other));
        // In `do j; x = 0; call add(x)`, each iteration has the whole array to itself.
        if let Some((header, _)) = self.loops.with_headers(index).next() {
            return !adapted_uses.any(|&(index, _)| self.loops.is_in_loop(index, header));
        }

        // Only a shared array outlives the call, and only an argument tells the procedure which element is meant.
        let unit = self.loops.unit();
        if target.array.unit() == Some(&unit.path) || unit.dummies.is_empty() {
            return false;
        }
        let is_selected_by_caller = |other: &ArrayUse| {
            other.spanned_dimensions == 0 && unit.dummies.iter().any(|dummy| other.is_indexed_by(dummy))
        };
        // `x = 0` may initialise the whole array, unless the procedure also works on one element such as `x(k)`.
        !self.scalars.statements.assigns_constant(&self.statement(index).provenance)
            || adapted_uses.any(|(_, other)| is_selected_by_caller(other))
    }

    /// Returns a loop around a bare use whose variable is the subscript of the other uses.
    fn followed_loop(&self, index: usize, bare: &ArrayUse) -> Option<&'s LoopBounds> {
        let declaration = |array_use: &ArrayUse| self.scalars.arrays[&array_use.array].declaration;
        let same_array =
            Vec::from_iter(self.by_array[&bare.array].iter().filter(|(_, other)| other.subscripts.is_some()));
        for (header, around) in self.loops.with_headers(index) {
            let follows = |array_use: &ArrayUse| array_use.is_indexed_by(&around.variable);

            // In `do j; x = 0; do i; x(i) = …`, the array starts afresh for each `j`.
            if same_array.iter().any(|&&(index, other)| self.loops.is_in_loop(index, header) && !follows(other)) {
                continue;
            }
            // The loop may have been split, or hold only a peer: another former scalar with the same bounds.
            let is_followed_anywhere =
                same_array.iter().any(|&&(index, other)| follows(other) && self.loops.around(index).contains(&around));
            let is_followed_by_peer = self.by_array.values().flatten().any(|&(index, other)| {
                self.loops.is_in_loop(index, header)
                    && follows(other)
                    && declaration(other).bounds == declaration(bare).bounds
            });
            if is_followed_anywhere || is_followed_by_peer {
                return Some(around);
            }
        }
        None
    }
}

/// Returns whether an intrinsic function accepts no scalar, or gives the same result for any rank.
fn suits_arrays(name: &str) -> bool {
    intrinsics::function(name).is_some_and(|function| {
        matches!(function.shape, ResultShape::Reduction | ResultShape::Location | ResultShape::VectorProduct)
    }) || ignores_rank(name)
}
