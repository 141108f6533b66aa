//! The callbacks of a traversal.

use super::access::Access;
use super::{walk_expression, walk_reference, walk_statement};
use crate::ast::expression::{Expression, Reference};
use crate::ast::names::{Identifier, NameTable};
use crate::ast::statement::Statement;

/// Receives the names and expressions of an expression, a declaration or a statement. A walk does not descend into the
/// nodes that it passes to the visitor. The visitor does that itself, so it can act before or after descending, or not
/// descend at all. The default methods only descend.
pub trait Visitor<'t> {
    /// Visits a name that is not part of a designator.
    fn name(&mut self, name: Identifier, access: Access);

    /// Visits a whole designator, function reference or callee, and not each name in it.
    /// [`walk_reference`] visits its subscripts and arguments.
    fn reference(&mut self, reference: &'t Reference, access: Access) {
        walk_reference(self, reference, access);
    }

    /// Visits an expression. [`walk_expression`] visits its children, and passes a designator
    /// to [`Visitor::reference`].
    fn expression(&mut self, expression: &'t Expression, access: Access) {
        walk_expression(self, expression, access);
    }
}

/// Receives the names and expressions of a statement.
pub trait StatementVisitor<'t>: Visitor<'t> {
    /// Returns the name table, which is needed to interpret the keywords of specifiers.
    fn names(&self) -> &'t NameTable;

    /// Visits the statement that a one-line IF, WHERE or FORALL governs. [`walk_statement`]
    /// visits its contents.
    fn action(&mut self, action: &'t Statement) {
        walk_statement(self, &action.kind);
    }

    /// Visits a statement that could not be parsed. The statement may read or change any variable that occurs in its
    /// text.
    fn unparsed_statement(&mut self);
}
