//! Follows a name, an argument or a call from file to file. A file is parsed only when a search reaches it.

use std::collections::VecDeque;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_source::dependencies::{record_overview, untraced};
use camfort_syntax::intrinsics::library_procedure;
use rustc_hash::{FxHashMap, FxHashSet};

use super::order::{CallOrder, Event, TimedCall};
use super::position::ControlPosition;
use super::record::{Change, FileOverview, FileRecord, Procedure, Subject, ValueChange};
use super::variable::{Owner, Variable};
use super::{Definitions, Obstacle};
use crate::program::effects::{DummyEffect, receiving_dummies};
use crate::program::scan::{CalleeForm, CalleeName, PassedArgument, library_may_change};
use crate::workspace::Project;
use crate::workspace::mentions::{Mention, Text};

/// The maximum number of procedures whose order is examined for one variable.
const MAX_PROCEDURES: usize = 500;

/// A change, with the record of its file.
#[derive(Clone, Debug)]
pub(super) struct Found {
    pub file: Arc<FileRecord>,
    index: usize,
    /// The position that counts for the order, if the change is a call that makes it only under a condition.
    pub conditional_position: Option<ControlPosition>,
}

impl Deref for Found {
    type Target = Change;

    fn deref(&self) -> &Change {
        &self.file.changes[self.index]
    }
}

impl Found {
    /// Returns the procedure that has the change, unless the change may happen at any time.
    pub(super) fn node(&self) -> Option<Node> {
        Some(Node { file: Arc::clone(&self.file), index: self.procedure? })
    }

    /// Returns the obstacle that this change is, for a reason.
    pub(super) fn obstacle(&self, reason: String) -> Option<Arc<Obstacle>> {
        Some(Arc::new(Obstacle { reason, place: self.place.clone() }))
    }
}

/// A procedure, with the record of its file.
#[derive(Clone)]
pub(super) struct Node {
    pub file: Arc<FileRecord>,
    index: usize,
}

impl Deref for Node {
    type Target = Procedure;

    fn deref(&self) -> &Procedure {
        &self.file.procedures[self.index]
    }
}

impl Node {
    fn key(&self) -> (*const FileRecord, usize) {
        (Arc::as_ptr(&self.file), self.index)
    }

    /// Returns the calls that may invoke a procedure of the project.
    pub(super) fn project_calls(&self) -> impl Iterator<Item = &ControlPosition> {
        let callees = &self.file.callees[self.configuration];
        self.calls
            .iter()
            .filter(|(callee, _)| may_be_in_project(&callees[callee.index()]))
            .map(|(_, position)| position)
    }
}

fn may_be_in_project(callee: &CalleeName) -> bool {
    callee.form != CalleeForm::ArrayOrFunction && library_procedure(&callee.name).is_none()
}

/// A record of which only the overview may be read.
struct Overview(Arc<FileRecord>);

impl Deref for Overview {
    type Target = FileOverview;

    fn deref(&self) -> &FileOverview {
        &self.0.overview
    }
}

/// A lookup in an index.
#[derive(Clone, Copy)]
pub(super) struct Search<'s> {
    pub index: &'s Definitions,
    pub project: &'s Project,
    /// The module in which the lookup starts, and the file that tells it from others with the same name.
    pub home: Option<(&'s str, &'s Path)>,
}

/// A variable, with the file of the [home](Search::home) of its lookup.
pub(super) type VariableKey = (Variable, Option<PathBuf>);

impl<'s> Search<'s> {
    pub(super) fn new(index: &'s Definitions, project: &'s Project) -> Self {
        Search { index, project, home: None }
    }

    pub(super) fn key(self, variable: &Variable) -> VariableKey {
        (variable.clone(), self.home.map(|(_, file)| file.to_path_buf()))
    }

    /// Returns whether a change is in another module than the home, but one with the same name.
    fn is_in_twin(self, variable: &Variable, change: &Change) -> bool {
        let is_elsewhere = |(module, file): (&str, &Path)| variable.is_in_module(module) && change.place.file != file;
        change.is_protected && self.home.is_some_and(is_elsewhere)
    }

