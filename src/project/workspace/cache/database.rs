//! The file in which the cache keeps its entries: an SQLite database of limited size.
//!
//! SQLite was chosen because several processes can share one file, a killed process leaves it intact, and damage gives
//! an error instead of a panic. LMDB maps its file into memory, which needs unsafe code and crashes if the file is
//! damaged. redb does not validate the pages that it reads. One file for each entry wastes most of its disk blocks, and
//! the size of such a cache is unknown without a listing. The database uses a rollback journal, because a write-ahead
//! log does not work on the network file systems that hold many home directories. A lock is held for one lookup or one
//! batch of writes. Nothing is synchronised to disk, because an entry that a power failure destroys is computed again.
//!
//! The table is a queue. The *position* of an entry is the disk space of all entries that were written up to it, and
//! eviction removes the lowest positions. An entry that is used when it may be halfway to eviction is written again.
//! This approximates "least recently used", although most lookups write nothing.

use std::fs::{self, DirBuilder, OpenOptions};
use std::io;
use std::path::Path;
use std::time::Duration;

use rusqlite::{Connection, ErrorCode, OpenFlags, OptionalExtension, TransactionBehavior};
use rustc_hash::FxHashMap;

/// The name of the database in the cache directory. A change of the schema needs a new name.
const FILE_NAME: &str = "entries.sqlite";
/// The name of the journal that SQLite keeps beside the database during a write.
const JOURNAL_NAME: &str = "entries.sqlite-journal";
/// The time after which a process that holds the lock is assumed to be suspended.
const LOCK_TIMEOUT: Duration = Duration::from_secs(3);
/// The number of bytes that an entry needs in addition to its value: its position and its key, which the index repeats.
const ENTRY_OVERHEAD: i64 = 64;

/// The settings of a connection. Its page cache of 32 MB holds the index of the keys and one batch of writes.
const SETTINGS: &str = "PRAGMA synchronous = OFF; PRAGMA cache_size = -32000; PRAGMA page_size = 8192";
const COLUMNS: &str = "entries (position INTEGER PRIMARY KEY, key BLOB NOT NULL UNIQUE, value BLOB NOT NULL)";
/// Returns the definitions of all tables, views, indices and triggers.
const SCHEMA: &str = "SELECT group_concat(sql) FROM sqlite_schema";
const SELECT: &str = "SELECT value, (SELECT max(position) FROM entries) - position FROM entries WHERE key = ?1";
const LAST_POSITION: &str = "SELECT coalesce(max(position), 0) FROM entries";
const INSERT: &str = "INSERT OR REPLACE INTO entries VALUES (?1, ?2, ?3)";
const USED_BYTES: &str =
    "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size";
/// Removes the first entries of the queue: those within `?1` bytes of its start.
const EVICT: &str = "DELETE FROM entries WHERE position <= (SELECT min(position) FROM entries) + ?1";

/// The reason why an operation on the database failed.
#[derive(Debug)]
pub(super) enum DatabaseError {
    /// The file is not an intact database of entries.
    Damaged,
    /// Another process does not release its lock.
    Locked,
    /// The file cannot be created, read or written.
    Unusable(io::Error),
}

impl From<io::Error> for DatabaseError {
    fn from(error: io::Error) -> Self {
        DatabaseError::Unusable(error)
    }
}

impl From<rusqlite::Error> for DatabaseError {
    fn from(error: rusqlite::Error) -> Self {
        match error.sqlite_error_code() {
            Some(ErrorCode::DatabaseBusy) => DatabaseError::Locked,
            Some(
                ErrorCode::CannotOpen
                | ErrorCode::PermissionDenied
                | ErrorCode::ReadOnly
                | ErrorCode::DiskFull
                | ErrorCode::SystemIoFailure
                | ErrorCode::OutOfMemory,
            ) => DatabaseError::Unusable(io::Error::other(error)),
            // The statements are valid for an intact file. Damage can also appear as a missing column or a wrong type.
            _ => DatabaseError::Damaged,
        }
    }
}

/// A value that was found in the database.
#[derive(Debug)]
pub(super) struct StoredValue {
    pub bytes: Vec<u8>,
    /// Whether the value should be written again, so that it is not evicted soon.
    pub needs_renewal: bool,
}

