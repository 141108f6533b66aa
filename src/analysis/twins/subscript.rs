//! Subscripts as a base and a constant offset.

use std::hash::BuildHasher;

use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::source::Span;
use crate::syntax::print::{Style, expression_text};
use crate::syntax::{
    Argument, ArgumentValue, BinaryOperator, Expression, ExpressionKind, LiteralKind, Name, StatementKind, Tree,
    UnaryOperator, UnitId,
};

/// The part of a subscript that is not a constant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum IndexBase {
    /// The subscript is a constant.
    Zero,
    /// A scalar, usually a loop variable.
    Variable(Name),
    /// Any other expression or a section, identified by a hash of its text.
    Other(u64),
}

/// The value of a subscript: `i+1` has the base `i` and the offset 1.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct OffsetIndex {
    pub base: IndexBase,
    pub offset: i64,
}

/// A subscript and its location.
#[derive(Clone, Copy, Debug)]
pub struct LeafSubscript {
    pub index: OffsetIndex,
    pub span: Span,
    /// Whether it is written through one of the [`NeighbourNames`].
    pub is_indirect: bool,
}

/// The scalars that name a neighbour of a loop variable, such as `ip` after `ip = i + 1` or `ip = min(i + 1, n)`.
#[derive(Default, Debug)]
pub struct NeighbourNames(FxHashMap<(UnitId, Name), Option<OffsetIndex>>);

impl NeighbourNames {
    /// Collects the scalars whose assignments within one unit all have the same such form.
    pub fn new(tree: &Tree) -> Self {
        let mut names = FxHashMap::default();
        for (id, statement) in tree.statements.iter_enumerated() {
            let (Some(unit), StatementKind::Assignment { target, value }) = (tree.unit_of[id], &statement.kind) else {
                continue;
            };
            let Some(target) = target.as_name() else { continue };
            let neighbour = neighbour(tree, value).filter(|index| index.base != IndexBase::Variable(target.name));
            let known = names.entry((unit, target.name)).or_insert(neighbour);
            if *known != neighbour {
                *known = None;
            }
        }
        NeighbourNames(names)
    }

    /// Returns a subscript of a statement in `unit`, with the name of a neighbour replaced by its value.
    pub fn subscript(&self, tree: &Tree, unit: UnitId, argument: &Argument) -> LeafSubscript {
        let mut index = argument
            .expression()
            .and_then(offset_index)
            .unwrap_or_else(|| OffsetIndex { base: IndexBase::Other(argument_hash(tree, argument)), offset: 0 });
        let written = index;
        if let IndexBase::Variable(name) = index.base
            && let Some(Some(neighbour)) = self.0.get(&(unit, name))
        {
            index = OffsetIndex { base: neighbour.base, offset: neighbour.offset.saturating_add(index.offset) };
        }
        LeafSubscript { index, span: argument.span, is_indirect: index != written }
    }
}

/// Returns the value of a variable plus a constant other than zero. MIN or MAX may clamp it.
fn neighbour(tree: &Tree, value: &Expression) -> Option<OffsetIndex> {
    let is_neighbour = |index: &OffsetIndex| index.offset != 0 && matches!(index.base, IndexBase::Variable(_));
    if let ExpressionKind::Reference(call) = &value.kind
        && matches!(tree.names.text(call.parts.first()?.name.name), "min" | "max" | "min0" | "max0")
    {
        let mut neighbours = call.arguments().filter_map(|one| offset_index(one.expression()?)).filter(is_neighbour);
        return neighbours.next().filter(|_| neighbours.next().is_none());
    }
    offset_index(value).filter(is_neighbour)
}

/// Returns the value of a sum of integer constants and at most one scalar.
fn offset_index(expression: &Expression) -> Option<OffsetIndex> {
    let negated = |index: OffsetIndex| {
        (index.base == IndexBase::Zero).then_some(OffsetIndex { offset: index.offset.checked_neg()?, ..index })
    };
    match &expression.kind {
        ExpressionKind::Literal(literal) => {
            let LiteralKind::Integer(value) = literal.kind else { return None };
            Some(OffsetIndex { base: IndexBase::Zero, offset: value? })
        }
        ExpressionKind::Reference(reference) => {
            Some(OffsetIndex { base: IndexBase::Variable(reference.as_name()?.name), offset: 0 })
        }
        ExpressionKind::Parenthesised(inner) | ExpressionKind::Unary(UnaryOperator::Plus, inner) => offset_index(inner),
        ExpressionKind::Unary(UnaryOperator::Minus, inner) => negated(offset_index(inner)?),
        ExpressionKind::Binary(operations) => {
            let mut sum = offset_index(&operations.first)?;
            for (operator, operand) in &operations.rest {
                let term = match operator {
                    BinaryOperator::Add => offset_index(operand)?,
                    BinaryOperator::Subtract => negated(offset_index(operand)?)?,
                    _ => return None,
                };
                let ((IndexBase::Zero, base) | (base, IndexBase::Zero)) = (sum.base, term.base) else { return None };
                sum = OffsetIndex { base, offset: sum.offset.checked_add(term.offset)? };
            }
            Some(sum)
        }
        _ => None,
    }
}

/// Returns a hash of the text of a subscript or section.
pub fn argument_hash(tree: &Tree, argument: &Argument) -> u64 {
    match &argument.value {
        ArgumentValue::Expression(expression) => text_hash(tree, [Some(expression)]),
        ArgumentValue::Section(section) => {
            text_hash(tree, [&section.lower, &section.upper, &section.stride].map(Option::as_deref))
        }
        ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted | ArgumentValue::Multiple(_) => 0,
    }
}

/// Returns a hash of some expressions that ignores their layout and letter case.
pub fn text_hash<const N: usize>(tree: &Tree, expressions: [Option<&Expression>; N]) -> u64 {
    let text = |expression: &Expression| expression_text(expression, &tree.names, Style::Fortran);
    FxBuildHasher.hash_one(expressions.map(|expression| expression.map(text)))
}
