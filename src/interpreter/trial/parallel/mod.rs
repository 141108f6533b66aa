//! Executes the OpenMP or the OpenACC directives of a run, and watches asynchronous transfers.
//!
//! The statements still run in their serial order, and each element has one value. Beside it, a record says who has
//! used the element: which iteration, in which copy, on which side and in which queue. A use that would get another
//! value in a parallel build is a [`Flaw`]. Only reductions change values, because their operator may be wrong.
//!
//! `touch` and `monitor` define the records.
//!
//! `regions` executes the directives, and `objects` finds the cells of their variables. Each access then goes to
//! `copies` for private variables, to `teams` for races, to `device` for stale data and to `queues` for missing waits.
//! `reductions` combines copies, `unseen` deals with code that is not executed, and `owners` finds the variable that
//! has an address.

mod copies;
mod device;
mod monitor;
mod objects;
mod owners;
mod queues;
mod reductions;
mod regions;
mod requests;
mod teams;
mod touch;
mod unseen;

use self::monitor::CopiedPart;
pub(super) use self::monitor::Monitor;
use self::owners::Owner;
use self::touch::{Touch, Worker};
use super::Machine;
use crate::machine::Use;
use crate::machine::memory::{SlotId, association_address};
use crate::parallel::{DirectivePlace, Flaw, FlawKind};
use crate::trace::Trace;

/// A flaw that concerns an element whose variable has not been looked up yet.
struct Suspicion<'s> {
    kind: FlawKind,
    address: usize,
    touches: &'s [Touch],
    directive: Option<DirectivePlace>,
    /// The remedy, with `NAME` for the variable.
    remedy: &'static str,
    doubt: Option<&'static str>,
}

impl Machine<'_> {
    /// Checks and records an access to the element at an address.
    pub(super) fn watch_access(&mut self, address: usize, kind: Use) {
        let monitor = &self.world.monitor;
        let is_unreached = monitor.unreached.iter().any(|elements| elements.contains(&address));
        if monitor.is_suspended || is_unreached || !self.world.defining.is_empty() {
            return;
        }
        let lock = monitor.regions.iter().rev().find_map(|region| region.plan.lock);
        let touch = Touch { lock, ..self.touch(kind) };
        self.watch_touch(address, touch);
    }

    /// Checks a use of the association of a pointer.
    #[inline]
    pub(super) fn watch_dereference(&mut self, pointer: SlotId) {
        let monitor = &self.world.monitor;
        if monitor.standard.is_none() || monitor.is_suspended || !self.world.defining.is_empty() {
            return;
        }
        let address = association_address(pointer);
        match monitor.copy_at(address) {
            Some((copy, _)) => self.use_private_pointer(copy, address),
            None => self.check_loss(address, self.touch(Use::Read)),
        }
    }

    fn touch(&self, kind: Use) -> Touch {
        let monitor = &self.world.monitor;
        let worker = if monitor.kernel().is_some() { Worker::Device } else { Worker::Host };
        Touch {
            site: self.site(),
            kind,
            worker,
            lock: None,
            selector: Trace::NONE,
            is_invented: monitor.is_invented,
            clause: None,
        }
    }

    fn watch_touch(&mut self, address: usize, touch: Touch) {
        match self.world.monitor.copy_at(address) {
            Some((copy, CopiedPart::Cells(cells))) => self.use_copy(copy, cells, address, touch),
            Some((copy, CopiedPart::Association(slot))) => self.follow_association(copy, slot, touch),
            None => {
                self.check_loss(address, touch);
                self.use_in_teams(0, address, touch, false);
                self.use_on_side(address, touch);
            }
        }
    }

    /// Runs `action` without recording its accesses.
    pub(super) fn unwatched<T>(&mut self, action: impl FnOnce(&mut Self) -> T) -> T {
        let was_suspended = std::mem::replace(&mut self.world.monitor.is_suspended, true);
        let result = action(self);
        self.world.monitor.is_suspended = was_suspended;
        result
    }

    /// Records a flaw, unless its element belongs to no variable.
    fn suspect(&mut self, suspicion: Suspicion<'_>) {
        if let Some(owner) = self.owner_of(suspicion.address) {
            self.suspect_variable(owner, suspicion);
        }
    }

    fn suspect_variable(&mut self, owner: Owner<'_>, suspicion: Suspicion<'_>) {
        let Suspicion { kind, touches, directive, remedy, doubt, .. } = suspicion;
        let is_invented = touches.iter().any(|touch| touch.is_invented);
        let doubt = is_invented.then_some("it involves code that was not executed").or(doubt);
        let describe = |touch: &Touch| {
            let verb = match (touch.is_write(), touch.is_invented) {
                (true, false) => "writes",
                (true, true) => "may write",
                (false, false) => "reads",
                (false, true) => "may read",
            };
            (touch.site, format!("{} {verb} {}", self.worker_name(touch.worker), owner.element))
        };
        let uses = touches.iter().filter(|touch| touch.clause.is_none()).map(describe).collect();
        let directive = directive.or(touches.iter().rev().find_map(|touch| touch.clause));
        self.add_flaw(Flaw {
            kind,
            uses,
            directive,
            remedy: remedy.replace("NAME", &owner.name),
            subject: owner.name,
            doubt,
        });
    }

    /// Records a flaw unless it is known, and then returns its position.
    fn add_flaw(&mut self, mut flaw: Flaw) -> Option<usize> {
        flaw.doubt = flaw.doubt.or(self.world.monitor.doubt);
        let flaws = &mut self.world.execution.parallel.flaws;
        let is_known = |known: &Flaw| {
            (known.kind, &known.subject, known.directive) == (flaw.kind, &flaw.subject, flaw.directive)
                && known.doubt.is_some() == flaw.doubt.is_some()
        };
        if flaws.iter().any(is_known) {
            return None;
        }
        flaws.push(flaw);
        Some(flaws.len() - 1)
    }

    /// Checks what the tested procedure leaves to its caller.
    pub(super) fn watch_return(&mut self) {
        self.check_lost_results();
        self.record_sides();
    }
}
