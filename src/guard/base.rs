//! The old version that `guard` compares a program with: a lock file, another directory, or a git revision.

use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use camfort_project::workspace::discovery::Exclusions;
use camfort_project::workspace::program::{self, Program, Versions};
use camfort_project::workspace::{SourceOptions, files, revision};

use super::{Snapshot, lock};

/// The version that a program is compared with.
#[derive(Debug)]
pub enum Base {
    /// A lock file.
    Lock(Snapshot),
    /// The source files of a directory or a git revision.
    Program(Box<Program>),
}

/// Opens the old version that `--base` specifies. The files of the current program are given names that match the file
/// names in that version.
///
/// # Errors
///
/// If the base cannot be used for a comparison, or is both a path and a revision.
pub fn open(
    name: &str,
    named: &[PathBuf],
    files: Vec<PathBuf>,
    options: &SourceOptions,
    exclusions: &Exclusions,
) -> anyhow::Result<(Base, Program)> {
    let path = Path::new(name);
    // A change under review must not replace the revision that it is compared with by adding a directory `main`.
    if path.exists() && named.first().is_some_and(|first| revision::exists(name, first)) {
        bail!("'{name}' is both a path and a git revision: write './{name}' for the path, or the id of the commit");
    }
    if path.is_dir() {
        let Versions { before, now } = program::with_directory(path, named, options, exclusions)?;
        return Ok((Base::Program(Box::new(before)), now));
    }
    if path.is_file() {
        let text = files::read_text(path).with_context(|| format!("cannot read '{name}'"))?;
        if !lock::is_lock(&text) {
            bail!("'{name}' is not a camfort-rs lock file (create one with `guard --save FILE`)");
        }
        let snapshot = lock::read(&text).with_context(|| format!("'{name}'"))?;
        if snapshot.units.is_empty() {
            bail!("'{name}' contains no program unit, so there is nothing to compare with");
        }
        return Ok((Base::Lock(snapshot), Program::beside(files, options, path)));
    }
    let Versions { before, now } = program::with_revision(name, named, files, options, exclusions)
        .with_context(|| format!("'{name}' is neither a directory nor a file"))?;
    Ok((Base::Program(Box::new(before)), now))
}
