//! Per-file summaries: the facts that an analysis exports from one file to others, apart from module declarations. Each
//! file is summarised when another file first needs it, and the result is cached.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, HashMap};
use std::hash::{Hash, Hasher};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use camfort_source::{Configuration, limits};
use rustc_hash::FxHasher;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::order::{FileDependencies, Order, SccId};
use super::{FileCache, FileView, Project};

/// The maximum depth of cross-file summary lookups.
const MAX_SUMMARY_DEPTH: u8 = 3;

/// A table that several threads fill. Two threads may compute the same entry at once, with equal results.
#[derive(Debug)]
struct SharedTable<K, T>(Mutex<HashMap<K, Option<Arc<T>>>>);

impl<K, T> Default for SharedTable<K, T> {
    fn default() -> Self {
        SharedTable(Mutex::default())
    }
}

impl<K: Eq + Hash, T> SharedTable<K, T> {
    fn get(&self, key: &K) -> Option<Option<Arc<T>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(key).cloned()
    }

    fn extend(&self, entries: impl Iterator<Item = (K, Option<Arc<T>>)>) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend(entries);
    }
}

/// A cache with one value per file. An unreadable file has `None`.
#[derive(Debug)]
pub struct PerFile<T>(SharedTable<PathBuf, T>);

impl<T> Default for PerFile<T> {
    fn default() -> Self {
        PerFile(SharedTable::default())
    }
}

impl<T> PerFile<T> {
    /// Returns the value for a file, computing it if necessary.
    pub fn get(&self, file: &Path, find_out: impl FnOnce(&Path) -> Option<T>) -> Option<Arc<T>> {
        let key = file.to_path_buf();
        self.0.get(&key).unwrap_or_else(|| {
            let found = find_out(file).map(Arc::new);
            self.0.extend(std::iter::once((key, found.clone())));
            found
        })
    }
}

/// The summaries of files, which may depend on the summaries of other files. They are keyed by file and by the
/// remaining lookup depth, so that a summary never depends on the order of requests, even in cycles.
#[derive(Debug)]
pub struct FileSummaries<S> {
    limited: SharedTable<(PathBuf, u8), Limited<S>>,
    /// The summaries that were computed without a limit on the lookup depth. Each summary is computed once, and other
    /// threads wait for it.
    whole: Mutex<HashMap<PathBuf, Arc<OnceLock<StampedSummary<S>>>>>,
    order: Order,
}

/// A summary that was computed with a depth limit.
#[derive(Debug)]
struct Limited<S> {
    /// The summary, or `None` if the file cannot be read.
    summary: Option<Arc<S>>,
    /// The lookup depth that the computation needed, or `None` if it reached the limit.
    depth: Option<u8>,
}

/// A summary with a hash of the bytes from which it was computed.
type StampedSummary<S> = Option<(u64, Arc<S>)>;

impl<S> Default for FileSummaries<S> {
    fn default() -> Self {
        FileSummaries { limited: SharedTable::default(), whole: Mutex::default(), order: Order::default() }
    }
}

/// A function that computes the summary of a file.
pub(super) type Summarise<'f, S> = dyn Fn(&FileView<'_>, &SummaryLookup<'_, S>) -> S + Sync + 'f;

/// The summaries of a project's files, as one file sees them.
///
/// If the dependencies of files are known ([`FileDependencies`]), each file is analysed once, after its dependencies,
/// and chains need no limit. Files in a cycle see each other's summaries up to a depth limit, as all files do if the
/// dependencies are unknown.
pub struct SummaryLookup<'s, S> {
    project: &'s Project,
    known: &'s FileSummaries<S>,
    summarise: &'s Summarise<'s, S>,
    asks: Option<FileDependencies<'s>>,
    /// The configuration of the requesting file, or `None` for the primary one.
    configuration: Option<&'s Configuration>,
    /// The requesting file's strongly connected component in the dependency graph, once it is known.
    cycle: Option<SccId>,
    /// The number of further cross-file lookups that may be nested within the requesting file's dependency cycle.
    files: u8,
    /// The lookup depth used so far, or `None` if the limit was reached.
    depth: Cell<Option<u8>>,
    /// The files whose summaries have been requested.
    requested: RefCell<BTreeSet<PathBuf>>,
}

