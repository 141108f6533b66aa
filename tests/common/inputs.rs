//! Runs of the program on the files in `tests/fixtures/inputs`. They are isolated, because the whole repository would
//! otherwise be their project.

use std::path::{Path, PathBuf};

use super::Folder;

pub fn run_in(directory: &Path, arguments: &[String]) -> String {
    let outcome =
        Folder::with(&[]).command(&[]).args(arguments).arg("--isolated").current_dir(directory).output().unwrap();
    String::from_utf8(outcome.stdout).unwrap()
}

pub fn base() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/inputs")
}

pub fn command(arguments: &[&str], rest: &[String]) -> std::process::Output {
    Folder::with(&[]).command(arguments).arg("--isolated").args(rest).output().unwrap()
}
