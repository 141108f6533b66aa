//! Decides the order in which the procedures are run, and their budgets.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use camfort_interpreter::execution::Budget;
use camfort_interpreter::program::ProgramUnit;
use camfort_source::FromItems;
use rustc_hash::FxHashMap;

use super::judgement::judge;
use super::{ProcedureResult, Settled, Verdict};
use crate::cause::Cause;
use crate::changes::files::Files;
use crate::changes::versions::Surroundings;
use crate::obstacle::Obstacle;
use crate::selection::ChangedProcedure;
use crate::{BUDGET, ResultComparer, ResultProgress};

/// The procedures that only depend on an edit share this number of budgets, and one more for each edited procedure.
const SHARED_BUDGETS: u64 = 4;

/// The runs of all changed procedures.
struct Schedule<'s, 'c, 'p> {
    comparer: &'s ResultComparer<'c>,
    procedures: &'s [ChangedProcedure<'p>],
    progress: &'s mut dyn FnMut(ResultProgress),
    results: BTreeMap<usize, ProcedureResult>,
    /// Whether each procedure only depends on an edit, and the steps that are left for those.
    is_dependent: Vec<bool>,
    shared_steps: u64,
}

/// Runs the procedures whose own statements changed. Then decides for their callers, which need no run unless a changed
/// callee differs, and for the procedures with new arguments, which only their callers can test. That includes a
/// procedure that differs although its callers may make up for that.
///
/// The procedures that an `earlier` build has settled are not run. Also returns those that this build settles.
pub(crate) fn run_all(
    comparer: &ResultComparer<'_>,
    procedures: &[ChangedProcedure<'_>],
    files: &Files,
    surroundings: &Surroundings,
    earlier: &Settled,
    progress: &mut dyn FnMut(ResultProgress),
) -> anyhow::Result<(Vec<ProcedureResult>, Settled)> {
    let is_dependent = Vec::from_iter(procedures.iter().map(ChangedProcedure::is_only_dependent));
    let edit_count = is_dependent.iter().filter(|&&is_dependent| !is_dependent).count() as u64;
    let shared_steps = (SHARED_BUDGETS + edit_count) * BUDGET.steps;
    let mut schedule =
        Schedule { comparer, procedures, progress, results: BTreeMap::new(), is_dependent, shared_steps };
    let indices = (0..procedures.len()).filter(|&index| !procedures[index].has_new_arguments);
    let (edited, callers): (Vec<usize>, Vec<usize>) =
        indices.partition(|&index| procedures[index].has_changed_statements);
    schedule.results.extend(edited.iter().filter_map(|&index| Some((index, earlier.get(&procedures[index])?.clone()))));
    let open = Vec::from_iter(edited.iter().copied().filter(|index| !schedule.results.contains_key(index)));
    schedule.run(&open)?;
    let settled = Settled::new(procedures, &schedule.results, files, comparer.accepted);

    // If `step(dx)` becomes `step(rdx)`, it differs on equal arguments, but its callers may now pass `1/dx`.
    let results = &mut schedule.results;
    let callers_of = |callee: usize| {
        edited.iter().copied().filter(move |&caller| procedures[caller].has_changed_call(&procedures[callee]))
    };
    let is_unconfirmed = |&index: &usize| {
        results[&index].verdict == Verdict::Differs
            && procedures[index].variants[0].signature().assumed_argument().is_some()
            && callers_of(index).next().is_some()
    };
    let unconfirmed = Vec::from_iter(edited.iter().copied().filter(is_unconfirmed));
    surroundings
        .unconfirmed_arguments
        .get_or_init(|| unconfirmed.iter().map(|&index| procedures[index].unit().path()).collect());
    let repeated = BTreeSet::from_items(unconfirmed.iter().flat_map(|&index| callers_of(index)));
    let mut doubtful_callers = Vec::from_iter(repeated.into_iter().filter(|index| !unconfirmed.contains(index)));
    results.retain(|index, _| !unconfirmed.contains(index));

    let key = |unit: ProgramUnit<'_>| (unit.file.id, unit.path());
    let positions = FxHashMap::from_iter(procedures.iter().map(|one| key(one.unit())).zip(0..procedures.len()).rev());
    for index in callers {
        // An edited callee that has given other bits, or has no verdict yet.
        let may_differ = |&callee: &ProgramUnit<'_>| {
            let result = positions.get(&key(callee)).and_then(|index| results.get(index));
            result.is_none_or(|result| !matches!(result.verdict, Verdict::Same | Verdict::NotCompared))
        };
        if procedures[index].edited_callees.iter().any(may_differ) {
            doubtful_callers.push(index);
        } else {
            results.insert(index, ProcedureResult::without_runs(&procedures[index]));
        }
    }
    schedule.run(&doubtful_callers)?;

    let mut results = schedule.results;
    let rest = (0..procedures.len()).filter(|index| !results.contains_key(index));
    let through_callers =
        Vec::from_iter(rest.map(|index| (index, ProcedureResult::from_callers(&procedures[index], results.values()))));
    results.extend(through_callers);
    Ok((results.into_values().collect(), settled))
}

