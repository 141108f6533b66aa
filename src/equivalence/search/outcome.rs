//! Tests one scenario, and adds its outcome to the search: findings, objections, and evidence for the goals.

use std::rc::Rc;

use camfort_diagnostics::Finding;
use camfort_interpreter::execution::Hazard;
use camfort_interpreter::inputs::{Reals, Scenario};
use camfort_interpreter::program::Site;
use camfort_interpreter::{Execution, Halt, HaltKind};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_source::limits::Cutoff;
use rustc_hash::FxHashSet;

use super::Search;
use super::set_up::Guesses;
use crate::cause::Cause;
use crate::coverage::effects::RunEffects;
use crate::evidence::flaws::new_flaws;
use crate::evidence::{Evidence, Report, explain, is_alike};
use crate::obstacle::Obstacle;
use crate::rules;
use crate::runs::absorption::absorbed_rounding;
use crate::runs::differences::{Difference, RunComparison, compare_runs, fault};
use crate::runs::digits::lost_digits;

/// The number of unconfirmed scenarios beyond which only those for a further edit are kept.
const MAX_UNCONFIRMED: Cutoff = Cutoff::new(4, "forced runs whose differences are reproduced");

impl<'p> Search<'p> {
    /// Runs both versions in a scenario, and records their differences and the evidence for the goals.
    pub(super) fn test(&mut self, mut scenario: Scenario) {
        if self.runner.has_given_up() || self.is_refuted() || self.is_confirmed() {
            return;
        }
        self.runner.inputs.forget_scenario();
        let Some(runs) = self.runner.valid_runs(&mut scenario) else { return };
        if runs[New].violations.first().is_some_and(|violation| self.runner.inputs.is_between_sizes(violation)) {
            self.assume_precondition(&runs);
            return;
        }
        if self.may_fail_by_invented_zero(&runs) {
            self.doubt_new_branch(&runs[New]);
            return;
        }

        // The statements before an excerpt may have made an alias, as `p => a` does, or have filled a new cache.
        let needs_state = |run: &Execution| run.has_invented_target && !self.runner.is_formula || run.has_own_state;
        if self.runner.excerpt.is_some() && runs.iter().any(needs_state) {
            let reason = "the statements need a pointer or a new saved variable that earlier ones have set";
            self.runner.give_up(Obstacle::new(Cause::NotModelled, reason));
            return;
        }

        let comparison = compare_runs(runs.each_ref());
        // After a fault, the other differences may be only its consequences.
        let mut differences = fault(&runs[New]).map_or_else(|| comparison.differences.clone(), |fault| vec![fault]);
        if differences.is_empty() && self.findings.is_empty() && !scenario.reals.has_coincidences() {
            differences.extend(absorbed_rounding(&runs, &comparison.roots));
        }
        let is_rounding = |found: &Difference<'_>| matches!(found, Difference::Rounding(..) | Difference::Absorbed(_));
        let may_have_fewer_digits = self.accepts_rounding && differences.iter().any(is_rounding);
        if may_have_fewer_digits && !self.runner.records_precision {
            self.runner.records_precision = true;
            drop(runs);
            return self.test(scenario);
        }
        let narrowing = if may_have_fewer_digits && !scenario.reals.has_coincidences() {
            lost_digits(&runs, &comparison.roots)
        } else {
            None
        };

        self.runner.run_count += 1;
        self.note_lost_term(&runs, &comparison.roots, &scenario);
        self.differing_runs += usize::from(comparison.has_exact_difference() || fault(&runs[New]).is_some());
        let reports = explain(&self.runner, &runs, &differences);

        let pinned = self.runner.with_switches_pinned(&scenario, &runs.each_ref());
        let inputs = &self.runner.inputs;
        self.constants.extend(
            runs[New].constants.iter().filter(|(_, id)| inputs.is_size(*id)).map(|(name, id)| (*id, Rc::clone(name))),
        );
        if self.shortcuts.is_empty() {
            self.shortcuts = self.runner.shortcuts_in(&runs[New], false);
        }
        self.count(&runs, &comparison, &scenario, &pinned);
        self.note_new_uses(&runs, &pinned);

        let hazard = match (&runs[Old].hazard, &runs[New].hazard) {
            (None, Some(Hazard { site, message })) => Some(Obstacle::new(Cause::Hazard, message).at(New, *site)),
            _ => None,
        };
        let (flaws, doubtful_flaw) = new_flaws(&self.runner, &runs);
        let doubt = comparison.doubt;
        let guesses = if reports.is_empty() { Guesses::default() } else { self.guesses(&runs) };
        // Weighing the reports may need further runs, and so the memory of these.
        drop(runs);
        let objection = self.add_reports(reports, &pinned, &guesses);
        self.add_flaws(flaws);
        if self.runner.obstacle.is_none() {
            self.runner.obstacle = hazard.or(objection).or(doubt).or(doubtful_flaw).or(narrowing);
        }

        if self.has_enough_evidence() {
            self.steps_at_evidence.get_or_insert(self.runner.steps);
        } else {
            self.steps_at_evidence = None;
        }
    }

