//! Finds the calls in which a changed procedure gets the same storage under two names, and changes it.
//!
//! The standard forbids such calls (15.5.2.13), and the runs rely on that. But programs make them,
//! as in `call scale(n, row, row(1))`, and their results then depend on the order of reads and writes in the callee.
//!
//! Only an overlap that the text of a call shows is found, also through callers that pass their own dummy arguments on.
//! Subscripts with other texts are taken to differ. Two variables overlap if the caller links them by a pointer
//! assignment, ASSOCIATE or EQUIVALENCE.

use std::cell::LazyCell;

use camfort_diagnostics::Location;
use camfort_interpreter::program::{Entity, File, Program, ProgramUnit};
use camfort_project::program::calls::call_site;
use camfort_project::workspace::Side::{self, New};
use camfort_semantics::names::SymbolKind;
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Argument, ArgumentValue, Name, Reference, Section, StatementId, StatementKind};
use rustc_hash::FxHashSet;

use crate::cause::Cause;
use crate::changes::files::file_name;
use crate::changes::structure::{control_statements, is_loop, running_units, statement_words};
use crate::changes::variant::Variant;
use crate::obstacle::Obstacle;
use crate::wording::location;

/// A variable that a call passes by reference.
#[derive(Clone, Copy)]
struct Passed<'p> {
    dummy: Entity<'p>,
    actual: &'p Reference,
    /// The entity of the first name in `actual`.
    variable: Entity<'p>,
}

/// The uses of names in the new version of a procedure.
struct Callee<'p> {
    program: &'p Program<'p>,
    unit: ProgramUnit<'p>,
    words: FxHashSet<String>,
    /// The module and COMMON variables that it mentions.
    globals: Vec<Entity<'p>>,
}

/// Returns the obstacle for a call of a changed procedure that passes overlapping variables, if the change may affect
/// the order in which they are used.
pub(super) fn overlapping_arguments(variant: &Variant<'_>) -> Option<Obstacle> {
    let unit = variant.units[New];
    if unit.dummies().is_empty() {
        return None;
    }
    let program = &variant.pair.programs[New];
    let callee = Callee::new(program, unit);
    let words = variant.changed_words();
    // A loop that runs in another order may reverse a read and a write in its unchanged body.
    let has_changed_loop =
        Side::enumerate(variant.units).any(|(side, unit)| variant.changed_ids(side).any(|id| is_loop(unit.file, id)));
    let statements = LazyCell::new(|| controlled_words(unit));
    let is_affected = |names: &[&str; 2]| {
        has_changed_loop || {
            let results = with_results(unit.file, &statements, names);
            words.iter().any(|words| !words.is_disjoint(&results))
        }
    };

    let own_names =
        Vec::from_iter(program.signature(unit).dummies().iter().flatten().map(|&dummy| (dummy.name(), dummy)));
    let mut pending = vec![(unit, own_names)];
    let mut seen = FxHashSet::default();
    while let Some((procedure, dummies)) = pending.pop() {
        for (file, id) in variant.pair.calls_of(procedure.name()) {
            for arguments in callee.calls_in((file, id), procedure, &dummies) {
                if let Some(names) = callee.overlaps(file, id, &arguments).into_iter().find(is_affected) {
                    return Some(obstacle(&location(file, id), names));
                }
                let passed_on = arguments
                    .iter()
                    .filter(|passed| passed.variable.symbol().is_dummy && passed.actual.parts.len() == 1);
                let passed_on = Vec::from_iter(passed_on.map(|passed| (passed.variable.name(), passed.dummy)));
                if !passed_on.is_empty()
                    && let Some(caller) = file.tree.unit_of[id]
                    && seen.insert((file.id, id))
                {
                    pending.push((ProgramUnit { file, id: caller }, passed_on));
                }
            }
        }
    }
    None
}

/// Returns the statements of a procedure, each with its words and those of the headers around it.
fn controlled_words(procedure: ProgramUnit<'_>) -> Vec<(StatementId, FxHashSet<String>)> {
    let file = procedure.file;
    let with_words = |id| {
        let headers = file.tree.constructs_around(id).flat_map(|construct| &construct.headers);
        (id, statement_words(file, headers.copied().chain([id])))
    };
    running_units(procedure).into_iter().flat_map(control_statements).map(with_words).collect()
}

