//! The fixtures that list edits of themselves.
//!
//! | line | meaning |
//! |---|---|
//! | `!slip OLD => NEW` | an edit of the nearest statement above that contains OLD, which must be reported |
//! | `!keep OLD => NEW` | such an edit that must be accepted |
//! | `!writes TEXT` | a text that the inferred comments must contain |
//! | `!comments at most N`, `!characters at most N` | limits on the inferred comments |
//! | `!hints N` | the number of slips that a hint of `check` undoes, if it is not 0 |
//!
//! `check` judges the edits in `infer/slips` after `infer`, and those in `check/schemes` by the operators that they
//! have already. `guard` judges those in `guard/slips` and `infer/slips/operators` without any comment.

use std::fs;
use std::path::Path;

use camfort_diagnostics::{Finding, Severity};
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_stencil::{Check, CheckOptions, CheckOutcome, StencilOptions, Verdict};
use libtest_mimic::Trial;

use crate::common::fixtures::{edits, fixture};
use crate::common::{Folder, annotated, fortran_files};
use crate::trial_for_each;

pub fn trials() -> Vec<Trial> {
    let mut trials = trial_for_each(fortran_files(&fixture("infer/slips")), inferred_comments_catch_each_slip);
    trials.extend(trial_for_each(fortran_files(&fixture("check/schemes")), written_operators_catch_each_slip));
    trials.extend(trial_for_each(fortran_files(&fixture("guard/slips")), guard_reports_each_slip));
    trials
}

fn inferred_comments_catch_each_slip(path: &Path) {
    let text = annotated(&fs::read_to_string(path).unwrap());
    assert_comments_are_as_asked(&text);
    let mut hint_count = 0;
    for (is_slip, old, edited) in edits(&text) {
        let checked = Folder::with(&[("a.f90", &edited)]).run(&["check"]);
        assert_eq!(checked.status, i32::from(is_slip), "{old}\n{edited}\n{}", checked.output);
        hint_count += usize::from(checked.output.contains(&format!("changed to '{old}'")));
    }
    let expected_hints = text.lines().find_map(|line| line.strip_prefix("!hints ")).unwrap_or("0");
    assert_eq!(hint_count.to_string(), expected_hints, "the number of hints that undo a slip");
    if path.starts_with(fixture("infer/slips/operators")) {
        guard_reports_each_slip(path);
    }
}

fn assert_comments_are_as_asked(text: &str) {
    let comments: Vec<&str> = text.lines().map(str::trim).filter(|line| line.starts_with("!= ")).collect();
    for line in text.lines().map(str::trim) {
        let limit = |prefix| line.strip_prefix(prefix).map_or(usize::MAX, |number: &str| number.parse().unwrap());
        let count = comments.iter().filter(|comment| !comment.starts_with("!= &")).count();
        assert!(count <= limit("!comments at most "), "{text}");
        assert!(comments.concat().len() <= limit("!characters at most "), "{text}");
        assert!(
            line.strip_prefix("!writes ").is_none_or(|wanted| comments.concat().contains(wanted)),
            "{line}\n{text}"
        );
    }
}

/// Checks a text as a project of its own. In large formulas, the search for hints would take most of the time.
fn check_without_hints(text: &str) -> CheckOutcome {
    let folder = Folder::with(&[("a.f90", text)]);
    let project = Project::load(&[folder.path("a.f90")], SourceOptions::default());
    let stencils = StencilOptions { finds_hints: false, ..StencilOptions::default() };
    analyse::<Check>(
        &project.read(&folder.path("a.f90")).unwrap(),
        CheckOptions { stencils, ..CheckOptions::default() },
    )
}

fn messages(findings: &[Finding]) -> String {
    findings.iter().map(|finding| format!("line {}: {}\n", finding.location.start.line, finding.message)).collect()
}

fn written_operators_catch_each_slip(path: &Path) {
    let text = fs::read_to_string(path).unwrap();
    let outcome = check_without_hints(&text);
    assert!(
        outcome.findings.iter().all(|finding| finding.severity == Severity::Note),
        "{}",
        messages(&outcome.findings)
    );
    assert!(outcome.verdicts.specification_count > 0);
    assert_eq!(outcome.verdicts.count(Verdict::Holds), outcome.verdicts.specification_count);
    for (is_slip, old, edited) in edits(&text) {
        let findings = check_without_hints(&edited).findings;
        let fails = findings.iter().any(|finding| finding.severity == Severity::Error);
        assert_eq!(fails, is_slip, "{old}\n{edited}\n{}", messages(&findings));
    }
}

fn guard_reports_each_slip(path: &Path) {
    let text = fs::read_to_string(path).unwrap();
    for (is_slip, old, edited) in edits(&text) {
        let folder = Folder::with(&[("old/a.f90", &text), ("new/a.f90", &edited)]);
        let output = folder.run(&["guard", "--base", "old", "new"]).output;
        assert_eq!(output.contains("[G0"), is_slip, "{old}\n{edited}\n{output}");
    }
}
