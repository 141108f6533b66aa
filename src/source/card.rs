//! Classifies a line of fixed form or DEC tab form by its columns.

use super::classes::{first_nonblank, is_blank};
use super::comments::is_comment_in_fixed_form;
use super::form::SourceForm;

/// The classification of a fixed-form line by its columns. All indices are byte offsets within the line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Card {
    /// Nothing but blanks.
    Blank,
    /// A comment that starts at this index.
    Comment(usize),
    /// The first line of a statement, with the indices at which the label field ends and the statement text starts and
    /// ends.
    Initial { field_end: usize, text_start: usize, text_end: usize },
    /// A continuation line whose text starts at this index.
    Continuation { text_start: usize, text_end: usize },
}

/// Classifies a line by its columns. `line_length` is the number of significant columns.
pub(super) fn read_card(line: &[u8], line_length: Option<u32>) -> Card {
    let limit = line_length.map_or(usize::MAX, |length| length as usize);
    let text_end = line.len().min(limit);
    match line.first() {
        None => return Card::Blank,
        Some(&first) if first == b'#' || is_comment_in_fixed_form(line) => return Card::Comment(0),
        Some(b'&') => return Card::Continuation { text_start: 1, text_end: text_end.max(1) },
        _ => {}
    }
    // Most lines have neither a label nor a continuation sign.
    if line.starts_with(b"      ") {
        return initial_card(line, 5, 6, text_end);
    }
    let mut position = 0;
    let mut has_label = false;
    while position < 5 && position < line.len() {
        match line[position] {
            b'\t' => break,
            b'!' => return Card::Comment(position),
            b'0'..=b'9' => has_label = true,
            byte if is_blank(byte) => {}
            // A statement that begins too far to the left.
            _ => return initial_card(line, position, position, text_end),
        }
        position += 1;
    }
    match line.get(position) {
        Some(b'\t') => {
            // The tab advances to column 7, and columns are counted from there.
            let tab_end = line.len().min(limit.saturating_add(position + 1).saturating_sub(6));
            match line.get(position + 1) {
                Some(b'1'..=b'9' | b'&') if !has_label => {
                    Card::Continuation { text_start: position + 2, text_end: tab_end.max(position + 2) }
                }
                _ => initial_card(line, position, position + 1, tab_end.max(position + 1)),
            }
        }
        None => initial_card(line, position, position, text_end),
        Some(b'0') => initial_card(line, 5, 6, text_end),
        Some(&byte) if is_blank(byte) => initial_card(line, 5, 6, text_end),
        Some(_) if has_label => initial_card(line, 5, 5, text_end),
        // An INCLUDE line is not a statement, so it may begin in any column.
        Some(b'i' | b'I') if is_include_line(&line[5..]) => initial_card(line, 5, 5, text_end),
        Some(_) => Card::Continuation { text_start: 6, text_end: text_end.max(6) },
    }
}

/// Returns whether a line is a continuation line of fixed form.
pub fn has_continuation_mark(line: &[u8], form: SourceForm) -> bool {
    form == SourceForm::Fixed && matches!(read_card(line, None), Card::Continuation { .. })
}

/// Returns whether a piece of text begins with INCLUDE and a quote.
fn is_include_line(text: &[u8]) -> bool {
    let (word, rest) = text.split_at(text.len().min(b"include".len()));
    let name = first_nonblank(rest).map(|index| rest[index]);
    word.eq_ignore_ascii_case(b"include") && matches!(name, Some(b'\'' | b'"'))
}

/// Classifies a line as the first line of a statement, unless it contains only blanks or a comment.
fn initial_card(line: &[u8], field_end: usize, text: usize, text_end: usize) -> Card {
    let text_end = text_end.max(text);
    let no_label = line[..field_end].iter().all(|&byte| is_blank(byte));
    match first_nonblank(&line[text..text_end]) {
        None if no_label => Card::Blank,
        Some(blanks) if no_label && line[text + blanks] == b'!' => Card::Comment(text + blanks),
        _ => Card::Initial { field_end, text_start: text, text_end },
    }
}
