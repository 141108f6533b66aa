//! One version of a procedure as a flow graph, and the variables of both versions.

use camfort_semantics::names::ExpressionType;
use oxc_index::{IndexVec, define_index_type};
use rustc_hash::FxHashMap;

use crate::term::{Key, Term};

define_index_type! {
    pub(super) struct StepId = u32;
}

/// A flow graph.
#[derive(Clone)]
pub(super) struct Graph {
    pub(super) steps: IndexVec<StepId, Step>,
}

impl Graph {
    /// The step at which execution starts.
    pub(super) const ENTRY: StepId = StepId::from_raw_unchecked(0);
}

/// A node of a flow graph.
#[derive(Clone)]
pub(super) struct Step {
    pub(super) action: Action,
    pub(super) successors: Vec<StepId>,
    /// Whether the step stays even if it is dead, because it is new and may fail.
    pub(super) is_kept: bool,
    /// The line of the statement, for the log.
    pub(super) line: u32,
}

/// The things that a step can do.
#[derive(Clone)]
pub(super) enum Action {
    /// Goes on to the only successor.
    Skip,
    /// Like `Skip`, at a point that several paths reach.
    Join,
    /// Gives a whole variable the value of a pure term.
    Assign {
        variable: Key,
        value: Term,
    },
    /// Goes to the first successor if a pure condition holds, and otherwise to the second.
    Branch(Term),
    /// Does something unknown, which may also choose the successor.
    Effect(Effect),
    Return,
    /// Code that is not modelled. A proof that reaches it fails.
    Unknown,
}

/// An action that may read and change all variables that are not [local](Storage::Local) or an [input](Storage::Input).
#[derive(Clone)]
pub(super) struct Effect {
    pub(super) term: Term,
    /// The variables in the term that it may change.
    pub(super) changed: Vec<Key>,
    /// The local variable that receives the value of the term.
    pub(super) result: Option<Key>,
}

/// The ways in which a variable can be reached. Each is safe to assume in place of those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Storage {
    /// Only by the statements that name it. Its last value does not matter.
    Local,
    /// It has a value on entry, and no effect changes it without naming it.
    Input,
    /// Also by any effect, and by the caller.
    Shared,
    /// Also under other names. All such variables are parts of one [memory](Variables::MEMORY).
    Aliased,
}

#[derive(Clone, Copy)]
pub(super) struct Variable {
    pub(super) storage: Storage,
    pub(super) type_: Option<ExpressionType>,
}

/// The variables of both versions. One that both have gets the more cautious storage.
pub(super) struct Variables {
    indices: FxHashMap<Key, usize>,
    pub(super) all: Vec<Variable>,
}

impl Default for Variables {
    fn default() -> Self {
        Variables { indices: FxHashMap::default(), all: vec![Variable { storage: Storage::Shared, type_: None }] }
    }
}

impl Variables {
    /// The index of the variable that holds all aliased ones.
    pub(super) const MEMORY: usize = 0;

    /// Adds a variable, or widens its storage.
    pub(super) fn declare(&mut self, key: Key, storage: Storage, type_: Option<ExpressionType>) {
        let index = *self.indices.entry(key).or_insert(self.all.len());
        match self.all.get_mut(index) {
            Some(known) => known.storage = known.storage.max(storage),
            None => self.all.push(Variable { storage, type_ }),
        }
    }

    pub(super) fn index(&self, key: Key) -> usize {
        self.indices[&key]
    }

    pub(super) fn storage(&self, key: Key) -> Storage {
        self.all[self.index(key)].storage
    }
}
