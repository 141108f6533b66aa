//! The context in which the computations of a program unit are found.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;
use std::sync::Arc;

use camfort_semantics::expression::ResolvedExpression;
use camfort_semantics::flow::{DefinitionKind, FlowPosition, LoopId, VariableId};
use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::ProcedureLocation;
use camfort_source::limits::Cutoff;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Name, StatementId, StatementKind};
use fixedbitset::FixedBitSet;
use rustc_hash::{FxHashMap, FxHashSet};

use super::contribution::Root;
use super::coordinate::Frame;
use super::function::{FollowedSummary, FunctionReads, ReadSummaries};
use super::lines::whole_lines;
use super::lower::LoweredStatement;
use super::subscript::ReadId;
use crate::formula::MAX_NODES;
use crate::indices::{Cache, ValueContext};

/// The maximum number of function references and associate names that are inlined in one unit.
const MAX_INLINED: Cutoff = Cutoff::new(1 << 14, "references to functions and associate names in one procedure");

/// The maximum number of nodes in a formula that follows branches. WENO9 needs about 2,000 for both winds.
const MAX_FOLLOWED_NODES: Cutoff = Cutoff::new(1 << 13, "operations in one formula with branches");

/// The frame of each assignment to a scalar that has one.
pub(super) type Frames = FxHashMap<FlowPosition, Frame>;

/// The context for finding the array computations of one program unit.
pub struct UnitContext<'t> {
    /// The program unit, with the values of its scalar variables.
    pub values: ValueContext<'t>,
    /// The read summaries of the procedures that the unit can reference.
    pub functions: &'t ReadSummaries<'t>,
    /// Whether offsets may count from origins other than DO variables and sections.
    pub uses_origins: bool,
    /// Whether the formulas follow branches and small local arrays, also in the procedures that they call.
    pub(super) follows_branches: bool,
    /// Whether the elements of formulas keep their subscripts, by which an operator or a definition may name them.
    pub(super) records_subscripts: bool,
    /// The positions whose computations are not wanted.
    unwanted_positions: FixedBitSet,
    /// The unwanted positions that are not even searched for roots.
    skipped_positions: FixedBitSet,
    pub(super) memo: UnitMemo,
}

/// The facts about a unit that are computed on first use, and its counters.
#[derive(Default)]
pub(super) struct UnitMemo {
    /// The symbols of the names in each unparsed statement.
    pub names_in_unparsed: Cache<StatementId, Rc<[SymbolId]>>,
    /// The names in the bounds of arrays, loops and sections.
    pub names_in_bounds: OnceCell<FxHashSet<Name>>,
    /// The pointers that name a neighbour throughout the unit, each with its pointer assignment.
    pub neighbour_pointers: OnceCell<FxHashMap<SymbolId, FlowPosition>>,
    /// The sets of variables that the unit associates with each other.
    pub alias_groups: OnceCell<Vec<Vec<SymbolId>>>,
    /// Whether the selector of each associate name gets another target in its construct.
    pub outlived_selectors: Cache<SymbolId, bool>,
    /// The results of calls that have been lowered, by the position of the call and the variable.
    pub call_results: Cache<(FlowPosition, VariableId), Option<Rc<LoweredStatement>>>,
    /// Whether a scalar has many definitions, and only counts.
    pub long_counters: Cache<VariableId, bool>,
    /// The depth of each assignment in its chain of scalars.
    pub link_depths: OnceCell<FxHashMap<FlowPosition, usize>>,
    /// The frames of the scalars in each outermost loop.
    pub frames: Cache<LoopId, Rc<Frames>>,
    /// The assignments to scalars that have been lowered.
    pub lowered: Cache<FlowPosition, Option<Rc<LoweredStatement>>>,
    /// The expression of each name, which all its uses share.
    pub variables: Cache<Name, ResolvedExpression>,
    /// The number of reads that have an identity so far.
    read_count: Cell<u32>,
    /// The number of function references and associate names that have been inlined so far.
    inlined_count: Cell<usize>,
    has_unparsed_definitions: OnceCell<bool>,
    /// The variables that are assigned or initialised, as opposed to only being passed to a function.
    defined_variables: OnceCell<FxHashSet<SymbolId>>,
}

impl<'t> UnitContext<'t> {
    /// Creates the context, with empty caches.
    pub fn new(values: ValueContext<'t>, functions: &'t ReadSummaries<'t>, uses_origins: bool) -> Self {
        let (unwanted_positions, skipped_positions, memo) = Default::default();
        let (follows_branches, records_subscripts) = (false, true);
        UnitContext {
            values,
            functions,
            uses_origins,
            follows_branches,
            records_subscripts,
            unwanted_positions,
            skipped_positions,
            memo,
        }
    }

    /// Returns the maximum number of nodes in a formula.
    pub(crate) fn max_nodes(&self) -> Cutoff {
        if self.follows_branches { MAX_FOLLOWED_NODES } else { MAX_NODES }
    }

