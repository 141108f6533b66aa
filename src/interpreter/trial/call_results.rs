//! Invents the values that a call which is not inlined leaves in its arguments and in variables.

use std::rc::Rc;

use camfort_project::program::effects::EffectSummary;
use camfort_syntax::Intent;
use rustc_hash::FxHashSet;

use super::source::Source;
use super::{Machine, Result};
use crate::execution::Origin;
use crate::hash::{hash_text, mix};
use crate::inputs::Unknown;
use crate::label::{Label, LabelPart};
use crate::machine::callee::Dummy;
use crate::machine::memory::{Referent, Slot, SlotId, Status, Storage, View};
use crate::trace::Trace;
use crate::value::{Data, Fingerprint, RecordId};

/// The intrinsic procedures whose results are at least 0 and less than 1.
const RANDOM_INTRINSICS: [&str; 3] = ["ran", "rand", "random_number"];

impl<'p> Machine<'p> {
    /// Changes the variables that a callee may change. Unless `is_known`, some runs change all the others too.
    pub(super) fn change_variables(
        &mut self,
        effects: Option<&EffectSummary>,
        is_known: bool,
        call: &CallResults,
    ) -> Result<()> {
        let changed = self.shared_storages(effects.map(|effects| &effects.changed));
        self.world.salts.extend(changed.iter().map(|&storage| (storage, call.salt)));
        let is_known = is_known && !effects.is_some_and(|effects| effects.may_change_others);
        let changes_all = !is_known && self.world.inputs.scenario.has_unrestrained_callees();
        // A variable that is created later needs this change too.
        if changes_all {
            self.world.unknown_change = Some(call.salt);
        }
        for index in 0..self.world.roots.len() {
            let root = &self.world.roots[index];
            if root.storage.is_some_and(|storage| changed.contains(&storage) || changes_all && root.is_changed_by_calls)
            {
                let slot = root.slot;
                let source = root.source.clone();
                self.change_slot(slot, call.salt, &source, &mut FxHashSet::default())?;
            }
        }
        Ok(())
    }

    /// Gives an argument the values that a callee may leave in it.
    pub(super) fn change_argument(
        &mut self,
        referent: &Referent<'p>,
        view: Option<Rc<View>>,
        source: &Source,
        dummy: Option<Dummy<'p>>,
    ) -> Result<()> {
        let Some(view) = view else {
            // The callee may allocate an argument that is not allocated.
            if let Referent::Whole(id) = *referent
                && let slot = self.memory.slots[id].clone()
                && slot.presence.holds
                && slot.storage != Storage::Fixed
                && slot.procedure.is_none()
                && dummy.is_none_or(|dummy| dummy.may_be_allocated)
            {
                let bounds = vec![(None, None); slot.rank];
                let slot = self.invent_with_bounds(slot, bounds, source.clone())?;
                self.memory.slots[id] = Slot { allocation: Status::known(true), is_reassociated: false, ..slot };
            }
            return Ok(());
        };
        let is_replaced = dummy.is_some_and(|dummy| dummy.intent == Some(Intent::Out));
        self.change_view(&view, source, is_replaced, &mut FxHashSet::default())
    }

    /// Returns whether a callee is taken to keep a value that it may change. A value that is not a real is usually a
    /// size or a switch, so only the runs that vary the effects of calls change it.
    fn is_kept_by_calls(&self, data: &Data) -> bool {
        let inputs = &*self.world.inputs;
        match data {
            Data::Integer(integer, _) if self.forms.terms(integer.form).iter().any(|term| inputs.is_size(term.0)) => {
                !inputs.scenario.varies(Unknown::SizeAfterCall)
            }
            Data::Integer(..) | Data::Logical(_) | Data::Text(_) => !inputs.scenario.has_unrestrained_callees(),
            Data::Undefined(_) | Data::Real(..) | Data::Complex(..) | Data::Record(..) | Data::Token(_) => false,
        }
    }

    /// Fills a view with the results of a call. `is_replaced` says that the callee keeps no value.
    pub(super) fn change_view(
        &mut self,
        view: &View,
        source: &Source,
        is_replaced: bool,
        visited: &mut FxHashSet<RecordId>,
    ) -> Result<()> {
        self.spend(view.length())?;
        for index in 0..view.length() {
            // The versions may pass the same data with other bounds, so the key uses the position.
            let mut element = source.element(view, index);
            element.key = mix(source.key, index as u64);
            match self.load(view, index)?.data {
                Data::Record(record, _) => self.change_record(record, &source.object(&element), visited)?,
                Data::Token(token) => {
                    let value = self.changed_token(token, source.salt)?;
                    self.store(view, index, value)?;
                }
                data if !is_replaced && self.is_kept_by_calls(&data) => {}
                _ => {
                    let value = self.invent_value(source, element, view.type_)?;
                    self.store(view, index, value)?;
                }
            }
        }
        Ok(())
    }

    fn change_record(&mut self, record: RecordId, source: &Source, visited: &mut FxHashSet<RecordId>) -> Result<()> {
        let Some(salt) = source.salt else { return Ok(()) };
        // Pointers may form a cycle.
        let is_new = visited.insert(record);
        if !is_new {
            return Ok(());
        }

        let type_ = Rc::clone(&self.memory.records[record].type_);
        self.world.objects.entry(record).and_modify(|input| input.salt = Some(salt));
        self.nested(|machine| {
            for position in 0..type_.components.len() {
                if let Some(slot) = machine.memory.records[record].slots[position] {
                    let component = machine.component_source(source, &type_, position);
                    machine.change_slot(slot, salt, &component, visited)?;
                }
            }
            Ok(())
        })
    }

    /// Changes a variable or component. An input gets a new salt, because the other version may not have used it yet.
    pub(super) fn change_slot(
        &mut self,
        id: SlotId,
        salt: (Fingerprint, Trace),
        source: &Source,
        visited: &mut FxHashSet<RecordId>,
    ) -> Result<()> {
        let slot = self.memory.slots[id].clone();
        let source = Source { salt: Some(salt), ..source.clone() };
        let Some(region) = slot.current_input() else {
            let Some(view) = slot.allocated_view() else { return Ok(()) };
            return self.change_view(view, &source, false, visited);
        };
        self.world.regions[region].source.salt = Some(salt);
        for address in self.memory.filled_addresses(&self.world.regions[region].view) {
            match self.memory.cell(address).map(|cell| &cell.value.data) {
                Some(&Data::Record(record, _)) => self.change_record(record, &source, visited)?,
                data if data.is_none_or(|data| self.is_kept_by_calls(data)) => {}
                // The next use invents the value again, from the new salt.
                _ => *self.memory.cell_mut(address) = None,
            }
        }
        Ok(())
    }
}

/// The hashes from which the results of one call are invented.
pub(super) struct CallResults {
    pub(super) name: Rc<str>,
    pub(super) salt: (Fingerprint, Trace),
    pub(super) label: u64,
}

impl CallResults {
    /// Names the value that the call leaves in an argument, or its result if the argument has no name.
    pub(super) fn result(&self, argument: &Source) -> Source {
        let result = LabelPart::Result(Rc::clone(&self.name));
        let name =
            if argument.name.as_name() == Some("") { Label::new(result) } else { argument.name.followed_by(result) };
        let variable = mix(hash_text(&*self.name), argument.key);
        let origin = if RANDOM_INTRINSICS.contains(&&*self.name) { Origin::Random } else { Origin::Result };
        Source { variable, origin, salt: Some(self.salt), ..Source::new(name, mix(variable, self.label)) }
    }
}