/// Returns some names, with those of the variables that may be computed from them. After `t = b; a = 0; u = b`, the
/// runs cannot tell `t` from `u`, but a call in which `a` is `b` can.
fn with_results(file: &File, statements: &[(StatementId, FxHashSet<String>)], names: &[&str]) -> FxHashSet<String> {
    let mut pending = Vec::from_iter(statements);
    let mut names = FxHashSet::from_iter(names.iter().map(|&name| name.to_owned()));
    while let Some(position) = pending.iter().position(|(_, words)| !words.is_disjoint(&names)) {
        let &(id, _) = pending.swap_remove(position);
        file.walk_entities(id, |entity, _, access| names.extend(access.may_define().then(|| entity.name().to_owned())));
    }
    names
}

fn obstacle(call: &Location, [first, second]: [&str; 2]) -> Obstacle {
    let reason = format!(
        "the call in line {} of {} makes '{first}' and '{second}' share storage, and the runs keep them apart",
        call.start.line,
        file_name(&call.path)
    );
    let help = "pass a copy in that call; or check that the edit keeps the order of their reads and writes, \
                and then accept it with --write-baseline";
    Obstacle::new(Cause::Hazard, reason).with_help(help)
}

/// Returns whether two variables are the same storage. Each unit may have another name for a member of a COMMON block.
fn is_same_storage<'p>(first: Entity<'p>, second: Entity<'p>) -> bool {
    let member = |Entity { file, id, .. }: Entity<'p>| {
        file.names.common_block(id).map(|(block, position)| (block.text(&file.tree.names), position))
    };
    member(first) == member(second) && (member(first).is_some() || first.identity() == second.identity())
}

impl<'p> Callee<'p> {
    fn new(program: &'p Program<'p>, unit: ProgramUnit<'p>) -> Self {
        let statements = Vec::from_iter(running_units(unit).into_iter().flat_map(control_statements));
        let mut globals = Vec::new();
        for &id in &statements {
            unit.file.walk_entities(id, |entity, _, _| globals.extend(entity.is_global().then_some(entity)));
        }
        Callee { program, unit, words: statement_words(unit.file, statements), globals }
    }

