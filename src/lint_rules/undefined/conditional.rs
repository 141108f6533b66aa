//! U003: a variable is defined only if some condition holds, but is read regardless of that condition.
//!
//! The rule does not report all reads that some path reaches without a definition. Most of those paths cannot occur: a
//! chain of tests covers every valid option, a flag records that the value was set, or a search always succeeds.

use camfort_diagnostics::Finding;
use camfort_math::symbolic::{Condition, SymbolicVariable};
use camfort_semantics::names::SymbolKind;
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, AccessSubscript, DataAccess, UnitAccesses, ValueOrigin};
use camfort_source::limits;
use camfort_syntax::StatementId;

use super::reasons::UndefinedReason;
use super::rules::CONDITIONALLY_DEFINED;
use super::variable::TrackedVariable;

/// The maximum number of writes that a variable may have and still be checked.
const MAX_WRITES: usize = 32;

/// Returns a finding on the first read that lacks a guard which all definitions of the variable have.
pub(super) fn finding(variable: &TrackedVariable<'_>) -> Option<Finding> {
    if limits::exceeds!(variable.writes.len(), MAX_WRITES) {
        return None;
    }
    for (position, &read) in variable.accesses.iter().enumerate() {
        if read.kind.may_write() && read.guard == Condition::True {
            break;
        }
        if read.kind != AccessKind::Read || read.is_masked {
            continue;
        }
        let writes: Vec<&DataAccess> = variable.preceding_writes(position).map(|(_, write)| write).collect();
        let Some(&first) = writes.first() else { continue };
        let is_missing = |condition: &&Condition| {
            !read.guard.evidently_implies(condition)
                && writes.iter().all(|write| write.guard.evidently_implies(condition))
        };
        let is_irregular = |access: &&DataAccess| variable.unit.cycle_around(access.statement).is_some();
        let mut conditions = first.guard.conjuncts().iter().filter(is_missing);
        if let Some(condition) = conditions.find(|condition| is_independent(variable.unit, condition, first, read))
            && !writes.iter().any(is_irregular)
        {
            return Some(report(variable, condition, first, read));
        }
    }
    None
}

fn variables_of(condition: &Condition) -> Vec<SymbolicVariable> {
    let mut variables = Vec::new();
    condition.collect_variables(&mut variables);
    variables
}

/// Returns the Fortran variables that a condition mentions, other than loop counters.
fn operands_of<'u>(unit: &'u UnitAccesses, test: &Condition) -> Vec<&'u ArrayKey> {
    let counters = || unit.loops.iter().filter_map(|do_loop| do_loop.counter.as_ref());
    let is_counter = |symbol| counters().any(|counter| counter.symbol == symbol);
    let mut operands = Vec::new();
    for key in variables_of(test).into_iter().flat_map(|variable| &unit.value_info(variable).operands) {
        if !operands.contains(&key) && !is_counter(key.symbol) {
            operands.push(key);
        }
    }
    operands
}

/// Tests whether a read seems independent of `test`, that is, nothing suggests that the test holds whenever the read is
/// executed.
fn is_independent(unit: &UnitAccesses, test: &Condition, write: &DataAccess, read: &DataAccess) -> bool {
    let tested_variables = variables_of(test);
    let operands = operands_of(unit, test);
    let is_related = |condition: &Condition| {
        condition
            .any_variable(&mut |variable| unit.value_info(variable).operands.iter().any(|key| operands.contains(&key)))
    };
    // A flag that a loop changes typically selects the first iteration.
    let is_on_data = |&variable: &SymbolicVariable| match unit.value_info(variable).origin {
        ValueOrigin::Entry(_) | ValueOrigin::Expression => true,
        ValueOrigin::Changed => unit.value_info(variable).scope.is_none(),
        ValueOrigin::Counter | ValueOrigin::Control => false,
    };
    // Any value that the unit computes may record the outcome of the test.
    let is_input = |variable| matches!(unit.value_info(variable).origin, ValueOrigin::Entry(_));
    let is_on_inputs =
        |test: &Condition| write.guard.evidently_implies(test) || variables_of(test).into_iter().all(is_input);
    let may_stop = |(statement, guard): &(StatementId, Condition)| {
        *statement < read.statement && is_related(guard) && !guard.evidently_implies(test)
    };
    // A loop that searches for an item, or appends to a list, is expected to succeed in some iteration.
    let common_loop = unit.common_loop(write.innermost_loop, read.innermost_loop);
    let has_own_element = |subscript: &AccessSubscript| {
        matches!(subscript, AccessSubscript::Index(index)
            if unit.counters_in(index).any(|(counter, ..)| !unit.is_fixed_in(counter, common_loop)))
    };
    let is_search = !tested_variables.iter().all(|&variable| unit.is_fixed_in(variable, common_loop))
        && !write.subscripts.iter().any(has_own_element);
    tested_variables.iter().all(is_on_data)
        && !operands.is_empty()
        && !is_search
        && !is_related(&unit.execution_condition(read))
        && read.guard.conjuncts().iter().all(is_on_inputs)
        && !unit.possible_stops.iter().any(may_stop)
}

/// Returns a reason to doubt that the read ever makes a result wrong. There is none if a switch from outside the
/// procedure decides whether a local variable is set, and every call computes with that variable.
fn doubt(variable: &TrackedVariable<'_>, test: &Condition, read: &DataAccess) -> Option<UndefinedReason> {
    let unit = variable.unit;
    let is_switch = |key: &ArrayKey| {
        let symbol = variable.resolved.symbol(key.symbol);
        let is_external =
            symbol.is_dummy || symbol.in_common || variable.symbol.scope != symbol.scope || symbol.use_associated;
        let mut accesses = unit.accesses.iter().filter(|access| access.variable == *key);
        is_external
            && matches!(symbol.kind, SymbolKind::Variable)
            && accesses.all(|access| access.subscripts.is_empty() && access.kind != AccessKind::Write)
    };
    let is_copied = unit.assignment_of(variable.tree, read).is_some_and(|(_, value)| value.span == read.span);
    if read.guard != Condition::True || !operands_of(unit, test).into_iter().all(is_switch) {
        Some(UndefinedReason::TestMayHold)
    } else if variable.symbol.is_dummy {
        Some(UndefinedReason::EarlierCall)
    } else {
        (is_copied || read.is_by_callee).then_some(UndefinedReason::OnlyPassedOn)
    }
}

fn report(variable: &TrackedVariable<'_>, test: &Condition, write: &DataAccess, read: &DataAccess) -> Finding {
    let (unit, name) = (variable.unit, variable.name(read));
    let full_name = |key: &ArrayKey| key.text(variable.tree, variable.resolved);
    let tested_names: Vec<String> = operands_of(unit, test).into_iter().take(2).map(full_name).collect();
    let names_text = tested_names.join("' and '");
    let message = format!("'{name}' is defined only under a test of '{names_text}', but is read without that test");
    let mut finding = variable.finding(&CONDITIONALLY_DEFINED, read, message, "may have no value here");
    tested_names.iter().for_each(|name| finding.add_subject(name));
    finding.cite(variable.location(write.span), "defined here");
    if let Some(reason) = doubt(variable, test, read) {
        finding.lower_severity(reason);
    }
    finding.set_help(format!("give '{name}' a value before the test, or read it under the same test"));
    finding
}
