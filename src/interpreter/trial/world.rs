//! Answers the machine's questions about the world, for a run on invented inputs.

use std::cmp::Ordering;
use std::rc::Rc;

use camfort_source::Span;
use camfort_source::limits::Cutoff;
use camfort_syntax::{BinaryOperator, Expression, InputOutput, StatementId, UnitKind};

use super::source::Source;
use super::state::Invention;
use super::{Machine, Result};
use crate::execution::{Fault, Halt, Violation};
use crate::inputs::{Comparisons, Unknown};
use crate::machine::actual::Actual;
use crate::machine::callee::Callee;
use crate::machine::flow::{Flow, Iteration};
use crate::machine::memory::{Dimension, Referent, Slot, SlotId, Storage, View};
use crate::machine::{Event, Use, World};
use crate::program::{Declaration, Entity, ExpressionId, ProgramUnit};
use crate::trace::Trace;
use crate::value::{Data, Integer, Number, Operand, RecordId, Type, Value};

/// The number of violations after which a run is given up.
const MAX_VIOLATIONS: Cutoff = Cutoff::new(4000, "subscripts out of bounds in one run");

impl<'p> World<'p> for Invention<'p> {
    // Negating a comparison is a common step, and changes its outcome only for NaN.
    const IS_NAN_UNDEFINED: bool = true;
    const CHECKS_ARGUMENT_SIZES: bool = true;
    const SEPARATES_ALGORITHMS: bool = true;

    #[inline(always)]
    fn observe(machine: &mut Machine<'p>, event: Event<'_>) {
        machine.learn(event);
    }

    #[inline(always)]
    fn watches_accesses(machine: &Machine<'p>) -> bool {
        machine.world.monitor.is_watching()
    }

    #[inline(always)]
    fn access(machine: &mut Machine<'p>, address: usize, kind: Use) {
        if Self::watches_accesses(machine) {
            machine.watch_access(address, kind);
        }
    }

    #[inline]
    fn arrive(machine: &mut Machine<'p>, next: StatementId, has_jumped: bool) -> Result<()> {
        machine.watch_arrival(next, has_jumped)
    }

    fn depart(machine: &mut Machine<'p>) -> Result<()> {
        machine.watch_departure()
    }

    fn iterate(machine: &mut Machine<'p>, number: u32, iteration: &Iteration<'p>) -> Result<()> {
        machine.watch_iteration(number, iteration)
    }

    fn input_output(machine: &mut Machine<'p>, statement: &'p InputOutput) -> Result<Option<u32>> {
        machine.transfer(statement)
    }

    fn stop(machine: &mut Machine<'p>, code: Option<&Value>, status: i64) {
        machine.record_stop(code);
        if status != 0 {
            machine.watch_failure();
        }
    }

    fn violation(machine: &mut Machine<'p>, slack: Integer, fault: Fault) -> Result<()> {
        if MAX_VIOLATIONS.is_exceeded_by(machine.world.execution.violations.len()) {
            return machine.fault(fault);
        }
        let terms = machine.forms.terms(slack.form);
        let remedy = machine.world.inputs.increase(terms, slack.value.saturating_neg(), slack.form.is_exact);
        let site = machine.site();
        let trace = machine.context();
        let violation = Violation { site, fault, trace, is_tolerable: false, real_test: Trace::NONE, remedy };
        machine.world.execution.violations.push(violation);
        Ok(())
    }

    fn stray_subscript(machine: &mut Machine<'p>, subscript: Trace, distance: f64) {
        let Some(violation) = machine.world.execution.violations.last_mut() else { return };
        // A lenient run does not adjust the sizes for a subscript that is not linear in them, such as `a(n*m)`.
        if machine.world.inputs.is_lenient && !violation.remedy.is_general {
            violation.remedy.terms.clear();
        }
        // No integer input moves the subscript in `table(int(t/dt))`, but a repair of the reals may.
        if violation.remedy.terms.is_empty() {
            violation.real_test = machine.traces.compare([subscript, Trace::NONE], distance);
        }
    }

    /// Invents the data, so that the run can show further violations. An element is undefined if no sizes avoid it.
    fn out_of_bounds(machine: &mut Machine<'p>, type_: Type, dimensions: &[Dimension]) -> Result<Rc<View>> {
        if dimensions.is_empty()
            && let Some(violation) = machine.world.execution.violations.last_mut()
            && violation.remedy.terms.is_empty()
        {
            violation.is_tolerable = true;
            if machine.world.monitor.is_in_team() {
                machine.record_hazard(|| "an element that is out of bounds may belong to another thread".to_owned());
            }
            return machine.new_view(type_, &[]);
        }
        let bounds = dimensions.iter().map(|dimension| (Some(Integer::constant(1)), Some(dimension.upper))).collect();
        let slot = Slot::empty(type_, dimensions.len(), Storage::Fixed);
        let slot = machine.invent_with_bounds(slot, bounds, Source::new("", 0))?;
        slot.view.map_or_else(|| machine.fault("an element is out of bounds"), Ok)
    }

    fn static_variable(machine: &mut Machine<'p>, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        if machine.is_in_state(entity) {
            machine.invent_state(entity, declaration)
        } else {
            machine.invent_static(entity, declaration)
        }
    }

    fn midway_variable(machine: &mut Machine<'p>, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        if machine.is_in_state(entity) {
            machine.invent_state(entity, declaration)
        } else {
            machine.initialised_variable(entity, declaration)
        }
    }

    fn common_variable(
        machine: &mut Machine<'p>,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
        offset: i64,
    ) -> Result<SlotId> {
        machine.invent_common_member(entity, declaration, offset)
    }

    fn entry_argument(
        machine: &mut Machine<'p>,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
        call: u64,
    ) -> Result<SlotId> {
        machine.invent_argument(entity, declaration, call)
    }

    fn creates_early(machine: &Machine<'p>, entity: Entity<'p>) -> bool {
        machine.becomes_undefined(entity)
    }

    fn input_component(
        machine: &mut Machine<'p>,
        record: RecordId,
        position: usize,
        slot: Option<&Slot<'p>>,
    ) -> Result<Option<Slot<'p>>> {
        machine.invent_component(record, position, slot)
    }

    fn input(machine: &mut Machine<'p>, address: usize) -> Result<Option<Value>> {
        machine.region_at(address).map(|region| machine.invent_element(region, address)).transpose()
    }

    #[inline(always)]
    fn check_load(machine: &Machine<'p>, address: usize) -> Result<()> {
        if machine.world.defining.is_empty() { Ok(()) } else { machine.refuse_changed_input(address) }
    }

    fn takes_initial_value(machine: &Machine<'p>, address: usize) -> bool {
        machine.region_at(address).is_none_or(|region| machine.world.regions[region].is_initialised)
    }

    fn missing_variable(machine: &mut Machine<'p>, entity: Entity<'p>) -> Result<SlotId> {
        machine.invent_undeclared(entity)
    }

    fn missing_type(_: &Machine<'p>, _: &str) -> Result<Type> {
        Ok(Type::Unknown)
    }

    fn missing_kind(machine: &mut Machine<'p>, name: &str) -> Result<i64> {
        Ok(if machine.invent_named_fact(Unknown::Kind, &name.to_ascii_lowercase()) { 4 } else { 8 })
    }

    fn missing_part(
        machine: &mut Machine<'p>,
        object: &Referent<'p>,
        component: Option<&str>,
        subscripts: &[Actual<'p>],
    ) -> Result<Option<Value>> {
        machine.part_of_token(object, component, subscripts)
    }

    fn missing_operation(
        machine: &mut Machine<'p>,
        operator: BinaryOperator,
        operands: [&Value; 2],
        span: Span,
    ) -> Option<Value> {
        machine.defer(operator, operands, span)
    }

    #[inline]
    fn typed(machine: &mut Machine<'p>, value: Value, type_: Type) -> Result<Value> {
        if matches!(value.data, Data::Token(_)) { machine.typed(value, type_) } else { Ok(value) }
    }

    fn typed_argument(machine: &mut Machine<'p>, value: Value, type_: Type) -> Result<Value> {
        machine.typed_argument(value, type_)
    }

    fn images(machine: &mut Machine<'p>) -> Result<[Value; 2]> {
        machine.invent_images()
    }

    fn executes(machine: &Machine<'p>, callee: ProgramUnit<'p>) -> bool {
        machine.world.environment.inlines(callee)
    }

    fn call_outside(
        machine: &mut Machine<'p>,
        callee: &Callee<'p>,
        actuals: &[Actual<'p>],
        result: Option<Slot<'p>>,
    ) -> Result<Option<Referent<'p>>> {
        machine.as_unseen_call(callee, actuals, |machine| machine.call_opaque(callee, actuals, result))
    }

    fn replace_statement(machine: &mut Machine<'p>) -> Result<Option<Flow>> {
        if machine.world.environment.skips(machine.site()) { machine.skip_statement() } else { Ok(None) }
    }

    fn recover(machine: &mut Machine<'p>, halt: Box<Halt>) -> Result<Flow> {
        if machine.is_skippable(&halt, machine.file.extent(machine.statement)) {
            machine.skip_statement()?.ok_or(halt)
        } else {
            Err(halt)
        }
    }

    fn recover_condition(machine: &mut Machine<'p>, condition: &'p Expression, halt: Box<Halt>) -> Result<Value> {
        if machine.is_skippable(&halt, machine.statement..=machine.statement) {
            machine.skip_condition(condition)?.ok_or(halt)
        } else {
            Err(halt)
        }
    }

    fn ends_loop(machine: &mut Machine<'p>, iterations: u32, length: Option<i64>) -> bool {
        let site = machine.site();
        if machine.world.environment.max_iterations(site) != Some(iterations) {
            return false;
        }
        machine.world.execution.shortened_loop.get_or_insert(site);
        machine.world.execution.full_lengths.extend(length);
        true
    }

    fn reverses_loop(machine: &mut Machine<'p>) -> bool {
        machine.world.execution.has_reversed_loop = machine.world.inputs.scenario.reverses_concurrent_loops;
        machine.world.execution.has_reversed_loop
    }

    /// Code such as `present(x) .and. x > 0` relies on an operand not being evaluated, as the standard allows.
    fn skips_operand(machine: &mut Machine<'p>, operand: &'p Expression, result: &mut Value) -> bool {
        let is_scalar = !machine.file.context(machine.statement).is_array(operand);
        if is_scalar {
            machine.check_skipped_operand(operand, result);
        }
        is_scalar
    }

    fn watches(machine: &Machine<'p>, expression: ExpressionId) -> bool {
        // A skipped operand is lowered without the probes, but may be evaluated with them later.
        machine.world.probes.is_none_or(|probes| probes.operands.contains_key(&expression))
    }

    #[inline(always)]
    fn evaluated(machine: &mut Machine<'p>, watched: Option<&Expression>, operand: &mut Operand) -> Result<()> {
        if !machine.world.changes.rounded_literals.is_empty() {
            machine.identify_with_literal(operand);
        }
        watched.map_or(Ok(()), |expression| machine.probe_value(expression, operand))
    }

    fn reached_bound(machine: &mut Machine<'p>, bound: ExpressionId) -> Trace {
        machine.probe_bound(bound)
    }

    fn referred(machine: &mut Machine<'p>, expression: &Expression, referent: Referent<'p>) -> Result<Referent<'p>> {
        machine.probe_referent(expression, referent)
    }

    fn real_order(machine: &mut Machine<'p>, left: Number, right: Number) -> Option<Ordering> {
        let order = left.float.partial_cmp(&right.float)?;
        let is_equal = left.exact == right.exact;
        // A main program may have no inputs, so that only this makes its forced outcomes vary.
        let entry = machine.world.entry;
        let is_reversed = entry.file.tree.units[entry.id].kind == UnitKind::MainProgram
            && machine.world.inputs.scenario.real_seed % 2 == 1;
        let forced = match machine.world.inputs.scenario.comparisons {
            Comparisons::True => {
                machine.world.execution.has_rounded_decision |= is_equal != order.is_eq();
                return Some(order);
            }
            _ if is_equal => Ordering::Equal,
            // A search for a maximum starts from a number such as `-huge(x)`, which must lose.
            _ if left.float.abs().max(right.float.abs()) >= 1e19 => order,
            Comparisons::Forced if (left.exact - right.exact).is_positive() != is_reversed => Ordering::Greater,
            Comparisons::Forced => Ordering::Less,
        };
        machine.world.execution.is_forced |= forced != order;
        Some(forced)
    }

    fn is_negative(machine: &mut Machine<'p>, number: Number) -> bool {
        match machine.world.inputs.scenario.comparisons {
            Comparisons::Forced => Self::real_order(machine, number, Number::from_float(0.0)) == Some(Ordering::Less),
            // A zero has the sign with which it was computed, which the comparison of results ignores.
            Comparisons::True => number.float < 0.0,
        }
    }

    /// NaN would hide every difference in the values that are computed from it.
    fn mirrors(machine: &mut Machine<'p>, argument: Number) -> bool {
        machine.world.execution.mirrored.insert(argument.exact.residue());
        true
    }
}
