//! Converts between source positions and the protocol's positions, which count lines from 0 and columns in UTF-16 code
//! units.

use camfort_diagnostics::Location;
use camfort_source::{LineColumn, SourceText};
use gen_lsp_types::{Position, Range};

/// A document's text with the offsets of its lines, which end with LF, CR LF or CR.
#[derive(Debug)]
pub(super) struct LineIndex<'t> {
    text: &'t str,
    line_starts: Vec<usize>,
}

impl<'t> LineIndex<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        let bytes = text.as_bytes();
        let ends = memchr::memchr2_iter(b'\n', b'\r', bytes);
        let ends = ends.filter(|&offset| bytes[offset] == b'\n' || bytes.get(offset + 1) != Some(&b'\n'));
        LineIndex { text, line_starts: std::iter::once(0).chain(ends.map(|offset| offset + 1)).collect() }
    }

    /// Returns a line without its line end, or an empty string beyond the last line.
    fn line(&self, number: usize) -> &'t str {
        let Some(&start) = self.line_starts.get(number) else { return "" };
        let end = self.line_starts.get(number + 1).copied().unwrap_or(self.text.len());
        self.text[start..end].trim_end_matches(['\n', '\r'])
    }

    /// Converts a position to a byte offset. A position beyond the end of a line is clamped to the line end, and a
    /// position inside a character is moved to the start of that character.
    pub(super) fn offset(&self, position: Position) -> usize {
        let Some(&start) = self.line_starts.get(position.line as usize) else { return self.text.len() };
        let line = self.line(position.line as usize);
        let mut units = 0;
        for (byte_offset, character) in line.char_indices() {
            units += character.len_utf16();
            if units > position.character as usize {
                return start + byte_offset;
            }
        }
        start + line.len()
    }

    pub(super) fn position(&self, offset: usize) -> Position {
        let offset = self.text.floor_char_boundary(offset);
        let line = self.line_starts.partition_point(|&start| start <= offset) - 1;
        let character = self.text[self.line_starts[line]..offset].encode_utf16().count();
        Position { line: line as u32, character: character as u32 }
    }
}

/// Converts between source positions and protocol positions in one document.
#[derive(Debug)]
pub(super) struct PositionMap<'t> {
    lines: LineIndex<'t>,
    source: SourceText,
}

impl<'t> PositionMap<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        PositionMap { lines: LineIndex::new(text), source: SourceText::new("", text.as_bytes().to_vec()) }
    }

    pub(super) fn range(&self, location: &Location) -> Range {
        Range { start: self.position(location.start), end: self.position(location.end) }
    }

    /// Converts a source line and column to a protocol position.
    pub(super) fn position(&self, line_column: LineColumn) -> Position {
        let start = self.source.line_start(line_column.line) as usize;
        let rest = &self.lines.text[start..];
        // A byte order mark is not part of the text.
        let mark_length = if start == 0 && rest.starts_with('\u{feff}') { '\u{feff}'.len_utf8() } else { 0 };
        let columns = line_column.column.saturating_sub(1) as usize;
        let length =
            rest[mark_length..].char_indices().nth(columns).map_or(rest.len(), |(offset, _)| mark_length + offset);
        self.lines.position(start + length)
    }

    /// Returns the protocol position of the beginning of a line.
    pub(super) fn line_start(&self, line: u32) -> Position {
        self.lines.position(self.source.line_start(line) as usize)
    }

    /// Converts a protocol position to a source line and column.
    pub(super) fn line_column(&self, position: Position) -> LineColumn {
        self.source.line_column(self.lines.offset(position) as u32)
    }

    /// Returns the text of a line without its line end. Lines are numbered from 1.
    pub(super) fn line(&self, line: u32) -> &[u8] {
        self.source.line(line)
    }

    /// Returns the line terminator (such as LF or CR LF) to use for an inserted line.
    pub(super) fn line_end(&self) -> &'static str {
        match self.lines.text.find(['\n', '\r']).map(|offset| &self.lines.text[offset..]) {
            Some(end) if end.starts_with("\r\n") => "\r\n",
            Some(end) if end.starts_with('\r') => "\r",
            _ => "\n",
        }
    }
}

/// Returns whether a location contains a position. The end of the location counts as inside.
pub(super) fn contains_position(location: &Location, position: LineColumn) -> bool {
    location.start <= position && position <= location.end
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn position(line: u32, character: u32) -> Position {
        Position { line, character }
    }

    #[test]
    fn characters_beyond_the_first_plane_are_two_units() {
        let lines = LineIndex::new("a𝔸b\r\nä\rc");
        assert_eq!(lines.position(5), position(0, 3));
        assert_eq!(lines.offset(position(0, 3)), 5);
        // A position inside a surrogate pair refers to the whole character.
        assert_eq!(lines.offset(position(0, 2)), 1);
        assert_eq!(lines.offset(position(0, 99)), 6);
        assert_eq!(lines.position(10), position(1, 1));
        assert_eq!(lines.offset(position(2, 0)), 11);
        assert_eq!(lines.offset(position(9, 0)), lines.text.len());
    }

    #[test]
    fn columns_count_characters_but_not_a_byte_order_mark() {
        let positions = PositionMap::new("\u{feff}ab\nä𝔸b = c\n");
        assert_eq!(positions.position(LineColumn { line: 1, column: 2 }), position(0, 2));
        assert_eq!(positions.position(LineColumn { line: 2, column: 3 }), position(1, 3));
        assert_eq!(positions.line_column(position(1, 3)), LineColumn { line: 2, column: 3 });
        assert_eq!(positions.line_start(2), position(1, 0));
        assert_eq!(positions.position(LineColumn { line: 9, column: 1 }), position(2, 0));
    }

    proptest! {
        #[test]
        fn positions_and_offsets_agree(text in "([abä𝔸]{0,3}(\n|\r\n|\r)?){0,6}") {
            let lines = LineIndex::new(&text);
            for (offset, character) in text.char_indices() {
                let is_inside_end = character == '\n' && text[..offset].ends_with('\r');
                if !is_inside_end {
                    prop_assert_eq!(lines.offset(lines.position(offset)), offset);
                }
            }
        }
    }
}
