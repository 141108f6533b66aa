//! Builds the followed formula of a statement or of a procedure's result, with the conditions that lead there.

use std::collections::BTreeSet;
use std::hash::BuildHasher;
use std::rc::Rc;

use camfort_math::operator::Rational;
use camfort_semantics::expression::Operator;
use camfort_semantics::flow::{FlowPosition, may_jump};
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_semantics::procedures::FileProcedures;
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Association, BinaryOperator, ConstructKind, StatementKind, UnitId};
use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

use super::reaching::{Slot, is_exit};
use super::{Detail, Splice, SplicedAssignment, has_only_its_name};
use crate::computations::lower::{LoweredStatement, ScalarUse};
use crate::computations::ranges::MAX_UNROLLED;
use crate::computations::subscript::{ArrayReference, Subscript};
use crate::computations::summarise::return_positions;
use crate::computations::unit::UnitContext;
use crate::formula::{Function, Node, NodeId, Operation, Symbol};
use crate::indices::{Distance, ValueContext};

/// Returns the followed formula of a statement at a position, and the positions of the statements that flow into it.
/// The local `arrays` are not followed. Returns `None` if the formula is too large, or a GO TO may pass the statement.
pub(in crate::computations) fn follow_statement(
    unit: &UnitContext<'_>,
    root: FlowPosition,
    statement: &LoweredStatement,
    arrays: BTreeSet<SymbolId>,
    uses_set_up: bool,
) -> Option<(SplicedAssignment, Vec<FlowPosition>)> {
    let mut splice = Splice::new(unit, root, Detail::Followed);
    (splice.following.kept_arrays, splice.following.omits_set_up) = (arrays, !uses_set_up);
    let flow = unit.values.flow;
    let body = flow.loops.innermost(root).map(|id| flow.positions_of(id));
    let body = body.unwrap_or(FlowPosition::default()..=flow.statements.last_idx());
    if splice.has_hidden_flow(*body.start(), *body.end()) {
        return None;
    }

    let value = splice.statement(statement, root, &Distance::new())?;
    let parts = Vec::from_iter(std::mem::take(&mut splice.following.parts));
    // Most conditions around a statement are options, which the tests ignore.
    splice.following.omits_set_up = true;
    splice.guarded(value, *body.start())?;
    Some((splice.finish(), parts))
}

/// Returns the followed formula of the value that a procedure leaves in a scalar.
pub(in crate::computations) fn follow_result(unit: &UnitContext<'_>, symbol: SymbolId) -> Option<SplicedAssignment> {
    let values = &unit.values;
    let end = values.flow.statements.last_idx();
    let mut splice = Splice::new(unit, end, Detail::Followed);
    let returns = Vec::from_iter(return_positions(unit));
    if splice.has_hidden_flow(FlowPosition::default(), end)
        || returns.iter().any(|&at| values.flow.loops.innermost(at).is_some())
    {
        return None;
    }

    let name = Symbol::variable(values.tree.names.text(values.resolved.symbol(symbol).name));
    let variable = values.flow.effects.variables.get(symbol, Vec::new());
    let mut operands = Vec::new();
    for &position in &returns {
        if Some(&position) != returns.last() {
            let conditions = splice.conditions_around(position)?;
            operands.push(splice.logical(Operator::Intrinsic(BinaryOperator::And), conditions)?);
        }
        let node = Node::new(Operation::Number, values.statement(position).span, values.is_integer(symbol));
        operands.push(splice.followed_scalar(node, &name, ScalarUse { symbol, variable, position })?);
    }
    splice.choice(operands)?;
    Some(splice.finish())
}

/// Returns whether a variable is a local array that is small enough for its elements to be followed.
pub(in crate::computations) fn is_small_local(procedures: &FileProcedures<'_>, unit: UnitId, symbol: SymbolId) -> bool {
    let array = procedures.resolved.symbol(symbol);
    let Some(shape) = array.shape.as_ref().filter(|shape| !shape.bounds.is_empty()) else { return false };
    let mut extents = shape.bounds.iter().map(|bounds| bounds.upper?.checked_sub(bounds.lower?)?.checked_add(1));
    let size = extents.try_fold(1_i64, |size, extent| size.checked_mul(extent?));
    size.is_some_and(|size| size <= MAX_UNROLLED) && procedures.is_local(unit, array)
}

