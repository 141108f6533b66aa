//! Array constructors (R770): their elements are aligned with the left side by position, and an implied DO is a loop.
//!
//! In `b = [a(1), (a(i), i = 2, n)]`, the element for *i* has the zero-based position *i - 1*, so *i* is the index on
//! the left. The variable of an implied DO is bound to such a sum over the axis of the left side. Substituting it into
//! the subscripts gives the offsets of the reads.

use camfort_semantics::flow::canonical;
use camfort_semantics::names::SymbolId;
use camfort_syntax::{Expression, ExpressionKind, ImpliedDo, Section};

use super::Reason;
use super::alignment::{Alignment, Alignments};
use super::dimension::{DimensionKind, Start};
use super::reader::Reader;
use super::section::is_one;
use super::subscript::{Subscript, SubscriptKind};
use crate::indices::{Bindings, Evaluator, Index, OpaqueDependencies, OpaqueKey};

/// The section of the assignment's left side that an array constructor corresponds to, and the constructor's shift
/// along that section.
#[derive(Clone, Copy)]
struct Along {
    axis: usize,
    shift: i64,
}

impl Reader<'_, '_> {
    /// Collects the reads in an array constructor.
    pub(super) fn constructor(&mut self, values: &[Expression], alignments: &Alignments) {
        let Alignment::Aligned { axis, shift: Ok(shift) } = alignments.dimension(0, 1) else {
            // The positions of the elements are not modelled.
            let item_alignments = match alignments {
                Alignments::All(Alignment::Reduced) => Alignments::All(Alignment::Reduced),
                Alignments::Each(_) | Alignments::All(_) => Alignments::unclear(),
            };
            return values.iter().for_each(|value| self.expression(value, &item_alignments));
        };
        let mut position = Some(Index::constant(0));
        for value in values {
            position = self.constructor_value(value, Along { axis, shift }, position);
        }
    }

    /// Collects the reads of one item of an array constructor. `position` is the position of the item's first element,
    /// if known. Returns the position after the item.
    fn constructor_value(&mut self, value: &Expression, placement: Along, position: Option<Index>) -> Option<Index> {
        let context = self.context();
        if let ExpressionKind::ImpliedDo(implied) = &value.kind {
            self.implied_along(implied, placement, position.as_ref());
            let bounds = [&implied.lower, &implied.upper].into_iter().chain(&implied.step);
            bounds.for_each(|bound| self.expression(bound, &Alignments::scalar()));
            return position?.plus(&self.length_of_implied(implied)?, 1);
        }
        if self.context().is_scalar(value) {
            self.expression(value, &Alignments::scalar());
            return position?.plus(&Index::constant(1), 1);
        }
        match context.resolved.rank(context.tree, context.statement, value) {
            Some(1) => {
                let before = position.as_ref().and_then(|position| position.form.as_constant());
                let shift = before.and_then(|before| placement.shift.checked_sub(before)).ok_or(Reason::SymbolicOffset);
                let aligned = Alignment::Aligned { axis: placement.axis, shift };
                self.expression(value, &Alignments::Each(vec![aligned]));
                position?.plus(&self.length_of_section(value)?, 1)
            }
            _ => {
                self.expression(value, &Alignments::unclear());
                None
            }
        }
    }

    /// Collects the reads of an implied DO in an array constructor whose elements correspond to a section on the left
    /// side.
    fn implied_along(&mut self, implied: &ImpliedDo, placement: Along, position: Option<&Index>) {
        let context = self.context();
        let Some(symbol) = context.resolved.symbol_at(context.statement, implied.variable.name) else { return };
        let symbol = canonical(context.resolved, symbol);
        let counter_value = match implied.items.as_slice() {
            [item] if self.context().is_scalar(item) => {
                position.and_then(|position| self.counted_along(implied, placement, position, symbol))
            }
            _ => None,
        };
        // An unknown index still varies with the left side.
        let unknown = || {
            axis_index(placement.axis, symbol)
                .plus(&Index::opaque(OpaqueKey::UnknownShift, OpaqueDependencies::default()), 1)
        };
        let Some(counter_value) = counter_value.or_else(unknown) else { return };
        let mut bindings: Bindings = self.evaluator.bindings.cloned().unwrap_or_default();
        bindings.insert(symbol, vec![counter_value]);
        let evaluator = Evaluator { bindings: Some(&bindings), ..self.evaluator };
        let mut reader =
            Reader { unit: self.unit, evaluator, axes: self.axes.clone(), found: Vec::new(), depth: self.depth };
        for item in &implied.items {
            let is_scalar = reader.context().is_scalar(item);
            reader.expression(item, &if is_scalar { Alignments::scalar() } else { Alignments::unclear() });
        }
        let mut reads = reader.found;
        for subscript in reads.iter_mut().flat_map(|read| &mut read.subscripts) {
            self.align(subscript, placement.axis, symbol);
        }
        self.found.extend(reads);
    }

