//! Runs both versions of a procedure in one scenario.
//!
//! Entry point: [`Runner::valid_runs`]; result: two executions, which `differences`, `absorption` and `digits` compare.
//! `validity` repairs the inputs until they suit the old version. `environment` decides which callees are executed,
//! with `parallel_callees`. If a run halts, `remedies` chooses a measure, such as one of the `shortcuts`. `excerpts`
//! finds the blocks that can be run in place of the whole procedure, `independence` the parallel loops that need no
//! run, and `allocations` the statements whose effect a declaration of the other version has.

pub(super) mod absorption;
mod allocations;
mod copies;
pub(super) mod differences;
pub(super) mod digits;
mod environment;
pub(super) mod excerpts;
mod independence;
pub(super) mod loops;
mod parallel_callees;
mod remedies;
pub(super) mod shortcuts;
mod validity;

use std::cell::OnceCell;

use camfort_interpreter::execution::{Budget, CallKind, Input, Resource};
use camfort_interpreter::hash::mix;
use camfort_interpreter::inputs::{Adjustments, Assumption, InputId, Inputs, Reals, Scenario, Subjects};
use camfort_interpreter::program::{Program, ProgramUnit, Site, UnitKey};
use camfort_interpreter::{Excerpt, Execution, Trial, run_procedure};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_source::limits::{Cutoff, Threshold};
use rustc_hash::{FxHashMap, FxHashSet};

use self::allocations::replaces_declaration;
use self::environment::{Inlining, OtherVersion};
use self::independence::IndependentNest;
pub(crate) use self::parallel_callees::reached_callees;
use super::changes::origins::Variable;
use super::changes::structure::{callees_at, running_units};
use super::changes::variant::Variant;
use super::coverage::Coverage;
use super::coverage::goal::Goal;
use super::obstacle::Obstacle;
use super::wording::location;

/// The number of runs that may end in something that is not modelled, or in a budget, before the search ends.
const MAX_FAILURES: Cutoff = Cutoff::new(3, "runs that could not be finished");
/// The number of steps after which a run is made shorter if that is possible, and the maximum number otherwise.
/// The new version may always take [`step_limit`] of the old one's.
const USUAL_RUN_STEPS: u64 = 400_000;
/// This is the [`Budget`] of one run. The halt at its end is an obstacle that names it.
const MAX_RUN_STEPS: Threshold<u64> = 4_000_000;
/// The cost of starting a run, in steps.
const SET_UP_STEPS: u64 = 2000;
/// The number of steps in a run above which named sizes shrink. A full search with longer runs needs a large share of
/// the budget.
const SHORT_RUN_STEPS: u64 = USUAL_RUN_STEPS / 4;

/// Returns the budget for a variation of a run that took this number of steps.
fn step_limit(steps: u64) -> u64 {
    4 * (steps + SET_UP_STEPS)
}

