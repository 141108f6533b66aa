//! Turns a verdict into a finding: the fault, its location, the actual reads and a suggested repair.

use camfort_diagnostics::{DataRecord, Finding, Mark, Note, Rule};
use camfort_math::operator::OperatorSum;
use camfort_math::region::{Component, DecodedIndex, Direction, IntegerSet, UnionNormalForm};
use camfort_source::Span;
use camfort_source::limits::Hint;
use serde::Serialize;

use super::claim::{Claim, DenotedClaim, arrays};
use super::conformance::Violation;
use super::input::CheckInput;
use super::{doubt, limited, notation, sets, weights};
use crate::attach::{AttachedSpecification, finding, name_span, whole_span};
use crate::computations::{ArrayAccess, Axis, Computation, ConstantNames, LeftSide, Offsets, Reason, RelativeRead};
use crate::formula::{Disagreement, LimitedFailure, Obstacle};
use crate::index_record::{IndexRecord, index_records};
use crate::infer::Approximation;
use crate::rules;
use crate::spec::{ComputationKind, SpelledName};

/// The maximum number of references that one finding marks.
const MAX_MARKED_REFERENCES: Hint = 4;

/// An offset in which code and specification differ.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct WitnessRecord {
    /// One component for each dimension, relative to the left side.
    offset: Vec<IndexRecord>,
    /// Whether the code reads it and the specification does not allow it, or the reverse.
    is_read: bool,
    /// The reference in terms of the source.
    reference: String,
}

/// Builds the finding for an array whose reads violate a specification.
pub(super) fn violation_finding(
    input: CheckInput<'_>,
    denoted_claim: &DenotedClaim<'_>,
    violation: &Violation,
    inferred_texts: &[String],
) -> Finding {
    let DenotedClaim { claim, access, .. } = denoted_claim;
    // A violation is not certain if a read has a name of unknown meaning, as `a(i+h)` has if `h` is undeclared.
    if !matches!(violation, Violation::Undecided(_) | Violation::Undescribed(..))
        && let Some(explanation) = doubt::doubt_about_reads(input, claim, access, *violation == Violation::Kind)
    {
        return not_checked_finding(input, claim, &explanation);
    }

    let name = &claim.variable.text;
    let specification = &claim.attached.specification;
    let new_finding = |rule, message| root_finding(input, claim.computation, rule, message);
    let mut finding;
    match violation {
        Violation::Kind => {
            let (actual, explanation) = match access.kind {
                ComputationKind::Stencil => ("a stencil", "The reads are relative to the element on the left side"),
                ComputationKind::Access => ("an access", "No subscript of the left side is an origin of the reads"),
            };
            let label = format!("says {}", specification.kind);
            let message = format!("The computation is {actual}, but the specification of '{name}' {label}");
            finding = new_finding(&rules::KIND_DIFFERS, message);
            mark_specification(input, &mut finding, claim, &label);
            finding.add_remark(explanation);
        }
        Violation::RepeatedRead => {
            let message = format!("The same element of '{name}' is read more than once");
            finding = new_finding(&rules::REPEATED_READ, message);
            mark_specification(input, &mut finding, claim, "says that nothing is read twice");
            mark_repeated(input, &mut finding, access);
        }
        Violation::Region { not_allowed, not_read } => {
            let message = format!("The reads of '{name}' do not match its specification");
            finding = new_finding(&rules::REGION_DIFFERS, message);
            explain_region(input, &mut finding, denoted_claim, not_allowed.as_deref(), not_read.as_deref());
        }
        Violation::Direction { dimension } => {
            let message = format!("'{name}' is read along different loop variables than specified");
            finding = new_finding(&rules::OTHER_LOOP_VARIABLE, message);
            explain_direction(input, &mut finding, denoted_claim, *dimension);
        }
        Violation::FixedIndex { not_allowed, not_read } => {
            let message = format!("'{name}' is read at a different fixed index than specified");
            finding = new_finding(&rules::FIXED_INDEX_DIFFERS, message);
            explain_region(input, &mut finding, denoted_claim, not_allowed.as_deref(), not_read.as_deref());
        }
        Violation::Undescribed(reason, span) => return not_specifiable_finding(input, *claim, *reason, *span),
        Violation::Weights(disagreement) => finding = weights_finding(input, claim, disagreement),
        Violation::Limited(failure) => finding = limited_finding(input, claim, failure),
        Violation::UnknownWeights(obstacle) => {
            finding = not_checked_finding(input, claim, &obstacle.to_string());
            if let Some(span) = obstacle.span() {
                let is_limited = specification.is_limited();
                let label = if is_limited { "the tests end here" } else { "the weights cannot be derived from this" };
                mark(input, &mut finding, span, label, true);
            }
        }
        Violation::Undecided(reason) => {
            let message = format!("The specification of '{name}' could not be decided: {reason}");
            finding = new_finding(&rules::UNDECIDED, message);
            mark_specification(input, &mut finding, claim, "not verified");
        }
        Violation::MissingReadOnce => {
            let message = format!("No read of '{name}' is repeated, but the specification does not say 'readOnce'");
            finding = new_finding(&rules::MISSING_READ_ONCE, message);
            mark_specification(input, &mut finding, claim, "says that some element is read twice");
        }
    }
    finding.notes.extend(inferred_texts.iter().cloned().map(Note::Inferred));
    finding
}

