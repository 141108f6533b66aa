//! Reads the compiler options in the manifest of the Fortran Package Manager.

use std::path::{Path, PathBuf};

use camfort_source::FormChoice;
use toml::{Table, Value};

use super::command_line::CompilerOptions;

/// Returns the options for all files of the package in `directory`, and the directories of those files. Returns `None`
/// if the manifest is not valid TOML.
pub(super) fn parse(directory: &Path, manifest: &str) -> Option<(CompilerOptions, Vec<PathBuf>)> {
    let manifest = Value::Table(manifest.parse::<Table>().ok()?);
    let value = |keys: &[&str]| keys.iter().try_fold(&manifest, |table, key| table.get(key));
    let version = value(&["version"]).and_then(Value::as_str).unwrap_or("0");
    let macros = value(&["preprocess", "cpp", "macros"]).map(strings).unwrap_or_default();
    let includes = value(&["library", "include-dir"]).map_or_else(|| vec!["include"], strings);
    let form = match value(&["fortran", "source-form"]).and_then(Value::as_str) {
        Some("fixed") => Some(FormChoice::Fixed),
        Some("free") => Some(FormChoice::Free),
        _ => None,
    };
    let options = CompilerOptions {
        defines: macros.into_iter().map(|define| define.replace("{version}", version)).collect(),
        include_directories: includes.into_iter().map(|include| directory.join(include)).collect(),
        form,
        ..CompilerOptions::default()
    };
    let sources = ["src", "app", "test", "example"].into_iter().chain(named_directories(&manifest));
    Some((options, sources.map(|source| directory.join(source)).collect()))
}

/// Returns the directories of the targets and local dependencies in a part of a manifest.
fn named_directories(value: &Value) -> Vec<&str> {
    let direct_directories = ["source-dir", "path"].into_iter().filter_map(|key| value.get(key)?.as_str());
    let children = value.as_table().into_iter().flat_map(Table::values).chain(value.as_array().into_iter().flatten());
    direct_directories.chain(children.flat_map(named_directories)).collect()
}

/// Returns the strings in a TOML value that is either one string or an array of strings.
fn strings(value: &Value) -> Vec<&str> {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice).iter().filter_map(Value::as_str).collect()
}
