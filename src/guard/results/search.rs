//! Chooses the runs of one procedure in one configuration.
//!
//! A few runs have random switches. Further ones are steered: each repeats the run that came closest to a changed
//! statement, with one of the inputs in its way changed. The runs that tested most are then repeated with other kinds
//! of reals, with forced comparisons, with each axis long, and under unusual conditions.

use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::Finding;
use camfort_interpreter::execution::Hazard;
use camfort_interpreter::inputs::{Assumption, Comparisons, Inputs, Reals, Scenario, Stress};
use camfort_interpreter::program::{ProgramUnit, Site};
use camfort_interpreter::{Execution, Halt, HaltKind};
use rustc_hash::FxHashSet;

use super::changes::Variant;
use super::differences::{Difference, RunComparison, compare_runs, fault, have_other_scalars};
use super::environment::Inlining;
use super::goal::{Gap, Goal};
use super::runner::{Obstacle, Runner};
use super::slips::{Influences, SlipTest};
use super::versions::{NEW, OLD};
use super::witness::Witness;
use crate::rules;

const RANDOM_RUNS: u64 = MODES.len() as u64;
const MAX_STEERED_RUNS: usize = 120;
/// The number of steered runs after which a statement is given up, unless they came closer to it.
const MAX_ATTEMPTS: u32 = 24;
/// The number of runs that are repeated with other reals, and the number of axes that get a long run.
const REPEATED_RUNS: usize = 3;
const MAX_LONG_RUNS: usize = 12;
/// The number of axes that get a run in which they are empty.
const MAX_EMPTY_RUNS: usize = 3;
/// The number of runs in which callees change switches, if a statement has moved. In any one of them, the new values
/// may keep that statement from running.
const RUNS_FOR_MOVED_CALLS: usize = 16;
/// The greatest length that two axes have at once.
const MAX_PAIRED_LENGTH: i64 = 70;
const MAX_BOUNDARIES: usize = 6;
/// The number of steps after which only the runs that every verdict needs are still made.
const MAX_STEPS: u64 = 60_000_000;
const MAX_FINDINGS: usize = 5;
const MAX_DIFFERING_RUNS: usize = 12;
/// The number of runs that are not repeated with slips, because the sweeps of the next few settle most operands.
const RUNS_WITHOUT_SLIPS: usize = 2;

/// The kinds of reals and of comparisons, in the order in which runs use them. The last also reverses loops.
const MODES: [(Reals, Comparisons); 12] = [
    (Reals::Positive, Comparisons::True),
    (Reals::Signed, Comparisons::True),
    (Reals::Ties, Comparisons::True),
    (Reals::Positive, Comparisons::ForcedByDifference),
    (Reals::Sparse, Comparisons::True),
    (Reals::MixedMagnitudes, Comparisons::True),
    (Reals::NearConstants, Comparisons::True),
    (Reals::Signed, Comparisons::ForcedByDifference),
    (Reals::Masks, Comparisons::True),
    (Reals::SmallLimits, Comparisons::True),
    (Reals::Outliers, Comparisons::True),
    (Reals::Positive, Comparisons::True),
];
/// The position in [`MODES`] of positive reals with forced comparisons.
const FORCED_MODE: usize = 3;

/// The strength of the evidence for a finding. A stronger one replaces a weaker one at the same place.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Evidence {
    /// Rounding alone decided a comparison, so the difference may be one of rounding.
    RoundedDecision,
    Forced,
    /// The run is real, but does not single out a value that the old version never computes, so the blame is vague.
    Unlocated,
    True,
}

pub(super) struct Search<'p> {
    pub(super) runner: Runner<'p>,
    /// The valid scenarios, each with the number of changed statements that it executed.
    scenarios: Vec<(usize, Scenario)>,
    /// See [`compare_runs`].
    has_new_words: [bool; 2],
    differing_runs: usize,
    pub(super) findings: Vec<(Evidence, Finding)>,
    /// The first fault of the new version that a relation between two sizes avoids.
    pub(super) precondition: Option<Finding>,
}

impl<'p> Search<'p> {
    pub(super) fn new(variant: Variant<'p>, assumptions: &'p [Assumption]) -> Self {
        let words = variant.changed_words();
        Search {
            runner: Runner::new(variant, assumptions),
            scenarios: Vec::new(),
            has_new_words: [OLD, NEW].map(|side| !words[side].is_subset(&words[1 - side])),
            differing_runs: 0,
            findings: Vec::new(),
            precondition: None,
        }
    }

