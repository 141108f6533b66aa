//! `camfort-rs infer PATH…`: builds an [`InferTask`] from the arguments, and runs it on each file.

use std::collections::HashMap;
use std::fs;
use std::ops::{ControlFlow, RangeInclusive};
use std::path::{Component, Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, anyhow, bail, ensure};
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::edit::{self, LineInsertion};
use camfort_diagnostics::render::quotation::{self, printable};
use camfort_diagnostics::{Contents, Entry, Format, Report};
use camfort_project::analysis::Session;
use camfort_project::workspace::{Driver, FileView, Project};
use camfort_stencil::infer::{
    IncludedInsertions, InferenceFilter, ListedComputation, ReportSelection, without_covered,
};
use camfort_stencil::{Infer, InferOptions, InferOutcome, InferenceCounts};
use clap::Args;

use super::Exit;
use super::arguments::{MarkerArgument, OutputArguments, PathArguments, SourceArguments};
use super::flags::Flags;
use super::narrowing::FindingFilter;
use super::run::{self, FileOutcome, OutputSettings, Task, file_summary};
use super::settings::Settings;
use super::summary::Summary;
use super::terminal::{Terminal, confirm, is_interactive};

pub(super) const INFER_EXAMPLES: &str = "\
Examples:
  camfort-rs infer --report src/           count the specifications of each file (--list shows them)
  camfort-rs infer --diff src/             show the comments that would be inserted
  camfort-rs infer src/laplace.f90         insert the comments
  camfort-rs infer --report --why a.f90    also show why an array gets no specification

Exit status: 0 no error found, 1 an error in the code or its specifications, 2 the run itself failed.";

/// Arguments of `infer`.
#[derive(Args, Debug)]
pub(super) struct InferArguments {
    #[command(flatten)]
    pub paths: PathArguments,