    /// Returns the summary of a function, as the formulas of this unit need it.
    pub(super) fn function_summary_at(&self, location: ProcedureLocation<'_>) -> Option<Arc<FunctionReads>> {
        if !self.follows_branches {
            return self.functions.function_reads_at(location);
        }
        let FollowedSummary::Function(summary) = self.functions.followed_summary_at(location)? else { return None };
        Some(summary)
    }

    /// Skips the statements on which the comments of the wanted ones do not depend. The comment on a scalar depends on
    /// the statements that it flows to. These are in its loop, or else outside all loops.
    pub(super) fn restrict_to(&mut self, is_wanted: &dyn Fn(StatementId) -> bool) {
        let ValueContext { tree, flow, .. } = self.values;
        let statements = flow.statements.iter().copied().filter(|&id| is_wanted(id));
        let mut positions = FixedBitSet::with_capacity(flow.statements.len());
        let mut scalar_loops = FxHashSet::default();
        for position in whole_lines(tree, statements).filter_map(|id| flow.position(id)) {
            positions.insert(position.index());
            scalar_loops.extend(self.defines_scalar(position).then(|| flow.loops.innermost(position)));
        }
        self.unwanted_positions = positions.clone();
        self.unwanted_positions.toggle_range(..);

        for body in scalar_loops.iter().flatten().map(|&id| flow.positions_of(id)) {
            positions.insert_range(body.start().index()..body.end().index() + 1);
        }
        if scalar_loops.contains(&None) {
            let outside_loops = flow.statements.indices().filter(|&position| flow.loops.innermost(position).is_none());
            positions.extend(outside_loops.map(FlowPosition::index));
        }
        positions.toggle_range(..);
        self.skipped_positions = positions;
    }

    pub(super) fn is_skipped(&self, position: FlowPosition) -> bool {
        self.skipped_positions.contains(position.index())
    }

    /// Returns whether the computation of a root, or of one of its parts, is wanted.
    pub(super) fn concerns_wanted(&self, root: &Root) -> bool {
        root.parts.iter().chain([&root.position]).any(|position| !self.unwanted_positions.contains(position.index()))
    }

    /// Returns the identity for a new read.
    pub(super) fn next_read_id(&self) -> ReadId {
        ReadId(self.memo.read_count.replace(self.memo.read_count.get() + 1))
    }

    /// Returns whether a local variable can get a value only by being passed as an argument to a function.
    pub(super) fn is_never_defined(&self, symbol: SymbolId) -> bool {
        let ValueContext { resolved, flow, .. } = self.values;
        let variable = resolved.symbol(symbol);
        // A structure may have default initialisation from its type.
        let is_structure = variable.type_.is_some_and(|type_| type_.derived().is_some());
        self.functions.procedures.is_local(flow.unit, variable)
            && !(variable.is_dummy || variable.in_common || variable.is_saved || is_structure)
            && !(variable.is_equivalenced || variable.is_target || variable.is_volatile)
            && !self.memo.defined_variables.get_or_init(|| self.find_defined_variables()).contains(&symbol)
    }

    /// Returns the variables that the unit defines, or initialises in a DATA statement. Passing a variable to a
    /// function does not count.
    fn find_defined_variables(&self) -> FxHashSet<SymbolId> {
        let ValueContext { tree, resolved, flow, .. } = self.values;
        let definitions =
            flow.effects.definitions.iter().filter(|definition| definition.kind != DefinitionKind::FunctionArgument);
        let mut symbols: FxHashSet<SymbolId> =
            definitions.map(|definition| flow.effects.variables.symbol(definition.variable)).collect();
        for &id in flow.statements.iter().filter(|&&id| matches!(tree.statements[id].kind, StatementKind::Data(_))) {
            walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
                symbols.extend(reference.parts.first().and_then(|first| resolved.symbol_at(id, first.name.name)));
            });
        }
        symbols
    }

    /// Returns whether a statement that could not be parsed may define a scalar.
    pub(super) fn has_unparsed_definitions(&self) -> bool {
        let mut kinds = self.values.flow.effects.definitions.iter().map(|definition| definition.kind);
        *self.memo.has_unparsed_definitions.get_or_init(|| kinds.any(|kind| kind == DefinitionKind::Unparsed))
    }

    /// Counts one more inlined function reference or associate name, and returns whether the limit allows it.
    pub(super) fn try_count_inlining(&self) -> bool {
        let count = self.memo.inlined_count.get() + 1;
        self.memo.inlined_count.set(count);
        !MAX_INLINED.is_exceeded_by(count)
    }

    /// Returns whether an associate name or a function could not be inlined, so that reads may be missing.
    pub(super) fn has_skipped_inlining(&self) -> bool {
        MAX_INLINED.is_exceeded_by(self.memo.inlined_count.get())
    }
}
