//! `camfort-rs lint PATH…`: runs every rule family, and merges repeated findings.

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Format, Rule, Severity, rules};
use camfort_project::analysis::{Analysis, Session};
use camfort_project::workspace::{FileView, digest};
use camfort_stencil::CheckCounts;
use clap::Args;

use super::Exit;
use super::arguments::OutputArguments;
use super::check::{self, CheckArguments, FindingCommand};
use super::run::{self, OutputSettings};
use super::settings::Settings;
use super::summary::Summary;
use super::terminal::Terminal;
use camfort_linter::{Lint, LintOptions, LintOutcome, compare_twins, flood};

pub(super) const LINT_EXAMPLES: &str = "\
Examples:
  camfort-rs lint                          run the default rules on the current directory
  camfort-rs lint --since main             report only the findings that this branch introduced
  camfort-rs lint --select A,S src/        run some rule families
  camfort-rs lint --pedantic               also show the less certain findings (notes)
  camfort-rs lint --format html >lint.html write a page to browse and search
  camfort-rs lint --diff --fix-code        show the suggested replacements as a diff
  camfort-rs lint --write-baseline         accept the present findings

Exit status: 0 no error found, 1 an error in the code, 2 the run itself failed.";

const MISSING_MODULE_CONSEQUENCE: &str =
    "bounds, shapes, formats and undefined values (A, C, U) that depend on imported names";
const MISSING_INCLUDE_CONSEQUENCE: &str =
    "undefined values (U) in the including procedures, and uses of the included names";

/// Arguments of `lint`.
#[derive(Args, Debug)]
pub(super) struct LintArguments {
    /// Also show notes: less certain findings that are worth a look in a review
    #[arg(long, conflicts_with = "quiet")]
    pub pedantic: bool,

    #[command(flatten)]
    pub check: CheckArguments,
}

/// The behaviour of `lint` that differs from `check`.
#[derive(Debug)]
struct Linter {
    options: LintOptions,
    format: Format,
    /// The [`rules::SYNTAX`] rules that `--select` does not name. Their findings are only counted in the coverage line.
    summarised_rules: Vec<&'static Rule>,
    shows_notes: bool,
}

impl Linter {
    fn new(arguments: &LintArguments, settings: &Settings) -> Self {
        let output = &arguments.check.output_options;
        let shows_notes = arguments.pedantic || output.verbose;
        let mut options = settings.lint_options();
        options.check.stencils.levels.clone_from(&options.levels);
        Linter {
            options,
            format: settings.format,
            summarised_rules: run::unselected_rules(rules::SYNTAX, output),
            shows_notes,
        }
    }
}

impl FindingCommand for Linter {
    type Analysis = Lint;
    type Counts = CheckCounts;

    fn options(&self) -> LintOptions {
        self.options.clone()
    }

    fn adjust_output(&self, settings: &mut OutputSettings, _: &OutputArguments) {
        settings.output.levels.clone_from(&self.options.levels);
        settings.output.gaps.summarised_rules.extend(&self.summarised_rules);
        if self.shows_notes || self.format.includes_all_findings() {
            settings.output.lowest_severity = Severity::Note;
        }
    }

    fn findings_variant(&self) -> Option<u128> {
        Some(digest(&(Lint::NAME, &self.options.levels)))
    }

    fn analyse(&self, session: &Session<'_, Lint>, view: &FileView<'_>) -> (Vec<Finding>, CheckCounts) {
        let LintOutcome { mut findings, verdicts } = session.outcome(view);
        session.confirm_errors(view, &mut findings, |session, view| session.outcome(view).findings);
        (findings, verdicts.into())
    }

    fn prepare_for_printing(&self, view: &FileView<'_>, findings: Vec<Finding>) -> Vec<Finding> {
        let mut findings = flood::merge_repeats(findings);
        if self.format == Format::Html {
            compare_twins(view.tree(), &mut findings);
        }
        findings
    }

    fn summary_text(&self, summary: &Summary<CheckCounts>, output: &OutputSettings) -> String {
        let count = |severity| summary.findings.count_with_severity(severity);
        let mut result =
            [Severity::Error, Severity::Warning].map(|severity| counted(count(severity), severity.name())).join(", ");
        if count(Severity::Note) > 0 {
            result += &format!(", {}", counted(count(Severity::Note), "note"));
            if output.output.lowest_severity > Severity::Note {
                result += " (--pedantic shows notes)";
            }
        }
        if let Some(phrase) = summary.findings.harmless_phrase() {
            result += &format!("; among the notes: {phrase}");
        }
        if summary.counts.checked_count > 0 {
            result += &format!("; {} checked", counted(summary.counts.checked_count, "specification"));
        }
        format!("{}: {result}", counted(summary.files, "file"))
    }

    fn advice(&self, summary: &Summary<CheckCounts>, output: &OutputSettings) -> Vec<String> {
        if !output.verbose {
            return Vec::new();
        }
        let coverage = &summary.coverage;
        [
            (coverage.missing_modules(), MISSING_MODULE_CONSEQUENCE),
            (coverage.missing_includes(), MISSING_INCLUDE_CONSEQUENCE),
        ]
        .into_iter()
        .filter(|(names, _)| !names.is_empty())
        .map(|(names, consequence)| {
            let names = Vec::from_iter(names.iter().map(|name| format!("'{name}'")));
            format!("not checked without {}: {consequence}", names.join(", "))
        })
        .collect()
    }
}

pub(super) fn run(arguments: &LintArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    check::run_checker(&arguments.check, |settings| Linter::new(arguments, settings), terminal)
}