/// The state that all runs of one procedure share: the inputs, the shortcuts, the coverage and the budget.
pub(crate) struct Runner<'p> {
    pub(crate) variant: Variant<'p>,
    /// The statements that are run, if they are not the whole procedure.
    pub(crate) excerpt: Option<[Excerpt; 2]>,
    /// Whether these are one statement without calls. An alias then only makes two operands equal.
    pub(crate) is_formula: bool,
    assumptions: &'p [Assumption],
    independent_nests: OnceCell<Vec<IndependentNest>>,
    /// Whether each edit has been cleared by itself, so that it does not matter if no run was valid.
    pub(crate) needs_no_runs: bool,
    pub(crate) inputs: Inputs,
    pub(crate) environments: [OtherVersion<'p>; 2],
    pub(crate) coverage: [Coverage; 2],
    /// The callees whose changed statements have been added to the coverage.
    pub(crate) tested_callees: [FxHashSet<UnitKey>; 2],
    is_called_twice: bool,
    /// The names that the versions [use differently](Variant::differently_used_names).
    pub(crate) differently_used: FxHashSet<String>,
    /// The subjects of the open facts in all runs of each version.
    pub(crate) subjects: [Subjects; 2],
    /// The first fault of the new version that only other bounds avoid than those with which the old one has run.
    pub(crate) overrun: Option<Obstacle>,
    /// Whether the runs record their precision.
    pub(crate) records_precision: bool,
    seed: u64,
    /// The steps for all runs together, and the memory for each.
    pub(crate) budget: Budget,
    /// The numbers of steps in all runs, and in the longest valid one.
    pub(crate) steps: u64,
    longest_run: u64,
    /// The size of the largest dependence graph so far.
    most_nodes: usize,
    /// The present limit on the steps of a run.
    max_steps: u64,
    /// Whether the present scenario may be impossible. If its run fails, the runner then takes no shortcut.
    is_optional: bool,
    /// The resource of the budget that has run out, if one has.
    pub(crate) shortage: Option<Resource>,
    /// The repairs of reals that keep subscripts in bounds, and the number of those that did not help.
    ranges: Adjustments,
    vain_repairs: usize,
    /// The number of scenarios that each statement of the old version has rejected, or `None` once a valid run has
    /// executed it.
    rejections: FxHashMap<Site, Option<usize>>,
    failures: usize,
    /// Whether an obstacle makes all further runs useless.
    is_abandoned: bool,
    /// The first reason that forbids the verdict "same".
    pub(crate) obstacle: Option<Obstacle>,
    /// The latest reason why a scenario had no valid run.
    pub(crate) rejection: Option<Obstacle>,
    /// The latest assumption that excluded a run, and whether any run satisfied them all.
    pub(crate) failed_assumption: Option<usize>,
    pub(crate) has_passed_assumptions: bool,
    /// The number of scenarios whose runs were compared.
    pub(crate) run_count: usize,
}

impl<'p> Runner<'p> {
    pub(crate) fn new(variant: Variant<'p>, assumptions: &'p [Assumption], budget: Budget) -> Self {
        let coverage = [Old, New].map(|side| {
            let mut coverage = Coverage::default();
            running_units(variant.units[side]).into_iter().for_each(|unit| coverage.add_unit(&variant, side, unit));
            coverage
        });
        Runner::with_coverage(variant, coverage, variant.differently_used_names(), assumptions, budget)
    }

    /// Returns a new runner for one statement that was edited in place. It ignores directives and assumptions.
    pub(crate) fn for_statement(&self, excerpt: [Excerpt; 2], budget: Budget) -> Self {
        let variant = Variant { standard: None, tests_directives: false, ..self.variant };
        let sites = [Old, New].map(|side| variant.units[side].file.site(excerpt[side].statements.start));
        let coverage = [Old, New].map(|side| self.coverage[side].for_statement(sites[side]));
        let mut runner = Runner::with_coverage(variant, coverage, self.differently_used.clone(), &[], budget);
        runner.is_formula = Side::enumerate(variant.units).all(|(side, unit)| {
            callees_at(unit.file, sites[side].statement).is_empty()
                && !unit.file.has_implicit_call(sites[side].statement)
        });
        runner.environments.iter_mut().for_each(|environment| environment.has_scratch = false);
        runner.restrict_to(excerpt);
        runner
    }

    fn with_coverage(
        variant: Variant<'p>,
        coverage: [Coverage; 2],
        differently_used: FxHashSet<String>,
        assumptions: &'p [Assumption],
        budget: Budget,
    ) -> Self {
        let may_reorder_accesses = variant.tests_directives || !differently_used.is_empty();
        Runner {
            variant,
            excerpt: None,
            is_formula: false,
            independent_nests: OnceCell::new(),
            needs_no_runs: false,
            assumptions,
            inputs: Inputs::default(),
            environments: [Old, New].map(|side| OtherVersion::new(variant, side, may_reorder_accesses)),
            coverage,
            tested_callees: variant.units.map(|unit| running_units(unit).into_iter().map(ProgramUnit::key).collect()),
            is_called_twice: false,
            differently_used,
            subjects: Default::default(),
            overrun: None,
            records_precision: false,
            seed: 0,
            budget,
            steps: 0,
            longest_run: 0,
            most_nodes: 0,
            max_steps: SHORT_RUN_STEPS,
            is_optional: false,
            shortage: None,
            ranges: Adjustments::default(),
            vain_repairs: 0,
            rejections: FxHashMap::default(),
            failures: 0,
            is_abandoned: false,
            obstacle: None,
            rejection: None,
            failed_assumption: None,
            has_passed_assumptions: false,
            run_count: 0,
        }
    }

