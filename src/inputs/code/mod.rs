//! The intermediate form of procedures: graphs of assignments, branches, loops, calls, READs and failures.

mod definitions;
mod graph;
mod renaming;

pub(super) use definitions::{base_variable, changed_variables, defined_variables};
pub use graph::FileCode;
pub(super) use graph::{
    ActualArgument, BlockLayout, CallKind, Callee, CalleeKey, CaseConversion, CodeLine, CodeNode, CodeNodeId,
    CodeVariable, DoLoop, GroupVariable, InputItem, Invocation, MemberLayout, Module, NodeKind, OpenStatement, Owner,
    Positioning, Presence, ProcedureCode, ReadForm, ReadStatement, UNKNOWN_GROUP, UsedGroup, nodes_reaching,
    successors, topological_order,
};
pub(super) use renaming::{has_same_layout, renamed, renamed_by, renamed_item};