    /// Print the changes as a unified diff, without modifying any file
    ///
    /// Apply it with `patch -p1`, or with `patch -p1 -d /` if the paths are absolute or outside the working directory.
    #[arg(long, group = "mode")]
    pub diff: bool,
    /// List the specifications without modifying any file; for directories or several files, print only counts per
    /// file, unless you add --list, --why, --procedure, --lines or --array
    #[arg(long, group = "mode")]
    pub report: bool,
    /// With --report, list the specifications even for directories or several files
    #[arg(long, requires = "report", hide_short_help = true)]
    pub list: bool,
    /// Write annotated copies of the files to DIR, under their relative paths, and leave the originals unchanged
    #[arg(long, group = "mode", value_name = "DIR", hide_short_help = true)]
    pub output: Option<PathBuf>,
    /// Infer only in this procedure (`name` or `module::name`)
    #[arg(long, value_name = "NAME")]
    pub procedure: Option<String>,
    /// Infer only for the statements in these lines; requires a single file
    #[arg(long, value_name = "A-B", value_parser = parse_line_range, hide_short_help = true)]
    pub lines: Option<RangeInclusive<u32>>,
    /// Infer only for this array
    #[arg(long, value_name = "NAME", hide_short_help = true)]
    pub array: Option<String>,
    /// Annotate every array computation, and not only the statements that read a neighbour; --paper implies this
    #[arg(long)]
    pub all: bool,
    /// Omit specifications that use only `pointed`, such as the one for `c` in `b(i) = c(i)*a(i+1)`
    #[arg(long, hide_short_help = true)]
    pub nontrivial: bool,
    /// Also write `fixed` for a dimension in which all reads have a fixed subscript, such as the second dimension of
    /// `a(i,1) + a(i,2)`; by default, the specification omits that dimension
    #[arg(long, hide_short_help = true)]
    pub fixed: bool,
    /// Also list the arrays that get no specification, each with the reason
    #[arg(long)]
    pub why: bool,
    /// Insert more than 1,000 lines without asking (the question appears only on a terminal)
    #[arg(long, conflicts_with_all = ["diff", "report"], hide_short_help = true)]
    pub yes: bool,
    /// Set the character that marks a comment as a specification, like the `=` in `!= stencil`; one of `=`, `!`, `>`
    /// or `<` [default: =]
    #[arg(long, value_enum, value_name = "CHAR", hide_possible_values = true, hide_short_help = true)]
    pub marker: Option<MarkerArgument>,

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

/// The way in which `infer` writes or prints its specifications.
#[derive(Clone, PartialEq, Eq, Debug)]
enum InferMode {
    /// The specifications are inserted into the files.
    InPlace,
    /// The insertions are printed as a diff.
    Diff,
    /// The specifications are listed.
    Report,
    /// Annotated copies of the files are written below this directory.
    Copy(PathBuf),
    /// The changed text of standard input is printed.
    Filter,
}

/// The maximum number of lines that are inserted without asking the user.
const MAX_UNCONFIRMED_LINES: usize = 1_000;

/// The task that is run on each file.
#[derive(Debug)]
struct InferTask {
    mode: InferMode,
    options: InferOptions,
    output_settings: OutputSettings,
    selection: ReportSelection,
    /// Whether a human-readable report prints only the counts for each file.
    is_digest: bool,
    /// Whether the user is asked before many lines are inserted.
    needs_confirmation: bool,
    /// The insertions into included files, which are applied after all including files have been analysed.
    included_insertions: Mutex<Vec<IncludedInsertions>>,
    /// Whether the table of `--statistics` begins with the percentage of fully specified computations.
    shows_percentage: bool,
}

impl InferTask {
    /// Builds the task from the arguments. It is an error if they contradict each other.
    fn new(arguments: &InferArguments, settings: &Settings) -> anyhow::Result<Self> {
        let from_stdin = arguments.paths.reads_stdin()?;
        let mode = match &arguments.output {
            Some(_) if from_stdin => {
                bail!("--output cannot be combined with '-': the edited text goes to standard output")
            }
            Some(folder) => InferMode::Copy(folder.clone()),
            None if arguments.diff => InferMode::Diff,
            None if arguments.report => InferMode::Report,
            None if from_stdin => InferMode::Filter,
            None => InferMode::InPlace,
        };
        let prints_data = matches!(mode, InferMode::Diff | InferMode::Filter);
        let writes_files = matches!(mode, InferMode::InPlace | InferMode::Copy(_));
        let is_digest =
            mode == InferMode::Report && settings.format == Format::Full && !lists_every_specification(arguments);
        let selection = ReportSelection {
            specifications: mode == InferMode::Report && !is_digest,
            weights: arguments.list,
            reasons: arguments.why,
        };
        let needs_confirmation = mode == InferMode::InPlace && !arguments.yes && is_interactive();
        let options = &arguments.output_options;
        let contents = Contents::Entries(ListedComputation::NAME);
        let mut output_settings = OutputSettings::new(options, settings, contents, prints_data, writes_files)
            .map_err(|error| anyhow!("{error}; add --report"))?;
        output_settings.syntax.take_if(|_| mode == InferMode::Filter);
        let mut infer_options = InferOptions { filter: inference_filter(arguments)?, ..settings.infer_options() };
        infer_options.neighbours_only &= !arguments.all;
        Ok(InferTask {
            mode,
            options: infer_options,
            output_settings,
            selection,
            is_digest,
            needs_confirmation,
            included_insertions: Mutex::default(),
            shows_percentage: options.statistics,
        })
    }

    /// Defers the edit of an included file to the end of the run, so that other files still read the original.
    fn write_at_end(&self, insertions: IncludedInsertions) {
        self.included_insertions.lock().unwrap_or_else(PoisonError::into_inner).push(insertions);
    }

    /// Adds the insertions into a file to the counts in `outcome`. With `--verbose`, also adds a note that names the
    /// file.
    fn record_insertions(&self, path: &Path, insertions: &[LineInsertion], outcome: &mut FileOutcome<InferenceCounts>) {
        outcome.summary.counts.insertions += insertions.len();
        outcome.summary.changed_files += usize::from(!insertions.is_empty());
        if self.output_settings.verbose && !insertions.is_empty() {
            outcome.notes.push(format!("{}: {}", path.display(), counted(insertions.len(), "specification")));
        }
    }

