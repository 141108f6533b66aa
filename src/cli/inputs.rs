//! `camfort-rs inputs PATH…`: prints reading plans, or validates data files against them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, bail};
use clap::Args;

use super::Exit;
use super::arguments::{OutputArguments, PathArguments, SourceArguments};
use super::flags::Flags;
use super::narrowing::FindingFilter;
use super::run::{self, FileOutcome, OutputSettings, Task};
use super::settings::Settings;
use super::summary::Summary;
use super::terminal::Terminal;
use crate::analysis::Session;
use crate::analysis::inputs::{
    DataPath, InputOptions, Inputs, Plan, check, data_path, files, findings, is_known, plan_text, reads_nothing, split,
};
use crate::diagnostics::{Contents, Document, Finding, FindingCounts, Format, Location, Report};
use crate::source::SourceTexts;
use crate::workspace::FileView;
use crate::workspace::files;

/// The end of the help of `inputs`.
pub const INPUTS_EXAMPLES: &str = "\
Examples:
  camfort-rs inputs src/main.f90                        show the input that the program expects
  camfort-rs inputs --check run.nml src/                validate a data file
  camfort-rs inputs --check '*=in.txt' --check 10=grades.txt src/
                                                        name the units; '*' is standard input
  camfort-rs inputs --approximate src/main.f90          also show partly known conditions
  camfort-rs inputs --format json src/main.f90 > plan.json
  camfort-rs inputs --plan plan.json --check run.nml    validate without the sources

Exit status: 0 no error found, 1 an error in the data, 2 the run itself failed.";

/// The maximum size of a data file whose lines are quoted.
const MAX_QUOTED: u64 = 8 << 20;

/// Arguments of `inputs`.
#[derive(Args, Debug)]
pub struct InputsArguments {
    #[command(flatten)]
    pub paths: PathArguments,

    /// Validate a data file against the reading plan. NAME is a unit number, `*` for standard input, or the FILE= value
    /// of the OPEN statement. Omit NAME if the program reads only one file, or only one with this name
    #[arg(long, value_name = "[NAME=]FILE")]
    pub check: Vec<String>,
    /// Load the reading plan from a file written by `--format json`, instead of analysing sources
    #[arg(long, value_name = "FILE", requires = "check")]
    pub plan: Option<PathBuf>,
    /// Also show partly known conditions, and warn about data for READ statements that may not be reached
    #[arg(long, conflicts_with = "plan")]
    pub approximate: bool,

    #[command(flatten)]
    pub source: SourceArguments,
    #[command(flatten)]
    pub output_options: OutputArguments,
}

/// The task that is run on each file.
#[derive(Debug)]
struct InputsTask {
    check: Vec<String>,
    options: InputOptions,
    is_json: bool,
    output_settings: OutputSettings,
    /// Whether a program reads the data files that were named.
    is_data_read: AtomicBool,
    /// Whether programs that read nothing are listed.
    is_verbose: bool,
    /// The number of programs that read nothing, and the text for one of them.
    silent: Mutex<(usize, String)>,
    /// The unchecked parts of the data files.
    unchecked: Mutex<Unchecked>,
}

impl Task for InputsTask {
    type Analysis = Inputs;
    type Counts = ();

    /// Data files are not among the recorded inputs of a run.
    fn is_repeatable(&self) -> bool {
        false
    }

    fn options(&self) -> InputOptions {
        self.options.clone()
    }

    fn act(
        &self,
        session: &Session<'_, Inputs>,
        view: &FileView<'_>,
        _: &FindingFilter<'_, Inputs>,
    ) -> FileOutcome<()> {
        let plans = session.analyse(view).plans;
        let mut outcome = FileOutcome { summary: Summary::new(view, ()), ..FileOutcome::default() };
        if self.check.is_empty() {
            for plan in &plans {
                if !self.is_json && !self.is_verbose && reads_nothing(plan) {
                    if let Ok(mut silent) = self.silent.lock() {
                        *silent = (silent.0 + 1, self.written(view.path(), plan));
                    }
                    continue;
                }
                outcome.data.extend(self.written(view.path(), plan).into_bytes());
            }
            outcome.report = self.output_settings.output.render(Report::of_findings(view.path(), None, Vec::new()));
            return outcome;
        }
        let (mut found, mut texts) = (Vec::new(), None);
        for plan in &plans {
            match checked(plan, &self.check) {
                Ok(Some(DataFindings { findings, texts: of, unchecked })) => {
                    self.unchecked.lock().unwrap_or_else(PoisonError::into_inner).extend(unchecked);
                    self.is_data_read.store(true, Ordering::Relaxed);
                    found.extend(findings);
                    texts = texts.or(of);
                }
                Ok(None) if reads_nothing(plan) && !self.is_verbose => {}
                // One of several programs may read other files.
                Ok(None) => outcome.notes.push(format!(
                    "the program in '{}' was skipped: {}",
                    view.path().display(),
                    known(plan)
                )),
                Err(error) => {
                    self.is_data_read.store(true, Ordering::Relaxed);
                    outcome.failures.push(format!("{error:#}"));
                }
            }
        }
        outcome.report = self.output_settings.output.render(Report::of_findings(view.path(), texts.as_ref(), found));
        outcome
    }

