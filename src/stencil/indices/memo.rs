//! A cache of the computed values of a unit's scalars.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use camfort_semantics::flow::{FlowPosition, LoopId, VariableId};
use camfort_semantics::names::SymbolId;
use camfort_syntax::StatementId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::index::{Index, IndexSum};

/// A position and the scalar that is queried there.
type ScalarAtPosition = (FlowPosition, SymbolId);

/// The cached results for the scalars of a unit.
#[derive(Default)]
pub struct ScalarMemo {
    /// The values of each queried scalar.
    pub(super) values: RefCell<FxHashMap<ScalarAtPosition, Option<Rc<[Index]>>>>,
    pub(super) in_progress: RefCell<FxHashSet<ScalarAtPosition>>,
    /// For a loop, a variable and two positions: whether a path within one iteration connects the positions without
    /// certainly defining the variable.
    pub(super) kill_free_paths: RefCell<FxHashMap<(LoopId, VariableId, FlowPosition, FlowPosition), bool>>,
    /// For a loop and its counter, the divisors of the expressions that contain the counter, such as `n` in `i / n`.
    pub(super) divisors: RefCell<FxHashMap<(LoopId, SymbolId), Vec<IndexSum>>>,
    /// For a conditional assignment, the last statement up to which it has certainly been executed in every iteration
    /// after the first.
    pub(super) executed_until: RefCell<FxHashMap<FlowPosition, Option<StatementId>>>,
    /// The number of queries for scalar values so far.
    pub(super) query_count: Cell<usize>,
    /// The subqueries of the current query that were abandoned before they had a result.
    pub(super) abandoned_queries: RefCell<Vec<ScalarAtPosition>>,
}
