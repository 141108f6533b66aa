//! U001: a variable is read, and no path from the entry defines any part of it first.

use camfort_diagnostics::Finding;
use camfort_math::symbolic::Condition;
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, AccessSubscript, DataAccess};
use camfort_syntax::forms::last_subscripts;
use camfort_syntax::visit::walk_expressions;
use camfort_syntax::{Argument, ArgumentValue, ExpressionKind};

use super::allocation::is_tested;
use super::reasons::UndefinedReason;
use super::rules::NEVER_DEFINED;
use super::tracker::Tracker;
use super::variable::TrackedVariable;

/// The reads that are considered.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReadSelection {
    All,
    /// All reads, except a read in a loop that later defines other elements of the same array. For such a read, U002
    /// can name the undefined elements.
    WithoutRecurrences,
}

/// Returns a finding on the first read that no definition can precede.
pub(super) fn finding(
    tracker: &Tracker<'_, '_>,
    variable: &TrackedVariable<'_>,
    selection: ReadSelection,
) -> Option<Finding> {
    let mut passed_access = None;
    let is_never_allocated = variable.symbol.is_allocatable
        && variable.writes.is_empty()
        && variable.accesses.iter().all(|access| access.kind != AccessKind::Allocate);
    for (position, &access) in variable.accesses.iter().enumerate() {
        if access.kind.may_write() && access.guard == Condition::True && !is_update(variable, position) {
            break;
        }
        let is_harmless = |(write, write_access): (usize, &DataAccess)| {
            let is_selected = selection == ReadSelection::All || write_access.subscripts == access.subscripts;
            is_update(variable, write) || is_selected && always_follows(variable, position, write)
        };
        // Under `if (allocated(a))`, an array that nothing allocates is not read.
        let is_skipped = is_never_allocated && is_tested(variable, access);
        if !access.kind.may_read() || is_skipped || !variable.preceding_writes(position).all(is_harmless) {
            continue;
        }
        if access.kind == AccessKind::Read {
            return Some(report(tracker, variable, access));
        }
        let is_also_written = |&write: &usize| variable.accesses[write].statement == access.statement;
        if passed_access.is_none() && !variable.writes.iter().any(is_also_written) {
            passed_access = Some(access);
        }
    }
    passed_access.map(|access| report(tracker, variable, access))
}

/// Tests whether a write needs the previous value of the same elements, as `s = s + x` does. Such a write cannot be the
/// first definition.
fn is_update(variable: &TrackedVariable<'_>, position: usize) -> bool {
    let write = variable.accesses[position];
    let mut earlier_accesses =
        variable.accesses[..position].iter().rev().take_while(|read| read.statement == write.statement);
    write.kind == AccessKind::Write
        && !write.is_by_callee
        && earlier_accesses
            .any(|read| read.kind == AccessKind::Read && !read.is_masked && read.subscripts == write.subscripts)
}

/// Tests whether a read in a loop is certainly performed before the first execution of a later write in that loop.
fn always_follows(variable: &TrackedVariable<'_>, read: usize, write: usize) -> bool {
    let (unit, is_later) = (variable.unit, write > read);
    let (read, write) = (variable.accesses[read], variable.accesses[write]);
    let common_loop = unit.common_loop(read.innermost_loop, write.innermost_loop);
    // A loop or section whose bounds vary may be empty at first.
    let mut inner_loops = unit.loop_and_ancestors(read.innermost_loop).take_while(|&id| Some(id) != common_loop);
    let has_fixed_loops = inner_loops.all(|id| unit.has_fixed_bounds(id, None));
    let has_fixed_extents = read.subscripts.iter().all(|subscript| match subscript {
        AccessSubscript::Index(_) => true,
        AccessSubscript::Range(range) | AccessSubscript::Within(range) => {
            range.lower.iter().chain(&range.upper).all(|bound| unit.is_fixed_term(bound, None))
        }
    });
    is_later
        && !read.is_masked
        && unit.cycle_around(write.statement).is_none()
        && write.guard.evidently_implies(&read.guard)
        && has_fixed_loops
        && has_fixed_extents
}

/// Tests whether a read is a substring in an assignment to the same string, as in `s = s(1:n)//word`. A substring with
/// a variable end is usually empty at first.
fn is_appended_to(variable: &TrackedVariable<'_>, read: &DataAccess) -> bool {
    let is_string =
        variable.symbol.is_scalar_variable() && variable.symbol.type_.is_some_and(|type_| type_.is_character());
    let (tree, mut has_variable_end) = (variable.tree, false);
    walk_expressions(&tree.names, &tree.statements[read.statement].kind, &mut |expression| {
        if expression.span == read.span
            && let ExpressionKind::Reference(substring) = &expression.kind
            && let Some((_, [Argument { value: ArgumentValue::Section(range), .. }])) = last_subscripts(substring)
            && let Some(end) = &range.upper
        {
            has_variable_end = variable.resolved.integer_constant(tree, read.statement, end).is_none();
        }
    });
    is_string
        && has_variable_end
        && variable.writes.iter().any(|&write| variable.accesses[write].statement == read.statement)
}

