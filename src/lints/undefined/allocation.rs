//! U004: an allocatable variable is used while it is certainly not allocated, or allocated while it certainly is.

use camfort_diagnostics::Finding;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, DataAccess};
use camfort_solve::conditions::ConditionSolver;
use camfort_source::limits;
use camfort_syntax::{StatementId, StatementKind};

use super::rules::NOT_ALLOCATED;
use super::variable::TrackedVariable;

/// A variable is not checked if more than this many statements may change its allocation status.
const MAX_CHANGES: usize = 100;

/// The allocation status of a variable at an access.
enum AllocationStatus<'a> {
    /// The variable has not been allocated since the unit was entered.
    Never,
    /// This ALLOCATE or DEALLOCATE statement determines the status.
    SetBy(&'a DataAccess),
    Unknown,
}

/// Returns a finding on the first access that contradicts the allocation status.
pub(super) fn finding(variable: &TrackedVariable<'_>, solver: &mut ConditionSolver) -> Option<Finding> {
    if !variable.symbol.is_allocatable {
        return None;
    }
    let changes: Vec<usize> =
        (0..variable.accesses.len()).filter(|&at| may_change_status(variable.accesses[at])).collect();
    if limits::exceeds!(changes.len(), MAX_CHANGES) {
        return None;
    }
    variable.accesses.iter().enumerate().find_map(|(position, &access)| {
        let needs_allocation = match access.kind {
            AccessKind::Allocate => false,
            AccessKind::Deallocate | AccessKind::Inquire => true,
            // An unallocated actual argument is absent, or is allocated by the callee.
            AccessKind::Read if !access.is_by_callee => true,
            AccessKind::Read | AccessKind::MayRead | AccessKind::Write | AccessKind::MayWrite => {
                (!access.is_whole).then_some(true)?
            }
        };
        if is_protected(variable, access) {
            return None;
        }
        let cause = match status(variable, &changes, position) {
            AllocationStatus::Never if needs_allocation => None,
            AllocationStatus::SetBy(cause) if (cause.kind == AccessKind::Deallocate) == needs_allocation => Some(cause),
            AllocationStatus::Never | AllocationStatus::SetBy(_) | AllocationStatus::Unknown => return None,
        };
        // The guard of dead code implies any other guard.
        let is_dead = solver.is_impossible(std::slice::from_ref(&access.guard));
        (!is_dead).then(|| report(variable, access, cause))
    })
}

/// Returns whether an access may change the allocation status. An assignment to the whole variable allocates it, and so
/// may a procedure to which it is passed.
fn may_change_status(access: &DataAccess) -> bool {
    matches!(access.kind, AccessKind::Allocate | AccessKind::Deallocate) || access.is_whole && access.kind.may_write()
}

fn is_assignment(change: &DataAccess) -> bool {
    change.kind == AccessKind::Write && !change.is_by_callee
}

/// Tests whether an access has a STAT= specifier, or may be guarded by a test of the variable, such as `allocated(a)`.
/// A test of another local allocatable counts too, because variables that are allocated together are often tested
/// through one of them.
fn is_protected(variable: &TrackedVariable<'_>, access: &DataAccess) -> bool {
    let (tree, unit) = (variable.tree, variable.unit);
    let has_stat = matches!(tree.statements[access.statement].kind.executed(),
        StatementKind::Allocate { options, .. } | StatementKind::Deallocate { options, .. }
            if options.iter().any(|(keyword, _)| tree.names.text(keyword.name) == "stat"));
    let tests_status = |tested| {
        let value = unit.value(tested);
        let is_local = |key: &ArrayKey| {
            let symbol = variable.resolved.symbol(key.symbol);
            symbol.scope == variable.symbol.scope && !symbol.is_dummy
        };
        value.tests_allocation && value.operands.iter().any(is_local)
    };
    access.is_masked
        || access.guard.any_place(&mut { tests_status })
        || has_stat && matches!(access.kind, AccessKind::Allocate | AccessKind::Deallocate)
        || unit.is_tested(&access.guard, variable.id)
}

fn status<'a>(variable: &TrackedVariable<'a>, changes: &[usize], position: usize) -> AllocationStatus<'a> {
    let (unit, access) = (variable.unit, variable.accesses[position]);
    let preceding: Vec<usize> = changes.iter().copied().filter(|&at| variable.may_precede(at, position)).collect();
    if preceding.iter().all(|&at| variable.accesses[at].kind == AccessKind::Deallocate)
        && variable.is_undefined_on_entry
    {
        return AllocationStatus::Never;
    }
    let (before, after) = preceding.split_at(preceding.partition_point(|&at| at < position));
    let mut latest = before.iter().rev().map(|&at| variable.accesses[at]).peekable();
    // An assignment leaves an allocated variable allocated.
    let is_assigned = latest.peek().is_some_and(|change| is_assignment(change));
    let cause = latest.find(|change| !is_assignment(change));
    let Some(cause) = cause.filter(|cause| !is_assigned || cause.kind == AccessKind::Allocate) else {
        return AllocationStatus::Unknown;
    };
    // A later change lies between the two only if a loop repeats it without repeating the cause.
    let intervenes = |&at: &usize| {
        !unit.is_inside(cause.innermost, unit.common_loop(variable.accesses[at].innermost, access.innermost))
    };
    let is_replaced = |&(next, symbol): &(StatementId, SymbolId)| {
        symbol == variable.id && cause.statement < next && (next <= access.statement || access.innermost.is_some())
    };
    let is_certain = matches!(cause.kind, AccessKind::Allocate | AccessKind::Deallocate)
        && unit.is_inside(access.innermost, cause.innermost)
        && access.guard.evidently_implies(&cause.guard)
        && unit.cycle_around(access.statement).is_none()
        && unit.cycle_around(cause.statement).is_none()
        && !is_protected(variable, cause)
        && !after.iter().any(intervenes)
        && !unit.reallocations.iter().any(is_replaced);
    if is_certain { AllocationStatus::SetBy(cause) } else { AllocationStatus::Unknown }
}

fn report(variable: &TrackedVariable<'_>, access: &DataAccess, cause: Option<&DataAccess>) -> Finding {
    let name = variable.name(access);
    let (message, label, evidence) = match cause.map(|cause| cause.kind) {
        Some(AccessKind::Allocate) => (format!("'{name}' is allocated twice"), "already allocated", "allocated here"),
        Some(_) => (format!("'{name}' is used after DEALLOCATE"), "not allocated", "deallocated here"),
        None => (format!("'{name}' is used before anything allocates it"), "not allocated", "declared here"),
    };
    let mut finding = variable.finding(&NOT_ALLOCATED, access, message, label);
    match cause {
        Some(cause) => finding.cite(variable.location(cause.span), evidence),
        None => variable.cite_declaration(&mut finding, evidence),
    }
    finding
}
