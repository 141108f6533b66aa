//! The machine that executes statements.
//!
//! - *cell*: the storage of one scalar, at an address;
//! - *view*: a scalar, an array or a section, as addresses and bounds;
//! - *slot*: a variable or a component. It has a view if it is allocated, and a status;
//! - *frame*: one activation of a procedure, which maps its symbols to slots.
//!
//! `memory` and `variables` create these, and `invent` and `arguments` fill them with inputs, unless
//! `relations` knows their values. `references`,
//! `expressions`, `operators` and `intrinsics` evaluate. `control`, `assignment`, `allocation`, `calls` and `io`
//! execute. `opaque` stands in for the procedures that are not inlined, and `observe` collects the values that others
//! can see. `probing` watches operands.

mod allocation;
mod arguments;
mod assignment;
mod calls;
mod control;
mod expressions;
mod format;
mod intrinsics;
mod invent;
mod io;
mod loops;
mod memory;
mod observe;
mod opaque;
mod operators;
mod overloads;
mod probing;
mod records;
mod references;
mod relations;
mod undeclared;
mod variables;

use std::rc::Rc;

use camfort_semantics::names::{ScopeId, SymbolId};
use camfort_source::Span;
use camfort_syntax::{Literal, StatementId, UnitId, UnitKind};
use rustc_hash::{FxHashMap, FxHashSet};

use self::memory::{Memory, SlotId};
use self::observe::Root;
use self::opaque::CallLog;
use self::records::RecordType;
use self::references::Referent;
use crate::execution::{Call, Execution, Halt, HaltKind, Hazard, Violation};
use crate::inputs::{Assumption, Forms, InputId, Inputs};
use crate::probe::{Probes, Slip};
use crate::program::{Component, Entity, EntityKey, File, FileId, Program, ProgramUnit, Site, TypeKey, UnitKey};
use crate::trace::{Step, Trace, Traces};
use crate::value::{Data, Fingerprint, Integer, Operand};

/// The maximum number of steps in one run of a procedure. A step is a statement, an operand or an array element.
const MAX_PROCEDURE_STEPS: u64 = 6_000_000;
/// The maximum number of steps of a whole program.
const MAX_PROGRAM_STEPS: u64 = 100_000_000;
/// The maximum depth of calls, and of declarations that need other declarations.
const MAX_DEPTH: usize = 120;
/// The number of violations after which a run is given up.
const MAX_VIOLATIONS: usize = 4000;

type Result<T> = std::result::Result<T, Box<Halt>>;

/// The correspondence between the elements of an array and those of its other version.
#[derive(Clone, Debug)]
pub struct Layout {
    /// For each dimension in an order that both versions share: its position in this version, and whether its indices
    /// count from the lower bound, because they have shifted.
    pub dimensions: Vec<(usize, bool)>,
}

