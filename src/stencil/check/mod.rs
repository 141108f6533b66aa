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
mod checked_claim;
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
mod notation;
mod repair;
mod sets;
#[cfg(test)]
mod tests;
mod verdict;
mod weights;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::{Finding, Level, Location, Note, Rule, Suppressions, sort_findings};
use camfort_math::Budget;
use camfort_math::region::{Component, Interval, UnionNormalForm};
use camfort_semantics::values::ArrayKey;
use camfort_solve::{Answer, Solver};
use camfort_syntax::StatementId;

use super::attach::{AttachedSpecification, RegionScopes, finding as finding_at, stranded_message, whole_span};
use super::computations::{ArrayAccess, Computation, ComputationId};
use super::infer::{Annotation, Approximation, CoveredArrays, Language, regions_of, specifications_of};
use super::rules;
use super::slips::slip_finding;
use super::spec::{MAX_EXPANSION_STEPS, SpelledName};

pub use analysis::{Check, CheckOptions, CheckOutcome};
pub(crate) use checked_claim::open_operator_claims;
pub use checked_claim::{CheckedClaim, check_specification_claims};
pub use finding::WitnessRecord;
pub use input::{CheckInput, CheckRequest, CheckedFile, ClaimFilter, DetailedClaims, SlipSearch};
pub(crate) use interpret::{Descriptions, describe_as_specified};
pub use notation::offsets_text;
pub use verdict::{SpecificationVerdicts, StaleClaim, Verdict};
pub(crate) use weights::{weight_grid, weight_table};

use attributed::{AttributedFinding, CommentEdit, CommentEdits};
use claim::{Claim, DenotedClaim};
use conformance::Violation;
use repair::{CheckedGroup, CheckedStatement, ConfirmedReads, Conventions, Repairs};

/// Checks the specifications of a file. The findings of the front end are included, so that `allow` comments apply to
/// them.
pub fn check(
    input: CheckInput<'_>,
    solver: &mut dyn Solver,
    request: CheckRequest<'_>,
    front_end: Vec<Finding>,
) -> CheckedFile {
    let mut checker = Checker {
        input,
        solver,
        filter: request.filter,
        expansion_budget: Budget::new(MAX_EXPANSION_STEPS),
        findings: Vec::new(),
        checked_statements: BTreeMap::new(),
        reported_overlong: BTreeSet::new(),
    };
    // The verdict on each specification so far. It holds only if some of its claims were checked, and they all hold.
    let mut verdicts: Vec<Option<Verdict>> = vec![None; input.specifications.attached.len()];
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
                    if finding.finding.rule != &rules::NOT_CHECKED {
                        finding.stale_claims.push(claim);
                    } else if attachment.specification.operator().is_some() {
                        finding.mark_as_unchecked_operator();
                    }
                    checker.findings.push(finding);
                }
            }
        }
    }
    let mut covered_arrays = CoveredArrays::new();
    for ((id, ..), claims) in groups {
        let numbers: Vec<usize> = claims.iter().map(|claim| claim.specification_index).collect();
        covered_arrays.entry(id).or_default().extend(claims.first().map(|claim| claim.array.name()));
        let finding_count = checker.findings.len();
        let verdict = checker.check_claims(claims.clone());
        checker.findings[finding_count..].iter_mut().for_each(|finding| record_stale_claims(input, &claims, finding));
        numbers.into_iter().for_each(|number| verdicts[number] = verdicts[number].max(Some(verdict)));
    }
    let mut findings = checker.findings;
    findings.iter_mut().for_each(|finding| explain_stranded(input, finding));
    if request.wants_hints {
        add_hints(input, checker.checked_statements.values(), &mut findings);
    }
    findings.extend(front_end.into_iter().map(AttributedFinding::unattached));
    findings.extend(comments::comment_findings(input));
    let (inactive_findings, in_inactive_branches) = comments::inactive_branch_findings(input.scopes.tree, request);
    findings.extend(inactive_findings);
    findings.extend(slip_findings(input, &covered_arrays, request));
    findings.extend(comments::missing_specification_findings(input, &covered_arrays, request));
    let findings = apply_suppressions(input, findings, request);
    let is_error = |entry: &&AttributedFinding| entry.finding.rule.level == Level::Error && is_enabled(entry, request);
    let location = |attachment: &AttachedSpecification| {
        Location::from_span(&input.scopes.tree.source.texts, whole_span(&attachment.text))
    };
    let verdicts = verdicts.into_iter().map(|verdict| verdict.unwrap_or(Verdict::NotChecked));
    let verdicts = SpecificationVerdicts {
        specification_count: verdicts.len() + input.specifications.invalid_count + in_inactive_branches,
        invalid_count: input.specifications.invalid_count,
        attached: input.specifications.attached.iter().map(location).zip(verdicts).collect(),
        stale_claims: findings.iter().filter(is_error).flat_map(|entry| entry.stale_claims.clone()).collect(),
        unchecked_operators: findings
            .iter()
            .filter(is_error)
            .filter_map(AttributedFinding::unchecked_operator)
            .collect(),
    };
    CheckedFile {
        violated_rules: violated_rules(input, &findings),
        findings: findings_to_report(input, findings, request),
        covered: covered_arrays,
        verdicts,
    }
}

