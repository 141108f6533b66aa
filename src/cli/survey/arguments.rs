//! The arguments of `camfort-rs survey`.

use std::path::PathBuf;

use camfort_survey::render::SurveyFormat;
use clap::{Args, Subcommand};

use crate::arguments::{ExcludeArguments, SourceArguments};
use crate::choices::Choice;

pub(crate) const SURVEY_EXAMPLES: &str = "\
Examples:
  camfort-rs survey src/                           summarise one package
  camfort-rs survey --tables src/                  print all tables
  camfort-rs survey --format json all/*/           survey each directory in all/, and add the totals
  camfort-rs survey --partial a.jsonl src/         save progress after each file; rerun to resume
  camfort-rs survey merge a.jsonl b.jsonl          merge the results of several machines

Exit status: 0 done, 2 the run failed or a path could not be read.";

/// Arguments of `survey`.
#[derive(Args, Debug)]
pub(crate) struct SurveyArguments {
    /// What to do instead.
    #[command(subcommand)]
    pub command: Option<SurveyCommand>,
    /// The software packages to survey, one directory each; a path to a file counts towards the package in that file's
    /// directory
    #[arg(default_value = ".", value_name = "PATH")]
    pub paths: Vec<PathBuf>,
    #[command(flatten)]
    pub exclude: ExcludeArguments,
    /// Classify only every N-th file of each package, starting with the K-th; the shares 1/N to N/N cover all files
    #[arg(long, value_name = "K/N", help_heading = "Files", value_parser = parse_share)]
    pub share: Option<Share>,
    /// Save the result for each source file to FILE, so that an interrupted run can resume: source files already
    /// recorded there are skipped, and the printed totals cover all of FILE
    #[arg(long, value_name = "FILE")]
    pub partial: Option<PathBuf>,
    #[command(flatten)]
    pub output: SurveyOutput,
    /// Do not print progress or notes
    #[arg(short, long)]
    pub quiet: bool,
    /// Use N threads [default: one per core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub jobs: Option<u16>,
    #[command(flatten)]
    pub source: SourceArguments,
}

/// What `survey` can do instead.
#[derive(Subcommand, Debug)]
pub(crate) enum SurveyCommand {
    /// Merge partial results; a file that appears in several of them is counted once
    Merge(MergeArguments),
}

/// Arguments of `survey merge`.
#[derive(Args, Debug)]
pub(crate) struct MergeArguments {
    /// The partial results files
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// Also write the merged result as a partial results file
    #[arg(long, value_name = "FILE")]
    pub partial: Option<PathBuf>,
    #[command(flatten)]
    pub output: SurveyOutput,
}

/// How a study is printed.
#[derive(Args, Debug)]
#[command(next_help_heading = "Output")]
pub(crate) struct SurveyOutput {
    /// Set the output format: text, tables as JSON, CSV or an HTML page with charts; or `rows` for one CSV line per
    /// array computation
    #[arg(
        long,
        value_parser = SurveyFormat::parser(),
        default_value = "full",
        hide_possible_values = true,
        value_name = "full|json|csv|html|rows"
    )]
    pub format: SurveyFormat,
    /// Write to FILE instead of standard output
    #[arg(short, long, value_name = "FILE")]
    pub output_file: Option<PathBuf>,
    /// With the format `full`, print all tables in place of the summary
    #[arg(long)]
    pub tables: bool,
}

/// The subset of the files that `--share` selects: the files whose position modulo `count` equals `index`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Share {
    /// The index of the share, from 0.
    pub index: usize,
    /// The number of shares.
    pub count: usize,
}

/// Parses the value of `--share`. The error describes the valid values.
fn parse_share(text: &str) -> Result<Share, String> {
    let numbers =
        text.split_once('/').and_then(|(number, count)| Some((number.parse::<usize>().ok()?, count.parse().ok()?)));
    match numbers {
        Some((number, count)) if (1..=count).contains(&number) => Ok(Share { index: number - 1, count }),
        _ => Err("expected two numbers, such as 1/4".into()),
    }
}
