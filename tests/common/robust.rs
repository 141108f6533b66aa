//! Runs that must end with status 0 or 1, without a panic, and with output of a reasonable size.

use std::path::Path;

use super::Folder;

/// Runs inference on a file, and returns the output.
pub fn run(path: &Path) -> String {
    run_command(&["infer", "--report", "--why"], path)
}

/// Runs a command on a file, and returns the output.
pub fn run_command(command: &[&str], path: &Path) -> String {
    let outcome = Folder::with(&[]).run(&[command, &[path.to_str().unwrap()]].concat());
    let (printed, status) = (outcome.output + &outcome.notes, outcome.status);
    let excerpt: String = printed.chars().take(2_000).collect();
    assert!(!printed.contains("panicked"), "{}: {excerpt}", path.display());
    assert!(matches!(status, 0 | 1), "{}: {status}, {excerpt}", path.display());
    let size = std::fs::metadata(path).unwrap().len() as usize;
    assert!(printed.len() < 20_000 + 12 * size, "{}: prints {} bytes", path.display(), printed.len());
    printed
}
