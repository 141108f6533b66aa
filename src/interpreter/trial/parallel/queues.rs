//! Records the elements that asynchronous operations hold until a wait: those of OpenACC, of MPI and of Fortran's own
//! input/output.

use std::ops::Range;
use std::sync::Arc;

use smallvec::SmallVec;

use super::monitor::{Pending, Queue, Queues};
use super::touch::{Touch, Worker};
use super::{Machine, Suspicion};
use crate::machine::Use;
use crate::machine::memory::Referent;
use crate::parallel::{DirectivePlace, FlawKind};
use crate::program::directives::plan::{Plan, QueueName};

const UNKNOWN_NUMBERS: &str = "the numbers of the queues are not known";

impl<'p> Machine<'p> {
    /// Executes the ASYNC clause of a directive, and its wait. With ASYNC, only that queue waits.
    pub(super) fn await_queues(&mut self, plan: &'p Plan) {
        let successor = plan.queue.as_ref().map(|name| self.queue_named(name));
        self.world.monitor.queues.current.clone_from(&successor);
        let Some(awaited) = &plan.awaited else { return };
        let awaited = Vec::from_iter(awaited.iter().map(|name| self.queue_named(name)));
        let is_awaited =
            |queue: &Queue| matches!(queue, Queue::Device(..)) && (awaited.is_empty() || awaited.contains(queue));
        let may_be_awaited = awaited.iter().any(Queue::is_variable);
        let queues = &mut self.world.monitor.queues;
        queues.retain(|Pending { queues, doubt, .. }| {
            if may_be_awaited && matches!(queues[0], Queue::Device(..)) {
                *doubt = doubt.or(Some(UNKNOWN_NUMBERS));
            }
            let has_ended = queues.iter().any(is_awaited);
            queues.extend(successor.clone().filter(|successor| has_ended && !queues.contains(successor)));
            !has_ended || successor.is_some()
        });
    }

    fn queue_named(&mut self, name: &'p QueueName) -> Queue {
        let QueueName::Given(operand) = name else { return Queue::Device(Some(QueueName::DEFAULT_NUMBER), None) };
        let evaluate = |machine: &mut Self| machine.integer(&operand.expression);
        let number = operand.is_known.then(|| self.evaluate_aside(evaluate)).flatten();
        let is_fixed = number.is_some_and(|number| number.form.is_exact && !number.form.has_terms());
        Queue::Device(number.map(|number| number.value), (!is_fixed).then(|| Arc::clone(&operand.text)))
    }

    /// Checks and records an access of the host, or of the present kernel.
    pub(super) fn use_in_queues(&mut self, address: usize, touch: Touch) {
        let monitor = &self.world.monitor;
        let kernel = monitor.kernel().filter(|_| touch.worker == Worker::Device);
        let queue = kernel.and_then(|kernel| kernel.queue.clone());
        if queue.is_some() || !monitor.queues.is_empty() {
            self.use_in_queue(queue, address, touch, None);
        }
    }

    /// Checks and records the two accesses by which a clause copies an element.
    pub(super) fn queue_transfer(&mut self, address: usize, clause: DirectivePlace, is_to_device: bool) {
        self.queue_source(address, clause, is_to_device);
        let queue = self.world.monitor.queues.current.clone();
        self.use_in_queue(queue, address, self.touch_by(clause, Use::Write, is_to_device), None);
    }

    /// Checks and records only the read of such a copy.
    pub(super) fn queue_source(&mut self, address: usize, clause: DirectivePlace, is_to_device: bool) {
        let doubt = is_to_device.then_some("a compiler may copy the host's values at once");
        let queue = self.world.monitor.queues.current.clone();
        self.use_in_queue(queue, address, self.touch_by(clause, Use::Read, !is_to_device), doubt);
    }

