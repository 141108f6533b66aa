//! An interpreter for Fortran: runs a whole small program, or one procedure on invented inputs.
//!
//! This crate uses `camfort-project` and the front end. It does not compare versions and reports no findings. It
//! performs no input, output or system call for the interpreted code, has budgets for steps, depth and memory, and is
//! deterministic. Code that it does not model ends a run with [`HaltKind::NotModelled`]. It invents the inputs of a
//! procedure, and the reals that a callee may change if that callee is not executed.
//!
//! Entry points: [`run_program`], [`whole_program::run_on_files`] and [`run_procedure`]. Read the modules in this
//! order:
//!
//! 1. [`program`]: the files, declarations and procedures, loaded on demand.
//! 2. [`hash`], `fingerprint`, `forms` and [`value`]: an integer carries its dependence on the inputs, and a real is a
//!    pair of its floating-point value and its exact value.
//! 3. [`trace`]: the graph of the operations and statements that led to each value.
//! 4. [`inputs`]: invents the inputs of a procedure, and learns from each run which sizes are valid.
//! 5. [`probe`]: watches operands and statements.
//! 6. [`execution`]: the result of a run. [`parallel`] is the part that concerns directives, and [`precision`] the
//!    part that concerns single precision.
//! 7. `machine`: the language. It leaves everything else to a *world*.
//! 8. `trial`: the world of one procedure on invented inputs. [`whole_program`] is the world of a complete program.
//!
//! # Design
//!
//! - *Expressions are lowered on first use.* A run visits a small part of a large program, so lowering whole procedures
//!   would cost more than it saves.
//! - *Variables are created on first use.* The value of an input is a hash of its name and subscripts, so two versions
//!   see the same inputs in whatever order they read them.
//! - *Sizes are learnt, not deduced.* An integer carries its linear dependence on the integer inputs. A subscript that
//!   is out of bounds thus gives a constraint, and the run is repeated with inputs that satisfy it. This works through
//!   copies, calls and macros, where a static analysis of each idiom would not.

#![warn(missing_docs)]

pub mod execution;
mod fingerprint;
mod format;
mod forms;
pub mod hash;
pub mod inputs;
mod label;
mod machine;
pub mod parallel;
pub mod precision;
pub mod probe;
pub mod program;
pub mod trace;
mod trial;
pub mod value;
pub mod whole_program;

pub use execution::{Execution, Fault, Halt, HaltKind};
pub use label::Label;
pub use trial::{
    Axis, DummyRole, Environment, Excerpt, Extent, KnownChanges, Layout, Margins, Move, Trial, run_procedure,
};
pub use whole_program::{Holder, initial_values, run_program};
