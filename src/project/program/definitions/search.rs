//! Follows a name, an argument or a call from file to file. A file is parsed only when a search reaches it.

use std::collections::VecDeque;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_semantics::identity::{EntityId, Owner, UnitPath};
use camfort_source::limits::Cutoff;
use camfort_syntax::intrinsics::library_procedure;
use rustc_hash::{FxHashMap, FxHashSet};

use super::files::{File, SearchedFiles};
use super::order::{CallOrder, Event, TimedCall};
use super::position::ControlPosition;
use super::record::{Change, FileRecord, Procedure, Subject, ValueChange};
use super::variable::group_name;
use super::{Definitions, Obstacle};
use crate::program::effects::{DummyEffect, receiving_dummies};
use crate::program::scan::{CalleeForm, CalleeName, PassedArgument, library_may_change};
use crate::workspace::Project;
use crate::workspace::mentions::Mention;

/// The maximum number of procedures whose order is examined for one variable, if their files must still be parsed.
const MAX_PROCEDURES: Cutoff = Cutoff::new(500, "procedures whose order decides a shared value");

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

    /// Returns the callee to which the change passes its variable.
    pub(super) fn callee(&self, argument: &PassedArgument) -> &CalleeName {
        &self.file.callees[self.place.configuration][argument.callee.index()]
    }

    /// Returns the obstacle that this change is, for a reason.
    pub(super) fn obstacle(&self, reason: String) -> Option<Arc<Obstacle>> {
        Some(Arc::new(Obstacle { reason, place: self.place.clone() }))
    }
}

/// The address of a record, with the position of one of its procedures.
pub(super) type NodeKey = (*const FileRecord, usize);

/// A procedure, with the record of its file.
#[derive(Clone, Debug)]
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
    pub(super) fn key(&self) -> NodeKey {
        (Arc::as_ptr(&self.file), self.index)
    }

    /// Returns the callees of the procedure's file, in its configuration.
    pub(super) fn callee_names(&self) -> &[CalleeName] {
        &self.file.callees[self.configuration]
    }

    /// Returns the calls that may invoke a procedure of the project.
    pub(super) fn project_calls(&self) -> impl Iterator<Item = &ControlPosition> {
        let is_in_project = self.project_callees();
        self.calls.iter().filter(|(callee, _)| is_in_project[callee.index()]).map(|(_, position)| position)
    }

    /// Returns for each callee of the configuration whether it may be a procedure of the project.
    fn project_callees(&self) -> &[bool] {
        let classify = |callees: &Vec<CalleeName>| callees.iter().map(may_be_in_project).collect();
        &self.file.project_callees.get_or_init(|| self.file.callees.iter().map(classify).collect())[self.configuration]
    }
}

pub(super) fn may_be_in_project(callee: &CalleeName) -> bool {
    callee.form != CalleeForm::ArrayOrFunction && library_procedure(&callee.name).is_none()
}

/// A lookup in an index.
#[derive(Clone, Copy)]
pub(super) struct Search<'s> {
    pub index: &'s Definitions,
    pub files: SearchedFiles<'s>,
    /// The module in which the lookup starts, and the file that tells it from others with the same name.
    pub home: Option<(&'s UnitPath, &'s Path)>,
}

/// A variable, with the file of the [home](Search::home) of its lookup.
pub(super) type VariableKey = (EntityId, Option<PathBuf>);

impl<'s> Search<'s> {
    pub(super) fn new(index: &'s Definitions, project: &'s Project) -> Self {
        Search { index, files: SearchedFiles::Project(project, &index.files), home: None }
    }

    pub(super) fn key(self, variable: &EntityId) -> VariableKey {
        (variable.clone(), self.home.map(|(_, file)| file.to_path_buf()))
    }

