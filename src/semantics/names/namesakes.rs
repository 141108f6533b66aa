//! Chooses between modules with the same name.
//!
//! Large projects often have several, such as one for each dynamical core of a climate model. A USE refers to the
//! nearest candidate in the directory tree: the shallowest candidate below the innermost directory that contains both
//! the using file and a candidate. Modules that are equally near form a *tie*, which has its own module id.
//!
//! A build description takes precedence: a USE refers to the module in the same target or module directory. Without
//! one, the modules of other programs are not candidates.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::declared::ModuleSummary;

/// The directories in which a build keeps the objects and module files of one source file.
#[derive(Debug)]
pub struct BuildTarget {
    /// The directories to which the objects and module files are written.
    pub output_directories: Vec<PathBuf>,
    /// The directories in which the modules that the file uses are looked for, in order.
    pub search_directories: Vec<PathBuf>,
}

/// The targets of a build.
pub trait BuildTargets: Debug + Send + Sync {
    /// Returns the target of a source file, or `None` if the build does not compile the file.
    fn target(&self, file: &Path) -> Option<BuildTarget>;

    /// Returns whether `file` belongs to another program than `using_file`.
    fn is_foreign(&self, file: &Path, using_file: &Path) -> bool;

    /// Returns whether other programs make their own versions of a file from a template.
    fn is_private_copy(&self, file: &Path) -> bool;
}

/// A map from module names to module ids.
#[derive(Debug, Default)]
pub(super) struct ModuleNames {
    meanings: FxHashMap<String, ModuleMeaning>,
    targets: Option<Arc<dyn BuildTargets>>,
    /// For each module name with several definitions and each build directory, the module whose module file is written
    /// to that directory, or `None` if there are several.
    by_build_directory: FxHashMap<(String, PathBuf), Option<u32>>,
}

/// The module or modules that one name can refer to.
#[derive(Debug)]
enum ModuleMeaning {
    /// The id of the only module with this name.
    Unique(u32),
    /// Several modules have the name.
    Ambiguous {
        /// Maps each file or directory that contains one of them to the id of the nearest module, or to a shared id if
        /// several are equally near.
        by_path: FxHashMap<PathBuf, u32>,
        /// The id and the file of each module.
        files: Vec<(u32, PathBuf)>,
    },
}

impl ModuleNames {
    /// Assigns consecutive ids from `first_id`: first to the modules, then to the ties (groups of equally near modules
    /// with the same name).
    ///
    /// Also returns the members of each tie, as indices into `modules`, in the order of the ties' ids.
    pub(super) fn new(
        first_id: u32,
        modules: &[ModuleSummary],
        targets: Option<Arc<dyn BuildTargets>>,
    ) -> (Self, Vec<Vec<usize>>) {
        let mut by_name: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (index, module) in modules.iter().enumerate() {
            by_name.entry(&module.name).or_default().push(index);
        }
        let mut ties: Vec<Vec<usize>> = Vec::new();
        let mut tie_indices: FxHashMap<Vec<usize>, usize> = FxHashMap::default();
        let mut id_of = |members: Vec<usize>| {
            let index = match members.as_slice() {
                [member] => *member,
                _ => *tie_indices.entry(members).or_insert_with_key(|members| {
                    ties.push(members.clone());
                    modules.len() + ties.len() - 1
                }),
            };
            first_id + index as u32
        };
        let (mut meanings, mut in_build) = (FxHashMap::default(), FxHashMap::default());
        for (name, candidates) in by_name {
            let has_generated_namesake =
                targets.as_ref().is_some_and(|targets| targets.is_private_copy(&modules[candidates[0]].file));
            let meaning = if candidates.len() == 1 && !has_generated_namesake {
                ModuleMeaning::Unique(id_of(candidates))
            } else {
                for &candidate in &candidates {
                    let target = targets.as_ref().and_then(|targets| targets.target(&modules[candidate].file));
                    let id = Some(first_id + candidate as u32);
                    for directory in target.into_iter().flat_map(|target| target.output_directories) {
                        let entry = in_build.entry((name.to_owned(), directory)).or_insert(id);
                        if *entry != id {
                            *entry = None;
                        }
                    }
                }
                let files = candidates.iter().map(|&index| (index, modules[index].file.as_path()));
                let nearest = nearest_candidates(files.collect()).into_iter();
                let by_path = nearest.map(|(path, members)| (path, id_of(members))).collect();
                let files = candidates.iter().map(|&index| (first_id + index as u32, modules[index].file.clone()));
                ModuleMeaning::Ambiguous { by_path, files: files.collect() }
            };
            meanings.insert(name.to_owned(), meaning);
        }
        (ModuleNames { meanings, targets, by_build_directory: in_build }, ties)
    }

