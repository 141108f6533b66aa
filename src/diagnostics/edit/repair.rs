//! Applies suggested replacements to lines of code, and continues the lines that become too long.

use std::ops::RangeInclusive;

use camfort_source::{LineColumn, Prescanned, SourceForm, SourceText};

use super::LineChange;
use crate::Suggestion;

/// The maximum length of a line in free form, before Fortran 2023.
const MAX_FREE_FORM_COLUMNS: usize = 132;

/// The number of columns before the statement in fixed form.
const LABEL_COLUMNS: usize = 6;

/// The number of columns by which a continuation line is indented, in addition to its first line.
const CONTINUATION_INDENT: usize = 4;

/// The maximum indentation of a continuation line, which leaves room for some text in both source forms.
const MAX_INDENT: usize = 24;

/// Returns the lines of the main file that the suggestions span, with these applied. They must be in order and must
/// not overlap. A line is continued if its code would move across the last column. A compiler rejects such a line in
/// free form, and silently ignores its end in fixed form.
///
/// Returns `None` if a suggestion is in another file, or if a line cannot be continued.
pub fn repaired_lines(source: &Prescanned, suggestions: &[&Suggestion]) -> Option<LineChange> {
    let text = source.texts.root();
    let first_line = suggestions.first()?.location.start.line;
    let last_line = suggestions.last()?.location.end.line;
    let old_lines = Vec::from_iter((first_line..=last_line).map(|line| text.line(line)));
    let form = LineForm::new(source, &old_lines);

    // The sequence number of a card must stay in its columns.
    let (first, sequence_number) = form.split_card(old_lines[0]);
    if old_lines.len() > 1 && old_lines.iter().any(|line| form.is_too_long(line)) {
        return None;
    }
    let mut lines = Vec::from_iter([first].iter().chain(&old_lines[1..]).map(|line| line.to_vec()));

    // A character may have several bytes.
    let position = |LineColumn { line, column }: LineColumn| {
        let (start, length) = (text.line_start(line), text.line(line).len());
        let offset = (0..length).find(|&offset| text.line_column(start + offset as u32).column >= column);
        ((line - first_line) as usize, offset.unwrap_or(length))
    };
    for Suggestion { location, replacement } in suggestions.iter().rev() {
        if location.path != text.path {
            return None;
        }
        let [(first, start), (last, end)] = [location.start, location.end].map(position);
        let joined = [lines[first].get(..start)?, replacement.as_bytes(), lines[last].get(end..)?].concat();
        let pieces = joined.split(|&byte| byte == b'\n').map(|line| line.strip_suffix(b"\r").unwrap_or(line).to_vec());
        lines.splice(first..=last, pieces);
    }

    // A character constant that goes on in another line includes the blanks of a card, and may look like a comment.
    let is_edited = |line: &&Vec<u8>| !old_lines.contains(&line.as_slice());
    if lines.iter().filter(is_edited).any(|line| form.may_split_constant(line)) {
        return None;
    }

    // Lines that backslashes join share the columns of one line, and cannot be continued in the usual way.
    if let Some(length) = form.spliced_length(text, first_line..=last_line) {
        let growth = lines.concat().len().saturating_sub(old_lines.concat().len());
        let fits = sequence_number.is_empty() && (growth == 0 || length + growth <= form.room(first));
        return fits.then_some(LineChange { first_line, line_count: old_lines.len() as u32, lines });
    }

    let mut lines = lines.into_iter().map(|line| form.continued(line)).collect::<Option<Vec<_>>>()?.concat();
    if !sequence_number.is_empty() {
        lines[0].resize(first.len(), b' ');
        lines[0].extend_from_slice(sequence_number);
    }
    Some(LineChange { first_line, line_count: old_lines.len() as u32, lines })
}

/// The rules for the length of some lines.
struct LineForm {
    is_fixed: bool,
    /// The last column that code may occupy.
    limit: usize,
}

impl LineForm {
    fn new(source: &Prescanned, lines: &[&[u8]]) -> Self {
        if source.form == SourceForm::Fixed {
            return LineForm { is_fixed: true, limit: source.columns.map_or(usize::MAX, |columns| columns as usize) };
        }
        // A program that has a longer line is compiled without a limit.
        let form = LineForm { is_fixed: false, limit: MAX_FREE_FORM_COLUMNS };
        if lines.iter().any(|line| form.is_too_long(line)) { LineForm { limit: usize::MAX, ..form } } else { form }
    }

