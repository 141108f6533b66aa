//! Two versions of a program. Corresponding files get the same name, wherever each version is stored.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use anyhow::bail;
use camfort_diagnostics::paths;
use walkdir::WalkDir;

use super::discovery::{self, Exclusions};
use super::revision::{MAX_INCLUDE_BYTES, Revision};
use super::{SourceOptions, files};

/// A file of a program.
#[derive(Clone, Debug)]
pub struct SourceFile {
    /// The path from which the file is read.
    pub path: PathBuf,
    /// The name that identifies the file in both versions: its path from the program's root, with forward slashes.
    pub name: String,
}

/// A program: its files, and how they are read.
#[derive(Debug)]
pub struct Program {
    pub files: Vec<SourceFile>,
    pub options: SourceOptions,
    /// The git revision from which the program is read, if any.
    pub revision: Option<Revision>,
    /// The directories that are searched for changed include files.
    roots: Vec<PathBuf>,
}

impl Program {
    /// Creates a program whose files are named relative to a directory.
    fn relative_to_directory(files: Vec<PathBuf>, options: &SourceOptions, directory: &Path) -> Self {
        let real_directory = directory.canonicalize().unwrap_or_else(|_| directory.to_path_buf());
        let name = |path: &Path| {
            let resolved = path.canonicalize().unwrap_or_else(|_| paths::normalised(path));
            paths::text(resolved.strip_prefix(&real_directory).unwrap_or(path))
        };
        let files = files.into_iter().map(|path| SourceFile { name: name(&path), path }).collect();
        Program { files, options: options.clone(), revision: None, roots: Vec::new() }
    }

    pub fn paths(&self) -> Vec<PathBuf> {
        self.files.iter().map(|file| file.path.clone()).collect()
    }

    /// Returns whether a file of this program is unchanged in the other version, where its contents are `bytes`.
    pub fn is_same_file(&self, file: &SourceFile, bytes: &[u8]) -> bool {
        self.options.files.read(&file.path).is_ok_and(|own_bytes| own_bytes == bytes)
    }

    /// Returns the lower-case file stems of the non-Fortran files that differ between this program and `other`. A
    /// source file that includes such a file counts as changed too.
    pub fn changed_includes(&self, other: &Program) -> Vec<String> {
        let stem = |path: &Path| path.file_stem().map(|stem| stem.to_string_lossy().to_lowercase());
        let is_not_fortran = |path: &Path| !discovery::is_fortran(path);
        if let Some(revision) = &self.revision {
            let paths = revision.changed_paths().chain(other.revision.iter().flat_map(Revision::changed_paths));
            return paths.filter(|path| is_not_fortran(path)).filter_map(|path| stem(path)).collect();
        }
        let non_fortran_files = |program: &Program| {
            let mut files: HashMap<PathBuf, PathBuf> = HashMap::new();
            for root in &program.roots {
                for entry in WalkDir::new(root).into_iter().filter_map(Result::ok) {
                    let is_small = entry
                        .metadata()
                        .is_ok_and(|metadata| metadata.is_file() && metadata.len() <= MAX_INCLUDE_BYTES);
                    if is_small && is_not_fortran(entry.path()) {
                        let relative_path = entry.path().strip_prefix(root).unwrap_or(entry.path()).to_path_buf();
                        files.insert(relative_path, entry.into_path());
                    }
                }
            }
            files
        };
        let (own_files, other_files) = (non_fortran_files(self), non_fortran_files(other));
        let read = |path: Option<&PathBuf>| path.and_then(|path| files::read(path).ok());
        let is_changed =
            |relative_path: &&PathBuf| read(own_files.get(*relative_path)) != read(other_files.get(*relative_path));
        let mut names: Vec<String> =
            own_files.keys().chain(other_files.keys()).filter(is_changed).filter_map(|path| stem(path)).collect();
        names.sort();
        names.dedup();
        names
    }
}

/// The old and new versions of a program.
#[derive(Debug)]
pub struct Versions {
    pub old: Program,
    pub new: Program,
}

