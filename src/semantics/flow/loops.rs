//! The loops of a unit and their induction variables.

use camfort_syntax::{ConstructKind, DoControl, StatementId, StatementKind, Tree};
use oxc_index::{IndexSlice, IndexVec, define_index_type};

use super::position::FlowPosition;
use crate::names::{Resolved, SymbolId};

define_index_type! {
    /// Index of a loop in [`LoopNest::loops`].
    pub struct LoopId = u32;
}

/// One loop: a DO construct in any form, a FORALL construct, or a one-line FORALL.
#[derive(Clone, Debug)]
pub struct Loop {
    /// The statement that begins the loop.
    pub header: StatementId,
    /// The loop's last statement: its END statement, or the labelled statement that terminates it.
    pub last_statement: StatementId,
    /// The position of the loop's header among the unit's statements.
    pub first_position: FlowPosition,
    /// The position of the loop's last statement among the unit's statements.
    pub last_position: FlowPosition,
    /// The enclosing loop.
    pub parent: Option<LoopId>,
    /// The nesting depth, which is 1 for an outermost loop.
    pub depth: u32,
    /// The loop's induction variables. A DO without loop control and a DO WHILE have none.
    pub variables: Vec<InductionVariable>,
    /// Whether the iterations run in order, unlike those of DO CONCURRENT and FORALL.
    pub is_sequential: bool,
}

/// The variable of a counted DO (R1124 do-variable), or an index of FORALL or DO CONCURRENT (R1125 index-name).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InductionVariable {
    /// The variable's symbol.
    pub symbol: SymbolId,
    /// The non-zero step, or `None` if it is not a constant.
    pub step: Option<i64>,
}

impl InductionVariable {
    /// Returns the amount by which the variable changes in this number of iterations, or `None` if the step is unknown
    /// or the product overflows.
    pub fn change_over(&self, iterations: i64) -> Option<i64> {
        if iterations == 0 { Some(0) } else { self.step?.checked_mul(iterations) }
    }
}

/// All loops of a unit, with outer loops before inner loops.
#[derive(Clone, Debug, Default)]
pub struct LoopNest {
    /// The loops.
    pub loops: IndexVec<LoopId, Loop>,
    /// The innermost loop around each statement of the unit.
    innermost: IndexVec<FlowPosition, Option<LoopId>>,
}

impl LoopNest {
    /// Returns the innermost loop around the statement at a position.
    pub fn innermost(&self, position: FlowPosition) -> Option<LoopId> {
        self.innermost.get(position).copied().flatten()
    }

    /// Returns the loops around the statement at a position, innermost first.
    pub fn around(&self, position: FlowPosition) -> impl Iterator<Item = LoopId> + '_ {
        self.self_and_ancestors(self.innermost(position))
    }

    /// Returns a loop and its enclosing loops, innermost first.
    pub fn self_and_ancestors(&self, innermost: Option<LoopId>) -> impl Iterator<Item = LoopId> + '_ {
        std::iter::successors(innermost, |&id| self.loops[id].parent)
    }

    /// Returns the innermost loop that contains both loops.
    pub fn common_ancestor(&self, left: Option<LoopId>, right: Option<LoopId>) -> Option<LoopId> {
        let (mut left, mut right) = (left?, right?);
        // An outer loop has a smaller number than those inside it.
        while left != right {
            let deeper_loop = if left > right { &mut left } else { &mut right };
            *deeper_loop = self.loops[*deeper_loop].parent?;
        }
        Some(left)
    }
}

/// Finds the loops of a unit. `statements` are the unit's own statements in order.
pub(super) fn loops(
    tree: &Tree,
    resolved: &Resolved,
    statements: &IndexSlice<FlowPosition, [StatementId]>,
) -> LoopNest {
    let mut nest = LoopNest { innermost: IndexVec::with_capacity(statements.len()), ..LoopNest::default() };
    let mut open_loops: Vec<LoopId> = Vec::new();
    for (first, &id) in statements.iter_enumerated() {
        while open_loops.pop_if(|innermost| nest.loops[*innermost].last_statement < id).is_some() {}
        nest.innermost.push(open_loops.last().copied());
        let statement = &tree.statements[id];
        let is_single_statement = is_one_line(&statement.kind);
        let Some(last) = last_loop_statement(tree, id).or(is_single_statement.then_some(id)) else { continue };
        let (variables, is_sequential) = induction_variables(tree, resolved, id, &statement.kind);
        let parent = open_loops.last().copied();
        let depth = parent.map_or(0, |parent: LoopId| nest.loops[parent].depth) + 1;
        let end = statements.as_raw_slice().partition_point(|&candidate| candidate <= last).max(first.index() + 1) - 1;
        let new = nest.loops.push(Loop {
            header: id,
            last_statement: last,
            first_position: first,
            last_position: FlowPosition::new(end),
            parent,
            depth,
            variables,
            is_sequential,
        });
        if is_single_statement {
            nest.innermost[first] = Some(new);
        } else {
            open_loops.push(new);
        }
    }
    nest
}

/// Returns the last statement of the DO or FORALL construct that a statement opens.
fn last_loop_statement(tree: &Tree, id: StatementId) -> Option<StatementId> {
    let construct = tree.opened_construct(id)?;
    matches!(construct.kind, ConstructKind::Do | ConstructKind::Forall).then_some(construct.last)
}

/// Returns the induction variables of a loop header, and whether its iterations run in order.
fn induction_variables(
    tree: &Tree,
    resolved: &Resolved,
    id: StatementId,
    kind: &StatementKind,
) -> (Vec<InductionVariable>, bool) {
    let is_concurrent = matches!(
        kind,
        StatementKind::Do { control: DoControl::Concurrent(_), .. }
            | StatementKind::ForallConstruct(_)
            | StatementKind::Forall { .. }
    );
    let lookup_statement = id + usize::from(is_concurrent && !is_one_line(kind));
    let mut variables = Vec::new();
    for (variable, _, _, step) in kind.loop_controls() {
        let step = step.map_or(Some(1), |step| resolved.integer_constant(tree, id, step));
        if let Some(symbol) = resolved.symbol_at(lookup_statement, variable.name)
            && (is_concurrent || step != Some(0))
        {
            variables.push(InductionVariable { symbol, step });
        }
    }
    (variables, !is_concurrent)
}

/// Returns whether a loop's header and body are one statement, as in a one-line FORALL.
fn is_one_line(kind: &StatementKind) -> bool {
    matches!(kind, StatementKind::Forall { .. })
}