    pub(super) fn has_main_program(self) -> bool {
        self.project.words().sources("program", Mention::First).next().is_some()
    }

    fn record(self, path: &Path) -> Option<Arc<FileRecord>> {
        self.index.files.get_or_compute(path, |path| {
            tracing::debug!("looking for definitions in {}", path.display());
            FileRecord::read(self.project, path)
        })
    }

    /// Returns the overview of a file. The current computation does not come to depend on the rest of the file.
    fn overview(self, path: &Path) -> Option<Overview> {
        record_overview(path);
        untraced(|| self.record(path)).map(Overview)
    }

    /// Returns the source files that mention a word. Those that only include a file with declarations of the word are
    /// left out, unless `matters` accepts that file.
    fn paths(self, word: &str, mention: Mention, matters: &dyn Fn(&Path) -> bool) -> Vec<&'s Path> {
        let only_declares = |header: &Text| {
            let mut files = header.includers.iter().take(3).filter_map(|path| self.overview(path));
            files.find_map(|file| file.headers.iter().find(|(path, _)| *path == header.path).map(|entry| entry.1))
        };
        let mut paths = Vec::new();
        for text in self.project.words().texts(word, mention) {
            if text.includers.is_empty() {
                paths.push(&*text.path);
            } else if matters(&text.path) || only_declares(text) != Some(true) {
                paths.extend(text.includers.iter().map(|path| &**path));
            }
        }
        paths
    }

    /// Returns the changes of a variable in the files that mention it in one way. It follows new names and namelists.
    pub(super) fn changes(self, variable: &Variable, mention: Mention) -> impl Iterator<Item = Found> {
        let is_other_layout = |header: &Path| match &variable.owner {
            Owner::Common { layout, .. } => header.file_name().is_some_and(|file_name| file_name != &**layout),
            _ => false,
        };
        let mut paths = VecDeque::from(self.paths(&variable.word(), mention, &|_| false));
        if let Some(group) = variable.group()
            && mention != Mention::Assigned
        {
            paths.extend(self.paths(group, Mention::Any, &is_other_layout));
        }
        let (mut names, mut groups, mut seen) = (vec![variable.name.clone()], Vec::new(), FxHashSet::default());
        let in_next_file = move || {
            let path = paths.pop_front()?;
            let Some(overview) = self.overview(path) else { return Some(Vec::new()) };
            for (alias, name) in &overview.aliases {
                if variable.group().is_none() && names.contains(name) && !names.contains(alias) {
                    paths.extend(self.paths(alias, mention, &|_| false));
                    names.push(alias.clone());
                }
            }
            let mut words = Vec::from_iter(variable.group().into_iter().chain([variable.name()]).map(str::to_owned));
            words.extend(groups.iter().cloned());
            words.retain(|word| overview.changed_words.contains(word) && seen.insert((path, word.clone())));
            // Most files only read the variable. An edit of such a file must not invalidate the result.
            if words.is_empty() {
                return Some(Vec::new());
            }
            let file = self.record(path)?;
            let mut found = Vec::new();
            for index in words.iter().flat_map(|word| file.changes_of(word)) {
                let change = &file.changes[index];
                if !change.subject.may_include(variable, &groups) || self.is_in_twin(variable, change) {
                    continue;
                }
                if let ValueChange::Listed(group) = &change.value
                    && !groups.contains(group)
                {
                    paths.extend(self.paths(group, Mention::Any, &|_| false));
                    groups.push(group.clone());
                }
                found.push(Found { file: Arc::clone(&file), index, conditional_position: None });
            }
            Some(found)
        };
        std::iter::from_fn(in_next_file).flatten()
    }

    /// Returns whether a statement may give its subject another value while the program runs.
    pub(super) fn changes_value(self, change: &Found) -> bool {
        match (&change.value, &change.argument) {
            (ValueChange::Kept | ValueChange::Initial(_), _) => false,
            (_, None) => true,
            // The components that a callee of the project changes are seen there.
            (_, Some(argument)) if matches!(change.subject, Subject::Components(_)) => {
                self.callees(&change.file.callees[change.place.configuration][argument.callee.index()]).is_none()
            }
            (_, Some(argument)) => {
                self.may_change(&change.file, change.place.configuration, argument, &mut FxHashSet::default())
            }
        }
    }

    /// Returns whether a callee may change an actual argument. `visited` holds the dummy arguments on the way.
    ///
    /// [`crate::program::effects`] answers this after parsing every file. This search reads only the callees.
    fn may_change(
        self,
        file: &FileRecord,
        configuration: usize,
        argument: &PassedArgument,
        visited: &mut FxHashSet<(String, usize, String)>,
    ) -> bool {
        let callee = &file.callees[configuration][argument.callee.index()];
        let Some(procedures) = self.callees(callee) else {
            let may_be_call = callee.form != CalleeForm::ArrayOrFunction || library_procedure(&callee.name).is_some();
            return may_be_call && library_may_change(&callee.name, argument.position, argument.keyword.is_some());
        };

        for procedure in &procedures {
            if procedure.dummies.is_none() {
                return true;
            }
            for dummy in dummies_for(procedure, callee, argument) {
                if dummy.is_changed {
                    return true;
                }
                let is_new = visited.insert((procedure.path.clone(), procedure.configuration, dummy.name.clone()));
                let is_changed = |passed| self.may_change(&procedure.file, procedure.configuration, passed, visited);
                if is_new && dummy.passed_as.iter().any(is_changed) {
                    return true;
                }
            }
        }
        false
    }

    /// Returns the procedures that a call may invoke, or `None` if the project may lack one of them.
    pub(super) fn callees(self, callee: &CalleeName) -> Option<Vec<Node>> {
        if callee.resolved.is_empty() {
            let is_named = matches!(callee.form, CalleeForm::Direct | CalleeForm::ArrayOrFunction);
            return is_named.then(|| self.named(&callee.name)).filter(|nodes| !nodes.is_empty());
        }
        Some(callee.resolved.iter().map(|path| self.procedures(path)).collect::<Option<Vec<_>>>()?.concat())
    }

    /// Returns the versions of the procedure with a path, if the project has any.
    pub(super) fn procedures(self, path: &str) -> Option<Vec<Node>> {
        let mut nodes = self.named(path.rsplit("::").next()?);
        nodes.retain(|node| node.path == path);
        (!nodes.is_empty()).then_some(nodes)
    }

    fn named(self, name: &str) -> Vec<Node> {
        let mut paths = self.paths(name, Mention::Defined, &|_| false);
        paths.sort_unstable();
        paths.dedup();
        let nodes = |file: Arc<FileRecord>| {
            (0..file.procedures.len()).map(move |index| Node { file: Arc::clone(&file), index })
        };
        paths
            .into_iter()
            .filter_map(|path| self.record(path))
            .flat_map(nodes)
            .filter(|node| node.name() == name)
            .collect()
    }

    /// Returns some procedures, which come first, with all their callers, unless there are too many.
    pub(super) fn callers(self, procedures: impl Iterator<Item = Node>) -> Option<Callers> {
        let mut callers = Callers::default();
        procedures.for_each(|node| _ = callers.add(node));
        let mentioning =
            |name: &str| [name, &format!("%{name}")].map(|word| self.paths(word, Mention::Any, &|_| false)).concat();
        let mut next = 0;
        while let Some(callee) = callers.nodes.get(next).cloned() {
            if callers.nodes.len() > MAX_PROCEDURES {
                return None;
            }
            let (mut names, mut files) = (vec![callee.name().to_owned()], Vec::<Arc<FileRecord>>::new());
            let mut paths = if callee.is_main { Vec::new() } else { mentioning(&names[0]) };
            while let Some(path) = paths.pop() {
                let Some(file) = self.record(path) else { continue };
                // An alias may stand for another one.
                while let Some((alias, _)) =
                    file.overview.aliases.iter().find(|(alias, name)| names.contains(name) && !names.contains(alias))
                {
                    paths.extend(mentioning(alias));
                    names.push(alias.clone());
                }
                files.extend((!files.iter().any(|known| Arc::ptr_eq(known, &file))).then_some(file));
            }
            files.iter().for_each(|file| callers.add_calls(file, next, &names));
            next += 1;
        }
        Some(callers)
    }
}

