//! Temporary files that are removed when they are dropped, or when a signal handler calls [`remove_all`].

use std::collections::BTreeSet;
use std::fs::{File, Permissions};
use std::io::{self, Write};
use std::mem;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tempfile::{NamedTempFile, TempPath};

/// The temporary files that currently exist. It is global because signals are delivered to the whole process.
static EXISTING_FILES: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

fn lock_existing_files() -> MutexGuard<'static, BTreeSet<PathBuf>> {
    EXISTING_FILES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Removes all temporary files and prevents the creation of new ones. Call it only just before the process ends.
pub fn remove_all() {
    let existing_files = lock_existing_files();
    for path in existing_files.iter() {
        // Nothing can be done if the removal fails.
        let _ = std::fs::remove_file(path);
    }
    // Never release the lock, so that a thread that creates a file blocks until the process ends.
    mem::forget(existing_files);
}

/// A temporary file that can atomically replace another file.
#[derive(Debug)]
pub(super) struct Temporary {
    file: NamedTempFile,
    entry: Registration,
}

impl Temporary {
    /// Creates a temporary file in `directory`. Without `permissions`, only its owner can access it.
    pub(super) fn new_in(directory: &Path, permissions: Option<Permissions>) -> io::Result<Self> {
        let mut builder = tempfile::Builder::new();
        builder.prefix(".camfort-rs-").suffix(".tmp");
        if let Some(permissions) = permissions {
            builder.permissions(permissions);
        }
        let mut existing_files = lock_existing_files();
        let file = builder.tempfile_in(directory)?;
        let path = file.path().to_path_buf();
        existing_files.insert(path.clone());
        Ok(Temporary { file, entry: Registration(path) })
    }

    pub(super) fn as_file(&self) -> &File {
        self.file.as_file()
    }

    /// Flushes the file to disk and closes it, because a process may have only a few files open.
    pub(super) fn close(self) -> io::Result<FlushedTemporary> {
        self.as_file().sync_all()?;
        Ok(FlushedTemporary { path: self.file.into_temp_path(), _entry: self.entry })
    }
}

/// A temporary file that is complete.
#[derive(Debug)]
pub(super) struct FlushedTemporary {
    path: TempPath,
    _entry: Registration,
}

/// Renames each temporary file to its destination, while [`remove_all`] has to wait. An error comes with the position
/// of its file.
pub(super) fn rename_all<'f>(
    files: impl IntoIterator<Item = (&'f mut FlushedTemporary, &'f Path)>,
) -> Result<(), (usize, io::Error)> {
    let _lock = lock_existing_files();
    for (position, (file, destination)) in files.into_iter().enumerate() {
        std::fs::rename(&file.path, destination).map_err(|error| (position, error))?;
        file.path.disable_cleanup(true);
    }
    Ok(())
}

impl Write for Temporary {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

/// An entry in [`EXISTING_FILES`]. It lives as long as the temporary file exists under that path.
#[derive(Debug)]
struct Registration(PathBuf);

impl Drop for Registration {
    fn drop(&mut self) {
        lock_existing_files().remove(&self.0);
    }
}
