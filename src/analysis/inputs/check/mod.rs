//! Validates data files against a reading plan. [`check`] finds the faults, and [`findings()`] reports them.

mod checker;
mod facts;
mod findings;
mod named;
mod read;

pub use checker::{CheckedData, check};
pub use facts::{DataFault, DataPath, FactKind};
pub use findings::findings;
pub use named::{data_path, files, split};