/// An open database.
#[derive(Debug)]
pub(super) struct Database {
    connection: Connection,
    /// The maximum size of the file, in bytes.
    max_bytes: i64,
}

impl Database {
    /// Opens the database in a directory, and creates both if necessary.
    pub(super) fn open(directory: &Path, max_bytes: i64) -> Result<Database, DatabaseError> {
        let path = directory.join(FILE_NAME);
        match fs::symlink_metadata(&path) {
            Ok(metadata) if metadata.is_file() => {}
            // A link could redirect the writes to another file.
            Ok(_) => return Err(DatabaseError::Damaged),
            Err(_) => create_private_file(directory, &path)?,
        }
        // Opening a pipe would block.
        if fs::symlink_metadata(directory.join(JOURNAL_NAME)).is_ok_and(|metadata| !metadata.is_file()) {
            return Err(DatabaseError::Damaged);
        }
        // SQLite would read a relative path that starts with `file:` as a URI.
        let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let connection = Connection::open_with_flags(std::path::absolute(path)?, flags)?;
        connection.busy_timeout(LOCK_TIMEOUT)?;
        connection.execute_batch(SETTINGS)?;
        connection.execute_batch(&format!("CREATE TABLE IF NOT EXISTS {COLUMNS}"))?;
        // A planted view or trigger could make a statement run for ever.
        if connection.query_row(SCHEMA, [], |row| row.get::<_, String>(0))? != format!("CREATE TABLE {COLUMNS}") {
            return Err(DatabaseError::Damaged);
        }
        Ok(Database { connection, max_bytes })
    }

    /// Removes the database from a directory. Returns the number of bytes removed.
    pub(super) fn remove(directory: &Path) -> io::Result<u64> {
        Ok(remove_file(&directory.join(FILE_NAME))? + remove_file(&directory.join(JOURNAL_NAME))?)
    }

    pub(super) fn get(&self, key: u128) -> Result<Option<StoredValue>, DatabaseError> {
        let value = self.connection.prepare_cached(SELECT)?.query_row([key.to_be_bytes()], |row| {
            Ok(StoredValue { bytes: row.get(0)?, needs_renewal: row.get::<_, i64>(1)? > self.max_bytes / 2 })
        });
        Ok(value.optional()?)
    }

    /// Stores values under their keys in one transaction, unless they alone would exceed the limit. Old entries are
    /// evicted first, so that the new ones reuse their pages and the file does not grow beyond its limit.
    pub(super) fn put_all(&mut self, entries: &FxHashMap<u128, Vec<u8>>) -> Result<(), DatabaseError> {
        let kept_bytes = self.max_bytes - entries.values().map(|value| disk_bytes(value)).sum::<i64>();
        if kept_bytes < 0 {
            return Ok(());
        }
        let transaction = self.connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
        loop {
            let excess = transaction.query_row(USED_BYTES, [], |row| row.get::<_, i64>(0))? - kept_bytes;
            if excess <= 0 || transaction.execute(EVICT, [excess])? == 0 {
                break;
            }
        }
        let mut position: i64 = transaction.query_row(LAST_POSITION, [], |row| row.get(0))?;
        for (key, value) in entries {
            position = position.saturating_add(disk_bytes(value));
            transaction.prepare_cached(INSERT)?.execute((position, key.to_be_bytes(), value))?;
        }
        Ok(transaction.commit()?)
    }
}

/// Returns the disk space that an entry takes in the worst case, in which the pages are half full.
fn disk_bytes(value: &[u8]) -> i64 {
    2 * (value.len() as i64 + ENTRY_OVERHEAD)
}

/// Creates an empty file in a directory. Only the user can read them, because entries quote source code. SQLite gives
/// its journal the permissions of this file.
fn create_private_file(directory: &Path, path: &Path) -> io::Result<()> {
    let (mut builder, mut options) = (DirBuilder::new(), OpenOptions::new());
    #[cfg(unix)]
    {
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    }
    builder.recursive(true).create(directory)?;
    match options.write(true).create_new(true).open(path) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error),
        _ => Ok(()),
    }
}

/// Removes a file and returns its size in bytes. A missing file has size 0: another run may have removed it.
fn remove_file(path: &Path) -> io::Result<u64> {
    match fs::symlink_metadata(path).and_then(|metadata| fs::remove_file(path).map(|()| metadata.len())) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(0),
        result => result,
    }
}
