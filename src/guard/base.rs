//! The old version that `guard` compares a program with: another directory or a git revision.

use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow, bail};
use camfort_project::workspace::SourceOptions;
use camfort_project::workspace::discovery::Exclusions;
use camfort_project::workspace::program::{self, Versions};
use camfort_project::workspace::revision::{self, Revision};

/// Opens the old version that `--base` specifies. The files of the current program are given names that match the file
/// names in that version. If there is a `current` revision, it is the current program. `old_options` returns the
/// options that a revision's own configuration sets.
///
/// # Errors
///
/// If the base cannot be used for a comparison, or is both a path and a revision.
pub fn open_base(
    name: &str,
    named_paths: &[PathBuf],
    files: Vec<PathBuf>,
    current: Option<Revision>,
    (options, old_options): (&SourceOptions, &dyn Fn(&Revision) -> SourceOptions),
    exclusions: &Exclusions,
) -> anyhow::Result<Versions> {
    let path = Path::new(name);
    let first = named_paths.first().map_or(Path::new("."), PathBuf::as_path);
    let is_revision = revision::exists(name, first);
    // A change under review must not replace the revision that it is compared with by adding a directory `main`.
    if path.exists() && is_revision {
        bail!("'{name}' is both a path and a git revision: write './{name}' for the path, or the id of the commit");
    }
    if path.is_dir() && current.is_none() {
        return program::versions_from_directory(path, named_paths, options, exclusions);
    }

    let revision = match current {
        _ if is_revision => revision::read(name, first)?,
        // There is no HEAD before the first commit, so the old version is empty.
        Some(_) if name == "HEAD" => Revision::default(),
        _ if name == "HEAD" => revision::read(name, first)
            .map_err(|error| anyhow!("{error:#}: commit the old version, or pass its directory to --base"))?,
        _ => revision::read(name, first)
            .with_context(|| format!("cannot compare with '{name}', which is not a directory"))?,
    };
    let old_options = old_options(&revision);
    Ok(program::versions_from_revision(revision, current, named_paths, files, [&old_options, options], exclusions))
}