    /// Returns the sentinel with which a line starts, such as `!$omp` or `!$`. It is empty for other lines.
    fn sentinel<'l>(&self, line: &'l [u8]) -> &'l [u8] {
        let start = if self.is_fixed { line } else { line.trim_ascii_start() };
        let is_comment_sign = |sign: &u8| *sign == b'!' || self.is_fixed && b"cC*".contains(sign);
        match start {
            [sign, b'$', rest @ ..] if is_comment_sign(sign) => {
                &start[..2 + rest.iter().take(3).take_while(|byte| byte.is_ascii_alphabetic()).count()]
            }
            _ => &[],
        }
    }

    /// Returns the offsets of the characters of code in a line, each with its depth of parentheses. The depth is `None`
    /// in a character constant. The label field, a sentinel and a comment are not code.
    fn code(&self, line: &[u8]) -> Vec<(usize, Option<i32>)> {
        let sentinel = self.sentinel(line);
        let start = match line.first() {
            Some(b'c' | b'C' | b'*' | b'!') if self.is_fixed && sentinel.is_empty() => line.len(),
            _ if self.is_fixed => LABEL_COLUMNS - tab_padding(line),
            _ => line.len() - line.trim_ascii_start().len() + sentinel.len(),
        };
        let (mut quote, mut depth, mut code) = (None, 0, Vec::new());
        for (offset, &byte) in line.iter().enumerate().skip(start) {
            match (quote, byte) {
                (None, b'!') => break,
                (None, b'\'' | b'"') => quote = Some(byte),
                (None, b'(') => depth += 1,
                (None, b')') => depth -= 1,
                (Some(opening), _) if opening == byte => quote = None,
                _ => {}
            }
            code.push((offset, quote.is_none().then_some(depth)));
        }
        while code.last().is_some_and(|&(offset, _)| line[offset].is_ascii_whitespace()) {
            code.pop();
        }
        code
    }

    /// Returns the number of bytes of a line that are within the limit.
    fn room(&self, line: &[u8]) -> usize {
        self.limit.saturating_sub(if self.is_fixed { tab_padding(line) } else { 0 })
    }

    fn is_too_long(&self, line: &[u8]) -> bool {
        self.code(line).last().is_some_and(|&(offset, _)| offset >= self.room(line))
    }

    /// Returns whether a line may have a part of a character constant that another length would change or cut off.
    fn may_split_constant(&self, line: &[u8]) -> bool {
        let ends_inside = matches!(self.code(line).last(), Some((_, None)));
        let has_lone_quote = b"'\"".iter().any(|quote| line.iter().filter(|&byte| byte == quote).count() % 2 == 1);
        self.is_fixed && ends_inside || has_lone_quote && line.trim_ascii_end().len() > self.room(line)
    }

    /// Returns the length of some lines together with the lines that backslashes join to them, or `None` if no
    /// backslash does so.
    fn spliced_length(&self, text: &SourceText, lines: RangeInclusive<u32>) -> Option<usize> {
        let is_spliced = |number: &u32| {
            let line = text.line(*number);
            self.code(line).last().is_some_and(|&(offset, _)| line[offset] == b'\\')
        };
        let first = (1..*lines.start()).rev().take_while(is_spliced).last().unwrap_or(*lines.start());
        let last = lines.end() + (*lines.end()..text.line_count()).take_while(is_spliced).count() as u32;
        let splice_count = (first..last).filter(is_spliced).count();
        let length: usize = (first..=last).map(|number| text.line(number).len()).sum();
        (splice_count > 0).then_some(length - splice_count)
    }

    /// Splits off the text beyond the limit, unless that belongs to a comment.
    fn split_card<'l>(&self, line: &'l [u8]) -> (&'l [u8], &'l [u8]) {
        line.split_at(if self.is_too_long(line) { self.room(line) } else { line.len() })
    }

    /// Returns a line as one or more that are within the limit.
    fn continued(&self, mut line: Vec<u8>) -> Option<Vec<Vec<u8>>> {
        let mut lines = Vec::new();
        let prefix = self.continuation_prefix(&line);
        while self.is_too_long(&line) {
            let rest = line.split_off(self.break_point(&line, prefix.len())?);
            lines.push([line.trim_ascii_end(), if self.is_fixed { b"" } else { b" &" }].concat());
            line = [&prefix, rest.trim_ascii_start()].concat();
        }
        lines.push(line);
        Some(lines)
    }

    fn continuation_prefix(&self, line: &[u8]) -> Vec<u8> {
        let sentinel = String::from_utf8_lossy(self.sentinel(line));
        let mut code = self.code(line).into_iter().map(|(offset, _)| offset);
        let column = code.find(|&offset| !line[offset].is_ascii_whitespace()).unwrap_or(0);
        let start = match (self.is_fixed, sentinel.is_empty()) {
            (true, _) => format!("{sentinel:<5}&"),
            (false, true) => String::new(),
            (false, false) => format!("{sentinel} & "),
        };
        format!("{start:<0$}", (column + CONTINUATION_INDENT).min(MAX_INDENT)).into_bytes()
    }

    /// Returns the offset at which a long line is best continued: after a comma, a blank or a closing parenthesis.
    /// The second half of the line is preferred, and then a place in few parentheses.
    fn break_point(&self, line: &[u8], prefix_length: usize) -> Option<usize> {
        let code = self.code(line);
        let &(end, _) = code.last()?;
        let room = self.room(line).checked_sub(if self.is_fixed { 0 } else { " &".len() })?;
        let is_break = |offset: usize| {
            (prefix_length + 1..room.min(end)).contains(&offset)
                && b", )".contains(&line[offset])
                && !line[..offset].trim_ascii().is_empty()
                && line[offset + 1..=end].trim_ascii() != b"&"
        };
        let places = code.into_iter().filter_map(|(offset, depth)| Some((depth?, offset)));
        places
            .filter(|&(_, offset)| is_break(offset))
            .min_by_key(|&(depth, offset)| (offset < room / 2, depth, std::cmp::Reverse(offset)))
            .map(|(_, offset)| offset + 1)
    }
}

/// Returns the number of columns that a tab in the label field skips in fixed form. It advances to column 7.
fn tab_padding(line: &[u8]) -> usize {
    let tab = line.iter().take(LABEL_COLUMNS).position(|&byte| byte == b'\t');
    tab.map_or(0, |position| LABEL_COLUMNS - (position + 1))
}
