//! The two promises to the users of a release: its interface stays, and so do the files that they stored with it.

mod interface;
mod stored_files;

/// The released versions. Each has a folder in `tests/fixtures/released`.
const RELEASES: [&str; 2] = ["0.1.0", "0.2.0"];
