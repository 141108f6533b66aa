//! Runs a whole program, and evaluates the values with which it starts.

mod files;
mod mpi;
mod output;
mod system;
mod transfers;
mod unknown_branches;

use std::collections::VecDeque;

use camfort_semantics::procedures::unit_may_lack_code;
use camfort_source::limits::Cutoff;
use camfort_syntax::{Expression, InputOutput, UnitId, UnitKind};

pub use self::files::{
    Files, GroupValue, IoFailure, IoResult, Item, Member, OpenRequest, Output, RankFact, STANDARD_INPUT, Source,
};
use crate::execution::{Budget, Fault, Halt, HaltKind};
use crate::format;
use crate::machine::actual::Actual;
use crate::machine::callee::Callee;
use crate::machine::flow::Flow;
use crate::machine::memory::{Referent, Slot, SlotId, Storage};
use crate::machine::{Event, Machine, Result, World};
use crate::program::{DerivedType, Entity, File, Program, ProgramUnit};
use crate::trace::{Trace, Traces};
use crate::value::{Data, Integer, RecordId, Type, Value};

/// The budget of a program without files.
const BUDGET: Budget = Budget { steps: 100_000_000, bytes: 400 << 20 };
/// The number of the latest messages that a run with files remembers.
const MAX_MESSAGES: Cutoff = Cutoff::new(64, "remembered lines of output");
/// The number of the items that it remembers of each message.
const MAX_ITEMS: Cutoff = Cutoff::new(32, "remembered items of one output statement");

/// Runs the main program of a file, which may only print. Returns its standard output, and the reason why it ended
/// early, if it did. Returns `None` if the file has no main program.
pub fn run_program<'p>(program: &'p Program<'p>, file: &'p File) -> Option<(Vec<u8>, Option<Halt>)> {
    let (machine, halt) = run_main(program, file, Console::new(None), Traces::default(), BUDGET)?;
    Some((machine.world.printed, halt))
}

/// The run of a whole program on some files.
#[derive(Debug)]
pub struct ProgramRun {
    /// The reason why the run ended before the end of the main program, if it did.
    pub halt: Option<Halt>,
    /// The failure that caused the halt, if one did. The trace of the halt is then that of the cause.
    pub crash: Option<Crash>,
    /// The dependences of all values on the inputs.
    pub traces: Traces,
    /// The latest texts that the program has written or stopped with, each with the decisions that led to it.
    pub messages: Vec<(Trace, String)>,
}

/// An unhandled failure of input/output, a broken bound or an integer division by zero.
#[derive(Clone, Copy, Debug)]
pub struct Crash {
    /// Whether it is a broken bound. The trace of the halt lacks the values from which that bound was computed.
    pub is_broken_bound: bool,
    /// The decisions that led to it.
    pub control: Trace,
}

/// Runs a main program on some data files, and discards its output. Returns `None` if `file` has no main program.
pub fn run_on_files<'p>(
    program: &'p Program<'p>,
    file: &'p File,
    files: &mut dyn Files,
    budget: Budget,
) -> Option<ProgramRun> {
    let (machine, halt) = run_main(program, file, Console::new(Some(files)), Traces::recording(0), budget)?;
    let Machine { world: Console { messages, crash, .. }, traces, .. } = machine;
    let messages = messages.iter().map(|message| (message.control, message.text())).collect();
    let (crash_halt, crash) = crash.unzip();
    Some(ProgramRun { halt: crash_halt.or(halt), crash, traces, messages })
}

fn run_main<'p, 'f>(
    program: &'p Program<'p>,
    file: &'p File,
    world: Console<'f>,
    traces: Traces,
    budget: Budget,
) -> Option<(Machine<'p, Console<'f>>, Option<Halt>)> {
    let is_main = |&id: &UnitId| file.tree.units[id].kind == UnitKind::MainProgram && !file.tree.is_fragment(id);
    let main = ProgramUnit { file, id: file.tree.units.indices().find(is_main)? };
    let mut machine = Machine::new(program, main, world, traces, budget);
    machine.frames[0].unit = Some(main.id);
    let result = if Console::executes(&machine, main) {
        machine.apply_block_data().and_then(|()| machine.run_statements(main))
    } else {
        machine.not_modelled("a missing include file")
    };
    Some((machine, result.err().map(|halt| *halt)))
}

