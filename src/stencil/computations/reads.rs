//! Finds the array reads of an expression.
//!
//! - *section*: a subscript with bounds, or a dimension of a whole array;
//! - *axis* of an array assignment: a dimension of its left side that is a section. The sections of the right side are
//!   *aligned* with these axes in order, following Fortran's conformance rule (clause 10.2.1.2);
//! - *alignment* of a dimension of an expression: the axis that the dimension corresponds to, unless a function such as
//!   SUM reduces that dimension.
//!
//! Entry points: [`assignment_references`] for an assignment, [`ReadCollector`] for any expression.

use camfort_semantics::flow::{FlowPosition, canonical_symbol, selector_of};
use camfort_semantics::names::{ExpressionContext, PartClass, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::{
    Argument, ArgumentList, ArgumentValue, BinaryOperator, Expression, ExpressionKind, ImpliedDo, Part, Reference,
    Section, StatementId, UnaryOperator,
};
use rustc_hash::FxHashMap;

use super::Reason;
use super::alignment::{Alignment, Alignments, operand_alignments};
use super::designator::{Designator, Dimensions, variable_selector};
use super::dimension::{DimensionKind, ReferenceDimension, SectionRange};
use super::reader::ReadCollector;
use super::subscript::{ArrayReference, Subscript, SubscriptKind, spelling};
use super::unit::UnitContext;
use crate::indices::{Evaluator, Index, OpaqueKey};

/// Returns the array references of an assignment. The first list has the array that it writes, if any; in paper mode,
/// it has one entry per subscripted part. The second has the reads in the right side and in the subscripts of both
/// sides.
pub(super) fn assignment_references(
    unit: &UnitContext<'_>,
    position: FlowPosition,
    target: &Reference,
    value: &Expression,
) -> (Vec<ArrayReference>, Vec<ArrayReference>) {
    let mut collector = ReadCollector::new(unit, position);
    let writes = collector.collect_target(target);
    collector.collect_expression(value, &Alignments::aligned(collector.axes.len()));
    if collector.context().is_from_macro() {
        number_macro_reads(&mut collector.reads);
    }
    (writes, collector.reads)
}

/// Numbers the reads from one macro expansion in order, so that they can be distinguished although they share a span.
pub(super) fn number_macro_reads(reads: &mut [ArrayReference]) {
    let mut read_counts: FxHashMap<(Span, StatementId), u32> = FxHashMap::default();
    for read in &*reads {
        *read_counts.entry((read.span, read.statement)).or_default() += 1;
    }
    for (read, ordinal) in reads.iter_mut().zip(1..) {
        if read_counts.get(&(read.span, read.statement)).is_some_and(|count| *count > 1) {
            read.ordinal = ordinal;
        }
    }
}

impl ReadCollector<'_, '_> {
    /// Takes the sections of a left side as the axes, collects the reads in its subscripts, and returns the arrays that
    /// it writes.
    pub(super) fn collect_target(&mut self, target: &Reference) -> Vec<ArrayReference> {
        let span = self.context().tree.statements[self.context().statement].span;
        let first_read = self.reads.len();
        if !self.collect_array(target, span, None) {
            return Vec::new();
        } else if self.values().paper_mode {
            return self.reads.extract_if(first_read.., |reference| reference.span == span).collect();
        }
        self.reads.pop().into_iter().collect()
    }

    /// Collects the array reads of an expression. `alignments` relates the expression's dimensions to the sections of
    /// the left side.
    pub(super) fn collect_expression(&mut self, expression: &Expression, alignments: &Alignments) {
        match &expression.kind {
            ExpressionKind::Reference(reference) => self.collect_reference(reference, expression.span, alignments),
            ExpressionKind::Parenthesised(operand) | ExpressionKind::PercentFunction(_, operand) => {
                self.collect_expression(operand, alignments);
            }
            ExpressionKind::Unary(operator, operand) => {
                let is_defined = matches!(operator, UnaryOperator::Defined(_));
                self.collect_expression(operand, &operand_alignments(alignments, is_defined));
            }
            ExpressionKind::Binary(operations) => {
                let is_defined =
                    operations.rest.iter().any(|(operator, _)| matches!(operator, BinaryOperator::Defined(_)));
                let alignments = operand_alignments(alignments, is_defined);
                operations.operands().for_each(|operand| self.collect_expression(operand, &alignments));
            }
            ExpressionKind::Conditional(branches, last) => {
                for (condition, value) in branches {
                    self.collect_expression(condition, &Alignments::scalar());
                    self.collect_expression(value, alignments);
                }
                self.collect_expression(last, alignments);
            }
            ExpressionKind::ArrayConstructor { values, .. } => self.collect_constructor(values, alignments),
            ExpressionKind::ImpliedDo(implied_do) => {
                self.collect_implied_do(implied_do, alignments);
                let bounds = [&implied_do.lower, &implied_do.upper].into_iter().chain(&implied_do.step);
                bounds.for_each(|bound| self.collect_expression(bound, &Alignments::scalar()));
            }
            ExpressionKind::Complex(parts) => {
                self.collect_expression(&parts.0, alignments);
                self.collect_expression(&parts.1, alignments);
            }
            ExpressionKind::Substring(parent, range) => {
                self.collect_expression(parent, alignments);
                self.collect_arguments(range, &Alignments::scalar());
            }
            ExpressionKind::Repeat(count, value) => {
                self.collect_expression(count, alignments);
                self.collect_expression(value, alignments);
            }
            ExpressionKind::Literal(_) | ExpressionKind::Star | ExpressionKind::Nil => {}
        }
    }

    /// Collects the reads of an implied DO, whose variable is local to it (clause 19.4).
    pub(super) fn collect_implied_do(&mut self, implied_do: &ImpliedDo, alignments: &Alignments) {
        let context = self.context();
        let mut bindings = self.evaluator.bindings.cloned().unwrap_or_default();
        if let Some(symbol) = context.resolved.symbol_at(context.statement, implied_do.variable.name) {
            let name = context.tree.names.text(implied_do.variable.name);
            let counter_value = Index::several(OpaqueKey::ImpliedDo(name.to_owned()));
            bindings.insert(canonical_symbol(context.resolved, symbol), vec![counter_value]);
        }
        let mut collector = self.with_bindings(&bindings);
        implied_do.items.iter().for_each(|item| collector.collect_expression(item, alignments));
        let reads = collector.reads;
        self.reads.extend(reads);
    }

    fn collect_reference(&mut self, reference: &Reference, span: Span, alignments: &Alignments) {
        let context = self.context();
        if self.is_plain_scalar(reference) {
            return;
        }
        let intrinsic = context.intrinsic(reference);
        if intrinsic.is_some_and(|(function, _)| function.is_inquiry()) {
            let lists = reference.parts.iter().flat_map(|part| &part.lists);
            let other_arguments = lists.flat_map(|list| list.items.iter().skip(1)).filter_map(Argument::expression);
            other_arguments.for_each(|argument| self.collect_expression(argument, &Alignments::scalar()));
            return;
        }
        if let Some((function, list)) = intrinsic.filter(|_| !self.values().paper_mode) {
            return self.collect_intrinsic(function, list, alignments);
        }
        if self.collect_array(reference, span, Some(alignments)) {
            return;
        }
        if !self.values().paper_mode
            && (self.collect_selector(reference, span, alignments) || self.collect_call(reference, span, alignments))
        {
            return;
        }
        if reference.as_name().is_some() {
            return;
        }
        let classes = context.resolved.classify(context.tree, context.statement, reference);
        let passes_through = self.values().paper_mode || self.is_elemental(reference);
        for (part, class) in reference.parts.iter().zip(classes) {
            let is_function = matches!(class, PartClass::Function | PartClass::Unknown) && !passes_through;
            let unknown_alignments = Alignments::unknown();
            let argument_alignments = if is_function { &unknown_alignments } else { alignments };
            for list in part.all_lists() {
                if class == PartClass::Function && is_function {
                    let function = std::ptr::eq(part, &reference.parts[0]).then_some(part.name.name);
                    let function = function.and_then(|name| context.resolved.symbol_at(context.statement, name));
                    self.collect_unsummarised_call(function, list, argument_alignments);
                    self.record_nonlocal_reads(reference);
                } else {
                    self.collect_arguments(list, argument_alignments);
                }
            }
        }
    }

    /// Returns whether a reference is just the name of a scalar variable, and so reads no array. This is the most
    /// common case.
    fn is_plain_scalar(&self, reference: &Reference) -> bool {
        let ExpressionContext { resolved, statement, .. } = self.context();
        let symbol = reference.as_name().and_then(|name| resolved.symbol_at(statement, name.name));
        symbol.is_some_and(|symbol| resolved.symbol(symbol).is_scalar_variable())
    }

    pub(super) fn collect_arguments(&mut self, argument_list: &ArgumentList, alignments: &Alignments) {
        argument_list.items.iter().for_each(|argument| self.collect_argument(&argument.value, alignments));
    }

    pub(super) fn collect_argument(&mut self, value: &ArgumentValue, alignments: &Alignments) {
        match value {
            ArgumentValue::Expression(expression) => self.collect_expression(expression, alignments),
            ArgumentValue::Section(section) => self.collect_bounds(section),
            ArgumentValue::Multiple(operand) => self.collect_argument(operand, &Alignments::unknown()),
            ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted => {}
        }
    }

    fn collect_bounds(&mut self, section: &Section) {
        let bounds = section.lower.iter().chain(&section.upper).chain(&section.stride);
        bounds.for_each(|bound| self.collect_expression(bound, &Alignments::scalar()));
    }

    /// Returns whether a user-defined function is elemental, so that its arguments have the same alignments as its
    /// result.
    pub(super) fn is_elemental(&self, reference: &Reference) -> bool {
        let context = self.context();
        let [part] = reference.parts.as_slice() else { return false };
        let symbol = context.resolved.symbol_at(context.statement, part.name.name);
        let kind = symbol.map(|symbol| &context.resolved.symbol(symbol).kind);
        matches!(kind, Some(SymbolKind::Function { interface: Some(interface) }) if interface.is_elemental)
    }

    /// Collects the reads of the expression that an associate name denotes.
    fn collect_selector(&mut self, reference: &Reference, span: Span, alignments: &Alignments) -> bool {
        let context = self.context();
        let [Part { name, lists, .. }] = reference.parts.as_slice() else { return false };
        let Some(symbol) = context.resolved.symbol_at(context.statement, name.name) else { return false };
        match selector_of(context.tree, context.resolved, symbol) {
            Some((statement, selector)) if lists.is_empty() => {
                self.inline_selector(statement, span, |collector| collector.collect_expression(selector, alignments))
            }
            _ => false,
        }
    }

    /// Runs `read` to collect the reads of the selector in `statement`, and attributes them to the associate name at
    /// `span`. Returns `false` if the selector cannot be inlined.
    pub(super) fn inline_selector(&mut self, statement: StatementId, span: Span, read: impl FnOnce(&mut Self)) -> bool {
        let values = self.values();
        let Some(position) = values.flow.position(statement) else { return false };
        if !self.unit.try_count_inlining() {
            return false;
        }
        let first_read = self.reads.len();
        let saved_evaluator = std::mem::replace(&mut self.evaluator, Evaluator::new(values, position));
        read(self);
        self.evaluator = saved_evaluator;
        self.attribute_reads(first_read, span);
        true
    }

    /// If a reference denotes an array, records the reads in its subscripts and then the read of that array. Returns
    /// `false` for a scalar or a function. `alignments` is `None` for a left side, which defines the axes.
    fn collect_array(&mut self, reference: &Reference, span: Span, alignments: Option<&Alignments>) -> bool {
        let (context, paper_mode) = (self.context(), self.values().paper_mode);
        let Some(first) = reference.parts.first() else { return false };
        let Some(symbol) = context.resolved.symbol_at(context.statement, first.name.name) else { return false };
        let is_array = |class: &PartClass| matches!(class, PartClass::Array { .. });
        let is_associated = !paper_mode && variable_selector(context, symbol).is_some();
        if !is_associated
            && reference.as_name().is_some()
            && !is_array(&context.resolved.classify_first_part(symbol, first))
        {
            return false;
        }
        let classes = context.resolved.classify(context.tree, context.statement, reference);
        let is_unknown = |(part, class): (&Part, &PartClass)| *class == PartClass::Unknown && !part.lists.is_empty();
        let has_unknown = reference.parts.iter().zip(&classes).any(is_unknown);
        let is_call =
            classes.iter().any(|class| matches!(class, PartClass::Function | PartClass::StructureConstructor));
        if is_call || !is_associated && !has_unknown && !classes.iter().any(is_array) {
            return false;
        }
        let array = |key, spelling, subscripts, is_known_array| ArrayReference {
            is_known_array,
            ..ArrayReference::new(key, spelling, span, context.statement, subscripts)
        };
        if paper_mode {
            let parts = reference.parts.iter().zip(&classes).enumerate();
            let arrays = parts.filter(|(_, (part, class))| is_array(class) || is_unknown((part, class)));
            for (index, (part, class)) in arrays {
                let subscripts = paper_subscripts(&self.evaluator, part, class);
                let key = ArrayKey::new(symbol, &reference.parts[..=index]);
                self.reads.push(array(key, spelling(context, std::slice::from_ref(part)), subscripts, is_array(class)));
            }
            let lists = reference.parts.iter().flat_map(|part| part.all_lists());
            lists.for_each(|list| self.collect_arguments(list, &Alignments::scalar()));
            return true;
        }
        // The associate name of an array expression is an array, and its elements carry the reads of that expression.
        let expression = selector_of(context.tree, context.resolved, canonical_symbol(context.resolved, symbol));
        let mut is_alias = false;
        if let Some(((statement, selector), alignments)) = expression.filter(|_| !is_associated).zip(alignments) {
            is_alias = reference.as_name().is_some();
            let alignments = if is_alias { alignments } else { &Alignments::unknown() };
            self.inline_selector(statement, span, |collector| collector.collect_expression(selector, alignments));
        }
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
        if let Some((Designator { key, spelling, dimensions, .. }, alignments)) = alias.zip(alignments) {
            let subscripts = self.subscripts(dimensions, alignments);
            self.reads.push(ArrayReference { is_alias: true, ..array(key, spelling, subscripts, !has_unknown) });
        }
        let Designator { key, spelling, dimensions, is_composed } = designator;
        let subscripts = self.subscripts(dimensions, alignments.unwrap_or(&left_alignments));
        self.reads.push(ArrayReference {
            ordinal: is_composed.into(),
            is_alias,
            ..array(key, spelling, subscripts, !has_unknown)
        });
        true
    }

    /// Attributes the reads in `self.reads[first_read..]` to the reference at `span`, and numbers them in order.
    pub(super) fn attribute_reads(&mut self, first_read: usize, span: Span) {
        let statement = self.context().statement;
        for (read, ordinal) in self.reads[first_read..].iter_mut().zip(1..) {
            (read.span, read.statement, read.ordinal) = (span, statement, ordinal);
        }
    }

    /// Collects the reads in the subscripts of a reference, except in vector subscripts.
    pub(super) fn collect_subscript_reads(&mut self, reference: &Reference, classes: &[PartClass]) {
        for (part, class) in reference.parts.iter().zip(classes) {
            let (is_array, is_unknown) = (matches!(class, PartClass::Array { .. }), *class == PartClass::Unknown);
            for subscript in part.all_lists().flat_map(|list| &list.items) {
                let first_read = self.reads.len();
                match subscript.expression() {
                    Some(index) if is_array && self.context().is_array(index) => {}
                    Some(index) => {
                        self.collect_expression(index, &Alignments::scalar());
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
            DimensionKind::Section(range, triplet) => self.section_subscript(triplet, &range, &alignment(), span),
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

/// Returns the indices of a dimension of a left side, if it has several.
fn axis(dimension: &ReferenceDimension<'_>) -> Option<SectionRange> {
    match &dimension.kind {
        DimensionKind::Section(range, _) => Some(range.clone()),
        DimensionKind::Vector(_) => Some(SectionRange::default()),
        DimensionKind::Index(_) | DimensionKind::Unknown => None,
    }
}

/// Returns the subscripts of one part of a reference, as CamFort interprets them.
fn paper_subscripts(evaluator: &Evaluator<'_, '_>, part: &Part, class: &PartClass) -> Vec<Subscript> {
    let rank = match class {
        PartClass::Array { rank } => *rank,
        PartClass::Unknown => 0,
        PartClass::Scalar
        | PartClass::Substring
        | PartClass::Function
        | PartClass::StatementFunction
        | PartClass::Intrinsic
        | PartClass::StructureConstructor
        | PartClass::Constant => return Vec::new(),
    };
    let whole_dimension = SubscriptKind::Aligned { axis: 0, offset: Ok(0), value: None };
    let subscript_kind = |subscript: &Argument| match &subscript.value {
        ArgumentValue::Expression(expression) => SubscriptKind::Index(evaluator.evaluate(expression)),
        ArgumentValue::Section(section) if section.stride.is_some() => SubscriptKind::Other(Reason::StridedSection),
        ArgumentValue::Section(section) if section.lower.is_none() && section.upper.is_none() => {
            whole_dimension.clone()
        }
        ArgumentValue::Section(_)
        | ArgumentValue::AlternateReturn(_)
        | ArgumentValue::Omitted
        | ArgumentValue::Multiple(_) => SubscriptKind::Other(Reason::NonNeighbourIndex),
    };
    match part.lists.first() {
        Some(list) => {
            list.items.iter().map(|subscript| Subscript::new(subscript_kind(subscript), subscript.span)).collect()
        }
        None => (0..rank).map(|_| Subscript::new(whole_dimension.clone(), part.name.span)).collect(),
    }
}

/// Returns whether the target of an assignment is a section or a whole array.
pub(super) fn is_array_valued(context: ExpressionContext<'_>, target: &Reference) -> bool {
    let classes = context.resolved.classify(context.tree, context.statement, target);
    target.parts.iter().zip(&classes).any(|(part, class)| match (class, part.lists.first()) {
        (PartClass::Array { .. }, None) => true,
        (PartClass::Array { .. }, Some(subscripts)) => {
            subscripts.items.iter().any(|subscript| match &subscript.value {
                ArgumentValue::Section(_) => true,
                ArgumentValue::Multiple(operand) => matches!(**operand, ArgumentValue::Section(_)),
                // A vector subscript.
                ArgumentValue::Expression(index) => {
                    matches!(index.kind, ExpressionKind::Reference(_)) && context.is_array(index)
                }
                ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted => false,
            })
        }
        _ => false,
    })
}
