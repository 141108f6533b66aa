//! Array sections: their first element, and their offset from the left side.

use camfort_semantics::flow::{FlowPosition, canonical_symbol};
use camfort_semantics::names::{ExpressionContext, PartClass, Shape};
use camfort_source::Span;
use camfort_syntax::forms::{ShiftedExpression, as_reference, terms};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{ArgumentValue, Expression, ExpressionKind, Reference, Section, StatementId};
use smallvec::SmallVec;

use super::Lowering;
use super::alignment::Alignment;
use super::designator::Dimensions;
use super::dimension::{DimensionKind, ReferenceDimension};
use crate::computations::Reason;
use crate::computations::ranges::indices_between;
use crate::computations::subscript::{SectionRange, Subscript, SubscriptKind, spelling};
use crate::indices::{
    Bindings, Evaluator, Index, IndexAtom, IndexSum, LowerBound, OpaqueDependencies, OpaqueKey, TrackedArray,
    TrackedArrayKey, computed,
};
use crate::spec::shifted_name;

impl Lowering<'_, '_> {
    /// Returns the array dimensions of all parts of a reference, in order. The parts must already be classified.
    pub(super) fn dimensions<'e>(&self, reference: &'e Reference, classes: &[PartClass]) -> Dimensions<'e> {
        let context = self.context();
        let shapes = context.resolved.part_shapes(context.tree, context.statement, reference);
        let mut dimensions = SmallVec::new();
        for (part_index, ((part, class), shape)) in reference.parts.iter().zip(classes).zip(shapes).enumerate() {
            let rank = match class {
                PartClass::Array { rank } => Some(*rank as usize),
                PartClass::Unknown => None,
                PartClass::Scalar
                | PartClass::Substring
                | PartClass::Function
                | PartClass::StatementFunction
                | PartClass::Intrinsic
                | PartClass::StructureConstructor
                | PartClass::Constant => continue,
            };
            let default_start = |dimension| self.default_start(reference, part_index, shape, dimension);
            let Some(subscripts) = part.lists.first() else {
                let kinds = (0..rank.unwrap_or(0)).map(|index| DimensionKind::Section(default_start(index), None));
                dimensions.extend(kinds.map(|kind| ReferenceDimension { kind, span: part.name.span }));
                continue;
            };
            for (dimension, subscript) in subscripts.items.iter().enumerate() {
                let kind = match &subscript.value {
                    // An undeclared `x(1:n)` may be a substring. Only a comparison takes it for a section.
                    ArgumentValue::Section(section) if rank.is_some() || self.values().is_comparing => {
                        DimensionKind::Section(self.section_range(section, default_start(dimension)), Some(section))
                    }
                    ArgumentValue::Expression(index) if rank.is_some() && context.is_array(index) => {
                        DimensionKind::Vector(index)
                    }
                    ArgumentValue::Expression(index) => {
                        DimensionKind::Index(self.index_subscript(index, subscript.span))
                    }
                    ArgumentValue::Section(_)
                    | ArgumentValue::AlternateReturn(_)
                    | ArgumentValue::Omitted
                    | ArgumentValue::Multiple(_) => DimensionKind::Unknown,
                };
                dimensions.push(ReferenceDimension { kind, span: subscript.span });
            }
        }
        dimensions
    }

    fn index_subscript(&self, index: &Expression, span: Span) -> Subscript {
        let context = self.context();
        let values = self.evaluator.evaluate(index);
        let ShiftedExpression { name, offset, .. } = ShiftedExpression::new(index);
        // In `1 + reach`, the name is the offset and not the base.
        let is_offset = name.is_some() && matches!(terms(index)[0].1.kind, ExpressionKind::Literal(_));
        let name = if is_offset { None } else { name };

        let mut constant_name = None;
        if let ExpressionKind::Reference(reference) = &index.kind
            && reference.as_name().is_some()
            && context.classify(reference)[..] == [PartClass::Constant]
        {
            constant_name = Some((*spelling(context, &reference.parts)).into());
        }
        let named_part = if let [value] = &values[..] { value.derivation.named_part } else { 0 };
        let is_sum = named_part != 0 && name.is_none();
        Subscript {
            constant_name,
            named_part,
            sum_of_names: if is_sum { self.sum_of_names(index, values[0].form.as_constant().is_some()) } else { None },
            name_with_offset: name.map(|name| (name, offset)),
            exact: (values.len() > 1).then(|| self.evaluator.exact(index).into()),
            ..Subscript::new(SubscriptKind::Index(values), span)
        }
    }

    /// Returns the text of a sum of names and literals, with the literals added up at its end. A comment has the value
    /// of a sum that `is_constant` only if each of its names is a constant.
    fn sum_of_names(&self, sum: &Expression, is_constant: bool) -> Option<Box<str>> {
        let context = self.context();
        let mut text = String::new();
        for (is_subtracted, term) in
            terms(sum).into_iter().filter(|(_, term)| !matches!(term.kind, ExpressionKind::Literal(_)))
        {
            let reference = as_reference(term).filter(|reference| reference.as_name().is_some())?;
            if is_constant && context.integer_constant(term).is_none() {
                return None;
            }
            text.extend([if is_subtracted { "-" } else { "+" }, &spelling(context, &reference.parts)]);
        }
        Some(shifted_name(text.strip_prefix('+')?, ShiftedExpression::new(sum).offset).into())
    }

    fn section_range(&self, section: &Section, whole: SectionRange) -> SectionRange {
        let value = |bound: &Option<Box<Expression>>| bound.as_deref().map(|bound| self.evaluator.exact(bound));
        let stride = value(&section.stride).filter(|stride| !is_one(stride));
        let is_literal = |bound: &Expression| ShiftedExpression::new(bound).base.is_none();
        let has_literal_bounds =
            [&section.lower, &section.upper].iter().all(|end| end.as_deref().is_some_and(is_literal));
        let range = SectionRange { upper: value(&section.upper), stride, has_literal_bounds, ..whole };
        let from =
            |lower, range| SectionRange { lower, is_lower_omitted: false, has_unknown_lower_bound: false, ..range };
        match value(&section.lower) {
            Some(lower) => from(Some(lower), range),
            // It may begin at the upper bound.
            None if range.step() < Some(1) => from(None, range),
            // A section with only an upper bound is not aligned with whole dimensions.
            None if range.stride.is_none() && range.upper.is_some() => {
                SectionRange { is_lower_omitted: range.is_lower_omitted && !range.has_unknown_lower_bound, ..range }
            }
            None => range,
        }
    }

    /// Returns the lower bound of a dimension for which no lower bound is written, as in `a` or `a(:)`. `part_index` is
    /// the index of the array among the parts of the reference.
    fn default_start(
        &self,
        reference: &Reference,
        part_index: usize,
        shape: Option<&Shape>,
        dimension: usize,
    ) -> SectionRange {
        let bounds = self.evaluator.values.lower_bounds;
        let start = |lower: Index, is_lower_omitted, has_unknown_lower_bound| SectionRange {
            declared_lower: lower.form.as_constant(),
            lower: Some(lower),
            is_lower_omitted,
            has_unknown_lower_bound,
            ..SectionRange::default()
        };
        let declared_lower = shape.and_then(|shape| shape.bounds.get(dimension)).and_then(|bounds| bounds.lower);
        if let Some(lower) = declared_lower {
            return start(Index::constant(lower), true, false);
        }

        let prefix = || Reference { parts: reference.parts[..=part_index].iter().cloned().collect() };
        let array = if part_index + 1 == reference.parts.len() {
            TrackedArray::new(self.context(), reference)
        } else {
            TrackedArray::new(self.context(), &prefix())
        };
        let Some(array) = array else {
            return SectionRange { is_lower_omitted: true, has_unknown_lower_bound: true, ..SectionRange::default() };
        };

        let lower = bounds.lower_bound(&array, dimension);
        // `real :: a(lo:hi)` starts at the value that `lo` has on entry.
        if let (LowerBound::Symbolic { is_undetermined: true, .. }, TrackedArrayKey::Array(key)) = (&lower, &array.key)
            && key.components.is_empty()
            && let Some((statement, declared_bound)) = bounds.declared_bound(key.symbol, dimension)
        {
            // Use a symbol for the bound if its value on entry to the unit is unknown.
            return match self.bound_on_entry(statement, declared_bound) {
                Some(entry_value) => start(entry_value, true, false),
                None => start(lower.to_index(), false, false),
            };
        }
        match &lower {
            LowerBound::Known(_) => start(lower.to_index(), true, false),
            LowerBound::Symbolic { is_undetermined: is_open, .. } => start(lower.to_index(), *is_open, *is_open),
        }
    }

    /// Returns the value of a declared bound on entry to the declaring unit. The variables in the bound keep their
    /// values from that time, even if they change later or belong to another unit.
    fn bound_on_entry(&self, statement: StatementId, bound: &Expression) -> Option<Index> {
        let context = ExpressionContext { statement, ..self.context() };
        let values = self.evaluator.values;
        let unit = *context.tree.unit_of.get(statement)?;
        let mut bindings = Bindings::new();
        walk_subexpressions(bound, &mut |expression| {
            let ExpressionKind::Reference(reference) = &expression.kind else { return };
            // The variables of this unit need no binding, because the bound is evaluated at the unit's first position.
            if unit == Some(values.flow.unit) {
                return;
            }
            let Some(symbol) = context.first_symbol(reference) else { return };
            let symbol = canonical_symbol(context.resolved, symbol);
            bindings.insert(symbol, vec![Index::unknown(OpaqueKey::OnEntry(symbol, unit))]);
        });

        let position = FlowPosition::default();
        let value = Evaluator { context, position, bindings: Some(&bindings), ..self.evaluator }.exact(bound);
        // An opaque term such as `n/2` is identified by its tree, which may have another value in the statement.
        let is_expression =
            |atom: &IndexAtom| matches!(atom, IndexAtom::Opaque(key) if matches!(**key, OpaqueKey::Expression(..)));
        let is_known = !value.form.atoms().any(is_expression);
        is_known.then_some(value)
    }

    /// Converts an array section to a subscript, given its alignment with the left side.
    pub(super) fn section_subscript(
        &mut self,
        triplet: Option<&Section>,
        range: &SectionRange,
        alignment: &Alignment,
        span: Span,
    ) -> Subscript {
        let kind = match *alignment {
            Alignment::Aligned { axis, shift } => {
                let left = self.axes.get(axis).ok_or(Reason::NonNeighbourIndex);
                let offset = shift.and_then(|shift| self.section_offset(left?, range, shift));
                // The sections of `b(1:n) = w(k+1:k+n) - w(k:k+n-1)` have no offsets from the left side, but their
                // values still share an origin.
                let value = offset.err().and_then(|_| {
                    let position =
                        Index::unknown(OpaqueKey::LeftSection(axis)).plus_scaled(&Index::constant(shift.ok()?), 1)?;
                    first_offset_by(range, &position, range.step()?).map(Box::new)
                });
                let kind = SubscriptKind::Aligned { axis: axis as u32, offset, value };
                return Subscript {
                    has_literal_bounds: range.has_literal_bounds || left.is_ok_and(|left| left.has_literal_bounds),
                    has_other_length: self.has_other_length(axis, range),
                    named_part: range.lower.as_ref().map_or(0, |lower| lower.derivation.named_part),
                    ..Subscript::new(kind, span)
                };
            }
            Alignment::Element(position) => match range.element(&Index::constant(position.index + 1)) {
                Some(index) => SubscriptKind::Index(computed(vec![index])),
                None => SubscriptKind::Other(Reason::StridedSection),
            },
            Alignment::Reduced | Alignment::Unknown(_) if range.stride.is_some() => {
                SubscriptKind::Other(Reason::StridedSection)
            }
            Alignment::Reduced => self.reduced_subscript(triplet, range, span),
            Alignment::Unknown(reason) if self.axes.is_empty() => SubscriptKind::Other(reason),
            Alignment::Unknown(reason) => SubscriptKind::Unaligned(reason),
        };
        Subscript::new(kind, span)
    }

    /// Returns whether a section seems not to conform with the first section on its axis that has both bounds.
    ///
    /// Different names may stand for the same length, as in `a(2:n1)` beside `b(3:n2)`. That is not assumed if two
    /// names would have to be equal, or if the limit is that of another axis. A name may equal a number, as `n` does in
    /// `b(4:9) = a(4:n)`.
    fn has_other_length(&mut self, axis: usize, range: &SectionRange) -> bool {
        let (Some(lower), Some(upper), None) = (&range.lower, &range.upper, &range.stride) else { return false };
        let (lower, upper) = (&lower.form, &upper.form);
        let Some(model) = self.limits.get_mut(axis) else { return false };
        let (model_lower, model_upper) = model.get_or_insert_with(|| (lower.clone(), upper.clone())).clone();
        let length = |lower, upper: &IndexSum| upper.clone().checked_add_multiple(lower, -1);
        let lengths = length(lower, upper).zip(length(&model_lower, &model_upper));
        if let Some(difference) = lengths.and_then(|(length, model_length)| length.distance_from(&model_length)) {
            return difference != 0;
        }

        let is_limit = |(_, limit): &(IndexSum, IndexSum)| limit.as_constant().is_none() && limit.has_same_terms(upper);
        let Some(shift) = lower.distance_from(&model_lower) else { return false };
        let is_suspect = if upper.as_constant().is_some() == model_upper.as_constant().is_some() {
            // Beside `b(1:n)`, both `a(1:m)` and `a(2:m+1)` conform only if `m` equals `n`.
            shift == 0 || upper.constant_term().checked_sub(model_upper.constant_term()) == Some(shift)
        } else {
            // With another first index, as in `b(2:9) = a(1:n)`, one of the bounds has probably not been shifted.
            shift != 0
        };
        is_suspect || self.limits.iter().flatten().any(is_limit)
    }

    /// Returns the constant offset between the section `read` and the section `left` on the left side, such as 1 for
    /// `b(1:n) = a(2:n+1)`. `read` is first shifted by `shift` elements.
    fn section_offset(&self, left: &SectionRange, read: &SectionRange, shift: i64) -> Result<i64, Reason> {
        // In `b(1:n) = a(1:2*n:2)`, the distance between the indices grows from element to element.
        if left.stride.as_ref().map(|stride| &stride.form) != read.stride.as_ref().map(|stride| &stride.form) {
            return Err(Reason::StridedSection);
        }
        let step = if shift == 0 { 1 } else { read.step().ok_or(Reason::StridedSection)? };
        let displacement = shift.checked_mul(step).ok_or(Reason::NonNeighbourIndex)?;

        // Unknown lower bounds are assumed to be equal if both dimensions are whole, and otherwise to be 1.
        let is_usual =
            |range: &SectionRange| range.is_lower_omitted && range.first_index().as_ref().is_some_and(is_one);
        let are_usual = is_usual(left) && is_usual(read);
        let (Some(left_lower), Some(read_lower)) = (&left.lower, &read.lower) else {
            return if are_usual { Ok(displacement) } else { Err(Reason::SymbolicOffset) };
        };
        let difference = read_lower.plus_scaled(left_lower, -1).ok_or(Reason::NonNeighbourIndex)?;
        match difference.form.as_constant() {
            Some(offset) => offset.checked_add(displacement).ok_or(Reason::NonNeighbourIndex),
            None if are_usual => Ok(displacement),
            None if difference.inside.indirect => Err(Reason::IndirectIndex),
            None if difference
                .variables()
                .any(|symbol| self.values().is_loop_counter(self.evaluator.position, symbol)) =>
            {
                Err(Reason::NonNeighbourIndex)
            }
            None => Err(Reason::SymbolicOffset),
        }
    }

    /// Classifies a section whose elements are all read. A short section of known length that starts at a variable is
    /// expanded into its indices.
    fn reduced_subscript(&self, triplet: Option<&Section>, range: &SectionRange, span: Span) -> SubscriptKind {
        let lower = if range.is_lower_omitted { None } else { range.lower.as_ref() };
        // A window such as `max(i-1, 1):min(i+1, n)` has its full length away from the boundary.
        let interior = |bound: Option<&Expression>, exact: Option<&Index>| {
            let mut values = bound.map_or_else(Vec::new, |bound| self.evaluator.evaluate(bound));
            let reach = values.first().map_or(1, |value| value.offset().unsigned_abs().max(1));
            values.retain(|value| value.derivation.boundary_width.is_none_or(|width| width > reach));
            if values.len() == 1 { values.pop() } else { exact.cloned() }
        };
        let first = interior(triplet.and_then(|section| section.lower.as_deref()), lower);
        let last = interior(triplet.and_then(|section| section.upper.as_deref()), range.upper.as_ref());
        if let Some(elements) = first.zip(last).and_then(|(first, last)| indices_between(&first, &last)) {
            return SubscriptKind::Range(elements);
        }

        // Any other section is its first index plus an unknown position. Sections of one length share that position, so
        // `sum(a(2:n) - a(1:n-1))` still has neighbours.
        let mut dependencies = OpaqueDependencies { runs_over: true, ..OpaqueDependencies::default() };
        for bound in lower.into_iter().chain(&range.upper) {
            dependencies.variables.extend(bound.variables());
            dependencies.add(&bound.inside);
        }
        let length =
            range.first_index().zip(range.upper.as_ref()).and_then(|(lower, upper)| upper.plus_scaled(&lower, -1));
        let positions = length.map(|length| Index::opaque(OpaqueKey::Range(length.form), dependencies.clone()));
        let value = positions.and_then(|positions| first_offset_by(range, &positions, 1));
        SubscriptKind::Index(vec![
            value.unwrap_or_else(|| Index::opaque(OpaqueKey::Section(self.context().text(span)), dependencies)),
        ])
    }
}

/// Returns the first index of a section plus `step` times `position`. A constant index counts from the lower bound.
fn first_offset_by(range: &SectionRange, position: &Index, step: i64) -> Option<Index> {
    let mut first = range.first_index()?;
    if first.form.as_constant().is_some() {
        first = first.plus_scaled(&Index::constant(range.declared_lower.unwrap_or(1)), -1)?;
    }
    let mut value = first.plus_scaled(position, step)?;
    value.derivation.source = first.derivation.source;
    Some(value)
}

pub(super) fn is_one(value: &Index) -> bool {
    value.form.as_constant() == Some(1)
}
