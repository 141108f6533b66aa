//! Values that a cycle of copies, selections or calls may keep from one iteration to the next.
//!
//! After `x = merge(a(i), x, wet(i))`, the scalar holds an element of unknown age. Unlike a running total, such a cycle
//! need not add anything in the current iteration, so its earlier reads are not mere history.

use camfort_syntax::forms::as_reference;
use camfort_syntax::intrinsics::Evaluation;
use rustc_hash::FxHashSet;

use super::{FlowNodeId, FlowSearch};
use crate::computations::contribution::Root;

impl FlowSearch<'_, '_> {
    /// Examines the search path from `level` on, which is a cycle through an earlier iteration.
    pub(super) fn record_cycle(&mut self, level: usize) {
        let (values, cycle) = (&self.unit.values, &self.state.path[level..]);
        let is_plain_assignment = |node: FlowNodeId| {
            let assignment = self
                .nodes
                .position_of_statement(node)
                .and_then(|position| Some((position, values.assignment(position)?.1)));
            assignment.is_some_and(|(position, value)| {
                let call =
                    as_reference(value).and_then(|reference| values.expression_context(position).intrinsic(reference));
                call.is_none_or(|(function, _)| function.evaluation != Some(Evaluation::Choice))
            })
        };
        let has_reads = |node: FlowNodeId| self.statement_reads[node].as_ref().is_some_and(|own| !own.reads.is_empty());
        let is_total = cycle.iter().any(|step| is_plain_assignment(step.node) && has_reads(step.node));
        // The distances of the edges already account for the updates of one variable.
        let is_update = cycle.iter().all(|step| step.variable == cycle[0].variable && is_plain_assignment(step.node));
        if !is_total && !is_update {
            self.state.keeping_nodes.push(cycle[0].node);
        }
    }

    /// Gives an unknown age to the reads that flow to the recorded cycles from within the root's loop.
    pub(super) fn mark_kept_reads(&mut self, root: &mut Root) {
        let mut pending = std::mem::take(&mut self.state.keeping_nodes);
        let (mut visited, mut positions) = (FxHashSet::default(), FxHashSet::default());
        while let Some(node) = pending.pop() {
            if visited.insert(node) {
                positions.insert(self.nodes.get(node).position());
                pending.extend(self.followed_definitions(node).unwrap_or_default().edges.iter().map(|edge| edge.node));
            }
        }
        let (values, root_position) = (&self.unit.values, root.position);
        let innermost = values.flow.loops.innermost(root_position);
        for contribution in root.contributions.iter_mut().filter(|read| positions.contains(&read.position)) {
            if let Some(id) =
                innermost.filter(|_| values.common_loop(root_position, contribution.position) == innermost)
            {
                let outer = contribution.distance.iter().copied().filter(|(other, _)| *other != id);
                contribution.distance = outer.chain([(id, None)]).collect();
            }
        }
    }
}
