//! The lines of a specification comment, and edits that replace them.

use std::ops::Range;
use std::path::PathBuf;

use camfort_diagnostics::edit::LineChange;
use camfort_syntax::Tree;

use super::whole_span;
use crate::spec::SpecificationText;

/// The source lines that one specification comment occupies.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CommentLines {
    /// The file that contains the comment.
    pub path: PathBuf,
    /// Whether the comment is in the input file itself, and not in an included file.
    pub is_in_root: bool,
    /// The number of the first line, from 1.
    first_line: u32,
    /// The number of lines.
    line_count: u32,
    /// The bytes before the specification on the first line: blanks, comment sign and marker.
    prefix: Vec<u8>,
    /// The trailing comment on the last line, including its `!`.
    trailing_comment: Vec<u8>,
}

impl CommentLines {
    /// Returns the source lines of a specification comment, or `None` if the comment's column in the file cannot be
    /// determined.
    pub fn from_text(tree: &Tree, text: &SpecificationText) -> Option<Self> {
        let texts = &tree.source.texts;
        let span = whole_span(text);
        let (path, start, end) = texts.locate(span);
        let source_text = texts.text_at(span.start);
        let length = span.start.checked_sub(source_text.base + source_text.line_start(start.line))?;
        let end_column = (span.end - source_text.base - source_text.line_start(end.line)) as usize;
        let trailing_comment = source_text.line(end.line).get(end_column..).unwrap_or_default().trim_ascii();
        Some(CommentLines {
            path: path.to_path_buf(),
            is_in_root: texts.is_in_root(span),
            first_line: start.line,
            line_count: end.line - start.line + 1,
            prefix: source_text.line(start.line).get(..length as usize)?.to_vec(),
            trailing_comment: trailing_comment.to_vec(),
        })
    }

    /// Returns whether this comment and `other` have the same prefix (blanks, comment sign and marker), and neither has
    /// a trailing comment.
    pub fn has_same_layout(&self, other: &CommentLines) -> bool {
        self.prefix == other.prefix && self.trailing_comment.is_empty() && other.trailing_comment.is_empty()
    }

    /// Returns the line numbers between the end of this comment and the start of `next_comment`.
    pub fn lines_up_to(&self, next_comment: &CommentLines) -> Range<u32> {
        self.first_line + self.line_count..next_comment.first_line
    }

    /// Returns the change that replaces the comment with one line for each of `texts`. Each new line has the prefix of
    /// the old first line, and the first new line keeps the trailing comment.
    pub fn replacement(&self, texts: &[String]) -> LineChange {
        let line = |text: &String| [self.prefix.as_slice(), text.as_bytes()].concat();
        let mut lines: Vec<Vec<u8>> = texts.iter().map(line).collect();
        if let Some(first) = lines.first_mut()
            && !self.trailing_comment.is_empty()
        {
            first.extend([b" ", self.trailing_comment.as_slice()].concat());
        }
        LineChange { first_line: self.first_line, line_count: self.line_count, lines }
    }
}
