//! Finds the reads made through function references, using function summaries ([`super::function`]) and the expressions
//! of statement functions.

use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{ExpressionContext, PartClass, PassedObject, ScopeKind, SymbolId, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_source::{Span, limits};
use camfort_syntax::{Argument, ArgumentList, Expression, ExpressionKind, Part, Reference, StatementId, StatementKind};

use super::Reason;
use super::alignment::Alignments;
use super::dimension::{DimensionKind, SectionRange};
use super::function::{
    FunctionArray, FunctionDummy, FunctionIndex, FunctionRead, FunctionReads, FunctionSubscript, leading_extents,
    object_argument, with_passed_object,
};
use super::reader::ReadCollector;
use super::subscript::{ArrayReference, Subscript, SubscriptKind, spelling};
use crate::indices::{Bindings, Evaluator, Index, IndexSum, OpaqueKey, computed, scaled_sums};

/// The maximum nesting depth of statement functions that are inlined.
const DEPTH: usize = 16;

impl ReadCollector<'_, '_> {
    /// Collects the reads of a function reference and of its arguments. Returns `false` if the function's reads are
    /// unknown.
    #[expect(clippy::wildcard_enum_match_arm, reason = "of any other kind of symbol no reads are known")]
    pub(super) fn collect_call(&mut self, reference: &Reference, span: Span, alignments: &Alignments) -> bool {
        // An elemental function is referenced once for each element.
        if !alignments.are_scalar() && self.is_elemental(reference) {
            return false;
        }
        let context = self.evaluator.context;
        let [Part { name, lists, .. }] = reference.parts.as_slice() else {
            return self.collect_bound_call(reference, span, alignments);
        };
        let [argument_list] = lists.as_slice() else { return false };
        let Some(symbol) = context.resolved.symbol_at(context.statement, name.name) else { return false };
        match context.resolved.symbol(symbol).kind {
            SymbolKind::StatementFunction { statement } => {
                self.collect_statement_function(statement, argument_list, span)
            }
            SymbolKind::Function { .. } | SymbolKind::ExternalProcedure => {
                match self.unit.functions.function_reads(symbol) {
                    Some(summary) if self.is_expressible_in_caller(&summary) && self.unit.try_count_inlining() => {
                        self.collect_summarised(&summary, context.tree.names.text(name.name), argument_list, span);
                        true
                    }
                    _ => false,
                }
            }
            _ => false,
        }
    }

    /// Collects the reads of a reference to a type-bound procedure. An unknown procedure is assumed to read the object
    /// that it is invoked on.
    fn collect_bound_call(&mut self, reference: &Reference, span: Span, alignments: &Alignments) -> bool {
        let context = self.evaluator.context;
        let Some(bound) = context.resolved.binding_of(context.tree, context.statement, reference) else { return false };
        let Some(argument_list) = reference.parts.last().and_then(|part| part.lists.first()) else { return false };
        let functions = self.unit.functions;
        let summary =
            functions.procedures.location_of_bound(&bound).and_then(|location| functions.function_reads_at(location));
        if alignments.are_scalar()
            && let Some(summary) = summary
            && self.is_expressible_in_caller(&summary)
            && let Some(argument_list) = with_passed_object(&bound, argument_list, &summary.dummies, span)
            && self.unit.try_count_inlining()
        {
            let name = bound.procedure.map_or("", |(_, name)| name);
            self.collect_summarised(&summary, name, &argument_list, span);
            return true;
        }
        // An elemental function is referenced once for each element.
        let interface = || context.resolved.interface_of_bound(&bound);
        let is_aligned = alignments.are_scalar() || interface().is_some_and(|interface| interface.is_elemental);
        let argument_alignments = if is_aligned { alignments.clone() } else { Alignments::unknown() };
        if *bound.passed_object != PassedObject::NoPass {
            self.collect_argument(&object_argument(&bound.object, span).value, &argument_alignments);
        }
        self.collect_unsummarised_call(None, argument_list, &argument_alignments);
        self.record_nonlocal_reads(reference);
        true
    }

    /// Collects the reads of a statement function (R1544), with its dummy arguments replaced by the actual ones.
    fn collect_statement_function(&mut self, statement: StatementId, argument_list: &ArgumentList, span: Span) -> bool {
        let context = self.evaluator.context;
        let StatementKind::Assignment { target, value } = &context.tree.statements[statement].kind else {
            return false;
        };
        let Some(dummies) = target.parts.first().and_then(|part| part.lists.first()) else { return false };
        if limits::reached!(DEPTH, self.inlining_depth >= DEPTH) || !self.unit.try_count_inlining() {
            return false;
        }
        self.collect_arguments(argument_list, &Alignments::scalar());
        let mut bindings = Bindings::new();
        for (dummy, actual) in dummies.items.iter().zip(&argument_list.items) {
            let dummy = dummy.reference().and_then(|reference| reference.parts.first());
            let symbol = dummy.and_then(|dummy| context.resolved.symbol_at(statement, dummy.name.name));
            if let (Some(symbol), Some(actual)) = (symbol, actual.expression()) {
                let values = computed(self.evaluator.evaluate(actual));
                bindings.insert(canonical_symbol(context.resolved, symbol), values);
            }
        }
        let context = ExpressionContext { statement, ..context };
        let evaluator = Evaluator { context, bindings: Some(&bindings), ..self.evaluator };
        let inlining_depth = self.inlining_depth + 1;
        let mut collector =
            ReadCollector { evaluator, inlining_depth, ..ReadCollector::new(self.unit, evaluator.position) };
        collector.collect_expression(value, &Alignments::scalar());
        self.add_callee_reads(collector.reads, span);
        true
    }

    /// Adds the reads inside a function, and attributes them to the function reference at `span`.
    fn add_callee_reads(&mut self, reads: Vec<ArrayReference>, span: Span) {
        let first_read = self.reads.len();
        self.reads.extend(reads);
        self.attribute_reads(first_read, span);
    }

    /// Collects the reads of a function reference from the function's summary, translated to the actual arguments.
    pub(super) fn collect_summarised(
        &mut self,
        summary: &FunctionReads,
        name: &str,
        argument_list: &ArgumentList,
        span: Span,
    ) {
        let context = self.evaluator.context;
        let mut actuals: Vec<Option<&Expression>> = vec![None; summary.dummies.len()];
        for (position, argument) in argument_list.items.iter().enumerate() {
            let dummies = summary.dummies.iter().map(|dummy| dummy.name.as_str());
            let dummy_position = argument.dummy_index(position, dummies, &context.tree.names);
            // For an array, or a structure with arrays, the summary lists the reads.
            let is_array = dummy_position.is_some_and(|index| {
                let is_array = summary.dummies.get(index).is_some_and(|dummy| !dummy.lower_bounds.is_empty());
                is_array || summary.reads_dummy(index)
            });
            if let Some(slot) = dummy_position.and_then(|index| actuals.get_mut(index)) {
                *slot = argument.expression();
            }
            if dummy_position.is_none_or(|index| summary.uses_dummy(index)) {
                self.collect_actual(argument, is_array);
            }
        }
        let actual_values: Vec<Option<Vec<Index>>> =
            actuals.iter().map(|actual| actual.map(|actual| self.evaluator.evaluate(actual))).collect();
        let mut reads = Vec::new();
        for read in &summary.reads {
            let values = |subscript: &FunctionSubscript| {
                substitute_subscript(subscript, &actual_values).unwrap_or_else(|form| {
                    // Every reference to the function reads the same elements.
                    SubscriptKind::Index(vec![Index::several(OpaqueKey::InFunction(name.to_owned(), form.clone()))])
                })
            };
            reads.extend(self.translate_read(summary, read, &actuals, span, &values));
        }
        self.add_callee_reads(reads, span);
    }

    /// Returns whether a function's reads can be expressed in the calling unit. The function's non-local names must
    /// mean the same in the caller, and the caller must not change a non-local scalar that the function uses.
    pub(super) fn is_expressible_in_caller(&self, summary: &FunctionReads) -> bool {
        let context = self.evaluator.context;
        let symbol_of = |name: &String| context.resolved.symbol_at(context.statement, context.tree.names.get(name)?);
        let is_visible = |read: &FunctionRead| match read.base {
            FunctionArray::Dummy(_) => true,
            FunctionArray::Variable(symbol) => self.caller_symbol(symbol).is_some(),
        };
        let mut scalars = summary.nonlocal_scalars.iter().filter_map(symbol_of);
        summary.reads.iter().all(is_visible) && !scalars.any(|symbol| self.values().changes_in_unit(symbol))
    }

    /// Returns the caller's symbol for a non-local variable that a function in this file uses. Returns `None` unless
    /// the caller and the function see the variable under the same name.
    fn caller_symbol(&self, symbol: SymbolId) -> Option<SymbolId> {
        let context = self.evaluator.context;
        let variable = context.resolved.symbol(symbol);
        let caller_symbol = context.resolved.symbol_at(context.statement, variable.name)?;
        if caller_symbol == symbol {
            return Some(caller_symbol);
        }
        let ScopeKind::Unit(owner) = context.resolved.scope_kind(variable.scope) else { return None };
        let module = context.tree.module_name(owner)?;
        let is_imported = context.resolved.symbol(caller_symbol).use_associated;
        let origin = is_imported.then(|| context.resolved.origin(context.tree, caller_symbol))??;
        let text = |name| context.tree.names.text(name);
        (origin.module == text(module) && origin.name == text(variable.name)).then_some(caller_symbol)
    }

    /// Collects the reads of an actual argument. If the argument is passed as an array, only the reads in its
    /// subscripts are collected.
    fn collect_actual(&mut self, argument: &Argument, is_array: bool) {
        let alignments = Alignments::scalar();
        let Some(expression) = argument.expression() else { return };
        if !is_array {
            self.collect_expression(expression, &alignments);
        } else if let ExpressionKind::Reference(reference) = &expression.kind
            && self.is_variable(reference)
        {
            reference
                .parts
                .iter()
                .flat_map(|part| &part.lists)
                .for_each(|list| self.collect_arguments(list, &alignments));
        } else {
            self.collect_expression(expression, &Alignments::unknown());
        }
    }

    fn is_variable(&self, reference: &Reference) -> bool {
        let context = self.evaluator.context;
        let classes = context.resolved.classify(context.tree, context.statement, reference);
        classes.iter().all(|class| matches!(class, PartClass::Array { .. } | PartClass::Scalar))
    }

    /// Translates one read of a dummy argument into a read of the actual argument.
    fn translate_read(
        &self,
        summary: &FunctionReads,
        read: &FunctionRead,
        actuals: &[Option<&Expression>],
        span: Span,
        values: &dyn Fn(&FunctionSubscript) -> SubscriptKind,
    ) -> Option<ArrayReference> {
        let context = self.evaluator.context;
        // A component that this file never names cannot be one of the described arrays.
        let components: Vec<_> =
            read.components.iter().map(|name| context.tree.names.get(name)).collect::<Option<_>>()?;
        let subscript_at = |dimension: usize| Subscript::new(values(&read.subscripts[dimension]), span);
        let array = |key, spelling, subscripts| ArrayReference::new(key, spelling, span, context.statement, subscripts);
        let suffix: String = read.components.iter().map(|component| format!("%{component}")).collect();
        let dummy = match &read.base {
            FunctionArray::Dummy(dummy) => *dummy,
            FunctionArray::Variable(symbol) => {
                let symbol = self.caller_symbol(*symbol)?;
                let name = context.tree.names.text(context.resolved.symbol(symbol).name);
                let subscripts = (0..read.subscripts.len()).map(subscript_at).collect();
                return Some(array(ArrayKey { symbol, components }, format!("{name}{suffix}"), subscripts));
            }
        };
        let actual = (*actuals.get(dummy)?)?;
        let ExpressionKind::Reference(reference) = &actual.kind else { return None };
        if !self.is_variable(reference) {
            return None;
        }
        let symbol = context.resolved.symbol_at(context.statement, reference.parts.first()?.name.name)?;
        let mut key = ArrayKey::new(canonical_symbol(context.resolved, symbol), &reference.parts);
        key.components.extend(components);
        let text = format!("{}{suffix}", spelling(context, &reference.parts));
        let dummy = summary.dummies.get(dummy)?;
        let actual_subscripts = self.translate_subscripts(reference, dummy, &read.subscripts, span, values);
        let after_dummy = (dummy.lower_bounds.len()..read.subscripts.len()).map(subscript_at);
        let subscripts: Vec<Subscript> = actual_subscripts.into_iter().chain(after_dummy).collect();
        // A component of a structure that is not an array element is a scalar.
        (!subscripts.is_empty()).then(|| array(key, text, subscripts))
    }

    /// Translates the subscripts of a dummy argument into those of the actual argument.
    fn translate_subscripts(
        &self,
        reference: &Reference,
        dummy: &FunctionDummy,
        read: &[FunctionSubscript],
        span: Span,
        values: &dyn Fn(&FunctionSubscript) -> SubscriptKind,
    ) -> Vec<Subscript> {
        let context = self.context();
        let classes = context.resolved.classify(context.tree, context.statement, reference);
        let dimensions = self.dimensions(reference, &classes);
        let rank = dimensions.iter().filter(|dimension| dimension.is_section()).count();
        let bounds = &dummy.lower_bounds;
        // With another rank or layout, or with sequence association, the correspondence of elements is not modelled.
        let has_same_layout = rank == bounds.len() && self.has_matching_layout(reference, dummy);
        let mut sections = bounds.iter().zip(read.iter().map(Some).chain(std::iter::repeat(None)));
        let kinds = dimensions.into_iter().filter_map(|dimension| {
            let dummy_dimension = if dimension.is_section() { sections.next() } else { None };
            Some(match (dimension.kind, dummy_dimension) {
                (DimensionKind::Unknown, _) => return None,
                (DimensionKind::Vector(_), _) => SubscriptKind::Unaligned(Reason::IndirectIndex),
                (DimensionKind::Index(index), _) if has_same_layout => index.kind,
                (DimensionKind::Section(start, _), Some((bound, Some(subscript))))
                    if has_same_layout && start.stride.is_none() =>
                {
                    actual_subscript(values(subscript), *bound, &start, dummy.is_deferred)
                }
                (DimensionKind::Section(..), Some(_)) if has_same_layout => {
                    SubscriptKind::Other(Reason::StridedSection)
                }
                _ => SubscriptKind::Unaligned(Reason::ProcedureInFlow),
            })
        });
        kinds.map(|kind| Subscript::new(kind, span)).collect()
    }

    /// Returns whether an actual argument has the leading extents that the dummy array declares, so that their
    /// subscripts correspond.
    fn has_matching_layout(&self, reference: &Reference, dummy: &FunctionDummy) -> bool {
        let Some(dummy_extents) = &dummy.leading_extents else { return true };
        let context = self.evaluator.context;
        let shapes = context.resolved.part_shapes(context.tree, context.statement, reference);
        let is_whole_array = reference.parts.iter().all(|part| part.lists.is_empty());
        let extents = shapes.into_iter().flatten().next_back().map(leading_extents);
        is_whole_array && dummy_extents.iter().all(Option::is_some) && extents.as_ref() == Some(dummy_extents)
    }
}

/// Substitutes the actual scalar arguments into a subscript from a function's summary. If the subscript does not depend
/// on the arguments, returns its normal form as `Err`.
fn substitute_subscript<'s>(
    subscript: &'s FunctionSubscript,
    actual_values: &[Option<Vec<Index>>],
) -> Result<SubscriptKind, &'s IndexSum> {
    match subscript {
        FunctionSubscript::Fixed(form) => Err(form),
        FunctionSubscript::Undescribable(reason) => Ok(SubscriptKind::Unaligned(*reason)),
        FunctionSubscript::Values { values, are_all_read } => {
            let indices: Option<Vec<Vec<Index>>> =
                values.iter().map(|value| substitute_index(value, actual_values)).collect();
            Ok(match (indices, are_all_read) {
                (None, _) => SubscriptKind::Other(Reason::NonNeighbourIndex),
                (Some(indices), true) => SubscriptKind::Window(indices.into_iter().flatten().collect()),
                (Some(indices), false) => SubscriptKind::Index(indices.into_iter().flatten().collect()),
            })
        }
    }
}

