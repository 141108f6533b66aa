//! Replaces a use of a scalar with the definitions that reach it.

use std::hash::BuildHasher;

use camfort_math::operator::Rational;
use camfort_semantics::flow::{DefinitionKind, FlowPosition, ReachingDefinition, SsaValue, Use};
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_source::limits::{self, Cutoff, ReachedCutoff};
use rustc_hash::FxBuildHasher;

use super::{Detail, Splice, may_be_spliced};
use crate::computations::lower::{ScalarUse, SubroutineCall};
use crate::formula::{Function, Node, NodeId, Operation, Symbol};
use crate::indices::{Distance, add_distances};

/// The maximum number of definitions of one scalar that are examined.
const MAX_DEFINITIONS: Cutoff = Cutoff::new(32, "definitions that reach one use of a scalar");

/// An assignment or a call that may have defined a scalar, with its age at the use.
struct Source {
    position: FlowPosition,
    is_assignment: bool,
    /// Whether the source is a CALL that certainly defines the scalar.
    is_result: bool,
    distance: Distance,
}

impl Splice<'_, '_> {
    /// Returns the value of a scalar, if a named constant, an unrolled loop or a single definition gives it one.
    /// The result is `Some(None)` if it has no such value, and `None` if the formula cannot be built.
    fn scalar_value(
        &mut self,
        name: &Symbol,
        scalar: ScalarUse,
        sources: &[Source],
        node: &Node,
        distance: &Distance,
    ) -> Option<Option<NodeId>> {
        let (values, ScalarUse { symbol, variable, position }) = (self.values, scalar);
        let use_index = variable.and_then(|variable| values.use_index(position, variable));
        if let Some(source) = use_index.and_then(|index| self.only_source(index, symbol, sources)) {
            let distance = add_distances(distance, &source.distance);
            return match source.is_assignment {
                true => self.assignment(source.position, distance).map(Some),
                false => Some(variable.and_then(|variable| self.call_result(source.position, variable, &distance))),
            };
        }

        if self.detail != Detail::Plain {
            let after_loop = self.value_after_loop(scalar, distance);
            if after_loop.is_some() {
                return Some(after_loop);
            }
        }

        // The symbol of `grid%dx` is `grid`, whose stored value would not be that of the component.
        let is_whole = name.part_names().len() <= 1
            && matches!(values.resolved.symbol(symbol).kind, SymbolKind::Variable | SymbolKind::Parameter(_));
        Some(if is_whole { self.stored_value(symbol, &[], position, node.span) } else { None })
    }

    /// Adds a use of a scalar variable or named constant.
    pub(super) fn scalar(
        &mut self,
        node: Node,
        name: &Symbol,
        scalar: ScalarUse,
        distance: &Distance,
    ) -> Option<NodeId> {
        let (values, ScalarUse { symbol, variable, position }) = (self.values, scalar);
        if let Some(value) = self.scalar_in_loop(&node, scalar, distance) {
            return self.use_of(node, value);
        }

        // Two uses have the same identity if they see the same value.
        let identity = || {
            let version = values.version(position, symbol, variable);
            let varies = values.is_loop_counter(position, symbol)
                || distance.iter().any(|&(id, _)| values.begins_in(id, version));
            FxBuildHasher.hash_one((symbol, version, varies.then_some(distance)))
        };
        if values.is_loop_counter(position, symbol) {
            // Formulas are compared regardless of the names and the order of their loops, but an operator may name one.
            let counter = Node { operation: Operation::Symbol(Symbol::LoopVariable), identity: identity(), ..node };
            if values.is_comparing {
                return self.push(counter);
            }
            let value = self.push(Node { coefficient: Rational::ONE, is_term: false, ..counter })?;
            // A value from an earlier iteration was computed with another `i` than the one that the operator names.
            let is_outdated = node.is_outdated || !distance.is_empty();
            return self.named_value(Node { is_alias: true, is_outdated, ..node }, name, value);
        }

        let is_outdated = self.is_outdated(symbol, name.part_names().into_iter().skip(1).last(), position, distance);
        let node = Node { is_outdated: node.is_outdated || is_outdated, ..node };
        if position == self.root && self.accumulator.is_some() && variable == self.accumulator {
            return self.push(Node { operation: Operation::Symbol(name.clone()), identity: identity(), ..node });
        }

        let use_index = variable.and_then(|variable| values.use_index(position, variable));
        let sources = use_index.and_then(|index| self.sources(index)).unwrap_or_default();
        if let Some(value) = self.scalar_value(name, scalar, &sources, &node, distance)? {
            return self.named_value(Node { constant: self.constant_kind(symbol, value), ..node }, name, value);
        }
        // A caller could not distinguish two values of a scalar that has several definitions.
        if values.is_summarising && values.flow.effects.changes_anywhere(symbol) && !self.is_entry_value(scalar) {
            return None;
        }

        // After `if (up) then; f = a(i-1); else; f = a(i); end if`, the scalar is an unknown function of both values.
        let mut inputs = Vec::new();
        for source in &sources {
            inputs.extend(self.inputs(source, add_distances(distance, &source.distance))?);
        }
        if inputs.is_empty() {
            self.scalars.push((self.nodes.next_idx(), scalar));
            return self.push(Node { operation: Operation::Symbol(name.clone()), identity: identity(), ..node });
        }
        let is_assignment = |source: &Source| source.is_assignment && values.is_in_nest_of(self.root, source.position);
        let is_choice = inputs.len() == sources.len() && sources.iter().all(is_assignment);
        let operation =
            Operation::Opaque(if is_choice { Function::Choice } else { Function::Named(name.clone()) }, inputs);
        let value = self.push(Node { identity: identity(), ..Node::new(operation, node.span, node.is_integer) })?;
        self.named_value(node, name, value)
    }

