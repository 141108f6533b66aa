//! Tests the operations of only one version whose terms are too small to show with the usual inputs.
//!
//! `h + 1e-20*a + 1e-20*b` has the bits of `h` however it is grouped. The program's own `a` and `b` may be large.

use camfort_interpreter::Execution;
use camfort_interpreter::inputs::{Comparisons, Reals, Scenario};
use camfort_interpreter::program::Site;
use camfort_interpreter::trace::{Effect, Trace};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_source::limits::Cutoff;
use rustc_hash::{FxHashMap, FxHashSet};

use super::Search;
use crate::cause::Cause;
use crate::obstacle::Obstacle;

const MAX_ENLARGEMENTS: Cutoff = Cutoff::new(6, "attempts to enlarge a term that is too small to show");
/// The number of runs with enlarged terms. Two groupings often round alike for a few elements.
const ENLARGED_RUNS: usize = 4;

/// An operation that has lost a term.
pub(super) struct HiddenOperation {
    place: (Side, Site),
    /// The scenario of its run, with an input changed so that the term may show.
    scenario: Scenario,
}

impl Search<'_> {
    /// Notes an operation on which an output depends, if it has lost a term and the other run lacks its exact value.
    /// `roots` are the origins of the outputs.
    pub(super) fn note_lost_term(&mut self, runs: &[Execution; 2], roots: &[Vec<Trace>; 2], scenario: &Scenario) {
        let is_usual = scenario.reals == Reals::Positive && scenario.comparisons == Comparisons::True;
        if !is_usual || self.lost_term.is_some() {
            return;
        }
        for side in [New, Old] {
            let Execution { traces, lost_terms, .. } = &runs[side];
            let mut lost =
                Vec::from_iter(lost_terms.iter().filter(|(_, lost)| lost.is_underflow || !self.accepts_rounding));
            if lost.is_empty() {
                continue;
            }
            let other_values = FxHashSet::from_iter(runs[side.other()].values().map(|value| value.exact));
            let other_bits = FxHashSet::from_iter(runs[side.other()].values());
            let other_operands = FxHashSet::from_iter(runs[side.other()].lost_terms.values().map(|lost| lost.operands));
            lost.retain(|&(&result, lost)| {
                traces.step(result).value().is_some_and(|value| match (lost.is_underflow, self.accepts_rounding) {
                    (false, _) => !other_values.contains(&value.exact),
                    (true, true) => !other_bits.contains(&value),
                    // Two groupings of a product both give 0, but need not for the program's inputs.
                    (true, false) => !other_operands.contains(&lost.operands),
                })
            });
            if lost.is_empty() {
                continue;
            }
            let lost = FxHashMap::from_iter(lost);
            // The oldest is visited last.
            let mut first = None;
            traces.visit_effects(&[&roots[side]], |trace, _, influence| {
                if influence.on(0) == Effect::Exact
                    && let Some(&&term) = lost.get(&trace)
                {
                    first = Some((trace, term));
                }
            });
            let Some((result, lost)) = first else { continue };
            let Some(site) = traces.step(traces.statement_of(result)).site() else { continue };

            let mut scenario = self.runner.with_switches_pinned(scenario, &runs.each_ref());
            let repairs = traces.magnifications(lost);
            let choice = self.runner.random() as usize % repairs.len().max(1);
            repairs.get(choice).into_iter().for_each(|&repair| scenario.adjustments.add(repair));
            self.lost_term = Some(HiddenOperation { place: (side, site), scenario });
            return;
        }
    }

    /// Enlarges the lost terms one after another, and objects if some remains.
    pub(super) fn test_lost_terms(&mut self) {
        let Some(mut hidden) = self.lost_term.take() else { return };
        for _ in MAX_ENLARGEMENTS.take(0..) {
            let run_count = self.runner.run_count;
            for _ in 0..ENLARGED_RUNS {
                // Other rounding that a run has shown is a finding already.
                if self.is_settled() || !self.accepts_rounding && !self.findings.is_empty() {
                    return;
                }
                if self.lost_term.is_none() {
                    let scenario = self.in_mode(&hidden.scenario, 0);
                    self.test(scenario);
                }
            }
            match self.lost_term.take() {
                Some(next) => hidden = next,
                None if self.runner.run_count > run_count => return,
                None => break,
            }
        }
        let reason = "the versions group a term differently that was too small to show in every run";
        let help = "state the usual sizes of the inputs under `[guard] assume` in camfort.toml; or check the edit by \
                    reading, and then accept it with --write-baseline";
        let (side, site) = hidden.place;
        self.runner
            .obstacle
            .get_or_insert(Obstacle::new(Cause::HiddenDifference, reason).with_help(help).at(side, site));
    }
}
