//! An older revision of a git repository, or its staged files, read without changing the work tree or the index.
//!
//! Git supplies only objects and the listing of the index (module `git`). Contents are compared here, byte for byte,
//! and an unchanged file is read from the disk. Nothing is fetched, so it is an error if the clone lacks the revision,
//! one of its source files, or a file that these include. A partial clone may lack all other files.
//!
//! A revision has its own symbolic links and the commits of its submodules. Of the files that git does not track, it
//! has only the ignored ones, which are taken to be generated.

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

/// The beginnings of git's modes for a regular file, a symbolic link and a submodule.
const FILE_MODE: &str = "100";
const LINK_MODE: &str = "120";
const SUBMODULE_MODE: &str = "160";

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
    /// The paths that the revision has in another form than the work tree.
    paths: Arc<DifferentPaths>,
    /// The files whose contents this clone lacks, each with whether an analysis has tried to read it.
    unavailable: Arc<BTreeMap<PathBuf, AtomicBool>>,
}

/// The differences between the directory trees of a revision and the work tree.
#[derive(Clone, Debug, Default)]
struct DifferentPaths {
    /// The revision's symbolic links that the work tree lacks or points elsewhere, each with its target.
    links: HashMap<PathBuf, PathBuf>,
    /// The untracked files and the added submodules.
    absent: HashSet<PathBuf>,
}

impl DifferentPaths {
    /// Follows the revision's own links in a path. Returns `None` if the path has none.
    fn follow_links(&self, path: &Path) -> Option<PathBuf> {
        /// The number of links in one path at which Linux gives up too.
        const MAX_LINKS: usize = 40;
        let follow_one = |path: &PathBuf| {
            path.ancestors().find_map(|ancestor| {
                let directory = paths::canonical(ancestor.parent()?);
                let target = directory.join(self.links.get(&directory.join(ancestor.file_name()?))?);
                Some(paths::normalised(&target.join(path.strip_prefix(ancestor).ok()?)))
            })
        };
        let start = (!self.links.is_empty()).then(|| paths::normalised(path));
        std::iter::successors(start, follow_one).skip(1).take(MAX_LINKS).last()
    }

    /// Returns the key of a file in the revision.
    fn resolve(&self, path: &Path, different_files: &DifferentFiles) -> PathBuf {
        let path = self.follow_links(path).unwrap_or_else(|| paths::normalised(path));
        // The path of a file in the revision may be a symbolic link in the work tree, and lead anywhere.
        if different_files.contains_key(&path) || self.absent.contains(&path) { path } else { paths::canonical(&path) }
    }

    /// Returns the contents of a resolved path in the revision, or `None` if they are those on the disk.
    fn contents(&self, key: &Path, different_files: &DifferentFiles) -> Option<io::Result<Vec<u8>>> {
        let is_absent = || key.ancestors().any(|ancestor| self.absent.contains(ancestor));
        let contents = different_files.get(key).cloned().or_else(|| is_absent().then_some(None))?;
        Some(contents.ok_or_else(|| io::ErrorKind::NotFound.into()))
    }
}

impl Revision {
    /// Returns the revision's version of a file, or `None` if it is the one on the disk.
    pub fn different_contents(&self, path: &Path) -> Option<io::Result<Vec<u8>>> {
        self.paths.contents(&self.paths.resolve(path, &self.different_files), &self.different_files)
    }

    /// Returns the paths that the revision has with other contents than the work tree.
    pub(super) fn changed_paths(&self) -> impl Iterator<Item = &PathBuf> {
        self.different_files.keys().chain(self.paths.links.keys())
    }

    /// Adds the links and the submodules in a listing of this revision, and marks the untracked files as absent.
    /// `read_submodule` reads a submodule, given its directory and its commit.
    fn add_structure(
        &mut self,
        repository: &Repository,
        listing: &[u8],
        read_submodule: &dyn Fn(&Path, &str) -> anyhow::Result<Revision>,
    ) -> anyhow::Result<()> {
        let links = objects(listing, LINK_MODE).collect();
        let is_different = |path: &Path, target: &[u8]| path.read_link().ok() != Some(path_from_bytes(target));
        let links = read_blobs(repository, &self.name, links, &is_different)?.into_iter();
        let links = links.map(|(path, target)| (path, path_from_bytes(&target))).collect();
        let untracked_files = repository.output(GitQuery::Untracked)?;
        let untracked_files = untracked_files.split(|&byte| byte == 0).filter(|path| !path.is_empty());
        let own_links: HashSet<PathBuf> = objects(listing, LINK_MODE).map(|(path, _)| self.root.join(path)).collect();
        let untracked_files = untracked_files.map(|path| self.root.join(path_from_bytes(path)));
        let absent =
            untracked_files.filter(|path| self.files.binary_search(path).is_err() && !own_links.contains(path));
        let mut paths = DifferentPaths { links, absent: absent.collect() };
        for (path, commit) in objects(listing, SUBMODULE_MODE) {
            let directory = self.root.join(&path);
            // A submodule that is not checked out is missing from both versions.
            if directory.join(".git").exists() && paths::canonical(&directory) == directory {
                let submodule =
                    read_submodule(&directory, commit).with_context(|| format!("submodule '{}'", path.display()))?;
                self.files.extend(submodule.files);
                Arc::make_mut(&mut self.different_files).extend(Arc::unwrap_or_clone(submodule.different_files));
                paths.links.extend(submodule.paths.links.clone());
                paths.absent.extend(submodule.paths.absent.iter().cloned());
            }
        }
        self.files.sort();
        self.paths = Arc::new(paths);
        Ok(())
    }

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

