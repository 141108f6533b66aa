//! Lowers the statements of a [followed](crate::computations::splice) formula: conditions, single elements of array
//! assignments, and the results of calls. `bindings` has the counters of the loops that are being unrolled.

use std::sync::Arc;

use camfort_semantics::expression::Operator;
use camfort_semantics::flow::FlowPosition;
use camfort_syntax::{
    Argument, ArgumentList, BinaryOperator, CaseRange, Expression, Reference, StatementId, StatementKind,
};

use super::alignment::Alignments;
use super::dimension::DimensionKind;
use super::unrolled::at_element;
use super::{LoweredStatement, Lowering};
use crate::computations::function::{
    FollowedSummary, FunctionArray, FunctionDummy, FunctionRead, FunctionSubscript, OutputArgument, SubroutineReads,
    dummy_index,
};
use crate::computations::position::Position;
use crate::computations::returned::ActualValues;
use crate::computations::unit::UnitContext;
use crate::formula::{Function, NodeId, Operation};
use crate::indices::Bindings;

/// The effect of a statement on one variable or element.
pub(crate) enum Change {
    None,
    /// The statement gives it this value.
    Value(LoweredStatement),
    Unknown,
}

/// Lowers one value of the statement at a position.
fn lower_value(
    unit: &UnitContext<'_>,
    position: FlowPosition,
    bindings: &Bindings,
    lower: impl FnOnce(&mut Lowering<'_, '_>) -> Option<NodeId>,
) -> Option<LoweredStatement> {
    let mut lowering = Lowering { unrolls: true, ..Lowering::new(unit, position) };
    let value = lowering.with_bindings(bindings, lower)?;
    // The last node is the result.
    lowering.copy(value, unit.values.statement(position).span);
    if !bindings.is_empty() {
        lowering.number_reads(0);
    }
    Some(lowering.finish(None))
}

/// Lowers the condition of an IF, ELSE IF or CASE statement. Returns `None` for ELSE and CASE DEFAULT.
pub(crate) fn lower_condition(
    unit: &UnitContext<'_>,
    position: FlowPosition,
    bindings: &Bindings,
) -> Option<LoweredStatement> {
    let statement = unit.values.flow.statements[position];
    lower_value(unit, position, bindings, |lowering| lowering.lower_test(statement))
}

/// Lowers the value that the assignment at a position gives to one element of its target.
pub(crate) fn lower_assigned_element(
    unit: &UnitContext<'_>,
    position: FlowPosition,
    bindings: &Bindings,
    indices: &[i64],
) -> Change {
    let Some((target, value)) = unit.values.assignment(position) else { return Change::Unknown };
    let element = Lowering::new(unit, position).with_bindings(bindings, |lowering| lowering.place_in(target, indices));
    let element = match element {
        Some(Some(element)) => element,
        Some(None) => return Change::None,
        None => return Change::Unknown,
    };
    let statement = lower_value(unit, position, bindings, |lowering| {
        let value = lowering.lower_term(value, &at_element(&element), false);
        Some(lowering.convert(value, lowering.is_integer(target)))
    });
    statement.map_or(Change::Unknown, Change::Value)
}

/// A CALL statement whose callee has a followed summary.
pub(crate) struct FollowedCall<'t> {
    position: FlowPosition,
    name: &'t str,
    pub arguments: &'t ArgumentList,
    summary: Arc<SubroutineReads>,
}

impl<'t> FollowedCall<'t> {
    pub(crate) fn at_position(unit: &UnitContext<'t>, position: FlowPosition) -> Option<Self> {
        let context = unit.values.expression_context(position);
        let StatementKind::Call { procedure, .. } = unit.values.statement(position).kind.executed_statement() else {
            return None;
        };
        let [part] = procedure.parts.as_slice() else { return None };
        let location = unit.functions.procedures.location(context.first_symbol(procedure)?)?;
        let FollowedSummary::Subroutine(summary) = unit.functions.followed_summary_at(location)? else { return None };
        let name = context.tree.names.text(part.name.name);
        Some(FollowedCall { position, name, arguments: procedure.last_list()?, summary })
    }

    /// Lowers the value that the call leaves in the actual argument with a number, from 0.
    pub(crate) fn lower_output(&self, unit: &UnitContext<'_>, bindings: &Bindings, number: usize) -> Change {
        let dummy = dummy_index(&self.summary.dummies, number, &self.arguments.items[number], unit.values.tree);
        let result = match dummy.and_then(|dummy| self.summary.outputs.get(dummy)) {
            Some(OutputArgument::Unchanged) => return Change::None,
            Some(OutputArgument::Value(result)) => result,
            Some(OutputArgument::Unknown) | None => return Change::Unknown,
        };
        let span = unit.values.statement(self.position).span;
        let statement = lower_value(unit, self.position, bindings, |lowering| {
            if !lowering.is_expressible_in_caller(result) {
                return None;
            }
            let value = lowering.lower_summarised(result, self.name, self.arguments, span, &Alignments::scalar());
            Some(lowering.push(value, span, false))
        });
        statement.map_or(Change::Unknown, Change::Value)
    }
}

