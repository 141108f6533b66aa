//! Merges the inference results of all preprocessor configurations of a file. A statement is annotated if the
//! configurations agree on its comments.

use camfort_diagnostics::edit::LineInsertion;
use camfort_project::workspace::FileView;
use camfort_source::Span;
use camfort_syntax::StatementId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{InferOutcome, InferredComputation, Reason};
use crate::computations::ComputationId;

/// Merges the outcomes of the other preprocessor configurations into the outcome of the primary configuration.
///
/// Spans then refer to [`FileView::all_texts`]. The statements of each further configuration are numbered after those
/// of the one before it.
pub(super) fn merge_configurations(
    view: &FileView<'_>,
    mut merged: InferOutcome,
    other_outcomes: Vec<InferOutcome>,
) -> InferOutcome {
    if other_outcomes.is_empty() {
        return merged;
    }
    let views = view.configurations();
    let outcomes: Vec<&InferOutcome> = [&merged].into_iter().chain(&other_outcomes).collect();
    let (insertions, disputed_lines) = agreed_insertions(&views, &outcomes);
    merged.insertions = insertions;
    withdraw_disputed(view, &mut merged.inference.computations, &disputed_lines);
    let translate = view.all_texts().span_converter(view.texts());
    let mut seen_spans: FxHashSet<(Span, bool)> = merged
        .inference
        .computations
        .iter()
        .map(|computation| (translate(computation.span), computation.is_assignment))
        .collect();
    let mut first_id = view.tree().statements.len() as u32;
    for (further_view, mut outcome) in views[1..].iter().zip(other_outcomes) {
        withdraw_disputed(further_view, &mut outcome.inference.computations, &disputed_lines);
        let translate = view.all_texts().span_converter(further_view.texts());
        let renumber = |statement: StatementId| StatementId::from_raw(first_id + statement.raw());
        let new = outcome
            .inference
            .computations
            .into_iter()
            .filter(|computation| seen_spans.insert((translate(computation.span), computation.is_assignment)));
        merged.inference.computations.extend(new.map(|computation| relocated(computation, &translate, &renumber)));
        merged.covered.extend(
            outcome
                .covered
                .into_iter()
                .map(|(id, arrays)| (ComputationId { statement: renumber(id.statement), ..id }, arrays)),
        );
        outcome.included.retain(|new| merged.included.iter().all(|included_file| included_file.path != new.path));
        merged.included.extend(outcome.included);
        let is_reported = |code: &&str| merged.findings.iter().any(|finding| finding.rule.code == *code);
        outcome.blocking_rules.retain(|code| is_reported(code) && !merged.blocking_rules.contains(code));
        merged.blocking_rules.extend(outcome.blocking_rules);
        first_id += further_view.tree().statements.len() as u32;
    }
    if !merged.blocking_rules.is_empty() {
        merged.insertions.clear();
    }
    merged.inference.computations.sort_by_key(|computation| computation.span);
    merged
}

/// Returns the insertions on which the preprocessor configurations agree, and the numbers of the lines on which they
/// disagree. An insertion is agreed if every configuration that compiles its line proposes it.
fn agreed_insertions(views: &[FileView<'_>], outcomes: &[&InferOutcome]) -> (Vec<LineInsertion>, FxHashSet<u32>) {
    fn by_line(outcome: &InferOutcome) -> FxHashMap<u32, &[LineInsertion]> {
        let groups = outcome.insertions.chunk_by(|previous, next| previous.before_line == next.before_line);
        groups.map(|group| (group[0].before_line, group)).collect()
    }
    let proposals: Vec<_> = outcomes.iter().map(|outcome| by_line(outcome)).collect();
    let mut lines: Vec<u32> = proposals.iter().flat_map(FxHashMap::keys).copied().collect();
    lines.sort_unstable();
    lines.dedup();
    let (mut insertions, mut disputed_lines) = (Vec::new(), FxHashSet::default());
    for line in lines {
        let voters = views.iter().zip(&proposals).filter(|(view, _)| view.is_active(view.path(), line));
        let mut votes = voters.map(|(_, proposal)| proposal.get(&line).copied().unwrap_or_default());
        match votes.next() {
            Some(first) if votes.all(|vote| vote == first) => insertions.extend_from_slice(first),
            _ => drop(disputed_lines.insert(line)),
        }
    }
    (insertions, disputed_lines)
}

fn withdraw_disputed(view: &FileView<'_>, computations: &mut [InferredComputation], disputed_lines: &FxHashSet<u32>) {
    for computation in computations {
        let span = view.tree().statements[computation.insertion_statement].span;
        if view.texts().is_in_root(span) && disputed_lines.contains(&view.texts().root().line_at(span.start)) {
            computation.withdraw(Reason::ConfigurationsDiffer);
        }
    }
}

fn relocated(
    mut computation: InferredComputation,
    translate: &dyn Fn(Span) -> Span,
    renumber: &dyn Fn(StatementId) -> StatementId,
) -> InferredComputation {
    let InferredComputation { statement, insertion_statement, span, .. } = &mut computation;
    (*statement, *insertion_statement, *span) =
        (renumber(*statement), renumber(*insertion_statement), translate(*span));
    computation.unspecified.iter_mut().for_each(|array| array.span = translate(array.span));
    computation.boundary_subscripts.iter_mut().for_each(|subscript| subscript.span = translate(subscript.span));
    computation.parts.iter_mut().for_each(|part| *part = translate(*part));
    computation.reads.iter_mut().for_each(|read| read.span = translate(read.span));
    computation
}
