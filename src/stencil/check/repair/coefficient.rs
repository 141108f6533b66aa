//! Finds the sign, the number or the name whose change gives a statement the weights of its operators.

use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Location, Suggestion};
use camfort_math::Budget;
use camfort_math::operator::{OperatorSum, Weights};

use super::{CheckedStatement, MAX_HINTS, MAX_REPAIR_STEPS};
use crate::check::input::CheckInput;
use crate::computations::GridFormula;
use crate::formula::{ArrayWeights, Comparison, Disagreement, Formula, Reading, TokenEdit};

/// The maximum number of readings in which a changed formula is compared with an operator. One sign or number changes
/// few weights, so the repaired code agrees in a reading that was already close.
const MAX_READINGS: usize = 8;

/// An operator that the weights of one array must have.
struct Requirement<'s> {
    weights: ArrayWeights<'s>,
    operator: &'s OperatorSum,
    comparison: Comparison<'s>,
    readings: Vec<Reading>,
}

/// Returns the operators of a statement. Returns `None` if other weights cannot remove all its findings.
fn requirements<'s>(
    statement: &CheckedStatement<'s>,
    formula: &'s GridFormula,
    budget: &mut Budget,
) -> Option<Vec<Requirement<'s>>> {
    let mut requirements = Vec::new();
    for group in &statement.groups {
        let operators = Vec::from_iter(group.claims.iter().filter_map(|claim| claim.specification.operator()));
        if operators.is_empty() && group.finding.is_some() {
            return None;
        }
        for operator in operators {
            let access = statement.computation.arrays[group.array?].as_ref().ok()?;
            let weights = formula.weights(access, operator.into()).ok()?;
            let comparison = weights.comparison(operator, budget).ok()?;
            let readings = weights.closest_readings(&comparison, MAX_READINGS, budget);
            requirements.push(Requirement { weights, operator, comparison, readings });
        }
    }
    Some(requirements)
}

/// Returns the edits after which all specifications of a statement hold, unless there are too many to choose from.
pub(super) fn repairs(input: CheckInput<'_>, statement: &CheckedStatement<'_>) -> Vec<TokenEdit> {
    let Ok(grid_formula) = &statement.computation.formula else { return Vec::new() };
    let budget = &mut Budget::new(MAX_REPAIR_STEPS);
    let Some(requirements) = requirements(statement, grid_formula, budget) else { return Vec::new() };
    let (formula, source) = (&grid_formula.formula, &input.scopes.tree.source);
    let first_error = |formula: &Formula| {
        for Requirement { weights, comparison, readings, .. } in &requirements {
            if let Some(Disagreement { mismatch, .. }) =
                weights.in_formula(formula).disagreement(comparison, readings, budget).ok()?
            {
                return mismatch.actual.minus(&mismatch.specified).filter(|difference| !difference.is_empty());
            }
        }
        Some(Weights::default())
    };
    let mut edits: Vec<TokenEdit> =
        formula.repairs(first_error).into_iter().filter_map(|change| formula.edit(change, source)).collect();
    if edits.is_empty() {
        let terms = requirements.iter().flat_map(|requirement| &requirement.operator.terms);
        let powers = BTreeSet::from_iter(terms.flat_map(|term| term.names.powers()));
        let is_repaired = |formula: &Formula| {
            requirements
                .iter()
                .all(|Requirement { weights, operator, .. }| weights.in_formula(formula).agrees_with(operator, budget))
        };
        edits = formula.name_repairs(&powers, source, is_repaired);
    }
    if budget.is_exhausted() {
        return Vec::new();
    }
    // A written sign or number is a likelier slip than a whole term that lacks its sign.
    let is_token = |edit: &TokenEdit| !edit.clause.ends_with("negated");
    if edits.iter().any(is_token) {
        edits.retain(is_token);
    }
    if edits.len() > MAX_HINTS { Vec::new() } else { edits }
}

/// Attaches the edits to a finding that they would remove. They are only advice: a sign may also govern terms that no
/// operator describes.
pub(crate) fn attach_coefficient_hints(input: CheckInput<'_>, edits: &[TokenEdit], finding: &mut Finding) {
    let mut clauses = Vec::new();
    for TokenEdit { span, replacement, label, clause } in edits {
        let location = Location::from_span(&input.scopes.tree.source.texts, *span);
        let is_elsewhere = !finding.location.encloses(&location);
        clauses.push(if is_elsewhere { format!("{clause} in line {}", location.start.line) } else { clause.clone() });
        finding.blame(
            location.clone(),
            if edits.len() == 1 { label.clone() } else { label.replacen("should", "may have to", 1) },
        );
        finding.suggestions.extend(replacement.clone().map(|replacement| Suggestion { location, replacement }));
        finding.has_other_repairs = true;
    }
    if !clauses.is_empty() {
        finding.add_remark(format!("The code matches the specification if {}", clauses.join(", or ")));
    }
}
