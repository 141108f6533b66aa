//! Runs the rules of `lint` for races and undefined values on the changed procedures. A serial run on defined inputs
//! cannot show these faults.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use camfort_diagnostics::fingerprint::enclosing_unit;
use camfort_diagnostics::{Finding, Harmless, Levels, Rule, Severity};
use camfort_guard::results::ProcedureResult;
use camfort_lint_rules::Family;
use camfort_lint_rules::context::FileContext;
use camfort_lint_rules::parallel::Parallel;
use camfort_lint_rules::undefined::Undefined;
use camfort_linter::{Reporter, flood};
use camfort_project::workspace::{Driver, FileView, Project, analyse_branches};

use crate::RULES;

const FAMILIES: [&dyn Family; 2] = [&Undefined, &Parallel];

/// Returns the P and U findings in the changed procedures that the old version lacks, as errors unless their levels are
/// configured. `projects` has the old and the new version.
pub(super) fn new_findings(
    driver: &Driver,
    projects: &[Project; 2],
    levels: &Levels,
    results: &[ProcedureResult],
) -> Vec<Finding> {
    let mut files: BTreeMap<[&Path; 2], Vec<&ProcedureResult>> = BTreeMap::new();
    for result in results {
        files.entry([&result.old_path, &result.path]).or_default().push(result);
    }

    let analyse = |(paths, procedures): &([&Path; 2], Vec<&ProcedureResult>)| {
        new_findings_in_file(projects, *paths, procedures, levels)
    };
    let mut findings = driver.map(&Vec::from_iter(files), analyse).concat();
    findings.iter_mut().for_each(|finding| finding.severity = Severity::Error);
    findings
}

/// Returns the new findings in some procedures of a file. `paths` has the old and the new path of the file.
fn new_findings_in_file(
    projects: &[Project; 2],
    paths: [&Path; 2],
    procedures: &[&ProcedureResult],
    levels: &Levels,
) -> Vec<Finding> {
    let (Ok(old_view), Ok(view)) = (projects[0].read(paths[0]), projects[1].read(paths[1])) else {
        return Vec::new();
    };
    let mut new = findings(&view, levels);
    // A finding in an included file has no single procedure.
    new.retain(|finding| {
        finding.location.path != paths[1] || procedures.iter().any(|result| concerns(finding, result))
    });

    if !new.is_empty() {
        let renamed = |text: String| procedures.iter().fold(text, |text, result| result.with_new_names(&text));
        let mut old = Vec::new();
        for finding in findings(&old_view, levels) {
            let (rule, severity, subjects, unit) = identity(&finding, &old_view);
            old.push((rule, severity, subjects.into_iter().map(renamed).collect(), unit.map(renamed)));
        }

        // Each old finding accounts for one new finding.
        for finding in std::mem::take(&mut new) {
            let identity = identity(&finding, &view);
            if let Some(index) = old.iter().position(|old_identity| *old_identity == identity) {
                old.swap_remove(index);
            } else {
                new.push(finding);
            }
        }
    }

    levels.apply(&mut new);
    new.retain(|finding| finding.severity > Severity::Note);
    flood::merge_repeats(new)
}

/// Returns whether a finding is in a procedure, or is a race in its file that its changed directives may have caused.
pub(super) fn concerns(finding: &Finding, procedure: &ProcedureResult) -> bool {
    let is_race = Parallel.rules().contains(&finding.rule) && finding.location.path == procedure.path;
    procedure.location.encloses(&finding.location) || is_race && procedure.has_changed_directives
}

/// Returns the parts of a finding that an edit to its statement does not change: the rule, the severity, the variables
/// and the unit.
fn identity(finding: &Finding, view: &FileView<'_>) -> (&'static Rule, Severity, BTreeSet<String>, Option<String>) {
    (finding.rule, finding.severity, finding.subjects.clone(), enclosing_unit(finding, view.all_texts()))
}

fn findings(view: &FileView<'_>, levels: &Levels) -> Vec<Finding> {
    let reporter = Reporter { rules: RULES, levels };
    let analyse = |view: &FileView<'_>| reporter.findings(&FileContext::new(view), None, &FAMILIES, Vec::new());
    let (mut findings, _) = analyse_branches(view, &analyse, |findings| findings);
    findings.retain(|finding| FAMILIES.iter().any(|family| family.rules().contains(&finding.rule)));
    findings.iter_mut().for_each(Harmless::restore);
    findings
}
