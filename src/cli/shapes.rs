//! `camfort-rs shapes PATH…`: builds a [`ShapesTask`] from the arguments, and runs it on each file.

use camfort_diagnostics::{Contents, Entry, Report, rules};
use camfort_project::analysis::Session;
use camfort_project::workspace::FileView;
use camfort_shapes::forward::VerdictCounts;
use camfort_shapes::{ListedProcedure, ListingOptions, ShapeOptions, Shapes, ShapesOutcome};
use clap::Args;

use super::Exit;
use super::arguments::{OutputArguments, PathArguments, SourceArguments};
use super::narrowing::{FindingFilter, NarrowingArguments};
use super::run::{self, FileOutcome, OutputSettings, Task, file_summary};
use super::summary::Summary;
use super::terminal::Terminal;
use camfort_linter::flood;

pub(super) const SHAPES_EXAMPLES: &str = "\
Examples:
  camfort-rs shapes src/                find shape mismatches and out-of-bounds subscripts
  camfort-rs shapes --assumptions src/  also list the preconditions of each procedure
  camfort-rs shapes --possible src/     also report failures that need particular inputs
  camfort-rs shapes --undecided src/    also list the checks that could not be decided

Exit status: 0 no error found, 1 an error in the code, 2 the run itself failed.";

/// Arguments of `shapes`.
#[derive(Args, Debug)]
pub(super) struct ShapesArguments {
    #[command(flatten)]
    pub paths: PathArguments,

    /// Also report values that are read without a check and can make a statement fail
    #[arg(long)]
    pub possible: bool,
    /// List the conditions that each procedure's arguments and non-local variables must satisfy for its array
    /// operations to be valid
    #[arg(long)]
    pub assumptions: bool,
    /// List the checks that could not be decided, with the reason for each
    #[arg(long)]
    pub undecided: bool,

    #[command(flatten)]
    pub narrowing: NarrowingArguments,
    #[command(flatten)]
    pub source: SourceArguments,
    #[command(flatten)]
    pub output_options: OutputArguments,
}

/// The task that is run on each file.
#[derive(Debug)]
struct ShapesTask {
    options: ShapeOptions,
    output_settings: OutputSettings,
    listing_options: ListingOptions,
}

impl Task for ShapesTask {
    type Analysis = Shapes;
    type Counts = VerdictCounts;

    fn options(&self) -> ShapeOptions {
        self.options.clone()
    }

    fn process_file(
        &self,
        session: &Session<'_, Shapes>,
        view: &FileView<'_>,
        filter: &FindingFilter<'_, Shapes>,
    ) -> FileOutcome<VerdictCounts> {
        let ShapesOutcome { mut findings, counts, mut procedures } = session.analyse(view);
        filter.apply(view, &mut findings, |session, view| session.analyse(view).findings);
        let findings = flood::merge_repeats(findings);
        let unparsed_statements = view.unparsed_statements();
        let file = file_summary(view, &unparsed_statements);
        procedures.iter_mut().for_each(|procedure| procedure.options = self.listing_options);
        let listing = self.listing_options.is_any().then_some((file, procedures));
        let report = Report { path: view.path(), texts: Some(view.all_texts()), findings, listing };
        let report = self.output_settings.output.render(report);
        FileOutcome { report, summary: Summary::new(view, counts), ..FileOutcome::default() }
    }

    fn output_settings(&self) -> &OutputSettings {
        &self.output_settings
    }

    fn statistics_table(&self, summary: &Summary<VerdictCounts>) -> String {
        format!("{}{}\n", summary.findings.table(), summary.counts.sentence())
    }

    fn closing_text(&self, summary: &Summary<VerdictCounts>, _: bool) -> String {
        summary.sentence("")
    }
}

pub(super) fn run(arguments: &ShapesArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let ShapesArguments { paths, possible, assumptions, undecided, narrowing, source, output_options } = arguments;
    let listing_options = ListingOptions { assumptions: *assumptions, undecided: *undecided };
    let flags = run::common_flags(paths, source, output_options);
    let settings = narrowing.load_settings(&paths.named_paths(), flags, &source.config)?;
    let options = ShapeOptions { report_possible: *possible, ..settings.shape_options() };
    let contents = if listing_options.is_any() { Contents::Entries(ListedProcedure::NAME) } else { Contents::Findings };
    let mut output_settings = OutputSettings::new(output_options, &settings, contents, false, false)?;
    output_settings.output.gaps.summarised_rules.extend(run::unselected_rules(rules::SYNTAX, output_options));
    let task = ShapesTask { options, output_settings, listing_options };
    run::run(&task, settings, paths, output_options, false, terminal)
}