    /// Returns the changed statements of one version that do not count.
    pub(super) fn gaps(&self, side: usize) -> Vec<(Site, Gap)> {
        let mut gaps = self.runner.coverage[side].gaps(self.runner.program(side));
        if let Some(site) = self.only_deviation(side) {
            gaps.retain(|&(other, _)| other != site);
            gaps.insert(0, (site, Gap::OtherValues));
        }
        gaps
    }

    /// Returns the statement that has computed other values than before, if all else is the same in both versions.
    fn only_deviation(&self, side: usize) -> Option<Site> {
        let coverage = &self.runner.coverage;
        let mut others = coverage[side].goals.iter().filter(|(_, goal)| !goal.is_in_step());
        let (&site, goal) = others.next()?;
        let is_alone =
            others.next().is_none() && coverage[1 - side].goals.values().all(|own| own.counterpart.is_some());
        (is_alone && goal.has_deviated).then_some(site)
    }

    pub(super) fn run(&mut self) {
        for index in 0..RANDOM_RUNS {
            let scenario = self.in_mode(&Scenario { seed: index, ..Scenario::default() }, index as usize);
            if index < 2 || !self.is_exhausted() {
                self.test(scenario);
            }
        }
        for index in 0..MAX_STEERED_RUNS {
            let Some(scenario) = self.steered(index).filter(|_| !self.is_exhausted()) else { break };
            self.test(scenario);
        }
        let mut best = self.scenarios.clone();
        best.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
        for (rank, (_, scenario)) in best.iter().take(REPEATED_RUNS).enumerate() {
            for mode in (0..MODES.len()).filter(|mode| rank == 0 || mode % 2 == rank % 2) {
                if rank == 0 || !self.is_exhausted() {
                    let scenario = self.in_mode(scenario, mode);
                    self.test(scenario);
                }
            }
        }
        self.test_boundaries();
        self.test_ties();
        if let Some((_, scenario)) = best.first() {
            self.test_long_axes(scenario);
            self.test_stresses(scenario);
        }
    }

    /// Repeats a run in which a changed condition mattered, with other values of its switches. These include the value
    /// at which a comparison changes its outcome, and its two neighbours.
    fn test_boundaries(&mut self) {
        let goals = self
            .runner
            .coverage
            .iter()
            .rev()
            .flat_map(|coverage| coverage.goals.values())
            .filter(|goal| !goal.switches.is_empty());
        let conditions =
            goals.filter_map(|goal| Some((goal.first_success.clone()?, goal.switches.clone(), goal.boundary)));
        let (mut conditions, mut seen) = (Vec::from_iter(conditions), FxHashSet::default());
        conditions.retain(|(_, switches, boundary)| seen.insert((switches.clone(), *boundary)));
        for (success, switches, boundary) in conditions.into_iter().take(MAX_BOUNDARIES) {
            for offset in [-1, 0, 1, -1, 1] {
                let mut scenario = self.in_mode(&success, 0);
                for &input in &switches {
                    if self.runner.random().is_multiple_of(2) {
                        self.runner.change(&mut scenario, input);
                    }
                }
                scenario.pinned.extend(boundary.map(|(input, value)| (input, value.saturating_add(offset))));
                if !self.is_exhausted() {
                    self.test(scenario);
                }
            }
        }
    }

    /// Repeats a run in which a changed condition on numbers mattered, with inputs that may make its operands equal.
    fn test_ties(&mut self) {
        let goals =
            self.runner.coverage[NEW].goals.values().filter(|goal| goal.has_condition && goal.switches.is_empty());
        for success in Vec::from_iter(goals.filter_map(|goal| goal.first_success.clone()).take(REPEATED_RUNS)) {
            for reals in [Reals::Ties, Reals::NearConstants, Reals::NearConstants].repeat(3) {
                if !self.is_exhausted() {
                    let scenario = Scenario { reals, ..self.in_mode(&success, 0) };
                    self.test(scenario);
                }
            }
        }
    }

    /// Gives each axis one long run, and runs with each kind of remainder if a changed loop has a stride. If the code
    /// may have tiles, pairs of the first axes get a long run too.
    fn test_long_axes(&mut self, scenario: &Scenario) {
        let axes = self.runner.inputs.long_axes();
        let mut runs = Vec::from_iter(axes.iter().take(MAX_LONG_RUNS).map(|&axis| vec![axis]));
        let strides = self.runner.coverage[OLD].strides.union(&self.runner.coverage[NEW].strides);
        for length in BTreeSet::from_iter(strides.copied().flat_map(Inputs::lengths_around)) {
            runs.extend(axes.iter().take(MAX_LONG_RUNS).map(|&(axis, _)| vec![(axis, length)]));
        }
        let pairs = [(0, 1), (0, 2), (1, 2)]
            .into_iter()
            .filter_map(|(first, second)| Some(vec![*axes.get(first)?, *axes.get(second)?]));
        runs.extend(
            pairs.filter(|pair| {
                self.runner.inputs.has_tiles() && pair[0].1 <= MAX_PAIRED_LENGTH && !self.is_exhausted()
            }),
        );
        self.runner.coverage.iter_mut().flat_map(|coverage| coverage.goals.values_mut()).for_each(Goal::retry_bounds);
        for long_axes in runs {
            let mut scenario = self.in_mode(scenario, 0);
            scenario.pinned.extend(long_axes);
            self.test(scenario);
        }
    }

