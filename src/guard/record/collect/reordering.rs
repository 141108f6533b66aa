//! Sees through TRANSPOSE, and through a RESHAPE that only changes the order of the dimensions.
//!
//! The arrays in `transpose(a + b)` are operands of the enclosing expression, in another order. So `t = transpose(a)`
//! can be compared with the `t = a` that it replaces after a swap of `t`.

use camfort_semantics::names::ExpressionContext;
use camfort_syntax::forms::as_reference;
use camfort_syntax::intrinsics::ResultShape;
use camfort_syntax::visit::{Access, Visitor};
use camfort_syntax::{Expression, ExpressionKind, Reference};

use super::UseCollector;
use crate::snapshot::UseKind;
use crate::snapshot::affine::Atom;

/// A call that puts the dimensions of an array in another order.
pub(super) struct Reordering<'t> {
    source: &'t Expression,
    /// The dimension of the source for each dimension of the result, from 0.
    order: Vec<usize>,
    /// The extents that RESHAPE needs.
    extents: &'t [Expression],
}

impl<'t> UseCollector<'_, 't> {
    /// Recognises `transpose(a)` and `reshape(a, [size(a,2),size(a,1),size(a,3)], order=[2,1,3])`.
    pub(super) fn reordering(&self, call: &'t Reference) -> Option<Reordering<'t>> {
        let context = self.recorder.context(self.id);
        let (function, list) = context.intrinsic(call)?;
        let argument = |keyword| function.argument(keyword, list, &context.tree.names);
        if function.shape == ResultShape::Transposed {
            return Some(Reordering { source: argument("matrix")?, order: vec![1, 0], extents: &[] });
        }
        if function.shape != ResultShape::Reshaped || argument("pad").is_some() {
            return None;
        }

        let source = argument("source")?;
        let extents = listed_values(argument("shape")?)?;
        let positions = listed_values(argument("order")?)?;
        let order = order_of_dimensions(source, extents, positions, context)?;
        Some(Reordering { source, order, extents })
    }

    /// Visits the source of a reordering. If all its arrays are uses, they become operands of the present consumer.
    pub(super) fn collect_reordered(&mut self, Reordering { source, order, extents }: &Reordering<'t>) {
        let first_use = self.uses.len();
        let number = self.operand_sets.len();
        self.consume(UseKind::Sequence, |collector| {
            collector.consumer.is_operand = true;
            collector.expression(source, Access::Read);
        });

        let inner = self.operand_sets[number];
        let mut values = Vec::from_iter(self.uses[first_use..].iter_mut());
        values.retain(|value| value.operands.number == inner.number && value.spanned_dimensions != 0);
        let is_known = !inner.has_unknown_shape && values.iter().all(|value| value.axes().len() == order.len());
        if is_known {
            for value in values {
                value.role = self.consumer.kind.clone();
                value.operands.number = self.consumer.operands;
                value.reorder(order);
            }
        }
        self.operands().has_unknown_shape |= !is_known;
        self.operands().has_result |= inner.has_result;
        extents.iter().for_each(|extent| self.consume_value(UseKind::Sequence, extent));
    }

    /// Records the order in which `a = reshape(v, [m,n,l], order=[2,1,3])` fills the dimensions of its target. With two
    /// dimensions, a repair writes TRANSPOSE instead. Under a mask, the target must keep the order of the mask.
    pub(super) fn record_order_of_filling(&mut self, value: &Expression) {
        if let Some(order) = order_of_filling(value, self.recorder.context(self.id))
            && let Some(target) = self.uses.iter_mut().rfind(|target| target.role == UseKind::Write)
            && order.len() > 2
            && order.len() == target.axes().len()
            && !self.recorder.has_mask(self.id)
        {
            target.reorder(&order);
        }
    }

    /// Visits the right side of an assignment, after its target. In `t = transpose(…)`, the target counts as
    /// transposed instead, so that the source may have operands which are not uses.
    pub(super) fn collect_assigned_value(&mut self, value: &'t Expression) {
        // Only TRANSPOSE has no `extents`. A WHERE mask keeps the order of the target, so that cannot be transposed.
        if let Some(Reordering { source, order, extents: [] }) =
            as_reference(value).and_then(|call| self.reordering(call))
            && let Some(target) =
                self.uses.iter_mut().find(|target| target.role == UseKind::Write && target.axes().len() == 2)
            && !self.recorder.has_mask(self.id)
        {
            target.reorder(&order);
            self.consumer.is_operand = true;
            return self.expression(source, Access::Read);
        }
        self.expression(value, Access::Read);
    }
}

/// Returns the dimensions, from 0, in the ORDER argument of a RESHAPE, if they are a constant permutation.
fn order_of_filling(value: &Expression, context: ExpressionContext<'_>) -> Option<Vec<usize>> {
    let (function, list) = context.intrinsic(as_reference(value)?)?;
    let numbers = listed_values(function.argument("order", list, &context.tree.names)?)?;
    let dimension = |number| usize::try_from(context.integer_constant(number)?).ok()?.checked_sub(1);
    let order = numbers.iter().map(dimension).collect::<Option<Vec<_>>>()?;
    (0..order.len()).all(|dimension| order.contains(&dimension)).then_some(order)
}

/// Returns the items of an array constructor.
pub(crate) fn listed_values(list: &Expression) -> Option<&[Expression]> {
    if let ExpressionKind::ArrayConstructor { values, .. } = &list.kind { Some(values) } else { None }
}

/// Returns the dimension of the source for each dimension of a RESHAPE, if each keeps its extent. `positions` is the
/// ORDER argument, which gives the place of each dimension of the source.
fn order_of_dimensions(
    source: &Expression,
    extents: &[Expression],
    positions: &[Expression],
    context: ExpressionContext<'_>,
) -> Option<Vec<usize>> {
    if positions.len() != extents.len() || usize::from(context.rank(source)?) != extents.len() {
        return None;
    }
    let source = context.resolve(source);
    let dimension_at = |(extent, position): (&Expression, i64)| {
        let dimension = positions.iter().position(|place| context.integer_constant(place) == Some(position))?;
        let size = Atom::intrinsic_call("size", [source.clone(), Atom::natural(dimension as u64 + 1)]);
        (context.resolve(extent) == size).then_some(dimension)
    };
    extents.iter().zip(1..).map(dimension_at).collect()
}
