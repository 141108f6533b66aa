//! Records the events of a run, and learns the roles of its inputs from them.

use std::rc::Rc;

use camfort_source::limits::{Cutoff, Threshold};
use camfort_source::other_setting;

use super::Machine;
use crate::execution::Hazard;
use crate::forms::Form;
use crate::hash::{hash_text, mix};
use crate::inputs::Unknown;
use crate::label::Label;
use crate::machine::Event;
use crate::machine::memory::SlotId;
use crate::program::Entity;
use crate::trace::Trace;
use crate::value::{Data, Integer, Number, Value};

/// The largest constant bound of a local array that a long run exceeds. Such a work array may be too short.
const MAX_BUFFER: Threshold<i64> = 128;
/// The number of nodes that are searched for the inputs from which a string comes.
const MAX_STRING_NODES: Cutoff = Cutoff::new(24, "operations between an input and a comparison of strings");

impl Machine<'_> {
    // Each caller has one kind of event, so only one arm is left there.
    #[inline(always)]
    pub(super) fn learn(&mut self, event: Event<'_>) {
        let site = self.site();
        let inputs = &mut *self.world.inputs;
        match event {
            Event::Statement => {
                self.world.boundary = None;
                *self.world.execution.executed.entry(site).or_default() += 1;
            }
            Event::Decision(outcome, condition) => self.learn_decision(outcome, condition),
            Event::Store(index, value) => self.add_to_digest(mix(index as u64, value)),
            Event::Overwrite(previous) => {
                let earlier = self.traces.step(previous).site().filter(|&earlier| earlier != site);
                self.world.execution.overwrites.extend(earlier.map(|earlier| [earlier, site]));
            }
            Event::FirstStore(address) => {
                if let Some(region) = self.region_at(address) {
                    self.world.regions[region].is_written = true;
                }
            }
            Event::Range(lower, upper, is_loop) => {
                inputs.observe_range(self.forms.terms(lower.form), self.forms.terms(upper.form), is_loop)
            }
            Event::ShortLoop(extent) => inputs.observe_short_loop(self.forms.terms(extent.form), extent.value),
            Event::Subscript(index) => {
                // Only a plain index counts, such as the time level in `u(i,now)`.
                if index.form.is_exact
                    && let &[(input, 1)] = self.forms.terms(index.form)
                {
                    inputs.observe_subscript(input);
                }
            }
            Event::Modulus(index, size) if size.form == Form::CONSTANT => {
                inputs.observe_modulus(self.forms.terms(index.form), index.value, size.value)
            }
            Event::Buffer(upper) if !upper.form.has_terms() && upper.value <= MAX_BUFFER => {
                inputs.observe_tile_size(upper.value)
            }
            Event::Modulus(..) | Event::Buffer(_) => {}
            Event::BitField(field) => inputs.observe_bit_field(self.forms.terms(field.form)),
            Event::Query(status) => inputs.observe_query(status),
            Event::WholeAssignment(slot) => self.learn_whole_assignment(slot),
            Event::Order(operands, promoted) => {
                self.record_deciding_reals(&operands);
                self.learn_order(operands, promoted);
            }
            Event::Search(text, pattern) => self.learn_string(text, pattern, false),
            Event::RealTest(difference, operands) => self.record_comparison(difference, operands),
            Event::Truncation(real, hash) => {
                self.record_deciding_reals(&[real]);
                self.world.execution.truncations.insert(hash);
            }
            Event::LostTerm(result, lost) => _ = self.world.execution.lost_terms.insert(result, lost),
            Event::Operation(operands, result, trace) if inputs.scenario.records_precision => {
                self.world.execution.precision.add_operation(operands.iter().copied(), result, trace)
            }
            Event::Conversion(given, converted) if inputs.scenario.records_precision => {
                self.world.execution.precision.add_conversion(given, converted)
            }
            Event::Operation(..) | Event::Conversion(..) => {}
            Event::Dereference(pointer) => self.watch_dereference(pointer),
            Event::SignTest => inputs.observe_threshold(Number::from_float(0.0)),
            Event::DivisionByZero(_) => self.record_hazard(|| "an integer is divided by zero".to_owned()),
            Event::SinglePrecision(integer) => {
                // The number of cells in a real grid may exceed 2**24, but never does in a run.
                let is_product = !integer.form.is_exact && self.forms.terms(integer.form).len() > 1;
                if is_product && self.world.probes.is_some_and(|probes| probes.statements.contains(&site)) {
                    self.record_hazard(|| {
                        "a product of integers is converted to single precision, which rounds it if it is large"
                            .to_owned()
                    });
                }
            }
            Event::Static(entity, slot) => self.learn_static(entity, slot),
        }
    }

    fn record_deciding_reals(&mut self, operands: &[&Value]) {
        if self.world.inputs.scenario.records_precision {
            operands.iter().for_each(|operand| self.world.execution.precision.add_decision(operand));
        }
    }

    /// Records that the run invents a value for a subject of an open fact. Returns whether that is the other value.
    pub(super) fn invent_fact(&mut self, unknown: Unknown, key: u64, name: &Label) -> bool {
        self.world.execution.subjects.add(unknown, key, name);
        self.world.inputs.scenario.varies_subject(unknown, key)
    }

    /// Like [`Machine::invent_fact`], for a subject that is only a name.
    pub(super) fn invent_named_fact(&mut self, unknown: Unknown, name: &str) -> bool {
        self.invent_fact(unknown, hash_text(name), &name.into())
    }

    pub(super) fn record_hazard(&mut self, message: impl FnOnce() -> String) {
        let site = self.site();
        self.world.execution.hazard.get_or_insert_with(|| Hazard { site, message: message() });
    }

    fn learn_decision(&mut self, outcome: bool, condition: Trace) {
        self.add_to_digest(outcome.into());
        let site = self.site();
        if outcome {
            self.watch_action(site);
        }
        let decision = self.world.execution.decisions.entry(site).or_default();
        decision.outcomes[usize::from(outcome)] = true;
        if condition != Trace::NONE {
            if !decision.is_variable() {
                decision.first_trace = condition;
            }
            decision.trace = condition;
            decision.boundary = self.world.boundary.take();
            self.world.execution.last_decision = Some((site, outcome));
        }
    }

    /// Invented bounds mean that no ALLOCATE statement is known, so an assignment may be the allocation.
    fn learn_whole_assignment(&mut self, slot: SlotId) {
        let slot = &self.memory.slots[slot];
        let dimensions = slot.view.iter().flat_map(|view| &view.dimensions);
        let mut terms = dimensions.flat_map(|dimension| self.forms.terms(dimension.upper.form));
        if let Some(status) = slot.allocation.input
            && terms.any(|&(input, _)| self.world.inputs.is_bound(input))
            && let Some((unknown, key)) = self.world.inputs.subject(status)
            && let Some(name) = self.world.execution.subjects.names(unknown, key).first().cloned()
        {
            self.invent_fact(Unknown::FirstAssignment, key, &name);
        }
    }

    /// Learns the values at which a comparison changes its outcome, so that later runs can reach the other branch.
    fn learn_order(&mut self, [left, right]: [&Value; 2], promoted: &(Data, Data)) {
        let inputs = &mut *self.world.inputs;
        let are_constant = [left, right].map(|operand| self.traces.is_constant(operand.trace));
        match (promoted, are_constant) {
            ((Data::Integer(first, _), Data::Integer(second, _)), _)
                if first.form.has_terms() || second.form.has_terms() =>
            {
                let difference = self.forms.difference(*first, *second);
                // A constant that decides a condition by itself is more than a size.
                if are_constant == [true; 2] {
                    inputs.keep_constants(self.forms.terms(difference.form));
                }
                self.world.boundary = inputs.observe_comparison(self.forms.terms(difference.form), difference.value);
            }
            // After `if (t < 273.15)`, some runs take reals near that constant.
            ((Data::Real(constant, _), _), [true, false]) | ((_, Data::Real(constant, _)), [false, true]) => {
                inputs.observe_threshold(*constant)
            }
            // Random letters would never pass `if (scheme == 'upwind')`. Either operand may be the input.
            ((Data::Text(first), Data::Text(second)), _) => {
                self.learn_string(left.trace, second, true);
                self.learn_string(right.trace, first, true);
            }
            _ => {}
        }
    }

    /// Lets later runs give a string to the inputs from which a value comes. The code has compared the two, or else has
    /// searched the value for the string.
    fn learn_string(&mut self, value: Trace, string: &Rc<[u8]>, is_compared: bool) {
        for input in self.traces.nearest_inputs(value, MAX_STRING_NODES) {
            if let Some(id) = self.world.execution.inputs[input as usize].id {
                self.world.inputs.observe_string(id, string, is_compared);
            }
        }
    }

    /// Records a table of initial values, and turns a constant that may shrink into an input.
    fn learn_static(&mut self, entity: Entity<'_>, slot: SlotId) {
        if !entity.declaration().is_initialised() || self.memory.slots[slot].input.is_some() {
            return;
        }
        let Some(view) = self.memory.slots[slot].view.clone() else { return };
        if !view.dimensions.is_empty() {
            // The `n` in `real :: w(n) = [...]` must keep matching the number of values.
            for dimension in &view.dimensions {
                self.world.inputs.keep_constants(self.forms.terms(dimension.upper.form));
            }
            return self.observe_table(entity.name(), &view);
        }

        let address = view.address(0);
        if entity.is_chosen_by_header() && self.invent_named_fact(Unknown::HeaderConstant, entity.name()) {
            if let Some(other) = self.memory.cell(address).map(|cell| other_constant(&cell.value.data)) {
                self.initialise(address, other.into());
            }
            return;
        }
        if let Some(&Data::Integer(Integer { value, form: Form::CONSTANT }, kind)) =
            self.memory.cell(address).map(|cell| &cell.value.data)
            && self.world.environment.may_shrink(entity, value)
        {
            let id = self.world.inputs.constant(value);
            let integer = Integer { value: self.world.inputs.value(id), form: self.forms.input(id) };
            self.world.execution.constants.push((entity.name().into(), id));
            self.initialise(address, Data::Integer(integer, kind).into());
        }
    }
}

/// Returns a value that another set-up of a model may give a constant.
fn other_constant(data: &Data) -> Data {
    match *data {
        Data::Integer(integer, kind) => Data::Integer(Integer::constant(other_setting(integer.value)), kind),
        Data::Real(number, kind) => Data::Real(Number::from_float(1.5 * number.float + 0.25).rounded(kind), kind),
        Data::Logical(holds) => Data::Logical(!holds),
        _ => Data::Undefined(data.type_()),
    }
}
