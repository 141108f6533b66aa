//! Collects the array references of one assignment. A section on the right side becomes an offset from the origin.

use camfort_semantics::flow::{DefinitionKind, FlowPosition, assignment_of, is_statement_function};
use camfort_semantics::names::{PartClass, TypeCategory};
use camfort_syntax::intrinsics::ResultShape;
use camfort_syntax::visit::{Access, Visitor, walk_expression, walk_reference};
use camfort_syntax::{Argument, ArgumentList, Expression, ExpressionKind, Identifier, Reference};

use super::region::GuardedRegion;
use super::values::UnitValues;
use crate::record::collect::reference_span;
use crate::snapshot::Provenance;
use crate::snapshot::affine::{SymbolicSubscript, TextualSum, is_zero, minus, plus_scaled};
use crate::snapshot::footprints::{ElementRead, inquiry_atom, origin_atom, range_ends, triplet};

/// A variable with the subscripts of all its parts: `a%b` and `i, :` for `a(i)%b`.
pub(super) struct Designator {
    pub name: String,
    pub subscripts: Vec<SymbolicSubscript>,
    /// The declared bounds of each dimension, where they are constant.
    pub bounds: Vec<SymbolicSubscript>,
    pub location: Provenance,
}

impl Designator {
    /// Evaluates a reference, unless it calls a function. An unknown name with a list counts as an array if its
    /// arguments can be subscripts.
    pub(super) fn new(values: &UnitValues<'_>, position: FlowPosition, reference: &Reference) -> Option<Self> {
        let (file, id) = (values.file, values.flow.statements[position]);
        let classes = file.resolved.classify(file.tree, id, reference);
        let shapes = file.resolved.part_shapes(file.tree, id, reference);
        let (mut names, mut subscripts, mut bounds) = (Vec::new(), Vec::new(), Vec::new());
        for ((part, class), shape) in reference.parts.iter().zip(classes).zip(shapes) {
            let symbol = values.symbol(position, part.name.name).filter(|_| names.is_empty());
            names.push(file.text(symbol.map_or(part.name.name, |symbol| file.resolved.symbol(symbol).name)));
            match (class, part.lists.first()) {
                (PartClass::Unknown, Some(list)) if !may_be_subscripts(values, position, list) => return None,
                (PartClass::Array { .. } | PartClass::Unknown, Some(list)) => {
                    subscripts.extend(list.items.iter().map(|argument| values.evaluate_subscript(position, argument)));
                }
                (PartClass::Array { rank }, None) => subscripts.extend((0..rank).map(|_| SymbolicSubscript::WHOLE)),
                (PartClass::Scalar | PartClass::Substring | PartClass::Constant | PartClass::Unknown, _) => {}
                _ => return None,
            }
            bounds.extend(shape.iter().flat_map(|shape| &shape.bounds).map(|dimension| {
                let [lower, upper] = [dimension.lower, dimension.upper].map(|bound| bound.map(TextualSum::constant));
                SymbolicSubscript::Section(lower, upper, None)
            }));
            bounds.resize(subscripts.len(), SymbolicSubscript::WHOLE);
        }
        let location = file.provenance(reference_span(reference));
        Some(Designator { name: names.join("%"), subscripts, bounds, location })
    }

    fn bound(&self, explicit_bound: Option<&TextualSum>, function: &str, dimension: usize) -> TextualSum {
        explicit_bound.cloned().unwrap_or_else(|| TextualSum::atom(inquiry_atom(function, &self.name, dimension)))
    }

    /// Returns the subscripts with LBOUND and UBOUND in place of the omitted bounds.
    pub(super) fn indices(&self) -> Vec<SymbolicSubscript> {
        let complete = |(dimension, subscript): (usize, &SymbolicSubscript)| {
            let SymbolicSubscript::Section(first, last, stride) = subscript else { return subscript.clone() };
            let first = self.bound(first.as_ref(), "lbound", dimension);
            triplet(first, self.bound(last.as_ref(), "ubound", dimension), stride.clone())
        };
        self.subscripts.iter().enumerate().map(complete).collect()
    }

    /// Returns the dimension, the first index and the stride of each triplet.
    fn triplets(&self) -> impl Iterator<Item = (usize, Option<&TextualSum>, TextualSum)> {
        self.subscripts.iter().enumerate().filter_map(|(dimension, subscript)| {
            let SymbolicSubscript::Section(first, _, stride) = subscript else { return None };
            Some((dimension, first.as_ref(), stride.clone().unwrap_or_else(|| TextualSum::constant(1))))
        })
    }

    /// Returns the distance between the ends of a section, if both are written and it has no stride.
    fn length(&self, dimension: usize) -> Option<TextualSum> {
        range_ends(&self.subscripts[dimension]).map(|(first, last)| minus(last, first))
    }

