//! `camfort-rs lint PATH…`: `check` with every rule family, flood control and a statement of coverage.

use clap::Args;

use super::Exit;
use super::check::{self, CheckArguments, FindingCommand};
use super::run::OutputSettings;
use super::settings::Settings;
use super::summary::Summary;
use super::terminal::Terminal;
use crate::analysis::lint::{COVERAGE_RULES, Coverage, Lint, LintOptions, LintOutcome, compare_twins, flood};
use crate::analysis::{RULES, Session};
use crate::diagnostics::counts::{Additive, counted};
use crate::diagnostics::{Finding, Format, Rule, Severity};
use crate::workspace::FileView;

/// The end of the help of `lint`.
pub const LINT_EXAMPLES: &str = "\
Examples:
  camfort-rs lint                          run every rule on the current directory
  camfort-rs lint --since main             report only the findings that this branch introduced
  camfort-rs lint --select A,S src/        run some rule families
  camfort-rs lint --pedantic               also show the less certain findings (notes)
  camfort-rs lint --format html >lint.html write a page to browse and search
  camfort-rs lint --diff --fix-code        show the suggested replacements as a diff
  camfort-rs lint --baseline known.txt     hide known findings (--write-baseline writes the file)

Exit status: 0 no error found, 1 an error in the code, 2 the run itself failed.";

/// Arguments of `lint`.
#[derive(Args, Debug)]
pub struct LintArguments {
    /// Also show notes: less certain findings that are worth a look in a review
    #[arg(long, conflicts_with = "quiet")]
    pub pedantic: bool,

    #[command(flatten)]
    pub check: CheckArguments,
}

/// The counts for the closing lines of `lint`.
#[derive(Debug, Default)]
struct LintCounts {
    coverage: Coverage,
    specifications: usize,
}

impl Additive for LintCounts {
    fn add(&mut self, other: &Self) {
        self.coverage.add(&other.coverage);
        self.specifications += other.specifications;
    }
}

/// The behaviour of `lint` that differs from `check`.
#[derive(Debug)]
struct Linter {
    options: LintOptions,
    format: Format,
    /// The coverage rules that `--select` does not name.
    summarised_rules: Vec<&'static Rule>,
    /// Whether the findings of the summarised rules are reported, as notes.
    lists_gaps: bool,
    shows_notes: bool,
}

impl Linter {
    fn new(arguments: &LintArguments, settings: &Settings) -> Self {
        let output = &arguments.check.output_options;
        let selected: Vec<&Rule> = output.select.iter().flat_map(|word| RULES.select(word)).collect();
        Linter {
            options: settings.lint_options(),
            format: settings.format,
            summarised_rules: COVERAGE_RULES.iter().copied().filter(|rule| !selected.contains(rule)).collect(),
            lists_gaps: output.verbose || matches!(settings.format, Format::Json | Format::Jsonl),
            shows_notes: arguments.pedantic || output.verbose,
        }
    }

    /// Whether the closing line stands for a finding. A user who configures or selects its rule wants to see it.
    fn is_summarised(&self, finding: &Finding) -> bool {
        let levels = &self.options.check.stencils.levels;
        self.summarised_rules.contains(&finding.rule) && !levels.is_configured(finding.rule, &finding.location.path)
    }
}

impl FindingCommand for Linter {
    type Analysis = Lint;
    type Counts = LintCounts;

    fn options(&self) -> LintOptions {
        self.options.clone()
    }

    fn adjust_output(&self, settings: &mut OutputSettings) {
        let is_for_programs = !self.format.is_for_people() && self.format != Format::Html;
        if self.shows_notes || is_for_programs {
            settings.output.lowest_severity = Severity::Note;
        }
    }

    fn analyse(&self, session: &Session<'_, Lint>, view: &FileView<'_>) -> (Vec<Finding>, LintCounts) {
        let LintOutcome { mut findings, specifications } = session.analyse(view);
        findings.retain(|finding| self.lists_gaps || !self.is_summarised(finding));
        for finding in findings.iter_mut().filter(|finding| self.is_summarised(finding)) {
            finding.severity = Severity::Note;
        }
        (findings, LintCounts { coverage: Coverage::new(view), specifications })
    }

    fn present(&self, view: &FileView<'_>, findings: Vec<Finding>) -> Vec<Finding> {
        let mut findings = flood::merge_repeats(findings);
        if self.format == Format::Html {
            compare_twins(view.tree(), &mut findings);
        }
        findings
    }

    fn sentence(&self, summary: &Summary<LintCounts>, output: &OutputSettings) -> String {
        let LintCounts { coverage, specifications } = &summary.counts;
        let mut input = format!("{}, {}", counted(summary.files, "file"), coverage.sentence());
        if coverage.has_details() && !self.lists_gaps {
            input += "; -v shows the details";
        }
        let count = |severity| summary.findings.of_severity(severity);
        let mut result =
            [Severity::Error, Severity::Warning].map(|severity| counted(count(severity), severity.name())).join(", ");
        if count(Severity::Note) > 0 {
            result += &format!(", {}", counted(count(Severity::Note), "note"));
            if output.output.lowest_severity > Severity::Note {
                result += " (--pedantic shows notes)";
            }
        }
        if *specifications > 0 {
            result += &format!("; {} checked", counted(*specifications, "specification"));
        }
        format!("{input}\n{result}")
    }
}

/// Runs the command.
pub fn run(arguments: &LintArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    check::run_checker(&arguments.check, |settings| Linter::new(arguments, settings), terminal)
}
