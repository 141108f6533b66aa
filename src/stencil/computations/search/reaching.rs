//! The definitions that reach one node.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use camfort_semantics::flow::{
    Definition, DefinitionKind, FlowPosition, Use, VariableId, canonical_symbol, scalar_variable, selector_of,
};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{Argument, Expression, ExpressionKind};
use fixedbitset::FixedBitSet;

use super::distances::{DistanceId, Distances};
use super::node::{FlowNode, FlowNodeId, Nodes};
use crate::computations::lower::SubroutineCall;
use crate::computations::lower::{is_in_association, operands};
use crate::computations::unit::UnitContext;
use crate::indices::ValueContext;

/// The definitions that reach the inputs of one node. The inputs are the right side of an assignment, or the arguments
/// of a call.
#[derive(Default)]
pub(super) struct Inflow {
    /// The edges to the nodes whose values reach this node.
    pub(super) edges: Vec<FlowEdge>,
    /// The positions of unparsed statements that may define an input of the node.
    pub(super) unparsed: Vec<FlowPosition>,
    /// Whether a missing include file may define an input of the node.
    pub(super) has_missing_include: bool,
    /// When a procedure is summarised, the variables whose values on entry may reach the node.
    pub(super) entry_variables: Vec<VariableId>,
}

/// A data-flow edge from a use to a node that defines the value.
#[derive(Clone, Copy)]
pub(super) struct FlowEdge {
    pub(super) node: FlowNodeId,
    pub(super) variable: VariableId,
    /// The iteration distance from the definition to the use, which is zero within one iteration.
    pub(super) distance: DistanceId,
    /// Whether the value comes from before the loop around the use, or from an earlier iteration in which nothing has
    /// consumed the variable between the use and the definition.
    pub(super) may_be_history: bool,
}

/// Returns the definitions that reach a node. For a call, `input_scalars` is the set of scalars on which the result
/// depends, if known; only their definitions are returned.
pub(super) fn reaching_definitions(
    unit: &UnitContext<'_>,
    nodes: &Nodes,
    node: FlowNode,
    input_scalars: Option<&BTreeSet<VariableId>>,
    distances: &mut Distances,
) -> Inflow {
    let effects = &unit.values.flow.effects;
    let enclosing_loop = unit.values.flow.loops.innermost(node.position());
    let mut inflow = Inflow::default();
    for index in input_uses(unit, node, input_scalars) {
        let variable = effects.uses[index].variable;
        if unit.values.is_summarising && unit.values.flow.may_read_entry_value(index) {
            inflow.entry_variables.push(variable);
        }
        inflow.has_missing_include |= unit.values.may_be_set_by_missing_include(index);
        let consumer = LazyCell::new(|| unit.values.next_consumer(index));
        for reaching in unit.values.flow.reaching_definitions(index) {
            let definition = effects.definitions[reaching.definition];
            if !may_belong(unit, node, definition.position) || is_own_result(unit, node, definition) {
                continue;
            }
            if definition.kind == DefinitionKind::Unparsed {
                inflow.unparsed.push(definition.position);
            }
            if let Some(node) = node_of(unit, nodes, definition)
                && let Some(distance) = unit.values.age_of_reads(index, reaching)
            {
                // A value of unknown age may come from this iteration too.
                let is_current =
                    reaching.scope == unit.values.common_loop(effects.uses[index].position, definition.position);
                let is_carried = !distance.is_empty() && !is_current;
                let may_be_history = match is_carried {
                    true => consumer.is_none_or(|consumer| definition.position <= consumer),
                    false => !unit.values.follows_all_loops() && reaching.scope != enclosing_loop,
                };
                inflow.edges.push(FlowEdge { node, variable, distance: distances.intern(&distance), may_be_history });
            }
        }
    }
    inflow
}

/// Adds the nodes that flow into a node through values that have not been visited yet, and returns the number of values
/// visited. This avoids calling [`reaching_definitions`] for each call, which would take n² steps in a loop with n
/// calls: every call reaches every other, because each may define its arguments.
pub(super) fn collect_unvisited_inputs(
    unit: &UnitContext<'_>,
    nodes: &Nodes,
    node: FlowNode,
    input_scalars: Option<&BTreeSet<VariableId>>,
    visited_values: &mut FixedBitSet,
    sources: &mut Vec<FlowNodeId>,
) -> usize {
    let flow = unit.values.flow;
    let mut count = 0;
    for index in input_uses(unit, node, input_scalars) {
        let add = |id| {
            let definition: Definition = flow.effects.definitions[id];
            if may_belong(unit, node, definition.position) {
                sources.extend(node_of(unit, nodes, definition));
            }
        };
        count += flow.for_each_unvisited_definition(index, visited_values, add);
    }
    count
}

