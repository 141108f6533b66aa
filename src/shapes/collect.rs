//! Computes the shapes of expressions, and collects their shape and bounds obligations.

use camfort_diagnostics::Rule;
use camfort_math::symbolic::{
    Condition, SymbolicVariable, Term, any_variable, constant, difference, maximum, product, quotient, sum,
};
use camfort_semantics::flow::selector_of;
use camfort_semantics::names::PartClass;
use camfort_source::{Span, limits};
use camfort_syntax::{
    Argument, ArgumentList, ArgumentValue, BinaryOperator, Expression, ExpressionKind, ImpliedDo, Operations, Part,
    Reference, UnaryOperator,
};

use super::rules;
use crate::forward::{
    Amount, Anomaly, LoopRegionId, Obligation, Point, StatementObligations, Subject, Tolerance, constant_step,
    extent_between, extent_product, result_shape, term_variables,
};

/// The maximum number of operands of `.and.` or `.or.` that guard a later operand individually. More are combined into
/// one condition.
const MAX_OPERAND_GUARDS: usize = 60;

/// The extents of an expression: empty for a scalar, `None` if they are unknown.
pub(super) type Extents = Option<Vec<Term>>;

/// Collects the proof obligations of one statement, such as that each subscript is within its bounds.
#[derive(Default)]
pub(super) struct ObligationCollector {
    pub obligations: StatementObligations,
    /// The conditions under which the subexpression that is being visited is evaluated.
    guard: Vec<Condition>,
    /// The loops within the statement, such as implied DOs, that enclose the subexpression that is being visited.
    regions: Vec<LoopRegionId>,
    /// Whether the subexpression that is being visited is inside an operand of a binary operation.
    pub is_in_operation: bool,
}

impl ObligationCollector {
    /// Adds the obligation that `condition` holds at `span`. Does nothing if `condition` is `None`.
    pub(super) fn require(&mut self, rule: &'static Rule, span: Span, condition: Option<Condition>, subject: Subject) {
        self.require_with_tolerance(rule, span, condition, subject, None);
    }

    /// Adds the obligation that the `available` size is at least the `required` size.
    pub(super) fn require_size(&mut self, rule: &'static Rule, span: Span, available: Amount, required: Amount) {
        let condition = Condition::at_most(&required.number, &available.number);
        self.require(rule, span, condition, Subject::Sizes { available, required });
    }

    /// Adds an obligation, with the reason why a violation may be harmless, if there is one.
    pub(super) fn require_with_tolerance(
        &mut self,
        rule: &'static Rule,
        span: Span,
        condition: Option<Condition>,
        subject: Subject,
        tolerance: Option<Tolerance>,
    ) {
        let Some(condition) = condition else { return };
        let guard = self.guard();
        if condition != Condition::True {
            let regions = self.regions.clone();
            self.obligations.obligations.push(Obligation { rule, span, guard, condition, regions, subject, tolerance });
        }
    }

    /// Runs `visit` on a part of the statement that is executed only if `condition` holds.
    pub(super) fn under_condition<R>(&mut self, condition: Condition, visit: impl FnOnce(&mut Self) -> R) -> R {
        self.guard.push(condition);
        let result = visit(self);
        self.guard.pop();
        result
    }

    /// Visits a part of the statement that is inside an implied DO or another loop of the same statement.
    pub(super) fn inside_loop<R>(
        &mut self,
        point: &mut Point<'_, '_>,
        visit: impl FnOnce(&mut Self, &mut Point<'_, '_>, LoopRegionId) -> R,
    ) -> R {
        let region = point.unit.store.add_local_region(point.region());
        point.enclosing_loops.push(region);
        self.regions.push(region);
        let bound = point.bound_names.len();
        let result = visit(self, point, region);
        point.bound_names.truncate(bound);
        self.regions.pop();
        point.enclosing_loops.pop();
        result
    }

    /// Returns the condition under which the current subexpression is evaluated, assuming that the statement is
    /// reached.
    pub(super) fn guard(&self) -> Condition {
        Condition::all(self.guard.iter().cloned())
    }

    /// Records and returns an anomaly: suspicious code that is intended only if `harmless_if` holds. Anomalies inside
    /// an implied DO or another loop of the statement are ignored.
    pub(super) fn record_anomaly(
        &mut self,
        rule: &'static Rule,
        span: Span,
        harmless_if: Condition,
        message: String,
        subjects: Vec<String>,
    ) -> Option<&mut Anomaly> {
        let guard = self.guard();
        let anomaly = Anomaly { rule, span, guard, harmless_if, message, subjects, mitigation: None, doubt: None };
        self.regions.is_empty().then(|| self.obligations.anomalies.push_mut(anomaly))
    }