    /// Repeats a run under conditions that the program may never meet. A difference then proves nothing either way.
    fn test_stresses(&mut self, scenario: &Scenario) {
        let mut goals = self.runner.coverage.iter().flat_map(|coverage| coverage.goals.values());
        let count = if goals.any(|goal| goal.is_moved) { RUNS_FOR_MOVED_CALLS } else { 1 };
        let changed_by_calls =
            std::iter::repeat_n(Stress::ChangedByCalls, if self.runner.has_opaque_calls { count } else { 0 });
        for stress in self.runner.inputs.stresses(MAX_EMPTY_RUNS).into_iter().chain(changed_by_calls) {
            if self.is_settled() {
                return;
            }
            let mut scenario = Scenario { stress: Some(stress), ..self.in_mode(scenario, 0) };
            let Some(runs) = self.runner.optional_runs(&mut scenario) else { continue };
            let comparison = compare_runs(runs.each_ref(), self.has_new_words);
            let fails = fault(&runs[NEW]).is_some();
            let (differs, condition) = match stress {
                // Code that peels off the first level assumes that there is one, as the programs that run it do.
                Stress::EmptyLoop(_) => (!fails && have_other_scalars(runs.each_ref()), "a loop is empty"),
                Stress::LargeValues => {
                    (fails || comparison.has_exact_difference(), "integers are very large or strings are long")
                }
                Stress::ChangedByCalls => (
                    fails || comparison.has_exact_difference(),
                    "a callee that was not executed changes all that it may",
                ),
                Stress::Unallocated => (fails, "an assignment must allocate its target"),
            };
            if differs {
                self.runner.obstacle = Some(Obstacle::new(format!("the versions differ if {condition}")));
            }
        }
    }

    /// Returns whether the verdict can no longer be "same".
    fn is_settled(&self) -> bool {
        self.runner.obstacle.is_some() || self.findings.iter().any(|(_, own)| own.rule != &rules::ROUNDING_DIFFERS)
    }

    fn is_exhausted(&self) -> bool {
        let differences = self.findings.iter().filter(|(_, finding)| finding.rule != &rules::ROUNDING_DIFFERS);
        self.runner.steps > MAX_STEPS || differences.count() >= MAX_FINDINGS || self.is_refuted()
    }

    /// Returns whether enough runs have shown other results. Further runs are unlikely to find another cause.
    fn is_refuted(&self) -> bool {
        self.differing_runs >= MAX_DIFFERING_RUNS
    }

    /// Returns a scenario with the same sizes and switches, and new reals.
    fn in_mode(&mut self, scenario: &Scenario, mode: usize) -> Scenario {
        let ((reals, comparisons), real_seed) = (MODES[mode % MODES.len()], self.runner.random());
        Scenario {
            real_seed,
            reals,
            comparisons,
            is_first_call: real_seed % 2 == 0,
            reverses_concurrent_loops: (mode + 1).is_multiple_of(MODES.len()),
            ..scenario.clone()
        }
    }