/// Returns the variable uses whose values flow into a node. For a call, `input_scalars` is the set of scalars on which
/// the result depends, if known; only their uses are returned.
fn input_uses(unit: &UnitContext<'_>, node: FlowNode, input_scalars: Option<&BTreeSet<VariableId>>) -> Vec<usize> {
    let (flow, position) = (unit.values.flow, node.position());
    // A function also receives arguments inside a condition.
    let is_function = matches!(node, FlowNode::CallResult(..)) && !SubroutineCall::is_at(unit, position);
    let is_wanted = |&index: &usize| {
        let Use { variable, is_data_flow, .. } = flow.effects.uses[index];
        match node {
            FlowNode::Statement(_) => is_data_flow,
            FlowNode::CallResult(..) => {
                (is_data_flow || is_function) && input_scalars.is_none_or(|scalars| scalars.contains(&variable))
            }
            FlowNode::ReturnedValue(_, returned_variable) => is_data_flow && variable == returned_variable,
            FlowNode::Operands(_) => false,
        }
    };
    let mut uses: Vec<usize> = flow.uses_at(position).filter(is_wanted).collect();
    let tree = unit.values.tree;
    let kind = &tree.statements[flow.statements[position]].kind;
    if matches!(node, FlowNode::Operands(_)) {
        operands(tree, kind, false).into_iter().for_each(|operand| add_uses(unit, position, operand, true, &mut uses));
    } else if !unit.values.paper_mode && is_in_association(tree, flow.statements[position]) {
        let expressions = match unit.values.assignment(position) {
            Some((target, value)) if !is_function => target
                .parts
                .iter()
                .flat_map(|part| &part.lists)
                .flat_map(|list| &list.items)
                .filter_map(Argument::expression)
                .chain([value])
                .collect(),
            _ => operands(tree, kind, false),
        };
        expressions.into_iter().for_each(|expression| add_uses(unit, position, expression, false, &mut uses));
    }
    // A loop variable gets its value from the loop, whatever an unparsed statement may contain.
    uses.retain(|&index| {
        let Use { position, variable, .. } = flow.effects.uses[index];
        !unit.values.is_loop_counter(position, flow.effects.variables.symbol(variable))
    });
    uses
}

/// Adds the uses of the scalars in the selectors of the associate names in an expression, and the uses of its own
/// scalars too if `includes_own` is set.
fn add_uses(
    unit: &UnitContext<'_>,
    position: FlowPosition,
    expression: &Expression,
    includes_own: bool,
    uses: &mut Vec<usize>,
) {
    let ValueContext { tree, resolved, flow, .. } = unit.values;
    let mut pending = vec![(position, expression, includes_own)];
    let mut visited = BTreeSet::new();
    while let Some((position, expression, includes_own)) = pending.pop() {
        let statement = flow.statements[position];
        walk_subexpressions(expression, &mut |subexpression| {
            let ExpressionKind::Reference(reference) = &subexpression.kind else { return };
            let scalar = includes_own.then(|| scalar_variable(tree, resolved, statement, reference)).flatten();
            let variable = scalar.and_then(|(symbol, components)| flow.effects.variables.get(symbol, components));
            uses.extend(variable.and_then(|variable| unit.values.use_index(position, variable)));
            if let Some(symbol) = resolved.symbol_at(statement, reference.parts[0].name.name)
                && let Some((association, selector)) = selector_of(tree, resolved, canonical_symbol(resolved, symbol))
                && visited.insert(symbol)
            {
                pending.extend(flow.position(association).map(|association| (association, selector, true)));
            }
        });
    }
    uses.sort_unstable();
    uses.dedup();
}

/// Returns whether a definition is a result that adds no read: `status` from an earlier execution of
/// `b(i) = f(a(i), status)`, or the result of an earlier call in a variable that the statement's own call may define.
fn is_own_result(unit: &UnitContext<'_>, node: FlowNode, definition: Definition) -> bool {
    let ValueContext { tree, flow, .. } = unit.values;
    if let FlowNode::Operands(position) = node {
        let is_call = |definition: &Definition| definition.kind != DefinitionKind::Assignment;
        let mut own_definitions = flow.effects.definitions_at(position).iter();
        return is_call(&definition) && own_definitions.any(|own| own.variable == definition.variable && is_call(own));
    }
    definition.kind == DefinitionKind::FunctionArgument
        && definition.position == node.position()
        && tree.statements[flow.statements[definition.position]].kind.action().is_none()
}

/// Returns the node for a definition, or `None` if the search does not follow that definition.
fn node_of(unit: &UnitContext<'_>, nodes: &Nodes, definition: Definition) -> Option<FlowNodeId> {
    match definition.kind {
        DefinitionKind::Assignment => Some(nodes.statement(definition.position)),
        DefinitionKind::CallArgument | DefinitionKind::FunctionArgument => {
            nodes.call_result(definition).filter(|_| !unit.values.paper_mode)
        }
        DefinitionKind::Unparsed | DefinitionKind::Other => None,
    }
}

/// Returns whether the definition at a position can contribute reads to a root through a node that uses its value. The
/// definition must be in the node's loop or an enclosing loop, unless the node is in no loop.
fn may_belong(unit: &UnitContext<'_>, node: FlowNode, position: FlowPosition) -> bool {
    unit.values.follows_all_loops() || unit.values.is_in_nest_of(node.position(), position)
}
