//! Tests on whole corpora. The programs in `corpus/examples` must compile. On them and on every file of LAPACK,
//! insertion must change nothing but comments, and must be idempotent.
//!
//! `.ci/run long` fetches LAPACK.

use std::path::{Path, PathBuf};
use std::process::Command;

use camfort_diagnostics::{Severity, edit};
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions, parse};
use camfort_stencil::{Infer, InferOptions};
use camfort_syntax::print::unparse;
use rayon::prelude::*;

use crate::common::{fortran_files, root};

/// Inserts specifications into a file and checks that nothing else changed. Removing the lines must restore the
/// original, the program must be the same, and a second run must add nothing. Returns the faults and the number of
/// inserted lines.
fn insertion_is_neutral(project: &Project, path: &Path) -> Result<usize, String> {
    let original = std::fs::read(path).map_err(|error| error.to_string())?;
    let view = project.view(path, original.as_slice());
    let result = analyse::<Infer>(&view, InferOptions::default());
    let edited = edit::apply_insertions(&original, &result.insertions);
    let complain = |problem: &str| Err(format!("{}: {problem}", path.display()));
    if edit::without_insertions(&edited, &result.insertions).as_deref() != Some(original.as_slice()) {
        return complain("taking the inserted lines out does not give the original");
    }
    if let Some(array) = result.inference.computations.iter().find_map(|computation| computation.rejected().next()) {
        return complain(&format!("`check` rejects the specification that was inferred for {array:?}"));
    }
    if !view.has_same_statements(&project.view(path, edited.as_slice())) {
        return complain("the program is not the same any more");
    }
    let second_run = analyse::<Infer>(&project.view(path, edited.as_slice()), InferOptions::default());
    if let Some(finding) = second_run.findings.iter().find(|finding| finding.severity == Severity::Error) {
        return complain(&format!("a specification that was inserted is wrong: {finding:?}"));
    }
    if !second_run.insertions.is_empty() {
        return complain(&format!("a second run inserts {:?}", second_run.insertions));
    }
    Ok(result.insertions.len())
}

fn neutral_on(files: &[PathBuf]) -> usize {
    let project = Project::load(files, SourceOptions::default());
    let results: Vec<_> = files.par_iter().map(|path| insertion_is_neutral(&project, path)).collect();
    let failures: Vec<&String> = results.iter().filter_map(|result| result.as_ref().err()).collect();
    assert!(failures.is_empty(), "{failures:#?}");
    results.iter().flatten().sum()
}

#[test]
fn insertion_is_neutral_on_the_corpus() {
    let files = fortran_files(&root().join("corpus/examples"));
    assert!(files.len() >= 30, "corpus/examples holds {} programs", files.len());
    neutral_on(&files);
}

/// Returns gfortran's error messages for a file, or `None` if it compiles.
fn objections(path: &Path, arguments: &[&str]) -> Option<String> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let options = ["-fsyntax-only", "-std=legacy", "-ffree-line-length-none"];
    let output = Command::new("gfortran").args(options).args(arguments).arg(path).current_dir(&folder).output();
    let output = output.expect("gfortran was there a moment ago");
    let message = || format!("{}\n{}", path.display(), String::from_utf8_lossy(&output.stderr));
    (!output.status.success()).then(message)
}

#[test]
fn corpus_programs_compile() {
    let files = fortran_files(&root().join("corpus/examples"));
    let failures: Vec<String> = files.par_iter().filter_map(|path| objections(path, &["-Wall", "-Werror"])).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Checks that the printed tree of each corpus program compiles too.
#[test]
fn unparsed_corpus_programs_compile() {
    let files = fortran_files(&root().join("corpus/examples"));
    let folder = tempfile::tempdir().expect("a temporary folder");
    let check_unparsed = |path: &PathBuf| {
        let bytes = std::fs::read(path).expect("the file is there");
        let text = unparse(&parse(path, &bytes, &SourceOptions::default()));
        let copy = folder.path().join(path.with_extension("f90").file_name().expect("a file has a name"));
        std::fs::write(&copy, text).expect("the folder is there");
        objections(&copy, &[])
    };
    let failures: Vec<String> = files.par_iter().filter_map(check_unparsed).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;
    use crate::common::public_package;

    #[test]
    fn insertion_is_neutral_on_lapack() {
        let files = public_package("lapack");
        let inserted = neutral_on(&files);
        assert!(inserted > 1_000, "only {inserted} specifications were inserted into LAPACK");
    }
}