impl Versions {
    /// Returns the source files of the old and the new project that the named paths leave out. `base` is the directory
    /// of the old version, unless that is a revision.
    pub fn other_files(&self, base: &Path, named_paths: &[PathBuf], exclusions: &Exclusions) -> [Vec<PathBuf>; 2] {
        let mut old = match &self.old.revision {
            Some(revision) => revision.sources(self.new.options.roots.projects(), exclusions),
            None => discovery::find(&[base.to_path_buf()], exclusions).files,
        };
        let named_files: HashSet<PathBuf> = self.old.files.iter().map(|file| paths::normalised(&file.path)).collect();
        old.retain(|path| !named_files.contains(&paths::normalised(path)));
        let mut new = discovery::other_project_files(named_paths, exclusions);
        let named_files: HashSet<&PathBuf> = self.new.files.iter().map(|file| &file.path).collect();
        new.retain(|path| {
            !named_files.contains(path) && self.new.revision.as_ref().is_none_or(|index| index.contains(path))
        });
        [old, new]
    }
}

/// Pairs the program at these paths with its version in another directory. Each path is looked up below that directory.
/// A single path that is not found there corresponds to the directory itself.
///
/// # Errors
///
/// When none of the paths exists in that directory, or no file is found.
pub fn versions_from_directory(
    base: &Path,
    named_paths: &[PathBuf],
    options: &SourceOptions,
    exclusions: &Exclusions,
) -> anyhow::Result<Versions> {
    let counterpart = |path: &Path| {
        let old_path = base.join(path);
        if path.is_relative() && old_path.exists() {
            return Some(old_path);
        }
        (named_paths.len() == 1 && path.is_dir()).then(|| base.to_path_buf())
    };
    let mut programs = (Vec::new(), Vec::new());
    let mut roots = (Vec::new(), Vec::new());
    for path in named_paths {
        let label = |root: &Path, file: &Path| {
            let relative_path = file.strip_prefix(root).unwrap_or(file);
            let full_path = if named_paths.len() == 1 { relative_path.to_path_buf() } else { path.join(relative_path) };
            paths::text(&full_path)
        };
        if let Some(old_root) = counterpart(path) {
            let old_files = discovery::find(std::slice::from_ref(&old_root), exclusions);
            let source_file = |file: PathBuf| SourceFile { name: label(&old_root, &file), path: file };
            programs.0.extend(old_files.files.into_iter().map(source_file));
            roots.0.push(old_root);
        }
        let new_files = discovery::find(std::slice::from_ref(path), exclusions);
        programs.1.extend(new_files.files.into_iter().map(|file| SourceFile { name: label(path, &file), path: file }));
        roots.1.push(path.clone());
    }
    if roots.0.is_empty() {
        bail!("none of the paths is below '{}'", base.display());
    }
    if programs.0.is_empty() {
        bail!("'{}' has no Fortran file below these paths, so there is nothing to compare with", base.display());
    }
    let mut base_options = options.clone();
    for directory in &mut base_options.include_directories {
        let base_directory = base.join(&*directory);
        if directory.is_relative() && base_directory.exists() {
            *directory = base_directory;
        }
    }
    let program = |files, options, roots| Program { files, options, revision: None, roots };
    Ok(Versions { old: program(programs.0, base_options, roots.0), new: program(programs.1, options.clone(), roots.1) })
}

/// Pairs the files that were found at these paths, or else their `staged` versions, with their versions in a revision.
/// The two `options` read the old and the new version.
pub fn versions_from_revision(
    revision: Revision,
    staged: Option<Revision>,
    named_paths: &[PathBuf],
    files: Vec<PathBuf>,
    [old_options, options]: [&SourceOptions; 2],
    exclusions: &Exclusions,
) -> Versions {
    let mut new = Program::relative_to_directory(files, options, &revision.root);
    if let Some(index) = staged {
        new.files.retain(|file| index.contains(&file.path));
        (new.options, new.revision) = (index.source_options(options), Some(index));
    }
    Versions { old: revision_program(revision, named_paths, old_options, exclusions), new }
}

/// Creates the program of a revision. Unchanged files are read from the work tree.
fn revision_program(
    revision: Revision,
    named_paths: &[PathBuf],
    options: &SourceOptions,
    exclusions: &Exclusions,
) -> Program {
    let name = |path: &Path| paths::text(path.strip_prefix(&revision.root).unwrap_or(path));
    let sources = revision.sources(named_paths, exclusions);
    let files = sources.into_iter().map(|path| SourceFile { name: name(&path), path }).collect();
    Program { files, options: revision.source_options(options), revision: Some(revision), roots: Vec::new() }
}
