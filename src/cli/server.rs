//! `camfort-rs server`: the settings of the language server, and its streams.

use std::path::PathBuf;

use anyhow::anyhow;
use camfort_project::workspace::{Driver, discovery};
use camfort_stencil::StencilOptions;
use clap::Args;

use super::Exit;
use super::arguments::{ExcludeArguments, SourceArguments};
use super::flags::Flags;
use super::settings::Settings;
use camfort_server::{GuardSettings, ServerSettings};

/// Arguments of `server`.
#[derive(Args, Debug)]
pub(super) struct ServerArguments {
    /// Use standard input and output; this is always the case, but some editors pass the option
    #[arg(long, hide = true)]
    pub stdio: bool,
    #[command(flatten)]
    pub exclude: ExcludeArguments,
    #[command(flatten)]
    pub source: SourceArguments,
}

/// Serves an editor until it shuts the server down.
pub(super) fn run(arguments: &ServerArguments) -> anyhow::Result<Exit> {
    let driver = Driver::new(None)?;
    let (connection, writer) = camfort_server::stdio()?;
    let serve_result = camfort_server::serve(&connection, driver, &|roots| load_settings(arguments, roots));
    // The writer thread ends when all senders have been dropped.
    drop(connection);
    let write_result = writer.join().map_err(|_| anyhow!("internal error while writing to the editor"));
    serve_result?;
    write_result??;
    Ok(Exit::Clean)
}

/// Loads the settings and files of the given folders.
fn load_settings(arguments: &ServerArguments, roots: &[PathBuf]) -> anyhow::Result<ServerSettings> {
    let working_directory = [PathBuf::from(".")];
    let named_paths = if roots.is_empty() { &working_directory[..] } else { roots };
    let flags =
        Flags { source: arguments.source.clone(), exclude: arguments.exclude.globs.clone(), ..Flags::default() };
    let settings = Settings::load(named_paths, flags)?;
    let exclusions = settings.exclusions(None)?;
    // Without a folder, only open documents are analysed.
    let paths = discovery::find(roots, &exclusions).files;
    let assist = settings.check_options();
    let lint = settings.lint_options();
    let inputs = settings.input_options();
    let Settings { source, stencils: StencilOptions { rules, levels, .. }, data_files, baseline, .. } = settings;
    let guard = Some(GuardSettings { exclusions, rules, levels });
    Ok(ServerSettings { source, paths, assist, lint, inputs, data: data_files, guard, baseline })
}
