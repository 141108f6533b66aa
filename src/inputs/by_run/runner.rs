//! Finds the way in which a program takes its files, and runs it.

use std::fmt;
use std::path::Path;

use camfort_interpreter::HaltKind;
use camfort_interpreter::execution::Budget;
use camfort_interpreter::program::Program;
use camfort_interpreter::whole_program::run_on_files;
use camfort_project::program::FailureOptions;
use camfort_project::workspace::Project;

use super::connections::Alias;
use super::ending::HaltedRun;
use super::store::DataFile;
use super::units::Units;
use super::verdict::{Verdict, location_text};
use crate::data::InputFile;

/// The budget of one attempt, which the programs that may read the files share. It covers a set-up, not a simulation.
const BUDGET: Budget = Budget { steps: 10_000_000, bytes: 300 << 20 };
/// The argument for a program that also expects the name of its output file.
const OUTPUT_NAME: &str = "output";

/// How far a run has got.
#[derive(Debug)]
pub struct RunSummary {
    /// The file names that the program got, on its command line or on standard input.
    arguments: Vec<String>,
    /// The named files, and then the others that were read.
    pub(crate) files: Vec<DataFile>,
    /// The place and the cause of the end, as a clause.
    end: String,
    /// Whether the program has ended by itself.
    pub(crate) is_complete: bool,
    pub(crate) verdict: Option<Verdict>,
}

impl fmt::Display for RunSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let part = |file: &DataFile| match (file.path.display(), file.lines_read, file.line_count()) {
            (path, 0, _) => format!("nothing of '{path}'"),
            (path, read, count) if read == count => format!("all of '{path}'"),
            (path, read, count) => format!("'{path}' up to line {read} of {count}"),
        };
        f.write_str("the run")?;
        if !self.arguments.concat().is_empty() {
            write!(f, ", given '{}',", self.arguments.join(" "))?;
        }
        write!(f, " read {}, and {}", Vec::from_iter(self.files.iter().map(part)).join(" and "), self.end)
    }
}

impl RunSummary {
    /// Returns whether the run has begun to read one of the first `count` files, which the user has named.
    pub(crate) fn has_read(&self, count: usize) -> bool {
        self.files[..count].iter().any(|file| file.is_used)
    }
}

/// The programs of a project, and the settings for their runs.
pub(crate) struct Runner<'r> {
    project: &'r Project,
    program: Program<'r>,
    failures: &'r FailureOptions,
    budget: Budget,
}

impl<'r> Runner<'r> {
    /// Creates a runner for a number of programs, which share the budget.
    pub(crate) fn new(project: &'r Project, failures: &'r FailureOptions, program_count: usize) -> Self {
        let budget = Budget { steps: BUDGET.steps / program_count.max(1) as u64, ..BUDGET };
        Runner { project, program: Program::new(project), failures, budget }
    }

    /// Runs the main program of a source file. If it does not read the only file, but looks at its command line or at
    /// standard input, it gets the file's name there, then that of an output file too, and at last the stem.
    pub(crate) fn run(&self, source: &Path, files: &[(&InputFile, Alias)]) -> Option<RunSummary> {
        let (first, has_asked_for_names) = self.run_with(source, files, Vec::new())?;
        if first.has_read(files.len()) || !has_asked_for_names {
            return Some(first);
        }
        // The order of several names would be a guess.
        let [(file, _)] = files else { return Some(first) };
        let name = file.path.file_name()?.to_string_lossy().into_owned();
        let stem = file.path.file_stem()?.to_string_lossy().into_owned();
        // A file that the program knows by name is its main deck only by default, which an empty answer selects.
        let mut command_lines = if self.has_literal(&name) {
            vec![vec![String::new()]]
        } else {
            vec![vec![name.clone()], vec![name.clone(), OUTPUT_NAME.to_owned()]]
        };
        command_lines.extend((stem != name).then(|| vec![stem]));
        let mut runs =
            command_lines.into_iter().filter_map(|arguments| Some(self.run_with(source, files, arguments)?.0));
        Some(runs.find(|run| run.has_read(files.len())).unwrap_or(first))
    }

    /// Returns whether a source file has a string that is the name of a file.
    fn has_literal(&self, name: &str) -> bool {
        let literals = ["'", "\""].map(|quote| format!("{quote}{name}{quote}"));
        let mut texts = self.project.all_paths().filter_map(|path| self.project.options().files.read(path).ok());
        texts.any(|text| literals.iter().any(|literal| memchr::memmem::find(&text, literal.as_bytes()).is_some()))
    }

    /// Runs a program with some file names. Also returns whether the program has asked for any.
    fn run_with(
        &self,
        source: &Path,
        files: &[(&InputFile, Alias)],
        arguments: Vec<String>,
    ) -> Option<(RunSummary, bool)> {
        let load = |(file, alias): &(&InputFile, Alias)| {
            Some((DataFile::new(&file.path, file.bytes.as_ref()?), alias.clone()))
        };
        let mut units = Units::new(files.iter().map(load).collect::<Option<_>>()?, arguments.clone());
        let Runner { ref program, failures, budget, .. } = *self;
        let run = run_on_files(program, program.file_at(source)?, &mut units, budget)?;

        let end = "ended normally".to_owned();
        let mut summary = RunSummary { arguments, files: Vec::new(), end, is_complete: true, verdict: None };
        if let Some(halt) = &run.halt {
            let halted = HaltedRun { program, run: &run, halt, units: &units, failures };
            let place = location_text(program, halt.site);
            summary.verdict = halted.verdict();
            summary.is_complete = matches!(halt.kind, HaltKind::Stop(_)) && summary.verdict.is_none();
            let is_unexplained = summary.verdict.is_none() && (run.crash.is_some() || summary.is_complete);
            summary.end = match is_unexplained.then(|| halted.missing_file()).flatten() {
                Some(name) => {
                    summary.is_complete = false;
                    format!("ended at {place}: '{name}' is not beside the data")
                }
                None => format!("ended at {place}: {}", halt.kind),
            };
            if units.store.files.iter().any(|file| file.is_used && !file.has_tested_value) {
                halted
                    .files_with_tested_text()
                    .into_iter()
                    .for_each(|file| units.store.files[file].has_tested_value = true);
            }
        }
        summary.files = units.store.files;
        summary.files.extract_if(files.len().., |file| !file.is_used).for_each(drop);
        Some((summary, units.has_asked_for_names))
    }
}
