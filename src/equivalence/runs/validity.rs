//! Repairs the inputs of a scenario until they are valid for the old version.

use camfort_interpreter::execution::{Resource, Violation};
use camfort_interpreter::inputs::{Reals, Repair, Scenario, Unknown};
use camfort_interpreter::program::Site;
use camfort_interpreter::trace::Trace;
use camfort_interpreter::{Execution, Halt, HaltKind};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_source::limits::Cutoff;
use camfort_syntax::{DoControl, StatementKind};
use rustc_hash::FxHashSet;

use super::Runner;
use crate::cause::Cause;
use crate::changes::structure::is_jump;
use crate::coverage::{deciding_inputs, deciding_variable};
use crate::obstacle::{Obstacle, guessed_bounds};

/// The number of times that a scenario is repeated while its sizes are being learnt.
const MAX_REPAIRS: Cutoff = Cutoff::new(24, "attempts to find valid sizes");
/// The number of times that reals are moved to keep subscripts in bounds: in one scenario, and in vain in all.
const MAX_RANGE_REPAIRS: Cutoff = Cutoff::new(6, "changes of reals to keep the subscripts of one run in bounds");
const MAX_VAIN_REPAIRS: Cutoff = Cutoff::new(24, "unsuccessful changes of reals to keep subscripts in bounds");

