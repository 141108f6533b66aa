//! Removes dead code from a graph, combines its tests, and marks the points where paths join.

use camfort_semantics::flow::live_variables;
use camfort_syntax::BinaryOperator::And;
use fixedbitset::FixedBitSet;
use oxc_index::{IndexVec, index_vec};

use super::graph::{Action, Graph, Step, StepId, Storage, Variables};
use crate::term::{Operator, Term};

/// The limit on the rounds of pruning. Each removes one level of nested dead constructs.
const MAX_ROUNDS: usize = 20;

/// Returns a graph without unused assignments, constant or empty branches, and empty DO loops.
pub(super) fn prune(mut graph: Graph, variables: &Variables) -> Graph {
    let mut order = reachable_steps(&mut graph);
    for _ in 0..MAX_ROUNDS {
        let live = live_before_steps(&graph, &order, variables);
        let mut has_changed = false;
        for &id in &order {
            if let Some(successor) = bypass(&graph, id, &live, variables) {
                graph.steps[id].action = Action::Skip;
                graph.steps[id].successors = vec![successor];
                has_changed = true;
            }
        }
        if !has_changed {
            break;
        }
        order = reachable_steps(&mut graph);
    }
    graph
}

/// Turns `if (a) go to 10; if (b) go to 10` into `if (a .or. b) go to 10`, and nested tests into `.and.`.
pub(super) fn combine_tests(mut graph: Graph, variables: &Variables) -> Graph {
    for id in reachable_steps(&mut graph) {
        if let Some(step) = [0, 1].into_iter().find_map(|edge| combined_test(&graph, id, edge, variables)) {
            graph.steps[id] = step;
        }
    }
    graph
}

/// Combines a branch with the one at the end of an edge, if they have another successor in common.
fn combined_test(graph: &Graph, id: StepId, edge: usize, variables: &Variables) -> Option<Step> {
    let (first, [next, common]) = oriented_branch(&graph.steps[id], edge)?;
    let inner = &graph.steps[next];
    let (second, successors) = oriented_branch(inner, inner.successors.iter().position(|&step| step != common)?)?;

    // Fortran may evaluate both operands, so `i <= n` does not protect `a(i)`, nor does `present(x)` protect `x`.
    let mut may_fail = second.has_risk();
    second.walk_variables(&mut |key| may_fail |= variables.storage(key) == Storage::Aliased);
    if may_fail || successors[1] != common {
        return None;
    }
    let action = Action::Branch(Term::binary(And, &first, &second)?);
    Some(Step { action, successors: successors.to_vec(), ..graph.steps[id] })
}

/// Returns the condition under which a branch takes an edge, and its successors with the end of that edge first.
fn oriented_branch(step: &Step, edge: usize) -> Option<(Term, [StepId; 2])> {
    let (Action::Branch(condition), &[yes, no]) = (&step.action, &step.successors[..]) else { return None };
    Some(if edge == 0 { (condition.clone(), [yes, no]) } else { (condition.negated(), [no, yes]) })
}

/// Redirects all edges past the steps that do nothing, and returns the reachable steps in postorder.
fn reachable_steps(graph: &mut Graph) -> Vec<StepId> {
    let mut order = Vec::new();
    let mut is_visited = FixedBitSet::with_capacity(graph.steps.len());
    let mut path = vec![(Graph::ENTRY, 0)];
    while let Some((id, edge)) = path.pop() {
        let Some(&successor) = graph.steps[id].successors.get(edge) else {
            order.push(id);
            continue;
        };
        let successor = after_skips(graph, successor);
        graph.steps[id].successors[edge] = successor;
        path.push((id, edge + 1));
        if !is_visited.put(successor.index()) {
            path.push((successor, 0));
        }
    }
    order
}

fn after_skips(graph: &Graph, mut id: StepId) -> StepId {
    // `10 go to 10` is a cycle of skips.
    for _ in 0..graph.steps.len() {
        let Action::Skip = graph.steps[id].action else { break };
        id = graph.steps[id].successors[0];
    }
    id
}

/// Returns the variables whose values before each step may matter. An assignment to a dead variable uses nothing.
fn live_before_steps(graph: &Graph, order: &[StepId], variables: &Variables) -> IndexVec<StepId, FixedBitSet> {
    let is_visible = |&index: &usize| variables.all[index].storage != Storage::Local;
    let mut visible = FixedBitSet::with_capacity(variables.all.len());
    visible.extend((0..variables.all.len()).filter(is_visible));

    let successors = |id: StepId| graph.steps[id].successors.iter().copied();
    live_variables(graph.steps.len(), order, successors, |id, live| {
        live.union_with(&visible);
        let Step { action, is_kept, .. } = &graph.steps[id];
        let used = match action {
            Action::Assign { variable, value } if *is_kept || live.contains(variables.index(*variable)) => {
                live.set(variables.index(*variable), variables.storage(*variable) != Storage::Local);
                value
            }
            Action::Branch(condition) => condition,
            Action::Effect(effect) => &effect.term,
            Action::Assign { .. } | Action::Skip | Action::Join | Action::Return | Action::Unknown => return,
        };
        used.walk_variables(&mut |key| live.insert(variables.index(key)));
    })
}

/// Returns the step to which control can go at once, if a step makes no difference.
fn bypass(graph: &Graph, id: StepId, live: &IndexVec<StepId, FixedBitSet>, variables: &Variables) -> Option<StepId> {
    let is_dead = |key, step: StepId| !live[step].contains(variables.index(key));
    match (&graph.steps[id].action, &graph.steps[id].successors[..]) {
        (&Action::Assign { variable, .. }, &[next]) if !graph.steps[id].is_kept => {
            is_dead(variable, next).then_some(next)
        }
        (Action::Branch(condition), &[yes, no]) if let Some(holds) = condition.truth() => {
            Some(if holds { yes } else { no })
        }
        // Only a counted loop is certain to end. If it is empty, its test leads straight to its increment.
        (Action::Branch(test), &[body, exit]) if *test.operator() == Operator::InRange && body != exit => {
            let Action::Assign { variable, .. } = graph.steps[body].action else { return None };
            (graph.steps[body].successors == [id] && is_dead(variable, exit)).then_some(exit)
        }
        (Action::Branch(_), &[yes, no]) => (yes == no).then_some(yes),
        _ => None,
    }
}

/// Puts a join before each step with several predecessors. Every cycle then has one.
pub(super) fn add_joins(mut graph: Graph) -> Graph {
    let reachable = reachable_steps(&mut graph);
    let mut predecessor_counts: IndexVec<StepId, usize> = index_vec![0; graph.steps.len()];
    for &successor in reachable.iter().flat_map(|&id| &graph.steps[id].successors) {
        predecessor_counts[successor] += 1;
    }
    for &id in reachable.iter().filter(|&&id| predecessor_counts[id] > 1) {
        let join = Step { action: Action::Join, successors: vec![graph.steps.next_idx()], ..graph.steps[id] };
        let step = std::mem::replace(&mut graph.steps[id], join);
        graph.steps.push(step);
    }
    graph
}
