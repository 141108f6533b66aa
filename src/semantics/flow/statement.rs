//! The local properties of one statement: the assignment that it performs, and the names in its text.

use camfort_syntax::intrinsics::{self, IntrinsicClass};
use camfort_syntax::{
    DoControl, Expression, Name, Reference, Statement, StatementId, StatementKind, Tree, declarative,
};

use super::scalar::canonical_symbol;
use crate::names::{Resolved, SymbolId, SymbolKind};

/// Returns the assignment that a statement performs, and whether it is unconditional. It is conditional in `if (…) a =
/// b`.
pub fn assignment_of(kind: &StatementKind) -> Option<(&Reference, &Expression, bool)> {
    if let StatementKind::Assignment { target, value } = kind {
        return Some((target, value, true));
    }
    assignment_of(&kind.action()?.kind).map(|(target, value, _)| (target, value, false))
}

/// Returns the variable of a statement that begins a counted DO loop.
pub fn do_variable(tree: &Tree, resolved: &Resolved, id: StatementId) -> Option<SymbolId> {
    let kind = &tree.statements[id].kind;
    let StatementKind::Do { control: DoControl::Counted { variable, .. }, .. } = kind else { return None };
    Some(canonical_symbol(resolved, resolved.symbol_at(id, variable.as_name()?.name)?))
}

/// Returns whether an assignment defines a statement function (R1544), which executes nothing.
pub fn is_statement_function(resolved: &Resolved, id: StatementId, target: &Reference) -> bool {
    let symbol = target.parts.first().and_then(|part| resolved.symbol_at(id, part.name.name));
    symbol.is_some_and(|symbol| matches!(resolved.symbol(symbol).kind, SymbolKind::StatementFunction { .. }))
}

/// Returns whether `kind`, which is a statement or its action, ends the program: STOP, ERROR STOP, or a call of the
/// intrinsic subroutine EXIT or ABORT (GNU, DEC).
pub fn ends_program(tree: &Tree, resolved: &Resolved, id: StatementId, kind: &StatementKind) -> bool {
    let StatementKind::Call { procedure, .. } = kind else { return matches!(kind, StatementKind::Stop { .. }) };
    let [part] = procedure.parts.as_slice() else { return false };
    let is_intrinsic = |symbol| matches!(resolved.symbol(symbol).kind, SymbolKind::Intrinsic);
    intrinsics::subroutine(tree.names.text(part.name.name)).is_some_and(|row| row.class == IntrinsicClass::Terminating)
        && resolved.symbol_at(id, part.name.name).is_some_and(is_intrinsic)
}

/// Returns the words in a statement's source text that are in the tree's name table.
pub fn names_in_text<'t>(tree: &'t Tree, statement: &Statement) -> impl Iterator<Item = Name> + 't {
    let text = tree.source.texts.bytes(statement.span).to_ascii_lowercase();
    let words: Vec<String> = camfort_source::words(&text)
        .filter(|word| word.first().is_some_and(|byte| byte.is_ascii_alphabetic()))
        .map(|word| String::from_utf8_lossy(word).into_owned())
        .collect();
    words.into_iter().filter_map(|word| tree.names.get(&word))
}

/// Returns whether a statement does something when control reaches it. A statement that was not parsed may.
#[expect(clippy::wildcard_enum_match_arm, reason = "any other statement is executed")]
pub fn is_executable(tree: &Tree, resolved: &Resolved, id: StatementId) -> bool {
    match &tree.statements[id].kind {
        declarative!() | StatementKind::End { .. } | StatementKind::Continue => false,
        StatementKind::Assignment { target, .. } => !is_statement_function(resolved, id, target),
        _ => true,
    }
}
