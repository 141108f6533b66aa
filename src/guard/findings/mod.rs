//! Runs all comparisons of two recorded versions of a program, and turns their results into findings.
//!
//! Entry point: [`compare_versions`]; result: [`GuardOutcome`].

pub(crate) mod by_array;
pub(crate) mod causes;
mod data_files;
pub(crate) mod overview;
mod questions;
pub(crate) mod stencils;
mod syntax_errors;
pub(crate) mod withdrawal;

use camfort_diagnostics::{Finding, Location, Suppressions};
use camfort_project::analysis::Analysis;
use camfort_project::workspace::Driver;
use camfort_project::workspace::program::Versions;
use camfort_stencil::CheckOptions;
use rustc_hash::{FxHashMap, FxHashSet};

use self::by_array::{ArrayFindings, findings_by_array};
use self::causes::Causes;
use self::stencils::Origins;
use self::syntax_errors::new_syntax_errors;
use crate::account::account_for_names;
use crate::comments::CommentChecker;
use crate::compare::{Goal, ProgramComparison, compare};
use crate::layout::array_report::{AWAITS_FOLLOWER, Cause, ComparedUse, WRONG_HEADER};
use crate::layout::repair::Obstacle;
use crate::other_edits::withhold_shifts;
use crate::record::spelling::Speller;
use crate::record::{Guard, RecordedVersions, Sources};
use crate::rewrite::Rewriter;
use crate::rules;

/// The result of `guard`, without the findings that comments suppress.
#[derive(Default)]
pub struct GuardOutcome {
    /// The result for each array and use.
    pub comparison: ProgramComparison,
    /// The findings about the arrays and uses, grouped by array.
    pub groups: Vec<ArrayFindings>,
    /// The causes by which these findings can be merged.
    pub causes: Causes,
    /// The findings about changed reads, ranges and formulas.
    pub footprints: Vec<Finding>,
    pub(crate) origins: Origins,
    /// The locations of the uses that `--fix-code` can repair.
    pub(crate) repairable_uses: FxHashSet<Location>,
    /// The findings on specification comments that are out of date, with their fixes.
    pub comments: Vec<Finding>,
    /// The syntax errors that only the new version has.
    pub syntax_errors: Vec<Finding>,
    /// The other changes that could not be read.
    pub unread_changes: Vec<Finding>,
    /// The findings about unused `allow` comments for the G rules.
    pub unused_suppressions: Vec<Finding>,
}

/// Compares two versions of a program. The specification comments of the new one are checked with `options`. If the
/// users of a change were not all recorded, the outcome has only the comparison, which asks for them.
pub fn compare_versions(
    driver: &Driver,
    recordings: &mut RecordedVersions,
    versions: &Versions,
    options: CheckOptions,
    goal: Goal<'_>,
) -> GuardOutcome {
    if matches!(goal, Goal::Layouts) {
        return compare_layouts(driver, recordings, versions);
    }

    let mut comparison = driver.install(|| compare(&mut recordings.old.snapshot, &mut recordings.new.snapshot, goal));
    let sources = Sources { driver, recordings, versions };
    complete_comparison(sources, &mut comparison);
    if !recordings.has_users_of(&comparison.wanted_words) {
        return GuardOutcome { comparison, ..GuardOutcome::default() };
    }
    data_files::name_files(sources, &mut comparison.arrays);
    let checker = CommentChecker { sources, options };
    checker.excuse_removals(&mut comparison.footprints);
    let mut comments = checker.out_of_date_findings(&comparison);

    let speller = Speller { new: &recordings.new.spellings, old: &recordings.old.spellings };
    let suppressions = &mut recordings.new.suppressions;
    let (mut groups, mut causes) = unsuppressed_findings(&comparison, speller, suppressions);
    let rewriter = Rewriter::new(driver, &recordings.project, speller);
    let repairable_uses = add_repairs(&rewriter, &comparison, goal, &mut groups, &mut causes);

    let mut syntax_errors = new_syntax_errors([&recordings.old.syntax_errors, &recordings.new.syntax_errors], versions);
    // A line beyond column 72 is an error only if nothing shows that the old version was compiled with long lines.
    if recordings.old.long_lines.is_empty() && !recordings.new.long_lines.is_empty() && !versions.old.has_long_lines() {
        syntax_errors.append(&mut recordings.new.long_lines);
    }
    syntax_errors.retain(|finding| !suppressions.suppress(finding, None));
    let mut unread_changes = recordings.unread_changes.all();
    unread_changes.retain(|change| syntax_errors.iter().all(|error| error.location.path != change.location.path));
    comments.retain(|finding| !suppressions.suppress(finding, None));
    let mut origins = Origins::default();
    let mut footprints = origins.changed_footprints(&comparison, speller, versions);
    footprints.retain(|finding| !suppressions.suppress(finding, None));

    // A rule that needs an option may not have run. A comment on a rule that cannot be allowed is always unused.
    let unused_suppressions = suppressions
        .unused_findings(|rule| rule.is_reported_by(Guard::NAME) && (rule.options.is_empty() || !rule.is_silenceable))
        .collect();

    GuardOutcome {
        comparison,
        groups,
        causes,
        footprints,
        origins,
        repairable_uses,
        comments,
        syntax_errors,
        unread_changes,
        unused_suppressions,
    }
}

