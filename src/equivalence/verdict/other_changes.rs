//! The verdicts on the changes that no run tests, such as a new default or an edited template.

use camfort_diagnostics::{Finding, Location, paths};

use super::{OTHER_TEST, ProcedureResult, Verdict};
use crate::cause::Cause;
use crate::evidence::is_alike;
use crate::rules;

/// A change that differs or is not compared, whatever the runs have shown.
pub(crate) struct OtherChange {
    /// The path of its unit, or else of its file.
    pub(crate) owner: String,
    /// The cause of "not compared", or `None` if the change differs.
    pub(crate) cause: Option<Cause>,
    /// A clause.
    pub(crate) reason: String,
    pub(crate) finding: Finding,
}

impl OtherChange {
    /// Adds the change to the result of the procedure around it, or else gives it a result of its own.
    pub(crate) fn add_to(self, results: &mut Vec<ProcedureResult>) {
        let OtherChange { owner, cause, reason, finding } = self;
        let result = match results.iter().position(|result| result.location.encloses(&finding.location)) {
            Some(index) => &mut results[index],
            None => results.push_mut(ProcedureResult::for_lines(owner, finding.location.clone(), Verdict::Same)),
        };

        let verdict = if cause.is_some() { Verdict::NotCompared } else { Verdict::Differs };
        if verdict > result.verdict {
            result.verdict = verdict;
            result.cause = cause;
            result.reason = Some(reason);
        }
        match result.findings.iter_mut().find(|known| is_alike(known, &finding)) {
            Some(known) => known.add_change_of(&finding),
            None => result.findings.push(finding),
        }
    }
}

/// Returns the verdict on some text that is not compared. `reason` is a clause.
pub(crate) fn untested_text(place: Location, cause: Cause, reason: &str) -> OtherChange {
    let owner = paths::text(&place.path);
    let mut finding =
        Finding::new(&rules::RESULTS_NOT_COMPARED, place, format!("This change is not compared: {reason}"));
    finding.set_help(OTHER_TEST);
    OtherChange { owner, cause: Some(cause), reason: reason.to_owned(), finding }
}
