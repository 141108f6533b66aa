//! The options with which the project's build compiles each file, read from `compile_commands.json` and `fpm.toml`.
//!
//! Nothing in these files is executed.

mod command_line;
mod compile_commands;
mod compiler;
mod description;
mod dialect;
mod fpm;
mod spelling;
mod unmodelled;

pub use command_line::ReadResponseFile;
pub use description::{BuildDescription, ListedOptions};
pub use unmodelled::{OptionEffect, UnmodelledOption};