/// Builds the finding for an array whose weights do not agree with its operator.
fn weights_finding(input: CheckInput<'_>, claim: &Claim<'_>, disagreement: &Disagreement) -> Finding {
    if let Some(finding) = weights::unknown_name_finding(input, claim) {
        return finding;
    }

    let mut finding = if disagreement.unknowns.is_empty() {
        wrong_weights_finding(input, claim)
    } else {
        unknown_values_finding(input, claim, disagreement)
    };
    let operator = claim.operator();
    if let (Some(operator), Ok(formula)) = (operator, claim.formula()) {
        let groups = &disagreement.mismatch.groups;
        let has_power = |name: &str, power: i32| groups.iter().any(|group| group.factor.power(name) * power > 0);
        let stated = Vec::from_iter(operator.terms.iter().flat_map(|term| term.names.powers()));
        let statement = input.statement_span(claim.computation.statement);
        for (span, name) in formula.formula.holders_of_similar_names(&stated, &has_power, statement) {
            mark(input, &mut finding, span, &format!("is computed from '{name}'"), true);
        }
    }
    weights::explain(&mut finding, operator, disagreement);
    finding
}

/// Builds the finding for an array whose formula fails a test of its `limited` operator.
fn limited_finding(input: CheckInput<'_>, claim: &Claim<'_>, failure: &LimitedFailure) -> Finding {
    if let Some(finding) = weights::unknown_name_finding(input, claim) {
        return finding;
    }
    let operator = claim.operator().and_then(OperatorSum::limited).expect("only a limited operator has these tests");
    let message = format!("The scheme for '{}' {}", claim.variable.text, limited::headline(failure, operator));
    let mut finding = root_finding(input, claim.computation, &rules::WEIGHTS_DIFFER, message);
    mark_specification(input, &mut finding, claim, "specifies the scheme");
    limited::explain(&mut finding, failure, operator);
    finding
}

fn wrong_weights_finding(input: CheckInput<'_>, claim: &Claim<'_>) -> Finding {
    let message = format!("The weights of '{}' do not match its specification", claim.variable.text);
    let mut finding = root_finding(input, claim.computation, &rules::WEIGHTS_DIFFER, message);
    mark_specification(input, &mut finding, claim, "specifies the weights");
    if let Some(named) = weights::with_constants_named(claim) {
        finding.add_remark(format!(
            "A PARAMETER that is a simple fraction is part of the weights, unless you name it, as in {named}"
        ));
    }
    finding
}

/// Builds the S018 finding for an operator that holds only if some unknown values are the right ones.
fn unknown_values_finding(input: CheckInput<'_>, claim: &Claim<'_>, disagreement: &Disagreement) -> Finding {
    let reason = weights::unknowns_text(&disagreement.unknowns);
    let message =
        format!("The weights of '{}' do not match its specification as written: {reason}", claim.variable.text);
    let mut finding = root_finding(input, claim.computation, &rules::NOT_CHECKED, message);
    mark_specification(input, &mut finding, claim, "specifies the weights");
    for (name, obstacle) in &input.detail.obstacles {
        if disagreement.unknowns.iter().any(|unknown| unknown.mentions(name)) {
            finding.add_remark(format!("The definition of '{name}' could not be substituted: {obstacle}"));
        }
    }
    if claim.operator().is_some_and(|operator| !operator.names().is_empty()) {
        finding.add_remark(
            "If an unknown value includes a factor of the specification, name that value in place of the factor",
        );
    }
    finding
}

