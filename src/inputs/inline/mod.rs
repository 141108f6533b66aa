//! Inlines the callees of a main program into one graph. The entry point is [`assemble`].

mod program;
mod targets;
mod unfollowed;

pub(super) use program::{InlinedProgram, Sources, assemble};
