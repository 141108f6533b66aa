//! Computes the possible values of an expression, in normal form ([`Index`]).
//!
//! A scalar that changes is replaced by its reaching values ([`super::scalar_values`]), and a periodic or clamped form
//! by its interior and boundary values ([`super::border`]). An index can therefore have several values.

use std::collections::{BTreeMap, BTreeSet};

use camfort_semantics::flow::{FlowPosition, canonical_symbol};
use camfort_semantics::names::{ExpressionContext, PartClass, SymbolId, SymbolKind};
use camfort_semantics::sums::{integer_literal, summands};
use camfort_source::Span;
use camfort_source::limits::Cutoff;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{Argument, Expression, ExpressionKind, Reference, StatementKind};

use super::bounded::TrackedArray;
use super::context::ValueContext;
use super::index::{Derivation, Index, IndexSum, OpaqueDependencies, computed, scaled_sums};
use super::opaque::{self, OpaqueKey, ReplacedValues};

/// The maximum [size](opaque::size) of the values that are listed for a variable inside a non-linear part of an index.
const MAX_REPLACED_SIZE: Cutoff = Cutoff::new(32, "terms in the value of a scalar inside a non-linear subscript");

/// The maximum nesting depth of statement functions in an index.
const MAX_FUNCTION_DEPTH: Cutoff = Cutoff::new(4, "nested statement functions in a subscript");

/// The values of the dummy arguments of a statement function or procedure.
pub type Bindings = BTreeMap<SymbolId, Vec<Index>>;

/// Finds the values of the expressions of one statement.
#[derive(Clone, Copy)]
pub struct Evaluator<'a, 't> {
    /// The context of the enclosing unit.
    pub values: &'a ValueContext<'t>,
    /// The context for looking up names.
    pub context: ExpressionContext<'t>,
    /// Position of the statement that is executed.
    pub position: FlowPosition,
    /// The values of the dummy arguments.
    pub bindings: Option<&'a Bindings>,
    /// Whether a choice between several values is an atom, so that every expression has exactly one value.
    pub is_exact: bool,
}

impl<'a, 't> Evaluator<'a, 't> {
    /// Creates an evaluator for the statement at a position.
    pub fn new(values: &'a ValueContext<'t>, position: FlowPosition) -> Self {
        Evaluator { values, context: values.expression_context(position), position, bindings: None, is_exact: false }
    }

    /// Returns the values that an expression may have, at least one.
    pub fn evaluate(&self, expression: &Expression) -> Vec<Index> {
        self.linear_values(expression).filter(|values| !values.is_empty()).unwrap_or_else(|| self.opaque(expression))
    }

    /// Returns the value of an expression as one sum, in which a choice between several values is an atom.
    pub fn exact(&self, expression: &Expression) -> Index {
        let evaluator = Evaluator { is_exact: true, ..*self };
        let mut values = evaluator.evaluate(expression);
        if values.len() > 1 {
            values = evaluator.opaque(expression);
        }
        values.swap_remove(0)
    }

    /// Returns the possible values of an expression as linear sums, or `None` if an integer overflows or there are too
    /// many values.
    pub(super) fn linear_values(&self, expression: &Expression) -> Option<Vec<Index>> {
        let mut sum: Option<Vec<Index>> = None;
        // The literals are taken out first, so that the summand of `2*pad` is the name.
        for (term, number) in summands(expression, &integer_literal)? {
            for (summand, coefficient) in summands(term, &|operand| self.constant_operand(operand))? {
                let (values, coefficient) = (self.summand(summand)?, coefficient.checked_mul(number)?);
                sum = match sum {
                    None if coefficient == 1 => Some(values),
                    None => Some(scaled_sums(&[Index::default()], &values, coefficient)?),
                    Some(sum) => Some(scaled_sums(&sum, &values, coefficient)?),
                };
            }
        }
        sum
    }

    /// Returns the value of an integer expression that is constant, given the bindings.
    pub fn integer_constant(&self, expression: &Expression) -> Option<i64> {
        let ExpressionContext { tree, resolved, statement } = self.context;
        match self.bindings {
            _ if self.values.is_comparing => integer_literal(expression),
            None => self.context.integer_constant(expression),
            Some(bindings) => resolved.integer_value(tree, statement, expression, &|name| {
                let [value] = &bindings.get(&resolved.symbol_at(statement, name)?)?[..] else { return None };
                value.form.as_constant()
            }),
        }
    }

