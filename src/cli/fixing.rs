//! Selects the fixes that `check` applies to a file, and verifies that they are safe to write.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::edit::{self, LineChange};
use camfort_diagnostics::{Finding, Severity, Suggestion};
use camfort_project::workspace::FileView;
use camfort_source::{SourceForm, SourceText};

/// The kinds of fixes that are applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum FixScope {
    /// Safe changes to comments.
    Safe,
    /// All changes to comments.
    Unsafe,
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
    /// The number of findings that the changes should remove.
    pub findings: usize,
    /// The number of findings that only changes outside the selected `FixScope` could remove.
    pub others: usize,
    /// Whether the code is changed.
    repairs_code: bool,
}

impl FileFixes {
    /// Collects the changes for a file's findings. `check` returns the findings for an edited text.
    pub(super) fn new(extent: FixScope, view: &FileView<'_>, findings: &[Finding], check: &Recheck<'_>) -> FileFixes {
        let mut repairs = if extent == FixScope::Code { repairs(view, findings) } else { BTreeMap::new() };
        let line_change = |(line, parts): (&u32, &BTreeSet<Repair>)| repaired_line(view.texts().root(), *line, parts);
        let proposed: Vec<LineChange> =
            repairs.iter().map(line_change).filter(|change| keeps_columns(view, change)).collect();
        let in_code = without_new_errors(view, &proposed, check);
        repairs.retain(|line, _| in_code.binary_search_by_key(line, |change| change.first_line).is_ok());
        let of_finding = |finding: &Finding| match (&finding.fix, extent) {
            (Some(fix), FixScope::Unsafe) => Some(fix.changes.clone()),
            (Some(fix), FixScope::Safe | FixScope::Code) => fix.safe_changes.clone(),
            (None, _) => None,
        };
        let fixed: Vec<Vec<LineChange>> = findings.iter().filter_map(of_finding).collect();
        let of_code = findings.iter().filter(|finding| is_repaired(finding, &repairs)).count();
        let is_other = |finding: &&Finding| {
            finding.fix.is_some() && of_finding(finding).is_none() && !is_repaired(finding, &repairs)
        };
        FileFixes {
            repairs_code: !in_code.is_empty(),
            lines: edit::in_turn(in_code.iter().chain(fixed.iter().flatten())),
            findings: fixed.len() + of_code,
            others: findings.iter().filter(is_other).count(),
        }
    }

    /// Returns whether an edited text is acceptable. Unless the changes repair code, the edited text must be the same
    /// program as the original.
    pub(super) fn may_be(&self, edited: &[u8], view: &FileView<'_>) -> bool {
        let is_program = match self.repairs_code {
            true => view.project().view(view.path(), edited).tree().statements.len() == view.tree().statements.len(),
            false => view.is_same_program(edited),
        };
        is_program && edit::is_change_of(edited, view.bytes(), &self.lines)
    }
}

/// Returns the repaired lines that introduce no new error. Each repair is computed for one statement, but may affect
/// other statements. The lines are tried together, and bisected if that fails.
fn without_new_errors(view: &FileView<'_>, lines: &[LineChange], check: &Recheck<'_>) -> Vec<LineChange> {
    let errors = |text: &[u8]| -> BTreeSet<_> {
        let errors = check(text).into_iter().filter(|finding| finding.severity == Severity::Error);
        errors.map(|finding| (finding.location.path, finding.location.start.line, finding.message)).collect()
    };
    let before = LazyCell::new(|| errors(view.bytes()));
    let (mut kept, mut pending) = (Vec::new(), vec![lines]);
    while let Some(some) = pending.pop() {
        if some.is_empty() || errors(&edit::change(view.bytes(), some)).is_subset(&before) {
            kept.extend_from_slice(some);
        } else if some.len() > 1 {
            let (first, last) = some.split_at(some.len() / 2);
            pending.extend([last, first]);
        }
    }
    kept
}

/// Returns whether a repaired line moves no text across the last column of fixed form. A compiler silently ignores the
/// text after that column.
fn keeps_columns(view: &FileView<'_>, change: &LineChange) -> bool {
    let source = &view.tree().source;
    let Some(columns) = source.columns.filter(|_| source.form == SourceForm::Fixed) else { return true };
    let old = view.texts().root().line(change.first_line);
    let fits = |line: &[u8]| line.trim_ascii_end().len() <= columns as usize;
    change.lines.iter().all(|new| new.len() == old.len() || (fits(old) && fits(new)))
}

/// Returns the code change that a finding suggests, if it is the only change that would remove the finding.
fn automatic_repair(finding: &Finding) -> Option<&Suggestion> {
    finding.replacement().filter(|_| !finding.has_other_repairs)
}

/// A range of columns, counted in characters from 1, and its replacement.
type Repair = (u32, u32, String);

/// Returns the code repairs for the file in `view`, by line number. A repair is included only if it is the finding's
/// only suggestion, lies within one line, and does not touch another repair.
fn repairs(view: &FileView<'_>, findings: &[Finding]) -> BTreeMap<u32, BTreeSet<Repair>> {
    let mut lines: BTreeMap<u32, BTreeSet<Repair>> = BTreeMap::new();
    for Suggestion { location, replacement } in findings.iter().filter_map(automatic_repair) {
        let (start, end) = (location.start, location.end);
        if location.path == view.path() && start.line == end.line {
            lines.entry(start.line).or_default().insert((start.column, end.column, replacement.clone()));
        }
    }
    let is_apart = |parts: &BTreeSet<Repair>| parts.iter().zip(parts.iter().skip(1)).all(|(one, next)| one.1 <= next.0);
    lines.retain(|_, parts| is_apart(parts));
    lines
}

fn is_repaired(finding: &Finding, repairs: &BTreeMap<u32, BTreeSet<Repair>>) -> bool {
    automatic_repair(finding).is_some_and(|Suggestion { location, replacement }| {
        let repair = (location.start.column, location.end.column, replacement.clone());
        repairs.get(&location.start.line).is_some_and(|parts| parts.contains(&repair))
    })
}

/// Returns a line with its repairs applied.
fn repaired_line(text: &SourceText, line: u32, parts: &BTreeSet<Repair>) -> LineChange {
    let start = text.line_start(line);
    let bytes = text.line(line);
    // Convert a column to a byte offset. A character may have several bytes.
    let byte = |column: u32| {
        let begins = |at: &usize| text.line_column(start + *at as u32).column >= column;
        (0..bytes.len()).find(begins).unwrap_or(bytes.len())
    };
    let mut result = bytes.to_vec();
    for (first, end, replacement) in parts.iter().rev() {
        result.splice(byte(*first)..byte(*end), replacement.bytes());
    }
    LineChange { first_line: line, line_count: 1, lines: vec![result] }
}
