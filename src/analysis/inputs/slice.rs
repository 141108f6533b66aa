//! Slices a plan: removes the steps that no READ depends on.

use rustc_hash::FxHashSet;

use super::expression::{DataExpression, DataVariableId};
use super::plan::{Branch, PlanItem, PlannedForm, ReadStep, Repeat, Step};
use super::reads::variable_of;

/// The variables that matter.
type Wanted = FxHashSet<DataVariableId>;

/// Leaves out of steps what does not matter to what is read.
pub fn slice(steps: &mut Vec<Step>) {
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

/// Adds what steps need for the variables that are wanted behind them; whether one of them matters.
fn want_all(steps: &[Step], wanted: &mut Wanted) -> bool {
    let mut matters = false;
    for step in steps.iter().rev() {
        let has_parts = step.parts().into_iter().fold(false, |has, part| want_all(part, wanted) | has);
        matters |= want(step, has_parts, wanted);
    }
    matters
}

/// The same of one step without its parts; `has_parts`: whether one of these matters.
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

/// Leaves out, from behind, what defines no variable that is wanted by what follows it.
fn keep(steps: &mut Vec<Step>, wanted: &mut Wanted) {
    steps.reverse();
    steps.retain_mut(|step| {
        match step {
            // Each round follows the others.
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

/// Leaves out that variables are forgotten of which nothing is `known` there anyway.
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

/// Adds at least the variables that a step, or a part of it, gives values to.
fn add_defined(step: &Step, found: &mut Wanted) {
    match step {
        Step::Set(place, _) => found.extend(variable_of(place)),
        Step::Read(read) => want_read(read, found),
        Step::Repeat(repeat) => found.extend(repeat.count.as_ref().map(|count| count.variable)),
        _ => {}
    }
    step.parts().into_iter().flatten().for_each(|step| add_defined(step, found));
}

/// The jump that is all that a step does, under a condition.
fn only_jump(step: &Step) -> Option<Step> {
    let Step::Either(branches) = step else { return None };
    let [Branch { when, of }] = branches.as_slice() else { return None };
    match of.as_slice() {
        [Step::Exit(inner, level)] => Some(Step::Exit(when.clone().and(inner.clone()), *level)),
        [Step::Cycle(inner, level)] => Some(Step::Cycle(when.clone().and(inner.clone()), *level)),
        _ => None,
    }
}

/// Leaves out the jumps at the end of steps that lead where the end does: out of a block, or to the next round.
fn drop_last_jump(steps: &mut Vec<Step>, is_idle: fn(&Step) -> bool) {
    while steps.pop_if(|last| is_idle(last)).is_some() {}
    if let Some(Step::Either(branches)) = steps.last_mut() {
        branches.iter_mut().for_each(|branch| drop_last_jump(&mut branch.of, is_idle));
    }
}

/// Leaves out branches that do nothing, and what follows a jump.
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
