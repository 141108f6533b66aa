//! Findings together with their statement, their array and their proposed comment edits.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use camfort_diagnostics::Finding;
use camfort_syntax::StatementId;

use super::evidence::Evidence;
use super::verdict::StaleClaim;
use crate::spec::Region;

/// The edits to one specification.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct CommentEdit {
    /// The arrays to remove from the comment, identified by the offsets of their names in its text.
    pub removed_arrays: BTreeSet<usize>,
    /// The specifications to add next to the comment.
    pub added_specifications: Vec<String>,
    /// A shorter region expression that replaces the comment's region, for the arrays that remain in the comment.
    pub region: Option<Region>,
    /// The offsets of the obsolete keywords to replace.
    pub obsolete_keywords: BTreeSet<usize>,
}

impl CommentEdit {
    /// Returns whether the edit leaves the comment unchanged.
    pub(super) fn is_empty(&self) -> bool {
        *self == CommentEdit::default()
    }

    /// Adds the edits that another finding proposes for the same comment.
    pub(super) fn merge(&mut self, other: &CommentEdit) {
        self.removed_arrays.extend(&other.removed_arrays);
        // Several findings on one array may add the same specification.
        let mut new = other.added_specifications.clone();
        new.retain(|text| !self.added_specifications.contains(text));
        self.added_specifications.extend(new);
        self.obsolete_keywords.extend(&other.obsolete_keywords);
        if self.region.is_none() {
            self.region.clone_from(&other.region);
        }
    }
}

/// The edit for each specification, keyed by its index among the attached specifications.
pub(super) type CommentEdits = BTreeMap<usize, CommentEdit>;

/// A finding, with the statement and array that it concerns and the comment edits that would fix it.
pub(super) struct AttributedFinding {
    pub finding: Finding,
    /// The statement below the specifications that the finding concerns.
    pub anchor: Option<StatementId>,
    /// The statement of the computation, and the name of the array concerned.
    pub array: Option<(StatementId, String)>,
    /// The proposed edit for each specification concerned.
    pub edits: CommentEdits,
    /// The claims that an update of the comments deletes because of this finding.
    pub stale_claims: Vec<(PathBuf, StaleClaim)>,
    /// Whether `infer` would write a specification in place of these claims.
    pub has_replacement: bool,
    /// The index of a finding that the same edit of the code explains. The findings of one edit all have the same.
    pub cause: Option<usize>,
    pub evidence: Evidence,
    /// Whether the finding only says that an operator is not checked.
    pub is_unchecked_operator: bool,
    /// Whether the finding refutes a claim that an update must neither delete nor weaken.
    pub is_left_to_author: bool,
}

impl AttributedFinding {
    /// Creates a finding that concerns the given comments above the statement `anchor`, and proposes no edits yet.
    pub(super) fn for_statement(finding: Finding, anchor: StatementId, comments: &[usize]) -> Self {
        let edits = comments.iter().map(|&number| (number, CommentEdit::default())).collect();
        AttributedFinding { anchor: Some(anchor), edits, ..AttributedFinding::unattached(finding) }
    }

    /// Returns a finding that belongs to no specification.
    pub(super) fn unattached(finding: Finding) -> Self {
        AttributedFinding {
            finding,
            anchor: None,
            array: None,
            edits: CommentEdits::new(),
            stale_claims: Vec::new(),
            has_replacement: false,
            cause: None,
            evidence: Evidence::default(),
            is_unchecked_operator: false,
            is_left_to_author: false,
        }
    }

    /// Tells how to accept an operator that may be true, unless a change of the code is known to make it so.
    pub(super) fn offer_suppression(&mut self) {
        if self.is_unchecked_operator && !self.has_hint() {
            let code = self.finding.rule.code;
            let advice =
                format!("Check the code first. '! camfort: allow({code})' accepts the operator without verifying it");
            self.finding.add_remark(advice);
        }
    }

    /// Returns whether the finding shows a change of the code that would remove it.
    pub(super) fn has_hint(&self) -> bool {
        !self.finding.suggestions.is_empty() || self.finding.withheld_replacement.is_some()
    }
}
