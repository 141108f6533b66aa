//! Chooses the runs of one procedure in one configuration.
//!
//! A few runs have random switches. Further ones are steered: each repeats the run that came closest to a changed
//! statement, with one of the inputs in its way changed. The runs that tested most are then repeated with other kinds
//! of reals, with forced comparisons, and with each axis long.

use camfort_diagnostics::Finding;
use camfort_interpreter::hash::mix;
use camfort_interpreter::inputs::{Assumption, Comparisons, Inputs, Reals, Scenario};
use camfort_interpreter::program::{ProgramUnit, Site, UnitKey};
use camfort_interpreter::{Execution, Halt, HaltKind, Trial, run_procedure};
use rustc_hash::FxHashSet;

use super::changes::{Variant, location};
use super::coverage::{Coverage, Gap, deciding_inputs};
use super::differences::{Difference, compare_runs};
use super::environment::{Inlining, OtherVersion};
use super::versions::{NEW, OLD, with_internal_procedures};
use super::witness::Witness;
use crate::rules;

const RANDOM_RUNS: u64 = MODES.len() as u64;
const MAX_STEERED_RUNS: usize = 120;
/// The number of steered runs after which a statement is given up, unless they came closer to it.
const MAX_ATTEMPTS: u32 = 18;
/// The number of times that a scenario is repeated while its sizes are being learnt.
const MAX_REPAIRS: usize = 16;
/// The number of runs that are repeated with other reals, and the number of axes that get a long run.
const REPEATED_RUNS: usize = 3;
const MAX_LONG_RUNS: usize = 12;
/// The greatest length that two axes have at once.
const MAX_PAIRED_LENGTH: i64 = 70;
const MAX_BOUNDARIES: usize = 6;
/// The number of steps after which only the runs that every verdict needs are still made.
const MAX_STEPS: u64 = 60_000_000;
/// The number of runs that may end in something that is not modelled, or in a budget, before the search ends.
const MAX_FAILURES: usize = 3;
const MAX_FINDINGS: usize = 5;
const MAX_DIFFERING_RUNS: usize = 12;

/// The kinds of reals and of comparisons, in the order in which runs use them. The last also reverses loops.
const MODES: [(Reals, Comparisons); 10] = [
    (Reals::Positive, Comparisons::True),
    (Reals::Signed, Comparisons::True),
    (Reals::Ties, Comparisons::True),
    (Reals::Positive, Comparisons::ForcedByDifference),
    (Reals::Sparse, Comparisons::True),
    (Reals::MixedMagnitudes, Comparisons::True),
    (Reals::NearConstants, Comparisons::True),
    (Reals::Signed, Comparisons::ForcedByDifference),
    (Reals::Masks, Comparisons::True),
    (Reals::Positive, Comparisons::True),
];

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

/// A reason why a procedure is not compared.
#[derive(Clone, Debug)]
pub(super) struct Obstacle {
    pub(super) reason: String,
    /// The version and the statement that it concerns.
    pub(super) place: Option<(usize, Site)>,
}

pub(super) struct Search<'p> {
    variant: Variant<'p>,
    assumptions: &'p [Assumption],
    inputs: Inputs,
    environments: [OtherVersion<'p>; 2],
    pub(super) coverage: [Coverage; 2],
    /// The callees whose changed statements have been added to the coverage.
    pub(super) tested_callees: [FxHashSet<UnitKey>; 2],
    /// The valid scenarios, each with the number of changed statements that it executed.
    scenarios: Vec<(usize, Scenario)>,
    /// See [`compare_runs`].
    has_new_words: [bool; 2],
    is_called_twice: bool,
    seed: u64,
    steps: u64,
    failures: usize,
    differing_runs: usize,
    pub(super) findings: Vec<(Evidence, Finding)>,
    /// The first fault of the new version that a relation between two sizes avoids.
    pub(super) precondition: Option<Finding>,
    /// The first reason that forbids the verdict "same".
    pub(super) obstacle: Option<Obstacle>,
    /// The latest reason why a scenario had no valid run.
    pub(super) rejection: Option<Obstacle>,
    /// The latest assumption that excluded a run, and whether any run satisfied them all.
    pub(super) failed_assumption: Option<usize>,
    pub(super) has_passed_assumptions: bool,
    pub(super) run_count: usize,
}