    /// Collects the obligations of an expression and its subexpressions, and returns the expression's extents.
    pub(super) fn shape(&mut self, point: &mut Point<'_, '_>, expression: &Expression) -> Extents {
        match &expression.kind {
            ExpressionKind::Literal(_) | ExpressionKind::Complex(_) => Some(Vec::new()),
            ExpressionKind::Parenthesised(operand) => self.shape(point, operand),
            ExpressionKind::Unary(operator, operand) => {
                let is_defined = matches!(operator, UnaryOperator::Defined(_)) || point.context().is_derived(operand);
                let shape = self.shape(point, operand);
                self.defined_operation(point, operand);
                if is_defined { None } else { shape }
            }
            ExpressionKind::Binary(operations) => {
                let was_in_operation = std::mem::replace(&mut self.is_in_operation, true);
                let shape = self.operations(point, operations);
                self.is_in_operation = was_in_operation;
                shape
            }
            ExpressionKind::Reference(reference) => self.reference(point, reference, expression.span),
            ExpressionKind::ArrayConstructor { values, .. } => self.value_count(point, values).map(|count| vec![count]),
            ExpressionKind::ImpliedDo(implied_do) => {
                self.implied_do(point, implied_do);
                None
            }
            ExpressionKind::Substring(string, range) => {
                self.shape(point, string);
                self.argument_list(point, range);
                None
            }
            ExpressionKind::Conditional(branches, _) => {
                if let Some((condition, _)) = branches.first() {
                    self.shape(point, condition);
                }
                None
            }
            ExpressionKind::PercentFunction(_, argument) => {
                self.shape(point, argument);
                None
            }
            ExpressionKind::Nil | ExpressionKind::Star | ExpressionKind::Repeat(..) => None,
        }
    }

    /// Collects the obligations of each item in an argument list. Subscript lists are handled elsewhere.
    pub(super) fn argument_list(&mut self, point: &mut Point<'_, '_>, arguments: &ArgumentList) {
        for argument in &arguments.items {
            self.argument(point, argument);
        }
    }

    /// Collects the obligations of an actual argument, and returns the argument's extents.
    pub(super) fn argument(&mut self, point: &mut Point<'_, '_>, argument: &Argument) -> Extents {
        match &argument.value {
            ArgumentValue::Expression(expression) => self.shape(point, expression),
            ArgumentValue::Section(section) => {
                for bound in [&section.lower, &section.upper, &section.stride].into_iter().flatten() {
                    self.shape(point, bound);
                }
                None
            }
            ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted | ArgumentValue::Multiple(_) => None,
        }
    }

    fn operations(&mut self, point: &mut Point<'_, '_>, operations: &Operations) -> Extents {
        // On arrays, `//` is usually a defined operation too.
        let is_defined = point.context().has_defined_operation(operations)
            || operations.rest.iter().any(|(operator, _)| *operator == BinaryOperator::Concatenate);
        let mut result = self.shape(point, &operations.first);
        let mut guards = Vec::new();
        let mut last = &operations.first;
        let mut shape_span = operations.first.span;
        for (operator, operand) in &operations.rest {
            // A logical operation need not evaluate the operands after the one that decides it.
            let shape = if matches!(operator, BinaryOperator::And | BinaryOperator::Or) {
                let condition = point.condition(last);
                guards.push(if *operator == BinaryOperator::And { condition } else { condition.not() });
                if limits::exceeds!(guards.len(), MAX_OPERAND_GUARDS) {
                    let region = point.region();
                    guards = vec![point.unit.store.named_if_long(Condition::all(guards), region)];
                }
                let guard = Condition::all(guards.iter().cloned());
                let first = self.obligations.obligations.len();
                let shape = self.under_condition(guard, |collector| collector.shape(point, operand));
                self.check_short_circuit(point, first, &guards);
                shape
            } else {
                self.shape(point, operand)
            };
            self.defined_operation(point, operand);
            if !is_defined {
                (result, shape_span) = self.add_operand(point, (result, shape_span), (shape, operand.span));
            }
            last = operand;
        }
        if is_defined { None } else { result }
    }

