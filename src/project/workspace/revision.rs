//! An older revision of a git repository, or its staged files, read without changing the work tree or the index.
//!
//! Git supplies only objects and the listing of the index (module `git`). Contents are compared here, byte for byte,
//! and an unchanged file is read from the disk. Nothing is fetched, so it is an error if the clone lacks the revision,
//! one of its source files, or a file that these include. A partial clone may lack all other files.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Component, Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context, anyhow, bail};
use camfort_diagnostics::paths;

use super::discovery::{self, Exclusions};
use super::git::{GitQuery, Repository, path_from_bytes};
use super::{Files, SourceOptions, changes, files};

/// The maximum size of a source file that is read from a revision, in bytes.
const MAX_BYTES: u64 = 64 << 20;
/// The maximum size of an included file that is read from a revision, in bytes.
pub(super) const MAX_INCLUDE_BYTES: u64 = 4 << 20;

/// The files that differ between a revision and the work tree, each with its contents in the revision, or `None` if the
/// file was added later.
pub(super) type DifferentFiles = HashMap<PathBuf, Option<Vec<u8>>>;

/// The contents of a revision.
#[derive(Debug, Default)]
pub struct Revision {
    name: String,
    /// The root of the work tree.
    pub root: PathBuf,
    /// The revision's files, as sorted paths in the work tree.
    files: Vec<PathBuf>,
    /// The files that differ between this revision and the work tree.
    pub(super) different_files: Arc<DifferentFiles>,
    /// The files whose contents this clone lacks, each with whether an analysis has tried to read it.
    unavailable: Arc<BTreeMap<PathBuf, AtomicBool>>,
}

impl Revision {
    /// Returns whether the revision has a version of a file.
    pub fn contains(&self, path: &Path) -> bool {
        self.files.binary_search(&paths::canonical(path)).is_ok()
    }

    /// Returns the revision's version of a file, unless it is absent or too large.
    fn contents(&self, file: &Path) -> Option<Vec<u8>> {
        let read_unchanged = || is_comparable(file).then(|| files::read(file).ok())?;
        self.different_files.get(file).cloned().unwrap_or_else(read_unchanged)
    }

    /// Returns the files that a run on the named paths would have found in the revision.
    pub fn sources(&self, named_paths: &[PathBuf], exclusions: &Exclusions) -> Vec<PathBuf> {
        let real_paths: Vec<PathBuf> = named_paths.iter().map(|path| paths::canonical(path)).collect();
        let is_wanted = |file: &&PathBuf| {
            real_paths.iter().any(|path| match file.strip_prefix(path) {
                Ok(relative_path) if relative_path.as_os_str().is_empty() => true,
                Ok(relative_path) => discovery::is_fortran(file) && !exclusions.skips(path, relative_path),
                Err(_) => false,
            })
        };
        self.files.iter().filter(is_wanted).cloned().collect()
    }

    /// Returns the files of [`Revision::sources`] that no longer exist in the work tree.
    pub fn removed_sources(&self, named_paths: &[PathBuf], exclusions: &Exclusions) -> Vec<PathBuf> {
        let mut sources = self.sources(named_paths, exclusions);
        sources.retain(|file| self.different_files.contains_key(file) && !file.exists());
        sources
    }

    /// Returns options that read files as they were in the revision. A file that git does not track, such as a
    /// generated file or a file in a submodule, is read from the disk.
    pub fn source_options(&self, options: &SourceOptions) -> SourceOptions {
        let (different_files, unavailable) = (Arc::clone(&self.different_files), Arc::clone(&self.unavailable));
        let roots = options.roots.clone();
        let read = move |path: &Path| {
            // The path of a file in the revision may be a symbolic link in the work tree, and lead anywhere.
            let revision_path =
                Some(paths::normalised(path)).filter(|path| different_files.get(path).is_some_and(Option::is_some));
            let key = revision_path.unwrap_or_else(|| paths::canonical(path));
            if let Some(is_needed) = unavailable.get(&key) {
                is_needed.store(true, Ordering::Relaxed);
            }
            match different_files.get(&key) {
                Some(Some(bytes)) => Ok(bytes.clone()),
                None if roots.contains(path) => files::read(path),
                Some(None) | None => Err(io::Error::from(io::ErrorKind::NotFound)),
            }
        };
        SourceOptions { files: Files::new(read), ..options.clone() }
    }

