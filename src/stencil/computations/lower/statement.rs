//! A statement in lowered form.

use std::rc::Rc;

use camfort_semantics::flow::{FlowPosition, VariableId};
use camfort_semantics::names::SymbolId;
use oxc_index::IndexVec;

use crate::computations::subscript::ArrayReference;
use crate::formula::{ElementId, Node, NodeId};

/// The reads and the arithmetic of one statement.
#[derive(Default, Debug)]
pub struct LoweredStatement {
    /// The array reference on the left side of an assignment, or `None` for a scalar.
    pub written: Option<Rc<ArrayReference>>,
    /// The reads in the right side and in the subscripts of both sides. An element node holds an index into this list.
    pub(in crate::computations) reads: IndexVec<ElementId, Rc<ArrayReference>>,
    /// The operations, each after its operands. The last one is the result. They mean nothing if there are more than
    /// [the unit allows](crate::computations::UnitContext::max_nodes).
    pub(in crate::computations) nodes: IndexVec<NodeId, Node>,
    /// The symbol nodes that are scalar variables, in order.
    pub(in crate::computations) scalars: Vec<(NodeId, ScalarUse)>,
    /// The scalars that flow into the result although the unit's flow does not say so: those in selectors, and all
    /// those of a statement that is not an assignment.
    pub(in crate::computations) inputs: Vec<ScalarUse>,
}

/// A use of a scalar variable.
#[derive(Clone, Copy, Debug)]
pub(in crate::computations) struct ScalarUse {
    /// The symbol of the first name.
    pub symbol: SymbolId,
    /// The variable or component, if the unit's flow has it.
    pub variable: Option<VariableId>,
    /// The statement that evaluates the scalar. For a selector, this is the ASSOCIATE statement.
    pub position: FlowPosition,
}
