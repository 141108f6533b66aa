//! Code actions: apply a suggested change, insert, repair or rewrite a specification, or allow a finding.

use std::collections::HashMap;
use std::path::Path;

use camfort_diagnostics::edit::{LineChange, LineInsertion};
use camfort_diagnostics::{Finding, Location};
use camfort_stencil::AssistOutcome;
use camfort_stencil::assist::AssistedComputation;
use gen_lsp_types::{CodeAction, CodeActionKind, Position, Range, TextEdit, WorkspaceEdit};

use super::documents::OpenDocument;
use super::lines::PositionMap;

/// A document and the results of its analysis.
pub(super) struct ActionContext<'s> {
    pub document: &'s OpenDocument,
    pub path: &'s Path,
    pub positions: &'s PositionMap<'s>,
    pub outcome: &'s AssistOutcome,
    /// The findings that the background thread computed for this version of the document.
    pub background_findings: &'s [Finding],
}

pub(super) fn actions(context: &ActionContext<'_>, range: Range) -> Vec<CodeAction> {
    let (first, last) =
        (context.positions.line_column(range.start).line, context.positions.line_column(range.end).line);
    let touches = |location: &Location| {
        location.path == context.path && location.start.line <= last && first <= location.end.line
    };
    let mut actions = Vec::new();
    for finding in context.outcome.findings.iter().chain(context.background_findings) {
        let is_marked = finding.marks.iter().any(|mark| mark.is_primary && touches(&mark.location));
        if is_marked || touches(&finding.location) {
            actions.extend(actions_for_finding(context, finding));
        }
    }
    let computations = || context.outcome.computations.iter();
    for computation in computations().filter(|computation| touches(&computation.location)) {
        actions.extend(insert_action(context, "Insert the inferred specification", std::iter::once(computation)));
        let unit_computations =
            computations().filter(|candidate| candidate.unit == computation.unit && candidate.is_annotated_by_default);
        let title = format!("Insert the inferred specifications of '{}'", computation.unit);
        actions.extend(insert_action(context, &title, unit_computations));
    }
    let mut seen_actions = Vec::new();
    actions.retain(|action| !seen_actions.contains(action) && (seen_actions.push(action.clone()), true).1);
    actions
}

fn actions_for_finding(context: &ActionContext<'_>, finding: &Finding) -> Vec<CodeAction> {
    let mut actions = Vec::new();
    for suggestion in finding.suggestions.iter().filter(|suggestion| suggestion.location.path == context.path) {
        let object = if context.document.is_fortran { "the code " } else { "" };
        let title = format!("Change {object}to '{}'", suggestion.replacement);
        let range = context.positions.range(&suggestion.location);
        actions.push(action(context, title, vec![TextEdit { range, new_text: suggestion.replacement.clone() }]));
    }
    if let Some(fix) = &finding.fix {
        let edits = fix.changes.iter().map(|change| line_change_edit(context.positions, change)).collect();
        let is_preferred = fix.safe_changes.is_some().then_some(true);
        actions.push(CodeAction { is_preferred, ..action(context, fix.description.to_owned(), edits) });
    }
    if context.document.is_fortran && finding.rule.is_silenceable && finding.location.path == context.path {
        actions.push(allow_action(context, finding));
    }
    actions
}

/// Returns the action that inserts an `allow` comment for a finding.
fn allow_action(context: &ActionContext<'_>, finding: &Finding) -> CodeAction {
    let line = finding.location.start.line;
    let blocks = &context.outcome.foldable_ranges;
    let first =
        blocks.iter().find(|(first, last)| (first + 1..=*last).contains(&line)).map_or(line, |(first, _)| *first);
    let text: &[u8] = if context.outcome.is_fixed_form { b"" } else { context.positions.line(first) };
    let indentation = &text[..text.iter().take_while(|&&byte| byte == b' ' || byte == b'\t').count()];
    let comment = format!("! camfort: allow({})", finding.rule.code);
    let text = [indentation, comment.as_bytes()].concat();
    let edit = insertion_edit(context.positions, &LineInsertion { before_line: first, text });
    action(context, format!("Allow {} here", finding.rule.code), vec![edit])
}

/// Returns the action that inserts the missing specifications of the given computations.
fn insert_action<'c>(
    context: &ActionContext<'_>,
    title: &str,
    computations: impl Iterator<Item = &'c AssistedComputation>,
) -> Option<CodeAction> {
    let insertions = computations.flat_map(|computation| &computation.insertions);
    let edits: Vec<TextEdit> = insertions.map(|insertion| insertion_edit(context.positions, insertion)).collect();
    let kind = Some(CodeActionKind::RefactorRewrite);
    (!edits.is_empty()).then(|| CodeAction { kind, ..action(context, title.to_owned(), edits) })
}

fn action(context: &ActionContext<'_>, title: String, edits: Vec<TextEdit>) -> CodeAction {
    let changes = HashMap::from([(context.document.uri.clone(), edits)]);
    let edit = WorkspaceEdit { changes: Some(changes), ..WorkspaceEdit::default() };
    CodeAction { title, kind: Some(CodeActionKind::QuickFix), edit: Some(edit), ..CodeAction::default() }
}

pub(super) fn insertion_edit(positions: &PositionMap<'_>, insertion: &LineInsertion) -> TextEdit {
    let LineInsertion { before_line, text } = insertion;
    line_change_edit(positions, &LineChange { first_line: *before_line, line_count: 0, lines: vec![text.clone()] })
}

/// Converts a replacement of whole lines to an edit.
fn line_change_edit(positions: &PositionMap<'_>, change: &LineChange) -> TextEdit {
    let line_start = |line: u32| -> Position { positions.line_start(line) };
    let range = Range { start: line_start(change.first_line), end: line_start(change.first_line + change.line_count) };
    let end = positions.line_end();
    let lines: Vec<String> =
        change.lines.iter().map(|line| format!("{}{end}", String::from_utf8_lossy(line))).collect();
    TextEdit { range, new_text: lines.concat() }
}
