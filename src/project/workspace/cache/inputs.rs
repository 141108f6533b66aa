//! Records the files that a run reads, so that a later run can detect whether any of them has changed.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use crate::workspace::digest::digest;
use crate::workspace::files::Files;
use crate::workspace::header_search::HeaderSearch;
use crate::workspace::options::SourceOptions;

/// The hash of a file's text, or `None` if the file could not be read.
pub(super) type TextDigest = Option<u128>;

/// Reads a file and returns the hash of its text.
pub(super) fn text_digest(files: &Files, path: &Path) -> TextDigest {
    files.read(path).as_ref().ok().map(digest)
}

/// A log of the source files and included files that a run reads or fails to find.
#[derive(Clone, Debug)]
pub struct InputLog {
    files: Arc<Mutex<FxHashMap<PathBuf, TextDigest>>>,
    headers: HeaderSearch,
}

/// The state of a run's inputs at the time when they were read.
#[derive(Debug, Hash, Serialize, Deserialize)]
pub struct InputRecord {
    /// The files that were read, with their digests, sorted by path.
    files: Vec<(PathBuf, TextDigest)>,
    /// The names of the included files that were searched for in the project, each with a hash of the files that have
    /// that name.
    headers: Vec<(String, u128)>,
}

impl InputLog {
    /// Starts to log everything that is read with these options.
    pub fn start(options: &mut SourceOptions) -> InputLog {
        let log = InputLog { files: Arc::default(), headers: options.headers.clone() };
        let (writer, files) = (log.clone(), options.files.clone());
        options.files = Files::new(move |path| {
            let bytes = files.read(path);
            if !writer.lock().contains_key(path) {
                let text = bytes.as_ref().ok().map(digest);
                writer.lock().entry(path.to_path_buf()).or_insert(text);
            }
            bytes
        });
        log
    }

    /// Returns the inputs that were read so far, except for the `omitted` files.
    pub fn record(&self, omitted: &FxHashSet<&Path>) -> InputRecord {
        let mut files: Vec<_> = self.lock().clone().into_iter().collect();
        files.retain(|(path, _)| !omitted.contains(path.as_path()));
        files.sort_unstable();
        let headers = self.headers.searched_names().into_iter().map(|name| {
            let candidates = self.headers.digest_of_candidates(&name);
            (name, candidates)
        });
        InputRecord { files, headers: headers.collect() }
    }

    fn lock(&self) -> MutexGuard<'_, FxHashMap<PathBuf, TextDigest>> {
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl InputRecord {
    /// Returns whether all recorded input files are unchanged when they are read again with these options.
    pub fn is_current(&self, options: &SourceOptions) -> bool {
        // Start a new search, because a logged search must not reuse the results of an earlier run.
        let headers = options.headers.below(options.headers.directories());
        self.files.iter().all(|(path, text)| text_digest(&options.files, path) == *text)
            && self.headers.iter().all(|(name, candidates)| headers.digest_of_candidates(name) == *candidates)
    }
}
