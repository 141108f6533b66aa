//! Converts the references of a formula, and inlines statement functions and small functions.

use std::collections::BTreeMap;

use camfort_math::operator::Rational;
use camfort_semantics::flow::{canonical_symbol, scalar_variable, selector_of};
use camfort_semantics::names::{ExpressionContext, PartClass, SymbolId, SymbolKind, TypeCategory};
use camfort_source::limits;
use camfort_syntax::intrinsics::{Intrinsic, ResultShape};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{
    Argument, ArgumentList, DummyArgument, Expression, ExpressionKind, Name, Reference, StatementId, StatementKind,
    declarative,
};

use super::lower::{ElementSite, Inlining, Lowering, Scope};
use super::scalars::{is_integer, reference_name};
use super::{NodeId, Operation};

/// The maximum number of assignments in a function that is inlined.
const MAX_ASSIGNMENTS: usize = 16;

/// A function that consists only of assignments to scalars.
struct FunctionBody<'t> {
    dummies: Vec<Name>,
    /// The statement, the left side and the right side of each assignment. The last one assigns the result.
    assignments: Vec<(StatementId, &'t Reference, &'t Expression)>,
    /// Whether the function sees the variables of its caller.
    is_statement_function: bool,
}

impl<'t> Lowering<'_, 't> {
    pub(super) fn reference(
        &mut self,
        scope: Scope<'_, 't>,
        whole: &'t Expression,
        reference: &'t Reference,
    ) -> Option<NodeId> {
        let (context, span) = (scope.context, whole.span);
        let ExpressionContext { tree, resolved, statement } = context;
        let symbol = resolved.symbol_at(statement, reference.parts[0].name.name);
        if let Some(&value) =
            symbol.filter(|_| reference.as_name().is_some()).and_then(|symbol| scope.bindings.get(&symbol))
        {
            return self.copy(value, span);
        }
        let constant = symbol.filter(|&symbol| matches!(resolved.symbol(symbol).kind, SymbolKind::Parameter(_)));
        if let Some((symbol, value)) =
            constant.and_then(|symbol| Some((symbol, resolved.real_constant(tree, statement, whole)?)))
        {
            let name =
                if reference.as_name().is_some() { reference_name(scope, reference) } else { context.text(span) };
            return self.named_constant((symbol, name), value, span, is_integer(scope, reference));
        }
        if let Some((symbol, components)) = scalar_variable(tree, resolved, statement, reference) {
            let selector = selector_of(tree, resolved, symbol).filter(|_| components.is_empty());
            if let Some((association, selector)) =
                selector.filter(|(association, selector)| self.may_inline(*association, selector))
            {
                let (context, position) =
                    (ExpressionContext { statement: association, ..context }, self.values.flow.position(association));
                let value =
                    self.expression(Scope { context, position, call: scope.call.or(Some(span)), ..scope }, selector)?;
                return self.copy(value, span);
            }
            let variable = self.values.flow.effects.variables.get(symbol, components);
            return self.scalar(scope, reference, (symbol, variable), span);
        }
        if let Some((function, arguments)) = context.intrinsic(reference) {
            return self.intrinsic(scope, whole, function, arguments);
        }
        let classes = resolved.classify(tree, statement, reference);
        let is_call = |class: &PartClass| {
            matches!(class, PartClass::Function | PartClass::StatementFunction | PartClass::StructureConstructor)
        };
        if classes.iter().any(is_call) {
            return match symbol
                .filter(|_| reference.parts.len() == 1)
                .and_then(|symbol| self.function_body(scope, symbol))
            {
                Some(body) => self.inline(scope, whole, reference, &body),
                None => {
                    let mut arguments = Vec::from_iter(reference.arguments());
                    arguments.sort_by_key(|argument| argument.keyword.map(|keyword| tree.names.text(keyword.name)));
                    let operands = arguments.into_iter().filter_map(Argument::expression);
                    self.call(scope, &reference_name(scope, reference), operands, whole)
                }
            };
        }
        let is_set_up = self.inlining == Inlining::WithReads && !self.is_in_root_nest(scope.reader);
        if classes[0] == PartClass::Constant && classes.len() == 1 || is_set_up {
            return self.unknown(scope, whole, is_integer(scope, reference));
        }
        let site = ElementSite {
            reference,
            position: scope.reader,
            span: scope.call.unwrap_or(span),
            distance: scope.distance.clone(),
        };
        let element = self.sites.push(site);
        let node = self.typed(Operation::Element(element), span, is_integer(scope, reference))?;
        let is_changed = |symbol: SymbolId| {
            let version = self.values.version(scope.reader, symbol, None);
            *self.array_versions.entry((symbol, reference_name(scope, reference))).or_insert(version) != version
        };
        if self.inlining == Inlining::WithReads && symbol.is_some_and(is_changed) {
            let operation = Operation::Opaque("a formula that spans a change of the array".into(), vec![node]);
            return self.typed(operation, span, is_integer(scope, reference));
        }
        Some(node)
    }

    fn intrinsic(
        &mut self,
        scope: Scope<'_, 't>,
        whole: &'t Expression,
        function: &Intrinsic,
        arguments: &'t ArgumentList,
    ) -> Option<NodeId> {
        let (names, span) = (&scope.context.tree.names, whole.span);
        let first = function.arguments.first().and_then(|first| function.argument(first.name, arguments, names));
        let moves_elements =
            matches!(function.shape, ResultShape::Shifted | ResultShape::Spread | ResultShape::Transposed);
        let has_category =
            |expression, category| scope.context.type_of(expression).is_some_and(|type_| type_.category == category);
        match (function.name, first) {
            _ if function.is_inquiry() => self.unknown(scope, whole, has_category(whole, TypeCategory::Integer)),
            ("real" | "dble" | "float" | "dfloat" | "sngl", Some(operand))
                if !has_category(operand, TypeCategory::Complex) =>
            {
                let operand = self.expression(scope, operand)?;
                self.typed(Operation::Sum([operand].into_iter().collect()), span, false)
            }
            ("sqrt", Some(operand)) => {
                let (base, exponent) =
                    (self.expression(scope, operand)?, self.exact_number(Rational::new(1, 2), span, false)?);
                self.power(base, exponent, span)
            }
            (_, Some(operand)) if moves_elements && self.inlining == Inlining::WithReads => {
                let operand = self.expression(scope, operand)?;
                self.copy(operand, span)
            }
            _ => {
                let position = |operand: &Expression| {
                    let is_operand = |name| {
                        function.argument(name, arguments, names).is_some_and(|found| std::ptr::eq(found, operand))
                    };
                    let position = function.arguments.iter().position(|dummy| is_operand(dummy.name));
                    (!is_operand("kind")).then_some(position.unwrap_or(usize::MAX))
                };
                let operands = arguments.items.iter().filter_map(Argument::expression);
                let mut operands = Vec::from_iter(operands.filter(|operand| position(operand).is_some()));
                operands.sort_by_cached_key(|operand| position(operand));
                self.call(scope, function.name, operands, whole)
            }
        }
    }

    /// Returns whether an expression of a statement may replace a name or a function reference.
    fn may_inline(&self, statement: StatementId, expression: &Expression) -> bool {
        let (tree, resolved, mut has_reads) = (self.values.tree, self.values.resolved, false);
        if self.inlining == Inlining::WithoutReads {
            walk_subexpressions(expression, &mut |subexpression| {
                let ExpressionKind::Reference(reference) = &subexpression.kind else { return };
                let is_array = |class: &PartClass| matches!(class, PartClass::Array { .. } | PartClass::Unknown);
                has_reads |= resolved.classify(tree, statement, reference).iter().any(is_array);
            });
        }
        !has_reads
    }

    /// Returns the body of a statement function or of a function of this file, if it can be inlined. A function is not
    /// inlined into another one, because a summary lists the reads of nested calls in another order.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement prevents inlining")]
    fn function_body(&self, scope: Scope<'_, 't>, symbol: SymbolId) -> Option<FunctionBody<'t>> {
        let (tree, resolved) = (self.values.tree, self.values.resolved);
        scope.position?;
        let body = if let SymbolKind::StatementFunction { statement } = resolved.symbol(symbol).kind {
            let StatementKind::Assignment { target, value } = &tree.statements[statement].kind else { return None };
            let dummies =
                target.arguments().map(|dummy| Some(dummy.reference()?.as_name()?.name)).collect::<Option<_>>()?;
            FunctionBody { dummies, assignments: vec![(statement, target, value)], is_statement_function: true }
        } else {
            let unit = self.procedures.location(symbol)?.unit_in_this_file()?;
            let (function, statements) = (self.procedures.function(unit)?, self.procedures.statements(unit));
            let mut assignments = Vec::new();
            for &id in statements {
                match &tree.statements[id].kind {
                    StatementKind::Assignment { target, value } => {
                        let variable = resolved.symbol(resolved.symbol_at(id, target.as_name()?.name)?);
                        let is_temporary = variable.is_scalar_variable()
                            && !(variable.is_saved || variable.is_dummy || variable.in_common);
                        assignments.push(
                            (is_temporary && self.procedures.is_local(unit, variable))
                                .then_some((id, target, value))?,
                        );
                    }
                    StatementKind::Return(_) if statements.last().is_some_and(|&end| end == id + 1) => {}
                    declarative!() | StatementKind::End { .. } => {}
                    _ if id == statements[0] => {}
                    _ => return None,
                }
            }
            assignments
                .last()?
                .1
                .as_name()
                .filter(|name| name.name == function.suffix.result.unwrap_or(function.name).name)?;
            let name =
                |dummy: &DummyArgument| if let DummyArgument::Name(name) = dummy { Some(name.name) } else { None };
            FunctionBody {
                dummies: function.dummies.iter().map(name).collect::<Option<_>>()?,
                assignments,
                is_statement_function: false,
            }
        };
        let is_small = !limits::exceeds!(body.assignments.len(), MAX_ASSIGNMENTS);
        (is_small && body.assignments.iter().all(|&(id, _, value)| self.may_inline(id, value))).then_some(body)
    }

    fn inline(
        &mut self,
        scope: Scope<'_, 't>,
        whole: &'t Expression,
        call: &'t Reference,
        body: &FunctionBody<'t>,
    ) -> Option<NodeId> {
        let (tree, resolved, mut bindings) = (self.values.tree, self.values.resolved, BTreeMap::new());
        for (position, argument) in call.arguments().enumerate() {
            let index =
                argument.dummy_index(position, body.dummies.iter().map(|&name| tree.names.text(name)), &tree.names);
            let dummy = index.and_then(|index| resolved.symbol_at(body.assignments[0].0, *body.dummies.get(index)?));
            let is_scalar = |&dummy: &SymbolId| {
                resolved.symbol(dummy).shape.is_none()
                    && resolved.symbol(dummy).type_.is_none_or(|type_| type_.derived().is_none())
            };
            if let Some((dummy, actual)) = dummy.filter(is_scalar).zip(argument.expression()) {
                bindings.insert(canonical_symbol(resolved, dummy), self.expression(scope, actual)?);
            }
        }
        let (position, mut result) = (scope.position.filter(|_| body.is_statement_function), None);
        for &(statement, target, value) in &body.assignments {
            let context = ExpressionContext { statement, ..scope.context };
            let inner =
                Scope { context, position, call: scope.call.or(Some(whole.span)), bindings: &bindings, ..scope };
            let value = self.term(inner, value, false)?;
            let value = self.converted(value, is_integer(inner, target))?;
            bindings.extend(resolved.symbol_at(statement, target.parts[0].name.name).map(|symbol| (symbol, value)));
            result = Some(value);
        }
        self.copy(result?, whole.span)
    }
}