    /// Checks that no queue still uses the elements that a clause removes from the device.
    pub(super) fn queue_release(&mut self, elements: Range<usize>, clause: DirectivePlace) {
        let (queue, touch) = (self.world.monitor.queues.current.clone(), self.touch_by(clause, Use::Write, true));
        let outer_doubt = self.world.monitor.doubt.replace("a compiler may wait before it frees the memory");
        elements.for_each(|address| self.check_queues(queue.as_ref(), address, touch));
        self.world.monitor.doubt = outer_doubt;
    }

    pub(super) fn touch_by(&self, clause: DirectivePlace, kind: Use, is_on_device: bool) -> Touch {
        let worker = if is_on_device { Worker::Device } else { Worker::Host };
        Touch { worker, clause: Some(clause), ..self.touch(kind) }
    }

    fn use_in_queue(&mut self, queue: Option<Queue>, address: usize, touch: Touch, doubt: Option<&'static str>) {
        self.check_queues(queue.as_ref(), address, touch);
        let Some(queue) = queue else { return };
        let accesses = self.world.monitor.queues.pending.entry((address, touch.worker == Worker::Device)).or_default();
        // An access stands for the earlier ones in its queue, unless only those have written.
        accesses.retain(|earlier| earlier.queues[0] != queue || earlier.touch.is_write() && !touch.is_write());
        accesses.push(Pending { queues: SmallVec::from([queue]), touch, doubt });
    }

    /// Reports a pending access that conflicts with one in a queue, or with one that is made at once.
    fn check_queues(&mut self, queue: Option<&Queue>, address: usize, touch: Touch) {
        let Queues { pending, is_in_mpi, .. } = &mut self.world.monitor.queues;
        let Some(accesses) = pending.get_mut(&(address, touch.worker == Worker::Device)) else { return };
        let conflicts = |earlier: &Pending| {
            let is_in_order = queue.is_some_and(|queue| earlier.queues.contains(queue))
                || touch.lock.is_some() && touch.lock == earlier.touch.lock
                || *is_in_mpi && matches!(earlier.queues[0], Queue::Request(_));
            !is_in_order && (touch.is_write() || earlier.touch.is_write())
        };
        // A certain access comes before a doubtful one.
        let candidates = accesses.iter().enumerate().filter(|(_, earlier)| conflicts(earlier));
        let Some((index, _)) = candidates.min_by_key(|(_, earlier)| earlier.doubt.is_some()) else { return };
        let earlier = accesses.remove(index);
        let may_be_equal = earlier.queues.iter().chain(queue).any(Queue::is_variable);
        self.suspect(Suspicion {
            kind: FlawKind::MissingWait,
            address,
            touches: &[earlier.touch, touch],
            directive: None,
            remedy: "wait for the earlier operation before this use of 'NAME'",
            doubt: earlier.doubt.or(may_be_equal.then_some(UNKNOWN_NUMBERS)),
        });
    }

    /// Lets an asynchronous READ or WRITE hold an item.
    pub(in crate::trial) fn hold_item(&mut self, item: &Referent<'p>, kind: Use) {
        if let Some(view) = self.memory.cells_of(item) {
            (0..view.length()).for_each(|index| self.hold(Queue::Files, view.address(index), kind, None));
        }
    }

    /// Ends the asynchronous READ and WRITE statements.
    pub(in crate::trial) fn await_files(&mut self) {
        self.world.monitor.queues.retain(|pending| pending.queues[0] != Queue::Files);
    }

    pub(super) fn hold(&mut self, queue: Queue, address: usize, kind: Use, doubt: Option<&'static str>) {
        let touch = Touch { is_invented: false, ..self.touch(kind) };
        for is_on_device in [false, true] {
            let accesses = self.world.monitor.queues.pending.entry((address, is_on_device)).or_default();
            accesses.retain(|earlier| earlier.queues[0] != queue);
            accesses.push(Pending { queues: SmallVec::from([queue.clone()]), touch, doubt });
        }
    }
}
