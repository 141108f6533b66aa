//! Converts findings to the protocol's diagnostics.

use std::collections::BTreeSet;
use std::path::Path;

use camfort_diagnostics::counts::capitalised;
use camfort_diagnostics::{Finding, Severity, rules};
use camfort_project::workspace::changes::LineMap;
use gen_lsp_types::{
    Code, Diagnostic, DiagnosticRelatedInformation, DiagnosticSeverity, DiagnosticTag, Location as ProtocolLocation,
    Message, Range, Uri,
};

use super::lines::PositionMap;

/// Converts the findings that are located in a document to protocol diagnostics. Findings in included files are
/// published with those files.
pub(super) fn diagnostics(
    findings: &[Finding],
    path: &Path,
    uri: &Uri,
    positions: &PositionMap<'_>,
) -> Vec<Diagnostic> {
    let local_findings = findings.iter().filter(|finding| finding.location.path == path);
    let (module_findings, other_findings): (Vec<_>, Vec<_>) =
        local_findings.partition(|finding| finding.rule == &rules::MODULE_NOT_FOUND);
    let module_finding = combine_missing_modules(&module_findings);
    module_finding.iter().chain(other_findings).map(|finding| diagnostic(finding, path, uri, positions)).collect()
}

/// Combines the findings about missing modules into the first one, which then names each module once.
fn combine_missing_modules(findings: &[&Finding]) -> Option<Finding> {
    let mut combined_finding = (*findings.first()?).clone();
    let mut causes = BTreeSet::new();
    for finding in findings.iter().filter(|finding| causes.insert(finding.cause.clone())).skip(1) {
        combined_finding.add_remark(&finding.message);
        combined_finding.cite(finding.location.clone(), &finding.message);
    }
    Some(combined_finding)
}

/// Moves diagnostics to their lines in a new version of the text, and drops those whose line was deleted.
pub(super) fn move_to_new_lines(mut diagnostics: Vec<Diagnostic>, old: &str, new: &str) -> Vec<Diagnostic> {
    if diagnostics.is_empty() {
        return diagnostics;
    }
    let line_map = LineMap::new(&old.lines().collect::<Vec<_>>(), &new.lines().collect::<Vec<_>>());
    let new_line = |line: u32| line_map.new_index(line as usize).map(|index| index as u32);
    let shift = |range: &mut Range| {
        let Some(start) = new_line(range.start.line) else { return false };
        range.start.line = start;
        range.end.line = new_line(range.end.line).unwrap_or(start);
        if range.end.line == start {
            range.end.character = range.end.character.max(range.start.character);
        }
        true
    };
    diagnostics.retain_mut(|diagnostic| {
        if let Some(related_information) = &mut diagnostic.related_information {
            related_information.retain_mut(|information| shift(&mut information.location.range));
        }
        shift(&mut diagnostic.range)
    });
    diagnostics
}

fn diagnostic(finding: &Finding, path: &Path, uri: &Uri, positions: &PositionMap<'_>) -> Diagnostic {
    let is_in_document = |location: &camfort_diagnostics::Location| location.path == path;
    // Point to the wrong subscript, and not to its whole statement.
    let primary_mark = finding.marks.iter().find(|mark| mark.is_primary && is_in_document(&mark.location));
    let location = primary_mark.map_or(&finding.location, |mark| &mark.location);
    let mut sentences = vec![finding.message.clone()];
    sentences.extend(primary_mark.filter(|mark| !mark.label.is_empty()).map(|mark| capitalised(&mark.label)));
    sentences.extend(finding.remarks().map(str::to_owned));
    sentences.extend(finding.inferred_specifications().map(|text| format!("Inferred: {text}")));
    sentences.extend(finding.help.as_deref().map(capitalised));
    let labelled_marks = finding.marks.iter().filter(|mark| is_in_document(&mark.location) && !mark.label.is_empty());
    let related_information = labelled_marks.map(|mark| DiagnosticRelatedInformation {
        location: ProtocolLocation { uri: uri.clone(), range: positions.range(&mark.location) },
        message: mark.label.clone(),
    });
    Diagnostic {
        range: positions.range(location),
        severity: Some(severity(finding.severity)),
        code: Some(Code::String(finding.rule.code.to_owned())),
        source: Some("camfort-rs".to_owned()),
        message: Message::String(sentences.join("\n")),
        tags: (finding.rule == &rules::UNUSED_ALLOW).then(|| vec![DiagnosticTag::Unnecessary]),
        related_information: Some(related_information.collect()),
        ..Diagnostic::default()
    }
}

fn severity(severity: Severity) -> DiagnosticSeverity {
    match severity {
        Severity::Error => DiagnosticSeverity::Error,
        Severity::Warning => DiagnosticSeverity::Warning,
        Severity::Note => DiagnosticSeverity::Information,
    }
}