impl<'p> Search<'p> {
    pub(super) fn new(variant: Variant<'p>, assumptions: &'p [Assumption]) -> Self {
        let words = [OLD, NEW].map(|side| {
            let texts = variant.own_changes(side).map(|id| variant.units[side].file.source_text(id));
            FxHashSet::from_iter(texts.flat_map(camfort_source::words))
        });
        let mut search = Search {
            variant,
            assumptions,
            inputs: Inputs::default(),
            environments: [OLD, NEW].map(|side| OtherVersion::new(variant, side)),
            coverage: Default::default(),
            tested_callees: Default::default(),
            scenarios: Vec::new(),
            has_new_words: [OLD, NEW].map(|side| !words[side].is_subset(&words[1 - side])),
            is_called_twice: false,
            seed: 0,
            steps: 0,
            failures: 0,
            differing_runs: 0,
            findings: Vec::new(),
            precondition: None,
            obstacle: None,
            rejection: None,
            failed_assumption: None,
            has_passed_assumptions: false,
            run_count: 0,
        };
        for side in [OLD, NEW] {
            with_internal_procedures(variant.units[side]).for_each(|unit| search.add_goals(side, unit));
        }
        search
    }

    fn add_goals(&mut self, side: usize, unit: ProgramUnit<'p>) {
        let other = self.variant.units[1 - side];
        let other_texts = FxHashSet::from_iter(
            with_internal_procedures(other).flat_map(ProgramUnit::statements).map(|&id| other.file.source_text(id)),
        );
        for id in self.variant.changed_statements(side, unit) {
            self.coverage[side].add(unit, id, other_texts.contains(unit.file.source_text(id)));
        }
    }

    pub(super) fn gaps(&self, side: usize) -> Vec<(Site, Gap)> {
        self.coverage[side].gaps(&self.variant.pair.programs[side])
    }

    pub(super) fn run(&mut self) {
        for index in 0..RANDOM_RUNS {
            let scenario = self.in_mode(&Scenario { seed: index, ..Scenario::default() }, index as usize);
            if index < 2 || !self.is_exhausted() {
                self.test(scenario);
            }
        }
        for index in 0..MAX_STEERED_RUNS {
            let Some(scenario) = self.steered().filter(|_| !self.is_exhausted()) else { break };
            // Positive reals are the least likely to make the old version fail.
            let scenario = self.in_mode(&scenario, if index % 2 == 0 { 0 } else { index / 2 });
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
        }
    }

