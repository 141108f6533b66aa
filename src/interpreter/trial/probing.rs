//! Records the evaluations of watched operands and statements, and makes the slip of a run.

use std::rc::Rc;

use camfort_math::exact::Exact;
use camfort_semantics::names::PartClass;
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{Expression, ExpressionKind};

use super::source::Source;
use super::{Invention, Machine, Result};
use crate::execution::HaltKind;
use crate::hash::{hash_text, mix};
use crate::machine::World;
use crate::machine::calls::Callee;
use crate::machine::memory::{Slot, View};
use crate::machine::references::Referent;
use crate::probe::{ExpressionId, OperandRole, Probe, Slip};
use crate::trace::{Step, Trace};
use crate::value::{Data, Number, Operand, Type};

impl<'p> Machine<'p> {
    fn probe_at(&self, id: ExpressionId) -> Option<Probe> {
        // A relation between inputs may consist of the same syntax as a changed statement.
        if !self.world.defining.is_empty() {
            return None;
        }
        self.world.probes?.operands.get(&id).copied()
    }

    /// Returns the step of this run's slip, if the slip is in this case of this operand.
    fn slip_in(&self, operand: ExpressionId, present_case: bool) -> Option<i64> {
        match self.world.slip? {
            Slip::Operand { id, case, step } => ((id, case) == (operand, present_case)).then_some(step),
            Slip::Omission(_) => None,
        }
    }

    /// Adds a hash to the present statement's digest, if the statement is watched.
    pub(super) fn add_to_digest(&mut self, hash: u64) {
        let site = self.site();
        if self.world.probes.is_some_and(|probes| probes.statements.contains(&site)) {
            let digest = self.world.execution.digests.entry(site).or_default();
            *digest = mix(*digest, hash);
        }
    }

    /// Records that a run has tested the sign of a real, or whether it is zero.
    pub(super) fn record_comparison(&mut self, difference: Exact) {
        if self.world.probes.is_some() && difference != Exact::ZERO {
            self.world.execution.comparisons.insert(difference.residue());
        }
    }

    /// Records a hazard if a watched statement skips an operand of `.and.` or `.or.` that could not be evaluated. A
    /// compiler may evaluate it.
    pub(super) fn check_skipped_operand(&mut self, operand: &'p Expression) {
        if self.world.slip.is_some() || self.world.probes.is_none_or(|probes| !probes.statements.contains(&self.site()))
        {
            return;
        }

        // A function may have side effects, which could not be undone.
        let names = &self.file.names;
        let mut has_call = false;
        walk_subexpressions(operand, &mut |expression| {
            if let ExpressionKind::Reference(reference) = &expression.kind {
                let classes = names.classify(&self.file.tree, self.statement, reference);
                has_call |= classes.iter().any(|class| matches!(class, PartClass::Function | PartClass::Unknown));
            }
        });
        if has_call {
            return;
        }

        let probes = self.world.probes.take();
        let selectors = self.selectors.clone();
        let boundary = self.world.boundary;
        let forced_outcomes = self.world.execution.forced_outcomes;
        let violation_count = self.world.execution.violations.len();
        let call_count = self.world.execution.calls.len();

        let has_fault = self.evaluate(operand).is_err_and(|halt| matches!(halt.kind, HaltKind::Fault(_)));
        if self.world.execution.violations.len() > violation_count || has_fault {
            self.record_hazard(|| "an operand of .and. or .or. is valid only if another is evaluated first".to_owned());
        }

        // The run continues as if the operand had been skipped.
        self.world.probes = probes;
        self.selectors = selectors;
        self.world.boundary = boundary;
        self.world.execution.forced_outcomes = forced_outcomes;
        self.world.execution.violations.truncate(violation_count);
        self.world.execution.calls.truncate(call_count);
    }

    /// Records the value of an expression if it is watched, and returns the value with which the run continues.
    pub(super) fn probe_value(&mut self, expression: &Expression, mut operand: Operand) -> Result<Operand> {
        let id = ExpressionId::from(expression);
        let Some(probe) = self.probe_at(id) else { return Ok(operand) };
        if probe.role == OperandRole::Clause {
            operand = self.typed_operand(operand, Type::Logical)?;
        }
        for value in operand.elements_mut().iter_mut().filter(|value| is_testable(&value.data, probe)) {
            // A slip may show for only one truth value or sign, as in `abs(x)` for `x`, so each is a separate case.
            let case = match (probe.role, &value.data) {
                (OperandRole::Clause, Data::Logical(holds)) => *holds,
                (OperandRole::Signed, Data::Real(number, _)) => Invention::is_negative(self, *number),
                (OperandRole::Signed, Data::Integer(integer, _)) => integer.value < 0,
                _ => true,
            };
            let evaluation = self.world.execution.operands.entry(id).or_default();
            evaluation.cases.outcomes[usize::from(case)] = true;
            evaluation.is_real = value.data.type_().is_floating();
            if probe.role == OperandRole::Clause && value.trace != Trace::NONE {
                evaluation.cases.trace = value.trace;
                evaluation.cases.boundary = self.world.boundary;
            }
            if evaluation.is_real {
                value.trace = self.traces.add(Step::Operand(id, case), [value.trace, Trace::NONE]);
            }
            if let Some(step) = self.slip_in(id, case) {
                value.data = self.changed(&value.data, step)?;
            }
        }
        Ok(operand)
    }

