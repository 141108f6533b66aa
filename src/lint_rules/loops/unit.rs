//! A program unit with its data flow, its references and its counted loops.

use std::cell::OnceCell;
use std::ops::RangeInclusive;

use camfort_semantics::flow::{
    BlockId, EarlyExits, FlowPosition, ImplicitEffect, LoopId, UnitFlow, canonical_symbol, do_loop_exits,
};
use camfort_semantics::names::{PartClass, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::forms::ShiftedExpression;
use camfort_syntax::visit::Access;
use camfort_syntax::{DoControl, Expression, Identifier, Name, Statement, StatementId, StatementKind};
use fixedbitset::FixedBitSet;
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use super::file::LoopFile;
use crate::context::{Mention, MentionContext, Mentions, ProcedureContext};

/// The maximum number of references to a variable that a rule examines for one loop.
pub(super) const MAX_REFERENCES: usize = 64;

/// A DO loop with a variable and bounds.
#[derive(Clone, Copy, Debug)]
pub(super) struct CountedLoop<'t> {
    pub id: LoopId,
    pub header: StatementId,
    pub variable: Identifier,
    pub symbol: SymbolId,
    /// The first value of the variable.
    pub start: &'t Expression,
    /// The bound at which the loop ends.
    pub limit: &'t Expression,
    /// The step as written.
    pub step: Option<&'t Expression>,
    /// The value of the step, if it is constant.
    pub increment: Option<i64>,
}

/// A unit under analysis.
pub(super) struct LoopUnit<'f, 't> {
    pub file: &'f LoopFile<'t>,
    pub flow: &'t UnitFlow,
    pub mentions: &'t Mentions<'t>,
    counted_loops: IndexVec<LoopId, Option<CountedLoop<'t>>>,
    /// The early exits of each DO loop, keyed by its DO statement.
    early_exits: FxHashMap<StatementId, EarlyExits>,
    reachable_blocks: FixedBitSet,
    /// Whether the unit contains procedures, which can access its variables.
    pub has_internal_procedures: bool,
    /// The triples of an array, a dimension, and a name that occurs as a subscript in that dimension.
    subscripts: OnceCell<FxHashSet<(ArrayKey, usize, Name)>>,
}

impl<'f, 't> LoopUnit<'f, 't> {
    pub(super) fn new(file: &'f LoopFile<'t>, procedure: ProcedureContext<'t, '_>) -> Self {
        let (flow, mentions) = (procedure.flow(), procedure.mentions());
        let counted_loops = flow.loops.loops.indices().map(|id| counted_loop(file, flow, id)).collect();
        let early_exits = do_loop_exits(file.tree, &flow.statements, &flow.control, &flow.loops);
        let has_internal_procedures = file.tree.units[procedure.id].contains.is_some();
        let reachable_blocks = flow.control.reachable_from(&[BlockId::default()]);
        LoopUnit {
            file,
            flow,
            mentions,
            counted_loops,
            early_exits,
            reachable_blocks,
            has_internal_procedures,
            subscripts: OnceCell::new(),
        }
    }

