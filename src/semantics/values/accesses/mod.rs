//! The accesses of a program unit to its variables, with subscripts as symbolic terms.
//!
//! - *access*: one read, write or allocation of a variable or of some of its elements ([`DataAccess`]);
//! - *guard*: the condition under which an iteration of the enclosing loops reaches an access;
//! - *scope* of a symbolic variable: the innermost loop whose iterations may give it different values;
//! - *section*: a rectangular set of elements with symbolic bounds, such as `is-1:ie, k` ([`AccessSection`]).
//!
//! Entry point: [`FileAccesses::unit`]; result: [`UnitAccesses`]. [`Liveness`] builds on it.
//!
//! One forward pass over a unit expresses each integer and logical scalar in terms of the values on entry and the loop
//! counters. Any other value becomes a symbolic variable of its own, and equal expressions over unchanged variables
//! share one. Terms and conditions are therefore exact, but they may not show that two symbolic variables are related.
//! An unsatisfiable condition is certainly false. A satisfiable condition is evidence that the program can reach such a
//! state only if the [origins](ValueOrigin) of its variables are independent.
//!
//! The accesses of a call come from the callee's summary if the callee is in the same file, or else from the INTENT of
//! its dummy arguments. Without either, the call may access any part of its arguments. Accesses of a callee to module
//! and COMMON variables are not listed.

mod confined;
mod control;
mod file;
mod liveness;
mod model;
mod section;
mod subscripts;
mod summary;
mod uses;
mod values;
mod walk;

pub use file::FileAccesses;
pub use liveness::Liveness;
pub use model::{
    AccessKind, AccessLoop, AccessLoopId, AccessSubscript, DataAccess, LoopCounter, StatementPoint, SymbolicRange,
    UnitAccesses, ValueInfo, ValueOrigin,
};
pub use section::AccessSection;
pub use uses::inquired_expressions;
pub use values::OuterConstants;