/// Something that has initial values.
#[derive(Clone, Copy, Debug)]
pub enum Holder<'p> {
    /// A module variable, a COMMON variable or a saved variable.
    Variable(Entity<'p>),
    /// Every object of a type.
    Type(DerivedType<'p>),
}

/// Returns the values with which a variable or object starts, or the part of it that some `components` lead to. Each
/// value is given by its position among the scalars, and a hash of its bits. Undefined values are omitted. Returns
/// `None` if the values cannot be evaluated.
pub fn initial_values<'p>(
    program: &'p Program<'p>,
    holder: Holder<'p>,
    components: &[&str],
) -> Option<Vec<(usize, u64)>> {
    let is_derived = |entity: Entity<'_>| entity.symbol().type_.is_some_and(|type_| type_.derived().is_some());
    let owner = match holder {
        // An object of a derived type may have default values without any initialiser.
        Holder::Variable(entity) if !entity.declaration().is_initialised() && !is_derived(entity) => {
            return Some(Vec::new());
        }
        Holder::Variable(entity) => entity.owner()?,
        Holder::Type(type_) => type_.owner(),
    };
    let mut machine = Machine::new(program, owner, Console::new(None), Traces::default(), BUDGET);
    let mut values = Vec::new();
    let result = match holder {
        Holder::Variable(entity) => {
            machine.static_slot(entity).and_then(|slot| machine.add_values(slot, components, &mut values))
        }
        Holder::Type(type_) => machine.record_type(type_.key()).and_then(|type_| {
            let record = machine.add_record(type_)?;
            machine.add_components(record, components, &mut values)
        }),
    };
    result.ok().map(|()| (0..).zip(values).filter_map(|(position, bits)| Some((position, bits?))).collect())
}

/// The items of an output statement, which are formatted only if they are needed.
struct Message {
    control: Trace,
    /// The format, unless the output is list-directed.
    format: Option<Data>,
    items: Vec<Data>,
}

impl Message {
    /// Returns the output, unless an item is undefined or the format is not supported. `steps` counts the work.
    fn record(&self, steps: &mut usize) -> Option<Vec<u8>> {
        if self.items.iter().any(|item| matches!(item, Data::Undefined(_))) {
            return None;
        }
        match &self.format {
            None => format::list_directed(&self.items),
            Some(format) => format::formatted(&format::parsed(format)?, &self.items, steps),
        }
    }

    /// Returns the output, or else the strings of the statement.
    fn text(&self) -> String {
        let strings = || {
            Vec::from_iter(self.format.iter().chain(&self.items).filter(|item| matches!(item, Data::Text(_))).cloned())
        };
        let record = self.record(&mut 0).or_else(|| format::list_directed(&strings()));
        String::from_utf8_lossy(&record.unwrap_or_default()).into_owned()
    }
}

/// The world of a whole program.
struct Console<'f> {
    /// The files of the program. Without them, it may only print.
    files: Option<&'f mut dyn Files>,
    /// The standard output of a program without files.
    printed: Vec<u8>,
    /// The latest output of a program with files.
    messages: VecDeque<Message>,
    /// The unit that NEWUNIT= gave last.
    last_new_unit: i64,
    /// The first failure that ends a compiled program too, if that checks its bounds.
    crash: Option<(Halt, Crash)>,
    /// Whether MPI has been initialised.
    has_mpi: bool,
}

impl<'f> Console<'f> {
    fn new(files: Option<&'f mut dyn Files>) -> Self {
        Console {
            files,
            printed: Vec::new(),
            messages: VecDeque::new(),
            last_new_unit: -9,
            crash: None,
            has_mpi: false,
        }
    }

    fn remember(&mut self, mut message: Message) {
        if MAX_MESSAGES.is_exceeded_by(self.messages.len() + 1) {
            self.messages.pop_front();
        }
        message.items = MAX_ITEMS.take(message.items).collect();
        self.messages.push_back(message);
    }
}

