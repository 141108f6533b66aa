//! Describes the kind of a statement.

use camfort_syntax::StatementKind;

use super::units::FileRecorder;
use crate::snapshot::{Action, Head};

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
pub(crate) fn statement_head(kind: &StatementKind, file: &FileRecorder<'_>) -> Head {
    let (keywords, subject) = match kind {
        StatementKind::If { action, .. } => return Head { control: "if", ..statement_head(&action.kind, file) },
        StatementKind::Where { action, .. } => return Head { control: "where", ..statement_head(&action.kind, file) },
        StatementKind::Forall { action, .. } => {
            return Head { control: "forall", ..statement_head(&action.kind, file) };
        }
        StatementKind::Assignment { target, .. } => ("=", Some(target)),
        StatementKind::PointerAssignment { target, .. } => ("=>", Some(target)),
        StatementKind::Call { procedure, .. } => ("call", Some(procedure)),
        StatementKind::Allocate { objects, .. } => ("allocate", objects.first()),
        StatementKind::Do { .. } | StatementKind::ForallConstruct(_) => ("do", None),
        StatementKind::IfThen(_) => ("if", None),
        StatementKind::ElseIf(..) => ("else if", None),
        StatementKind::InputOutput(statement) => (statement.operation.keywords(), None),
        StatementKind::Deallocate { .. } => ("deallocate", None),
        StatementKind::Nullify { .. } => ("nullify", None),
        StatementKind::Data(_) => ("data", None),
        _ => ("other", None),
    };
    Head { control: "", keywords, subject: subject.map(|subject| file.path(&subject.parts)) }
}