/// Returns the possible values of an index from a function's summary, given the actual scalar arguments.
fn substitute_index(index: &FunctionIndex, actual_values: &[Option<Vec<Index>>]) -> Option<Vec<Index>> {
    let mut sum = vec![Index::constant(index.constant_term())];
    for (&dummy, factor) in index.terms() {
        let actual = actual_values.get(dummy)?.as_ref()?;
        sum = scaled_sums(&sum, actual, factor)?;
    }
    Some(computed(sum))
}

/// Converts a subscript of a dummy array to the corresponding subscript of the actual argument. `lower` is the dummy
/// array's lower bound, and `start` is the start of the section that is passed.
fn actual_subscript(kind: SubscriptKind, lower: Option<i64>, start: &SectionRange, is_deferred: bool) -> SubscriptKind {
    let shift = match (lower, &start.lower) {
        // An unknown lower bound of a whole dimension is assumed to be 1.
        (Some(1), _) if start.is_lower_omitted && start.has_unknown_lower_bound => return kind,
        // A pointer or allocatable keeps its bounds.
        (None, _) if start.is_lower_omitted && is_deferred => return kind,
        (Some(lower), Some(first)) => first.plus_scaled(&Index::constant(lower), -1),
        _ => None,
    };
    let Some(shift) = shift else { return SubscriptKind::Unaligned(Reason::SymbolicOffset) };
    let shift_all =
        |values: Vec<Index>| values.iter().map(|value| value.plus_scaled(&shift, 1)).collect::<Option<Vec<Index>>>();
    let shifted_kind = match kind {
        SubscriptKind::Index(values) => shift_all(values).map(SubscriptKind::Index),
        SubscriptKind::Window(values) => shift_all(values).map(SubscriptKind::Window),
        unchanged @ (SubscriptKind::Aligned { .. } | SubscriptKind::Other(_) | SubscriptKind::Unaligned(_)) => {
            Some(unchanged)
        }
    };
    shifted_kind.unwrap_or(SubscriptKind::Other(Reason::NonNeighbourIndex))
}
