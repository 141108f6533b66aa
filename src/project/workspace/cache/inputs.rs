//! Hashes the files of a snapshot, so that a later run can detect whether any of them has changed.

use std::path::{Path, PathBuf};

use camfort_source::dependencies::Dependencies;

use crate::program::definitions::overview_digest;
use crate::workspace::digest::digest;
use crate::workspace::files::Files;
use crate::workspace::header_search::HeaderSearch;
use crate::workspace::options::SourceOptions;
use crate::workspace::project::Project;
use crate::workspace::roots::SourceRoots;
use crate::workspace::sharing::Memo;

/// The hashes of the source files and included files in one snapshot.
#[derive(Debug)]
pub(super) struct InputDigests {
    files: Files,
    roots: SourceRoots,
    headers: HeaderSearch,
    states: Memo<PathBuf, u128>,
    /// The hash of the overview of each file on which some result depends.
    overviews: Memo<PathBuf, u128>,
}

impl InputDigests {
    pub(super) fn new(options: &SourceOptions) -> Self {
        InputDigests {
            files: options.files.clone(),
            roots: options.roots.clone(),
            headers: options.headers.clone(),
            states: Memo::default(),
            overviews: Memo::default(),
        }
    }

    /// Returns a hash of the files that a computation depends on, in any order. Returns `None` if it used overviews,
    /// but there is no `project`.
    pub(super) fn digest_of(&self, dependencies: &Dependencies, project: Option<&Project>) -> Option<u128> {
        let files = dependencies.files.iter().map(|path| self.state(path));
        let headers = dependencies.headers.iter().map(|name| digest(&(name, self.headers.digest_of_candidates(name))));
        let mut sum = files.chain(headers).fold(0, u128::wrapping_add);
        for path in &dependencies.overviews {
            let project = project?;
            sum = sum.wrapping_add(self.overviews.get_or_compute(path, || overview_digest(project, path)));
        }
        Some(sum)
    }

    /// Returns a hash of a path and, if it can be read, of its contents, its real path and whether it may be included.
    fn state(&self, path: &Path) -> u128 {
        let describe = |bytes| (bytes, self.files.real_path(path), self.roots.contains(path));
        self.states.get_or_compute(path, || digest(&(path, self.files.read(path).ok().map(describe))))
    }
}
