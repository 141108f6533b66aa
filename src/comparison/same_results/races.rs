//! Runs the rules of `lint` for races and undefined values on the changed procedures. They need no inputs, and so also
//! find the faults that no run reaches.

use std::collections::BTreeMap;
use std::path::Path;

use camfort_diagnostics::{Finding, Severity};
use camfort_equivalence::ProcedureResult;
use camfort_guard::pairing::Correspondence;
use camfort_lint_rules::Family;
use camfort_lint_rules::parallel::Parallel;
use camfort_lint_rules::undefined::Undefined;
use camfort_linter::Reporter;
use camfort_project::workspace::program::SourceFile;
use camfort_project::workspace::{Driver, OptionEffect, Project};

use crate::new_findings::{PlacedFinding, findings, remove_known};

/// Returns the P and U findings in the changed procedures that the old version lacks, as errors unless their levels are
/// configured. `projects` has the old and the new version.
pub(super) fn new_findings(
    driver: &Driver,
    projects: &[Project; 2],
    old_files: &[SourceFile],
    correspondence: &Correspondence,
    reporter: Reporter<'_>,
    results: &[ProcedureResult],
) -> Vec<Finding> {
    let mut files: BTreeMap<[&Path; 2], Vec<&ProcedureResult>> = BTreeMap::new();
    for result in results.iter().filter(|result| result.unit.is_some()) {
        files.entry([&result.old_path, &result.path]).or_default().push(result);
    }

    let analyse = |(paths, procedures): &([&Path; 2], Vec<&ProcedureResult>)| {
        let old_name = old_files.iter().find(|file| file.path == paths[0]).map_or("", |file| &file.name);
        let rename = |finding: &mut PlacedFinding| finding.rename(correspondence, old_name);
        new_findings_in_file(projects, &rename, *paths, procedures, reporter)
    };
    let mut findings = driver.map(&Vec::from_iter(files), analyse).concat();
    findings.iter_mut().for_each(|finding| finding.severity = Severity::Error);
    findings
}

/// Returns the new findings in some procedures of a file. `paths` has the old and the new path of the file, and
/// `rename` gives an old finding the new names.
fn new_findings_in_file(
    projects: &[Project; 2],
    rename: &dyn Fn(&mut PlacedFinding),
    paths: [&Path; 2],
    procedures: &[&ProcedureResult],
    reporter: Reporter<'_>,
) -> Vec<Finding> {
    let (Ok(old_view), Ok(view)) = (projects[0].read(paths[0]), projects[1].read(paths[1])) else {
        return Vec::new();
    };
    // After `-finit-local-zero`, a variable that the source leaves undefined may have the right value.
    // `-finit-integer` does not count, because it leaves the reals undefined.
    let mut options = projects[1].options().build.unmodelled_options(paths[1]).iter();
    let has_initial_values = options.any(|option| option.effect == OptionEffect::InitialValues);
    let families: &[&dyn Family] = if has_initial_values { &[&Parallel] } else { &[&Undefined, &Parallel] };

    let mut new = findings(&view, families, reporter, |_| true);
    // A finding in an included file has no single procedure.
    let is_relevant = |finding: &Finding| {
        finding.location.path != paths[1] || procedures.iter().any(|result| concerns(finding, result))
    };

    if new.iter().any(|placed| is_relevant(&placed.finding)) {
        let mut old = findings(&old_view, families, reporter, |_| true);
        old.iter_mut().for_each(rename);
        remove_known(&mut new, old.iter().collect());
    }

    let mut new = Vec::from_iter(new.into_iter().map(|placed| placed.finding).filter(is_relevant));
    reporter.levels.apply(&mut new);
    new.retain(|finding| finding.severity > Severity::Note);
    new
}

/// Returns whether a finding is in a procedure, or is a race in its file that its changed directives may have caused.
pub(super) fn concerns(finding: &Finding, procedure: &ProcedureResult) -> bool {
    let is_race = Parallel.rules().contains(&finding.rule) && finding.location.path == procedure.path;
    procedure.location.encloses(&finding.location) || is_race && procedure.has_changed_directives
}

/// Returns whether a finding of the runs only repeats one of the rules' `faults`, which concerns the same variable.
pub(super) fn is_repeated(finding: &Finding, faults: &[Finding], results: &[ProcedureResult]) -> bool {
    let mut alike = faults.iter().filter(|fault| fault.severity == Severity::Error && fault.shares_subject(finding));
    alike.any(|fault| {
        results.iter().any(|result| result.location.encloses(&finding.location) && concerns(fault, result))
    })
}
