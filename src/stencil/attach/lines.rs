//! The lines of a specification comment, and edits that replace them.

use std::path::PathBuf;

use camfort_diagnostics::edit::LineChange;
use camfort_source::{SourceTexts, Span};

use crate::spec::{CommentLayout, Specification, SpecificationLine, SpecificationText, merged_specifications, parse};

/// The source lines of the comment that contains a specification.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CommentLines {
    /// The file that contains the comment.
    pub path: PathBuf,
    /// The number of the first line, from 1.
    pub first_line: u32,
    pub line_count: u32,
    /// The bytes before the keyword on the first line: blanks, comment sign and marker.
    pub prefix: Vec<u8>,
    /// The trailing comments of the lines that have one, each with its `!`.
    remarks: Vec<Vec<u8>>,
    /// The texts of all specifications in the comment, each with the keyword.
    pub specifications: Vec<String>,
    /// The index of this specification in `specifications`.
    position: usize,
}

impl CommentLines {
    /// Returns the source lines of a specification comment, or `None` if the comment's column in the file cannot be
    /// determined.
    pub fn new(texts: &SourceTexts, text: &SpecificationText) -> Option<Self> {
        let span = Span::new(text.comment_range().start, text.comment_range().end);
        let (path, start, end) = texts.locate(span);
        let source_text = texts.text_at(span.start);
        let length = span.start.checked_sub(source_text.base + source_text.line_start(start.line))?;
        let remark = |number: u32| {
            let line = source_text.line(number);
            // The text of a continuation line starts after its `&`.
            let text = line.get(if number == start.line { length as usize } else { memchr::memchr(b'&', line)? }..)?;
            Some(text[memchr::memchr(b'!', text)?..].trim_ascii_end().to_vec())
        };
        Some(CommentLines {
            path: path.to_path_buf(),
            first_line: start.line,
            line_count: end.line - start.line + 1,
            prefix: source_text.line(start.line).get(..length as usize)?.to_vec(),
            remarks: (start.line..=end.line).filter_map(remark).collect(),
            specifications: text.comment_specifications(),
            position: text.position,
        })
    }

    /// Returns whether the comment is in the form that `infer` writes, so that it can be rearranged.
    pub fn has_inferred_form(&self) -> bool {
        self.remarks.is_empty() && self.specifications.iter().all(|text| parse_inferred_form(text).is_some())
    }

    /// Returns the change that replaces this specification with `text`, and keeps the comment on one line.
    pub fn replacement(&self, text: &str) -> LineChange {
        let mut specifications = self.specifications.clone();
        specifications[self.position] = text.to_owned();
        self.rewritten(&specifications, CommentLayout::ONE_LINE)
    }

    /// Returns the change that replaces the whole comment with some specifications. They are merged if they are all in
    /// the form that `infer` writes. Each remark stays, at the end of a new line or on its own.
    pub fn rewritten(&self, specifications: &[String], layout: CommentLayout) -> LineChange {
        let parsed: Option<Vec<Specification>> = specifications.iter().map(|text| parse_inferred_form(text)).collect();
        let merged = parsed.as_deref().map(merged_specifications);
        let mut lines = layout.lines(&self.prefix, merged.as_deref().unwrap_or(specifications));
        let indentation = &self.prefix[..self.prefix.len() - self.prefix.trim_ascii_start().len()];
        for (index, remark) in self.remarks.iter().enumerate() {
            match lines.get_mut(index) {
                Some(line) => line.extend([b" ", remark.as_slice()].concat()),
                None => lines.push([indentation, remark].concat()),
            }
        }
        LineChange { first_line: self.first_line, line_count: self.line_count, lines }
    }
}

/// Parses a specification, if its text differs from the printed one only in blanks and it has no region variable.
fn parse_inferred_form(text: &str) -> Option<Specification> {
    let SpecificationLine::Specification(specification) = parse(text.as_bytes()).ok()?.line else { return None };
    let printed = specification.to_string();
    let is_same = printed.replace(' ', "") == text.replace(' ', "");
    (is_same && specification.region.variables().is_empty()).then_some(specification)
}