/// Returns the dummy arguments of a procedure that may receive an actual argument.
pub(super) fn dummies_for<'p>(
    procedure: &'p Procedure,
    callee: &CalleeName,
    argument: &'p PassedArgument,
) -> impl Iterator<Item = &'p DummyEffect> {
    // The object of a binding takes the place of one dummy argument, unless the binding has NOPASS.
    let positions = argument.position..=argument.position + usize::from(callee.form == CalleeForm::Bound);
    receiving_dummies(procedure.dummies.as_deref().unwrap_or_default(), argument.keyword.as_deref(), positions)
}

/// Some procedures with all their direct and indirect callers.
#[derive(Default)]
pub(super) struct Callers {
    pub nodes: Vec<Node>,
    numbers: FxHashMap<(*const FileRecord, usize), usize>,
    /// The procedures that each call may invoke, by its caller and its position there.
    callees: FxHashMap<(usize, usize), Vec<usize>>,
    untimed: Vec<usize>,
}

impl Callers {
    fn add(&mut self, node: Node) -> usize {
        *self.numbers.entry(node.key()).or_insert_with(|| {
            self.nodes.push(node);
            self.nodes.len() - 1
        })
    }

    /// Adds the calls in a file of a procedure that has these names.
    fn add_calls(&mut self, file: &Arc<FileRecord>, callee: usize, names: &[String]) {
        let path = self.nodes[callee].path.clone();
        self.untimed
            .extend(names.iter().any(|name| file.untimed_callees.binary_search(name).is_ok()).then_some(callee));
        for (index, procedure) in file.procedures.iter().enumerate() {
            for (call, (id, _)) in procedure.calls.iter().enumerate() {
                let CalleeName { name, resolved, .. } = &file.callees[procedure.configuration][id.index()];
                if resolved.contains(&path) || resolved.is_empty() && names.contains(name) {
                    let caller = self.add(Node { file: Arc::clone(file), index });
                    self.callees.entry((caller, call)).or_default().push(callee);
                }
            }
        }
    }