    /// Returns the id of the module that a lower-case name refers to in `using_file`. If several modules are equally
    /// near, returns the id that stands for all of them.
    pub(super) fn find(&self, name: &str, using_file: &Path) -> Option<u32> {
        match self.meanings.get(name)? {
            ModuleMeaning::Unique(id) => Some(*id),
            ModuleMeaning::Ambiguous { by_path, files } => self.find_in_build(name, using_file).or_else(|| {
                let is_in_same_program =
                    |file: &Path| !self.targets.as_ref().is_some_and(|targets| targets.is_foreign(file, using_file));
                let candidates =
                    files.iter().map(|(id, file)| (*id, file.as_path())).filter(|(_, file)| is_in_same_program(file));
                let (ids, paths): (Vec<u32>, Vec<&Path>) = candidates.unzip();
                let nearest = || enclosing_paths(using_file).iter().find_map(|path| by_path.get(path)).copied();
                if paths.len() == files.len() {
                    return nearest();
                }
                match nearest_files(&paths, using_file)[..] {
                    [] => None,
                    [index] => Some(ids[index]),
                    // The name is unknown unless the nearest modules of all form a tie.
                    _ => nearest().filter(|id| files.iter().all(|(module, _)| module != id)),
                }
            }),
        }
    }

    fn find_in_build(&self, name: &str, using_file: &Path) -> Option<u32> {
        let mut directories = self.targets.as_ref()?.target(using_file)?.search_directories.into_iter();
        *directories.find_map(|directory| self.by_build_directory.get(&(name.to_owned(), directory)))?
    }
}

/// Returns the indices of the files that are nearest to `using_file` in the directory tree, by the same rule as for
/// modules.
pub fn nearest_files(files: &[&Path], using_file: &Path) -> Vec<usize> {
    let mut nearest = nearest_candidates(files.iter().copied().enumerate().collect());
    enclosing_paths(using_file).iter().find_map(|path| nearest.remove(path)).unwrap_or_default()
}

/// Maps each candidate file, and each directory that contains one, to the least deeply nested candidates at or below
/// that path.
fn nearest_candidates(candidates: Vec<(usize, &Path)>) -> BTreeMap<PathBuf, Vec<usize>> {
    let mut nearest: BTreeMap<PathBuf, (usize, Vec<usize>)> = BTreeMap::new();
    for (candidate, file) in candidates {
        for (depth, path) in enclosing_paths(file).into_iter().enumerate() {
            let (least_depth, members) = nearest.entry(path).or_insert((depth, Vec::new()));
            if depth < *least_depth {
                *least_depth = depth;
                members.clear();
            }
            if depth == *least_depth {
                members.push(candidate);
            }
        }
    }
    nearest.into_iter().map(|(path, (_, members))| (path, members)).collect()
}

/// Returns a file and the directories around it, innermost first. The last is the empty path, which holds all files.
fn enclosing_paths(file: &Path) -> Vec<PathBuf> {
    let mut resolved = PathBuf::new();
    for component in std::path::absolute(file).unwrap_or_default().components() {
        if component == Component::ParentDir {
            resolved.pop();
        } else {
            resolved.push(component);
        }
    }
    let ancestors = resolved.ancestors().filter(|path| !path.as_os_str().is_empty());
    ancestors.map(Path::to_path_buf).chain([PathBuf::new()]).collect()
}