/// Tests whether a procedure may write to the first component of a structure around a variable, as MPI_Bcast does to
/// fill the whole structure.
fn is_filled_as_block(variable: &TrackedVariable<'_>) -> bool {
    let (resolved, names, key) = (variable.resolved, &variable.tree.names, &variable.key);
    let starts_block = |argument: &ArrayKey| {
        let prefix_length =
            argument.components.iter().zip(&key.components).take_while(|(left, right)| left == right).count();
        let component_type = |parent_type, &name| resolved.component(parent_type, names.text(name))?.type_?.derived();
        let root = resolved.symbol(key.symbol).type_?.derived()?;
        let block = resolved.derived_type(key.components[..prefix_length].iter().try_fold(root, component_type)?)?;
        Some(block.components.first()?.name == names.text(*argument.components.get(prefix_length)?))
    };
    let mut arguments =
        variable.unit.accesses.iter().filter(|access| access.is_by_callee && access.kind == AccessKind::MayWrite);
    arguments.any(|argument| argument.variable.symbol == key.symbol && starts_block(&argument.variable) == Some(true))
}

/// Returns the strongest reason to lower the finding on a read.
fn doubt(tracker: &Tracker<'_, '_>, variable: &TrackedVariable<'_>, read: &DataAccess) -> Option<UndefinedReason> {
    let is_unknown = variable.symbol.declaration_span.is_none() && variable.writes.is_empty();
    let may_lack_host = || variable.tree.unit_of[read.statement].is_some_and(|unit| tracker.may_lack_host(unit));
    if is_unknown && (tracker.may_lack_constants() || !variable.has_host && may_lack_host()) {
        Some(UndefinedReason::MayBeForeign)
    } else if read.kind != AccessKind::Read {
        Some(UndefinedReason::OnlyPassed)
    } else if let Some(reason) = variable.unused_copy_reason(read) {
        Some(reason)
    } else if is_appended_to(variable, read) {
        Some(UndefinedReason::AppendedString)
    } else if is_filled_as_block(variable) {
        Some(UndefinedReason::FilledAsBlock)
    } else if is_unknown && !variable.has_host {
        Some(UndefinedReason::ImplicitName)
    } else if read.is_by_callee {
        Some(UndefinedReason::ReadByCallee)
    } else {
        read.is_masked.then_some(UndefinedReason::MaskedValue)
    }
}

fn report(tracker: &Tracker<'_, '_>, variable: &TrackedVariable<'_>, read: &DataAccess) -> Finding {
    let name = variable.name(read);
    let usage = match (read.kind, read.is_by_callee) {
        (AccessKind::Read, false) => "read",
        (AccessKind::Read, true) => "read by the callee",
        _ => "passed as an input",
    };
    let message = format!("'{name}' is {usage} before anything defines it");
    let mut finding = variable.finding(&NEVER_DEFINED, read, message, "has no value here");
    if let Some(reason) = doubt(tracker, variable, read) {
        finding.lower_severity(reason);
    }
    let first_write = variable.writes.first().map(|&write| variable.accesses[write]);
    if let Some(write) = variable.skipped_definition().filter(|write| write.statement < read.statement) {
        finding.cite(variable.location(write.span), "this definition is never executed");
    } else if variable.symbol.is_dummy {
        variable.cite_declaration(&mut finding, "INTENT(OUT) makes it undefined on entry");
        finding.set_help(format!("declare '{name}' with INTENT(INOUT) if the caller provides its value"));
    } else if let Some(write) = first_write.filter(|write| write.statement > read.statement) {
        finding.cite(variable.location(write.span), "it gets its first value here, after the read");
    } else if let Some(write) = first_write.filter(|write| write.statement < read.statement) {
        finding.cite(variable.location(write.span), "this definition never reaches the read");
    } else {
        variable.cite_declaration(&mut finding, "declared without a value");
    }
    if finding.help.is_none() && first_write.is_some_and(|write| write.statement == read.statement) {
        finding.set_help(format!("give '{name}' an initial value before this update"));
    } else if variable.symbol.declaration_span.is_none() && !variable.symbol.is_dummy && first_write.is_some() {
        finding.set_help(format!("'{name}' is not declared; is a USE or COMMON statement missing?"));
    }
    finding
}
