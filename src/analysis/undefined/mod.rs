//! The U rules: values that are read before anything has defined them, found one file at a time.
//!
//! - *tracked variable*: a local variable or INTENT(OUT) dummy argument that is undefined on entry, and that only the
//!   visible statements of its unit can define;
//! - a write *may precede* a read if some execution performs it first;
//! - *face*: the elements that a read touches at one end of one dimension.
//!
//! Entry point: [`findings`]. The rules work on [`crate::values::accesses`]. Each overestimates the writes and proves
//! that none of them defines what is read, so a fact that is missing can only remove a finding. A variable gets at most
//! one finding.

mod allocation;
mod conditional;
mod elements;
mod module_data;
mod never;
mod rules;
mod variable;

pub use rules::RULES;

use std::sync::Arc;

use crate::diagnostics::{Finding, Severity};
use crate::solve::DecisionProcedure;
use crate::solve::conditions::{ConditionSolver, SharedAnswers};
use crate::values::accesses::FileAccesses;
use crate::workspace::FileView;
use never::ReadSelection;
use variable::TrackedVariable;

/// Returns the findings of rules U001 to U004 in a file, in source order.
pub fn findings(view: &FileView<'_>) -> Vec<Finding> {
    let file = FileAccesses::new(view.tree(), view.names());
    let answers: Arc<SharedAnswers> = Arc::default();
    let mut findings = module_data::findings(&file);
    for unit in view.tree().executable_units() {
        let mut solver = ConditionSolver::new(DecisionProcedure::Native, Arc::clone(&answers));
        let mut variables = variable::own_variables(&file, unit);
        variables.retain(|variable| !is_switch(view, view.tree().names.text(variable.symbol.name)));
        findings.extend(variables.iter().filter_map(|variable| check(variable, &mut solver)));
    }
    findings.sort_by(|left, right| (&left.location, left.rule).cmp(&(&right.location, right.rule)));
    findings
}

/// Returns whether a name is a macro that the configuration sets. Such a macro is not expanded, so it looks like an
/// implicitly typed variable.
fn is_switch(view: &FileView<'_>, name: &str) -> bool {
    view.configuration().overrides.iter().any(|one| one.name.eq_ignore_ascii_case(name))
}

/// Returns the most certain finding about a variable.
fn check(variable: &TrackedVariable<'_>, solver: &mut ConditionSolver) -> Option<Finding> {
    let not_allocated = allocation::finding(variable, solver);
    if not_allocated.is_some() || !variable.is_undefined_on_entry {
        return not_allocated;
    }
    let is_certain = |finding: &Finding| finding.severity > Severity::Note;
    let never_defined = |selection| never::finding(variable, selection);
    if let Some(finding) = never_defined(ReadSelection::WithoutRecurrences).filter(is_certain) {
        return Some(finding);
    }
    match elements::finding(variable, solver) {
        Some(finding) if is_certain(&finding) => Some(finding),
        note => never_defined(ReadSelection::All).or(note).or_else(|| conditional::finding(variable)),
    }
}
