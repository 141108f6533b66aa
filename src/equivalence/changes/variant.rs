//! The two versions of one procedure, and of the units that it calls.

use std::sync::Arc;

use camfort_guard::pairing::UnitPair;
use camfort_interpreter::program::accesses::is_plain;
use camfort_interpreter::program::{Entity, ProgramUnit, Site};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::UnitPath;
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::literals::{long_literals, one_sided_literals};
use super::meaning::Meanings;
use super::operands::{OperandCounts, is_constant};
use super::scratch::is_read_in;
use super::signature::Signature;
use super::statements::{ChangeTable, ChangedStatement, UnitChanges};
use super::structure::{
    called_names, callees_at, control_statements, is_procedure, running_units, statement_words,
    with_internal_procedures,
};
use super::versions::ProgramPair;

/// Both versions of a procedure in one configuration.
#[derive(Clone, Copy)]
pub(crate) struct Variant<'p> {
    pub(crate) pair: &'p ProgramPair<'p>,
    pub(crate) table: &'p ChangeTable<'p>,
    pub(crate) units: [ProgramUnit<'p>; 2],
    /// The standard whose directives the runs execute, and whether those have changed.
    pub(crate) standard: Option<DirectiveApi>,
    pub(crate) tests_directives: bool,
}

impl<'p> Variant<'p> {
    /// Creates a variant whose runs ignore all directives.
    pub(crate) fn new(table: &'p ChangeTable<'p>, units: [ProgramUnit<'p>; 2]) -> Self {
        Variant { pair: table.pair, table, units, standard: None, tests_directives: false }
    }

    /// Returns those of some units of `side` that have no runs of their own, and that the procedure calls directly or
    /// through others of them.
    pub(crate) fn dependent_callees(&self, side: Side, mut candidates: Vec<ProgramUnit<'p>>) -> Vec<ProgramUnit<'p>> {
        candidates.retain(|&unit| is_procedure(unit));
        let (mut pending, mut callees) = (running_units(self.units[side]), Vec::new());
        while let Some(unit) = pending.pop() {
            // A callee is chosen by its name alone, because a binding may reach one that the unit cannot name.
            let names = called_names(unit);
            let named = candidates.extract_if(.., |callee| names.contains(callee.name()));
            for callee in named.filter(|&callee| self.is_tested_by_callers(side, callee)) {
                pending.push(callee);
                callees.push(callee);
            }
        }
        callees
    }

    /// Returns the statements of a unit of `side` that differ from the other version. All do if that lacks the unit.
    pub(crate) fn changed_statements(&self, side: Side, unit: ProgramUnit<'_>) -> Arc<[ChangedStatement]> {
        if let Some(changes) = self.changes(side, unit) {
            return Arc::clone(&changes.statements[side]);
        }
        let meanings = Meanings::new(unit, side, self.pair);
        let mut ids = control_statements(unit);
        ids.retain(|&id| unit.file.is_executable(id));
        ChangedStatement::all(&meanings, &ids, [&OperandCounts::new(&meanings, &ids), &OperandCounts::default()]).into()
    }

    /// Returns the changes of a unit of `side`, or `None` if the other version lacks the unit.
    pub(crate) fn changes(&self, side: Side, unit: ProgramUnit<'_>) -> Option<Arc<UnitChanges>> {
        let other = self.counterpart(side, unit)?;
        Some(self.table.changes(if side == Old { [unit, other] } else { [other, unit] }))
    }

    /// Returns whether a callee of `side` has no runs of its own, because only one version has it or its arguments have
    /// changed.
    pub(crate) fn is_tested_by_callers(&self, side: Side, callee: ProgramUnit<'_>) -> bool {
        let has_unconfirmed_arguments = |paths: &FxHashSet<UnitPath>| {
            let new = if side == New { Some(callee) } else { self.counterpart(Old, callee) };
            new.is_some_and(|unit| paths.contains(&unit.path()))
        };
        self.changes(side, callee).is_none_or(|changes| changes.has_new_arguments)
            || self.pair.surroundings.unconfirmed_arguments.get().is_some_and(has_unconfirmed_arguments)
    }

    pub(crate) fn counterpart(&self, side: Side, unit: ProgramUnit<'_>) -> Option<ProgramUnit<'_>> {
        let procedure = self.units[side];
        let other = self.units[side.other()];
        match unit.host_procedure() {
            _ if unit.key() == procedure.key() => Some(other),
            Some(host) if host.key() == procedure.key() => with_internal_procedures(other)
                .skip(1)
                .find(|inner| inner.name() == unit.name())
                .or_else(|| self.pair.counterpart(side, unit, Some(other.file))),
            _ => self.pair.counterpart(side, unit, Some(other.file)),
        }
    }

    /// Returns whether a statement only allocates or deallocates variables that the other version lacks or does not
    /// allocate. All their uses have changed then, and the runs that test those take the bounds from this statement.
    pub(crate) fn allocates_one_sided_variables(&self, side: Side, unit: ProgramUnit<'_>, id: StatementId) -> bool {
        let (StatementKind::Allocate { objects, .. } | StatementKind::Deallocate { objects, .. }) =
            unit.file.tree.statements[id].kind.executed_statement()
        else {
            return false;
        };
        objects.iter().all(|object| self.is_dynamic_only_here(side, unit, id, object) == Some(true))
    }

    /// Returns whether a statement gives such a module variable a constant value, or calls a helper that can change
    /// only such variables, as one that allocates them does. An assignment to a removed variable counts too, if only
    /// other procedures read that.
    pub(crate) fn prepares_one_sided_variables(&self, side: Side, unit: ProgramUnit<'_>, id: StatementId) -> bool {
        let file = unit.file;
        let kind = unit.file.tree.statements[id].kind.executed_statement();
        if let StatementKind::Assignment { target, value } = kind {
            if side == Old && self.only_sets_removed_variable(unit, id, target) {
                return true;
            }
            let is_shared = file.entity_at(id, target).is_some_and(|variable| variable.symbol().use_associated);
            return is_shared
                && self.is_dynamic_only_here(side, unit, id, target) == Some(true)
                && is_constant(file.context(id), value);
        }

        let StatementKind::Call { procedure, .. } = kind else { return false };
        let program = &self.pair.programs[side];
        let callees = Vec::from_iter(
            callees_at(file, id).into_iter().filter_map(|name| program.procedure(file, unit.scope(), name)),
        );
        let is_one_sided = |argument: &Argument| {
            argument.reference().and_then(|actual| self.is_dynamic_only_here(side, unit, id, actual)) == Some(true)
        };
        let is_only_read = |position: usize, callee: &ProgramUnit<'_>| {
            let dummy = callee.dummies().get(position).copied().flatten();
            dummy.is_none_or(|dummy| dummy.symbol().intent == Some(Intent::In))
        };
        // An expression such as `n + 1` cannot be assigned. An unknown callee may assign any variable.
        let is_harmless = |(position, argument): (usize, &Argument)| {
            is_one_sided(argument)
                || argument.reference().is_none()
                || !callees.is_empty() && callees.iter().all(|callee| is_only_read(position, callee))
        };
        procedure.arguments().any(is_one_sided) && procedure.arguments().enumerate().all(is_harmless)
    }

    fn only_sets_removed_variable(&self, unit: ProgramUnit<'_>, id: StatementId, target: &Reference) -> bool {
        let Some(variable) = unit.file.entity_at(id, target).filter(|&variable| is_plain(variable)) else {
            return false;
        };
        let identity = variable.identity();
        variable.symbol().use_associated
            && self.pair.is_removed(&identity)
            && callees_at(unit.file, id).is_empty()
            && !running_units(self.units[Old]).into_iter().any(|reader| is_read_in(reader, variable))
    }

    /// Returns whether a variable is allocatable or a pointer only in this version.
    fn is_dynamic_only_here(
        &self,
        side: Side,
        unit: ProgramUnit<'_>,
        id: StatementId,
        object: &Reference,
    ) -> Option<bool> {
        let variable = self.pair.programs[side].home(unit.file.entity_at(id, object)?);
        let other = self.counterpart(side, variable.owner()?)?.declared(variable.name());
        let is_dynamic = |entity: Entity<'_>| entity.symbol().is_allocatable || entity.symbol().is_pointer;
        Some(object.parts.len() == 1 && is_dynamic(variable) && !other.is_some_and(is_dynamic))
    }

    /// Returns whether both versions have a statement that was not parsed.
    pub(crate) fn is_malformed(&self) -> bool {
        self.units.iter().all(|unit| {
            unit.statements().iter().any(|&id| matches!(unit.file.tree.statements[id].kind, StatementKind::Unparsed(_)))
        })
    }

    pub(crate) fn has_changed_statements(&self) -> bool {
        self.changed_ids(Old).chain(self.changed_ids(New)).next().is_some()
    }

    /// Returns the changed statements of the procedure and its internal procedures in one version.
    pub(crate) fn changed_ids(&self, side: Side) -> impl Iterator<Item = StatementId> {
        let units = running_units(self.units[side]).into_iter();
        units.flat_map(move |unit| Vec::from_iter(self.changed_statements(side, unit).iter().map(|changed| changed.id)))
    }

    /// Returns the words in the changed statements of each version.
    pub(crate) fn changed_words(&self) -> [FxHashSet<String>; 2] {
        [Old, New]
            .map(|side| self.with_other_names(side, statement_words(self.units[side].file, self.changed_ids(side))))
    }

    /// Adds to some words of `side` the names that the other version has for them.
    pub(crate) fn with_other_names(&self, side: Side, mut words: FxHashSet<String>) -> FxHashSet<String> {
        let correspondence = &self.pair.surroundings.correspondence;
        let path = self.units[side].path();
        let procedures = correspondence.units().iter().map(UnitPair::names);
        let variables = correspondence.variables().iter().filter(|pair| pair.holds_in(side, &path));
        let variables = variables.map(|pair| pair.places.each_ref().map(|place| place.last().name()));
        let mentioned = Vec::from_iter(procedures.chain(variables).filter(|names| words.contains(names[side])));
        words.extend(mentioned.iter().map(|names| names[side.other()].to_owned()));
        words
    }

    /// Returns the values of the long real literals that only one version has, in the procedure or in an edited module.
    pub(crate) fn one_sided_literals(&self) -> Vec<f64> {
        one_sided_literals(
            [Old, New].map(|side| {
                &long_literals(with_internal_procedures(self.units[side])) | self.pair.module_literals(side)
            }),
        )
    }

    pub(crate) fn signature(&self) -> Signature<'p> {
        Signature::new(self.pair, self.units)
    }

    /// Returns the other version of an unchanged statement of `side`, with its unit.
    pub(crate) fn matching_statement(&self, side: Side, site: Site) -> Option<(ProgramUnit<'_>, StatementId)> {
        let unit = self.unit_at(side, site)?;
        Some((self.counterpart(side, unit)?, self.changes(side, unit)?.matching_statement(side, site.statement)?))
    }

    /// Returns the unit that contains a statement of `side`.
    pub(crate) fn unit_at(&self, side: Side, site: Site) -> Option<ProgramUnit<'p>> {
        self.pair.programs[side].file(site.file)?.unit_of(site.statement)
    }
}
