//! The definitions that reach one node.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use camfort_semantics::flow::{Definition, DefinitionKind, FlowPosition, LoopId, Use, VariableId};
use fixedbitset::FixedBitSet;

use super::distances::{DistanceId, Distances};
use super::node::{FlowNode, FlowNodeId, Nodes};
use crate::computations::called::SubroutineCall;
use crate::computations::unit::UnitContext;

/// The definitions that reach the inputs of one node. The inputs are the right side of an assignment, or the arguments
/// of a call.
#[derive(Default)]
pub(super) struct Inflow {
    /// The edges to the nodes whose values reach this node.
    pub(super) edges: Vec<FlowEdge>,
    /// The positions of unparsed statements that may define an input of the node.
    pub(super) unparsed: Vec<FlowPosition>,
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
    /// Whether the value comes from an earlier iteration, or from before the loop around the use.
    pub(super) is_earlier: bool,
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
        let definitions = unit.values.reaching_definitions(index);
        inflow.edges.reserve(definitions.len());
        let overwriting_loops = LazyCell::new(|| unit.values.overwriting_loops(node.position(), &definitions));
        for &reaching in &definitions {
            let definition = effects.definitions[reaching.definition];
            if !may_belong(unit, enclosing_loop, definition.position) || is_own_result(unit, node, definition) {
                continue;
            }
            if definition.kind == DefinitionKind::Unparsed {
                inflow.unparsed.push(definition.position);
            }
            if let Some(node) = node_of(unit, nodes, definition) {
                let distance = unit.values.distance(index, reaching);
                if distance.iter().any(|(id, _)| overwriting_loops.contains(id)) {
                    continue;
                }
                let distance = distances.intern(&distance);
                let is_earlier = distance != 0 || !unit.values.is_summarising && reaching.scope != enclosing_loop;
                inflow.edges.push(FlowEdge { node, variable, distance, is_earlier });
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
    let enclosing_loop = flow.loops.innermost(node.position());
    let mut count = 0;
    for index in input_uses(unit, node, input_scalars) {
        let add = |id| {
            let definition: Definition = flow.effects.definitions[id];
            if may_belong(unit, enclosing_loop, definition.position) {
                sources.extend(node_of(unit, nodes, definition));
            }
        };
        count += flow.for_each_unvisited_definition(index, visited_values, add);
    }
    count
}

/// Returns the variable uses whose values flow into a node. For a call, `input_scalars` is the set of scalars on which
/// the result depends, if known; only their uses are returned.
fn input_uses(
    unit: &UnitContext<'_>,
    node: FlowNode,
    input_scalars: Option<&BTreeSet<VariableId>>,
) -> impl Iterator<Item = usize> {
    let flow = unit.values.flow;
    let enclosing_loop = flow.loops.innermost(node.position());
    // A function also receives arguments inside a condition.
    let is_function = matches!(node, FlowNode::CallResult(..)) && !SubroutineCall::is_at(unit, node.position());
    flow.uses_at(node.position()).filter(move |&index| {
        let Use { variable, is_data_flow, .. } = flow.effects.uses[index];
        let is_wanted = match node {
            FlowNode::Statement(_) => true,
            FlowNode::CallResult(..) => input_scalars.is_none_or(|scalars| scalars.contains(&variable)),
            FlowNode::ReturnedValue(_, returned_variable) => variable == returned_variable,
        };
        // A loop variable gets its value from the loop, whatever an unparsed statement may contain.
        let symbol = flow.effects.variables.symbol(variable);
        let is_counter = || flow.induction_variables(enclosing_loop).any(|(_, counter)| counter.symbol == symbol);
        (is_data_flow || is_function) && is_wanted && !is_counter()
    })
}

/// Returns whether a definition comes from a function in an earlier execution of the same assignment, such as `status`
/// in `b(i) = f(a(i), status)`. Such a definition adds no read.
fn is_own_result(unit: &UnitContext<'_>, node: FlowNode, definition: Definition) -> bool {
    let statement = || &unit.values.tree.statements[unit.values.flow.statements[definition.position]];
    definition.kind == DefinitionKind::FunctionArgument
        && definition.position == node.position()
        && statement().kind.action().is_none()
}

/// Returns the node for a definition, or `None` if the search does not follow that definition.
fn node_of(unit: &UnitContext<'_>, nodes: &Nodes, definition: Definition) -> Option<FlowNodeId> {
    match definition.kind {
        DefinitionKind::Assignment => Some(nodes.statement(definition.position)),
        DefinitionKind::CallArgument | DefinitionKind::FunctionArgument if !unit.values.paper_mode => {
            nodes.call_result(definition)
        }
        DefinitionKind::CallArgument
        | DefinitionKind::FunctionArgument
        | DefinitionKind::Unparsed
        | DefinitionKind::Other => None,
    }
}

/// Returns whether a definition can contribute reads to a root in `use_loop`, which encloses the use of the value. The
/// definition must be in that loop or an enclosing loop, unless the use is in no loop.
fn may_belong(unit: &UnitContext<'_>, use_loop: Option<LoopId>, position: FlowPosition) -> bool {
    let loops = &unit.values.flow.loops;
    let defining_loop = loops.innermost(position);
    unit.values.is_summarising
        || defining_loop == use_loop
        || defining_loop.is_some_and(|id| loops.self_and_ancestors(use_loop).any(|enclosing_loop| enclosing_loop == id))
}
