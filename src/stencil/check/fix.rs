//! Computes fixes: the corrected comment lines.
//!
//! One comment may describe several arrays, and only some of its claims may be wrong. One array may have two bounds in
//! two comments. So each finding proposes an edit per comment ([`CommentEdit`]), and the edits of the reported findings
//! are merged comment by comment. Each finding then carries the merged change of its comments, or of its whole group if
//! the group is [rebuilt](super::rewrite). This lets any subset of the fixes be applied together.

use std::collections::BTreeSet;

use camfort_diagnostics::edit::LineChange;
use camfort_diagnostics::{Fix, Rule};
use camfort_syntax::Tree;

use super::attributed::{AttributedFinding, CommentEdits};
use super::claim::Claim;
use super::input::CheckInput;
use super::rewrite::{RewrittenGroups, comment_replacement, rewrite_groups, with_current_keywords};
use crate::attach::DeclaredRegion;
use crate::infer::{CommentStyle, InferredComputation, insertion_point, is_included_or_expanded};
use crate::rules;

/// Returns the edits that remove the array of each given claim from the claim's comment.
pub(super) fn removal_edits<'s>(claims: impl IntoIterator<Item = Claim<'s>>) -> CommentEdits {
    let mut edits = CommentEdits::new();
    for claim in claims {
        edits.entry(claim.specification_index).or_default().removed_arrays.insert(claim.variable.offset);
    }
    edits
}

/// Attaches a fix to every finding that can be resolved by editing specification comments.
pub(super) fn attach_fixes(input: CheckInput<'_>, findings: &mut [AttributedFinding]) {
    let full_rewrite = rewrite_groups(input, &merged_edits(findings, |_| true));
    let safe_rewrite = rewrite_groups(input, &merged_edits(findings, |rule| rule.is_fix_safe));
    let attachments = &input.specifications.attached;
    for AttributedFinding { finding, anchor, edits, .. } in findings {
        let mut anchors = anchor.iter().copied().chain(edits.keys().map(|&number| attachments[number].statement));
        // A comment above a macro or an included line describes code that is written elsewhere, so it is not edited.
        if anchors.any(|statement| is_included_or_expanded(input.scopes.tree, statement)) {
            finding.fix = None;
            continue;
        }
        let changes = |groups: &RewrittenGroups| -> Vec<LineChange> {
            let mut changes: BTreeSet<&LineChange> = BTreeSet::new();
            for number in edits.keys() {
                let Some(group) = groups.get(&attachments[*number].statement) else { continue };
                if group.is_joined {
                    changes.extend(group.changes.values());
                } else {
                    changes.extend(group.changes.get(number));
                }
            }
            changes.into_iter().cloned().collect()
        };
        let Some(description) = finding.rule.fix else { continue };
        if edits.values().any(|edit| !edit.is_empty()) {
            let safe_changes = finding.rule.is_fix_safe.then(|| changes(&safe_rewrite));
            let changes = changes(&full_rewrite);
            finding.fix = (!changes.is_empty()).then_some(Fix { description, changes, safe_changes });
        }
    }
}

/// Merges the comment edits of all findings whose rule `is_wanted` accepts, giving one edit per comment.
fn merged_edits(findings: &[AttributedFinding], is_wanted: impl Fn(&Rule) -> bool) -> CommentEdits {
    let mut merged_edits = CommentEdits::new();
    let selected_findings = findings.iter().filter(|entry| is_wanted(entry.finding.rule));
    for (number, edit) in selected_findings.flat_map(|entry| &entry.edits) {
        merged_edits.entry(*number).or_default().merge(edit);
    }
    merged_edits
}

/// Returns a fix that is safe to apply without any other fix.
fn safe_fix(description: &'static str, change: LineChange) -> Fix {
    Fix { description, safe_changes: Some(vec![change.clone()]), changes: vec![change] }
}

/// Returns the fix for an old spelling (S017) in the declaration of a region variable.
pub(super) fn declaration_fix(tree: &Tree, declaration: &DeclaredRegion) -> Option<Fix> {
    let text = with_current_keywords(&declaration.text, declaration.old_spellings.iter(), declaration.text.text.len());
    let change = comment_replacement(tree, &declaration.text, &[text.trim_end().to_owned()])?;
    Some(safe_fix(rules::OLD_SPELLING.fix?, change))
}

/// Returns the S020 fix that inserts the missing specifications directly above the statement. This fix is used when the
/// new specifications cannot be merged into the existing comments.
pub(super) fn insertion_fix(input: CheckInput<'_>, computation: &InferredComputation, texts: &[String]) -> Option<Fix> {
    let tree = input.scopes.tree;
    let point = insertion_point(tree, computation, CommentStyle::new(tree, '=', input.paper));
    let lines = texts.iter().map(|text| [point.prefix.as_slice(), text.as_bytes()].concat()).collect();
    let change = LineChange { first_line: point.line, line_count: 0, lines };
    Some(safe_fix(rules::MISSING_SPECIFICATION.fix?, change))
}
