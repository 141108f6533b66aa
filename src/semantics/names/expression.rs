//! The properties of an expression that depend only on its scope, and not on the flow of the unit.

use camfort_source::Span;
use camfort_syntax::intrinsics::{self, Intrinsic};
use camfort_syntax::{ArgumentList, Expression, ExpressionKind, Literal, LiteralKind, Reference, StatementId, Tree};

use super::resolved::Resolved;
use super::symbol::PartClass;
use super::{PartClasses, SymbolId};

/// The statement that contains an expression, for looking up names.
#[derive(Clone, Copy)]
pub struct ExpressionContext<'t> {
    /// The syntax tree of the file.
    pub tree: &'t Tree,
    /// The result of name resolution for the tree.
    pub resolved: &'t Resolved,
    /// The statement.
    pub statement: StatementId,
}

impl ExpressionContext<'_> {
    /// Returns the symbol of the first name in a reference: that of `a` for `a(i)%b`.
    pub fn first_symbol(&self, reference: &Reference) -> Option<SymbolId> {
        self.resolved.symbol_at(self.statement, reference.parts.first()?.name.name)
    }

    /// Returns the class of each part of a reference.
    pub fn classify(&self, reference: &Reference) -> PartClasses {
        self.resolved.classify(self.tree, self.statement, reference)
    }

    /// Returns whether a reference is a variable or a part of one, other than a substring.
    pub fn is_variable(&self, reference: &Reference) -> bool {
        self.classify(reference).iter().all(|class| matches!(class, PartClass::Array { .. } | PartClass::Scalar))
    }

    /// Returns the intrinsic function that a reference calls, with its arguments.
    pub fn intrinsic<'r>(&self, reference: &'r Reference) -> Option<(&'static Intrinsic, &'r ArgumentList)> {
        let [part] = reference.parts.as_slice() else { return None };
        let [arguments] = part.lists.as_slice() else { return None };
        if self.classify(reference).as_slice() != [PartClass::Intrinsic] {
            return None;
        }
        Some((intrinsics::function(self.tree.names.text(part.name.name))?, arguments))
    }

    /// Returns whether any text of the statement comes from a macro expansion.
    pub fn is_from_macro(&self) -> bool {
        self.tree.is_from_macro(self.statement)
    }

    /// Returns whether a reference inquires about a variable without reading its elements. The result of such an
    /// inquiry, as of `size(a)`, is invariant in a loop that does not allocate.
    pub fn is_inquiry(&self, reference: &Reference) -> bool {
        self.intrinsic(reference).is_some_and(|(function, _)| function.is_inquiry())
    }

    /// Returns the text of a part of the statement: lower case, without blanks and continuations.
    pub fn text(&self, span: Span) -> String {
        let source = &self.tree.source;
        let statement = source.statements.get(self.statement.index());
        let text = statement.and_then(|statement| source.statement_part(statement, span));
        let text = text.unwrap_or_else(|| source.texts.bytes(span).to_vec()).into_iter();
        text.filter(|byte| !byte.is_ascii_whitespace()).map(|byte| char::from(byte.to_ascii_lowercase())).collect()
    }

    /// Returns the value of an integer constant expression.
    pub fn integer_constant(&self, expression: &Expression) -> Option<i64> {
        // A value with a kind parameter may be too large for that kind.
        if let ExpressionKind::Literal(Literal { kind: LiteralKind::Integer(Some(value)), text }) = &expression.kind
            && !self.tree.names.text(*text).contains('_')
        {
            return Some(*value);
        }
        self.resolved.integer_constant(self.tree, self.statement, expression)
    }
}
