//! Values that a cycle of copies, selections or calls may keep from one iteration to the next.
//!
//! After `x = merge(a(i), x, wet(i))`, the scalar holds an element of unknown age. Unlike a running total, such a cycle
//! need not add anything in the current iteration, so its earlier reads are not mere history.

use rustc_hash::FxHashSet;

use super::{FlowNodeId, FlowSearch};
use crate::computations::contribution::Root;

/// The kinds of statements at the end of the search path, up to one level.
#[derive(Clone, Copy, Default)]
pub(super) struct PathSummary {
    /// The last level at which an assignment adds array reads.
    last_addition: Option<usize>,
    /// The level from which on all statements are assignments to one variable, and none is a selection.
    updates_from: usize,
}

impl FlowSearch<'_, '_> {
    /// Summarises the search path after a node was pushed on it.
    pub(super) fn summarise_path(&mut self, node: FlowNodeId) {
        let level = self.state.path.len() - 1;
        let direct_reads = self.statement_reads(node);
        self.path_summaries.truncate(level);
        let previous = self.path_summaries.last().copied().unwrap_or_default();
        let has_same_variable =
            matches!(&self.state.path[..], [.., consumer, producer] if consumer.variable == producer.variable);
        let is_addition = direct_reads.is_arithmetic && !direct_reads.statement.reads.is_empty();
        let updates_from = match (direct_reads.is_arithmetic, has_same_variable) {
            (false, _) => level + 1,
            (true, false) => level,
            (true, true) => previous.updates_from,
        };
        let last_addition = is_addition.then_some(level).or(previous.last_addition);
        self.path_summaries.push(PathSummary { last_addition, updates_from });
    }

    /// Records the search path from `level` on, which is a cycle through an earlier iteration, if it may keep a value.
    /// The distances of the edges already account for a cycle of updates.
    pub(super) fn record_cycle(&mut self, level: usize) {
        let PathSummary { last_addition, updates_from } = self.path_summaries[self.state.path.len() - 1];
        // The cycle has no total such as `s = s + a(i)`, and does not consist only of updates such as `s = s/2`.
        if last_addition < Some(level) && updates_from > level {
            self.state.keeping_nodes.insert(self.state.path[level].node);
        }
    }

    /// Gives an unknown age to the reads that flow to the recorded cycles from within the root's loop.
    pub(super) fn mark_kept_reads(&mut self, root: &mut Root) {
        let mut pending: Vec<FlowNodeId> = self.state.keeping_nodes.drain().collect();
        let mut visited = FxHashSet::default();
        let mut positions = FxHashSet::default();
        while let Some(node) = pending.pop() {
            if visited.insert(node) {
                positions.insert(self.nodes.get(node).position());
                pending.extend(self.followed_definitions(node).unwrap_or_default().edges.iter().map(|edge| edge.node));
            }
        }

        let (values, root_position) = (&self.unit.values, root.position);
        let innermost = values.flow.loops.innermost(root_position);
        for contribution in root.contributions.iter_mut().filter(|read| positions.contains(&read.position)) {
            if let Some(id) = innermost
                && values.common_loop(root_position, contribution.position) == innermost
            {
                let outer = contribution.distance.iter().copied().filter(|(other, _)| *other != id);
                contribution.distance = outer.chain([(id, None)]).collect();
            }
        }
    }
}