    /// Checks that the analysis of the revision was complete.
    ///
    /// # Errors
    ///
    /// When the analysis has tried to read a file whose contents this clone lacks.
    pub fn check_complete(&self) -> anyhow::Result<()> {
        match self.unavailable.iter().find(|(_, is_needed)| is_needed.load(Ordering::Relaxed)) {
            Some((path, _)) => Err(not_in_clone(&paths::strip_root(&self.root, path), &self.name)),
            None => Ok(()),
        }
    }
}

fn not_in_clone(path: &Path, revision: &str) -> anyhow::Error {
    anyhow!("this clone does not contain '{}' of '{revision}' (a partial clone?): fetch it first", path.display())
}

/// Reads a revision of the repository in which a path lies.
///
/// # Errors
///
/// When there is no repository, no such revision, or a part of the revision is not in this clone.
pub fn read(name: &str, path: &Path) -> anyhow::Result<Revision> {
    let repository = Repository::containing(path)?;
    let root = repository.root().to_path_buf();
    let commit = commit_id(&repository, name)?;
    let incomplete_message = || format!("this clone lacks a part of '{name}' (a partial clone?): fetch it first");
    let tree = repository.output(GitQuery::Tree(&commit)).with_context(incomplete_message)?;
    let listed_paths = |listing: &[u8]| -> HashSet<PathBuf> {
        listing.split(|&byte| byte == 0).filter_map(split_entry).map(|(path, _)| path).collect()
    };
    let (revision_paths, tracked_paths) = (listed_paths(&tree), listed_paths(&repository.output(GitQuery::Index)?));
    // Files that were added later do not exist in the revision.
    let mut different_files: DifferentFiles =
        tracked_paths.difference(&revision_paths).map(|path| (root.join(path), None)).collect();
    let source_inventory = inventory(&repository, &commit, MAX_BYTES).with_context(incomplete_message)?;
    let other_inventory = inventory(&repository, &commit, MAX_INCLUDE_BYTES).with_context(incomplete_message)?;
    let (mut files, mut wanted_blobs, mut unavailable) = (Vec::new(), Vec::new(), BTreeMap::new());
    for (path, id) in tree.split(|&byte| byte == 0).filter_map(blob) {
        let (file, is_source) = (root.join(&path), discovery::is_fortran(&path));
        match if is_source { &source_inventory } else { &other_inventory }.get(id) {
            Some(Availability::Present) => wanted_blobs.push((path, id)),
            // A sparse checkout omits this file from both versions.
            Some(Availability::Missing) if tracked_paths.contains(&path) && !file.exists() => continue,
            Some(Availability::Missing) if is_source => return Err(not_in_clone(&path, name)),
            Some(Availability::Missing) => {
                different_files.insert(file.clone(), None);
                unavailable.insert(file.clone(), AtomicBool::new(false));
            }
            // The file is too large to be compared.
            None => {}
        }
        files.push(file);
    }
    different_files.extend(different_blobs(&repository, name, wanted_blobs)?);
    files.sort();
    let (different_files, unavailable) = (Arc::new(different_files), Arc::new(unavailable));
    Ok(Revision { name: name.to_owned(), root, files, different_files, unavailable })
}

/// Reads a revision to compare findings with. Renamed files appear under their names in `staged`, or else in the work
/// tree. `HEAD` is empty before the first commit.
///
/// # Errors
///
/// As for [`read`].
pub fn read_base(name: &str, path: &Path, staged: Option<&Revision>) -> anyhow::Result<Revision> {
    if name == "HEAD" && !exists(name, path) {
        // This query fails if git refuses the whole repository.
        return Repository::containing(path)?.output(GitQuery::IsShallow).map(|_| Revision::default());
    }
    let mut revision = read(name, path)?;
    let work_tree = Revision::default();
    let is_removed =
        |file: &&PathBuf| staged.map_or_else(|| !file.exists(), |index| index.files.binary_search(file).is_err());
    let removed_files = revision.files.iter().filter(is_removed);
    let mut old_texts =
        BTreeMap::from_iter(removed_files.filter_map(|file| Some((file.clone(), revision.contents(file)?))));
    let removed_texts = Vec::from_iter(old_texts.iter().map(|(file, text)| (file, &text[..])));
    let added_files = BTreeSet::from_iter(
        revision.different_files.keys().filter(|file| !removed_texts.is_empty() && !revision.contains(file)),
    );
    let added_texts =
        added_files.into_iter().filter_map(|file| Some((file.clone(), staged.unwrap_or(&work_tree).contents(file)?)));
    let renames = changes::renames(&removed_texts, added_texts);
    let different_files = Arc::make_mut(&mut revision.different_files);
    for file in &mut revision.files {
        if let Some(new) = renames.get(file) {
            // The old name stays readable, because the revision's INCLUDE lines use it.
            different_files.insert(new.clone(), old_texts.remove(file));
            file.clone_from(new);
        }
    }
    revision.files.sort();
    Ok(revision)
}

