//! Searches for a reference or an expression. A predicate is not called again once it has held.

use super::{Access, walk_expressions, walk_references, walk_subexpressions};
use crate::{Expression, ExpressionKind, Reference, StatementId, Tree};

impl Tree {
    /// Returns whether a reference in a statement satisfies a predicate.
    pub fn any_reference(&self, id: StatementId, mut predicate: impl FnMut(&Reference, Access) -> bool) -> bool {
        let mut is_found = false;
        walk_references(&self.names, &self.statements[id].kind, &mut |reference, access| {
            is_found = is_found || predicate(reference, access);
        });
        is_found
    }

    /// Returns whether an expression in a statement, at any depth, satisfies a predicate.
    pub fn any_expression(&self, id: StatementId, mut predicate: impl FnMut(&Expression) -> bool) -> bool {
        let mut is_found = false;
        walk_expressions(&self.names, &self.statements[id].kind, &mut |expression| {
            is_found = is_found || predicate(expression);
        });
        is_found
    }
}

/// Returns whether a reference in an expression satisfies a predicate.
pub fn any_reference_in(expression: &Expression, mut predicate: impl FnMut(&Reference) -> bool) -> bool {
    let mut is_found = false;
    walk_subexpressions(expression, &mut |operand| {
        is_found = is_found || matches!(&operand.kind, ExpressionKind::Reference(reference) if predicate(reference));
    });
    is_found
}