    /// Returns the variables that each call of a `procedure` in a statement passes on to the callee. `routes` has the
    /// names of its dummy arguments, each with the dummy argument of the callee that it reaches.
    fn calls_in(
        &self,
        (file, id): (&'p File, StatementId),
        procedure: ProgramUnit<'p>,
        routes: &[(&str, Entity<'p>)],
    ) -> Vec<Vec<Passed<'p>>> {
        let name = procedure.name();
        let dummies = self.program.signature(procedure).dummies();

        let mut calls = Vec::new();
        file.walk_entities(id, |_, reference, _| {
            let Some(site) = call_site(file.context(id), reference) else { return };
            let is_named = site.specifics().iter().any(|specific| specific.name.text(&file.tree, &file.names) == name);
            let body = || self.program.procedure(file, file.names.scope_of(id), name);
            if !is_named || body().is_some_and(|body| body.key() != procedure.key()) {
                return;
            }

            // The arguments of the site are those of the reference, followed by the passed object.
            let positions = site.associate(dummies.iter().map(|dummy| dummy.map_or("*", Entity::name)));
            let passed = reference.subscripts().iter().zip(positions).filter_map(|(argument, position)| {
                let actual = argument.reference()?;
                let name = (*dummies.get(position?)?)?.name();
                let &(_, dummy) = routes.iter().find(|&&(start, _)| start == name)?;
                Some(Passed { dummy, actual, variable: file.entity_at(id, actual)? })
            });
            let is_shared = |passed: &Passed<'_>| {
                !passed.dummy.symbol().is_value
                    && matches!(passed.variable.symbol().kind, SymbolKind::Variable | SymbolKind::AssociateName { .. })
            };
            calls.push(passed.filter(is_shared).collect());
        });
        calls
    }

    /// Returns the pairs of names under which the procedure uses the same storage in a call, and changes it under one.
    fn overlaps(&self, file: &File, id: StatementId, arguments: &[Passed<'p>]) -> Vec<[&'p str; 2]> {
        let is_changed = |entity| self.program.may_change(self.unit, entity);
        // `call step(state, state%dt)` is harmless unless the callee names `dt`.
        let names_rest = |designator: &Reference, shared_length: usize| {
            designator.parts.iter().skip(shared_length).all(|part| self.words.contains(file.text(part.name.name)))
        };

        let used = Vec::from_iter(arguments.iter().filter(|passed| self.words.contains(passed.dummy.name())));
        let mut pairs = Vec::new();
        for (index, &first) in used.iter().enumerate() {
            if let Some(&global) = self.globals.iter().find(|&&global| is_same_storage(global, first.variable))
                && names_rest(first.actual, 1)
                && (is_changed(first.dummy) || is_changed(global))
            {
                pairs.push([first.dummy.name(), global.name()]);
            }
            for &second in &used[index + 1..] {
                if first.dummy.id != second.dummy.id
                    && (may_overlap(file, id, [first, second]) || are_linked(file, id, [first, second]))
                    && names_rest(first.actual, second.actual.parts.len())
                    && names_rest(second.actual, first.actual.parts.len())
                    && (is_changed(first.dummy) || is_changed(second.dummy))
                {
                    pairs.push([first.dummy.name(), second.dummy.name()]);
                }
            }
        }
        pairs
    }
}

/// Returns whether the text of two actual arguments shows that they may have an element in common.
fn may_overlap(file: &File, id: StatementId, [first, second]: [&Passed<'_>; 2]) -> bool {
    let context = file.context(id);
    let is_section = |subscript: &Argument| matches!(subscript.value, ArgumentValue::Section(_));
    let is_colon = |subscript: &Argument| {
        matches!(subscript.value, ArgumentValue::Section(Section { lower: None, upper: None, .. }))
    };
    // If `a(1,k)` is passed to an array and `a(k,k)` to a scalar, the first stands for its column.
    let has_one_array = first.dummy.rank().is_some() != second.dummy.rank().is_some();

    first.actual.parts.iter().zip(&second.actual.parts).all(|(one, other)| {
        let subscripts = one.lists.first().zip(other.lists.first());
        let mut pairs = subscripts.into_iter().flat_map(|(one, other)| one.items.iter().zip(&other.items)).enumerate();
        one.name.name == other.name.name
            && pairs.all(|(dimension, (one, other))| {
                context.resolve_argument(one) == context.resolve_argument(other)
                    || is_section(one) != is_section(other)
                    || is_colon(one)
                    || is_colon(other)
                    || dimension == 0 && has_one_array
            })
    })
}

/// Returns whether the unit of a call gives two arguments the same storage, and one of them is a whole variable.
/// A pointer to a part of a variable does not count, because pointers often divide one work array among them.
fn are_linked(file: &File, call: StatementId, arguments: [&Passed<'_>; 2]) -> bool {
    let name_of = |reference: &Reference| reference.as_name().map(|name| name.name);
    let base = |reference: &Reference| reference.parts[0].name.name;
    let mut links: Vec<(Name, Option<Name>)> = Vec::new();
    for &id in file.unit_of(call).map_or(&[][..], ProgramUnit::statements) {
        let kind = file.tree.statements[id].kind.executed_statement();
        if let StatementKind::PointerAssignment { target, value } = kind {
            links.extend(name_of(target).map(|pointer| (pointer, as_reference(value).and_then(name_of))));
        } else if let StatementKind::Associate(associations) = kind {
            links.extend(
                associations.iter().map(|link| (link.name.name, as_reference(&link.selector).and_then(name_of))),
            );
        } else if let StatementKind::Equivalence(sets) = kind {
            links.extend(sets.iter().flat_map(|set| set.iter().map(|one| (base(one), Some(base(&set[0]))))));
        }
    }

    // A pointer with several targets may never have the same one as the other, as with exchanged time levels.
    let storage = |passed: &Passed<'_>| {
        let name = base(passed.actual);
        let mut targets = links.iter().filter(|(alias, _)| *alias == name).map(|&(_, target)| target);
        let first = targets.next().unwrap_or(Some(name));
        first.filter(|_| targets.all(|other| other == first))
    };
    let [first, second] = arguments.map(storage);
    first.is_some() && first == second && arguments.iter().any(|passed| passed.actual.as_name().is_some())
}
