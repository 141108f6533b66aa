//! The intermediate form of procedures: graphs of assignments, branches, loops, calls, READs and failures.

mod definitions;
mod graph;
mod renaming;

pub(super) use definitions::{changed_variables, defined_variables, variable_of};
pub use graph::FileCode;
pub(super) use graph::{
    ActualArgument, BlockLayout, CallKind, Callee, CalleeKey, CodeLine, CodeNode, CodeNodeId, CodeVariable, DoLoop,
    GroupVariable, InputItem, Invocation, MemberLayout, Module, NodeKind, Open, Owner, Positioning, Presence,
    ProcedureCode, ReadForm, ReadStatement, UNKNOWN_GROUP, UsedGroup, in_order, reaching, successors,
};
pub(super) use renaming::{is_alike, renamed, renamed_by, renamed_item};
