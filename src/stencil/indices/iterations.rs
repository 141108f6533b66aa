//! The paths that control can take in some iterations of a loop.
//!
//! The control-flow graph has paths that no execution takes. Away from the ends of a loop, `if (i == n)` is false, and
//! two tests of the same unchanged value agree. Excluding such paths shows that an index wraps around only at an end,
//! and that a scalar does not keep its value from an earlier iteration.

use std::cmp::Ordering;
use std::ops::RangeInclusive;

use camfort_semantics::flow::{BlockId, BranchChoice, Definition, FlowPosition, InductionVariable, LoopId, VariableId};
use camfort_semantics::names::SymbolId;
use camfort_source::limits::Cutoff;
use camfort_syntax::{CaseRange, Expression};
use fixedbitset::FixedBitSet;
use smallvec::SmallVec;

use super::condition::{Condition, Fact, Outcome};
use super::context::ValueContext;
use super::evaluator::Evaluator;
use super::index::{IndexAtom, IndexSum};
use super::range::{End, Range};

/// The maximum number of basic blocks that are visited in one unit. Beyond this limit, every path counts as possible.
const MAX_VISITED_BLOCKS: Cutoff = Cutoff::new(1 << 22, "visits to blocks in following the paths of one procedure");
/// The number of definitions whose examination counts as the visit of one block.
const DEFINITIONS_PER_BLOCK: usize = 16;

/// A set of iterations of one loop, or of executions of the whole unit, described by what is known in all of them.
pub(super) struct Iterations<'a, 't> {
    values: &'a ValueContext<'t>,
    id: Option<LoopId>,
    /// A [guard](super::guards) that is not positive in these executions.
    unmet_guard: Option<&'a IndexSum>,
    /// The induction variable that selects the iterations, and its range in them.
    counter: Option<(SymbolId, Range)>,
    facts: &'a [Fact],
}

impl<'a, 't> Iterations<'a, 't> {
    /// Returns all iterations in which the given facts hold.
    pub(super) fn all(values: &'a ValueContext<'t>, id: LoopId, facts: &'a [Fact]) -> Self {
        Iterations { values, id: Some(id), unmet_guard: None, counter: None, facts }
    }

    /// Returns the executions of the unit in which a guard is not positive.
    pub(super) fn without(values: &'a ValueContext<'t>, guard: &'a IndexSum) -> Self {
        Iterations { values, id: None, unmet_guard: Some(guard), counter: None, facts: &[] }
    }

    /// Returns the loop, with its first induction variable.
    fn first_counter(&self) -> Option<(LoopId, InductionVariable)> {
        Some((self.id?, *self.values.flow.loops.loops[self.id?].variables.first()?))
    }

    fn positions(&self) -> RangeInclusive<FlowPosition> {
        let flow = self.values.flow;
        self.id.map_or(FlowPosition::default()..=flow.statements.last_idx(), |id| flow.positions_of(id))
    }

    /// Keeps the iterations in which `counter` is at least these distances away from the ends of its range.
    pub(super) fn interior(self, counter: InductionVariable, lower: i64, upper: i64) -> Self {
        let counter = self.id.map(|id| (counter.symbol, self.values.range(id, counter).narrowed(lower, upper)));
        Iterations { counter, ..self }
    }

    /// Keeps the iterations after the first, and omits the last one too if `omits_last` is set.
    pub(super) fn after_first(self, omits_last: bool) -> Self {
        let counter = self.first_counter().and_then(|(id, counter)| {
            let step = counter.step?;
            let last = i64::from(omits_last);
            let (lower, upper) = if step > 0 { (step, last) } else { (last, step.checked_neg()?) };
            Some((counter.symbol, self.values.range(id, counter).narrowed(lower, upper)))
        });
        Iterations { counter, ..self }
    }

    /// Keeps the first iteration.
    pub(super) fn first(self) -> Self {
        let counter = self.first_counter().and_then(|(id, counter)| {
            let first = vec![self.values.first_value(id, counter.symbol)?];
            Some((counter.symbol, Range { lower: first.clone(), upper: first }))
        });
        Iterations { counter, ..self }
    }

    pub(super) fn header(&self) -> FlowPosition {
        *self.positions().start()
    }

    /// Returns the value that a condition at a position has in all these iterations, if it is known.
    pub(super) fn truth(&self, position: FlowPosition, condition: &Condition) -> Option<bool> {
        match condition {
            Condition::Not(operand) => self.truth(position, operand).map(|truth| !truth),
            // One true operand decides `.or.`, and one false operand decides `.and.`, even if the others are unknown.
            Condition::Junction(deciding_value, operands) => {
                let truths: SmallVec<_, 4> = operands.iter().map(|operand| self.truth(position, operand)).collect();
                let is_decided = truths.contains(&Some(*deciding_value));
                (is_decided || !truths.contains(&None)).then_some(is_decided == *deciding_value)
            }
            Condition::Test(value, comparison) => {
                let mut facts = self.facts.iter().filter(|fact| fact.value.form == value.form);
                let truth =
                    facts.find_map(|fact| if let Outcome::Logical(truth) = fact.outcome { Some(truth) } else { None });
                truth.or_else(|| {
                    let (difference, accepts) = comparison.as_ref()?;
                    let mut truths = self.signs(position, difference).map(accepts);
                    let first = truths.next()?;
                    truths.all(|truth| truth == first).then_some(first)
                })
            }
        }
    }

