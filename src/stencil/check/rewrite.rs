//! Regenerates the specification comments above a statement after edits. If the comments were in the form that `infer`
//! writes, they stay in that form.
//!
//! Arrays with the same specification share a line, and lines are sorted by their first variable. Comments that the
//! user wrote in another form are left unchanged.

use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::edit::LineChange;
use camfort_syntax::{StatementId, Tree};

use super::attributed::{CommentEdit, CommentEdits};
use super::input::CheckInput;
use crate::attach::{AttachedSpecification, CommentLines};
use crate::spec::{OldSpelling, Specification, SpecificationText};

/// The line changes for the specification comments above one statement.
#[derive(Default)]
pub(super) struct RewrittenGroup {
    /// The change to each affected comment, keyed by the comment's index among the attached specifications.
    pub changes: BTreeMap<usize, LineChange>,
    /// Whether the changes must be applied together, because text may move between comments.
    pub is_joined: bool,
}

/// The rewritten groups of comments, keyed by the statement below each group.
pub(super) type RewrittenGroups = BTreeMap<StatementId, RewrittenGroup>;

/// Converts comment edits to changes of source lines, grouped by the statement below the comments.
pub(super) fn rewrite_groups(input: CheckInput<'_>, edits: &CommentEdits) -> RewrittenGroups {
    let tree = input.scopes.tree;
    let mut groups: BTreeMap<StatementId, Vec<usize>> = BTreeMap::new();
    for (number, attachment) in input.specifications.attached.iter().enumerate() {
        groups.entry(attachment.statement).or_default().push(number);
    }
    groups.retain(|_, numbers| numbers.iter().any(|number| edits.get(number).is_some_and(|edit| !edit.is_empty())));
    let rewritten_groups = groups.into_iter().map(|(statement, numbers)| {
        let comments = numbers.into_iter().map(|number| GroupComment::new(input, number, edits.get(&number)));
        let comments: Vec<GroupComment<'_>> = comments.collect();
        let joined_changes = regenerate_group(tree, &comments);
        let is_joined = joined_changes.is_some();
        let changes = joined_changes.unwrap_or_else(|| {
            let edited_comments = comments.iter().filter(|comment| comment.is_edited);
            edited_comments
                .filter_map(|comment| Some((comment.index, comment.replacement(tree, &comment.texts)?)))
                .collect()
        });
        (statement, RewrittenGroup { changes, is_joined })
    });
    rewritten_groups.collect()
}

/// Returns the index of the last specification comment above a statement, if new specifications can safely be merged
/// into those comments. The comments must be adjacent and in the form that `infer` writes. None of them may be in
/// `edited_comments`, because that comment's own edits would be applied too.
pub(super) fn last_of_inferred_group(
    input: CheckInput<'_>,
    statement: StatementId,
    edited_comments: &BTreeSet<usize>,
) -> Option<usize> {
    let attachments = &input.specifications.attached;
    let numbers = attachments.partition_point(|comment| comment.statement < statement)
        ..attachments.partition_point(|comment| comment.statement <= statement);
    if edited_comments.range(numbers.clone()).next().is_some() {
        return None;
    }
    let comments: Vec<_> = numbers.map(|number| GroupComment::new(input, number, None)).collect();
    let gap_lines = lines_between_inferred(input.scopes.tree, &comments)?;
    comments.last().filter(|_| gap_lines.is_empty()).map(|last| last.index)
}

struct GroupComment<'s> {
    /// The index of the comment among the attached specifications.
    index: usize,
    attached: &'s AttachedSpecification,
    /// The lines of the comment after the edit.
    texts: Vec<String>,
    is_edited: bool,
    /// Whether the edit changes which arrays the comment describes.
    changes_arrays: bool,
    /// Whether the comment's text is replaced completely.
    is_replaced: bool,
}

impl<'s> GroupComment<'s> {
    fn new(input: CheckInput<'s>, number: usize, edit: Option<&CommentEdit>) -> Self {
        let attachment = &input.specifications.attached[number];
        let empty_edit = CommentEdit::default();
        let edit = edit.unwrap_or(&empty_edit);
        GroupComment {
            index: number,
            attached: attachment,
            texts: edited_lines(attachment, edit),
            is_edited: !edit.is_empty(),
            changes_arrays: !edit.removed_arrays.is_empty() || !edit.added_specifications.is_empty(),
            is_replaced: attachment
                .specification
                .variables
                .iter()
                .all(|name| edit.removed_arrays.contains(&name.offset)),
        }
    }

    /// Returns whether the edited comment is one line in the form that `infer` writes.
    fn has_inferred_form(&self) -> bool {
        let AttachedSpecification { specification, text, .. } = self.attached;
        let is_in_normal_form = text.text.trim_ascii_end() == specification.to_string().as_bytes();
        (self.is_replaced || is_in_normal_form && !specification.region.has_variables()) && text.comments.len() == 1
    }

    fn replacement(&self, tree: &Tree, texts: &[String]) -> Option<LineChange> {
        comment_replacement(tree, &self.attached.text, texts)
    }
}

