//! The effect of an access on the status of an allocatable variable or pointer.

use std::cmp::Ordering;

use camfort_math::symbolic::Condition;
use camfort_semantics::names::{ExpressionContext, Properties, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, DataAccess};
use camfort_source::limits;
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Intent, Part, Reference, StatementKind};

use super::allocation::is_protected;
use super::callers::{actual_argument, receiving_dummy};
use super::tracker::Tracker;
use super::variable::TrackedVariable;

/// The maximum depth of the calls that are followed.
const MAX_CALL_DEPTH: usize = 4;

/// The relation between an access and the status of its variable.
#[derive(Clone, Copy)]
pub(super) enum StatusEffect<'a> {
    /// Neither needs nor changes the status.
    Ignores,
    /// Needs storage.
    Uses,
    /// Passes the storage to a procedure that cannot allocate it, and may not use it.
    Passes,
    /// Executes this ALLOCATE, which may be in a callee.
    Allocates(&'a DataAccess),
    /// Leaves the variable without storage. The text names the operation.
    Releases(&'static str),
    /// Assigns the whole variable, which allocates it if necessary.
    Assigns,
    /// May leave any status.
    Unknown,
}

impl StatusEffect<'_> {
    pub(super) fn is_change(self) -> bool {
        !matches!(self, Self::Ignores | Self::Uses | Self::Passes)
    }
}

/// Returns the effect of each access to a variable. `depth` is the number of calls that were followed to its unit.
pub(super) fn effects<'a>(
    tracker: &Tracker<'a, '_>,
    variable: &TrackedVariable<'a>,
    depth: usize,
) -> Vec<StatusEffect<'a>> {
    let mut has_alias = false;
    let effect = |&access: &&'a DataAccess| {
        let level = access.variable.components.len().cmp(&variable.key.components.len());
        has_alias |= level.is_lt() && variable.tree.statements[access.statement].kind.selectors().next().is_some();
        match level {
            _ if has_alias => StatusEffect::Unknown,
            Ordering::Less => callee_effect(tracker, variable, access, depth).unwrap_or(StatusEffect::Unknown),
            Ordering::Equal => direct_effect(tracker, variable, access, depth),
            // The shape of a component may be constant.
            Ordering::Greater if access.kind == AccessKind::Inquire => StatusEffect::Ignores,
            Ordering::Greater => StatusEffect::Uses,
        }
    };
    variable.accesses.iter().map(effect).collect()
}

fn direct_effect<'a>(
    tracker: &Tracker<'a, '_>,
    variable: &TrackedVariable<'a>,
    access: &'a DataAccess,
    depth: usize,
) -> StatusEffect<'a> {
    let calls = |reference: &Reference, name| variable.is_intrinsic(access.statement, reference, name);
    let context = ExpressionContext { tree: variable.tree, resolved: variable.resolved, statement: access.statement };
    match (access.kind, variable.tree.statements[access.statement].kind.executed_statement()) {
        (AccessKind::Allocate, _) => StatusEffect::Allocates(access),
        (AccessKind::Deallocate, _) => StatusEffect::Releases("DEALLOCATE"),
        (AccessKind::Read | AccessKind::Inquire, _) if !access.is_by_callee => StatusEffect::Uses,
        (AccessKind::MayWrite, StatementKind::PointerAssignment { target, value })
            if target.parts[0].name.span.start == access.span.start =>
        {
            let is_null = as_reference(value).is_some_and(|reference| calls(reference, "null"));
            if is_null { StatusEffect::Releases("'=> NULL()'") } else { StatusEffect::Unknown }
        }
        _ if has_subscripts(variable, access) => StatusEffect::Uses,
        (kind, _) if access.is_by_callee => match dummy_properties(tracker, access) {
            Some(Properties { allocatable: false, pointer: false, optional: is_optional, .. }) => {
                match (is_optional, kind) {
                    (true, _) => StatusEffect::Ignores,
                    (false, AccessKind::Read) => StatusEffect::Uses,
                    (false, _) => StatusEffect::Passes,
                }
            }
            _ if kind.may_read() => StatusEffect::Ignores,
            _ => callee_effect(tracker, variable, access, depth).unwrap_or(StatusEffect::Unknown),
        },
        (AccessKind::MayRead, _) | (AccessKind::Write, StatementKind::Allocate { .. }) => StatusEffect::Ignores,
        (AccessKind::MayWrite, StatementKind::Nullify(_)) => StatusEffect::Releases("NULLIFY"),
        (AccessKind::MayWrite, StatementKind::Call { procedure, .. })
            if calls(procedure, "move_alloc") && procedure.arguments().count() == 2 =>
        {
            StatusEffect::Releases("MOVE_ALLOC")
        }
        (AccessKind::Write, StatementKind::Assignment { .. }) if variable.symbol.is_allocatable => {
            StatusEffect::Assigns
        }
        // If either side may be a structure, a defined assignment may associate the pointer.
        (AccessKind::Write, StatementKind::Assignment { value, .. })
            if variable.symbol.has_intrinsic_type() && context.type_of(value).is_some() =>
        {
            StatusEffect::Uses
        }
        (AccessKind::Write, StatementKind::InputOutput(_)) => StatusEffect::Uses,
        _ => StatusEffect::Unknown,
    }
}

