//! Finds the sign or the number whose change gives a statement the weights of its operators.

use camfort_diagnostics::{Finding, Location, Suggestion};
use camfort_math::operator::{OperatorSum, Weights};

use super::{CheckedGroup, CheckedStatement, MAX_HINTS};
use crate::check::input::CheckInput;
use crate::formula::{ArrayWeights, Formula, TokenEdit};

/// Returns the edits after which all specifications of a statement hold, unless there are too many to choose from.
pub(super) fn repairs(input: CheckInput<'_>, statement: &CheckedStatement<'_>) -> Vec<TokenEdit> {
    let Ok(grid_formula) = &statement.computation.formula else { return Vec::new() };
    let error = |formula: &Formula, group: &CheckedGroup<'_>, operator: &OperatorSum| {
        let reads = grid_formula.reads(statement.computation.arrays[group.array?].as_ref().ok()?).ok()?;
        let Some(mismatch) = ArrayWeights::new(formula, &grid_formula.samples, reads).ok()?.mismatch(operator).ok()?
        else {
            return Some(Weights::default());
        };
        mismatch.actual.minus(&mismatch.specified).filter(|difference| !difference.is_empty())
    };
    let first_error = |formula: &Formula| {
        for group in &statement.groups {
            let operators: Vec<&OperatorSum> =
                group.claims.iter().filter_map(|claim| claim.specification.operator()).collect();
            if operators.is_empty() && group.finding.is_some() {
                return None;
            }
            let mut errors = operators.into_iter().map(|operator| error(formula, group, operator));
            if let Some(error) = errors.find(|error| !error.as_ref().is_some_and(Weights::is_empty)) {
                return error;
            }
        }
        Some(Weights::default())
    };
    let changes = grid_formula.formula.repairs(first_error).into_iter();
    let mut edits: Vec<TokenEdit> =
        changes.filter_map(|change| grid_formula.formula.edit(change, &input.scopes.tree.source)).collect();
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
