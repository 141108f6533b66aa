//! Answers the interpreter's questions about the other version, and decides which callees are inlined.

use std::cell::{OnceCell, RefCell};
use std::ops::RangeInclusive;

use camfort_interpreter::parallel::Presence;
use camfort_interpreter::program::{Component, Entity, EntityKey, File, Program, ProgramUnit, Site, UnitKey};
use camfort_interpreter::{Environment, KnownChanges, Layout};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_semantics::names::SymbolKind;
use camfort_source::contains_word;
use camfort_source::limits::Threshold;
use camfort_syntax::print::{Style, expression_text, statement_text};
use camfort_syntax::{StatementId, StatementKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::copies::CopiedIntegers;
use super::parallel_callees::{has_directives, parallel_callees};
use super::shortcuts::Shortcuts;
use crate::changes::layouts::run_layout;
use crate::changes::moves::Moves;
use crate::changes::scratch::{is_changed_only_by, is_scratch};
use crate::changes::structure::{called_names, callees_at, statement_words, with_internal_procedures};
use crate::changes::variant::Variant;

/// The maximum number of executable statements in an unchanged callee that is inlined.
const MAX_SHORT_STATEMENTS: Threshold = 40;

/// The reasons to inline a callee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Inlining {
    /// The callee is internal, new or deleted, has new arguments, or changed outside the named paths, so only its
    /// callers can test it.
    Dependent,
    /// The callee changed, and has a verdict of its own.
    Changed,
    /// The callee is unchanged, but is short, is called by only one version, or must show the effect of an edited call
    /// or directive.
    Optional,
    Never,
}

/// The environment of one version of a procedure.
pub(crate) struct OtherVersion<'p> {
    variant: Variant<'p>,
    side: Side,
    /// The names that only one version calls, and the subroutines that one calls more often than the other.
    one_sided_callees: FxHashSet<String>,
    recounted_callees: FxHashSet<String>,
    /// The names that a changed statement calls. Only the callee's results can show whether the edit matters.
    /// Names pair the versions here: the old run must execute its callee too, wherever that was defined.
    edited_calls: FxHashSet<&'p str>,
    /// The old paths of the procedures that run under changed directives.
    parallel_callees: FxHashSet<UnitPath>,
    /// The answers of [`Environment::has_directives`].
    directed_callees: RefCell<FxHashMap<UnitKey, bool>>,
    /// The answers of [`Environment::presence`].
    presences: RefCell<FxHashMap<(EntityKey, String, bool), Presence>>,
    pub(crate) changes: KnownChanges<'p>,
    copied_integers: CopiedIntegers<'p>,
    pub(crate) shortcuts: Shortcuts,
    /// The unchanged callees that the interpreter could not execute, by their paths, each with a clause that says why.
    pub(crate) opaque: FxHashMap<UnitPath, String>,
    /// The decision for each callee that a run has reached.
    pub(crate) decisions: RefCell<FxHashMap<UnitKey, Inlining>>,
    words_near_edits: OnceCell<FxHashSet<String>>,
    shared_variables: RefCell<FxHashMap<EntityId, bool>>,
    /// The answers of [`Environment::is_result`].
    results: RefCell<FxHashMap<EntityId, bool>>,
    /// Whether the last values of scratch variables are left out of the outputs.
    pub(super) has_scratch: bool,
    /// The answers of [`Environment::may_skip`], by the first and the last statement.
    skippable: RefCell<FxHashMap<(Site, StatementId), bool>>,
}

