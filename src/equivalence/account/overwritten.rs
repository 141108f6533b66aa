//! Finds the variables whose initial values are always overwritten before they are read.
//!
//! Either every procedure that names the variable begins by assigning it, or every main program does so, perhaps in a
//! callee. Only a plain assignment counts: a namelist need not set a variable.

use camfort_interpreter::program::{Entity, File, Program, ProgramUnit, UnitKey};
use camfort_project::workspace::Side::New;
use camfort_semantics::flow::FirstAccess;
use camfort_semantics::names::{PartClass, ScopeKind, SymbolKind};
use camfort_source::{contains_word, is_conditional_line};
use camfort_syntax::visit::Access;
use camfort_syntax::*;
use rustc_hash::FxHashMap;

use super::Auditor;
use crate::changes::facts::Subject;
use crate::changes::statements::{callees_at, statement_words};
use crate::changes::versions::{is_procedure, units};

/// The maximum number of procedures that are followed.
const MAX_PROCEDURES: usize = 100;

impl Auditor<'_, '_> {
    pub(super) fn is_overwritten(&self, subject: &Subject) -> bool {
        if subject.type_name.is_some() {
            return false;
        }
        let name = subject.name.as_str();
        let all_units = Vec::from_iter(self.files_with(name).flat_map(units));
        let Some(owner) = all_units.iter().find(|unit| unit.path() == subject.owner) else { return false };
        // The search finds reads by name. It would miss a read through an alias, or in a defined assignment.
        let is_plain = owner.declared(name).map(Entity::symbol).is_some_and(|symbol| {
            !symbol.may_have_aliases()
                && !symbol.is_volatile
                && symbol.type_.is_some_and(|type_| type_.intrinsic().is_some())
        });
        if !is_plain || subject.word.is_none() || all_units.iter().any(|&unit| may_hide_a_read(unit, name)) {
            return false;
        }

        let mut search = Search { program: &self.primary.programs[New], subject, known: FxHashMap::default() };
        let first_accesses = Vec::from_iter(self.main_programs().map(|main| search.procedure(main)));
        let is_set_up =
            first_accesses.contains(&FirstAccess::Overwrite) && !first_accesses.contains(&FirstAccess::Read);
        let mut readers = all_units;
        readers.retain(|&unit| {
            is_procedure(unit)
                && statement_words(unit.file, unit.statements().iter().copied()).contains(name)
                && search.procedure(unit) == FirstAccess::Read
        });
        // A program that never gets to a reader, such as a tool beside a library, does not set the variable up for it.
        readers.is_empty() || is_set_up && readers.iter().any(|&unit| search.program.is_called_by_main_program(unit))
    }
}

/// Returns whether a unit may read a variable under another name, after an ENTRY, or in another configuration.
fn may_hide_a_read(unit: ProgramUnit<'_>, name: &str) -> bool {
    let file = unit.file;
    let has_alias = unit.statements().iter().any(|&id| {
        let kind = &file.tree.statements[id].kind;
        let is_renaming =
            matches!(kind, StatementKind::Use { items, .. } if items.iter().any(|item| item.remote.is_some()));
        let is_shared_group = matches!(kind, StatementKind::Namelist(_)) && !is_procedure(unit);
        (is_renaming || is_shared_group) && contains_word(file.source_text(id), name.as_bytes())
    });
    let has_entry =
        unit.statements().iter().any(|&id| matches!(file.tree.statements[id].kind, StatementKind::Entry { .. }));
    has_alias || has_entry || conditional_texts(file).any(|text| contains_word(text, name.as_bytes()))
}

/// Returns the texts that only some builds compile: those between `#if` and `#endif`, and those after `!$`.
fn conditional_texts(file: &File) -> impl Iterator<Item = &[u8]> {
    let source = &file.tree.source;
    let comments = source.comments.iter().map(|comment| source.texts.bytes(comment.span));
    source
        .conditionals
        .iter()
        .map(|&span| source.texts.bytes(span))
        .chain(comments.filter(|text| is_conditional_line(text)))
}

struct Search<'s> {
    program: &'s Program<'s>,
    subject: &'s Subject,
    known: FxHashMap<UnitKey, FirstAccess>,
}

impl Search<'_> {
    fn procedure(&mut self, unit: ProgramUnit<'_>) -> FirstAccess {
        if let Some(&access) = self.known.get(&unit.key()) {
            return access;
        }
        // A recursive call finds this cautious answer.
        self.known.insert(unit.key(), FirstAccess::Read);
        let source = &unit.file.tree.source;
        // An inactive branch or a missing file may have a read that the tree lacks.
        if self.known.len() > MAX_PROCEDURES
            || conditional_texts(unit.file).next().is_some()
            || !source.missing_includes.is_empty()
        {
            return FirstAccess::Read;
        }

        let first = unit.liveness().first_access_from_entry(|id| self.statement(unit, id));
        self.known.insert(unit.key(), first);
        first
    }

    fn statement(&mut self, unit: ProgramUnit<'_>, id: StatementId) -> FirstAccess {
        let file = unit.file;
        let kind = &file.tree.statements[id].kind;
        let wanted = self.subject.owner.entity(&self.subject.name);
        let mut may_read =
            matches!(kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_)) || file.has_implicit_call(id);
        let mut assigns = false;
        file.walk_entities(id, |entity, reference, access| {
            let symbol = entity.symbol();
            // A variable of a BLOCK or an associate name has the identity of the variable that it hides.
            if entity.identity() == wanted && access != Access::Initialized {
                let is_of_unit = matches!(file.names.scope_kind(symbol.scope), ScopeKind::Unit(_));
                let is_assigned = is_of_unit && access == Access::Assigned && reference.as_name().is_some();
                assigns |= is_assigned;
                may_read |= !is_assigned;
            }
            // Bindings and the operators of objects call procedures that the statement does not name.
            let is_call = access == Access::Called
                || file.names.classify(&file.tree, id, reference).contains(&PartClass::Function);
            may_read |= is_call && (reference.parts.len() > 1 || symbol.is_dummy);
            may_read |= file.names.type_of(&file.tree, id, reference).is_some_and(|type_| type_.derived().is_some());
            may_read |=
                matches!(symbol.kind, SymbolKind::Namelist | SymbolKind::ProcedurePointer | SymbolKind::Unknown);
        });

        let callees = callees_at(file, id);
        for name in &callees {
            let access =
                self.program.procedure(file, unit.scope(), name).map_or(FirstAccess::Read, |body| self.procedure(body));
            may_read |= access == FirstAccess::Read;
            // A generic name calls only one of its procedures, and a function reference need not be evaluated.
            assigns |=
                access == FirstAccess::Overwrite && callees.len() == 1 && matches!(kind, StatementKind::Call { .. });
        }
        match (may_read, assigns) {
            (true, _) => FirstAccess::Read,
            (false, true) => FirstAccess::Overwrite,
            (false, false) => FirstAccess::None,
        }
    }
}
