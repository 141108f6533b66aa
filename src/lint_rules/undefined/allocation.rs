//! U004: an allocatable variable or pointer is used while it certainly has no storage, or is allocated twice.

use camfort_diagnostics::Finding;
use camfort_math::symbolic::Condition;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, DataAccess, StatementPoint};
use camfort_solve::conditions::ConditionSolver;
use camfort_source::limits;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::{Argument, StatementId, StatementKind, UnitKind};

use super::reasons::UndefinedReason;
use super::rules::NOT_ALLOCATED;
use super::status::{StatusEffect, effects};
use super::tracker::Tracker;
use super::variable::TrackedVariable;
use crate::context::ProcedureContext;

/// A variable is not checked if more than this many statements may change its allocation status.
const MAX_CHANGES: usize = 100;

/// The origin of a status that is certain.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StatusCause {
    /// Nothing has provided storage since the unit was entered.
    Entry,
    /// The access at this position determines the status.
    Access(usize),
}

/// Returns a finding on the first access that contradicts the status.
pub(super) fn finding<'a>(
    tracker: &Tracker<'a, '_>,
    variable: &TrackedVariable<'a>,
    solver: &mut ConditionSolver,
) -> Option<Finding> {
    if !(variable.symbol.is_allocatable || variable.symbol.is_pointer) {
        return None;
    }
    let effects = effects(tracker, variable, 0);
    let changes = Vec::from_iter((0..effects.len()).filter(|&position| effects[position].is_change()));
    if limits::exceeds!(changes.len(), MAX_CHANGES) {
        return None;
    }
    // Even a saved variable has no storage if no statement provides any.
    let is_never_set = variable.key.components.is_empty()
        && !(variable.symbol.is_dummy || tracker.opaque_symbols.contains(&variable.key.symbol))
        && changes.iter().all(|&position| matches!(effects[position], StatusEffect::Releases(_)));
    let cause_at = |position| {
        if is_never_set { Some(StatusCause::Entry) } else { status_cause(variable, &effects, &changes, position) }
    };
    let allocates = |position: usize| matches!(effects[position], StatusEffect::Allocates(_));
    let mut faults = variable.accesses.iter().enumerate().filter_map(|(position, &access)| {
        let has_demand = matches!(effects[position], StatusEffect::Uses | StatusEffect::Passes)
            || access.kind == AccessKind::Deallocate && access.variable == variable.key
            || allocates(position) && variable.symbol.is_allocatable;
        let cause = has_demand.then(|| cause_at(position))??;
        // The guard of dead code implies any other guard.
        let is_fault = allocates(position) == matches!(cause, StatusCause::Access(change) if allocates(change))
            && !is_protected(variable, access)
            && !solver.is_impossible(std::slice::from_ref(&access.guard));
        is_fault.then_some((position, cause))
    });
    // The first fault is reported, unless it may be a placeholder and a certain fault has another cause.
    let first @ (_, first_cause) = faults.next()?;
    let certain_fault =
        std::iter::once(first).chain(faults).find(|&(position, _)| !matches!(effects[position], StatusEffect::Passes));
    let (position, cause) = certain_fault.filter(|&(_, cause)| cause != first_cause).unwrap_or(first);
    let mut finding = report(variable, &effects, position, cause);
    match certain_fault {
        None => finding.lower_severity(UndefinedReason::Placeholder),
        Some((fault_position, _)) if fault_position != position => {
            finding.cite(variable.location(variable.accesses[fault_position].span), "also used here")
        }
        Some(_) => {}
    }
    if is_never_set && variable.symbol.is_allocatable && certain_fault.is_some() && !is_status_tested(variable) {
        finding.lower_severity(UndefinedReason::NeverAllocated);
    }
    Some(finding)
}

