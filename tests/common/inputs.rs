//! Runs of the program on the files in `tests/fixtures/inputs`.

use std::path::{Path, PathBuf};
use std::process::Command;

pub fn run_in(directory: &Path, arguments: &[String]) -> String {
    let outcome =
        Command::new(env!("CARGO_BIN_EXE_camfort-rs")).args(arguments).current_dir(directory).output().unwrap();
    String::from_utf8(outcome.stdout).unwrap()
}

pub fn base() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/inputs")
}

pub fn command(arguments: &[&str], rest: &[String]) -> std::process::Output {
    Command::new(env!("CARGO_BIN_EXE_camfort-rs")).args(arguments).args(rest).output().unwrap()
}
