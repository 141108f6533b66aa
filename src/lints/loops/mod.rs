//! The L rules: mistakes in loops and in single statements, found one file at a time.
//!
//! - *counted loop*: a DO loop with a variable and bounds; its variable is also called its *counter*;
//! - *mention*: one reference in an executable statement, with its role there;
//! - *form*: a hash by which expressions are compared regardless of their position.
//!
//! Entry point: [`findings`]. A finding is a warning, unless one of the `reasons` lowers it to a note. A rule stays
//! silent where a missing declaration, a missing include file or an inactive preprocessor branch could explain the
//! code.
//!
//! `file` and `unit` collect the facts; each of the other files with a `findings` function holds one or two rules.

mod duplicate;
mod file;
mod mentions;
mod missing_subscript;
mod overwritten;
mod range;
mod reasons;
mod rules;
mod stale;
mod swapped;
mod unit;

pub use rules::RULES;

use camfort_diagnostics::Finding;
use camfort_project::workspace::FileView;
use camfort_syntax::forms;

use file::LoopFile;
use range::RangeCounts;
use unit::LoopUnit;

/// The identifiers of the reasons that can lower a finding of this family.
pub const REASONS: &[&str] = reasons::LoopReason::IDENTIFIERS;

/// Returns the findings of rules L001 to L007 in a file, in source order.
pub fn findings(view: &FileView<'_>) -> Vec<Finding> {
    let file = LoopFile::new(view.tree(), view.names());
    let ranges = RangeCounts::new(&file);
    let (mut findings, mut duplicates, mut swaps) = (Vec::new(), Vec::new(), Vec::new());
    for id in file.tree.executable_units() {
        let unit = LoopUnit::new(&file, id);
        findings.extend(stale::findings(&unit));
        findings.extend(missing_subscript::findings(&unit));
        findings.extend(range::findings(&unit, &ranges));
        duplicates.extend(duplicate::duplicates(&unit));
        findings.extend(overwritten::findings(&unit));
        swaps.extend(swapped::swapped_calls(&unit));
    }
    findings.extend(duplicate::findings(&file, duplicates));
    findings.extend(swapped::findings(&swaps));
    findings.sort_by(|left, right| (&left.location, left.rule).cmp(&(&right.location, right.rule)));
    findings
}
