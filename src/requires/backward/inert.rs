//! Finds statements that leave every condition unchanged.
//!
//! In a sequence of checks such as `if (n < 0) error stop`, each check is analysed as if the earlier checks had passed.
//! Skipping them all at once prevents a sequence of n checks from taking n² steps.

use camfort_semantics::flow::FlowPosition;
use camfort_syntax::{StatementKind, declarative};
use oxc_index::IndexVec;

use super::propagate::{BackwardAnalysis, Propagation};

impl BackwardAnalysis<'_> {
    /// Returns whether a statement is a declaration without effects, or a one-line IF that does nothing but fail.
    fn is_inert(&self, position: FlowPosition) -> bool {
        let id = self.unit.flow.statements[position];
        let may_end = self.failures.normal_ends.binary_search_by_key(&position, |end| end.position).is_ok();
        let certain_failure = self.failures.certain.get(&position);
        let kind = &self.unit.tree.statements[id].kind;
        if self.unit.flow.effects.implicit_in(position..=position).next().is_some() {
            return false;
        }
        if matches!(kind, StatementKind::If { .. }) {
            return !may_end && certain_failure == Some(&true) && !self.unit.changes.has_changing_functions(id);
        }
        !may_end
            && matches!(kind, declarative!())
            && certain_failure.is_none()
            && self.unit.statements.changes_nothing(position)
    }

    /// Maps each position to the nearest statement at or before it that can change a condition, or else to the unit's
    /// first statement.
    fn last_active_positions(&self) -> IndexVec<FlowPosition, FlowPosition> {
        let mut last = FlowPosition::new(0);
        let advance = |position| {
            if !self.is_inert(position) {
                last = position;
            }
            last
        };
        self.unit.flow.statements.indices().map(advance).collect()
    }
}

impl Propagation<'_> {
    /// Returns the next statement to visit when walking backward from `position` to `first`, the start of the block.
    pub(super) fn previous_statement(&self, position: FlowPosition, first: FlowPosition) -> Option<FlowPosition> {
        let previous = (position > first).then(|| position - 1)?;
        if self.goal.covers_all_paths {
            return Some(previous);
        }
        let Some((goal, ..)) = self.goal.target.as_ref() else {
            return Some(previous);
        };
        let last_active =
            self.analysis.last_active.get_or_init(|| self.analysis.last_active_positions())[previous].max(first);
        Some(if *goal < position { last_active.max(*goal) } else { last_active })
    }
}