    fn output_settings(&self) -> &OutputSettings {
        &self.output_settings
    }

    fn finish(&self) -> FileOutcome<()> {
        let mut outcome = FileOutcome::default();
        if let Ok(silent) = self.silent.lock() {
            outcome.data = match &*silent {
                (0, _) => Vec::new(),
                (1, text) => text.clone().into_bytes(),
                (count, _) => format!("{count} programs read nothing\n").into_bytes(),
            };
        }
        if !self.check.is_empty() && !self.is_data_read.load(Ordering::Relaxed) {
            outcome
                .failures
                .push(format!("none of the programs reads {}, so nothing was checked", self.check.join(", ")));
        }
        outcome
    }

    fn closing(&self, summary: &Summary<()>, failed: bool) -> String {
        let unchecked = self.unchecked.lock().unwrap_or_else(PoisonError::into_inner);
        if self.check.is_empty() || failed {
            String::new()
        } else {
            closing(&summary.findings, &unchecked, self.options.approximate)
        }
    }
}

impl InputsTask {
    /// Formats a plan for printing.
    fn written(&self, path: &Path, plan: &Plan) -> String {
        if self.is_json {
            return serde_json::to_string_pretty(plan).map_or(String::new(), |text| text + "\n");
        }
        let name = if plan.program.is_empty() { String::new() } else { format!("program {}  ", plan.program) };
        format!("{name}{}\n{}", path.display(), plan_text(plan))
    }
}

/// Data files, each with the first line that was not checked.
type Unchecked = BTreeSet<(PathBuf, u32)>;

/// Returns the closing sentences of a run. They mention unchecked data, so that silence is not mistaken for success.
fn closing(findings: &FindingCounts, unchecked: &Unchecked, is_approximate: bool) -> String {
    let mut text = match findings.sentence() {
        sentence if !sentence.is_empty() => format!("{sentence}\n"),
        _ if unchecked.is_empty() => "no problems found in the data\n".to_owned(),
        _ => String::new(),
    };
    for (path, line) in unchecked {
        let hint = if *line == 1 && !is_approximate { " (--approximate assumes that it does)" } else { "" };
        let path = path.to_string_lossy().replace(char::is_control, "?");
        text += &format!(
            "'{path}' is not checked from line {line} on: it is unknown whether or how the program reads that part{hint}\n"
        );
    }
    text
}

/// The result of checking data files against a plan.
struct DataFindings {
    findings: Vec<Finding>,
    /// The texts of the files, where they are small enough to be quoted.
    texts: Option<SourceTexts>,
    unchecked: Unchecked,
}

/// Checks data files against a plan. Returns `None` if one of them matches no file of the plan.
fn checked(plan: &Plan, check: &[String]) -> anyhow::Result<Option<DataFindings>> {
    let data: Option<Vec<DataPath>> = check.iter().map(|typed| of_typed(plan, typed)).collect();
    let Some(data) = data else { return Ok(None) };
    let checked = self::check(plan, &data);
    if let Some((path, reason)) = checked.unreadable.first() {
        bail!("cannot read '{}': {reason}", path.display());
    }
    let mut findings = findings(plan, &data, &checked.facts);
    let mut texts: Option<SourceTexts> = None;
    for of in &data {
        let is_named = findings.iter().any(|finding| finding.location.path == of.path);
        let is_small = std::fs::metadata(&of.path).is_ok_and(|it| it.len() <= MAX_QUOTED);
        if is_named
            && is_small
            && let Ok(bytes) = files::read(&of.path)
        {
            match &mut texts {
                Some(texts) => {
                    texts.add(&of.path, bytes);
                }
                None => texts = Some(SourceTexts::new(&of.path, bytes)),
            }
        }
    }
    let is_quoted = |path: &Path| texts.as_ref().is_some_and(|texts| texts.of_path(path).is_some());
    for finding in &mut findings {
        let Location { path, start, .. } = &finding.location;
        if !is_quoted(path) {
            finding.remark(format!("At {}:{}:{}", path.display(), start.line, start.column));
        }
    }
    Ok(Some(DataFindings { findings, texts, unchecked: checked.unchecked.into_iter().collect() }))
}

