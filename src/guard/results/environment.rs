//! Answers the interpreter's questions about the other version, and decides which callees are inlined.

use std::cell::RefCell;
use std::ops::RangeInclusive;

use camfort_interpreter::program::{Component, Entity, Program, ProgramUnit, Site, UnitKey};
use camfort_interpreter::{Environment, Layout};
use camfort_semantics::names::SymbolKind;
use camfort_syntax::print::{Style, expression_text, statement_text};
use camfort_syntax::{StatementId, StatementKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::changes::{called_names, callees_at};
use super::shortcuts::Shortcuts;
use super::variant::Variant;
use super::versions::{NEW, OLD};

/// The maximum number of executable statements in an unchanged callee that is inlined.
const MAX_SHORT_STATEMENTS: usize = 40;

/// The reasons to inline a callee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Inlining {
    /// The callee is internal, new or deleted, has new arguments, or changed outside the named paths, so only its
    /// callers can test it.
    Dependent,
    /// The callee changed, and has a verdict of its own.
    Changed,
    /// The callee is unchanged, but is short or is called by only one version. A hash would also do.
    Optional,
    Never,
}

/// The environment of one version of a procedure.
pub(super) struct OtherVersion<'p> {
    variant: Variant<'p>,
    side: usize,
    /// The names that only one version calls, and the subroutines that one calls more often than the other.
    one_sided_callees: FxHashSet<&'p str>,
    recounted_callees: FxHashSet<&'p str>,
    /// The words that the changed statements of only one version have.
    pub(super) one_sided_words: FxHashSet<String>,
    pub(super) shortcuts: Shortcuts,
    /// The unchanged callees that the interpreter could not execute, by their paths, each with a clause that says why.
    pub(super) opaque: FxHashMap<String, String>,
    /// The decision for each callee that a run has reached.
    pub(super) decisions: RefCell<FxHashMap<UnitKey, Inlining>>,
    shared_variables: RefCell<FxHashMap<String, bool>>,
    /// The answers of [`Environment::may_skip`], by the first and the last statement.
    skippable: RefCell<FxHashMap<(Site, StatementId), bool>>,
}

impl<'p> OtherVersion<'p> {
    pub(super) fn new(variant: Variant<'p>, side: usize) -> Self {
        let [old_words, new_words] = variant.changed_words();
        let mut surplus: FxHashMap<&str, i64> = FxHashMap::default();
        for (side, sign) in [(OLD, -1), (NEW, 1)] {
            let file = variant.units[side].file;
            let is_call = |&id: &StatementId| {
                matches!(file.tree.statements[id].kind.executed_statement(), StatementKind::Call { .. })
            };
            let names = variant.own_changes(side).filter(is_call).flat_map(|id| callees_at(file, id));
            names.for_each(|name| *surplus.entry(name).or_default() += sign);
        }
        OtherVersion {
            variant,
            side,
            one_sided_callees: &called_names(variant.units[OLD]) ^ &called_names(variant.units[NEW]),
            recounted_callees: surplus.into_iter().filter_map(|(name, count)| (count != 0).then_some(name)).collect(),
            one_sided_words: &old_words ^ &new_words,
            shortcuts: Shortcuts::default(),
            skippable: RefCell::default(),
            opaque: FxHashMap::default(),
            decisions: RefCell::default(),
            shared_variables: RefCell::default(),
        }
    }

