//! Temporary files that are removed when they are dropped, or when a signal handler calls [`remove_all`].

use std::collections::BTreeSet;
use std::fs::{File, Permissions};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::{io, mem};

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

/// A temporary file that can atomically replace another file. It is in [`EXISTING_FILES`] until it is renamed.
#[derive(Debug)]
pub(super) struct Temporary(PathBuf);

impl Temporary {
    /// Creates a temporary file in `directory` and opens it. Without `permissions`, only its owner can access it.
    pub(super) fn new_in(directory: &Path, permissions: Option<Permissions>) -> io::Result<(Self, File)> {
        let mut builder = tempfile::Builder::new();
        builder.prefix(".camfort-rs-").suffix(".tmp");
        if let Some(permissions) = permissions {
            builder.permissions(permissions);
        }
        let mut existing_files = lock_existing_files();
        let (file, path) = builder.tempfile_in(directory)?.keep()?;
        existing_files.insert(path.clone());
        Ok((Temporary(path), file))
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        let mut existing_files = lock_existing_files();
        if existing_files.remove(&self.0) {
            // Nothing can be done if the removal fails.
            let _ = std::fs::remove_file(&self.0);
        }
    }
}

/// Renames each temporary file to its destination, while [`remove_all`] has to wait. An error comes with the position
/// of its file.
pub(super) fn rename_all<'f>(
    files: impl IntoIterator<Item = (&'f Temporary, &'f Path)>,
) -> Result<(), (usize, io::Error)> {
    let mut existing_files = lock_existing_files();
    for (position, (Temporary(path), destination)) in files.into_iter().enumerate() {
        std::fs::rename(path, destination).map_err(|error| (position, error))?;
        existing_files.remove(path);
    }
    Ok(())
}