    /// Returns the shape of an elementwise operation.
    pub(super) fn elementwise(
        &mut self,
        point: &Point<'_, '_>,
        operands: impl Iterator<Item = (Extents, Span)>,
    ) -> Extents {
        let result = operands.reduce(|combination, operand| self.add_operand(point, combination, operand));
        result.map_or(Some(Vec::new()), |(shape, _)| shape)
    }

    /// Returns the common shape of the arguments of an elemental procedure. All present arguments must conform (15.9).
    pub(super) fn elemental_arguments(
        &mut self,
        point: &Point<'_, '_>,
        arguments: Vec<(Extents, &Expression)>,
    ) -> Extents {
        let operands = arguments.into_iter().map(|(shape, argument)| match shape {
            Some(_) if may_be_absent(point, argument) => (None, argument.span),
            shape => (shape, argument.span),
        });
        self.elementwise(point, operands)
    }

    /// Adds one operand to an elementwise operation. Returns the shape of the result and the span of the first array
    /// operand, which determines that shape.
    fn add_operand(
        &mut self,
        point: &Point<'_, '_>,
        left: (Extents, Span),
        operand: (Extents, Span),
    ) -> (Extents, Span) {
        let is_array = |shape: &Extents| shape.as_ref().is_some_and(|shape| !shape.is_empty());
        let shape_span = if is_array(&left.0) { left.1 } else { operand.1 };
        let are_arrays = is_array(&left.0) && is_array(&operand.0);
        let with_text = |(shape, span)| (shape, if are_arrays { point.text(span) } else { String::new() });
        (self.require_conformance(&rules::SHAPES_DIFFER, operand.1, with_text(left), with_text(operand)), shape_span)
    }

    /// Adds the obligation that two operands of an elementwise operation have the same shape, and returns that shape.
    pub(super) fn require_conformance(
        &mut self,
        rule: &'static Rule,
        span: Span,
        (left, left_text): (Extents, String),
        (right, right_text): (Extents, String),
    ) -> Extents {
        let (left, right) = match (left, right) {
            (Some(left), Some(right)) => (left, right),
            // An operand of unknown shape may be an array.
            (Some(shape), None) | (None, Some(shape)) if !shape.is_empty() => return Some(shape),
            (Some(_), None) | (None, Some(_) | None) => return None,
        };
        if left.is_empty() {
            return Some(right);
        }
        if right.is_empty() || left.len() != right.len() {
            return Some(left);
        }
        for (index, (left_extent, right_extent)) in left.iter().zip(&right).enumerate() {
            let subject = Subject::Shapes {
                left: (left_text.clone(), left_extent.clone()),
                right: (right_text.clone(), right_extent.clone()),
                dimension: index + 1,
            };
            self.require(rule, span, Condition::equal(left_extent, right_extent), subject);
            self.obligations.operand_extents.extend([left_extent.clone(), right_extent.clone()]);
        }
        Some(left)
    }

    fn reference(&mut self, point: &mut Point<'_, '_>, reference: &Reference, span: Span) -> Extents {
        if point.bound_value(reference).is_some() || point.unit.code.resolved.is_parameter_inquiry(reference) {
            return Some(Vec::new());
        }
        let classes = point.classes(reference);
        if let ([PartClass::Intrinsic], Some((function, arguments))) =
            (classes.as_slice(), point.context().intrinsic(reference))
        {
            return self.intrinsic(point, function, arguments, span);
        }
        self.substring(point, reference, &classes, span);
        self.record_string_access(point, reference, span);
        let mut shape: Extents = Some(Vec::new());
        for (index, (part, class)) in reference.parts.iter().zip(&classes).enumerate() {
            let part_shape = match class {
                PartClass::Array { rank: 1.. } => self.array_part(point, reference, index, span),
                PartClass::Scalar if index == 0 && has_unknown_rank(point, reference) => None,
                PartClass::Scalar | PartClass::Constant => Some(Vec::new()),
                PartClass::Substring => {
                    part.lists.iter().for_each(|list| self.argument_list(point, list));
                    Some(Vec::new())
                }
                PartClass::Function if reference.parts.len() == 1 => self.function(point, reference, part),
                PartClass::Function => {
                    part.lists.iter().for_each(|list| self.argument_list(point, list));
                    self.procedure_reference(point, reference);
                    None
                }
                PartClass::Array { .. }
                | PartClass::StatementFunction
                | PartClass::Intrinsic
                | PartClass::StructureConstructor
                | PartClass::Unknown => {
                    part.lists.iter().for_each(|list| self.argument_list(point, list));
                    None
                }
            };
            shape = match (shape, part_shape) {
                (Some(prefix_extents), Some(part_extents)) if prefix_extents.is_empty() => Some(part_extents),
                (Some(prefix_extents), Some(part_extents)) if part_extents.is_empty() => Some(prefix_extents),
                _ => None,
            };
        }
        shape
    }

