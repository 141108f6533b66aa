//! Records where included files were looked for.
//!
//! A result depends on every path that was tried, and not only on the files that were included: a header may appear
//! later, or replace one that is further along the search path.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use camfort_source::PrescanOptions;

/// The lookups of a file in all its configurations, or of a whole project.
#[derive(Debug, Default)]
pub(super) struct IncludeLookups {
    searched: Mutex<SearchedPlaces>,
    /// The lookups of the file's project, which receive every entry too.
    project: Option<Arc<IncludeLookups>>,
}

/// The places in which included files were looked for.
#[derive(Clone, Debug, Default)]
pub(super) struct SearchedPlaces {
    /// The paths that were tried, whether or not they exist.
    pub paths: BTreeSet<PathBuf>,
    /// The names that were searched for in the whole project.
    pub header_names: BTreeSet<String>,
}

impl IncludeLookups {
    /// Creates the empty record for a file of the project that has these lookups.
    pub(super) fn for_file(self: &Arc<Self>) -> Arc<Self> {
        Arc::new(IncludeLookups { searched: Mutex::default(), project: Some(Arc::clone(self)) })
    }

    /// Returns options with which the prescanner records its lookups here.
    pub(super) fn recording(self: &Arc<Self>, options: PrescanOptions) -> PrescanOptions {
        let (lookups, read) = (Arc::clone(self), Arc::clone(&options.read));
        let read = Arc::new(move |path: &Path| {
            lookups.add_path(path);
            read(path)
        });
        let (lookups, find_header) = (Arc::clone(self), Arc::clone(&options.find_header));
        let find_header = Arc::new(move |name: &str| {
            lookups.add_header_name(name);
            find_header(name)
        });
        PrescanOptions { read, find_header, ..options }
    }

    /// Records that a path was tried.
    pub(super) fn add_path(&self, path: &Path) {
        let is_new = self.searched().paths.insert(path.to_path_buf());
        self.project.iter().filter(|_| is_new).for_each(|project| project.add_path(path));
    }

    /// Records that a name was searched for in the whole project.
    pub(super) fn add_header_name(&self, name: &str) {
        let is_new = self.searched().header_names.insert(name.to_owned());
        self.project.iter().filter(|_| is_new).for_each(|project| project.add_header_name(name));
    }

    /// Returns the lookups so far.
    pub(super) fn places(&self) -> SearchedPlaces {
        self.searched().clone()
    }

    fn searched(&self) -> MutexGuard<'_, SearchedPlaces> {
        self.searched.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
