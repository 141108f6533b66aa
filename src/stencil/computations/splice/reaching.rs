//! Finds the value that a scalar or an element of a small local array has at a statement, with its conditions.
//!
//! The search goes backward through the constructs. An IF or SELECT CASE construct that changes the value becomes a
//! choice between the values at the ends of its blocks. A short loop is passed from its last iteration to its first.
//! Only the statements that flow into the value are lowered, so a long loop body costs little.

use std::collections::BTreeSet;
use std::hash::BuildHasher;

use camfort_semantics::flow::{DefinitionKind, FlowPosition, VariableId};
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_source::limits::Cutoff;
use camfort_syntax::{Argument, Construct, ConstructKind, Reference, StatementId, StatementKind};
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use super::Splice;
use crate::computations::lower::{
    Change, FollowedCall, ScalarUse, defined_by_functions, lower_assigned_element, lower_condition, lower_unrolled,
    may_be_changed_by_function,
};
use crate::computations::ranges::loop_values;
use crate::formula::{Function, Node, NodeId, Operation, Symbol};
use crate::indices::{Bindings, Distance, Index};

/// The maximum nesting of the searches for one formula.
const MAX_SEARCH_DEPTH: Cutoff = Cutoff::new(256, "definitions and iterations that lead to one value");
/// The maximum number of these searches.
const MAX_SEARCHES: Cutoff = Cutoff::new(1 << 14, "searches for the definitions of one formula");

/// A scalar variable, or an element of a small local array.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Slot {
    symbol: SymbolId,
    part: Part,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum Part {
    Scalar { variable: Option<VariableId>, name: Symbol, is_integer: bool },
    Element(SmallVec<i64, 2>),
}

impl Slot {
    pub(super) fn scalar(ScalarUse { symbol, variable, .. }: ScalarUse, name: &Symbol, is_integer: bool) -> Self {
        Slot { symbol, part: Part::Scalar { variable, name: name.clone(), is_integer } }
    }

    pub(super) fn element(symbol: SymbolId, indices: SmallVec<i64, 2>) -> Self {
        Slot { symbol, part: Part::Element(indices) }
    }
}

/// A loop that is being unrolled.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Counter {
    header: StatementId,
    symbol: SymbolId,
    /// The values of its variable up to the present iteration.
    values: Vec<i64>,
}

/// The state of the searches for one formula.
#[derive(Default)]
pub(super) struct Following {
    /// The small local arrays that are not followed.
    pub kept_arrays: BTreeSet<SymbolId>,
    /// Whether shared variables count as unknown and as unchanged by calls, which saves a search of all files.
    pub omits_set_up: bool,
    /// The assignments and calls that have been inlined.
    pub parts: BTreeSet<FlowPosition>,
    /// The loops that are being unrolled, the outermost first.
    counters: Vec<Counter>,
    /// The value of a slot after a statement or a construct, or else of the condition of a statement.
    values: FxHashMap<(Option<Slot>, FlowPosition, Vec<Counter>), Option<NodeId>>,
    depth: usize,
    search_count: usize,
}

impl Following {
    /// Returns the value of a variable, if it is that of a loop which is being unrolled.
    pub(super) fn counter(&self, symbol: SymbolId) -> Option<i64> {
        self.counters.iter().find(|counter| counter.symbol == symbol)?.values.last().copied()
    }

    fn bindings(&self) -> Bindings {
        let value = |counter: &Counter| Some((counter.symbol, vec![Index::constant(*counter.values.last()?)]));
        self.counters.iter().filter_map(value).collect()
    }
}

/// Returns whether control never goes on to the statement after this one.
pub(super) fn is_exit(kind: &StatementKind) -> bool {
    use StatementKind::*;
    matches!(kind, Cycle(_) | Exit(_) | Return(_) | Stop { .. })
}

