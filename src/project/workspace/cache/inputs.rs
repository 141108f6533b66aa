//! Records the files that a run reads, so that a later run can detect whether any of them has changed.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use camfort_diagnostics::paths;
use camfort_source::dependencies::Dependencies;
use rustc_hash::FxHashMap;

use crate::program::definitions::overview_digest;
use crate::workspace::digest::digest;
use crate::workspace::files::Files;
use crate::workspace::header_search::HeaderSearch;
use crate::workspace::options::SourceOptions;
use crate::workspace::project::Project;
use crate::workspace::roots::SourceRoots;
use crate::workspace::sharing::Memo;

/// The state of a file that could be read.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct FileState {
    text_digest: u128,
    /// A hash of the path to which symbolic links lead, and of whether the file may be included.
    location_digest: u128,
}

/// A log of the source files and included files that a run reads or fails to find.
#[derive(Debug)]
pub struct InputLog {
    files: Files,
    roots: SourceRoots,
    headers: HeaderSearch,
    /// The state of each file when it was first read, or `None` if it could not be read.
    states: Mutex<FxHashMap<PathBuf, Option<FileState>>>,
    /// The hash of the overview of each file on which some result depends.
    overviews: Memo<PathBuf, u128>,
    has_seen_change: AtomicBool,
}

impl InputLog {
    /// Starts to log everything that is read with these options.
    pub fn start(options: &mut SourceOptions) -> Arc<InputLog> {
        let log = Arc::new(InputLog {
            files: options.files.clone(),
            roots: options.roots.clone(),
            headers: options.headers.clone(),
            states: Mutex::default(),
            overviews: Memo::default(),
            has_seen_change: AtomicBool::new(false),
        });
        let reader = Arc::clone(&log);
        options.files = Files::new(move |path| reader.read(path));
        log
    }

    /// Returns whether a file had different texts at different times of the run. Results then belong to no single state
    /// of the inputs, so the cache is not used.
    pub(super) fn has_seen_change(&self) -> bool {
        self.has_seen_change.load(Ordering::SeqCst)
    }

    /// Logs `work` as a run of its own, in a process that outlasts changes to the files. Afterwards, the log counts as
    /// having seen a change.
    pub fn as_new_run<R>(&self, work: impl FnOnce() -> R) -> R {
        self.states().clear();
        self.overviews.table().clear();
        self.has_seen_change.store(false, Ordering::SeqCst);
        let result = work();
        self.has_seen_change.store(true, Ordering::SeqCst);
        result
    }

    /// Returns a hash of the files that a computation depends on, in any order. Returns `None` if it used overviews,
    /// but there is no `project`.
    pub(super) fn digest_of(&self, dependencies: &Dependencies, project: Option<&Project>) -> Option<u128> {
        let files = dependencies.files.iter().map(|path| digest(&(path, self.state(path))));
        let headers = dependencies.headers.iter().map(|name| digest(&(name, self.headers.digest_of_candidates(name))));
        let mut sum = files.chain(headers).fold(0, u128::wrapping_add);
        for path in &dependencies.overviews {
            let project = project?;
            sum = sum.wrapping_add(self.overviews.get_or_compute(path, || overview_digest(project, path)));
        }
        Some(sum)
    }

    /// Returns the state of a file when it was first read, and reads it if necessary.
    fn state(&self, path: &Path) -> Option<FileState> {
        if !self.states().contains_key(path) {
            self.read(path).ok()?;
        }
        *self.states().get(path)?
    }

    fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        let bytes = self.files.read(path);
        let text = bytes.as_ref().ok().map(digest);
        let recorded_state = self.states().get(path).copied();
        let first = recorded_state.unwrap_or_else(|| {
            let location = || digest(&(paths::canonical(path), self.roots.contains(path)));
            let state = text.map(|text| FileState { text_digest: text, location_digest: location() });
            *self.states().entry(path.to_path_buf()).or_insert(state)
        });
        if first.map(|state| state.text_digest) != text {
            tracing::info!(?path, "a file has changed during the run: no further results are stored");
            self.has_seen_change.store(true, Ordering::SeqCst);
        }
        bytes
    }

    fn states(&self) -> MutexGuard<'_, FxHashMap<PathBuf, Option<FileState>>> {
        self.states.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
