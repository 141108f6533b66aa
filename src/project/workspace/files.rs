//! The source of file contents: the disk, an overlay, or another version of the program.

use std::fmt::{Debug, Formatter};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use camfort_diagnostics::edit::refuse_escaping_links;
use camfort_source::dependencies::record_file;
use camfort_source::prescan::ReadFile;
use rustc_hash::FxHashSet;

/// The maximum size of a file that is read.
const MAX_BYTES: u64 = 256 << 20;

/// Opens a regular file for reading. A device or a pipe is rejected, because it may block or never end.
///
/// # Errors
///
/// When the path is not a regular file, or cannot be opened.
pub fn open(path: &Path) -> io::Result<File> {
    open_with_length(path).map(|(file, _)| file)
}

fn open_with_length(path: &Path) -> io::Result<(File, u64)> {
    // Check before opening, because opening a pipe blocks until it has a writer.
    let metadata = std::fs::metadata(path)?;
    if metadata.is_file() {
        return Ok((File::open(path)?, metadata.len()));
    }
    Err(io::Error::new(io::ErrorKind::InvalidInput, "not a regular file"))
}

/// Reads a regular file.
///
/// # Errors
///
/// When the path is not a regular file, is too large, or cannot be read.
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    // A file under `/proc` or similar reports a length of 0, and reading it may block for ever.
    match open_with_length(path)? {
        (_, 0) => Ok(Vec::new()),
        (file, length) => read_within_limit(file, length),
    }
}

/// Reads at most `limit` bytes from the start of a regular file.
pub(super) fn read_start(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let (mut file, length) = open_with_length(path)?;
    let mut bytes = vec![0; length.min(limit) as usize];
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}

/// Reads a file that the user names in an option, which may be `/dev/null` or a pipe.
///
/// # Errors
///
/// When the file is too large or cannot be read, or [`refuse_escaping_links`] objects.
pub fn read_named(path: &Path) -> io::Result<Vec<u8>> {
    refuse_escaping_links(path)?;
    read_within_limit(File::open(path)?, 0)
}

/// Reads a regular file that is not source code, such as a baseline, as text.
///
/// # Errors
///
/// As for [`read`], and when the file is not valid UTF-8 or [`refuse_escaping_links`] objects.
pub fn read_text(path: &Path) -> io::Result<String> {
    refuse_escaping_links(path)?;
    String::from_utf8(read(path)?).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Reads a file, up to the size limit. `length` is the file's expected size.
fn read_within_limit(file: File, length: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(length.min(MAX_BYTES) as usize);
    file.take(MAX_BYTES + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("it is larger than {} MB", MAX_BYTES >> 20)));
    }
    Ok(bytes)
}

/// The provider of the contents of source files and included files.
#[derive(Clone)]
pub struct Files(ReadFile);

impl Files {
    /// Creates a provider that gets the contents of files from the function `read`.
    pub fn new(read: impl Fn(&Path) -> io::Result<Vec<u8>> + Send + Sync + 'static) -> Self {
        Files(Arc::new(read))
    }

    /// Adds an overlay: a function that can supply a file's contents instead, such as an unsaved editor buffer or
    /// standard input.
    #[must_use]
    pub fn with_overlay(self, overlay: impl Fn(&Path) -> Option<Vec<u8>> + Send + Sync + 'static) -> Self {
        Files::new(move |path| overlay(path).map_or_else(|| self.read(path), Ok))
    }

    /// Adds a cache of missing files. Use it for one run only: a file that is created later is not found.
    #[must_use]
    pub fn with_missing_file_cache(self) -> Self {
        let missing_paths: Mutex<FxHashSet<PathBuf>> = Mutex::default();
        Files::new(move |path| {
            let lock_missing = || missing_paths.lock().unwrap_or_else(PoisonError::into_inner);
            if lock_missing().contains(path) {
                return Err(io::ErrorKind::NotFound.into());
            }
            let result = self.read(path);
            if result.as_ref().is_err_and(|error| error.kind() == io::ErrorKind::NotFound) {
                lock_missing().insert(path.to_path_buf());
            }
            result
        })
    }

    /// Reads a file, and records it as a dependency of the current computation.
    ///
    /// # Errors
    ///
    /// When the file is missing or cannot be read.
    pub fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        record_file(path);
        (self.0)(path)
    }

    /// Returns the function that reads files, for code that does not know this type.
    pub(super) fn read_function(&self) -> ReadFile {
        let files = self.clone();
        Arc::new(move |path| files.read(path))
    }
}

impl Default for Files {
    fn default() -> Self {
        Files::new(read)
    }
}

impl Debug for Files {
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        f.write_str("Files")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_can_replace_the_bytes_of_a_file() {
        let base_files = Files::new(|path| Ok(path.to_string_lossy().into_owned().into_bytes()));
        let files = base_files.with_overlay(|path| (path == Path::new("b.f90")).then(|| b"unsaved".to_vec()));
        assert_eq!(files.read(Path::new("a.f90")).ok().as_deref(), Some(&b"a.f90"[..]));
        assert_eq!(files.read(Path::new("b.f90")).ok().as_deref(), Some(&b"unsaved"[..]));
    }

    #[cfg(unix)]
    #[test]
    fn endless_files_are_not_read() {
        let length_of = |path: &str| read(Path::new(path)).map(|bytes| bytes.len()).map_err(|error| error.to_string());
        assert_eq!(length_of("/dev/zero"), Err("not a regular file".to_owned()));
        #[cfg(target_os = "linux")]
        assert_eq!(length_of("/proc/self/status"), Ok(0));
        assert_eq!(length_of("/"), Err("not a regular file".to_owned()));
    }
}
