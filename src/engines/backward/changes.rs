//! The variables that the statements of a unit may change.

use rustc_hash::{FxHashMap, FxHashSet};

use super::formula::VariableRoot;
use super::passed::ExternalArgument;
use crate::flow::FlowPosition;
use crate::names::SymbolId;
use crate::syntax::StatementId;

/// The side effects of a unit's statements, refined by the contracts of the procedures that they call.
#[derive(Default)]
pub(super) struct UnitChanges {
    /// The variables and arrays that each statement may change.
    pub by_position: FxHashMap<FlowPosition, Vec<SymbolId>>,
    /// The variables that only external procedures in a cycle with this unit may change, each with the arguments by
    /// which it is passed to them.
    pub passed_to: FxHashMap<SymbolId, Vec<ExternalArgument>>,
    /// The statements that refer to functions of the program.
    pub with_functions: FxHashSet<StatementId>,
    /// The variables of the unit that pointers may point to.
    pub targets: Vec<VariableRoot>,
    /// The variables of the unit that a call may change although they are not its arguments: the targets, variables in
    /// COMMON, and variables that internal procedures change.
    pub exposed: Vec<VariableRoot>,
}
