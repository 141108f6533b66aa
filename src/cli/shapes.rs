//! `camfort-rs shapes PATH…`: builds a [`ShapesTask`] from the arguments, and runs it on each file.

use camfort_diagnostics::{Contents, Report, rules};
use camfort_project::analysis::Session;
use camfort_project::workspace::FileView;
use camfort_shapes::forward::VerdictCounts;
use camfort_shapes::{ShapeOptions, Shapes, ShapesOutcome};
use clap::Args;

use super::Exit;
use super::arguments::{OutputArguments, PathArguments, SourceArguments};
use super::narrowing::{FindingFilter, NarrowingArguments};
use super::plan::Destination;
use super::run::{self, FileOutcome, OutputSettings, Task};
use super::summary::Summary;
use super::terminal::Terminal;
use camfort_linter::flood;

pub(super) const SHAPES_EXAMPLES: &str = "\
Examples:
  camfort-rs shapes src/             find shape mismatches and out-of-bounds subscripts
  camfort-rs shapes --possible src/  also report failures that need particular inputs

Exit status: 0 no error found, 1 an error in the code, 2 the run itself failed.";

/// Arguments of `shapes`.
#[derive(Args, Debug)]
pub(super) struct ShapesArguments {
    #[command(flatten)]
    pub paths: PathArguments,

    /// Also report values that are read without a check and can make a statement fail
    #[arg(long)]
    pub possible: bool,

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
        let ShapesOutcome { mut findings, counts } = session.analyse(view);
        let analyse = |session: &Session<'_, Shapes>, view: &FileView<'_>| session.analyse(view).findings;
        session.confirm_errors(view, &mut findings, analyse);
        filter.apply(view, &mut findings, analyse);
        let findings = flood::merge_repeats(findings);
        let report = Report::from_findings(view.path(), Some(view.all_texts()), findings);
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
    let ShapesArguments { paths, possible, narrowing, source, output_options } = arguments;
    let flags = run::common_flags(paths, source, output_options);
    let settings = narrowing.load_settings(&paths.named_paths(), flags)?;
    let options = ShapeOptions { report_possible: *possible, ..settings.shape_options() };
    let mut output_settings = OutputSettings::new(output_options, &settings, Contents::Findings, Destination::Nowhere)?;
    output_settings.output.gaps.summarised_rules.extend(run::unselected_rules(rules::SYNTAX, output_options));
    let task = ShapesTask { options, output_settings };
    run::run(&task, settings, paths, output_options, terminal)
}
