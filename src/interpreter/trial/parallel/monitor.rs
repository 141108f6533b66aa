//! The records that a run keeps for its directives: the open regions with their private copies, the teams, the device
//! and the queues.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use camfort_syntax::StatementId;
use camfort_syntax::directives::{DirectiveApi, DirectiveId};
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::touch::{Touch, Worker};
use crate::machine::Use;
use crate::machine::memory::{SlotId, View, is_association};
use crate::parallel::{DirectivePlace, Presence};
use crate::program::directives::plan::{DataItem, Division, Plan, PrivateVariable, Reduction};
use crate::program::{File, Site};
use crate::value::Operand;

/// The state of the directives and transfers of a run.
#[derive(Default)]
pub(in crate::trial) struct Monitor<'p> {
    /// The standard whose directives are executed.
    pub(super) standard: Option<DirectiveApi>,
    /// Whether the present accesses are not those of the program.
    pub(super) is_suspended: bool,
    /// Whether the present accesses stand in for code that is not executed.
    pub(super) is_invented: bool,
    /// The elements that such code is taken not to reach.
    pub(super) unreached: Vec<Range<usize>>,
    /// The reason why all further flaws are doubtful, if there is one.
    pub(super) doubt: Option<&'static str>,
    /// The open regions and teams, the outermost first.
    pub(super) regions: Vec<Region<'p>>,
    pub(super) teams: Vec<Team>,
    pub(super) iterations: Iterations,
    /// The worker and the position of each flaw about the order of output or calls.
    pub(super) open_orders: Vec<(Worker, usize)>,
    /// The elements whose latest values the program does not have.
    pub(super) losses: FxHashMap<usize, Loss>,
    pub(super) device: Device,
    pub(super) queues: Queues,
}

impl Monitor<'_> {
    pub(in crate::trial) fn new(standard: Option<DirectiveApi>) -> Self {
        Monitor { standard, ..Monitor::default() }
    }

    #[inline]
    pub(in crate::trial) fn is_watching(&self) -> bool {
        self.standard.is_some() || !self.queues.is_empty()
    }

    pub(in crate::trial) fn is_in_team(&self) -> bool {
        !self.teams.is_empty()
    }
}

/// A region that is being executed.
pub(super) struct Region<'p> {
    pub(super) file: &'p File,
    pub(super) id: DirectiveId,
    pub(super) plan: &'p Plan,
    pub(super) statements: Range<StatementId>,
    pub(super) end: Option<DirectiveId>,
    pub(super) frame: usize,
    /// The number of teams outside the region, and with its own.
    pub(super) outer_depth: usize,
    pub(super) depth: usize,
    /// The worker of the innermost team at the start.
    pub(super) outer_worker: Option<Worker>,
    /// A number that no other execution of a region has.
    pub(super) serial: u64,
    /// For each header of a divided loop, the number of its present iteration from 0, and its length.
    pub(super) progress: Vec<(u32, Option<i64>)>,
    pub(super) copies: Vec<PrivateCopy<'p>>,
    pub(super) data: Vec<HeldData<'p>>,
    pub(super) queue: Option<Queue>,
}

impl Region<'_> {
    pub(super) fn place(&self) -> DirectivePlace {
        (self.file.id, self.file.parallel_code().directives.all[self.id].span)
    }
}

/// A private variable in a region that is being executed. All its copies share the cells of the original.
pub(super) struct PrivateCopy<'p> {
    pub(super) variable: &'p PrivateVariable,
    pub(super) slot: SlotId,
    pub(super) place: DirectivePlace,
    /// The variable or its components, by their first addresses.
    pub(super) parts: BTreeMap<usize, CopiedPart>,
    /// The smallest range that has all their cells. Most accesses lie outside it, and need no search.
    pub(super) hull: Range<usize>,
    /// The pointer components that the original has associated, and that the region has not.
    pub(super) unset_pointers: Vec<SlotId>,
    /// The latest statement that has given each part a target, by the address of its association.
    pub(super) aims: FxHashMap<usize, Touch>,
    /// The number of teams whose workers each have a copy.
    pub(super) depth: usize,
    /// The latest write of each element.
    pub(super) writes: FxHashMap<usize, Touch>,
    /// Whether two workers have written one element, and whether all have written one outside their loops.
    pub(super) is_reused: bool,
    pub(super) is_initialised: bool,
    pub(super) partial: Option<Partial>,
}

