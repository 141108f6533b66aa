//! The cached results of a file: the summaries that other files need, and the findings to report later.

use std::collections::BTreeMap;
use std::sync::Arc;

use camfort_diagnostics::{Finding, Location, Note, Severity};
use camfort_project::program::calls::PublicProcedures;
use camfort_project::workspace::{FileView, StoredSummary};
use camfort_syntax::{StatementId, UnitId};
use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};

use super::reasons::Mitigation;
use crate::forward::{ProcedureSummary, VerdictCounts};

/// A function that returns, for each statement and array name, the notes that describe the statement's reads of the
/// array.
pub type DescribeReads = fn(&FileView<'_>, &[(StatementId, &str)]) -> Vec<Vec<Note>>;

/// The cached results for a file.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct FileShapeSummary {
    pub procedures: PublicProcedures<Arc<ProcedureSummary>>,
    pub(super) outcomes: BTreeMap<UnitId, UnitShapes>,
}

/// The result of the `shapes` analysis for one program unit.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct UnitShapes {
    pub findings: Vec<Finding>,
    /// The findings that are dropped or downgraded if a condition holds at every call, in the order of the statements.
    pub provisional: Vec<ProvisionalFinding>,
    pub counts: VerdictCounts,
    pub out_of_bounds: Vec<OutOfBoundsFinding>,
    pub dump: String,
}

impl UnitShapes {
    /// Reports, drops or downgrades each finding that depends on the procedure's calls. For each such finding,
    /// `proviso_results` is whether its condition holds at every call. The list is empty if there are no calls.
    pub(super) fn resolve_provisional(&mut self, proviso_results: &[bool]) {
        for (number, finding) in std::mem::take(&mut self.provisional).into_iter().enumerate() {
            match (finding, proviso_results.get(number) == Some(&true)) {
                (ProvisionalFinding::Equality(finding), false) => self.findings.push(*finding),
                (ProvisionalFinding::Overrun(index), true) => {
                    self.findings[index].lower_severity(Mitigation::LargerActual)
                }
                (ProvisionalFinding::Equality(_), true) | (ProvisionalFinding::Overrun(_), false) => {}
            }
        }
    }
}

/// A finding that depends on a *proviso*: a condition that drops or downgrades the finding if every call of the
/// procedure in this file satisfies it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum ProvisionalFinding {
    /// A finding that the code requires two extents to be equal. It is dropped if they are equal at every call.
    Equality(Box<Finding>),
    /// A finding about an access beyond the end of a dummy array, by its index among the unit's findings. The finding
    /// becomes a note if every call passes enough elements.
    Overrun(usize),
}

/// A finding about an out-of-bounds subscript.
#[derive(Debug, Serialize, Deserialize, Clone)]
pub(super) struct OutOfBoundsFinding {
    /// The index of the finding among the findings of its program unit.
    pub finding_index: usize,
    pub statement: StatementId,
    pub array: String,
}

impl StoredSummary for FileShapeSummary {
    type Procedure = Arc<ProcedureSummary>;

    fn procedures(&self) -> &PublicProcedures<Self::Procedure> {
        &self.procedures
    }
}

impl FileShapeSummary {
    /// Downgrades each error and warning to a note, unless `general` has a finding on the same statement. `general` is
    /// the result for the same file with fewer known constants.
    pub(super) fn downgrade_unconfirmed(&mut self, general: &FileShapeSummary, reason: &Mitigation) {
        let confirmed_locations: FxHashSet<&Location> =
            general.outcomes.values().flat_map(|outcome| &outcome.findings).map(|finding| &finding.location).collect();
        for finding in self.outcomes.values_mut().flat_map(|outcome| &mut outcome.findings) {
            if finding.severity > Severity::Note && !confirmed_locations.contains(&finding.location) {
                finding.lower_severity(reason.clone());
            }
        }
    }

    /// Returns the findings. `describe` supplies a note on the reads of each array that is accessed out of bounds.
    pub fn findings(&self, view: &FileView<'_>, describe: Option<DescribeReads>) -> Vec<Finding> {
        let (mut findings, mut indices, mut reads) = (Vec::new(), Vec::new(), Vec::new());
        for outcome in self.outcomes.values() {
            for access in &outcome.out_of_bounds {
                indices.push(findings.len() + access.finding_index);
                reads.push((access.statement, access.array.as_str()));
            }
            findings.extend_from_slice(&outcome.findings);
        }
        if let Some(describe) = describe
            && !reads.is_empty()
        {
            for (index, notes) in indices.into_iter().zip(describe(view, &reads)) {
                findings[index].notes.extend(notes);
            }
        }
        findings
    }
}
