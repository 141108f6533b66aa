//! Runs all comparisons of two recorded versions of a program, and turns their results into findings.
//!
//! Entry point: [`compare_versions`]; result: [`GuardOutcome`].

pub(crate) mod by_array;
#[cfg(all(test, feature = "schema"))]
mod schema_tests;

use camfort_diagnostics::{Finding, sort_findings};
use camfort_project::analysis::Analysis;
use camfort_project::workspace::Driver;
use camfort_project::workspace::program::Program;
use rustc_hash::FxHashSet;

use self::by_array::{ArrayFindings, changed_footprints, findings_by_array};
use crate::comments::CommentChecker;
use crate::compare::{ProgramComparison, compare};
use crate::layout::repair;
use crate::record::spelling::Speller;
use crate::record::{Guard, RecordedVersions};
use camfort_stencil::CheckOptions;

/// The result of `guard`, without the findings that comments suppress.
pub struct GuardOutcome {
    /// The result for each array and use.
    pub comparison: ProgramComparison,
    /// The findings about the arrays and uses, grouped by array.
    pub groups: Vec<ArrayFindings>,
    /// The findings about changed reads, ranges and formulas, and about new stencils that are suspect.
    pub footprints: Vec<Finding>,
    /// The findings on specification comments that are out of date, with their fixes.
    pub comments: Vec<Finding>,
    /// The findings about unused `allow` comments for the G rules.
    pub unused_suppressions: Vec<Finding>,
}

/// Compares the old and new versions of a program. `program` is the new version, whose specification comments are
/// checked with `options`.
pub fn compare_versions(
    driver: &Driver,
    recordings: &mut RecordedVersions,
    program: &Program,
    options: CheckOptions,
) -> GuardOutcome {
    let comparison = driver.install(|| compare(&mut recordings.old.snapshot, &mut recordings.new.snapshot));
    let checker = CommentChecker { driver, program, options };
    let mut comment_findings = checker.out_of_date_findings(&recordings.project, &recordings.new.snapshot, &comparison);
    for mark in comment_findings.iter_mut().flat_map(|finding| &mut finding.marks) {
        mark.label = recordings.speller().respell_sentence(&mark.label, &mark.location);
    }
    let speller = Speller { new: &recordings.new.spellings, old: &recordings.old.spellings };
    let mut groups = findings_by_array(&comparison, speller);
    let use_findings = groups.iter_mut().flat_map(|group| &mut group.uses);
    repair::suggest_replacements(driver, &recordings.project, &comparison.arrays, speller, use_findings);
    let suppressions = &mut recordings.new.suppressions;
    comment_findings.retain(|finding| !suppressions.suppress(finding, None));
    let groups = groups.into_iter().map(|group| group.without_suppressed(suppressions)).collect();
    let mut footprint_findings = changed_footprints(&comparison, speller, suppressions);
    let (old_slips, mut locations) = (&recordings.old.slips, FxHashSet::default());
    for (statement, finding) in &recordings.new.slips {
        let is_old =
            old_slips.iter().any(|(old_statement, old)| old_statement == statement && old.message == finding.message);
        if !suppressions.suppress(finding, None) && !is_old && locations.insert(finding.suspect_location()) {
            footprint_findings.push(finding.clone());
        }
    }
    sort_findings(&mut footprint_findings);
    let unused_suppressions = suppressions.unused_findings(|rule| rule.is_reported_by(Guard::NAME)).collect();
    GuardOutcome { comparison, groups, footprints: footprint_findings, comments: comment_findings, unused_suppressions }
}
