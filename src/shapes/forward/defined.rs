//! Recognises defined operations and assignments, which have no conformance obligations.

use camfort_semantics::names::OperandTypes;
use camfort_syntax::{Expression, Operations, Reference};

use super::point::Point;

impl Point<'_, '_> {
    /// Returns whether an assignment is certainly a defined assignment.
    pub fn is_defined_assignment(&self, target: &Reference, value: &Expression) -> bool {
        self.operand_types().is_defined_assignment(target, value)
    }

    /// Returns whether any operation in a chain such as `a + b - c` is certainly a defined operation.
    pub fn has_defined_operation(&self, operations: &Operations) -> bool {
        self.operand_types().has_defined_operation(operations)
    }

    /// Returns whether an expression has a derived type or is polymorphic.
    pub fn is_derived(&self, expression: &Expression) -> bool {
        self.operand_types().is_derived(expression)
    }

    fn operand_types(&self) -> OperandTypes<'_> {
        OperandTypes { tree: self.unit.code.tree, resolved: self.unit.code.resolved, statement: self.statement }
    }
}
