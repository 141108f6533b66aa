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
mod finding;
mod fix;
mod input;
mod interpret;
mod locate;
mod missing;
mod notation;
mod repair;
mod sets;
#[cfg(test)]
mod tests;
mod verdict;
mod weights;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::{Finding, Level, Location, Rule, Suppressions, sort_findings};
use camfort_semantics::values::ArrayKey;
use camfort_solve::Solver;
use camfort_syntax::StatementId;

use super::attach::{AttachedSpecification, RegionScopes, stranded_message, whole_span};
use super::computations::ComputationId;
use super::rules;

pub use analysis::{Check, CheckOptions, CheckOutcome};
pub use checked_claim::{CheckedClaim, check_specification_claims};
pub(crate) use checked_claim::{OperatorClaims, check_operator_claims};
pub use finding::WitnessRecord;
pub use input::{CheckInput, CheckRequest, CheckedFile, ClaimFilter, DetailedClaims};
pub(crate) use interpret::{Descriptions, describe_as_specified, specified_totals};
pub(crate) use locate::covered_arrays;
pub use notation::offsets_text;
pub(crate) use notation::union_phrase;
pub use verdict::{SpecificationVerdicts, StaleClaim, Verdict};

use attributed::AttributedFinding;
use checker::Checker;
use claim::Claim;
use repair::{CheckedStatement, ConfirmedReads, Conventions, Repairs};

/// Checks the specifications of a file. The findings of the front end are included, so that `allow` comments apply to
/// them.
pub fn check(
    input: CheckInput<'_>,
    solver: &mut dyn Solver,
    request: CheckRequest<'_>,
    front_end: Vec<Finding>,
) -> CheckedFile {
    let mut checker = Checker::new(input, solver, request);
    // The verdict on each specification so far. It holds only if some of its claims were checked, and they all hold.
    let mut verdicts: Vec<Option<Verdict>> = vec![None; input.specifications.attached.len()];
    // The claims on one array are checked together, because they may repeat or contradict each other.
    let mut groups: BTreeMap<(ComputationId, ArrayKey, bool), Vec<Claim<'_>>> = BTreeMap::new();
    for (number, attachment) in input.specifications.attached.iter().enumerate() {
        for variable in &attachment.specification.variables {
            match locate::locate_claim(input, number, attachment, variable) {
                Ok(claim) => {
                    let key = (claim.computation.id(), claim.array.key().clone(), claim.computation.is_detailed);
                    groups.entry(key).or_default().push(claim);
                }
                Err(finding) => {
                    verdicts[number] = verdicts[number].max(Some(Verdict::from_rule(finding.rule)));
                    checker.record_missing(attachment, variable, &finding);
                    let mut finding = AttributedFinding::for_statement(*finding, attachment.statement, &[number]);
                    let claim = StaleClaim::new(input.scopes.tree, &attachment.text, Some(variable));
                    finding.stale_claims.push(claim);
                    if finding.finding.rule == &rules::NOT_CHECKED && attachment.specification.operator().is_some() {
                        finding.mark_as_unchecked_operator();
                    }
                    checker.findings.push(finding);
                }
            }
        }
    }

    let covered_arrays = locate::arrays_of_claims(groups.values().flatten().copied());
    for claims in groups.into_values() {
        let numbers: Vec<usize> = claims.iter().map(|claim| claim.specification_index).collect();
        let finding_count = checker.findings.len();
        let verdict = checker.check_claims(claims.clone());
        checker.findings[finding_count..].iter_mut().for_each(|finding| record_stale_claims(input, &claims, finding));
        numbers.into_iter().for_each(|number| verdicts[number] = verdicts[number].max(Some(verdict)));
    }

    let mut findings = checker.findings;
    findings.extend(comments::missing_specification_findings(input, &covered_arrays, request));
    // The checked statements refer to their findings by index, so hints are added before any finding is removed.
    if request.wants_hints {
        let repairable = add_hints(input, checker.checked_statements.values(), &mut findings);
        // `guard` reports each selected claim by itself.
        if request.filter.is_none() {
            causes::find_causes(input, checker.checked_statements.values(), &repairable, &mut findings);
        }
    }
    findings.iter_mut().for_each(|finding| explain_stranded(input, finding));
    findings.extend(front_end.into_iter().map(AttributedFinding::unattached));
    findings.extend(comments::comment_findings(input));
    let (inactive_findings, inactive_lines) = comments::inactive_branch_findings(input.scopes.tree, request);
    findings.extend(inactive_findings);
    let findings = apply_suppressions(input, findings, request);

    let is_error = |entry: &&AttributedFinding| entry.finding.rule.level == Level::Error && is_enabled(entry, request);
    let location = |attachment: &AttachedSpecification| {
        Location::from_span(&input.scopes.tree.source.texts, whole_span(&attachment.text))
    };
    let verdicts = verdicts.into_iter().map(|verdict| verdict.unwrap_or(Verdict::NotChecked));
    let verdicts = SpecificationVerdicts {
        specification_count: verdicts.len() + input.specifications.invalid_count + inactive_lines.len(),
        invalid_count: input.specifications.invalid_count,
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

/// Records which of the claims on one array a finding makes stale, unless that is known already: those that its fix
/// removes, or else all.
fn record_stale_claims(input: CheckInput<'_>, claims: &[Claim<'_>], entry: &mut AttributedFinding) {
    let has_operator = claims.iter().any(|claim| claim.attached.specification.operator().is_some());
    if has_operator && Verdict::from_rule(entry.finding.rule) == Verdict::NotChecked {
        entry.mark_as_unchecked_operator();
    }
    if !entry.stale_claims.is_empty() {
        return;
    }

    let is_removed = |claim: &Claim<'_>| {
        entry
            .edits
            .get(&claim.specification_index)
            .is_some_and(|edit| edit.removed_arrays.contains(&claim.variable.offset))
    };
    let removes_none = !claims.iter().any(is_removed);
    let claims = claims.iter().filter(|claim| removes_none || is_removed(claim));
    entry.stale_claims =
        claims.map(|claim| StaleClaim::new(input.scopes.tree, &claim.attached.text, Some(claim.variable))).collect();
}

