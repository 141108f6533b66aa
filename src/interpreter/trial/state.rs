//! The state of a run on invented inputs.

use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;

use camfort_semantics::identity::EntityId;
use camfort_syntax::StatementId;
use rustc_hash::FxHashMap;

use super::call_log::CallLog;
use super::counterparts::{KnownChanges, Layout};
use super::parallel::Monitor;
use super::setting::{Environment, Excerpt};
use super::source::Source;
use super::targets::Targets;
use super::tokens::Tokens;
use crate::execution::Execution;
use crate::inputs::{Assumption, InputId, Inputs};
use crate::label::Label;
use crate::machine::memory::{SlotId, View};
use crate::probe::Probes;
use crate::program::{File, ProgramUnit, Site, TypeKey};
use crate::trace::Trace;
use crate::value::{Fingerprint, Operand, RecordId};

pub(super) type Machine<'p> = crate::machine::Machine<'p, Invention<'p>>;

/// The state of a run on invented inputs, apart from that of the language.
pub(super) struct Invention<'p> {
    /// The tested procedure.
    pub(super) entry: ProgramUnit<'p>,
    pub(super) excerpt: Option<&'p Excerpt>,
    pub(super) environment: &'p dyn Environment,
    pub(super) changes: &'p KnownChanges<'p>,
    pub(super) inputs: &'p mut Inputs,
    pub(super) assumptions: &'p [Assumption],
    /// The probes, unless an operand is being evaluated only to check it.
    pub(super) probes: Option<&'p Probes>,
    /// The [boundary](crate::execution::Decision::boundary) of the present statement's latest comparison.
    pub(super) boundary: Option<(InputId, i64)>,
    /// The input variables, in the order of their addresses.
    pub(super) regions: Vec<Region>,
    /// The names of the objects that are inputs.
    pub(super) objects: FxHashMap<RecordId, Source>,
    /// The counterpart of each component, by its type and position.
    pub(super) counterparts: RefCell<FxHashMap<(TypeKey, usize), Counterpart>>,
    pub(super) tokens: Tokens,
    /// The variables that outlive the procedure.
    pub(super) roots: Vec<Root>,
    /// For module variables and COMMON blocks, the latest call that may have changed them.
    pub(super) salts: FxHashMap<u64, (Fingerprint, Trace)>,
    /// The latest call that may have changed any module or COMMON variable, if the run assumes that it did.
    pub(super) unknown_change: Option<(Fingerprint, Trace)>,
    /// The variables whose initial values are being computed from other inputs.
    pub(super) defining: Vec<Label>,
    /// The value of each assignment that defines a region, by the last call that may have changed that region.
    pub(super) defined_arrays: FxHashMap<(usize, Site, Option<Trace>), Rc<Operand>>,
    /// The READ statements near an edit that ran, and that handle a failure.
    pub(super) fallible_reads: Vec<Site>,
    pub(super) targets: Targets,
    pub(super) calls: CallLog<'p>,
    pub(super) monitor: Monitor<'p>,
    pub(super) execution: Execution,
}

/// The relation between a component and the other version.
pub(super) struct Counterpart {
    /// Whether the other version has the component too.
    pub(super) is_shared: bool,
    /// Whether the component or a part of it has moved.
    pub(super) has_moved: bool,
    pub(super) layout: Option<Rc<Layout>>,
}

/// The addresses of one input variable.
#[derive(Debug)]
pub(super) struct Region {
    pub(super) addresses: Range<usize>,
    pub(super) view: Rc<View>,
    pub(super) source: Source,
    pub(super) is_written: bool,
    /// Whether the initial values in the declarations apply, in place of invented ones.
    pub(super) is_initialised: bool,
    /// The variable, if the program's set-up may define its elements.
    pub(super) shared: Option<Shared>,
}

/// A module variable, a COMMON variable or a component of an invented object.
#[derive(Clone, Debug)]
pub(super) struct Shared {
    pub(super) variable: EntityId,
    /// The object of a component.
    pub(super) object: Option<(RecordId, TypeKey)>,
    /// Whether the other version has the variable too.
    pub(super) is_in_both_versions: bool,
}

/// A statement of a set-up routine.
pub(super) type Located<'p> = (&'p File, StatementId);

/// A variable that outlives the procedure.
#[derive(Clone, Debug)]
pub(super) struct Root {
    pub(super) source: Source,
    pub(super) slot: SlotId,
    /// The [storage key](crate::program::storage_key) of a variable that is not an argument.
    pub(super) storage: Option<u64>,
    /// Whether the callees whose effects are not known change the variable in this run.
    pub(super) is_changed_by_calls: bool,
    /// Whether the procedure's final value of the variable may be read.
    pub(super) is_result: bool,
}

impl Root {
    /// Creates the root of an argument or a result, which no callee can reach by itself.
    pub(super) fn new(source: Source, slot: SlotId) -> Root {
        Root { source, slot, storage: None, is_changed_by_calls: false, is_result: true }
    }
}
