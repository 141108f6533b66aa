//! What values flow through on the way to a root.

use std::cell::LazyCell;

use oxc_index::define_index_type;

use crate::analysis::stencil::computations::called::defined_by_functions;
use crate::analysis::stencil::computations::unit::UnitContext;
use crate::flow::{Definition, DefinitionKind, FlowPosition, VariableId};

define_index_type! {
    /// Index of a node. Those of assignments are their positions.
    pub struct FlowNodeId = u32;
}

/// What values flow through.
#[derive(Clone, Copy, Debug)]
pub(super) enum FlowNode {
    /// An assignment, or the statement at which a function returns.
    Statement(FlowPosition),
    /// What a CALL, or the functions of a statement, give to a variable.
    Called(FlowPosition, VariableId),
    /// What a subroutine gives to a dummy argument, where it returns.
    Returned(FlowPosition, VariableId),
}

impl FlowNode {
    /// The position of the statement.
    pub(super) fn position(self) -> FlowPosition {
        match self {
            FlowNode::Statement(position) | FlowNode::Called(position, _) | FlowNode::Returned(position, _) => position,
        }
    }
}

/// The nodes of a unit: its statements, and behind them the others.
pub(super) struct Nodes {
    statements: usize,
    /// The variables that calls may define, by position.
    called: Vec<(FlowPosition, VariableId)>,
    /// What is asked for where the unit returns.
    returned: Vec<(FlowPosition, VariableId)>,
}

impl Nodes {
    /// Those of a unit.
    pub(super) fn new(unit: &UnitContext<'_>) -> Self {
        let (statements, effects) = (unit.values.flow.statements.len(), &unit.values.flow.effects);
        let mut called = Vec::new();
        for definitions in effects.definitions.as_raw_slice().chunk_by(|one, next| one.position == next.position) {
            let by_functions = LazyCell::new(|| defined_by_functions(unit, definitions[0].position));
            for &Definition { position, variable, kind, .. } in definitions {
                let is_node = match kind {
                    DefinitionKind::Called => true,
                    DefinitionKind::Passed => {
                        !unit.values.paper && by_functions.binary_search(&effects.variables.symbol(variable)).is_ok()
                    }
                    DefinitionKind::Assigned | DefinitionKind::Other | DefinitionKind::Unparsed => false,
                };
                called.extend(is_node.then_some((position, variable)));
            }
        }
        called.sort_unstable();
        called.dedup();
        Nodes { statements, called, returned: Vec::new() }
    }

    /// How many there are.
    pub(super) fn count(&self) -> usize {
        self.statements + self.called.len() + self.returned.len()
    }

    pub(super) fn get(&self, id: FlowNodeId) -> FlowNode {
        let Some(at) = id.index().checked_sub(self.statements) else { return FlowNode::Statement(position_of(id)) };
        match self.called.get(at) {
            Some(&(position, variable)) => FlowNode::Called(position, variable),
            None => {
                let (position, variable) = self.returned[at - self.called.len()];
                FlowNode::Returned(position, variable)
            }
        }
    }

    /// The node of the statement at a position.
    pub(super) fn statement(&self, position: FlowPosition) -> FlowNodeId {
        FlowNodeId::from_raw(position.raw())
    }

    /// The position of a node that is a statement.
    pub(super) fn position_of_statement(&self, id: FlowNodeId) -> Option<FlowPosition> {
        (id.index() < self.statements).then(|| position_of(id))
    }

    /// The node of a definition by a CALL.
    pub(super) fn called(&self, definition: Definition) -> Option<FlowNodeId> {
        let at = self.called.binary_search(&(definition.position, definition.variable)).ok()?;
        Some(FlowNodeId::new(self.statements + at))
    }

    /// A new node for what is returned in a variable at a position.
    pub(super) fn return_of(&mut self, position: FlowPosition, variable: VariableId) -> FlowNodeId {
        let id = FlowNodeId::new(self.count());
        self.returned.push((position, variable));
        id
    }
}

fn position_of(id: FlowNodeId) -> FlowPosition {
    FlowPosition::from_raw(id.raw())
}
