//! Compares actual arguments with the interface of a specific procedure, by type, kind and rank (15.5.5.2, 15.5.2.5).

use camfort_semantics::names::{
    BaseType, InterfaceDummy, PartClass, ProcedureInterface, Resolved, SymbolKind, SymbolType,
};
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, LiteralKind, Operations, Reference, StatementId, Tree, UnaryOperator,
};

use super::site::{SiteArgument, associate};

/// How well actual arguments match an interface. A call matches only as well as its worst-matching argument.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum ArgumentFit {
    No,
    /// A type or a rank is not known.
    Maybe,
    /// Types and ranks agree, and so do the kinds that are known.
    Yes,
}

impl ArgumentFit {
    fn from_knowledge(agrees: Option<bool>) -> Self {
        agrees.map_or(ArgumentFit::Maybe, |agrees| if agrees { ArgumentFit::Yes } else { ArgumentFit::No })
    }
}

/// The types of the expressions of one statement.
#[derive(Clone, Copy)]
pub struct StatementTypes<'t> {
    /// The syntax tree of the file.
    pub tree: &'t Tree,
    /// The resolved names of the file.
    pub resolved: &'t Resolved,
    /// The statement that contains the expressions.
    pub statement: StatementId,
}

impl StatementTypes<'_> {
    /// Returns how well actual arguments match an interface in type, kind and rank.
    pub(super) fn fit(self, arguments: &[SiteArgument<'_>], interface: &ProcedureInterface) -> ArgumentFit {
        let names: Vec<&str> = interface.dummies.iter().map(|dummy| dummy.name.as_str()).collect();
        let positions = associate(arguments, &names);
        let is_missing =
            |(at, dummy): (usize, &InterfaceDummy)| !dummy.properties.optional && !positions.contains(&Some(at));
        if interface.dummies.iter().enumerate().any(is_missing) {
            return ArgumentFit::No;
        }
        let mut fit = ArgumentFit::Yes;
        for (argument, position) in arguments.iter().zip(&positions) {
            let Some(dummy) = position.and_then(|at| interface.dummies.get(at)) else { return ArgumentFit::No };
            fit = fit.min(match argument.expression() {
                // The object has selected the binding.
                _ if argument.is_object => ArgumentFit::Yes,
                Some(actual) if !dummy.is_procedure => self.argument_fit(actual, dummy, interface.is_elemental),
                Some(_) | None => ArgumentFit::Maybe,
            });
            if fit == ArgumentFit::No {
                break;
            }
        }
        fit
    }

    fn argument_fit(self, actual: &Expression, dummy: &InterfaceDummy, is_elemental: bool) -> ArgumentFit {
        let type_ = self.type_of(actual);
        let has_type = dummy.type_.zip(type_).and_then(|(dummy, actual)| self.accepts(dummy, actual));
        // The rank of an expression whose type is not known is a guess.
        let is_ranked = type_.is_some() || matches!(actual.kind, ExpressionKind::ArrayConstructor { .. });
        let rank = || if is_ranked { self.rank(actual) } else { None };
        let has_rank = match dummy.shape.as_ref().map(|shape| shape.rank) {
            _ if is_elemental => Some(true),
            // An assumed rank.
            Some(0) => Some(true),
            declared => rank().map(|rank| rank == declared.unwrap_or(0)),
        };
        ArgumentFit::from_knowledge(has_type).min(ArgumentFit::from_knowledge(has_rank))
    }

    /// Returns whether a dummy argument of type `dummy` accepts an actual argument of type `actual`, or `None` if that
    /// is not known.
    fn accepts(self, dummy: SymbolType, actual: SymbolType) -> Option<bool> {
        if dummy.base == BaseType::Unlimited {
            return Some(true);
        }
        let (Some(declared), Some(given)) = (dummy.derived(), actual.derived()) else {
            let kinds_differ = kind(dummy).zip(kind(actual)).is_some_and(|(dummy, actual)| dummy != actual);
            return Some(category(dummy)? == category(actual)? && !kinds_differ);
        };
        let resolved = self.resolved;
        let is_polymorphic = matches!(dummy.base, BaseType::Class(_));
        if resolved.is_same_type(given, declared) || is_polymorphic && resolved.extends(given, declared) {
            return Some(true);
        }
        // SEQUENCE types of one name may be the same type, and a type that was not found may be any.
        let declared = resolved.derived_type(declared).filter(|table| !table.is_open)?;
        let is_namesake = resolved.derived_type(given)?.name == declared.name;
        (!is_namesake && resolved.ancestors(given).all(|table| !table.is_open)).then_some(false)
    }

    fn rank(self, expression: &Expression) -> Option<u8> {
        let is_associate = |reference: &Reference| {
            let symbol = self.resolved.symbol_at(self.statement, reference.parts[0].name.name);
            symbol.is_some_and(|symbol| matches!(self.resolved.symbol(symbol).kind, SymbolKind::AssociateName { .. }))
        };
        let rank = self.resolved.rank(self.tree, self.statement, expression)?;
        // An associate name counts as a scalar if the rank of its selector is not known.
        let is_guess = rank == 0
            && matches!(&expression.kind, ExpressionKind::Reference(it) if it.as_name().is_some() && is_associate(it));
        (!is_guess).then_some(rank)
    }

    /// Returns the type of an expression, if declarations and the rules for intrinsic operations determine it.
    pub fn type_of(self, expression: &Expression) -> Option<SymbolType> {
        match &expression.kind {
            ExpressionKind::Literal(literal) => Some(SymbolType::plain(match literal.kind {
                LiteralKind::Integer(_) => BaseType::Integer,
                LiteralKind::Real => BaseType::Real,
                LiteralKind::Logical(_) => BaseType::Logical,
                LiteralKind::Character => BaseType::Character,
                LiteralKind::Boz | LiteralKind::Hollerith => return None,
            })),
            ExpressionKind::Complex(_) => Some(SymbolType::plain(BaseType::Complex)),
            ExpressionKind::Substring(..) => Some(SymbolType::plain(BaseType::Character)),
            ExpressionKind::Reference(reference) => self.reference_type(reference),
            ExpressionKind::Parenthesised(inner) => self.type_of(inner),
            ExpressionKind::Unary(UnaryOperator::Plus | UnaryOperator::Minus | UnaryOperator::Not, inner) => {
                self.type_of(inner).filter(|type_| type_.derived().is_none())
            }
            ExpressionKind::Binary(operations) => self.result_type(operations),
            ExpressionKind::Unary(UnaryOperator::Defined(_), _)
            | ExpressionKind::ArrayConstructor { .. }
            | ExpressionKind::ImpliedDo(_)
            | ExpressionKind::Conditional(..)
            | ExpressionKind::PercentFunction(..)
            | ExpressionKind::Nil
            | ExpressionKind::Star
            | ExpressionKind::Repeat(..) => None,
        }
    }

    /// Returns the declared type of a designator or of a function's result.
    pub(super) fn reference_type(self, reference: &Reference) -> Option<SymbolType> {
        let first = &reference.parts[0];
        let id = self.resolved.symbol_at(self.statement, first.name.name)?;
        let symbol = self.resolved.symbol(id);
        // These names have the type of their first letter, which says nothing about them.
        let is_untyped = symbol.is_doubtful
            || matches!(symbol.kind, SymbolKind::Generic { .. })
            || matches!(self.resolved.class_of(id, first), PartClass::Intrinsic | PartClass::Unknown);
        let type_ = self.resolved.type_of(self.tree, self.statement, reference);
        type_.filter(|type_| !is_untyped && category(*type_).is_some())
    }

    /// Returns the result type of a chain of intrinsic operations, without the kind.
    fn result_type(self, operations: &Operations) -> Option<SymbolType> {
        let mut widest = BaseType::Integer;
        for operand in operations.operands() {
            let type_ = self.type_of(operand).filter(|type_| type_.derived().is_none())?;
            let base = category(type_)?;
            if widest == BaseType::Integer || base == BaseType::Complex {
                widest = base;
            }
        }
        let (operator, _) = operations.rest.first()?;
        let base = if operator.is_relational() { BaseType::Logical } else { widest };
        (!matches!(operator, BinaryOperator::Defined(_))).then_some(SymbolType::plain(base))
    }
}

/// Returns a type's category, which ignores the kind. All derived types are in one category.
fn category(type_: SymbolType) -> Option<BaseType> {
    match type_.base {
        BaseType::Integer | BaseType::Logical | BaseType::Character => Some(type_.base),
        BaseType::Real | BaseType::DoublePrecision => Some(BaseType::Real),
        BaseType::Complex | BaseType::DoubleComplex => Some(BaseType::Complex),
        BaseType::Derived(_) | BaseType::Class(_) => Some(BaseType::Unlimited),
        BaseType::Byte | BaseType::Unlimited | BaseType::Unknown => None,
    }
}

/// Returns the kind of a type. A default kind is not known, because compiler options change it.
fn kind(type_: SymbolType) -> Option<i64> {
    if matches!(type_.base, BaseType::DoublePrecision | BaseType::DoubleComplex) { Some(8) } else { type_.kind }
}
