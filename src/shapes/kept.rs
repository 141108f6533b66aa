//! The cached results of a file: the summaries that other files need, and the findings to report later.

use std::sync::Arc;

use camfort_diagnostics::{Finding, Location, Note, Severity};
use camfort_project::program::calls::PublicProcedures;
use camfort_project::workspace::{FileView, StoredSummary};
use camfort_syntax::StatementId;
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
    /// The findings of each program unit, with a list of the findings among them that concern out-of-bounds subscripts.
    pub findings: Vec<(Vec<Finding>, Vec<OutOfBoundsFinding>)>,
    /// The number of proof obligations with each verdict, such as *holds* or *fails*.
    pub counts: VerdictCounts,
}

/// A finding about an out-of-bounds subscript.
#[derive(Debug, Serialize, Deserialize, Clone)]
pub struct OutOfBoundsFinding {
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
    fn all_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().flat_map(|(findings, _)| findings)
    }

    /// Downgrades each error and warning to a note, unless `general` has a finding on the same statement. `general` is
    /// the result for the same file with fewer known constants.
    pub(super) fn downgrade_unconfirmed(&mut self, general: &FileShapeSummary, reason: &Mitigation) {
        let confirmed_locations: FxHashSet<&Location> =
            general.all_findings().map(|finding| &finding.location).collect();
        for finding in self.findings.iter_mut().flat_map(|(findings, _)| findings) {
            if finding.severity > Severity::Note && !confirmed_locations.contains(&finding.location) {
                finding.lower_severity(reason.clone());
            }
        }
    }

    /// Returns the findings. `describe` supplies a note on the reads of each array that is accessed out of bounds.
    pub fn findings(&self, view: &FileView<'_>, describe: Option<DescribeReads>) -> Vec<Finding> {
        let (mut findings, mut indices, mut reads) = (Vec::new(), Vec::new(), Vec::new());
        for (unit_findings, out_of_bounds) in &self.findings {
            for OutOfBoundsFinding { finding_index, statement, array } in out_of_bounds {
                indices.push(findings.len() + finding_index);
                reads.push((*statement, array.as_str()));
            }
            findings.extend(unit_findings.iter().cloned());
        }
        if let Some(describe) = describe.filter(|_| !reads.is_empty()) {
            for (index, notes) in indices.into_iter().zip(describe(view, &reads)) {
                findings[index].notes.extend(notes);
            }
        }
        findings
    }
}
