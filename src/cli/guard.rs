//! `camfort-rs guard`: compares a program with an older version.

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::edit::{self, LineChange, refuse_escaping_links};
use camfort_diagnostics::{Contents, Document, Finding, FindingCounts, Output, Report, Severity};
use camfort_guard::base;
use camfort_guard::results::{self, ProcedureResult, ResultComparer, ResultProgress, Verdict};
use camfort_guard::{
    ArrayFindings, GuardOptions, GuardOutcome, ProgramComparison, ProgramRecorder, RecordedVersions, comments,
};
use camfort_project::workspace::discovery;
use camfort_project::workspace::program::Versions;
use camfort_project::workspace::revision::{self, Revision};
use camfort_project::workspace::{Driver, Project, SourceOptions};
use camfort_source::SourceTexts;
use camfort_stencil::CheckOptions;
use clap::{Args, ValueEnum};

use super::Exit;
use super::arguments::{ExcludeArguments, OutputArguments, PathArguments, SourceArguments};
use super::fixing::{FileFixes, FixScope};
use super::run::{self, OutputSettings};
use super::settings::Settings;
use super::terminal::{Progress, Terminal};
use crate::RULES;

pub(super) const GUARD_EXAMPLES: &str = "\
Examples:
  camfort-rs guard                          compare with the last commit
  camfort-rs guard --staged                 check the next commit, as a hook does
  camfort-rs guard --base main src/         show changed reads and ranges, and stale uses
  camfort-rs guard --base main --same-results
                                            also run both versions of each changed procedure
  camfort-rs guard --base ../v1.2 .         compare with another directory
  camfort-rs guard --base main --fix src/   update the specifications to the new layouts
  camfort-rs guard --base main --diff --fix-code
                                            show the new subscripts of the stale uses as a diff

Exit status: 0 no error found, 1 an error such as a stale use, 2 the run itself failed.";

/// The maximum number of times that the code is repaired. A use inside the subscripts of another needs its own round.
const MAX_REPAIR_ROUNDS: usize = 4;

/// The meanings of "the same results".
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Sameness {
    /// The same bits (the default)
    Bitwise,
    /// The same in exact arithmetic, however they are rounded
    Algebraic,
}

/// Arguments of `guard`.
#[derive(Args, Debug)]
pub(super) struct GuardArguments {
    /// Files, or directories to search for Fortran files [default: .]
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Compare with this directory or git revision (a tag, a branch, `HEAD~3`); the repository is the one that
    /// contains the first path
    #[arg(long, value_name = "DIR|REV", default_value = "HEAD")]
    pub base: String,
    /// Compare the files that are staged in git, and not those in the work tree
    #[arg(long, conflicts_with = "fix")]
    pub staged: bool,
    /// Run both versions of each changed procedure on invented inputs, and compare their results
    #[arg(long, value_name = "HOW", num_args = 0..=1, require_equals = true, default_missing_value = "bitwise")]
    same_results: Option<Sameness>,
    /// Apply fixes; by default, only update specification comments to the new layouts
    #[arg(long, group = "mode")]
    pub fix: bool,
    /// Show the fixes as a diff, without modifying any file
    #[arg(long, group = "mode")]
    pub diff: bool,
    /// With --fix or --diff, also move and shift the subscripts of stale uses; review the result
    #[arg(long, requires = "mode")]
    pub fix_code: bool,
    #[command(flatten)]
    pub exclude: ExcludeArguments,

    #[command(flatten)]
    pub source: SourceArguments,
    #[command(flatten)]
    pub output_options: OutputArguments,
}

