//! What a statement calls, found out once for each statement.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::names::SymbolId;
use crate::syntax::{Argument, Expression, Reference};
use crate::values::ArrayKey;

use super::summary::{ProcedureSummary, SharedChanges};

/// A reference to a procedure of the program.
pub struct ProcedureReference<'t> {
    /// The reference.
    pub reference: &'t Reference,
    /// What its name means; `None` if it is bound to a type.
    pub symbol: Option<SymbolId>,
    /// The procedures of which it may mean any; `None` for one of which nothing is known.
    pub callees: Vec<Option<Arc<ProcedureSummary>>>,
}

impl ProcedureReference<'_> {
    /// The procedure that it means, if it is known which one.
    pub fn callee(&self) -> Option<&ProcedureSummary> {
        if let [Some(only)] = self.callees.as_slice() { Some(only) } else { None }
    }
}

/// The calls of a statement, and what they do together.
#[derive(Default)]
pub struct StatementCalls<'t> {
    /// All of them.
    pub all: Vec<ProcedureReference<'t>>,
    /// The arguments that they leave as they are.
    pub kept: BTreeSet<ArrayKey>,
    /// What they may change that is not local.
    pub shared_changes: SharedChanges,
    /// The variables whose type-bound procedures they are.
    pub objects: Vec<ArrayKey>,
    /// The variables that they may give another shape.
    pub reshaped: BTreeSet<SymbolId>,
}

impl<'t> StatementCalls<'t> {
    /// The procedures that they may mean.
    pub fn callees(&self) -> impl Iterator<Item = Option<&ProcedureSummary>> {
        self.all.iter().flat_map(|call| &call.callees).map(Option::as_deref)
    }

    /// Whether one may end the program; of a procedure of which nothing is known it is taken that it may.
    pub fn may_stop(&self) -> bool {
        self.callees().any(|callee| callee.is_none_or(|callee| callee.may_stop))
    }

    /// Whether one is known to lead to a STOP.
    pub fn has_stop(&self) -> bool {
        self.callees().flatten().any(|callee| callee.has_stop)
    }

    /// Their actual arguments.
    pub fn arguments(&self) -> Vec<&'t Expression> {
        self.all.iter().flat_map(|call| call.reference.arguments()).filter_map(Argument::expression).collect()
    }
}
