//! Withholds the replacements that a compiler might reject, whichever rule suggests them.
//!
//! A rule predicts the text that was meant. This module applies that text, parses the file again, and compares each
//! changed statement with the original (`constraints`). It also checks the length of the line, and that each new name
//! exists in every build that compiles the line (`names`).
//!
//! Entry point: [`withhold_unsafe`].

mod constraints;
mod names;

use std::cell::LazyCell;
use std::collections::BTreeMap;

use camfort_diagnostics::edit::{self, LineChange};
use camfort_diagnostics::{Finding, Suggestion};
use camfort_project::workspace::FileView;
use camfort_source::{LineColumn, limits};
use camfort_syntax::{StatementId, Tree};

use constraints::ResolvedStatement;
use names::NameUses;

/// The maximum number of replacements in one statement that are examined. Each costs one more parse of the file.
const MAX_PER_STATEMENT: usize = 8;

/// A replacement within a statement, with the index of its finding.
struct StatementEdit {
    finding_index: usize,
    statement: StatementId,
    line: LineChange,
}

/// Turns each replacement into mere advice, unless the edited file is known to compile as well as the original.
pub fn withhold_unsafe(view: &FileView<'_>, findings: &mut [Finding]) {
    let tree = view.tree();
    let text = view.texts().root();
    let rules = LazyCell::new(|| edit::LineRules::new([(&tree.source, text)]));
    let uses = LazyCell::new(|| NameUses::new(view));
    // The edits of one batch are on different statements and lines, so one parse checks them all.
    let mut batches: Vec<BTreeMap<StatementId, StatementEdit>> = Vec::new();
    for (index, finding) in findings.iter_mut().enumerate() {
        let Some(suggestion) = finding.replacement() else { continue };
        let Some(line) = rules.repaired_lines(text, &[suggestion]).filter(|change| {
            suggestion.location.path == text.path && change.line_count == 1 && change.lines.len() == 1
        }) else {
            finding.withhold_replacement("it does not fit on one line of this file");
            continue;
        };
        let Some((statement, is_inside)) = statement_at(tree, suggestion) else { continue };
        if let Some(obstacle) = uses.obstacle(statement, suggestion) {
            finding.withhold_replacement(&obstacle);
        } else if is_inside {
            let key = first_on_line(tree, statement);
            let batch = batches.iter().position(|batch| !batch.contains_key(&key)).unwrap_or(batches.len());
            if limits::exceeds!(batch + 1, MAX_PER_STATEMENT) {
                finding.withhold_replacement("the statement has too many findings");
                continue;
            }
            batches.resize_with(batches.len().max(batch + 1), BTreeMap::new);
            batches[batch].insert(key, StatementEdit { finding_index: index, statement, line });
        }
    }
    for batch in batches {
        let lines = edit::sorted_without_conflicts(batch.values().map(|edit| &edit.line));
        let edited_view = view.with_text(edit::apply_changes(view.bytes(), &lines));
        let is_comparable = edited_view.tree().statements.len() == tree.statements.len();
        for edit in batch.values() {
            let [old, new] = [view, &edited_view].map(|view| ResolvedStatement::new(view, edit.statement));
            let obstacle = if is_comparable { new.new_violation(&old) } else { Some("it would not parse".to_owned()) };
            if let Some(obstacle) = obstacle {
                findings[edit.finding_index].withhold_replacement(&obstacle);
            }
        }
    }
}

/// Returns the statement that a suggestion changes and `true`, or the statement after a changed directive and `false`.
fn statement_at(tree: &Tree, suggestion: &Suggestion) -> Option<(StatementId, bool)> {
    let (texts, position) = (&tree.source.texts, suggestion.location.start);
    let line_column = |offset: u32| -> LineColumn { texts.root().line_column(offset) };
    let line_start = texts.root().line_start(position.line);
    let mut in_root = tree.statements.iter_enumerated().filter(|(_, statement)| texts.is_in_root(statement.span));
    let (id, statement) = in_root
        .find(|(_, statement)| statement.span.end >= line_start && line_column(statement.span.end) >= position)?;
    Some((id, line_column(statement.span.start) <= position))
}

/// Returns the first of the statements that share their lines with a statement.
fn first_on_line(tree: &Tree, statement: StatementId) -> StatementId {
    statement - tree.source.statements.get(statement.index()).map_or(0, |statement| statement.position_on_line as usize)
}