    pub(super) fn statement(&self, position: FlowPosition) -> &'t Statement {
        &self.file.tree.statements[self.flow.statements[position]]
    }

    pub(super) fn all_positions(&self) -> RangeInclusive<FlowPosition> {
        FlowPosition::new(0)..=FlowPosition::new(self.flow.statements.len().saturating_sub(1))
    }

    /// Returns the positions of the statements of a loop after its header, including its END DO.
    pub(super) fn body(&self, id: LoopId) -> RangeInclusive<FlowPosition> {
        self.flow.loops.loops[id].first_position + 1..=self.flow.loops.loops[id].last_position
    }

    /// Returns the counted loops in source order. A loop whose step is 0 is not among them.
    pub(super) fn counted_loops(&self) -> impl Iterator<Item = &CountedLoop<'t>> {
        self.counted_loops.iter().flatten()
    }

    /// Returns the counted loop whose DO statement is at a position.
    pub(super) fn loop_at(&self, position: FlowPosition) -> Option<&CountedLoop<'t>> {
        let index = self.flow.loops.loops.binary_search_by_key(&position, |flow_loop| flow_loop.first_position).ok()?;
        self.counted_loops[index].as_ref()
    }

    /// Returns the counted loops around a statement, inner loops first.
    pub(super) fn loops_around(&self, position: FlowPosition) -> impl Iterator<Item = &CountedLoop<'t>> {
        let loops = &self.flow.loops;
        loops.self_and_ancestors(loops.innermost(position)).filter_map(|id| self.counted_loops[id].as_ref())
    }

    /// Tests whether a name is the variable of a loop of any kind around a statement.
    pub(super) fn is_active_counter(&self, position: FlowPosition, name: Name) -> bool {
        let mut variables = self.flow.induction_variables(self.flow.loops.innermost(position));
        variables.any(|(_, variable)| self.file.resolved.symbol(variable.symbol).name == name)
    }

    /// Tests whether the unit may continue after leaving a loop before its last iteration, as after a search.
    pub(super) fn is_left_early(&self, id: LoopId) -> bool {
        self.early_exits.get(&self.flow.loops.loops[id].header).is_some_and(|exits| !exits.targets.is_empty())
    }

    /// Tests whether a path leads from the start of the unit to a statement.
    pub(super) fn is_reachable(&self, position: FlowPosition) -> bool {
        self.reachable_blocks.contains(self.flow.control.block_of[position].index())
    }

    /// Returns the references of one statement that lie within a span.
    pub(super) fn mentions_in(&self, position: FlowPosition, span: Span) -> impl Iterator<Item = &Mention<'t>> {
        let mentions = self.mentions.in_statement(position).iter();
        mentions.filter(move |mention| span.encloses(mention.reference.span()))
    }

    /// Tests whether a statement reads a variable from input, as `read (*, *) k, a(k)` does before it uses `k`.
    pub(super) fn is_input(&self, position: FlowPosition, symbol: SymbolId) -> bool {
        let mut mentions = self.mentions.in_statement(position).iter();
        mentions.any(|mention| mention.symbol == symbol && mention.access == Access::Input)
    }

    /// Returns the uses in the flow that read an integer variable by its name, each as its index and its variable.
    pub(super) fn integer_uses(&self) -> impl Iterator<Item = (usize, SymbolId)> {
        let effects = &self.flow.effects;
        effects.uses.iter().enumerate().filter_map(|(index, usage)| {
            let symbol = effects.variables.symbol(usage.variable);
            let variable = self.file.resolved.symbol(symbol);
            let is_read = |mention: &Mention<'_>| {
                mention.symbol == symbol && mention.is_read() && mention.reference.as_name().is_some()
            };
            let is_integer = variable.is_scalar_variable() && variable.type_.is_some_and(|type_| type_.is_integer());
            (is_integer && self.mentions.in_statement(usage.position).iter().any(is_read)).then_some((index, symbol))
        })
    }

    /// Tests whether a variable may get a value in a range of statements that the flow does not show, and that may
    /// reach `read`. That may happen in hidden text, or in `x = f(i)` if `f` is undeclared and so may be a function.
    pub(super) fn may_be_set_unseen(
        &self,
        symbol: SymbolId,
        range: RangeInclusive<FlowPosition>,
        read: FlowPosition,
    ) -> bool {
        let resolved = self.file.resolved;
        let name = resolved.symbol(symbol).name;
        let may_define = |mention: &Mention<'_>| {
            let MentionContext::Argument { procedure, .. } = mention.context else { return false };
            let classes = resolved.classify(self.file.tree, self.flow.statements[mention.position], procedure);
            classes.contains(&PartClass::Unknown)
                && (mention.position != read || self.flow.loops.innermost(read).is_some())
                && !self.is_active_counter(mention.position, name)
        };
        let [first, last] = [range.start(), range.end()].map(|&position| self.flow.statements[position]);
        self.file.hidden_text.may_define(name, first, last)
            || self.mentions.references_within(&ArrayKey { symbol, components: Vec::new() }, range).any(may_define)
    }

    pub(super) fn uses_counter(&self, do_loop: &CountedLoop<'_>) -> bool {
        let key = ArrayKey { symbol: do_loop.symbol, components: Vec::new() };
        self.mentions.references_within(&key, self.body(do_loop.id)).next().is_some()
    }

    /// Tests whether a statement in a range calls a procedure that may have side effects.
    pub(super) fn has_calls(&self, range: RangeInclusive<FlowPosition>) -> bool {
        let calls = &self.flow.effects.calls;
        calls.get(calls.partition_point(|call| call < range.start())).is_some_and(|call| range.contains(call))
            || self.flow.effects.implicit_in(range).any(|effect| effect == ImplicitEffect::Call)
    }

    /// Tests whether only the statements of this unit can access a variable, and only by this name. A dummy
    /// argument may pass the test, although the caller sees its final value.
    pub(super) fn is_private(&self, symbol: SymbolId) -> bool {
        let variable = self.file.resolved.symbol(symbol);
        let is_shared = variable.in_common || variable.is_equivalenced || variable.is_volatile;
        self.file.procedures.is_local(self.flow.unit, variable)
            && !(is_shared || variable.is_target || variable.is_pointer)
            && !self.file.changed_by_internal.contains(&symbol)
    }

    /// Tests whether a loop runs over one dimension of an array: either the loop and the dimension have the same upper
    /// bound, apart from a constant offset, or the unit uses the name of the loop variable as a subscript in that
    /// dimension.
    pub(super) fn runs_over(&self, do_loop: &CountedLoop<'_>, array: &ArrayKey, dimension: usize) -> bool {
        let top_bound = if do_loop.increment.is_some_and(i64::is_negative) { do_loop.start } else { do_loop.limit };
        let is_near = |upper: ShiftedExpression, top_bound: ShiftedExpression| {
            upper == top_bound || upper.base.is_some() && upper.base == top_bound.base
        };
        let subscripts = self.subscripts.get_or_init(|| {
            let subscript_use = |mention: &Mention<'_>| {
                let MentionContext::Subscript(site) = mention.context else { return None };
                Some((site.key(), site.dimension, ShiftedExpression::new(site.subscript.expression()?).name?))
            };
            self.mentions.all().iter().filter_map(subscript_use).collect()
        });
        self.file.bounds(array, dimension).is_some_and(|(_, upper)| is_near(upper, ShiftedExpression::new(top_bound)))
            || subscripts.contains(&(array.clone(), dimension, do_loop.variable.name))
    }
}

fn counted_loop<'t>(file: &LoopFile<'t>, flow: &UnitFlow, id: LoopId) -> Option<CountedLoop<'t>> {
    let flow_loop = &flow.loops.loops[id];
    let StatementKind::Do { control: DoControl::Counted { variable, lower, upper, step }, .. } =
        &file.tree.statements[flow_loop.header].kind
    else {
        return None;
    };
    let induction = flow_loop.variables.first()?;
    Some(CountedLoop {
        id,
        header: flow_loop.header,
        variable: variable.as_name()?,
        symbol: canonical_symbol(file.resolved, induction.symbol),
        start: lower,
        limit: upper,
        step: step.as_deref(),
        increment: induction.step,
    })
}
