//! Chooses the runs of one procedure in one configuration.
//!
//! A few runs have random switches. Further ones are steered: each repeats the run that came closest to a changed
//! statement, with one of the inputs in its way changed. The runs that tested most are then repeated with other kinds
//! of reals, with forced comparisons, with each axis long, and under unusual conditions.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Note};
use camfort_interpreter::execution::{Budget, Hazard};
use camfort_interpreter::inputs::{Assumption, Comparisons, InputId, Inputs, Reals, Scenario, Stress};
use camfort_interpreter::program::Site;
use camfort_interpreter::{Execution, Halt, HaltKind};
use camfort_source::limits;
use rustc_hash::FxHashSet;

use super::cause::Cause;
use super::credibility::{guessed_bounds, last_name};
use super::differences::{RunComparison, compare_runs, fault, have_other_scalars};
use super::goal::{Gap, Goal};
use super::obstacle::Obstacle;
use super::report::{Evidence, Report, explain, is_alike};
use super::runner::Runner;
use super::slips::{Influences, SlipTest};
use super::variant::Variant;
use crate::rules;
use crate::side::Side::{self, New, Old};

const RANDOM_RUNS: u64 = MODES.len() as u64;
const MAX_STEERED_RUNS: usize = 120;
/// The number of steered runs after which a statement is given up, unless they came closer to it.
const MAX_ATTEMPTS: u32 = 24;
/// The number of runs that are repeated with other reals, and the number of axes that get a long run, or one with
/// their true size.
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
const MAX_FINDINGS: usize = 5;
/// The number of unconfirmed scenarios beyond which only those for a further edit are kept.
const MAX_UNCONFIRMED: usize = 4;
/// The numbers of runs with a credible difference, and with any difference, after which the search ends.
const MAX_REFUTING_RUNS: usize = 6;
const MAX_DIFFERING_RUNS: usize = 30;
/// The positions in [`MODES`] of the runs that look for inputs which confirm a forced run.
const CONFIRMING_MODES: [usize; 16] = [0, 6, 0, 5, 0, 1, 6, 0, 2, 0, 5, 6, 0, 9, 10, 0];
/// The number of further steps after which the search ends, once statements that were only edited in place have all
/// been tested and have always computed the same values.
const MAX_CONFIRMING_STEPS: u64 = 2_000_000;
/// The number of runs of a procedure in which nothing changed.
const UNCHANGED_RUNS: u64 = 4;
/// The number of runs that are not repeated with slips, because the sweeps of the next few settle most operands.
const RUNS_WITHOUT_SLIPS: usize = 2;

/// The kinds of reals and of comparisons, in the order in which runs use them. The last also reverses loops.
const MODES: [(Reals, Comparisons); 12] = [
    (Reals::Positive, Comparisons::True),
    (Reals::Signed, Comparisons::True),
    (Reals::Ties, Comparisons::True),
    (Reals::Positive, Comparisons::Forced),
    (Reals::Sparse, Comparisons::True),
    (Reals::MixedMagnitudes, Comparisons::True),
    (Reals::NearConstants, Comparisons::True),
    (Reals::Signed, Comparisons::Forced),
    (Reals::Masks, Comparisons::True),
    (Reals::SmallLimits, Comparisons::True),
    (Reals::Outliers, Comparisons::True),
    (Reals::Positive, Comparisons::True),
];
/// The position in [`MODES`] of positive reals with forced comparisons.
const FORCED_MODE: usize = 3;