/// The answers that a run needs about the other version of the program.
pub trait Environment {
    /// Returns whether the statements of a callee are executed. Otherwise its results are hashes of its inputs.
    fn inlines(&self, callee: ProgramUnit<'_>) -> bool;
    /// Returns whether the other version has this module or saved variable too.
    fn shares_variable(&self, variable: Entity<'_>) -> bool;
    /// Returns whether the other version has this component too.
    fn shares_component(&self, component: &Component<'_>) -> bool;
    /// Returns whether the changed statements of only one version have a lower-case name.
    fn is_one_sided(&self, name: &str) -> bool;
    /// Returns the other version.
    fn other_program(&self) -> &Program<'_>;
    /// Returns the old version's dummy argument at a position, if this is the new version of the tested procedure.
    fn old_dummy(&self, position: usize) -> Option<Entity<'_>>;
    /// Returns the layout of an array that changed, given its [qualified name](Entity::qualified_name) or
    /// `type%component`.
    fn layout(&self, array: &str) -> Option<Layout>;
}

/// The setting of one run of a procedure.
pub struct Trial<'r> {
    /// The facts about the other version.
    pub environment: &'r dyn Environment,
    /// The inputs, with their values [chosen](Inputs::choose).
    pub inputs: &'r mut Inputs,
    /// The relations that the inputs must satisfy.
    pub assumptions: &'r [Assumption],
    /// The calls of the other version's run, if that came first. A call with the same arguments gets the same results.
    pub earlier_calls: Option<&'r [Call]>,
    /// The operands and statements to watch.
    pub probes: &'r Probes,
    /// The deliberate mistake of this run.
    pub slip: Option<Slip>,
    /// A budget for steps that is lower than the usual one.
    pub max_steps: Option<u64>,
}

/// Runs a procedure on invented inputs. The thread needs a stack of several megabytes.
pub fn run_procedure<'p>(program: &'p Program<'p>, procedure: ProgramUnit<'p>, trial: Trial<'p>) -> Execution {
    let mut machine = Machine::new(program, procedure, trial.inputs);
    machine.environment = Some(trial.environment);
    machine.assumptions = trial.assumptions;
    (machine.probes, machine.slip) = (Some(trial.probes), trial.slip);
    machine.max_steps = MAX_PROCEDURE_STEPS.min(trial.max_steps.unwrap_or(u64::MAX));
    machine.calls = CallLog::new(trial.earlier_calls);
    machine.execution.traces = Traces::recording();
    let call_count = 1 + u64::from(machine.inputs.scenario.is_called_twice);
    let result = (0..call_count).try_for_each(|call| machine.run_with_invented_arguments(procedure, call));
    Execution { halt: result.err().map(|halt| *halt), ..machine.execution }
}

/// Runs the main program of a file, with every callee inlined. Returns its standard output, and the reason why it ended
/// early, if it did. Returns `None` if the file has no main program.
pub fn run_program<'p>(program: &'p Program<'p>, file: &'p File) -> Option<(Vec<u8>, Option<Halt>)> {
    let is_main = |&id: &UnitId| file.tree.units[id].kind == UnitKind::MainProgram && !file.tree.is_fragment(id);
    let main = ProgramUnit { file, id: file.tree.units.indices().find(is_main)? };
    let mut inputs = Inputs::default();
    let mut machine = Machine::new(program, main, &mut inputs);
    machine.frames[0].unit = Some(main.id);
    let result = machine.apply_block_data().and_then(|()| machine.run_statements(main));
    Some((machine.printed, result.err().map(|halt| *halt)))
}

/// The source of the values of a frame's dummy arguments.
enum Arguments<'p> {
    /// They are invented, for the call of the tested procedure with this number from 0.
    Invented(u64),
    Actual(FxHashMap<SymbolId, Referent<'p>>),
}

struct Frame<'p> {
    /// The running unit, or `None` if the frame only evaluates declarations or assumptions.
    unit: Option<UnitId>,
    file: &'p File,
    /// The frame of the host procedure.
    host: Option<usize>,
    slots: FxHashMap<SymbolId, SlotId>,
    arguments: Arguments<'p>,
}

impl<'p> Frame<'p> {
    fn without_unit(file: &'p File) -> Self {
        Frame { unit: None, file, host: None, slots: FxHashMap::default(), arguments: Arguments::Invented(0) }
    }
}

