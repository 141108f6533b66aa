//! Inferred specifications as notes for the findings of other analyses.

use camfort_diagnostics::Note;
use camfort_project::analysis::AnalysisState;
use camfort_project::workspace::FileView;
use camfort_syntax::StatementId;

use super::{Infer, InferOptions};

/// Returns, for each statement and array name, one note for each inferred specification of the array at the statement.
pub fn describe_reads(view: &FileView<'_>, reads: &[(StatementId, &str)]) -> Vec<Vec<Note>> {
    let state = AnalysisState::<Infer>::new(InferOptions::default());
    // Nothing is inserted, so the other includers of a statement need not agree.
    let inference = state.query_file(view, |infer, context| infer.infer_roots(view, context));
    let notes = |&(statement, array): &(StatementId, &str)| {
        let computations = inference.computations.iter().filter(|computation| computation.statement == statement);
        computations
            .flat_map(|computation| &computation.specifications)
            .filter(|specification| specification.has_array(array))
            .map(|specification| Note::Inferred(specification.text()))
            .collect()
    };
    reads.iter().map(notes).collect()
}
