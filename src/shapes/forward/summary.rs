//! The summary of a procedure for its callers: plain data, without spans or trees.

use std::path::PathBuf;
use std::sync::Arc;

use camfort_math::symbolic::{Condition, SymbolicVariable, Term, any_variable};
use camfort_project::program::calls::CallSite;
use camfort_project::program::effects::CallChanges;
use camfort_semantics::identity::EntityId;
use camfort_semantics::names::SymbolType;
use camfort_source::limits;
use camfort_syntax::StatementId;
use serde::{Deserialize, Serialize};

use super::footprint::Footprint;
use super::state::DimensionBounds;
use super::store::{EntryVariable, VariableInfo, VariableOrigin};

/// The summary of a procedure, as its callers use it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ProcedureSummary {
    pub name: String,
    pub file: PathBuf,
    /// The procedure's dummy arguments in order.
    pub dummies: Vec<DummySummary>,
    /// Whether the procedure may end the program.
    pub may_stop: bool,
    /// Whether the procedure has a STOP, or calls a procedure that has one.
    pub has_stop: bool,
    /// The condition under which the procedure returns.
    pub returns: ReturnCondition,
    /// The extents of the function result, if they are known; empty for a scalar.
    pub result_extents: Option<Vec<Term>>,
    /// The caller-visible arrays that the procedure leaves allocated.
    pub allocations: Vec<CalleeAllocation>,
    pub assumptions: Vec<Assumption>,
    /// The [provisos](super::CheckedStatement::proviso) of the procedure's findings, in statement order. A proviso is a
    /// condition on the arguments that makes a finding harmless.
    pub provisos: Vec<Condition>,
    /// The descriptions of the symbolic variables that this summary uses, indexed by variable number.
    pub variables: Vec<VariableInfo>,
}

/// A caller-visible array that a procedure leaves allocated with the same bounds on every path.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CalleeAllocation {
    /// The dummy argument or module variable. [`EntryVariable::Local`] stands for the result of a function.
    pub root: EntryVariable,
    /// The components that lead from `root` to the array.
    pub components: Vec<String>,
    /// The lower and the upper bound of each dimension, in terms of entry values.
    pub bounds: Vec<(Term, Term)>,
}

/// The condition under which a procedure returns, in terms of its entry values.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReturnCondition {
    /// A necessary condition for returning.
    pub condition: Condition,
    /// Whether the condition is also sufficient.
    pub is_exact: bool,
}

impl ReturnCondition {
    pub const UNKNOWN: Self = ReturnCondition { condition: Condition::True, is_exact: false };
}

impl ProcedureSummary {
    /// Returns the position of the dummy argument for each argument of a call of this procedure.
    pub fn dummy_positions(&self, site: &CallSite<'_>) -> Vec<Option<usize>> {
        site.associate(self.dummies.iter().map(|dummy| dummy.name.as_str()))
    }

    /// Returns whether the dummy argument at a position occurs in an upper bound of a dummy array.
    pub fn is_size_argument(&self, position: usize) -> bool {
        let mut is_dummy = |variable: SymbolicVariable| {
            let origin = self.variables.get(variable.0 as usize).map(|info| &info.origin);
            matches!(origin, Some(VariableOrigin::Entry(entry)) if entry.root == EntryVariable::Dummy(position))
        };
        let dimensions = self.dummies.iter().flat_map(|dummy| dummy.dimensions.iter().flatten());
        dimensions.filter_map(|dimension| dimension.upper.as_ref()).any(|upper| any_variable(upper, &mut is_dummy))
    }
}

/// The summary of a dummy argument.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DummySummary {
    /// The dummy argument's name, lower case.
    pub name: String,
    /// Whether the procedure may change the dummy argument's value.
    pub is_changed: bool,
    /// Whether the dummy argument is ALLOCATABLE or a POINTER, so that the procedure may change the bounds of its
    /// actual argument.
    pub is_deferred: bool,
    /// The dummy argument's type, if it is known. Types whose ids are local to one file are omitted.
    pub type_: Option<SymbolType>,
    /// Whether the dummy argument is an array with an explicit shape (or assumed size).
    pub has_explicit_shape: bool,
    /// The dummy argument's dimensions, if it is an array whose shape is known.
    pub dimensions: Option<Vec<DimensionBounds>>,
    /// The part of the array that the procedure is known to access, for a dummy array of explicit shape or assumed
    /// size, or for a string of constant length.
    pub footprint: Footprint,
}

impl DummySummary {
    /// Returns the length of the dummy argument if it is a scalar string of constant length.
    pub fn string_length(&self) -> Option<i64> {
        self.type_.filter(|type_| type_.is_character() && !self.has_explicit_shape && self.dimensions.is_none())?.length
    }
}

/// A precondition of a procedure: a condition that must hold on entry, or else the procedure fails.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Assumption {
    /// The line of the statement that imposes the precondition.
    pub line: u32,
    /// The texts of the statement's obligations that do not always hold, using the procedure's own variable names.
    pub obligations: Vec<String>,
    /// The path condition of the statement.
    pub guard: Condition,
    /// The condition that must hold under the guard.
    pub condition: Condition,
}

impl Assumption {
    /// Formats all obligations of the statement, any one of which may be the violated one.
    pub fn all_texts(&self) -> String {
        let mut texts: Vec<&str> = self.obligations.iter().map(String::as_str).collect();
        texts.dedup();
        let left = texts.len().saturating_sub(MAX_QUOTED_OBLIGATIONS);
        texts.truncate(MAX_QUOTED_OBLIGATIONS);
        let suffix = if left > 0 { format!(" and {left} more") } else { String::new() };
        let mut text = texts.join(" and ");
        if limits::exceeds!(text.len(), MAX_QUOTED_LENGTH) {
            text.replace_range(text.floor_char_boundary(MAX_QUOTED_LENGTH).., "...");
        }
        text + &suffix
    }
}

/// The maximum number of obligations of one statement that are quoted at a call.
const MAX_QUOTED_OBLIGATIONS: usize = 3;

/// The maximum length in bytes of the obligations that are quoted at a call. They may quote those of further callees,
/// so the length could otherwise multiply with each level of calls.
const MAX_QUOTED_LENGTH: usize = 2_000;

/// The calls of a file, and the summaries of the procedures that they invoke.
pub trait Callees {
    fn sites(&self, statement: StatementId) -> &[CallSite<'_>];

    /// Returns the summaries of the procedures that a call may invoke; `None` stands for a procedure without a summary.
    fn summaries(&self, site: &CallSite<'_>) -> Vec<Option<Arc<ProcedureSummary>>>;

    /// Returns the side effects of a call that whole-program analysis found.
    fn changes(&self, site: &CallSite<'_>) -> CallChanges<'_>;

    /// Returns whether an implicit call, such as that of a final procedure, may change a module variable.
    fn may_change_implicitly(&self, variable: &EntityId) -> bool;

    /// Records which provisos of the callee hold at a call. A proviso is a condition on the arguments that makes a
    /// finding in the callee harmless.
    fn record_provisos(&self, site: &CallSite<'_>, proviso_results: &[bool]);
}
