//! The oracle for `--fix-code`: applies every replacement of every fixture, and lets gfortran judge the result.
//!
//! A fixture that compiles must still compile, with and without its macros defined. A program whose races are all fixed
//! must print the same with several threads as the original does without OpenMP.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Command;

use regex::Regex;

use crate::common::fixtures::{marked_cases, read_files};
use crate::common::{Folder, fortran_files, root, sample_size};

/// Both kinds of directives are compiled, and a line beyond the standard's last column is an error.
const OPTIONS: [&str; 4] = ["-cpp", "-fopenmp", "-fopenacc", "-Werror=line-truncation"];

/// The cases that a plain `cargo test` tries.
const SAMPLE: [&str; 2] = ["fixes/safe_clauses.f90", "fixes/many_variables.f90"];

/// The name and the text of each file of a fixture.
type Files = Vec<(String, String)>;

#[test]
fn fixed_code_compiles_and_computes_the_serial_result() {
    let (mut compiled_count, mut compared_count) = (0, 0);
    let is_in_sample = |path: &PathBuf| SAMPLE.iter().any(|name| path.ends_with(name));
    for path in marked_cases().into_iter().filter(|path| cfg!(feature = "long-tests") || is_in_sample(path)) {
        let original = read_files(&path);
        let folder = project(&original);
        let outcome = folder.run(&["lint", "--pedantic", "--fix", "--fix-code", "--format", "concise"]);
        assert!(!outcome.notes.contains("please report"), "{}: {}", path.display(), outcome.notes);
        let fixed: Files = original.iter().map(|(name, _)| (name.clone(), folder.text(name))).collect();
        if fixed == original {
            continue;
        }
        for macros in BTreeSet::from([Vec::new(), macro_options(&original)]) {
            match compile(&fixed, &macros) {
                Ok(()) => compiled_count += 1,
                Err(errors) => assert!(compile(&original, &macros).is_err(), "{}: {errors}", path.display()),
            }
        }
        if is_racy_program(&original) && !has_race(&folder) {
            assert_eq!(output(&fixed, &OPTIONS), output(&original, &["-cpp"]), "{}", path.display());
            compared_count += 1;
        }
    }
    // The oracle must not pass because it skips everything.
    let is_enough = compiled_count >= sample_size(2, 50) && compared_count >= 2;
    assert!(is_enough, "{compiled_count} fixtures were compiled, and {compared_count} were run");
}

/// Changes only a declaration, and lets `guard` update the uses and the specifications.
#[test]
fn a_repaired_layout_computes_the_same_result() {
    let changes = [
        ("heat_2d.f90", "dimension(nx, ny)", "dimension(ny, nx)"),
        ("heat_2d.f90", "dimension(nx, ny)", "dimension(0:ny-1, 2:nx+1)"),
        ("ocean_tracer.f90", "dimension(0:km)", "dimension(km+1)"),
        ("ocean_tracer.f90", "dimension(0:im+1, 0:jm+1)", "dimension(0:jm+1, 0:im+1)"),
    ];
    for (name, old_text, new_text) in changes.into_iter().take(sample_size(1, changes.len())) {
        let original = std::fs::read_to_string(root().join("corpus/examples").join(name)).unwrap();
        let stale = original.replace(old_text, new_text);
        let folder = Folder::with(&[("old/a.f90", &original), ("new/a.f90", &stale)]);
        let outcome = folder.run(&["guard", "--base", "old", "--fix", "--fix-code", "new"]);
        let fixed = folder.text("new/a.f90");
        assert!(outcome.status == 0 && fixed != stale, "{new_text}: {}{}", outcome.output, outcome.notes);
        assert_eq!(folder.run(&["check", "new"]).status, 0, "{fixed}");
        let [expected, actual] = [original, fixed].map(|text| output(&vec![(name.to_owned(), text)], &["-fcheck=all"]));
        assert_eq!(expected, actual, "{new_text}");
    }
}

fn project(files: &Files) -> Folder {
    let folder = Folder::with(&files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect::<Vec<_>>());
    std::fs::create_dir(folder.path(".git")).unwrap();
    folder
}

/// Returns options that define each macro that `#ifdef` or `#ifndef` tests.
fn macro_options(files: &Files) -> Vec<String> {
    let pattern = Regex::new(r"(?m)^# *ifn?def +(\w+)").unwrap();
    files
        .iter()
        .flat_map(|(_, text)| pattern.captures_iter(text))
        .map(|captures| format!("-D{}", &captures[1]))
        .collect()
}

/// Compiles the Fortran files of a fixture, and returns the compiler's messages if that fails.
fn compile(files: &Files, macros: &[String]) -> Result<(), String> {
    let folder = project(files);
    let sources = fortran_files(&folder.path("."));
    let mut errors = String::new();
    // Each attempt writes the modules whose own dependencies are already there.
    for _ in &sources {
        let mut gfortran = Command::new("gfortran");
        let result =
            gfortran.arg("-c").args(OPTIONS).args(macros).args(&sources).current_dir(folder.path(".")).output();
        let result = result.unwrap();
        if result.status.success() {
            return Ok(());
        }
        errors = String::from_utf8_lossy(&result.stderr).into_owned();
    }
    Err(errors)
}

fn is_racy_program(files: &Files) -> bool {
    matches!(&files[..], [(_, text)] if text.lines().any(|line| line.starts_with("program ")))
        && has_race(&project(files))
}

fn has_race(folder: &Folder) -> bool {
    !folder.run(&["lint", "--select", "P", "--pedantic"]).output.is_empty()
}

/// Builds a program of one file, and returns its output with four threads.
fn output(files: &Files, options: &[&str]) -> String {
    let folder = project(files);
    let mut gfortran = Command::new("gfortran");
    let compilation = gfortran.args(options).arg(&files[0].0).current_dir(folder.path(".")).output().unwrap();
    assert!(compilation.status.success(), "{}", String::from_utf8_lossy(&compilation.stderr));
    let outcome = folder.external_command(folder.path("a.out")).env("OMP_NUM_THREADS", "4").output().unwrap();
    assert!(outcome.status.success(), "{}", String::from_utf8_lossy(&outcome.stderr));
    String::from_utf8(outcome.stdout).unwrap()
}
