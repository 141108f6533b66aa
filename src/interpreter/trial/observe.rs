//! Collects the values that code outside the procedure can see.

use rustc_hash::FxHashSet;

use super::source::Source;
use super::state::Root;
use super::{Machine, Result};
use crate::execution::{Output, Surplus};
use crate::hash::mix;
use crate::machine::memory::{Cell, Slot, SlotId, Storage, View};
use crate::trace::Trace;
use crate::value::{Data, RecordId, Type, Value};

/// A list of values in the making.
#[derive(Default)]
pub(super) struct Observation {
    pub(super) outputs: Vec<Output>,
    /// The objects that were visited, because pointers may form a cycle.
    visited: FxHashSet<RecordId>,
    /// The elements that the other version's arrays lack.
    surplus: Vec<Output>,
}

impl Observation {
    fn push(&mut self, output: Output) {
        if output.element.surplus.is_some() { &mut self.surplus } else { &mut self.outputs }.push(output);
    }

    /// Adds a scalar without an initial value.
    pub(super) fn add(&mut self, source: &Source, data: Data, trace: Trace) -> &mut Output {
        self.outputs.push_mut(Output { element: source.scalar(), value: Value { data, trace }, initial: None })
    }

    /// Adds the status and the bounds that a statement has given an allocatable variable or a pointer.
    fn add_association(&mut self, slot: &Slot<'_>, source: &Source) {
        let trace = slot.allocation.trace;
        let was_allocated = slot.input.is_some_and(|(_, was_allocated)| was_allocated);
        let status = source.status(slot.storage);
        self.add(&status, Data::Logical(slot.allocation.holds), trace).initial = Some(Data::Logical(was_allocated));
        if let Some(callee) = &slot.procedure {
            self.add(source, Data::Text(callee.name.as_bytes().into()), trace);
        }
        // Strings are compared without their trailing blanks.
        if let Some(Type::Character(length)) = slot.allocated_view().map(|view| view.type_) {
            self.add(&source.property("len", None), Data::integer(length.into()), trace);
        }
        let dimensions = slot.allocated_view().into_iter().flat_map(|view| &view.dimensions);
        for (position, dimension) in dimensions.enumerate().filter(|&(position, _)| !source.is_added(position)) {
            let [below, above] = source.margins(position).widths(dimension.lower.value);
            let lower = if source.is_shifted(position) { 1 } else { dimension.lower.value + below };
            let bounds = format!("{lower}:{}", lower + dimension.length() - below - above - 1);
            self.add(&source.property("bounds", Some(position)), Data::Text(bounds.as_bytes().into()), trace);
        }
    }
}

