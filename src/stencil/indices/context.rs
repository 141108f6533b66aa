//! The context in which the values of a program unit are evaluated.

use std::collections::BTreeSet;

use camfort_project::program::effects::{CallChange, CalleeEffects};
use camfort_semantics::flow::{
    FlowPosition, InductionVariable, LoopId, UnitFlow, VariableId, assignment_of, is_statement_function,
    scalar_variable,
};
use camfort_semantics::names::{ExpressionContext, Resolved, SymbolId};
use camfort_syntax::{Expression, Reference, Statement, StatementId, Tree};

use super::bounds::LowerBounds;
use super::evaluator::Evaluator;
use super::index::Index;
use super::memo::ScalarMemo;

/// Returns the values that a callee gives to an integer argument, or else to its result. It is given the evaluator of
/// the calling statement, and the reference to the callee.
pub type CallResults<'t> = dyn Fn(&Evaluator<'_, '_>, &Reference, Option<SymbolId>) -> Option<Vec<Index>> + 't;

/// A program unit with the information that determines the values of its scalars and indices.
pub struct ValueContext<'t> {
    /// The syntax tree of the file.
    pub tree: &'t Tree,
    /// The result of name resolution for the tree.
    pub resolved: &'t Resolved,
    /// The control flow and data flow of the unit.
    pub flow: &'t UnitFlow,
    /// Variables of this unit or its hosts that an internal procedure may change.
    pub changed_by_internal: &'t BTreeSet<SymbolId>,
    /// The effects of the file's calls. Without them, a call may change whatever [`Self::flow`] allows.
    pub callees: Option<&'t CalleeEffects<'t>>,
    /// The lower bounds of the file's arrays that are not declared as constants.
    pub lower_bounds: &'t LowerBounds<'t>,
    /// Returns `n` and -1 for `nm1`, if a statement has both as subscripts and the set-up has `nm1 = n - 1`.
    pub named_origin: &'t dyn Fn(StatementId, SymbolId) -> Option<(SymbolId, i64)>,
    /// The integer results of callees, if [indices are followed](Self::follows_indices).
    pub call_results: Option<&'t CallResults<'t>>,
    /// Whether the unit is analysed to summarise it for its callers. Its dummy arguments then stand for the caller's
    /// loop counters.
    pub is_summarising: bool,
    /// Whether the unit is analysed to compare it with another version of itself. Named constants then keep their
    /// names, because `nx` in place of `ny` is a slip even on a square grid.
    pub is_comparing: bool,
    /// The cached values of the unit's scalars.
    pub memo: ScalarMemo,
}

impl<'t> ValueContext<'t> {
    /// Creates the context in which `infer` and `check` evaluate a unit that has no internal procedures.
    pub fn new(tree: &'t Tree, resolved: &'t Resolved, flow: &'t UnitFlow, lower_bounds: &'t LowerBounds<'t>) -> Self {
        ValueContext {
            tree,
            resolved,
            flow,
            changed_by_internal: const { &BTreeSet::new() },
            callees: None,
            lower_bounds,
            named_origin: &|_, _| None,
            call_results: None,
            is_summarising: false,
            is_comparing: false,
            memo: ScalarMemo::default(),
        }
    }

    /// Like [`Self::assignment`], but also for the definition of a statement function.
    pub fn equation(&self, position: FlowPosition) -> Option<(&'t Reference, &'t Expression)> {
        assignment_of(&self.statement(position).kind).map(|(target, value, _)| (target, value))
    }

    /// Returns whether the integer results of callees and the boundary values at a point are known. If not, such a
    /// result is only a name, and all values at a point count.
    pub fn follows_indices(&self) -> bool {
        self.call_results.is_some()
    }

    /// Returns the effect of the calls at a position on a scalar. This may read other files.
    pub fn call_change(&self, call: FlowPosition, symbol: SymbolId) -> CallChange {
        let Some(callees) = self.callees else { return CallChange::Possible };
        self.memo.call_changes.get_or_compute((call, symbol), || callees.change(self.flow.statements[call], symbol))
    }