    /// Keeps the findings of the credible reports of a scenario. Returns the first objection to any other.
    fn add_reports(&mut self, reports: Vec<Report>, pinned: &Scenario, guesses: &Guesses<'p>) -> Option<Obstacle> {
        let mut first_objection = None;
        let mut size_objection = None;
        for Report { evidence, finding, objection, edit, is_forced } in reports {
            let is_known = self.findings.iter().any(|(known, other)| *known >= evidence && is_alike(&finding, other));
            let objection = match objection {
                // A forced path may be impossible, so the difference counts only if real inputs confirm it.
                None if is_forced => {
                    if let Some(edit) = &edit {
                        self.await_confirmation(edit.site, pinned);
                    }
                    let reason =
                        "the versions differ only in a run that forced its branches, and no test input reproduced this";
                    Some(Obstacle::new(Cause::ForcedComparison, reason))
                }
                // This check needs further runs, so it is made at most once for all reports.
                None if !is_known && finding.rule != &rules::ROUNDING_DIFFERS => {
                    size_objection.get_or_insert_with(|| self.objection_to_sizes(pinned, guesses)).clone()
                }
                objection => objection,
            };
            if let Some(objection) = objection {
                first_objection.get_or_insert(objection.against(finding, edit));
                continue;
            }

            // Enough refutations end the search, so one that may come from rounding or a forced path does not count.
            self.refuting_runs +=
                usize::from(evidence >= Evidence::Unlocated && finding.rule != &rules::ROUNDING_DIFFERS);
            if !is_known {
                self.findings.retain(|(_, other)| !is_alike(&finding, other));
                self.findings.push((evidence, finding));
                self.quotations.extend(edit.and_then(|edit| edit.quotation));
            }
        }
        first_objection
    }

    /// Keeps the findings for the certain flaws of a scenario.
    pub(super) fn add_flaws(&mut self, findings: Vec<Finding>) {
        self.refuting_runs += usize::from(findings.iter().any(|finding| finding.rule != &rules::ROUNDING_DIFFERS));
        for finding in findings {
            // A variable that lacks a clause breaks several rules.
            let is_same = |known: &Finding| {
                is_alike(&finding, known) || known.rule == finding.rule && known.shares_subject(&finding)
            };
            if !self.findings.iter().any(|(_, known)| is_same(known)) {
                self.findings.push((Evidence::True, finding));
            }
        }
    }

    /// Keeps a forced scenario, so that ordinary inputs for its difference are looked for later.
    fn await_confirmation(&mut self, edit: Site, scenario: &Scenario) {
        if self.unconfirmed.iter().all(|&(known, _)| known != edit)
            || !MAX_UNCONFIRMED.is_exceeded_by(self.unconfirmed.len() + 1)
        {
            self.unconfirmed.push((edit, scenario.clone()));
        }
    }

    /// Records a fault of the new version that a relation between two sizes avoids, and lets later runs satisfy it.
    /// For example, `a(1:m)` needs `m <= n` if the declaration is `a(n)`.
    fn assume_precondition(&mut self, runs: &[Execution; 2]) {
        // The program may always satisfy this relation. The other runs show whether that is all that changed.
        if self.precondition.is_none() && !runs[New].is_forced {
            self.precondition = explain(&self.runner, runs, fault(&runs[New]).as_slice()).pop();
        }
        for violation in &runs[New].violations {
            if self.runner.inputs.is_between_sizes(violation) {
                self.runner.inputs.avoid(violation);
            }
        }
    }

