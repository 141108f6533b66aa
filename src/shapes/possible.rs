//! A020: words the failures that need particular inputs, once for each input.

use camfort_diagnostics::{Finding, Location};
use camfort_math::symbolic::{
    Atom, Condition, Relation, SymbolicVariable, Term, constant, evaluate_term, substitute, sum,
};
use rustc_hash::FxHashMap;

use super::text::{location, record_failed_obligation};
use super::{provenance, rules};
use crate::forward::{Amount, CheckedStatement, Counterexample, Obligation, Subject, SymbolicUnit, term_variables};

/// Returns a finding for the first statement that each input can break. The finding lists the later statements.
pub(super) fn findings(unit: &mut SymbolicUnit<'_>, statements: &[CheckedStatement]) -> Vec<Finding> {
    let mut findings: Vec<(Finding, Vec<Location>)> = Vec::new();
    let mut finding_of_input: FxHashMap<SymbolicVariable, usize> = FxHashMap::default();
    for statement in statements {
        let Some(example) = &statement.counterexample else { continue };
        if example.inputs.iter().all(|input| finding_of_input.contains_key(input)) {
            let (_, repeats) = &mut findings[finding_of_input[&example.inputs[0]]];
            repeats.push(location(unit, statement));
            continue;
        }
        for &input in &example.inputs {
            finding_of_input.entry(input).or_insert(findings.len());
        }
        findings.push((finding(unit, statement, example), Vec::new()));
    }

    for (finding, repeats) in findings.iter_mut().filter(|(_, repeats)| !repeats.is_empty()) {
        finding.add_repeats(std::mem::take(repeats));
    }
    findings.into_iter().map(|(finding, _)| finding).collect()
}

fn finding(unit: &mut SymbolicUnit<'_>, statement: &CheckedStatement, example: &Counterexample) -> Finding {
    let obligation = &statement.obligations[example.obligation];
    let name = |input| &unit.store.variables.info(input).text;
    let values =
        Vec::from_iter(example.inputs.iter().map(|&input| format!("{} = {}", name(input), example.value(input))));
    let message =
        format!("The statement may fail for {}: {}", values.join(", "), failure_text(unit, obligation, example));
    let mut finding = Finding::new(&rules::MAY_FAIL, location(unit, statement), message);
    record_failed_obligation(unit, obligation, &mut finding);

    for &input in &example.inputs {
        let line = unit.code.line_of(unit.store.read_values[&input]);
        finding.add_remark(format!("'{}' is read in line {line}", name(input)));
        finding.add_subject(name(input));
    }
    finding.set_help(match missing_check(unit, statement, example) {
        Some(check) => format!("check that {check} before this statement"),
        None => format!("check the input before this statement: {}", obligation.text(&unit.store.variables)),
    });
    provenance::add_fact_remarks(unit, statement, &mut finding);
    finding
}

/// Formats the comparison that the example violates, for the worst iteration: `n <= 50` for `a(i)` in `do i = 1, n`.
/// Returns `None` if the obligation is not that simple.
fn missing_check(unit: &SymbolicUnit<'_>, statement: &CheckedStatement, example: &Counterexample) -> Option<String> {
    let obligation = &statement.obligations[example.obligation];
    let is_violated = |conjunct: &&Condition| conjunct.evaluate(&|variable| example.value(variable)) == Some(false);
    let Condition::Compare(relation, term) = obligation.condition.conjuncts().iter().find(is_violated)? else {
        return None;
    };

    let mut margin = Term::clone(term);
    let loops = statement.enclosing_loops.iter().chain(&obligation.regions).rev();
    for counter in loops.flat_map(|&region| &unit.store.regions[region].counters) {
        let shrinks = (margin.coefficient(&Atom::SymbolicVariable(counter.variable)) < 0) != counter.is_descending;
        let worst = if shrinks { counter.last.as_ref()? } else { &counter.first };
        margin = substitute(&margin, &|variable| (variable == counter.variable).then(|| worst.clone()))?;
    }
    // The counter of a callee, or the index of a last iteration, has no name that the user could test.
    let variables = term_variables(&margin);
    if variables.is_empty() || !variables.iter().all(|variable| example.inputs.contains(variable)) {
        return None;
    }

    let mut negative_terms = margin.terms().filter(|&(_, factor)| factor < 0);
    let smaller = negative_terms
        .try_fold(constant(0), |sum, (atom, factor)| sum.checked_add_multiple(&Term::atom(atom.clone()), -factor))?;
    let smaller = if smaller.as_constant().is_some() { constant(-margin.constant_term()) } else { smaller };
    let larger = sum(&margin, &smaller)?;
    let operator = match relation {
        Relation::NotNegative => "<=",
        Relation::Zero => "==",
        Relation::NotZero => "/=",
    };
    Some(format!("{} {operator} {}", unit.store.variables.text(&smaller), unit.store.variables.text(&larger)))
}

/// Describes the failure of an obligation with the values of an example.
fn failure_text(unit: &SymbolicUnit<'_>, obligation: &Obligation, example: &Counterexample) -> String {
    let number_of = |term: &Term| value_text(unit, term, example);
    match &obligation.subject {
        Subject::Subscript(subscript) => {
            let upper = subscript.upper.as_ref().map_or("*".to_owned(), &number_of);
            let (index, lower) = (number_of(&subscript.value), number_of(&subscript.lower));
            format!(
                "subscript {} of '{}' is {index}, but the bounds are {lower}:{upper}",
                subscript.dimension.0, subscript.reference
            )
        }
        Subject::Shapes { left, right, dimension } => {
            let (left_extent, right_extent) = (number_of(&left.1), number_of(&right.1));
            format!(
                "'{}' and '{}' have extents {left_extent} and {right_extent} in dimension {dimension}",
                left.0, right.0
            )
        }
        Subject::Sizes { available, required } => {
            let text = |amount: &Amount| amount.text(&number_of(&amount.number));
            format!("{}, but {}", text(available), text(required))
        }
        Subject::Callee { .. } => obligation.text(&unit.store.variables),
    }
}

fn value_text(unit: &SymbolicUnit<'_>, term: &Term, example: &Counterexample) -> String {
    let value = evaluate_term(term, &|variable| example.value(variable));
    value.map_or_else(|| unit.store.variables.text(term), |value| value.to_string())
}