/// The runs of one procedure in one configuration, with the findings so far.
pub(super) struct Search<'p> {
    pub(super) runner: Runner<'p>,
    /// The valid scenarios, each with the number of changed statements that it executed.
    scenarios: Vec<(usize, Scenario)>,
    /// The numbers of runs with a credible difference of values, and with any difference.
    refuting_runs: usize,
    pub(super) differing_runs: usize,
    /// The forced scenarios whose differences no ordinary inputs have confirmed, each with the edit that it blames.
    unconfirmed: Vec<(Site, Scenario)>,
    /// The number of steps at which the search [had enough evidence](Search::has_enough_evidence), if it has.
    steps_at_evidence: Option<u64>,
    /// The named sizes that were reduced.
    constants: BTreeMap<InputId, Rc<str>>,
    /// The clauses that describe the shortcuts of the first run that took any.
    pub(super) shortcuts: Vec<String>,
    pub(super) findings: Vec<(Evidence, Finding)>,
    /// The notes of the findings that quote the old version of a marked statement.
    pub(super) quotations: Vec<Note>,
    /// The first fault of the new version that a relation between two sizes avoids.
    precondition: Option<Report>,
}

impl<'p> Search<'p> {
    pub(super) fn new(variant: Variant<'p>, assumptions: &'p [Assumption], budget: Budget) -> Self {
        Search {
            runner: Runner::new(variant, assumptions, budget),
            scenarios: Vec::new(),
            refuting_runs: 0,
            differing_runs: 0,
            unconfirmed: Vec::new(),
            steps_at_evidence: None,
            constants: BTreeMap::new(),
            shortcuts: Vec::new(),
            findings: Vec::new(),
            quotations: Vec::new(),
            precondition: None,
        }
    }

    /// Returns the changed statements of one version that do not count.
    pub(super) fn gaps(&self, side: Side) -> Vec<(Site, Gap)> {
        let mut gaps = self.runner.coverage[side].gaps(self.runner.program(side));
        if let Some(site) = self.only_deviation(side) {
            gaps.retain(|&(other, _)| other != site);
            gaps.insert(0, (site, Gap::OtherValues));
        }
        gaps
    }

    /// Returns the statement that has computed other values than before, if all else is the same in both versions.
    fn only_deviation(&self, side: Side) -> Option<Site> {
        let coverage = &self.runner.coverage;
        let mut others = coverage[side].goals.iter().filter(|(_, goal)| !goal.is_in_step());
        let (&site, goal) = others.next()?;
        let is_alone =
            others.next().is_none() && coverage[side.other()].goals.values().all(|other| other.counterpart.is_some());
        (is_alone && goal.has_deviated).then_some(site)
    }

    /// Makes the few runs that show whether an unchanged procedure differs from itself.
    pub(super) fn run_unchanged(&mut self) {
        for index in 0..UNCHANGED_RUNS {
            let scenario = self.in_mode(&Scenario { seed: index, ..Scenario::default() }, index as usize);
            self.test(scenario);
        }
    }

    /// Makes all runs of a changed procedure.
    pub(super) fn run(&mut self) {
        for index in 0..RANDOM_RUNS {
            let scenario = self.in_mode(&Scenario { seed: index, ..Scenario::default() }, index as usize);
            if index < 2 || !self.is_exhausted() {
                self.test(scenario);
            }
        }

        for index in 0..MAX_STEERED_RUNS {
            let Some(scenario) = self.steered(index) else { break };
            if self.is_exhausted() {
                break;
            }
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
            for scenario in self.with_true_sizes(scenario) {
                self.test_optional(scenario);
            }
            self.test_stresses(scenario);
        }
        self.confirm_forced_runs();
        self.add_precondition();

        if !self.has_enough_evidence() {
            return;
        }
        // With enough evidence, the end of the budget is a shortcut and not an obstacle.
        let shortage = self.runner.shortage.take();
        if shortage.is_some() || self.is_confirmed() {
            self.shortcuts.push(format!("the search ended after {}", counted(self.runner.run_count, "long run")));
        }
    }

    /// Looks for ordinary inputs that show the differences of the forced runs.
    fn confirm_forced_runs(&mut self) {
        let unconfirmed = std::mem::take(&mut self.unconfirmed);
        for (mode, (site, forced)) in CONFIRMING_MODES.into_iter().zip(unconfirmed.iter().cycle()) {
            if self.has_difference() || self.runner.has_given_up() {
                return;
            }
            let mut scenario = self.in_mode(forced, mode);
            self.runner.pursue(New, *site, &mut scenario);
            self.differing_runs = self.differing_runs.min(MAX_DIFFERING_RUNS - 1);
            self.test(scenario);
        }
    }

