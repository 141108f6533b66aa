//! The machine that executes statements.
//!
//! - *cell*: the storage of one scalar, at an address;
//! - *view*: a scalar, an array or a section, as addresses and bounds;
//! - *slot*: a variable or a component. It has a view if it is allocated, and a status;
//! - *frame*: one activation of a procedure, which maps its symbols to slots.
//!
//! `memory`, `callee`, `actual` and `flow` define the data, and do not know the machine. `frames`, `cells`,
//! `variables` and `records` create it. `lowered` prepares expressions, which `locations`, `references`, `subscripts`,
//! `selectors`, `referents`, `expressions`, `operators`, `complex`, `intrinsics` and `algorithms` evaluate. `control`,
//! `associations`, `loops`, `assignment`, `allocation`, `calls`, `arguments`, `keywords`, `overloads` and `io` execute.
//! These methods call each other as the language does: an expression has calls, and a call runs statements.
//!
//! The machine knows only the language, and leaves everything else to its [`World`].

pub(crate) mod actual;
mod algorithms;
mod allocation;
mod arguments;
mod assignment;
mod associations;
pub(crate) mod callee;
pub(crate) mod calls;
pub(crate) mod cells;
mod complex;
pub(crate) mod control;
mod expressions;
pub(crate) mod flow;
mod frames;
mod intrinsics;
mod io;
mod keywords;
mod locations;
pub(crate) mod loops;
mod lowered;
pub(crate) mod memory;
mod operators;
mod overloads;
pub(crate) mod records;
pub(crate) mod references;
mod referents;
mod selectors;
mod subscripts;
pub(crate) mod variables;
mod world;

use std::rc::Rc;

use camfort_semantics::names::ScopeId;
use camfort_source::Span;
use camfort_source::limits::Cutoff;
use camfort_syntax::StatementId;
use rustc_hash::{FxHashMap, FxHashSet};

use self::frames::Version;
pub(crate) use self::frames::{Arguments, Frame};
use self::lowered::Lowered;
use self::memory::{Memory, RecordType, SlotId};
use self::selectors::Selectors;
pub(crate) use self::world::{Event, Use, World};
use crate::execution::{Budget, Fault, Halt, HaltKind, Resource};
use crate::forms::Forms;
use crate::program::{EntityKey, File, FileId, Program, ProgramUnit, Site, TypeKey, UnitKey};
use crate::trace::{Step, Trace, Traces};
use crate::value::Integer;

/// The maximum depth of calls, and of declarations that need other declarations.
const MAX_DEPTH: Cutoff = Cutoff::new(120, "nested calls");

pub(crate) type Result<T> = std::result::Result<T, Box<Halt>>;

