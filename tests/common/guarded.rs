//! Folders with an old and a new version of a program, for the tests of `guard`.

use std::process::Command;

use serde_json::Value;

use super::{Folder, Ran};

/// The start of a subroutine with some arrays.
pub const OPENING: &str = "subroutine step(m, n, a, b, u, v, w)\nreal :: a(m,n), b(m,n), u(m), v(m), w(m)\n";

/// Returns the old (0) or the new (1) version of a text with choices `{old|new}`.
pub fn version(text: &str, side: usize) -> String {
    let parts = text.split(['{', '}']).enumerate();
    parts.map(|(index, part)| if index % 2 == 0 { part } else { part.split('|').nth(side).unwrap() }).collect()
}

/// Writes the two versions of one file.
pub fn versions(old: &str, new: &str) -> Folder {
    Folder::with(&[("old/a.F90", old), ("new/a.F90", new), ("new/camfort.toml", "")])
}

/// Writes the two versions of a program. The comment `! next file` separates their files.
pub fn program_versions(old: &str, new: &str) -> Folder {
    let files = [("old", old), ("new", new)].into_iter().flat_map(|(side, text)| {
        text.split("! next file\n").enumerate().map(move |(number, file)| (format!("{side}/f{number}.f90"), file))
    });
    let files = Vec::from_iter(files.chain([("new/camfort.toml".to_owned(), "")]));
    Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), *text))))
}

/// Runs `guard` on the new version, with the old one as its base.
pub fn guard(folder: &Folder, options: &[&str]) -> Ran {
    folder.run_in("new", &[&["guard", "--base", "../old"], options].concat())
}

/// Returns whether a line in the concise format is an error, or a warning that needs a review.
pub fn is_error_or_review(line: &str) -> bool {
    line.contains(" error: ")
        || ["G004", "G013", "G015"].iter().any(|code| line.contains(&format!(" {code} warning: ")))
}

/// Returns the exit status that some findings in the concise format require.
pub fn status_of(findings: &str) -> i32 {
    let status = |line: &str| if line.contains(" error: ") { 1 } else { 3 };
    findings.lines().filter(|line| is_error_or_review(line)).map(status).min().unwrap_or(0)
}

/// Returns the worst verdict in a JSON document.
pub fn verdict(document: &Value) -> &str {
    let verdicts = Vec::from_iter(document["results"].as_array().unwrap().iter().map(|result| &result["verdict"]));
    let mut worst_first = ["differs", "not-compared", "same-up-to-rounding", "same"].into_iter();
    worst_first.find(|verdict| verdicts.iter().any(|found| found == verdict)).unwrap_or("unchanged")
}

/// Compiles and runs one version, and returns what it prints. Undefined reals are NaN.
pub fn compiled_output(folder: &Folder, side: &str) -> String {
    output_of_build(folder, side, "f*.f90")
}

/// Like [`compiled_output`], given the options and files for the compiler.
pub fn output_of_build(folder: &Folder, side: &str, arguments: &str) -> String {
    let script = &format!("gfortran -w -std=legacy -finit-real=nan {arguments} -o program && ./program");
    let run = Command::new("sh").args(["-c", script]).current_dir(folder.path(side)).output().unwrap();
    assert!(run.status.success(), "{}", String::from_utf8_lossy(&run.stderr));
    String::from_utf8(run.stdout).unwrap()
}

/// Compiles some files of one version with checks of the bounds, and runs it. Returns `None` if either fails.
pub fn checked_output(folder: &Folder, side: &str, files: &str) -> Option<String> {
    let script = &format!("gfortran -w -std=legacy -fcheck=bounds -finit-real=nan {files} -o program && ./program");
    let run = Command::new("sh").args(["-c", script]).current_dir(folder.path(side)).output().unwrap();
    run.status.success().then(|| String::from_utf8(run.stdout).unwrap())
}
