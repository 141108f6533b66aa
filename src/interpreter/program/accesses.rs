//! Finds the statements that may read a variable, and the variables whose readers are all in sight.

use camfort_semantics::flow::FirstAccess;
use camfort_semantics::identity::EntityId;
use camfort_semantics::names::ScopeKind;
use camfort_source::{contains_word, is_conditional_line};
use camfort_syntax::visit::Access;
use camfort_syntax::{StatementId, StatementKind, UnitKind};

use super::{Entity, File, ProgramUnit};

/// Returns whether only the visible statements of its own file can read a variable.
pub fn is_private(variable: Entity<'_>) -> bool {
    let file = variable.file;
    let is_exported =
        |owner: ProgramUnit<'_>| owner.exports(variable.name()) || owner.is_module() && may_have_submodules(file);
    let is_shared = variable.symbol().in_common || variable.owner().is_none_or(is_exported);
    !is_shared
        && is_plain(variable)
        && file.tree.source.missing_includes.is_empty()
        && !users(variable).any(|unit| may_hide_a_read(unit, variable.name()))
}

/// Returns the units that can see a variable.
pub fn users(variable: Entity<'_>) -> impl Iterator<Item = ProgramUnit<'_>> {
    let owner = variable.owner().map(ProgramUnit::path);
    let units = variable.file.tree.units.indices().map(move |id| ProgramUnit { file: variable.file, id });
    units.filter(move |unit| owner.as_ref().is_some_and(|owner| owner.encloses(&unit.path())))
}

/// Returns whether a file has a submodule or a separate module procedure, which sees the private variables of its host.
fn may_have_submodules(file: &File) -> bool {
    let tree = &file.tree;
    tree.units.indices().any(|id| tree.units[id].kind == UnitKind::Submodule || tree.is_separate_procedure(id))
}

/// Returns whether all reads of a variable name it. Others could be through an alias, in a defined assignment or in C.
pub fn is_plain(variable: Entity<'_>) -> bool {
    let symbol = variable.symbol();
    !symbol.may_have_aliases() && !symbol.is_volatile && symbol.has_intrinsic_type() && !variable.is_bound_to_c()
}

/// Returns the access of a statement to a variable, apart from the accesses in its callees.
pub fn direct_access(file: &File, id: StatementId, variable: &EntityId) -> FirstAccess {
    let kind = &file.tree.statements[id].kind;
    if matches!(kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_)) {
        return FirstAccess::Read;
    }

    let mut first = FirstAccess::None;
    file.walk_entities(id, |entity, reference, access| {
        // A variable of a BLOCK or an associate name has the identity of the variable that it hides.
        if entity.identity() == *variable && access != Access::Initialized {
            let is_of_unit = matches!(file.names.scope_kind(entity.symbol().scope), ScopeKind::Unit(_));
            // An implied DO in an I/O list may belong to an outer one without any iteration.
            let is_counter = access == Access::DoVariable && matches!(kind, StatementKind::Do { .. });
            let is_assigned = is_of_unit && (access == Access::Assigned || is_counter) && reference.as_name().is_some();
            first = first.max(if is_assigned { FirstAccess::Overwrite } else { FirstAccess::Read });
        }
    });
    first
}

/// Returns whether a unit may read a variable where its statements do not show that.
pub fn may_hide_a_read(unit: ProgramUnit<'_>, name: &str) -> bool {
    let file = unit.file;
    let is_named = |&id: &StatementId| contains_word(file.source_text(id), name.as_bytes());
    let is_entry = |&id: &StatementId| matches!(file.tree.statements[id].kind, StatementKind::Entry { .. });
    reads_without_statement(unit, name)
        || unit.statements().iter().any(is_entry) && unit.statements().iter().any(is_named)
        || conditional_texts(file).any(|text| contains_word(text, name.as_bytes()))
}

/// Returns whether a unit gives a variable another name, or has it in a namelist or in a clause that reads it.
pub fn reads_without_statement(unit: ProgramUnit<'_>, name: &str) -> bool {
    let file = unit.file;
    let has_alias = unit.statements().iter().any(|&id| {
        let kind = &file.tree.statements[id].kind;
        let is_renaming =
            matches!(kind, StatementKind::Use { items, .. } if items.iter().any(|item| item.remote.is_some()));
        let is_group = matches!(kind, StatementKind::Namelist(_));
        (is_renaming || is_group) && contains_word(file.source_text(id), name.as_bytes())
    });
    let clauses = unit.directives().flat_map(|(_, directive)| &directive.clauses);
    let mut reading = clauses.filter(|clause| !matches!(clause.name, "private" | "shared" | "threadprivate"));
    has_alias || reading.any(|clause| contains_word(file.tree.source.texts.bytes(clause.span), name.as_bytes()))
}

/// Returns the texts that only some builds compile: those between `#if` and `#endif`, and those after `!$`.
pub fn conditional_texts(file: &File) -> impl Iterator<Item = &[u8]> {
    let source = &file.tree.source;
    let comments = source.comments.iter().map(|comment| source.texts.bytes(comment.span));
    let conditionals = source.conditionals.iter().map(|&span| source.texts.bytes(span));
    conditionals.chain(comments.filter(|text| is_conditional_line(text)))
}
