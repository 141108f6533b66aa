//! Runs `check` on whole folders of examples.

use std::path::{Path, PathBuf};

use camfort_project::analysis::{Analysis, analyse};
use camfort_project::workspace::{Project, SourceOptions};

use camfort_stencil::{Check, CheckOptions, Verdict};

use crate::common::{fortran_files, root};

/// Returns the Fortran files that are directly in a folder of the repository.
pub fn files_in(folder: &str) -> Vec<PathBuf> {
    let folder = root().join(folder);
    let mut files = fortran_files(&folder);
    files.retain(|path| path.parent() == Some(&folder));
    assert!(files.len() > 30, "only {} files in {}", files.len(), folder.display());
    files
}

pub fn analyse_alone<A: Analysis>(path: &Path, options: A::Options) -> A::Outcome {
    let project = Project::load(&[path.to_path_buf()], SourceOptions::default());
    analyse::<A>(&project.read(path).unwrap(), options)
}

#[test]
fn the_inferred_specifications_hold_and_none_is_missing() {
    for path in [files_in("corpus/examples"), files_in("tests/fixtures/infer/specifications")].concat() {
        let outcome = analyse_alone::<Check>(&path, CheckOptions { require: true, ..CheckOptions::default() });
        let stencil_findings: Vec<_> =
            outcome.findings.iter().filter(|finding| finding.rule.code.starts_with('S')).collect();
        assert!(stencil_findings.is_empty(), "{stencil_findings:#?}");
        assert_eq!(outcome.verdicts.count(Verdict::Holds), outcome.verdicts.specification_count, "{}", path.display());
    }
}

#[test]
fn check_counts_every_specification() {
    let is_specification = |line: &&str| {
        let text = ["!= ", "c= ", "C= ", "*= "].iter().find_map(|sign| line.trim_start().strip_prefix(sign));
        text.is_some_and(|text| text.starts_with("stencil ") || text.starts_with("access "))
    };
    for path in files_in("tests/fixtures/check/marked/specifications") {
        let written_count = std::fs::read_to_string(&path).unwrap().lines().filter(is_specification).count();
        let checked_count = analyse_alone::<Check>(&path, CheckOptions::default()).verdicts.specification_count;
        assert!(checked_count >= written_count, "{}: {checked_count} of {written_count}", path.display());
    }
}
