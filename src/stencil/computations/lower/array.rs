//! Records the references to arrays.

use camfort_semantics::flow::{canonical_symbol, selector_of};
use camfort_semantics::names::{ExpressionContext, PartClass, TypeCategory};
use camfort_source::Span;
use camfort_syntax::{Argument, ArgumentList, Expression, ExpressionKind, Part, Reference};

use super::Lowering;
use super::alignment::{Alignment, Alignments};
use super::designator::{Designator, Dimensions};
use super::dimension::{DimensionKind, ReferenceDimension};
use crate::computations::Reason;
use crate::computations::subscript::{ArrayReference, SectionRange, Subscript, SubscriptKind};
use crate::formula::{Function, NodeId, Operation};

impl Lowering<'_, '_> {
    /// Takes the sections of a left side as the axes, collects the reads in its subscripts, and returns the array that
    /// it writes.
    pub(super) fn collect_target(&mut self, target: &Reference) -> Option<ArrayReference> {
        let span = self.context().tree.statements[self.context().statement].span;
        let is_array = self.reads_only(|lowering| lowering.record_array(target, span, None));
        if is_array { self.reads.pop() } else { None }
    }

    /// Lowers a reference to an array. Returns `None` for a scalar or a function.
    pub(super) fn lower_array(&mut self, reference: &Reference, span: Span, alignments: &Alignments) -> Option<NodeId> {
        let ExpressionContext { tree, resolved, statement } = self.context();
        let symbol = resolved.symbol_at(statement, reference.parts[0].name.name)?;
        let is_whole = reference.as_name().is_some();
        let mut selector_value = None;
        // The associate name of an array expression is an array, and its elements carry the reads of that expression.
        if let Some((association, selector)) = selector_of(tree, resolved, canonical_symbol(resolved, symbol))
            && resolved.symbol(symbol).shape.is_some()
            && self.variable_selector(symbol).is_none()
            && !self.unit.has_outlived_selector(symbol)
        {
            let alignments = if is_whole { alignments } else { &Alignments::unknown() };
            let lower = |lowering: &mut Self| {
                lowering.inline_selector(association, span, |lowering| lowering.lower_expression(selector, alignments))
            };
            // The weights of one element of the expression are unknown, but the associate name has its own.
            if is_whole || self.values().is_comparing {
                selector_value = lower(self);
            } else {
                self.reads_only(lower);
            }
        }

        let is_array = self.reads_only(|lowering| lowering.record_array(reference, span, Some(alignments)));
        if !is_array {
            return selector_value;
        }
        let mut read = self.reads.pop()?;
        read.is_alias = is_whole && selector_value.is_some();
        let (element, is_integer) = (self.add_read(read), self.is_integer(reference));
        Some(match selector_value {
            Some(value) if is_whole => self.copy(value, span),
            Some(value) => {
                let operands = vec![value, self.push(element, span, is_integer)];
                self.push(Operation::Opaque(Function::AssociateName, operands), span, is_integer)
            }
            None => self.push(element, span, is_integer),
        })
    }

    /// If a reference denotes an array, records the reads in its subscripts and then the read of that array. Returns
    /// `false` for a scalar or a function. `alignments` is `None` for a left side, which defines the axes.
    fn record_array(&mut self, reference: &Reference, span: Span, alignments: Option<&Alignments>) -> bool {
        let context = self.context();
        let Some(symbol) = context.first_symbol(reference) else { return false };
        let is_associated = self.variable_selector(symbol).is_some();
        if !is_associated
            && reference.as_name().is_some()
            && !is_array(&context.resolved.classify_first_part(symbol, &reference.parts[0]))
        {
            return false;
        }
        let classes = context.classify(reference);

        let mut unknown_lists = reference.parts.iter().zip(&classes).filter_map(unknown_list).peekable();
        let has_unknown = unknown_lists.peek().is_some();
        // A verifier must report that the name may be an array, but a comparison takes the likelier meaning.
        let is_call =
            classes.iter().any(|class| matches!(class, PartClass::Function | PartClass::StructureConstructor))
                || self.values().is_comparing && !unknown_lists.all(|list| may_be_subscripts(context, list));
        if is_call || !is_associated && !has_unknown && !classes.iter().any(is_array) {
            return false;
        }

        // After `associate (ahead => old(3:n))`, a read of `ahead(i)` is recorded under both names.
        let written = self.written_designator(symbol, reference, &classes);
        let resolved = if is_associated { self.resolved_designator(&written, reference, span) } else { None };
        let (designator, alias) = match resolved {
            Some(resolved) if resolved.is_composed && is_array(&classes[0]) => (resolved, Some(written)),
            resolved => (resolved.unwrap_or(written), None),
        };
        if designator.dimensions.is_empty() && !has_unknown {
            return false;
        }

        if alignments.is_none() {
            self.axes = designator.dimensions.iter().filter_map(axis).collect();
            self.limits = vec![None; self.axes.len()];
        }
        let left_alignments = Alignments::aligned(if alignments.is_none() { self.axes.len() } else { 0 });
        self.collect_subscript_reads(reference, &classes);

        let Designator { key, spelling, dimensions, is_composed } = designator;
        let alias = alias.zip(alignments).map(|(Designator { key, spelling, dimensions, .. }, alignments)| {
            (key, spelling, self.subscripts(dimensions, alignments))
        });
        let subscripts = self.subscripts(dimensions, alignments.unwrap_or(&left_alignments));
        // A generated file that is missing may declare the components.
        let is_known = |(position, (part, class)): (usize, (&Part, &PartClass))| {
            unknown_list((part, class)).is_none()
                || position > 0
                    && self.unit.functions.library.is_array_component(context.tree.names.text(part.name.name))
        };
        let is_known_array = reference.parts.iter().zip(&classes).enumerate().all(is_known);
        let read = ArrayReference { is_known_array, ..self.new_read(key, spelling, span, subscripts) };
        if let Some((array, spelling, subscripts)) = alias {
            self.reads.push(ArrayReference { array, spelling, subscripts, is_alias: true, ..read });
        }
        // The subscripts of a composed read are not the written ones, so it must not count as a direct read.
        self.reads.push(ArrayReference { ordinal: is_composed.into(), ..read });
        true
    }

