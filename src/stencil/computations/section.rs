//! Array sections: their first element, and their offset from the left side.

use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{ExpressionContext, PartClass, Shape};
use camfort_source::Span;
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{ArgumentValue, Expression, ExpressionKind, Reference, Section, StatementId};
use smallvec::SmallVec;

use super::Reason;
use super::alignment::Alignment;
use super::dimension::{DimensionKind, ReferenceDimension, SectionStart};
use super::reader::ReadCollector;
use super::subscript::SubscriptKind;
use crate::indices::{
    Bindings, Evaluator, Index, IndexAtom, LowerBound, OpaqueDependencies, OpaqueKey, TrackedArray, TrackedArrayKey,
};

/// The maximum length of an array section that is expanded into individual reads.
const MAX_WINDOW_LENGTH: i64 = 64;

impl ReadCollector<'_, '_> {
    /// Returns the array dimensions of all parts of a reference, in order. The parts must already be classified.
    pub(super) fn dimensions<'e>(
        &self,
        reference: &'e Reference,
        classes: &[PartClass],
    ) -> SmallVec<[ReferenceDimension<'e>; 4]> {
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
                    ArgumentValue::Section(section) if rank.is_some() => {
                        DimensionKind::Section(self.section_start(section, default_start(dimension)), Some(section))
                    }
                    ArgumentValue::Expression(index) if rank.is_some() && context.is_array(index) => {
                        DimensionKind::Vector(index)
                    }
                    ArgumentValue::Expression(index) => DimensionKind::Index(index),
                    ArgumentValue::Section(_)
                    | ArgumentValue::AlternateReturn(_)
                    | ArgumentValue::Omitted
                    | ArgumentValue::Multiple(_) => DimensionKind::Unknown(&subscript.value),
                };
                dimensions.push(ReferenceDimension { kind, span: subscript.span });
            }
        }
        dimensions
    }

    /// Returns the first index and stride of each array section in a reference, in order. The list is empty if the
    /// reference is not an array.
    pub(super) fn section_starts(&self, reference: &Reference) -> Vec<SectionStart> {
        let context = self.context();
        let classes = context.resolved.classify(context.tree, context.statement, reference);
        let start = |dimension: ReferenceDimension<'_>| match dimension.kind {
            DimensionKind::Section(start, _) => Some(start),
            DimensionKind::Vector(_) => Some(SectionStart::explicit(None, None)),
            DimensionKind::Index(_) | DimensionKind::Unknown(_) => None,
        };
        self.dimensions(reference, &classes).into_iter().filter_map(start).collect()
    }

    fn section_start(&self, section: &Section, default_start: SectionStart) -> SectionStart {
        let explicit_lower = section.lower.as_ref().map(|lower| self.evaluator.evaluate(lower));
        let stride = section.stride.as_ref().map(|stride| self.evaluator.evaluate(stride));
        let stride = stride.filter(|stride| !is_one(stride.as_slice()));
        let is_forward = |step: &[Index]| matches!(step, [value] if value.form.as_constant() > Some(0));
        match (explicit_lower, &stride) {
            (Some(lower), _) => SectionStart::explicit(Some(lower), stride),
            // A section with only an upper bound is not aligned with whole dimensions.
            (None, None) if section.upper.is_some() => SectionStart {
                is_lower_omitted: default_start.is_lower_omitted && !default_start.has_unknown_lower_bound,
                ..default_start
            },
            (None, None) => default_start,
            (None, Some(step)) if is_forward(step) => SectionStart { stride, ..default_start },
            // It may begin at the upper bound.
            (None, Some(_)) => SectionStart::explicit(None, stride),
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
    ) -> SectionStart {
        let bounds = self.evaluator.values.lower_bounds;
        let start = |lower, is_lower_omitted, has_unknown_lower_bound| SectionStart {
            lower: Some(vec![lower]),
            is_lower_omitted,
            has_unknown_lower_bound,
            stride: None,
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
            return SectionStart { lower: None, is_lower_omitted: true, has_unknown_lower_bound: true, stride: None };
        };
        let lower = bounds.lower_bound(&array, dimension);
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
        let mut entry_atoms: Vec<IndexAtom> = Vec::new();
        walk_subexpressions(bound, &mut |expression| {
            let ExpressionKind::Reference(reference) = &expression.kind else { return };
            let Some(first) = reference.parts.first() else { return };
            let Some(symbol) = context.resolved.symbol_at(statement, first.name.name) else { return };
            let symbol = canonical_symbol(context.resolved, symbol);
            if unit != Some(values.flow.unit) || values.changes_in_unit(symbol) {
                let key = OpaqueKey::OnEntry(symbol, unit);
                entry_atoms.push(IndexAtom::Opaque(key.clone().into()));
                bindings.insert(symbol, vec![Index::unknown(key)]);
            }
        });
        let evaluator = Evaluator { context, bindings: Some(&bindings), ..self.evaluator };
        let values = evaluator.evaluate(bound);
        let [value] = values.as_slice() else { return None };
        let is_known = |atom: &IndexAtom| matches!(atom, IndexAtom::Variable(_)) || entry_atoms.contains(atom);
        value.form.atoms().all(is_known).then(|| value.clone())
    }

    /// Converts an array section to a subscript, given its alignment with the left side.
    pub(super) fn section_subscript(
        &self,
        triplet: Option<&Section>,
        start: &SectionStart,
        alignment: &Alignment,
        span: Span,
    ) -> SubscriptKind {
        match alignment {
            Alignment::Aligned { axis, shift } => {
                let offset = match (self.axes.get(*axis), shift) {
                    (Some(left), Ok(shift)) => self.section_offset(left, start, *shift),
                    (_, Err(reason)) => Err(*reason),
                    (None, _) => Err(Reason::NonNeighbourIndex),
                };
                SubscriptKind::Aligned { axis: *axis as u32, offset }
            }
            Alignment::Reduced | Alignment::Unknown(_) if start.stride.is_some() => {
                SubscriptKind::Other(Reason::StridedSection)
            }
            Alignment::Reduced => self.reduced_subscript(triplet, start, span),
            Alignment::Unknown(reason) if self.axes.is_empty() => SubscriptKind::Other(*reason),
            Alignment::Unknown(reason) => SubscriptKind::Unaligned(*reason),
        }
    }

    /// Returns the constant offset between the section `read` and the section `left` on the left side, such as 1 for
    /// `b(1:n) = a(2:n+1)`. `read` is first shifted by `shift` elements.
    fn section_offset(&self, left: &SectionStart, read: &SectionStart, shift: i64) -> Result<i64, Reason> {
        let single_value = |values: &Vec<Index>| match values.as_slice() {
            [value] => Ok(value.clone()),
            _ => Err(Reason::LoopVaryingIndex),
        };
        match (&left.stride, &read.stride) {
            (None, None) => {}
            (Some(left), Some(right)) if single_value(left)?.form == single_value(right)?.form => {}
            _ => return Err(Reason::StridedSection),
        }
        let step = match &read.stride {
            Some(stride) if shift != 0 => single_value(stride)?.form.as_constant().ok_or(Reason::StridedSection)?,
            _ => 1,
        };
        let displacement = shift.checked_mul(step).ok_or(Reason::NonNeighbourIndex)?;
        // Unknown lower bounds are assumed to be equal if both dimensions are whole, and otherwise to be 1.
        let is_usual = |start: &SectionStart| {
            start.is_lower_omitted && (start.has_unknown_lower_bound || start.lower.as_deref().is_some_and(is_one))
        };
        let are_usual = is_usual(left) && is_usual(read);
        let (Some(left_lower), Some(read_lower)) = (&left.lower, &read.lower) else {
            return if are_usual { Ok(displacement) } else { Err(Reason::SymbolicOffset) };
        };
        let difference =
            single_value(read_lower)?.plus_scaled(&single_value(left_lower)?, -1).ok_or(Reason::NonNeighbourIndex)?;
        match difference.form.as_constant() {
            Some(offset) => return offset.checked_add(displacement).ok_or(Reason::NonNeighbourIndex),
            None if are_usual => return Ok(displacement),
            None => {}
        }
        let has_counter =
            difference.variables().any(|symbol| self.values().is_loop_counter(self.evaluator.position, symbol));
        Err(if difference.inside.indirect {
            Reason::IndirectIndex
        } else if has_counter {
            Reason::NonNeighbourIndex
        } else {
            Reason::SymbolicOffset
        })
    }

    /// Classifies a section whose elements are all read. A short section of known length is expanded into its indices,
    /// and any other section becomes an unknown fixed index.
    fn reduced_subscript(&self, triplet: Option<&Section>, start: &SectionStart, span: Span) -> SubscriptKind {
        let context = self.context();
        let lower = start.lower.as_deref().filter(|_| !start.is_lower_omitted);
        let upper = triplet.and_then(|section| section.upper.as_ref()).map(|upper| self.evaluator.evaluate(upper));
        let mut dependencies = OpaqueDependencies { runs_over: true, ..OpaqueDependencies::default() };
        for bound in lower.into_iter().flatten().chain(upper.iter().flatten()) {
            dependencies.variables.extend(bound.variables());
            dependencies.add(&bound.inside);
        }
        let has_counter = dependencies.variables.iter().any(|&symbol| self.evaluator.is_loop_counter(symbol));
        if has_counter
            && start.stride.is_none()
            && let (Some([lower]), Some([upper])) = (lower, upper.as_deref())
            && let Some(elements) = index_range(lower, upper)
        {
            return SubscriptKind::Window(elements);
        }
        SubscriptKind::Index(vec![Index::opaque(OpaqueKey::Section(context.text(span)), dependencies)])
    }
}

/// Returns whether the only possible value of an index is 1.
pub(super) fn is_one(values: &[Index]) -> bool {
    matches!(values, [value] if value.form.as_constant() == Some(1))
}

/// Returns every index from `lower` to `upper`, or `None` unless the two bounds differ by a constant.
fn index_range(lower: &Index, upper: &Index) -> Option<Vec<Index>> {
    let last = upper.plus_scaled(lower, -1)?.form.as_constant()?;
    if !(0..MAX_WINDOW_LENGTH).contains(&last) {
        return None;
    }
    (0..=last).map(|step| lower.plus_scaled(&Index::constant(step), 1)).collect()
}
