//! The findings of the front end: unparsed statements, missing files and modules, and guessed source forms.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use camfort_diagnostics::{Finding, Location, Rule, paths, rules};
use camfort_semantics::names::{NameNote, Resolved};
use camfort_source::{SourceForm, SourceNote, Span};
use camfort_syntax::Tree;

use super::project::Project;
use super::reasons::ReadingReason;
use super::syntax_faults::{SyntaxFault, syntax_faults};

/// The maximum number of findings of one rule in one file. One additional finding states how many were omitted.
const MAX_OF_A_RULE: usize = 20;
/// The maximum number of alternative files that a finding about an ambiguous include lists.
const MAX_RIVALS: usize = 3;

/// Returns the findings of prescanning, parsing and name resolution, grouped by rule and in source order.
pub(super) fn findings(tree: &Tree, resolved: &Resolved, project: &Project) -> Vec<Finding> {
    let mut findings: Vec<UnplacedFinding> = Vec::new();
    for (span, note) in &tree.source.notes {
        let is_customary =
            matches!(note, SourceNote::AmbiguousInclude { .. }) && project.options().headers.has_variants();
        let reason = is_customary.then_some(ReadingReason::ManyVersions);
        findings.push(UnplacedFinding { doubt: reason, ..of_source(tree, note, *span) });
    }
    let is_included = || !project.includers(&tree.source.texts.root().path).is_empty();
    for SyntaxFault { rule, span, message, doubt: reason } in syntax_faults(tree, &is_included) {
        findings.push(UnplacedFinding { doubt: reason, ..UnplacedFinding::new(rule, span, message) });
    }
    for (span, note) in &resolved.notes {
        let (message, cause) = match note {
            NameNote::ModuleNotFound(module) => (format!("Module '{module}' was not found"), module),
            NameNote::CircularUse(cycle) => (format!("Modules use each other: {cycle}"), cycle),
        };
        findings.push(UnplacedFinding {
            cause: Some(cause.clone()),
            ..UnplacedFinding::new(&rules::MODULE_NOT_FOUND, *span, message)
        });
    }
    summarised(tree, findings)
}

/// A finding whose span has not been converted to a path, line and column yet.
struct UnplacedFinding {
    rule: &'static Rule,
    span: Span,
    message: String,
    cause: Option<String>,
    help: Option<String>,
    /// The reason why the finding is only a note, if it is.
    doubt: Option<ReadingReason>,
}

impl UnplacedFinding {
    fn new(rule: &'static Rule, span: Span, message: String) -> Self {
        UnplacedFinding { rule, span, message, cause: None, help: None, doubt: None }
    }
}

fn of_source(tree: &Tree, note: &SourceNote, span: Span) -> UnplacedFinding {
    match note {
        SourceNote::NotIncluded { file, obstacle } => {
            let message = format!("Included file '{file}': {}", obstacle.text());
            UnplacedFinding {
                cause: Some(file.clone()),
                ..UnplacedFinding::new(&rules::INCLUDE_NOT_FOUND, span, message)
            }
        }
        SourceNote::AmbiguousInclude { file, rivals } => {
            ambiguous_include(file, &tree.source.texts.text_at(span.start).path, rivals, span)
        }
        SourceNote::FormGuessed { used: used_form } => {
            let form = match used_form {
                SourceForm::Fixed => "fixed",
                SourceForm::Free => "free",
            };
            let message = format!("The file is in {form} form, although its extension suggests otherwise");
            UnplacedFinding::new(&rules::SOURCE_FORM_GUESSED, span, message)
        }
        SourceNote::LineLengthGuessed { columns } => {
            let message = format!(
                "Lines are read up to column {columns}, because the file does not parse when they end at column 72"
            );
            UnplacedFinding::new(&rules::SOURCE_FORM_GUESSED, span, message)
        }
        SourceNote::NotUnderstood { reason } | SourceNote::Preprocessor { reason } => {
            UnplacedFinding::new(&rules::STATEMENT_NOT_UNDERSTOOD, span, reason.clone())
        }
        SourceNote::UnbalancedConditional { reason } => {
            UnplacedFinding::new(&rules::UNBALANCED_CONSTRUCT, span, reason.clone())
        }
    }
}

/// Reports an ambiguous include file (F008) at the start of the file that is used, so that all files which include it
/// give the same finding.
fn ambiguous_include(name: &str, chosen_file: &Path, rivals: &[PathBuf], span: Span) -> UnplacedFinding {
    if rivals.is_empty() {
        let message = format!("This template is used because '{name}' was not found, so its constants are unknown");
        let help = Some(format!("make '{name}' from the template, or pass its directory to -I"));
        return UnplacedFinding { help, ..UnplacedFinding::new(&rules::AMBIGUOUS_INCLUDE, span, message) };
    }
    let quoted_paths: Vec<String> =
        rivals.iter().take(MAX_RIVALS).map(|path| format!("'{}'", paths::text(path))).collect();
    let omitted_count = rivals.len() - quoted_paths.len();
    let suffix = if omitted_count > 0 { format!(" and {omitted_count} more") } else { String::new() };
    let message = format!(
        "The nearest '{name}' is used, but the project has other versions: {}{suffix}",
        quoted_paths.join(", ")
    );
    let depth = Path::new(name).iter().filter(|part| *part != ".").count();
    let directory = chosen_file.ancestors().nth(depth).map(paths::text).filter(|text| !text.is_empty());
    let help = format!(
        "confirm this choice with '-I {}', or pass the directory of another version to -I",
        directory.as_deref().unwrap_or(".")
    );
    UnplacedFinding { help: Some(help), ..UnplacedFinding::new(&rules::AMBIGUOUS_INCLUDE, span, message) }
}

/// Limits the number of findings per rule, and adds one finding that counts the omitted ones.
fn summarised(tree: &Tree, unplaced_findings: Vec<UnplacedFinding>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for rule in rules::ALL {
        let mut rule_findings: Vec<&UnplacedFinding> =
            unplaced_findings.iter().filter(|finding| finding.rule == *rule).collect();
        if rule_findings.len() > MAX_OF_A_RULE {
            // Neither notes nor repeated causes may displace a warning.
            let mut causes = BTreeSet::new();
            let (first, rest): (Vec<&UnplacedFinding>, Vec<_>) = rule_findings.into_iter().partition(|finding| {
                finding.doubt.is_none() && finding.cause.clone().is_none_or(|cause| causes.insert(cause))
            });
            rule_findings = [first, rest].concat();
        }
        for UnplacedFinding { rule, span, message, cause, help, doubt: reason } in
            rule_findings.iter().take(MAX_OF_A_RULE)
        {
            let mut finding = Finding::new(rule, Location::from_span(&tree.source.texts, *span), message.clone());
            (finding.cause, finding.help) = (cause.clone(), help.clone());
            if let Some(reason) = reason {
                finding.lower(reason.clone());
            }
            findings.push(finding);
        }
        if rule_findings.len() > MAX_OF_A_RULE
            && let Some(last) = findings.last_mut()
        {
            last.remark(format!(
                "{} more findings of this rule follow in this file",
                rule_findings.len() - MAX_OF_A_RULE
            ));
        }
    }
    findings
}
