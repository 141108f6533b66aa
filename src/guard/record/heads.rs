//! Describes the kind of a statement.

use camfort_syntax::{Reference, StatementKind};

use super::units::FileRecorder;
use crate::snapshot::Action;

#[expect(clippy::wildcard_enum_match_arm, reason = "the comparison treats all other statements alike")]
pub(super) fn statement_action(kind: &StatementKind) -> Action {
    match kind {
        StatementKind::Assignment { .. } => Action::Assignment,
        StatementKind::PointerAssignment { .. } => Action::PointerAssignment,
        StatementKind::Deallocate { .. } | StatementKind::Nullify { .. } => Action::Release,
        StatementKind::Data(_) => Action::Data,
        _ => kind.action().map_or(Action::Other, |action| statement_action(&action.kind)),
    }
}

/// Returns whether a statement or its action is a DO or FORALL statement.
pub(super) fn opens_loop(kind: &StatementKind) -> bool {
    matches!(kind, StatementKind::Do { .. } | StatementKind::ForallConstruct(_) | StatementKind::Forall { .. })
        || kind.action().is_some_and(|action| opens_loop(&action.kind))
}

/// Returns a short description of a statement, such as `b=`, `call step` or `do`.
#[expect(clippy::wildcard_enum_match_arm, reason = "heads only help to match statements")]
pub(crate) fn statement_head(kind: &StatementKind, file: &FileRecorder<'_>) -> String {
    let path = |reference: &Reference| file.path(&reference.parts);
    match kind {
        StatementKind::Assignment { target, .. } => format!("{}=", path(target)),
        StatementKind::PointerAssignment { target, .. } => format!("{}=>", path(target)),
        StatementKind::Call { procedure, .. } => format!("call {}", path(procedure)),
        StatementKind::Allocate { objects, .. } => {
            format!("allocate {}", objects.first().map(path).unwrap_or_default())
        }
        StatementKind::If { action, .. } => format!("if {}", statement_head(&action.kind, file)),
        StatementKind::Where { action, .. } => format!("where {}", statement_head(&action.kind, file)),
        StatementKind::Forall { action, .. } => format!("forall {}", statement_head(&action.kind, file)),
        StatementKind::Do { .. } | StatementKind::ForallConstruct(_) => "do".to_owned(),
        StatementKind::IfThen(_) => "if".to_owned(),
        StatementKind::ElseIf(..) => "else if".to_owned(),
        StatementKind::InputOutput(statement) => statement.operation.keywords().to_owned(),
        StatementKind::Deallocate { .. } => "deallocate".to_owned(),
        StatementKind::Nullify { .. } => "nullify".to_owned(),
        StatementKind::Data(_) => "data".to_owned(),
        _ => "other".to_owned(),
    }
}
