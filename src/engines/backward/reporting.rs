//! Recognises subroutines whose purpose is to check, report and stop. It is not a fault that such a subroutine stops.

use super::formula::{Type, VariableRoot};
use super::procedure::ProcedureContract;
use super::unit::PreconditionContext;
use crate::syntax::{Intent, StatementKind, UnitKind};

/// Returns whether a unit is a subroutine that only checks and reports.
///
/// That is so if it changes nothing that outlives it, or if it is the program's own abort routine. An abort routine
/// flushes logs and shuts down MPI, so the side effects of the procedures that it calls do not count. It is recognised
/// by having no result, and by either always stopping, or taking a message and assigning only its own variables.
pub fn only_reports(unit: &PreconditionContext<'_>, procedure: &ProcedureContract) -> bool {
    if unit.tree.units[unit.unit()].kind != UnitKind::Subroutine {
        return false;
    }
    if procedure.changes.is_empty() && procedure.dummies.iter().all(|dummy| !dummy.is_changed) {
        return true;
    }
    let assigned = assigned_variables(unit);
    let has_result = assigned.iter().any(|root| matches!(root, VariableRoot::Dummy(_)))
        || procedure.dummies.iter().any(|dummy| dummy.is_changed && dummy.intent.is_some_and(|it| it != Intent::In));
    let takes_message = procedure.dummies.iter().any(|dummy| matches!(dummy.type_, Type::Character(_)));
    let assigns_only_locals = assigned.iter().all(|root| matches!(root, VariableRoot::Local(_)));
    !has_result && (procedure.always_fails || takes_message && assigns_only_locals)
}

/// Returns the variables that statements other than CALL may change.
fn assigned_variables(unit: &PreconditionContext<'_>) -> Vec<VariableRoot> {
    let mut roots = Vec::new();
    for (position, &id) in unit.flow.statements.iter_enumerated() {
        if !matches!(unit.tree.statements[id].kind.executed(), StatementKind::Call { .. }) {
            roots.extend(unit.changed_at(position).iter().map(|&symbol| unit.root(symbol)));
        }
    }
    roots
}
