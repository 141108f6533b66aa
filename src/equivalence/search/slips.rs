//! Finds out whether a slip in a changed statement would have shown in a run.
//!
//! The general test repeats the run with a deliberate slip. For a real that reaches an output through arithmetic alone,
//! one backward sweep over the run's trace gives the same answer for all operands at once.

use camfort_interpreter::Execution;
use camfort_interpreter::probe::{ExpressionId, OperandRole, Slip};
use camfort_interpreter::program::Site;
use camfort_interpreter::trace::{Step, Trace};
use camfort_project::workspace::Side::{self, Old};
use rustc_hash::FxHashSet;

use crate::coverage::goal::{Goal, Score, Target, Weight};
use crate::runs::Runner;
use crate::runs::differences::{Roots, compare_runs};

/// The number of slips that may fail to show before a check is given up: in runs in which its statement reached an
/// output, and in other runs.
const MAX_FAILURES: u32 = 32;
const MAX_UNLIKELY_FAILURES: u32 = 12;

/// The parts of one run on which its outputs depend.
pub(crate) struct Influences {
    /// The statements in the backward slice of the outputs.
    pub(crate) statements: FxHashSet<Site>,
    /// The nodes in which any other value would have shown.
    pub(crate) sensitive: Vec<Trace>,
    /// The watched operands among these, and the statements among them that changed an element.
    operands: FxHashSet<(ExpressionId, bool)>,
    stores: FxHashSet<Site>,
}

impl Influences {
    pub(crate) fn new(run: &Execution, roots: &Roots) -> Self {
        let slice = run.traces.slice(roots.reals.iter().chain(&roots.others).copied());
        let mut influences = Influences {
            statements: slice.into_iter().filter_map(|trace| run.traces.step(trace).site()).collect(),
            sensitive: run.traces.sensitive_slice(roots.reals.iter().copied()),
            operands: FxHashSet::default(),
            stores: FxHashSet::default(),
        };
        for &trace in &influences.sensitive {
            match *run.traces.step(trace) {
                Step::Operand(id, case) => _ = influences.operands.insert((id, case)),
                Step::RealStore(site, _, true) => _ = influences.stores.insert(site),
                _ => {}
            }
        }
        influences
    }
}

/// The tests of one version's changed statements in a scenario in which the versions agree.
pub(crate) struct SlipTest<'t, 'p> {
    pub(crate) runner: &'t mut Runner<'p>,
    pub(crate) runs: [&'t Execution; 2],
    pub(crate) side: Side,
    pub(crate) influences: &'t Influences,
    /// Whether the run may be repeated with slips.
    pub(crate) may_repeat: bool,
}

impl SlipTest<'_, '_> {
    /// Adds the evidence of the run to each open check of a goal.
    pub(crate) fn test(&mut self, site: Site, goal: &mut Goal) {
        let run = self.runs[self.side];
        // Each slip costs a run, and is unlikely to show if no output depends on the statement.
        let max_failures =
            if self.influences.statements.contains(&site) { MAX_FAILURES } else { MAX_UNLIKELY_FAILURES };
        for index in 0..goal.checks.len() {
            let check = &goal.checks[index];
            if goal.passes(check) || !check.occurs_in(run, site) {
                continue;
            }
            let score = if self.is_sensitive(site, check.target) {
                Score { outputs: self.weight_of_real() as u32, ..Score::default() }
            } else if self.may_repeat && check.failures < max_failures {
                self.make_slips(site, check.target, goal)
            } else {
                continue;
            };

            let has_shown = goal.valid_weight(score) > 0;
            let check = &mut goal.checks[index];
            check.score += score;
            if has_shown {
                goal.attempts = 0;
                check.failures = 0;
            } else {
                check.failures += 1;
            }
            // The check needs more evidence, which the kind of run that has just given some is likely to give.
            if has_shown && !goal.passes(&goal.checks[index]) {
                let scenario = self.runner.inputs.scenario();
                goal.promising_mode = Some((scenario.reals, scenario.comparisons));
            }
        }
    }

    fn is_sensitive(&self, site: Site, target: Target) -> bool {
        match target {
            Target::Operand(operand, case) => self.influences.operands.contains(&(operand.id, case)),
            Target::Statement(_) => self.runner.program(self.side).file(site.file).is_some_and(|file| {
                let extent = file.extent(site.statement);
                self.influences.stores.iter().any(|store| store.file == site.file && extent.contains(&store.statement))
            }),
        }
    }

    fn weight_of_real(&self) -> Weight {
        if self.runner.inputs.scenario().reals.has_coincidences() { Weight::Half } else { Weight::Full }
    }

    /// Makes a slip in a target. If only the exact value of a real changed and that did not show, makes a larger one.
    fn make_slips(&mut self, site: Site, target: Target, goal: &Goal) -> Score {
        let Target::Operand(operand, case) = target else {
            return self.make_slip(site, Slip::Omission(site), Weight::Full, false);
        };
        let slip = |step: i64| Slip::Operand { id: operand.id, case, step };
        let step = if self.runner.random().is_multiple_of(2) { 1 } else { -1 };
        match operand.probe.role {
            // A longer loop would show a fault, even if its last iteration is of no use.
            OperandRole::Bound(inwards) => self.make_slip(site, slip(inwards), Weight::Half, true),
            _ if !self.runs[self.side].operands[&operand.id].is_real => {
                self.make_slip(site, slip(step), Weight::Half, false)
            }
            _ => match self.make_slip(site, slip(0), self.weight_of_real(), false) {
                // If the comparisons differ, only a forced one would show a slip as small as a real one may be.
                score if goal.valid_weight(score) > 0 || goal.has_other_comparisons => score,
                _ => self.make_slip(site, slip(step), Weight::Slight, false),
            },
        }
    }

    /// Repeats the run with a slip, and returns the places in which that showed.
    /// `loses_iteration` says that the slip makes a loop shorter.
    fn make_slip(&mut self, site: Site, slip: Slip, weight: Weight, loses_iteration: bool) -> Score {
        let original = self.runs[self.side];
        let other = self.runs[self.side.other()];
        let Some(run) = self.runner.run_with_slip(self.side, slip, self.runs) else { return Score::default() };
        let shows_in_outputs = run.violations.len() > original.violations.len()
            || run.halt.is_some() && original.halt.is_none()
            || run.surplus_digest != original.surplus_digest
            || compare_runs([self.runs[Old], &run]).has_exact_difference();

        let is_exact = matches!(slip, Slip::Operand { step: 0, .. });
        // Only a slip that keeps the path makes other comparisons for no other reason than its value.
        let has_same_path = is_exact && run.forced_outcomes == original.forced_outcomes;
        let mut shared = original.comparisons.intersection(&other.comparisons);
        let shows_in_comparisons = (has_same_path
            || loses_iteration && run.comparisons.is_subset(&original.comparisons))
            && shared.any(|hash| !run.comparisons.contains(hash));

        // A forced comparison notices another value only every second time.
        let weight = if is_exact && !has_same_path { Weight::Slight } else { weight };
        let shows = [shows_in_outputs, original.digests.get(&site) != run.digests.get(&site), shows_in_comparisons];
        let [outputs, digest, comparisons] = shows.map(|shows| if shows { weight as u32 } else { 0 });
        Score { outputs, digest, comparisons }
    }
}
