//! Finds specifications in inactive preprocessor branches.

use std::collections::BTreeSet;
use std::path::Path;

use camfort_project::workspace::Project;
use camfort_source::{SourceForm, Span, line_end};
use camfort_syntax::Tree;

use crate::spec::{is_intended_specification, recognise};

/// Returns the spans of the specification comments in inactive branches, which are not checked.
pub fn inactive_specifications(tree: &Tree) -> Vec<Span> {
    let texts = &tree.source.texts;
    let mut spans = Vec::new();
    for &branch in &tree.source.inactive_spans {
        let mut start = branch.start;
        let line_end = line_end(&texts.text_at(branch.start).bytes);
        for line in texts.bytes(branch).split_inclusive(|&byte| byte == line_end) {
            if let Some(offset) = specification_offset(tree.source.form, line) {
                let end = line.trim_ascii_end().len();
                spans.push(Span::new(start + offset as u32, start + end.max(offset) as u32));
            }
            start += line.len() as u32;
        }
    }
    spans
}

/// Returns the lines of the comments in an included file that some includer compiles in some configuration.
pub fn comment_lines_in_includers(project: &Project, included_path: &Path) -> BTreeSet<u32> {
    let real_path = included_path.canonicalize().ok();
    let includers = project.includers(included_path).iter().filter_map(|includer| project.read(includer).ok());
    let mut lines = BTreeSet::new();
    for view in includers.flat_map(|includer| includer.configurations()) {
        let texts = view.texts();
        let is_wanted: Vec<bool> = texts.all().iter().map(|text| text.path.canonicalize().ok() == real_path).collect();
        let comments = view.tree().source.comments.iter();
        let comments = comments.filter(|comment| is_wanted[texts.index_at(comment.span.start)]);
        lines.extend(comments.map(|comment| texts.locate(comment.span).1.line));
    }
    lines
}

/// Returns the offset of the comment sign in a line that has only a comment.
pub(crate) fn comment_sign_offset(form: SourceForm, line: &[u8]) -> Option<usize> {
    let blanks = line.iter().take_while(|byte| matches!(byte, b' ' | b'\t')).count();
    match (form, line.first()?) {
        (SourceForm::Fixed, b'c' | b'C' | b'*') => Some(0),
        (SourceForm::Fixed, _) if line.starts_with(b"     !") => None,
        _ => (line.get(blanks) == Some(&b'!')).then_some(blanks),
    }
}

/// Returns the offset of the specification text in a line, if the line is a specification comment.
fn specification_offset(form: SourceForm, line: &[u8]) -> Option<usize> {
    let sign = comment_sign_offset(form, line)?;
    let text = &line[sign + 1..];
    let (marker, start) = recognise(text)?;
    is_intended_specification(marker, &text[start..]).then_some(sign + 1 + start)
}