    /// Returns the value of a constant expression, or of a scalar that has the same value on all paths.
    fn constant_operand(&self, operand: &Expression) -> Option<i64> {
        if as_name(operand).is_none() {
            return self.integer_constant(operand);
        }
        let [value] = &self.summand(operand)?[..] else { return None };
        value.form.as_constant()
    }

    /// Returns the possible values of an expression that is not a sum.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other expression is a constant or opaque")]
    fn summand(&self, expression: &Expression) -> Option<Vec<Index>> {
        match &expression.kind {
            ExpressionKind::Conditional(branches, last) if !self.is_exact => {
                self.selected_values(branches.iter().map(|(condition, value)| (condition, value)), last)
            }
            ExpressionKind::Reference(reference) => self.reference(expression, reference),
            _ => Some(self.constant_or_opaque(expression)),
        }
    }

    /// Returns the value of an expression if it is constant, and otherwise the whole expression as one opaque atom.
    pub(super) fn constant_or_opaque(&self, expression: &Expression) -> Vec<Index> {
        match self.integer_constant(expression) {
            Some(value) => {
                let mut has_name = false;
                walk_subexpressions(expression, &mut |operand| has_name |= as_reference(operand).is_some());
                let named_part = if has_name { value as i32 } else { 0 };
                vec![Index { derivation: Derivation { named_part, ..Derivation::default() }, ..Index::constant(value) }]
            }
            None => self.opaque(expression),
        }
    }

    fn reference(&self, expression: &Expression, reference: &Reference) -> Option<Vec<Index>> {
        if let [part] = reference.parts.as_slice()
            && part.lists.is_empty()
        {
            let symbol = self.context.resolved.symbol_at(self.context.statement, part.name.name);
            if let Some(symbol) = symbol
                && let PartClass::Scalar | PartClass::Unknown = self.context.resolved.classify_first_part(symbol, part)
            {
                let symbol = canonical_symbol(self.context.resolved, symbol);
                return Some(self.variable_values(symbol).unwrap_or_else(|| vec![Index::variable(symbol)]));
            }
            return Some(self.constant_or_opaque(expression));
        }
        if let Some((function, arguments)) = self.context.intrinsic(reference)
            && let Some(values) = self.border_function(expression, function, arguments)
        {
            return Some(values);
        } else if let Some((array, dimension)) = TrackedArray::from_dimension_inquiry(self.context, expression)
            && self.integer_constant(expression).is_none()
        {
            return Some(vec![self.values.lower_bounds.lower_bound(&array, dimension).to_index()]);
        }
        self.function_values(reference).or_else(|| Some(self.constant_or_opaque(expression)))
    }

    /// Returns the values of a reference to an integer function of the program, if they are known.
    fn function_values(&self, reference: &Reference) -> Option<Vec<Index>> {
        let call_results = self.values.call_results.filter(|_| !self.is_exact)?;
        let symbol = self.context.first_symbol(reference)?;
        let SymbolKind::StatementFunction { statement } = self.context.resolved.symbol(symbol).kind else {
            return call_results(self, reference, None);
        };
        let StatementKind::Assignment { target, value } = &self.context.tree.statements[statement].kind else {
            return None;
        };
        let depth = &self.values.memo.function_depth;
        if !self.values.is_integer(symbol) || MAX_FUNCTION_DEPTH.is_exceeded_by(depth.get() + 1) {
            return None;
        }

        let context = ExpressionContext { statement, ..self.context };
        let bind = |(dummy, actual): (&Argument, &Argument)| {
            let dummy = canonical_symbol(context.resolved, context.first_symbol(dummy.reference()?)?);
            Some((dummy, computed(self.evaluate(actual.expression()?))))
        };
        let bindings = target.arguments().zip(reference.arguments()).map(bind).collect::<Option<Bindings>>()?;
        depth.set(depth.get() + 1);
        let mut values = computed(Evaluator { context, bindings: Some(&bindings), ..*self }.evaluate(value));
        depth.set(depth.get() - 1);
        values.iter_mut().for_each(|value| value.derivation.is_returned = true);
        values.iter().any(Index::is_linear).then_some(values)
    }

