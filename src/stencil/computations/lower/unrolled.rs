//! Lowers short array expressions element by element: a SUM or DOT_PRODUCT over the points of a stencil, and the
//! definition of one element of a table.

use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{ExpressionContext, TypeCategory};
use camfort_syntax::intrinsics::Intrinsic;
use camfort_syntax::{Argument, ArgumentList, Expression, ExpressionKind, Reference, StatementId, TypeSpec};
use smallvec::SmallVec;

use super::alignment::{Alignment, Alignments};
use super::dimension::DimensionKind;
use super::{LoweredStatement, Lowering};
use crate::computations::position::Position;
use crate::computations::ranges::MAX_UNROLLED;
use crate::computations::unit::UnitContext;
use crate::formula::{Function, NodeId, Operation};
use crate::indices::{Bindings, Index};

/// Lowers the assignment at a position with its short sums written out, and with the given values of variables.
pub(crate) fn lower_unrolled(
    unit: &UnitContext<'_>,
    position: FlowPosition,
    bindings: &Bindings,
) -> Option<LoweredStatement> {
    let (target, value) = unit.values.assignment(position)?;
    let mut lowering = Lowering { unrolls: true, ..Lowering::new(unit, position) };
    let written = lowering.with_bindings(bindings, |lowering| lowering.lower_sides(target, value));
    if !bindings.is_empty() {
        lowering.number_reads(0);
    }
    Some(lowering.finish(written))
}

/// Lowers one element of an expression of `statement`, which is a declaration or else is at `position`.
pub(crate) fn lower_element(
    unit: &UnitContext<'_>,
    (statement, position): (StatementId, FlowPosition),
    value: &Expression,
    element: &[Position],
    is_integer: bool,
) -> LoweredStatement {
    let mut lowering = Lowering::new(unit, position);
    lowering.evaluator.context.statement = statement;
    let value = lowering.lower_term(value, &at_element(element), false);
    lowering.convert(value, is_integer);
    lowering.finish(None)
}

pub(super) fn at_element(positions: &[Position]) -> Alignments {
    Alignments::PerDimension(positions.iter().copied().map(Alignment::Element).collect())
}

/// Returns the element that some alignments select, if they select one.
fn selected_element(alignments: &Alignments) -> Option<Vec<Position>> {
    let Alignments::PerDimension(dimensions) = alignments else { return None };
    let position =
        |alignment: &Alignment| if let Alignment::Element(position) = alignment { Some(*position) } else { None };
    dimensions.iter().map(position).collect::<Option<Vec<_>>>().filter(|positions| !positions.is_empty())
}

impl Lowering<'_, '_> {
    /// Returns the element of a value that `alignments` selects. An unknown array has another value in each element.
    pub(super) fn as_selected_element(&mut self, value: NodeId, whole: &Expression, alignments: &Alignments) -> NodeId {
        let Some(element) = selected_element(alignments) else { return value };
        let function = match &self.arithmetic.nodes[value].operation {
            // A followed formula is only evaluated, and the operands of this function are selected already.
            Operation::Opaque(..) if self.unit.follows_branches => return value,
            Operation::Symbol(symbol) => Function::Named(symbol.clone()),
            Operation::Opaque(function, _) if !matches!(function, Function::Power | Function::Truncation) => {
                function.clone()
            }
            Operation::Opaque(..)
            | Operation::Number
            | Operation::Element(_)
            | Operation::Sum(_)
            | Operation::Product(_)
            | Operation::Named(..) => return value,
        };
        if self.context().is_scalar(whole) {
            return value;
        }
        let id = self.combine(Operation::Opaque(function, vec![value]), whole.span);

        self.arithmetic.nodes[id].identity = Position::linear_index(&element).cast_unsigned() + 1;
        id
    }

    /// Lowers a short SUM or DOT_PRODUCT as its terms, or one element of a RESHAPE. A followed formula also has the
    /// terms of MAXVAL and MINVAL. Returns `None` for anything else.
    pub(super) fn lower_by_elements(
        &mut self,
        whole: &Expression,
        function: &Intrinsic,
        list: &ArgumentList,
        alignments: &Alignments,
    ) -> Option<NodeId> {
        let arguments =
            || list.items.iter().filter(|argument| argument.keyword.is_none()).filter_map(Argument::expression);
        match (function.name, list.items.len()) {
            // Without PAD and ORDER, the result has the elements of the source in array element order.
            ("reshape", 2) => {
                let index = Position::linear_index(&selected_element(alignments)?);
                let source = function.argument("source", list, &self.context().tree.names)?;
                let value = self.lower_expression(source, &at_element(&[Position { index, extent: i64::MAX }]));
                Some(self.copy(value, whole.span))
            }
            ("reshape", 3) => {
                let names = &self.context().tree.names;
                let (element, order) = (selected_element(alignments)?, function.argument("order", list, names)?);
                let ExpressionKind::ArrayConstructor { values, .. } = &order.kind else { return None };
                let position = |dimension| {
                    let dimension = self.evaluator.exact(dimension).form.as_constant()?;
                    element.get(usize::try_from(dimension).ok()?.checked_sub(1)?).copied()
                };
                let index = Position::linear_index(&values.iter().map(position).collect::<Option<Vec<_>>>()?);
                let source = function.argument("source", list, names)?;
                let value = self.lower_expression(source, &at_element(&[Position { index, extent: i64::MAX }]));
                Some(self.combine(Operation::Opaque(Function::Reordered, vec![value]), whole.span))
            }
            // A further argument would be DIM or MASK, with which the result is not the sum of all elements.
            ("sum" | "maxval" | "minval", count @ 1) | ("dot_product", count @ 2)
                if self.unrolls && arguments().count() == count =>
            {
                let extreme = match function.name {
                    "sum" | "dot_product" => None,
                    _ if !self.unit.follows_branches => return None,
                    name => Some(Function::Intrinsic(if name == "maxval" { "max" } else { "min" })),
                };
                // DOT_PRODUCT takes the conjugate of its first argument.
                let is_conjugated = count == 2 && self.has_category(arguments().next()?, TypeCategory::Complex);
                let shape = {
                    let mut shapes = arguments().flat_map(|argument| self.constant_shapes(argument));
                    let first = shapes.next()?;
                    if is_conjugated || shapes.any(|other| other != first) {
                        return None;
                    }
                    first
                };
                let terms = self.lower_terms(whole, &Vec::from_iter(arguments()), &shape)?;
                let operation = match extreme {
                    Some(function) => Operation::Opaque(function, terms.to_vec()),
                    None => Operation::Sum(terms),
                };
                Some(self.combine(operation, whole.span))
            }
            _ => None,
        }
    }

