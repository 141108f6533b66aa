//! Answers questions about the units and statements of one version, without regard to the other.

use camfort_interpreter::program::{File, ProgramUnit};
use camfort_project::program::calls::call_site;
use camfort_semantics::names::SymbolKind;
use camfort_syntax::print::{Style, statement_text};
use camfort_syntax::visit::Access;
use camfort_syntax::*;
use rustc_hash::FxHashSet;

/// Returns whether a unit has statements that can run.
pub(crate) fn is_procedure(unit: ProgramUnit<'_>) -> bool {
    let kind = unit.file.tree.units[unit.id].kind;
    (kind.is_subprogram() || kind == UnitKind::MainProgram) && !unit.file.tree.is_fragment(unit.id)
}

/// Returns a procedure followed by its internal procedures.
pub(crate) fn with_internal_procedures(unit: ProgramUnit<'_>) -> impl Iterator<Item = ProgramUnit<'_>> {
    [unit].into_iter().chain(unit.contained())
}

/// Returns the names that a procedure and its internal procedures call, or may call.
pub(crate) fn called_names(procedure: ProgramUnit<'_>) -> FxHashSet<&str> {
    let statements = running_units(procedure).into_iter().flat_map(ProgramUnit::statements);
    statements.flat_map(|&id| callees_at(procedure.file, id)).collect()
}

/// Returns the names that a statement calls, or may call.
pub(crate) fn callees_at(file: &File, id: StatementId) -> Vec<&str> {
    let mut names = Vec::new();
    file.walk_entities(id, |entity, reference, access| {
        let overloads = call_site(file.context(id), reference).into_iter().flat_map(|site| site.overloads);
        let specifics = overloads.flat_map(|overload| overload.procedures).flatten();
        names.extend(specifics.map(|specific| specific.name.text(&file.tree, &file.names)));
        match &entity.symbol().kind {
            // Unless it is called, a generic name denotes the specific procedure of that name.
            SymbolKind::Generic { .. } if access != Access::Called && reference.as_name().is_some() => {
                names.push(entity.name())
            }
            SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure
                if access != Access::Declared =>
            {
                names.push(entity.original_name())
            }
            _ => {}
        }
    });
    names
}

/// Returns a procedure followed by the internal procedures that it names, directly or through others.
pub(crate) fn running_units(procedure: ProgramUnit<'_>) -> Vec<ProgramUnit<'_>> {
    let mut units = vec![procedure];
    let mut unnamed = Vec::from_iter(with_internal_procedures(procedure).skip(1));
    let mut next = 0;
    while let Some(unit) = units.get(next)
        && !unnamed.is_empty()
    {
        let words = statement_words(unit.file, unit.statements().iter().copied());
        units.extend(unnamed.extract_if(.., |inner| words.contains(inner.name())));
        next += 1;
    }
    units
}

/// Returns the statements that make up the control flow of a unit.
pub(crate) fn control_statements(unit: ProgramUnit<'_>) -> Vec<StatementId> {
    let file = unit.file;
    let tree = &unit.file.tree;
    let is_relevant = |&id: &StatementId| {
        let innermost = tree.constructs_around(id).next();
        let ends_construct =
            innermost.is_some_and(|construct| construct.last == id && file.is_executable(construct.headers[0]));
        let statement = &tree.statements[id];
        // A serial run cannot test a lock routine. Such calls are compared with the directives.
        file.is_executable(id) && file.lock_routine(id).is_none() || ends_construct || statement.may_be_branch_target()
    };
    unit.statements().iter().copied().filter(is_relevant).collect()
}

/// Returns the names, keywords and numbers in some statements, in lower case.
pub(crate) fn statement_words(file: &File, ids: impl IntoIterator<Item = StatementId>) -> FxHashSet<String> {
    let mut words = FxHashSet::default();
    for id in ids {
        let text = statement_text(&file.tree.statements[id].kind, &file.tree.names, Style::Fortran).to_lowercase();
        words.extend(camfort_source::words(text.as_bytes()).map(|word| String::from_utf8_lossy(word).into_owned()));
    }
    words
}

/// Returns whether control may continue elsewhere than at the next statement.
pub(crate) fn is_jump(file: &File, id: StatementId) -> bool {
    let kind = file.tree.statements[id].kind.executed_statement();
    matches!(kind, jump!() | StatementKind::Return(_) | StatementKind::Stop { .. })
}

pub(crate) fn is_loop(file: &File, id: StatementId) -> bool {
    matches!(file.tree.statements[id].kind, StatementKind::Do { .. })
}

pub(crate) fn is_stop(file: &File, id: StatementId) -> bool {
    matches!(file.tree.statements[id].kind.executed_statement(), StatementKind::Stop { .. })
}
