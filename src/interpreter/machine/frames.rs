//! The activations of procedures, and the slots that their names denote.

use camfort_semantics::names::SymbolId;
use camfort_syntax::UnitId;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::lowered::Variable;
use super::memory::{Referent, SlotId, Storage};
use super::operators::is_numeric;
use super::{Machine, World};
use crate::program::File;
use crate::trace::Trace;

/// The source of the values of a frame's dummy arguments.
pub(crate) enum Arguments<'p> {
    /// The world supplies them, for the call of the first procedure with this number from 0.
    Entry(u64),
    /// The procedure is entered midway, so the world supplies its local variables too.
    Midway,
    /// The actual arguments, each with the origin of its selection.
    Actual(FxHashMap<SymbolId, (Referent<'p>, Trace)>),
}

/// Identifies a frame for as long as none of its names changes its meaning.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Version(u64);

/// The meaning of a name in one version of a frame.
#[derive(Clone, Copy)]
pub(super) struct Binding {
    version: Version,
    pub(super) slot: SlotId,
    /// The address and the origin of a numeric scalar that is present, and cannot be allocated or associated.
    pub(super) scalar: Option<(u32, Trace)>,
}

impl Binding {
    pub(super) const NONE: Binding = Binding { version: Version(u64::MAX), slot: SlotId::new(0), scalar: None };
}

pub(crate) struct Frame<'p> {
    /// The running unit, or `None` if the frame only evaluates declarations or assumptions.
    pub(crate) unit: Option<UnitId>,
    pub(crate) file: &'p File,
    /// The frame of the host procedure.
    pub(crate) host: Option<usize>,
    /// The names that have been used. Only [`Machine::rebind`] may change or remove an entry.
    pub(crate) slots: FxHashMap<SymbolId, SlotId>,
    pub(super) version: Version,
    /// The names that are now the index of a construct, and hide a variable of the unit.
    pub(super) indices: SmallVec<SymbolId, 4>,
    pub(crate) arguments: Arguments<'p>,
    /// The execution of the call.
    pub(crate) call: Trace,
}

impl<'p> Frame<'p> {
    pub(crate) fn without_unit(file: &'p File) -> Self {
        Frame {
            unit: None,
            file,
            host: None,
            slots: FxHashMap::default(),
            version: Version::default(),
            indices: SmallVec::new(),
            arguments: Arguments::Entry(0),
            call: Trace::NONE,
        }
    }
}

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(crate) fn enter(&mut self, frame: Frame<'p>) {
        self.frame = self.frames.len();
        self.file = frame.file;
        self.frames.push(frame);
        self.renew_version();
    }

    /// Gives a name of the present frame another slot or none, and returns the previous one.
    pub(super) fn rebind(&mut self, symbol: SymbolId, slot: Option<SlotId>) -> Option<SlotId> {
        self.renew_version();
        let slots = &mut self.frames[self.frame].slots;
        match slot {
            Some(slot) => slots.insert(symbol, slot),
            None => slots.remove(&symbol),
        }
    }

    fn renew_version(&mut self) {
        self.last_version.0 += 1;
        self.frames[self.frame].version = self.last_version;
    }

    /// Returns the meaning of a variable that the present frame has used before.
    #[inline(always)]
    pub(super) fn binding(&self, variable: &Variable) -> Option<Binding> {
        if variable.binding.get().version != self.frames[self.frame].version {
            self.look_up(variable)?;
        }
        Some(variable.binding.get())
    }

    #[inline(never)]
    fn look_up(&self, variable: &Variable) -> Option<()> {
        let Frame { slots, version, .. } = &self.frames[self.frame];
        let &id = slots.get(&variable.symbol)?;
        let slot = &self.memory.slots[id];
        let view = slot.usable_view().filter(|view| slot.storage == Storage::Fixed && view.dimensions.is_empty());
        let view = view.filter(|view| is_numeric(view.type_));
        let scalar = view.map(|view| (view.address(0) as u32, slot.allocation.known_origin()));
        variable.binding.set(Binding { version: *version, slot: id, scalar });
        Some(())
    }
}
