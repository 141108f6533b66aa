//! The quick search below a statement whose values all come from the same iteration, such as `t = a(i+1) - a(i)`.

use super::distances::{DistanceId, SAME_ITERATION};
use super::levels::Pruning;
use super::{FlowNodeId, FlowSearch};
use crate::computations::contribution::Root;

impl FlowSearch<'_, '_> {
    /// Returns whether everything that flows to an assignment does so within one iteration and without a cycle. The
    /// search below such a *plain* assignment never prunes a definition, so its result does not depend on the path.
    pub(super) fn is_plain(&mut self, node: FlowNodeId) -> bool {
        if let Some(cached_result) = self.is_plain_cache[node] {
            return cached_result;
        }
        // A statement in progress counts as not plain, because reaching it again means that there is a cycle.
        self.is_plain_cache[node] = Some(false);
        let Some(inflow) = self.followed_definitions(node) else { return false };
        let mut path = vec![(node, inflow, 0)];
        while let Some((node, inflow, next)) = path.last_mut() {
            let Some(&edge) = inflow.edges.get(*next) else {
                self.is_plain_cache[*node] = Some(true);
                path.pop();
                continue;
            };
            // A statement that is popped early stays marked as not plain. Its consumer then sees that mark, and is
            // popped too.
            match self.is_plain_cache[edge.node] {
                _ if edge.may_be_history || edge.distance != SAME_ITERATION => drop(path.pop()),
                Some(true) => *next += 1,
                Some(false) => drop(path.pop()),
                None => {
                    self.is_plain_cache[edge.node] = Some(false);
                    match self.followed_definitions(edge.node) {
                        Some(inflow) => path.push((edge.node, inflow, 0)),
                        None => drop(path.pop()),
                    }
                }
            }
        }
        self.is_plain_cache[node] == Some(true)
    }

    /// Records the reads of an assignment that satisfies `is_plain`, at the given iteration distance, and all reads
    /// that flow to it.
    pub(super) fn gather_plain(
        &mut self,
        root: &mut Root,
        visited: &mut Vec<FlowNodeId>,
        node: FlowNodeId,
        distance: DistanceId,
    ) {
        self.state.record_searched(node, distance, Some(Pruning::default()));
        // The nodes from `next` on have not been recorded yet.
        let mut next = visited.len();
        visited.push(node);
        while let Some(&node) = visited.get(next) {
            next += 1;
            let inflow = self.record_reads(root, node, distance);
            self.examined_count += inflow.edges.len();
            for edge in &inflow.edges {
                let node_visits = self.state.record_visit(edge.node, distance);
                let is_searched =
                    node_visits.iter().any(|visit| visit.distance == distance && visit.searched.is_some());
                if !is_searched && self.is_within_limits(root, edge.node) {
                    self.state.record_searched(edge.node, distance, Some(Pruning::default()));
                    visited.push(edge.node);
                }
            }
        }
    }
}
