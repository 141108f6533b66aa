//! Finds the procedures that run under changed directives, and those that have directives of their own.

use camfort_interpreter::program::{File, Program, ProgramUnit, UnitKey};
use camfort_project::workspace::Side::New;
use camfort_semantics::identity::UnitPath;
use camfort_source::limits::Cutoff;
use camfort_syntax::StatementId;
use camfort_syntax::directives::DirectiveApi;
use rustc_hash::FxHashSet;

use crate::changes::directives::{Nest, nests};
use crate::changes::structure::{callees_at, running_units};
use crate::changes::variant::Variant;

const MAX_CALLEES: Cutoff = Cutoff::new(100, "procedures that parallel code calls");

/// Returns the old paths of the procedures that the tested nests call, directly or not. A race may be in any of them.
pub(super) fn parallel_callees(variant: &Variant<'_>) -> FxHashSet<UnitPath> {
    let procedure = variant.units[New];
    let units = if variant.tests_directives { running_units(procedure) } else { Vec::new() };
    let nests = Vec::from_iter(units.into_iter().flat_map(|unit| variant.tested_nests(unit)));
    let statements = nests.iter().flat_map(Nest::statement_ids).map(|id| (procedure.file, id));
    let callees = reached_callees(&variant.pair.programs[New], statements.collect());
    callees.map(|callee| variant.pair.surroundings.old_path(New, callee.path())).collect()
}

/// Returns whether a procedure, or one that it calls, has directives of a standard.
pub(super) fn has_directives(program: &Program<'_>, procedure: UnitKey, standard: DirectiveApi) -> bool {
    let Some(procedure) = program.unit(procedure) else { return false };
    let statements = procedure.statements().iter().map(|&id| (procedure.file, id));
    let mut units = [procedure].into_iter().chain(reached_callees(program, statements.collect()));
    units.any(|unit| !nests(unit, standard).is_empty())
}

/// Returns the procedures with bodies that some statements call, directly or not.
pub(crate) fn reached_callees<'p>(
    program: &'p Program<'p>,
    mut pending: Vec<(&'p File, StatementId)>,
) -> impl Iterator<Item = ProgramUnit<'p>> {
    let (mut seen, mut found) = (FxHashSet::default(), Vec::new());
    MAX_CALLEES.take(std::iter::from_fn(move || {
        while found.is_empty() {
            let (file, id) = pending.pop()?;
            let scope = file.names.scope_of(id);
            let callees = callees_at(file, id).into_iter().filter_map(|name| program.procedure(file, scope, name));
            found.extend(callees.filter(|callee| seen.insert(callee.key())));
        }
        let callee: ProgramUnit<'p> = found.pop()?;
        pending.splice(..0, callee.statements().iter().map(|&id| (callee.file, id)));
        Some(callee)
    }))
}