impl<'p> OtherVersion<'p> {
    pub(crate) fn new(variant: Variant<'p>, side: Side, may_reorder_accesses: bool) -> Self {
        let [old_words, new_words] = variant.changed_words();
        let mut surplus: FxHashMap<String, i64> = FxHashMap::default();
        for (side, sign) in [(Old, -1), (New, 1)] {
            let file = variant.units[side].file;
            let is_call = |&id: &StatementId| {
                matches!(file.tree.statements[id].kind.executed_statement(), StatementKind::Call { .. })
            };
            let names = variant.changed_ids(side).filter(is_call).flat_map(|id| callees_at(file, id));
            // A renamed callee is counted under both names, so that its old and new calls cancel.
            let names = names.flat_map(|name| variant.with_other_names(side, FxHashSet::from_iter([name.to_owned()])));
            names.for_each(|name| *surplus.entry(name).or_default() += sign);
        }

        let [old_callees, new_callees] = [Old, New].map(|side| {
            variant.with_other_names(side, called_names(variant.units[side]).into_iter().map(str::to_owned).collect())
        });

        let signature = variant.signature();
        let file = variant.units[New].file;
        // After an edit of `call s%correct(dt)`, the procedure of one dynamic type says nothing about the others.
        let static_callees =
            |id| callees_at(file, id).into_iter().filter(move |name| !file.may_call_overrider(id, name));
        let edited_calls = variant.changed_ids(New).flat_map(static_callees).collect();
        let roles = signature.roles(side);
        let Moves { moves, storages } =
            Moves::new(&variant.pair.surroundings.correspondence, &signature, side, variant.units[side]);
        let changes = KnownChanges {
            one_sided_words: &old_words ^ &new_words,
            may_reorder_accesses,
            appended_length: appended_length(variant.units[Old]).max(appended_length(variant.units[New])),
            rounded_literals: variant.one_sided_literals(),
            roles,
            moves,
            storages,
        };
        OtherVersion {
            variant,
            side,
            edited_calls,
            parallel_callees: parallel_callees(&variant),
            directed_callees: RefCell::default(),
            presences: RefCell::default(),
            one_sided_callees: &old_callees ^ &new_callees,
            recounted_callees: surplus.into_iter().filter_map(|(name, count)| (count != 0).then_some(name)).collect(),
            changes,
            copied_integers: CopiedIntegers::new(&variant),
            shortcuts: Shortcuts::default(),
            skippable: RefCell::default(),
            opaque: FxHashMap::default(),
            decisions: RefCell::default(),
            words_near_edits: OnceCell::new(),
            shared_variables: RefCell::default(),
            results: RefCell::default(),
            has_scratch: true,
        }
    }

    fn inlining(&self, callee: ProgramUnit<'_>) -> Inlining {
        let Some(changes) = self.variant.changes(self.side, callee) else { return Inlining::Dependent };
        // These callees have no separate runs that could test them.
        if callee.host_procedure().is_some() || self.variant.is_tested_by_callers(self.side, callee) {
            return Inlining::Dependent;
        }
        if !changes.is_empty() {
            let is_named = self.variant.pair.surroundings.file_names.of(self.side, callee.file).is_some();
            return if is_named { Inlining::Changed } else { Inlining::Dependent };
        }
        if self.opaque.contains_key(&callee.path()) {
            return Inlining::Never;
        }

        // The other version may have a loop in place of `call scale(a, n)`, and only executing the call compares them.
        let may_replace_code = !takes_only_strings(callee);
        let old_path = self.variant.pair.surroundings.old_path(self.side, callee.path());
        if may_replace_code
            && (self.one_sided_callees.contains(callee.name()) || self.parallel_callees.contains(&old_path))
        {
            return Inlining::Optional;
        }
        if self.copied_integers.may_change_in(&self.variant.pair.programs[self.side], callee, &old_path) {
            return Inlining::Optional;
        }
        // A callee with a state stays a call, so that its order with other calls is compared.
        let has_state = || self.variant.pair.programs[self.side].may_change_globals(callee);
        if may_replace_code && self.edited_calls.contains(callee.name()) && !changes.has_moves && !has_state() {
            return Inlining::Optional;
        }

        let statements = || callee.statements().iter().filter(|&&id| callee.file.is_executable(id));
        if statements().count() > MAX_SHORT_STATEMENTS {
            return Inlining::Never;
        }
        let mut kinds = statements().map(|&id| callee.file.tree.statements[id].kind.executed_statement());
        let only_computes =
            !kinds.any(|kind| matches!(kind, StatementKind::Call { .. } | StatementKind::InputOutput(_)));
        if only_computes || may_replace_code && self.recounted_callees.contains(callee.name()) {
            Inlining::Optional
        } else {
            Inlining::Never
        }
    }

    /// Returns whether the other version has the same statements, with the same callees.
    fn are_unchanged(&self, unit: ProgramUnit<'_>, statements: &RangeInclusive<StatementId>) -> Option<bool> {
        let side = self.side;
        let changes = self.variant.changes(self.side, unit)?;
        let first = changes.matching_statement(side, *statements.start())?;
        let others = if statements.start() == statements.end() {
            first..=first
        } else {
            self.variant.counterpart(side, unit)?.file.extent(first)
        };
        let ids = unit.statements().iter().filter(|&id| statements.contains(id));
        let mut callees = ids
            .flat_map(|&id| callees_at(unit.file, id))
            .filter_map(|name| self.variant.pair.programs[side].procedure(unit.file, unit.scope(), name));
        let mut changed = changes.within(side, statements.clone()).chain(changes.within(side.other(), others));
        let is_unchanged = |callee| matches!(self.inlining(callee), Inlining::Optional | Inlining::Never);
        Some(changed.next().is_none() && callees.all(is_unchanged))
    }

