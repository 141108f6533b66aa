//! The comment lines that inference adds to a file.

use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::edit::LineInsertion;
use camfort_source::form::{form_compatibility, guess_form, is_written_for_both_forms};
use camfort_source::{LineRole, SourceForm, line_role};
use camfort_syntax::Tree;

use super::{Inference, InferredComputation, InferredSpecification};
use crate::computations::ComputationId;

/// The lower-case names of the arrays that already have a specification, for each computation.
pub type CoveredArrays = BTreeMap<ComputationId, BTreeSet<String>>;

/// Returns the lines to insert into the input file, omitting arrays that already have a specification.
pub fn insertions(
    tree: &Tree,
    inference: &Inference,
    covered_arrays: &CoveredArrays,
    style: CommentStyle,
) -> Vec<LineInsertion> {
    let is_in_root_file = |computation: &&InferredComputation| {
        tree.source.texts.is_in_root(tree.statements[computation.insertion_statement].span)
    };
    lines_above(tree, inference.computations.iter().filter(is_in_root_file), covered_arrays, style)
}

/// Returns the comment lines to insert above the given computations of one file, in order.
pub(super) fn lines_above<'c>(
    tree: &Tree,
    computations: impl Iterator<Item = &'c InferredComputation>,
    covered_arrays: &CoveredArrays,
    style: CommentStyle,
) -> Vec<LineInsertion> {
    let mut lines = Vec::new();
    for computation in computations.filter(|computation| !computation.specifications.is_empty()) {
        let point = insertion_point(tree, computation, style);
        for specification in &computation.specifications {
            if let Some(text) = without_covered(specification, covered_arrays.get(&computation.id())) {
                let text = [point.prefix.as_slice(), text.as_bytes()].concat();
                lines.push((specification, LineInsertion { before_line: point.line, text }));
            }
        }
    }
    // Several computations may have their comments above one line.
    lines.sort_by_cached_key(|(specification, line)| (line.before_line, specification.sort_key()));
    lines.into_iter().map(|(_, line)| line).collect()
}

/// The line at which a computation's specification comments are inserted, and the prefix of each inserted line.
pub struct InsertionPoint {
    /// The number of the line above which the comments are inserted.
    pub line: u32,
    /// The prefix of each inserted line: blanks, comment sign and marker.
    pub prefix: Vec<u8>,
}

/// Returns the insertion point for a computation's comments.
pub fn insertion_point(tree: &Tree, computation: &InferredComputation, style: CommentStyle) -> InsertionPoint {
    let marker = style.marker;
    let texts = &tree.source.texts;
    let span = tree.statements[computation.insertion_statement].span;
    let text = texts.text_at(span.start);
    let number = text.line_at(span.start - text.base);
    let prefix = match tree.source.form {
        _ if style.suits_both_forms => format!("!{marker} ").into_bytes(),
        // An included file may be in the other form, and an exclamation mark in column 1 is valid in both.
        SourceForm::Fixed if !texts.is_in_root(span) => format!("!{marker} ").into_bytes(),
        SourceForm::Fixed => format!("c{marker} ").into_bytes(),
        SourceForm::Free => {
            let line = text.line(number);
            let indentation = line.iter().take_while(|&&byte| byte == b' ' || byte == b'\t').count();
            [&line[..indentation], format!("!{marker} ").as_bytes()].concat()
        }
    };
    InsertionPoint { line: number, prefix }
}

/// The way in which the inserted comments of one file begin.
#[derive(Clone, Copy, Debug)]
pub struct CommentStyle {
    marker: char,
    /// Whether the comment sign is `!` in column 1, because a build may compile a fixed-form file in free form.
    suits_both_forms: bool,
}

impl CommentStyle {
    pub fn new(tree: &Tree, marker: char, paper_mode: bool) -> Self {
        let may_be_free = || !paper_mode && tree.source.form == SourceForm::Fixed && !needs_fixed_form(tree);
        CommentStyle { marker, suits_both_forms: may_be_compiled_in_both_forms(tree) || may_be_free() }
    }
}

/// Returns whether the input file has a line that is invalid in free form, or text after the last significant column.
fn needs_fixed_form(tree: &Tree) -> bool {
    let text = tree.source.texts.root();
    let is_truncated = |line: &[u8]| {
        tree.source.columns.is_some_and(|columns| line.trim_ascii_end().len() > columns as usize)
            && !line.contains(&b'!')
            && line_role(line, SourceForm::Fixed) == LineRole::Code
    };
    form_compatibility(SourceForm::Fixed, &text.bytes).1
        || (1..=text.line_count()).any(|line| is_truncated(text.line(line)))
}

fn may_be_compiled_in_both_forms(tree: &Tree) -> bool {
    let (texts, form) = (&tree.source.texts, tree.source.form);
    texts.all().iter().any(|text| is_written_for_both_forms(&text.bytes))
        && (form == SourceForm::Fixed || guess_form(&texts.root().path, &texts.root().bytes) == SourceForm::Fixed)
}

/// Removes the arrays that already have a specification from an inferred specification. Returns `None` if no array is
/// left.
pub fn without_covered(
    specification: &InferredSpecification,
    covered_arrays: Option<&BTreeSet<String>>,
) -> Option<String> {
    let Some(covered_arrays) = covered_arrays else { return Some(specification.text.clone()) };
    let names = specification.variables.iter().map(String::as_str);
    let uncovered_names: Vec<&str> =
        names.filter(|name| !covered_arrays.contains(&name.to_ascii_lowercase())).collect();
    if uncovered_names.is_empty() {
        return None;
    }
    Some(format!("{} :: {}", specification.head(), uncovered_names.join(", ")))
}