    /// Returns a variation of a scenario for each reduced size, in which that size has its true value.
    fn with_true_sizes(&self, scenario: &Scenario) -> Vec<Scenario> {
        let sizes = self.constants.keys().filter_map(|&id| Some((id, self.runner.inputs.true_value(id)?)));
        let vary = |(id, value)| {
            let mut scenario = Scenario { reals: Reals::Positive, comparisons: Comparisons::True, ..scenario.clone() };
            scenario.pinned.insert(id, value);
            scenario
        };
        sizes.take(MAX_LONG_RUNS).map(vary).collect()
    }

    /// Tests a scenario whose runs may be too long, which is then no obstacle.
    fn test_optional(&mut self, mut scenario: Scenario) {
        if self.is_settled() || self.is_confirmed() {
            return;
        }
        let is_possible = self.runner.optional_runs(&mut scenario).is_some();
        if is_possible {
            self.test(scenario);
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
        let mut conditions = Vec::from_iter(conditions);
        let mut seen = FxHashSet::default();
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
            self.runner.coverage[New].goals.values().filter(|goal| goal.has_condition && goal.switches.is_empty());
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
        // An unrolled loop such as `do i = 1, n, 4` takes another path for each remainder of `n`.
        let strides = self.runner.coverage[Old].strides.union(&self.runner.coverage[New].strides);
        for length in BTreeSet::from_iter(strides.copied().flat_map(Inputs::lengths_around)) {
            runs.extend(axes.iter().take(MAX_LONG_RUNS).map(|&(axis, _)| vec![(axis, length)]));
        }
        let pairs = [(0, 1), (0, 2), (1, 2)]
            .into_iter()
            .filter_map(|(first, second)| Some(vec![*axes.get(first)?, *axes.get(second)?]));
        if self.runner.inputs.has_tiles() && !self.is_exhausted() {
            runs.extend(pairs.filter(|pair| pair[0].1 <= MAX_PAIRED_LENGTH));
        }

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
            if self.is_settled() || self.is_confirmed() {
                return;
            }
            let mut scenario = Scenario { stress: Some(stress), ..self.in_mode(scenario, 0) };
            let Some(runs) = self.runner.optional_runs(&mut scenario) else { continue };
            let comparison = compare_runs(runs.each_ref());
            let fails = fault(&runs[New]).is_some();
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
                self.runner.obstacle =
                    Some(Obstacle::new(Cause::UnusualInputs, format!("the versions differ if {condition}")));
            }
        }
    }

    /// Returns whether all changes are edits in place that count, and that have computed the same values in every run.
    /// The rest of the procedure then does the same in both versions, so further runs test only these formulas.
    fn has_enough_evidence(&self) -> bool {
        let mut goals = self.runner.coverage.iter().flat_map(|coverage| coverage.goals.values());
        self.runner.run_count > 0
            && self.differing_runs == 0
            && !self.is_settled()
            && goals.all(|goal| {
                goal.is_in_step()
                    && !goal.has_condition
                    && !goal.is_moved
                    && goal.has_run
                    && goal.open_check().is_none()
            })
            && !self.runner.coverage[New].goals.is_empty()
    }

    /// Returns whether the search has gone on for long enough since it had enough evidence.
    fn is_confirmed(&self) -> bool {
        self.steps_at_evidence.is_some_and(|steps| limits::exceeds!(self.runner.steps - steps, MAX_CONFIRMING_STEPS))
    }

    /// Returns whether the verdict can no longer be "same".
    fn is_settled(&self) -> bool {
        self.runner.obstacle.is_some() || self.has_difference()
    }

    /// Returns whether a credible run has differed by more than rounding.
    pub(super) fn has_difference(&self) -> bool {
        self.findings.iter().any(|(_, finding)| finding.rule != &rules::ROUNDING_DIFFERS)
    }

    /// Returns whether only the indispensable runs should still be made.
    fn is_exhausted(&self) -> bool {
        let differences = self.findings.iter().filter(|(_, finding)| finding.rule != &rules::ROUNDING_DIFFERS);
        self.runner.is_spent() || self.runner.has_given_up() || differences.count() >= MAX_FINDINGS || self.is_refuted()
    }

    /// Returns whether enough runs have shown other results. Further runs are unlikely to find another cause.
    fn is_refuted(&self) -> bool {
        self.refuting_runs >= MAX_REFUTING_RUNS
            || self.differing_runs >= MAX_DIFFERING_RUNS
            || self.has_difference() && self.runner.is_spent()
    }

    /// Returns a scenario with the same sizes and switches, and new reals.
    fn in_mode(&mut self, scenario: &Scenario, mode: usize) -> Scenario {
        let (reals, comparisons) = MODES[mode % MODES.len()];
        let real_seed = self.runner.random();
        Scenario {
            real_seed,
            reals,
            comparisons,
            is_first_call: real_seed.is_multiple_of(2),
            reverses_concurrent_loops: (mode + 1).is_multiple_of(MODES.len()),
            ..scenario.clone()
        }
    }

    /// Returns the open goal that has had the fewest attempts, unless all have had their share.
    fn least_tried_goal(&self) -> Option<(Side, Site)> {
        let mut open = Vec::new();
        for (side, coverage) in Side::enumerate(&self.runner.coverage) {
            for (site, _) in coverage.gaps(self.runner.program(side)) {
                let goal = &coverage.goals[&site];
                // No input changes a fixed decision directly, so it gets fewer attempts.
                let is_fixed = goal.lead.as_ref().is_some_and(|lead| lead.is_fixed);
                let max_attempts = if is_fixed { MAX_ATTEMPTS / 3 } else { MAX_ATTEMPTS };
                if goal.attempts < max_attempts {
                    open.push((goal.attempts, (side, site)));
                }
            }
        }
        open.into_iter().min_by_key(|&(attempts, _)| attempts).map(|(_, goal)| goal)
    }

    /// Returns the steered scenario with this index, for the open goal that has had the fewest attempts.
    fn steered(&mut self, index: usize) -> Option<Scenario> {
        let (side, site) = self.least_tried_goal()?;
        let random = self.runner.random();
        let goal = &self.runner.coverage[side].goals[&site];

        let lead = goal.lead.clone();
        let attempts = goal.attempts;

        // Positive reals are the least likely to make the old version fail.
        let promising = goal.promising_mode.and_then(|mode| MODES.iter().position(|&candidate| candidate == mode));
        let mode = [promising.unwrap_or(0), FORCED_MODE, index / 3][index % 3];

        // The goals with the same obstacle share their attempts.
        let obstacle = lead.as_ref().map(|lead| lead.obstacle);
        for goal in self.runner.coverage[side].goals.values_mut() {
            if goal.lead.as_ref().map(|lead| lead.obstacle) == obstacle {
                goal.attempts += 1;
            }
        }

        // Every third attempt repairs the inputs test by test, every fourth starts afresh, and the others change one
        // input of the run that came closest.
        if attempts % 3 == 2 {
            let start = lead.map_or_else(|| Scenario { seed: random, ..Scenario::default() }, |lead| lead.scenario);
            let mut scenario = self.in_mode(&start, 0);
            self.runner.pursue(side, site, &mut scenario);
            return Some(scenario);
        }
        let mut lead = match lead {
            Some(lead) if attempts % 4 != 3 => lead,
            _ => return Some(self.in_mode(&Scenario { seed: random, ..Scenario::default() }, mode)),
        };
        let choice = if attempts == 0 { 0 } else { random as usize };
        if let Some((input, value)) = lead.boundary
            && attempts < 5
        {
            // For `if (k > 3)`, the attempts 0, 1 and 4 try 3, 4 and 2. The attempts between them have returned above.
            lead.scenario.pinned.insert(input, value.saturating_add([0, 1, 0, 0, -1][attempts as usize]));
        } else if let Some(&input) = lead.inputs.get(choice % lead.inputs.len().max(1)) {
            self.runner.change(&mut lead.scenario, input);
        }
        Some(self.in_mode(&lead.scenario, mode))
    }

    /// Runs both versions in a scenario, and records their differences and the evidence for the goals.
    fn test(&mut self, mut scenario: Scenario) {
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
            return;
        }

        self.runner.run_count += 1;
        let comparison = compare_runs(runs.each_ref());
        let differences = fault(&runs[New]).map_or_else(|| comparison.differences.clone(), |fault| vec![fault]);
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

        let hazard = match (&runs[Old].hazard, &runs[New].hazard) {
            (None, Some(Hazard { site, message })) => Some(Obstacle::new(Cause::Hazard, message).at(New, *site)),
            _ => None,
        };
        let doubt = comparison.doubt;
        let guessed_array = self.guessed_array(&runs);
        // Weighing the reports may need further runs, and so the memory of these.
        drop(runs);
        let objection = self.add_reports(reports, &pinned, guessed_array.as_deref());
        if self.runner.obstacle.is_none() {
            self.runner.obstacle = hazard.or(objection).or(doubt);
        }

        if self.has_enough_evidence() {
            self.steps_at_evidence.get_or_insert(self.runner.steps);
        } else {
            self.steps_at_evidence = None;
        }
    }

    /// Keeps the findings of the credible reports of a scenario. Returns the first objection to any other.
    fn add_reports(
        &mut self,
        reports: Vec<Report>,
        pinned: &Scenario,
        guessed_array: Option<&str>,
    ) -> Option<Obstacle> {
        let mut first_objection = None;
        let mut size_objection = None;
        for Report { evidence, finding, objection, edit, is_forced } in reports {
            let is_known = self.findings.iter().any(|(known, other)| *known >= evidence && is_alike(&finding, other));
            let objection = match objection {
                None if is_forced => {
                    if let Some(edit) = &edit {
                        self.await_confirmation(edit.site, pinned);
                    }
                    Some(Obstacle::new(
                        Cause::ForcedComparison,
                        "the versions differ only when comparisons of reals are forced, which no inputs confirmed",
                    ))
                }
                None if !is_known && finding.rule != &rules::ROUNDING_DIFFERS => {
                    size_objection.get_or_insert_with(|| self.objection_to_sizes(pinned, guessed_array)).clone()
                }
                objection => objection,
            };
            if let Some(objection) = objection {
                first_objection.get_or_insert(objection.against(finding, edit));
                continue;
            }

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

    /// Keeps a forced scenario, so that ordinary inputs for its difference are looked for later.
    fn await_confirmation(&mut self, edit: Site, scenario: &Scenario) {
        if self.unconfirmed.len() < MAX_UNCONFIRMED || self.unconfirmed.iter().all(|&(known, _)| known != edit) {
            self.unconfirmed.push((edit, scenario.clone()));
        }
    }

    /// Returns an array whose bounds some runs have guessed, preferring one that a changed statement names.
    fn guessed_array(&self, runs: &[Execution; 2]) -> Option<String> {
        if self.differing_runs == 0 {
            return None;
        }
        let words = LazyCell::new(|| self.runner.variant.changed_words());
        let names = runs.iter().flat_map(|run| &run.guessed_bounds).map(|(name, _)| &**name);
        names.min_by_key(|name| !words.iter().any(|words| words.contains(last_name(name)))).map(str::to_owned)
    }

    /// Objects to the differences in a scenario if they vanish with other sizes that the program may have.
    fn objection_to_sizes(&mut self, scenario: &Scenario, guessed_array: Option<&str>) -> Option<Obstacle> {
        let true_sizes = self.with_true_sizes(scenario);
        let mut tight = Scenario { has_tight_bounds: true, ..scenario.clone() };
        // Tight bounds do not shrink an array to fit an empty loop.
        tight.pinned.retain(|&input, value| *value > 2 || !self.runner.inputs.is_size(input));
        let words = &self.runner.environments[New].one_sided_words;
        let are_named = Vec::from_iter(self.constants.values().map(|name| words.contains(&**name)));

        if let Some(array) = guessed_array {
            let agrees = self.try_agreement(tight);
            if agrees == Some(true) {
                return Some(guessed_bounds(array));
            }
        }

        for (with_true_size, is_named) in true_sizes.into_iter().zip(are_named) {
            let agrees = self.try_agreement(Scenario { reals: scenario.reals, ..with_true_size });
            // If the true size is too large to run, the edit may still rely on the value of a constant that it names.
            if agrees.unwrap_or(is_named) {
                let reason = "the versions differ with reduced sizes, which no run with the true sizes confirmed";
                return Some(Obstacle::new(Cause::Shortcut, reason));
            }
        }
        None
    }

    /// Runs a scenario, and returns whether the versions agree up to rounding. Returns `None` if it has no valid run.
    fn try_agreement(&mut self, mut scenario: Scenario) -> Option<bool> {
        let runs = self.runner.optional_runs(&mut scenario)?;
        Some(fault(&runs[New]).is_none() && !compare_runs(runs.each_ref()).has_exact_difference())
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

    /// Adds the evidence of a scenario to the goals. `pinned` is the scenario with its switches fixed.
    fn count(&mut self, runs: &[Execution; 2], comparison: &RunComparison<'_>, scenario: &Scenario, pinned: &Scenario) {
        let agrees = !comparison.has_exact_difference() && fault(&runs[New]).is_none();
        let may_repeat = !self.is_settled() && self.runner.run_count > RUNS_WITHOUT_SLIPS;
        let influences = [Old, New].map(|side| Influences::new(&runs[side], &comparison.roots[side]));

        let has_extra_comparison = |side: Side| !runs[side].comparisons.is_subset(&runs[side.other()].comparisons);
        // Rewritten checks may end both runs before they have made the same comparisons.
        let ends_at_new_check = |side: Side| {
            let goal =
                self.runner.early_exit(side, &runs[side]).and_then(|test| self.runner.coverage[side].goals.get(&test));
            goal.is_some_and(|goal| goal.counterpart.is_none())
        };
        let has_other_comparisons = has_extra_comparison(Old)
            && has_extra_comparison(New)
            && !(ends_at_new_check(Old) && ends_at_new_check(New));

        let mut executed_count = 0;
        for (side, influences) in Side::enumerate(&influences) {
            let runner = &mut self.runner;
            runner.coverage[side].observe(&runs[side], &runner.inputs, pinned, &influences.statements);
            let mut goals = std::mem::take(&mut runner.coverage[side].goals);
            let mut test = SlipTest { runner, runs: runs.each_ref(), side, influences, may_repeat };
            for (&site, goal) in &mut goals {
                goal.has_other_comparisons |= has_other_comparisons;
                let has_run = runs[side].executed.contains_key(&site);
                let is_evidence = goal.compare_digests([&runs[side], &runs[side.other()]], site);
                if is_evidence && agrees && has_run {
                    test.test(site, goal);
                }
                executed_count += usize::from(has_run);
            }
            self.runner.coverage[side].goals = goals;
            self.runner.follow(side, &runs[side], scenario);
        }

        // This may change the inputs of the scenario, so it must follow the runs with slips.
        self.runner.inputs.observe_limits(&runs[Old], &influences[Old].sensitive);
        self.scenarios.push((executed_count, pinned.clone()));
    }

    /// Adds the fault of the new version that a relation between two sizes avoids, if there was one.
    fn add_precondition(&mut self) {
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
