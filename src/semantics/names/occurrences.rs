//! Visits the names in a statement, and records how each is used.

use camfort_syntax::visit::{Access, StatementVisitor, Visitor, walk_expression, walk_reference};
use camfort_syntax::{Argument, Expression, ExpressionKind, Identifier, NameTable, Reference};

use super::ScopeId;
use super::resolve::Resolution;

/// A visitor that resolves the names of the data objects and procedures in a statement.
pub(super) struct OccurrenceVisitor<'r, 't> {
    pub resolution: &'r mut Resolution<'t>,
    pub scope: ScopeId,
}

impl<'t> Visitor<'t> for OccurrenceVisitor<'_, 't> {
    fn name(&mut self, name: Identifier, access: Access) {
        if access.is_object_access() {
            self.resolution.evidence_mut(self.scope, name.name);
        }
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        if let Some(part) = reference.parts.first() {
            self.resolution.evidence_mut(self.scope, part.name.name).add(reference, access);
        }
        if reference.parts.len() > 1 {
            self.resolution.record_component_uses(self.scope, reference, access);
        }
        walk_reference(self, reference, access);
        if let [function] = reference.parts.as_slice()
            && let Some(argument) = reference.arguments().next().and_then(Argument::expression)
        {
            self.resolution.record_address_taken(self.scope, function.name, argument);
        }
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        walk_expression(self, expression, access);
        if let ExpressionKind::PercentFunction(function, argument) = &expression.kind {
            self.resolution.record_address_taken(self.scope, *function, argument);
        }
    }
}

impl<'t> StatementVisitor<'t> for OccurrenceVisitor<'_, 't> {
    fn names(&self) -> &'t NameTable {
        &self.resolution.tree.names
    }

    /// Ignores an unparsed statement. Its names are unknown, and it may declare anything.
    fn unparsed_statement(&mut self) {}
}
