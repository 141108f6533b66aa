//! One pass over a file that finds its writes and its references to procedures. The call graph, the side effects and
//! the facts about data are all collected from it.
//!
//! *Hidden text* is text whose names cannot be resolved: inactive `#if` branches, `!$` lines and unparsed statements.
//! Its writes and calls are *untimed*: they may happen at any time. Calls of a procedure that is passed as an argument
//! or assigned to a pointer are untimed too. Each file gets one artificial procedure, the *untimed procedure*, which
//! holds all untimed writes and calls.

mod callee;
mod declarations;
mod file;
mod hidden;
mod writes;

pub(super) use callee::{CalleeForm, CalleeId, CalleeKind, CalleeName, PassedArgument, library_may_change};
pub use declarations::data_values;
pub(super) use declarations::{is_null, is_program_variable, module_or_program_variable};
pub(super) use file::{FileScan, ScannedText};
pub(super) use hidden::{UnresolvedChange, UnresolvedWrite, inactive_tree};
pub(super) use writes::{VariableWrite, WriteKind};
