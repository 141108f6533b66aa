//! Records the files that a run reads, so that a later run can detect whether any of them has changed.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use camfort_diagnostics::paths;
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use crate::workspace::digest::digest;
use crate::workspace::files::Files;
use crate::workspace::header_search::HeaderSearch;
use crate::workspace::lookups::{IncludeLookups, SearchedPlaces};
use crate::workspace::options::SourceOptions;
use crate::workspace::roots::SourceRoots;

/// The state of a file that could be read.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct FileState {
    /// The hash of the file's text.
    text: u128,
    /// A hash of the path to which symbolic links lead, and of whether the file may be included.
    location: u128,
}

/// A log of the source files and included files that a run reads or fails to find.
#[derive(Debug)]
pub struct InputLog {
    files: Files,
    roots: SourceRoots,
    headers: HeaderSearch,
    /// The state of each file when it was first read, or `None` if it could not be read.
    states: Mutex<FxHashMap<PathBuf, Option<FileState>>>,
    has_seen_change: AtomicBool,
}

/// The state of some inputs at the time when they were read.
#[derive(Debug, Hash, Serialize, Deserialize)]
pub struct InputRecord {
    /// The files that were read or looked for, sorted by path.
    files: Vec<(PathBuf, Option<FileState>)>,
    /// The names of the included files that were searched for in the project, each with a hash of the files that have
    /// that name.
    headers: Vec<(String, u128)>,
}

impl InputLog {
    /// Starts to log everything that is read with these options.
    pub fn start(options: &mut SourceOptions) -> Arc<InputLog> {
        let log = Arc::new(InputLog::new(options));
        let reader = Arc::clone(&log);
        options.files = Files::new(move |path| reader.read(path));
        log
    }

    /// Creates a log that reads with these options, but does not see the reads of others.
    pub(super) fn new(options: &SourceOptions) -> InputLog {
        InputLog {
            files: options.files.clone(),
            roots: options.roots.clone(),
            headers: options.headers.clone(),
            states: Mutex::default(),
            has_seen_change: AtomicBool::new(false),
        }
    }

    /// Returns whether a file had different texts at different times of the run. Results then belong to no single state
    /// of the inputs, and must not be stored.
    pub fn has_seen_change(&self) -> bool {
        self.has_seen_change.load(Ordering::SeqCst)
    }

    /// Returns the inputs that were read so far, except for the `omitted` files.
    pub fn record(&self, omitted: &FxHashSet<&Path>) -> InputRecord {
        let paths = self.states().keys().filter(|path| !omitted.contains(path.as_path())).cloned().collect();
        self.record_of(SearchedPlaces { paths, header_names: self.headers.searched_names() })
    }

    /// Returns the state of the given inputs.
    pub(super) fn record_of(&self, places: SearchedPlaces) -> InputRecord {
        let files = places.paths.iter().map(|path| (path.clone(), self.state(path)));
        let headers = places.header_names.iter().map(|name| (name.clone(), self.headers.digest_of_candidates(name)));
        InputRecord { files: files.collect(), headers: headers.collect() }
    }

    /// Returns whether the inputs in a record are unchanged. They become inputs of this run.
    pub(super) fn confirms(&self, record: &InputRecord) -> bool {
        record.files.iter().all(|(path, state)| self.state(path) == *state)
            && record.headers.iter().all(|(name, candidates)| self.headers.digest_of_candidates(name) == *candidates)
    }

    /// Returns whether the inputs in a record are unchanged. They do not become inputs of this run.
    pub fn is_current(&self, record: &InputRecord) -> bool {
        let (files, roots) = (self.files.clone(), self.roots.clone());
        let headers = self.headers.below(self.headers.directories());
        InputLog::new(&SourceOptions { files, roots, headers, ..SourceOptions::default() }).confirms(record)
    }

    /// Returns the state of a file when it was first read, and reads it if necessary.
    pub(super) fn state(&self, path: &Path) -> Option<FileState> {
        if !self.states().contains_key(path) {
            self.read(path).ok()?;
        }
        *self.states().get(path)?
    }

    fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        let bytes = self.files.read(path);
        let text = bytes.as_ref().ok().map(digest);
        let known = self.states().get(path).copied();
        let first = known.unwrap_or_else(|| {
            let location = || digest(&(paths::real(path), self.roots.enclose(path)));
            let state = text.map(|text| FileState { text, location: location() });
            *self.states().entry(path.to_path_buf()).or_insert(state)
        });
        if first.map(|state| state.text) != text {
            tracing::info!(?path, "a file has changed during the run: no further results are stored");
            self.has_seen_change.store(true, Ordering::SeqCst);
        }
        bytes
    }

    fn states(&self) -> MutexGuard<'_, FxHashMap<PathBuf, Option<FileState>>> {
        self.states.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl InputRecord {
    /// Adds the recorded inputs to `lookups`, as if the stored result had been computed again.
    pub(super) fn add_to(&self, lookups: &IncludeLookups) {
        self.files.iter().for_each(|(path, _)| lookups.add_path(path));
        self.headers.iter().for_each(|(name, _)| lookups.add_header_name(name));
    }
}
