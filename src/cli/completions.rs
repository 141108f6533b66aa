//! `camfort-rs completions SHELL`.

use super::arguments::CompletionsArguments;
use super::terminal::Terminal;
use super::{Exit, help};

pub(super) fn run(arguments: &CompletionsArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let mut script = Vec::new();
    clap_complete::generate(arguments.shell, &mut help::command_definition(), "camfort-rs", &mut script);
    terminal.print(&script)?;
    Ok(Exit::Clean)
}