/// Matches an argument of `--check` to a file of the plan.
fn of_typed(plan: &Plan, typed: &str) -> Option<DataPath> {
    let (name, path) = split(typed);
    data_path(plan, name, PathBuf::from(path))
}

fn known(plan: &Plan) -> String {
    let names = files(plan).into_iter().map(|(index, unit, name)| {
        let name = match &plan.files[index].expression {
            Some(expression) => expression.clone(),
            None if name.is_empty() => return unit.to_owned(),
            None => format!("'{name}'"),
        };
        if unit.is_empty() { name } else { format!("{unit} ({name})") }
    });
    let names: Vec<String> = names.collect();
    match names.is_empty() {
        true if is_known(plan) => "it reads nothing".to_owned(),
        true => "its input is unknown".to_owned(),
        false => format!("it reads {}", names.join(", ")),
    }
}

/// Runs the command.
pub fn run(arguments: &InputsArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let InputsArguments { paths, check, plan, approximate, source, output_options } = arguments;
    let flags = Flags { primary_only: true, ..run::flags(paths, source, output_options) };
    let mut settings: Settings = run::settings(flags, paths, source)?;
    let is_json = settings.format == Format::Json;
    if check.is_empty() {
        // A plan is printed as it is, with nothing around it.
        settings.format = Format::Full;
    }
    let output_settings = OutputSettings::new(output_options, &settings, Contents::Findings, false, false)?;
    if let Some(plan) = plan {
        return run_plan(plan, check, &output_settings, &settings, output_options, terminal);
    }
    let is_data_read = AtomicBool::new(false);
    let options = InputOptions { approximate: *approximate, ..settings.input_options() };
    let is_verbose = output_options.verbose;
    let silent = Mutex::default();
    let task = InputsTask {
        check: check.clone(),
        options,
        is_json,
        output_settings,
        is_data_read,
        is_verbose,
        silent,
        unchecked: Mutex::default(),
    };
    run::run(&task, settings, paths, output_options, false, terminal)
}

/// Checks data files against a saved plan.
fn run_plan(
    path: &Path,
    check: &[String],
    output_settings: &OutputSettings,
    settings: &Settings,
    options: &OutputArguments,
    terminal: &mut Terminal,
) -> anyhow::Result<Exit> {
    let text = files::read_text(path).with_context(|| format!("cannot read '{}'", path.display()))?;
    let plan: Plan =
        serde_json::from_str(&text).with_context(|| format!("'{}' is not a reading plan", path.display()))?;
    let found = checked(&plan, check)?;
    let DataFindings { findings: found, texts, unchecked } = found.with_context(|| {
        let unmatched = check.iter().find(|typed| of_typed(&plan, typed).is_none()).map_or("", String::as_str);
        format!("cannot match '{unmatched}' to an input of the program ({}); use --check UNIT=FILE", known(&plan))
    })?;
    terminal.write_to(options.output_file.as_deref())?;
    let mut document = Document::new(&output_settings.output, output_settings.contents);
    terminal.print(document.head().as_bytes())?;
    let report = output_settings.output.render(Report::of_findings(path, texts.as_ref(), found));
    let emitted = document.add(report)?;
    let mut counts = FindingCounts::default();
    emitted.findings.iter().for_each(|finding| counts.add(finding));
    output_settings.print(&emitted.text, terminal)?;
    document.tail(|text| output_settings.print(text, terminal))?;
    if !options.quiet {
        terminal.lines(&closing(&counts, &unchecked, plan.is_approximate));
    }
    Ok(run::exit(false, &counts, &settings.exit))
}
