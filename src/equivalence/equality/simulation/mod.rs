//! Walks two graphs in step, and checks that they branch alike, have the same effects, and return the same values.
//!
//! Assignments are silent: they only change the `values` of one version. Both versions then wait at their next join,
//! branch or effect. Such a pair of steps is a *meeting*. Each meeting is expanded once, with an `invariant` that must
//! hold on all arrivals. If one does not hold, it is weakened and the whole walk is repeated. The last walk, which
//! weakens nothing, is a proof by induction on the length of an execution.

mod invariant;
mod values;

use camfort_project::workspace::Side::{self, New, Old};
use rustc_hash::FxHashMap;

use self::invariant::Invariant;
use self::values::{Symbols, Values};
use super::graph::{Action, Graph, StepId, Variables};

/// The limit on the meetings of all walks, times the number of variables. It allows about a second.
const MAX_WORK: usize = 10_000_000;
/// The limit on the meetings of a walk that follows each path separately.
const MAX_SEPARATE_MEETINGS: usize = 200;

/// The steps at which a proof failed, and why.
pub(super) struct Failure {
    pub(super) steps: [StepId; 2],
    pub(super) kind: FailureKind,
}

#[derive(Debug)]
pub(super) enum FailureKind {
    OtherOrUnknownAction,
    OtherCondition,
    OtherEffect,
    OtherValues,
    NewOperationMayFail,
    TooLong,
}

/// Proves that two pruned graphs behave alike.
pub(super) fn simulate(graphs: &[Graph; 2], variables: &Variables) -> Result<(), Failure> {
    let attempt = |merges_paths, remaining_meetings| {
        Simulation { graphs, variables, merges_paths, remaining_meetings, invariants: FxHashMap::default() }.run()
    };
    // After `mode = 0; if (rough) mode = 1`, only the separate paths show that `mode == 2` is false.
    attempt(true, MAX_WORK / variables.all.len())
        .or_else(|failure| attempt(false, MAX_SEPARATE_MEETINGS).or(Err(failure)))
}

/// Two steps that are reached together.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Meeting {
    steps: [StepId; 2],
    /// Whether they are branches with opposite conditions.
    is_negated: bool,
}

struct Simulation<'s> {
    graphs: &'s [Graph; 2],
    variables: &'s Variables,
    merges_paths: bool,
    remaining_meetings: usize,
    invariants: FxHashMap<Meeting, Invariant>,
}

impl<'s> Simulation<'s> {
    fn run(mut self) -> Result<(), Failure> {
        loop {
            self.walk()?;
            if self.invariants.values().all(Invariant::has_held) {
                return Ok(());
            }
            self.invariants.values_mut().for_each(Invariant::restart);
        }
    }

    fn walk(&mut self) -> Result<(), Failure> {
        let mut symbols = Symbols::default();
        let initial = Values::on_entry(self.variables, &mut symbols);
        let mut pending = vec![([Graph::ENTRY; 2], [initial.clone(), initial])];
        while let Some((mut steps, mut values)) = pending.pop() {
            let meeting = self.meet(&mut steps, &mut values).map_err(|kind| Failure { steps, kind })?;
            if self.merges_paths {
                let invariant = self.invariants.entry(meeting).or_default();
                if invariant.is_assumed() {
                    invariant.check(&values);
                    continue;
                }
                invariant.assume(&mut values, &mut symbols);
            }

            let [old, new] = [Old, New].map(|side| &self.graphs[side].steps[steps[side]]);
            if let (Action::Effect(old), Action::Effect(new)) = (&old.action, &new.action) {
                // Equal effects give equal results, so both versions draw the same symbols.
                values[Old].apply(old, &mut symbols.clone());
                values[New].apply(new, &mut symbols);
            }
            let mut new_successors = new.successors.clone();
            if meeting.is_negated {
                new_successors.reverse();
            }
            for (&old, new) in old.successors.iter().zip(new_successors) {
                pending.push(([old, new], values.clone()));
            }
        }
        Ok(())
    }

    /// Advances both versions to their next meeting, and checks that they do the same there.
    fn meet(&mut self, steps: &mut [StepId; 2], values: &mut [Values<'s>; 2]) -> Result<Meeting, FailureKind> {
        self.remaining_meetings = self.remaining_meetings.checked_sub(1).ok_or(FailureKind::TooLong)?;
        for side in [Old, New] {
            values[side].forget_risks();
            steps[side] = self.advance(side, steps[side], &mut values[side], true)?;
        }
        // A join that only one version has is not a meeting.
        if !matches!(self.actions(*steps), [Action::Join, Action::Join]) {
            for side in [Old, New] {
                steps[side] = self.advance(side, steps[side], &mut values[side], false)?;
            }
        }

        let mut meeting = Meeting { steps: *steps, is_negated: false };
        match self.actions(*steps) {
            [Action::Join, Action::Join] => {}
            [Action::Branch(old), Action::Branch(new)] => {
                let [old, new] = [values[Old].evaluate(old), values[New].evaluate(new)];
                meeting.is_negated = old != new;
                if meeting.is_negated && old != new.negated() {
                    return Err(FailureKind::OtherCondition);
                }
            }
            [Action::Effect(_), Action::Effect(_)] | [Action::Return, Action::Return]
                if !values[Old].shared().eq(values[New].shared()) =>
            {
                return Err(FailureKind::OtherValues);
            }
            [Action::Effect(old), Action::Effect(new)] => {
                let counts = [Old, New].map(|side| self.graphs[side].steps[steps[side]].successors.len());
                if values[Old].describe(old) != values[New].describe(new) || counts[Old] != counts[New] {
                    return Err(FailureKind::OtherEffect);
                }
            }
            [Action::Return, Action::Return] => {}
            _ => return Err(FailureKind::OtherOrUnknownAction),
        }
        if values[New].has_more_risks_than(&values[Old]) { Err(FailureKind::NewOperationMayFail) } else { Ok(meeting) }
    }

    fn actions(&self, steps: [StepId; 2]) -> [&'s Action; 2] {
        [Old, New].map(|side| &self.graphs[side].steps[steps[side]].action)
    }

    /// Executes the assignments and the decided branches of one version, and returns the first other step.
    fn advance(
        &self,
        side: Side,
        mut id: StepId,
        values: &mut Values<'s>,
        stops_at_join: bool,
    ) -> Result<StepId, FailureKind> {
        let steps = &self.graphs[side].steps;
        // A longer path is in a loop, which may be endless.
        for _ in 0..steps.len() {
            let edge = match &steps[id].action {
                Action::Skip => 0,
                Action::Join if !stops_at_join => 0,
                Action::Assign { variable, value } => {
                    values.assign(*variable, value);
                    0
                }
                Action::Branch(condition) => match values.evaluate(condition).truth() {
                    Some(holds) => usize::from(!holds),
                    None => return Ok(id),
                },
                Action::Join | Action::Effect(_) | Action::Return | Action::Unknown => return Ok(id),
            };
            id = steps[id].successors[edge];
        }
        Err(FailureKind::TooLong)
    }
}