    /// Repeats a run in which a changed condition mattered, with other values of its switches. These include the value
    /// at which a comparison changes its outcome, and its two neighbours.
    fn test_boundaries(&mut self) {
        let goals = self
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
                    if self.random().is_multiple_of(2) {
                        self.change(&mut scenario, input);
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
        let goals = self.coverage[NEW]
            .goals
            .values()
            .filter(|goal| goal.is_variable && !goal.is_moved && goal.switches.is_empty());
        for success in Vec::from_iter(goals.filter_map(|goal| goal.first_success.clone()).take(REPEATED_RUNS)) {
            for reals in [Reals::Ties, Reals::NearConstants].repeat(3) {
                if !self.is_exhausted() {
                    let scenario = Scenario { reals, ..self.in_mode(&success, 0) };
                    self.test(scenario);
                }
            }
        }
    }

    /// Gives each axis one long run. If the code may have tiles, pairs of the first axes get one too.
    fn test_long_axes(&mut self, scenario: &Scenario) {
        let axes = self.inputs.long_axes();
        let mut runs = Vec::from_iter(axes.iter().take(MAX_LONG_RUNS).map(|&axis| vec![axis]));
        let pairs = [(0, 1), (0, 2), (1, 2)]
            .into_iter()
            .filter_map(|(first, second)| Some(vec![*axes.get(first)?, *axes.get(second)?]));
        runs.extend(
            pairs.filter(|pair| self.inputs.has_tiles() && pair[0].1 <= MAX_PAIRED_LENGTH && !self.is_exhausted()),
        );
        for long_axes in runs {
            let mut scenario = self.in_mode(scenario, 0);
            scenario.pinned.extend(long_axes);
            self.test(scenario);
        }
    }

    fn is_exhausted(&self) -> bool {
        let differences = self.findings.iter().filter(|(_, finding)| finding.rule != &rules::ROUNDING_DIFFERS);
        self.steps > MAX_STEPS || differences.count() >= MAX_FINDINGS || self.is_refuted()
    }

    /// Returns whether enough runs have shown other results. Further runs are unlikely to find another cause.
    fn is_refuted(&self) -> bool {
        self.differing_runs >= MAX_DIFFERING_RUNS
    }

    fn random(&mut self) -> u64 {
        self.seed += 1;
        mix(self.seed, 0)
    }

    /// Returns a scenario with the same sizes and switches, and new reals.
    fn in_mode(&mut self, scenario: &Scenario, mode: usize) -> Scenario {
        let ((reals, comparisons), real_seed) = (MODES[mode % MODES.len()], self.random());
        Scenario {
            real_seed,
            reals,
            comparisons,
            is_first_call: real_seed % 2 == 0,
            reverses_concurrent_loops: (mode + 1).is_multiple_of(MODES.len()),
            ..scenario.clone()
        }
    }

    /// Returns a scenario for the open goal that has had the fewest attempts.
    fn steered(&mut self) -> Option<Scenario> {
        let open =
            [OLD, NEW].into_iter().flat_map(|side| self.gaps(side).into_iter().map(move |(site, _)| (side, site)));
        let (side, site) = open.min_by_key(|(side, site)| self.coverage[*side].goals[site].attempts)?;
        let (random, goal) = (self.random(), &self.coverage[side].goals[&site]);
        if goal.attempts >= MAX_ATTEMPTS {
            return None;
        }
        let (lead, attempts) = (goal.lead.clone(), goal.attempts);
        // The goals with the same obstacle share their attempts.
        let goals = self.coverage[side].goals.values_mut();
        goals
            .filter(|goal| goal.lead.as_ref().map(|own| own.obstacle) == lead.as_ref().map(|own| own.obstacle))
            .for_each(|goal| goal.attempts += 1);
        let Some(mut lead) = lead.filter(|_| attempts % 4 != 3) else {
            return Some(Scenario { seed: random, ..Scenario::default() });
        };
        let choice = if attempts == 0 { 0 } else { random as usize };
        if let Some((input, value)) = lead.boundary.filter(|_| attempts < 3) {
            lead.scenario.pinned.insert(input, value.saturating_add([0, 1, -1][attempts as usize]));
        } else if let Some(&input) = lead.inputs.get(choice % lead.inputs.len().max(1)) {
            self.change(&mut lead.scenario, input);
        }
        Some(lead.scenario)
    }

    fn change(&mut self, scenario: &mut Scenario, input: camfort_interpreter::inputs::InputId) {
        let mut values = self.inputs.alternatives(input);
        values.retain(|value| scenario.pinned.get(&input) != Some(value));
        let choice = self.random() as usize % values.len().max(1);
        scenario.pinned.extend(values.get(choice).map(|&value| (input, value)));
    }

    fn execute(&mut self, side: usize, earlier: Option<&Execution>) -> Execution {
        let trial = Trial {
            environment: &self.environments[side],
            inputs: &mut self.inputs,
            assumptions: self.assumptions,
            earlier_calls: earlier.map(|run| &run.calls[..]),
        };
        let run = run_procedure(&self.variant.pair.programs[side], self.variant.units[side], trial);
        self.steps += run.steps;
        tracing::debug!(
            "{} version of {}: {} steps, {:?}, {:?}",
            ["old", "new"][side],
            self.variant.units[side].name(),
            run.steps,
            run.halt.as_ref().map(|halt| (halt.kind.to_string(), self.line(side, halt.site))),
            run.violations.first().map(|violation| (&violation.message, self.line(side, violation.site))),
        );
        let decisions =
            Vec::from_iter(self.environments[side].decisions.borrow().iter().map(|(&key, &inlining)| (key, inlining)));
        for ((file, id), _) in decisions.into_iter().filter(|&(_, inlining)| inlining == Inlining::Dependent) {
            if let Some(file) = self.variant.pair.programs[side].file(file)
                && self.tested_callees[side].insert((file.id, id))
            {
                self.add_goals(side, ProgramUnit { file, id });
            }
        }
        run
    }

    fn line(&self, side: usize, site: Site) -> Option<u32> {
        Some(location(self.variant.pair.programs[side].file(site.file)?, site.statement).start.line)
    }

    /// Stops inlining the unchanged callee in which a run failed. Returns whether there was one.
    fn make_opaque(&mut self, side: usize, halt: &Halt) -> bool {
        let is_optional =
            |key: &&UnitKey| self.environments[side].decisions.borrow().get(key) == Some(&Inlining::Optional);
        let Some(&(file, id)) = halt.callees.iter().find(is_optional) else { return false };
        let path = self.variant.pair.programs[side].file(file).map(|file| ProgramUnit { file, id }.path());
        for environment in &mut self.environments {
            environment.opaque.extend(path.clone());
            environment.decisions.get_mut().clear();
        }
        true
    }

    /// Runs both versions, and repeats that until the inputs are valid for the old one.
    fn valid_runs(&mut self, scenario: &mut Scenario) -> Option<[Execution; 2]> {
        for _ in 0..MAX_REPAIRS {
            scenario.is_called_twice = self.is_called_twice;
            if !self.inputs.choose(scenario) {
                tracing::debug!("no sizes satisfy the constraints of {}", self.variant.units[NEW].name());
                return None;
            }
            let old = self.execute(OLD, None);
            old.violations.iter().for_each(|violation| self.inputs.avoid(violation));
            if let Some(violation) = old.violations.first() {
                self.rejection =
                    Some(Obstacle { reason: violation.message.clone(), place: Some((OLD, violation.site)) });
            }
            if let Some(Halt { kind: HaltKind::Excluded(index, trace), .. }) = old.halt {
                self.failed_assumption = Some(index);
                let inputs = deciding_inputs(&old, &self.inputs, trace);
                match inputs.get(self.random() as usize % inputs.len().max(1)) {
                    _ if !old.violations.is_empty() => {}
                    Some(&input) => self.change(scenario, input),
                    None => (scenario.reals, scenario.real_seed) = (Reals::Positive, self.random()),
                }
                continue;
            }
            self.has_passed_assumptions = true;
            let halt = old.halt.as_ref().filter(|halt| !matches!(halt.kind, HaltKind::Stop(_)));
            if self.inputs.is_outdated() || halt.is_some_and(|halt| self.make_opaque(OLD, halt)) {
                continue;
            }
            // If no sizes avoid a subscript out of bounds, the element is undefined, and the rest can be compared.
            let is_invalid = !old.violations.iter().all(|violation| violation.is_tolerable);
            if halt.is_some() || is_invalid {
                halt.filter(|_| old.violations.is_empty()).into_iter().for_each(|halt| self.record_halt(OLD, halt));
                self.follow(OLD, &old, scenario);
                return None;
            }
            let mut new = self.execute(NEW, Some(&old));
            new.violations.retain(|violation| !violation.is_tolerable || old.violations.is_empty());
            let invented =
                Vec::from_iter(new.violations.iter().filter(|violation| self.inputs.is_invented_bound(violation)));
            invented.iter().for_each(|violation| self.inputs.avoid(violation));
            let halt = new.halt.as_ref().filter(|halt| !matches!(halt.kind, HaltKind::Stop(_) | HaltKind::Fault(_)));
            self.is_called_twice |= old.has_own_state || new.has_own_state;
            let is_repeated = self.inputs.is_outdated() || self.is_called_twice != scenario.is_called_twice;
            if is_repeated || halt.is_some_and(|halt| self.make_opaque(NEW, halt)) {
                continue;
            }
            if let Some(halt) = halt.filter(|_| new.violations.is_empty()) {
                self.record_halt(NEW, halt);
                return None;
            }
            return Some([old, new]);
        }
        None
    }

    fn record_halt(&mut self, side: usize, halt: &Halt) {
        let obstacle = Obstacle { reason: halt.kind.to_string(), place: Some((side, halt.site)) };
        // An iteration need not converge for strange inputs, and then the old version has no results to compare with.
        let diverges = side == OLD
            && matches!(halt.kind, HaltKind::Budget(_))
            && self.run_count > 0
            && self.inputs.scenario().reals != Reals::Positive;
        if diverges || matches!(halt.kind, HaltKind::Fault(_)) {
            self.rejection = Some(obstacle);
        } else {
            self.failures += if matches!(halt.kind, HaltKind::Budget(_)) { 2 } else { 1 };
            self.obstacle.get_or_insert(obstacle);
        }
    }

    /// Returns a scenario that repeats the switches of a run, even if the roles of inputs change later.
    fn with_switches_pinned(&self, scenario: &Scenario, runs: &[&Execution]) -> Scenario {
        let ids = runs
            .iter()
            .flat_map(|run| &run.inputs)
            .filter(|input| input.element.subscripts.is_empty())
            .filter_map(|input| input.id);
        let mut scenario = scenario.clone();
        scenario.pinned.extend(ids.filter(|&id| self.inputs.is_switch(id)).map(|id| (id, self.inputs.value(id))));
        scenario
    }

    fn follow(&mut self, side: usize, run: &Execution, scenario: &Scenario) {
        let scenario = self.with_switches_pinned(scenario, &[run]);
        self.coverage[side].follow(&self.variant.pair.programs[side], run, &self.inputs, &scenario);
    }

    fn test(&mut self, mut scenario: Scenario) {
        if self.failures >= MAX_FAILURES || self.is_refuted() {
            return;
        }
        self.inputs.forget_scenario();
        let Some(runs) = self.valid_runs(&mut scenario) else { return };
        if runs[NEW].violations.first().is_some_and(|violation| self.inputs.is_between_sizes(violation)) {
            // The program may always satisfy this relation. The other runs show whether that is all that changed.
            self.precondition =
                self.precondition.take().or_else(|| self.explain(&runs, &[]).pop().map(|(_, finding)| finding));
            for violation in &runs[NEW].violations {
                if self.inputs.is_between_sizes(violation) {
                    self.inputs.avoid(violation);
                }
            }
            return;
        }
        // A division by an invented zero spoils a value in both versions, but only a branch on it halts the run.
        let has_zeros = !matches!(scenario.reals, Reals::Positive | Reals::Signed);
        let has_halted = matches!(runs[NEW].halt, Some(Halt { kind: HaltKind::Fault(_), .. }));
        if has_zeros && has_halted && runs[OLD].outputs.iter().any(|output| !output.value.data.is_usable()) {
            return;
        }
        self.run_count += 1;
        let comparison = compare_runs(&runs, self.has_new_words);
        let mut findings = self.explain(&runs, &comparison.differences);
        self.differing_runs += usize::from(
            findings
                .iter()
                .any(|(evidence, finding)| *evidence >= Evidence::Unlocated && finding.rule == &rules::RESULTS_DIFFER),
        );
        let is_clean = findings.is_empty() && comparison.doubt.is_none();
        let (mut doubt, pinned) = (comparison.doubt, self.with_switches_pinned(&scenario, &[&runs[OLD], &runs[NEW]]));
        for (side, roots) in comparison.roots.into_iter().enumerate() {
            self.coverage[side].count(&runs[side], &self.inputs, &pinned, roots);
            self.follow(side, &runs[side], &scenario);
        }
        let executed = [OLD, NEW]
            .map(|side| self.coverage[side].goals.keys().filter(|site| runs[side].executed.contains_key(site)).count());
        self.scenarios.push((executed[OLD] + executed[NEW], pinned.clone()));
        drop(runs);
        findings.retain(|(evidence, finding)| {
            !self.findings.iter().any(|(known, other)| known >= evidence && is_alike(finding, other))
        });
        if scenario.comparisons != Comparisons::True
            && !is_clean
            && (!findings.is_empty() || self.obstacle.is_none())
            && !self.is_confirmed(&pinned)
        {
            (findings, doubt) = (Vec::new(), None);
        }
        for (evidence, finding) in findings {
            self.findings.retain(|(_, other)| !is_alike(&finding, other));
            self.findings.push((evidence, finding));
        }
        self.obstacle = self.obstacle.take().or(doubt.map(|reason| Obstacle { reason, place: None }));
    }

    /// Returns whether the versions also differ if comparisons are forced in the other way. Each way alone tells apart
    /// some formulas that are equal for all real numbers.
    fn is_confirmed(&mut self, scenario: &Scenario) -> bool {
        (0..4).any(|_| {
            let mut scenario =
                Scenario { comparisons: Comparisons::ForcedByOrder, real_seed: self.random(), ..scenario.clone() };
            self.valid_runs(&mut scenario).is_some_and(|runs| {
                let comparison = compare_runs(&runs, self.has_new_words);
                !comparison.differences.is_empty() || comparison.doubt.is_some() || fault(&runs[NEW]).is_some()
            })
        })
    }

    fn explain(&self, runs: &[Execution; 2], differences: &[Difference<'_>]) -> Vec<(Evidence, Finding)> {
        let is_edited = |site: Site| {
            let own_goal = self.coverage[NEW].goals.get(&site).map(|goal| !goal.is_moved);
            own_goal.unwrap_or_else(|| {
                let file = self.variant.pair.programs[NEW].file(site.file);
                let unit = file.and_then(|file| Some(ProgramUnit { file, id: file.tree.unit_of[site.statement]? }));
                let is_changed = |unit: ProgramUnit<'_>| {
                    self.environments[NEW].decisions.borrow().get(&unit.key()) == Some(&Inlining::Changed)
                        && self.variant.changed_statements(NEW, unit).contains(&site.statement)
                };
                unit.is_some_and(is_changed)
            })
        };
        let witness = Witness { variant: self.variant, runs, inputs: &self.inputs, is_edited: &is_edited };
        let evidence = match (runs.iter().any(|run| run.is_forced), runs.iter().any(|run| run.has_rounded_decision)) {
            (_, true) => Evidence::RoundedDecision,
            (true, _) => Evidence::Forced,
            _ => Evidence::True,
        };
        // If many inputs are equal, a wrong value may also be one that the old version computes elsewhere.
        let has_coincidences =
            !matches!(self.inputs.scenario().reals, Reals::Positive | Reals::Signed | Reals::MixedMagnitudes);
        let weigh = |difference: &Difference<'_>| match difference {
            Difference::Value(_, new) if has_coincidences || witness.first_new_value(new.value.trace).is_none() => {
                evidence.min(Evidence::Unlocated)
            }
            _ => evidence,
        };
        match fault(&runs[NEW]) {
            // The values after a fault mean nothing.
            Some((site, message, trace)) => vec![(evidence, witness.explain_fault(site, message, trace))],
            None => differences.iter().map(|difference| (weigh(difference), witness.explain(difference))).collect(),
        }
    }
}

/// Returns the first fault of a run, with its statement and its origin.
fn fault(run: &Execution) -> Option<(Site, &str, camfort_interpreter::trace::Trace)> {
    match (run.violations.first(), &run.halt) {
        (Some(violation), _) => Some((violation.site, &violation.message, violation.trace)),
        (None, Some(Halt { kind: HaltKind::Fault(message), site, trace, .. })) => Some((*site, message, *trace)),
        _ => None,
    }
}

pub(super) fn is_alike(first: &Finding, second: &Finding) -> bool {
    first.rule == second.rule
        && (&first.location.path, first.location.start.line) == (&second.location.path, second.location.start.line)
}
