//! The copies of the source files that `infer --output` writes.

use std::collections::{HashMap, HashSet};
use std::fs;
use std::path::{Component, Path, PathBuf};

use anyhow::{Context, bail};
use camfort_diagnostics::{edit, paths};
use camfort_project::workspace::Project;

use super::FileEdit;

/// Returns the path of a file's copy below `folder`. The file's path relative to the working directory is appended, or
/// else its whole path without `..`.
pub(super) fn copy_path(folder: &Path, path: &Path) -> PathBuf {
    let working_directory = std::env::current_dir().unwrap_or_default();
    let relative_path = path.strip_prefix(&working_directory).unwrap_or(path);
    let names = relative_path.components().filter(|component| matches!(component, Component::Normal(_)));
    folder.join(names.collect::<PathBuf>())
}

/// Returns an empty edit for each input file that is analysed through its hosts and has no edit, so that it is copied.
pub(super) fn unchanged_fragments(project: &Project, edits: &[FileEdit]) -> Vec<FileEdit> {
    let edited_paths: HashSet<PathBuf> = edits.iter().map(|edit| paths::canonical(&edit.path)).collect();
    let empty_edit = |path: &PathBuf| {
        let old = project.options().files.read(path).ok()?;
        Some(FileEdit { path: path.clone(), new: old.clone(), old, insertion_count: 0, changed_claims: Vec::new() })
    };
    let fragments = project.fragments().paths();
    fragments.filter(|path| !edited_paths.contains(&paths::canonical(path))).filter_map(empty_edit).collect()
}

pub(super) fn write_copy(path: &Path, text: &[u8]) -> anyhow::Result<()> {
    if let Some(parent) = path.parent() {
        let result = edit::refuse_escaping_links(parent).and_then(|()| fs::create_dir_all(parent));
        result.with_context(|| format!("'{}' could not be created", parent.display()))?;
    }
    edit::write_new(path, text).with_context(|| format!("'{}' could not be written", path.display()))
}

/// Fails if two files would get the same copy, or if a copy would overwrite its original.
pub(super) fn refuse_clashes(folder: &Path, files: &[PathBuf]) -> anyhow::Result<()> {
    let mut originals: HashMap<PathBuf, &PathBuf> = HashMap::new();
    for file in files {
        let copy = copy_path(folder, file);
        if copy.exists() && copy.canonicalize().ok() == file.canonicalize().ok() {
            bail!("--output '{}' would overwrite '{}' itself", folder.display(), file.display());
        }
        if let Some(other_file) = originals.insert(copy, file) {
            bail!("--output would write '{}' and '{}' to the same file", other_file.display(), file.display());
        }
    }
    Ok(())
}
