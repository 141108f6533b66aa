//! Counts of requirements, by kind.

use super::entry::ProcedureRequirements;
use crate::diagnostics::counts::{Additive, counted};

/// The numbers of requirements, by kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RequirementCounts {
    /// Requirements whose violation is equivalent to the program stopping.
    pub exact: usize,
    /// Requirements that contain an unknown value.
    pub approximate: usize,
    /// Failure points whose condition could not be computed.
    pub undecided: usize,
}

impl Additive for RequirementCounts {
    fn add(&mut self, other: &RequirementCounts) {
        self.exact += other.exact;
        self.approximate += other.approximate;
        self.undecided += other.undecided;
    }
}

impl RequirementCounts {
    /// Counts the requirements of some procedures.
    pub fn from_procedures<'p>(procedures: impl IntoIterator<Item = &'p ProcedureRequirements>) -> Self {
        let mut counts = RequirementCounts::default();
        for procedure in procedures {
            let all = procedure.requirements.len();
            let exact = procedure.requirements.iter().filter(|one| one.condition.unknown().is_none()).count();
            counts.exact += exact;
            counts.approximate += all - exact;
            counts.undecided += procedure.undecided.len();
        }
        counts
    }

    /// `12 requirements: 9 exact, 2 approximate, 1 undecided`.
    pub fn sentence(&self) -> String {
        let named = [(self.exact, "exact"), (self.approximate, "approximate"), (self.undecided, "undecided")];
        let all = counted(named.iter().map(|(count, _)| count).sum(), "requirement");
        let parts: Vec<String> =
            named.iter().filter(|(count, _)| *count > 0).map(|(count, word)| format!("{count} {word}")).collect();
        if parts.is_empty() { all } else { format!("{all}: {}", parts.join(", ")) }
    }
}