/// Returns a finding on the root assignment of a computation.
fn root_finding(input: CheckInput<'_>, computation: &Computation, rule: &'static Rule, message: String) -> Finding {
    finding(input.scopes.tree, rule, input.statement_span(computation.statement), message)
}

fn mark_specification(input: CheckInput<'_>, finding: &mut Finding, claim: &Claim<'_>, label: &str) {
    mark(input, finding, whole_span(&claim.attached.text), label, false);
}

fn mark(input: CheckInput<'_>, finding: &mut Finding, span: Span, label: &str, is_primary: bool) {
    let location = input.location(span);
    let mark = Mark { location, label: label.to_owned(), is_primary };
    if !finding.marks.contains(&mark) {
        finding.marks.push(mark);
    }
}

/// Completes an S010 finding: marks the reads that the specification does not allow, and names an offset that is
/// specified but not read.
fn explain_region(
    input: CheckInput<'_>,
    finding: &mut Finding,
    claim: &DenotedClaim<'_>,
    not_allowed: Option<&[i64]>,
    not_read: Option<&[i64]>,
) {
    let (access, left) = (claim.access, &claim.claim.computation.left);
    let sets = claim.compared_sets();
    let specified_names =
        claim.denotation.names.iter().map(|(&(dimension, code), name)| ((dimension - 1, code), name.as_str().into()));
    let names: ConstantNames = specified_names.chain(access.constant_names.clone()).collect();
    let verb = match claim.approximation() {
        Approximation::AtLeast => "requires",
        // The only fault is a missing read, which "allows" would not explain.
        Approximation::Exact if not_allowed.is_none() => "requires",
        Approximation::Exact | Approximation::AtMost => "allows",
    };

    let offsets = |witness: &[i64]| witness.iter().copied().map(Some).collect::<Offsets>();
    let indices = |witness: &[i64]| index_records(&offsets(witness), &names);
    let reference =
        |witness: &[i64]| notation::reference_text_at(input, left, access, &names, witness).unwrap_or_default();
    if let Some(witness) = not_allowed {
        mark_not_allowed(input, finding, claim);
        let record = WitnessRecord { offset: indices(witness), is_read: true, reference: reference(witness) };
        finding.add_record(DataRecord::WITNESS, &record);
    }

    let noun = format!("offset{}", plural_suffix(&sets.specified));
    let region_phrase = notation::union_phrase(&noun, &sets.specified, &names);
    mark_specification(input, finding, &claim.claim, &format!("{verb} {region_phrase}"));
    if let Some(witness) = not_read {
        let reference = reference(witness);
        let in_source = if reference.is_empty() { String::new() } else { format!(", that is '{reference}'") };
        let unread_text = notation::read_text(&names, &offsets(witness));
        finding.add_remark(format!("Specified but never read: {unread_text}{in_source}"));
        finding.add_record(DataRecord::WITNESS, &WitnessRecord { offset: indices(witness), is_read: false, reference });
    }
}

/// Returns the ending of "offset" or "offsets", whichever word introduces the set `union` in a message.
fn plural_suffix(union: &UnionNormalForm<IntegerSet>) -> &'static str {
    let is_singleton = |component: &Component<IntegerSet>| {
        component.constraint().is_some_and(|set| matches!(set.ranges(), [(first, last)] if first == last))
    };
    let is_single = matches!(union.schemes(), [scheme] if scheme.components.iter().all(is_singleton));
    if is_single { "" } else { "s" }
}