impl<'p> World<'p> for Console<'_> {
    #[inline(always)]
    fn observe(machine: &mut Machine<'p, Self>, event: Event<'_>) {
        if let Event::DivisionByZero(divisor) = event {
            machine.crash("an integer is divided by zero".into(), divisor);
        }
    }

    fn input_output(machine: &mut Machine<'p, Self>, statement: &'p InputOutput) -> Result<Option<u32>> {
        machine.transfer(statement)
    }

    fn stop(machine: &mut Machine<'p, Self>, code: Option<&Value>, _status: i64) {
        if let Some(Value { data: text @ Data::Text(_), .. }) = code {
            machine.world.remember(Message { control: machine.control, format: None, items: vec![text.clone()] });
        }
    }

    fn violation(machine: &mut Machine<'p, Self>, _: Integer, fault: Fault) -> Result<()> {
        // The subscript that broke its bound is the latest selector, and so becomes the nearest cause.
        let cause = machine.joined_selectors();
        let cause = if cause == Trace::NONE { machine.control } else { cause };
        let halt = machine.crash(fault, cause);
        if let Some((_, crash)) = &mut machine.world.crash {
            crash.is_broken_bound = true;
        }
        Err(halt)
    }

    fn executes(_: &Machine<'p, Self>, unit: ProgramUnit<'p>) -> bool {
        !unit_may_lack_code(&unit.file.tree, unit.id)
    }

    fn call_outside(
        machine: &mut Machine<'p, Self>,
        callee: &Callee<'p>,
        actuals: &[Actual<'p>],
        result: Option<Slot<'p>>,
    ) -> Result<Option<Referent<'p>>> {
        machine.call_system(callee, actuals, result)
    }

    /// Ends the run after a division by zero.
    #[inline]
    fn replace_statement(machine: &mut Machine<'p, Self>) -> Result<Option<Flow>> {
        machine.world.crash.as_ref().map_or(Ok(None), |(halt, _)| Err(Box::new(halt.clone())))
    }

    fn recover(machine: &mut Machine<'p, Self>, halt: Box<Halt>) -> Result<Flow> {
        let is_own =
            halt.site.file == machine.file.id && machine.file.extent(machine.statement).contains(&halt.site.statement);
        // A program without files shows its output, of which none may be skipped.
        let is_unknown = matches!(&halt.kind, HaltKind::Fault(fault) if fault.is_unknown_condition)
            && is_own
            && machine.world.files.is_some();
        if is_unknown { machine.skip_unknown_choice().ok().flatten().ok_or(halt) } else { Err(halt) }
    }

    fn missing_variable(machine: &mut Machine<'p, Self>, entity: Entity<'p>) -> Result<SlotId> {
        let Some(data) = system::module_constant(entity.original_name()) else {
            return machine.not_modelled(format!("'{}', whose declaration is missing,", entity.name()));
        };
        let view = machine.temporary(&data.into())?;
        machine.add_slot(Slot::fixed(view))
    }

    /// A compiler may skip the second operand of `n > 0 .and. mod(i, n) == 0`, so it causes no failure.
    fn skips_operand(machine: &mut Machine<'p, Self>, _: &'p Expression, _: &mut Value) -> bool {
        machine.world.files.is_some()
    }
}

impl<'p> Machine<'p, Console<'_>> {
    /// Records a failure that ends a compiled program too, and returns the halt.
    fn crash(&mut self, fault: Fault, cause: Trace) -> Box<Halt> {
        let halt = Halt { trace: cause, ..*self.halt(HaltKind::Fault(fault)) };
        let crash = Crash { is_broken_bound: false, control: self.control };
        let (first_halt, _) = self.world.crash.get_or_insert((halt, crash));
        Box::new(first_halt.clone())
    }

    /// Adds the hashes of the scalars in a variable, or only of those to which some components lead.
    fn add_values(&mut self, slot: SlotId, components: &[&str], values: &mut Vec<Option<u64>>) -> Result<()> {
        let slot = &self.memory.slots[slot];
        if slot.storage != Storage::Fixed {
            return Ok(());
        }
        let Some(view) = slot.view.clone() else { return Ok(()) };
        self.spend(view.length())?;
        for index in 0..view.length() {
            match (self.load(&view, index)?.data, view.type_) {
                (Data::Record(record, _), _) => self.add_components(record, components, values)?,
                (_, Type::Unknown) => return self.not_modelled("a value whose declaration is missing"),
                (data, _) => values.push(data.is_usable().then(|| data.fingerprint().bits)),
            }
        }
        Ok(())
    }

    fn add_components(&mut self, record: RecordId, components: &[&str], values: &mut Vec<Option<u64>>) -> Result<()> {
        let type_ = std::rc::Rc::clone(&self.memory.records[record].type_);
        for (position, component) in type_.components.iter().enumerate() {
            if components.first().is_none_or(|&name| name == component.name) {
                let slot = self.component(record, position)?;
                self.nested(|machine| machine.add_values(slot, components.get(1..).unwrap_or_default(), values))?;
            }
        }
        Ok(())
    }
}
