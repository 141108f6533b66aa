//! The command line of `infer`.

use std::ops::RangeInclusive;
use std::path::PathBuf;

use anyhow::ensure;
use camfort_stencil::infer::InferenceFilter;
use clap::Args;

use crate::arguments::{OutputArguments, PathArguments, SourceArguments};

pub(crate) const INFER_EXAMPLES: &str = "\
Examples:
  camfort-rs infer --diff src/             show the comments that would be inserted
  camfort-rs infer src/laplace.f90         insert the comments
  camfort-rs infer --update src/           make the comments true again after deliberate edits
  camfort-rs infer --report src/           count the specifications of each file (--list shows them)
  camfort-rs infer --report --format html  write a page with every scheme, its order and its weights
  camfort-rs infer --why src/              list the unprotected stencils, each with the reason

Exit status: 0 no error found, 1 an error in the code or its specifications, 2 the run itself failed.";

/// Arguments of `infer`.
#[derive(Args, Debug)]
pub(crate) struct InferArguments {
    #[command(flatten)]
    pub paths: PathArguments,

    /// Print the changes as a unified diff, without modifying any file
    ///
    /// Apply it with `patch -p1`, or with `patch -p1 -d /` if the paths are absolute or outside the working directory.
    #[arg(long, group = "mode")]
    pub diff: bool,
    /// List the specifications without modifying any file; for directories or several files, print only counts per
    /// file, unless you add --list, --procedure, --lines or --array
    #[arg(long, group = "mode")]
    pub report: bool,
    /// With --report, list the specifications even for directories or several files
    #[arg(long, requires = "report", hide_short_help = true)]
    pub list: bool,
    /// Write annotated copies of the files to DIR, under their relative paths, and leave the originals unchanged
    #[arg(long, group = "mode", value_name = "DIR", hide_short_help = true)]
    pub output: Option<PathBuf>,
    /// Trust the code: also rewrite or delete the specifications that `check` does not verify, and list these changes
    #[arg(long, conflicts_with_all = ["report", "procedure", "lines", "array"])]
    pub update: bool,
    /// Delete all specification comments, and insert none
    #[arg(long, conflicts_with_all = ["update", "report", "procedure", "lines", "array"])]
    pub remove: bool,
    /// Infer only in this procedure (`name` or `module::name`)
    #[arg(long, value_name = "NAME")]
    pub procedure: Option<String>,
    /// Infer only for the statements in these lines; requires a single file
    #[arg(long, value_name = "A-B", value_parser = parse_line_range, hide_short_help = true)]
    pub lines: Option<RangeInclusive<u32>>,
    /// Infer only for this array
    #[arg(long, value_name = "NAME", hide_short_help = true)]
    pub array: Option<String>,
    /// Also annotate the statements that read no neighbour, such as `b(i) = 2*a(i)`
    #[arg(long, hide_short_help = true)]
    pub all: bool,
    /// Write only regions, which state the offsets that are read and `readOnce`, and no operators, which state weights
    #[arg(long)]
    pub regions: bool,
    /// Write only named schemes: operators with three or more points along an axis, and sums of differences along
    /// several axes
    #[arg(long, conflicts_with_all = ["all", "regions", "paper"])]
    pub schemes: bool,
    /// List the unprotected stencils, each with the reason, without modifying any file
    #[arg(long, conflicts_with_all = ["output", "update", "remove"])]
    pub why: bool,
    /// Insert more than 1000 lines without asking (the question appears only on a terminal)
    #[arg(long, conflicts_with_all = ["diff", "report"], hide_short_help = true)]
    pub yes: bool,

    #[command(flatten)]
    pub source: SourceArguments,
    #[command(flatten)]
    pub output_options: OutputArguments,
}

/// Parses the value of `--lines`: `7` or `7-12`.
fn parse_line_range(text: &str) -> Result<RangeInclusive<u32>, String> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    match (first.parse(), last.parse()) {
        (Ok(first), Ok(last)) if 0 < first && first <= last => Ok(first..=last),
        _ => Err("expected a line number or a range, such as 7-12".into()),
    }
}

/// Returns whether the report lists every specification. It does so for a single file, or if an option selects
/// particular specifications.
pub(super) fn lists_every_specification(arguments: &InferArguments) -> bool {
    let is_narrowed = arguments.procedure.is_some() || arguments.array.is_some();
    arguments.list || is_narrowed || names_one_file(arguments)
}

fn names_one_file(arguments: &InferArguments) -> bool {
    matches!(&arguments.paths.paths[..], [path] if !path.is_dir())
}

/// Builds the filter for procedures, lines and arrays.
pub(super) fn inference_filter(arguments: &InferArguments) -> anyhow::Result<InferenceFilter> {
    ensure!(arguments.lines.is_none() || names_one_file(arguments), "--lines needs exactly one file");
    let InferArguments { procedure, lines, array, .. } = arguments;
    Ok(InferenceFilter { procedure: procedure.clone(), lines: lines.clone(), array: array.clone() })
}