/// Returns whether the unit applies ALLOCATED to a variable, and so expects that it may have no storage.
fn is_status_tested(variable: &TrackedVariable<'_>) -> bool {
    let tree = variable.tree;
    let Some(unit) = variable.accesses.first().and_then(|access| tree.unit_of[access.statement]) else { return false };
    let unit = &tree.units[unit];
    let is_variable = |argument: &Argument| argument.expression().and_then(as_name) == Some(variable.symbol.name);
    (unit.first.raw()..unit.contains.unwrap_or(unit.last).raw()).map(StatementId::from_raw).any(|id| {
        tree.any_reference(id, |call, _| {
            variable.is_intrinsic(id, call, "allocated") && call.arguments().any(is_variable)
        })
    })
}

/// Returns a finding and its statement if the first reference to a local pointer is ASSOCIATED, which needs a defined
/// status.
pub(super) fn undefined_inquiry(
    procedure: ProcedureContext<'_, '_>,
    variable: &TrackedVariable<'_>,
) -> Option<(Finding, StatementId)> {
    // The variables of a main program are static, so in practice they start as null pointers.
    let is_static = variable.tree.units[procedure.id].kind == UnitKind::MainProgram;
    if !(variable.symbol.is_pointer && variable.is_undefined_on_entry) || is_static {
        return None;
    }
    let (mentions, statements, unit) = (procedure.mentions(), procedure.statements(), variable.unit);
    let first =
        mentions.references_within(&variable.key, FlowPosition::new(0)..=FlowPosition::new(statements.len())).next()?;
    let (statement, &next) = (statements[first.position.index()], variable.accesses.first()?);
    let calls = mentions.in_statement(first.position).iter().map(|mention| mention.reference);
    let inquiries = calls.filter(|call| variable.is_intrinsic(statement, call, "associated"));
    let mut arguments = inquiries.filter_map(|call| call.arguments().next()?.expression());
    let span = arguments.find(|argument| as_reference(argument) == Some(first.reference))?.span;
    // In a loop, a condition may skip the inquiry until the pointer is set.
    let is_first = |point: &StatementPoint| {
        point.guard == Condition::True
            || point.guard != Condition::False && point.innermost_loop.is_none() && unit.cycles.is_empty()
    };
    (next.statement >= statement && unit.points(statement).first().is_some_and(is_first)).then(|| {
        let inquiry = DataAccess { statement, span, callee_read: None, ..next.clone() };
        let message = format!("'{}' is tested with ASSOCIATED before anything sets it", variable.name(&inquiry));
        let mut finding = variable.finding(&NOT_ALLOCATED, &inquiry, message, "its status is undefined");
        finding.set_help("add a NULLIFY statement before the test");
        (finding, statement)
    })
}

/// Tests whether an access has a STAT= specifier, or may be guarded by a test of the variable, such as `allocated(a)`.
/// A test of another local allocatable counts too, because variables that are allocated together are often tested
/// through one of them.
pub(super) fn is_protected(variable: &TrackedVariable<'_>, access: &DataAccess) -> bool {
    let (tree, unit) = (variable.tree, variable.unit);
    let has_stat = matches!(tree.statements[access.statement].kind.executed_statement(),
        StatementKind::Allocate { options, .. } | StatementKind::Deallocate { options, .. }
            if options.iter().any(|(keyword, _)| tree.names.text(keyword.name) == "stat"));
    let tests_status = |symbolic_variable| {
        let value = unit.value_info(symbolic_variable);
        let is_local = |key: &ArrayKey| {
            let symbol = variable.resolved.symbol(key.symbol);
            symbol.scope == variable.symbol.scope && !symbol.is_dummy
        };
        value.tests_allocation && value.operands.iter().any(is_local)
    };
    access.is_masked
        || access.guard.any_variable(&mut { tests_status })
        || has_stat && matches!(access.kind, AccessKind::Allocate | AccessKind::Deallocate)
        || is_tested(variable, access)
}