    /// Lets all runs execute only one excerpt, and drops the goals outside it.
    pub(crate) fn restrict_to(&mut self, excerpt: [Excerpt; 2]) {
        for (side, procedure) in Side::enumerate(self.variant.units) {
            self.coverage[side].goals.retain(|site, _| excerpt[side].statements.contains(&site.statement));
            // An internal procedure of only one version gets its goals back when a run reaches it.
            self.tested_callees[side]
                .retain(|&(_, id)| self.variant.counterpart(side, ProgramUnit { id, ..procedure }).is_some());
        }
        self.excerpt = Some(excerpt);
    }

    /// Returns whether a run has been long although its sizes could shrink, so that a full search would be slow.
    pub(crate) fn has_long_runs(&self) -> bool {
        self.longest_run > SHORT_RUN_STEPS || self.steps > SHORT_RUN_STEPS + USUAL_RUN_STEPS
    }

    pub(crate) fn program(&self, side: Side) -> &'p Program<'p> {
        &self.variant.pair.programs[side]
    }

    /// Returns whether the runs so far, or the tests of single edits, can clear the procedure at all.
    pub(crate) fn has_evidence(&self) -> bool {
        self.run_count > 0 || self.needs_no_runs
    }

    /// Returns the shared variable or the dummy argument of which an input of a run is a part.
    pub(crate) fn variable_of(&self, run: &Execution, input: &Input) -> Option<Variable<'p>> {
        let label = &input.element.variable;
        if let Some((_, id)) = run.shared_variables.iter().find(|(known, _)| known == label) {
            return Some(Variable { id: id.clone(), entity: None });
        }
        self.variant.units[New].declared(label.as_name()?).filter(|entity| entity.symbol().is_dummy).map(Variable::new)
    }

    /// Returns the goals of both versions.
    pub(crate) fn goals(&self) -> impl Iterator<Item = &Goal> {
        self.coverage.iter().flat_map(|coverage| coverage.goals.values())
    }

    /// Returns whether so many runs have failed that further ones are unlikely to succeed.
    pub(crate) fn has_given_up(&self) -> bool {
        self.is_abandoned || self.shortage.is_some() || MAX_FAILURES.is_exceeded_by(self.failures + 1)
    }

    pub(crate) fn give_up(&mut self, obstacle: Obstacle) {
        self.obstacle = Some(obstacle);
        self.is_abandoned = true;
    }

    /// Returns whether the rest of the budget is needed for the runs without which no procedure is the same.
    pub(crate) fn is_spent(&self) -> bool {
        self.steps > self.budget.steps / 3 * 2
    }

    pub(crate) fn random(&mut self) -> u64 {
        self.seed += 1;
        mix(self.seed, 0)
    }

    /// Gives an input of a scenario another value.
    pub(crate) fn change(&mut self, scenario: &mut Scenario, input: InputId) {
        let mut values = self.inputs.alternatives(input);
        values.retain(|value| scenario.pinned.get(&input) != Some(value));
        let choice = self.random() as usize % values.len().max(1);
        scenario.pinned.extend(values.get(choice).map(|&value| (input, value)));
    }

    /// Runs one version on the chosen inputs. `earlier` is the old run whose calls a new run must repeat.
    fn execute(&mut self, side: Side, earlier: Option<&Execution>) -> Execution {
        let program = self.program(side);
        let limit = match earlier {
            Some(old) => step_limit(old.steps).max(self.max_steps),
            None if self.is_optional => step_limit(self.longest_run).max(USUAL_RUN_STEPS),
            None if self.has_strange_reals() => step_limit(self.longest_run).max(SHORT_RUN_STEPS),
            None => self.max_steps,
        };

        let rest = self.budget.steps.saturating_sub(self.steps);
        let trial = Trial {
            environment: &self.environments[side],
            changes: &self.environments[side].changes,
            excerpt: self.excerpt.as_ref().map(|excerpt| &excerpt[side]),
            inputs: &mut self.inputs,
            assumptions: self.assumptions,
            earlier_calls: earlier.map(|run| &run.calls[..]),
            probes: &self.coverage[side].probes,
            standard: self.variant.standard,
            budget: Budget { steps: limit.min(rest), ..self.budget },
            expected_nodes: self.most_nodes,
        };
        let mut run = run_procedure(program, self.variant.units[side], trial);
        self.most_nodes = self.most_nodes.max(run.traces.node_count());
        let mut replacements = FxHashMap::default();
        let mut replaces =
            |site| *replacements.entry(site).or_insert_with(|| replaces_declaration(&self.variant, side, site));
        run.outputs.retain(|output| {
            !(output.element.is_property && run.traces.step(output.value.trace).site().is_some_and(&mut replaces))
        });

        self.steps += run.steps.min(limit) + SET_UP_STEPS;
        if rest < limit && run.steps > rest {
            self.shortage = Some(Resource::Steps);
        }
        self.subjects[side].extend(&run.subjects);
        tracing::debug!(
            "{} version of {}, {:?} reals: {} steps, {:?}, {:?}",
            side.name(),
            self.variant.units[side].name(),
            self.inputs.scenario().reals,
            run.steps,
            run.halt.as_ref().map(|halt| (halt.kind.to_string(), self.line(side, halt.site))),
            run.violations.first().map(|violation| (&violation.fault.message, self.line(side, violation.site))),
        );

        self.cover_reached_callees(side);
        run
    }

    /// Adds goals for the callees that a run has reached for the first time, if only their callers can test them.
    fn cover_reached_callees(&mut self, side: Side) {
        for (&key, &inlining) in self.environments[side].decisions.borrow().iter() {
            if inlining != Inlining::Dependent {
                continue;
            }
            let Some(callee) = self.program(side).unit(key) else { continue };
            let is_new = self.tested_callees[side].insert(key);
            if is_new {
                self.coverage[side].add_unit(&self.variant, side, callee);
            }
        }
    }

    fn line(&self, side: Side, site: Site) -> Option<u32> {
        Some(location(self.program(side).file(site.file)?, site.statement).start.line)
    }

    /// Returns whether the reals are not the usual positive ones, although other inputs have given a valid run. An
    /// iteration such as `do while (residual > tolerance)` need not converge for them.
    fn has_strange_reals(&self) -> bool {
        self.run_count > 0 && self.inputs.scenario().reals != Reals::Positive
    }

    /// Returns a clause for each kind of shortcut that the latest run of the new version took. `with_values` adds the
    /// values of the smaller constants.
    pub(crate) fn shortcuts_in(&self, run: &Execution, with_values: bool) -> Vec<String> {
        let mut smaller =
            run.constants.iter().filter(|(_, id)| self.inputs.true_value(*id) != Some(self.inputs.value(*id)));
        let reduction = |(name, id): &(_, InputId)| format!("'{name}' was reduced to {}", self.inputs.value(*id));
        let mut clauses = if with_values {
            smaller.take(3).map(reduction).collect()
        } else {
            Vec::from_iter(smaller.next().map(|_| "named sizes were reduced".to_owned()))
        };

        if self.excerpt.is_some() {
            clauses.push("only the statements around the edit were run".to_owned());
        }
        let line = |site: Site| self.line(New, site).unwrap_or(0);
        clauses.extend(run.shortened_loop.map(|site| {
            format!("the loop in line {} was stopped after {} iterations", line(site), shortcuts::MAX_ITERATIONS)
        }));
        let skipped = run.calls.iter().find(|call| call.kind == CallKind::Skipped);
        clauses.extend(skipped.map(|call| format!("unchanged code was skipped in line {}", line(call.site))));
        clauses
    }

    /// Returns a scenario that repeats the switches of a run, even if the roles of inputs change later.
    pub(crate) fn with_switches_pinned(&self, scenario: &Scenario, runs: &[&Execution]) -> Scenario {
        let inputs = runs.iter().flat_map(|run| &run.inputs);
        let ids = inputs.filter(|input| input.element.subscripts.is_empty()).filter_map(|input| input.id);
        let mut scenario = scenario.clone();
        scenario.pinned.extend(ids.filter(|&id| self.inputs.is_switch(id)).map(|id| (id, self.inputs.value(id))));
        scenario
    }

    /// Records how close a run came to each open goal.
    pub(crate) fn follow(&mut self, side: Side, run: &Execution, scenario: &Scenario) {
        let scenario = self.with_switches_pinned(scenario, &[run]);
        let program = self.program(side);
        self.coverage[side].follow(program, run, &self.inputs, &scenario);
    }
}
