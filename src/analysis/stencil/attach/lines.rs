//! The lines of a specification comment, and edits that replace them.

use std::ops::Range;
use std::path::PathBuf;

use super::whole_span;
use crate::analysis::stencil::spec::SpecificationText;
use crate::diagnostics::edit::LineChange;
use crate::syntax::Tree;

/// The lines of one comment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CommentLines {
    /// The file that contains them.
    pub path: PathBuf,
    /// Whether that is the input file itself, and not an included one.
    pub is_in_root: bool,
    /// The number of the first line, from 1.
    first: u32,
    /// The number of lines.
    count: u32,
    /// The prefix of the text: blanks, comment sign and marker.
    sign: Vec<u8>,
    /// The trailing comment on the last line, from its `!` on.
    note: Vec<u8>,
}

impl CommentLines {
    /// Returns the lines of a comment, or `None` if text that is not part of the file precedes it on its line.
    pub fn from_text(tree: &Tree, text: &SpecificationText) -> Option<Self> {
        let texts = &tree.source.texts;
        let span = whole_span(text);
        let (path, start, end) = texts.locate(span);
        let own = texts.text_at(span.start);
        let length = span.start.checked_sub(own.base + own.line_start(start.line))?;
        let behind = (span.end - own.base - own.line_start(end.line)) as usize;
        let note = own.line(end.line).get(behind..).unwrap_or_default().trim_ascii();
        Some(CommentLines {
            path: path.to_path_buf(),
            is_in_root: texts.in_root(span),
            first: start.line,
            count: end.line - start.line + 1,
            sign: own.line(start.line).get(..length as usize)?.to_vec(),
            note: note.to_vec(),
        })
    }

    /// Returns whether both comments have the same prefix and no trailing comment.
    pub fn is_like(&self, other: &CommentLines) -> bool {
        self.sign == other.sign && self.note.is_empty() && other.note.is_empty()
    }

    /// Returns the numbers of the lines between this comment and a later one.
    pub fn lines_up_to(&self, later: &CommentLines) -> Range<u32> {
        self.first + self.count..later.first
    }

    /// Returns the change that replaces the comment with one line per text, using the prefix of its first line. The
    /// first new line keeps the trailing comment.
    pub fn instead(&self, texts: &[String]) -> LineChange {
        let line = |text: &String| [self.sign.as_slice(), text.as_bytes()].concat();
        let mut lines: Vec<Vec<u8>> = texts.iter().map(line).collect();
        if let Some(first) = lines.first_mut()
            && !self.note.is_empty()
        {
            first.extend([b" ", self.note.as_slice()].concat());
        }
        LineChange { first_line: self.first, line_count: self.count, lines }
    }
}
