//! A store for results that outlive a run, in the user's cache directory.
//!
//! Each entry is a file whose name is a hash of everything that the result depends on, so an entry is never out of
//! date: it just stops being looked up. Entries are written under a temporary name and then renamed, so several runs
//! can share the store. An entry begins with a checksum, and a damaged entry counts as absent. No failure of the store
//! stops a run.

use std::ffi::OsStr;
use std::fs::{self, DirBuilder};
use std::hash::Hash;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::SystemTime;

use etcetera::BaseStrategy;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::workspace::digest::digest;
use crate::workspace::files;

/// The environment variable that overrides the cache directory.
const DIRECTORY_VARIABLE: &str = "CAMFORT_CACHE_DIR";
/// The file extension of cache entries. Files with other extensions are never removed.
const EXTENSION: &str = "camfort-cache";
/// The maximum total size of the entries at the end of a run, in bytes.
const MAX_BYTES: u64 = 512 << 20;

/// The on-disk cache, as seen by this executable with one set of settings.
#[derive(Debug)]
pub struct Cache {
    directory: PathBuf,
    /// A hash of the executable and the settings. It is part of every key.
    scope: u128,
    has_grown: AtomicBool,
    first_failure: OnceLock<io::Error>,
}

impl Cache {
    /// Returns the directory of the store, or `None` if the user has no cache directory.
    pub fn directory() -> Option<PathBuf> {
        let named = std::env::var_os(DIRECTORY_VARIABLE).filter(|directory| !directory.is_empty());
        named.map(PathBuf::from).or_else(|| Some(etcetera::choose_base_strategy().ok()?.cache_dir().join("camfort-rs")))
    }

    /// Opens the store in a directory, which is created when the first entry is written. `settings` must determine
    /// all options that affect a stored result.
    ///
    /// # Errors
    ///
    /// If the executable or the current directory cannot be examined.
    pub fn open(directory: PathBuf, settings: &impl Hash) -> io::Result<Cache> {
        // The version number does not distinguish two builds between releases.
        let executable = fs::metadata(std::env::current_exe()?)?;
        let build = (env!("CARGO_PKG_VERSION"), executable.len(), executable.modified()?);
        let scope = digest(&(build, std::env::current_dir()?, settings));
        Ok(Cache { directory, scope, has_grown: AtomicBool::new(false), first_failure: OnceLock::new() })
    }

    /// Returns the value that was stored under a key, if it is intact.
    pub fn get<T: DeserializeOwned>(&self, key: u128) -> Option<T> {
        postcard::from_bytes(&self.read(key)?).ok()
    }

    /// Stores a value under a key. A value that cannot be encoded, such as a path that is not Unicode, is not stored.
    pub fn put<T: Serialize>(&self, key: u128, value: &T) {
        if let Ok(bytes) = postcard::to_stdvec(value)
            && let Err(error) = self.write(key, &bytes)
        {
            self.first_failure.get_or_init(|| error);
        }
    }

    /// Ends a run: removes the oldest entries if the store has become too large. Returns a note for the user if the
    /// store could not be used.
    pub fn close(&self) -> Option<String> {
        if self.has_grown.load(Ordering::Relaxed)
            && let Err(error) = shrink(&self.directory, MAX_BYTES)
        {
            self.first_failure.get_or_init(|| error);
        }
        let error = self.first_failure.get()?;
        Some(format!("the cache in '{}' cannot be used: {error}", self.directory.display()))
    }

    /// Removes all entries in a directory. Returns their total size in bytes.
    ///
    /// # Errors
    ///
    /// If the directory exists but cannot be listed, or an entry cannot be removed.
    pub fn clear(directory: &Path) -> io::Result<u64> {
        shrink(directory, 0)
    }

    fn path(&self, key: u128) -> PathBuf {
        self.directory.join(format!("{:032x}.{EXTENSION}", digest(&(self.scope, key))))
    }

