//! Identifies arrays, so that their lower bounds can be tracked.

use camfort_semantics::expression::ResolvedExpression;
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{ExpressionContext, PartClass, SymbolId, TypeId};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::intrinsics::Evaluation;
use camfort_syntax::{Expression, ExpressionKind, Name, Reference};

use super::opaque::OpaqueKey;

/// The identity of an array for tracking its bounds. All objects of a type share one key per component.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum TrackedArrayKey {
    /// A component of a type.
    Component(TypeId, Name),
    /// An array that is not a component of a known type.
    Array(ArrayKey),
}

impl TrackedArrayKey {
    /// Returns the key of the array that a reference names, without the final subscripts: `a(i)%b` for `a(i)%b(j)`.
    pub fn new(context: ExpressionContext<'_>, reference: &Reference) -> Option<Self> {
        if let Some((last, object)) = reference.parts.split_last()
            && !object.is_empty()
        {
            let object = Reference { parts: object.iter().cloned().collect() };
            let type_ = context.resolved.type_of(context.tree, context.statement, &object);
            if let Some(type_) = type_.and_then(|type_| type_.derived()) {
                return Some(TrackedArrayKey::Component(type_, last.name.name));
            }
        }
        context.array_key(reference).map(TrackedArrayKey::Array)
    }
}

/// An array or array component whose lower bounds are tracked.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TrackedArray {
    /// The key under which the array's bounds are tracked.
    pub key: TrackedArrayKey,
    /// The variable that contains the array. It distinguishes `a%x` from `b%x`.
    symbol: SymbolId,
    /// The designator of the array, such as `a(i)%x`.
    path: ResolvedExpression,
}

impl TrackedArray {
    /// Returns the array that a reference names, without the final subscripts: `a(i)%b` for `a(i)%b(j)`.
    pub fn new(context: ExpressionContext<'_>, reference: &Reference) -> Option<Self> {
        let symbol = canonical_symbol(context.resolved, context.first_symbol(reference)?);
        let name = |name| context.tree.names.text(name);
        let mut path = ResolvedExpression::variable(name(context.resolved.symbol(symbol).name));
        for (object, component) in reference.parts.iter().zip(&reference.parts[1..]) {
            for list in &object.lists {
                path = path.with_subscripts(list.items.iter().map(|subscript| context.resolve_argument(subscript)));
            }
            path = path.with_component(name(component.name.name));
        }
        Some(TrackedArray { key: TrackedArrayKey::new(context, reference)?, symbol, path })
    }

    /// Returns the array if the expression is a whole array.
    pub fn from_whole_array(context: ExpressionContext<'_>, expression: &Expression) -> Option<Self> {
        let ExpressionKind::Reference(reference) = &expression.kind else { return None };
        let is_variable = is_whole_array(context, reference) && context.is_variable(reference);
        if is_variable { TrackedArray::new(context, reference) } else { None }
    }

    /// Returns the array and dimension of an inquiry such as `lbound(b, 1)`.
    pub fn from_dimension_inquiry(context: ExpressionContext<'_>, expression: &Expression) -> Option<(Self, usize)> {
        let (array, dimension) = TrackedArray::from_inquiry(context, expression)?;
        Some((array, dimension?))
    }

    /// Returns the array of an LBOUND inquiry, and its dimension if it names one.
    pub fn from_inquiry(context: ExpressionContext<'_>, expression: &Expression) -> Option<(Self, Option<usize>)> {
        let ExpressionKind::Reference(reference) = &expression.kind else { return None };
        let (function, arguments) = context.intrinsic(reference)?;
        if function.evaluation != Some(Evaluation::LowerBound) {
            return None;
        }
        let array =
            TrackedArray::from_whole_array(context, function.argument("array", arguments, &context.tree.names)?)?;
        let dimension = match function.argument("dim", arguments, &context.tree.names) {
            Some(dimension) => Some(usize::try_from(context.integer_constant(dimension)?.checked_sub(1)?).ok()?),
            None => None,
        };
        Some((array, dimension))
    }

    /// Returns the identity of the array's lower bound in one dimension.
    pub fn bound(&self, dimension: usize) -> OpaqueKey {
        OpaqueKey::LowerBound(self.symbol, self.path.clone(), dimension)
    }
}

/// Returns whether the last part of a reference is an array without subscripts.
pub(super) fn is_whole_array(context: ExpressionContext<'_>, reference: &Reference) -> bool {
    reference.parts.last().is_some_and(|part| part.lists.is_empty())
        && matches!(context.classify(reference).last(), Some(PartClass::Array { .. }))
}

/// The lower bound that one statement gives to an array.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum AssignedBound {
    /// A constant.
    Constant(i64),
    /// The lower bound of a dimension of another array.
    SameAs(TrackedArray, usize),
    /// A non-constant expression in the source.
    Written(OpaqueKey),
}