impl Schedule<'_, '_, '_> {
    fn run(&mut self, indices: &[usize]) -> anyhow::Result<()> {
        (self.progress)(ResultProgress::Planned(indices.len()));
        let (dependent, edited): (Vec<usize>, Vec<usize>) =
            indices.iter().partition(|&&index| self.is_dependent[index]);
        self.run_in_parallel(&edited, BUDGET)?;
        self.shared_steps = share_steps(self.shared_steps, &dependent, &mut |batch, steps| {
            self.run_in_parallel(batch, Budget { steps, ..BUDGET })?;
            Ok(batch.iter().map(|index| self.results[index].steps).sum())
        })?;
        Ok(())
    }

    fn run_in_parallel(&mut self, indices: &[usize], budget: Budget) -> anyhow::Result<()> {
        let ResultComparer { driver, assumptions, accepted, .. } = *self.comparer;
        let procedures = self.procedures;
        let run = |procedure| {
            if budget.steps == 0 {
                Ok(without_budget(procedure))
            } else {
                judge(procedure, assumptions, budget, accepted)
            }
        };
        let error = driver.for_each(
            indices,
            |&index| (index, run(&procedures[index])),
            |(index, result)| {
                (self.progress)(ResultProgress::Finished);
                result.map_or_else(ControlFlow::Break, |result| {
                    self.results.insert(index, result);
                    ControlFlow::Continue(())
                })
            },
        );
        error.map_or(Ok(()), Err)
    }
}

/// Runs some procedures on the steps that they share, and returns the steps that remain. `run` gets a batch and the
/// budget of each of its procedures, and returns the steps that they took.
fn share_steps(
    mut steps: u64,
    mut indices: &[usize],
    run: &mut dyn FnMut(&[usize], u64) -> anyhow::Result<u64>,
) -> anyhow::Result<u64> {
    while !indices.is_empty() {
        // As many start together as can have a whole budget, so no verdict depends on the number of threads.
        let count = (steps / BUDGET.steps).max(1) as usize;
        let batch;
        (batch, indices) = indices.split_at(count.min(indices.len()));
        steps = steps.saturating_sub(run(batch, steps.min(BUDGET.steps))?);
    }
    Ok(steps)
}

fn without_budget(procedure: &ChangedProcedure<'_>) -> ProcedureResult {
    let reason = "the procedures that only depend on an edit have used up their shared budget";
    let obstacle = Obstacle { is_shortage: true, ..Obstacle::new(Cause::Budget, reason) };
    ProcedureResult::untested(procedure, obstacle.with_help("name its file as a path, to run fewer of them"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dependents_get_whole_budgets_then_the_rest_and_then_none() {
        let unit = BUDGET.steps / 4;
        let mut batches = Vec::new();
        let rest = share_steps(10 * unit, &[0, 1, 2, 3, 4], &mut |batch, steps| {
            batches.push((batch.to_vec(), steps / unit));
            Ok(batch.len() as u64 * steps.min(3 * unit))
        });
        assert_eq!(rest.ok(), Some(0));
        assert_eq!(batches, [(vec![0, 1], 4), (vec![2], 4), (vec![3], 1), (vec![4], 0)]);
    }
}