    fn read(&self, key: u128) -> Option<Vec<u8>> {
        let entry = files::read(&self.path(key)).ok()?;
        let (checksum, payload) = entry.split_first_chunk()?;
        (u128::from_le_bytes(*checksum) == digest(&(key, payload))).then(|| payload.to_vec())
    }

    fn write(&self, key: u128, payload: &[u8]) -> io::Result<()> {
        create_private_directory(&self.directory)?;
        // The temporary file has the extension of an entry, so eviction removes it if the run is interrupted.
        let mut file = tempfile::Builder::new().suffix(&format!(".{EXTENSION}")).tempfile_in(&self.directory)?;
        file.write_all(&digest(&(key, payload)).to_le_bytes())?;
        file.write_all(payload)?;
        self.has_grown.store(true, Ordering::Relaxed);
        ignore_missing(file.persist(self.path(key)).map(drop).map_err(io::Error::from))
    }
}

/// Creates a directory that only the user can read, because entries quote source code.
fn create_private_directory(directory: &Path) -> io::Result<()> {
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(true).create(directory)
}

/// Removes the oldest entries until the remaining entries take at most `limit` bytes. Returns the number of bytes
/// removed.
fn shrink(directory: &Path, limit: u64) -> io::Result<u64> {
    let listing = match fs::read_dir(directory) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(0),
        listing => listing?,
    };
    let mut entries: Vec<(SystemTime, u64, PathBuf)> = Vec::new();
    for path in listing.flatten().map(|entry| entry.path()) {
        if path.extension() == Some(OsStr::new(EXTENSION))
            && let Ok(metadata) = fs::symlink_metadata(&path)
        {
            entries.push((metadata.modified()?, metadata.len(), path));
        }
    }
    entries.sort_unstable();
    let (mut kept, mut removed) = (0, 0);
    for (_, size, path) in entries.iter().rev() {
        if removed == 0 && kept + size < limit {
            kept += size;
        } else {
            ignore_missing(fs::remove_file(path))?;
            removed += size;
        }
    }
    Ok(removed)
}

/// Treats a missing file as success: another run may have removed it.
fn ignore_missing(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn open(directory: &Path, settings: &str) -> Cache {
        Cache::open(directory.to_path_buf(), &settings).expect("the test program can be examined")
    }

    #[test]
    fn an_entry_is_found_only_with_its_key_and_settings() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        open(directory.path(), "a").put(1, &"value");
        assert_eq!(open(directory.path(), "a").get::<String>(1).as_deref(), Some("value"));
        assert_eq!(open(directory.path(), "a").get::<String>(2), None);
        assert_eq!(open(directory.path(), "b").get::<String>(1), None);
    }

    #[test]
    fn a_changed_byte_makes_an_entry_absent() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let cache = open(directory.path(), "");
        cache.put(1, &7u8);
        let mut bytes = fs::read(cache.path(1)).expect("the entry was written");
        *bytes.last_mut().expect("the entry is not empty") = 8;
        fs::write(cache.path(1), bytes).expect("the entry can be written");
        assert_eq!(cache.get::<u8>(1), None);
    }

    #[test]
    fn the_oldest_entries_are_removed_first_and_other_files_never() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let (cache, other) = (open(directory.path(), ""), directory.path().join("notes.txt"));
        fs::write(&other, "not an entry").expect("the directory can be written");
        for key in 0..3u8 {
            cache.put(key.into(), &vec![key; 100]);
            let entry = fs::File::open(cache.path(key.into())).expect("the entry was written");
            entry.set_modified(SystemTime::UNIX_EPOCH + Duration::from_secs(key.into())).expect("the user owns it");
        }
        shrink(directory.path(), 300).expect("entries can be removed");
        assert_eq!([0, 1, 2].map(|key| cache.get::<Vec<u8>>(key).is_some()), [false, true, true]);
        Cache::clear(directory.path()).expect("entries can be removed");
        assert_eq!(cache.get::<Vec<u8>>(2), None);
        assert!(other.exists());
    }
}