pub(super) fn run(arguments: &GuardArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let paths = PathArguments {
        paths: if arguments.paths.is_empty() { vec![PathBuf::from(".")] } else { arguments.paths.clone() },
        stdin_filename: None,
        show_files: false,
        isolated: false,
        no_cache: true,
        exclude: arguments.exclude.clone(),
    };
    if paths.reads_stdin()? {
        bail!("guard compares files, and cannot read standard input");
    }
    let options = &arguments.output_options;
    let flags = run::common_flags(&paths, &arguments.source, options);
    let (named_paths, config) = (paths.named_paths(), &arguments.source.config);
    let staged = arguments.staged.then(|| revision::read_staged(&paths.paths[0])).transpose()?;
    let mut settings = Settings::load_from(staged.as_ref(), &named_paths, flags.clone(), config)?;
    let base = Path::new(&arguments.base);
    if base.is_dir() {
        refuse_escaping_links(base).with_context(|| format!("cannot read '{}'", base.display()))?;
        settings.source.roots = settings.source.roots.with_directory(base);
        let headers = &settings.source.headers;
        settings.source.headers = headers.with_directories(&[headers.directories(), &[base.to_path_buf()]].concat());
    }
    if options.show_settings {
        terminal.print(settings.to_toml().as_bytes())?;
        return Ok(Exit::Clean);
    }
    terminal.set_output(options.output_file.as_deref(), Some(settings.format.into()))?;
    settings.report_warnings(terminal);
    let driver = Driver::new(options.jobs)?;
    let exclusions = settings.exclusions(None)?;
    let discovery = discovery::find(&paths.paths, &exclusions);
    run::report_skipped(&discovery, options.verbose, terminal);
    for (path, reason) in &discovery.unreadable {
        terminal.note(&format!("error: cannot read '{}': {reason}", path.display()));
    }
    if discovery.files.is_empty() && discovery.unreadable.is_empty() {
        run::report_no_files(&discovery, terminal);
    }
    let old_options = |base: &Revision| settings.for_base(base, &named_paths, flags.clone(), config).source;
    let options = (&settings.source, &old_options as &dyn Fn(&Revision) -> SourceOptions);
    let versions = base::open_base(&arguments.base, &paths.paths, discovery.files, staged, options, &exclusions)?;
    let other_files = arguments.same_results.map(|_| versions.other_files(base, &paths.paths, &exclusions));
    let exit = compare(&driver, arguments, &settings, (versions, other_files.unwrap_or_default()), terminal)?;
    Ok(if discovery.unreadable.is_empty() { exit } else { Exit::Failure })
}

/// Compares the program with the older version that `--base` names, and reports the findings. `other_files` are the
/// files of each version that were not named, but that a run of a procedure may need.
fn compare(
    driver: &Driver,
    arguments: &GuardArguments,
    settings: &Settings,
    (mut versions, other_files): (Versions, [Vec<PathBuf>; 2]),
    terminal: &mut Terminal,
) -> anyhow::Result<Exit> {
    let quiet = arguments.output_options.quiet;
    let output_settings =
        OutputSettings::new(&arguments.output_options, settings, Contents::Findings, arguments.diff, arguments.fix)?;
    let (mut recordings, mut outcome) = record_and_compare(driver, settings, &versions, quiet);
    // The repairs stay in memory until the comments have been updated for the repaired code.
    let mut edited_files = EditedFiles::default();
    for _ in 0..MAX_REPAIR_ROUNDS {
        if !arguments.fix_code || !edited_files.repair(&recordings.project, &outcome.groups, &output_settings.output)? {
            break;
        }
        let texts = edited_files.texts.clone();
        versions.new.options.files =
            versions.new.options.files.with_overlay(move |path| Some(texts.get(path)?.new.clone()));
        (recordings, outcome) = record_and_compare(driver, settings, &versions, quiet);
    }
    let mut results = None;
    if let Some(sameness) = arguments.same_results {
        let comparer = ResultComparer {
            driver,
            versions: &versions,
            other_files: &other_files,
            comparison: &outcome.comparison,
            assumptions: &settings.assumptions,
        };
        let accepted = if let Sameness::Algebraic = sameness { Verdict::SameUpToRounding } else { Verdict::Same };
        outcome.add_results(
            results.insert(run_procedures(&comparer, quiet)?),
            accepted,
            &mut recordings.new.suppressions,
        );
    }
    let failures: Vec<&String> = recordings.old.failures.iter().chain(&recordings.new.failures).collect();
    failures.iter().for_each(|failure| terminal.note(&format!("error: {failure}")));
    let GuardOutcome {
        comparison,
        groups,
        footprints: mut footprint_findings,
        comments: comment_findings,
        results: result_findings,
        unused_suppressions,
    } = outcome;
    let has_pending_repairs = arguments.diff && !edited_files.texts.is_empty();
    let is_editing = arguments.fix || arguments.diff;
    if is_editing {
        edited_files.update_comments(driver, &recordings.project, &comment_findings);
        edited_files.write(&output_settings, terminal)?;
    }
    // A finding whose fix is applied or shown is not reported again.
    let mut findings: Vec<Finding> =
        comment_findings.into_iter().filter(|finding| !is_editing || finding.fix.is_none()).collect();
    findings.extend(unused_suppressions);
    let has_failed = !failures.is_empty() || !edited_files.errors.is_empty();
    footprint_findings.extend(result_findings);
    let counts = report(
        groups,
        [footprint_findings, findings],
        results.as_deref(),
        &output_settings,
        &versions.new.options,
        terminal,
    )?;
    if !quiet {
        if is_editing {
            terminal.note(&edit_summary(edited_files.texts.len(), arguments));
        }
        // Guard has no findings that list the gaps, so the sentence must not refer to `-v`.
        terminal.print_to_stderr(&recordings.new.coverage.summary(true));
        terminal.print_to_stderr(&closing_lines(&comparison, recordings.unaffected_files, results.as_deref()));
    }
    if arguments.output_options.statistics {
        terminal.print_to_stderr(&counts.table());
    }
    // With `--diff`, the stale uses are not listed but are still in the files.
    Ok(match run::exit_status(has_failed, &counts, &settings.exit) {
        Exit::Clean if has_pending_repairs && !settings.exit.exit_zero => Exit::Findings,
        exit => exit,
    })
}

