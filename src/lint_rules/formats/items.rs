//! The types and sizes of the items in an input or output list.

use camfort_project::program::calls::StatementTypes;
use camfort_semantics::names::{BaseType, Bounds, PartClass, Resolved, SymbolKind};
use camfort_syntax::forms::unparenthesised;
use camfort_syntax::intrinsics::{self, ResultShape, ResultType};
use camfort_syntax::{
    ArgumentValue, BinaryOperator, Expression, ExpressionKind, ImpliedDo, Reference, StatementId, Tree, UnaryOperator,
};

/// An intrinsic type without its kind. A numeric operation has the greatest type of its operands.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum ItemType {
    Integer,
    Real,
    Complex,
    Logical,
    Character,
}

impl ItemType {
    /// Returns the type of an expression, if it is intrinsic and no missing declaration may change it.
    fn declared(ItemReader { tree, names, statement }: ItemReader<'_>, item: &Expression) -> Option<Self> {
        Self::new(StatementTypes { tree, resolved: names, statement }.type_of(item)?.base)
    }

    pub(crate) fn new(base: BaseType) -> Option<Self> {
        match base {
            BaseType::Integer => Some(Self::Integer),
            BaseType::Real | BaseType::DoublePrecision => Some(Self::Real),
            BaseType::Complex | BaseType::DoubleComplex => Some(Self::Complex),
            BaseType::Logical => Some(Self::Logical),
            BaseType::Character => Some(Self::Character),
            _ => None,
        }
    }

    pub(crate) fn keyword(self) -> String {
        format!("{self:?}").to_uppercase()
    }

    /// Tests whether the descriptor with this letter can edit the type. Compilers accept B, O and Z for every type.
    pub(super) fn fits(self, letter: u8) -> bool {
        match letter {
            b'i' => self == Self::Integer,
            b'f' | b'e' | b'd' => matches!(self, Self::Real | Self::Complex),
            b'l' => self == Self::Logical,
            b'a' => self == Self::Character,
            _ => true,
        }
    }
}

/// The meanings of the names in one statement.
#[derive(Clone, Copy)]
pub(crate) struct ItemReader<'t> {
    pub tree: &'t Tree,
    pub names: &'t Resolved,
    pub statement: StatementId,
}

impl ItemReader<'_> {
    /// Returns the type of an expression and the number of its elements, as far as they are known.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other item is unknown")]
    pub(crate) fn type_and_size(self, item: &Expression) -> (Option<ItemType>, Option<i64>) {
        match &unparenthesised(item).kind {
            ExpressionKind::Literal(_) | ExpressionKind::Complex(_) => (ItemType::declared(self, item), Some(1)),
            ExpressionKind::Unary(UnaryOperator::Minus | UnaryOperator::Not, operand) => self.type_and_size(operand),
            ExpressionKind::Binary(operations) if !matches!(operations.rest[0].0, BinaryOperator::Defined(_)) => {
                let (type_, size) = self.elemental(operations.operands());
                (type_.map(|it| if operations.rest[0].0.is_relational() { ItemType::Logical } else { it }), size)
            }
            ExpressionKind::Reference(it) => {
                self.intrinsic(it).unwrap_or_else(|| (ItemType::declared(self, item), self.size(it)))
            }
            _ => (None, None),
        }
    }

    /// Returns the number of iterations of an implied DO with constant bounds and no step.
    pub(super) fn trip_count(self, implied: &ImpliedDo) -> Option<i64> {
        extent(self.constant(&implied.lower), self.constant(&implied.upper)).filter(|_| implied.step.is_none())
    }

    fn constant(self, expression: &Expression) -> Option<i64> {
        self.names.constant(self.tree, self.statement, expression)
    }

    fn elemental<'e>(self, operands: impl Iterator<Item = &'e Expression>) -> (Option<ItemType>, Option<i64>) {
        operands.fold((Some(ItemType::Integer), Some(1)), |(type_, size), operand| {
            let (next_type, next_size) = self.type_and_size(operand);
            (type_.zip(next_type).map(|(one, other)| one.max(other)), if size == Some(1) { next_size } else { size })
        })
    }

    fn intrinsic(self, call: &Reference) -> Option<(Option<ItemType>, Option<i64>)> {
        let is_intrinsic = self.names.classify(self.tree, self.statement, call)[..] == [PartClass::Intrinsic];
        let function = is_intrinsic.then(|| intrinsics::function(self.tree.names.text(call.parts[0].name.name)))??;
        let (widest, size) = self.elemental(call.arguments().filter_map(|argument| argument.expression()));
        let type_ = match function.result {
            // A mask or a complex argument does not give its type to the result.
            ResultType::OfArgument => widest.filter(|it| !matches!(it, ItemType::Complex | ItemType::Logical)),
            ResultType::Integer => Some(ItemType::Integer),
            ResultType::Real | ResultType::Double => Some(ItemType::Real),
            ResultType::Logical => Some(ItemType::Logical),
            ResultType::Character => Some(ItemType::Character),
            ResultType::Other => None,
        };
        Some(match (function.shape, call.arguments().count()) {
            (ResultShape::Scalar, _) | (ResultShape::Reduction, 1) => (type_, Some(1)),
            (shape, _) => (type_, size.filter(|_| shape == ResultShape::Elemental)),
        })
    }

    fn size(self, reference: &Reference) -> Option<i64> {
        let ItemReader { tree, names, statement } = self;
        let symbol = names.symbol(names.symbol_at(statement, reference.parts[0].name.name)?);
        let mut size = matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Parameter(_)).then_some(1_i64)?;
        for (part, shape) in reference.parts.iter().zip(names.shapes(tree, statement, reference)) {
            if shape.is_none() && part.lists.iter().all(|list| list.is_range()) {
                continue;
            }
            for dimension in 0..usize::from(shape?.rank) {
                let Bounds { lower, upper } = shape?.bounds.get(dimension).copied().unwrap_or_default();
                let bound = |written: Option<&Expression>, declared| written.map_or(declared, |it| self.constant(it));
                size =
                    size.checked_mul(match part.lists.first().and_then(|it| Some(&it.items.get(dimension)?.value)) {
                        None => extent(lower, upper)?,
                        Some(ArgumentValue::Expression(subscript)) => self.type_and_size(subscript).1?,
                        Some(ArgumentValue::Section(it)) if it.stride.is_none() => {
                            extent(bound(it.lower.as_deref(), lower), bound(it.upper.as_deref(), upper))?
                        }
                        Some(_) => return None,
                    })?;
            }
        }
        Some(size)
    }
}

fn extent(lower: Option<i64>, upper: Option<i64>) -> Option<i64> {
    Some(upper?.checked_sub(lower?)?.checked_add(1)?.max(0))
}
