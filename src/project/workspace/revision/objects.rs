//! Parses git's listings of trees and of the index, and reads the objects that they name.

use std::collections::HashMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Component, Path, PathBuf};
use std::process::Stdio;

use anyhow::{Context, anyhow};

use super::{DifferentFiles, MAX_BYTES};
use crate::workspace::files;
use crate::workspace::git::{GitQuery, Repository, path_from_bytes};

/// The beginnings of git's modes for a regular file, a symbolic link and a submodule.
pub(super) const FILE_MODE: &str = "100";
pub(super) const LINK_MODE: &str = "120";
pub(super) const SUBMODULE_MODE: &str = "160";

/// Returns the error for a file of a revision whose contents the clone lacks.
pub(super) fn not_in_clone(path: &Path, revision: &str) -> anyhow::Error {
    anyhow!("this clone does not contain '{}' of '{revision}' (a partial clone?): fetch it first", path.display())
}

/// Whether a clone has the contents of an object.
pub(super) enum Availability {
    Present,
    Missing,
}

/// Returns the objects of a commit, or else of the index, by id. Present files larger than `max_bytes` are left out.
pub(super) fn inventory(
    repository: &Repository,
    commit: Option<&str>,
    max_bytes: u64,
) -> anyhow::Result<HashMap<String, Availability>> {
    let listing = repository.output(GitQuery::Inventory { commit, size_limit: max_bytes + 1 })?;
    let object = |line: &str| match line.strip_prefix('?') {
        Some(id) => (id.to_owned(), Availability::Missing),
        None => (line.to_owned(), Availability::Present),
    };
    Ok(String::from_utf8_lossy(&listing).lines().map(object).collect())
}

/// Splits an entry of a tree or of the index into its path and the fields before it.
pub(super) fn split_entry(entry: &[u8]) -> Option<(PathBuf, &str)> {
    let tab_offset = entry.iter().position(|&byte| byte == b'\t')?;
    Some((path_from_bytes(&entry[tab_offset + 1..]), std::str::from_utf8(&entry[..tab_offset]).ok()?))
}

/// Returns the path and id of each [entry](split_entry) of a listing whose mode starts with `mode`.
pub(super) fn objects<'l>(listing: &'l [u8], mode: &'l str) -> impl Iterator<Item = (PathBuf, &'l str)> {
    listing.split(|&byte| byte == 0).filter_map(split_entry).filter_map(move |(path, fields)| {
        // The fields are `MODE KIND ID` in a tree, and `MODE ID STAGE` in the index.
        let id = fields.split_ascii_whitespace().skip(1).find(|field| !matches!(*field, "blob" | "commit"))?;
        // A crafted tree can have an entry named `..`.
        let is_inside = path.components().all(|component| matches!(component, Component::Normal(_)));
        (fields.starts_with(mode) && is_inside).then_some((path, id))
    })
}

/// Returns the contents of the blobs that differ from their files in the work tree.
pub(super) fn different_blobs(
    repository: &Repository,
    name: &str,
    blobs: Vec<(PathBuf, &str)>,
) -> anyhow::Result<DifferentFiles> {
    let is_different = |path: &Path, bytes: &[u8]| files::read(path).ok().as_deref() != Some(bytes);
    let different_blobs = read_blobs(repository, name, blobs, &is_different)?;
    Ok(different_blobs.into_iter().map(|(path, bytes)| (path, Some(bytes))).collect())
}

/// Reads blobs, and returns those that `is_wanted` accepts, each with its path in the work tree.
pub(super) fn read_blobs(
    repository: &Repository,
    name: &str,
    blobs: Vec<(PathBuf, &str)>,
    is_wanted: &dyn Fn(&Path, &[u8]) -> bool,
) -> anyhow::Result<Vec<(PathBuf, Vec<u8>)>> {
    let mut wanted_blobs = Vec::new();
    let mut command = repository.command(GitQuery::Objects);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.spawn().context("cannot start git")?;
    let mut input = child.stdin.take().ok_or_else(|| anyhow!("cannot write to git"))?;
    let output = child.stdout.take().ok_or_else(|| anyhow!("cannot read the output of git"))?;
    let request: String = blobs.iter().map(|(_, id)| format!("{id}\n")).collect();
    let writer = std::thread::spawn(move || input.write_all(request.as_bytes()));
    let mut output = BufReader::new(output);
    for (path, _) in blobs {
        let mut header = String::new();
        output.read_line(&mut header)?;
        let size = header.split_ascii_whitespace().nth(2).and_then(|size| size.parse::<usize>().ok());
        let Some(size) = size.filter(|&size| size as u64 <= MAX_BYTES) else {
            let _ = child.kill();
            let _ = child.wait();
            return Err(not_in_clone(&path, name));
        };
        let mut bytes = vec![0; size + 1];
        output.read_exact(&mut bytes).context("git ended early")?;
        bytes.pop();
        let path = repository.root().join(path);
        if is_wanted(&path, &bytes) {
            wanted_blobs.push((path, bytes));
        }
    }
    drop(output);
    let _ = child.wait();
    let _ = writer.join();
    Ok(wanted_blobs)
}