    /// Returns whether no definition in the unit reaches a use.
    fn is_entry_value(&self, ScalarUse { variable, position, .. }: ScalarUse) -> bool {
        let use_index = variable.and_then(|variable| self.values.use_index(position, variable));
        use_index.is_some_and(|index| self.values.flow.values.value_by_use[index].is_none())
    }

    /// Returns the definitions whose values can reach a use, unless there are too many.
    fn sources(&self, use_index: usize) -> Option<Vec<Source>> {
        let flow = self.values.flow;
        let is_direct = matches!(flow.values.all[flow.values.value_by_use[use_index]?], SsaValue::Defined(_));
        let (definitions, cutoffs) =
            limits::watch(|| flow.reaching_unless(use_index, |count| MAX_DEFINITIONS.is_exceeded_by(count)));
        // A structure that is only passed to many calls has no formula to lose.
        let all_definitions = flow.values.definitions.items(flow.effects.uses[use_index].variable);
        let mut kinds = all_definitions.iter().map(|&id| flow.effects.definitions[id].kind);
        if !cutoffs.is_empty() && kinds.any(|kind| kind == DefinitionKind::Assignment) {
            ReachedCutoff::record_all(cutoffs);
        }
        Some(definitions?.into_iter().filter_map(|reaching| self.source(use_index, reaching, is_direct)).collect())
    }

    /// Describes one definition that reaches a use. `is_direct` is whether no other value merges with it on the way.
    fn source(&self, use_index: usize, reaching: ReachingDefinition, is_direct: bool) -> Option<Source> {
        let (values, flow) = (self.values, self.values.flow);
        let definition = flow.effects.definitions[reaching.definition];
        let position = definition.position;
        let is_assignment = definition.kind == DefinitionKind::Assignment
            && values.assigned_scalar(position) == Some(definition.variable);
        let distance = if is_direct || !self.values.is_in_nest_of(self.root, position) {
            Distance::new()
        } else {
            values.age_of_reads(use_index, reaching)?
        };
        let is_result = definition.kind == DefinitionKind::CallArgument && definition.kills;
        Some(Source { position, is_assignment, is_result, distance })
    }

    /// Returns the assignment or call that defines a use. A value from an earlier iteration counts although the first
    /// iteration gets another one, as a clamped index counts although it differs at the boundary.
    fn only_source<'s>(&self, use_index: usize, symbol: SymbolId, sources: &'s [Source]) -> Option<&'s Source> {
        let values = self.values;
        let position = self.values.flow.effects.uses[use_index].position;
        let hidden_version = values.hidden_version(position, symbol);
        let source = sources.iter().max_by_key(|source| source.position)?;
        let is_only = match source.distance[..] {
            // The value may also come from a later call that changes a shared variable, or from the caller, as after
            // `if (wet) c = 2` for a dummy argument `c`.
            [] => {
                sources.len() == 1
                    && hidden_version < Some(source.position)
                    && !(values.has_value_on_entry(symbol) && values.flow.may_read_entry_value(use_index))
            }
            // `left = a(i)` at the end of a loop may have a second source before the loop, which primes it.
            [(id, Some(_))] => {
                let in_loop = sources.iter().filter(|source| values.begins_in(id, Some(source.position)));
                in_loop.count() == 1 && !values.begins_in(id, hidden_version)
            }
            _ => false,
        };

        let is_visible = may_be_spliced(values, self.root, source.position);
        let is_inlined = source.is_assignment || source.is_result;
        (is_only && is_visible && is_inlined && !self.open_statements.contains(&source.position)).then_some(source)
    }

    /// Returns the values that flow through one of several definitions of a scalar.
    fn inputs(&mut self, source: &Source, distance: Distance) -> Option<Vec<NodeId>> {
        let (values, position) = (self.values, source.position);
        if self.open_statements.contains(&position) {
            // Only a comparison may ignore the earlier iterations, because both versions have them.
            let is_carried_to_root = source.distance.iter().any(|&(id, _)| values.begins_in(id, Some(self.root)));
            if is_carried_to_root && position != self.root && !values.is_comparing {
                self.running_totals.push(position);
            }
            return Some(Vec::new());
        } else if !self.is_near_root(position) {
            return Some(Vec::new());
        } else if source.is_assignment {
            self.has_detail |= !values.is_in_nest_of(self.root, position);
            return Some(vec![self.assignment(position, distance)?]);
        }

        // Any call may define its arguments, so following one call into another would visit them all.
        let is_call = |position| SubroutineCall::is_at(self.unit, position);
        if !is_call(position) || self.open_statements.iter().any(|&open| open != self.root && is_call(open)) {
            return Some(Vec::new());
        }

        let effects = &values.flow.effects;
        let mut inputs = Vec::new();
        let span = values.statement(position).span;
        self.open_statements.push(position);
        // Only a read that also reaches the result in another way matters here, and it must come through a scalar.
        for Use { variable, .. } in values.flow.uses_at(position).map(|index| effects.uses[index]) {
            let symbol = effects.variables.symbol(variable);
            let name = &Symbol::variable(values.tree.names.text(values.resolved.symbol(symbol).name));
            let scalar = ScalarUse { symbol, variable: Some(variable), position };
            let input = self.scalar(Node::new(Operation::Number, span, false), name, scalar, &distance)?;
            if self.facts[input].is_varying {
                inputs.push(input);
            }
        }
        self.open_statements.pop();
        Some(inputs)
    }
}
