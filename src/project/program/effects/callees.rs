//! The effect of the calls in one statement on one variable, from only the procedures that they may invoke.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::FileProcedures;
use camfort_syntax::StatementId;
use rustc_hash::FxHashMap;

use crate::program::calls::DesignatedCalls;
use crate::program::definitions::{Definitions, has_aliases, shared_variable};
use crate::program::scan::{CalleeId, CalleeName, PassedArgument, ScannedText, WriteKind};
use crate::workspace::Project;

/// The effect of a call on a variable. The variants are in ascending order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum CallChange {
    /// The variable keeps its value.
    None,
    /// It may change: a callee is missing, or changes a dummy argument that it may be.
    Possible,
    /// A callee, or one of its callees, assigns the variable by its name.
    Evident,
}

/// The effects of the calls in one file. No other file is read before a question needs it.
pub struct CalleeEffects<'t> {
    procedures: &'t FileProcedures<'t>,
    project: &'t Project,
    definitions: &'t Definitions,
    calls: OnceCell<ScannedCalls>,
}

#[derive(Default)]
struct ScannedCalls {
    names: Vec<CalleeName>,
    callees: FxHashMap<StatementId, Vec<CalleeId>>,
    /// The arguments in which each statement passes each variable. `None` stands for any other write.
    writes: FxHashMap<(StatementId, SymbolId), Vec<Option<PassedArgument>>>,
    /// The variables of hosts that their internal procedures may change.
    changed_by_internal: BTreeSet<SymbolId>,
}

impl<'t> CalleeEffects<'t> {
    /// `definitions` is an index of `project`, which has the file of `procedures`.
    pub fn new(procedures: &'t FileProcedures<'t>, project: &'t Project, definitions: &'t Definitions) -> Self {
        CalleeEffects { procedures, project, definitions, calls: OnceCell::new() }
    }

    /// Returns the effect of the calls in a statement on a scalar, which they may get or may know by its name.
    pub fn change(&self, statement: StatementId, symbol: SymbolId) -> CallChange {
        let FileProcedures { tree, resolved, .. } = *self.procedures;
        let calls = self.calls.get_or_init(|| ScannedCalls::new(self.procedures));
        let Some(callees) = calls.callees.get(&statement) else { return CallChange::Possible };
        let writes = calls.writes.get(&(statement, symbol)).map_or_default(Vec::as_slice);
        let variable = resolved.symbol(symbol);

        let by_name = match shared_variable(tree, resolved, symbol) {
            Some(shared) => {
                let change =
                    |callee: &CalleeId| self.definitions.change_by(self.project, &calls.names[callee.index()], &shared);
                callees.iter().map(change).max().unwrap_or(CallChange::None)
            }
            None if calls.changed_by_internal.contains(&symbol) => CallChange::Possible,
            // Any procedure may know a variable in blank COMMON or in a missing module.
            None if variable.in_common || variable.is_doubtful => CallChange::Possible,
            None => CallChange::None,
        };
        let is_changed = |write: &Option<PassedArgument>| {
            write.as_ref().is_none_or(|passed| self.definitions.may_change_argument(self.project, &calls.names, passed))
        };
        if by_name == CallChange::None && (has_aliases(variable) || writes.iter().any(is_changed)) {
            return CallChange::Possible;
        }
        by_name
    }
}

impl ScannedCalls {
    fn new(procedures: &FileProcedures<'_>) -> Self {
        let FileProcedures { tree, resolved, .. } = *procedures;
        let sites = DesignatedCalls::of_statements(FileProcedures::new(tree, resolved), tree.statements.indices());
        let text = ScannedText::new(&sites, None);

        let changed_by_internal = procedures.changed_by_internal(&procedures.internal_effects());
        let mut calls = ScannedCalls { names: text.callees, changed_by_internal, ..ScannedCalls::default() };
        for call in text.mentions.iter().filter(|mention| mention.is_called) {
            calls.callees.entry(call.statement).or_default().push(call.callee);
        }
        for write in text.writes.into_iter().filter(|write| calls.callees.contains_key(&write.statement)) {
            let Some(symbol) = resolved.symbol_at(write.statement, write.reference.parts[0].name.name) else {
                continue;
            };
            let argument = if let WriteKind::Passed(argument, _) = write.kind { Some(argument) } else { None };
            calls.writes.entry((write.statement, canonical_symbol(resolved, symbol))).or_default().push(argument);
        }
        calls
    }
}
