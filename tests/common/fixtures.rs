//! Finds and reads the files in `tests/fixtures`.

use std::fs;
use std::path::{Path, PathBuf};

/// Returns the path of a file or folder in `tests/fixtures`.
pub fn fixture(name: &str) -> PathBuf {
    super::root().join("tests/fixtures").join(name)
}

/// Returns the files and folders that are directly in a folder, sorted.
pub fn entries(folder: &Path) -> Vec<PathBuf> {
    let mut paths: Vec<PathBuf> = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths
}

/// Returns the folders that are directly in a folder of fixtures, sorted.
pub fn folders_in(name: &str) -> Vec<PathBuf> {
    entries(&fixture(name)).into_iter().filter(|path| path.is_dir()).collect()
}

/// Returns the file or folder of each marked case of any command, sorted by topic and name.
pub fn marked_cases() -> Vec<PathBuf> {
    let folders = folders_in("").into_iter().map(|command| command.join("marked")).filter(|folder| folder.is_dir());
    let topics = folders.flat_map(|folder| entries(&folder));
    let mut cases: Vec<PathBuf> = topics.flat_map(|topic| entries(&topic)).collect();
    cases.sort_by_cached_key(|case| [case.parent().unwrap(), case].map(|path| path.file_name().unwrap().to_owned()));
    cases
}

/// Returns the name and the text of each file of a case, which is a file or a folder.
pub fn read_files(case: &Path) -> Vec<(String, String)> {
    let base = if case.is_dir() { case } else { case.parent().unwrap() };
    let paths = walkdir::WalkDir::new(case).sort_by_file_name().into_iter().map(|entry| entry.unwrap().into_path());
    let read =
        |path: PathBuf| (path.strip_prefix(base).unwrap().display().to_string(), fs::read_to_string(&path).unwrap());
    paths.filter(|path| path.is_file()).map(read).collect()
}

/// Returns the edits that a text asks for: whether each is a slip, the text that it replaces, and the edited text.
pub fn edits(text: &str) -> Vec<(bool, &str, String)> {
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let mut edits = Vec::new();
    for (number, line) in lines.iter().enumerate() {
        let Some((mark @ ("!slip" | "!keep"), edit)) = line.split_once(' ') else { continue };
        let (old, new) = edit.split_once(" => ").unwrap();
        let index = lines[..number].iter().rposition(|line| !line.starts_with('!') && line.contains(old)).unwrap();
        let edited = [lines[..index].join("\n"), lines[index].replacen(old, new, 1), lines[index + 1..].join("\n")];
        edits.push((mark == "!slip", old, edited.join("\n")));
    }
    edits
}