impl PrivateCopy<'_> {
    pub(super) fn add_parts(&mut self, parts: Vec<(usize, CopiedPart)>) {
        for (start, part) in parts {
            if let CopiedPart::Cells(cells) = part {
                let hull = if self.hull.is_empty() { start..start } else { self.hull.clone() };
                self.hull = hull.start.min(start)..hull.end.max(start + cells.length);
            }
            self.parts.insert(start, part);
        }
    }

    #[inline]
    pub(super) fn part_at(&self, address: usize) -> Option<CopiedPart> {
        if !self.hull.contains(&address) && !is_association(address) {
            return None;
        }
        let (&start, &part) = self.parts.range(..=address).next_back()?;
        let length = if let CopiedPart::Cells(cells) = part { cells.length } else { 1 };
        (address < start + length).then_some(part)
    }
}

/// A part of a private variable.
#[derive(Clone, Copy)]
pub(super) enum CopiedPart {
    Cells(CopiedCells),
    /// The association of a pointer or of an allocatable variable.
    Association(SlotId),
}

/// The cells of a private variable or of one of its components, which have an intrinsic type.
#[derive(Clone, Copy)]
pub(super) struct CopiedCells {
    pub(super) length: usize,
    pub(super) is_scalar: bool,
    pub(super) is_component: bool,
    /// Whether each copy starts with a default value.
    pub(super) has_default: bool,
    /// Whether the region has allocated the cells, so that their first values are not those of the original.
    pub(super) is_new: bool,
}

/// The state of a reduction.
pub(super) struct Partial {
    pub(super) reduction: Reduction,
    pub(super) view: Rc<View>,
    /// The value with which each part starts.
    pub(super) start: Operand,
    /// The original value, combined with the parts that have ended.
    pub(super) total: Operand,
    pub(super) is_split: bool,
}

/// The write of a value that has not reached the variable.
#[derive(Clone, Copy)]
pub(super) struct Loss {
    pub(super) write: Touch,
    pub(super) directive: DirectivePlace,
    pub(super) remedy: &'static str,
    /// The reason why the value may not be lost, and the reason why it may be no result.
    pub(super) doubt: Option<&'static str>,
    pub(super) use_by_caller: UseByCaller,
}

/// The knowledge whether the callers need a lost value, if they can see its variable.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum UseByCaller {
    Never,
    /// Only if the variable has an intent that says so.
    ByIntent,
    Perhaps,
    Certain,
}

/// The state of a run at the start of a team.
#[derive(Clone, Copy)]
pub(super) struct Start {
    pub(super) frame: usize,
    pub(super) statement: StatementId,
    /// The highest address in use.
    pub(super) last_address: usize,
}

/// Some threads, gangs or lanes that run at once.
pub(super) struct Team {
    pub(super) directive: DirectivePlace,
    pub(super) serial: u64,
    pub(super) start: Start,
    pub(super) is_simd: bool,
    /// The one that is running. The team of a single loop has none outside its iterations.
    pub(super) worker: Option<Worker>,
    pub(super) records: FxHashMap<usize, Record>,
}

impl Team {
    pub(super) fn new(directive: DirectivePlace, serial: u64, start: Start) -> Team {
        Team { directive, serial, start, is_simd: false, worker: Some(Worker::Everyone), records: FxHashMap::default() }
    }

