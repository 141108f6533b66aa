//! The cached results of a file: the summaries that other files need, and the findings to report later.

use std::cell::LazyCell;
use std::sync::Arc;

use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};

use crate::analysis::AnalysisState;
use crate::analysis::stencil::infer::Inference;
use crate::analysis::stencil::{Infer, InferOptions};
use crate::diagnostics::{Finding, Location, Note, Severity};
use crate::engines::forward::{ProcedureSummary, VerdictCounts};
use crate::program::calls::PublicProcedures;
use crate::syntax::StatementId;
use crate::workspace::{FileView, StoredSummary};

use super::listed::ListedProcedure;
use super::mitigation::Mitigation;

/// The cached results for a file.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct ShapesOfFile {
    /// The summaries of the file's public procedures.
    pub procedures: PublicProcedures<Arc<ProcedureSummary>>,
    /// The findings of each program unit, with a list of the findings among them that concern out-of-bounds subscripts.
    pub findings: Vec<(Vec<Finding>, Vec<OutOfBoundsFinding>)>,
    /// The number of proof obligations with each verdict, such as *holds* or *fails*.
    pub counts: VerdictCounts,
    /// The procedures that have preconditions or undecided checks, in source order.
    pub listed: Vec<ListedProcedure>,
}

/// A finding about an out-of-bounds subscript.
#[derive(Debug, Serialize, Deserialize)]
pub struct OutOfBoundsFinding {
    /// The index of the finding among the findings of its program unit.
    pub finding: usize,
    pub statement: StatementId,
    pub array: String,
}

impl StoredSummary for ShapesOfFile {
    fn exported_digest(&self) -> Option<u128> {
        self.procedures.digest()
    }
}

impl ShapesOfFile {
    fn all_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().flat_map(|(findings, _)| findings)
    }

    /// Returns whether the file has an error or a warning.
    pub(super) fn has_certain_findings(&self) -> bool {
        self.all_findings().any(|finding| finding.severity > Severity::Note)
    }

    /// Downgrades each error and warning to a note, unless `general` has a finding on the same statement. `general` is
    /// the result for the same file with fewer known constants.
    pub(super) fn downgrade_unconfirmed(&mut self, general: &ShapesOfFile) {
        let confirmed: FxHashSet<&Location> = general.all_findings().map(|finding| &finding.location).collect();
        for finding in self.findings.iter_mut().flat_map(|(findings, _)| findings) {
            if finding.severity > Severity::Note && !confirmed.contains(&finding.location) {
                Mitigation::DegenerateConstant.apply(finding);
            }
        }
    }

    /// Returns the findings. An out-of-bounds access gets a note with the inferred stencil of its array.
    pub fn findings(&self, view: &FileView<'_>) -> Vec<Finding> {
        let mut findings = Vec::new();
        let inferred = LazyCell::new(|| AnalysisState::<Infer>::new(InferOptions::default()).analyse(view).inference);
        for (of_unit, leaving) in &self.findings {
            let first = findings.len();
            findings.extend(of_unit.iter().cloned());
            for OutOfBoundsFinding { finding, statement, array } in leaving {
                findings[first + finding].notes.extend(region_of(&inferred, *statement, array));
            }
        }
        findings
    }
}

/// Returns one note for each inferred stencil specification of `array` at a statement.
fn region_of(inferred: &Inference, statement: StatementId, array: &str) -> Vec<Note> {
    let own = inferred.computations.iter().filter(|computation| computation.statement == statement);
    let of_array = own
        .flat_map(|computation| &computation.specifications)
        .filter(|specification| specification.variables.iter().any(|variable| variable.eq_ignore_ascii_case(array)));
    of_array.map(|specification| Note::Inferred(specification.text.clone())).collect()
}