pub(crate) struct Machine<'p, W> {
    pub(crate) program: &'p Program<'p>,
    pub(crate) world: W,
    budget: Budget,
    /// The number of statements, operands and array elements so far.
    pub(crate) steps: u64,
    depth: usize,
    pub(crate) frames: Vec<Frame<'p>>,
    last_version: Version,
    /// The frame, file and statement in which names are looked up.
    pub(crate) frame: usize,
    pub(crate) file: &'p File,
    pub(crate) statement: StatementId,
    /// The callees that are running.
    pub(crate) callees: Vec<UnitKey>,
    /// Whether the expression that is being evaluated must be an integer.
    expects_integer: bool,
    /// The arguments of the intrinsic function that is being evaluated.
    operation_span: Span,
    pub(crate) memory: Memory<'p>,
    /// The dependences of integers on the inputs, and of all values on each other.
    pub(crate) forms: Forms,
    pub(crate) traces: Traces,
    /// The origin of the decisions that led to the present statement.
    pub(crate) control: Trace,
    pub(crate) selectors: Selectors,
    /// The constants and the module, COMMON and saved variables. An entry is `None` while it is being created.
    statics: FxHashMap<EntityKey, Option<SlotId>>,
    /// The variables of each COMMON block, with their positions in it.
    common_blocks: FxHashMap<&'p str, Vec<(std::ops::Range<i64>, SlotId)>>,
    applied_data: FxHashSet<Site>,
    record_types: FxHashMap<TypeKey, Rc<RecordType<'p>>>,
    /// The scopes whose local variables are known not to be finalised.
    scopes_without_finalisation: FxHashSet<(FileId, ScopeId)>,
    lowered: Lowered<'p>,
    procedures: FxHashMap<(FileId, ScopeId, &'p str), Option<ProgramUnit<'p>>>,
}

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Creates a machine that is about to run `entry`.
    pub(crate) fn new(
        program: &'p Program<'p>,
        entry: ProgramUnit<'p>,
        world: W,
        traces: Traces,
        budget: Budget,
    ) -> Self {
        Machine {
            program,
            world,
            budget,
            steps: 0,
            depth: 0,
            frames: vec![Frame::without_unit(entry.file)],
            last_version: Version::default(),
            frame: 0,
            file: entry.file,
            statement: entry.file.tree.units[entry.id].first,
            callees: Vec::new(),
            expects_integer: false,
            operation_span: Span::new(0, 0),
            memory: Memory::default(),
            forms: Forms::default(),
            traces,
            control: Trace::NONE,
            selectors: Selectors::default(),
            statics: FxHashMap::default(),
            common_blocks: FxHashMap::default(),
            applied_data: FxHashSet::default(),
            record_types: FxHashMap::default(),
            scopes_without_finalisation: FxHashSet::default(),
            lowered: Lowered::default(),
            procedures: FxHashMap::default(),
        }
    }

    #[inline]
    pub(crate) fn site(&self) -> Site {
        self.file.site(self.statement)
    }

    #[inline]
    pub(crate) fn scope(&self) -> ScopeId {
        self.file.names.scope_of(self.statement)
    }

    #[cold]
    pub(crate) fn halt(&self, kind: HaltKind) -> Box<Halt> {
        let callees = self.callees.iter().rev().copied().collect();
        Box::new(Halt { kind, site: self.site(), trace: self.control, callees })
    }

    pub(crate) fn not_modelled<T>(&self, feature: impl Into<String>) -> Result<T> {
        Err(self.halt(HaltKind::NotModelled(feature.into())))
    }

    pub(crate) fn fault<T>(&self, fault: impl Into<Fault>) -> Result<T> {
        Err(self.halt(HaltKind::Fault(fault.into())))
    }

    #[inline]
    pub(crate) fn spend(&mut self, steps: usize) -> Result<()> {
        self.steps = self.steps.saturating_add(steps as u64);
        if self.steps > self.budget.steps { Err(self.shortage(Resource::Steps)) } else { Ok(()) }
    }

    #[cold]
    #[inline(never)]
    fn shortage(&self, resource: Resource) -> Box<Halt> {
        self.halt(HaltKind::Budget(resource))
    }

    /// Runs `action` one level deeper, and then restores the place at which names are looked up.
    pub(crate) fn nested<T>(&mut self, action: impl FnOnce(&mut Self) -> Result<T>) -> Result<T> {
        if MAX_DEPTH.is_exceeded_by(self.depth + 1) {
            return Err(self.shortage(Resource::Depth));
        }

        let Machine { frame, file, statement, control, .. } = *self;
        let frame_count = self.frames.len();
        let callee_count = self.callees.len();
        let selectors = self.selectors.interrupt();
        let expects_integer = std::mem::take(&mut self.expects_integer);

        self.depth += 1;
        let result = action(self);
        self.depth -= 1;

        self.frame = frame;
        self.file = file;
        self.statement = statement;
        self.control = control;
        self.frames.truncate(frame_count);
        self.callees.truncate(callee_count);
        self.selectors.resume(selectors);
        self.expects_integer = expects_integer;
        result
    }

    /// Runs `action` in the scope of a statement, such as a declaration in another file.
    pub(crate) fn at<T>(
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

    #[inline]
    pub(crate) fn join(&mut self, first: Trace, second: Trace) -> Trace {
        self.traces.join(first, second)
    }

    pub(crate) fn join_all(&mut self, traces: impl IntoIterator<Item = Trace>) -> Trace {
        traces.into_iter().fold(Trace::NONE, |joined, trace| self.join(joined, trace))
    }

    /// Adds a node for an execution of the present statement.
    pub(crate) fn statement_trace(&mut self, operand: Trace) -> Trace {
        let step = Step::Statement(self.site());
        let context = self.context();
        self.traces.add(step, [operand, context])
    }

    /// Reports a violation unless `slack` is at least 0, and returns whether it is.
    pub(crate) fn require<F: Into<Fault>>(&mut self, slack: Integer, fault: impl FnOnce() -> F) -> Result<bool> {
        if slack.value >= 0 {
            return Ok(true);
        }
        W::violation(self, slack, fault().into())?;
        Ok(false)
    }

    /// Reports a violation unless `low <= high`, and returns whether that holds.
    pub(crate) fn require_order<F: Into<Fault>>(
        &mut self,
        low: Integer,
        high: Integer,
        fault: impl FnOnce() -> F,
    ) -> Result<bool> {
        if low.value <= high.value {
            return Ok(true);
        }
        let slack = self.forms.difference(high, low);
        self.require(slack, fault)
    }

    /// Reports a violation unless two shapes are equal. A scalar conforms with any shape.
    pub(crate) fn require_conformance(&mut self, first: &[Integer], second: &[Integer]) -> Result<()> {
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