/// Tests whether a condition on the variable controls an access. For a component, the bound of a loop counts too,
/// because another component may hold the number of its elements.
pub(super) fn is_tested(variable: &TrackedVariable<'_>, access: &DataAccess) -> bool {
    let (unit, key) = (variable.unit, &variable.key);
    unit.depends_on(&access.guard, key.symbol)
        || !key.components.is_empty() && unit.depends_on(&unit.execution_condition(access), key.symbol)
}

/// Returns the origin of the status at an access, unless that status is uncertain.
fn status_cause(
    variable: &TrackedVariable<'_>,
    effects: &[StatusEffect<'_>],
    changes: &[usize],
    position: usize,
) -> Option<StatusCause> {
    let (unit, access) = (variable.unit, variable.accesses[position]);
    let preceding_changes: Vec<usize> =
        changes.iter().copied().filter(|&change| variable.may_precede(change, position)).collect();
    let releases = |change: usize| matches!(effects[change], StatusEffect::Releases(_));
    if variable.is_undefined_on_entry && preceding_changes.iter().all(|&change| releases(change)) {
        return Some(StatusCause::Entry);
    }
    let (earlier_changes, later_changes) =
        preceding_changes.split_at(preceding_changes.partition_point(|&change| change < position));
    // An assignment leaves an allocated variable allocated.
    let &latest_change = earlier_changes.iter().rfind(|&&change| !matches!(effects[change], StatusEffect::Assigns))?;
    let is_set = matches!(effects[latest_change], StatusEffect::Allocates(_))
        || releases(latest_change) && earlier_changes.ends_with(&[latest_change]);
    let cause = variable.accesses[latest_change];
    // A later change lies between the two only if a loop repeats it without repeating the cause.
    let shared_loop = |change: usize| unit.common_loop(variable.accesses[change].innermost_loop, access.innermost_loop);
    let intervenes = |&change: &usize| !unit.is_inside(cause.innermost_loop, shared_loop(change));
    let is_replaced = |&(next, symbol): &(StatementId, SymbolId)| {
        symbol == variable.key.symbol
            && cause.statement < next
            && (next <= access.statement || access.innermost_loop.is_some())
    };
    let is_certain = is_set
        && !variable.is_in_array
        && !(cause.is_by_callee && cause.statement == access.statement)
        && unit.is_inside(access.innermost_loop, cause.innermost_loop)
        && access.guard.evidently_implies(&cause.guard)
        && unit.cycle_around(access.statement).is_none()
        && unit.cycle_around(cause.statement).is_none()
        && !is_protected(variable, cause)
        && !later_changes.iter().any(intervenes)
        && !unit.reallocations.iter().any(is_replaced);
    is_certain.then_some(StatusCause::Access(latest_change))
}

fn report(variable: &TrackedVariable<'_>, effects: &[StatusEffect<'_>], index: usize, cause: StatusCause) -> Finding {
    let (access, name) = (variable.accesses[index], variable.name(variable.accesses[index]));
    let (verb, label) =
        if variable.symbol.is_pointer { ("associates", "not associated") } else { ("allocates", "not allocated") };
    let StatusCause::Access(cause) = cause else {
        let message = format!("'{name}' is used before anything {verb} it");
        let mut finding = variable.finding(&NOT_ALLOCATED, access, message, label);
        variable.cite_declaration(&mut finding, "declared here");
        return finding;
    };
    let (message, label, evidence) = if let StatusEffect::Releases(operation) = effects[cause] {
        (format!("'{name}' is used after {operation}"), label, "loses its storage here")
    } else {
        (format!("'{name}' is allocated twice"), "already allocated", "allocated here")
    };
    let blamed_access = if let StatusEffect::Allocates(allocation) = effects[index] { allocation } else { access };
    let mut finding = variable.finding(&NOT_ALLOCATED, blamed_access, message, label);
    finding.cite(variable.location(variable.accesses[cause].span), evidence);
    if blamed_access.statement != access.statement {
        finding.cite(variable.location(access.span), "this call allocates it again");
    }
    finding
}
