//! The rule families that need only one file and the declarations that the file uses.

use camfort_diagnostics::{Allowances, Finding, Levels, Location, Registry, Rule};
use camfort_lints::{loops, parallel, twins, undefined};
use camfort_project::workspace::{FileView, findings_in_all_branches};
use camfort_source::Span;

/// A family of file-local rules.
struct LocalFamily {
    rules: &'static [&'static Rule],
    /// Returns all findings in a file. Configured severities and `allow` comments are applied afterwards.
    findings: fn(&FileView<'_>) -> Vec<Finding>,
    /// Whether the family analyses the file as it is compiled with OpenMP enabled.
    needs_openmp: bool,
}

/// The file-local rule families. If two families report the same token with equal certainty, the family listed first
/// wins.
const FAMILIES: &[LocalFamily] = &[
    LocalFamily { rules: loops::RULES, findings: loops::findings, needs_openmp: false },
    LocalFamily { rules: twins::RULES, findings: twins::findings, needs_openmp: false },
    LocalFamily { rules: parallel::RULES, findings: parallel::findings, needs_openmp: true },
    LocalFamily { rules: undefined::RULES, findings: undefined::findings, needs_openmp: false },
];

/// Returns the findings of the file-local rules that are neither turned off nor suppressed by an `allow` comment.
/// Unnecessary `allow` comments for these rules are reported too.
pub(super) fn findings(view: &FileView<'_>, registry: Registry, levels: &Levels) -> Vec<Finding> {
    let is_on = |family: &&LocalFamily| levels.is_any_on(family.rules, view.path());
    let (parallel, serial): (Vec<_>, Vec<_>) = FAMILIES.iter().filter(is_on).partition(|family| family.needs_openmp);
    let mut findings = unsuppressed(view, &serial, registry, levels);
    if !parallel.is_empty() {
        findings.extend(unsuppressed(view.with_openmp().as_ref().unwrap_or(view), &parallel, registry, levels));
    }
    findings
}

/// Runs the given rule families on one preprocessor configuration of a file, and applies the `allow` comments that are
/// active in that configuration.
fn unsuppressed(view: &FileView<'_>, families: &[&LocalFamily], registry: Registry, levels: &Levels) -> Vec<Finding> {
    if families.is_empty() {
        return Vec::new();
    }
    let findings = families.iter().flat_map(|family| (family.findings)(view)).collect();
    let is_judged = |rule: &Rule| families.iter().any(|family| family.rules.contains(&rule));
    Allowances::unsuppressed(&view.tree().source, registry, levels, findings, is_judged)
}

/// Returns the findings of the twin rules (family T) within the given statements, unless the rules are turned off or
/// suppressed by an `allow` comment. `infer` reports these findings, because a specification inferred from such a
/// statement would record the mistake as intended.
pub fn twin_findings_in(view: &FileView<'_>, statements: &[Span], registry: Registry, levels: &Levels) -> Vec<Finding> {
    if statements.is_empty() || !levels.is_any_on(twins::RULES, view.path()) {
        return Vec::new();
    }
    let mut findings = findings_in_all_branches(view, &|view| {
        Allowances::unsuppressed(&view.tree().source, registry, levels, twins::findings(view), |_| false)
    });
    findings.retain(|finding| {
        let encloses = |&span: &Span| Location::from_span(view.all_texts(), span).encloses(finding.suspect());
        twins::RULES.contains(&finding.rule) && statements.iter().any(encloses)
    });
    findings
}
