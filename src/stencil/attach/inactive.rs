//! Finds specifications in inactive preprocessor branches.

use std::collections::BTreeSet;
use std::path::Path;

use camfort_diagnostics::Suppressions;
use camfort_project::workspace::{FileView, Project};
use camfort_source::{SourceForm, Span, is_comment_in_fixed_form, line_end};
use camfort_syntax::Tree;

use crate::spec::{is_intended_specification, misspelt_keyword, recognise};

/// Returns the spans of the specification comments in inactive branches, which are not checked.
pub fn inactive_specifications(tree: &Tree) -> Vec<Span> {
    let texts = &tree.source.texts;
    let mut spans = Vec::new();
    for &branch in &tree.source.inactive_spans {
        let bytes = texts.bytes(branch);
        let mut start = 0;
        for end in memchr::memchr_iter(line_end(&texts.text_at(branch.start).bytes), bytes).chain([bytes.len()]) {
            let line = &bytes[start..end];
            if let Some(offset) = specification_offset(tree.source.form, line) {
                let line_start = branch.start + start as u32;
                let length = line.trim_ascii_end().len().max(offset);
                spans.push(Span::new(line_start + offset as u32, line_start + length as u32));
            }
            start = end + 1;
        }
    }
    spans
}

/// Returns whether any branch of a file, or of a file that it may include, may have a comment that `check` examines: a
/// specification, a misspelt one, or an `allow` comment. No branch is parsed for this.
pub fn may_have_checked_comments(view: &FileView<'_>) -> bool {
    has_checked_comment(view.bytes())
        || view.branch_model().included_texts().is_none_or(|mut texts| texts.any(has_checked_comment))
}

/// Tests every byte that could be a comment sign in either source form.
fn has_checked_comment(text: &[u8]) -> bool {
    let after_line_ends = memchr::memchr_iter(line_end(text), text).map(|end| end + 1);
    let is_fixed_form_sign = |&start: &usize| is_comment_in_fixed_form(&text[start..]);
    let fixed_form_signs = [0].into_iter().chain(after_line_ends).filter(is_fixed_form_sign);
    let mut comments = memchr::memchr_iter(b'!', text).chain(fixed_form_signs).map(|sign| &text[sign..]);
    comments.any(|comment| {
        recognise(&comment[1..]).is_some()
            || misspelt_keyword(&comment[1..]).is_some()
            || Suppressions::is_allow_comment(comment)
    })
}

/// Returns the lines of the comments in an included file that some includer compiles in some configuration.
pub fn comment_lines_in_includers(project: &Project, included_path: &Path) -> BTreeSet<u32> {
    let files = &project.options().files;
    let includers = project.includers(included_path).iter().filter_map(|includer| project.read(includer).ok());
    let mut lines = BTreeSet::new();
    for view in includers.flat_map(|includer| includer.configurations()) {
        let texts = view.texts();
        let is_wanted: Vec<bool> =
            texts.all().iter().map(|text| files.is_same_file(&text.path, included_path)).collect();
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
        // In column 6, the sign marks a continuation line.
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
