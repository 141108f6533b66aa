//! Applies suggested replacements to a line of code, within the line length of the source form.

use camfort_source::{Prescanned, SourceForm};

use super::LineChange;
use crate::Suggestion;

/// The maximum length of a line in free form, before Fortran 2023.
const MAX_FREE_FORM_COLUMNS: usize = 132;

/// The number of columns before the statement in fixed form.
const LABEL_COLUMNS: usize = 6;

/// Returns a line of the main file with the suggestions applied. They must be in order and must not overlap.
///
/// Returns `None` if a suggestion is not within that line, or if text would move across the last column. A compiler
/// rejects such a line in free form, and silently ignores its end in fixed form.
pub fn repaired_line(source: &Prescanned, line: u32, suggestions: &[&Suggestion]) -> Option<LineChange> {
    let text = source.texts.root();
    let (start, old) = (text.line_start(line), text.line(line));
    // A character may have several bytes.
    let offset = |column: u32| {
        (0..old.len()).find(|&offset| text.line_column(start + offset as u32).column >= column).unwrap_or(old.len())
    };
    let mut new = old.to_vec();
    for Suggestion { location, replacement } in suggestions.iter().rev() {
        if location.path != text.path || location.start.line != line || location.end.line != line {
            return None;
        }
        new.splice(offset(location.start.column)..offset(location.end.column), replacement.bytes());
    }
    keeps_columns(source, old, &new).then(|| LineChange { first_line: line, line_count: 1, lines: vec![new] })
}

fn keeps_columns(source: &Prescanned, old: &[u8], new: &[u8]) -> bool {
    match (source.form, source.columns) {
        (SourceForm::Free, _) => new.len() <= old.len() || new.trim_ascii_end().len() <= MAX_FREE_FORM_COLUMNS,
        (SourceForm::Fixed, None) => true,
        // A shorter line would pull a sequence number into the statement.
        (SourceForm::Fixed, Some(columns)) => {
            new.len() == old.len() || fixed_width(old).max(fixed_width(new)) <= columns as usize
        }
    }
}

/// Returns the last column that a line occupies in fixed form. A tab in the label field advances to column 7.
fn fixed_width(line: &[u8]) -> usize {
    let tab = line.iter().take(LABEL_COLUMNS).position(|&byte| byte == b'\t');
    line.trim_ascii_end().len() + tab.map_or(0, |position| LABEL_COLUMNS - (position + 1))
}