/// Replaces the message of a finding if an edit has separated its specification from the statement that it describes.
fn explain_stranded(input: CheckInput<'_>, entry: &mut AttributedFinding) {
    let rules = [&rules::UNATTACHED_SPECIFICATION, &rules::KIND_DIFFERS, &rules::ARRAY_NOT_READ];
    // If a change of the statement would satisfy the specification, that is the likelier explanation.
    if input.paper || !rules.contains(&entry.finding.rule) || !entry.finding.suggestions.is_empty() {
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

/// Returns whether a finding is about a malformed comment that an update does not delete.
fn needs_author(entry: &AttributedFinding) -> bool {
    [&rules::MALFORMED_SPECIFICATION, &rules::UNKNOWN_REGION_VARIABLE].contains(&entry.finding.rule)
        && entry.stale_claims.is_empty()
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
        let hints = repairs.likeliest(&repair_counts);
        let coefficient_change = if hints.is_empty() { repairs.coefficient_change(input) } else { None };
        if repairs.has_candidates() || coefficient_change.is_some() {
            repairable.insert(repairs.computation());
        }
        for number in repairs.finding_indices() {
            let finding = &mut findings[number].finding;
            repair::attach_hints(input, &hints, finding);
            if matches!(hints[..], [hint] if !repairs.is_only_repair(hint, &repair_counts)) {
                finding.has_other_repairs = true;
                finding.add_remark("The mistake may also lie elsewhere, so --fix-code does not make this change");
            }
            coefficient_change.iter().for_each(|edit| repair::attach_coefficient_hint(input, edit, finding));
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
    fix::attach_fixes(input, request.options, &mut findings);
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
