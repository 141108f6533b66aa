//! The source locations of specification comments, and findings at those locations.

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_source::{Comment, Span};
use camfort_syntax::{StatementId, Tree, UnitId};

use crate::rules;
use crate::spec::{CommentText, DenoteError, SpecificationText, SpelledName};

/// Returns the source span of the `length` bytes at `offset` in a specification's text.
pub fn span_of(text: &SpecificationText, offset: usize, length: usize) -> Span {
    Span::new(text.source_offset(offset), text.source_offset(offset + length))
}

/// Returns the source span of a name in a specification's text.
pub fn name_span(text: &SpecificationText, name: &SpelledName) -> Span {
    span_of(text, name.offset, name.text.len())
}

/// Returns the source span of a specification, from its keyword to its end.
pub fn whole_span(text: &SpecificationText) -> Span {
    span_of(text, 0, text.text.len())
}

/// Returns a finding at a span of a file.
pub fn finding(tree: &Tree, rule: &'static Rule, span: Span, message: impl Into<String>) -> Finding {
    Finding::new(rule, Location::from_span(&tree.source.texts, span), message)
}

/// Returns the comments of a file and of the files that it includes.
pub(super) fn comment_texts(tree: &Tree) -> Vec<CommentText<'_>> {
    let texts = &tree.source.texts;
    let text_of = |comment: &Comment| CommentText {
        text: texts.bytes(comment.span).get(1..).unwrap_or_default(),
        start: comment.span.start + 1,
        has_own_line: comment.has_own_line,
        statements_before: comment.statements_before,
    };
    tree.source.comments.iter().map(text_of).collect()
}

/// Returns the statement that follows a specification.
pub(super) fn statement_below(comments: &[CommentText<'_>], text: &SpecificationText) -> StatementId {
    let last = comments[text.comments.clone()].last();
    last.map_or(StatementId::default(), |comment| StatementId::from_raw(comment.statements_before))
}

/// Returns the program unit that contains a comment directly above the statement `next`.
pub(crate) fn unit_at(tree: &Tree, next: StatementId) -> Option<UnitId> {
    let unit = tree.unit_of.get(next).copied().flatten()?;
    let program_unit = &tree.units[unit];
    if program_unit.opening == Some(next) { program_unit.parent } else { Some(unit) }
}

/// Returns the finding for a region expression that cannot be evaluated, such as one with an unknown region variable.
pub fn denote_finding(tree: &Tree, text: &SpecificationText, error: &DenoteError) -> Finding {
    let (rule, span) = match error {
        DenoteError::UnknownVariable(name) => (&rules::UNKNOWN_REGION_VARIABLE, name_span(text, name)),
        DenoteError::InvalidDimension { offset, .. } => (&rules::INVALID_DIMENSION, span_of(text, *offset, 1)),
        DenoteError::TooLarge | DenoteError::TooManySteps(_) => (&rules::MALFORMED_SPECIFICATION, whole_span(text)),
    };
    finding(tree, rule, span, error.to_string())
}