struct Machine<'p> {
    program: &'p Program<'p>,
    entry: ProgramUnit<'p>,
    /// The other version, or `None` if a whole program runs and nothing is invented.
    environment: Option<&'p dyn Environment>,
    inputs: &'p mut Inputs,
    assumptions: &'p [Assumption],
    probes: Option<&'p Probes>,
    slip: Option<Slip>,
    max_steps: u64,

    frames: Vec<Frame<'p>>,
    /// The frame, file and statement in which names are looked up.
    frame: usize,
    file: &'p File,
    statement: StatementId,
    /// The inlined procedures that are running.
    callees: Vec<UnitKey>,
    /// The origin of the decisions that led to the present statement.
    control: Trace,
    /// The origins of the subscripts and pointers that the present statement has used.
    selectors: Vec<Trace>,
    /// The [boundary](crate::execution::Decision::boundary) of the present statement's latest comparison.
    boundary: Option<(InputId, i64)>,
    /// Whether the expression that is being evaluated must be an integer.
    expects_integer: bool,
    /// The arguments of the intrinsic function that is being evaluated.
    operation_span: Span,

    memory: Memory<'p>,
    forms: Forms,
    /// The constants and the module, COMMON and saved variables. An entry is `None` while it is being created.
    statics: FxHashMap<EntityKey, Option<SlotId>>,
    /// The variables of each COMMON block, with their positions in it.
    common_blocks: FxHashMap<&'p str, Vec<(std::ops::Range<i64>, SlotId)>>,
    applied_data: FxHashSet<Site>,
    /// The variables that outlive the procedure.
    roots: Vec<Root>,
    /// For module variables and COMMON blocks, the latest call that may have changed them.
    salts: FxHashMap<u64, (Fingerprint, Trace)>,
    /// The latest call that may have changed any module or COMMON variable, if the run assumes that it did.
    unknown_change: Option<(Fingerprint, Trace)>,
    /// The variables whose initial values are being computed from other inputs.
    defining: Vec<Rc<str>>,
    /// The value of each assignment that defines a region, by the last call that may have changed that region.
    defined_arrays: FxHashMap<(usize, Site, Option<Trace>), Rc<Operand>>,
    record_types: FxHashMap<TypeKey, Rc<RecordType<'p>>>,
    literals: FxHashMap<*const Literal, Data>,
    procedures: FxHashMap<(FileId, ScopeId, &'p str), Option<ProgramUnit<'p>>>,

    calls: CallLog<'p>,
    printed: Vec<u8>,
    depth: usize,
    execution: Execution,
}

impl<'p> Machine<'p> {
    fn new(program: &'p Program<'p>, entry: ProgramUnit<'p>, inputs: &'p mut Inputs) -> Self {
        Machine {
            program,
            entry,
            environment: None,
            inputs,
            assumptions: &[],
            probes: None,
            slip: None,
            max_steps: MAX_PROGRAM_STEPS,
            frames: vec![Frame::without_unit(entry.file)],
            frame: 0,
            file: entry.file,
            statement: entry.file.tree.units[entry.id].first,
            callees: Vec::new(),
            control: Trace::NONE,
            selectors: Vec::new(),
            boundary: None,
            expects_integer: false,
            operation_span: Span::new(0, 0),
            memory: Memory::default(),
            forms: Forms::default(),
            statics: FxHashMap::default(),
            common_blocks: FxHashMap::default(),
            applied_data: FxHashSet::default(),
            roots: Vec::new(),
            salts: FxHashMap::default(),
            unknown_change: None,
            defining: Vec::new(),
            defined_arrays: FxHashMap::default(),
            record_types: FxHashMap::default(),
            literals: FxHashMap::default(),
            procedures: FxHashMap::default(),
            calls: CallLog::new(None),
            printed: Vec::new(),
            depth: 0,
            execution: Execution::default(),
        }
    }

    fn invents_inputs(&self) -> bool {
        self.environment.is_some()
    }

    fn site(&self) -> Site {
        self.file.site(self.statement)
    }

    fn scope(&self) -> ScopeId {
        self.file.names.scope_of(self.statement)
    }

    fn halt(&self, kind: HaltKind) -> Box<Halt> {
        Box::new(Halt {
            kind,
            site: self.site(),
            trace: self.control,
            callees: self.callees.iter().rev().copied().collect(),
        })
    }

    fn not_modelled<T>(&self, feature: impl Into<String>) -> Result<T> {
        Err(self.halt(HaltKind::NotModelled(feature.into())))
    }

    fn fault<T>(&self, message: impl Into<String>) -> Result<T> {
        Err(self.halt(HaltKind::Fault(message.into())))
    }

    fn record_hazard(&mut self, message: impl FnOnce() -> String) {
        let site = self.site();
        self.execution.hazard.get_or_insert_with(|| Hazard { site, message: message() });
    }

    fn spend(&mut self, steps: usize) -> Result<()> {
        self.execution.steps = self.execution.steps.saturating_add(steps as u64);
        if self.execution.steps > self.max_steps { Err(self.halt(HaltKind::Budget("steps"))) } else { Ok(()) }
    }

