//! The statements of a unit with their reads and formulas, for a comparison with another version of the unit.
//!
//! A comparison needs no origins, and must describe every statement. So it takes the results of the search and the
//! splice as they are, without classifying them.

use camfort_semantics::flow::FlowPosition;
use camfort_source::limits::Cutoff;
use fixedbitset::FixedBitSet;

use super::contribution::Root;
use super::describe::is_pointwise;
use super::lower::{SubroutineCall, has_specifiable_operands, lower_operands};
use super::parts::is_deep_link;
use super::search::FlowSearch;
use super::splice::{SplicedAssignment, may_be_spliced, splice};
use super::unit::UnitContext;

/// The maximum number of reads that are followed from one statement. Beyond it, only the statement's own reads count.
const MAX_READS: Cutoff = Cutoff::new(1024, "reads that flow to one statement");

/// The part that a root plays in its unit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum RootKind {
    /// An assignment whose value flows into no other assignment.
    Assignment,
    /// An assignment to a scalar, such as a sum, that is used outside its loop. Its reads belong to that use, but its
    /// arithmetic is not part of any other formula.
    Accumulation,
    /// A condition, a mask, the bounds of a loop or the arguments of a CALL, without the reads of other loops.
    Operands,
}

fn is_within_limits(root: &Root) -> bool {
    !root.is_incomplete && !MAX_READS.is_exceeded_by(root.contributions.len())
}

impl UnitContext<'_> {
    /// Visits roots that together contain all assignments and operands of the unit. A root comes with its formula,
    /// unless it is evidently pointwise or the formula is too large. The values must be
    /// [for a comparison](crate::indices::ValueContext::is_comparing).
    pub fn visit_compared_roots(&self, mut visit: impl FnMut(&Root, RootKind, Option<SplicedAssignment>)) {
        let values = &self.values;
        let mut search = FlowSearch::new(self);
        let mut visit = |root: &Root, kind| {
            let has_no_formula = is_deep_link(self, root.position) || is_pointwise(self, root);
            let formula = if has_no_formula { None } else { splice(self, root.position, &root.statement, None) };
            visit(root, kind, formula);
        };

        let assignments = values.flow.statements.indices().filter(|&position| values.assignment(position).is_some());
        let (scalars, arrays): (Vec<_>, Vec<_>) = assignments.partition(|&position| self.defines_scalar(position));
        let mut has_user = FixedBitSet::with_capacity(values.flow.statements.len());
        let mut is_in_formula = has_user.clone();
        // A value usually flows forwards, so its user comes first in this order.
        for position in arrays.into_iter().chain(scalars.into_iter().rev()) {
            if is_in_formula[position.index()] {
                continue;
            }
            let kind = if has_user[position.index()] { RootKind::Accumulation } else { RootKind::Assignment };
            if is_deep_link(self, position)
                && let Some(statement) = self.assignment(position)
            {
                visit(&Root::without_inflow(position, statement, true), kind);
                continue;
            }
            let mut root = search.contributions(position);
            if !is_within_limits(&root) {
                root.contributions.retain(|contribution| contribution.position == position);
            } else {
                let is_spliced = |&source: &FlowPosition| may_be_spliced(values, position, source);
                has_user.extend(root.parts.iter().map(|source| source.index()));
                is_in_formula.extend(root.parts.iter().copied().filter(is_spliced).map(FlowPosition::index));
            }
            visit(&root, kind);
        }

        for (position, &statement) in values.flow.statements.iter_enumerated() {
            if !has_specifiable_operands(&values.tree.statements[statement].kind) {
                continue;
            }
            let operands = lower_operands(self, position, false);
            // Only a condition is computed from its scalars. A call merely passes them on.
            if operands.reads.is_empty() && SubroutineCall::is_at(self, position) {
                continue;
            }
            let mut root = search.operand_reads(position, operands);
            let is_followed = is_within_limits(&root);
            root.contributions.retain(|read| {
                read.position == position || is_followed && values.is_in_nest_of(position, read.position)
            });
            visit(&root, RootKind::Operands);
        }
    }
}
