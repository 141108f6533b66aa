//! Runs `check` and `shapes` on whole folders of examples, and runs the first command of the README.

use std::path::{Path, PathBuf};

use camfort_diagnostics::Levels;
use camfort_project::analysis::{Analysis, analyse};
use camfort_project::workspace::{Project, SourceOptions};
use camfort_rs::RULES;
use camfort_shapes::{ShapeOptions, Shapes};
use camfort_solve::DecisionProcedure;
use camfort_stencil::infer::Annotation;
use camfort_stencil::{Check, CheckOptions, Verdict};

use crate::common::{Folder, fortran_files, root};

/// Returns the Fortran files that are directly in a folder of the repository.
fn files_in(folder: &str) -> Vec<PathBuf> {
    let folder = root().join(folder);
    let mut files = fortran_files(&folder);
    files.retain(|path| path.parent() == Some(&folder));
    assert!(files.len() > 30, "only {} files in {}", files.len(), folder.display());
    files
}

fn analyse_alone<A: Analysis>(path: &Path, options: A::Options) -> A::Outcome {
    let project = Project::load(&[path.to_path_buf()], SourceOptions::default());
    analyse::<A>(&project.read(path).unwrap(), options)
}

#[test]
fn the_inferred_specifications_hold_and_none_is_missing() {
    for path in [files_in("corpus/examples"), files_in("tests/fixtures/infer/specifications")].concat() {
        let outcome =
            analyse_alone::<Check>(&path, CheckOptions { require: Some(Annotation::All), ..CheckOptions::default() });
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

#[test]
fn shapes_reports_nothing_in_the_corpus() {
    for path in files_in("corpus/examples") {
        for solver in [DecisionProcedure::Z3, DecisionProcedure::Native] {
            let (facts, levels) = (Vec::new(), Levels::default());
            let options =
                ShapeOptions { solver, report_possible: false, facts, describe_reads: None, rules: RULES, levels };
            let mut findings = analyse_alone::<Shapes>(&path, options).findings;
            findings.retain(|finding| finding.rule.code.starts_with('A'));
            assert!(findings.is_empty(), "{solver:?}: {findings:#?}");
        }
    }
}

#[test]
fn the_first_command_of_the_readme_shows_comments_and_changes_no_file() {
    let readme = std::fs::read_to_string(root().join("README.md")).unwrap();
    let (_, command) = readme.lines().find_map(|line| line.split_once("cargo run -- ")).unwrap();
    let sources = || fortran_files(&root().join("corpus")).into_iter().map(|path| std::fs::read(path).unwrap());
    let before: Vec<_> = sources().collect();
    let result = Folder::with(&[]).run_in(root().to_str().unwrap(), &command.split_whitespace().collect::<Vec<_>>());
    assert_eq!(result.status, 0, "{}", result.notes);
    assert!(result.output.lines().filter(|line| line.starts_with('+') && line.contains("= stencil ")).count() >= 4);
    assert!(result.output.contains("*diff("), "an operator");
    assert!(result.output.contains(" centered("), "a region");
    assert!(sources().eq(before));
}
