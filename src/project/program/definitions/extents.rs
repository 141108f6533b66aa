//! Evaluates the extents of arrays as sums of sizes.

use camfort_semantics::names::SymbolId;
use camfort_syntax::forms::as_reference;
use camfort_syntax::intrinsics::ResultShape;
use camfort_syntax::{
    Argument, ArgumentValue, DimensionSpec, Expression, ExpressionKind, Reference, StatementId, UnitKind,
};

use super::size::{KnownExtents, SizeOperand, SizeSum, bounds_distance};
use super::sums::SizeEvaluator;
use super::variable::DataClass;
use crate::program::scan::WriteKind;

impl SizeEvaluator<'_> {
    /// Returns the extents of the array operands of an expression that is assigned to `target`. Each operand has the
    /// shape of the expression. Returns `None` if the assignment cannot give `target` another shape: the expression is
    /// a scalar, or has `target` itself as an operand.
    pub(super) fn operand_extents(
        &self,
        id: StatementId,
        target: &Reference,
        value: &Expression,
    ) -> Option<Vec<KnownExtents>> {
        let operands = self.array_operands(id, value)?;
        let context = self.scan.context(id);
        let resolved_target = context.resolve_reference(target);

        let mut all_extents = Vec::new();
        for operand in operands {
            let ExpressionKind::Reference(reference) = &operand.kind else { continue };
            if context.resolve_reference(reference) == resolved_target {
                return None;
            }
            let extents = self.extents(id, operand).filter(|extents| !extents.is_empty());
            let extents = extents.or_else(|| self.sibling_extents(id, target, reference));
            all_extents.extend(extents.or_else(|| self.copy_extents(id, target, reference)));
        }
        Some(all_extents)
    }

    /// Returns the extents with which the local array `copy` is allocated, provided that its only other possible shape
    /// is the shape of `target`. This covers code that saves an array and restores it later.
    fn copy_extents(&self, id: StatementId, target: &Reference, copy: &Reference) -> Option<KnownExtents> {
        let original = self.resolved.symbol_at(id, target.as_name()?.name)?;
        let symbol = self.resolved.symbol_at(id, copy.as_name()?.name)?;
        self.allocated_extents(symbol, Some(original))
    }

    /// Returns the operands of an elemental expression that may be arrays, or `None` if it is certainly a scalar.
    fn array_operands<'v>(&self, id: StatementId, value: &'v Expression) -> Option<Vec<&'v Expression>> {
        let context = self.scan.context(id);
        if context.is_scalar(value) {
            return None;
        }
        let (mut pending, mut operands) = (vec![value], Vec::new());
        while let Some(operand) = pending.pop() {
            match (&operand.kind, as_reference(operand).and_then(|reference| context.intrinsic(reference))) {
                (ExpressionKind::Parenthesised(inner) | ExpressionKind::Unary(_, inner), _) => pending.push(inner),
                (ExpressionKind::Binary(operations), _) => pending.extend(operations.operands()),
                (_, Some((function, arguments))) if function.shape == ResultShape::Elemental => {
                    pending.extend(arguments.items.iter().filter_map(|argument| argument.expression()));
                }
                (_, None) if !context.is_scalar(operand) => operands.push(operand),
                _ => {}
            }
        }
        Some(operands)
    }

    /// Returns the extents of a whole array that is a component of the same object as `target`, such as `g%b` for the
    /// target `g%a`.
    fn sibling_extents(&self, id: StatementId, target: &Reference, array: &Reference) -> Option<KnownExtents> {
        let (DataClass::Allocatable(name) | DataClass::Pointer(name)) = self.class(id, array)? else {
            return None;
        };
        if array.arguments().next().is_some() || self.object(id, array) != self.object(id, target) {
            return None;
        }
        let rank = self.resolved.part_shapes(self.tree, id, array).last().copied()??.rank;
        Some((0..usize::from(rank)).map(|dimension| extent_of(SizeOperand::Sibling(name.clone()), dimension)).collect())
    }

    /// Returns the extents of a whole array or of a section of one.
    pub(in crate::program) fn extents(&self, id: StatementId, actual: &Expression) -> Option<KnownExtents> {
        let ExpressionKind::Reference(reference) = &actual.kind else { return None };
        let [part] = reference.parts.as_slice() else { return None };
        let whole_extents = self.whole_extents(id, reference).unwrap_or_default();
        let Some(subscripts) = part.lists.first() else { return Some(whole_extents) };
        let mut extents = Vec::new();
        for (dimension, subscript) in subscripts.items.iter().enumerate() {
            match &subscript.value {
                ArgumentValue::Section(section) => {
                    extents.push(match (&section.lower, &section.upper, &section.stride) {
                        (None, None, None) => whole_extents.get(dimension).cloned().flatten(),
                        (Some(lower), Some(upper), None) => self.distance(id, Some(lower), upper),
                        _ => None,
                    })
                }
                ArgumentValue::Expression(subscript) if self.scan.context(id).is_scalar(subscript) => {}
                _ => return None,
            }
        }
        Some(extents)
    }

    fn distance(&self, id: StatementId, lower: Option<&Expression>, upper: &Expression) -> Option<SizeSum> {
        let lower = lower.map_or(Some(SizeSum::constant(1)), |lower| self.sum(id, lower))?;
        bounds_distance(&lower, &self.sum(id, upper)?)
    }

    fn whole_extents(&self, id: StatementId, array: &Reference) -> Option<KnownExtents> {
        let symbol = self.scan.symbol(id, array)?;
        let rank = usize::from(self.resolved.symbol(symbol).shape.as_ref()?.rank);
        if let Some(DataClass::Allocatable(name) | DataClass::Pointer(name)) = self.class(id, array) {
            let extent = |dimension| extent_of(SizeOperand::Variable(name.clone()), dimension);
            return Some((0..rank).map(extent).collect());
        }
        if !self.is_own_variable(id, symbol) {
            return None;
        }
        if let Some(extents) = self.extents.borrow().get(&symbol) {
            return extents.clone();
        }
        // This entry breaks a cycle of allocations with MOLD=.
        self.extents.borrow_mut().insert(symbol, None);
        let extents = self.local_extents(symbol);
        self.extents.borrow_mut().insert(symbol, extents.clone());
        extents
    }

    fn local_extents(&self, symbol: SymbolId) -> Option<KnownExtents> {
        let variable = self.resolved.symbol(symbol);
        if variable.is_allocatable || variable.is_pointer {
            return self.allocated_extents(symbol, None);
        }
        let (id, spec) = self.declared.spec(symbol)?;
        let array = SizeOperand::Local(self.resolved.identity(self.tree, symbol).into(), None);
        let extent = |(dimension, spec): (usize, &DimensionSpec)| match spec {
            DimensionSpec::Explicit(lower, upper) => self.distance(id, lower.as_ref(), upper),
            DimensionSpec::Colon(_) => extent_of(array.clone(), dimension),
            DimensionSpec::Star(_) => None,
        };
        Some(spec.dimensions.iter().enumerate().map(extent).collect())
    }

    /// Returns the extents in the only ALLOCATE statement of a local array. Other statements may give the array only
    /// the bounds of the array `original`.
    fn allocated_extents(&self, symbol: SymbolId, original: Option<SymbolId>) -> Option<KnownExtents> {
        let variable = self.resolved.symbol(symbol);
        let mut allocation = None;
        for write in self.scan.writes_of(symbol)? {
            let is_whole_array = write.reference.as_name().is_some();
            match write.kind {
                _ if write.reference.parts.len() > 1 => {}
                WriteKind::Allocated(model) if allocation.is_none() => allocation = Some((*write, model)),
                WriteKind::Allocated(_) | WriteKind::Reshaped => return None,
                WriteKind::Passed(_, true) if is_whole_array => return None,
                WriteKind::Assigned(value) if is_whole_array && variable.is_allocatable => {
                    let keeps_shape = |operand: &Expression| {
                        let ExpressionKind::Reference(array) = &operand.kind else { return false };
                        let array =
                            array.as_name().and_then(|name| self.resolved.symbol_at(write.statement, name.name));
                        array.is_some_and(|array| array == symbol || Some(array) == original)
                    };
                    let operands = self.array_operands(write.statement, value);
                    if operands.is_some_and(|operands| !operands.into_iter().any(keeps_shape)) {
                        return None;
                    }
                }
                WriteKind::Assigned(_)
                | WriteKind::Released
                | WriteKind::Passed(..)
                | WriteKind::Defined
                | WriteKind::Aliased => {}
            }
        }
        let (write, model) = allocation?;
        let id = write.statement;
        // A dummy argument or a saved array may have been allocated in another call, with other sizes.
        let is_main = self.tree.unit_of[id].is_some_and(|unit| self.tree.units[unit].kind == UnitKind::MainProgram);
        if variable.is_dummy || variable.is_saved && !is_main || !self.is_own_variable(id, symbol) {
            return None;
        }
        let Some(shape) = write.reference.parts.first()?.lists.first() else { return self.extents(id, model?) };
        let bounds = shape.items.iter().map(Argument::allocation_bounds);
        bounds.map(|[lower, upper]| Some(self.distance(id, lower, upper?))).collect()
    }
}

fn extent_of(array: SizeOperand, dimension: usize) -> Option<SizeSum> {
    Some(SizeSum::atom(SizeOperand::Extent(Box::new(array), dimension)))
}
