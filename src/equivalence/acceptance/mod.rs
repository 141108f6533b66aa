//! Lets an `allow` comment for G012 to G015 accept one change, and no more.
//!
//! A comment that the old version already has accepted an earlier change, and does not count. `other_edits` makes sure
//! that an accepted finding hides no other edit of its procedure.

pub(super) mod other_edits;

use std::collections::BTreeMap;
use std::path::PathBuf;

use camfort_diagnostics::fingerprint::without_layout;
use camfort_diagnostics::rules::UNUSED_ALLOW;
use camfort_diagnostics::{Finding, Location, Registry, Suppressions};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_syntax::StatementId;
use rustc_hash::FxHashSet;

use super::changes::statements::statement_words;
use super::selection::dependents::Reading;
use crate::rules;

/// An `allow` comment in one version.
struct Comment {
    wording: Vec<u8>,
    /// The old path of its unit.
    unit: Option<String>,
    /// The words of its statement.
    statement: FxHashSet<String>,
    has_own_line: bool,
}

/// The `allow` comments for the [rules of this crate](rules::RULES) in the compared files.
#[derive(Debug, Default)]
pub(crate) struct Allowances {
    /// The comments that are new or reworded.
    new: Suppressions,
    /// The files and lines that have nothing but such a comment.
    comment_lines: FxHashSet<(PathBuf, u32)>,
    /// A finding for each of the others.
    outdated: Vec<Finding>,
}

impl Allowances {
    pub(super) fn new(readings: &[Reading<'_>], registry: Registry) -> Self {
        let mut allowances = Allowances::default();
        for reading in readings.iter().filter(|reading| reading.side == New) {
            allowances.new.merge(Suppressions::read(&reading.file.tree.source, registry));
        }

        // Line numbers shift, so comments are paired by wording and context. Each old comment cancels only one, because
        // a second comment with the same wording may accept a new change.
        let mut added = comments(readings, New);
        for old in comments(readings, Old).into_values() {
            let copies = added.iter().filter(|(_, new)| {
                new.wording == old.wording && (new.unit == old.unit || new.statement == old.statement)
            });
            let nearest = copies.min_by_key(|(_, new)| {
                (new.unit != old.unit, new.statement.symmetric_difference(&old.statement).count())
            });
            if let Some(line) = nearest.map(|(line, _)| line.clone()) {
                added.remove(&line);
            }
        }

        allowances.comment_lines =
            added.iter().filter(|(_, comment)| comment.has_own_line).map(|(line, _)| line.clone()).collect();
        allowances.new.retain(|rule, _| rules::RULES.contains(&rule));
        allowances.new.retain(|_, location| {
            let is_new = added.contains_key(&(location.path.clone(), location.start.line));
            if !is_new {
                let message =
                    "This comment suppresses nothing: the base already has it, so it accepted an earlier change";
                let finding = allowances.outdated.push_mut(Finding::new(&UNUSED_ALLOW, location.clone(), message));
                finding
                    .set_help("delete it; to accept a new change, add a reason after the parenthesis, or reword that");
            }
            is_new
        });
        allowances
    }

    /// Returns whether a comment accepts a finding, and marks that comment as used.
    pub(crate) fn accepts(&mut self, finding: &Finding) -> bool {
        // A line such as `#:if` or INCLUDE is not a statement, and so the comment does not cover it.
        let mut above = finding.location.clone();
        above.start.line = above.start.line.saturating_sub(1);
        let is_below_comment = self.comment_lines.contains(&(above.path.clone(), above.start.line));
        self.new.suppress(finding, is_below_comment.then_some(&above))
    }

    /// Returns whether a comment accepts that a statement changes the results, or is not compared.
    fn accepts_edit(&mut self, place: &Location) -> bool {
        let mut rules = rules::RULES.iter().filter(|&&rule| rule != &rules::ROUNDING_DIFFERS);
        rules.any(|rule| self.accepts(&Finding::new(rule, place.clone(), "")))
    }

    /// Returns a finding for each comment that has accepted nothing.
    pub(crate) fn unused_findings(&self) -> impl Iterator<Item = Finding> {
        self.new.unused_findings(|_| true).chain(self.outdated.iter().cloned())
    }
}

/// Returns the `allow` comments of one version by their files and lines.
fn comments(readings: &[Reading<'_>], side: Side) -> BTreeMap<(PathBuf, u32), Comment> {
    let mut comments = BTreeMap::new();
    for &Reading { file, pair, .. } in readings.iter().filter(|reading| reading.side == side) {
        let source = &file.tree.source;
        for comment in
            source.comments.iter().filter(|comment| Suppressions::is_allow_comment(source.texts.bytes(comment.span)))
        {
            // A trailing comment belongs to the statement before it, and any other to the next statement.
            let index = comment.statements_before.saturating_sub(u32::from(!comment.has_own_line));
            let id = Some(StatementId::from_raw(index)).filter(|&id| file.tree.statements.get(id).is_some());
            let Location { path, start, .. } = Location::from_span(&source.texts, comment.span);
            comments.entry((path, start.line)).or_insert_with(|| Comment {
                // The first character is omitted, so that a change from `C` to `!` is not a new wording.
                wording: without_layout(&source.texts.bytes(comment.span)[1..]),
                unit: id
                    .and_then(|id| file.tree.unit_of[id])
                    .map(|unit| pair.surroundings.old_path(side, file.tree.unit_path(unit))),
                statement: statement_words(file, id),
                has_own_line: comment.has_own_line,
            });
        }
    }
    comments
}
