//! Adapts the shared options to each command, and arranges the help.

use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{Command, CommandFactory, FromArgMatches};

use super::command::Arguments;

/// The headings of the list of commands, each with its commands.
const COMMAND_GROUPS: [(&str, &[&str]); 3] = [
    ("Daily use", &["infer", "check", "guard", "lint", "explain"]),
    ("Further analyses", &["shapes", "requires", "inputs", "survey"]),
    ("Tooling", &["server", "clean", "completions", "man", "debug"]),
];

/// The options under a heading that `-h` shows. A command's own options have no heading.
const EVERYDAY_OPTIONS: [&str; 9] =
    ["globs", "baseline", "write_baseline", "since", "staged", "define", "include", "format", "select"];

/// Returns the shared options that would have no effect on a command. The command neither shows nor accepts them.
fn inapplicable_options(command: &str) -> &'static [&'static str] {
    match command {
        "shapes" => &["paper"],
        "requires" => &["paper", "primary_only"],
        "inputs" => &["paper", "solver"],
        "survey" => &["solver"],
        _ => &[],
    }
}

/// Returns the definition of the command line.
pub(super) fn command_definition() -> Command {
    let program = Arguments::command().mut_subcommands(|command| {
        let hidden_options = inapplicable_options(command.get_name());
        command.mut_args(|option| match option.get_id().as_str() {
            id if hidden_options.contains(&id) => option.hide(true),
            id if option.get_help_heading().is_none() || EVERYDAY_OPTIONS.contains(&id) => option,
            _ => option.hide_short_help(true),
        })
    });
    let (header, literal) = (*program.get_styles().get_header(), *program.get_styles().get_literal());
    let mut template = "{about}\n\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in COMMAND_GROUPS {
        template += &format!("\n{header}{heading}:{header:#}\n");
        for name in names {
            let description = program.find_subcommand(name).and_then(Command::get_about).unwrap_or_default();
            template += &format!("  {literal}{name:<11}{literal:#}  {description}\n");
        }
    }
    program.help_template(format!("{template}\n{header}Options:{header:#}\n{{options}}"))
}

/// Parses the arguments, the program's name first. An `Err` is a usage error, the help or the version.
pub(super) fn parse(arguments: impl IntoIterator<Item: Into<OsString> + Clone>) -> Result<Arguments, clap::Error> {
    let matches = command_definition().try_get_matches_from(arguments)?;
    if let Some((name, subcommand_matches)) = matches.subcommand()
        && let Some(id) = inapplicable_options(name)
            .iter()
            .find(|id| subcommand_matches.value_source(id) == Some(ValueSource::CommandLine))
    {
        let message = format!("`{name}` has no option '--{}'\n", id.replace('_', "-"));
        return Err(clap::Error::raw(ErrorKind::UnknownArgument, message));
    }
    Arguments::from_arg_matches(&matches)
}