/// Adds the uses that a comparison has missed, and withholds the repairs that other edits make unsafe.
pub(crate) fn complete_comparison(sources: Sources<'_>, comparison: &mut ProgramComparison) {
    // If some users were not recorded, `Scope::widen` has the comparison repeated.
    if sources.recordings.has_users_of(&comparison.wanted_words) {
        account_for_names(sources, comparison);
    }
    withhold_shifts(sources, comparison);
}

/// Returns the findings about arrays and uses that no comment suppresses, and their causes.
pub(crate) fn unsuppressed_findings(
    comparison: &ProgramComparison,
    speller: Speller<'_>,
    suppressions: &mut Suppressions,
) -> (Vec<ArrayFindings>, Causes) {
    let groups = findings_by_array(comparison, speller).into_iter();
    let mut groups = Vec::from_iter(groups.map(|group| group.without_suppressed(suppressions)));
    let causes = Causes::new(&comparison.arrays, speller);
    causes.remove_suppressed(&mut groups, suppressions);
    (groups, causes)
}

/// Adds a replacement, or a remark that names the obstacle, to each finding whose right text is known. If the goal is
/// a repair, the other faults get such a remark too. Returns the locations of the uses that can be repaired.
fn add_repairs(
    rewriter: &Rewriter<'_>,
    comparison: &ProgramComparison,
    goal: Goal<'_>,
    groups: &mut [ArrayFindings],
    causes: &mut Causes,
) -> FxHashSet<Location> {
    let reports = || comparison.arrays.iter().flat_map(|array| &array.uses);
    let is_repair = matches!(goal, Goal::Repair { .. });
    let rewriting = rewriter.write(reports(), &[]);
    let obstacle = rewriting.obstacles(reports());
    let awaits_follower = follower_test(comparison, &obstacle);

    let is_explained = |report: &&ComparedUse| {
        report.repair.is_some() || is_repair && report.class.is_fault() || awaits_follower(report)
    };
    let explained =
        FxHashMap::from_iter(reports().filter(is_explained).map(|report| (report.location.location(), report)));
    let mut repairable_uses = FxHashSet::default();
    let findings = groups.iter_mut().flat_map(|group| &mut group.uses);
    for finding in findings.filter(|finding| finding.rule != &rules::USE_FOLLOWS) {
        let Some(report) = explained.get(&finding.location) else { continue };
        if matches!(&report.cause, Some(Cause::Bounds(array)) if comparison.fixed_arrays.contains(array)) {
            finding.set_help("other code depends on this layout, so `--fix-code` keeps it, and tries to pass copies");
            continue;
        }
        match (obstacle(report), rewriting.suggestion(report)) {
            (Some(obstacle), _) if is_repair || !awaits_follower(report) => {
                // A question needs an answer, and not a fix.
                if is_repair || report.class.is_fault() {
                    finding.add_remark(format!("No automatic fix: {obstacle}"));
                }
                continue;
            }
            (None, Some(suggestion)) => finding.suggestions.push(suggestion.clone()),
            (Some(_), _) | (None, None) => finding.set_help("`--fix-code` repairs this use"),
        }
        repairable_uses.insert(finding.location.clone());
    }
    if is_repair {
        causes.headers().for_each(|finding| finding.add_remark(format!("No automatic fix: {WRONG_HEADER}")));
        // A use that a repair has left, as outside the named paths, must be shown.
        repairable_uses.clear();
    }
    repairable_uses
}

/// Returns a test for whether the new bounds of a follower remove the obstacle of a use. A repair begins with these
/// bounds, which settles the calls and statements in which the arrays meet.
fn follower_test<'c>(
    comparison: &'c ProgramComparison,
    obstacle: &dyn Fn(&ComparedUse) -> Option<Obstacle>,
) -> impl Fn(&ComparedUse) -> bool + use<'c> {
    let reports = || comparison.arrays.iter().flat_map(|array| &array.uses);
    let mut can_follow = FxHashMap::default();
    for report in reports().filter(|report| report.edits_bounds()) {
        if let Some(Cause::Bounds(array)) = &report.cause {
            *can_follow.entry(array).or_insert(true) &= obstacle(report).is_none();
        }
    }
    let waiting = reports().filter(|report| matches!(report.repair, Some(Err(AWAITS_FOLLOWER))));
    let statements = FxHashSet::from_iter(waiting.map(|report| report.statement_location.location()));

    move |report| match (&report.repair, &report.cause) {
        (Some(Ok(_) | Err(AWAITS_FOLLOWER)), _) => statements.contains(&report.statement_location.location()),
        (_, Some(Cause::Bounds(array))) => can_follow.get(array) == Some(&true),
        (None | Some(Err(_)), _) => false,
    }
}

/// Compares only layouts. The outcome has their unsuppressed findings without fixes, once all users are recorded.
fn compare_layouts(driver: &Driver, recordings: &mut RecordedVersions, versions: &Versions) -> GuardOutcome {
    let mut comparison = compare(&mut recordings.old.snapshot, &mut recordings.new.snapshot, Goal::Layouts);
    if !recordings.has_users_of(&comparison.wanted_words) {
        return GuardOutcome { comparison, ..GuardOutcome::default() };
    }

    account_for_names(Sources { driver, recordings, versions }, &mut comparison);
    let groups = findings_by_array(&comparison, recordings.speller()).into_iter();
    let groups = groups.map(|group| group.without_suppressed(&mut recordings.new.suppressions)).collect();
    GuardOutcome { comparison, groups, ..GuardOutcome::default() }
}