    fn inlining(&self, callee: ProgramUnit<'_>) -> Inlining {
        let Some(changes) = self.variant.changes(self.side, callee) else { return Inlining::Dependent };
        let statements = || callee.statements().iter().filter(|&&id| callee.file.is_executable(id));
        let is_plain = |&id: &StatementId| {
            !matches!(
                callee.file.tree.statements[id].kind.executed_statement(),
                StatementKind::Call { .. } | StatementKind::InputOutput(_)
            )
        };
        // A procedure that takes only strings is a timer or a logger, and not code that was moved.
        let is_text = |dummy: &Entity<'_>| {
            dummy.symbol().is_optional || dummy.symbol().type_.is_some_and(|type_| type_.is_character())
        };
        let is_message = !callee.dummies().is_empty() && callee.dummies().iter().flatten().all(is_text);
        if changes.has_new_arguments || callee.host_procedure().is_some() {
            Inlining::Dependent
        } else if !changes.is_empty() {
            let path = &callee.file.tree.source.texts.root().path;
            let is_named = self.variant.pair.surroundings.named_paths[self.side].contains(path);
            if is_named { Inlining::Changed } else { Inlining::Dependent }
        } else if self.opaque.contains_key(&callee.path()) {
            Inlining::Never
        } else if self.one_sided_callees.contains(callee.name()) && !is_message
            || statements().count() <= MAX_SHORT_STATEMENTS
                && (statements().all(is_plain) || self.recounted_callees.contains(callee.name()) && !is_message)
        {
            Inlining::Optional
        } else {
            Inlining::Never
        }
    }

    /// Returns whether the other version has the same statements, with the same callees.
    fn are_unchanged(&self, unit: ProgramUnit<'_>, statements: &RangeInclusive<StatementId>) -> Option<bool> {
        let (side, changes) = (self.side, self.variant.changes(self.side, unit)?);
        let first = changes.twin(side, *statements.start())?;
        let others = if statements.start() == statements.end() {
            first..=first
        } else {
            self.variant.counterpart(side, unit)?.file.extent(first)
        };
        let ids = unit.statements().iter().filter(|&id| statements.contains(id));
        let mut callees = ids
            .flat_map(|&id| callees_at(unit.file, id))
            .filter_map(|name| self.variant.pair.programs[side].procedure(unit.file, unit.scope(), name));
        Some(
            changes.within(side, statements.clone()).chain(changes.within(1 - side, others)).next().is_none()
                && callees.all(|callee| matches!(self.inlining(callee), Inlining::Optional | Inlining::Never)),
        )
    }

    fn has_counterpart(&self, variable: Entity<'_>) -> Option<bool> {
        let other = self.variant.counterpart(self.side, variable.owner()?)?.declared(variable.name())?;
        let rank = |entity: Entity<'_>| entity.symbol().shape.as_ref().map(|shape| shape.rank);
        let initial_values = |entity: Entity<'_>| {
            let values = entity.declaration().values.iter();
            let (tree, symbol) = (&entity.file.tree, entity.symbol());
            let statements =
                entity.file.declaring_statements(symbol.scope, symbol.name).iter().map(|&id| &tree.statements[id].kind);
            let data = statements
                .filter(|kind| matches!(kind, StatementKind::Data(_)))
                .map(|kind| statement_text(kind, &tree.names, Style::Fortran));
            Vec::from_iter(values.map(|value| expression_text(value, &tree.names, Style::Fortran)).chain(data))
        };
        let (symbol, is_local) = (other.symbol(), !variable.symbol().use_associated);
        let is_variable = matches!(symbol.kind, SymbolKind::Variable | SymbolKind::ProcedurePointer);
        // Invented values would hide a changed default of a module variable.
        let is_alike = if is_local {
            symbol.is_saved || other.declaration().has_data
        } else {
            initial_values(variable) == initial_values(other)
        };
        Some(is_variable && is_alike && rank(variable) == rank(other))
    }
}

impl Environment for OtherVersion<'_> {
    fn inlines(&self, callee: ProgramUnit<'_>) -> bool {
        *self.decisions.borrow_mut().entry(callee.key()).or_insert_with(|| self.inlining(callee)) != Inlining::Never
    }

    fn shares_variable(&self, variable: Entity<'_>) -> bool {
        *self
            .shared_variables
            .borrow_mut()
            .entry(variable.qualified_name())
            .or_insert_with(|| self.has_counterpart(variable) == Some(true))
    }

    fn shares_component(&self, component: &Component<'_>) -> bool {
        let rank = |component: &Component<'_>| component.declaration.shape.map(|shape| shape.dimensions.len());
        let look_up = || {
            let (program, unit) = (
                &self.variant.pair.programs[1 - self.side],
                self.variant.counterpart(self.side, component.owner.owner()),
            );
            let types = unit
                .and_then(|unit| program.derived_type(unit.file, unit.scope(), component.owner.name()))
                .map(|type_| program.ancestry(type_));
            // A type that moved to another module most likely kept its components.
            types.is_none_or(|types| {
                types
                    .iter()
                    .flat_map(|type_| type_.own_components())
                    .any(|other| other.name == component.name && rank(&other) == rank(component))
            })
        };
        *self
            .shared_variables
            .borrow_mut()
            .entry(format!("{}%{}", component.owner.name(), component.name))
            .or_insert_with(look_up)
    }

    fn is_one_sided(&self, name: &str) -> bool {
        self.one_sided_words.contains(name)
    }

    fn other_program(&self) -> &Program<'_> {
        &self.variant.pair.programs[1 - self.side]
    }

    fn old_dummy(&self, position: usize) -> Option<Entity<'_>> {
        self.variant.pair.programs[OLD]
            .signature(self.variant.units[OLD])
            .dummies()
            .get(position)
            .copied()
            .flatten()
            .filter(|_| self.side == NEW)
    }

    fn layout(&self, array: &str) -> Option<Layout> {
        self.variant.pair.surroundings.layout(self.side, array)
    }

    fn may_skip(&self, unit: ProgramUnit<'_>, statements: RangeInclusive<StatementId>) -> bool {
        // It is better not to execute such a callee at all, because its results are then ordinary inputs.
        self.decisions.borrow().get(&unit.key()) != Some(&Inlining::Optional)
            && *self
                .skippable
                .borrow_mut()
                .entry((unit.file.site(*statements.start()), *statements.end()))
                .or_insert_with(|| self.are_unchanged(unit, &statements) == Some(true))
    }

    fn skips(&self, statement: Site) -> bool {
        self.shortcuts.skipped.contains(&statement)
    }

    fn max_iterations(&self, header: Site) -> Option<u32> {
        self.shortcuts.max_iterations(header)
    }

    fn may_shrink(&self, constant: Entity<'_>, value: i64) -> bool {
        let other = || self.variant.counterpart(self.side, constant.owner()?)?.declared(constant.name());
        self.shortcuts.may_shrink(value)
            && matches!(constant.symbol().kind, SymbolKind::Parameter(_))
            && other()
                .is_none_or(|other| matches!(other.symbol().kind, SymbolKind::Parameter(Some(own)) if own == value))
    }
}