impl Splice<'_, '_> {
    /// Returns whether control or the elements of a small local array may pass between two positions in a way that the
    /// constructs and the assignments do not show.
    fn has_hidden_flow(&self, first: FlowPosition, last: FlowPosition) -> bool {
        let ValueContext { tree, flow, .. } = self.values;
        flow.statements[first..=last].iter().zip(first.index()..).any(|(&id, position)| {
            let is_local_array = |association: &Association| {
                let context = self.values.expression_context(FlowPosition::new(position));
                let symbol = as_reference(&association.selector).and_then(|selector| context.first_symbol(selector));
                symbol.is_some_and(|symbol| is_small_local(self.unit.functions.procedures, flow.unit, symbol))
            };
            let kind = tree.statements[id].kind.executed_statement();
            may_jump(tree, id)
                || matches!(kind, StatementKind::Exit(Some(_)) | StatementKind::Entry { .. })
                || matches!(kind, StatementKind::Associate(associations) if associations.iter().any(is_local_array))
        })
    }

    /// Adds the value of the root, under the conditions on which it runs in the block that starts at a position.
    fn guarded(&mut self, mut value: NodeId, start: FlowPosition) -> Option<NodeId> {
        let (values, loops) = (self.values, &self.values.flow.loops);
        let mut conditions = self.conditions_around(self.root)?;
        for position in (start.index()..self.root.index()).map(FlowPosition::new) {
            let kind = values.statement(position).kind.executed_statement();
            if is_exit(kind) && loops.innermost(position) == loops.innermost(self.root) {
                let causes = self.conditions_around(position)?;
                let is_taken = self.logical(Operator::Intrinsic(BinaryOperator::And), causes)?;
                conditions.push(self.logical(Operator::Not, vec![is_taken])?);
            }
        }
        for condition in conditions {
            if self.facts[condition].is_varying {
                value = self.operation(Operation::Opaque(Function::Guard, vec![condition, value]))?;
            }
        }
        self.operation(Operation::Sum(SmallVec::from([value])))
    }

    /// Returns the conditions that hold if a statement or its action runs, as far as they are in its innermost loop.
    fn conditions_around(&mut self, position: FlowPosition) -> Option<Vec<NodeId>> {
        let (tree, flow) = (self.values.tree, self.values.flow);
        let statement = flow.statements[position];
        let mut conditions = Vec::from_iter(self.condition(position)?);
        for construct in tree.constructs_around(statement).take_while(|construct| construct.kind != ConstructKind::Do) {
            if !matches!(construct.kind, ConstructKind::If | ConstructKind::SelectCase) {
                continue;
            }
            let own_header = *construct.headers.iter().rfind(|&&header| header <= statement)?;
            let own = self.condition(flow.position(own_header)?)?;
            // CASE DEFAULT need not be the last block.
            let rivals = construct.headers.iter().filter(|&&header| header < own_header || own.is_none());
            for &header in rivals {
                if let Some(rival) = self.condition(flow.position(header)?)? {
                    conditions.push(self.logical(Operator::Not, vec![rival])?);
                }
            }
            conditions.extend(own);
        }
        Some(conditions)
    }

    /// Adds an operation that no one expression of the source stands for.
    pub(super) fn operation(&mut self, operation: Operation) -> Option<NodeId> {
        self.folded(Node::new(operation, self.values.statement(self.root).span, false))
    }

    fn logical(&mut self, operator: Operator, operands: Vec<NodeId>) -> Option<NodeId> {
        self.operation(Operation::Opaque(Function::Operators(vec![operator]), operands))
    }

    /// Adds the first value whose condition holds, given the operands of [`Function::Conditional`].
    pub(super) fn choice(&mut self, operands: Vec<NodeId>) -> Option<NodeId> {
        self.operation(Operation::Opaque(Function::Conditional, operands))
    }

    /// Simplifies a choice or a condition whose outcome is known, so that the reads of a dead branch do not count.
    pub(super) fn decide(&self, node: &mut Node) {
        let Operation::Opaque(function, operands) = &mut node.operation else { return };
        let truth = |operand: &NodeId| self.facts[*operand].value.map(|value| value > Rational::ZERO);
        let outcome = match (&*function, &operands[..]) {
            (Function::Conditional, [branches @ .., last]) => {
                let (mut open, mut last) = (Vec::new(), *last);
                for &[condition, value] in branches.as_chunks().0 {
                    match truth(&condition) {
                        Some(true) => {
                            last = value;
                            break;
                        }
                        Some(false) => {}
                        None => open.extend([condition, value]),
                    }
                }
                if open.is_empty() {
                    node.operation = Operation::Sum(SmallVec::from([last]));
                } else {
                    *operands = [open, vec![last]].concat();
                }
                return;
            }
            (Function::Intrinsic("present"), &[argument]) => self.presence(argument),
            (Function::Operators(operators), operands) => match (&operators[..], operands) {
                ([Operator::Not], [operand]) => truth(operand).map(|is_true| !is_true),
                ([Operator::Intrinsic(operator @ (BinaryOperator::And | BinaryOperator::Or))], _) => {
                    let decisive = *operator == BinaryOperator::Or;
                    let is_decided = operands.iter().any(|operand| truth(operand) == Some(decisive));
                    let is_known = is_decided || operands.iter().all(|operand| truth(operand).is_some());
                    is_known.then_some(is_decided == decisive)
                }
                ([Operator::Intrinsic(operator)], &[left, right]) if operator.is_relational() => {
                    let numbers = self.facts[left].value.zip(self.facts[right].value);
                    numbers.map(|(left, right)| operator.holds(Some(left.cmp(&right))))
                }
                _ => None,
            },
            _ => None,
        };
        if let Some(is_true) = outcome {
            (node.operation, node.coefficient) = (Operation::Number, i128::from(is_true).into());
        }
    }

