//! Follows a call through its callees, to find what it may change.

use std::sync::Arc;

use camfort_semantics::identity::EntityId;
use camfort_source::limits::Cutoff;
use camfort_syntax::intrinsics::library_procedure;
use rustc_hash::{FxHashMap, FxHashSet};

use super::record::{Change, Subject, ValueChange};
use super::search::{NodeKey, Search, dummies_for, may_be_in_project};
use crate::program::effects::CallChange;
use crate::program::scan::{CalleeForm, CalleeKind, CalleeName, PassedArgument, library_may_change};

/// The maximum number of procedures in which the changes of one call are looked for.
const MAX_CALLEES: Cutoff = Cutoff::new(2000, "procedures that one call leads to");

/// The changes of shared variables by one callee and by all procedures that it leads to.
#[derive(Debug, Default)]
pub(super) struct CalleeChanges {
    assigned: FxHashSet<EntityId>,
    /// The subjects of all changes, including the variables that are only passed on.
    subjects: FxHashSet<Subject>,
    /// Whether some of the code was not read.
    is_incomplete: bool,
}

impl CalleeChanges {
    pub(super) fn change_of(&self, variable: &EntityId) -> CallChange {
        let names = [variable.name().to_owned()];
        // The members of a namelist group are not known here.
        let may_include =
            |subject: &Subject| matches!(subject, Subject::Group(_)) || subject.may_include(variable, &names, &[]);
        if self.assigned.contains(variable) {
            CallChange::Evident
        } else if self.is_incomplete || self.subjects.iter().any(may_include) {
            CallChange::Possible
        } else {
            CallChange::None
        }
    }

    fn add(&mut self, change: &Change) {
        if !matches!(change.value, ValueChange::Assigned(_) | ValueChange::Unknown) {
            return;
        }
        if let (Subject::Variable(variable), Some(_), None) = (&change.subject, change.procedure, &change.argument) {
            self.assigned.insert(variable.clone());
        }
        self.subjects.insert(change.subject.clone());
    }
}

impl Search<'_> {
    /// Returns the changes that a callee makes, directly or through its own callees.
    pub(super) fn changes_by(self, callee: &CalleeName) -> CalleeChanges {
        let mut changes = CalleeChanges::default();
        let mut followed = FxHashSet::default();
        let mut visited = FxHashSet::default();
        let mut files = FxHashMap::default();
        let mut pending = vec![callee.clone()];
        while let Some(callee) = pending.pop() {
            let Some(procedures) = self.callees(&callee) else {
                changes.is_incomplete |= callee.kind == CalleeKind::Procedure && may_be_in_project(&callee);
                continue;
            };
            for procedure in &procedures {
                let is_new = visited.insert(procedure.key());
                if !is_new {
                    continue;
                }
                changes.is_incomplete |= procedure.is_incomplete;
                files.insert(Arc::as_ptr(&procedure.file), Arc::clone(&procedure.file));
                for (id, _) in &procedure.calls {
                    let next = &procedure.callee_names()[id.index()];
                    if !followed.contains(next) {
                        followed.insert(next.clone());
                        pending.push(next.clone());
                    }
                }
            }
            if MAX_CALLEES.is_exceeded_by(visited.len()) {
                changes.is_incomplete = true;
                break;
            }
        }

        // A change without a procedure may happen at any time.
        for (&address, file) in &files {
            let may_run = |change: &&Change| change.procedure.is_none_or(|index| visited.contains(&(address, index)));
            file.changes.iter().filter(may_run).for_each(|change| changes.add(change));
        }
        changes
    }

    /// Returns whether a callee may change an actual argument. `visited` holds the dummy arguments on the way.
    pub(super) fn may_change(
        self,
        callees: &[CalleeName],
        argument: &PassedArgument,
        visited: &mut FxHashSet<(NodeKey, String)>,
    ) -> bool {
        let callee = &callees[argument.callee.index()];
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
                let is_new = visited.insert((procedure.key(), dummy.name.clone()));
                let is_changed = |passed| self.may_change(procedure.callee_names(), passed, visited);
                if is_new && dummy.passed_as.iter().any(is_changed) {
                    return true;
                }
            }
        }
        false
    }
}