    /// Formats the summary of the edits that were, or would be, made.
    fn edit_summary(&self, summary: &Summary<InferenceCounts>, has_failed: bool) -> String {
        if summary.counts.insertions == 0 && self.mode != InferMode::Filter && self.mode != InferMode::Report {
            // After a failure, there may have been something to insert.
            return if has_failed { String::new() } else { "nothing to insert".to_owned() };
        }
        let lines = counted(summary.counts.insertions, "line");
        let files = counted(summary.changed_files, "file");
        match &self.mode {
            InferMode::Report | InferMode::Filter => String::new(),
            InferMode::InPlace => format!("{lines} inserted into {files}"),
            InferMode::Diff => format!("{lines} would be inserted into {files}"),
            InferMode::Copy(folder) => {
                printable(&format!("{lines} inserted into the copies of {files} in '{}'", folder.display()))
                    .into_owned()
            }
        }
    }
}

impl Task for InferTask {
    type Analysis = Infer;
    type Counts = InferenceCounts;

    fn options(&self) -> InferOptions {
        self.options.clone()
    }

    fn process_file(
        &self,
        session: &Session<'_, Infer>,
        view: &FileView<'_>,
        _: &FindingFilter<'_, Infer>,
    ) -> FileOutcome<InferenceCounts> {
        let mut result = session.analyse(view);
        let findings = std::mem::take(&mut result.findings);
        let computations = result.inference.computations.iter();
        let entries = computations.map(|computation| ListedComputation {
            computation,
            selection: self.selection,
            covered: result.covered.get(&computation.id()),
        });
        let unparsed_statements = view.unparsed_statements();
        let summary = file_summary(view, &unparsed_statements);
        let listing = Some((summary, entries.collect()));
        let report = Report { path: view.path(), texts: Some(view.all_texts()), findings, listing };
        let report = self.output_settings.output.render(report);
        let summary = Summary::new(view, InferenceCounts::new(&result.inference));
        let mut outcome = FileOutcome { report, summary, ..FileOutcome::default() };
        if let Err(error) = apply_insertions(self, view, &result, &mut outcome) {
            outcome.failures.push(format!("{error:#}"));
        }
        outcome
    }

    fn output_settings(&self) -> &OutputSettings {
        &self.output_settings
    }

    fn output_directory(&self) -> Option<&Path> {
        match &self.mode {
            InferMode::Copy(folder) => Some(folder),
            _ => None,
        }
    }

    fn inspect_files(&self, files: &[PathBuf]) -> anyhow::Result<()> {
        self.output_directory().map_or(Ok(()), |folder| refuse_clashes(folder, files))
    }

