//! The accesses of a program unit to its variables, with subscripts as symbolic terms.
//!
//! - *access*: one read, write or allocation of a variable or of some of its elements ([`DataAccess`]);
//! - *guard*: the condition under which an iteration of the enclosing loops reaches an access;
//! - *scope* of a symbolic variable: the innermost loop whose iterations may give it different values;
//! - *section*: a box of elements with symbolic bounds, such as `is-1:ie, k` ([`AccessSection`]).
//!
//! Entry point: [`FileAccesses::unit`]; result: [`UnitAccesses`].
//!
//! One forward pass over a unit expresses each integer and logical scalar in terms of the values on entry and the loop
//! counters. Any other value becomes a symbolic variable of its own, and equal expressions over unchanged variables
//! share one. Terms and conditions are therefore exact, but two variables may be related in a way that they do not
//! show. A condition that cannot hold is a proof. A condition that can hold is evidence only as far as the
//! [origins](ValueOrigin) of its variables are independent.
//!
//! A call accesses what the summary of the callee says if the callee is in the same file, else what its INTENT allows,
//! else anything in its arguments. Accesses of a callee to module and COMMON variables are not listed.

mod control;
mod file;
mod model;
mod section;
mod subscripts;
mod summary;
mod unused;
mod uses;
mod values;
mod walk;

pub use file::FileAccesses;
pub use model::{
    AccessKind, AccessLoop, AccessLoopId, AccessSubscript, DataAccess, LoopCounter, StatementPoint, SymbolicRange,
    UnitAccesses, ValueInfo, ValueOrigin,
};
pub use section::AccessSection;
pub use values::OuterConstants;