    /// Returns the indices of the element that an elementwise assignment reads for the origin of `target`.
    pub(super) fn indices_for(&self, target: &Designator) -> Vec<SymbolicSubscript> {
        let mut indices = self.indices();
        let is_known = |bounds: &SymbolicSubscript| matches!(bounds, SymbolicSubscript::Section(Some(_), ..));
        for ((dimension, first, stride), (target_dimension, start, step)) in self.triplets().zip(target.triplets()) {
            let factor =
                if stride == step { Some(1) } else { stride.as_constant().filter(|_| step.as_constant() == Some(1)) };
            let Some(factor) = factor else { continue };
            let mut index = TextualSum::atom(origin_atom(target_dimension));
            // Two whole dimensions are assumed to start at the same index, unless their declarations are known.
            if first.or(start).is_some()
                || factor != 1
                || is_known(&self.bounds[dimension]) && is_known(&target.bounds[target_dimension])
            {
                let distance = plus_scaled(&index, -1, &target.bound(start, "lbound", target_dimension));
                index = plus_scaled(&self.bound(first, "lbound", dimension), factor, &distance);
            }
            // A section that is longer or shorter than the target keeps the difference.
            let lengths = self.length(dimension).zip(target.length(target_dimension));
            indices[dimension] =
                match lengths.map(|(own, expected)| minus(&own, &expected)).filter(|excess| !is_zero(excess)) {
                    Some(excess) => triplet(index.clone(), plus_scaled(&index, 1, &excess), None),
                    None => SymbolicSubscript::Index(index),
                };
        }
        indices
    }
}

/// Returns whether the list after an unknown name has nothing that a subscript cannot be.
fn may_be_subscripts(values: &UnitValues<'_>, position: FlowPosition, list: &ArgumentList) -> bool {
    let context = values.context(position);
    let is_matrix = |value: &Expression| {
        let is_section = |subscript: &&Argument| subscript.expression().is_none();
        context.rank(value) > Some(1)
            || matches!(&value.kind, ExpressionKind::Reference(array) if array.arguments().filter(is_section).count() > 1)
    };
    let may_be_index = |value: &Expression| {
        context.type_of(value).is_none_or(|type_| type_.category == TypeCategory::Integer)
            && !context.is_derived(value)
            && !is_matrix(value)
    };
    let may_be_subscript =
        |argument: &Argument| argument.keyword.is_none() && argument.expression().is_none_or(may_be_index);
    !list.items.is_empty() && list.items.iter().all(may_be_subscript)
}

/// An assignment, with its indices in terms of the loop counters.
pub(super) struct EvaluatedAssignment {
    pub target: Designator,
    pub region: GuardedRegion,
    /// The array references on the right side, without those inside subscripts.
    pub reads: Vec<(ElementRead, Provenance)>,
    /// The scalar assignments whose values the right side uses.
    pub scalar_sources: Vec<FlowPosition>,
    /// Whether the right side reads neighbours through CSHIFT or EOSHIFT.
    pub has_shift: bool,
}

impl EvaluatedAssignment {
    /// Evaluates the statement at a position, if it is an assignment.
    pub(super) fn new(values: &UnitValues<'_>, position: FlowPosition) -> Option<Self> {
        let (target, value, _) = assignment_of(&values.statement(position).kind)?;
        if is_statement_function(values.file.resolved, values.flow.statements[position], target) {
            return None;
        }
        let (target, region) = (Designator::new(values, position, target)?, GuardedRegion::new(values, position));
        let (reads, scalar_sources, has_shift) = Default::default();
        let assignment = EvaluatedAssignment { target, region, reads, scalar_sources, has_shift };
        let mut collector = ReadCollector { values, position, is_elementwise: true, assignment };
        collector.expression(value, Access::Read);
        Some(collector.assignment)
    }
}

struct ReadCollector<'v, 't> {
    values: &'v UnitValues<'t>,
    position: FlowPosition,
    /// Whether the elements of the current operand correspond to those of the target.
    is_elementwise: bool,
    assignment: EvaluatedAssignment,
}

impl<'t> Visitor<'t> for ReadCollector<'_, 't> {
    fn name(&mut self, _: Identifier, _: Access) {}

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        let ReadCollector { values, position, .. } = *self;
        if let Some(variable_use) = values.use_index(position, reference) {
            let assignments =
                values.definitions(variable_use).filter(|definition| definition.kind == DefinitionKind::Assignment);
            self.assignment.scalar_sources.extend(assignments.map(|definition| definition.position));
        } else if let Some(array) = Designator::new(values, position, reference) {
            let indices =
                if self.is_elementwise { array.indices_for(&self.assignment.target) } else { array.indices() };
            if !indices.is_empty() {
                self.assignment.reads.push((ElementRead { name: array.name, indices, region_hash: 0 }, array.location));
            }
        } else if !values.context(position).is_inquiry(reference) {
            let symbol = reference.parts.first().and_then(|part| values.symbol(position, part.name.name));
            let interface = symbol.and_then(|symbol| values.file.resolved.symbol(symbol).kind.interface());
            let intrinsic = values.context(position).intrinsic(reference);
            self.assignment.has_shift |= intrinsic.is_some_and(|(function, _)| function.shape == ResultShape::Shifted);
            self.is_elementwise &= interface.is_some_and(|interface| interface.is_elemental)
                || intrinsic.is_some_and(|(function, _)| function.shape == ResultShape::Elemental);
            walk_reference(self, reference, access);
        }
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        let was_elementwise = self.is_elementwise;
        self.is_elementwise &= !matches!(expression.kind, ExpressionKind::ArrayConstructor { .. });
        walk_expression(self, expression, access);
        self.is_elementwise = was_elementwise;
    }
}