impl<'t> Splice<'_, 't> {
    /// Returns the last statement before a position that may change a slot, as a call may without naming it.
    fn last_change(&self, slot: &Slot, end: FlowPosition) -> Option<FlowPosition> {
        let hidden = self.values.hidden_version(end.min(self.values.flow.statements.last_idx()), slot.symbol);
        self.last_named_change(slot, end).max(hidden.filter(|&change| FlowPosition::default() < change && change < end))
    }

    /// Like [`Self::last_change`], but only the statements that name the variable count.
    pub(super) fn last_named_change(&self, slot: &Slot, end: FlowPosition) -> Option<FlowPosition> {
        let flow = self.values.flow;
        let Part::Scalar { variable, .. } = slot.part else {
            let changes = &flow.effects.changes;
            let earlier = &changes[..changes.partition_point(|&change| change < (slot.symbol, end))];
            return earlier.last().filter(|(symbol, _)| *symbol == slot.symbol).map(|&(_, position)| position);
        };
        let definitions = flow.values.definitions.items(variable?);
        let count = definitions.partition_point(|&id| flow.effects.definitions[id].position < end);
        let change = definitions[..count].iter().map(|&id| flow.effects.definitions[id]).rfind(|definition| {
            definition.kind != DefinitionKind::FunctionArgument
                || defined_by_functions(self.unit, definition.position).contains(&slot.symbol)
        });
        change.map(|definition| definition.position)
    }

    /// Returns the constructs around a statement that choose or repeat their blocks, the innermost first.
    fn controls(&self, position: FlowPosition) -> impl Iterator<Item = &'t Construct> + use<'t> {
        use ConstructKind::*;
        let constructs = self.values.tree.constructs_around(self.values.flow.statements[position]);
        constructs.filter(|construct| !matches!(construct.kind, Associate | Block | Critical))
    }

    /// Returns the value of a slot before a statement. All conditions of a construct see the values before it.
    pub(super) fn value_before(&mut self, slot: &Slot, position: FlowPosition) -> Option<NodeId> {
        let flow = self.values.flow;
        let mut constructs = self.controls(position);
        match constructs.next() {
            Some(own) if own.headers.contains(&flow.statements[position]) => {
                self.value_in(slot, constructs.next(), flow.position(own.headers[0])?)
            }
            construct => self.value_in(slot, construct, position),
        }
    }

    /// Returns the value of a slot after the statements before `end`, in a block of a construct or of the unit.
    fn value_in(&mut self, slot: &Slot, construct: Option<&'t Construct>, end: FlowPosition) -> Option<NodeId> {
        self.following.search_count += 1;
        if MAX_SEARCH_DEPTH.is_exceeded_by(self.following.depth)
            || MAX_SEARCHES.is_exceeded_by(self.following.search_count)
        {
            return None;
        }
        self.following.depth += 1;
        let value = self.search_block(slot, construct, end);
        self.following.depth -= 1;
        value
    }

    fn search_block(&mut self, slot: &Slot, construct: Option<&'t Construct>, end: FlowPosition) -> Option<NodeId> {
        let flow = self.values.flow;
        let headers = construct.into_iter().flat_map(|construct| &construct.headers);
        let start = headers.filter_map(|&header| flow.position(header)).rfind(|&header| header < end);
        let mut end = end;
        while let Some(change) = self.last_change(slot, end).filter(|&change| Some(change) > start) {
            let is_inner = |other: &&Construct| !construct.is_some_and(|construct| std::ptr::eq(construct, *other));
            let value = match self.controls(change).take_while(is_inner).last() {
                Some(inner) => {
                    let first = flow.position(inner.headers[0])?;
                    self.once(Some(slot), first, |splice| splice.after_construct(slot, inner, change).map(Some))?
                }
                None => self.once(Some(slot), change, |splice| splice.after_statement(slot, change))?,
            };
            if value.is_some() {
                return value;
            }
            end = change;
        }
        match construct {
            Some(construct) => self.before_block(slot, construct),
            None => self.initial_value(slot),
        }
    }

    /// Builds a value at most once in each iteration. It is `Some(None)` if there is nothing to build.
    fn once(
        &mut self,
        slot: Option<&Slot>,
        position: FlowPosition,
        build: impl FnOnce(&mut Self) -> Option<Option<NodeId>>,
    ) -> Option<Option<NodeId>> {
        let key = (slot.cloned(), position, self.following.counters.clone());
        if let Some(&value) = self.following.values.get(&key) {
            return Some(value);
        }
        let value = build(self)?;
        self.following.values.insert(key, value);
        Some(value)
    }

    /// Adds the condition of a statement. The result is `Some(None)` if it has none.
    pub(super) fn condition(&mut self, position: FlowPosition) -> Option<Option<NodeId>> {
        self.once(None, position, |splice| match lower_condition(splice.unit, position, &splice.following.bindings()) {
            Some(condition) => splice.statement(&condition, position, &Distance::new()).map(Some),
            None => Some(None),
        })
    }

    /// Returns the value of a slot when a block of a construct begins.
    fn before_block(&mut self, slot: &Slot, construct: &'t Construct) -> Option<NodeId> {
        let flow = self.values.flow;
        let (first, last) = (flow.position(construct.headers[0])?, flow.position(construct.last)?);
        if construct.kind != ConstructKind::Do {
            return self.value_before(slot, first);
        }
        let Some(counter) = self.following.counters.pop_if(|counter| counter.header == construct.headers[0]) else {
            // An earlier iteration of a loop over the grid may have left any value.
            return match self.last_change(slot, last + 1).filter(|&change| change > first) {
                Some(change) => self.unknown_value(slot, change),
                None => self.value_before(slot, first),
            };
        };
        let earlier = Counter { values: counter.values[..counter.values.len() - 1].to_vec(), ..counter };
        let value = self.after_iterations(slot, construct, earlier);
        self.following.counters.push(counter);
        value
    }

    /// Returns the value of a slot after the iterations that a counter has.
    fn after_iterations(&mut self, slot: &Slot, construct: &'t Construct, counter: Counter) -> Option<NodeId> {
        let flow = self.values.flow;
        if counter.values.is_empty() {
            return self.value_before(slot, flow.position(construct.headers[0])?);
        }
        let end = flow.position(construct.last)? + 1;
        self.following.counters.push(counter);
        let value = self.value_in(slot, Some(construct), end);
        self.following.counters.pop();
        value
    }

    /// Returns the value of a slot after a construct, given the last statement of the construct that may change it.
    fn after_construct(&mut self, slot: &Slot, construct: &'t Construct, change: FlowPosition) -> Option<NodeId> {
        // The variable of a loop is the only one that a header sets.
        if construct.headers.contains(&self.values.flow.statements[change]) {
            return self.unknown_value(slot, change);
        }
        if matches!(construct.kind, ConstructKind::If | ConstructKind::SelectCase) {
            return self.after_choice(slot, construct);
        }
        match self.counter_of(construct) {
            Some(counter) => self.after_iterations(slot, construct, counter),
            None => self.unknown_value(slot, change),
        }
    }

    /// Returns all iterations of a construct, if it is a short loop that always runs to its end.
    fn counter_of(&self, construct: &Construct) -> Option<Counter> {
        let (values, flow) = (self.values, self.values.flow);
        let header = construct.headers[0];
        let id =
            flow.loops.innermost(flow.position(header)? + 1).filter(|&id| flow.loops.loops[id].header == header)?;
        let [variable] = &flow.loops.loops[id].variables[..] else { return None };
        let mut body = flow.statements[flow.positions_of(id)].iter();
        if construct.kind != ConstructKind::Do
            || body.any(|&id| is_exit(values.tree.statements[id].kind.executed_statement()))
        {
            return None;
        }
        let iterations = loop_values(values, id, variable, &self.following.bindings())?;
        Some(Counter { header, symbol: variable.symbol, values: iterations })
    }

    fn after_choice(&mut self, slot: &Slot, construct: &'t Construct) -> Option<NodeId> {
        let (tree, flow) = (self.values.tree, self.values.flow);
        let ends = construct.headers[1..].iter().chain([&construct.last]);
        let blocks = construct.headers.iter().zip(ends).skip(usize::from(construct.kind == ConstructKind::SelectCase));
        let mut operands = Vec::new();
        let mut otherwise = None;
        for (&header, &end) in blocks {
            let condition = self.condition(flow.position(header)?)?;
            let end = flow.position(end)?;
            let value = if is_exit(&tree.statements[flow.statements[end - 1]].kind) {
                self.operation(Operation::Opaque(Function::Unassigned, Vec::new()))?
            } else {
                self.value_in(slot, Some(construct), end)?
            };
            match condition {
                Some(condition) => operands.extend([condition, value]),
                None => otherwise = Some(value),
            }
        }
        operands.push(otherwise.or_else(|| self.value_before(slot, flow.position(construct.headers[0])?))?);
        self.choice(operands)
    }

    /// Returns the value that a statement gives to a slot. The result is `Some(None)` if it leaves the slot alone.
    fn after_statement(&mut self, slot: &Slot, position: FlowPosition) -> Option<Option<NodeId>> {
        let statement = match self.change(slot, position) {
            Change::None => return Some(None),
            Change::Value(statement) => statement,
            Change::Unknown => return self.unknown_value(slot, position).map(Some),
        };
        self.following.parts.insert(position);
        let value = self.statement(&statement, position, &Distance::new())?;
        let Some(condition) = self.condition(position)? else { return Some(Some(value)) };
        let otherwise = self.value_before(slot, position)?;
        self.choice(vec![condition, value, otherwise]).map(Some)
    }

    /// Lowers the value that a statement or its action gives to a slot.
    fn change(&self, slot: &Slot, position: FlowPosition) -> Change {
        let (unit, values, bindings) = (self.unit, self.values, &self.following.bindings());
        let statement = values.flow.statements[position];
        let symbol_of = |reference: &Reference| values.expression_context(position).first_symbol(reference);
        if let Some(call) = FollowedCall::at_position(unit, position) {
            let is_slot = |argument: &Argument| argument.reference().and_then(symbol_of) == Some(slot.symbol);
            let numbers = (0..call.arguments.items.len()).filter(|&number| is_slot(&call.arguments.items[number]));
            let numbers = Vec::from_iter(numbers);
            if numbers.is_empty() {
                return Change::Unknown;
            }
            for number in numbers {
                let scalar =
                    call.arguments.items[number].reference().and_then(|name| values.scalar_variable(statement, name));
                match (call.lower_output(unit, bindings, number), &slot.part) {
                    (Change::None, _) => {}
                    (change, Part::Scalar { variable, .. }) if scalar == *variable => return change,
                    _ => return Change::Unknown,
                }
            }
            return Change::None;
        }

        let kind = &values.tree.statements[statement].kind;
        let has_mask =
            values.tree.is_masked(statement) || kind.action().is_some() && !matches!(kind, StatementKind::If { .. });
        let Some((target, _)) = values.assignment(position).filter(|_| !has_mask) else { return Change::Unknown };
        match &slot.part {
            Part::Scalar { variable, .. } if values.assigned_scalar(position) == *variable => {
                lower_unrolled(unit, position, bindings).map_or(Change::Unknown, Change::Value)
            }
            Part::Scalar { .. } => Change::Unknown,
            Part::Element(_) if may_be_changed_by_function(unit, position, slot.symbol) => Change::Unknown,
            Part::Element(indices) if symbol_of(target) == Some(slot.symbol) => {
                lower_assigned_element(unit, position, bindings, indices)
            }
            // The array is only an argument of a function.
            Part::Element(_) => Change::None,
        }
    }

    /// Returns the value of a slot that the unit has not assigned yet.
    fn initial_value(&mut self, slot: &Slot) -> Option<NodeId> {
        let first = FlowPosition::default();
        match &slot.part {
            _ if !self.values.has_value_on_entry(slot.symbol) => {
                self.operation(Operation::Opaque(Function::Unassigned, Vec::new()))
            }
            // Any other variable may have its value from an earlier call of the unit.
            Part::Scalar { variable, name, is_integer } if self.values.resolved.symbol(slot.symbol).is_dummy => {
                let node = Node::new(Operation::Number, self.values.statement(first).span, *is_integer);
                self.input(node, name, ScalarUse { symbol: slot.symbol, variable: *variable, position: first })
            }
            Part::Scalar { .. } | Part::Element(_) => self.unknown_value(slot, first),
        }
    }

    /// Returns the value of a slot after a change that cannot be followed. Outside the innermost loop of the root, a
    /// scalar is then a coefficient like any other variable.
    fn unknown_value(&mut self, slot: &Slot, change: FlowPosition) -> Option<NodeId> {
        let (flow, span) = (self.values.flow, self.values.statement(change).span);
        let is_outside = flow.loops.innermost(self.root).is_some_and(|id| !flow.positions_of(id).contains(&change));
        match &slot.part {
            Part::Scalar { name, is_integer, .. } if is_outside || *is_integer && !self.values.is_summarising => {
                let identity = FxBuildHasher.hash_one((slot.symbol, change));
                self.push(Node { identity, ..Node::new(Operation::Symbol(name.clone()), span, *is_integer) })
            }
            Part::Scalar { .. } | Part::Element(_) => self.unfollowed(span),
        }
    }

    pub(super) fn unfollowed(&mut self, span: Span) -> Option<NodeId> {
        self.push(Node::new(Operation::Opaque(Function::Unfollowed, Vec::new()), span, false))
    }
}
