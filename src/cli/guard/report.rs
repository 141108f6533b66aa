//! Prints the findings of `guard`.

use std::collections::HashMap;
use std::io;
use std::path::{Path, PathBuf};

use camfort_comparison::ResultOutcome;
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Document, Finding, FindingCounts, Format, Output, Report, Severity};
use camfort_equivalence::{ComparedResults, ProcedureResult};
use camfort_guard::{ArrayFindings, GuardOutcome};
use camfort_project::workspace::{Coverage, SourceOptions};
use camfort_source::SourceTexts;
use camfort_source::limits::Hint;

use crate::run::OutputSettings;
use crate::terminal::Terminal;

/// The number of examples of the uses that `--fix-code` can repair.
const MAX_EXAMPLES: Hint = 3;

/// The number of errors and questions that a brief report shows with their source lines. The others take one line each.
const MAX_QUOTED: Hint = 5;

/// Prints the findings, grouped by array. An `overview` makes the report brief: it takes the place of the headings of
/// the arrays and of all but a few of the uses that can be repaired, and the reviews follow the errors as questions.
pub(super) fn print_findings(
    mut outcome: GuardOutcome,
    overview: Option<Vec<Finding>>,
    results: Option<ResultOutcome>,
    output_settings: &OutputSettings,
    (source, coverage): (&SourceOptions, &Coverage),
    terminal: &mut Terminal,
) -> anyhow::Result<FindingCounts> {
    let output = &output_settings.output;
    let mut printer = FindingPrinter { source, texts: HashMap::new(), counts: FindingCounts::default() };
    let mut document = Document::new(output, output_settings.contents);
    terminal.print(document.head().as_bytes())?;
    let syntax_errors = std::mem::take(&mut outcome.syntax_errors);
    output_settings.print(&printer.report(output, syntax_errors, &mut document)?, terminal)?;

    // Each array's change and the changed reads and ranges are notes, but are shown unless only errors are wanted.
    let lowest_severity = if output.lowest_severity == Severity::Error { Severity::Error } else { Severity::Note };
    let with_notes = Output { lowest_severity, ..output.clone() };
    let one_line = Output { format: Format::Concise, ..with_notes.clone() };
    let is_brief = overview.is_some();
    if let Some(lines) = overview.filter(|lines| !lines.is_empty()) {
        // These lines repeat the headings, which are counted below.
        let counts = std::mem::take(&mut printer.counts);
        let text = printer.report(&one_line, lines, &mut Document::new(&one_line, output_settings.contents))?;
        printer.counts = counts;
        output_settings.print(&if text.is_empty() { text } else { text + "\n" }, terminal)?;
    }
    let questions = if is_brief { outcome.causes.take_questions(&mut outcome.groups) } else { Vec::new() };
    let omitted_notes = if is_brief { outcome.omit_unrelated_notes() } else { Vec::new() };
    let (mut examples, mut omitted_uses) = (0, 0);
    let short = Output { format: Format::Concise, ..output.clone() };
    let mut quoted = 0;
    let mut output_for = |finding: &Finding| {
        quoted += usize::from(finding.severity > Severity::Note);
        if is_brief && quoted > MAX_QUOTED { &short } else { output }
    };
    for ArrayFindings { heading, uses, is_harmless, .. } in std::mem::take(&mut outcome.groups) {
        let heading_output = if is_harmless { output } else { &with_notes };
        let mut text = printer.report(heading_output, heading.into_iter().collect(), &mut document)?;
        if is_brief {
            text.clear();
        }
        for finding in uses {
            // A review may be accepted without any repair, so the reader must see it.
            let is_example = is_brief && !finding.rule.asks_for_review && outcome.is_repairable(&finding);
            let use_count = 1 + finding.repeats.len();
            let is_omitted = is_example && examples == MAX_EXAMPLES;
            match printer.report(
                if is_omitted { &one_line } else { output_for(&finding) },
                vec![finding],
                &mut document,
            )? {
                shown if shown.is_empty() => {}
                _ if is_omitted => omitted_uses += use_count,
                shown => {
                    examples += usize::from(is_example);
                    text.push_str(&shown);
                }
            }
        }
        output_settings.print(&text, terminal)?;
        if terminal.is_output_closed() {
            break;
        }
    }

    if omitted_uses > 0 {
        let uses = counted(omitted_uses, "more use");
        let advice = "It may reach further arrays; --diff previews it";
        output_settings
            .print(&format!("`--fix-code` repairs {uses} (--verbose shows them). {advice}\n\n"), terminal)?;
    }

    for question in questions {
        output_settings.print(&printer.report(output_for(&question), vec![question], &mut document)?, terminal)?;
    }

    // After a change of layout, the notes must not bury the errors and the questions.
    let has_short_notes = is_brief && outcome.comparison.has_changed_layout();
    let is_short = |finding: &mut Finding| has_short_notes && finding.severity == Severity::Note;
    let notes = Vec::from_iter(outcome.footprints.extract_if(.., is_short));
    printer.report(&one_line, omitted_notes, &mut document)?;
    let (compared, result_findings) = results.map(|results| (results.compared, results.findings)).unzip();
    let result_findings = result_findings.unwrap_or_default();
    printer.add_cited_files(&result_findings);
    let findings = [outcome.unread_changes, outcome.footprints, result_findings].concat();
    let mut text = printer.report(&with_notes, findings, &mut document)?;
    text.push_str(&printer.report(&one_line, notes, &mut document)?);
    text.push_str(&printer.report(output, [outcome.comments, outcome.unused_suppressions].concat(), &mut document)?);
    let pairs = outcome.comparison.correspondence().records();
    if !pairs.is_empty() {
        text.push_str(&document.add_list("pair", &pairs));
    }
    if !coverage.gaps().is_empty() {
        text.push_str(&document.add_list("gap", &coverage.records()));
    }
    if let Some(ComparedResults { results, changes, .. }) = &compared {
        text.push_str(&document.add_list("change", changes));
        text.push_str(&document.add_list("result", &Vec::from_iter(results.iter().map(ProcedureResult::record))));
        document.set_closing(&camfort_equivalence::closing_text(results));
    }
    output_settings.print(&text, terminal)?;
    document.print_tail(|text| output_settings.print(text, terminal))?;
    Ok(printer.counts)
}

