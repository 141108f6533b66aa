//! One pass over a file that finds its writes and its references to procedures. The call graph, the side effects and
//! the facts about data are all collected from it.
//!
//! *Hidden text* is text whose names cannot be resolved: inactive `#if` branches, `!$` lines and unparsed statements.
//! Its writes and calls are *untimed*: they may happen at any time. So may the calls of a procedure that is passed or
//! assigned. Each file has one more procedure than it defines, the *untimed procedure*, which holds all of these.

mod callee;
mod declarations;
mod file;
mod hidden;
mod writes;

pub use callee::{CalleeForm, CalleeId, CalleeName, PassedArgument};
pub use declarations::{data_values, is_null, variable_name};
pub use file::{FileScan, ScannedText};
pub use hidden::{UnresolvedChange, UnresolvedWrite};
pub use writes::{VariableWrite, WriteKind};
