//! Checks the claims on one array of one statement, against each other and against the code.

use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::{Finding, Note};
use camfort_math::Budget;
use camfort_math::region::{Interval, RegionLanguage, UnionNormalForm};
use camfort_solve::{Answer, Solver};
use camfort_source::limits;

use super::attributed::{AttributedFinding, CommentEdit, CommentEdits};
use super::claim::{Claim, DenotedClaim};
use super::conformance::Violation;
use super::evidence::Evidence;
use super::proposed::would_hold;
use super::repair::{CheckedGroup, CheckedStatement};
use super::{
    CheckInput, CheckRequest, ClaimFilter, StaleClaim, Verdict, claim, clash, comments, conformance, finding, fix,
    locate,
};
use crate::attach::{AttachedSpecification, finding as finding_at, whole_span};
use crate::computations::{ArrayAccess, Computation, ComputationId, FormulaKind};
use crate::infer::{Approximation, Language, limited_replacement, regions_of, specifications_of};
use crate::rules;
use crate::spec::{MAX_EXPANSION_STEPS, SpelledName};

/// Checks groups of claims, and collects the findings.
pub(super) struct Checker<'s, 'c> {
    input: CheckInput<'s>,
    solver: &'c mut dyn Solver,
    filter: Option<&'c ClaimFilter<'c>>,
    language: Language,
    expansion_budget: Budget,
    pub findings: Vec<AttributedFinding>,
    /// The claims that have been checked so far, keyed by their computation and by the kind of its formula.
    pub checked_statements: BTreeMap<(ComputationId, FormulaKind), CheckedStatement<'s>>,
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
    /// Returns the claims that clash with no earlier one.
    fn claims(&self) -> impl Iterator<Item = Claim<'s>> {
        let consistent = self.consistent.iter().map(|denoted| denoted.claim);
        consistent.chain(self.unevaluable.iter().map(|&(claim, _)| claim))
    }

    /// Returns the claims that name a dimension beyond the array's rank.
    fn claims_beyond_rank(&self) -> impl Iterator<Item = Claim<'s>> + Clone + '_ {
        let is_beyond = |(_, finding): &&(Claim<'s>, Finding)| finding.rule == &rules::INVALID_DIMENSION;
        self.unevaluable.iter().filter(is_beyond).map(|(claim, _)| *claim)
    }
}

impl<'s, 'c> Checker<'s, 'c> {
    pub(super) fn new(input: CheckInput<'s>, solver: &'c mut dyn Solver, request: CheckRequest<'c>) -> Self {
        Checker {
            input,
            solver,
            filter: request.filter,
            language: request.options.into(),
            expansion_budget: Budget::new(MAX_EXPANSION_STEPS),
            findings: Vec::new(),
            checked_statements: BTreeMap::new(),
            reported_overlong: BTreeSet::new(),
        }
    }

