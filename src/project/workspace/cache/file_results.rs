//! The cache of per-file results. An entry remains valid when executable statements in other files are edited.

use std::any::type_name;
use std::hash::Hash;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use rustc_hash::FxHashMap;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::inputs::{InputLog, InputRecord};
use super::store::Cache;
use crate::workspace::digest::digest;
use crate::workspace::project::Project;
use crate::workspace::view::FileView;

/// A cache of results that depend only on one file, the files that it includes, and the declarations in the project.
/// Clones share their entries.
#[derive(Clone, Debug)]
pub struct FileCache(FileStore);

#[derive(Clone, Debug)]
enum FileStore {
    /// Entries in the on-disk cache. `environment` is a hash of the project's declarations, and of the included files
    /// that were read to find them.
    Disk { cache: Arc<Cache>, environment: u128, log: Arc<InputLog> },
    /// The serialised entries in memory. They are valid for one project only.
    Memory(Arc<Mutex<FxHashMap<u128, Vec<u8>>>>),
}

/// The entry for a file: the hash of its text, the state of every place in which it looks for included files, and the
/// result.
type FileEntry<T> = (u128, InputRecord, T);

impl FileCache {
    /// Creates the cache for a project that has just been indexed. `log` holds the files that the indexing read.
    pub fn new(cache: Arc<Cache>, project: &Project, log: Arc<InputLog>) -> Self {
        let included = log.record(&project.all_paths().collect());
        FileCache(FileStore::Disk { cache, environment: digest(&(project.declarations_digest(), included)), log })
    }

    /// Creates a cache that is not written to disk. It must be used with one project only.
    pub fn in_memory() -> Self {
        FileCache(FileStore::Memory(Arc::default()))
    }

    /// Returns the stored result for a file, or computes and stores it. The type of the result identifies the
    /// computation.
    pub fn get_or_compute<T: Serialize + DeserializeOwned>(&self, view: &FileView<'_>, compute: &dyn Fn() -> T) -> T {
        self.load(view, &()).unwrap_or_else(|| {
            tracing::debug!(path = ?view.path(), "not in the cache");
            let result = compute();
            self.store(view, &(), &result);
            result
        })
    }

    /// Returns the result that was stored for a file, if the file and its included files are unchanged. The type of the
    /// result and `variant` identify the computation.
    pub(in crate::workspace) fn load<T: DeserializeOwned>(
        &self,
        view: &FileView<'_>,
        variant: &impl Hash,
    ) -> Option<T> {
        let (text, inputs, result): FileEntry<T> = self.get(file_key::<T>(view, variant))?;
        (text == digest(view.bytes()) && self.log(view.project()).confirms(&inputs)).then(|| {
            inputs.add_to(view.lookups());
            result
        })
    }

    /// Stores a result for [`FileCache::load`], in place of any earlier result of the same computation.
    pub(in crate::workspace) fn store<T: Serialize>(&self, view: &FileView<'_>, variant: &impl Hash, result: &T) {
        let inputs = self.log(view.project()).record_of(view.lookups().places());
        self.put::<FileEntry<&T>>(file_key::<T>(view, variant), &(digest(view.bytes()), inputs, result));
    }

    /// Returns the stored result for a whole project, or computes and stores it. The type of the result and `options`
    /// identify the computation.
    pub fn get_or_combine<T: Serialize + DeserializeOwned>(
        &self,
        project: &Project,
        options: u128,
        compute: &mut dyn FnMut() -> T,
    ) -> T {
        let (key, log) = (digest(&(type_name::<T>(), options, project.paths())), self.log(project));
        if let Some((inputs, result)) = self.get::<(InputRecord, T)>(key)
            && log.confirms(&inputs)
        {
            return result;
        }
        // The sources are read first, so that a document that is edited meanwhile invalidates the result.
        for path in project.all_paths() {
            log.state(path);
        }
        let result = compute();
        let mut places = project.lookups.places();
        places.paths.extend(project.all_paths().map(Path::to_path_buf));
        self.put(key, &(log.record_of(places), &result));
        result
    }

    /// Returns the log that knows the state of the input files. A project in an editor outlasts changes to its files,
    /// so it gets a new log each time.
    fn log(&self, project: &Project) -> Arc<InputLog> {
        match &self.0 {
            FileStore::Disk { log, .. } => Arc::clone(log),
            FileStore::Memory(_) => Arc::new(InputLog::new(project.options())),
        }
    }

    fn get<T: DeserializeOwned>(&self, key: u128) -> Option<T> {
        match &self.0 {
            FileStore::Disk { cache, environment, .. } => cache.get(digest(&(environment, key))),
            FileStore::Memory(entries) => {
                postcard::from_bytes(entries.lock().unwrap_or_else(PoisonError::into_inner).get(&key)?).ok()
            }
        }
    }

    fn put<T: Serialize>(&self, key: u128, value: &T) {
        match &self.0 {
            FileStore::Disk { log, .. } if log.has_seen_change() => {}
            FileStore::Disk { cache, environment, .. } => cache.put(digest(&(environment, key)), value),
            FileStore::Memory(entries) => {
                let entry = postcard::to_stdvec(value).ok().map(|bytes| (key, bytes));
                entries.lock().unwrap_or_else(PoisonError::into_inner).extend(entry);
            }
        }
    }
}

fn file_key<T>(view: &FileView<'_>, variant: &impl Hash) -> u128 {
    digest(&(type_name::<T>(), view.path(), variant))
}
