//! Finds the ranges of induction variables, and the constant bounds that follow from them.

use std::rc::Rc;

use camfort_semantics::flow::{FlowPosition, InductionVariable, LoopId};
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_source::limits::Cutoff;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::intrinsics::Evaluation;
use camfort_syntax::{Argument, Expression};

use super::context::ValueContext;
use super::evaluator::Evaluator;
use super::index::{IndexAtom, IndexSum};
use super::range::{End, Range, substitute};

/// The maximum number of bounds that are tried for one end of a range, and of loops whose bounds are substituted.
const MAX_BOUNDS: Cutoff = Cutoff::new(4, "bounds or loops that limit one subscript");

impl ValueContext<'_> {
    /// Returns the range of a loop's variable. It has no bounds if the step is unknown.
    pub(super) fn range(&self, id: LoopId, counter: InductionVariable) -> Rc<Range> {
        let compute = || {
            let ((first, last), step) = self.loop_control(id, counter.symbol).zip(counter.step)?;
            let (lower, upper) = if step > 0 { (first, last) } else { (last, first) };
            let header = self.flow.loops.loops[id].first_position;
            Some(Range { lower: self.bounds(header, lower, End::Lower), upper: self.bounds(header, upper, End::Upper) })
        };
        self.memo.ranges.get_or_compute((id, counter.symbol), || Rc::new(compute().unwrap_or_default()))
    }

    /// Returns the value of a loop's variable in the first iteration.
    pub fn first_value(&self, id: LoopId, symbol: SymbolId) -> Option<IndexSum> {
        let (first, _) = self.loop_control(id, symbol)?;
        Some(Evaluator::new(self, self.flow.loops.loops[id].first_position).exact(first).form)
    }

    /// Returns the bounds at both ends of a variable, if it is that of a loop around a position.
    pub fn loop_ends(&self, position: FlowPosition, symbol: SymbolId) -> Vec<IndexSum> {
        let counter = self.counters(position).find(|(_, counter)| counter.symbol == symbol);
        counter
            .map(|(id, counter)| self.range(id, counter))
            .map_or_default(|range| [&range.lower[..], &range.upper].concat())
    }

    /// Returns the value that the declared upper bound of a dimension (from 0) would have if it were written at a
    /// position.
    pub fn declared_end(&self, position: FlowPosition, array: &ArrayKey, dimension: usize) -> Option<IndexSum> {
        let bound =
            self.lower_bounds.declared_upper_bound(array.symbol, dimension).filter(|_| array.components.is_empty())?;
        Some(Evaluator::new(self, position).exact(bound).form)
    }

    /// Returns the expressions for the first value and the limit of a loop's variable.
    pub fn loop_control(&self, id: LoopId, symbol: SymbolId) -> Option<(&Expression, &Expression)> {
        let flow_loop = &self.flow.loops.loops[id];
        let controls = self.tree.statements[flow_loop.header].kind.loop_controls();
        let index = flow_loop.variables.iter().position(|variable| variable.symbol == symbol)?;
        controls.get(index).map(|&(_, first, limit, _)| (first, limit))
    }

    /// Returns the bounds that a limit sets on one end: its value, and the arguments of MIN or MAX as in a tiled loop.
    fn bounds(&self, position: FlowPosition, limit: &Expression, end: End) -> Vec<IndexSum> {
        let evaluator = Evaluator::new(self, position);
        let definition = as_name(limit).and_then(|name| {
            self.only_assignment(position, self.resolved.symbol_at(self.flow.statements[position], name)?)
        });
        let (inner, value) = definition.map_or((evaluator, limit), |(at, value)| (Evaluator::new(self, at), value));
        let extremum = if end == End::Upper { Evaluation::Minimum } else { Evaluation::Maximum };
        let call = as_reference(value).and_then(|reference| inner.context.intrinsic(reference));
        let call = call.filter(|(function, _)| function.evaluation == Some(extremum));
        let arguments = call.iter().flat_map(|(_, list)| &list.items).filter_map(Argument::expression);
        let values = arguments.map(|argument| inner.exact(argument));
        let values = values.filter(|value| self.is_current(position, inner.position, value));
        MAX_BOUNDS.take([evaluator.exact(limit)].into_iter().chain(values)).map(|value| value.form).collect()
    }

    /// Returns the tightest constant bound of a sum over the iterations of the loops around a position. `assumed`
    /// replaces the range of one induction variable.
    pub(super) fn constant_bound(
        &self,
        position: FlowPosition,
        sum: &IndexSum,
        end: End,
        assumed: Option<(SymbolId, &Range)>,
    ) -> Option<i64> {
        let mut sums = vec![sum.clone()];
        let mut substitution_count = 0;
        // Inner loops come first, because their bounds may bring in an outer variable, as in `do j = 1, i`.
        for (id, counter) in self.counters(position) {
            let atom = IndexAtom::Variable(counter.symbol);
            if sums.iter().all(|sum| sum.coefficient(&atom) == 0) {
                continue;
            }
            substitution_count += 1;
            if MAX_BOUNDS.is_exceeded_by(substitution_count) {
                break;
            }
            let declared = self.range(id, counter);
            let range = assumed.filter(|(symbol, _)| *symbol == counter.symbol).map_or(&*declared, |(_, range)| range);
            for sum in std::mem::take(&mut sums) {
                let coefficient = sum.coefficient(&atom);
                // `n - i` is largest where `i` is smallest.
                let counter_end = if coefficient > 0 { end } else { end.opposite() };
                let bounds = if counter_end == End::Lower { &range.lower } else { &range.upper };
                if coefficient == 0 {
                    sums.push(sum);
                } else {
                    sums.extend(bounds.iter().filter_map(|bound| substitute(&sum, counter.symbol, bound)));
                }
            }
        }
        let constants = sums.iter().filter_map(IndexSum::as_constant);
        if end == End::Upper { constants.min() } else { constants.max() }
    }
}
