//! Finds the cells of the variables in clauses. Those of an object are the cells of its components.

use std::rc::Rc;

use camfort_syntax::directives::DirectiveApi;

use super::copies::CopyId;
use super::monitor::{CopiedCells, CopiedPart};
use super::touch::{Touch, Worker};
use super::{Machine, Suspicion};
use crate::machine::Use;
use crate::machine::memory::{Referent, SlotId, Storage, View, association_address};
use crate::parallel::FlawKind;
use crate::program::Declaration;
use crate::program::directives::plan::Sharing;
use crate::value::{Data, Type};

impl<'p> Machine<'p> {
    /// Returns the chosen components of the objects in a view, at any depth, and whether each has a default value.
    /// Pointers are not followed.
    pub(super) fn components_of(
        &mut self,
        view: Rc<View>,
        is_chosen: fn(&Declaration<'_>) -> bool,
    ) -> Vec<(SlotId, bool)> {
        let (mut pending, mut components) = (vec![(view, false)], Vec::new());
        while let Some((view, has_default)) = pending.pop() {
            let object_count = if matches!(view.type_, Type::Derived(_)) { view.length() } else { 0 };
            for index in 0..object_count {
                // The budget ends the search in a recursive type, and then the run at its next step.
                let object = self.evaluate_aside(|machine| machine.spend(1).and_then(|()| machine.load(&view, index)));
                let Some(Data::Record(record, _)) = object.map(|object| object.data) else { break };
                let type_ = Rc::clone(&self.memory.records[record].type_);
                for (position, one) in
                    type_.components.iter().enumerate().filter(|(_, one)| is_chosen(&one.declaration))
                {
                    let Some(slot) = self.evaluate_aside(|machine| machine.component(record, position)) else {
                        continue;
                    };
                    let has_default = has_default || !one.declaration.values.is_empty();
                    components.push((slot, has_default));
                    pending.extend(self.own_cells(slot).map(|view| (view, has_default)));
                }
            }
        }
        components
    }

    /// Returns the cells of a variable, unless they are those of a pointer's target.
    fn own_cells(&self, slot: SlotId) -> Option<Rc<View>> {
        self.memory.cells_of(&Referent::Whole(slot)).filter(|_| self.memory.slots[slot].storage != Storage::Pointer)
    }

    /// Returns the parts of a slot by their first addresses. The slot is a private variable, or one of its components.
    pub(super) fn copied_parts(&mut self, slot: SlotId, variable: SlotId, is_new: bool) -> Vec<(usize, CopiedPart)> {
        let components = self.own_cells(slot).map(|view| self.components_of(view, |_| true)).unwrap_or_default();
        let mut parts = Vec::new();
        for (part, has_default) in components.into_iter().chain([(slot, false)]) {
            if self.memory.slots[part].storage != Storage::Fixed {
                parts.push((association_address(part), CopiedPart::Association(part)));
            }
            if let Some(view) = self.own_cells(part).filter(|view| !matches!(view.type_, Type::Derived(_))) {
                let (span, is_component) = (view.span(), part != variable);
                let is_scalar = view.dimensions.is_empty() && self.memory.slots[slot].rank == 0;
                let cells = CopiedCells { length: span.len(), is_scalar, is_component, has_default, is_new };
                parts.push((span.start, CopiedPart::Cells(cells)));
            }
        }
        parts
    }

    /// Reacts to a new association of a private variable or of one of its components.
    pub(super) fn follow_association(&mut self, id @ (region, position): CopyId, slot: SlotId, touch: Touch) {
        let parts = self.copied_parts(slot, self.world.monitor.regions[region].copies[position].slot, true);
        let own = self.world.monitor.in_copy(id, touch);
        self.check_loss(association_address(slot), touch);
        let copy = &mut self.world.monitor.regions[region].copies[position];
        copy.add_parts(parts);
        copy.unset_pointers.retain(|&pointer| pointer != slot);
        copy.aims.insert(association_address(slot), own);
    }

    /// Checks that the present worker has given a private pointer the target that it uses.
    pub(super) fn use_private_pointer(&mut self, id @ (region, position): CopyId, address: usize) {
        let monitor = &self.world.monitor;
        let own = monitor.in_copy(id, self.touch(Use::Read));
        let copy = &monitor.regions[region].copies[position];
        let Sharing::Listed { is_first, .. } = copy.variable.sharing else { return };
        let (touches, doubt) = match copy.aims.get(&address) {
            None if is_first => return,
            None if monitor.standard == Some(DirectiveApi::OpenAcc) => {
                (vec![own], Some("a compiler may give each copy a target of its own"))
            }
            None => (vec![own], None),
            Some(aim) if aim.worker == own.worker || aim.worker == Worker::Everyone => return,
            Some(&aim) => (vec![aim, own], Some("each thread may be meant to keep its own target")),
        };
        self.suspect(Suspicion {
            kind: FlawKind::UnsetCopy,
            address,
            touches: &touches,
            directive: Some(copy.place),
            remedy: "make 'NAME' shared or FIRSTPRIVATE, or give it a target in each iteration",
            doubt,
        });
    }
}