/// Completes an S024 finding: marks the reads whose subscript in one dimension uses a loop variable that the
/// specification does not name. If there is no such read, marks all reads.
fn explain_direction(input: CheckInput<'_>, finding: &mut Finding, claim: &DenotedClaim<'_>, dimension: usize) {
    let sets = claim.compared_sets();
    let specified_directions = sets::directions(&sets.specified, dimension);
    let (access, left) = (claim.access, &claim.claim.computation.left);
    let words_for = |direction: Direction| direction_text(input, left, access, dimension, direction);
    let direction_of = |read: &RelativeRead| DecodedIndex::decode(read.offsets[dimension]?).direction();
    let directed_reads = access.reads.iter().filter_map(|read| Some((read, direction_of(read)?)));
    let mut offending_reads: Vec<_> =
        directed_reads.clone().filter(|(_, direction)| !specified_directions.contains(direction)).collect();
    if offending_reads.is_empty() {
        offending_reads.extend(directed_reads);
    }

    let number = dimension + 1;
    for (read, direction) in offending_reads.iter().take(MAX_MARKED_REFERENCES) {
        let label = format!("dimension {number} runs over {}", words_for(*direction));
        mark(input, finding, subscript_span(access, read, dimension), &label, true);
    }
    let phrases: Vec<String> = specified_directions.into_iter().map(words_for).collect();
    let specification_label = format!("says that dimension {number} runs over {}", phrases.join(" and over "));
    mark_specification(input, finding, &claim.claim, &specification_label);
}

/// Returns the phrase with which a message names the loop variable of a subscript.
fn direction_text(
    input: CheckInput<'_>,
    left: &LeftSide,
    access: &ArrayAccess,
    dimension: usize,
    direction: Direction,
) -> String {
    let left_dimension = match direction {
        Direction::Free => return "a variable that is not on the left side (free)".to_owned(),
        Direction::Along(axis_number) => Some(axis_number),
        Direction::Usual => access.default_dimensions.get(dimension).copied().flatten(),
    };
    let Some(number) = left_dimension else { return "the next variable of the left side in order".to_owned() };
    let origin = notation::origin(left, access, dimension, direction).and_then(|origin| origin.text());
    let variable = match (origin, left.axis(number)) {
        (Some(origin), _) => origin,
        (None, Some(axis @ Axis::Variable(_))) => {
            notation::axis_offset_text(input, axis, left.written.as_ref().map(|target| target.span), 0)
        }
        (None, None) if number > left.subscripts.len() => return format!("a further loop variable (along={number})"),
        (None, Some(Axis::Section(_)) | None) => return format!("the range of dimension {number} of the left side"),
    };
    if number > left.subscripts.len() {
        return format!("'{variable}' (along={number})");
    }
    let owner = if left.has_frame { "the array computed from this scalar" } else { "the left side" };
    format!("'{variable}', as dimension {number} of {owner} does")
}

/// Returns the span of a read's subscript in a dimension, or of the whole reference if the subscript is implicit.
fn subscript_span(access: &ArrayAccess, read: &RelativeRead, dimension: usize) -> Span {
    let source_read = access.classified.iter().find(|candidate| candidate.span == read.span && candidate.is_direct);
    source_read.and_then(|reference| reference.subscripts.get(dimension)).map_or(read.span, |subscript| subscript.span)
}

fn mark_not_allowed(input: CheckInput<'_>, finding: &mut Finding, claim: &DenotedClaim<'_>) {
    let sets = claim.compared_sets();
    let offending_reads: Vec<(&RelativeRead, &Offsets)> =
        sets.reads_outside().into_iter().map(|index| (&claim.access.reads[index], &sets.reads[index])).collect();
    for (read, offsets) in offending_reads.iter().take(MAX_MARKED_REFERENCES) {
        let text = notation::read_text(&claim.access.constant_names, offsets);
        mark(input, finding, read.span, &format!("reads {text}, which the specification does not allow"), true);
    }
    if offending_reads.len() > MAX_MARKED_REFERENCES {
        let count = offending_reads.len() - MAX_MARKED_REFERENCES;
        finding.add_remark(format!("{count} more reads also violate the specification"));
    }

    // A dimension without an induction variable allows every offset, which is more than a constant in it does.
    let constrains = |offsets: &Offsets| {
        claim.denotation.union.schemes().iter().any(|scheme| {
            let mut pairs = scheme.components.iter().zip(offsets);
            pairs.any(|(component, offset)| offset.is_none() && !component.is_unconstrained())
        })
    };
    if offending_reads.iter().any(|(_, offsets)| constrains(offsets)) {
        finding.add_remark("A subscript without a loop variable is treated as if it could have any offset");
    }
}