    /// Returns whether the value of a scalar is followed across the calls at a position, because none changes it.
    pub(super) fn survives_call(&self, call: FlowPosition, symbol: SymbolId) -> bool {
        let survives =
            (self.follows_indices() || self.follows_all_loops()) && self.call_change(call, symbol) == CallChange::None;
        self.memo.has_crossed_call.update(|known| known || survives);
        survives
    }

    /// Returns whether the value of some scalar has been followed across a call so far.
    pub fn has_crossed_call(&self) -> bool {
        self.memo.has_crossed_call.get()
    }

    /// Returns whether the reads in all loops flow to a statement, and not only those in the loops around it.
    pub fn follows_all_loops(&self) -> bool {
        self.is_summarising || self.is_comparing
    }

    pub fn statement(&self, position: FlowPosition) -> &'t Statement {
        &self.tree.statements[self.flow.statements[position]]
    }

    /// Returns the context for the expressions of the statement at a position.
    pub fn expression_context(&self, position: FlowPosition) -> ExpressionContext<'t> {
        ExpressionContext { tree: self.tree, resolved: self.resolved, statement: self.flow.statements[position] }
    }

    /// Returns the left and right sides of the assignment at a position, unless the statement defines a statement
    /// function.
    pub fn assignment(&self, position: FlowPosition) -> Option<(&'t Reference, &'t Expression)> {
        let id = *self.flow.statements.get(position)?;
        let (target, value, _) = assignment_of(&self.tree.statements[id].kind)?;
        (!is_statement_function(self.resolved, id, target)).then_some((target, value))
    }

    /// Returns the scalar variable or component that a reference in a statement denotes, if the unit's flow has it.
    pub fn scalar_variable(&self, statement: StatementId, reference: &Reference) -> Option<VariableId> {
        let (symbol, components) = scalar_variable(self.tree, self.resolved, statement, reference)?;
        self.flow.effects.variables.get(symbol, components)
    }

    /// Returns the index of the use of a variable by the statement at a position, if there is one.
    pub fn use_index(&self, position: FlowPosition, variable: VariableId) -> Option<usize> {
        self.flow.uses_at(position).find(|&index| self.flow.effects.uses[index].variable == variable)
    }

    /// Returns whether a variable is the counter of a loop around a position.
    pub fn is_loop_counter(&self, position: FlowPosition, symbol: SymbolId) -> bool {
        self.counters(position).any(|(_, counter)| counter.symbol == symbol)
    }

    /// Returns the induction variables of the loops around a position, innermost first.
    pub fn counters(&self, position: FlowPosition) -> impl Iterator<Item = (LoopId, InductionVariable)> + use<'t> {
        self.flow.induction_variables(self.flow.loops.innermost(position))
    }

    /// Returns whether a statement is in the innermost loop of a root, or directly in a loop around it. The reads of
    /// any other statement are not part of the root's computation.
    pub fn is_in_nest_of(&self, root: FlowPosition, position: FlowPosition) -> bool {
        let loops = &self.flow.loops;
        let (statement_loop, root_loop) = (loops.innermost(position), loops.innermost(root));
        statement_loop == root_loop || loops.self_and_ancestors(root_loop).any(|id| Some(id) == statement_loop)
    }

    /// Returns whether a statement is in a loop inside the innermost loop of a root, or in any loop if the root is in
    /// none.
    pub fn is_in_inner_loop_of(&self, root: FlowPosition, position: FlowPosition) -> bool {
        let root_loop = self.flow.loops.innermost(root);
        self.flow.loops.innermost(position) != root_loop && self.common_loop(root, position) == root_loop
    }

    /// Returns the innermost loop around both positions.
    pub fn common_loop(&self, left: FlowPosition, right: FlowPosition) -> Option<LoopId> {
        self.flow.loops.common_ancestor(self.flow.loops.innermost(left), self.flow.loops.innermost(right))
    }

    pub fn is_integer(&self, symbol: SymbolId) -> bool {
        self.resolved.symbol(symbol).type_.is_some_and(|type_| type_.is_integer())
    }
}
