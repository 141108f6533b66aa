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
    /// The findings, in the order of the program units.
    pub findings: Vec<Finding>,
    /// The findings that concern out-of-bounds subscripts.
    pub out_of_bounds: Vec<OutOfBoundsFinding>,
    /// The number of proof obligations with each verdict, such as *holds* or *fails*.
    pub counts: VerdictCounts,
}

/// A finding about an out-of-bounds subscript.
#[derive(Debug, Serialize, Deserialize, Clone)]
pub struct OutOfBoundsFinding {
    /// The index of the finding among the findings of its program unit or file.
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
            general.findings.iter().map(|finding| &finding.location).collect();
        for finding in &mut self.findings {
            if finding.severity > Severity::Note && !confirmed_locations.contains(&finding.location) {
                finding.lower_severity(reason.clone());
            }
        }
    }

    /// Returns the findings. `describe` supplies a note on the reads of each array that is accessed out of bounds.
    pub fn findings(&self, view: &FileView<'_>, describe: Option<DescribeReads>) -> Vec<Finding> {
        let mut findings = self.findings.clone();
        let reads = Vec::from_iter(self.out_of_bounds.iter().map(|access| (access.statement, access.array.as_str())));
        if let Some(describe) = describe
            && !reads.is_empty()
        {
            for (access, notes) in self.out_of_bounds.iter().zip(describe(view, &reads)) {
                findings[access.finding_index].notes.extend(notes);
            }
        }
        findings
    }
}
