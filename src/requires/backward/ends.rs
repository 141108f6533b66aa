//! Finds where a unit ends the program normally. The code after such a point is unreachable, in the callers too.

use camfort_project::program::Termination;
use camfort_semantics::flow::FlowPosition;
use camfort_syntax::StatementKind;

use super::build;
use super::connect::{all, any, not};
use super::failure::{Failures, NormalEnd};
use super::procedure::NormalStop;
use super::term::StateTerm;
use super::unit::{BackwardUnit, Callee};

/// Returns the statements of a unit that may end the program without a failure.
pub(super) fn normal_ends(unit: &BackwardUnit<'_>, failures: &Failures) -> Vec<NormalEnd> {
    let mut ends = Vec::new();
    for position in unit.flow.statements.indices() {
        let id = unit.flow.statements[position];
        let kind = &unit.tree.statements[id].kind;
        let is_in_action = matches!(kind, StatementKind::If { .. });
        // The callee ends the program wherever it does not fail.
        let continues_if = || {
            let matching_failure = failures.all.iter().find(|failure| {
                failure.position == position && failure.is_in_action == is_in_action && failure.call_chain.is_empty()
            });
            matching_failure.map_or(build::logical(false), |failure| not(&failure.condition))
        };
        let mut add = |is_in_action, continues_if: StateTerm, no_return_if| {
            if !continues_if.is_logical(true) {
                ends.push(NormalEnd { position, is_in_action, continues_if, no_return_if });
            }
        };
        for callee in unit.changes.function_references(id) {
            if let Some(continues_if) = callee_continues(unit, callee) {
                // The function need not be evaluated.
                let continues_if = any([unit.unknowns.fresh_logical(id), continues_if]);
                add(false, continues_if.clone(), Some(not(&continues_if)));
            }
        }
        if let StatementKind::Stop { is_error_stop: false, .. } = kind.executed_statement() {
            add(is_in_action, continues_if(), None);
        } else if Termination::from_call(unit.tree, unit.resolved, id) == Some(Termination::Exit) {
            add(is_in_action, continues_if(), Some(build::logical(true)));
        } else if failures.certain.get(&position) != Some(&is_in_action)
            && let Some(continues_if) =
                unit.changes.subroutine_call(id).and_then(|callee| callee_continues(unit, callee))
        {
            add(is_in_action, continues_if.clone(), Some(not(&continues_if)));
        }
    }
    ends
}

/// Returns the condition under which a callee does not end the program, or `None` if the callee never ends the program.
fn callee_continues(unit: &BackwardUnit<'_>, callee: &Callee<'_>) -> Option<StateTerm> {
    let id = callee.site.statement;
    match &callee.contract.as_ref()?.termination {
        NormalStop::Never => None,
        NormalStop::Possible => Some(unit.unknowns.fresh_logical(id)),
        NormalStop::Unless(condition) => {
            let binding = unit.lowering.arguments_of(callee)?;
            let bound = binding.translate(condition);
            Some(if binding.mentions_absent_argument(&bound) { unit.unknowns.fresh_logical(id) } else { bound })
        }
    }
}

impl Failures {
    /// Weakens the precondition of a statement that may end the program, because the following code is then not
    /// reached.
    pub(super) fn weaken_for_normal_end(
        &self,
        unit: &BackwardUnit<'_>,
        position: FlowPosition,
        mut precondition: StateTerm,
    ) -> StateTerm {
        let first = self.normal_ends.partition_point(|end| end.position < position);
        for end in self.normal_ends[first..].iter().take_while(|end| end.position == position) {
            // If it fails anyway, the following code imposes no condition.
            let is_certain_failure = self.certain.get(&position) == Some(&end.is_in_action);
            if is_certain_failure {
                continue;
            }
            let Some(stop_condition) = &end.no_return_if else { continue };
            let id = unit.flow.statements[position];
            precondition = match &unit.tree.statements[id].kind {
                // Do not lengthen an unknown condition with its guard.
                StatementKind::If { condition, .. } if end.is_in_action && !stop_condition.has_unknown() => {
                    any([all([unit.lowering.expression(id, condition), stop_condition.clone()]), precondition])
                }
                _ => any([stop_condition.clone(), precondition]),
            };
        }
        precondition
    }
}
