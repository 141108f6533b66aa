//! Counts of obligations, by verdict.

use camfort_diagnostics::counts::Additive;
use serde::{Deserialize, Serialize};

use super::verdict::{CheckedStatement, Verdict};

/// The number of obligations with each verdict.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct VerdictCounts {
    /// The total number of obligations.
    pub obligations: usize,
    /// The number of obligations that hold for all values.
    pub hold: usize,
    /// The number of obligations that fail whenever their statement is reached.
    pub fail: usize,
    /// The number of obligations that hold only if an array has a special shape, such as equal extents or an extent of
    /// 1.
    pub degenerate: usize,
    /// The number of obligations that became preconditions.
    pub assumed: usize,
    /// The number of obligations that could not be decided.
    pub undecided: usize,
}

impl Additive for VerdictCounts {
    fn add(&mut self, other: &VerdictCounts) {
        self.obligations += other.obligations;
        self.hold += other.hold;
        self.fail += other.fail;
        self.degenerate += other.degenerate;
        self.assumed += other.assumed;
        self.undecided += other.undecided;
    }
}

impl VerdictCounts {
    /// Counts the obligations of a statement.
    pub fn add_statement(&mut self, statement: &CheckedStatement) {
        let (total, unproved_count) = (statement.obligations.len(), statement.unproved.len());
        self.obligations += total;
        self.hold += total - unproved_count;
        match statement.verdict {
            Verdict::Holds | Verdict::Unreachable => {}
            Verdict::Fails(..) | Verdict::Contradicts(_) => self.fail += unproved_count,
            Verdict::OnlyIf(_) => self.degenerate += unproved_count,
            Verdict::Assumed if !statement.is_search_inconclusive => self.assumed += unproved_count,
            Verdict::Assumed | Verdict::Undecided(_) => self.undecided += unproved_count,
        }
    }

    /// Formats the counts, as in `12 checks: 9 hold, 1 fails, 2 assumed`.
    pub fn sentence(&self) -> String {
        let labelled_counts = [
            (self.hold, "hold"),
            (self.fail, "fail"),
            (self.degenerate, "only if degenerate"),
            (self.assumed, "assumed"),
            (self.undecided, "undecided"),
        ];
        let non_zero = labelled_counts.iter().filter(|(count, _)| *count > 0);
        let phrases: Vec<String> = non_zero.map(|(count, label)| format!("{count} {label}")).collect();
        let total = camfort_diagnostics::counts::counted(self.obligations, "check");
        if phrases.is_empty() { total } else { format!("{total}: {}", phrases.join(", ")) }
    }
}
