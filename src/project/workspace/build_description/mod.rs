//! The options with which the project's build compiles each file, read from `compile_commands.json` and `fpm.toml`.
//!
//! Nothing in these files is executed.

mod command_line;
mod compile_commands;
mod description;
mod fpm;

pub(super) use command_line::macro_name;
pub use description::BuildDescription;
