//! Checks all claims of a file, and decides which of them are stale.

use std::collections::BTreeMap;

use camfort_diagnostics::{Finding, Level};
use camfort_semantics::values::ArrayKey;
use camfort_solve::Solver;
use camfort_source::limits::{self, ReachedCutoff, ReachedCutoffs};

use super::attributed::AttributedFinding;
use super::checker::Checker;
use super::claim::Claim;
use super::evidence::Evidence;
use super::gaps::GapSearch;
use super::{CheckInput, CheckRequest, StaleClaim, Verdict, limited, locate};
use crate::builds::is_in_optional_term;
use crate::computations::{ComputationId, FormulaKind, at_statement};
use crate::infer::{CoveredArrays, Protection};
use crate::rules;
use crate::spec::SpelledName;

/// The results for the attached specifications of a file.
pub(super) struct ClaimResults<'s, 'c> {
    pub checker: Checker<'s, 'c>,
    /// The verdict on each specification. It holds only if some of its claims were checked, and they all hold.
    pub verdicts: Vec<Option<Verdict>>,
    pub covered_arrays: CoveredArrays,
}

impl<'s, 'c> ClaimResults<'s, 'c> {
    pub(super) fn new(
        input: CheckInput<'s>,
        solver: &'c mut dyn Solver,
        request: CheckRequest<'c>,
        gaps: &GapSearch<'_>,
    ) -> Self {
        let mut results = ClaimResults {
            checker: Checker::new(input, solver, request),
            verdicts: vec![None; input.specifications.attached.len()],
            covered_arrays: CoveredArrays::new(),
        };
        // The claims on one array are checked together, because they may repeat or contradict each other.
        let mut groups: BTreeMap<(ComputationId, ArrayKey, FormulaKind), Vec<Claim<'_>>> = BTreeMap::new();
        for (number, attachment) in input.specifications.attached.iter().enumerate() {
            for variable in &attachment.specification.variables {
                match locate::locate_claim(input, number, attachment, variable) {
                    Ok(claim) => {
                        let key = (claim.computation.id(), claim.array.key().clone(), claim.computation.formula_kind);
                        groups.entry(key).or_default().push(claim);
                    }
                    Err(finding) => results.add_unlocated(input, gaps, number, variable, *finding),
                }
            }
        }
        for claims in groups.into_values() {
            results.add_group(input, gaps, &claims);
        }
        results
    }

    /// Adds the finding for a name in the specification `number` that denotes no array of its statement.
    fn add_unlocated(
        &mut self,
        input: CheckInput<'s>,
        gaps: &GapSearch<'_>,
        number: usize,
        variable: &'s SpelledName,
        finding: Finding,
    ) {
        let attachment = &input.specifications.attached[number];
        // The claim is checked in the configurations that have the term.
        if [&rules::ARRAY_NOT_READ, &rules::NOT_CHECKED].contains(&finding.rule)
            && is_in_optional_term(input.scopes.tree, attachment.statement, variable.text.last_name())
        {
            for computation in locate::describable_computations(input, attachment) {
                self.covered_arrays.entry(computation.id()).or_default().insert(variable.key(), Protection::Region);
            }
            return self.add_verdict(number, Verdict::Holds);
        }
        let mut entry = AttributedFinding::for_statement(finding, attachment.statement, &[number]);
        if entry.finding.rule == &rules::ARRAY_NOT_READ {
            entry.evidence = Evidence::AllReads;
        }
        let cutoff = || gaps.cutoff(attachment.statement, None, &entry, &ReachedCutoffs::new());
        if let Some(gap) = gaps.for_finding(attachment, variable, None, &entry).or_else(cutoff) {
            entry.blame_gap(&gap);
        } else {
            self.checker.record_missing(attachment, variable, &entry.finding);
            entry.stale_claims.push(StaleClaim::new(input.scopes.tree, &attachment.text, Some(variable)));
            if entry.finding.rule == &rules::NOT_CHECKED && attachment.specification.operator().is_some() {
                entry.is_unchecked_operator = true;
            }
        }
        if attachment.specification.is_limited() {
            limited::keep_from_update(input, &mut entry);
        }
        self.add_verdict(number, Verdict::from_rule(entry.finding.rule));
        self.checker.findings.push(entry);
    }

    /// Checks the claims on one array.
    fn add_group(&mut self, input: CheckInput<'s>, gaps: &GapSearch<'_>, claims: &[Claim<'s>]) {
        let claim = claims[0];
        claims.iter().for_each(|claim| locate::cover(&mut self.covered_arrays, claim));
        let finding_count = self.checker.findings.len();
        let statement = claim.computation.statement;
        let check = || at_statement(input.scopes.tree, statement, || self.checker.check_claims(claims.to_vec()));
        let (mut verdict, cutoffs) = limits::watch(check);

        let findings = &mut self.checker.findings[finding_count..];
        findings.iter_mut().for_each(|entry| record_stale_claims(input, claims, entry));
        let mut errors = findings.iter().filter(|entry| entry.finding.rule.level == Level::Error);
        let gap = errors.find_map(|entry| {
            gaps.for_finding(claim.attached, claim.variable, Some(claim), entry)
                .or_else(|| gaps.cutoff(statement, Some(claim), entry, &cutoffs))
        });
        if let Some(gap) = &gap {
            findings.iter_mut().for_each(|entry| entry.blame_gap(gap));
            verdict = Verdict::NotChecked;
        }
        if claims.iter().any(|claim| claim.attached.specification.is_limited()) {
            findings.iter_mut().for_each(|entry| limited::keep_from_update(input, entry));
        }
        // A repair is searched for with linear weights.
        if gap.is_some() || claim.attached.specification.is_limited() {
            self.checker.forget_checked(claim);
        }
        ReachedCutoff::record_all(cutoffs);
        claims.iter().for_each(|claim| self.add_verdict(claim.specification_index, verdict));
    }

    fn add_verdict(&mut self, number: usize, verdict: Verdict) {
        self.verdicts[number] = self.verdicts[number].max(Some(verdict));
    }
}

/// Records which of the claims on one array a finding makes stale, unless that is known already: those that its fix
/// removes, or else all.
fn record_stale_claims(input: CheckInput<'_>, claims: &[Claim<'_>], entry: &mut AttributedFinding) {
    let has_operator = claims.iter().any(|claim| claim.operator().is_some());
    if has_operator && Verdict::from_rule(entry.finding.rule) == Verdict::NotChecked {
        entry.is_unchecked_operator = true;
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