    /// Like [`Machine::probe_value`], for an expression that may be a variable.
    pub(super) fn probe_referent(&mut self, expression: &Expression, referent: Referent<'p>) -> Result<Referent<'p>> {
        let id = ExpressionId::from(expression);
        let Some(probe) = self.probe_at(id) else { return Ok(referent) };
        if !self.is_present(&referent) {
            return Ok(referent);
        }

        let type_ = self.describe(&referent).map(|(type_, _)| type_);
        let is_value = match &referent {
            Referent::Value(_) => true,
            Referent::Procedure(_) => false,
            _ if probe.role == OperandRole::Reference || matches!(type_, None | Some(Type::Derived(_))) => false,
            Referent::Part(_) => true,
            // An assignment of a whole array can pass on its lower bounds, which a value does not have.
            Referent::Whole(slot) => self.memory.slots[*slot].view.as_ref().is_some_and(|view| {
                probe.role != OperandRole::Value || view.dimensions.iter().all(|dimension| dimension.lower.value == 1)
            }),
        };
        if is_value {
            let value = self.value_of(referent)?;
            return self.probe_value(expression, value).map(Referent::Value);
        }
        let evaluation = self.world.execution.operands.entry(id).or_default();
        evaluation.cases.outcomes[1] = true;
        evaluation.is_real = type_.is_some_and(Type::is_floating);

        // The slip goes into a copy, so that the other uses of the variable keep their value.
        let Some(step) = self.slip_in(id, true) else { return Ok(referent) };
        Ok(match referent {
            Referent::Whole(slot) if type_.is_some() => {
                let slot = self.memory.slots[slot].clone();
                let view = slot.view.as_ref().map(|view| self.changed_copy(view, probe, step)).transpose()?;
                Referent::Whole(self.add_slot(Slot { view, input: None, ..slot })?)
            }
            // In `call f(a(3))`, the callee may use the rest of the array.
            Referent::Part(view) if view.parent.is_some() => {
                let rest = self.rest_of_array(&view);
                let copy = self.changed_copy(&rest, probe, step)?;
                Referent::Part(Rc::new(View { parent: Some(Rc::clone(&copy)), ..copy.element(0) }))
            }
            Referent::Part(view) => Referent::Part(self.changed_copy(&view, probe, step)?),
            _ => Referent::Procedure(Box::new(Callee::unknown("another procedure"))),
        })
    }

    fn changed_copy(&mut self, view: &View, probe: Probe, step: i64) -> Result<Rc<View>> {
        let copy = self.new_view(view.type_, &view.bounds())?;
        self.spend(view.length())?;
        for index in 0..view.length().min(copy.length()) {
            let mut value = self.load(view, index)?;
            if is_testable(&value.data, probe) {
                value.data = self.changed(&value.data, step)?;
            }
            self.initialise(copy.address(index), value);
        }
        Ok(copy)
    }

    /// Returns another value of the same type. See [`Slip::Operand`] for `step`.
    fn changed(&mut self, data: &Data, step: i64) -> Result<Data> {
        let salt = hash_text("slip");
        let real = |number: Number, kind: u8| {
            // The change is relative, so that rounding cannot absorb it at any magnitude.
            let unit = if number.float == 0.0 { 1.0 } else { number.float };
            let exact = number.exact + Exact::from_hash(salt);
            Number { float: number.float + step as f64 * unit / 4.0, exact }.rounded(kind)
        };
        Ok(match *data {
            Data::Undefined(_) => data.clone(),
            Data::Integer(integer, kind) => Data::Integer(integer.plus(step), kind),
            Data::Real(number, kind) => Data::Real(real(number, kind), kind),
            Data::Complex(parts, kind) => Data::Complex(parts.map(|part| real(part, kind)), kind),
            Data::Logical(holds) => Data::Logical(!holds),
            Data::Text(ref text) => Data::Text(text.iter().map(|byte| byte ^ 1).collect()),
            Data::Record(_, key) => self.invent_object(key, Source::new("", salt))?,
            Data::Token(hash) => Data::Token(mix(hash, salt)),
        })
    }
}

/// Returns whether a slip in an operand could show when it has this value.
fn is_testable(data: &Data, probe: Probe) -> bool {
    data.is_usable() && (probe.is_constant || !data.type_().is_floating() || !data.is_zero())
}
