//! The types of arguments, in a form that can be compared across files.

use std::fmt;

use camfort_project::program::calls::StatementTypes;
use camfort_semantics::names::external::external_include;
use camfort_semantics::names::{BaseType, Resolved, Symbol, SymbolKind, SymbolType};
use camfort_syntax::forms::{as_reference, unparenthesised};
use camfort_syntax::{
    Expression, ExpressionKind, Identifier, ImplicitRule, KindSelector, Reference, StatementId, StatementKind, Tree,
    TypeSpec, TypeSpecKind,
};
use serde::{Deserialize, Serialize};

use crate::context::FileContext;

/// The kind of an intrinsic type. The result of an operation has the greatest kind of its operands.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum TypeKind {
    /// 4 bytes, or 8 with a compiler option.
    Default,
    Bytes(i64),
    Unknown,
}

/// An intrinsic type. DOUBLE PRECISION is REAL with 8 bytes.
#[derive(Clone, Copy, PartialEq, Hash, Serialize, Deserialize)]
pub(super) struct ArgumentType {
    pub base: BaseType,
    pub kind: TypeKind,
}

impl ArgumentType {
    /// Converts a type. `unstated` is the meaning of a missing kind.
    fn new(type_: SymbolType, unstated: TypeKind) -> Option<Self> {
        let (base, kind) = match type_.base {
            BaseType::DoublePrecision => (BaseType::Real, Some(8)),
            BaseType::DoubleComplex => (BaseType::Complex, Some(8)),
            BaseType::Byte => (BaseType::Integer, Some(1)),
            BaseType::Character => (BaseType::Character, None),
            BaseType::Integer | BaseType::Real | BaseType::Complex | BaseType::Logical => (type_.base, type_.kind),
            BaseType::Derived(_) | BaseType::Class(_) | BaseType::Unlimited | BaseType::Unknown => return None,
        };
        Some(ArgumentType { base, kind: kind.map_or(unstated, TypeKind::Bytes) })
    }

    /// Returns the kind without compiler options.
    pub(super) fn bytes(self) -> Option<i64> {
        if let TypeKind::Bytes(bytes) = self.kind { Some(bytes) } else { (self.kind == TypeKind::Default).then_some(4) }
    }
}

impl fmt::Display for ArgumentType {
    fn fmt(&self, output: &mut fmt::Formatter<'_>) -> fmt::Result {
        let base = format!("{:?}", self.base).to_uppercase();
        if let TypeKind::Bytes(bytes) = self.kind { write!(output, "{base}({bytes})") } else { output.write_str(&base) }
    }
}

/// The types of the names and expressions of a file.
pub(super) struct FileTypes<'t> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    /// The meaning of a missing kind, which is unknown if the file has an unknown kind or lacks an include file.
    unstated: TypeKind,
    /// Whether the IMPLICIT statements may be in a missing include file.
    is_incomplete: bool,
}

impl<'t> FileTypes<'t> {
    pub(super) fn new(file: &FileContext<'t>) -> Self {
        let (tree, resolved) = (file.tree(), file.names());
        let has_unknown = tree.statements.iter_enumerated().any(|(id, statement)| {
            let is_unknown = |spec: &TypeSpec| {
                matches!(&spec.kind, TypeSpecKind::Intrinsic { kind: Some(KindSelector::Kind(kind)), .. }
                    if resolved.constant(tree, id, kind).is_none())
            };
            let kind = &statement.kind;
            matches!(kind, StatementKind::TypeDeclaration(it) if is_unknown(&it.type_spec))
                || matches!(kind, StatementKind::Implicit(ImplicitRule::Types(all))
                    if all.iter().any(|it| is_unknown(&it.0)))
        });
        let lacks_text = tree.source.missing_includes.iter().any(|(_, name)| external_include(name).is_none());
        let is_incomplete =
            lacks_text && !tree.statements.iter().any(|it| matches!(it.kind, StatementKind::Implicit(_)));
        let unstated = if has_unknown || lacks_text { TypeKind::Unknown } else { TypeKind::Default };
        FileTypes { tree, resolved, unstated, is_incomplete }
    }

    /// Returns the type of a variable or of the result of a function.
    pub(super) fn of_symbol(&self, symbol: &Symbol) -> Option<ArgumentType> {
        let unstated = if symbol.use_associated { TypeKind::Unknown } else { self.unstated };
        ArgumentType::new(symbol.type_.filter(|_| !self.is_incomplete && !symbol.is_doubtful)?, unstated)
    }

    /// Returns the type of a reference to an intrinsic conversion or inquiry function with one argument.
    fn of_intrinsic(&self, statement: StatementId, call: &Reference) -> Option<ArgumentType> {
        let symbol = self.resolved.symbol(self.resolved.symbol_at(statement, call.parts[0].name.name)?);
        let is_plain = matches!(symbol.kind, SymbolKind::Intrinsic) && call.arguments().count() == 1;
        let argument = call.arguments().next().filter(|_| is_plain)?.expression()?;
        let (base, kind) = match self.tree.names.text(symbol.name) {
            "real" if self.of_expression(statement, argument)?.base == BaseType::Complex => return None,
            "real" | "float" | "sngl" => (BaseType::Real, TypeKind::Default),
            "dble" => (BaseType::Real, TypeKind::Bytes(8)),
            "int" | "nint" | "size" | "len" => (BaseType::Integer, TypeKind::Default),
            _ => return None,
        };
        Some(ArgumentType { base, kind })
    }

    /// Returns the type of an expression in a statement.
    pub(super) fn of_expression(&self, statement: StatementId, value: &Expression) -> Option<ArgumentType> {
        let (tree, resolved, kind) = (self.tree, self.resolved, &unparenthesised(value).kind);
        let Some(declared) = StatementTypes { tree, resolved, statement }.type_of(value) else {
            return self.of_intrinsic(statement, as_reference(value)?);
        };
        let mut type_ = ArgumentType::new(declared, TypeKind::Unknown)?;
        if let ExpressionKind::Reference(Reference { parts }) = kind
            && let [part] = parts.as_slice()
        {
            return self.of_symbol(resolved.symbol(resolved.symbol_at(statement, part.name.name)?));
        } else if let ExpressionKind::Unary(_, operand) = kind {
            return self.of_expression(statement, operand);
        } else if let ExpressionKind::Binary(operations) = kind {
            let operands: Option<Vec<_>> = operations.operands().map(|it| self.of_expression(statement, it)).collect();
            let counts = |it: &ArgumentType| it.base == type_.base || type_.base == BaseType::Complex;
            type_.kind = operands?.into_iter().filter(counts).map(|it| it.kind).max().unwrap_or(TypeKind::Default);
        } else if let ExpressionKind::Literal(literal) = kind
            && type_.base != BaseType::Character
        {
            let named = |name: &str| {
                let name = Reference::of_name(Identifier { name: tree.names.get(name)?, span: value.span });
                resolved.constant(
                    tree,
                    statement,
                    &Expression { kind: ExpressionKind::Reference(name), span: value.span },
                )
            };
            let text = tree.names.text(literal.text);
            type_.kind = match text.split_once('_') {
                Some((_, kind)) => kind.parse().ok().or_else(|| named(kind)).map_or(TypeKind::Unknown, TypeKind::Bytes),
                None if text.contains('d') => TypeKind::Bytes(8),
                None if text.contains('q') => TypeKind::Bytes(16),
                None => TypeKind::Default,
            };
        }
        Some(type_)
    }
}