    /// Records that a specified array is not read, so that a repair hint can be searched for later. The caller must
    /// append `finding` to the findings immediately afterwards.
    pub(super) fn record_missing(
        &mut self,
        attachment: &'s AttachedSpecification,
        variable: &'s SpelledName,
        finding: &Finding,
    ) {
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

    /// Excludes the claims on an array from the search for repair hints.
    pub(super) fn forget_checked(&mut self, Claim { computation, array, .. }: Claim<'_>) {
        if let Some(statement) = self.checked_statements.get_mut(&(computation.id(), computation.formula_kind)) {
            statement.groups.retain(|group| group.array != Some(array.index));
        }
    }

    fn record_group(&mut self, computation: &'s Computation, group: CheckedGroup<'s>) {
        let empty_record = CheckedStatement { computation, groups: Vec::new() };
        self.checked_statements
            .entry((computation.id(), computation.formula_kind))
            .or_insert(empty_record)
            .groups
            .push(group);
    }

    fn report(&mut self, finding: Finding, claim: &Claim<'_>, edits: CommentEdits) {
        let array = Some((claim.computation.statement, claim.array.name().to_string()));
        let finding = AttributedFinding::for_statement(finding, claim.attached.statement, &[]);
        self.findings.push(AttributedFinding { array, edits, ..finding });
    }

    /// Checks all claims that the comments above one statement make about one array, and returns their verdict.
    pub(super) fn check_claims(&mut self, claims: Vec<Claim<'s>>) -> Verdict {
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
        let violations = self.violations(&group.consistent);
        self.report_unevaluable(&mut group, violations.is_empty());

        let Some(first) = group.consistent.first() else { return Verdict::Fails };
        match violations.iter().min_by_key(|(_, violation)| violation.priority()) {
            None => {
                group.consistent.iter().for_each(|denoted_claim| self.report_overlong(denoted_claim));
                self.report_loose_bound(&group);
                self.record_checked(&remaining_claims, None);
                if group.is_consistent { Verdict::Holds } else { Verdict::Fails }
            }
            Some((index, violation)) => {
                let inferred_texts = self.inferred_texts(&group, first.claim);
                let violated_claim = &group.consistent[*index];
                let finding = finding::violation_finding(self.input, violated_claim, violation, &inferred_texts);
                let rule = finding.rule;
                let verdict = Verdict::from_rule(finding.rule);
                // The inferred text replaces only a claim that the code refutes. An unchecked claim may be true, and
                // the meaning of a malformed claim is unknown.
                let edits = if verdict == Verdict::Fails && rule != &rules::MALFORMED_SPECIFICATION {
                    self.inferred_edits(&group, &inferred_texts)
                } else {
                    CommentEdits::new()
                };
                self.report(finding, &first.claim, edits);

                let violated_claims = violations.iter().map(|&(index, _)| group.consistent[index].claim);
                let claims = violated_claims.chain(self.partners(&remaining_claims, &inferred_texts));
                let tree = self.input.scopes.tree;
                let stale = |claim: Claim<'_>| StaleClaim::new(tree, &claim.attached.text, Some(claim.variable));
                let stale_claims = claims.map(stale).collect();
                if let Some(entry) = self.findings.last_mut() {
                    entry.stale_claims = stale_claims;
                    // Constants of a missing module may relate two origins, or give the weights of the operator.
                    let has_other_weights = matches!(violation, Violation::Weights(difference)
                        if difference.mismatch.actual != difference.mismatch.specified);
                    entry.has_replacement = !inferred_texts.is_empty()
                        && access.has_common_origins()
                        && (verdict == Verdict::Fails || !has_other_weights);
                    entry.evidence = Evidence::new(&violated_claim.claim, violation, verdict);
                }
                let blamed_on_code = if rule == &rules::MALFORMED_SPECIFICATION { None } else { Some(violation) };
                self.record_checked(&remaining_claims, blamed_on_code);
                verdict
            }
        }
    }

    /// Returns the position and the violation of each claim that does not hold.
    fn violations(&mut self, claims: &[DenotedClaim<'s>]) -> Vec<(usize, Violation)> {
        let mut violations = Vec::new();
        for (index, denoted_claim) in claims.iter().enumerate() {
            let Claim { specification_index, variable, .. } = denoted_claim.claim;
            if !self.input.detail.confirmed.contains(&(specification_index, variable.offset))
                && let Some(violation) = conformance::claim_violation(self.input, denoted_claim, self.solver)
            {
                violations.push((index, violation));
            }
        }
        violations
    }

    /// Reports the claims whose region cannot be evaluated. For a claim with an invalid dimension, the fix substitutes
    /// the inferred specification, or removes the claim if another exact claim already holds.
    fn report_unevaluable(&mut self, group: &mut ClaimGroup<'s>, others_hold: bool) {
        let is_exact = |claim: &DenotedClaim<'_>| claim.approximation() == Approximation::Exact;
        let Some(&(first, _)) = group.unevaluable.first() else { return };
        let inferred_texts = self.inferred_texts(group, first);
        let edits = if others_hold && group.consistent.iter().any(is_exact) {
            fix::removal_edits(group.claims_beyond_rank())
        } else {
            self.inferred_edits(group, &inferred_texts)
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
    fn group_claims(&mut self, claims: Vec<Claim<'s>>, reads: &'s ArrayAccess) -> ClaimGroup<'s> {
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
                        self.claim_to_blame(earlier_claim, &denoted_claim)
                    };
                    let edits = fix::removal_edits(dropped_claim.map(|denoted| denoted.claim));
                    self.report(finding, &claim, edits);
                    // A repetition is redundant but may be true, so only a contradiction makes the group fail.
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
    ) -> Option<&'d DenotedClaim<'s>> {
        match conformance::claim_violation(self.input, later_claim, self.solver) {
            None => Some(earlier),
            Some(Violation::Undecided(_)) => None,
            Some(_) => Some(later_claim),
        }
    }

    /// Returns the edits that replace the claims on one array with the inferred specifications. If a duplicate or
    /// contradictory claim agrees with the code, that claim is retained instead.
    fn inferred_edits(&mut self, group: &ClaimGroup<'s>, inferred_texts: &[String]) -> CommentEdits {
        // Without a replacement, the fix would only delete the claims and leave the array unspecified.
        if inferred_texts.is_empty() {
            return CommentEdits::new();
        }
        let is_satisfied =
            |claim: &&DenotedClaim<'s>| conformance::claim_violation(self.input, claim, self.solver).is_none();
        let (satisfied_claims, violated_claims): (Vec<_>, Vec<_>) = group.clashing.iter().partition(is_satisfied);
        let dropped_claims = group.consistent.iter().chain(violated_claims).map(|denoted| denoted.claim);
        let mut dropped_claims = dropped_claims.chain(group.claims_beyond_rank());
        let mut edits = fix::removal_edits(dropped_claims.clone());
        if let Some(first) = dropped_claims.next()
            && satisfied_claims.is_empty()
        {
            edits.entry(first.specification_index).or_default().added_specifications.extend_from_slice(inferred_texts);
        }
        edits
    }

    /// Returns the specifications that `infer` would write for the array of a claim, unless the filter has others.
    fn inferred_texts(&self, group: &ClaimGroup<'_>, claim: Claim<'_>) -> Vec<String> {
        let location = || self.input.statement_location(claim.computation.statement);
        let given = self.filter.and_then(|filter| filter(&location(), &claim.array.name()));
        let with_operator = group.claims().find(|claim| claim.operator().is_some());
        let stated = with_operator.unwrap_or(claim).operator();
        let Claim { computation, array, .. } = claim;
        let input = self.input_for(claim);
        let holds = &|statement, texts: &[String]| would_hold(input, statement, texts);
        let infer = |language| {
            limits::ignore(|| match stated.filter(|sum| sum.limited().is_some()) {
                Some(stated) => {
                    limited_replacement(computation, array.index, language, stated, &input.detail.profiles, holds)
                }
                None => specifications_of(input.scopes.tree, computation, array.index, language, stated, holds),
            })
        };
        let language = self.language(group);
        let (Some(mut operators), Some(with_operator)) = (given, with_operator) else { return infer(language) };
        if group.claims().all(|claim| claim.operator().is_some()) {
            return if operators.is_empty() { infer(language) } else { operators };
        }

        // An outdated region does not excuse the operator beside it, which must hold as it is or in the new layout.
        if operators.is_empty() {
            operators.push(with_operator.text());
        }
        let texts = [operators, infer(Language { regions: true, ..language })].concat();
        if holds(computation.statement, &texts) { texts } else { Vec::new() }
    }

    /// Returns the claims that an update deletes together with a violated one beside them: those that it will write
    /// again, and an operator that does not hold without its region.
    fn partners(&self, claims: &[Claim<'s>], inferred_texts: &[String]) -> Vec<Claim<'s>> {
        let is_partner = |claim: &Claim<'_>| {
            let text = claim.text();
            inferred_texts.contains(&text) || !would_hold(self.input_for(*claim), claim.computation.statement, &[text])
        };
        if claims.len() > 1 { claims.iter().copied().filter(is_partner).collect() } else { Vec::new() }
    }

    /// Returns the input that has only the computation of a claim.
    fn input_for<'a>(&'a self, claim: Claim<'a>) -> CheckInput<'a> {
        CheckInput { computations: std::slice::from_ref(claim.computation), ..self.input }
    }

    /// Returns the features of the specification language that a replacement for these claims may use. `fixed` regions
    /// are enabled if the claims use them in place of an operator.
    fn language(&self, group: &ClaimGroup<'_>) -> Language {
        let mut intervals = group.consistent.iter().flat_map(|denoted| denoted.denotation.union.constraints());
        let uses_fixed = intervals.any(|interval| interval.fixed_index().is_some());
        let has_operator = group.claims().any(|claim| claim.operator().is_some());
        let language = Language { fixed: uses_fixed && !has_operator, ..self.language };
        if self.filter.is_none() {
            return language;
        }

        // `guard` selects the claims that a new layout has outdated, and these keep their form.
        Language {
            regions: language.regions || !has_operator,
            read_once: language.read_once || group.claims().any(|claim| claim.attached.specification.read_once),
            ..language
        }
    }

    /// Reports an `atMost` or `atLeast` bound that holds but could be tighter (S026), at most once for the claims on
    /// one array.
    fn report_loose_bound(&mut self, group: &ClaimGroup<'s>) {
        let is_bound = |denoted_claim: &&DenotedClaim<'s>| {
            denoted_claim.approximation() != Approximation::Exact && denoted_claim.claim.operator().is_none()
        };
        // An inconsistent group already has an error, which must be corrected first. With `#if` branches, a bound may
        // be tight in another build.
        if !group.is_consistent
            || self.input.language == RegionLanguage::Paper
            || !self.input.scopes.tree.source.conditionals.is_empty()
        {
            return;
        }
        let Some(first) = group.consistent.iter().find(is_bound) else { return };

        let language = self.language(group);
        let regions = regions_of(first.access, language);
        let is_exact = matches!(regions.as_slice(), [(Approximation::Exact, _)]);
        let are_loose =
            group.consistent.iter().filter(is_bound).any(|denoted_claim| self.is_loose(denoted_claim, &regions));
        if !(is_exact || are_loose) {
            return;
        }

        let manner = if is_exact { "exactly" } else { "more precisely" };
        let message = format!("The reads of '{}' can be specified {manner}", first.claim.variable.text);
        let span = whole_span(&first.claim.attached.text);
        let mut finding = finding_at(self.input.scopes.tree, &rules::BOUND_NOT_TIGHT, span, message);
        let inferred_texts = self.inferred_texts(group, first.claim);
        finding.notes.extend(inferred_texts.iter().cloned().map(Note::Inferred));
        let edits = self.inferred_edits(group, &inferred_texts);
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