    /// Runs `action` one level deeper, and then restores the place at which names are looked up.
    fn nested<T>(&mut self, action: impl FnOnce(&mut Self) -> Result<T>) -> Result<T> {
        if self.depth >= MAX_DEPTH {
            return Err(self.halt(HaltKind::Budget("nested calls")));
        }
        let saved = (self.frame, self.file, self.statement, self.control, self.frames.len(), self.callees.len());
        let (selectors, expects_integer) =
            (std::mem::take(&mut self.selectors), std::mem::take(&mut self.expects_integer));
        self.depth += 1;
        let result = action(self);
        self.depth -= 1;
        (self.frame, self.file, self.statement, self.control) = (saved.0, saved.1, saved.2, saved.3);
        self.frames.truncate(saved.4);
        self.callees.truncate(saved.5);
        (self.selectors, self.expects_integer) = (selectors, expects_integer);
        result
    }

    /// Runs `action` in the scope of a statement, such as a declaration in another file.
    fn at<T>(
        &mut self,
        file: &'p File,
        statement: StatementId,
        action: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        self.nested(|machine| {
            if !std::ptr::eq(file, machine.file) {
                machine.enter(Frame::without_unit(file));
            }
            machine.statement = statement;
            action(machine)
        })
    }

    fn enter(&mut self, frame: Frame<'p>) {
        (self.frame, self.file) = (self.frames.len(), frame.file);
        self.frames.push(frame);
    }

    fn join(&mut self, first: Trace, second: Trace) -> Trace {
        self.execution.traces.join(first, second)
    }

    fn join_all(&mut self, traces: impl IntoIterator<Item = Trace>) -> Trace {
        traces.into_iter().fold(Trace::NONE, |joined, trace| self.join(joined, trace))
    }

    /// Records that the present statement depends on a subscript or on a pointer's association.
    fn note_selector(&mut self, trace: Trace) {
        if trace != Trace::NONE && !self.selectors.iter().rev().take(8).any(|&known| known == trace) {
            self.selectors.push(trace);
        }
    }

    /// Returns the origin of everything but the operands on which the present statement depends.
    fn context(&mut self) -> Trace {
        let selectors = std::mem::take(&mut self.selectors);
        let joined = self.join_all(selectors.iter().copied());
        self.selectors = selectors;
        self.selectors.clear();
        self.note_selector(joined);
        self.join(self.control, joined)
    }

    /// Adds a node for an execution of the present statement.
    fn statement_trace(&mut self, operand: Trace) -> Trace {
        let (step, context) = (Step::Statement(self.site()), self.context());
        self.execution.traces.add(step, [operand, context])
    }

    /// Records a violation unless `slack` is at least 0, and returns whether it is.
    fn require(&mut self, slack: Integer, message: impl FnOnce() -> String) -> Result<bool> {
        if slack.value >= 0 {
            return Ok(true);
        }
        if !self.invents_inputs() || self.execution.violations.len() >= MAX_VIOLATIONS {
            return self.fault(message());
        }
        let remedy =
            self.inputs.increase(self.forms.terms(slack.form), slack.value.saturating_neg(), slack.form.is_exact);
        let violation =
            Violation { site: self.site(), message: message(), trace: self.context(), is_tolerable: false, remedy };
        self.execution.violations.push(violation);
        Ok(false)
    }

    /// Records a violation unless `low <= high`, and returns whether that holds.
    fn require_order(&mut self, low: Integer, high: Integer, message: impl FnOnce() -> String) -> Result<bool> {
        if low.value <= high.value {
            return Ok(true);
        }
        let slack = self.forms.difference(high, low);
        self.require(slack, message)
    }

    /// Records a violation unless two shapes are equal. A scalar conforms with any shape.
    fn require_conformance(&mut self, first: &[Integer], second: &[Integer]) -> Result<()> {
        if !first.is_empty() && !second.is_empty() && first.len() != second.len() {
            return self.fault("arrays of different ranks are combined");
        }
        for (dimension, (&one, &other)) in (1..).zip(first.iter().zip(second)) {
            let message = || format!("the extents {} and {} of dimension {dimension} differ", one.value, other.value);
            self.require_order(one, other, message)?;
            self.require_order(other, one, message)?;
        }
        Ok(())
    }
}
