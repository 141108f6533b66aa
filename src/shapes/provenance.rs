//! Adds to a finding the whole-program facts on which it depends, and reports the facts that the user stated but the
//! code contradicts.

use camfort_diagnostics::{Finding, Location};
use camfort_math::symbolic::Condition;

use super::rules;
use crate::forward::{CheckedStatement, FactContradiction, Subject, SymbolicUnit};

const MAX_SHOWN_FACTS: usize = 5;

/// Adds one remark to a statement's finding for each program fact on which the finding depends.
pub(super) fn add_fact_remarks(unit: &mut SymbolicUnit<'_>, statement: &CheckedStatement, finding: &mut Finding) {
    let mut conditions = Vec::from_iter(statement.blamed_obligations().map(|obligation| obligation.condition.clone()));
    // The range of a loop matters if a subscript depends on its variable.
    let variables = unit.store.dependency_closure(&conditions);
    let is_related = |conjunct: &&Condition| conjunct.any_variable(&mut |variable| variables.contains(&variable));
    conditions.extend(statement.path_condition.conjuncts().iter().filter(is_related).cloned());
    let mut arrays: Vec<&str> = Vec::new();
    for obligation in statement.blamed_obligations() {
        match &obligation.subject {
            Subject::Subscript(subscript) => arrays.push(&subscript.array),
            Subject::Shapes { .. } | Subject::Sizes { .. } | Subject::Callee { .. } => {
                arrays.extend(statement.arrays.iter().map(|array| array.name.as_str()));
            }
        }
    }
    for source in unit.fact_sources(&conditions, &arrays).into_iter().take(MAX_SHOWN_FACTS) {
        finding.add_remark(source);
    }
}

/// Returns a finding for each fact that the user stated and that a unit contradicts. The findings are placed at the
/// unit's first statement.
pub(super) fn contradicted_facts(unit: &mut SymbolicUnit<'_>) -> Vec<Finding> {
    let tree = unit.code.tree;
    let mut findings = Vec::new();
    for FactContradiction { fact, is_assigned, sources } in unit.contradicted_facts() {
        let first = tree.statements[tree.units[unit.code.flow.unit].first].span;
        let (text, origin, name) = (&fact.text, &fact.location, tree.unit_path(unit.code.flow.unit));
        let verb_phrase = if is_assigned { "is false after" } else { "cannot hold in" };
        let message = format!("The stated fact '{text}' ({origin}) {verb_phrase} '{name}'");
        let mut finding =
            Finding::new(&rules::CONTRADICTED_FACT, Location::from_span(&tree.source.texts, first), message);
        finding.add_subject(text);
        finding.add_subject(&name);
        sources.into_iter().for_each(|source| finding.add_remark(source));
        finding.cause = (!is_assigned).then(|| text.clone());
        findings.push(finding);
    }
    findings
}
