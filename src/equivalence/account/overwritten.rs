//! Finds the variables whose initial values are always overwritten before they are read.
//!
//! Either every procedure that names the variable begins by assigning it, or every main program does so, perhaps in a
//! callee. Only a plain assignment counts: a namelist need not set a variable.

use camfort_interpreter::program::accesses::{conditional_texts, direct_access, is_plain, may_hide_a_read};
use camfort_interpreter::program::{File, Program, ProgramUnit, UnitKey};
use camfort_project::workspace::Side::New;
use camfort_semantics::flow::FirstAccess;
use camfort_semantics::names::{PartClass, SymbolKind};
use camfort_source::limits::Cutoff;
use camfort_syntax::visit::Access;
use camfort_syntax::*;
use rustc_hash::FxHashMap;

use super::Auditor;
use crate::changes::facts::Subject;
use crate::changes::structure::{callees_at, is_procedure, statement_words};

/// The maximum number of procedures that are followed.
const MAX_PROCEDURES: Cutoff = Cutoff::new(100, "procedures through which an initial value is followed");

impl Auditor<'_, '_> {
    pub(super) fn is_overwritten(&self, subject: &Subject) -> bool {
        if subject.type_name.is_some() {
            return false;
        }
        let name = subject.name.as_str();
        let all_units = Vec::from_iter(self.primary.files_with(name).flat_map(File::units));
        let Some(owner) = all_units.iter().find(|unit| unit.path() == subject.owner) else { return false };
        if !owner.declared(name).is_some_and(is_plain)
            || subject.word.is_none()
            || all_units.iter().any(|&unit| may_hide_a_read(unit, name))
        {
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
        if MAX_PROCEDURES.is_exceeded_by(self.known.len())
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
        let mut first = direct_access(file, id, &self.subject.owner.entity(&self.subject.name));
        let mut may_read = file.has_implicit_call(id);
        file.walk_entities(id, |entity, reference, access| {
            let symbol = entity.symbol();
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
            // A generic name calls only one of its procedures, and a function reference need not be evaluated.
            let is_certain = callees.len() == 1 && matches!(kind, StatementKind::Call { .. });
            if is_certain || access == FirstAccess::Read {
                first = first.max(access);
            }
        }

        if may_read { FirstAccess::Read } else { first }
    }
}
