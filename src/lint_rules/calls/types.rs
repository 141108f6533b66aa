//! The types of arguments, as far as the text of a file determines them.

use camfort_semantics::names::external::external_include;
use camfort_semantics::names::{ExpressionContext, ExpressionType, Resolved, Symbol, TypeCategory, TypeKind};
use camfort_syntax::{
    Expression, ImplicitRule, KindSelector, StatementId, StatementKind, Tree, TypeSpec, TypeSpecKind,
};

use crate::context::FileContext;

/// The types of the names and expressions of a file.
pub(super) struct FileTypes<'t> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    /// The meaning of a missing kind, which is unknown if the file has an unknown kind or lacks an include file.
    unstated_kind: TypeKind,
    /// Whether the IMPLICIT statements may be in a missing include file, or in a file that includes this one.
    is_incomplete: bool,
}

impl<'t> FileTypes<'t> {
    pub(super) fn new(file: &FileContext<'t>) -> Self {
        let (tree, resolved) = (file.tree(), file.names());
        let has_unknown = tree.statements.iter_enumerated().any(|(id, statement)| {
            let is_unknown = |spec: &TypeSpec| {
                matches!(&spec.kind, TypeSpecKind::Intrinsic { kind: Some(KindSelector::Kind(kind)), .. }
                    if resolved.integer_constant(tree, id, kind).is_none())
            };
            let kind = &statement.kind;
            matches!(kind, StatementKind::TypeDeclaration(declaration) if is_unknown(&declaration.type_spec))
                || matches!(kind, StatementKind::Implicit(ImplicitRule::Types(rules))
                    if rules.iter().any(|rule| is_unknown(&rule.0)))
        });
        let lacks_text = tree.source.missing_includes.iter().any(|(_, name)| external_include(name).is_none())
            || tree.units.indices().any(|unit| tree.is_fragment(unit));
        let is_incomplete =
            lacks_text && !tree.statements.iter().any(|statement| matches!(statement.kind, StatementKind::Implicit(_)));
        let unstated_kind = if has_unknown || lacks_text { TypeKind::Unknown } else { TypeKind::Default };
        FileTypes { tree, resolved, unstated_kind, is_incomplete }
    }

    /// Returns the type of a variable or of the result of a function.
    pub(super) fn symbol_type(&self, symbol: &Symbol) -> Option<ExpressionType> {
        let mut type_ = symbol.type_.filter(|_| !self.is_incomplete && !symbol.is_doubtful)?.intrinsic()?;
        if type_.kind == TypeKind::Unknown || type_.category == TypeCategory::Character {
            type_.kind = if symbol.use_associated { TypeKind::Unknown } else { self.unstated_kind };
        }
        Some(type_)
    }

    pub(super) fn expression_type(&self, statement: StatementId, value: &Expression) -> Option<ExpressionType> {
        let context = ExpressionContext { tree: self.tree, resolved: self.resolved, statement };
        context.type_assuming(value, &|reference| {
            let declared_type = context.declared_type(reference)?;
            let [part] = reference.parts.as_slice() else { return declared_type.intrinsic() };
            self.symbol_type(self.resolved.symbol(self.resolved.symbol_at(statement, part.name.name)?))
        })
    }
}
