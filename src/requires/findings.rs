//! Builds the findings of the R rules for one unit.

use camfort_diagnostics::{Finding, Location, Mark, Note};
use camfort_project::program::FailureOptions;
use camfort_syntax::{Tree, UnitId};

use super::reasons::FailureReason;
use super::rules;
use crate::backward::{self, Kind, Requirement, SourceLocation, UnitRequirements};

/// Returns the R001 and R002 findings of a unit.
pub(super) fn unit_findings(
    tree: &Tree,
    unit: UnitId,
    outcome: &UnitRequirements,
    options: &FailureOptions,
) -> Vec<Finding> {
    if options.fatal_procedure(&outcome.contract.name).is_some() {
        return Vec::new();
    }

    let mut findings = Vec::new();
    let texts = &tree.source.texts;
    let is_meant_to_stop = outcome.contract.only_reports && outcome.never_returns;
    for call in &outcome.failing_calls {
        // An error handler may do more than report: it may count warnings, or return a status if asked to.
        let raises_error =
            call.has_message && call.requirements.iter().any(|requirement| requirement.condition.is_logical(false));
        let is_intended = if call.is_conditional {
            call.callee_only_reports || raises_error
        } else {
            is_meant_to_stop && raises_error
        };
        if is_intended || call.is_unavoidable {
            continue;
        }
        let location = Location::from_span(texts, tree.statements[call.statement].span);
        let mut finding =
            Finding::new(&rules::CALL_ALWAYS_FAILS, location.clone(), "The call always stops the program");
        call.callee.iter().for_each(|callee| finding.add_subject(callee));
        finding.marks.push(Mark { location, label: "never returns".to_owned(), is_primary: true });
        finding.notes.extend(call.requirements.iter().map(requirement_note));
        if call.is_conditional && call.has_message {
            finding.lower_severity(FailureReason::ErrorHandler);
        }
        findings.push(finding);
    }
    let Some(opening) = tree.units[unit].opening else { return findings };
    let location = Location::from_span(texts, tree.statements[opening].span);
    if outcome.never_returns && !outcome.contract.only_reports && outcome.failing_calls.is_empty() {
        let name = &outcome.contract.name;
        let message = if name.is_empty() {
            "The program fails for every input".to_owned()
        } else {
            format!("'{name}' never returns: it stops the program for every input")
        };
        let mut finding = Finding::new(&rules::NEVER_RETURNS, location.clone(), message);
        finding.add_subject(name);
        finding.marks.push(Mark { location, label: "never returns".to_owned(), is_primary: true });
        finding.notes.extend(outcome.contract.requirements.iter().map(requirement_note));
        findings.push(finding);
    }
    findings
}

/// Describes a requirement in a sentence.
fn requirement_note(requirement: &Requirement) -> Note {
    let text = backward::text::text(&requirement.displayed_condition());
    let message = requirement.message.as_ref().map(|message| format!(" \"{message}\"")).unwrap_or_default();
    let description = match requirement.condition.kind() {
        Kind::Logical(false) => "stops".to_owned(),
        _ => format!("requires {text}, or stops"),
    };
    Note::Remark(format!("{description} at {}{message}", format_location(&requirement.location)))
}

/// Formats a location as `file:line`.
pub(super) fn format_location(location: &SourceLocation) -> String {
    format!("{}:{}", location.file.display(), location.line)
}
