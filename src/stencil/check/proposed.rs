//! Checks specifications that are not in the file yet. Comments do not change the code, so its analysis is reused.

use camfort_math::Budget;
use camfort_math::region::RegionLanguage;
use camfort_solve::Native;
use camfort_syntax::StatementId;

use super::claim::{Claim, ComputationArray, denote};
use super::clash::find_clash;
use super::conformance::claim_violation;
use super::input::CheckInput;
use super::interpret::fitting_description;
use super::locate::locate_claim;
use crate::attach::{AttachedSpecification, attach_text};
use crate::spec::MAX_EXPANSION_STEPS;

/// Returns whether the printed specifications of one array would all hold in a comment above a statement.
pub fn would_hold(input: CheckInput<'_>, statement: StatementId, texts: &[String]) -> bool {
    let attachments: Option<Vec<_>> = texts.iter().map(|text| attach_text(input.scopes, statement, text)).collect();
    let Some(attachments) = attachments else { return false };
    let all = Vec::from_iter(&attachments);
    // `check` looks up the values from the set-up only for an operator that does not hold without them.
    let (operators, regions): (Vec<_>, Vec<_>) =
        all.iter().partition(|comment| comment.specification.operator().is_some());
    let detailed = CheckInput { computations: &input.detail.computations, ..input };
    all_hold(input, &all) || !operators.is_empty() && all_hold(detailed, &operators) && all_hold(input, &regions)
}

fn all_hold(input: CheckInput<'_>, attachments: &[&AttachedSpecification]) -> bool {
    let mut claims = Vec::new();
    for (number, attachment) in (input.specifications.attached.len()..).zip(attachments) {
        for variable in &attachment.specification.variables {
            let Ok(claim) = locate_claim(input, number, attachment, variable) else { return false };
            claims.push(claim);
        }
    }
    // The words `stencil` and `access` may select different computations on one line.
    let mut groups = claims.chunk_by(|previous, next| previous.computation.id() == next.computation.id());
    groups.all(|claims| hold_together(input, claims))
}

/// Returns whether some claims on one array of one computation hold, and neither repeat nor contradict each other.
fn hold_together(input: CheckInput<'_>, claims: &[Claim<'_>]) -> bool {
    let Claim { computation, array: ComputationArray { index, .. }, .. } = claims[0];
    let budget = &mut Budget::new(MAX_EXPANSION_STEPS);
    let solver = &mut Native::default();
    let is_ambiguous = input.language == RegionLanguage::Extended && computation.has_interpretations(index);
    let as_specified = is_ambiguous.then(|| fitting_description(input, claims, budget));
    let Ok(access) = as_specified.as_ref().unwrap_or(&computation.arrays[index]) else { return false };

    let mut earlier_claims = Vec::new();
    for &claim in claims {
        let claim = Claim { array: ComputationArray { index, access: Ok(access) }, ..claim };
        let Ok(claim) = denote(input, claim, access, budget) else { return false };
        if claim_violation(input, &claim, solver).is_some()
            || find_clash(input, &earlier_claims, &claim, solver).is_some()
        {
            return false;
        }
        earlier_claims.push(claim);
    }
    true
}
