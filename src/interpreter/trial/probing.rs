//! Records the evaluations of watched operands and statements.

use camfort_math::exact::Exact;
use camfort_semantics::names::PartClass;
use camfort_source::limits::Hint;
use camfort_syntax::Expression;
use camfort_syntax::visit::any_reference_in;

use super::state::Invention;
use super::{Machine, Result};
use crate::execution::HaltKind;
use crate::hash::mix;
use crate::machine::World;
use crate::machine::memory::Referent;
use crate::probe::{INDEX_SPREAD, OperandRole, Probe};
use crate::program::ExpressionId;
use crate::trace::{Step, Trace};
use crate::value::{Data, Integer, Number, Operand, Type, Value};

/// The number of nodes that are searched to show that no input changes a subscript.
const MAX_CONSTANT_NODES: Hint = 50;

impl<'p> Machine<'p> {
    #[inline]
    fn probe_at(&self, id: ExpressionId) -> Option<Probe> {
        // A relation between inputs may consist of the same syntax as a changed statement.
        if !self.world.defining.is_empty() {
            return None;
        }
        self.world.probes?.operands.get(&id).copied()
    }

    /// Adds a hash to the present statement's digest, if the statement is watched.
    #[inline]
    pub(super) fn add_to_digest(&mut self, hash: u64) {
        let site = self.site();
        if self.world.probes.is_some_and(|probes| probes.statements.contains(&site)) {
            let digest = self.world.execution.digests.entry(site).or_default();
            *digest = mix(*digest, hash);
        }
    }

    /// Records that a run has tested the sign of a real, or whether it is zero.
    pub(super) fn record_comparison(&mut self, difference: Number, operands: [Trace; 2]) {
        if self.world.probes.is_some() && difference.exact != Exact::ZERO {
            self.world.execution.comparisons.push((difference.fingerprint(), operands));
        }
    }

    /// Records a hazard if a watched statement skips an operand of `.and.` or `.or.` that could not be evaluated. A
    /// compiler may evaluate it. If it would have given the same `result`, the earlier operands have had no effect.
    pub(super) fn check_skipped_operand(&mut self, operand: &'p Expression, result: &mut Value) {
        if self.world.probes.is_none_or(|probes| !probes.statements.contains(&self.site())) {
            return;
        }

        // A function may have side effects, which could not be undone.
        let context = self.file.context(self.statement);
        let may_call = |class: &PartClass| matches!(class, PartClass::Function | PartClass::Unknown);
        if any_reference_in(operand, |reference| context.classify(reference).iter().any(may_call)) {
            return;
        }

        let probes = self.world.probes.take();
        let selectors = self.selectors.interrupt();
        let boundary = self.world.boundary;
        let violation_count = self.world.execution.violations.len();
        let call_count = self.world.execution.calls.len();

        let value = self.evaluate(operand);
        if value.as_ref().is_ok_and(|value| value.element(0).data.fingerprint() == result.data.fingerprint()) {
            result.trace = self.traces.outweigh(result.trace);
        }
        let has_fault = value.is_err_and(|halt| matches!(halt.kind, HaltKind::Fault(_)));
        if self.world.execution.violations.len() > violation_count || has_fault {
            self.record_hazard(|| "an operand of .and. or .or. is valid only if another is evaluated first".to_owned());
        }

        // The run continues as if the operand had been skipped.
        self.world.probes = probes;
        self.selectors.resume(selectors);
        self.world.boundary = boundary;
        self.world.execution.violations.truncate(violation_count);
        self.world.execution.calls.truncate(call_count);
    }

