//! The cache of per-file results. An entry remains valid when executable statements in other files are edited.

use std::any::type_name;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use rustc_hash::FxHashMap;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::inputs::{InputLog, TextDigest, text_digest};
use super::store::Cache;
use crate::workspace::digest::digest;
use crate::workspace::project::Project;
use crate::workspace::view::FileView;

/// A cache of results that depend only on one file, the files that it includes, and the declarations in the project.
#[derive(Debug)]
pub struct FileCache<'c>(FileStore<'c>);

#[derive(Debug)]
enum FileStore<'c> {
    /// Entries in the on-disk cache. `environment` is a hash of the project's declarations, and of the included files
    /// that were read to find them.
    Disk { cache: &'c Cache, environment: u128 },
    /// The serialised entries in memory. They are valid for one project only.
    Memory(Mutex<FxHashMap<u128, Vec<u8>>>),
}

/// The hashes of the source files from which a result was computed: the file itself, and each file that it includes.
type SourceDigests = (u128, Vec<(PathBuf, TextDigest)>);

impl<'c> FileCache<'c> {
    /// Creates the cache for a project that has just been indexed. `log` holds the files that the indexing read.
    pub fn new(cache: &'c Cache, project: &Project, log: &InputLog) -> Self {
        let included = log.record(&project.all_paths().collect());
        FileCache(FileStore::Disk { cache, environment: digest(&(project.declarations_digest(), included)) })
    }

    /// Creates a cache that is not written to disk. It must be used with one project only.
    pub fn in_memory() -> Self {
        FileCache(FileStore::Memory(Mutex::default()))
    }

    /// Returns the stored result for a file, or computes and stores it. The type of the result identifies the
    /// computation.
    pub fn get_or_compute<T: Serialize + DeserializeOwned>(&self, view: &FileView<'_>, compute: &dyn Fn() -> T) -> T {
        let (key, own) = (digest(&(type_name::<T>(), view.path())), digest(view.bytes()));
        let text = |path: &PathBuf| text_digest(&view.project().options().files, path);
        if let Some(((stored_own, included), result)) = self.get::<(SourceDigests, T)>(key)
            && stored_own == own
            && included.iter().all(|(path, stored)| text(path) == *stored)
        {
            return result;
        }
        tracing::debug!(path = ?view.path(), "not in the cache");
        let result = compute();
        let included = view.all_texts().all().iter().skip(1).map(|one| (one.path.clone(), text(&one.path)));
        let sources: SourceDigests = (own, included.collect());
        self.put(key, &(sources, &result));
        result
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