    /// Collects the reads in the subscripts of a reference, except in vector subscripts.
    pub(super) fn collect_subscript_reads(&mut self, reference: &Reference, classes: &[PartClass]) {
        for (part, class) in reference.parts.iter().zip(classes) {
            let is_array = matches!(class, PartClass::Array { .. });
            let is_unknown = *class == PartClass::Unknown;
            for subscript in part.all_lists().flat_map(|list| &list.items) {
                let first_read = self.reads.len();
                match subscript.expression() {
                    // `subscripts` collects a vector subscript, because it knows its alignment.
                    Some(index) if is_array && self.context().is_array(index) => {}
                    Some(index) => {
                        self.collect_expression(index, &Alignments::scalar());
                        // An undeclared `f(a)` with a real `a` must be a function, which may read any element.
                        if classes.contains(&PartClass::Unknown) && !self.may_be_index(index) {
                            self.mark_passed_to_unknown(first_read, index);
                        }
                    }
                    None if is_unknown => self.collect_argument(&subscript.value, &Alignments::unknown()),
                    None => self.collect_argument(&subscript.value, &Alignments::scalar()),
                }
            }
        }
    }

    /// Returns the subscripts of an array's dimensions, given the alignments of its sections. Also collects the reads
    /// in vector subscripts.
    fn subscripts(&mut self, dimensions: Dimensions<'_>, alignments: &Alignments) -> Vec<Subscript> {
        let rank = dimensions.iter().filter(|dimension| dimension.is_section()).count();
        let mut sections = (0..rank).map(|dimension| alignments.dimension(dimension, rank));
        let mut alignment = || sections.next().unwrap_or(Alignment::Unknown(Reason::NonNeighbourIndex));
        let subscript = |ReferenceDimension { kind, span }| match kind {
            DimensionKind::Section(range, triplet) => {
                let subscript = self.section_subscript(triplet, &range, &alignment(), span);
                let is_unrelated = matches!(subscript.kind, SubscriptKind::Aligned { offset: Err(_), .. });
                Subscript {
                    section: (self.values().is_comparing || is_unrelated).then(|| Box::new(range)),
                    ..subscript
                }
            }
            DimensionKind::Vector(index) => {
                self.collect_expression(index, &Alignments::PerDimension(vec![alignment()]));
                Subscript::new(SubscriptKind::Other(Reason::IndirectIndex), span)
            }
            DimensionKind::Index(subscript) => subscript,
            DimensionKind::Unknown => Subscript::new(SubscriptKind::Other(Reason::NonNeighbourIndex), span),
        };
        dimensions.into_iter().map(subscript).collect()
    }
}

fn is_array(class: &PartClass) -> bool {
    matches!(class, PartClass::Array { .. })
}

/// Returns whether a part of a reference is an array, or an unknown name with a list.
pub fn may_be_array(part: (&Part, &PartClass)) -> bool {
    is_array(part.1) || unknown_list(part).is_some()
}

/// Returns the list after a name that may be an array or a function.
fn unknown_list<'p>((part, class): (&'p Part, &PartClass)) -> Option<&'p ArgumentList> {
    if *class == PartClass::Unknown { part.lists.first() } else { None }
}

/// Returns whether the list after an unknown name has nothing that a subscript cannot be.
fn may_be_subscripts(context: ExpressionContext<'_>, list: &ArgumentList) -> bool {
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

/// Returns the indices of a dimension of a left side, if it has several.
fn axis(dimension: &ReferenceDimension<'_>) -> Option<SectionRange> {
    match &dimension.kind {
        DimensionKind::Section(range, _) => Some(range.clone()),
        DimensionKind::Vector(_) => Some(SectionRange::default()),
        DimensionKind::Index(_) | DimensionKind::Unknown => None,
    }
}
