//! Checks the arrays that have become scalars. A use of the whole array may still compile, but has only one element.

use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashSet;

use super::statements::all_statements;
use crate::align::AlignedVersions;
use crate::align::disambiguate::shared_identity;
use crate::layout::array_report::{ArrayReports, ComparedUse, Doubt};
use crate::layout::calls::ProceduresByName;
use crate::message::{message, quoted};
use crate::snapshot::outline::UnitOutline;
use crate::snapshot::{ArrayUse, Snapshot, UnitSnapshot, UseKind};

/// Reports the statements of the changed files that took all elements of an array, and now get a scalar.
pub(crate) fn report_former_arrays(
    versions: &AlignedVersions<'_>,
    calls: &ProceduresByName<'_, '_>,
    arrays: &mut ArrayReports,
) {
    let [old_scalars, new_scalars] = [versions.old, versions.new]
        .map(|program| FxHashSet::from_iter(program.outlines.iter().flat_map(UnitOutline::scalar_entities)));
    for declaration in versions.old.units.iter().flat_map(|unit| &unit.arrays) {
        let current = versions.renamings.current_name(&declaration.array);
        if calls.changes.declaration(&current).is_some() {
            continue;
        }
        let scalar = shared_identity(&current);
        // A scalar that the old version had too is a namesake, and not the former array.
        if !new_scalars.contains(&scalar) || old_scalars.contains(&scalar) {
            continue;
        }

        let shapes = shapes_with_all_elements(versions.old, &declaration.array, calls);
        for (unit, statement) in all_statements(&versions.new.outlines) {
            if let Some(location) = &statement.location
                && shapes.contains(&statement.shape)
                && unit.entities_in(statement).any(|entity| *entity == scalar)
            {
                let message = message!(quoted(scalar.name()), " was a whole array here, and is now a scalar");
                let report = arrays.entry(&current);
                report.old_declaration = Some(declaration.clone());
                report.uses.push(ComparedUse::not_compared(Doubt::Elements, location, &unit.path, message));
            }
        }
    }
}

/// Returns the shapes (hashes of the text without names) of the old statements that need all elements of an array.
fn shapes_with_all_elements(old: &Snapshot, array: &EntityId, calls: &ProceduresByName<'_, '_>) -> FxHashSet<u64> {
    let sites = old.units.iter().flat_map(UnitSnapshot::sites);
    let sites =
        sites.filter(|site| site.array_use.array == *array && needs_all_elements(site.unit, site.array_use, calls));
    let locations = FxHashSet::from_iter(sites.map(|site| site.statement().provenance.location()));
    all_statements(&old.outlines)
        .filter(|(_, statement)| statement.location.as_ref().is_some_and(|place| locations.contains(&place.location())))
        .map(|(_, statement)| statement.shape)
        .collect()
}

/// Returns whether a whole array's use depends on its size, as I/O and calls do. `b = 2*a` suits a scalar too.
fn needs_all_elements(unit: &UnitSnapshot, array_use: &ArrayUse, calls: &ProceduresByName<'_, '_>) -> bool {
    if array_use.subscripts.is_some() {
        return false;
    }
    match &array_use.role {
        UseKind::Read | UseKind::Write | UseKind::Allocate => false,
        UseKind::Argument(function, None) => !super::ignores_rank(function.text()),
        // The dummy argument may have become a scalar too.
        UseKind::Argument(..) => calls.callee_of(unit, array_use).is_none() || calls.dummy(unit, array_use).is_some(),
        _ => true,
    }
}