    /// Returns the signs that a sum may have in these iterations.
    fn signs(&self, position: FlowPosition, sum: &IndexSum) -> impl Iterator<Item = Ordering> + use<> {
        let counter = self.counter.as_ref().filter(|(symbol, _)| sum.coefficient(&IndexAtom::Variable(*symbol)) != 0);
        let sign = |end| {
            if let Some(guard) = self.unmet_guard {
                let excess = sum.clone().checked_add_multiple(guard, if end == End::Upper { -1 } else { 1 })?;
                return Some(excess.as_constant()?.cmp(&0));
            }
            let (symbol, range) = counter?;
            Some(self.values.constant_bound(position, sum, end, Some((*symbol, range)))?.cmp(&0))
        };
        let (lowest, highest) =
            (sign(End::Lower).unwrap_or(Ordering::Less), sign(End::Upper).unwrap_or(Ordering::Greater));
        // In a very short loop the bounds may cross, which proves nothing.
        let is_possible = move |sign: &Ordering| lowest > highest || (lowest..=highest).contains(sign);
        [Ordering::Less, Ordering::Equal, Ordering::Greater].into_iter().filter(is_possible)
    }

    /// Returns whether the action of a one-line IF at a position is executed, if that is known. Any other statement is.
    pub(super) fn is_executed(&self, position: FlowPosition) -> Option<bool> {
        self.values.condition_at(position).map_or(Some(true), |condition| self.truth(position, &condition))
    }

    /// Returns the positions in the loop that certainly overwrite a variable in these iterations, in order. A partial
    /// definition counts only at `repeated`, because it overwrites the value that it gave before.
    pub(super) fn overwrites(&self, variable: VariableId, repeated: Option<FlowPosition>) -> Vec<FlowPosition> {
        let (values, flow) = (self.values, self.values.flow);
        let positions = self.positions();
        let whole_definitions = values.memo.whole_definitions.get_or_compute((self.id, variable), || {
            let definitions = flow.values.definitions.items(variable).iter().map(|&id| flow.effects.definitions[id]);
            // `if (i > 1) s = a(i)` counts too, because its condition may hold in all these iterations.
            let is_whole = |definition: &Definition| {
                definition.kills || values.assigned_scalar(definition.position) == Some(variable)
            };
            definitions.filter(|definition| positions.contains(&definition.position) && is_whole(definition)).collect()
        });
        // At the limit, the cautious answer is that every earlier value may survive.
        if !self.try_count(whole_definitions.len() / DEFINITIONS_PER_BLOCK) {
            return Vec::new();
        }

        let is_executed = |&position: &FlowPosition| self.is_executed(position) == Some(true);
        let certain =
            whole_definitions.iter().filter(|definition| definition.kills || is_executed(&definition.position));
        let mut overwrites: Vec<FlowPosition> = certain.map(|definition| definition.position).collect();
        if let Some(position) = repeated.filter(|position| positions.contains(position) && is_executed(position)) {
            overwrites.insert(overwrites.partition_point(|&other| other < position), position);
        }
        overwrites
    }

    /// Returns whether the value that a variable gets at `definition` can reach `target` in one of these iterations.
    /// The definition is in the same iteration, or before the loop, in which case the first iteration does not count.
    pub(super) fn passes_value(&self, variable: VariableId, definition: FlowPosition, target: FlowPosition) -> bool {
        let header = self.header();
        let overwrites = self.overwrites(variable, None);
        if let Some(id) = self.id.filter(|_| definition < header) {
            return self.connects(header, target, &overwrites) && !self.values.is_overwritten_in(id, definition);
        }
        self.is_executed(definition) != Some(false)
            && self.connects(header, definition, &[])
            && self.connects(definition, target, &overwrites)
    }