/// Records both versions and compares them.
fn record_and_compare(
    driver: &Driver,
    settings: &Settings,
    versions: &Versions,
    quiet: bool,
) -> (RecordedVersions, GuardOutcome) {
    let mut progress = Progress::new(3 * (versions.old.files.len() + versions.new.files.len()), !quiet);
    let options = GuardOptions { paper: settings.stencils.paper, rules: RULES };
    let mut recordings =
        ProgramRecorder { driver, options, progress: &mut |files| progress.advance(files) }.record_with_base(versions);
    progress.finish();
    let options = CheckOptions { stencils: settings.stencils.clone(), ..CheckOptions::default() };
    let outcome = camfort_guard::compare_versions(driver, &mut recordings, &versions.new, options);
    (recordings, outcome)
}

fn run_procedures(comparer: &ResultComparer<'_>, quiet: bool) -> anyhow::Result<Vec<ProcedureResult>> {
    let mut progress = Progress::new(0, !quiet);
    let results = comparer.compare(&mut |event| match event {
        ResultProgress::Planned(procedures) => progress.extend(procedures),
        ResultProgress::Finished => progress.advance(1),
    });
    progress.finish();
    results
}

/// Returns the lines that say what was compared.
fn closing_lines(
    comparison: &ProgramComparison,
    unchanged_count: usize,
    results: Option<&[ProcedureResult]>,
) -> String {
    let mut lines = vec![camfort_guard::closing_text(comparison)];
    match unchanged_count {
        0 => {}
        1 => lines.push("1 file is unchanged and unaffected".to_owned()),
        _ => lines.push(format!("{unchanged_count} files are unchanged and unaffected")),
    }
    lines.extend_from_slice(&comparison.footprints.renamings);
    if let Some(results) = results {
        lines.push(results::closing_text(results));
    } else if !comparison.footprints.changes.is_empty() {
        let units = counted(comparison.footprints.changes.len(), "changed unit");
        lines.push(format!("reads, ranges and stencil formulas compared in {units}; pointwise formulas are not"));
    }
    lines.join("\n")
}

/// The text of a file before and after all fixes.
#[derive(Clone)]
struct EditedText {
    old: Vec<u8>,
    new: Vec<u8>,
}

/// The files that the fixes change.
#[derive(Default)]
struct EditedFiles {
    texts: BTreeMap<PathBuf, EditedText>,
    /// The reasons why some files could not be changed. The other files are still written.
    errors: Vec<anyhow::Error>,
}

impl EditedFiles {
    fn add(&mut self, path: &Path, text: EditedText) {
        self.texts
            .entry(path.to_owned())
            .and_modify(|existing_text| existing_text.new.clone_from(&text.new))
            .or_insert(text);
    }

    /// Applies the replacements of the findings that the user would see. Returns whether any text changed.
    fn repair(&mut self, project: &Project, groups: &[ArrayFindings], output: &Output) -> anyhow::Result<bool> {
        let uses = groups.iter().flat_map(|group| &group.uses);
        let mut stale_uses: Vec<Finding> = uses.filter(|finding| finding.replacement().is_some()).cloned().collect();
        output.levels.apply(&mut stale_uses);
        stale_uses.retain(|finding| finding.severity >= output.lowest_severity.min(Severity::Warning));
        // A use inside subscripts is repaired before these subscripts move.
        stale_uses.sort_by_cached_key(|finding| (finding.location.path.clone(), finding.location.end));
        let mut is_changed = false;
        for findings in stale_uses.chunk_by(|left, right| left.location.path == right.location.path) {
            let view = project.read(&findings[0].location.path)?;
            let check = |text: &[u8]| view.with_text(text.to_vec()).front_end_findings();
            let fixes = FileFixes::new(FixScope::Code, &view, findings, &check);
            if !fixes.lines.is_empty() {
                self.add(view.path(), EditedText { old: view.bytes().to_vec(), new: fixes.applied_to(&view)? });
                is_changed = true;
            }
        }
        Ok(is_changed)
    }