    /// Returns options that read files as they were in the revision.
    pub fn source_options(&self, options: &SourceOptions) -> SourceOptions {
        let (different_files, unavailable) = (Arc::clone(&self.different_files), Arc::clone(&self.unavailable));
        let (roots, paths) = (options.roots.clone(), Arc::clone(&self.paths));
        let files = Files::new(move |path| {
            let key = paths.resolve(path, &different_files);
            if let Some(is_needed) = unavailable.get(&key) {
                is_needed.store(true, Ordering::Relaxed);
            }
            let link_target = paths.follow_links(path);
            match paths.contents(&key, &different_files) {
                _ if link_target.is_some() && !roots.contains_real_path(&key) => Err(io::ErrorKind::NotFound.into()),
                Some(contents) => contents,
                None if link_target.is_some() || roots.contains(path) => files::read(&key),
                None => Err(io::ErrorKind::NotFound.into()),
            }
        });
        let removed_files = self.changed_paths().filter(|path| path.symlink_metadata().is_err()).cloned().collect();
        SourceOptions { headers: options.headers.in_version(files.clone(), removed_files), files, ..options.clone() }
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
    let added_paths = Vec::from_iter(tracked_paths.difference(&revision_paths).map(|path| root.join(path)));
    let (added_submodules, added_files): (Vec<_>, Vec<_>) = added_paths.into_iter().partition(|path| path.is_dir());
    let mut different_files: DifferentFiles = added_files.into_iter().map(|path| (path, None)).collect();
    let source_inventory = inventory(&repository, &commit, MAX_BYTES).with_context(incomplete_message)?;
    let other_inventory = inventory(&repository, &commit, MAX_INCLUDE_BYTES).with_context(incomplete_message)?;
    let (mut files, mut wanted_blobs, mut unavailable) = (Vec::new(), Vec::new(), BTreeMap::new());
    for (path, id) in objects(&tree, FILE_MODE) {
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
    let mut revision =
        Revision { name: name.to_owned(), root, files, different_files, unavailable, paths: Arc::default() };
    revision.add_structure(&repository, &tree, &|directory, commit| read(commit, directory))?;
    Arc::make_mut(&mut revision.paths).absent.extend(added_submodules);
    Ok(revision)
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
    let mut files = Vec::from_iter(objects(&index, FILE_MODE).map(|(path, _)| root.join(path)));
    files.sort();
    let is_removed_source =
        |path: &Path| discovery::is_fortran(path) && path.parent().is_some_and(Path::is_dir) && !path.exists();
    let is_wanted = |path: &Path| is_comparable(path) || is_removed_source(path);
    let wanted_blobs = objects(&index, FILE_MODE).filter(|(path, _)| is_wanted(&root.join(path))).collect();
    let name = "the index".to_owned();
    let different_files = Arc::new(different_blobs(&repository, &name, wanted_blobs)?);
    let mut revision = Revision { name, root, files, different_files, ..Revision::default() };
    revision.add_structure(&repository, &index, &|directory, commit| read(commit, directory))?;
    Ok(revision)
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

/// Returns the path and id of each [entry](split_entry) of a listing whose mode starts with `mode`.
fn objects<'l>(listing: &'l [u8], mode: &'l str) -> impl Iterator<Item = (PathBuf, &'l str)> {
    listing.split(|&byte| byte == 0).filter_map(split_entry).filter_map(move |(path, fields)| {
        // The fields are `MODE KIND ID` in a tree, and `MODE ID STAGE` in the index.
        let id = fields.split_ascii_whitespace().skip(1).find(|field| !matches!(*field, "blob" | "commit"))?;
        // A crafted tree can have an entry named `..`.
        let is_inside = path.components().all(|component| matches!(component, Component::Normal(_)));
        (fields.starts_with(mode) && is_inside).then_some((path, id))
    })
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
    let is_different = |path: &Path, bytes: &[u8]| files::read(path).ok().as_deref() != Some(bytes);
    let different_blobs = read_blobs(repository, name, blobs, &is_different)?;
    Ok(different_blobs.into_iter().map(|(path, bytes)| (path, Some(bytes))).collect())
}

/// Reads blobs, and returns those that `is_wanted` accepts, each with its path in the work tree.
fn read_blobs(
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
