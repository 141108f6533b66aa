//! The documents, the schemas and the structure of the source tree.

mod documented_sessions;
mod documents;
mod exhaustive_matches;
mod guard_steps;
#[cfg(feature = "long-tests")]
mod long;
