//! The fixtures of `guard`.

pub mod changes;
pub mod clean_ups;
pub mod residence;
pub mod same_results;