impl Lowering<'_, '_> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "no other statement selects a block by a value")]
    fn lower_test(&mut self, statement: StatementId) -> Option<NodeId> {
        let tree = self.context().tree;
        match &tree.statements[statement].kind {
            StatementKind::If { condition, .. }
            | StatementKind::IfThen(condition)
            | StatementKind::ElseIf(condition, _) => Some(self.lower_expression(condition, &Alignments::scalar())),
            StatementKind::Case { ranges, .. } if !ranges.is_empty() => {
                let opening = tree.constructs_around(statement).next()?.headers[0];
                let StatementKind::SelectCase(selector) = &tree.statements[opening].kind else { return None };
                let selector = self.lower_expression(selector, &Alignments::scalar());
                let tests = ranges.iter().map(|range| self.lower_case_range(selector, range)).collect();
                Some(self.operation(BinaryOperator::Or, tests))
            }
            _ => None,
        }
    }

    fn lower_case_range(&mut self, selector: NodeId, range: &CaseRange) -> NodeId {
        let bounds = match range {
            CaseRange::Value(value) => [Some(value); 2],
            CaseRange::Range(lower, upper) => [lower.as_ref(), upper.as_ref()],
        };
        let mut tests = Vec::new();
        for (bound, operator) in bounds.into_iter().zip([BinaryOperator::GreaterEqual, BinaryOperator::LessEqual]) {
            let Some(bound) = bound else { continue };
            let bound = self.lower_expression(bound, &Alignments::scalar());
            tests.push(self.operation(operator, vec![selector, bound]));
        }
        self.operation(BinaryOperator::And, tests)
    }

    fn operation(&mut self, operator: BinaryOperator, operands: Vec<NodeId>) -> NodeId {
        let span = self.values().statement(self.evaluator.position).span;
        self.push(Operation::Opaque(Function::Operators(vec![Operator::Intrinsic(operator)]), operands), span, false)
    }

    /// Returns the place of an element among those that a left side assigns. The result is `Some(None)` if it is not
    /// one of them, and `None` if that is unknown.
    fn place_in(&self, target: &Reference, indices: &[i64]) -> Option<Option<Vec<Position>>> {
        let dimensions = self.dimensions(target, &self.context().classify(target));
        if dimensions.len() != indices.len() {
            return None;
        }
        let mut extents = self.constant_shape(target).unwrap_or_default().into_iter();
        let mut place = Vec::new();
        for (dimension, &index) in dimensions.into_iter().zip(indices) {
            match dimension.kind {
                DimensionKind::Index(subscript) if subscript.as_constant()? == index => {}
                DimensionKind::Index(_) => return Some(None),
                DimensionKind::Section(range, _) => {
                    let (extent, step) = (extents.next()?, range.step()?);
                    let distance = index.checked_sub(range.first_index()?.form.as_constant()?)?;
                    if distance % step != 0 || !(0..extent).contains(&(distance / step)) {
                        return Some(None);
                    }
                    place.push(Position { index: distance / step, extent });
                }
                DimensionKind::Vector(_) | DimensionKind::Unknown => return None,
            }
        }
        Some(Some(place))
    }

    /// Lowers a callee's read of an argument that is absent, or of a vector at a constant subscript. Such a vector may
    /// be any expression, as in `weno(q(i+2:i-2:-1))`. Returns `None` for other reads.
    pub(super) fn lower_passed_element(
        &mut self,
        read: &FunctionRead,
        dummies: &[FunctionDummy],
        actuals: &[Option<&Expression>],
        values: &ActualValues,
    ) -> Option<NodeId> {
        let FunctionArray::Dummy(dummy) = read.base else { return None };
        let Some(actual) = actuals[dummy] else { return Some(self.unassigned()) };
        let ([FunctionSubscript::Values { values: subscript, .. }], &[Some(lower)], []) =
            (&read.subscripts[..], &dummies[dummy].lower_bounds[..], &read.components[..])
        else {
            return None;
        };
        let [index] = &values.substitute(subscript)?[..] else { return None };
        let index = index.form.as_constant()?.checked_sub(lower)?;
        let context = self.context();
        if context.resolved.rank(context.tree, context.statement, actual) != Some(1) {
            return None;
        }
        Some(self.lower_expression(actual, &at_element(&[Position { index, extent: i64::MAX }])))
    }

    /// Lowers PRESENT of a scalar as a function of its value, which an absent argument lacks.
    pub(super) fn lower_presence(&mut self, whole: &Expression, list: &ArgumentList) -> Option<NodeId> {
        let argument = list.items.first().and_then(Argument::expression)?;
        if !self.context().is_scalar(argument) {
            return None;
        }
        let operand = self.lower_expression(argument, &Alignments::scalar());
        Some(self.push(Operation::Opaque(Function::Intrinsic("present"), vec![operand]), whole.span, false))
    }

    /// Adds the value of an absent argument.
    pub(super) fn unassigned(&mut self) -> NodeId {
        let span = self.values().statement(self.evaluator.position).span;
        self.push(Operation::Opaque(Function::Unassigned, Vec::new()), span, false)
    }
}
