//! Validates data files against a reading plan. [`check`] finds the faults, and [`findings()`] reports them.

mod checker;
mod conditions;
mod facts;
mod findings;
mod named;
mod read;

pub use checker::{CheckedData, check};
pub use facts::{Catches, DataFault, DataPath, FactKind, nearest_name};
pub use findings::{fault_message, findings};
pub use named::{data_path, files, split};