    /// Collects the obligations of a reference to a non-intrinsic function, and returns the extents of the result.
    fn function(&mut self, point: &mut Point<'_, '_>, reference: &Reference, part: &Part) -> Extents {
        let mut shapes = Vec::new();
        for argument in part.lists.iter().flat_map(|list| &list.items) {
            let shape = self.argument(point, argument);
            shapes.extend(argument.expression().map(|actual| (shape, actual)));
        }
        self.procedure_reference(point, reference);
        match point.variable(reference)?.kind.interface() {
            Some(interface) if interface.is_elemental => self.elemental_arguments(point, shapes),
            Some(interface) if interface.result.as_ref().is_some_and(|result| result.shape.is_none()) => {
                Some(Vec::new())
            }
            _ => result_shape(point, reference),
        }
    }

    /// Visits the items of an array constructor or implied DO, and returns their total number of elements.
    fn value_count(&mut self, point: &mut Point<'_, '_>, items: &[Expression]) -> Option<Term> {
        let mut count = Some(constant(0));
        for item in items {
            let item_count = if let ExpressionKind::ImpliedDo(implied_do) = &item.kind {
                self.implied_do(point, implied_do)
            } else {
                self.shape(point, item).and_then(|shape| extent_product(&shape))
            };
            count = count.zip(item_count).and_then(|(count, addend)| sum(&count, &addend));
        }
        count
    }

    /// Visits an implied DO and returns its number of values, if every iteration yields the same number.
    pub(super) fn implied_do(&mut self, point: &mut Point<'_, '_>, implied_do: &ImpliedDo) -> Option<Term> {
        let (lower, upper) = (point.integer(&implied_do.lower), point.integer(&implied_do.upper));
        let step = implied_do.step.as_ref().map_or(Some(1), |step| constant_step(point, step));
        let name = implied_do.variable.name;
        let trip_count = step.and_then(|step| section_extent(&lower, &upper, step));
        let (count_per_iteration, counter_variables) = self.inside_loop(point, |collector, point, region| {
            let text = point.unit.code.tree.names.text(name).to_owned();
            let (range, value) = point.unit.store.add_counter(region, text, lower, upper, step);
            let variables = term_variables(&value);
            point.bound_names.push((name, value));
            (collector.under_condition(range, |collector| collector.value_count(point, &implied_do.items)), variables)
        });
        let count_per_iteration = count_per_iteration?;
        let mut varies = |variable| counter_variables.contains(&variable) || is_from_inner_loop(point, variable);
        if any_variable(&count_per_iteration, &mut varies) {
            return None;
        }
        product(&trip_count?, &count_per_iteration)
    }
}

/// Returns whether an actual argument may be absent, because it is an OPTIONAL dummy argument of the caller.
fn may_be_absent(point: &Point<'_, '_>, actual: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &actual.kind else { return false };
    reference.as_name().is_some() && point.variable(reference).is_some_and(|variable| variable.is_optional)
}

/// Returns whether a reference begins with an associate name whose selector has an unknown rank.
fn has_unknown_rank(point: &Point<'_, '_>, reference: &Reference) -> bool {
    let (tree, resolved) = (point.unit.code.tree, point.unit.code.resolved);
    let selector = point.symbol(reference).and_then(|symbol| selector_of(tree, resolved, symbol));
    selector.is_some_and(|(statement, selector)| resolved.rank(tree, statement, selector).is_none())
}

/// Returns whether a variable was created in a finished loop inside the current statement, such as an implied DO.
fn is_from_inner_loop(point: &Point<'_, '_>, variable: SymbolicVariable) -> bool {
    let id = point.unit.store.variables.info(variable).region;
    let region = &point.unit.store.regions[id];
    region.first > region.last && !point.enclosing_loops.contains(&id)
}

/// Returns the number of elements of a section, or of iterations of a loop.
pub(super) fn section_extent(first: &Term, last: &Term, stride: i64) -> Option<Term> {
    match stride {
        1 => extent_between(first, last),
        -1 => extent_between(last, first),
        _ => {
            let distance = difference(last, first)?.checked_add_constant(stride)?;
            maximum(vec![constant(0), quotient(&distance, &constant(stride))?])
        }
    }
}
