//! Checks the scalars that have become arrays. A use that lacks the new subscript still compiles, as a whole array.
//!
//! The old uses of a scalar are not recorded, so the new uses are compared with each other: a bare one is stale inside
//! a loop that the others follow.

use camfort_diagnostics::Location;
use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::ChangedArrays;
use super::array_report::{ArrayReport, ComparedUse, Doubt, UseClass};
use super::calls::ProceduresByName;
use super::loops::UnitLoops;
use crate::align::AlignedVersions;
use crate::align::dimensions::LayoutChange;
use crate::message::{message, quoted};
use crate::snapshot::outline::{StatementOutline, UnitOutline};
use crate::snapshot::{ArrayDeclaration, ArrayUse, LoopBounds, UseKind};

/// The arrays that were scalars.
pub(crate) struct FormerScalars<'s> {
    /// Their declarations, by their identities.
    declarations: FxHashMap<&'s EntityId, &'s ArrayDeclaration>,
    /// The statements that the old version does not have, even with other subscripts.
    new_statements: FxHashSet<Location>,
}

impl<'s> FormerScalars<'s> {
    pub(crate) fn new(versions: &AlignedVersions<'s>, changes: &ChangedArrays<'_>) -> Self {
        let mut scalars = FxHashSet::default();
        for unit in &versions.old.outlines {
            let steps = unit.variables.iter().map(|variable| variable.last()).chain(&unit.components);
            scalars.extend(steps.filter(|step| step.rank == 0).map(|step| versions.renamings.current_name(&step.id)));
        }

        // Another preprocessor branch may already have declared an array.
        let declarations = versions.new.units.iter().flat_map(|unit| &unit.arrays);
        let new_arrays = declarations.filter(|declaration| {
            scalars.contains(&declaration.array.with_file(None)) && changes.bounds(&declaration.array).is_none()
        });
        let declarations = FxHashMap::from_iter(new_arrays.map(|declaration| (&declaration.array, declaration)));
        let new_statements = if declarations.is_empty() { FxHashSet::default() } else { new_statements(versions) };
        FormerScalars { declarations, new_statements }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.declarations.is_empty()
    }

    pub(crate) fn contains(&self, array_use: &ArrayUse) -> bool {
        self.declarations.contains_key(&array_use.array)
    }

    /// Reports the uses in a unit that still treat one of the arrays as a scalar.
    pub(crate) fn report_bare_uses(
        &self,
        loops: &UnitLoops<'_, 's>,
        calls: &ProceduresByName<'_, 's>,
        arrays: &mut FxHashMap<EntityId, ArrayReport>,
    ) {
        let unit = loops.unit();
        let statements = unit.statements.iter().enumerate();
        let uses =
            statements.flat_map(|(index, statement)| statement.uses.iter().map(move |array_use| (index, array_use)));
        let (bare_uses, indexed_uses): (Vec<_>, Vec<_>) = uses
            .filter(|(_, array_use)| self.contains(array_use) && !array_use.has_bounds())
            .partition(|(_, array_use)| array_use.subscripts.is_none());

        for (index, bare) in bare_uses {
            let is_known_scalar = match &bare.role {
                UseKind::Read | UseKind::Write if self.is_new_array_expression(loops, index, bare) => continue,
                UseKind::Read | UseKind::Write | UseKind::InputOutput | UseKind::Sequence => true,
                UseKind::Argument(procedure, Some(_)) if calls.dummy(unit, bare).is_none() => {
                    calls.callee(unit, procedure).is_some()
                }
                // `sum(x)` and a dummy array are meant for the whole array.
                _ => continue,
            };
            // A new `print *, x` was written for the array.
            if self.new_statements.contains(&unit.statements[index].provenance.location()) {
                continue;
            }

            let name = &bare.name;
            let report = match self.followed_loop(loops, (index, bare), &indexed_uses) {
                Some(LoopBounds { variable, .. }) if is_known_scalar => {
                    let message = message!(
                        quoted(&name),
                        " is now an array, but has no subscript here, while other uses are indexed by ",
                        quoted(&variable)
                    );
                    ComparedUse::new(UseClass::Stale, &bare.provenance, &unit.path, message)
                }
                _ if matches!(bare.role, UseKind::InputOutput | UseKind::Argument(..)) => {
                    let message = message!(quoted(&name), " was a scalar, and is now a whole array here");
                    ComparedUse::not_compared(Doubt::Elements, &bare.provenance, &unit.path, message)
                }
                _ => continue,
            };

            let declaration = self.declarations[&bare.array];
            let array = ArrayReport::entry(arrays, &bare.array);
            array.layout =
                LayoutChange { old_rank: 0, ..LayoutChange::permutation(vec![None; declaration.bounds.len()]) };
            array.new_declaration = Some(declaration.clone());
            array.uses.push(report);
        }
    }

