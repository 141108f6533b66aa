//! The fixtures of `guard`.

pub mod changes;
pub mod normal_form;
pub mod same_results;