/// Reads the staged version of the files in a work tree.
///
/// # Errors
///
/// When there is no repository, or its index cannot be read.
pub fn read_staged(path: &Path) -> anyhow::Result<Revision> {
    let repository = Repository::containing(path)?;
    let (root, index) = (repository.root().to_path_buf(), repository.output(GitQuery::Index)?);
    let staged_blobs = index.split(|&byte| byte == 0).filter_map(blob);
    let mut files = Vec::from_iter(staged_blobs.clone().map(|(path, _)| root.join(path)));
    files.sort();
    let wanted_blobs = staged_blobs.filter(|(path, _)| is_comparable(&root.join(path))).collect();
    let different_files = Arc::new(different_blobs(&repository, "the index", wanted_blobs)?);
    Ok(Revision { root, files, different_files, ..Revision::default() })
}

/// Returns whether a path in the work tree is a regular file within the size limit.
fn is_comparable(file: &Path) -> bool {
    let limit = if discovery::is_fortran(file) { MAX_BYTES } else { MAX_INCLUDE_BYTES };
    file.symlink_metadata().is_ok_and(|metadata| metadata.is_file() && metadata.len() <= limit)
}

/// Returns whether a name is a revision of the repository that contains a path.
pub fn exists(name: &str, path: &Path) -> bool {
    Repository::containing(path).is_ok_and(|repository| repository.output(GitQuery::Commit(name)).is_ok())
}

/// Whether a clone has the contents of an object.
enum Availability {
    Present,
    Missing,
}

/// Returns the objects of a commit by id, without the files that are present and larger than `max_bytes`.
fn inventory(repository: &Repository, commit: &str, max_bytes: u64) -> anyhow::Result<HashMap<String, Availability>> {
    let listing = repository.output(GitQuery::Inventory { commit, size_limit: max_bytes + 1 })?;
    let object = |line: &str| match line.strip_prefix('?') {
        Some(id) => (id.to_owned(), Availability::Missing),
        None => (line.to_owned(), Availability::Present),
    };
    Ok(String::from_utf8_lossy(&listing).lines().map(object).collect())
}

/// Splits an entry of a tree or of the index into its path and the fields before it.
fn split_entry(entry: &[u8]) -> Option<(PathBuf, &str)> {
    let tab_offset = entry.iter().position(|&byte| byte == b'\t')?;
    Some((path_from_bytes(&entry[tab_offset + 1..]), std::str::from_utf8(&entry[..tab_offset]).ok()?))
}

/// Returns the path and id of the regular file in an [entry](split_entry), or `None` for a link or submodule.
fn blob(text: &[u8]) -> Option<(PathBuf, &str)> {
    let (path, fields) = split_entry(text)?;
    // The fields are `MODE KIND ID` in a tree, and `MODE ID STAGE` in the index.
    let id = fields.split_ascii_whitespace().skip(1).find(|&field| field != "blob")?;
    let is_file = fields.starts_with("100");
    // A crafted tree can have an entry named `..`.
    let is_inside = path.components().all(|component| matches!(component, Component::Normal(_)));
    (is_file && is_inside).then_some((path, id))
}

/// Returns the id of the commit that a revision name refers to.
fn commit_id(repository: &Repository, name: &str) -> anyhow::Result<String> {
    if let Ok(id) = repository.output(GitQuery::Commit(name)) {
        return Ok(String::from_utf8_lossy(&id).trim().to_owned());
    }
    // This fails too if git refuses the whole repository, and then its message gives the reason.
    let advice = match repository.output(GitQuery::IsShallow)?.starts_with(b"true") {
        true => ": this shallow clone may not contain it (try `git fetch --unshallow` or `git fetch --deepen N`)",
        false => "",
    };
    bail!("'{name}' is not a revision of the repository in '{}'{advice}", repository.root().display())
}

/// Returns the contents of the blobs that differ from their files in the work tree.
fn different_blobs(repository: &Repository, name: &str, blobs: Vec<(PathBuf, &str)>) -> anyhow::Result<DifferentFiles> {
    let mut different_files = DifferentFiles::new();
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
        if files::read(&path).ok().as_ref() != Some(&bytes) {
            different_files.insert(path, Some(bytes));
        }
    }
    drop(output);
    let _ = child.wait();
    let _ = writer.join();
    Ok(different_files)
}
