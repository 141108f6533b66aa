//! The calls of a unit, with the contracts and the side effects of their procedures.

use std::sync::Arc;

use camfort_project::program::calls::CallSite;
use camfort_project::program::effects::CallChanges;
use camfort_semantics::identity::EntityId;
use camfort_syntax::{Reference, StatementId};

use crate::backward::procedure::ProcedureContract;
use crate::backward::term::VariableRoot;

/// A lookup of the calls in a file.
pub(crate) trait CalleeLookup {
    /// Returns the call that a reference in a statement makes, unless it calls an intrinsic procedure.
    fn callee(&self, statement: StatementId, reference: &Reference) -> Option<Callee<'_>>;

    /// Returns the defined operations and the defined assignment of a statement.
    fn defined_operations(&self, statement: StatementId) -> Vec<Callee<'_>>;

    /// Returns whether an implicit call, such as that of a final procedure, may change a module variable.
    fn may_change_implicitly(&self, variable: &EntityId) -> bool;

    /// Returns whether the project has several external procedures with this name.
    fn has_namesakes(&self, name: &str) -> bool;
}

/// A call site, with the contract and side effects of the callee.
#[derive(Debug)]
pub(crate) struct Callee<'c> {
    pub site: &'c CallSite<'c>,
    /// The callee's contract, if it is known.
    pub contract: Option<Arc<ProcedureContract>>,
    /// The side effects that whole-program analysis found. They apply where the contract is missing or allows any
    /// change.
    pub changes: CallChanges<'c>,
}

impl Callee<'_> {
    /// Returns the position of the dummy argument for each argument of the call.
    pub(crate) fn dummy_positions(&self) -> Vec<Option<usize>> {
        self.site
            .associate(self.contract.iter().flat_map(|contract| &contract.dummies).map(|dummy| dummy.name.as_str()))
    }

    /// Returns, for each argument of the call, whether the call may change it.
    pub(crate) fn changed_arguments(&self) -> Vec<bool> {
        let Some(procedure) = &self.contract else {
            let positions = 0..self.site.arguments.len();
            return positions.map(|position| self.changes.may_change_argument(self.site, position)).collect();
        };
        let dummy = |position: Option<usize>| procedure.dummies.get(position?);
        let positions = self.dummy_positions().into_iter();
        positions.map(|position| dummy(position).is_none_or(|dummy| dummy.is_changed)).collect()
    }

    /// Returns whether, according to whole-program analysis, the call may change a variable that is not an argument.
    pub(crate) fn may_change(&self, root: &VariableRoot) -> bool {
        root.module_variable().is_none_or(|name| self.changes.may_change_in_any_way(name))
    }
}