    fn approve(
        &self,
        driver: &Driver,
        project: &Project,
        session: &Session<'_, Infer>,
        files: &[PathBuf],
    ) -> anyhow::Result<()> {
        if !self.needs_confirmation {
            return Ok(());
        }
        let mut lines = 0;
        let count = |_: &PathBuf, view: &FileView<'_>| session.analyse(view).insertions.len();
        let excess = driver.for_each_file(project, files, PathBuf::as_path, count, |_, insertion_count| {
            lines += insertion_count.unwrap_or(0);
            if lines > MAX_UNCONFIRMED_LINES { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        let question =
            "More than 1,000 lines would be inserted (--report counts them, --yes skips this question). Continue?";
        match excess {
            Some(()) if !confirm(question)? => bail!("nothing was inserted"),
            _ => Ok(()),
        }
    }

    fn finish(&self, _: &Session<'_, Self::Analysis>) -> FileOutcome<InferenceCounts> {
        let included_files =
            std::mem::take(&mut *self.included_insertions.lock().unwrap_or_else(PoisonError::into_inner));
        let mut outcome = FileOutcome::default();
        for IncludedInsertions { path, bytes, insertions } in included_files {
            match edit::write_atomically(&path, &bytes, &edit::apply_insertions(&bytes, &insertions)) {
                Ok(()) => self.record_insertions(&path, &insertions, &mut outcome),
                Err(error) => outcome.failures.push(error.to_string()),
            }
        }
        outcome
    }

    fn statistics_table(&self, summary: &Summary<InferenceCounts>) -> String {
        let percentages = if self.shows_percentage { summary.counts.coverage_text() } else { String::new() };
        percentages + &summary.counts.reason_table() + &summary.findings.table()
    }

    fn closing_text(&self, summary: &Summary<InferenceCounts>, has_failed: bool) -> String {
        let sentence = summary.sentence(&summary.counts.summary());
        let omissions = summary.counts.omissions_text(self.selection.reasons);
        format!("{sentence}\n{omissions}{}", self.edit_summary(summary, has_failed))
    }
}

pub(super) fn run(arguments: &InferArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let InferArguments { paths, source, output_options, .. } = arguments;
    let flags = Flags {
        nontrivial: arguments.nontrivial,
        fixed: arguments.fixed,
        marker: arguments.marker,
        ..run::common_flags(paths, source, output_options)
    };
    let settings = run::load_settings(flags, paths, source)?;
    let task = InferTask::new(arguments, &settings)?;
    run::run(&task, settings, paths, output_options, arguments.why, terminal)
}

/// Returns whether the report lists every specification. It does so for a single file, or if an option selects
/// particular specifications.
fn lists_every_specification(arguments: &InferArguments) -> bool {
    let is_narrowed = arguments.procedure.is_some() || arguments.array.is_some();
    arguments.list || arguments.why || is_narrowed || names_one_file(arguments)
}

fn names_one_file(arguments: &InferArguments) -> bool {
    matches!(&arguments.paths.paths[..], [path] if !path.is_dir())
}

/// Formats the counts of a file as one line, or nothing if it has no relevant computations.
fn digest_line(path: &Path, result: &InferOutcome) -> String {
    let computations = &result.inference.computations;
    let specifications = computations.iter().flat_map(|computation| {
        let coverage = result.covered.get(&computation.id());
        computation
            .specifications
            .iter()
            .filter(move |specification| without_covered(specification, coverage).is_some())
    });
    let (trivial, nontrivial): (Vec<_>, Vec<_>) = specifications.partition(|specification| specification.is_trivial());
    let unspecified_count: usize = computations.iter().map(|computation| computation.unspecified.len()).sum();
    let mut phrases = Vec::new();
    if !nontrivial.is_empty() || !trivial.is_empty() {
        let total = counted(nontrivial.len() + trivial.len(), "specification");
        phrases.push(format!("{total} to insert, {} beyond 'pointed'", nontrivial.len()));
    }
    if unspecified_count > 0 {
        phrases.push(format!("{} without one", counted(unspecified_count, "array")));
    }
    match phrases.is_empty() {
        true => String::new(),
        false => format!("{}: {}\n", quotation::path(path), phrases.join("; ")),
    }
}

/// Builds the filter for procedures, lines and arrays.
fn inference_filter(arguments: &InferArguments) -> anyhow::Result<InferenceFilter> {
    ensure!(arguments.lines.is_none() || names_one_file(arguments), "--lines needs exactly one file");
    let InferArguments { procedure, lines, array, .. } = arguments;
    Ok(InferenceFilter { procedure: procedure.clone(), lines: lines.clone(), array: array.clone() })
}

/// Applies the insertions to a file in the way that `InferMode` selects.
fn apply_insertions(
    task: &InferTask,
    view: &FileView<'_>,
    result: &InferOutcome,
    outcome: &mut FileOutcome<InferenceCounts>,
) -> anyhow::Result<()> {
    if task.mode == InferMode::Report {
        if task.is_digest {
            outcome.diff_or_text = digest_line(view.path(), result).into_bytes();
        }
        return Ok(());
    }
    let (path, bytes) = (view.path(), view.bytes());
    let insertions = result.insertions.as_slice();
    if !result.blocking_rules.is_empty() {
        let codes = result.blocking_rules.join(", ");
        outcome.notes.push(format!("'{}' was not modified: its specifications have errors ({codes})", path.display()));
    }
    let new_text = edited_text(view, insertions)?;
    let is_left_to_the_end = task.mode == InferMode::InPlace && !view.project().includers(path).is_empty();
    match &task.mode {
        InferMode::InPlace if insertions.is_empty() => {}
        InferMode::InPlace if is_left_to_the_end => {
            let (path, bytes, insertions) = (path.to_path_buf(), bytes.to_vec(), insertions.to_vec());
            task.write_at_end(IncludedInsertions { path, bytes, insertions });
        }
        InferMode::InPlace => edit::write_atomically(path, bytes, &new_text)?,
        InferMode::Diff => outcome.diff_or_text = edit::unified_diff(path, bytes, &new_text),
        InferMode::Filter => outcome.diff_or_text.clone_from(&new_text),
        InferMode::Copy(folder) => write_copy(&copy_path(folder, path), &new_text)?,
        InferMode::Report => {}
    }
    if !is_left_to_the_end {
        task.record_insertions(path, insertions, outcome);
    }
    result.included.iter().try_for_each(|included_file| apply_included_insertions(task, view, included_file, outcome))
}

/// Applies the insertions to an included file in the way that `InferMode` selects.
fn apply_included_insertions(
    task: &InferTask,
    view: &FileView<'_>,
    included_file: &IncludedInsertions,
    outcome: &mut FileOutcome<InferenceCounts>,
) -> anyhow::Result<()> {
    let IncludedInsertions { path, bytes, insertions } = included_file;
    let new_text = edit::apply_insertions(bytes, insertions);
    if !view.is_same_program_with(path, &new_text) {
        bail!("'{}' was not modified: the insertion would change the program (please report this)", path.display());
    }
    match &task.mode {
        InferMode::InPlace => {
            task.write_at_end(included_file.clone());
            return Ok(());
        }
        InferMode::Diff => outcome.diff_or_text.extend(edit::unified_diff(path, bytes, &new_text)),
        InferMode::Copy(folder) => write_copy(&copy_path(folder, path), &new_text)?,
        InferMode::Filter | InferMode::Report => return Ok(()),
    }
    task.record_insertions(path, insertions, outcome);
    Ok(())
}

/// Returns the text with the lines inserted, after checking that it is the same program and that removing the lines
/// restores the original.
fn edited_text(view: &FileView<'_>, insertions: &[LineInsertion]) -> anyhow::Result<Vec<u8>> {
    let (path, bytes) = (view.path(), view.bytes());
    let new_text = edit::apply_insertions(bytes, insertions);
    if insertions.is_empty() {
        return Ok(new_text);
    }
    let same_program = view.is_same_program(&new_text);
    if !same_program || edit::without_insertions(&new_text, insertions).as_deref() != Some(bytes) {
        bail!("'{}' was not modified: the insertion would change the program (please report this)", path.display());
    }
    Ok(new_text)
}

/// Returns the path of a file's copy below `folder`. The file's path relative to the working directory is appended, or
/// else its whole path without `..`.
fn copy_path(folder: &Path, path: &Path) -> PathBuf {
    let working_directory = std::env::current_dir().unwrap_or_default();
    let relative_path = path.strip_prefix(&working_directory).unwrap_or(path);
    let names = relative_path.components().filter(|component| matches!(component, Component::Normal(_)));
    folder.join(names.collect::<PathBuf>())
}

fn write_copy(path: &Path, text: &[u8]) -> anyhow::Result<()> {
    if let Some(parent) = path.parent() {
        let result = edit::refuse_escaping_links(parent).and_then(|()| fs::create_dir_all(parent));
        result.with_context(|| format!("'{}' could not be created", parent.display()))?;
    }
    edit::write_new(path, text).with_context(|| format!("'{}' could not be written", path.display()))
}

/// Fails if two files would get the same copy, or if a copy would overwrite its original.
fn refuse_clashes(folder: &Path, files: &[PathBuf]) -> anyhow::Result<()> {
    let mut originals: HashMap<PathBuf, &PathBuf> = HashMap::new();
    for file in files {
        let copy = copy_path(folder, file);
        if copy.exists() && copy.canonicalize().ok() == file.canonicalize().ok() {
            bail!("--output '{}' would overwrite '{}' itself", folder.display(), file.display());
        }
        if let Some(other_file) = originals.insert(copy, file) {
            bail!("--output would write '{}' and '{}' to the same file", other_file.display(), file.display());
        }
    }
    Ok(())
}
