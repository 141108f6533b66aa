//! `camfort-rs requires PATH…`: builds a [`RequiresTask`] from the arguments, and runs it on each file.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Mutex, OnceLock, PoisonError};

use anyhow::bail;
use camfort_diagnostics::{Contents, Entry, Format, Report};
use camfort_inputs::{Catalogue, procedure_schemas};
use camfort_project::analysis::Session;
use camfort_project::program::Collector;
use camfort_project::workspace::FileView;
use camfort_requires::{
    ProcedureRequirements, RequireOptions, RequirementCounts, RequirementSelection, RequirementsEntry, Requires, schema,
};
use clap::Args;

use super::Exit;
use super::arguments::{OutputArguments, PathArguments, SourceArguments};
use super::escaping::StreamSyntax;
use super::flags::Flags;
use super::narrowing::{FindingFilter, NarrowingArguments};
use super::plan::Destination;
use super::run::{self, FileOutcome, OutputSettings, Task};
use super::settings::Settings;
use super::summary::Summary;
use super::terminal::Terminal;

pub(super) const REQUIRES_EXAMPLES: &str = "\
Examples:
  camfort-rs requires src/                              show conditions on arguments and namelists
  camfort-rs requires --all src/                        add internal and approximate conditions
  camfort-rs requires --entry run_model src/            show the preconditions of one procedure
  camfort-rs requires --entry run_model --schema src/   print them as JSON Schema

Exit status: 0 no error found, 1 an error in the code, 2 the run itself failed.";

/// Arguments of `requires`.
#[derive(Args, Debug)]
pub(super) struct RequiresArguments {
    #[command(flatten)]
    pub paths: PathArguments,

    /// Show only this procedure, instead of every procedure that has no caller in its own file
    #[arg(long, value_name = "NAME")]
    pub entry: Option<String>,

    /// Also show the conditions that are hidden by default: conditions on status codes or internal state, which a
    /// caller cannot control, and conditions that are approximate or undecided
    #[arg(long, conflicts_with = "schema")]
    pub all: bool,

    /// Print a JSON Schema for the procedure's input: its arguments, or the namelist groups that it reads
    #[arg(long, requires = "entry", conflicts_with = "format")]
    pub schema: bool,

    #[command(flatten)]
    pub narrowing: NarrowingArguments,
    #[command(flatten)]
    pub source: SourceArguments,
    #[command(flatten)]
    pub output_options: OutputArguments,
}

/// The task that is run on each file.
#[derive(Debug)]
struct RequiresTask {
    options: RequireOptions,
    output_settings: OutputSettings,
    selection: RequirementSelection,
    schema: Option<SchemaPrinting>,
}

/// The state of `--schema`.
#[derive(Debug, Default)]
struct SchemaPrinting {
    /// The entry procedure in each file that defines one of that name. Only the first is described.
    entry_by_file: Mutex<BTreeMap<PathBuf, ProcedureRequirements>>,
    text: OnceLock<String>,
}

impl Task for RequiresTask {
    type Analysis = Requires;
    type Counts = RequirementCounts;

    fn options(&self) -> RequireOptions {
        self.options.clone()
    }

    fn process_file(
        &self,
        session: &Session<'_, Requires>,
        view: &FileView<'_>,
        filter: &FindingFilter<'_, Requires>,
    ) -> FileOutcome<RequirementCounts> {
        let mut outcome = session.analyse(view);
        let mut findings = std::mem::take(&mut outcome.findings);
        let analyse = |session: &Session<'_, Requires>, view: &FileView<'_>| session.analyse(view).findings;
        session.confirm_errors(view, &mut findings, analyse);
        filter.apply(view, &mut findings, analyse);
        let file = view.outline().summary();
        let (entries, counts) = self.selection.entries(&outcome);
        let summary = Summary::new(view, counts);
        if let Some(printing) = &self.schema {
            if let Some(procedure) =
                outcome.procedures.iter().find(|procedure| Some(&procedure.name) == self.selection.entry.as_ref())
            {
                let mut entries = printing.entry_by_file.lock().unwrap_or_else(PoisonError::into_inner);
                entries.insert(view.path().to_path_buf(), procedure.clone());
            }
            return FileOutcome { summary, ..FileOutcome::default() };
        }
        let listing = Some((file, entries));
        let report = Report { path: view.path(), texts: Some(view.texts()), findings, listing };
        let report = self.output_settings.output.render(report);
        FileOutcome { report, summary, ..FileOutcome::default() }
    }

    fn output_settings(&self) -> &OutputSettings {
        &self.output_settings
    }

    /// Builds the schema: the arguments and their conditions from this analysis, and the groups from `inputs`.
    fn finish(&self, session: &Session<'_, Requires>) -> FileOutcome<RequirementCounts> {
        if let Some(SchemaPrinting { entry_by_file, text }) = &self.schema
            && let Some((file, entry)) = entry_by_file.lock().unwrap_or_else(PoisonError::into_inner).pop_first()
        {
            let catalogue = Catalogue::new(&mut Collector::new(session.project()), &self.options.failures);
            let groups = procedure_schemas(&catalogue, &file, &entry.qualified_name);
            text.get_or_init(|| format!("{:#}\n", schema(&entry, groups.properties, groups.conditions)));
        }
        FileOutcome::default()
    }

    fn closing_text(&self, summary: &Summary<RequirementCounts>, _: bool) -> String {
        summary.sentence(&summary.counts.summary())
    }
}

pub(super) fn run(arguments: &RequiresArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let RequiresArguments { paths, entry, all: lists_all, schema, narrowing, source, output_options } = arguments;
    // Requirements follow the primary configuration, but any branch may add variables to a namelist group.
    let mut flags: Flags = run::common_flags(paths, source, output_options);
    flags.source.primary_only |= !*schema;
    let settings: Settings = narrowing.load_settings(&paths.named_paths(), flags)?;
    let contents = Contents::Entries(RequirementsEntry::NAME);
    let destination = if *schema { Destination::StandardOutput } else { Destination::Nowhere };
    let mut output_settings = OutputSettings::new(output_options, &settings, contents, destination)?;
    if *schema {
        output_settings.syntax = Some(StreamSyntax::Json);
    }
    let entry = entry.as_ref().map(|entry| entry.to_ascii_lowercase());
    let schema_entry = if *schema { entry.clone() } else { None };
    let options = RequireOptions { schema_entry, ..settings.require_options() };
    let schema = schema.then(SchemaPrinting::default);
    // Output for programs is complete, and its counts say so.
    let is_complete = schema.is_some() || matches!(settings.format, Format::Json | Format::Jsonl);
    let lists_all = *lists_all || is_complete;
    let selection = RequirementSelection { entry, lists_inner_procedures: is_complete, lists_all };
    let task = RequiresTask { options, output_settings, selection, schema };
    let exit = run::run(&task, settings, paths, output_options, terminal)?;
    if let (Some(printing), Some(entry)) = (&task.schema, &task.selection.entry)
        && !output_options.show_settings
    {
        let Some(text) = printing.text.get() else { bail!("procedure '{entry}' was not found") };
        terminal.print(text.as_bytes())?;
    }
    Ok(exit)
}