/// Records which of the claims on one array a finding makes stale, unless that is known already: those that its fix
/// removes, or else all. A claim is not stale if only its author can correct it, or if it may be true.
fn record_stale_claims(input: CheckInput<'_>, claims: &[Claim<'_>], entry: &mut AttributedFinding) {
    let rule = entry.finding.rule;
    let has_operator = claims.iter().any(|claim| claim.attached.specification.operator().is_some());
    if has_operator && Verdict::from_rule(rule) == Verdict::NotChecked {
        return entry.mark_as_unchecked_operator();
    } else if [&rules::MALFORMED_SPECIFICATION, &rules::UNKNOWN_REGION_VARIABLE, &rules::UNDECIDED, &rules::NOT_CHECKED]
        .contains(&rule)
    {
        return entry.stale_claims.clear();
    } else if !entry.stale_claims.is_empty() {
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
    let number = entry.edits.keys().next().filter(|_| !input.paper && rules.contains(&entry.finding.rule));
    let Some(attachment) = number.map(|&number| &input.specifications.attached[number]) else { return };
    let RegionScopes { tree, resolved, .. } = *input.scopes;
    if let Some(message) = stranded_message(tree, resolved, attachment.statement, &attachment.specification) {
        let cause = std::mem::replace(&mut entry.finding.message, message);
        entry.finding.notes.clear();
        entry.finding.add_remark(cause);
        entry.edits.clear();
    }
}

fn is_enabled(entry: &AttributedFinding, request: CheckRequest<'_>) -> bool {
    request.options.levels.level(entry.finding.rule, &entry.finding.location.path) != Level::Off
}

/// Returns the findings for the stencils that were probably never right.
fn slip_findings(
    input: CheckInput<'_>,
    covered_arrays: &CoveredArrays,
    request: CheckRequest<'_>,
) -> Vec<AttributedFinding> {
    let mut findings = Vec::new();
    for computation in
        input.computations.iter().filter(|computation| request.slips != SlipSearch::Nowhere && computation.is_root)
    {
        let covered_names = covered_arrays.get(&computation.id()).filter(|_| request.slips == SlipSearch::Unspecified);
        let arrays = claim::arrays(computation)
            .filter(|array| !covered_names.is_some_and(|names| names.contains(&array.name())));
        let slips = arrays.filter_map(|array| slip_finding(input.scopes.tree, computation, array.index));
        findings.extend(slips.map(|finding| AttributedFinding::for_statement(finding, computation.statement, &[])));
    }
    findings
}

/// Adds repair hints to the findings of each statement. A hint is a code change that would remove all findings of that
/// statement.
fn add_hints<'s, 'j>(
    input: CheckInput<'_>,
    statements: impl Iterator<Item = &'j CheckedStatement<'s>> + Clone,
    findings: &mut [AttributedFinding],
) where
    's: 'j,
{
    let has_findings = |statement: &&CheckedStatement<'_>| statement.groups.iter().any(|group| group.finding.is_some());
    let conventions = LazyCell::new(|| Conventions::new(input));
    let confirmed_reads =
        LazyCell::new(|| ConfirmedReads::new(input, statements.clone().filter(|statement| !has_findings(statement))));
    let repairs = |statement| Repairs::new(input, statement, &conventions, &confirmed_reads);
    let statement_repairs: Vec<Repairs<'_, '_>> = statements.clone().filter(has_findings).map(repairs).collect();
    let repair_counts = repair::repair_counts(&statement_repairs);
    for repairs in &statement_repairs {
        let hints = repairs.likeliest(&repair_counts);
        let coefficient_change = hints.is_empty().then(|| repairs.coefficient_change(input)).flatten();
        for number in repairs.finding_indices() {
            let finding = &mut findings[number].finding;
            repair::attach_hints(input, &hints, finding);
            finding.has_other_repairs = matches!(hints[..], [hint] if !repairs.is_only_repair(hint, &repair_counts));
            coefficient_change.iter().for_each(|edit| repair::attach_coefficient_hint(input, edit, finding));
        }
    }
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
    let is_enabled = |rule: &Rule| rule.options.is_empty() || request.require == Some(Annotation::All);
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

struct Checker<'s, 'c> {
    input: CheckInput<'s>,
    solver: &'c mut dyn Solver,
    filter: Option<&'c ClaimFilter<'c>>,
    expansion_budget: Budget,
    findings: Vec<AttributedFinding>,
    /// The claims that have been checked so far, keyed by their computation and by whether it is detailed.
    checked_statements: BTreeMap<(ComputationId, bool), CheckedStatement<'s>>,
    /// The specifications that were already reported as overlong (S021).
    reported_overlong: BTreeSet<usize>,
}

/// The claims on one array from all the comments above one statement.
struct ClaimGroup<'s> {
    /// The claims that neither repeat nor contradict an earlier claim.
    consistent: Vec<DenotedClaim<'s>>,
    /// The claims that repeat or contradict an earlier claim.
    clashing: Vec<DenotedClaim<'s>>,
    /// The claims whose region cannot be evaluated for the array, each with the finding that explains why.
    unevaluable: Vec<(Claim<'s>, Finding)>,
    /// Whether the region of every claim can be evaluated, and no two claims contradict each other. Duplicates are
    /// allowed.
    is_consistent: bool,
}

impl<'s> ClaimGroup<'s> {
    /// Returns the claims that name a dimension beyond the array's rank.
    fn claims_beyond_rank(&self) -> impl Iterator<Item = Claim<'s>> + Clone + '_ {
        let is_beyond = |(_, finding): &&(Claim<'s>, Finding)| finding.rule == &rules::INVALID_DIMENSION;
        self.unevaluable.iter().filter(is_beyond).map(|(claim, _)| *claim)
    }
}

impl<'s> Checker<'s, '_> {
    /// Records that a specified array is not read, so that a repair hint can be searched for later. The caller must
    /// append `finding` to the findings immediately afterwards.
    fn record_missing(&mut self, attachment: &'s AttachedSpecification, variable: &'s SpelledName, finding: &Finding) {
        if finding.rule == &rules::ARRAY_NOT_READ
            && let Some(computation) = locate::described_computation(self.input, attachment)
        {
            let finding = Some(self.findings.len());
            let claims = vec![attachment];
            let group = CheckedGroup { array: None, name: &variable.text, claims, finding, has_wrong_weights: false };
            self.record_group(computation, group);
        }
    }

    /// Records the verdict for the claims on one array, so that a repair hint can be searched for later. `violation`
    /// is the subject of the most recent finding, if that concerns these claims.
    fn record_checked(&mut self, claims: &[Claim<'s>], violation: Option<&Violation>) {
        let has_finding = violation.is_some_and(Violation::is_fixable_in_code);
        let Some(first) = claims.first() else { return };
        let group = CheckedGroup {
            array: Some(first.array.index),
            name: &first.variable.text,
            claims: claims.iter().map(|claim| claim.attached).collect(),
            finding: if has_finding { self.findings.len().checked_sub(1) } else { None },
            has_wrong_weights: matches!(violation, Some(Violation::Weights(_))),
        };
        self.record_group(first.computation, group);
    }

    fn record_group(&mut self, computation: &'s Computation, group: CheckedGroup<'s>) {
        let empty_record = CheckedStatement { computation, groups: Vec::new() };
        self.checked_statements
            .entry((computation.id(), computation.is_detailed))
            .or_insert(empty_record)
            .groups
            .push(group);
    }

    fn report(&mut self, finding: Finding, claim: &Claim<'_>, edits: CommentEdits) {
        let array = Some((claim.computation.statement, claim.array.name()));
        let finding = AttributedFinding::for_statement(finding, claim.attached.statement, &[]);
        self.findings.push(AttributedFinding { array, edits, ..finding });
    }

    /// Checks all claims that the comments above one statement make about one array, and returns their verdict.
    fn check_claims(&mut self, claims: Vec<Claim<'s>>) -> Verdict {
        let Some(first) = claims.first().copied() else { return Verdict::NotChecked };
        let access = match first.array.access {
            Ok(access) => access,
            Err(undescribed) => {
                let finding = finding::not_specifiable_finding(self.input, first, undescribed.reason, undescribed.span);
                self.report(finding, &first, CommentEdits::from([(first.specification_index, CommentEdit::default())]));
                self.record_checked(&claims, Some(&Violation::Undescribed(undescribed.reason, undescribed.span)));
                return Verdict::NotChecked;
            }
        };
        let mut group = self.group_claims(claims, access);
        let remaining_claims: Vec<Claim<'s>> =
            group.consistent.iter().map(|denoted_claim| denoted_claim.claim).collect();
        let violation = |(index, claim)| Some((index, conformance::claim_violation(access, claim, self.solver)?));
        let violations: Vec<(usize, Violation)> = group.consistent.iter().enumerate().filter_map(violation).collect();
        self.report_unevaluable(&mut group, access, violations.is_empty());
        let Some(first) = group.consistent.first() else { return Verdict::Fails };
        match violations.iter().min_by_key(|(_, violation)| violation.priority()) {
            None => {
                group.consistent.iter().for_each(|denoted_claim| self.report_overlong(denoted_claim));
                self.report_loose_bound(&group, access);
                self.record_checked(&remaining_claims, None);
                if group.is_consistent { Verdict::Holds } else { Verdict::Fails }
            }
            Some((index, violation)) => {
                let inferred_texts = self.inferred_texts(&group, first.claim);
                let violated_claim = &group.consistent[*index];
                let finding =
                    finding::violation_finding(self.input, violated_claim, access, violation, &inferred_texts);
                let (rule, verdict) = (finding.rule, Verdict::from_rule(finding.rule));
                let edits = if verdict == Verdict::Fails && rule != &rules::MALFORMED_SPECIFICATION {
                    self.inferred_edits(&group, access, &inferred_texts)
                } else {
                    CommentEdits::new()
                };
                self.report(finding, &first.claim, edits);
                if let Some(entry) = self.findings.last_mut() {
                    let tree = self.input.scopes.tree;
                    let violated_claims = violations.iter().map(|&(index, _)| group.consistent[index].claim);
                    let stale = |claim: Claim<'_>| StaleClaim::new(tree, &claim.attached.text, Some(claim.variable));
                    entry.stale_claims = violated_claims.map(stale).collect();
                }
                self.record_checked(
                    &remaining_claims,
                    Some(violation).filter(|_| rule != &rules::MALFORMED_SPECIFICATION),
                );
                verdict
            }
        }
    }

    /// Reports the claims whose region cannot be evaluated. For a claim with an invalid dimension, the fix substitutes
    /// the inferred specification, or removes the claim if another exact claim already holds.
    fn report_unevaluable(&mut self, group: &mut ClaimGroup<'s>, access: &ArrayAccess, others_hold: bool) {
        let is_exact = |claim: &DenotedClaim<'_>| claim.approximation() == Approximation::Exact;
        let Some(&(first, _)) = group.unevaluable.first() else { return };
        let inferred_texts = self.inferred_texts(group, first);
        let edits = if others_hold && group.consistent.iter().any(is_exact) {
            fix::removal_edits(group.claims_beyond_rank())
        } else {
            self.inferred_edits(group, access, &inferred_texts)
        };
        for (claim, mut finding) in std::mem::take(&mut group.unevaluable) {
            let edits = if finding.rule == &rules::INVALID_DIMENSION {
                finding.notes.extend(inferred_texts.iter().cloned().map(Note::Inferred));
                edits.clone()
            } else {
                CommentEdits::from([(claim.specification_index, CommentEdit::default())])
            };
            self.report(finding, &claim, edits);
        }
    }

    /// Evaluates the regions of the claims on one array, and reports each claim that repeats or contradicts an earlier
    /// claim.
    fn group_claims(&mut self, claims: Vec<Claim<'s>>, reads: &ArrayAccess) -> ClaimGroup<'s> {
        let mut group =
            ClaimGroup { consistent: Vec::new(), clashing: Vec::new(), unevaluable: Vec::new(), is_consistent: true };
        for claim in claims {
            let denoted_claim = match claim::denote(self.input, claim, reads, &mut self.expansion_budget) {
                Ok(denoted_claim) => denoted_claim,
                Err(finding) => {
                    group.is_consistent = false;
                    group.unevaluable.push((claim, *finding));
                    continue;
                }
            };
            match clash::find_clash(self.input, &group.consistent, &denoted_claim, self.solver) {
                None => group.consistent.push(denoted_claim),
                Some((finding, earlier_index)) => {
                    let is_repetition = finding.rule == &rules::DUPLICATE_SPECIFICATION;
                    let earlier_claim = &group.consistent[earlier_index];
                    let dropped_claim = if is_repetition {
                        Some(&denoted_claim)
                    } else {
                        self.claim_to_blame(earlier_claim, &denoted_claim, reads)
                    };
                    let edits = fix::removal_edits(dropped_claim.map(|denoted| denoted.claim));
                    self.report(finding, &claim, edits);
                    group.is_consistent &= is_repetition;
                    group.clashing.push(denoted_claim);
                }
            }
        }
        group
    }

    /// Chooses which of two contradictory claims to blame: the claim that the code violates, or the later claim if the
    /// code violates both.
    fn claim_to_blame<'d>(
        &mut self,
        earlier: &'d DenotedClaim<'s>,
        later_claim: &'d DenotedClaim<'s>,
        reads: &ArrayAccess,
    ) -> Option<&'d DenotedClaim<'s>> {
        match conformance::claim_violation(reads, later_claim, self.solver) {
            None => Some(earlier),
            Some(Violation::Undecided(_)) => None,
            Some(_) => Some(later_claim),
        }
    }

    /// Returns the edits that replace the claims on one array with the inferred specifications. If a duplicate or
    /// contradictory claim agrees with the code, that claim is retained instead.
    fn inferred_edits(
        &mut self,
        group: &ClaimGroup<'s>,
        reads: &ArrayAccess,
        inferred_texts: &[String],
    ) -> CommentEdits {
        if inferred_texts.is_empty() {
            return CommentEdits::new();
        }
        let is_satisfied =
            |claim: &&DenotedClaim<'s>| conformance::claim_violation(reads, claim, self.solver).is_none();
        let (satisfied_claims, violated_claims): (Vec<_>, Vec<_>) = group.clashing.iter().partition(is_satisfied);
        let dropped_claims = group.consistent.iter().chain(violated_claims).map(|denoted| denoted.claim);
        let mut dropped_claims = dropped_claims.chain(group.claims_beyond_rank());
        let mut edits = fix::removal_edits(dropped_claims.clone());
        if let Some(first) = dropped_claims.next().filter(|_| satisfied_claims.is_empty()) {
            edits.entry(first.specification_index).or_default().added_specifications.extend_from_slice(inferred_texts);
        }
        edits
    }

    /// Returns the specifications that `infer` would write for the array of a claim, unless the filter has others.
    fn inferred_texts(&self, group: &ClaimGroup<'_>, claim: Claim<'_>) -> Vec<String> {
        let location = || self.input.statement_location(claim.computation.statement);
        let given = self.filter.and_then(|filter| filter(&location(), &claim.array.name()));
        let stated = claim.attached.specification.operator();
        let inferred = || specifications_of(claim.computation, claim.array.index, self.language(group), stated);
        given.filter(|texts| !texts.is_empty()).unwrap_or_else(inferred)
    }

    /// Returns the features of the specification language that a replacement for these claims may use. `fixed` regions
    /// are enabled if the claims use them.
    fn language(&self, group: &ClaimGroup<'_>) -> Language {
        let schemes = group.consistent.iter().flat_map(|denoted| denoted.denotation.union.schemes());
        let mut components = schemes.flat_map(|scheme| &scheme.components);
        let uses_fixed = components
            .any(|component| matches!(component, Component::Within(interval) if interval.fixed_index().is_some()));
        Language { paper: self.input.paper, fixed: uses_fixed }
    }

    /// Reports an `atMost` or `atLeast` bound that holds but could be tighter (S026), at most once for the claims on
    /// one array.
    fn report_loose_bound(&mut self, group: &ClaimGroup<'s>, access: &ArrayAccess) {
        let is_bound = |denoted_claim: &&DenotedClaim<'s>| {
            denoted_claim.approximation() != Approximation::Exact
                && denoted_claim.claim.attached.specification.operator().is_none()
        };
        let may_report = group.is_consistent && !self.input.paper;
        let Some(first) = group.consistent.iter().find(is_bound).filter(|_| may_report) else { return };
        let language = self.language(group);
        let regions = regions_of(access, language);
        let is_exact = matches!(regions.as_slice(), [(Approximation::Exact, _)]);
        let are_loose =
            group.consistent.iter().filter(is_bound).any(|denoted_claim| self.is_loose(denoted_claim, &regions));
        if !(is_exact || are_loose) {
            return;
        }
        let manner = if is_exact { "exactly" } else { "by a tighter bound" };
        let message = format!("The reads of '{}' can be specified {manner}", first.claim.variable.text);
        let span = whole_span(&first.claim.attached.text);
        let mut finding = finding_at(self.input.scopes.tree, &rules::BOUND_NOT_TIGHT, span, message);
        let inferred_texts = self.inferred_texts(group, first.claim);
        finding.notes.extend(inferred_texts.iter().cloned().map(Note::Inferred));
        let edits = self.inferred_edits(group, access, &inferred_texts);
        self.report(finding, &first.claim, edits);
    }

    /// Returns whether the inferred `regions` include a tighter bound than the bound that the claim states.
    fn is_loose(
        &mut self,
        denoted_claim: &DenotedClaim<'s>,
        regions: &[(Approximation, UnionNormalForm<Interval>)],
    ) -> bool {
        let approximation = denoted_claim.approximation();
        let claimed_set = denoted_claim.denotation.union.to_index();
        regions.iter().filter(|(bound, _)| *bound == approximation).any(|(bound, region)| {
            let tight_set = region.to_index();
            let (superset, subset) = match bound {
                Approximation::AtLeast => (&tight_set, &claimed_set),
                Approximation::Exact | Approximation::AtMost => (&claimed_set, &tight_set),
            };
            let has_difference = matches!(self.solver.difference(superset, subset), Answer::Witness(_));
            has_difference && self.solver.difference(subset, superset) == Answer::Empty
        })
    }

    /// Reports an overlong specification (S021), once for each comment.
    fn report_overlong(&mut self, denoted_claim: &DenotedClaim<'s>) {
        let number = denoted_claim.claim.specification_index;
        if self.reported_overlong.contains(&number) {
            return;
        }
        if let Some((finding, region)) = comments::overlong_finding(self.input, denoted_claim) {
            self.reported_overlong.insert(number);
            let edit = CommentEdit { region: Some(region), ..CommentEdit::default() };
            self.report(finding, &denoted_claim.claim, CommentEdits::from([(number, edit)]));
        }
    }
}
