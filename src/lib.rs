//! The `camfort-rs` program: its command line, its language server, and `lint`, which combines all rule families.
//!
//! This is the top crate, and the only one that may use all others. `docs/ARCHITECTURE.md` describes the workspace.
//! Start with [`cli::run`].

pub mod cli;
pub mod lint;
mod rules;
pub mod server;

pub use rules::RULES;
