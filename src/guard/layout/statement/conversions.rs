//! Gives a consumer its old value where a change of layout ends: at a kept array, a file or an intrinsic function.
//!
//! A halo and a new dimension are cut off by the [old section](super::old_sections). Another order of the dimensions
//! is undone by TRANSPOSE or RESHAPE, and in an I/O list by implied DO loops. A conversion is offered only if the
//! comparison accepts a copy of the recorded statement that has it.

use camfort_syntax::intrinsics;

use super::{ComparedStatement, UseContext};
use crate::layout::array_report::UseClass;
use crate::layout::repair::{Conversion, LoopedDimension, Obstacle, Replacement};
use crate::layout::shapes::ShapeChange;
use crate::snapshot::{ArrayUse, StorageUse, UseKind};

/// A replacement for each use of a statement. The error is `None` if no conversion suits the fault.
pub(super) type Converted = Result<Vec<Replacement>, Option<Obstacle>>;

impl<'s> ComparedStatement<'_, 's> {
    /// Extends the `moves` of a statement, so that an operand set (the arrays of one expression) suits its consumer.
    pub(super) fn conversion(&self, set: u32, moves: &[Replacement], context: &UseContext<'s>) -> Converted {
        let uses = &self.statement.uses;
        let is_in_set =
            |position: &usize| uses[*position].operands.number == set && uses[*position].spanned_dimensions != 0;
        // The shape in `a = reshape(b, [n,m])` stays, because the value is converted.
        let (shapes, values): (Vec<_>, Vec<_>) =
            (0..uses.len()).filter(is_in_set).partition(|&position| uses[position].role == UseKind::Reshape);

        // First try sections with the old elements, such as `a(1:n)`. Then add a reordering, such as `transpose(a)`.
        let mut replacements = moves.to_vec();
        for &position in &values {
            replacements[position] = self.old_section(&uses[position], &moves[position], context).ok_or(None)?;
        }
        if replacements != moves && self.is_accepted(&values, &shapes, &replacements, context) {
            return Ok(replacements);
        }

        // A value with its old shape has its old dimension numbers too.
        values.iter().for_each(|&position| replacements[position].dimension = None);
        self.reorder(&values, &mut replacements, context)?;
        if replacements == moves || !self.is_accepted(&values, &shapes, &replacements, context) {
            let is_transposed = values
                .iter()
                .any(|&position| !moves[position].is_empty() && replacements[position].conversion.is_some());
            return Err(
                is_transposed.then_some("the section would be transposed, but the arrays used with it would not")
            );
        }
        shapes.iter().for_each(|&position| replacements[position] = Replacement::default());
        Ok(replacements)
    }

    /// Returns whether some values are up to date with their replacements. `shapes` are the uses for RESHAPE.
    fn is_accepted(
        &self,
        values: &[usize],
        shapes: &[usize],
        replacements: &[Replacement],
        context: &UseContext<'s>,
    ) -> bool {
        let mut statement = self.statement.clone();
        // The shape in `a = reshape(b, [n,m])` is a use only until the result is converted, so it leaves the set.
        shapes.iter().for_each(|&position| statement.uses[position].operands.number = u32::MAX);
        let (_, verdicts) = ComparedStatement { statement: &statement, ..*self }.after(replacements, context);
        values.iter().all(|&position| verdicts[position].class == UseClass::UpToDate)
    }

    /// Returns the old version of a use, or of a copy of it.
    pub(super) fn old_use<'c>(&'c self, new: &ArrayUse, context: &UseContext<'c>) -> Option<&'c ArrayUse> {
        let pairs = self.changes.renamings.matched_uses([context.old, self.statement]);
        let is_same =
            |other: &ArrayUse| other.provenance.location() == new.provenance.location() && other.role == new.role;
        pairs.into_iter().find(|[_, other]| is_same(other)).map(|[old, _]| old)
    }

    /// Returns the old position of each dimension of a value, unless it has gained or lost one.
    pub(super) fn old_positions(&self, new: &ArrayUse, context: &UseContext<'s>) -> Option<Vec<usize>> {
        let old = self.old_use(new, context)?;
        let shape = ShapeChange::new(self.pair(old, new, &self.changes.layout_of_use(new), context));
        shape.old_positions().collect::<Option<Vec<_>>>().filter(|positions| positions.len() == shape.old_rank)
    }

    /// Adds the conversions that bring some values into the order that their consumer expects.
    fn reorder(
        &self,
        values: &[usize],
        replacements: &mut [Replacement],
        context: &UseContext<'s>,
    ) -> Result<(), Option<Obstacle>> {
        let uses = &self.statement.uses;
        let orders = values
            .iter()
            .map(|&position| self.old_positions(&replacements[position].applied_to(&uses[position]), context));
        let orders = orders.collect::<Option<Vec<_>>>().ok_or(None)?;
        let target = values.iter().position(|&position| uses[position].role == UseKind::Write);
        let (first, old_order) = (&uses[*values.first().ok_or(None)?], Vec::from_iter(0..orders[0].len()));

        // An operand that is not a use, such as MATMUL, has the old order. Otherwise the target of an assignment sets
        // the order, or a swapped dummy array does.
        let expected = match (target, self.calls.dummy_layout(self.unit, first)) {
            _ if first.operands.has_unknown_shape => old_order,
            (Some(target), _) => orders[target].clone(),
            (None, Some(dummy)) if dummy.is_permuted() => dummy.old_dimensions.into_iter().flatten().collect(),
            (None, _) => old_order,
        };
        for (&position, present) in values.iter().zip(&orders).filter(|&(_, present)| *present != expected) {
            let order = expected.iter().map(|wanted| present.iter().position(|axis| axis == wanted));
            let order = order.collect::<Option<Vec<_>>>().filter(|order| order.len() == present.len()).ok_or(None)?;
            self.convert(&uses[position], order, &mut replacements[position]).map_err(Some)?;
        }
        Ok(())
    }

    /// Adds the conversion that puts the dimension `order[k]` of a value in position `k`.
    fn convert(&self, array_use: &ArrayUse, order: Vec<usize>, replacement: &mut Replacement) -> Result<(), Obstacle> {
        let conversion = match array_use.role {
            UseKind::InputOutput if array_use.storage == StorageUse::Variable => {
                return self.add_implied_loops(array_use, &order, replacement);
            }
            UseKind::Write if self.statement.is_assignment() => Conversion::ReorderValue(order),
            _ => {
                self.check_is_read_only(array_use)?;
                Conversion::Reorder(order)
            }
        };
        replacement.conversion = Some(conversion);
        Ok(())
    }

    /// Checks that an expression can take the place of a use.
    fn check_is_read_only(&self, array_use: &ArrayUse) -> Result<(), Obstacle> {
        let is_value = array_use.storage == StorageUse::Value;
        let is_read_only = match &array_use.role {
            // The arguments of an elemental subroutine are operands too.
            UseKind::Read => self.statement.is_assignment(),
            // `print *, a + 1` and `b = [a]` only read `a`, but a selector or a READ item may be defined.
            UseKind::Sequence | UseKind::InputOutput => {
                // In `v = view(a)`, a pointer component needs a target.
                is_value || self.statement.is_assignment() && !array_use.operands.shares_bounds
            }
            UseKind::Inquiry(name, _) | UseKind::Argument(name, None) => {
                // `shape(transpose(a))` has the old value, but `lbound(transpose(a))` may not.
                let function = intrinsics::function(name.text());
                function.is_some_and(|function| !function.is_inquiry() || function.name == "shape")
                    && !self.calls.takes_address(self.unit, array_use)
            }
            UseKind::Argument(_, Some(_)) => {
                let Some((_, dummy)) = self.calls.dummy(self.unit, array_use) else {
                    return Err("the callee could not be identified, so its layout is unknown");
                };
                // Even with INTENT(IN), a TARGET or VOLATILE dummy array can tell a copy from the original.
                let keeps_address = dummy.is_target || dummy.is_volatile || self.needs_whole_array(array_use, dummy);
                if !is_value && !dummy.is_intent_in {
                    return Err(
                        "one of the arrays keeps its layout, and only an INTENT(IN) dummy array can get a copy",
                    );
                }
                if !is_value && keeps_address {
                    return Err("one of the arrays keeps its layout, and the callee may tell a copy from the original");
                }
                true
            }
            _ => false,
        };
        if is_read_only { Ok(()) } else { Err("an expression cannot take the place of the array here") }
    }

    /// Loops over the last dimensions of the old order, until the remaining ones are in their old order already.
    fn add_implied_loops(
        &self,
        array_use: &ArrayUse,
        order: &[usize],
        replacement: &mut Replacement,
    ) -> Result<(), Obstacle> {
        let axes = replacement.applied_to(array_use).axes();
        let layout = self.changes.layout(&array_use.array, 0);
        let sorted_count = (1..order.len()).take_while(|&axis| order[axis - 1] < order[axis]).count() + 1;
        let mut loops = Vec::new();
        for position in order[sorted_count..].iter().map(|&axis| axes[axis]) {
            self.write_ends(array_use, position, replacement).ok_or("a vector subscript cannot become a loop")?;
            loops.push(LoopedDimension { position, old_position: layout.old_dimensions[position].unwrap_or(position) });
        }
        replacement.conversion = Some(Conversion::Loops(loops));
        Ok(())
    }
}