    /// Returns whether a path within one of these iterations leads from `from` to `to` and avoids all `barriers`, which
    /// are sorted. If `to` is the loop's header, it stands for the start of the next iteration.
    pub(super) fn connects(&self, from: FlowPosition, to: FlowPosition, barriers: &[FlowPosition]) -> bool {
        let control = &self.values.flow.control;
        let positions = self.positions();
        let is_free = |start: FlowPosition, end: FlowPosition| {
            barriers.get(barriers.partition_point(|&barrier| barrier < start)).is_none_or(|&barrier| barrier >= end)
        };
        let first = control.block_of[from];
        let last = control.block_of[to];
        let header = control.block_of[self.header()];
        if first == last && from < to {
            return is_free(from + 1, to);
        }
        if !is_free(from + 1, control.blocks[first].last + 1) || !is_free(control.blocks[last].first, to) {
            return false;
        }

        // The search goes backward, because a scalar is usually overwritten shortly before its use.
        let mut visited = FixedBitSet::with_capacity(control.blocks.len());
        let mut pending = SmallVec::<_, 8>::from([last]);
        while let Some(block) = pending.pop() {
            // At the limit, the cautious answer is that a path exists.
            if !self.try_count(1) {
                return true;
            }
            for previous in control.predecessors(block) {
                let leads_here = || self.successors(previous).contains(&block);
                if previous == first && leads_here() {
                    return true;
                }
                // A path through the header or out of the loop has left the iteration.
                let statements = control.blocks[previous];
                let is_inside = previous != header && positions.contains(&statements.first);
                let is_open = is_inside && is_free(statements.first, statements.last + 1);
                if is_open && !visited.contains(previous.index()) && leads_here() {
                    visited.insert(previous.index());
                    pending.push(previous);
                }
            }
        }
        false
    }

    /// Adds to the number of visited blocks, and returns whether it is still within the limit.
    fn try_count(&self, block_count: usize) -> bool {
        let count = &self.values.memo.visited_block_count;
        count.set(count.get().saturating_add(block_count));
        !MAX_VISITED_BLOCKS.is_exceeded_by(count.get())
    }

    /// Returns the blocks to which control can pass from a block in these iterations.
    fn successors(&self, block: BlockId) -> SmallVec<BlockId, 2> {
        let (values, control) = (self.values, &self.values.flow.control);
        let successors: SmallVec<BlockId, 2> = control.successors(block).collect();
        let position = control.blocks[block].last;
        let knows_nothing = self.counter.is_none() && self.unmet_guard.is_none() && self.facts.is_empty();
        let is_open = successors.len() < 2 || knows_nothing;
        let choice = if is_open { None } else { values.flow.branch(values.tree, position, &successors) };

        let is_possible: SmallVec<bool, 2> = match choice {
            None => return successors,
            Some(BranchChoice::Test { outcomes, .. }) => {
                let truth = values.condition_at(position).and_then(|condition| self.truth(position, &condition));
                outcomes.iter().map(|&outcome| truth.is_none_or(|truth| truth == outcome)).collect()
            }
            Some(BranchChoice::Comparison { value, outcomes }) => {
                let value = Evaluator::new(values, position).exact(value).form;
                let may_hold = |&(sign, bound): &(Ordering, i64)| {
                    self.may_differ(position, &value, &IndexSum::constant(bound), &|actual| actual == sign)
                };
                outcomes.iter().map(|comparisons| comparisons.iter().any(may_hold)).collect()
            }
            Some(BranchChoice::Case { selector, cases }) => {
                let chosen = self.facts.iter().find_map(|fact| match fact.outcome {
                    Outcome::Case(select, case) if select == position => Some(control.block_of[case]),
                    Outcome::Case(..) | Outcome::Logical(_) => None,
                });
                // The cases are constants, so only a selector that depends on the counter can exclude one.
                let value = self.counter.as_ref().and_then(|&(symbol, _)| {
                    let value = Evaluator::new(values, position).exact(selector).form;
                    (value.coefficient(&IndexAtom::Variable(symbol)) != 0).then_some(value)
                });
                let may_match = |next: &BlockId| {
                    let Some(value) = &value else { return true };
                    let ranges = cases.iter().find(|(case, _)| case == next).map(|(_, ranges)| ranges);
                    ranges.is_none_or(|ranges| ranges.iter().any(|range| self.may_match(position, value, range)))
                };
                successors.iter().map(|next| chosen.is_none_or(|case| case == *next) && may_match(next)).collect()
            }
        };
        successors.into_iter().zip(is_possible).filter_map(|(next, is_possible)| is_possible.then_some(next)).collect()
    }

    fn may_match(&self, position: FlowPosition, value: &IndexSum, range: &CaseRange) -> bool {
        let evaluator = Evaluator::new(self.values, position);
        let may_hold = |bound: &Expression, accepts: fn(Ordering) -> bool| {
            self.may_differ(position, value, &evaluator.exact(bound).form, &accepts)
        };
        match range {
            CaseRange::Value(bound) => may_hold(bound, Ordering::is_eq),
            CaseRange::Range(lower, upper) => {
                lower.iter().all(|bound| may_hold(bound, Ordering::is_ge))
                    && upper.iter().all(|bound| may_hold(bound, Ordering::is_le))
            }
        }
    }

    /// Returns whether `left - right` may have a sign that `accepts` accepts.
    fn may_differ(
        &self,
        position: FlowPosition,
        left: &IndexSum,
        right: &IndexSum,
        accepts: &dyn Fn(Ordering) -> bool,
    ) -> bool {
        let difference = left.clone().checked_add_multiple(right, -1);
        difference.is_none_or(|difference| self.signs(position, &difference).any(accepts))
    }
}