    /// Returns whether a use is combined with an array that was not there, as in a new `total(:) = total(:) + x`.
    fn is_new_array_expression(&self, loops: &UnitLoops<'_, '_>, index: usize, bare: &ArrayUse) -> bool {
        let old_uses = loops.old_version(index).map(|(old_unit, old_index)| &old_unit.statements[old_index].uses);
        let had_array = old_uses.is_some_and(|uses| uses.iter().any(|old| old.spanned_dimensions != 0));
        let mut operands = loops.unit().statements[index].uses.iter().filter(|other| bare.is_combined_with(other));
        !had_array
            && (bare.operands.has_unknown_shape
                || operands.any(|other| other.subscripts.is_some() || !self.contains(other)))
    }

    /// Returns a loop around a bare use whose variable is the subscript of the other uses. Each use comes with the
    /// index of its statement.
    fn followed_loop(
        &self,
        loops: &UnitLoops<'_, 's>,
        (index, bare): (usize, &ArrayUse),
        indexed_uses: &[(usize, &ArrayUse)],
    ) -> Option<&'s LoopBounds> {
        for (header, around) in loops.with_headers(index) {
            let is_inside = |index: usize| loops.with_headers(index).any(|(other_header, _)| other_header == header);
            let follows = |array_use: &ArrayUse| array_use.is_indexed_by(&around.variable);

            // In `do j; x = 0; do i; x(i) = …`, the array starts afresh for each `j`.
            let same_array = Vec::from_iter(indexed_uses.iter().filter(|(_, other)| other.array == bare.array));
            if same_array.iter().any(|&&(index, other)| is_inside(index) && !follows(other)) {
                continue;
            }
            // The loop may have been split, or hold no other use of this array.
            let is_followed_anywhere =
                same_array.iter().any(|&&(index, other)| follows(other) && loops.around(index).contains(&around));
            let has_same_bounds =
                |other: &ArrayUse| self.declarations[&other.array].bounds == self.declarations[&bare.array].bounds;
            let is_followed_by_peer =
                indexed_uses.iter().any(|&(index, other)| is_inside(index) && follows(other) && has_same_bounds(other));
            if is_followed_anywhere || is_followed_by_peer {
                return Some(around);
            }
        }
        None
    }
}

fn new_statements(versions: &AlignedVersions<'_>) -> FxHashSet<Location> {
    let mut old_statements = FxHashSet::default();
    for unit in &versions.old.outlines {
        old_statements.extend(unit.statements.iter().map(|statement| statement_key(unit, statement)));
    }

    let mut locations = FxHashSet::default();
    for unit in &versions.new.outlines {
        let statements =
            unit.statements.iter().filter(|statement| !old_statements.contains(&statement_key(unit, statement)));
        locations.extend(statements.filter_map(|statement| Some(statement.location.as_ref()?.location())));
    }
    locations
}

/// Identifies a statement by its shape and its first variable. The others may have been renamed.
fn statement_key<'u>(unit: &'u UnitOutline, statement: &StatementOutline) -> (u64, Option<&'u str>) {
    (statement.shape, statement.operands.first().map(|&operand| unit.mentions[operand].last().name()))
}