impl Machine<'_> {
    /// Records the outputs of one call of the tested procedure.
    pub(super) fn observe_roots(&mut self, call: u64) -> Result<()> {
        self.watch_return();
        let mut observation = Observation::default();
        for Root { source, slot, .. } in self.world.roots.clone().into_iter().filter(|root| root.is_result) {
            self.unwatched(|machine| machine.observe_slot(slot, &source, &mut observation))?;
            if source.is_undefined && self.has_empty_cells(slot) {
                self.record_hazard(|| format!("'{}' has become INTENT(OUT), but is only partly assigned", source.name));
            }
        }

        // The elements of a new halo or dimension have no counterparts, so only their origins are kept.
        for Output { element, value, .. } in observation.surplus {
            let execution = &mut self.world.execution;
            execution.surplus.push(value.trace);
            if element.surplus == Some(Surplus::Slice) {
                execution.sliced_array = Some(element.variable);
            }
        }

        // The outputs of a second call must not be paired with the outputs of the first.
        for output in &mut observation.outputs {
            output.element.key = mix(output.element.key, call);
        }
        self.world.execution.outputs.append(&mut observation.outputs);
        // A second call has new arguments, but the same module, COMMON and saved variables.
        self.world.roots.retain(|root| root.storage.is_some());
        Ok(())
    }

    /// Returns whether a variable is an input with elements that were neither read nor assigned.
    fn has_empty_cells(&self, slot: SlotId) -> bool {
        let Some((region, _)) = self.memory.slots[slot].input else { return false };
        let view = &self.world.regions[region].view;
        self.memory.filled_addresses(view).len() < view.length()
    }

    /// Records the extents that place the elements of an explicit-shape argument in the caller's storage. Elements are
    /// matched by their position in each dimension, so a changed leading dimension would otherwise go unnoticed.
    pub(super) fn observe_storage(&mut self, view: &View, source: &Source) {
        let mut observation = Observation::default();
        let trace = self.statement_trace(Trace::NONE);
        let leading_dimensions = view.dimensions.iter().enumerate().rev().skip(1);
        for (position, dimension) in leading_dimensions.filter(|&(position, _)| !source.is_added(position)) {
            let [below, above] = source.margins(position).widths(dimension.lower.value);
            let extent = Data::integer(dimension.length() - below - above);
            let output = observation.add(&source.property("size", Some(position)), extent.clone(), trace);
            output.initial = Some(extent);
        }
        self.world.execution.outputs.append(&mut observation.outputs);
    }

    /// Records the values of a constant array, because a run may read only some of them.
    pub(super) fn observe_table(&mut self, name: &str, view: &View) {
        let cells = (0..view.length()).filter_map(|index| self.memory.cell(view.address(index)));
        let hash = cells.fold(0, |hash, cell| hash ^ mix(cell.value.data.fingerprint().bits, hash));
        self.world.execution.tables.push((name.into(), view.length(), hash));
    }

    /// Returns whether a slot certainly still holds its input.
    pub(super) fn is_untouched(&self, slot: SlotId) -> bool {
        let slot = &self.memory.slots[slot];
        let is_written = slot.input.map_or(slot.view.is_some(), |(region, _)| self.world.regions[region].is_written);
        !slot.is_reassociated && !is_written && !matches!(slot.declared_type, Type::Derived(_))
    }

    /// Adds the parts of a variable that are not its inputs any more.
    pub(super) fn observe_slot(&mut self, id: SlotId, source: &Source, observation: &mut Observation) -> Result<()> {
        let slot = self.memory.slots[id].clone();
        if let Some(region) = slot.current_input() {
            return self.observe_input(region, source, observation);
        }
        // The target of a pointer that the set-up has aimed is observed under its own name.
        if slot.storage == Storage::Pointer && slot.input.is_none() && !slot.is_reassociated {
            return Ok(());
        }
        if slot.is_reassociated {
            for counterpart in source.counterparts() {
                observation.add_association(&slot, &counterpart);
            }
        }
        let Some(view) = slot.allocated_view() else { return Ok(()) };
        self.observe_view(view, source, observation)
    }

    fn observe_input(&mut self, region: usize, source: &Source, observation: &mut Observation) -> Result<()> {
        let view = self.world.regions[region].view.clone();
        let input_source = self.world.regions[region].source.clone();
        for address in self.memory.filled_addresses(&view) {
            let may_have_changed = |cell: &&Cell| cell.is_written || matches!(cell.value.data, Data::Record(..));
            let Some(cell) = self.memory.cell(address).filter(may_have_changed).cloned() else { continue };
            let index = address - view.offset as usize;
            if let Data::Record(record, _) = cell.value.data {
                self.observe_record(record, &source.object(&source.element(&view, index)), observation)?;
            } else {
                self.spend(1)?;
                // If the other version does not assign the element, its input is the value to compare with.
                let (initial, _) = self.invent_data(&input_source, &input_source.element(&view, index), view.type_);
                let element = source.element(&view, index);
                observation.push(Output { element, value: cell.value, initial: Some(initial) });
            }
        }
        Ok(())
    }

    /// Adds all elements of a view.
    pub(super) fn observe_view(&mut self, view: &View, source: &Source, observation: &mut Observation) -> Result<()> {
        self.spend(view.length())?;
        for index in 0..view.length() {
            let element = source.element(view, index);
            let value = self.load(view, index)?;
            let Data::Record(record, _) = value.data else {
                observation.push(Output { element, value, initial: None });
                continue;
            };
            let object = source.object(&element);
            // An input object is identified by its name, and only its changes are listed.
            if let Some(input) = self.world.objects.get(&record) {
                let (salt, trace) = input.salt.unwrap_or_default();
                observation.add(&object, Data::Token(mix(input.key, salt.exact)), trace);
            }
            self.observe_record(record, &object, observation)?;
        }
        Ok(())
    }

    fn observe_record(&mut self, record: RecordId, source: &Source, observation: &mut Observation) -> Result<()> {
        // Pointers may form a cycle.
        if !observation.visited.insert(record) {
            return Ok(());
        }
        let type_ = self.memory.records[record].type_.clone();
        let is_input = self.world.objects.contains_key(&record);
        self.nested(|machine| {
            for position in 0..type_.components.len() {
                let slot = match machine.memory.records[record].slots[position] {
                    Some(slot) => slot,
                    // Components are created on first use, so this one still has its input value.
                    None if is_input => continue,
                    None => machine.component(record, position)?,
                };
                if !machine.is_untouched(slot) {
                    let component = machine.component_source(source, &type_, position);
                    machine.observe_slot(slot, &component, observation)?;
                }
            }
            Ok(())
        })
    }
}
