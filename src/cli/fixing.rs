//! Selects the fixes that `check` applies to a file, and verifies that they are safe to write.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use anyhow::ensure;
use camfort_diagnostics::edit::{self, LineChange};
use camfort_diagnostics::{Finding, Location, Severity, Suggestion};
use camfort_project::workspace::FileView;
use camfort_source::LineColumn;

/// The kinds of fixes that are applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum FixScope {
    /// Safe changes to comments.
    Safe,
    /// Safe changes to comments, and repairs of the code.
    Code,
}

/// A function that returns all findings for an edited text of a file.
pub(super) type Recheck<'c> = dyn Fn(&[u8]) -> Vec<Finding> + 'c;

/// The changes that fix the findings of one file.
#[derive(Debug, Default)]
pub(super) struct FileFixes {
    /// The changed lines, in order and without overlaps.
    pub lines: Vec<LineChange>,
    /// The number of findings that the changes of comments should remove.
    comment_fixes: usize,
    repairs_code: bool,
    /// Whether a repair was left out because it overlaps another. It may be possible in the edited text.
    pub has_deferred_repairs: bool,
}

impl FileFixes {
    /// Collects the changes for a file's findings. `check` returns the findings for an edited text.
    pub(super) fn new(scope: FixScope, view: &FileView<'_>, findings: &[Finding], check: &Recheck<'_>) -> FileFixes {
        let (repairs, has_deferred_repairs) =
            select_repairs(view, if scope == FixScope::Code { findings } else { &[] });
        let proposed_lines: Vec<LineChange> = repairs
            .chunk_by(|left, right| left.location.end.line == right.location.start.line)
            .filter_map(|line_repairs| edit::repaired_lines(&view.tree().source, line_repairs))
            .collect();
        let in_code = without_new_errors(view, &proposed_lines, check);
        let safe_changes = |finding: &Finding| finding.fix.as_ref()?.safe_changes.clone();
        let comment_changes: Vec<Vec<LineChange>> = findings.iter().filter_map(safe_changes).collect();
        FileFixes {
            repairs_code: !in_code.is_empty(),
            lines: edit::sorted_without_conflicts(in_code.iter().chain(comment_changes.iter().flatten())),
            comment_fixes: comment_changes.len(),
            has_deferred_repairs,
        }
    }

    /// Returns the edited text. Unless the changes repair code, it must be the same program as the original.
    pub(super) fn applied_to(&self, view: &FileView<'_>) -> anyhow::Result<Vec<u8>> {
        let edited_text = edit::apply_changes(view.bytes(), &self.lines);
        let is_program = match self.repairs_code {
            true => view.with_text(edited_text.clone()).tree().statements.len() == view.tree().statements.len(),
            false => view.is_same_program(&edited_text),
        };
        ensure!(
            is_program && edit::is_change_of(&edited_text, view.bytes(), &self.lines),
            "'{}' was not modified: the fix would change the program (please report this)",
            view.path().display()
        );
        Ok(edited_text)
    }

    /// Verifies that fewer comments need a fix in the edited file. Repairs of the code are exempt, because a statement
    /// with several faults may show them one at a time.
    pub(super) fn verify_progress(
        &self,
        scope: FixScope,
        edited_view: &FileView<'_>,
        findings: &[Finding],
        check: &Recheck<'_>,
    ) -> anyhow::Result<()> {
        // A fix may uncover new findings, such as a region variable that is now unused.
        ensure!(
            self.repairs_code || FileFixes::new(scope, edited_view, findings, check).comment_fixes < self.comment_fixes,
            "'{}' was not modified: the fix would not remove the finding (please report this)",
            edited_view.path().display()
        );
        Ok(())
    }
}

/// Returns the repaired lines that introduce no new error. Each repair is computed for one statement, but may affect
/// other statements. The lines are tried together, and bisected if that fails.
fn without_new_errors(view: &FileView<'_>, lines: &[LineChange], check: &Recheck<'_>) -> Vec<LineChange> {
    let errors_in = |batch: &[LineChange]| -> BTreeSet<_> {
        // A repair that continues a line moves the errors below it.
        let old_line = |line: u32| {
            batch.iter().fold(line, |line, change| match line.checked_sub(change.first_line) {
                Some(distance) if distance >= change.lines.len() as u32 => {
                    line + change.line_count - change.lines.len() as u32
                }
                Some(_) => change.first_line,
                None => line,
            })
        };
        let findings = check(&edit::apply_changes(view.bytes(), batch));
        let errors = findings.into_iter().filter(|finding| finding.severity == Severity::Error);
        errors.map(|finding| (finding.location.path, old_line(finding.location.start.line), finding.message)).collect()
    };
    let original_errors = LazyCell::new(|| errors_in(&[]));

    let (mut accepted_lines, mut pending) = (Vec::new(), vec![lines]);
    while let Some(batch) = pending.pop() {
        if batch.is_empty() || errors_in(batch).is_subset(&original_errors) {
            accepted_lines.extend_from_slice(batch);
        } else if batch.len() > 1 {
            let (first, last) = batch.split_at(batch.len() / 2);
            pending.extend([last, first]);
        }
    }
    accepted_lines
}

/// Returns the code change that a finding suggests, if it is the only change that would remove the finding.
fn automatic_repair(finding: &Finding) -> Option<&Suggestion> {
    if finding.has_other_repairs { None } else { finding.replacement() }
}

/// Returns the code repairs for the file in `view` in source order, and whether any was left out because it overlaps an
/// earlier one.
fn select_repairs<'f>(view: &FileView<'_>, findings: &'f [Finding]) -> (Vec<&'f Suggestion>, bool) {
    let mut repairs: BTreeMap<(LineColumn, LineColumn), &Suggestion> = BTreeMap::new();
    let mut has_deferred_repairs = false;
    for repair in findings.iter().filter_map(automatic_repair).filter(|repair| repair.location.path == view.path()) {
        let Location { start, end, .. } = repair.location;
        // The selected repairs are disjoint, so the last one that starts before `end` reaches furthest.
        let previous = repairs.range(..(end, end)).next_back().map(|(_, previous)| previous);
        let overlapping = previous.filter(|previous| start < previous.location.end);
        // Two insertions at one position overlap too, because both may add the same name.
        match repairs.get(&(start, end)).or(overlapping) {
            Some(&rival) => has_deferred_repairs |= rival != repair,
            None => _ = repairs.insert((start, end), repair),
        }
    }
    (repairs.into_values().collect(), has_deferred_repairs)
}
