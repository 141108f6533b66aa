//! The callees of each statement, resolved once.

use std::collections::BTreeSet;
use std::sync::Arc;

use camfort_project::program::calls::CallSite;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{Argument, Expression, Reference};
use fixedbitset::FixedBitSet;

use crate::forward::summary::ProcedureSummary;

/// A call site with the summaries of its procedures.
pub struct ProcedureCall<'t> {
    pub site: &'t CallSite<'t>,
    /// The procedures that the call may invoke; `None` stands for a procedure without a summary.
    pub callees: Vec<Option<Arc<ProcedureSummary>>>,
}

impl ProcedureCall<'_> {
    /// Returns the summary of the procedure, if the call can invoke only one.
    pub fn callee(&self) -> Option<&ProcedureSummary> {
        if let [Some(callee)] = self.callees.as_slice() { Some(callee) } else { None }
    }
}

/// The calls of a statement and their combined effects.
#[derive(Default)]
pub struct StatementCalls<'t> {
    /// The CALL and the function references.
    pub all: Vec<ProcedureCall<'t>>,
    /// The defined operations and the defined assignment. Their preconditions are checked. Their side effects are
    /// among the implicit effects of the unit.
    pub operations: Vec<ProcedureCall<'t>>,
    /// The arguments that the calls leave unchanged.
    pub unchanged_arguments: BTreeSet<ArrayKey>,
    /// The [shared variables](super::UnitCode::shared_variables) that the calls may change.
    pub changed_shared: FixedBitSet,
    /// The objects whose type-bound procedures are called.
    pub passed_objects: Vec<ArrayKey>,
    /// The variables that the calls may reshape.
    pub reshaped: BTreeSet<SymbolId>,
}

impl<'t> StatementCalls<'t> {
    /// Returns the call that a reference makes.
    pub fn call_for(&self, reference: &Reference) -> Option<&ProcedureCall<'t>> {
        self.all.iter().find(|call| call.site.is_made_by(reference))
    }

    /// Returns the call of the defined operation or assignment whose last operand is `operand`.
    pub fn operation_ending_with(&self, operand: &Expression) -> Option<&ProcedureCall<'t>> {
        let mut calls = self.operations.iter();
        calls.find(|call| call.site.arguments.last().and_then(|argument| argument.expression()) == Some(operand))
    }

    /// Returns the possible callees of all calls.
    pub fn callees(&self) -> impl Iterator<Item = Option<&ProcedureSummary>> {
        self.all.iter().flat_map(|call| &call.callees).map(Option::as_deref)
    }

    /// Returns whether a callee may end the program. An unknown procedure may.
    pub fn may_stop(&self) -> bool {
        self.callees().any(|callee| callee.is_none_or(|callee| callee.may_stop))
    }

    /// Returns whether a callee is known to contain or lead to a STOP.
    pub fn has_stop(&self) -> bool {
        self.callees().flatten().any(|callee| callee.has_stop)
    }

    /// Returns the actual arguments of all calls.
    pub fn arguments(&self) -> Vec<&'t Expression> {
        let references = self.all.iter().filter_map(|call| call.site.reference);
        references.flat_map(Reference::arguments).filter_map(Argument::expression).collect()
    }
}
