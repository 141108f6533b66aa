//! Follows the variable into the procedures that get it or know it, and back.

use std::collections::BTreeMap;
use std::rc::Rc;

use camfort_interpreter::program::{ProgramUnit, UnitKey};
use camfort_source::{contains_word, words};
use camfort_syntax::Intent;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Context, Frame, Outcomes, States, Walk};
use crate::fault::{Doubt, Need, Place};
use crate::outline::{Binding, Call, UseKind};
use crate::path::{Extent, Path, dynamic_count};
use crate::state::{Condition, Life, Outcome, Queue, State};
use crate::steps::{Body, Event, MAX_NAMES};

/// The start of a procedure, with the names and the state that the variable has there.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Entry {
    pub(crate) unit: UnitKey,
    pub(crate) paths: Vec<Path>,
    pub(crate) state: State,
    pub(crate) context: Context,
}

/// What a procedure needs and leaves, for one [`Entry`].
pub(crate) struct Summary {
    entry: State,
    pub(crate) outcomes: Outcomes,
    pub(crate) exits: States,
    pub(crate) has_directives: bool,
}

impl Walk<'_> {
    /// Returns the summary for an entry, or `None` if this is a recursive call.
    pub(crate) fn summary(&mut self, entry: &Entry) -> Option<Rc<Summary>> {
        if let Some(known) = self.summaries.get(entry) {
            self.recursive.extend(known.is_none().then(|| entry.clone()));
            return known.clone();
        }
        self.summaries.insert(entry.clone(), None);
        let residence = self.residence;
        let unit = residence.program.unit(entry.unit)?;
        let body = self.body(unit, &entry.paths);

        let mut state = State { names: (1 << entry.paths.len().min(MAX_NAMES)) - 1, ..entry.state };
        for path in &entry.paths {
            let Some(dummy) = path
                .root(&residence.program)
                .filter(|root| root.owner().is_some_and(|owner| owner.key() == entry.unit))
            else {
                continue;
            };
            match dummy.symbol().intent {
                Some(Intent::Out) if dummy.symbol().is_allocatable => state.renew(Life::Unallocated, self.is_declared),
                // A pointer component keeps its target.
                Some(Intent::Out) if dynamic_count(&path.components) == 0 && !dummy.symbol().is_pointer => {
                    state.undefine(!dummy.is_sequence())
                }
                _ => {}
            }
        }

        let is_input = |path: &Path| {
            let root = path.root(&residence.program);
            path.components.is_empty() && root.is_some_and(|root| root.symbol().is_input() && !root.symbol().is_pointer)
        };
        let mut frame = Frame {
            unit,
            body: &body,
            entry: state,
            context: Context { is_input: entry.context.is_input || entry.paths.iter().any(is_input), ..entry.context },
            jumps: FxHashMap::default(),
            outcomes: Outcomes::new(),
            has_directives: false,
        };
        let leave = |exit: State| {
            let outlives = |condition: &(Condition, bool)| !condition.0.is_local || Some(*condition) == state.condition;
            State { names: 0, condition: exit.condition.filter(outlives), ..exit }
        };
        let exits = self.follow_body(&mut frame).into_iter().map(leave).collect();
        if frame.has_directives && self.recursive.contains(entry) {
            self.lose(Doubt::Recursion, None);
        }
        let summary = Rc::new(Summary {
            entry: entry.state,
            outcomes: frame.outcomes,
            exits,
            has_directives: frame.has_directives,
        });
        self.summaries.insert(entry.clone(), Some(Rc::clone(&summary)));
        Some(summary)
    }

    fn body(&mut self, unit: ProgramUnit<'_>, paths: &[Path]) -> Rc<Body> {
        let key = (unit.key(), paths.to_vec());
        if let Some(body) = self.bodies.get(&key) {
            return Rc::clone(body);
        }
        let no_users = FxHashSet::default();
        let body = Rc::new(Body::new(self.residence, unit, paths, self.global.map_or(&no_users, |(_, users)| users)));
        if body.is_incomplete {
            self.lose(Doubt::Limit, None);
        }
        self.needs_presence |= body.needs_presence;
        let residence = self.residence;
        for inner in
            unit.file.units().filter(|inner| inner.host_procedure().is_some_and(|host| host.key() == unit.key()))
        {
            if body.names.iter().any(|name| residence.outline(inner).mentions(&name.path))
                && residence.callers(inner).is_passed_on
            {
                self.lose(Doubt::UnknownCallers, None);
            }
        }
        for path in paths {
            let Some(root) = path.root(&self.residence.program) else { continue };
            let name = path.component_names().last().unwrap_or(root.name());
            self.note_hidden_text(unit.inactive_texts(), name);
        }
        self.bodies.insert(key, Rc::clone(&body));
        body
    }

    /// Takes account of code that another build compiles, and that has the variable's name.
    pub(crate) fn note_hidden_text<'t>(&mut self, texts: impl Iterator<Item = &'t [u8]>, name: &str) {
        let sentinel = self.residence.standard.sentinel();
        let has_word = |text, wanted: &str| words(text).any(|word| word.eq_ignore_ascii_case(wanted.as_bytes()));
        for text in texts.filter(|text| has_word(text, name)) {
            self.doubt = Some(Doubt::OtherBuild);
            if contains_word(text, &sentinel.as_bytes()[1..]) && (has_word(text, "enter") || has_word(text, "declare"))
            {
                self.may_be_entered = true;
            }
        }
    }

    /// Returns whether only one call of a unit, and the procedures inside it, know a path.
    pub(super) fn is_local(&self, unit: ProgramUnit<'_>, path: &Path) -> bool {
        path.root(&self.residence.program)
            .is_some_and(|root| root.owner().is_some_and(|owner| owner.key() == unit.key()) && root.is_temporary())
    }

    pub(super) fn call(&mut self, frame: &mut Frame<'_>, index: usize, arguments: &[Event], states: States) -> States {
        let outline = self.residence.outline(frame.unit);
        let call = &outline.calls[index];
        let mut left = States::new();
        for binding in call.bindings(&self.residence.program) {
            for &state in &states {
                let arguments = Vec::from_iter(arguments.iter().filter(|argument| state.is_named_by(argument)));
                match binding {
                    Some(binding) => left.extend(self.enter(frame, call, binding, &arguments, state)),
                    None => _ = left.insert(self.call_unknown(frame, call, &arguments, state)),
                }
            }
        }
        left
    }

    /// Returns the state after a call of a procedure without a body, which reads or writes its arguments.
    fn call_unknown(&mut self, frame: &mut Frame<'_>, call: &Call, arguments: &[&Event], mut state: State) -> State {
        if call.name.starts_with("acc_wait") {
            let queue = Queue::Variable(0);
            state.wait(if call.name == "acc_wait" { std::slice::from_ref(&queue) } else { &[] }, None);
        }
        for argument in arguments {
            let UseKind::Argument(_, position) = argument.kind else { continue };
            // A procedure that the project lacks may have directives too, and may allocate what it gets.
            if !call.is_library {
                self.doubt = Some(Doubt::UnknownCallee);
                state.life = state.life.max(Life::Undefined);
            }
            let intent = if frame.context.is_input { Some(Intent::In) } else { call.arguments[position].intent };
            let doubt = Some(if call.is_library && intent.is_some() { Doubt::Section } else { Doubt::UnknownCallee });
            if intent != Some(Intent::Out) {
                self.access(frame, argument, false, doubt, &mut state);
            }
            if intent != Some(Intent::In) {
                self.access(frame, argument, true, doubt, &mut state);
            }
        }
        state
    }

    /// Returns the states after a call of a procedure with a body.
    fn enter(
        &mut self,
        frame: &mut Frame<'_>,
        call: &Call,
        binding: &Binding,
        arguments: &[&Event],
        mut state: State,
    ) -> States {
        let Some(callee) = self.residence.program.unit(binding.callee) else { return States::from([state]) };
        let mut paths = self.shared_paths(frame, callee, state);
        let is_shared = !paths.is_empty();
        let (mut passed, mut has_all) = (Vec::new(), is_shared);
        for &argument in arguments {
            let UseKind::Argument(_, position) = argument.kind else { continue };
            match binding.dummies.get(position).copied().flatten() {
                Some(dummy) if !dummy.is_copy => {
                    let components = &frame.body.names[argument.name].path.components;
                    paths.push(Path {
                        root: dummy.key,
                        components: components[components.len() - argument.depth..].to_vec(),
                    });
                    passed.push(argument);
                    has_all |= argument.extent == Extent::Whole && !dummy.is_part;
                }
                // The host packs the elements, and unpacks them afterwards.
                Some(_) | None => state = self.call_copying(frame, call, argument, state),
            }
        }
        if paths.is_empty() && state.pending.is_none() && state.condition.is_none() {
            return States::from([state]);
        }

        if binding.has_namesake && !paths.is_empty() {
            self.doubt = Some(Doubt::OtherBuild);
        }
        let is_section = !has_all && !passed.is_empty();
        let received = if is_section { state.of_section() } else { state };
        let entry = Entry {
            unit: binding.callee,
            paths,
            state: State { names: 0, ..received.across_call() },
            context: frame.context,
        };
        let Some(summary) = self.summary(&entry) else { return States::from([state]) };
        frame.has_directives |= summary.has_directives;

        // A procedure such as `write_field(u)` serves many arrays, so the call is the better place.
        let blamed = passed.first().filter(|_| !summary.has_directives && !is_shared).map(|argument| argument.place);
        match blamed {
            Some(place) => add_outcomes(&mut frame.outcomes, place, &summary.outcomes),
            None => _ = self.reported.insert(entry),
        }
        let leave = |&exit: &State| {
            let mut exit =
                if exit.holders == state.holders { State { mapped: state.mapped, ..exit } } else { exit.across_call() };
            exit.adapt_causes(&summary.entry, &state, blamed);
            State { names: state.names, ..if is_section { state.with_section(exit) } else { exit } }
        };
        summary.exits.iter().map(leave).collect()
    }

    /// Returns the names by which a callee knows the variable without an argument.
    fn shared_paths(&self, frame: &Frame<'_>, callee: ProgramUnit<'_>, state: State) -> Vec<Path> {
        let global = self.global.filter(|(_, users)| users.contains(&callee.path()));
        let mut paths = Vec::from_iter(global.map(|(path, _)| path.clone()));
        let Some(host) = callee.host_procedure() else { return paths };
        for (index, name) in frame.body.names.iter().enumerate() {
            let owner = name.path.root(&self.residence.program).and_then(|root| root.owner());
            if state.names & 1 << index != 0
                && owner.is_some_and(|owner| owner.key() == host.key())
                && !paths.contains(&name.path)
            {
                paths.push(name.path.clone());
            }
        }
        paths
    }

    fn call_copying(&mut self, frame: &mut Frame<'_>, call: &Call, argument: &Event, mut state: State) -> State {
        let UseKind::Argument(_, position) = argument.kind else { return state };
        self.access(frame, argument, false, None, &mut state);
        if call.arguments[position].intent != Some(Intent::In) && argument.extent != Extent::Whole {
            self.access(frame, argument, true, None, &mut state);
        }
        state
    }
}

/// Gives one place the worst outcome of each need of a callee.
fn add_outcomes(outcomes: &mut Outcomes, place: Place, of_callee: &Outcomes) {
    let mut by_need: BTreeMap<Need, Vec<_>> = BTreeMap::new();
    for (&(_, need), outcomes) in of_callee {
        by_need.entry(need).or_default().push(outcomes);
    }
    for (need, mut sets) in by_need {
        if sets.iter().any(|set| !set.contains(&Outcome::Met)) {
            sets.retain(|set| !set.contains(&Outcome::Met));
        }
        outcomes.entry((place, need)).or_default().extend(sets.into_iter().flatten());
    }
}