    /// Returns whether a change is in another module than the home, but one with the same name.
    fn is_in_namesake(self, variable: &EntityId, change: &Change) -> bool {
        let is_elsewhere =
            |(module, file): (&UnitPath, &Path)| variable.unit() == Some(module) && change.place.file != file;
        change.is_protected && self.home.is_some_and(is_elsewhere)
    }

    /// Returns the changes of a variable in the files that mention it in one way. It follows new names and namelists.
    pub(super) fn changes(self, variable: &EntityId, mention: Mention) -> impl Iterator<Item = Found> {
        let is_other_variant = |header: &Path| {
            let Owner::Common(block) = variable.owner() else { return false };
            header.file_name().zip(block.variant.as_ref()).is_some_and(|(name, variant)| name != variant.as_str())
        };
        let mut pending =
            VecDeque::from(self.files.with_part(variable.name(), variable.is_component(), mention, &|_| false));
        if let Some(group) = group_name(variable)
            && mention != Mention::Assigned
        {
            pending.extend(self.files.with_part(group, false, Mention::Any, &is_other_variant));
        }
        let (mut names, mut groups, mut seen) = (vec![variable.name().to_owned()], Vec::new(), FxHashSet::default());
        let in_next_file = move || {
            let next = pending.pop_front()?;
            let Some(overview) = next.overview() else { return Some(Vec::new()) };
            for (alias, name) in &overview.aliases {
                if variable.unit().is_some() && names.contains(name) && !names.contains(alias) {
                    pending.extend(self.files.with_word(alias, mention));
                    names.push(alias.clone());
                }
            }
            let mut words =
                Vec::from_iter(group_name(variable).into_iter().chain([variable.name()]).map(str::to_owned));
            words.extend(names[1..].iter().chain(&groups).cloned());
            words.retain(|word| overview.changed_words.contains(word) && seen.insert((overview.key(), word.clone())));
            // Most files only read the variable. An edit of such a file must not invalidate the result.
            if words.is_empty() {
                return Some(Vec::new());
            }
            let file = next.record()?;
            let mut found = Vec::new();
            for index in words.iter().flat_map(|word| file.changes_of(word)) {
                let change = &file.changes[index];
                if !change.subject.may_include(variable, &names, &groups) || self.is_in_namesake(variable, change) {
                    continue;
                }
                if let ValueChange::Listed(group) = &change.value
                    && !groups.contains(group)
                {
                    pending.extend(self.files.with_word(group, Mention::Any));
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
                let callee = change.callee(argument);
                self.callees(callee).is_none()
                    && library_may_change(&callee.name, argument.position, argument.keyword.is_some())
            }
            (_, Some(argument)) => {
                self.may_change(&change.file.callees[change.place.configuration], argument, &mut FxHashSet::default())
            }
        }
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
    pub(super) fn procedures(self, path: &UnitPath) -> Option<Vec<Node>> {
        let mut nodes = self.named(path.name());
        nodes.retain(|node| node.path == *path);
        (!nodes.is_empty()).then_some(nodes)
    }

    fn named(self, name: &str) -> Vec<Node> {
        let files = self.files.with_word(name, Mention::Defined);
        files.into_iter().filter_map(File::record).flat_map(nodes).filter(|node| node.path.name() == name).collect()
    }

    /// Returns some procedures, which come first, with all their callers, unless there are too many.
    pub(super) fn callers(self, procedures: impl Iterator<Item = Node>) -> Option<Callers> {
        let mut callers = Callers::default();
        procedures.for_each(|node| _ = callers.add(node));
        let mut next = 0;
        while let Some(callee) = callers.nodes.get(next).cloned() {
            if matches!(self.files, SearchedFiles::Project(..)) && MAX_PROCEDURES.is_exceeded_by(callers.nodes.len()) {
                return None;
            }
            if !callee.is_main {
                let calls = self.calls(&callee.path);
                for (caller, call) in &calls.sites {
                    let caller = callers.add(caller.clone());
                    callers.callees.entry((caller, *call)).or_default().push(next);
                }
                callers.untimed.extend(calls.is_untimed.then_some(next));
            }
            next += 1;
        }
        Some(callers)
    }

    /// Returns the calls that may invoke a procedure, under any of its names.
    pub(super) fn calls(self, path: &UnitPath) -> Arc<Calls> {
        self.index.calls.get_or_trace(path, || Arc::new(self.find_calls(path)))
    }

    fn find_calls(self, path: &UnitPath) -> Calls {
        let mentioning = |name: &str| {
            [false, true].map(|is_binding| self.files.with_part(name, is_binding, Mention::Any, &|_| false)).concat()
        };
        let (mut names, mut files) = (vec![path.name().to_owned()], Vec::<Arc<FileRecord>>::new());
        let mut pending = mentioning(path.name());
        while let Some(file) = pending.pop() {
            let Some(file) = file.record() else { continue };
            // An alias may stand for another one.
            while let Some((alias, _)) =
                file.overview.aliases.iter().find(|(alias, name)| names.contains(name) && !names.contains(alias))
            {
                pending.extend(mentioning(alias));
                names.push(alias.clone());
            }
            files.extend((!files.iter().any(|known| Arc::ptr_eq(known, &file))).then_some(file));
        }

        let is_untimed =
            files.iter().any(|file| names.iter().any(|name| file.untimed_callees.binary_search(name).is_ok()));
        let mut sites = Vec::new();
        for caller in files.into_iter().flat_map(nodes) {
            for (call, (id, _)) in caller.calls.iter().enumerate() {
                let CalleeName { name, resolved, .. } = &caller.callee_names()[id.index()];
                if resolved.contains(path) || resolved.is_empty() && names.contains(name) {
                    sites.push((caller.clone(), call));
                }
            }
        }
        Calls { sites, is_untimed }
    }
}

/// Returns the procedures of a file.
fn nodes(file: Arc<FileRecord>) -> impl Iterator<Item = Node> {
    (0..file.procedures.len()).map(move |index| Node { file: Arc::clone(&file), index })
}

/// The calls that may invoke one procedure.
#[derive(Debug)]
pub(super) struct Calls {
    /// Each caller, with the position of the call among its calls.
    pub(super) sites: Vec<(Node, usize)>,
    /// Whether the procedure may also be called at any time.
    pub(super) is_untimed: bool,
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
    numbers: FxHashMap<NodeKey, usize>,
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

    /// Returns whether one of these procedures is the one with a path or lies inside it, or may run at any time.
    pub(super) fn may_run_within(&self, path: &UnitPath) -> bool {
        !self.untimed.is_empty() || self.nodes.iter().any(|node| path.encloses(&node.path))
    }

    /// Returns whether all calls between these procedures are outside branches and loops.
    pub(super) fn have_no_condition(&self) -> bool {
        self.callees.keys().all(|&(caller, call)| self.nodes[caller].calls[call].1.is_unconditional())
    }

    /// Returns the order of the calls between these procedures.
    pub(super) fn order(&self) -> CallOrder<'_> {
        let procedures = self.nodes.iter().enumerate().map(|(caller, node)| {
            let calls = node.calls.iter().enumerate().map(move |(call, (id, position))| TimedCall {
                position,
                callees: self.callees.get(&(caller, call)).map_or(&[], Vec::as_slice),
                is_in_project: node.project_callees()[id.index()],
            });
            (&node.path, node.is_main, calls.collect())
        });
        CallOrder::new(procedures, self.untimed.clone())
    }

    /// Returns a change as an event in one of these procedures, unless it may happen at any time.
    pub(super) fn event<'f>(&self, change: &'f Found) -> Option<Event<'f>> {
        let procedure = *self.numbers.get(&change.node()?.key())?;
        let position = change.conditional_position.as_ref().unwrap_or(&change.position);
        Some(Event { procedure, position, object: change.object })
    }
}