    pub(super) fn for_loop(place: DirectivePlace, serial: u64, start: Start, division: &Division) -> Team {
        Team { is_simd: division.is_simd, worker: None, ..Team::new(place, serial, start) }
    }
}

/// The accesses of a team to one element since its last barrier.
#[derive(Default)]
pub(super) struct Record {
    /// The latest write, and the latest one that another worker made under a lock.
    writes: [Option<Touch>; 2],
    /// The first read, and one by another worker or under another lock.
    reads: [Option<Touch>; 2],
    /// Whether no further access can tell anything new.
    pub(super) is_settled: bool,
}

impl Record {
    /// Adds an access, and returns an earlier one that is not in order with it. One without a common lock comes first.
    pub(super) fn add(&mut self, touch: Touch) -> Option<Touch> {
        let reads = self.reads.iter().flatten().filter(|_| touch.is_write());
        let conflicts = self.writes.iter().flatten().chain(reads).filter(|earlier| match earlier.worker {
            // Each thread has written the same value itself.
            Worker::Everyone => touch.is_write(),
            worker => worker != touch.worker,
        });
        let conflict = conflicts.min_by_key(|earlier| earlier.lock.is_some() && earlier.lock == touch.lock).copied();

        let is_like = |other: &Touch| other.worker == touch.worker && (other.lock.is_none() || touch.lock.is_some());
        if touch.is_write() {
            let [latest, other] = self.writes;
            let unlocked = latest.filter(|write| write.lock.is_none() && touch.lock.is_some() && is_like(write));
            self.writes = [
                unlocked.or(Some(touch)),
                latest.filter(|write| write.worker != touch.worker && write.lock.is_some()).or(other),
            ];
        } else if !self.reads.iter().flatten().any(is_like) {
            self.reads[usize::from(self.reads[0].is_some())] = Some(touch);
        }
        conflict
    }
}

/// The iterations of all divided loops so far.
#[derive(Default)]
pub(super) struct Iterations {
    pub(super) indices: Vec<SmallVec<LoopIndex, 3>>,
    /// For each statement and each team around it, a worker that has run it, or `None` once there were two.
    pub(super) runners: FxHashMap<Site, SmallVec<Option<Runner>, 2>>,
}

/// A DO statement, with the value of its variable unless it is concurrent.
pub(super) type LoopIndex = (Site, Option<i64>);

/// The number of a team, and one of its workers.
type Runner = (u64, Worker);

#[derive(Default)]
pub(super) struct Device {
    pub(super) mappings: Vec<Mapping>,
    /// The latest write of each element that only its side has seen, or `None` if both sides have the value.
    pub(super) latest: BTreeMap<usize, Option<Touch>>,
    /// The state at the start of the run of each input that a directive has named, by its index among the regions.
    pub(super) first_presences: FxHashMap<usize, Presence>,
    /// Whether the device has written any element. Until then, the host cannot read a stale one.
    pub(super) has_written: bool,
    /// Whether code that was not executed may have moved data.
    pub(super) is_reset: bool,
    /// The frame that is in a DO CONCURRENT loop outside a kernel. A compiler may run that on either side.
    pub(super) concurrent_frame: Option<usize>,
}

impl Device {
    pub(super) fn mapping_of(&self, span: &Range<usize>) -> Option<usize> {
        self.mappings.iter().rposition(|mapping| mapping.span.start < span.end && span.start < mapping.span.end)
    }

    /// Makes all data current on both sides.
    pub(super) fn reset(&mut self) {
        self.latest.clear();
        self.mappings.iter_mut().for_each(|mapping| mapping.is_filled = true);
        self.is_reset = true;
    }

    /// Returns the first of some elements that only one side has written, with that write.
    pub(super) fn first_write(&self, elements: Range<usize>) -> Option<(usize, Touch)> {
        self.latest.range(elements).find_map(|(&address, &write)| Some((address, write?)))
    }

