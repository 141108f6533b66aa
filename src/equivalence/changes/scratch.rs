//! Finds the *scratch variables*: the saved local variables and module variables that are always set before they are
//! read, such as a loop counter under a blanket SAVE. The value that a call leaves in one is not a result.

use camfort_interpreter::program::accesses::{direct_access, is_plain, is_private, may_hide_a_read, users};
use camfort_interpreter::program::{Entity, File, Program, ProgramUnit};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::flow::FirstAccess;
use camfort_source::contains_word;
use camfort_syntax::StatementId;

use super::structure::{callees_at, is_procedure, running_units};
use super::variant::Variant;

/// Returns whether a variable is a scratch variable, given the entity of its declaration in each version.
pub(crate) fn is_scratch(variant: &Variant<'_>, versions: [Entity<'_>; 2]) -> bool {
    let programs = variant.pair.programs;
    let is_set_first = |side: Side, unit| {
        !is_read_in(unit, versions[side]) || reads_only_own_values(&programs[side], unit, versions[side])
    };
    if versions.into_iter().all(is_private) {
        // If a work array has been fused away, all its old readers have changed, and their own runs test them.
        let is_unused = |variable| users(variable).all(|unit| !is_read_in(unit, variable));
        return versions.into_iter().any(is_unused)
            || Side::enumerate(versions).all(|(side, variable)| users(variable).all(|unit| is_set_first(side, unit)));
    }

    // The search reads many files, so the compared procedure is examined first.
    let is_candidate = |side: Side| {
        let variable = versions[side];
        variable.symbol().use_associated
            && !variable.symbol().in_common
            && is_plain(variable)
            && running_units(variant.units[side]).into_iter().all(|unit| is_set_first(side, unit))
    };
    let is_written = |side: Side| programs[side].may_change(variant.units[side], versions[side]);
    let is_always_set_first = |side: Side| {
        let name = versions[side].name();
        let is_sound = |file: &File| {
            file.tree.source.missing_includes.is_empty() && file.units().all(|unit| !may_hide_a_read(unit, name))
        };
        let mut files = programs[side].files_with_text(|text| contains_word(text, name.as_bytes()));
        programs[side].has_main_program()
            && files.all(|file| is_sound(file) && file.units().all(|unit| is_set_first(side, unit)))
    };
    is_candidate(Old)
        && is_candidate(New)
        && (is_written(Old) || is_written(New))
        && variant
            .pair
            .public_scratch
            .get_or_compute(&versions[New].identity(), || is_always_set_first(Old) && is_always_set_first(New))
}

pub(super) fn is_read_in(unit: ProgramUnit<'_>, variable: Entity<'_>) -> bool {
    let identity = variable.identity();
    unit.statements().iter().any(|&id| direct_access(unit.file, id, &identity) == FirstAccess::Read)
}

/// Returns whether a unit reads only those values of a variable that it has assigned itself in the same call.
fn reads_only_own_values(program: &Program<'_>, unit: ProgramUnit<'_>, variable: Entity<'_>) -> bool {
    let (file, identity) = (unit.file, variable.identity());
    let access = |id| direct_access(file, id, &identity);
    let has_other_users =
        variable.owner().is_none_or(|owner| owner.key() != unit.key()) || running_units(unit).len() > 1;
    // After `x = 1; call update`, the value of `x` may be a result of `update`.
    let may_call_writer = |&id: &StatementId| {
        let mut callees =
            callees_at(file, id).into_iter().filter_map(|name| program.procedure(file, unit.scope(), name));
        callees.any(|callee| program.may_change(callee, variable))
            || has_other_users && program.may_call_unknown(file, &[id])
    };
    let liveness = unit.liveness();
    let mut calls = unit.statements().iter().copied().filter(|&id| file.is_executable(id)).filter(may_call_writer);
    is_procedure(unit)
        && liveness.first_access_from_entry(access) != FirstAccess::Read
        && calls
            .all(|id| access(id) != FirstAccess::Read && liveness.first_access_after(id, access) != FirstAccess::Read)
}

/// Returns whether only one procedure can change a variable, so that none of its callees does.
pub(crate) fn is_changed_only_by(program: &Program<'_>, procedure: ProgramUnit<'_>, variable: Entity<'_>) -> bool {
    let is_writer = |unit: ProgramUnit<'_>| is_procedure(unit) && program.may_change(unit, variable);
    is_private(variable) && users(variable).all(|unit| unit.key() == procedure.key() || !is_writer(unit))
}