    /// Records the value of an expression if it is watched, and lets its origin show that.
    pub(super) fn probe_value(&mut self, expression: &Expression, operand: &mut Operand) -> Result<()> {
        let id = ExpressionId::from(expression);
        let Some(probe) = self.probe_at(id).filter(|probe| probe.role != OperandRole::Bound) else {
            return Ok(());
        };
        if probe.role == OperandRole::Clause {
            *operand = self.typed_operand(operand.clone(), Type::Logical)?;
        }
        for value in operand.elements_mut().iter_mut().filter(|value| is_testable(&value.data, probe)) {
            if probe.role == OperandRole::Subscript {
                self.probe_subscript(id, value);
                continue;
            }
            // A mistake may show for only one truth value or sign, as in `abs(x)` for `x`, so each is a separate case.
            let case = match (probe.role, &value.data) {
                (OperandRole::Clause, Data::Logical(holds)) => *holds,
                (OperandRole::Signed, Data::Real(number, _)) => Invention::is_negative(self, *number),
                // No run forces the outcome of a rounding.
                (OperandRole::Rounded, Data::Real(number, _)) => number.float < 0.0,
                (OperandRole::Signed | OperandRole::Rounded, Data::Integer(integer, _)) => integer.value < 0,
                _ => true,
            };
            let test = match probe.role {
                OperandRole::Clause => value.trace,
                OperandRole::Signed | OperandRole::Rounded => self.test_sign(value)?,
                _ => Trace::NONE,
            };
            let evaluation = self.world.execution.operands.entry(id).or_default();
            evaluation.cases.outcomes[usize::from(case)] = true;
            evaluation.is_real = value.data.type_().is_floating();
            if test != Trace::NONE {
                evaluation.cases.trace = test;
                evaluation.cases.boundary = self.world.boundary;
            }
            // A condition without an origin is known to be constant.
            let is_constant_clause = probe.role == OperandRole::Clause && value.trace == Trace::NONE;
            if !is_constant_clause {
                value.trace = self.traces.add(Step::Operand(id, case), [value.trace, Trace::NONE]);
            }
        }
        Ok(())
    }

    /// Returns a comparison of a number with zero, by which later runs can change its sign. No size is negative.
    fn test_sign(&mut self, value: &Value) -> Result<Trace> {
        let zero = Data::integer(0).into();
        self.world.boundary = None;
        if let Data::Integer(integer, _) = value.data
            && self.forms.terms(integer.form).iter().any(|&(input, _)| !self.world.inputs.is_size(input))
        {
            self.order(value, &zero)?;
        }
        Ok(self.comparison([value, &zero], false))
    }

    /// Records the value of a subscript. Inputs that are integers vary by themselves, but `int(t - 150)` may be
    /// clamped in every run.
    fn probe_subscript(&mut self, id: ExpressionId, value: &Value) {
        let Data::Integer(Integer { value: index, form }, _) = value.data else { return };
        let evaluation = self.world.execution.operands.entry(id).or_default();
        evaluation.cases.outcomes[1] = true;
        let is_first = evaluation.range.is_none();
        let [least, greatest] = evaluation.range.get_or_insert([index; 2]);
        (*least, *greatest) = (index.min(*least), index.max(*greatest));
        if is_first
            && !form.has_terms()
            && !self.traces.is_constant(value.trace)
            && !self.traces.comes_from_constants(value.trace, MAX_CONSTANT_NODES)
        {
            let step = self.traces.compare([value.trace, Trace::NONE], INDEX_SPREAD);
            evaluation.cases.trace = self.traces.join(value.trace, step);
        }
    }

    /// Records that a loop has reached a bound, and returns a node for it if it is watched. The 5000 in
    /// `do i = 1, 5000` is not tested if every run leaves the loop earlier.
    pub(super) fn probe_bound(&mut self, id: ExpressionId) -> Trace {
        if self.probe_at(id).is_none() {
            return Trace::NONE;
        }
        self.record_use(id)
    }

    /// Records the use of a watched operand whose value is not examined, and returns a node for it.
    fn record_use(&mut self, id: ExpressionId) -> Trace {
        self.world.execution.operands.entry(id).or_default().cases.outcomes[1] = true;
        self.traces.add(Step::Operand(id, true), [Trace::NONE; 2])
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
            let mut value = self.value_of(referent)?;
            return self.probe_value(expression, &mut value).map(|()| Referent::Value(value));
        }

        // The operand selects a variable as a subscript selects an element, so the uses of that variable depend on it.
        let selector = self.record_use(id);
        self.note_selector(selector);
        Ok(referent)
    }
}

/// Returns whether a mistake in an operand could show when it has this value.
fn is_testable(data: &Data, probe: Probe) -> bool {
    data.is_usable() && (probe.is_constant || !data.type_().is_floating() || !data.is_zero())
}
