//! Counts the requirements for the summary line at the end of the output.

use camfort_diagnostics::counts::{Additive, counted};

use crate::backward::Requirement;

/// The numbers of requirements that a run prints and omits.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RequirementCounts {
    pub(super) shown: ExactnessCounts,
    pub(super) omitted: ExactnessCounts,
}

/// The numbers of exact, approximate and undecided requirements.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct ExactnessCounts {
    /// The number of requirements that are violated exactly when the program stops.
    exact: usize,
    /// The number of requirements that contain an unknown value.
    approximate: usize,
    /// The number of failure points whose condition could not be computed.
    pub undecided: usize,
}

impl Additive for RequirementCounts {
    fn add(&mut self, other: &RequirementCounts) {
        self.shown.add(&other.shown);
        self.omitted.add(&other.omitted);
    }
}

impl RequirementCounts {
    /// Returns the counts as text: `9 requirements: 9 exact; 3 left out (1 exact, 2 approximate), which --all shows`.
    pub fn summary(&self) -> String {
        let mut text = counted(self.shown.total(), "requirement");
        if self.shown.total() > 0 {
            text += &format!(": {}", self.shown.describe());
        }
        if self.omitted.total() > 0 {
            text += &format!("; {} left out ({}), which --all shows", self.omitted.total(), self.omitted.describe());
        }
        text
    }
}

impl ExactnessCounts {
    pub(super) fn add_requirement(&mut self, requirement: &Requirement) {
        let count = if requirement.condition.has_unknown() { &mut self.approximate } else { &mut self.exact };
        *count += 1;
    }

    fn add(&mut self, other: &ExactnessCounts) {
        self.exact += other.exact;
        self.approximate += other.approximate;
        self.undecided += other.undecided;
    }

    fn total(&self) -> usize {
        self.exact + self.approximate + self.undecided
    }

    /// Lists the counts that are not zero: `9 exact, 2 approximate`.
    fn describe(&self) -> String {
        let counts = [(self.exact, "exact"), (self.approximate, "approximate"), (self.undecided, "undecided")];
        let phrases = counts.iter().filter(|(count, _)| *count > 0).map(|(count, label)| format!("{count} {label}"));
        phrases.collect::<Vec<_>>().join(", ")
    }
}
