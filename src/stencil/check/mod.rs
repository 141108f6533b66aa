//! Checks every specification of a file against the code below it (docs/reference/semantics.md, section 3).
//!
//! - A *claim* is the part of a specification that describes one array. All claims of a group on one array are checked
//!   together.
//! - The code and the claim are both unions of index schemes. The solver decides whether they are equal, or are
//!   included in each other as the claim requires. If not, it returns a *witness*.
//! - A *repair* is a change of one reference that makes the code conform.
//!
//! Entry point: [`check`]; result: [`CheckedFile`]. A specification that cannot be verified always produces a finding.

mod analysis;
mod attributed;
mod causes;
mod checked_claim;
mod checker;
mod claim;
mod clash;
mod comments;
mod conformance;
mod doubt;
mod evidence;
mod finding;
mod fix;
mod gaps;
mod input;
mod interpret;
mod limited;
mod locate;
mod missing;
mod notation;
mod proposed;
mod repair;
mod results;
mod sets;
#[cfg(test)]
mod tests;
mod verdict;
mod weights;

use std::cell::LazyCell;
use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Level, Rule, Suppressions, sort_findings};
use camfort_solve::Solver;
use camfort_source::limits;
use camfort_syntax::StatementId;

use super::attach::{AttachedSpecification, RegionScopes, stranded_message, whole_span};
use super::computations::ComputationId;
use super::rules;

pub use analysis::{Check, CheckOptions, CheckOutcome};
pub use checked_claim::{CheckedClaim, check_specification_claims};
pub(crate) use checked_claim::{OperatorClaims, check_operator_claims};
pub use finding::WitnessRecord;
pub use input::{CheckInput, CheckRequest, CheckedFile, ClaimFilter, DetailedClaims};
pub(crate) use interpret::{
    Descriptions, better_computations, describe_as_specified, disputed_indices, specified_totals,
};
pub(crate) use locate::covered_arrays;
pub use notation::offsets_text;
pub(crate) use notation::union_phrase;
pub use proposed::would_hold;
pub use verdict::{SpecificationVerdicts, StaleClaim, Verdict};

use attributed::AttributedFinding;
use gaps::GapSearch;
use repair::{CheckedStatement, ConfirmedReads, Conventions, Repairs};
use results::ClaimResults;

/// Checks the specifications of a file. The findings of the front end are included, so that `allow` comments apply to
/// them.
pub fn check(
    input: CheckInput<'_>,
    solver: &mut dyn Solver,
    request: CheckRequest<'_>,
    front_end: Vec<Finding>,
) -> CheckedFile {
    let gaps = GapSearch::new(request.view, request.cutoffs);
    let ClaimResults { checker, verdicts, covered_arrays } = ClaimResults::new(input, solver, request, &gaps);
    let mut findings = checker.findings;
    findings.extend(comments::missing_specification_findings(input, &covered_arrays, request));
    // The checked statements refer to their findings by index, so hints are added before any finding is removed.
    if request.wants_hints {
        let repairable = limits::ignore(|| add_hints(input, checker.checked_statements.values(), &mut findings));
        // `guard` reports each selected claim by itself.
        if request.filter.is_none() {
            causes::find_causes(input, checker.checked_statements.values(), &repairable, &mut findings);
        }
    }
    for finding in &mut findings {
        finding.offer_suppression();
        explain_stranded(input, finding);
    }
    // A `limited` comment on such a scheme has an error that says the same.
    let limited_comments = input.specifications.attached.iter().filter(|comment| comment.specification.is_limited());
    let is_stated = |statement| limited_comments.clone().any(|comment| comment.statement == statement);
    let faults = input.inference.faults.iter().filter(|fault| !is_stated(fault.statement));
    findings.extend(faults.map(|fault| limited::fault_finding(input, fault)));
    findings.extend(front_end.into_iter().map(AttributedFinding::unattached));
    let comment_findings = comments::comment_findings(input, &gaps);
    let kept_count = comment_findings.iter().filter(|entry| entry.finding.rule == &rules::NOT_CHECKED).count();
    findings.extend(comment_findings);
    let (inactive_findings, inactive_lines) = comments::inactive_branch_findings(input.scopes.tree, request);
    findings.extend(inactive_findings);
    let findings = apply_suppressions(input, findings, request);

    let is_error = |entry: &&AttributedFinding| entry.finding.rule.level == Level::Error && is_enabled(entry, request);
    let location = |attachment: &AttachedSpecification| input.location(whole_span(&attachment.text));
    let verdicts = verdicts.into_iter().map(|verdict| verdict.unwrap_or(Verdict::NotChecked));
    let verdicts = SpecificationVerdicts {
        specification_count: verdicts.len() + input.specifications.invalid_count + inactive_lines.len(),
        invalid_count: input.specifications.invalid_count - kept_count,
        attached: input.specifications.attached.iter().map(location).zip(verdicts).collect(),
        inactive_lines,
        stale_claims: findings.iter().filter(is_error).flat_map(|entry| entry.stale_claims.clone()).collect(),
        needs_author: findings.iter().filter(is_error).any(needs_author),
        has_short_forms: input
            .specifications
            .attached
            .iter()
            .any(|comment| comment.specification.region.has_short_form()),
    };
    CheckedFile {
        violated_rules: violated_rules(input, &findings),
        findings: findings_to_report(input, findings, request),
        covered: covered_arrays,
        verdicts,
    }
}

