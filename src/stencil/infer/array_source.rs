//! The places in which a computation reads each array. They decide which statement gets the comment on that array.

use std::collections::BTreeSet;

use camfort_math::region::UNKNOWN_FIXED;
use camfort_syntax::{StatementId, Tree};
use serde::{Deserialize, Serialize};

use crate::computations::{ArrayAccess, Computation, RelativeRead, statements_on_line};

/// The places in which a computation reads one array.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct ArraySource {
    /// The name of the array, in lower case.
    pub name: String,
    /// The statements on other lines that read the array.
    pub(super) other_statements: BTreeSet<StatementId>,
    /// Whether the line of the computation reads the array.
    pub is_named: bool,
    /// Whether the array is read at a neighbour, or as in a boundary rule.
    pub reads_neighbour: bool,
    /// Whether such a read is on the line of the computation.
    pub shows_neighbour: bool,
    /// Whether the array is read as a table, or is [displaced](Computation::is_displaced).
    pub is_table: bool,
    /// Whether some offset is unknown.
    pub is_uncertain: bool,
    /// Whether some subscript cannot be described.
    pub(super) is_open: bool,
    /// Whether a read has a fixed index that a region cannot name, and no read has the offset of a neighbour.
    pub(super) has_unnamed_place: bool,
}

impl ArraySource {
    /// Describes the array at a position in a computation.
    pub(super) fn new(tree: &Tree, computation: &Computation, index: usize, access: &ArrayAccess) -> Self {
        let line = statements_on_line(tree, computation.statement);
        let (direct, others): (Vec<&RelativeRead>, Vec<_>) =
            access.reads.iter().partition(|read| line.contains(&read.statement));
        // The `n+1` in `call define(names(n+1,:))` is not a row of a grid.
        let is_boundary_rule = computation.is_assignment && computation.boundary_arrays.contains(&index);
        let is_neighbour = |read: &RelativeRead| computation.reads_neighbour && (read.is_neighbour || is_boundary_rule);
        ArraySource {
            name: access.spelling.to_ascii_lowercase(),
            other_statements: others.iter().map(|read| read.statement).collect(),
            is_named: !direct.is_empty(),
            reads_neighbour: access.reads.iter().any(is_neighbour),
            shows_neighbour: direct.into_iter().any(is_neighbour),
            is_table: computation.tables.contains(&index) || computation.is_displaced(index),
            is_uncertain: computation.uncertain_arrays.iter().any(|array| array.index == index),
            is_open: !access.open_subscripts.is_empty(),
            has_unnamed_place: !access.reads_neighbour()
                && access.reads.iter().any(|read| read.offsets.contains(&Some(UNKNOWN_FIXED))),
        }
    }

    /// Returns whether only scalars bring the neighbours of the array to the line of the computation.
    pub(super) fn is_brought(&self) -> bool {
        self.reads_neighbour && !self.shows_neighbour
    }
}