    /// Applies the fixes of the findings about specification comments.
    fn update_comments(&mut self, driver: &Driver, project: &Project, findings: &[Finding]) {
        let changes = comments::changes_by_file(findings);
        let rewrite = |(path, changes): &(PathBuf, Vec<LineChange>)| {
            let view = project.read(path)?;
            Ok(EditedText { old: view.bytes().to_vec(), new: comments::rewritten_text(&view, changes)? })
        };
        for ((path, _), text) in changes.iter().zip(driver.map(&changes, rewrite)) {
            match text {
                Ok(text) => self.add(path, text),
                Err(error) => self.errors.push(error),
            }
        }
    }

    /// Writes the files if the settings ask for that, and prints the changes and the errors.
    fn write(&mut self, settings: &OutputSettings, terminal: &mut Terminal) -> io::Result<()> {
        if settings.writes_files {
            self.texts.retain(|path, EditedText { old, new }| {
                edit::write_atomically(path, old, new).map_err(|error| self.errors.push(error.into())).is_ok()
            });
        }
        self.errors.iter().for_each(|error| terminal.note(&format!("error: {error:#}")));
        let mut diffed_files = self.texts.iter().filter(|_| settings.output.format.is_human_readable());
        diffed_files.try_for_each(|(path, EditedText { old, new })| terminal.print(&edit::unified_diff(path, old, new)))
    }
}

fn edit_summary(files: usize, arguments: &GuardArguments) -> String {
    match files {
        0 if arguments.fix_code => "nothing to rewrite".to_owned(),
        0 => "no specification to rewrite".to_owned(),
        _ if arguments.diff => format!("{} would be rewritten", counted(files, "file")),
        _ => format!("{} rewritten", counted(files, "file")),
    }
}

/// Prints the findings, grouped by array.
fn report(
    groups: Vec<ArrayFindings>,
    [footprint_findings, comment_findings]: [Vec<Finding>; 2],
    results: Option<&[ProcedureResult]>,
    output_settings: &OutputSettings,
    source: &SourceOptions,
    terminal: &mut Terminal,
) -> anyhow::Result<FindingCounts> {
    let output = &output_settings.output;
    let mut printer = FindingPrinter { source, texts: HashMap::new(), counts: FindingCounts::default() };
    let mut document = Document::new(output, output_settings.contents);
    terminal.print(document.head().as_bytes())?;
    // Each array's change and the changed reads and ranges are notes, but are shown unless only errors are wanted.
    let lowest_severity = if output.lowest_severity == Severity::Error { Severity::Error } else { Severity::Note };
    let with_notes = Output { lowest_severity, ..output.clone() };
    for ArrayFindings { heading, uses, is_harmless, .. } in groups {
        let heading_output = if is_harmless { output } else { &with_notes };
        let mut text = printer.report(heading_output, heading.into_iter().collect(), &mut document)?;
        text.push_str(&printer.report(output, uses, &mut document)?);
        output_settings.print(&text, terminal)?;
        if terminal.is_output_closed() {
            break;
        }
    }
    let mut text = printer.report(&with_notes, footprint_findings, &mut document)?;
    text.push_str(&printer.report(output, comment_findings, &mut document)?);
    if let Some(results) = results {
        text.push_str(&document.add_list("result", &Vec::from_iter(results.iter().map(ProcedureResult::record))));
        document.set_closing(&results::closing_text(results));
    }
    output_settings.print(&text, terminal)?;
    document.print_tail(|text| output_settings.print(text, terminal))?;
    Ok(printer.counts)
}

/// A printer of findings, with the source texts that they quote.
struct FindingPrinter<'m> {
    /// The source of the texts. Only its roots may be quoted.
    source: &'m SourceOptions,
    texts: HashMap<PathBuf, SourceTexts>,
    counts: FindingCounts,
}

impl FindingPrinter<'_> {
    fn report(&mut self, output: &Output, findings: Vec<Finding>, document: &mut Document) -> io::Result<String> {
        let mut text = String::new();
        for finding in findings {
            let path = finding.location.path.clone();
            let read = || {
                if self.source.roots.contains(&path) {
                    self.source.files.read(&path).unwrap_or_default()
                } else {
                    Vec::new()
                }
            };
            let texts = self.texts.entry(path.clone()).or_insert_with(|| SourceTexts::new(path.clone(), read()));
            let emitted_file = document.add(output.render(Report::from_findings(&path, Some(texts), vec![finding])))?;
            emitted_file.findings.iter().for_each(|finding| self.counts.add(finding));
            text.push_str(&emitted_file.text);
        }
        Ok(text)
    }
}
