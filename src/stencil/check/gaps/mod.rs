//! Keeps the claims that cannot be judged because the source is incomplete.
//!
//! A *gap* is an include file or a module that is missing, or a statement that does not parse. The analysis reads
//! around a gap as well as it can, so a true claim can fail in any way: an array looks like a function, a constant like
//! a variable, a loop like straight code. These ways are not listed. A claim that does not hold counts as refuted only
//! if a search through the names that it depends on meets no gap. Otherwise it is not checked (S018), and no update
//! deletes it.

mod file;
mod search;

use std::collections::BTreeSet;
use std::fmt;

use camfort_diagnostics::{Finding, Location, paths};
use camfort_source::join_with_and;

pub(super) use search::GapSearch;

use super::attributed::AttributedFinding;
use super::claim::Claim;
use super::conformance::Violation;
use super::verdict::Verdict;
use crate::formula::{Disagreement, UnknownValue};
use crate::rules;

/// A part of the source that could not be read. It is displayed as a clause: `module 'grid' was not found`.
#[derive(Clone, Debug)]
pub(super) enum Gap {
    Include(String),
    /// The missing modules that may declare a name. There is at least one.
    Modules(Vec<String>),
    Statement(Location),
}

impl fmt::Display for Gap {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Gap::Include(name) => write!(formatter, "include file '{name}' is missing"),
            Gap::Modules(names) if let [name] = &names[..] => write!(formatter, "module '{name}' was not found"),
            Gap::Modules(names) => {
                let names = join_with_and(names.iter().map(|name| format!("'{name}'")).collect());
                write!(formatter, "modules {names} were not found")
            }
            Gap::Statement(Location { path, start, .. }) => {
                write!(formatter, "line {} of '{}' could not be parsed", start.line, paths::text(path))
            }
        }
    }
}

/// The code that must be complete for a finding to be certain.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) enum Evidence {
    /// The references to the array, and the subscripts on the left side. No other code could excuse these reads.
    Reads,
    /// Also the code that could add a read.
    AllReads,
    /// Every name in the formula.
    #[default]
    Formula,
    /// Also the definitions of the tables among these values.
    Values(BTreeSet<UnknownValue>),
}

impl Evidence {
    /// Returns the evidence for a violation that has been reported with a verdict.
    pub(super) fn new(claim: &Claim<'_>, violation: &Violation, verdict: Verdict) -> Self {
        match violation {
            Violation::Weights(weights) if verdict == Verdict::NotChecked => Evidence::Values(weights.unknowns.clone()),
            _ if verdict == Verdict::NotChecked => Evidence::Formula,
            Violation::Region { not_allowed: None, .. }
            | Violation::FixedIndex { not_allowed: None, .. }
            | Violation::MissingReadOnce => Evidence::AllReads,
            Violation::Region { .. }
            | Violation::FixedIndex { .. }
            | Violation::Direction { .. }
            | Violation::RepeatedRead => Evidence::Reads,
            Violation::Weights(disagreement) if fails_for_all_factors(claim, disagreement) => Evidence::AllReads,
            Violation::Weights(_)
            | Violation::Kind
            | Violation::Undescribed(..)
            | Violation::Undecided(_)
            | Violation::UnknownWeights(_) => Evidence::Formula,
        }
    }
}

/// Returns whether no values of the factors in the code give the operator. `c*(a(i+1) + a(i))` is never a difference,
/// but `c*(a(i) - a(i+1))` is one if a missing module makes `c` negative.
fn fails_for_all_factors(claim: &Claim<'_>, Disagreement { mismatch, .. }: &Disagreement) -> bool {
    let basis = Vec::from_iter(mismatch.groups.iter().map(|group| &group.weights));
    claim.operator().is_some_and(|sum| sum.terms.len() == mismatch.terms.len())
        && !mismatch.specified.is_combination_of(&basis, 0.0)
}

impl AttributedFinding {
    /// Replaces the finding with one that blames a gap, and that neither a fix nor an update acts on.
    pub(super) fn blame_gap(&mut self, gap: &Gap) {
        let message = format!("The specification is not checked, because {gap}");
        let mut finding = Finding::new(&rules::NOT_CHECKED, self.finding.location.clone(), message);
        finding.cause = Some(gap.to_string());
        finding.marks = std::mem::take(&mut self.finding.marks);
        finding.add_remark(if self.finding.rule == &rules::NOT_CHECKED {
            self.finding.message.clone()
        } else {
            format!("Judged without that source: {}", self.finding.message)
        });
        finding.set_help(match gap {
            Gap::Include(_) => "generate the file, or pass its directory to -I",
            Gap::Modules(_) => "add the source of the module to the project or to the command line",
            Gap::Statement(_) => "correct that statement, or define its macros with -D",
        });
        let kept = AttributedFinding::unattached(finding);
        *self = AttributedFinding { anchor: self.anchor, array: self.array.take(), ..kept };
    }
}