/// A summary that can be stored between runs.
pub trait StoredSummary: Serialize + DeserializeOwned {
    /// Returns a hash of the part of the summary that other files use, or `None` if it cannot be computed.
    fn exported_digest(&self) -> Option<u128>;
}

/// The cache for the summaries of an analysis, with hashes of its options and of the program model.
#[derive(Clone, Debug)]
pub struct SummaryCache {
    /// The stored entries.
    pub files: FileCache,
    /// A hash of the options of the analysis. Summaries for different options are stored side by side.
    pub options: u128,
    /// A hash of the facts about the whole program. A summary for other facts is replaced.
    pub program: u128,
}

/// A stored summary with the hashes of its inputs.
#[derive(Serialize, Deserialize)]
struct SummaryEntry<S> {
    program: u128,
    /// The exported digest of each summary that was used, in the order of the paths.
    used: Vec<(PathBuf, u128)>,
    summary: S,
}

impl<S: StoredSummary> SummaryLookup<'_, S> {
    /// Returns the stored summary of a file if its text, the facts about the program and the summaries that it used are
    /// all unchanged. Otherwise calls `summarise` and stores the result. `summarise` must get the summaries of other
    /// files from this lookup.
    pub fn load_or(&self, cache: Option<&SummaryCache>, view: &FileView<'_>, summarise: &dyn Fn() -> S) -> S {
        let Some(&SummaryCache { ref files, options, program }) = cache else { return summarise() };
        let variant = (options, view.configuration(), self.files);
        let digest_of = |file: &Path| self.of_file(file).map_or(Some(0), |summary| summary.exported_digest());
        if let Some(entry) = files.load::<SummaryEntry<S>>(view, &variant)
            && entry.program == program
            && entry.used.iter().all(|(file, stored)| digest_of(file) == Some(*stored))
        {
            return entry.summary;
        }
        tracing::debug!(path = ?view.path(), "no valid summary is stored");
        let summary = summarise();
        let used = self.requested.take().into_iter().map(|file| digest_of(&file).map(|digest| (file, digest)));
        let Some(used) = used.collect() else { return summary };
        let entry = SummaryEntry { program, used, summary };
        files.store(view, &variant, &entry);
        entry.summary
    }
}

impl<'s, S> SummaryLookup<'s, S> {
    /// Creates the lookup for a file under analysis.
    pub fn new(
        project: &'s Project,
        known: &'s FileSummaries<S>,
        summarise: &'s Summarise<'s, S>,
        asks: Option<FileDependencies<'s>>,
    ) -> Self {
        SummaryLookup {
            project,
            known,
            summarise,
            asks,
            configuration: None,
            cycle: None,
            files: MAX_SUMMARY_DEPTH,
            depth: Cell::new(Some(0)),
            requested: RefCell::default(),
        }
    }

    /// Returns the lookup for a file in a configuration. Summaries describe the primary configuration of their files,
    /// so a file that the configuration [affects](Project::is_affected) has no summary in this lookup.
    #[must_use]
    pub fn in_configuration(&self, configuration: &'s Configuration) -> Self {
        SummaryLookup { configuration: Some(configuration), ..self.inner(self.cycle, self.files) }
    }

    fn inner(&self, cycle: Option<SccId>, files: u8) -> Self {
        SummaryLookup {
            configuration: None,
            cycle,
            files,
            depth: Cell::new(Some(0)),
            requested: RefCell::default(),
            ..*self
        }
    }

    /// Returns the summary of a file. Returns `None` if the file is unreadable, if the requesting file's macro
    /// overrides may change it, or if too many summaries are already in progress.
    pub fn of_file(&self, file: &Path) -> Option<Arc<S>> {
        if !self.requested.borrow().contains(file) {
            self.requested.borrow_mut().insert(file.to_path_buf());
        }
        if self.configuration.is_some_and(|configuration| self.project.is_affected(file, configuration)) {
            return None;
        }
        let Some(asks) = self.asks else { return self.limited(file) };
        if self.cycle.is_none() {
            self.explore(asks, file, None);
        }
        let cycle = self.known.order.cycle_of(file)?;
        if self.cycle == Some(cycle) {
            self.limited(file)
        } else {
            self.whole(file, cycle, None).map(|(_, found)| found)
        }
    }

