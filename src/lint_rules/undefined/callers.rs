//! Links the actual arguments of the calls in a file to their dummy arguments.

use camfort_semantics::names::SymbolId;
use camfort_semantics::values::accesses::{DataAccess, FileAccesses};
use camfort_syntax::{Argument, StatementKind, UnitId};

use super::tracker::Tracker;
use super::variable::{TrackedVariable, is_plain_data};

/// Tests whether a variable of `callee` is a dummy argument that, in practice, may have a value from every caller. An
/// allocatable argument has none, because it is deallocated on entry.
pub(super) fn may_provide_value(tracker: &Tracker<'_, '_>, callee: UnitId, dummy: &TrackedVariable<'_>) -> bool {
    let file = tracker.file;
    let is_passed_undefined = |actual: &TrackedVariable<'_>| {
        actual.is_undefined_on_entry
            && !actual.symbol.is_dummy
            && is_plain_data(&actual.symbol)
            && actual.writes.first().is_some_and(|&first| {
                receiving_dummy(file, actual.accesses[first]) == Some((callee, dummy.key.symbol))
                    && actual.key.components.ends_with(&dummy.key.components)
                    && actual.preceding_writes(first).all(|(write, _)| write == first)
            })
    };
    let units = dummy.tree.executable_units().into_iter();
    let mut callers = units.filter(|&unit| file.procedures.referenced_procedures(unit).contains(&callee));
    dummy.symbol.is_dummy
        && !(dummy.symbol.is_allocatable || dummy.symbol.is_pointer)
        && !callers.any(|caller| tracker.variables(caller).iter().any(is_passed_undefined))
}

/// Returns the subroutine to which an access passes its variable, the position in the call, and the argument.
pub(super) fn actual_argument<'t>(
    file: &FileAccesses<'t>,
    access: &DataAccess,
) -> Option<(SymbolId, usize, &'t Argument)> {
    let (resolved, tree) = (file.procedures.resolved, file.procedures.tree);
    let StatementKind::Call { procedure, .. } = tree.statements[access.statement].kind.executed_statement() else {
        return None;
    };
    let [callee] = procedure.parts.as_slice() else { return None };
    let mut arguments = procedure.arguments().enumerate();
    let (position, actual) =
        arguments.find(|(_, argument)| argument.expression().is_some_and(|value| value.span == access.span))?;
    // All arguments from one macro have the same span.
    if tree.is_from_macro(access.statement) {
        return None;
    }
    let symbol = resolved.symbol_at(access.statement, callee.name.name)?;
    Some((symbol, position, actual))
}

/// Returns the subroutine of this file to which an access passes its variable, and the dummy argument.
pub(super) fn receiving_dummy(file: &FileAccesses<'_>, access: &DataAccess) -> Option<(UnitId, SymbolId)> {
    let (symbol, position, actual) = actual_argument(file, access)?;
    let unit = file.procedures.certain_unit(symbol)?;
    Some((unit, file.procedures.dummy_for(unit, actual, position)?))
}
