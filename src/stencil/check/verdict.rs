//! The three answers of `check`: a specification holds, fails, or is not checked.

use camfort_diagnostics::{Location, Rule};
use camfort_project::workspace::FileView;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use crate::rules;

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

/// The specifications of a file, and their verdicts.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SpecificationVerdicts {
    /// The number of stencil and access specifications among the comments.
    pub specification_count: usize,
    /// The number of malformed or unattached specifications.
    pub(super) invalid_count: usize,
    /// The location and the verdict of each attached specification.
    pub(super) attached: Vec<(Location, Verdict)>,
}

impl SpecificationVerdicts {
    /// Returns the number of specifications with a verdict. One in a branch that is never compiled is not checked.
    pub fn count(&self, verdict: Verdict) -> usize {
        let unattached_count = match verdict {
            Verdict::Holds => 0,
            Verdict::NotChecked => self.specification_count.saturating_sub(self.attached.len() + self.invalid_count),
            Verdict::Fails => self.invalid_count,
        };
        unattached_count + self.attached.iter().filter(|(_, own)| *own == verdict).count()
    }

    /// Adds the verdicts of another preprocessor configuration. A specification holds if it holds in every
    /// configuration that contains it.
    pub fn add_configuration(&mut self, view: &FileView<'_>, other: SpecificationVerdicts) {
        let mut unmatched_verdicts: FxHashMap<Location, Verdict> = other.attached.iter().cloned().collect();
        for (location, verdict) in &mut self.attached {
            *verdict = unmatched_verdicts.remove(location).unwrap_or(Verdict::Holds).max(*verdict);
        }
        for (location, verdict) in
            other.attached.into_iter().filter(|(location, _)| unmatched_verdicts.contains_key(location))
        {
            // The primary configuration has already counted the specifications in inactive branches of included files.
            self.specification_count += usize::from(view.texts().find_by_path(&location.path).is_none());
            self.attached.push((location, verdict));
        }
        self.specification_count = self.specification_count.max(self.attached.len());
    }
}