/// Returns the text of a file, which is empty if the file lies outside the roots or cannot be read.
pub(super) fn quotable_text(source: &SourceOptions, path: &Path) -> SourceTexts {
    let bytes =
        if source.roots.contains(path) { source.files.read(path).unwrap_or_default() } else { Default::default() };
    SourceTexts::new(path, bytes)
}

/// A printer of findings, with the source texts that they quote.
struct FindingPrinter<'m> {
    /// The source of the texts. Only its roots may be quoted.
    source: &'m SourceOptions,
    texts: HashMap<PathBuf, SourceTexts>,
    counts: FindingCounts,
}

impl FindingPrinter<'_> {
    /// Lets some findings quote the places that they cite in other files.
    fn add_cited_files(&mut self, findings: &[Finding]) {
        for Finding { location, marks, .. } in findings {
            let path = &location.path;
            let texts = self.texts.entry(path.clone()).or_insert_with(|| quotable_text(self.source, path));
            for mark in marks.iter().filter(|mark| mark.location.path != *path) {
                texts.add_missing(&quotable_text(self.source, &mark.location.path));
            }
        }
    }

    fn report(&mut self, output: &Output, findings: Vec<Finding>, document: &mut Document) -> io::Result<String> {
        let mut text = String::new();
        for finding in findings {
            let path = finding.location.path.clone();
            let texts = self.texts.entry(path.clone()).or_insert_with(|| quotable_text(self.source, &path));
            let emitted_file = document.add(output.render(Report::from_findings(&path, Some(texts), vec![finding])))?;
            emitted_file.findings.iter().for_each(|finding| self.counts.add(finding));
            text.push_str(&emitted_file.text);
        }
        Ok(text)
    }
}