    /// Returns the steered scenario with this index, for the open goal that has had the fewest attempts.
    fn steered(&mut self, index: usize) -> Option<Scenario> {
        let open = [OLD, NEW].into_iter().flat_map(|side| {
            self.runner.coverage[side].gaps(self.runner.program(side)).into_iter().map(move |(site, _)| (side, site))
        });
        let (side, site) = open.min_by_key(|(side, site)| self.runner.coverage[*side].goals[site].attempts)?;
        let (random, goal) = (self.runner.random(), &self.runner.coverage[side].goals[&site]);
        if goal.attempts >= MAX_ATTEMPTS {
            return None;
        }
        let (lead, attempts) = (goal.lead.clone(), goal.attempts);
        // Positive reals are the least likely to make the old version fail.
        let promising = goal.promising_mode.and_then(|mode| MODES.iter().position(|&own| own == mode));
        let mode = [promising.unwrap_or(0), FORCED_MODE, index / 3][index % 3];
        // The goals with the same obstacle share their attempts.
        let goals = self.runner.coverage[side].goals.values_mut();
        goals
            .filter(|goal| goal.lead.as_ref().map(|own| own.obstacle) == lead.as_ref().map(|own| own.obstacle))
            .for_each(|goal| goal.attempts += 1);
        let Some(mut lead) = lead.filter(|_| attempts % 4 != 3) else {
            return Some(self.in_mode(&Scenario { seed: random, ..Scenario::default() }, mode));
        };
        let choice = if attempts == 0 { 0 } else { random as usize };
        if let Some((input, value)) = lead.boundary.filter(|_| attempts < 3) {
            lead.scenario.pinned.insert(input, value.saturating_add([0, 1, -1][attempts as usize]));
        } else if let Some(&input) = lead.inputs.get(choice % lead.inputs.len().max(1)) {
            self.runner.change(&mut lead.scenario, input);
        }
        Some(self.in_mode(&lead.scenario, mode))
    }

    fn test(&mut self, mut scenario: Scenario) {
        if self.runner.has_given_up() || self.is_refuted() {
            return;
        }
        self.runner.inputs.forget_scenario();
        let Some(runs) = self.runner.valid_runs(&mut scenario).filter(|runs| self.is_comparable(runs)) else { return };
        self.runner.run_count += 1;
        let comparison = compare_runs(runs.each_ref(), self.has_new_words);
        let mut findings = self.explain(&runs, &comparison.differences);
        let is_clear_difference = |(evidence, finding): &(Evidence, Finding)| {
            *evidence >= Evidence::Unlocated && finding.rule == &rules::RESULTS_DIFFER
        };
        self.differing_runs += usize::from(findings.iter().any(is_clear_difference));
        let pinned = self.runner.with_switches_pinned(&scenario, &runs.each_ref());
        self.count(&runs, &comparison, &scenario, &pinned);
        let mut doubt = comparison.doubt;
        if let (None, Some(Hazard { site, message })) = (&runs[OLD].hazard, &runs[NEW].hazard) {
            self.runner.obstacle.get_or_insert_with(|| Obstacle { reason: message.clone(), place: Some((NEW, *site)) });
        }
        drop(runs);
        findings.retain(|(evidence, finding)| {
            !self.findings.iter().any(|(known, other)| known >= evidence && is_alike(finding, other))
        });
        let has_new_difference = findings.iter().any(|(_, finding)| finding.rule != &rules::ROUNDING_DIFFERS);
        if scenario.comparisons != Comparisons::True && has_new_difference && !self.is_confirmed(&pinned) {
            // Rounding does not depend on the way in which the statement was reached.
            let reason = "the versions differ only when comparisons of reals are forced, which no inputs confirmed";
            findings.retain(|(_, finding)| finding.rule == &rules::ROUNDING_DIFFERS);
            doubt = doubt.or(Some(reason.to_owned()));
        }
        for (evidence, finding) in findings {
            self.findings.retain(|(_, other)| !is_alike(&finding, other));
            self.findings.push((evidence, finding));
        }
        self.runner.obstacle = self.runner.obstacle.take().or(doubt.map(Obstacle::new));
    }

    /// Returns whether a fault of the new version, if it has one, can be blamed on the change.
    fn is_comparable(&mut self, runs: &[Execution; 2]) -> bool {
        let violations = &runs[NEW].violations;
        if violations.first().is_some_and(|violation| self.runner.inputs.is_between_sizes(violation)) {
            // The program may always satisfy this relation. The other runs show whether that is all that changed.
            self.precondition =
                self.precondition.take().or_else(|| self.explain(runs, &[]).pop().map(|(_, finding)| finding));
            for violation in violations {
                if self.runner.inputs.is_between_sizes(violation) {
                    self.runner.inputs.avoid(violation);
                }
            }
            return false;
        }
        // A division by an invented zero spoils a value in both versions, but only a branch on it halts the run.
        let has_zeros = !matches!(self.runner.inputs.scenario().reals, Reals::Positive | Reals::Signed);
        let has_halted = matches!(runs[NEW].halt, Some(Halt { kind: HaltKind::Fault(_), .. }));
        !(has_zeros && has_halted && runs[OLD].outputs.iter().any(|output| !output.value.data.is_usable()))
    }

