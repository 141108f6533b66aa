//! `camfort-rs man DIR`.

use std::path::Path;
use std::{fs, io};

use anyhow::Context;
use camfort_diagnostics::edit;

use super::arguments::ManArguments;
use super::{Exit, help};

/// Writes a man page for the program and a man page for each command.
pub(super) fn run(arguments: &ManArguments) -> anyhow::Result<Exit> {
    let directory = &arguments.directory;
    write_pages(directory).with_context(|| format!("cannot write the man pages to '{}'", directory.display()))?;
    Ok(Exit::Clean)
}

/// Generates the man pages in a temporary directory and copies them to `directory`. The generator does not write there
/// directly, because it follows every symbolic link.
fn write_pages(directory: &Path) -> io::Result<()> {
    edit::refuse_escaping_links(directory)?;
    fs::create_dir_all(directory)?;
    let staging_directory = tempfile::tempdir()?;
    clap_mangen::generate_to(help::command_definition(), staging_directory.path())?;
    for page in fs::read_dir(staging_directory.path())? {
        let page = page?;
        edit::write_new(&directory.join(page.file_name()), &fs::read(page.path())?)?;
    }
    Ok(())
}
