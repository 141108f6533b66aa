//! Validates data files against a reading plan. [`check`] finds the faults, and [`findings()`] reports them.

mod checker;
mod conditions;
mod facts;
mod findings;
mod named;
mod read;

pub use checker::{CheckedData, check};
pub(super) use facts::{Catches, nearest_name};
pub use facts::{DataFault, DataPath, FactKind};
pub use findings::findings;
pub(super) use findings::{fault_message, stop_text};
pub use named::{data_path, files, split};
