//! `inputs`: finds the assumptions that a program makes about its input, and validates data files against them.
//!
//! 1. `lower` turns each procedure into a graph of assignments, branches, loops, READs and failures (`code`).
//! 2. `program` inlines the callees of a main program into one graph. `constants`, `connections` and `files` find the
//!    unit and the file of each READ.
//! 3. `conditions` computes the conditions that must hold after each READ, as weakest preconditions. `structure` turns
//!    the graph into a tree of steps, the [`Plan`].
//! 4. `check` executes a plan on data files. [`data`] reads the values and `evaluate` evaluates the conditions.
//!
//! Entry points: [`Inputs`] → [`InputsOutcome`]; [`check`](check()) → [`CheckedData`].

mod analysis;
mod arithmetic;
mod blocks;
mod cells;
mod check;
mod check_read;
mod code;
mod conditions;
mod connections;
mod constants;
pub mod data;
mod evaluate;
mod expression;
mod expression_text;
mod facts;
mod files;
mod findings;
mod functions;
mod lower;
mod lower_call;
mod lower_expression;
mod lower_flow;
mod lower_io;
mod lower_module;
mod lower_references;
mod named;
mod plan;
mod plan_text;
mod program;
mod reads;
mod renaming;
mod rules;
mod simplify;
mod slice;
mod statuses;
mod structure;
mod structure_loops;
mod structure_reads;
mod targets;
mod types;
mod unfollowed;
mod value;
mod ways;

pub use analysis::{InputOptions, Inputs, InputsOutcome};
pub use check::{CheckedData, check};
pub use code::FileCode;
pub use expression::{DataExpression, DataOperator, DataSubscript, DataVariable, DataVariableId};
pub use facts::{DataFault, DataPath, FactKind};
pub use findings::findings;
pub use named::{data_path, files, split};
pub use plan::*;
pub use plan_text::{is_known, plan_text, reads_nothing};
pub use value::{DataType, Value, trimmed};