    /// Expresses the variable of an implied DO in terms of the index of the assigned element. `position` is the
    /// position of the implied DO's first element in the array constructor.
    fn counted_along(
        &self,
        implied: &ImpliedDo,
        placement: Along,
        position: &Index,
        symbol: SymbolId,
    ) -> Option<Index> {
        let left = self.axes.get(placement.axis)?;
        let step = self.step_along(implied, left)?;
        let first = match left {
            Start { is_whole: true, is_open: true, .. } => Index::constant(1),
            Start { lower, .. } => single(lower.as_ref()?)?,
        };
        let displacement = Index::constant(placement.shift.checked_mul(step)?);
        let begin = single(&self.evaluator.evaluate(&implied.lower))?;
        begin
            .plus(position, -step)?
            .plus(&displacement, 1)?
            .plus(&first, -1)?
            .plus(&axis_index(placement.axis, symbol), 1)
    }

    /// Returns the step of an implied DO if it is a constant equal to the stride of the section on the left side.
    fn step_along(&self, implied: &ImpliedDo, left: &Start) -> Option<i64> {
        let step = match &implied.step {
            Some(step) => single(&self.evaluator.evaluate(step))?.form.as_constant()?,
            None => 1,
        };
        let stride = match &left.stride {
            Some(stride) => single(stride)?.form.as_constant()?,
            None => 1,
        };
        (step == stride).then_some(step)
    }

    /// Returns the number of elements of an implied DO that has one scalar item per iteration.
    fn length_of_implied(&self, implied: &ImpliedDo) -> Option<Index> {
        let has_unit_step = implied.step.as_ref().is_none_or(|step| is_one(&self.evaluator.evaluate(step)));
        if !has_unit_step || implied.items.iter().any(|item| matches!(item.kind, ExpressionKind::ImpliedDo(_))) {
            return None;
        }
        let turns = self.length(&implied.lower, &implied.upper)?;
        let items = i64::try_from(implied.items.len()).ok()?;
        Index::constant(0).plus(&turns, items)
    }

    /// Returns the number of elements of a section.
    fn length_of_section(&self, value: &Expression) -> Option<Index> {
        let context = self.context();
        let ExpressionKind::Reference(reference) = &value.kind else { return None };
        let classes = context.resolved.classify(context.tree, context.statement, reference);
        let mut dimensions = self.dimensions(reference, &classes);
        dimensions.retain(|dimension| dimension.is_section());
        match dimensions.as_slice() {
            [dimension] => match dimension.kind {
                DimensionKind::Section(
                    Start { stride: None, .. },
                    Some(Section { lower: Some(lower), upper: Some(upper), .. }),
                ) => self.length(lower, upper),
                DimensionKind::Section(..)
                | DimensionKind::Vector(_)
                | DimensionKind::Index(_)
                | DimensionKind::Unknown(_) => None,
            },
            _ => None,
        }
    }

    /// Returns `upper - lower + 1`, the number of indices from `lower` to `upper`.
    fn length(&self, lower: &Expression, upper: &Expression) -> Option<Index> {
        let (lower, upper) = (single(&self.evaluator.evaluate(lower))?, single(&self.evaluator.evaluate(upper))?);
        upper.plus(&lower, -1)?.plus(&Index::constant(1), 1)
    }

    /// Converts a subscript that contains the implied DO variable `symbol` to an offset along an axis of the left side.
    fn align(&self, subscript: &mut Subscript, axis: usize, symbol: SymbolId) {
        let (SubscriptKind::Index(values) | SubscriptKind::Window(values)) = &subscript.kind else { return };
        if !values.iter().any(|value| value.inside.variables.contains(&symbol)) {
            return;
        }
        let is_window = matches!(subscript.kind, SubscriptKind::Window(_));
        let axis_atom = axis_index(axis, symbol);
        let offset = match values.as_slice() {
            _ if values.iter().any(|value| value.inside.indirect) => Err(Reason::IndirectIndex),
            [value] if !is_window => match value.plus(&axis_atom, -1) {
                Some(rest) if rest.inside.variables.contains(&symbol) => Err(Reason::NonNeighbourIndex),
                Some(rest) => match rest.form.as_constant() {
                    Some(offset) => Ok(offset),
                    _ if rest.variables().any(|symbol| self.evaluator.counts(symbol)) => Err(Reason::NonNeighbourIndex),
                    _ => Err(Reason::SymbolicOffset),
                },
                None => Err(Reason::NonNeighbourIndex),
            },
            _ => Err(Reason::NonNeighbourIndex),
        };
        subscript.kind = match offset {
            Ok(offset) => SubscriptKind::Aligned { axis: axis as u32, offset: Ok(offset) },
            Err(reason) => SubscriptKind::Unaligned(reason),
        };
    }
}

/// Returns a symbolic index that stands for the index of the assigned element in section number `axis` of the left
/// side. The index is recorded as depending on the implied DO variable `symbol`.
fn axis_index(axis: usize, symbol: SymbolId) -> Index {
    Index::opaque(
        OpaqueKey::LeftSection(axis),
        OpaqueDependencies { variables: [symbol].into(), ..OpaqueDependencies::default() },
    )
}

fn single(values: &[Index]) -> Option<Index> {
    match values {
        [value] => Some(value.clone()),
        _ => None,
    }
}
