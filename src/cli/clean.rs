//! `camfort-rs clean`: empties the cache.

use anyhow::Context;
use camfort_project::workspace::Cache;

use super::Exit;
use super::terminal::Terminal;

pub(super) fn run(terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let Some(directory) = Cache::directory() else {
        terminal.note("there is no cache directory");
        return Ok(Exit::Clean);
    };
    let directory_name = directory.display();
    let bytes = Cache::clear(&directory).with_context(|| format!("cannot empty the cache in '{directory_name}'"))?;
    terminal.note(&format!("removed {} kB from '{directory_name}'", bytes.div_ceil(1000)));
    Ok(Exit::Clean)
}
