//! The three answers of `check`: a specification holds, fails, or is not checked.

use std::collections::BTreeSet;
use std::path::PathBuf;

use camfort_diagnostics::{Location, Rule};
use camfort_project::workspace::FileView;
use camfort_source::Span;
use camfort_syntax::Tree;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use crate::rules;
use crate::spec::{SpecificationText, SpelledName};

/// The verdict on a specification. Of several verdicts on its arrays or configurations, the greatest counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Verdict {
    Holds,
    NotChecked,
    Fails,
}

impl Verdict {
    /// Returns the verdict on a specification that has a finding of this rule.
    pub(super) fn from_rule(rule: &Rule) -> Self {
        let is_unknown = [&rules::NOT_SPECIFIABLE, &rules::UNDECIDED, &rules::NOT_CHECKED].contains(&rule);
        if is_unknown { Verdict::NotChecked } else { Verdict::Fails }
    }
}

/// A claim, or a whole comment, that `check` does not verify.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct StaleClaim {
    /// The first line of the comment, from 1.
    pub line: u32,
    /// The index of the specification in the comment and the lower-case name of the array, or `None` for the whole
    /// comment.
    pub array: Option<(usize, String)>,
}

impl StaleClaim {
    /// Returns the claim of a specification about one array, or else its whole comment, with the path of its file.
    pub(super) fn new(tree: &Tree, text: &SpecificationText, array: Option<&SpelledName>) -> (PathBuf, Self) {
        let start = text.comment_range().start;
        let (path, position, _) = tree.source.texts.locate(Span::new(start, start));
        (path.to_path_buf(), StaleClaim { line: position.line, array: array.map(|name| (text.position, name.key())) })
    }
}

/// Lines of comments, each as the path of its file and its number from 1.
pub(super) type CommentLines = BTreeSet<(PathBuf, u32)>;

/// The specifications of a file, and their verdicts.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SpecificationVerdicts {
    /// The number of stencil and access specifications among the comments.
    pub specification_count: usize,
    /// The number of malformed or unattached specifications.
    pub(super) invalid_count: usize,
    /// The location and the verdict of each attached specification.
    pub(super) attached: Vec<(Location, Verdict)>,
    /// The comments that no configuration so far compiles. Each counts as one specification.
    pub(super) inactive_lines: CommentLines,
    /// The claims that cause an error and that `infer --update` replaces or deletes, each with the path of its file.
    pub stale_claims: BTreeSet<(PathBuf, StaleClaim)>,
    /// Whether an update cannot correct some comment, because that is a declaration, may be prose, or is `limited`.
    pub needs_author: bool,
    /// Whether some specification has a [short form](crate::spec::Region::has_short_form).
    pub has_short_forms: bool,
}

impl SpecificationVerdicts {
    /// Returns the number of specifications with a verdict. One in a branch that is never compiled is not checked.
    pub fn count(&self, verdict: Verdict) -> usize {
        let unattached_count = match verdict {
            Verdict::Holds => 0,
            Verdict::NotChecked => self.specification_count.saturating_sub(self.attached.len() + self.invalid_count),
            Verdict::Fails => self.invalid_count,
        };
        unattached_count + self.attached.iter().filter(|(_, found)| *found == verdict).count()
    }

    /// Adds the verdicts of another preprocessor configuration. A specification holds if it holds in every
    /// configuration that contains it.
    pub fn add_configuration(&mut self, view: &FileView<'_>, other: SpecificationVerdicts) {
        self.stale_claims.extend(other.stale_claims);
        self.needs_author |= other.needs_author;
        self.has_short_forms |= other.has_short_forms;
        let mut unmatched_verdicts: FxHashMap<Location, Verdict> = other.attached.iter().cloned().collect();
        for (location, verdict) in &mut self.attached {
            *verdict = unmatched_verdicts.remove(location).unwrap_or(Verdict::Holds).max(*verdict);
        }
        for (location, verdict) in
            other.attached.into_iter().filter(|(location, _)| unmatched_verdicts.contains_key(location))
        {
            let was_inactive = self.inactive_lines.remove(&(location.path.clone(), location.start.line));
            // A comment that the primary configuration compiles, but cannot attach, has been counted as invalid.
            let is_counted = was_inactive || view.is_active(&location.path, location.start.line);
            self.specification_count += usize::from(!is_counted);
            self.attached.push((location, verdict));
        }

        // A header that the primary configuration does not include may have inactive branches too.
        for (path, line) in other.inactive_lines {
            let is_in_line = |(location, _): &(Location, Verdict)| location.start.line == line && location.path == path;
            if view.texts().find_by_path(&path).is_none() && !self.attached.iter().any(is_in_line) {
                let is_new = self.inactive_lines.insert((path, line));
                self.specification_count += usize::from(is_new);
            }
        }
        self.specification_count = self.specification_count.max(self.attached.len());
    }
}
