//! From two recorded programs to all that is reported of them.

use super::compare::{ProgramComparison, compare};
use super::findings::{ArrayFindings, groups};
use super::fixes::Comments;
use super::recording::{Guard, Sides};
use crate::analysis::Analysis;
use crate::analysis::stencil::CheckOptions;
use crate::diagnostics::Finding;
use crate::workspace::Driver;
use crate::workspace::program::Program;

/// What a change leaves behind. Findings that a comment allows are left out.
pub struct GuardOutcome {
    /// What became of each array and use.
    pub comparison: ProgramComparison,
    /// The findings on them, array by array.
    pub groups: Vec<ArrayFindings>,
    /// The findings on specification comments that are out of date, with their fixes.
    pub comments: Vec<Finding>,
    /// The findings on comments that allow a rule of guard to no purpose.
    pub unused_allowances: Vec<Finding>,
}

/// Compares the two sides, of which `program` is the present one; its comments are checked with these options.
pub fn examine(driver: &Driver, sides: &mut Sides, program: &Program, options: CheckOptions) -> GuardOutcome {
    let comparison = driver.install(|| compare(&mut sides.before.snapshot, &mut sides.now.snapshot));
    let mut comments =
        Comments { driver, program, options }.out_of_date(&sides.project, &sides.now.snapshot, &comparison);
    for mark in comments.iter_mut().flat_map(|finding| &mut finding.marks) {
        mark.label = sides.speller().sentence(&mark.label, &mark.location);
    }
    let groups = groups(&comparison, sides.speller());
    let allowances = &mut sides.now.allowances;
    comments.retain(|finding| !allowances.silence(finding, None));
    let groups = groups.into_iter().map(|group| group.without(allowances)).collect();
    let unused_allowances = allowances.unused(|rule| rule.is_reported_by(Guard::NAME)).collect();
    GuardOutcome { comparison, groups, comments, unused_allowances }
}
