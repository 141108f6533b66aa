//! `inputs`: finds the assumptions that a program makes about its input, and validates data files against them.
//!
//! This crate uses `camfort-project` and the crates below it, but no other analysis. Read its modules in this order:
//!
//! 1. `lower` turns each procedure into a graph of assignments, branches, loops, READs and failures (`code`).
//! 2. `inline` inlines the callees of a main program into one graph.
//! 3. `infer` finds the file of each READ and the conditions that must hold after it, and builds the [`Plan`].
//! 4. `check` executes a plan on data files. [`data`] reads the values and `evaluate` evaluates the conditions.
//! 5. [`namelists`] checks namelist groups against their declarations, without a plan. `validate` combines both checks.
//!
//! Entry points: [`Inputs`] → [`InputsOutcome`]; [`validate`](validate()) → [`Validation`].

mod analysis;
mod check;
mod code;
pub mod data;
mod evaluate;
mod expression;
mod infer;
mod inline;
mod lower;
pub mod namelists;
mod plan;
mod rules;
mod startup;
mod validate;

pub use analysis::{InputOptions, Inputs, InputsOutcome};
pub use check::{CheckedData, DataFault, DataPath, FactKind, check, data_path, files, findings, split};
pub use code::FileCode;
pub use expression::{
    DataExpression, DataOperator, DataSubscript, DataType, DataVariable, DataVariableId, InternalRead, Value, trimmed,
};
pub use plan::{
    Branch, Caught, Count, FailurePoint, Plan, PlanFile, PlanGroupVariable, PlanItem, PlanNeed, PlanSite, PlannedForm,
    ReadStep, Repeat, Step, is_known, plan_text, reads_nothing,
};
pub use validate::{FileValidation, InputFile, Validation, validate};
