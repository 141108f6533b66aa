//! The cache that persists between runs: the on-disk store, the record of a run's inputs, and per-file results.

mod database;
mod file_results;
mod inputs;
mod store;

pub use file_results::FileCache;
pub use inputs::{InputLog, InputRecord};
pub use store::Cache;
