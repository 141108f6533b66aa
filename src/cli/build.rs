//! Finds the build description of a run: the `fpm.toml` and `compile_commands.json` files that state compiler options.

use std::path::{Path, PathBuf};

use camfort_diagnostics::paths;
use camfort_project::workspace::{BuildDescription, SourceRoots};

use super::config::{MANIFEST_NAME, NO_FILE};

/// Reads the `fpm.toml` and the `compile_commands.json` of each of the `directories`. If the user named a `database`,
/// it is used instead of searching for one. Files found by searching are read only if they lie within the `roots`.
///
/// # Errors
///
/// When a compilation database can't be read or is malformed.
pub(super) fn read_build_description(
    directories: &[PathBuf],
    database: Option<&Path>,
    roots: &SourceRoots,
) -> anyhow::Result<BuildDescription> {
    let working_directory = std::env::current_dir().unwrap_or_default();
    let readable_path = |path: PathBuf| roots.contains(&path).then(|| paths::strip_root(&working_directory, &path));
    let mut description = BuildDescription::default();
    for directory in directories {
        if let Some(manifest) = readable_path(directory.join(MANIFEST_NAME)) {
            description.add_manifest(&manifest);
        }
        if database.is_none()
            && let Some(discovered_database) = BuildDescription::find_database(directory).and_then(readable_path)
        {
            description.add_database(&discovered_database)?;
        }
    }
    if let Some(named_database) = database.filter(|&path| path != Path::new(NO_FILE)) {
        description.add_database(named_database)?;
    }
    Ok(description)
}
