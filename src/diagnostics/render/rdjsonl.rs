//! The `rdjsonl` format of reviewdog: one JSON diagnostic per line, with fixes as suggestions.

use std::path::Path;

use camfort_source::{LineColumn, SourceText, SourceTexts};
use serde::Serialize;

use super::json;
use crate::edit::LineChange;
use crate::{Finding, Location, Severity, Suggestion, paths};

#[derive(Serialize)]
struct Diagnostic {
    message: String,
    location: DiagnosticLocation,
    severity: &'static str,
    source: SourceRecord,
    code: Code,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    suggestions: Vec<SuggestionRecord>,
}

#[derive(Serialize)]
struct DiagnosticLocation {
    path: String,
    range: TextRange,
}

#[derive(Serialize)]
struct SourceRecord {
    name: &'static str,
}

#[derive(Serialize)]
struct Code {
    value: &'static str,
}

/// A range with an exclusive end.
#[derive(Serialize)]
struct TextRange {
    start: Position,
    end: Position,
}

/// A line and a column, both from 1. The column counts bytes of UTF-8.
#[derive(Serialize)]
struct Position {
    line: u32,
    column: u32,
}

#[derive(Serialize)]
struct SuggestionRecord {
    range: TextRange,
    text: String,
}

/// Returns the diagnostic for a finding, as a line of JSON.
pub(super) fn diagnostic(root: &Path, texts: Option<&SourceTexts>, finding: &Finding) -> String {
    let Location { path, start, end } = &finding.location;
    let text = texts.and_then(|texts| texts.of_path(path));
    let position = |at: &LineColumn| Position { line: at.line, column: byte_column(text, *at) };
    let range = |start, end| TextRange { start: position(start), end: position(end) };
    let suggestions = match (&finding.fix, finding.replacement()) {
        (Some(fix), _) => fix.changes.iter().filter_map(suggestion).collect(),
        (None, Some(Suggestion { location, replacement })) if location.path == *path => {
            vec![SuggestionRecord { range: range(&location.start, &location.end), text: replacement.clone() }]
        }
        (None, _) => Vec::new(),
    };
    let line = json::text(&Diagnostic {
        message: finding.text(),
        location: DiagnosticLocation { path: paths::relative_text(root, path), range: range(start, end) },
        severity: match finding.severity {
            Severity::Error => "ERROR",
            Severity::Warning => "WARNING",
            Severity::Note => "INFO",
        },
        source: SourceRecord { name: "camfort-rs" },
        code: Code { value: finding.rule.code },
        suggestions,
    });
    line + "\n"
}

/// Converts a column in characters to a column in bytes of UTF-8.
fn byte_column(text: Option<&SourceText>, at: LineColumn) -> u32 {
    let Some(text) = text else { return at.column };
    let line = String::from_utf8_lossy(text.line(at.line));
    let before = line.chars().take(at.column.saturating_sub(1) as usize);
    before.map(char::len_utf8).sum::<usize>() as u32 + 1
}

/// Converts a change of whole lines to a reviewdog suggestion. Returns `None` if the new lines are not valid Unicode.
fn suggestion(change: &LineChange) -> Option<SuggestionRecord> {
    let line_start = |line| Position { line, column: 1 };
    let range =
        TextRange { start: line_start(change.first_line), end: line_start(change.first_line + change.line_count) };
    Some(SuggestionRecord { range, text: change.unicode_lines()?.iter().flat_map(|line| [*line, "\n"]).collect() })
}