/// Completes an S012 finding: marks the references that read the same element.
fn mark_repeated(input: CheckInput<'_>, finding: &mut Finding, access: &ArrayAccess) {
    for spans in sets::repeated_references(&access.classified).into_iter().take(MAX_MARKED_REFERENCES) {
        for (number, span) in spans.into_iter().enumerate().take(MAX_MARKED_REFERENCES) {
            let label = if number == 0 { "read here" } else { "and read again here" };
            mark(input, finding, span, label, number > 0);
        }
    }
}

/// Builds the S018 finding for a claim that cannot be checked. `explanation` describes the name of unknown meaning on
/// which the verdict depends.
pub(super) fn not_checked_finding(input: CheckInput<'_>, claim: &Claim<'_>, explanation: &str) -> Finding {
    let message = format!("The specification of '{}' is not checked: {explanation}", claim.variable.text);
    let mut finding = root_finding(input, claim.computation, &rules::NOT_CHECKED, message);
    mark_specification(input, &mut finding, claim, "cannot be verified");
    finding
}

/// Reports an array whose reads no specification can describe (S015), or that cannot be checked (S018).
pub(super) fn not_specifiable_finding(input: CheckInput<'_>, claim: Claim<'_>, reason: Reason, span: Span) -> Finding {
    use Reason::{ConfigurationsDiffer, ForeignClamp, InsideMacro, MissingInclude, SectionLength, UnknownAge};
    // With these reasons the reads are unknown, so the specification may be right.
    let is_unknown = matches!(
        reason,
        UnknownAge | MissingInclude | SectionLength | ConfigurationsDiffer | InsideMacro | ForeignClamp
    );
    let doubt = if is_unknown {
        Some(reason.explanation().to_owned())
    } else {
        doubt::doubt_about_undescribed(input, claim.computation, reason, span)
    };
    if let Some(explanation) = doubt {
        let mut finding = not_checked_finding(input, &claim, &explanation);
        mark(input, &mut finding, span, reason.name(), true);
        return finding;
    }

    let name = &claim.variable.text;
    let explanation = reason.explanation();
    let message = format!("No specification can describe the reads of '{name}': {explanation}");
    let mut finding = root_finding(input, claim.computation, &rules::NOT_SPECIFIABLE, message);
    mark(input, &mut finding, span, reason.name(), true);
    mark_specification(input, &mut finding, &claim, "cannot be verified");
    finding
}

/// Reports a specified array that the computation does not read (S014), or whose specification cannot be checked
/// (S018).
pub(super) fn not_read_finding(
    input: CheckInput<'_>,
    attachment: &AttachedSpecification,
    variable: &SpelledName,
    computation: &Computation,
) -> Finding {
    let tree = input.scopes.tree;
    let has_operator = attachment.specification.operator().is_some();
    // The array may be read in an inner loop that was not unrolled. To report it as unread would then be wrong.
    let inner_read = match &computation.formula {
        Ok(formula) if has_operator => formula.read_in_inner_loop(&variable.key()),
        _ => None,
    };
    let explanation = match inner_read {
        Some(span) => Some(Obstacle::InnerLoop(span).to_string()),
        None => doubt::doubt_about_unread(input, attachment.statement, computation, variable),
    };

    let (rule, message) = match &explanation {
        None => (&rules::ARRAY_NOT_READ, format!("'{}' is not read by this computation", variable.text)),
        Some(explanation) => {
            (&rules::NOT_CHECKED, format!("The specification of '{}' is not checked: {explanation}", variable.text))
        }
    };
    let mut finding = finding(tree, rule, input.statement_span(attachment.statement), message);
    let label = if explanation.is_some() { "cannot be verified" } else { "not read by the next statement" };
    mark(input, &mut finding, name_span(&attachment.text, variable), label, false);
    if let Some(span) = inner_read {
        mark(input, &mut finding, span, "the weights cannot be derived from this", true);
        return finding;
    }

    let read: Vec<String> = arrays(computation).map(|array| format!("'{}'", array.spelling())).collect();
    finding.add_remark(match read.as_slice() {
        [] => "No array is read here".to_owned(),
        _ => format!("Arrays that are read: {}", read.join(", ")),
    });
    finding
}