    /// Returns the values that replace a scalar, or `None` if it stays symbolic.
    fn variable_values(&self, symbol: SymbolId) -> Option<Vec<Index>> {
        if let Some(bound) = self.bindings.and_then(|bindings| bindings.get(&symbol)) {
            return Some(bound.clone());
        }
        Some(self.values.scalar_values(self.position, symbol, self.is_exact)?.to_vec())
    }

    /// Returns an expression as a single opaque atom, which is identified by its tree and not analysed further.
    pub(super) fn opaque(&self, expression: &Expression) -> Vec<Index> {
        let mut dependencies = OpaqueDependencies::default();
        let mut replaced_symbols: BTreeSet<SymbolId> = BTreeSet::new();
        let mut constant_spans: Vec<Span> = Vec::new();
        walk_subexpressions(expression, &mut |subexpression| {
            let ExpressionKind::Reference(reference) = &subexpression.kind else { return };
            if constant_spans.iter().any(|span| span.encloses(subexpression.span)) {
                return;
            }
            // `size(a)` does not depend on the elements of `a`, so it must not make the index indirect.
            if self.context.integer_constant(subexpression).is_some() || self.context.is_inquiry(reference) {
                constant_spans.push(subexpression.span);
            } else {
                self.record_reference(reference, &mut dependencies, &mut replaced_symbols);
            }
        });

        // The same text is a different index if its variables have different values.
        let version = dependencies.version;
        let mut replaced_values = Vec::new();
        for symbol in replaced_symbols {
            let values = self.variable_values(symbol).unwrap_or_default();
            for value in &values {
                dependencies.variables.extend(value.variables());
                dependencies.add(&value.inside);
            }
            let sums: Vec<IndexSum> = values.into_iter().map(|value| value.form).collect();
            // A chain of statements such as `k = k*m; m = k*m` would nest ever larger keys. The position identifies the
            // values too, although equal values at different positions then seem to differ.
            let is_large = MAX_REPLACED_SIZE.is_exceeded_by(opaque::size(&sums));
            let values = if is_large { ReplacedValues::At(self.position) } else { ReplacedValues::Listed(sums) };
            replaced_values.push((symbol, values));
        }
        let key = OpaqueKey::Expression(self.context.resolve(expression), replaced_values, version);
        vec![Index::opaque(key, dependencies)]
    }

    fn record_reference(
        &self,
        reference: &Reference,
        dependencies: &mut OpaqueDependencies,
        replaced_symbols: &mut BTreeSet<SymbolId>,
    ) {
        let Some(symbol) = self.context.first_symbol(reference) else { return };
        let symbol = canonical_symbol(self.context.resolved, symbol);
        let version = || {
            let variable = self.values.scalar_variable(self.context.statement, reference);
            self.values.version(self.position, symbol, variable)
        };

        for class in self.context.classify(reference) {
            let has_arguments = || reference.parts.iter().any(|part| !part.lists.is_empty());
            match class {
                PartClass::Array { .. } => {
                    dependencies.indirect = true;
                    dependencies.arrays.insert(symbol);
                    dependencies.version = dependencies.version.max(version());
                }
                PartClass::Unknown if has_arguments() => self.record_call(dependencies),
                PartClass::Function | PartClass::StatementFunction => self.record_call(dependencies),
                PartClass::Scalar | PartClass::Substring | PartClass::Unknown => {
                    if reference.parts.len() == 1 && self.variable_values(symbol).is_some() {
                        replaced_symbols.insert(symbol);
                        continue;
                    }
                    dependencies.variables.insert(symbol);
                    if !self.values.is_loop_counter(self.position, symbol) {
                        dependencies.version = dependencies.version.max(version());
                    }
                }
                PartClass::Intrinsic | PartClass::StructureConstructor | PartClass::Constant => {}
            }
        }
    }

    /// Records a function reference, which may have another value in each statement.
    fn record_call(&self, dependencies: &mut OpaqueDependencies) {
        let version = Some(self.position);
        let call = OpaqueDependencies { version, assigned_version: version, ..OpaqueDependencies::default() };
        dependencies.add(&OpaqueDependencies { indirect: true, calls: true, ..call });
    }
}
