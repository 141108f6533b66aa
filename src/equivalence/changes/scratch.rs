//! Finds the *scratch variables*: the saved local variables and module variables that are always set before they are
//! read, such as a loop counter under a blanket SAVE. The value that a call leaves in one is not a result.

use camfort_interpreter::program::accesses::{
    direct_access, is_plain, is_private, may_hide_a_read, reads_without_statement, users,
};
use camfort_interpreter::program::{Entity, File, Program, ProgramUnit};
use camfort_project::workspace::Side::{self, New};
use camfort_semantics::flow::FirstAccess;
use camfort_source::contains_word;
use camfort_syntax::StatementId;

use super::structure::{callees_at, is_procedure, running_units};
use super::variant::Variant;

/// Returns whether a variable is a scratch variable, given the entity of its declaration in each version.
pub(crate) fn is_scratch(variant: &Variant<'_>, versions: [Entity<'_>; 2]) -> bool {
    if versions.into_iter().all(is_private) {
        return is_private_scratch(variant.pair.programs, versions);
    }
    let has_no_hidden_reader = |(side, variable): (Side, Entity<'_>)| {
        files_naming(&variant.pair.programs[side], variable).all(|file| {
            file.tree.source.missing_includes.is_empty()
                && file.units().all(|unit| !may_hide_a_read(unit, variable.name()))
        })
    };
    let decide = || seems_scratch(variant, versions) && Side::enumerate(versions).all(has_no_hidden_reader);
    versions.iter().all(|variable| !variable.symbol().in_common)
        && is_scratch_of_procedure(variant, versions)
        && Side::enumerate(variant.units)
            .all(|(side, unit)| variant.pair.programs[side].is_called_by_main_program(unit))
        && variant.pair.public_scratch.get_or_compute(&versions[New].identity(), decide)
}

fn is_private_scratch(programs: &[Program<'_>; 2], versions: [Entity<'_>; 2]) -> bool {
    // If a work array has been fused away, all its old readers have changed, and their own runs test them.
    let is_unused = |variable| users(variable).all(|unit| !is_read_in(unit, variable));
    versions.into_iter().any(is_unused)
        || Side::enumerate(versions)
            .all(|(side, variable)| users(variable).all(|unit| is_set_first(&programs[side], unit, variable)))
}

/// Returns whether the compared procedure sets a public or COMMON variable, and reads no earlier value of it. This
/// reads no further files.
pub(crate) fn is_scratch_of_procedure(variant: &Variant<'_>, versions: [Entity<'_>; 2]) -> bool {
    let programs = variant.pair.programs;
    let is_candidate = |(side, variable): (Side, Entity<'_>)| {
        let mut units = running_units(variant.units[side]).into_iter();
        variable.is_global() && is_plain(variable) && units.all(|unit| is_set_first(&programs[side], unit, variable))
    };
    Side::enumerate(versions).any(|(side, variable)| programs[side].may_change(variant.units[side], variable))
        && Side::enumerate(versions).all(is_candidate)
}

/// Returns whether the project has a main program, and each statement that is seen to read a variable follows one that
/// sets it. Another build, or another name in COMMON, may still read it.
pub(crate) fn seems_scratch(variant: &Variant<'_>, versions: [Entity<'_>; 2]) -> bool {
    Side::enumerate(versions).all(|(side, variable)| {
        let program = &variant.pair.programs[side];
        let mut units = files_naming(program, variable).flat_map(File::units);
        program.has_main_program()
            && units
                .all(|unit| is_set_first(program, unit, variable) && !reads_without_statement(unit, variable.name()))
    })
}

/// Returns the files that may name a variable. A continuation line may split the name, so the users of its module are
/// parsed too.
fn files_naming<'p>(program: &'p Program<'p>, variable: Entity<'p>) -> impl Iterator<Item = &'p File> {
    let name = variable.name();
    let module = variable.owner().filter(|owner| owner.is_module());
    let importers = module.into_iter().flat_map(|module| program.files_with_word(module.name()));
    let files = program.files_with_text(move |text| contains_word(text, name.as_bytes()));
    files.chain(importers.filter(move |file| file.tree.names.get(name).is_some()))
}

fn is_set_first(program: &Program<'_>, unit: ProgramUnit<'_>, variable: Entity<'_>) -> bool {
    !is_read_in(unit, variable) || reads_only_own_values(program, unit, variable)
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