    /// Returns whether one of these procedures is the one with a path or lies inside it, or may run at any time.
    pub(super) fn may_run_within(&self, path: &str) -> bool {
        let is_inside =
            |node: &Node| node.path.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"));
        !self.untimed.is_empty() || self.nodes.iter().any(is_inside)
    }

    /// Returns the order of the calls between these procedures.
    pub(super) fn order(&self) -> CallOrder<'_> {
        let procedures = self.nodes.iter().enumerate().map(|(caller, node)| {
            let calls = node.calls.iter().enumerate().map(move |(call, (id, position))| TimedCall {
                position,
                callees: self.callees.get(&(caller, call)).map_or(&[], Vec::as_slice),
                is_in_project: may_be_in_project(&node.file.callees[node.configuration][id.index()]),
            });
            (&*node.path, node.is_main, calls.collect())
        });
        CallOrder::new(procedures, self.untimed.clone())
    }

    /// Returns a change as an event in one of these procedures, unless it may happen at any time.
    pub(super) fn event<'f>(&self, change: &'f Found) -> Option<Event<'f>> {
        let procedure = *self.numbers.get(&change.node()?.key())?;
        let position = change.conditional_position.as_ref().unwrap_or(&change.position);
        Some(Event { procedure, position, object: &change.object })
    }
}
