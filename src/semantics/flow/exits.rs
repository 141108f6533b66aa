//! The ways in which control may leave a loop before its last iteration is complete.

use camfort_syntax::{Construct, ConstructId, ConstructKind, Identifier, StatementId, StatementKind, Tree};
use oxc_index::IndexSlice;
use rustc_hash::FxHashMap;

use super::graph::{BlockId, ControlFlow};
use super::loops::{Loop, LoopNest};
use super::position::FlowPosition;

/// The statements that a DO loop or a backward jump repeats.
#[derive(Clone, Copy, Debug)]
pub struct LoopRange {
    /// The first statement, which begins a block.
    pub first: FlowPosition,
    /// The last statement.
    pub last: FlowPosition,
    /// Whether the first statement is a DO statement. The branch that ends its block is then the loop's own test.
    pub is_do: bool,
}

/// The early exits of one loop.
#[derive(Clone, Debug, Default)]
pub struct EarlyExits {
    /// The blocks outside the loop to which EXIT, CYCLE or a jump to a label may lead.
    pub targets: Vec<BlockId>,
    /// Whether a statement in the loop may return or end the program.
    pub leaves_unit: bool,
}

impl EarlyExits {
    /// Returns whether the loop may be left early in any way.
    pub fn is_left_early(&self) -> bool {
        self.leaves_unit || !self.targets.is_empty()
    }
}

/// Returns the early exits of each of `loops`. The loops must be properly nested and in source order, outer loops
/// first.
pub fn early_exits(
    tree: &Tree,
    statements: &IndexSlice<FlowPosition, [StatementId]>,
    control: &ControlFlow,
    loops: &[LoopRange],
) -> Vec<EarlyExits> {
    let is_end = |id: &StatementId| {
        matches!(tree.statements[*id].kind.executed_statement(), StatementKind::Return(_) | StatementKind::Stop { .. })
    };
    let mut exits = vec![EarlyExits::default(); loops.len()];
    let (mut upcoming_loops, mut open_loops) = ((0..loops.len()).peekable(), Vec::<usize>::new());
    for (id, block) in control.blocks.iter_enumerated() {
        while open_loops.pop_if(|index| loops[*index].last < block.first).is_some() {}
        open_loops.extend(std::iter::from_fn(|| upcoming_loops.next_if(|&index| loops[index].first <= block.first)));
        for target in control.successors(id) {
            let position = control.blocks[target].first;
            for &index in open_loops.iter().rev() {
                let LoopRange { first, last, is_do } = loops[index];
                // An exit that is already recorded is recorded for the outer loops too.
                if (first..=last).contains(&position) || exits[index].targets.contains(&target) {
                    break;
                }
                if !is_do || block.first != first {
                    exits[index].targets.push(target);
                }
            }
        }
        if control.successors(id).next().is_none() || statements[block.first..=block.last].iter().any(is_end) {
            for &index in open_loops.iter().rev() {
                if std::mem::replace(&mut exits[index].leaves_unit, true) {
                    break;
                }
            }
        }
    }
    exits
}

/// Returns the early exits of each DO loop of a unit, keyed by its DO statement.
pub fn do_loop_exits(
    tree: &Tree,
    statements: &IndexSlice<FlowPosition, [StatementId]>,
    control: &ControlFlow,
    nest: &LoopNest,
) -> FxHashMap<StatementId, EarlyExits> {
    let is_do = |candidate: &&Loop| matches!(tree.statements[candidate.header].kind, StatementKind::Do { .. });
    let loops = nest.loops.iter().filter(is_do);
    let range = |do_loop: &Loop| LoopRange { first: do_loop.first_position, last: do_loop.last_position, is_do: true };
    let ranges: Vec<_> = loops.clone().map(range).collect();
    loops.map(|do_loop| do_loop.header).zip(early_exits(tree, statements, control, &ranges)).collect()
}

/// Returns the construct that an EXIT or a CYCLE refers to: the one with its name, or else the innermost loop.
pub fn exited_construct(tree: &Tree, id: StatementId, name: Option<Identifier>) -> Option<ConstructId> {
    let name_of = |construct: &Construct| Some(tree.statements[*construct.headers.first()?].construct_name?.name);
    tree.construct_ids_around(id).find(|&construct| match name {
        Some(name) => name_of(&tree.constructs[construct]) == Some(name.name),
        None => tree.constructs[construct].kind == ConstructKind::Do,
    })
}