    /// Returns whether the argument with a value is present, unless it is an optional one of this procedure.
    fn presence(&self, mut value: NodeId) -> Option<bool> {
        while let Operation::Sum(terms) = &self.nodes[value].operation
            && let [term] = terms[..]
        {
            value = term;
        }
        let scalar = self.scalars.iter().find(|(node, _)| *node == value);
        if scalar.is_some_and(|(_, scalar)| self.values.resolved.symbol(scalar.symbol).is_optional) {
            return None;
        }
        Some(!matches!(self.nodes[value].operation, Operation::Opaque(Function::Unassigned, _)))
    }

    /// Adds a use of a scalar variable or named constant.
    pub(super) fn followed_scalar(&mut self, node: Node, name: &Symbol, scalar: ScalarUse) -> Option<NodeId> {
        let (values, ScalarUse { symbol, position, .. }) = (self.values, scalar);
        if let Some(counter) = self.following.counter(symbol) {
            return self.push(Node {
                operation: Operation::Number,
                coefficient: node.coefficient * Rational::from(i128::from(counter)),
                ..node
            });
        }
        if values.is_loop_counter(position, symbol) {
            return self.scalar(node, name, scalar, &Distance::new());
        }

        let component = name.part_names().into_iter().skip(1).last();
        let is_outdated = node.is_outdated || self.is_outdated(symbol, component, position, &Distance::new());
        let node = Node { is_outdated, ..node };
        let is_whole = component.is_none()
            && matches!(values.resolved.symbol(symbol).kind, SymbolKind::Variable | SymbolKind::Parameter(_));
        let slot = Slot::scalar(scalar, name, node.is_integer);
        let value = match self.last_named_change(&slot, values.flow.statements.next_idx()) {
            Some(_) => Some(self.value_before(&slot, position)?),
            None if is_whole => self.stored_value(symbol, &[], position, node.span),
            None => None,
        };
        match value {
            Some(value) => self.push(Node { operation: Operation::Named(name.clone(), value), identity: 0, ..node }),
            None => self.input(node, name, scalar),
        }
    }

    /// Adds a scalar that has the value with which the unit was entered.
    pub(super) fn input(&mut self, node: Node, name: &Symbol, scalar: ScalarUse) -> Option<NodeId> {
        self.scalars.push((self.nodes.next_idx(), scalar));
        let identity = FxBuildHasher.hash_one(scalar.symbol);
        self.push(Node { operation: Operation::Symbol(name.clone()), identity, ..node })
    }

    /// Adds an array reference. An element of a small local array is replaced by its definition.
    pub(super) fn followed_element(
        &mut self,
        node: Node,
        read: &Rc<ArrayReference>,
        position: FlowPosition,
    ) -> Option<NodeId> {
        let (array, flow) = (read.array.symbol, self.values.flow);
        let is_followed = read.array.components.is_empty()
            && is_small_local(self.unit.functions.procedures, flow.unit, array)
            && flow.effects.changes_anywhere(array)
            && !self.following.kept_arrays.contains(&array);
        if is_followed {
            let variable = self.values.resolved.symbol(array);
            let indices = read.subscripts.iter().map(Subscript::as_constant).collect::<Option<_>>();
            if let Some(indices) = indices.filter(|_| has_only_its_name(variable) && !variable.in_common) {
                let value = self.value_before(&Slot::element(array, indices), position)?;
                return self.push(Node { operation: Operation::Sum(SmallVec::from([value])), ..node });
            }
            // An array that changes with the root is a part of its formula, and not another field.
            if flow.loops.innermost(self.root).is_none_or(|id| flow.changes_in(id, array)) {
                return self.unfollowed(node.span);
            }
        }
        self.element(node, read, position, &Distance::new())
    }
}
