//! The cache of per-file results. An entry remains valid when executable statements in other files are edited.

use std::any::type_name;
use std::hash::Hash;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use rustc_hash::FxHashMap;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::inputs::{InputLog, TextDigest, text_digest};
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
    Disk { cache: Arc<Cache>, environment: u128 },
    /// The serialised entries in memory. They are valid for one project only.
    Memory(Arc<Mutex<FxHashMap<u128, Vec<u8>>>>),
}

/// The hashes of the source files from which a result was computed: the file itself, and each file that it includes.
type SourceDigests = (u128, Vec<(PathBuf, TextDigest)>);

impl FileCache {
    /// Creates the cache for a project that has just been indexed. `log` holds the files that the indexing read.
    pub fn new(cache: Arc<Cache>, project: &Project, log: &InputLog) -> Self {
        let included = log.record(&project.all_paths().collect());
        FileCache(FileStore::Disk { cache, environment: digest(&(project.declarations_digest(), included)) })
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
        let ((own, included), result): (SourceDigests, T) = self.get(file_key::<T>(view, variant))?;
        let is_unchanged = |(path, stored): &(PathBuf, TextDigest)| included_digest(view, path) == *stored;
        (own == digest(view.bytes()) && included.iter().all(is_unchanged)).then_some(result)
    }

    /// Stores a result for [`FileCache::load`], in place of any earlier result of the same computation.
    pub(in crate::workspace) fn store<T: Serialize>(&self, view: &FileView<'_>, variant: &impl Hash, result: &T) {
        let included = view.all_texts().all().iter().skip(1);
        let included = included.map(|one| (one.path.clone(), included_digest(view, &one.path)));
        let sources: SourceDigests = (digest(view.bytes()), included.collect());
        self.put(file_key::<T>(view, variant), &(sources, result));
    }

    /// Returns the stored result for a whole project, or computes and stores it. `compute` also returns the included
    /// files that the result depends on. The type of the result and `options` identify the computation.
    pub fn get_or_combine<T: Serialize + DeserializeOwned>(
        &self,
        project: &Project,
        options: u128,
        compute: &mut dyn FnMut() -> (T, Vec<PathBuf>),
    ) -> T {
        let key = digest(&(type_name::<T>(), options, project.paths()));
        let text = |path: &Path| project.options().files.read(path).as_ref().ok().map(digest);
        let own = digest(&project.all_paths().map(|path| (path, text(path))).collect::<Vec<_>>());
        if let Some(((stored_own, included), result)) = self.get::<(SourceDigests, T)>(key)
            && stored_own == own
            && included.iter().all(|(path, stored)| text(path) == *stored)
        {
            return result;
        }
        let (result, included) = compute();
        let sources: SourceDigests = (own, included.iter().map(|path| (path.clone(), text(path))).collect());
        self.put(key, &(sources, &result));
        result
    }

    fn get<T: DeserializeOwned>(&self, key: u128) -> Option<T> {
        match &self.0 {
            FileStore::Disk { cache, environment } => cache.get(digest(&(environment, key))),
            FileStore::Memory(entries) => {
                postcard::from_bytes(entries.lock().unwrap_or_else(PoisonError::into_inner).get(&key)?).ok()
            }
        }
    }

    fn put<T: Serialize>(&self, key: u128, value: &T) {
        match &self.0 {
            FileStore::Disk { cache, environment } => cache.put(digest(&(environment, key)), value),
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

fn included_digest(view: &FileView<'_>, path: &Path) -> TextDigest {
    text_digest(&view.project().options().files, path)
}