    /// Returns whether the other version has a variable that can get the same input, and be compared as an output.
    fn has_counterpart(&self, variable: Entity<'_>) -> Option<bool> {
        let name = variable.identity();
        if self.changes.moves.get(&name.clone().into()).is_some_and(|found| found.identity.is_some()) {
            return Some(true);
        } else if variable.symbol().in_common {
            return Some(!self.variant.pair.surroundings.correspondence.is_unshared_member(self.side, &name));
        }
        let other = self.variant.counterpart(self.side, variable.owner()?)?.declared(variable.name())?;
        let symbol = other.symbol();
        let is_local = !variable.symbol().use_associated;
        let is_variable = matches!(symbol.kind, SymbolKind::Variable | SymbolKind::ProcedurePointer);
        let has_layout = self.layout(variable.file, &name).is_some();
        // Invented values would hide a table whose order does not follow its new layout.
        let is_alike = if is_local {
            symbol.is_saved || other.declaration().has_data
        } else {
            let is_reordered =
                symbol.type_.is_some_and(|type_| self.variant.pair.surroundings.has_reordered_type(other.file, type_));
            let has_other_table = has_layout && initial_values(variable) != initial_values(other);
            !(has_other_table || is_reordered && other.declaration().is_initialised())
        };
        Some(is_variable && is_alike && (variable.rank() == other.rank() || has_layout))
    }
}

/// Returns the total length of the assignments with a concatenation in a procedure. That is enough for the literals
/// that they append, as in `path = trim(path)//'/salt.dat'`.
fn appended_length(procedure: ProgramUnit<'_>) -> u32 {
    let file = procedure.file;
    let mut length = 0;
    for &id in with_internal_procedures(procedure).flat_map(ProgramUnit::statements) {
        let text = file.source_text(id);
        if let StatementKind::Assignment { .. } = file.tree.statements[id].kind.executed_statement()
            && contains_word(text, b"//")
        {
            length += text.len() as u32;
        }
    }
    length
}

/// Returns whether a procedure has arguments, and all but the optional ones are strings, as in `call start('solver')`.
/// It is then a timer or a logger, and not code that was moved.
fn takes_only_strings(procedure: ProgramUnit<'_>) -> bool {
    let dummies = procedure.dummies();
    let mut required = dummies.iter().flatten().filter(|dummy| !dummy.symbol().is_optional);
    !dummies.is_empty() && required.all(|dummy| dummy.symbol().type_.is_some_and(|type_| type_.is_character()))
}

/// Returns the texts of a variable's initialiser and of its DATA statements.
fn initial_values(variable: Entity<'_>) -> Vec<String> {
    let tree = &variable.file.tree;
    let values = variable.declaration().values.iter();
    let mut texts = Vec::from_iter(values.map(|value| expression_text(value, &tree.names, Style::Fortran)));
    for &id in variable.declaring_statements() {
        if let kind @ StatementKind::Data(_) = &tree.statements[id].kind {
            texts.push(statement_text(kind, &tree.names, Style::Fortran));
        }
    }
    texts
}

