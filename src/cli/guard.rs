//! `camfort-rs guard`: compares a program with an older version, or writes a lock file for a later comparison.

use std::collections::HashMap;
use std::io;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::edit::{LineChange, NewFile, refuse_escaping_links};
use camfort_diagnostics::{Contents, Document, Finding, FindingCounts, Output, Report, Severity};
use camfort_project::workspace::discovery::{self, Exclusions};
use camfort_project::workspace::program::{Program, Versions};
use camfort_project::workspace::{Driver, Project, SourceRoots, files};
use camfort_source::SourceTexts;
use camfort_stencil::CheckOptions;
use camfort_stencil::guard::base::{self, Base};
use camfort_stencil::guard::{
    self, ArrayFindings, GuardOptions, GuardOutcome, ProgramComparison, ProgramRecorder, Recorded, Sides, fixes, lock,
};
use clap::Args;

use super::Exit;
use super::arguments::{ExcludeArguments, OutputArguments, PathArguments, SourceArguments};
use super::run::{self, OutputSettings};
use super::settings::Settings;
use super::terminal::{Progress, Terminal};
use crate::RULES;

/// The examples at the end of `camfort-rs guard --help`.
pub(super) const GUARD_EXAMPLES: &str = "\
Examples:
  camfort-rs guard --base main src/         find array uses that this branch forgot to update
  camfort-rs guard --base ../v1.2 .         compare with another directory
  camfort-rs guard --save arrays.lock src/  record the arrays and their uses in a lock file
  camfort-rs guard --base arrays.lock src/  compare with that lock file later
  camfort-rs guard --base main --fix src/   update the specifications to the new layouts

Exit status: 0 no error found, 1 a use is stale or changed unexpectedly, 2 the run itself failed.";

/// Arguments of `guard`.
#[derive(Args, Debug)]
pub(super) struct GuardArguments {
    /// Files, or directories to search for Fortran files [default: .]
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Compare with this directory, lock file or git revision (a tag, a branch, `HEAD~3`); the repository is the one
    /// that contains the first path
    #[arg(long, value_name = "DIR|LOCK|REV", required_unless_present_any = ["save", "show_settings"])]
    pub base: Option<String>,
    /// Record every array and its uses in a lock file, for a later comparison
    #[arg(long, value_name = "FILE", conflicts_with_all = ["base", "fix", "diff"])]
    pub save: Option<PathBuf>,
    /// Update specification comments and region variables to the new layouts; code is never modified
    #[arg(long, group = "mode")]
    pub fix: bool,
    /// Print the changes of --fix as a unified diff, without modifying any file
    #[arg(long, group = "mode")]
    pub diff: bool,
    #[command(flatten)]
    pub exclude: ExcludeArguments,

    #[command(flatten)]
    pub source: SourceArguments,
    #[command(flatten)]
    pub output_options: OutputArguments,
}

impl GuardArguments {
    /// Returns the named paths, or the working directory.
    pub(super) fn paths(&self) -> Vec<PathBuf> {
        if self.paths.is_empty() { vec![PathBuf::from(".")] } else { self.paths.clone() }
    }
}