impl Runner<'_> {
    /// Runs one version without the other, with sizes that suit the old one.
    pub(crate) fn run_alone(&mut self, side: Side, scenario: &mut Scenario) -> Option<Execution> {
        scenario.adjustments.complete(&self.ranges);
        self.inputs.forget_scenario();
        for _ in MAX_REPAIRS.take(0..) {
            let has_sizes = self.inputs.choose(scenario);
            if !has_sizes {
                return None;
            }
            let run = self.execute(side, None);
            if side == Old {
                run.violations.iter().for_each(|violation| self.inputs.avoid(violation));
            }
            if !self.inputs.is_outdated() {
                return Some(run);
            }
        }
        None
    }

    /// Returns a repair of the reals from which a subscript out of bounds was computed. `earlier` are those that the
    /// scenario has already had.
    fn range_repair(&mut self, run: &Execution, earlier: &[Repair]) -> Option<Repair> {
        let violation = run.violations.iter().find(|violation| violation.real_test != Trace::NONE)?;
        let is_allowed = self.inputs.scenario().reals == Reals::Positive
            && !MAX_RANGE_REPAIRS.is_exceeded_by(earlier.len() + 1)
            && !MAX_VAIN_REPAIRS.is_exceeded_by(self.vain_repairs + 1);
        if !is_allowed {
            return None;
        }

        let repairs = run.traces.repairs(violation.real_test);
        let choice = if self.vain_repairs == 0 { 0 } else { self.random() as usize };
        repairs.get(choice % repairs.len().max(1)).copied()
    }

    /// Runs both versions, and repeats that until the inputs are valid for the old one.
    pub(crate) fn valid_runs(&mut self, scenario: &mut Scenario) -> Option<[Execution; 2]> {
        scenario.adjustments.complete(&self.ranges);
        let mut repairs = Vec::new();
        loop {
            if let Some(runs) = self.try_runs(scenario, &mut repairs) {
                if runs[Old].violations.iter().any(|violation| violation.real_test != Trace::NONE) {
                    self.vain_repairs += repairs.len();
                } else {
                    repairs.into_iter().for_each(|repair| self.ranges.add(repair));
                }
                // These statements have accepted some inputs, so `bypass` must never skip them.
                self.rejections.extend(runs[Old].executed.keys().map(|&site| (site, None)));
                self.longest_run = self.longest_run.max(runs[Old].steps);
                return Some(runs);
            }
            self.vain_repairs += std::mem::take(&mut repairs).len();

            // The tables from which subscripts are computed may need values that no repair finds.
            if self.run_count == 0 && !self.is_optional {
                let has_sizes = self.inputs.choose(scenario);
                if !has_sizes && !self.inputs.is_lenient {
                    self.inputs.is_lenient = true;
                    self.inputs.forget_scenario();
                    continue;
                }
            }

            let Obstacle { place: Some((Old, site)), reason, .. } = self.rejection.clone()? else { return None };
            if self.has_given_up() {
                return None;
            }
            let is_bypassed = self.bypass(site, &reason);
            if !is_bypassed {
                return None;
            }
        }
    }

    /// Like [`Runner::valid_runs`], without bypassing any statement. Adds the repairs of reals to `repairs`.
    fn try_runs(&mut self, scenario: &mut Scenario, repairs: &mut Vec<Repair>) -> Option<[Execution; 2]> {
        for _ in MAX_REPAIRS.take(0..) {
            scenario.is_called_twice = self.is_called_twice;
            scenario.records_precision = self.records_precision;
            let has_sizes = if self.shortage.is_some() { false } else { self.inputs.choose(scenario) };
            if !has_sizes {
                tracing::debug!("no sizes satisfy the constraints of {}", self.variant.units[New].name());
                return None;
            }

            let known_callees = self.tested_callees.each_ref().map(FxHashSet::len);
            let old = self.execute(Old, None);
            old.violations.iter().for_each(|violation| self.inputs.avoid(violation));
            if let Some(violation) = old.violations.first() {
                self.rejection =
                    Some(Obstacle::new(Cause::NoValidInputs, &violation.fault.message).at(Old, violation.site));
            }
            if let Some(Halt { kind: HaltKind::Excluded(index, trace), .. }) = old.halt {
                self.failed_assumption = Some(index);
                self.vary_excluded_inputs(scenario, &old, trace);
                continue;
            }

            self.has_passed_assumptions = true;
            // STOP is a behaviour to compare, and not a failure of the run.
            let halt = old.halt.as_ref().filter(|halt| !matches!(halt.kind, HaltKind::Stop(_)));
            // The run has revealed more about the inputs, so they are chosen again before any halt is judged.
            if self.inputs.is_outdated() {
                continue;
            }
            if let Some(repair) = self.range_repair(&old, repairs) {
                scenario.adjustments.add(repair);
                repairs.push(repair);
                continue;
            }
            let remedy = if halt.is_some() { self.work_around(Old, &old) } else { None };
            if remedy.is_some() {
                continue;
            }

            // If no sizes avoid a subscript out of bounds, the element is undefined, and the rest can be compared.
            let is_invalid = !old.violations.iter().all(|violation| violation.is_tolerable);
            if halt.is_some() || is_invalid {
                if let Some(halt) = halt
                    && old.violations.is_empty()
                {
                    self.record_halt(Old, &old, halt);
                }
                self.follow(Old, &old, scenario);
                return None;
            }

            let new = self.execute_new_version(&old);
            // A fault of only the new version is a difference, so it must not be worked around.
            let halt = new.halt.as_ref().filter(|halt| !matches!(halt.kind, HaltKind::Stop(_) | HaltKind::Fault(_)));
            // A saved variable shows its effect only in a second call.
            self.is_called_twice |= old.has_own_state || new.has_own_state;
            // The operands of a callee are watched only once a run has reached it.
            let has_new_goals = known_callees != self.tested_callees.each_ref().map(FxHashSet::len);
            let is_repeated =
                self.inputs.is_outdated() || self.is_called_twice != scenario.is_called_twice || has_new_goals;
            if is_repeated {
                continue;
            }
            let remedy = if halt.is_some() { self.work_around(New, &new) } else { None };
            if remedy.is_some() {
                continue;
            }
            if let Some(halt) = halt
                && new.violations.is_empty()
            {
                self.record_halt(New, &new, halt);
                return None;
            }
            return Some([old, new]);
        }
        None
    }

    /// Changes an input on which a failed assumption depends, or else takes new reals.
    fn vary_excluded_inputs(&mut self, scenario: &mut Scenario, old: &Execution, assumption: Trace) {
        let inputs = deciding_inputs(old, &self.inputs, assumption);
        let choice = self.random() as usize % inputs.len().max(1);
        if !old.violations.is_empty() {
            return;
        }
        match inputs.get(choice) {
            Some(&input) => self.change(scenario, input),
            None => {
                scenario.reals = Reals::Positive;
                scenario.real_seed = self.random();
            }
        }
    }

    /// Runs the new version after a valid run of the old one. Later runs avoid its violations of invented bounds.
    fn execute_new_version(&mut self, old: &Execution) -> Execution {
        let mut new = self.execute(New, Some(old));
        new.violations.retain(|violation| !violation.is_tolerable || old.violations.is_empty());
        for violation in &new.violations {
            let bounds = Vec::from_iter(self.inputs.invented_bounds(violation));
            if bounds.is_empty() {
                continue;
            }
            if self.overrun.is_none() && !new.is_forced && self.varies_at_most_bounds() {
                self.overrun = overrun(old, violation, &bounds);
            }
            self.inputs.avoid(violation);
        }
        new
    }

    /// Returns whether nothing but its bounds is unusual in the present scenario.
    fn varies_at_most_bounds(&self) -> bool {
        let varied = self.inputs.scenario().varied.as_ref();
        !self.is_optional
            || varied.is_some_and(|varied| matches!(varied.unknown, Unknown::LowerBound | Unknown::Extent))
    }

    /// Like [`Runner::valid_runs`], for a scenario that may be impossible. It is not an obstacle if its runs fail.
    pub(crate) fn optional_runs(&mut self, scenario: &mut Scenario) -> Option<[Execution; 2]> {
        let obstacle = self.obstacle.take();
        let rejection = self.rejection.take();
        let failures = self.failures;
        let coverage = std::mem::take(&mut self.coverage);
        let tested_callees = self.tested_callees.clone();

        self.is_optional = true;
        self.inputs.forget_scenario();
        let runs = self.valid_runs(scenario);

        self.obstacle = obstacle;
        self.rejection = rejection;
        self.failures = failures;
        self.coverage = coverage;
        self.tested_callees = tested_callees;
        self.is_optional = false;
        runs
    }

    /// Returns the obstacle for the innermost loop around a statement that only its data can end, such as a search in
    /// a table.
    fn endless_loop(&self, side: Side, run: &Execution, site: Site) -> Option<Obstacle> {
        let file = self.program(side).file(site.file)?;
        let mut headers = file.tree.constructs_around(site.statement).map(|construct| construct.headers[0]);
        let header = headers.find(|&id| {
            matches!(
                file.tree.statements[id].kind,
                StatementKind::Do { control: DoControl::While(_) | DoControl::Forever, .. }
            )
        })?;
        let tests = file.extent_statements(header).filter(|&id| id == header || is_jump(file, id));
        let decision = tests.filter_map(|id| run.decisions.get(&file.site(id))).find(|one| one.is_variable())?;
        let values = match deciding_variable(run, decision.trace) {
            Some(name) => format!("the invented values of '{name}'"),
            None => "invented values".to_owned(),
        };
        let reason = format!("the loop in line {} did not end on {values}", self.line(side, file.site(header))?);
        Some(Obstacle::new(Cause::Budget, reason).at(side, file.site(header)))
    }

    /// Records a halt that has no remedy: as a rejection if other inputs may avoid it, and otherwise as an obstacle.
    fn record_halt(&mut self, side: Side, run: &Execution, halt: &Halt) {
        let cause = match halt.kind {
            HaltKind::NotModelled(_) => Cause::NotModelled,
            HaltKind::Budget(_) => Cause::Budget,
            HaltKind::Fault(_) | HaltKind::Stop(_) | HaltKind::Excluded(..) => Cause::NoValidInputs,
        };
        let endless_loop = || {
            self.endless_loop(side, run, halt.site).filter(|_| matches!(halt.kind, HaltKind::Budget(Resource::Steps)))
        };
        let obstacle =
            endless_loop().unwrap_or_else(|| Obstacle::new(cause, halt.kind.to_string()).at(side, halt.site));
        if self.shortage.is_some() {
            return;
        }

        // An iteration need not converge for strange inputs, and then the old version has no results to compare with.
        let diverges = side == Old && matches!(halt.kind, HaltKind::Budget(_)) && self.has_strange_reals();
        if diverges || matches!(halt.kind, HaltKind::Fault(_)) {
            self.rejection = Some(obstacle);
        } else {
            if matches!(halt.kind, HaltKind::Budget(Resource::Memory)) && !self.is_optional {
                self.shortage = Some(Resource::Memory);
            }
            self.failures += if matches!(halt.kind, HaltKind::Budget(_)) { 2 } else { 1 };
            self.obstacle.get_or_insert(obstacle);
        }
    }
}

/// Returns the obstacle for a violation of some invented bounds by the new version, if the old run has had them too.
/// An array that only the new version uses is taken to suit that version.
fn overrun(old: &Execution, violation: &Violation, bounds: &[(Unknown, u64)]) -> Option<Obstacle> {
    let names = bounds.iter().map(|&(unknown, key)| old.subjects.names(unknown, key).first());
    let array = *names.collect::<Option<Vec<_>>>()?.first()?;
    let reason = format!("only the new version fails for some bounds of '{array}': {}", violation.fault.message);
    Some(Obstacle { reason, ..guessed_bounds(array) }.at(New, violation.site))
}