    /// Adds the evidence of a scenario to the goals. `pinned` is the scenario with its switches fixed.
    fn count(&mut self, runs: &[Execution; 2], comparison: &RunComparison<'_>, scenario: &Scenario, pinned: &Scenario) {
        let agrees = !comparison.has_exact_difference() && fault(&runs[NEW]).is_none();
        let may_repeat = !self.is_settled() && self.runner.run_count > RUNS_WITHOUT_SLIPS;
        let influences = [OLD, NEW].map(|side| Influences::new(&runs[side], &comparison.roots[side]));
        let is_own = |side: usize| !runs[side].comparisons.is_subset(&runs[1 - side].comparisons);
        let (has_other_comparisons, mut executed_count) = (is_own(OLD) && is_own(NEW), 0);
        for (side, influences) in influences.iter().enumerate() {
            let runner = &mut self.runner;
            runner.coverage[side].observe(&runs[side], &runner.inputs, pinned, influences);
            let mut goals = std::mem::take(&mut runner.coverage[side].goals);
            let mut test = SlipTest { runner, runs: runs.each_ref(), side, influences, may_repeat };
            for (&site, goal) in &mut goals {
                goal.has_other_comparisons |= has_other_comparisons;
                let has_run = runs[side].executed.contains_key(&site);
                if goal.compare_digests([&runs[side], &runs[1 - side]], site) && agrees && has_run {
                    test.test(site, goal);
                }
                executed_count += usize::from(has_run);
            }
            self.runner.coverage[side].goals = goals;
            self.runner.follow(side, &runs[side], scenario);
        }
        // This may change the inputs of the scenario, so it must follow the runs with slips.
        self.runner.inputs.observe_limits(&runs[OLD], &influences[OLD].sensitive);
        self.scenarios.push((executed_count, pinned.clone()));
    }

    /// Returns whether the versions also differ if comparisons are forced in the other way. Each way alone tells apart
    /// some formulas that are equal for all real numbers.
    fn is_confirmed(&mut self, scenario: &Scenario) -> bool {
        (0..4).any(|_| {
            let real_seed = self.runner.random();
            let mut scenario = Scenario { comparisons: Comparisons::ForcedByOrder, real_seed, ..scenario.clone() };
            self.runner.valid_runs(&mut scenario).is_some_and(|runs| {
                compare_runs(runs.each_ref(), self.has_new_words).has_exact_difference() || fault(&runs[NEW]).is_some()
            })
        })
    }

    fn explain(&self, runs: &[Execution; 2], differences: &[Difference<'_>]) -> Vec<(Evidence, Finding)> {
        let is_edited = |site: Site| {
            let own_goal = self.runner.coverage[NEW].goals.get(&site).map(|goal| !goal.is_moved);
            own_goal.unwrap_or_else(|| {
                let file = self.runner.variant.pair.programs[NEW].file(site.file);
                let unit = file.and_then(|file| Some(ProgramUnit { file, id: file.tree.unit_of[site.statement]? }));
                let is_changed = |unit: ProgramUnit<'_>| {
                    self.runner.environments[NEW].decisions.borrow().get(&unit.key()) == Some(&Inlining::Changed)
                        && self.runner.variant.changed_statements(NEW, unit).iter().any(|own| own.id == site.statement)
                };
                unit.is_some_and(is_changed)
            })
        };
        let witness =
            Witness { variant: self.runner.variant, runs, inputs: &self.runner.inputs, is_edited: &is_edited };
        let evidence = match (runs.iter().any(|run| run.is_forced), runs.iter().any(|run| run.has_rounded_decision)) {
            (_, true) => Evidence::RoundedDecision,
            (true, _) => Evidence::Forced,
            _ => Evidence::True,
        };
        // If many inputs are equal, a wrong value may also be one that the old version computes elsewhere.
        let has_coincidences = self.runner.inputs.scenario().reals.has_coincidences();
        let weigh = |difference: &Difference<'_>| match difference {
            Difference::Value(_, new) if has_coincidences || witness.first_new_value(new.value.trace).is_none() => {
                evidence.min(Evidence::Unlocated)
            }
            _ => evidence,
        };
        let mut findings = match fault(&runs[NEW]) {
            // The values after a fault mean nothing.
            Some((site, message, trace)) => vec![(evidence, witness.explain_fault(site, message, trace))],
            None => differences.iter().map(|difference| (weigh(difference), witness.explain(difference))).collect(),
        };
        for (name, obstacle) in BTreeMap::from_iter(runs.iter().flat_map(|run| &run.obstacles)) {
            let remark = format!("The runs do not use the definition of '{name}': {obstacle}");
            findings.iter_mut().for_each(|(_, finding)| finding.add_remark(remark.clone()));
        }
        findings
    }
}

pub(super) fn is_alike(first: &Finding, second: &Finding) -> bool {
    first.rule == second.rule
        && (&first.location.path, first.location.start.line) == (&second.location.path, second.location.start.line)
}