    /// Returns the summary of the file under analysis.
    pub fn of_view(&self, view: &FileView<'_>) -> Arc<S> {
        if !view.configuration().is_primary() {
            // No other file uses this summary, so it is not stored and cannot be part of a cycle.
            let others = self.inner(None, MAX_SUMMARY_DEPTH).in_configuration(view.configuration());
            return Arc::new((self.summarise)(view, &others));
        }
        let own = fingerprint(view.bytes());
        let mut cycle = None;
        if let Some(asks) = self.asks {
            self.explore(asks, view.path(), Some(view));
            cycle = self.known.order.cycle_of(view.path());
            if let Some(cycle) = cycle
                && let Some((bytes, found)) = self.whole(view.path(), cycle, Some(view))
                && bytes == own
            {
                return found;
            }
            // This text differs from the one that other files see.
            asks(view).iter().for_each(|file| self.explore(asks, file, None));
        }
        Arc::new((self.summarise)(view, &self.inner(cycle, MAX_SUMMARY_DEPTH)))
    }

    /// Finds the direct and indirect dependencies of a file. Summarises each visited file that is not in a dependency
    /// cycle.
    fn explore(&self, asks: FileDependencies<'_>, file: &Path, view: Option<&FileView<'_>>) {
        self.known.order.explore(self.project, asks, file, view, &|view, cycle| {
            self.whole(view.path(), cycle, Some(view));
        });
    }

    /// Returns a file's summary, computed without a depth limit.
    fn whole(&self, file: &Path, cycle: SccId, view: Option<&FileView<'_>>) -> StampedSummary<S> {
        let cell = {
            let mut whole = self.known.whole.lock().unwrap_or_else(PoisonError::into_inner);
            Arc::clone(whole.entry(file.to_path_buf()).or_default())
        };
        let make = |view: &FileView<'_>| {
            let made = (self.summarise)(view, &self.inner(Some(cycle), MAX_SUMMARY_DEPTH));
            (fingerprint(view.bytes()), Arc::new(made))
        };
        let found = cell.get_or_init(|| match view {
            Some(view) => Some(make(view)),
            None => self.project.read(file).ok().map(|view| make(&view)),
        });
        found.clone()
    }

    /// Returns a file's summary, computed with a depth limit.
    fn limited(&self, file: &Path) -> Option<Arc<S>> {
        let Some(files) = self.files.checked_sub(1) else {
            limits::report!(MAX_SUMMARY_DEPTH);
            self.depth.set(None);
            return None;
        };
        let key = (file.to_path_buf(), files);
        let known = self.known.limited.get(&key).flatten().unwrap_or_else(|| self.find_out(file, files));
        let depth = self.depth.get().zip(known.depth).map(|(own, of_file)| own.max(of_file + 1));
        self.depth.set(depth);
        known.summary.clone()
    }

    /// Computes the summary of a file with a remaining lookup depth of `files`.
    fn find_out(&self, file: &Path, files: u8) -> Arc<Limited<S>> {
        let inner = self.inner(self.cycle, files);
        let summary = self.project.read(file).ok().map(|view| Arc::new((self.summarise)(&view, &inner)));
        let depth = inner.depth.get();
        let found = Arc::new(Limited { summary, depth });
        // The result is the same for every limit that is at least the depth used.
        let alike = depth.map_or(files..files + 1, |depth| depth..MAX_SUMMARY_DEPTH);
        self.known.limited.extend(alike.map(|files| ((file.to_path_buf(), files), Some(found.clone()))));
        found
    }
}

fn fingerprint(bytes: &[u8]) -> u64 {
    let mut hasher = FxHasher::default();
    hasher.write(bytes);
    hasher.finish()
}