    /// Lowers each element of a product of arrays with the given extents.
    fn lower_terms(
        &mut self,
        whole: &Expression,
        factors: &[&Expression],
        shape: &[i64],
    ) -> Option<SmallVec<NodeId, 4>> {
        let count = shape.iter().try_fold(1_i64, |count, &extent| count.checked_mul(extent.max(0)))?;
        if count == 0 || count > MAX_UNROLLED || !self.unit.try_count_inlining() {
            return None;
        }
        let first_read = self.reads.len();
        let mut terms = SmallVec::new();
        // A sum inside a sum would multiply the number of terms.
        self.unrolls = false;
        for mut rest in 0..count {
            let position = |&extent: &i64| {
                let index = rest % extent;
                rest /= extent;
                Position { index, extent }
            };
            let alignments = at_element(&Vec::from_iter(shape.iter().map(position)));
            let factors = factors.iter().map(|factor| (self.lower_expression(factor, &alignments), 1)).collect();
            terms.push(self.combine(Operation::Product(factors), whole.span));
        }
        self.unrolls = true;
        // All terms have the same spans, so only their ordinals distinguish the reads.
        self.number_reads(first_read);
        Some(terms)
    }

    /// Numbers the reads from `first_read` on, which marks them as not written directly in the source.
    pub(super) fn number_reads(&mut self, first_read: usize) {
        self.reads[first_read..].iter_mut().zip(1..).for_each(|(read, ordinal)| read.ordinal = ordinal);
    }

    /// Returns the extents of each operand of an array expression for which they are constant.
    fn constant_shapes(&self, expression: &Expression) -> Vec<Vec<i64>> {
        #[expect(clippy::wildcard_enum_match_arm, reason = "another operand may still give the shape")]
        match &expression.kind {
            ExpressionKind::Reference(reference) => Vec::from_iter(self.constant_shape(reference)),
            ExpressionKind::Parenthesised(operand) | ExpressionKind::Unary(_, operand) => self.constant_shapes(operand),
            ExpressionKind::Binary(chain) => {
                chain.operands().flat_map(|operand| self.constant_shapes(operand)).collect()
            }
            ExpressionKind::ArrayConstructor { values, .. } if self.are_scalars(values) => {
                vec![vec![values.len() as i64]]
            }
            _ => Vec::new(),
        }
    }

    pub(super) fn constant_shape(&self, reference: &Reference) -> Option<Vec<i64>> {
        let context @ ExpressionContext { tree, resolved, statement } = self.context();
        if !context.is_variable(reference) {
            return None;
        }

        let classes = resolved.classify(tree, statement, reference);
        let declared =
            resolved.part_shapes(tree, statement, reference).into_iter().flatten().flat_map(|shape| &shape.bounds);
        let mut declared_limits = declared.map(|bounds| bounds.upper.map(Index::constant));
        let mut shape = Vec::new();
        for dimension in self.dimensions(reference, &classes) {
            let declared_limit = declared_limits.next().flatten();
            match dimension.kind {
                DimensionKind::Section(range, _) => {
                    let step = range.step().filter(|step| *step != 0)?;
                    let limit = if step > 0 { range.upper.or(declared_limit)? } else { range.upper? };
                    shape.push(limit.form.distance_from(&range.lower?.form)?.checked_add(step)?.checked_div(step)?);
                }
                DimensionKind::Index(_) => {}
                DimensionKind::Vector(_) | DimensionKind::Unknown => return None,
            }
        }
        Some(shape).filter(|shape| !shape.is_empty())
    }

    fn are_scalars(&self, values: &[Expression]) -> bool {
        values
            .iter()
            .all(|value| !matches!(value.kind, ExpressionKind::ImpliedDo(_)) && self.context().is_scalar(value))
    }

    /// Lowers the value of an array constructor that `alignments` selects, if it selects one and all are scalars.
    pub(super) fn lower_constructor_element(
        &mut self,
        type_spec: Option<&TypeSpec>,
        values: &[Expression],
        alignments: &Alignments,
    ) -> Option<NodeId> {
        let [Position { index, .. }] = selected_element(alignments)?[..] else { return None };
        let value = values.get(usize::try_from(index).ok()?)?;
        if !self.are_scalars(values) {
            return None;
        }

        let node = self.lower_term(value, &Alignments::scalar(), false);
        let span = value.span;
        let is_integer = type_spec.map_or(self.arithmetic.nodes[node].is_integer, TypeSpec::is_integer);
        let node = self.convert(node, is_integer);
        Some(self.push(Operation::Sum(SmallVec::from([node])), span, is_integer))
    }
}
