//! The values that the callers in a file pass to an INTENT(OUT) argument.

use camfort_semantics::procedures::ProcedureLocation;
use camfort_semantics::values::accesses::{DataAccess, FileAccesses};
use camfort_syntax::{StatementKind, UnitId};

use super::variable::{TrackedVariable, own_variables};

/// Tests whether a variable of `callee` is a dummy argument that, in practice, may have a value from every caller. An
/// allocatable argument has none, because it is deallocated on entry.
pub(super) fn may_provide_value(file: &FileAccesses<'_>, callee: UnitId, dummy: &TrackedVariable<'_>) -> bool {
    let name = dummy.tree.names.text(dummy.symbol.name);
    let is_passed_undefined = |actual: &TrackedVariable<'_>| {
        actual.is_undefined_on_entry
            && !actual.symbol.is_dummy
            && actual.writes.first().is_some_and(|&first| {
                receiver(file, actual.accesses[first]) == Some((callee, name))
                    && actual.preceding_writes(first).all(|(write, _)| write == first)
            })
    };
    let units = dummy.tree.executable_units().into_iter();
    let mut callers = units.filter(|&unit| file.procedures.referenced_procedures(unit).contains(&callee));
    dummy.symbol.is_dummy
        && !dummy.symbol.is_allocatable
        && !callers.any(|caller| own_variables(file, caller).iter().any(is_passed_undefined))
}

/// Returns the subroutine of this file to which an access passes its variable, and the name of the dummy argument.
fn receiver<'t>(file: &FileAccesses<'t>, access: &DataAccess) -> Option<(UnitId, &'t str)> {
    let (procedures, tree) = (&file.procedures, file.procedures.tree);
    let StatementKind::Call { procedure } = tree.statements[access.statement].kind.executed() else { return None };
    let symbol = procedures.resolved.symbol_at(access.statement, procedure.parts[0].name.name)?;
    let ProcedureLocation::Here(unit) = procedures.location(symbol)? else { return None };
    let mut arguments = procedure.arguments().enumerate();
    let (position, actual) = arguments.find(|(_, it)| it.expression().is_some_and(|it| it.span == access.span))?;
    let dummies = procedures.dummies_of(symbol)?;
    let position = actual.dummy(position, dummies.iter().map(|&(name, _)| name), &tree.names)?;
    Some((unit, dummies.get(position)?.0))
}