/// Tests whether an access names only an element, section or substring of its variable.
fn has_subscripts(variable: &TrackedVariable<'_>, access: &DataAccess) -> bool {
    let ends_with_name = |part: &Part| part.name.span.end == access.span.end;
    !access.is_whole
        && !variable.tree.any_reference(access.statement, |reference, _| reference.parts.iter().any(ends_with_name))
}

/// Returns the attributes of the dummy argument to which a CALL passes a variable. With an implicit interface, it
/// cannot be allocatable, optional or a pointer (Fortran 2023, 15.4.2.2).
fn dummy_properties(tracker: &Tracker<'_, '_>, access: &DataAccess) -> Option<Properties> {
    let (procedures, (id, position, actual)) = (&tracker.file.procedures, actual_argument(tracker.file, access)?);
    let callee = procedures.resolved.symbol(id);
    if let Some(interface) = callee.kind.interface() {
        return Some(interface.dummy_for(actual, position, &procedures.tree.names)?.attributes);
    }
    let is_implicit = matches!(callee.kind, SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure)
        && (callee.declaration_span.is_some() || tracker.sees_all_text())
        && !(callee.is_doubtful
            || callee.use_associated
            || tracker.opaque_symbols.contains(&id)
            || tracker.is_included());
    is_implicit.then(Properties::default)
}

/// Returns the effect of a subroutine of this file that receives a variable, or the structure that contains it.
fn callee_effect<'a>(
    tracker: &Tracker<'a, '_>,
    variable: &TrackedVariable<'a>,
    access: &DataAccess,
    depth: usize,
) -> Option<StatusEffect<'a>> {
    let (callee, symbol) = receiving_dummy(tracker.file, access)?;
    if limits::exceeds!(depth, MAX_CALL_DEPTH) {
        return None;
    }
    let components = variable.key.components[access.variable.components.len()..].to_vec();
    let key = ArrayKey { symbol, components };
    if let Some(&cached_effect) = tracker.summaries.borrow().get(&(key.clone(), depth)) {
        return Some(cached_effect);
    }
    let tracked_dummy = tracker.track(callee, &key);
    let dummy = tracked_dummy.filter(|dummy| dummy.symbol.intent != Some(Intent::Out) && !dummy.symbol.is_value)?;
    let access_effects = dummy.accesses.iter().zip(effects(tracker, &dummy, depth + 1));
    let mut changes = Vec::from_iter(access_effects.filter(|(_, effect)| effect.is_change()));
    // An assignment leaves an allocated variable allocated.
    changes
        .dedup_by(|(_, next), (_, first)| matches!((first, next), (StatusEffect::Allocates(_), StatusEffect::Assigns)));
    let is_certain = |access: &DataAccess| {
        access.guard == Condition::True && access.innermost_loop.is_none() && !is_protected(&dummy, access)
    };
    let effect = match changes[..] {
        [] => StatusEffect::Ignores,
        [(change, effect)] if is_certain(change) => effect,
        _ => StatusEffect::Unknown,
    };
    tracker.summaries.borrow_mut().insert((key, depth), effect);
    Some(effect)
}
