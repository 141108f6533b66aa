//! The cache that persists between runs: the on-disk store, the hashes of a run's inputs, and reusable results.

mod database;
mod inputs;
mod results;
mod store;

pub use results::{Probed, ResultCache, ResultStore};
pub use store::Cache;
