//! The order in which the statements of one procedure may be executed.

use std::ops::Range;

use camfort_semantics::flow::may_jump;
use camfort_syntax::{ConstructKind, StatementId, StatementKind, Tree, UnitId};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

/// The position of a statement in the control structure of its procedure. All numbers are statement indices.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct ControlPosition {
    pub index: u32,
    /// The outermost loop around the statement.
    outermost_loop: Option<Range<u32>>,
    /// The innermost branch or loop around the statement.
    block: Option<Range<u32>>,
    /// The earlier branches of the IF and SELECT constructs around the statement.
    earlier_branches: Vec<Range<u32>>,
}

impl ControlPosition {
    /// Returns whether this statement may be executed before `other` in the same call of their procedure.
    pub(super) fn may_precede(&self, other: &ControlPosition) -> bool {
        if let (Some(own_range), Some(other_range)) = (&self.outermost_loop, &other.outermost_loop)
            && own_range.start < other_range.end
            && other_range.start < own_range.end
        {
            return true;
        }
        self.index < other.index && !self.excludes(other)
    }

    /// Returns whether two statements are in different branches of one construct.
    pub(super) fn excludes(&self, other: &ControlPosition) -> bool {
        let (first, second) = if self.index < other.index { (self, other) } else { (other, self) };
        second.earlier_branches.iter().any(|branch| branch.contains(&first.index))
    }

    /// Returns whether this statement is executed whenever `other` is, unless the procedure returns early.
    pub(super) fn accompanies(&self, other: &ControlPosition) -> bool {
        self.block.as_ref().is_none_or(|block| block.contains(&other.index))
    }

    /// Returns whether the statement is outside all branches and loops.
    pub(super) fn is_unconditional(&self) -> bool {
        self.block.is_none()
    }
}

/// Computes the position of each statement of a file in the loops and branches of its procedure.
pub(super) struct ControlPositions<'t> {
    tree: &'t Tree,
    /// For each unit with labels and jumps, the statements from the first label to the last jump.
    jump_ranges: FxHashMap<UnitId, Range<u32>>,
}

impl<'t> ControlPositions<'t> {
    /// Finds the statements of a file that a jump may repeat.
    pub(super) fn new(tree: &'t Tree) -> Self {
        let mut jump_ranges: FxHashMap<UnitId, Range<u32>> = FxHashMap::default();
        for (id, statement) in tree.statements.iter_enumerated() {
            let Some(unit) = tree.unit_of[id] else { continue };
            if statement.label.is_some() && !matches!(statement.kind, StatementKind::Format(_)) {
                jump_ranges.entry(unit).or_insert(id.raw()..id.raw());
            }
            if may_jump(tree, id)
                && let Some(range) = jump_ranges.get_mut(&unit)
            {
                range.end = id.raw() + 1;
            }
        }
        ControlPositions { tree, jump_ranges }
    }

    pub(super) fn position(&self, id: StatementId) -> ControlPosition {
        let (tree, index) = (self.tree, id.raw());
        let jumps = tree.unit_of[id].and_then(|unit| self.jump_ranges.get(&unit));
        let mut position = ControlPosition {
            index,
            outermost_loop: jumps.filter(|range| range.contains(&index)).cloned(),
            block: tree.statements[id].kind.action().map(|_| index..index + 1),
            earlier_branches: Vec::new(),
        };
        for construct in tree.constructs_around(id) {
            let Some(first) = construct.headers.first().map(|header| header.raw()) else { continue };
            let end = construct.last.raw() + 1;
            match construct.kind {
                ConstructKind::Do => {
                    let inner_loop = position.outermost_loop.take().unwrap_or(first..end);
                    position.outermost_loop = Some(inner_loop.start.min(first)..inner_loop.end.max(end));
                    position.block.get_or_insert(first..end);
                }
                ConstructKind::If
                | ConstructKind::SelectCase
                | ConstructKind::SelectRank
                | ConstructKind::SelectType => {
                    let next = construct.headers.partition_point(|&header| header < id);
                    let Some(start) = next.checked_sub(1).map(|branch| construct.headers[branch].raw()) else {
                        continue;
                    };
                    position.block.get_or_insert(start..construct.headers.get(next).map_or(end, |header| header.raw()));
                    if start > first {
                        // The first header is executed on the way to every branch.
                        position.earlier_branches.push(first + 1..start);
                    }
                }
                _ => {}
            }
        }
        position
    }
}
