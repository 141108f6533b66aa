//! Runs both versions of a procedure in one scenario, and repairs the inputs until they are valid for the old one.

use camfort_interpreter::hash::mix;
use camfort_interpreter::inputs::{Assumption, InputId, Inputs, Reals, Scenario};
use camfort_interpreter::probe::Slip;
use camfort_interpreter::program::{Program, ProgramUnit, Site, UnitKey};
use camfort_interpreter::{Execution, Halt, HaltKind, Trial, run_procedure};
use camfort_source::limits;
use rustc_hash::FxHashSet;

use super::changes::{Variant, location};
use super::coverage::{Coverage, deciding_inputs};
use super::environment::{Inlining, OtherVersion};
use super::versions::{NEW, OLD, with_internal_procedures};

/// The number of times that a scenario is repeated while its sizes are being learnt.
const MAX_REPAIRS: usize = 16;
/// The number of runs that may end in something that is not modelled, or in a budget, before the search ends.
const MAX_FAILURES: usize = 3;
/// The maximum number of steps in all runs with slips.
const MAX_SLIP_STEPS: u64 = 60_000_000;
/// The cost of starting a run, in steps.
const SET_UP_STEPS: u64 = 5000;

/// A reason why a procedure is not compared.
#[derive(Clone, Debug)]
pub(super) struct Obstacle {
    pub(super) reason: String,
    /// The version and the statement that it concerns.
    pub(super) place: Option<(usize, Site)>,
}

impl Obstacle {
    /// Creates an obstacle that concerns no single statement.
    pub(super) fn new(reason: String) -> Self {
        Obstacle { reason, place: None }
    }
}

/// Returns the budget for a variation of a run that took this number of steps.
fn step_limit(steps: u64) -> u64 {
    4 * (steps + SET_UP_STEPS)
}

pub(super) struct Runner<'p> {
    pub(super) variant: Variant<'p>,
    assumptions: &'p [Assumption],
    pub(super) inputs: Inputs,
    pub(super) environments: [OtherVersion<'p>; 2],
    pub(super) coverage: [Coverage; 2],
    /// The callees whose changed statements have been added to the coverage.
    pub(super) tested_callees: [FxHashSet<UnitKey>; 2],
    is_called_twice: bool,
    /// Whether a run has made a call that was not executed.
    pub(super) has_opaque_calls: bool,
    seed: u64,
    /// The numbers of steps in all ordinary runs, in the longest valid one, and in the runs with slips.
    pub(super) steps: u64,
    longest_run: u64,
    slip_steps: u64,
    /// See [`Trial::max_steps`].
    max_steps: Option<u64>,
    failures: usize,
    /// The first reason that forbids the verdict "same".
    pub(super) obstacle: Option<Obstacle>,
    /// The latest reason why a scenario had no valid run.
    pub(super) rejection: Option<Obstacle>,
    /// The latest assumption that excluded a run, and whether any run satisfied them all.
    pub(super) failed_assumption: Option<usize>,
    pub(super) has_passed_assumptions: bool,
    /// The number of scenarios whose runs were compared.
    pub(super) run_count: usize,
}

impl<'p> Runner<'p> {
    pub(super) fn new(variant: Variant<'p>, assumptions: &'p [Assumption]) -> Self {
        let coverage = [OLD, NEW].map(|side| {
            let mut coverage = Coverage::default();
            with_internal_procedures(variant.units[side]).for_each(|unit| coverage.add_unit(&variant, side, unit));
            coverage
        });
        Runner {
            variant,
            assumptions,
            inputs: Inputs::default(),
            environments: [OLD, NEW].map(|side| OtherVersion::new(variant, side)),
            coverage,
            tested_callees: variant.units.map(|unit| with_internal_procedures(unit).map(ProgramUnit::key).collect()),
            is_called_twice: false,
            has_opaque_calls: false,
            seed: 0,
            steps: 0,
            longest_run: 0,
            slip_steps: 0,
            max_steps: None,
            failures: 0,
            obstacle: None,
            rejection: None,
            failed_assumption: None,
            has_passed_assumptions: false,
            run_count: 0,
        }
    }

    pub(super) fn program(&self, side: usize) -> &'p Program<'p> {
        &self.variant.pair.programs[side]
    }

    /// Returns whether so many runs have failed that further ones are unlikely to succeed.
    pub(super) fn has_given_up(&self) -> bool {
        self.failures >= MAX_FAILURES
    }

    pub(super) fn random(&mut self) -> u64 {
        self.seed += 1;
        mix(self.seed, 0)
    }

    /// Gives an input of a scenario another value.
    pub(super) fn change(&mut self, scenario: &mut Scenario, input: InputId) {
        let mut values = self.inputs.alternatives(input);
        values.retain(|value| scenario.pinned.get(&input) != Some(value));
        let choice = self.random() as usize % values.len().max(1);
        scenario.pinned.extend(values.get(choice).map(|&value| (input, value)));
    }