/// Returns the source lines that lie between the comments of a group. Returns `None` unless all comments are in the
/// input file, are in the form that `infer` writes, and have the same prefix and no trailing comment.
fn lines_between_inferred<'t>(tree: &'t Tree, comments: &[GroupComment<'_>]) -> Option<Vec<&'t [u8]>> {
    let lines = |comment: &GroupComment<'_>| {
        CommentLines::from_text(tree, &comment.attached.text)
            .filter(|comment_lines| comment_lines.is_in_root && comment.has_inferred_form())
    };
    let comment_lines: Vec<CommentLines> = comments.iter().map(lines).collect::<Option<_>>()?;
    let gap_lines = comment_lines.windows(2).flat_map(|pair| pair[0].lines_up_to(&pair[1]));
    let gap_lines = gap_lines.map(|line| tree.source.texts.root().line(line));
    comment_lines.iter().all(|lines| lines.has_same_layout(&comment_lines[0])).then(|| gap_lines.collect())
}

/// Regenerates the specification comments above one statement as a whole. Returns `None` if each comment should be
/// edited separately instead.
fn regenerate_group(tree: &Tree, comments: &[GroupComment<'_>]) -> Option<BTreeMap<usize, LineChange>> {
    // Nothing may move into a branch of the preprocessor, or out of one.
    let is_directive = |line: &&[u8]| line.trim_ascii_start().starts_with(b"#");
    let is_wanted = comments.iter().any(|comment| comment.changes_arrays);
    if !is_wanted || lines_between_inferred(tree, comments)?.iter().any(is_directive) {
        return None;
    }
    let mut lines = merge_specifications(comments.iter().flat_map(|comment| comment.texts.iter().map(String::as_str)));
    let mut changes = BTreeMap::new();
    for (index, comment) in comments.iter().enumerate() {
        let count = if index + 1 == comments.len() { lines.len() } else { lines.len().min(1) };
        let texts: Vec<String> = lines.drain(..count).collect();
        if comment.is_edited || texts != comment.texts {
            changes.insert(comment.index, comment.replacement(tree, &texts)?);
        }
    }
    Some(changes)
}

/// Merges specifications that differ only in their arrays into one line each. The lines are sorted by their first
/// array.
fn merge_specifications<'t>(texts: impl Iterator<Item = &'t str>) -> Vec<String> {
    let mut by_region: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for text in texts {
        let Some((region, names)) = text.rsplit_once(" :: ") else { continue };
        by_region.entry(region).or_default().extend(names.split(',').map(str::trim));
    }
    let mut lines: Vec<(String, &str, Vec<&str>)> = Vec::new();
    for (region, mut names) in by_region {
        names.sort_by_cached_key(|name| name.to_ascii_lowercase());
        names.dedup_by(|left, right| left.eq_ignore_ascii_case(right));
        lines.push((names.first().map_or_else(String::new, |name| name.to_ascii_lowercase()), region, names));
    }
    // For one variable, the lower bound comes first, because `atLeast` sorts before `atMost`.
    lines.sort();
    lines.into_iter().map(|(_, region, names)| format!("{region} :: {}", names.join(", "))).collect()
}

/// Returns the lines of a comment after an edit.
fn edited_lines(attachment: &AttachedSpecification, edit: &CommentEdit) -> Vec<String> {
    let specification = &attachment.specification;
    let variables: Vec<_> =
        specification.variables.iter().filter(|name| !edit.removed_arrays.contains(&name.offset)).cloned().collect();
    let mut texts = Vec::new();
    if !variables.is_empty() {
        texts.push(match &edit.region {
            Some(region) => Specification { region: region.clone(), variables, ..specification.clone() }.to_string(),
            None => {
                let names_start = specification.variables.first().map_or(0, |name| name.offset);
                let names: Vec<&str> = variables.iter().map(|name| name.text.as_str()).collect();
                let is_planned = |spelling: &&OldSpelling| edit.obsolete_keywords.contains(&spelling.offset);
                let region = with_current_keywords(
                    &attachment.text,
                    attachment.old_spellings.iter().filter(is_planned),
                    names_start,
                );
                format!("{} {}", region.trim_end(), names.join(", "))
            }
        });
    }
    texts.extend(edit.added_specifications.iter().cloned());
    texts
}

/// Returns the text of a specification up to the offset `end`, with obsolete keywords replaced by current ones.
pub(super) fn with_current_keywords<'w>(
    text: &SpecificationText,
    spellings: impl Iterator<Item = &'w OldSpelling>,
    end: usize,
) -> String {
    let mut result = Vec::new();
    let mut position = 0;
    for spelling in spellings.filter(|spelling| spelling.offset + spelling.old.len() <= end) {
        result.extend_from_slice(&text.text[position..spelling.offset]);
        result.extend_from_slice(spelling.new.as_bytes());
        position = spelling.offset + spelling.old.len();
    }
    result.extend_from_slice(&text.text[position.min(end)..end.min(text.text.len())]);
    String::from_utf8_lossy(&result).into_owned()
}

/// Returns the change that replaces a comment of the input file with one line for each of `texts`.
pub(super) fn comment_replacement(tree: &Tree, text: &SpecificationText, texts: &[String]) -> Option<LineChange> {
    CommentLines::from_text(tree, text).filter(|lines| lines.is_in_root).map(|lines| lines.replacement(texts))
}
