//! Recognises undefined values that cannot change a result. Their findings are only notes.

use super::variable::{TrackedVariable, is_plain_data};
use crate::limits;
use crate::names::SymbolId;
use crate::syntax::{Expression, StatementKind, UnitId};
use crate::values::accesses::{AccessKind, DataAccess, FileAccesses};

/// The maximum number of variables through which one value is traced.
const MAX_TRACED: usize = 16;

/// Tests whether a variable only contributes to local variables that nothing uses, as a forgotten counter does.
pub fn is_unused(file: &FileAccesses<'_>, id: UnitId, variable: &TrackedVariable<'_>) -> bool {
    let (unit, bounds) = (variable.unit, &variable.tree.units[id]);
    let is_used_inside = |symbol: SymbolId| {
        let mut inner = file.contained(id).iter().flat_map(|&inner| &file.unit(inner).accesses);
        inner.any(|access| access.variable.symbol == symbol)
    };
    let is_own = |symbol_id: SymbolId| {
        let symbol = variable.resolved.symbol(symbol_id);
        file.procedures.is_local(id, symbol)
            && is_plain_data(symbol)
            && !(symbol.is_dummy || symbol.is_result || unit.escaped.contains(&symbol_id))
            && !is_used_inside(symbol_id)
            && !file.hidden.may_hide(symbol.name, bounds.first, bounds.last)
    };
    let (mut traced, mut next) = (vec![variable.id], 0);
    while let Some(&symbol) = traced.get(next) {
        next += 1;
        if !is_own(symbol) || limits::exceeds!(next, MAX_TRACED) {
            return false;
        }
        for read in unit.accesses.iter().filter(|one| one.variable.symbol == symbol && one.kind.may_read()) {
            let Some((target, _)) = assignment_of(variable, read) else { return false };
            if !traced.contains(&target.variable.symbol) {
                traced.push(target.variable.symbol);
            }
        }
    }
    true
}

/// Tests whether a read only copies a variable that is set later, and the copy may never be used. The copy is either a
/// buffer that a procedure may fill, or the value of the previous iteration, which the first iteration may skip.
pub fn is_idle_copy(variable: &TrackedVariable<'_>, read: &DataAccess) -> bool {
    let unit = variable.unit;
    let Some((copy, _)) = assignment_of(variable, read).filter(|(_, value)| value.span == read.span) else {
        return false;
    };
    let mut writes = variable.writes.iter().map(|&write| variable.accesses[write]);
    let Some(write) = writes.find(|write| write.statement > read.statement) else { return false };
    let later = || unit.accesses.iter().filter(|one| one.statement > read.statement && one.variable == copy.variable);
    let next = later().find(|one| one.kind != AccessKind::MayRead);
    let is_skipped = |one: &DataAccess| one.is_masked || !read.guard.evidently_implies(&one.guard);
    next.is_some_and(|one| one.is_by_callee && one.kind.may_write())
        || unit.common_loop(read.innermost, write.innermost).is_some()
            && next.is_some()
            && later().filter(|one| one.kind.may_read()).all(is_skipped)
}

/// Returns the target and the value of the assignment in which a read is an operand, and not a subscript or argument.
fn assignment_of<'a>(variable: &TrackedVariable<'a>, read: &DataAccess) -> Option<(&'a DataAccess, &'a Expression)> {
    let StatementKind::Assignment { value, .. } = variable.tree.statements[read.statement].kind.executed() else {
        return None;
    };
    let accesses = variable.unit.within(read.statement..=read.statement);
    let is_subscript = accesses.iter().any(|outer| outer.span != read.span && outer.span.encloses(read.span));
    let is_operand = value.span.encloses(read.span) && !read.is_by_callee && !is_subscript;
    accesses.last().filter(|target| is_operand && target.kind == AccessKind::Write).map(|target| (target, value))
}
