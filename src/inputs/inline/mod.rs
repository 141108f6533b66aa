//! Inlines the callees of a main program into one graph. The entry point is [`assemble`].

mod not_inlined;
mod program;
mod targets;

pub(super) use program::{InlinedProgram, Sources, assemble};