/// Replaces the message of a finding if an edit has separated its specification from the statement that it describes.
fn explain_stranded(input: CheckInput<'_>, entry: &mut AttributedFinding) {
    let rules = [&rules::UNATTACHED_SPECIFICATION, &rules::KIND_DIFFERS, &rules::ARRAY_NOT_READ];
    // If a change of the statement would satisfy the specification, that is the likelier explanation.
    if !rules.contains(&entry.finding.rule) || entry.has_hint() {
        return;
    }
    let Some(&number) = entry.edits.keys().next() else { return };

    let attachment = &input.specifications.attached[number];
    let RegionScopes { tree, resolved, .. } = *input.scopes;
    if let Some(message) = stranded_message(tree, resolved, attachment.statement, &attachment.specification) {
        let cause = std::mem::replace(&mut entry.finding.message, message);
        entry.finding.notes.clear();
        entry.finding.add_remark(cause);
        entry.edits.clear();
    }
}

/// Returns whether a finding is about a malformed or `limited` comment that an update does not delete.
fn needs_author(entry: &AttributedFinding) -> bool {
    let is_malformed = [&rules::MALFORMED_SPECIFICATION, &rules::UNKNOWN_REGION_VARIABLE].contains(&entry.finding.rule);
    entry.is_left_to_author || is_malformed && entry.stale_claims.is_empty()
}

fn is_enabled(entry: &AttributedFinding, request: CheckRequest<'_>) -> bool {
    request.options.levels.level(entry.finding.rule, &entry.finding.location.path) != Level::Off
}

/// Adds repair hints to the findings of each statement. A hint is a code change that would remove all findings of that
/// statement. Returns the computations for which there is such a change, even if it is not shown.
fn add_hints<'s, 'j>(
    input: CheckInput<'_>,
    statements: impl Iterator<Item = &'j CheckedStatement<'s>> + Clone,
    findings: &mut [AttributedFinding],
) -> BTreeSet<ComputationId>
where
    's: 'j,
{
    let has_findings = |statement: &&CheckedStatement<'_>| statement.groups.iter().any(|group| group.finding.is_some());
    let conventions = LazyCell::new(|| Conventions::new(input));
    // A read may flow through a scalar to several statements. If one of them conforms, that read is probably right.
    let confirmed_reads =
        LazyCell::new(|| ConfirmedReads::new(input, statements.clone().filter(|statement| !has_findings(statement))));
    let repairs = |statement| Repairs::new(input, statement, &conventions, &confirmed_reads);
    let statement_repairs: Vec<Repairs<'_, '_>> = statements.clone().filter(has_findings).map(repairs).collect();
    let repair_counts = repair::repair_counts(&statement_repairs);

    let mut repairable = BTreeSet::new();
    for repairs in &statement_repairs {
        if repairs.add_hints(input, &repair_counts, findings) {
            repairable.insert(repairs.checked.computation.id());
        }
    }
    repairable
}

/// Removes the suppressed findings, and reports the unused `allow` comments.
fn apply_suppressions(
    input: CheckInput<'_>,
    mut findings: Vec<AttributedFinding>,
    request: CheckRequest<'_>,
) -> Vec<AttributedFinding> {
    let mut suppressions = Suppressions::read(&input.scopes.tree.source, request.options.rules);
    findings.retain(|entry| {
        let anchor = entry.anchor.map(|statement| input.statement_location(statement));
        !suppressions.suppress(&entry.finding, anchor.as_ref())
    });
    // Another run may require the missing specification.
    let is_enabled = |rule: &Rule| rule.options.is_empty() || request.require && request.options.annotates_all;
    let unused_findings = suppressions.unused_findings(|rule| rule.is_reported_by("check") && is_enabled(rule));
    findings.extend(unused_findings.map(AttributedFinding::unattached));
    findings.extend(suppressions.malformed_comments.into_iter().map(AttributedFinding::unattached));
    findings
}

/// Returns the rules for which an error was found in the input file.
fn violated_rules(input: CheckInput<'_>, findings: &[AttributedFinding]) -> BTreeSet<&'static Rule> {
    let input_path = &input.scopes.tree.source.texts.root().path;
    // An operator that is only not checked stays as it is, so it need not keep `infer` from the rest of the file.
    let findings = findings.iter().filter(|entry| !entry.is_unchecked_operator).map(|entry| &entry.finding);
    let errors = findings.filter(|finding| finding.rule.level == Level::Error && finding.location.path == *input_path);
    errors.map(|finding| finding.rule).collect()
}

/// Returns the findings to report, sorted by location. Fixes are attached last, so that they cover only reported
/// findings.
fn findings_to_report(
    input: CheckInput<'_>,
    mut findings: Vec<AttributedFinding>,
    request: CheckRequest<'_>,
) -> Vec<Finding> {
    findings.retain(|entry| is_enabled(entry, request));
    if let Some(filter) = request.filter {
        let is_wanted = |(statement, name): &(StatementId, String)| filter(&input.statement_location(*statement), name);
        findings.retain(|entry| entry.array.as_ref().and_then(is_wanted).is_some());
    }
    fix::attach_fixes(input, request, &mut findings);
    let findings = causes::one_for_each_cause(findings);
    let with_subject = |AttributedFinding { mut finding, array, .. }| {
        if let Some((_, name)) = &array {
            finding.add_subject(name);
        }
        finding
    };
    let mut findings: Vec<Finding> = findings.into_iter().map(with_subject).collect();
    sort_findings(&mut findings);
    findings
}
