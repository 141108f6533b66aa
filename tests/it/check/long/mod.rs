//! The long tests of `check`: edits that specifications must reject or accept.

mod mutants;
mod preserving_edits;