    fn execute(&mut self, side: usize, earlier: Option<&Execution>) -> Execution {
        let program = self.program(side);
        let trial = Trial {
            environment: &self.environments[side],
            inputs: &mut self.inputs,
            assumptions: self.assumptions,
            earlier_calls: earlier.map(|run| &run.calls[..]),
            probes: &self.coverage[side].probes,
            slip: None,
            max_steps: self.max_steps,
        };
        let run = run_procedure(program, self.variant.units[side], trial);
        self.steps += run.steps;
        self.has_opaque_calls |= !run.calls.is_empty();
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
            if let Some(file) = self.program(side).file(file)
                && self.tested_callees[side].insert((file.id, id))
            {
                self.coverage[side].add_unit(&self.variant, side, ProgramUnit { file, id });
            }
        }
        run
    }

    fn line(&self, side: usize, site: Site) -> Option<u32> {
        Some(location(self.program(side).file(site.file)?, site.statement).start.line)
    }

    /// Stops inlining the unchanged callee in which a run failed. Returns whether there was one.
    fn make_opaque(&mut self, side: usize, halt: &Halt) -> bool {
        let is_optional =
            |key: &&UnitKey| self.environments[side].decisions.borrow().get(key) == Some(&Inlining::Optional);
        let Some(&(file, id)) = halt.callees.iter().find(is_optional) else { return false };
        let path = self.program(side).file(file).map(|file| ProgramUnit { file, id }.path());
        for environment in &mut self.environments {
            environment.opaque.extend(path.clone());
            environment.decisions.get_mut().clear();
        }
        true
    }

    /// Runs both versions, and repeats that until the inputs are valid for the old one.
    pub(super) fn valid_runs(&mut self, scenario: &mut Scenario) -> Option<[Execution; 2]> {
        for _ in 0..MAX_REPAIRS {
            scenario.is_called_twice = self.is_called_twice;
            if !self.inputs.choose(scenario) {
                tracing::debug!("no sizes satisfy the constraints of {}", self.variant.units[NEW].name());
                return None;
            }
            let known_callees = self.tested_callees.each_ref().map(FxHashSet::len);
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
            // The operands of a callee are watched only once a run has reached it.
            let has_new_goals = known_callees != self.tested_callees.each_ref().map(FxHashSet::len);
            let is_repeated =
                self.inputs.is_outdated() || self.is_called_twice != scenario.is_called_twice || has_new_goals;
            if is_repeated || halt.is_some_and(|halt| self.make_opaque(NEW, halt)) {
                continue;
            }
            if let Some(halt) = halt.filter(|_| new.violations.is_empty()) {
                self.record_halt(NEW, halt);
                return None;
            }
            self.longest_run = self.longest_run.max(old.steps);
            return Some([old, new]);
        }
        None
    }

    /// Like [`Runner::valid_runs`], for a scenario that may be impossible. It is not an obstacle if its runs fail.
    pub(super) fn optional_runs(&mut self, scenario: &mut Scenario) -> Option<[Execution; 2]> {
        let known = (self.obstacle.take(), self.rejection.take(), self.failures, std::mem::take(&mut self.coverage));
        let tested_callees = self.tested_callees.clone();
        self.max_steps = Some(step_limit(self.longest_run));
        self.inputs.forget_scenario();
        let runs = self.valid_runs(scenario);
        (self.obstacle, self.rejection, self.failures, self.coverage) = known;
        (self.tested_callees, self.max_steps) = (tested_callees, None);
        runs
    }

    /// Repeats one of the latest valid `runs` with a slip. Returns `None` if the budget for such runs is used up.
    pub(super) fn run_with_slip(&mut self, side: usize, slip: Slip, runs: [&Execution; 2]) -> Option<Execution> {
        if limits::exceeds!(self.slip_steps, MAX_SLIP_STEPS) {
            return None;
        }
        let trial = Trial {
            environment: &self.environments[side],
            // A wrong program must not teach anything about the inputs.
            inputs: &mut self.inputs.clone(),
            assumptions: self.assumptions,
            earlier_calls: Some(&runs[OLD].calls),
            probes: &self.coverage[side].probes,
            slip: Some(slip),
            max_steps: Some(step_limit(runs[side].steps)),
        };
        let run = run_procedure(self.program(side), self.variant.units[side], trial);
        self.slip_steps += run.steps + SET_UP_STEPS;
        Some(run)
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
    pub(super) fn with_switches_pinned(&self, scenario: &Scenario, runs: &[&Execution]) -> Scenario {
        let ids = runs
            .iter()
            .flat_map(|run| &run.inputs)
            .filter(|input| input.element.subscripts.is_empty())
            .filter_map(|input| input.id);
        let mut scenario = scenario.clone();
        scenario.pinned.extend(ids.filter(|&id| self.inputs.is_switch(id)).map(|id| (id, self.inputs.value(id))));
        scenario
    }

    pub(super) fn follow(&mut self, side: usize, run: &Execution, scenario: &Scenario) {
        let scenario = self.with_switches_pinned(scenario, &[run]);
        let program = self.program(side);
        self.coverage[side].follow(program, run, &self.inputs, &scenario);
    }
}
