//! Control flow and data flow of one program unit.
//!
//! - *block*: a basic block, whose statements always execute in sequence;
//! - *reaching definition*: a definition of a scalar whose value may still be current at a use;
//! - *flows to*: statement *d* flows to assignment *u* if *d* defines a scalar that reaches the right side of *u*,
//!   directly or through further assignments. Values flow only through scalars, never through array elements.
//!
//! Entry point: [`unit_flow`]; result: [`UnitFlow`]. Its input is the [`Effects`] of the statements, which the
//! `procedures` module computes.

#![deny(clippy::wildcard_enum_match_arm)]

mod branch;
mod dominators;
mod dump;
mod effects;
mod exits;
mod forest;
mod graph;
mod grouped;
mod jumps;
mod liveness;
mod loops;
mod position;
mod reaching;
mod scalar;
mod statement;
mod values;

pub use branch::BranchChoice;
pub use dump::dump;
pub use effects::{Definition, DefinitionId, DefinitionKind, Effects, ImplicitEffect, Use, VariableId, Variables};
pub use exits::{EarlyExits, LoopRange, do_loop_exits, early_exits, exited_construct};
pub use forest::{LoopForest, NaturalLoops};
pub use graph::{Block, BlockId, ControlFlow};
pub use grouped::Grouped;
pub use jumps::{Jump, Jumps, may_jump};
pub use liveness::{FirstAccess, first_access, live_variables};
pub use loops::{InductionVariable, Loop, LoopId, LoopNest};
pub use position::FlowPosition;
pub use reaching::ReachingDefinition;
pub use scalar::{
    associated_element, canonical_symbol, may_be_scalar, scalar_variable, scalar_variable_with_symbol, selector_of,
};
pub use statement::{assignment_of, do_variable, ends_program, is_executable, is_statement_function, names_in_text};
pub use values::{SsaValue, SsaValues};

use camfort_syntax::{StatementId, Tree, UnitId};
use oxc_index::{IndexSlice, IndexVec, index_vec};

use crate::names::{Resolved, SymbolId};
use dominators::Dominators;

/// The control flow and data flow of one program unit.
#[derive(Clone, Debug)]
pub struct UnitFlow {
    /// The program unit that was analysed.
    pub unit: UnitId,
    /// The unit's own statements in order, excluding those of contained units.
    pub statements: IndexVec<FlowPosition, StatementId>,
    /// The control-flow graph.
    pub control: ControlFlow,
    /// The loops.
    pub loops: LoopNest,
    /// The effects of the statements on scalars.
    pub effects: Effects,
    /// The scalars in SSA form: the value that each use reads.
    pub values: SsaValues,
    dominators: Dominators,
}

/// Computes the control flow and data flow of a unit, from its own `statements` (see [`own_statements`]) and their
/// effects on variables.
pub fn unit_flow(
    tree: &Tree,
    resolved: &Resolved,
    unit: UnitId,
    statements: Vec<StatementId>,
    effects: Effects,
) -> UnitFlow {
    let statements = IndexVec::from_vec(statements);
    let (loops, control) = loops_and_control(tree, resolved, &statements);
    let preorder = control.preorder();
    let dominators = Dominators::new(&control, &preorder);
    let values = values::build_ssa(&control, &dominators, &effects);
    UnitFlow { unit, statements, control, loops, effects, values, dominators }
}

/// Computes the loops and the control-flow graph of a unit, without its data flow.
pub(crate) fn loops_and_control(
    tree: &Tree,
    resolved: &Resolved,
    statements: &IndexSlice<FlowPosition, [StatementId]>,
) -> (LoopNest, ControlFlow) {
    let loops = loops::loops(tree, resolved, statements);
    let control = graph::control_flow(tree, resolved, statements, &loops);
    (loops, control)
}

/// Returns the statements of every unit, excluding those of its contained units.
pub fn own_statements(tree: &Tree) -> IndexVec<UnitId, Vec<StatementId>> {
    let mut statements_by_unit = index_vec![Vec::new(); tree.units.len()];
    for (id, unit) in tree.unit_of.iter_enumerated() {
        if let Some(unit) = unit {
            statements_by_unit[*unit].push(id);
        }
    }
    statements_by_unit
}

impl UnitFlow {
    /// Returns whether every path to the statement at `later` passes through an earlier statement.
    pub fn always_precedes(&self, earlier: FlowPosition, later: FlowPosition) -> bool {
        earlier < later && self.dominators.dominates(self.control.block_of[earlier], self.control.block_of[later])
    }

    /// Returns the rule by which the last statement of a basic block selects one of the block's `successors`. Returns
    /// `None` if the choice does not depend on an expression's value, as for a counted loop, SELECT TYPE or an ERR=
    /// label.
    pub fn branch<'t>(
        &self,
        tree: &'t Tree,
        position: FlowPosition,
        successors: &[BlockId],
    ) -> Option<BranchChoice<'t>> {
        branch::branch_choice(tree, &self.statements, &self.control, position, successors)
    }

    /// Returns the position of a statement in the unit, or `None` if it is not one of the unit's own statements.
    pub fn position(&self, statement: StatementId) -> Option<FlowPosition> {
        self.statements.binary_search(&statement).ok()
    }

    /// Returns the uses of variables in the statement at a position, as indices into [`Effects::uses`].
    pub fn uses_at(&self, position: FlowPosition) -> std::ops::Range<usize> {
        let uses = &self.effects.uses;
        uses.partition_point(|usage| usage.position < position)
            ..uses.partition_point(|usage| usage.position <= position)
    }

    /// Returns the positions of a loop's header and body.
    pub fn positions_of(&self, id: LoopId) -> std::ops::RangeInclusive<FlowPosition> {
        let flow_loop = &self.loops.loops[id];
        flow_loop.first_position..=flow_loop.last_position
    }

    /// Returns whether a variable or array may change inside a loop or its header, in whole or in part, because it is
    /// defined or passed to a procedure.
    pub fn changes_in(&self, id: LoopId, symbol: SymbolId) -> bool {
        let positions = self.positions_of(id);
        let index = self.effects.changes.partition_point(|&change| change < (symbol, *positions.start()));
        let next_change = self.effects.changes.get(index);
        next_change.is_some_and(|&(changed_symbol, position)| changed_symbol == symbol && positions.contains(&position))
    }

    /// Returns the induction variables of a loop and its enclosing loops, innermost first.
    pub fn induction_variables(
        &self,
        innermost: Option<LoopId>,
    ) -> impl Iterator<Item = (LoopId, InductionVariable)> + '_ {
        let loops = self.loops.self_and_ancestors(innermost);
        loops.flat_map(|id| self.loops.loops[id].variables.iter().map(move |&variable| (id, variable)))
    }
}
