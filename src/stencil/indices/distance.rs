//! The number of iterations between the definition of a scalar and its use.

use camfort_semantics::flow::{FlowPosition, LoopId, ReachingDefinition, SsaValue};
use smallvec::SmallVec;

use super::context::ValueContext;

/// The number of iterations of each loop between a definition and its use. `None` means that the number varies, and an
/// unlisted loop has distance 0.
pub type Distance = SmallVec<[(LoopId, Option<i64>); 4]>;

impl<'t> ValueContext<'t> {
    /// Returns the innermost loop around both positions.
    pub fn common_loop(&self, left: FlowPosition, right: FlowPosition) -> Option<LoopId> {
        self.flow.loops.common_ancestor(self.flow.loops.innermost(left), self.flow.loops.innermost(right))
    }

    /// Returns the number of iterations of each loop between a definition and the use with this index.
    pub fn distance(&self, index: usize, reaching: ReachingDefinition) -> Distance {
        if self.paper_mode {
            return Distance::new();
        }
        let loops = &self.flow.loops;
        let use_position = self.flow.effects.uses[index].position;
        let definition_position = self.flow.effects.definitions[reaching.definition].position;
        // The common loops that carry the value, innermost first.
        let is_carrying = |&id: &LoopId| Some(id) != reaching.scope;
        let carrying_loops =
            loops.self_and_ancestors(self.common_loop(use_position, definition_position)).take_while(is_carrying);
        let mut distance: Distance = carrying_loops.map(|id| (id, None)).collect();
        while distance.last().is_some_and(|&(id, _)| !loops.loops[id].is_sequential) {
            distance.pop();
        }
        // The value passes the back edge of the outermost loop, and the inner loops are left and entered again.
        if let Some((_, iterations)) = distance.last_mut() {
            *iterations = Some(1);
        }
        distance.reverse();
        distance
    }

    /// Like [`Self::distance`], but returns no fixed distance for a variable that is not redefined in every iteration,
    /// because its value may be several iterations old.
    pub fn conservative_distance(&self, index: usize, reaching: ReachingDefinition) -> Distance {
        let variable = self.flow.effects.uses[index].variable;
        let mut distance = self.distance(index, reaching);
        for (id, iterations) in &mut distance {
            *iterations = iterations.filter(|_| !self.may_keep_value(*id, variable));
        }
        distance.extend(self.loops_with_unknown_age(index, reaching).map(|id| (id, None)));
        distance
    }

    /// Returns the loops in which a definition reaches a use both within an iteration and from earlier ones, so that
    /// the value's age is unknown.
    fn loops_with_unknown_age(
        &self,
        index: usize,
        reaching: ReachingDefinition,
    ) -> impl Iterator<Item = LoopId> + use<'_, 't> {
        let flow = self.flow;
        let usage = flow.effects.uses[index];
        let definition_position = flow.effects.definitions[reaching.definition].position;
        let is_direct =
            flow.values.value_by_use[index].is_none_or(|value| matches!(flow.values.all[value], SsaValue::Defined(_)));
        let innermost_loop = reaching.scope.filter(|_| !is_direct);
        flow.loops.self_and_ancestors(innermost_loop).filter(move |&id| {
            let header = *flow.positions_of(id).start();
            flow.loops.loops[id].is_sequential
                && self.has_kill_free_path(id, usage.variable, header, usage.position)
                && self.has_kill_free_path(id, usage.variable, definition_position, header)
        })
    }
}