impl Environment for OtherVersion<'_> {
    fn inlines(&self, callee: ProgramUnit<'_>) -> bool {
        *self.decisions.borrow_mut().entry(callee.key()).or_insert_with(|| self.inlining(callee)) != Inlining::Never
    }

    fn shares_variable(&self, variable: Entity<'_>) -> bool {
        let mut known = self.shared_variables.borrow_mut();
        *known.entry(variable.identity()).or_insert_with(|| self.has_counterpart(variable) == Some(true))
    }

    fn is_removed(&self, variable: &EntityId) -> bool {
        self.side == Old && self.variant.pair.is_removed(variable)
    }

    fn is_result(&self, variable: Entity<'_>) -> bool {
        let is_scratch_here = || {
            let owner = variable.owner()?;
            let other = self.variant.counterpart(self.side, owner)?.declared(variable.name())?;
            let own = owner.declared(variable.name())?;
            Some(
                self.has_scratch
                    && is_scratch(&self.variant, if self.side == Old { [own, other] } else { [other, own] }),
            )
        };
        *self.results.borrow_mut().entry(variable.identity()).or_insert_with(|| is_scratch_here() != Some(true))
    }

    fn is_safe_from_calls(&self, variable: Entity<'_>) -> bool {
        let declared = variable.owner().and_then(|owner| owner.declared(variable.name()));
        let (program, procedure) = (&self.variant.pair.programs[self.side], self.variant.units[self.side]);
        declared.is_some_and(|variable| is_changed_only_by(program, procedure, variable))
    }

    fn shares_component(&self, component: &Component<'_>) -> bool {
        let rank = |component: &Component<'_>| component.declaration.shape.map(|shape| shape.dimensions.len());
        let name = component.identity();
        let has_layout = self.layout(component.owner.file, &name).is_some();
        let look_up = || {
            let program = &self.variant.pair.programs[self.side.other()];
            let unit = self.variant.counterpart(self.side, component.owner.owner());
            let type_ = unit.and_then(|unit| program.derived_type(unit.file, unit.scope(), component.owner.name()));
            // A type that moved to another module most likely kept its components.
            let Some(type_) = type_ else { return true };
            let mut others =
                program.ancestry(type_).into_iter().filter_map(|type_| type_.own_component(component.name));
            others.any(|other| rank(&other) == rank(component) || has_layout)
        };
        *self.shared_variables.borrow_mut().entry(name).or_insert_with(look_up)
    }

    fn is_near_edit(&self, name: &str) -> bool {
        let words = self.words_near_edits.get_or_init(|| {
            let words = [Old, New].map(|side| {
                let file = self.variant.units[side].file;
                statement_words(file, self.variant.changed_ids(side).flat_map(|id| file.extent_statements(id)))
            });
            &words[Old] | &words[New]
        });
        words.contains(name)
    }

    fn has_directives(&self, procedure: ProgramUnit<'_>) -> bool {
        let (program, key) = (&self.variant.pair.programs[self.side], procedure.key());
        let search = || self.variant.standard.is_some_and(|standard| has_directives(program, key, standard));
        *self.directed_callees.borrow_mut().entry(key).or_insert_with(search)
    }

    fn presence(&self, variable: Entity<'_>, components: &[&str], is_midway: bool) -> Presence {
        let key = (variable.key(), components.join("%"), is_midway);
        let find = || {
            let residence = &self.variant.pair.residences(self.variant.standard?)[self.side];
            residence.presence(
                self.variant.units[self.side],
                self.variant.pair.programs[self.side].home(variable),
                components,
                is_midway,
            )
        };
        *self.presences.borrow_mut().entry(key).or_insert_with(|| find().unwrap_or(Presence::Unknown))
    }

    fn other_program(&self) -> &Program<'_> {
        &self.variant.pair.programs[self.side.other()]
    }

    fn shared_name(&self, procedure: ProgramUnit<'_>) -> String {
        let has_moved = self.side == Old && self.variant.pair.surroundings.moved_procedures.contains(procedure.name());
        let new = if has_moved { self.variant.counterpart(Old, procedure) } else { None };
        new.map_or(procedure.name(), ProgramUnit::name).to_owned()
    }

    fn old_site(&self, statement: Site) -> Site {
        let old = if self.side == New { self.variant.matching_statement(New, statement) } else { None };
        old.map_or(statement, |(unit, id)| unit.file.site(id))
    }

    fn layout(&self, file: &File, array: &EntityId) -> Option<Layout> {
        Some(run_layout(self.variant.pair.surroundings.layouts.get(self.side, array, || Some(file))?, self.side))
    }

    fn may_skip(&self, unit: ProgramUnit<'_>, statements: RangeInclusive<StatementId>) -> bool {
        // It is better not to execute such a callee at all, because its results are then ordinary inputs.
        if self.decisions.borrow().get(&unit.key()) == Some(&Inlining::Optional) {
            return false;
        }
        let key = (unit.file.site(*statements.start()), *statements.end());
        *self.skippable.borrow_mut().entry(key).or_insert_with(|| self.are_unchanged(unit, &statements) == Some(true))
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
            && other().is_none_or(
                |other| matches!(other.symbol().kind, SymbolKind::Parameter(Some(other_value)) if other_value == value),
            )
    }
}