    /// Returns whether a fault of the new version may come from the inputs, and not from the change.
    fn may_fail_by_invented_zero(&self, runs: &[Execution; 2]) -> bool {
        // A division by an invented zero spoils a value in both versions, but only a branch on it halts the run.
        let has_zeros = !matches!(self.runner.inputs.scenario().reals, Reals::Positive | Reals::Signed);
        let has_halted = matches!(runs[New].halt, Some(Halt { kind: HaltKind::Fault(_), .. }));
        has_zeros && has_halted && runs[Old].outputs.iter().any(|output| !output.value.data.is_usable())
    }

    /// Objects to a changed statement that branches on a NaN. MAX ignores a NaN, but an IF does not.
    fn doubt_new_branch(&mut self, run: &Execution) {
        let Some(Halt { site, .. }) = run.halt else { return };
        let runner = &mut self.runner;
        if runner.coverage[New].goals.contains_key(&site) {
            let reason =
                "the versions may differ after a division by zero, because only the new one branches on its result";
            runner.obstacle.get_or_insert(Obstacle::new(Cause::UnusualInputs, reason).at(New, site));
        }
    }

    /// Adds the evidence of a scenario to the goals. `pinned` is the scenario with its switches fixed.
    fn count(&mut self, runs: &[Execution; 2], comparison: &RunComparison<'_>, scenario: &Scenario, pinned: &Scenario) {
        let agrees = !comparison.has_exact_difference() && fault(&runs[New]).is_none();
        let comparisons =
            runs.each_ref().map(|run| FxHashSet::from_iter(run.comparisons.iter().map(|(test, _)| test.exact)));

        let has_extra_comparison = |side: Side| !comparisons[side].is_subset(&comparisons[side.other()]);
        // Rewritten checks may end both runs before they have made the same comparisons.
        let ends_at_new_check = |side: Side| {
            let goal =
                self.runner.early_exit(side, &runs[side]).and_then(|test| self.runner.coverage[side].goals.get(&test));
            goal.is_some_and(|goal| goal.counterpart.is_none())
        };
        let has_other_comparisons = has_extra_comparison(Old)
            && has_extra_comparison(New)
            && !(ends_at_new_check(Old) && ends_at_new_check(New));

        let mut executed = Vec::new();
        let mut exact_inputs = Vec::new();
        for (side, run) in Side::enumerate(runs) {
            let (program, both_runs) = (self.runner.program(side), [run, &runs[side.other()]]);
            let coverage = &mut self.runner.coverage[side];
            coverage.goals.values_mut().for_each(|goal| goal.has_other_comparisons |= has_other_comparisons);
            let open_statements = coverage.open_statements(both_runs);
            let statements = [&coverage.effective_statements, &open_statements];
            let effects = RunEffects::new(run, &comparison.roots[side], &comparisons[side.other()], statements);
            coverage.observe(program, run, &self.runner.inputs, pinned, &effects);
            coverage.add_evidence(program, both_runs, scenario, agrees.then_some(&effects));
            executed
                .extend(coverage.goals.keys().filter(|site| run.executed.contains_key(site)).map(|&site| (side, site)));
            self.runner.follow(side, run, scenario);
            if side == Old {
                exact_inputs = effects.outputs.exact_inputs;
            }
        }

        self.runner.inputs.observe_limits(&runs[Old], &exact_inputs);
        self.scenarios.push((executed, pinned.clone()));
    }

    /// Adds the fault of the new version that a relation between two sizes avoids, if there was one.
    pub(super) fn add_precondition(&mut self) {
        let Some(Report { mut finding, objection, edit, .. }) = self.precondition.take() else { return };
        if let Some(objection) = objection {
            self.runner.obstacle.get_or_insert(objection.against(finding, edit));
            return;
        }
        if !self.has_difference() && self.runner.run_count > 0 {
            finding.rule = &rules::EFFECTS_DIFFER;
            finding.add_remark("The results are the same for the sizes that avoid this fault");
            finding.set_help(
                "correct the edit, or state the relation of the sizes under `[guard] assume` in camfort.toml",
            );
        }
        self.findings.insert(0, (Evidence::True, finding));
        self.quotations.extend(edit.and_then(|edit| edit.quotation));
    }
}
