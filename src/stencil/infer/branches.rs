//! Merges the inference results of all preprocessor configurations of a file. An array gets a specification if
//! the configurations that compile its statement agree on it.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::operator::OperatorSum;
use camfort_project::workspace::FileView;
use camfort_source::Span;
use camfort_syntax::StatementId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{InferOutcome, Inference, InferredComputation, Reason};
use crate::builds::Combinations;
use crate::computations::ComputationId;

/// Merges the outcomes of the other preprocessor configurations into the outcome of the primary configuration.
///
/// Spans then refer to [`FileView::all_texts`]. The statements of each further configuration are numbered after those
/// of the one before it.
pub(super) fn merge_configurations(
    view: &FileView<'_>,
    mut merged: InferOutcome,
    mut other_outcomes: Vec<InferOutcome>,
    analyse: &dyn Fn(&FileView<'_>) -> InferOutcome,
) -> InferOutcome {
    if view.tree().source.conditionals.is_empty() {
        return merged;
    }

    let views = view.configurations();
    let mut outcomes: Vec<&mut InferOutcome> = [&mut merged].into_iter().chain(&mut other_outcomes).collect();
    withdraw_disputed(&views, &mut outcomes, analyse);

    // The first configuration that has comments for a line supplies them.
    let mut insertions = BTreeMap::new();
    for (view, outcome) in views.iter().zip(outcomes) {
        let lines = outcome.style.insertions(view.tree(), &outcome.inference.computations, &outcome.covered);
        for group in lines.chunk_by(|previous, next| previous.before_line == next.before_line) {
            insertions.entry(group[0].before_line).or_insert_with(|| group.to_vec());
        }
    }
    merged.insertions = insertions.into_values().flatten().collect();

    let translate = view.all_texts().span_converter(view.texts());
    // A statement outside the conditionals occurs in every configuration, but is listed once. The condition and the
    // assignment of a one-line IF have the same span, so the key distinguishes them.
    let mut seen_spans: FxHashSet<(Span, bool)> = merged
        .inference
        .computations
        .iter()
        .map(|computation| (translate(computation.span), computation.is_assignment))
        .collect();
    let mut first_id = view.tree().statements.len() as u32;
    for (further_view, mut outcome) in views[1..].iter().zip(other_outcomes) {
        let translate = view.all_texts().span_converter(further_view.texts());
        let renumber = |statement: StatementId| StatementId::from_raw(first_id + statement.raw());
        for computation in outcome.inference.computations {
            let is_new = seen_spans.insert((translate(computation.span), computation.is_assignment));
            if is_new {
                merged.inference.computations.push(relocated(computation, &translate, &renumber));
            }
        }
        merged.covered.extend(
            outcome
                .covered
                .into_iter()
                .map(|(id, arrays)| (ComputationId { statement: renumber(id.statement), ..id }, arrays)),
        );

        outcome.included.retain(|new| merged.included.iter().all(|included_file| included_file.path != new.path));
        merged.included.extend(outcome.included);
        // An error of another configuration blocks the insertions only if the user can see its finding.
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

/// Returns the spans of the statements that get a specification in one configuration of `view`. The spans refer to
/// [`FileView::all_texts`].
pub(super) fn annotated_spans(view: &FileView<'_>, configured_view: &FileView<'_>, inference: &Inference) -> Vec<Span> {
    let translate = view.all_texts().span_converter(configured_view.texts());
    let computations = inference.computations.iter().filter(|computation| !computation.specifications.is_empty());
    computations.map(|computation| translate(computation.span)).collect()
}

/// The specifications that one configuration proposes above one line, by lower-case array name.
type Proposal = BTreeMap<String, ArrayProposal>;

#[derive(Default, PartialEq)]
struct ArrayProposal {
    /// The texts of the regions, even if an operator replaces them.
    regions: Vec<String>,
    operators: Vec<OperatorSum>,
    /// The operators without their optional factors.
    plain_operators: Vec<OperatorSum>,
}

/// Returns the proposals of one configuration, by line of the input file.
fn proposals(view: &FileView<'_>, inference: &Inference) -> FxHashMap<u32, Proposal> {
    let mut proposals: FxHashMap<u32, Proposal> = FxHashMap::default();
    for computation in &inference.computations {
        let Some(line) = insertion_line(view, computation) else { continue };
        for specification in &computation.specifications {
            for name in &specification.variables {
                let proposal = proposals.entry(line).or_default().entry(name.to_ascii_lowercase()).or_default();
                let Some(operator) = &specification.operator else {
                    proposal.regions.push(specification.head.clone());
                    continue;
                };
                // The weaker forms are recorded too, because configurations with different operators may agree on
                // these.
                for alternatives in operator.alternatives.iter().filter(|alternatives| alternatives.array() == name) {
                    proposal.regions.push(alternatives.region.head.clone());
                    proposal.operators.push(operator.sum.clone());
                    proposal.plain_operators.push(alternatives.plain.clone());
                }
            }
        }
    }
    proposals
}

/// Returns the line above which a computation's comments go, or `None` if it is in an included file.
fn insertion_line(view: &FileView<'_>, computation: &InferredComputation) -> Option<u32> {
    let span = view.tree().statements[computation.insertion_statement].span;
    view.texts().is_in_root(span).then(|| view.texts().root().line_at(span.start))
}

/// Withdraws each specification unless every configuration that compiles its line proposes it. `outcomes` holds the
/// outcome of each view.
fn withdraw_disputed(
    views: &[FileView<'_>],
    outcomes: &mut [&mut InferOutcome],
    analyse: &dyn Fn(&FileView<'_>) -> InferOutcome,
) {
    let primary = &views[0];
    let paper_mode = outcomes[0].is_paper;
    let mut votes = Vec::new();
    let mut statements = BTreeSet::new();
    for (view, outcome) in views.iter().zip(&*outcomes) {
        votes.push((view, proposals(view, &outcome.inference)));
        statements.extend(annotated_spans(primary, view, &outcome.inference));
    }

    statements.retain(|&span| !paper_mode && primary.texts().is_in_root(span));
    // Two `#if` branches may change the reads only together, so their combinations vote too.
    let Combinations { views: combinations, untested } = Combinations::new(primary, &statements);
    votes.extend(combinations.iter().map(|view| (view, proposals(view, &analyse(view).inference))));

    for (view, outcome) in views.iter().zip(outcomes) {
        for computation in outcome.inference.computations.iter_mut().filter(|found| !found.specifications.is_empty()) {
            let Some(line) = insertion_line(view, computation) else { continue };
            let voters = votes.iter().filter(|(view, _)| view.is_active(view.path(), line));
            let proposals: Vec<Option<&Proposal>> = voters.map(|(_, proposals)| proposals.get(&line)).collect();
            // A combination of branches that was not analysed may disagree on any array.
            let is_all_disputed = untested.contains(&computation.span)
                || paper_mode && proposals.windows(2).any(|pair| pair[0] != pair[1]);

            // An array keeps the strongest form on which all agree: its operator, that without factors, or its region.
            computation.use_regions(|name| differ_in(&proposals, name, |array| &array.plain_operators));
            computation.omit_factors(|name| differ_in(&proposals, name, |array| &array.operators));
            let is_disputed = |name: &str| is_all_disputed || differ_in(&proposals, name, |array| &array.regions);
            computation.withdraw(Reason::ConfigurationsDiffer, is_disputed);
        }
    }
}

/// Returns whether the proposals for an array differ in one part, or only some configurations have a proposal.
fn differ_in<T: PartialEq>(proposals: &[Option<&Proposal>], array: &str, part: fn(&ArrayProposal) -> &T) -> bool {
    let name = array.to_ascii_lowercase();
    let parts = Vec::from_iter(proposals.iter().map(|proposal| (*proposal)?.get(&name).map(part)));
    parts.windows(2).any(|pair| pair[0] != pair[1])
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
    computation.part_spans.iter_mut().for_each(|part| *part = translate(*part));
    computation.reads.iter_mut().for_each(|read| read.span = translate(read.span));
    computation
}
