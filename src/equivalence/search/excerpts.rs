//! Decides whether the runs of a whole procedure count, or the runs of its [excerpts](crate::runs::excerpts).
//!
//! The whole procedure comes first, because its runs have only states that its own statements can produce.

use camfort_interpreter::execution::Budget;
use camfort_project::workspace::Side::{self, New, Old};

use super::limits::SharedWork;
use super::{FIRST_RUNS, Search};
use crate::cause::Cause;
use crate::runs::excerpts::find_excerpts;

/// The result of searching the excerpts of a procedure.
enum Outcome<'p> {
    /// The searches of all excerpts, which have tested every edit and found at most rounding.
    Cleared(Vec<Search<'p>>),
    /// The search of the only excerpt. Of several edits, one may make up for another.
    Differs(Box<Search<'p>>),
    /// The search of an excerpt that has given another reason to suspect an edit.
    Doubtful(Box<Search<'p>>),
    Undecided,
}

impl<'p> Search<'p> {
    /// Makes all runs of a changed procedure. Returns the searches that decide its verdict, and the steps of all runs.
    pub(crate) fn run(mut self) -> (Vec<Search<'p>>, u64) {
        self.start(FIRST_RUNS);
        let shared = &SharedWork::default();
        let mut outcome = None;
        if self.runner.has_long_runs() && self.lacks_only_runs() {
            outcome = Some(self.search_excerpts(shared));
        }
        if !matches!(outcome, Some(Outcome::Cleared(_))) {
            self.finish();
            if self.is_cleared() || !self.lacks_only_runs() {
                outcome = Some(Outcome::Undecided);
            }
        }

        let outcome = outcome.unwrap_or_else(|| self.search_excerpts(shared));
        let steps = self.runner.steps;
        // If the edit has run with the rest of the procedure and made no difference, its values may be of no use.
        let has_run = self.runner.goals().any(|goal| goal.has_run && !goal.is_only_directed);
        let searches = match outcome {
            Outcome::Cleared(mut searches) => {
                // These can only be about rounding, which the excerpts need not show again.
                searches[0].findings.append(&mut self.findings);
                searches
            }
            Outcome::Differs(search) if !has_run => vec![*search],
            Outcome::Doubtful(search) if !has_run => {
                self.adopt_difference(*search);
                vec![self]
            }
            Outcome::Differs(_) | Outcome::Doubtful(_) => vec![self],
            Outcome::Undecided => {
                self.test_alone(shared);
                vec![self]
            }
        };
        (searches, steps)
    }

    /// Returns whether the runs so far have given no reason to suspect the edit or the assumptions.
    pub(super) fn lacks_only_runs(&self) -> bool {
        let cause = self.runner.obstacle.as_ref().map(|obstacle| obstacle.cause);
        let has_contradiction = self.runner.failed_assumption.is_some() && !self.runner.has_passed_assumptions;
        self.differing_runs == 0
            && !has_contradiction
            && self.precondition.is_none()
            && !self.has_difference()
            && matches!(cause, None | Some(Cause::Budget | Cause::NotModelled))
    }

    /// Returns whether a finished search has tested all its goals, and has found at most rounding.
    pub(super) fn is_cleared(&self) -> bool {
        self.runner.has_evidence()
            && self.runner.shortage.is_none()
            && !self.is_settled()
            && self.gaps(Old).is_empty()
            && self.gaps(New).is_empty()
    }

    /// Searches each excerpt, at the expense of this search's budget.
    fn search_excerpts(&mut self, shared: &SharedWork<'p>) -> Outcome<'p> {
        let Some(excerpts) = find_excerpts(&self.runner.variant) else { return Outcome::Undecided };
        let is_single = excerpts.len() == 1 || self.runner.variant.changes_only_directives();
        let mut searches = Vec::new();
        for excerpt in excerpts {
            // Half is kept for the further excerpts, or for the whole procedure if this one fails.
            let steps = self.runner.budget.steps.saturating_sub(self.runner.steps) / 2;
            // Assumptions hold on entry, and need not hold at the start of an excerpt.
            let mut search = Search::new(self.runner.variant, &[], Budget { steps, ..self.runner.budget });
            (search.is_repeated, search.accepts_rounding) = (self.is_repeated, self.accepts_rounding);
            search.runner.restrict_to(excerpt);
            search.search_excerpt(shared);
            search.test_alone(shared);
            self.runner.steps += search.runner.steps;

            if !search.is_cleared() {
                if search.lacks_only_runs() {
                    return Outcome::Undecided;
                }
                let is_shown = search.has_difference()
                    || search.runner.obstacle.as_ref().is_some_and(|obstacle| obstacle.difference.is_some());
                let outcome = if is_single && is_shown { Outcome::Differs } else { Outcome::Doubtful };
                return outcome(Box::new(search));
            }
            searches.push(search);
        }

        let is_complete = [Old, New].into_iter().all(|side| self.is_covered_by(side, &searches));
        if is_complete { Outcome::Cleared(searches) } else { Outcome::Undecided }
    }

    /// Makes all runs of an excerpt.
    pub(super) fn search_excerpt(&mut self, shared: &SharedWork<'p>) {
        self.start(FIRST_RUNS);
        self.finish();
        if self.is_cleared() {
            self.test_limits(shared);
        }
    }

    /// Returns whether each goal is also a goal of some other search. That of a crossed statement need not be.
    fn is_covered_by(&self, side: Side, searches: &[Search<'_>]) -> bool {
        let coverage = &self.runner.coverage[side];
        let mut sites = coverage
            .goals
            .iter()
            .filter(|(site, goal)| goal.is_only_directed || coverage.probes.statements.contains(site));
        sites.all(|(site, _)| searches.iter().any(|search| search.runner.coverage[side].goals.contains_key(site)))
    }
}