    /// Returns the elements of a view that have an entry.
    pub(super) fn entries(&self, data: &HeldData<'_>) -> Vec<(usize, Option<Touch>)> {
        let entries = self.latest.range(data.span.clone()).map(|(&address, &write)| (address, write));
        if data.span.len() == data.view.length() {
            return entries.collect();
        }
        let addresses = (0..data.view.length()).map(|index| data.view.address(index));
        addresses.filter_map(|address| Some((address, *self.latest.get(&address)?))).collect()
    }
}

/// Some consecutive elements that are on the device.
pub(super) struct Mapping {
    pub(super) span: Range<usize>,
    /// The elements of the whole variable.
    pub(super) variable: Range<usize>,
    /// The numbers of regions and of ENTER DATA directives that hold it, or `None` if it was there at the start of the
    /// run.
    pub(super) holders: Option<Holders>,
    /// Whether the device has a value for the elements without an entry in [`Device::latest`].
    pub(super) is_filled: bool,
    pub(super) clause: DirectivePlace,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct Holders {
    pub(super) structured: u32,
    pub(super) dynamic: u32,
}

impl Mapping {
    pub(super) fn resident(variable: Range<usize>, clause: DirectivePlace) -> Mapping {
        Mapping { span: variable.clone(), variable, holders: None, is_filled: true, clause }
    }
}

/// The cells of an item of a data clause.
pub(super) struct HeldData<'p> {
    pub(super) item: &'p DataItem,
    pub(super) clause: DirectivePlace,
    pub(super) view: Rc<View>,
    pub(super) span: Range<usize>,
    pub(super) variable: Range<usize>,
    /// Whether the variable itself has gaps. A compiler would have passed a copy without them.
    pub(super) is_strided: bool,
}

#[derive(Default)]
pub(super) struct Queues {
    /// The pending accesses, by their addresses and by whether these are on the device.
    pub(super) pending: FxHashMap<(usize, bool), SmallVec<Pending, 1>>,
    /// The queue of the directive whose clauses are being executed.
    pub(super) current: Option<Queue>,
    /// Whether the accesses are those of a procedure of MPI. Two messages may use different parts of one array.
    pub(super) is_in_mpi: bool,
    /// The buffers of each persistent request, by the address of its handle.
    pub(super) prepared: BTreeMap<usize, Vec<HeldElement>>,
    /// The number of waits that have each ended an unknown one of the pending requests.
    pub(super) single_waits: usize,
}

/// An element of the buffer of a request.
#[derive(Clone, Copy)]
pub(super) struct HeldElement {
    pub(super) address: usize,
    pub(super) kind: Use,
    pub(super) doubt: Option<&'static str>,
}

impl Queues {
    pub(super) fn is_empty(&self) -> bool {
        self.pending.is_empty()
    }

    pub(super) fn end_device_queues(&mut self) {
        self.retain(|pending| !matches!(pending.queues[0], Queue::Device(..)));
    }

    pub(super) fn retain(&mut self, mut is_kept: impl FnMut(&mut Pending) -> bool) {
        self.pending.retain(|_, accesses| {
            accesses.retain_mut(&mut is_kept);
            !accesses.is_empty()
        });
    }
}

/// The operations that one wait ends.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Queue {
    /// A queue of OpenACC, by its number if that is known. The number may be invented, and then has its text too.
    Device(Option<i64>, Option<Arc<[u8]>>),
    /// A request of MPI, by the address of its handle.
    Request(usize),
    /// The READ and WRITE statements.
    Files,
}

impl Queue {
    /// Returns whether another text may denote the same queue.
    pub(super) fn is_variable(&self) -> bool {
        matches!(self, Queue::Device(_, Some(_)))
    }
}

pub(super) struct Pending {
    /// The queue of the access, followed by those that have waited for it.
    pub(super) queues: SmallVec<Queue, 1>,
    pub(super) touch: Touch,
    pub(super) doubt: Option<&'static str>,
}
