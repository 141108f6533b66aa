//! Validates data files against a reading plan. [`check_data_files`] finds the faults, and [`findings()`] reports them.

mod checker;
mod conditions;
mod facts;
mod findings;
mod named;
mod read;

pub use checker::{CheckedData, check_data_files};
pub use facts::{DataFault, DataFaultKind, DataPath};
pub(super) use facts::{ErrorReaction, nearest_name};
pub use findings::findings;
pub(super) use findings::{fault_message, quoted, stop_text};
pub(crate) use named::candidate_inputs;
pub(crate) use named::data_path;
pub use named::{named_files, split_argument};
