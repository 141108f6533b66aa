//! Assignments, with or without a mask: `=`, WHERE and FORALL.

use std::rc::Rc;

use camfort_semantics::names::SymbolKind;
use camfort_syntax::*;

use super::actual::Actual;
use super::callee::Callee;
use super::flow::Indices;
use super::lowered::{Designator, Node, NodeKind};
use super::memory::{Referent, SlotId, Storage, View, bounds_from_one};
use super::operators::is_numeric;
use super::records::Copying;
use super::references::Designated;
use super::world::Event;
use super::{Machine, Result, World};
use crate::execution::HaltKind;
use crate::value::{Data, Operand, Type, Value};

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Executes an assignment statement.
    pub(crate) fn assign(&mut self, target: &'p Reference, value: &'p Expression) -> Result<()> {
        let assignment = self.assignment(target, value);
        let target = &assignment.target;
        let symbol = target.head.as_ref().map(|head| self.file.names.symbol(head.symbol));
        if let Some(symbol) = symbol
            && (symbol.is_doubtful
                || symbol.type_.is_none() && !matches!(symbol.kind, SymbolKind::AssociateName { .. }))
        {
            let name = self.file.text(symbol.name);
            return self.not_modelled(format!("an assignment to '{name}', whose declaration is missing,"));
        }
        let mut operand = Operand::NONE;
        let variable = self.evaluate_source(&assignment.value, &mut operand)?;
        if let (None, Operand::Scalar(number)) = (&variable, &operand)
            && number.data.is_number()
            && let Some(location) = self.locate(target)?
            && is_numeric(location.view.type_)
        {
            self.accept(&location)?;
            return self.store_at(&location.view, 0, location.address(), number.clone());
        }
        self.assign_source(target, variable.unwrap_or(Referent::Value(operand)), value)
    }

    /// Evaluates the right side of an assignment into `result`, or else returns the variable that it denotes.
    #[inline(always)]
    fn evaluate_source(&mut self, source: &Node<'p>, result: &mut Operand) -> Result<Option<Referent<'p>>> {
        let NodeKind::Reference(designator) = &source.kind else {
            return self.evaluate_into(source, result).map(|()| None);
        };
        if !source.is_watched
            && let Some(location) = self.locate(designator)?
            && is_numeric(location.view.type_)
            && self.memory.cell(location.address()).is_some_and(|cell| cell.value.data.is_number())
        {
            self.accept(&location)?;
            *result = Operand::Scalar(self.load_at(&location.view, location.address())?);
            return Ok(None);
        }
        match self.refer_node(source)? {
            Referent::Value(value) => *result = value,
            variable => return Ok(Some(variable)),
        }
        Ok(None)
    }

    /// Completes an assignment of any kind, after its right side has been evaluated.
    #[inline(never)]
    fn assign_source(&mut self, target: &Designator<'p>, source: Referent<'p>, value: &'p Expression) -> Result<()> {
        let (target, source) = match (self.designate(target)?, source) {
            (Designated::Element(array, position), Referent::Value(Operand::Scalar(value)))
                if is_numeric(array.type_) && value.data.is_number() =>
            {
                return self.store_at(&array, 0, array.address_at(position), value);
            }
            (target, source) => (target.into(), self.without_result_bounds(value, source)),
        };
        if matches!(target, Referent::Value(_) | Referent::Procedure(_)) {
            return self.not_modelled("an assignment to this target");
        }
        let Some(callee) = self.defined_assignment(&target, &source, value)? else {
            return self.assign_referent(target, source, Copying::Assignment);
        };

        let mut actuals = assignment_arguments(&target, &source);
        // The right side counts as parenthesised, so `c(3:6) = c(1:4)` passes a copy.
        if self.overlap(&target, &source) {
            let value = self.value_of(source)?;
            actuals[1].referent = Referent::Value(self.detach(value)?);
        }
        self.invoke(&callee, actuals, false).map(drop)
    }

    /// Returns the subroutine that defines an assignment. None can redefine the intrinsic ones of table 10.8.
    fn defined_assignment(
        &mut self,
        target: &Referent<'p>,
        source: &Referent<'p>,
        value: &'p Expression,
    ) -> Result<Option<Callee<'p>>> {
        let [(left, rank), (right, source_rank)] =
            [target, source].map(|referent| self.describe(referent).unwrap_or((Type::Unknown, 0)));
        let is_intrinsic = match (left, right) {
            (Type::Derived(_), _) | (_, Type::Derived(_)) => false,
            (Type::Unknown, _) | (_, Type::Unknown) => true,
            _ if source_rank != 0 && source_rank != rank => false,
            (Type::Logical, Type::Logical) | (Type::Character(_), Type::Character(_)) => true,
            _ => is_numeric(left) && is_numeric(right),
        };
        if is_intrinsic {
            return Ok(None);
        }
        let mut actuals = assignment_arguments(target, source);
        actuals[1].expression = Some(value);
        self.overload("=", &actuals)
    }

    /// Evaluates the value and the target of an assignment in WHERE or FORALL.
    fn deferred_assignment(&mut self, target: &'p Reference, value: &'p Expression) -> Result<(Referent<'p>, Operand)> {
        let source = Referent::Value(self.evaluate(value)?);
        let target = self.refer(&target.parts)?;
        if self.defined_assignment(&target, &source, value)?.is_some() {
            return self.not_modelled("a defined assignment in WHERE or FORALL");
        }
        let value = self.value_of(source)?;
        Ok((target, self.detach(value)?))
    }

    /// Gives a variable a value by the rules of intrinsic assignment.
    pub(super) fn assign_referent(
        &mut self,
        target: Referent<'p>,
        source: Referent<'p>,
        copying: Copying,
    ) -> Result<()> {
        // If `a = b` allocates `a`, it takes the lower bounds of `b`, which the value alone lacks.
        let whole_source = if let Referent::Whole(_) = source { Some(self.view_of(&source)?) } else { None };
        let mut value = self.value_of(source)?;
        if let Referent::Whole(slot) = target
            && self.memory.slots[slot].storage == Storage::Allocatable
        {
            self.reallocate(slot, &value, whole_source.as_deref())?;
        }

        let view = self.view_of(&target)?;
        // Objects are held by reference, so `p(2:n) = p(1:n-1)` must copy them before any is overwritten.
        if !view.dimensions.is_empty() {
            value = self.detach(value)?;
        }
        if view.type_ == Type::Unknown && value.type_() != Type::Unknown {
            return self.not_modelled("an assignment to a variable whose declaration is missing");
        }
        self.store_all(&view, &value, None, copying)
    }

    /// Returns whether two variables may have an element in common.
    fn overlap(&self, first: &Referent<'p>, second: &Referent<'p>) -> bool {
        let spans = [first, second].map(|referent| self.memory.cells_of(referent).map(|view| view.span()));
        matches!(spans, [Some(one), Some(other)] if one.start < other.end && other.start < one.end)
    }

    /// Allocates the target of an assignment again, if it does not have the shape, length or type of the value.
    fn reallocate(&mut self, id: SlotId, value: &Operand, whole_source: Option<&View>) -> Result<()> {
        let slot = self.memory.slots[id].clone();

        let type_ = if slot.has_flexible_type() { value.type_() } else { slot.declared_type };
        let present = slot.allocated_view().cloned();
        let mut bounds = bounds_from_one(value.shape());
        if let Some(view) = &present {
            W::observe(self, Event::WholeAssignment(id));
            let shape = self.shape(view);
            // An invented array is meant to conform, unless the statement changes its size on purpose.
            let mut conforms = |(&extent, &other)| {
                let difference = self.forms.difference(extent, other);
                difference.value == 0 || !slot.is_reassociated && difference.form.has_terms() && other.form.has_terms()
            };
            if view.type_ == type_ && shape.iter().zip(value.shape()).all(&mut conforms) {
                return Ok(());
            }
        }

        // `a = 0` keeps the bounds of `a`, and `a = b` takes the bounds of `b`.
        let model = if value.shape().is_empty() { present.as_deref() } else { whole_source };
        if let Some(model) = model {
            bounds = model.bounds();
        }
        if bounds.len() == slot.rank {
            let view = self.new_view(type_, &bounds)?;
            self.associate(id, Some(view), crate::trace::Trace::NONE);
        }
        Ok(())
    }

    pub(crate) fn store_all(
        &mut self,
        view: &View,
        value: &Operand,
        mask: Option<&Operand>,
        copying: Copying,
    ) -> Result<()> {
        if view.dimensions.is_empty() {
            return match value {
                Operand::Scalar(value) => self.copy_element(view, 0, value.clone(), copying),
                Operand::Array(_) => self.fault("an array is assigned to a scalar"),
            };
        }
        let shape = self.shape(view);
        self.require_conformance(&shape, value.shape())?;
        self.require_conformance(&shape, mask.map_or(&[], Operand::shape))?;
        self.spend(view.length())?;
        for index in 0..view.length() {
            let mut element = value.element(index);
            if let Some(Value { data, trace }) = mask.map(|mask| mask.element(index)) {
                match data {
                    Data::Logical(true) => {}
                    Data::Logical(false) => continue,
                    // With an undefined mask, it is unknown whether the element has its old value or the new one.
                    _ => element.data = Data::Undefined(view.type_),
                }
                element.trace = self.traces.select(element.trace, trace);
            }
            self.copy_element(view, index, element, copying)?;
        }
        Ok(())
    }

    /// Evaluates the mask of the present WHERE or ELSEWHERE. Returns the elements of `pending` that it selects, and the
    /// others.
    fn split_mask(&mut self, mask: &'p Expression, pending: Option<&Operand>) -> Result<[Operand; 2]> {
        let mask = self.evaluate(mask)?;
        let mut elements = Vec::new();
        for value in mask.elements() {
            if let Data::Logical(holds) = value.data {
                self.record_decision(holds, value.trace);
            }
            elements.push(Value { data: value.data.clone(), trace: self.statement_trace(value.trace) });
        }
        let selected = Operand::shaped(mask.shape().to_vec(), elements, Type::Logical);
        let others = self.unary(UnaryOperator::Not, selected.clone())?;
        let Some(pending) = pending else { return Ok([selected, others]) };
        let span = self.file.tree.statements[self.statement].span;
        Ok([
            self.binary(BinaryOperator::And, pending.clone(), selected, span)?,
            self.binary(BinaryOperator::And, pending.clone(), others, span)?,
        ])
    }

    /// Executes a statement or construct under a mask, or a WHERE. Returns its last statement.
    pub(crate) fn execute_masked(
        &mut self,
        id: StatementId,
        kind: &'p StatementKind,
        mask: Option<&Operand>,
    ) -> Result<StatementId> {
        let tree = &*self.file.tree;
        match kind {
            StatementKind::Assignment { target, value } => {
                let (target, value) = match self.deferred_assignment(target, value) {
                    // All elements are evaluated here, but a compiler calls an elemental function only under the mask.
                    Err(halt) if matches!(halt.kind, HaltKind::Fault(_)) && halt.site != self.site() => {
                        return self.not_modelled("a function that fails in WHERE");
                    }
                    evaluated => evaluated?,
                };
                let view = self.view_of(&target)?;
                self.store_all(&view, &value, mask, Copying::Assignment).map(|()| id)
            }
            StatementKind::Where { mask: condition, action } => {
                let [selected, _] = self.split_mask(condition, mask)?;
                self.execute_masked(id, &action.kind, Some(&selected))
            }
            StatementKind::WhereConstruct(condition) => {
                let last = self.construct_at(id)?.last;
                // Each mask is evaluated once, because the body may change its operands: `where (a < 0) a = 0`.
                let [mut selected, mut pending] = self.split_mask(condition, mask)?;
                let mut next = id + 1;
                while next < last {
                    self.begin_statement(next)?;
                    match &tree.statements[next].kind {
                        StatementKind::ElseWhere(Some(condition), _) => {
                            [selected, pending] = self.split_mask(condition, Some(&pending))?
                        }
                        StatementKind::ElseWhere(None, _) => selected = pending.clone(),
                        inner => next = self.execute_masked(next, inner, Some(&selected))?,
                    }
                    next += 1;
                }
                Ok(last)
            }
            _ => self.not_modelled("this statement in WHERE"),
        }
    }

    /// Executes a statement or construct for all values of the indices, or a FORALL. Returns its last statement.
    pub(crate) fn execute_forall(
        &mut self,
        id: StatementId,
        kind: &'p StatementKind,
        outer: &[Indices],
    ) -> Result<StatementId> {
        let tree = &*self.file.tree;
        let (header, action) = match kind {
            StatementKind::Forall { header, action } => (header, Some(&action.kind)),
            StatementKind::ForallConstruct(header) => (header, None),
            StatementKind::Assignment { target, value } => {
                // All values are computed before any is stored, as `forall (i = 2:n) a(i) = a(i-1)` requires.
                let mut assignments: Vec<(Rc<View>, Operand, _)> = Vec::new();
                for indices in outer {
                    self.selectors.clear();
                    self.set_indices(indices);
                    let (target, value) = self.deferred_assignment(target, value)?;
                    if let Referent::Whole(slot) = target
                        && self.memory.slots[slot].storage == Storage::Allocatable
                    {
                        return self.not_modelled("an assignment in FORALL that may allocate");
                    }
                    assignments.push((self.view_of(&target)?, value, self.context()));
                }
                for (view, value, context) in assignments {
                    self.selectors.clear();
                    self.note_selector(context);
                    self.store_all(&view, &value, None, Copying::Assignment)?;
                }
                return Ok(id);
            }
            _ => return self.not_modelled("this statement in FORALL"),
        };

        let (hidden, all_indices) = self.concurrent_indices(header, outer)?;
        let last = if action.is_some() { id } else { self.construct_at(id)?.last };
        if let Some(action) = action {
            self.execute_forall(id, action, &all_indices)?;
        }
        let mut next = id + 1;
        while next < last {
            self.begin_statement(next)?;
            next = self.execute_forall(next, &tree.statements[next].kind, &all_indices)? + 1;
        }
        self.restore(hidden);
        Ok(last)
    }
}

/// Returns the arguments of the subroutine that defines an assignment.
pub(super) fn assignment_arguments<'p>(target: &Referent<'p>, source: &Referent<'p>) -> Vec<Actual<'p>> {
    vec![Actual::positional(target.clone()), Actual { is_definable: false, ..Actual::positional(source.clone()) }]
}
