//! Slices a reading plan: removes the steps that no READ depends on.

use rustc_hash::FxHashSet;

use super::steps::{Branch, PlanItem, PlannedForm, ReadStep, Repeat, Step};
use crate::code::variable_of;
use crate::expression::{DataExpression, DataVariableId};

/// The variables whose values affect how the program reads its input.
type Wanted = FxHashSet<DataVariableId>;

/// Removes the plan steps that do not affect how the program reads its input.
pub(crate) fn slice(steps: &mut Vec<Step>) {
    prune(steps);
    keep(steps, &mut Wanted::default());
    forget_once(steps, &mut Wanted::default());
    prune(steps);
}

fn mention(expression: &DataExpression, wanted: &mut Wanted) {
    expression.variables(&mut |variable| {
        wanted.insert(variable);
    });
}

/// Adds to `wanted` the variables that the steps use to compute the variables already in `wanted`. Returns whether any
/// step must stay in the reading plan.
fn want_all(steps: &[Step], wanted: &mut Wanted) -> bool {
    let mut matters = false;
    for step in steps.iter().rev() {
        let has_parts = step.parts().into_iter().fold(false, |has, part| want_all(part, wanted) | has);
        matters |= want(step, has_parts, wanted);
    }
    matters
}

/// Like `want_all`, for one step without its nested steps. `has_parts` is true if a nested step must stay in the
/// reading plan.
fn want(step: &Step, has_parts: bool, wanted: &mut Wanted) -> bool {
    match step {
        Step::Read(read) => want_read(read, wanted),
        Step::Set(place, value) if variable_of(place).is_some_and(|it| wanted.contains(&it)) => {
            mention(place, wanted);
            mention(value, wanted);
        }
        Step::Allocate(variable, bounds) if wanted.contains(variable) => {
            bounds.iter().flatten().for_each(|it| mention(it, wanted))
        }
        Step::Either(branches) if has_parts => branches.iter().for_each(|branch| mention(&branch.when, wanted)),
        Step::Set(..) | Step::Allocate(..) | Step::Either(_) => return false,
        Step::Forget(variables) => return variables.iter().any(|it| wanted.contains(it)),
        Step::Repeat(repeat) => {
            if let Some(count) = &repeat.count {
                mention(&count.lower, wanted);
                mention(&count.upper, wanted);
            }
        }
        Step::Exit(when, _) | Step::Cycle(when, _) => mention(when, wanted),
        Step::Block(_) | Step::Rewind(_) | Step::Back(_) | Step::Move(_) | Step::Reopen(_) | Step::Lost(_) => {}
    }
    true
}

fn want_read(read: &ReadStep, wanted: &mut Wanted) {
    read.needs.iter().for_each(|need| mention(&need.condition, wanted));
    read.items.iter().for_each(|item| want_item(item, wanted));
    if let PlannedForm::Namelist(_, variables) = &read.form {
        wanted.extend(variables.iter().map(|it| it.variable));
    }
}

fn want_item(item: &PlanItem, wanted: &mut Wanted) {
    match item {
        PlanItem::Value(place, _) => mention(place, wanted),
        PlanItem::Loop(_, lower, upper, step, items) => {
            [lower, upper, step].into_iter().for_each(|it| mention(it, wanted));
            items.iter().for_each(|item| want_item(item, wanted));
        }
        PlanItem::Unknown(_) => {}
    }
}

/// Removes each plan step that defines no variable needed by a later step. The steps are visited in reverse order.
fn keep(steps: &mut Vec<Step>, wanted: &mut Wanted) {
    steps.reverse();
    steps.retain_mut(|step| {
        match step {
            // Each iteration can follow any other.
            Step::Repeat(repeat) => loop {
                let before = wanted.len();
                want_all(&repeat.of, wanted);
                if wanted.len() == before {
                    break;
                }
            },
            Step::Forget(variables) => variables.retain(|it| wanted.contains(it)),
            _ => {}
        }
        step.parts_mut().into_iter().for_each(|part| keep(part, wanted));
        want(step, step.parts().iter().any(|part| !part.is_empty()), wanted)
    });
    steps.reverse();
}

/// Removes from each `Step::Forget` the variables that are already unknown.
fn forget_once(steps: &mut Vec<Step>, known: &mut Wanted) {
    steps.retain_mut(|step| {
        if let Step::Forget(variables) = step {
            variables.retain(|it| known.remove(it));
            return !variables.is_empty();
        }
        add_defined(step, known);
        step.parts_mut().into_iter().for_each(|part| forget_once(part, &mut known.clone()));
        true
    });
}

/// Adds to `found` the variables that a plan step or its nested steps may define. The result is an over-approximation.
fn add_defined(step: &Step, found: &mut Wanted) {
    match step {
        Step::Set(place, _) => found.extend(variable_of(place)),
        Step::Read(read) => want_read(read, found),
        Step::Repeat(repeat) => found.extend(repeat.count.as_ref().map(|count| count.variable)),
        _ => {}
    }
    step.parts().into_iter().flatten().for_each(|step| add_defined(step, found));
}

/// Converts a branch that contains only an `Exit` or a `Cycle` to a single conditional jump. Returns `None` for any
/// other step.
fn only_jump(step: &Step) -> Option<Step> {
    let Step::Either(branches) = step else { return None };
    let [Branch { when, of }] = branches.as_slice() else { return None };
    match of.as_slice() {
        [Step::Exit(inner, level)] => Some(Step::Exit(when.clone().and(inner.clone()), *level)),
        [Step::Cycle(inner, level)] => Some(Step::Cycle(when.clone().and(inner.clone()), *level)),
        _ => None,
    }
}

/// Removes a final jump that has no effect, because the end of the steps also leaves the block or starts the next
/// iteration.
fn drop_last_jump(steps: &mut Vec<Step>, is_idle: fn(&Step) -> bool) {
    while steps.pop_if(|last| is_idle(last)).is_some() {}
    if let Some(Step::Either(branches)) = steps.last_mut() {
        branches.iter_mut().for_each(|branch| drop_last_jump(&mut branch.of, is_idle));
    }
}

/// Removes empty branches, and the unreachable steps after a jump.
fn prune(steps: &mut Vec<Step>) {
    for step in steps.iter_mut() {
        step.parts_mut().into_iter().for_each(prune);
        match step {
            Step::Repeat(Repeat { of, .. }) => drop_last_jump(of, |step| matches!(step, Step::Cycle(_, 1))),
            Step::Block(of) => drop_last_jump(of, |step| matches!(step, Step::Exit(_, 1))),
            Step::Either(branches) => while branches.pop_if(|it| it.of.is_empty()).is_some() {},
            _ => {}
        }
    }
    for step in steps.iter_mut() {
        if let Some(jump) = only_jump(step) {
            *step = jump;
        }
    }
    steps.retain(|step| match step {
        Step::Either(branches) => !branches.is_empty(),
        Step::Block(of) => !of.is_empty(),
        Step::Exit(when, _) | Step::Cycle(when, _) => !when.is_logical(false),
        _ => true,
    });
    if let Some(end) = steps.iter().position(Step::is_jump) {
        steps.truncate(end + 1);
    }
}
