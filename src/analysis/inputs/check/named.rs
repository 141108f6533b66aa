//! Matches the data files on the command line to the files of a plan.

use std::path::{Path, PathBuf};

use super::facts::DataPath;
use crate::analysis::inputs::plan::Plan;

/// A file that a plan reads: its index, its unit and its name, where it has these.
pub type NamedFile<'p> = (usize, &'p str, &'p str);

/// Returns the files that a plan reads.
pub fn files(plan: &Plan) -> Vec<NamedFile<'_>> {
    let files = plan.files.iter().enumerate();
    files.map(|(index, file)| (index, file.unit.as_str(), file.name.as_deref().unwrap_or(""))).collect()
}

/// Splits `NAME=FILE` into the name of a plan's file and a path. `FILE` alone has no name.
pub fn split(typed: &str) -> (Option<&str>, &str) {
    match typed.split_once('=').filter(|(name, _)| !name.contains('/')) {
        Some((name, path)) => (Some(name), path),
        None => (None, typed),
    }
}

/// Matches a data file to a file of the plan: by the unit or name that the user specified, by its own name, or as the
/// only file.
pub fn data_path(plan: &Plan, name: Option<&str>, path: PathBuf) -> Option<DataPath> {
    let files = files(plan);
    let is_named = |it: &&NamedFile<'_>| match name {
        Some(name) => it.1 == name || it.2 == name || plan.files[it.0].expression.as_deref() == Some(name),
        None => true,
    };
    let is_same = |it: &&NamedFile<'_>| Path::new(it.2).file_name() == path.file_name();
    let named: Vec<NamedFile<'_>> = files.iter().filter(is_named).copied().collect();
    let same: Vec<usize> = named.iter().filter(is_same).map(|it| it.0).collect();
    let file = match (same.as_slice(), named.as_slice()) {
        ([file], _) | (_, [(file, ..)]) => *file,
        _ => return None,
    };
    Some(DataPath { file, path, text: None })
}
