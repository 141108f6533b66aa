//! A cache of the computed values of a unit's scalars.

use std::cell::{Cell, OnceCell, RefCell};
use std::hash::Hash;
use std::rc::Rc;

use camfort_project::program::effects::CallChange;
use camfort_semantics::flow::{Definition, DefinitionId, FlowPosition, LoopId, VariableId};
use camfort_semantics::names::SymbolId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::condition::Condition;
use super::distance::Distance;
use super::index::Index;
use super::range::Range;

/// A position, the scalar that is queried there, and whether its exact value is wanted.
type Query = (FlowPosition, SymbolId, bool);

/// The cached results for the scalars of a unit.
#[derive(Default)]
pub struct ScalarMemo {
    /// The values of each queried scalar.
    pub(super) values: RefCell<FxHashMap<Query, Rc<[Index]>>>,
    pub(super) in_progress: RefCell<FxHashSet<Query>>,
    /// The number of queries for scalar values so far.
    pub(super) query_count: Cell<usize>,
    /// The number of statement functions that are being evaluated.
    pub(super) function_depth: Cell<usize>,
    /// The subqueries of the current query that were abandoned before they had a result.
    pub(super) abandoned_queries: RefCell<Vec<Query>>,
    /// The number of basic blocks that searches for paths have visited so far.
    pub(super) visited_block_count: Cell<usize>,
    /// For each use of a variable, the loops whose earlier iterations may supply its value.
    pub(super) carrying_loops: Cache<usize, Rc<[LoopId]>>,
    /// The age of the reads that flow to a use from each definition that a formula has inlined.
    pub ages: Cache<(usize, DefinitionId), Option<Distance>>,
    /// The definitions in a loop that give a variable a whole new value if they are executed.
    pub(super) whole_definitions: Cache<(Option<LoopId>, VariableId), Rc<[Definition]>>,
    /// For each variable that a loop accumulates, the positions at which it is reset.
    pub(super) resets: Cache<(LoopId, VariableId), Option<Rc<[FlowPosition]>>>,
    pub(super) call_changes: Cache<(FlowPosition, SymbolId), CallChange>,
    /// The condition of each IF and ELSE IF.
    pub(super) conditions: Cache<FlowPosition, Rc<Condition>>,
    /// The range of each induction variable.
    pub(super) ranges: Cache<(LoopId, SymbolId), Rc<Range>>,
    /// The positions at which a variable with an alias changes, each with that variable.
    pub(super) alias_changes: OnceCell<Vec<(FlowPosition, SymbolId)>>,
    /// The positions at which a scalar of a module or in COMMON is defined.
    pub(super) nonlocal_changes: OnceCell<Vec<FlowPosition>>,
    /// The positions of the executable statements that a missing include file follows.
    pub(super) missing_includes: OnceCell<Vec<FlowPosition>>,
    /// Whether a value has been followed across a call.
    pub(super) has_crossed_call: Cell<bool>,
    /// The target and the source of each backward jump, sorted by target.
    pub(super) backward_jumps: OnceCell<Vec<(FlowPosition, FlowPosition)>>,
}

/// A map whose values are computed on first use. Computing one value may use the others.
pub struct Cache<K, V>(RefCell<FxHashMap<K, V>>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Cache(RefCell::default())
    }
}

impl<K: Eq + Hash, V: Clone> Cache<K, V> {
    pub fn get_or_compute(&self, key: K, compute: impl FnOnce() -> V) -> V {
        if let Some(value) = self.0.borrow().get(&key) {
            return value.clone();
        }
        let value = compute();
        self.0.borrow_mut().insert(key, value.clone());
        value
    }
}
