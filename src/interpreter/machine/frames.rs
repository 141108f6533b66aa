//! The activations of procedures, and the slots that their names denote.

use camfort_semantics::names::SymbolId;
use camfort_syntax::UnitId;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::lowered::Variable;
use super::memory::{Referent, SlotId};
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

    /// Returns the slot of a variable that the present frame has used before.
    #[inline]
    pub(super) fn known_slot(&self, variable: &Variable) -> Option<SlotId> {
        let frame = &self.frames[self.frame];
        match variable.slot.get() {
            Some((version, slot)) if version == frame.version => Some(slot),
            _ => frame.look_up(variable),
        }
    }
}

impl Frame<'_> {
    #[inline(never)]
    fn look_up(&self, variable: &Variable) -> Option<SlotId> {
        let slot = *self.slots.get(&variable.symbol)?;
        variable.slot.set(Some((self.version, slot)));
        Some(slot)
    }
}