/// Runs the command.
pub(super) fn run(arguments: &GuardArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let paths = PathArguments {
        paths: arguments.paths(),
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
    let flags = run::flags(&paths, &arguments.source, options);
    let mut settings = run::settings(flags, &paths, &arguments.source)?;
    if let Some(base) = arguments.base.as_deref().map(Path::new).filter(|base| base.is_dir()) {
        refuse_escaping_links(base).with_context(|| format!("cannot read '{}'", base.display()))?;
        settings.source.roots = settings.source.roots.with_directory(base);
        let headers = &settings.source.headers;
        settings.source.headers = headers.below(&[headers.directories(), &[base.to_path_buf()]].concat());
    }
    if options.show_settings {
        terminal.print(settings.show().as_bytes())?;
        return Ok(Exit::Clean);
    }
    terminal.write_to(options.output_file.as_deref(), Some(settings.format.into()))?;
    settings.report_refused(terminal);
    let driver = Driver::new(options.jobs)?;
    let exclusions = Exclusions::new(&settings.exclude, &settings.exclude_below, None, settings.source.roots.clone())?;
    let found = discovery::find(&paths.paths, &exclusions);
    run::report_skipped(&found, options.verbose, terminal);
    for (path, reason) in &found.unreadable {
        terminal.note(&format!("error: cannot read '{}': {reason}", path.display()));
    }
    if found.files.is_empty() && found.unreadable.is_empty() {
        run::report_no_files(&found, terminal);
    }
    let all_read = found.unreadable.is_empty();
    let exit = match (&arguments.save, &arguments.base) {
        (Some(file), _) if found.files.is_empty() || !all_read => {
            bail!("'{}' was not written, because some paths could not be read", file.display())
        }
        (Some(file), _) => {
            let program = Program::beside(found.files, &settings.source, file);
            save(&driver, &settings, &program, file, options.quiet, terminal)?
        }
        (None, Some(name)) => {
            let (base, program) = base::open(name, &paths.paths, found.files, &settings.source, &exclusions)?;
            compare(&driver, arguments, &settings, base, program, terminal)?
        }
        (None, None) => bail!("either --base or --save is required"),
    };
    Ok(if all_read { exit } else { Exit::Failure })
}

/// Writes the lock file.
fn save(
    driver: &Driver,
    settings: &Settings,
    program: &Program,
    file: &Path,
    quiet: bool,
    terminal: &mut Terminal,
) -> anyhow::Result<Exit> {
    let looks = 2 * program.files.len();
    let (recorded, _) = with_recorder(driver, settings, looks, quiet, |mut recorder| recorder.program(program));
    recorded.failures.iter().for_each(|failure| terminal.note(&format!("error: {failure}")));
    if !recorded.failures.is_empty() {
        bail!("'{}' was not written, because some files could not be read", file.display());
    }
    let write = || {
        let mut new = NewFile::begin(file)?;
        lock::write(&recorded.snapshot, &mut files::LimitedWriter::new(&mut new))?;
        new.finish()
    };
    write().map_err(|error| {
        let what = match error.kind() {
            io::ErrorKind::FileTooLarge => "cannot be written (--base also accepts a git revision)",
            _ => "cannot be written",
        };
        anyhow::Error::new(error).context(format!("'{}' {what}", file.display()))
    })?;
    if !quiet {
        let units = counted(recorded.snapshot.units.len(), "unit");
        let files = counted(program.files.len(), "file");
        terminal.note(&format!("{units} of {files} saved in {}", file.display()));
    }
    Ok(Exit::Clean)
}

/// Runs `record` with a `ProgramRecorder`, and shows a progress bar for `looks` file visits.
fn with_recorder<T>(
    driver: &Driver,
    settings: &Settings,
    looks: usize,
    quiet: bool,
    record: impl FnOnce(ProgramRecorder<'_>) -> T,
) -> T {
    let mut progress = Progress::new(looks, !quiet);
    let options = GuardOptions { paper: settings.stencils.paper, rules: RULES };
    let recorded = record(ProgramRecorder { driver, options, progress: &mut |files| progress.advance(files) });
    progress.finish();
    recorded
}

/// Compares the program with the older version that `--base` names, and reports the findings.
fn compare(
    driver: &Driver,
    arguments: &GuardArguments,
    settings: &Settings,
    base: Base,
    program: Program,
    terminal: &mut Terminal,
) -> anyhow::Result<Exit> {
    let quiet = arguments.output_options.quiet;
    let (mut sides, program) = match base {
        Base::Lock(snapshot) => {
            let looks = 2 * program.files.len();
            let (now, project) =
                with_recorder(driver, settings, looks, quiet, |mut recorder| recorder.program(&program));
            let before = Recorded { snapshot, ..Recorded::default() };
            (Sides { before, now, project, unchanged: 0 }, program)
        }
        Base::Program(before) => {
            let versions = Versions { before: *before, now: program };
            let looks = 3 * (versions.before.files.len() + versions.now.files.len());
            let sides = with_recorder(driver, settings, looks, quiet, |mut recorder| recorder.versions(&versions));
            (sides, versions.now)
        }
    };
    let failures: Vec<&String> = sides.before.failures.iter().chain(&sides.now.failures).collect();
    failures.iter().for_each(|failure| terminal.note(&format!("error: {failure}")));
    let failures = failures.len();
    let options = CheckOptions { stencils: settings.stencils.clone(), ..CheckOptions::default() };
    let GuardOutcome { comparison, groups, comments, unused_allowances } =
        guard::examine(driver, &mut sides, &program, options);
    let edits = arguments.fix || arguments.diff;
    let contents = Contents::Findings;
    let output_settings =
        OutputSettings::new(&arguments.output_options, settings, contents, arguments.diff, arguments.fix)?;
    let fixed = match edits {
        true => Some(apply(driver, &sides.project, &comments, arguments.diff, terminal)?),
        false => None,
    };
    // A finding whose fix is applied or shown is not reported again.
    let mut reported: Vec<Finding> = comments.into_iter().filter(|finding| !edits || finding.fix.is_none()).collect();
    reported.extend(unused_allowances);
    let failed = failures > 0 || fixed.as_ref().is_some_and(|applied| applied.failed);
    let counts = report(groups, reported, &output_settings, &settings.source.roots, terminal)?;
    if !quiet {
        if let Some(applied) = &fixed {
            terminal.note(&edit_line(applied.files, arguments.diff));
        }
        // Guard has no findings that list the gaps, so the sentence must not refer to `-v`.
        terminal.lines(&sides.now.coverage.sentence(true));
        terminal.lines(&closing(&comparison, sides.unchanged));
    }
    if arguments.output_options.statistics {
        terminal.lines(&counts.table());
    }
    Ok(run::exit(failed, &counts, &settings.exit))
}

fn closing(comparison: &ProgramComparison, unchanged: usize) -> String {
    let text = guard::closing(comparison);
    match unchanged {
        0 => text,
        1 => format!("{text}\n1 file is unchanged and unaffected"),
        _ => format!("{text}\n{unchanged} files are unchanged and unaffected"),
    }
}

/// Applies or shows the fixes of findings. A file that cannot be written is reported, and the others are still written.
fn apply(
    driver: &Driver,
    project: &Project,
    comments: &[Finding],
    only_show: bool,
    terminal: &mut Terminal,
) -> anyhow::Result<EditedFiles> {
    let mut applied = EditedFiles::default();
    let change = |(path, changes): &(PathBuf, Vec<LineChange>)| fixes::rewrite(project, path, changes, only_show);
    let ended = driver.each(&fixes::changes(comments), change, |shown| {
        let printed = match shown {
            Ok(shown) => {
                applied.files += 1;
                terminal.print(&shown)
            }
            Err(error) => {
                applied.failed = true;
                terminal.note(&format!("error: {error:#}"));
                Ok(())
            }
        };
        printed.map_or_else(ControlFlow::Break, ControlFlow::Continue)
    });
    ended.map_or(Ok(applied), |error| Err(error.into()))
}

/// The result of editing the files.
#[derive(Default)]
struct EditedFiles {
    /// The number of files that were, or would be, changed.
    files: usize,
    /// Whether some file could not be changed.
    failed: bool,
}

/// Formats the summary of the edits.
fn edit_line(files: usize, only_show: bool) -> String {
    match (files, only_show) {
        (0, _) => "no specification to rewrite".to_owned(),
        (_, true) => format!("{} would be rewritten", counted(files, "file")),
        (_, false) => format!("{} rewritten", counted(files, "file")),
    }
}

/// Prints the findings, grouped by array.
fn report(
    groups: Vec<ArrayFindings>,
    comments: Vec<Finding>,
    output_settings: &OutputSettings,
    roots: &SourceRoots,
    terminal: &mut Terminal,
) -> anyhow::Result<FindingCounts> {
    let mut printer = FindingPrinter {
        output: &output_settings.output,
        roots,
        texts: HashMap::new(),
        counts: FindingCounts::default(),
    };
    let mut document = Document::new(&output_settings.output, output_settings.contents);
    terminal.print(document.head().as_bytes())?;
    // Each array's change is the heading of its findings, unless only errors are wanted.
    let of_heading = Output {
        lowest_severity: match output_settings.output.lowest_severity {
            Severity::Error => Severity::Error,
            _ => Severity::Note,
        },
        ..output_settings.output.clone()
    };
    for ArrayFindings { heading, uses, is_harmless } in groups {
        let output = if is_harmless { printer.output } else { &of_heading };
        let mut text = printer.report(output, heading.into_iter().collect(), &mut document)?;
        text.push_str(&printer.report(printer.output, uses, &mut document)?);
        output_settings.print(&text, terminal)?;
        if terminal.output_closed() {
            break;
        }
    }
    let text = printer.report(printer.output, comments, &mut document)?;
    output_settings.print(&text, terminal)?;
    document.tail(|text| output_settings.print(text, terminal))?;
    Ok(printer.counts)
}

/// A printer of findings, with the source texts that they quote.
struct FindingPrinter<'m> {
    output: &'m Output,
    /// The directories from which text may be quoted. A lock file can place a finding in any file.
    roots: &'m SourceRoots,
    texts: HashMap<PathBuf, SourceTexts>,
    counts: FindingCounts,
}

impl FindingPrinter<'_> {
    fn report(&mut self, output: &Output, findings: Vec<Finding>, document: &mut Document) -> io::Result<String> {
        let mut text = String::new();
        for finding in findings {
            let path = finding.location.path.clone();
            let read = || self.roots.enclose(&path).then(|| files::read(&path).ok()).flatten().unwrap_or_default();
            let texts = self.texts.entry(path.clone()).or_insert_with(|| SourceTexts::new(path.clone(), read()));
            let emitted = document.add(output.render(Report::of_findings(&path, Some(texts), vec![finding])))?;
            emitted.findings.iter().for_each(|finding| self.counts.add(finding));
            text.push_str(&emitted.text);
        }
        Ok(text)
    }
}
