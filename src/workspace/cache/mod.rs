//! Results that outlive a run: the store, the record of a run's inputs, and the results of single files.

mod file_results;
mod inputs;
mod store;

pub use file_results::FileCache;
pub use inputs::{InputLog, InputRecord};
pub use store::Cache;
