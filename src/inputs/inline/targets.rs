//! The possible callees of a call, and the side effects of callees that are not inlined.

use std::sync::Arc;

use rustc_hash::FxHashSet;

use crate::code::{Callee, CodeNodeId, CodeVariable, FileCode, Owner, ProcedureCode, in_order};
use crate::expression::DataVariableId;

/// A possible callee.
#[derive(Clone, Debug)]
pub(super) struct CallTarget {
    code: Arc<FileCode>,
    index: usize,
    /// Whether the callee is entered at one of its ENTRY statements.
    pub(super) is_entry: bool,
}

/// The identity of a procedure, and whether it is entered at an ENTRY statement.
pub(super) type TargetKey = (usize, bool);

impl CallTarget {
    pub(super) fn procedure(&self) -> &ProcedureCode {
        &self.code.procedures[self.index]
    }

    /// Returns a key that identifies the callee. The key is stable because all files stay in memory during inlining.
    pub(super) fn key(&self) -> TargetKey {
        (std::ptr::from_ref(self.procedure()).addr(), self.is_entry)
    }
}

/// The possible side effects of procedures.
#[derive(Clone, Debug, Default)]
pub(super) struct SideEffects {
    /// Whether the procedures read input or execute unmodelled code.
    pub(super) reads: bool,
    /// Whether the procedures end the program without a failure.
    pub(super) stops: bool,
    /// Whether the procedures call procedures that are not known.
    pub(super) is_unknown: bool,
    /// Whether the procedures make indirect calls, through dummy procedures or procedure pointers.
    pub(super) is_indirect: bool,
    /// Whether the procedure itself changes its arguments.
    pub(super) changes_arguments: bool,
    pub(super) changed: FxHashSet<DataVariableId>,
}

impl SideEffects {
    pub(super) fn add(&mut self, other: &SideEffects) {
        self.reads |= other.reads;
        self.stops |= other.stops;
        self.is_unknown |= other.is_unknown;
        self.is_indirect |= other.is_indirect;
        self.changes_arguments |= other.changes_arguments;
        self.changed.extend(&other.changed);
    }
}

/// Returns whether other procedures can access a variable without receiving it as an argument.
pub(super) fn is_known_outside(procedure: &ProcedureCode, code: &CodeVariable) -> bool {
    match &code.owner {
        Owner::Unit(scope) => *scope != procedure.scope || code.is_shared,
        Owner::Module(_) | Owner::Common(_) => true,
        Owner::Dummy(_) => false,
    }
}

/// Returns the reachable nodes of a procedure, or all its nodes if it is entered at an ENTRY statement.
pub(super) fn reached(procedure: &ProcedureCode, is_entry: bool) -> Vec<CodeNodeId> {
    if is_entry { (0..procedure.nodes.len()).collect() } else { in_order(&procedure.nodes, procedure.entry) }
}

/// Searches the given files for the possible callees of a call.
pub(super) fn targets_in(files: Vec<Arc<FileCode>>, callee: &Callee) -> Vec<CallTarget> {
    let target = |code: Arc<FileCode>| {
        let (index, is_entry) = code.find(callee.module.as_deref(), &callee.key)?;
        Some(CallTarget { code, index, is_entry })
    };
    files.into_iter().filter_map(target).collect()
}
