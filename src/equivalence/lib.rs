//! `guard --same-results`: runs the old and the new version of each changed procedure on the same invented inputs.
//!
//! Versions whose statements have the same normal forms need no run. For all others, this is a test with a witness, and
//! not a proof: a procedure is the same only if all outputs agree in every run, and each change has had an effect.
//!
//! The crate takes the [pairs](camfort_guard::pairing) of procedures, variables and elements from `camfort-guard`. It
//! does not know how the pairs were found.
//!
//! Entry point: [`ResultComparer::compare`]; result: [`ComparedResults`].
//!
//! Each step is a folder, and imports only the steps before it in this list:
//!
//! 1. `term` is the normal form of expressions and statements.
//! 2. `changes` pairs the two versions of a unit, and finds its changed statements and operands.
//! 3. `selection` lists the procedures that need a verdict.
//! 4. `coverage` states what the runs must show for each changed statement.
//! 5. `runs` executes both versions in one scenario, and compares their outputs.
//! 6. `evidence` decides whether a difference is credible, and blames an edit.
//! 7. `search` chooses scenarios until the changes are tested or the versions differ.
//! 8. `verdict` sums up.
//! 9. `account` checks that these steps have dealt with every changed line.
//!
//! The steps share the `rules`, the `obstacle` that keeps a procedure from being compared, its `cause`, and some
//! `wording`.
//!
//! A resolved unit or variable is identified by its key, its path or its symbol. Text identifies something only if it
//! is matched between the versions, whose tables of names differ; if it may have no declaration, like a macro, a word
//! of a line or a callee without a body; or if it is printed, which includes the fingerprints in baselines.

mod account;
mod cause;
mod changes;
mod coverage;
mod evidence;
mod obstacle;
mod rules;
mod runs;
mod search;
mod selection;
mod term;
mod verdict;
mod wording;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::OnceLock;

use camfort_diagnostics::Finding;
use camfort_diagnostics::counts::counted;
use camfort_guard::ProgramComparison;
use camfort_interpreter::execution::Budget;
use camfort_interpreter::inputs::Assumption;
use camfort_interpreter::program::Program;
use camfort_project::workspace::Side::{self, New, Old};
use camfort_project::workspace::program::Versions;
use camfort_project::workspace::words::WordCache;
use camfort_project::workspace::{Driver, ListedOptions, OtherFiles, Project};
use camfort_source::join_with_and;
use camfort_source::limits;

use self::account::Auditor;
pub use self::account::ChangeRecord;
pub use self::cause::Cause;
use self::changes::files::{Files, ForeignFiles};
use self::changes::statements::ChangeTable;
use self::changes::text::ChangedText;
use self::changes::variant::Variant;
use self::changes::versions::{ProgramPair, Surroundings};
pub use self::evidence::witness::DifferenceRecord;
pub use self::rules::RULES;
use self::selection::ChangedProcedure;
use self::selection::dependents::{DependentSearch, Dependents};
use self::selection::paths::PathSelection;
use self::verdict::{OtherBuild, Settled, residence, schedule, unmodelled_options, unpaired};
pub use self::verdict::{ProcedureResult, ResultRecord, Verdict, closing_text};

/// The steps for all runs of one procedure, and the memory for each. A procedure holds two runs at a time. The budget
/// of an edited procedure does not depend on the other changes, and so neither does its verdict.
const BUDGET: Budget = Budget { steps: 60_000_000, bytes: 256 << 20 };

/// The events that a progress bar shows.
#[derive(Clone, Copy, Debug)]
pub enum ResultProgress {
    /// This number of further procedures will be run.
    Planned(usize),
    /// One procedure has its verdict.
    Finished,
}

/// Returns the old and the new project. `other_files` are the files of each that only supply modules and callees.
pub fn index_versions(driver: &Driver, versions: &Versions, other_files: &[Vec<PathBuf>; 2]) -> [Project; 2] {
    [(&versions.old, Old), (&versions.new, New)].map(|(program, side)| {
        let paths = program.paths();
        let others = || other_files[side].clone();
        driver.build_project(&paths, &paths, program.options.clone(), OtherFiles::Always(&others), &mut || ())
    })
}

/// The outcome of `--same-results`.
#[derive(Debug, Default)]
pub struct ComparedResults {
    /// The verdicts, in the order of the files and of the procedures in them. New procedures and other changes follow.
    pub results: Vec<ProcedureResult>,
    /// The account of each changed line.
    pub changes: Vec<ChangeRecord>,

    /// Whether the changed statements of some procedure have both default reals and reals of a stated kind.
    mixes_kinds: bool,
    settled: Settled,
    foreign_files: ForeignFiles,
}

impl ComparedResults {
    /// Returns the findings. A procedure counts as the same if its verdict is at most `accepted`.
    pub fn findings(&self, accepted: Verdict) -> Vec<Finding> {
        let mut findings = Vec::from_iter(self.results.iter().flat_map(|result| &result.findings).cloned());
        if accepted >= Verdict::SameUpToRounding {
            findings.retain(|finding| finding.rule != &rules::ROUNDING_DIFFERS);
        }

        findings
    }

    /// Withdraws the verdicts that the results in another build contradict.
    fn reconcile(&mut self, other_results: Vec<ProcedureResult>, build: OtherBuild<'_>, accepted: Verdict) {
        for index in verdict::reconcile(&mut self.results, other_results, build, accepted) {
            self.changes.iter_mut().for_each(|change| change.withdraw_evidence_of(&self.results[index]));
        }
    }

    /// Returns the line that counts the changed files in other languages, if there are any.
    pub fn foreign_files_text(&self) -> Option<String> {
        let counts = [(self.foreign_files.c, "C file"), (self.foreign_files.build, "build file")];
        let parts = Vec::from_iter(
            counts.into_iter().filter(|&(count, _)| count > 0).map(|(count, noun)| counted(count, noun)),
        );
        (!parts.is_empty()).then(|| format!("{} changed; only Fortran is compared", join_with_and(parts)))
    }
}

/// Compares the results of two versions of a program.
pub struct ResultComparer<'c> {
    /// The driver that runs procedures in parallel.
    pub driver: &'c Driver,
    /// All files of the project, as far as both versions are known.
    pub versions: &'c Versions,
    /// The paths that select the changes, and the files there.
    pub named: (&'c [PathBuf], &'c Versions),
    /// The submodules of git that have changed, and are not checked out.
    pub missing_submodules: &'c BTreeSet<PathBuf>,

    /// The words of the texts that the run has already scanned.
    pub word_cache: &'c WordCache,
    /// The old and the new project, as [`index_versions`] returns them. They are indexed only if a file was edited.
    pub projects: &'c dyn Fn() -> &'c [Project; 2],
    /// The changes of layouts, through which the elements of arrays are matched.
    pub comparison: &'c ProgramComparison,
    /// The worst verdict that counts as the same.
    pub accepted: Verdict,
    /// The relations between inputs that the user has stated.
    pub assumptions: &'c [Assumption],
    /// Whether all procedures of the edited files are run, to test the runs themselves.
    pub runs_unchanged: bool,
}

impl ResultComparer<'_> {
    /// Returns the verdicts, and the account of the changed lines.
    ///
    /// # Errors
    ///
    /// If no inputs of some procedure satisfy the assumptions.
    pub fn compare(&self, progress: &mut dyn FnMut(ResultProgress)) -> anyhow::Result<ComparedResults> {
        // The verdicts and the account say what was not compared, so no cutoff becomes a further gap.
        limits::ignore(|| {
            let files = Files::new(self.driver, self.versions, self.word_cache);
            let mut compared = if files.texts.is_empty() {
                ComparedResults::default()
            } else {
                self.compare_builds(&files, progress)?
            };
            compared.foreign_files = files.foreign;
            for directory in self.missing_submodules {
                account::missing_submodule(directory).add_to(&mut compared.results);
            }
            Ok(compared)
        })
    }

    /// Compares the files, and does so again for each set of options that the files without an entry in the compilation
    /// database may have.
    fn compare_builds(
        &self,
        files: &Files,
        progress: &mut dyn FnMut(ResultProgress),
    ) -> anyhow::Result<ComparedResults> {
        let projects = (self.projects)();
        let mut compared = self.compare_kinds(projects, files, progress)?;

        let options = self.driver.install(|| projects.each_ref().map(Project::options_for_omitted_files));
        let is_linked =
            |side: Side| projects[side].is_linked_to_omitted_file(files.edited_paths(side), self.word_cache);
        let has_options = options.iter().any(|options| !options.sets.is_empty() || options.is_incomplete);
        if !has_options || !(is_linked(New) || is_linked(Old)) {
            return Ok(compared);
        }

        let is_old_only = |old: &&ListedOptions| !options[New].sets.iter().any(|new| new.agrees_with(old, |_| true));
        for listed in options[New].sets.iter().chain(options[Old].sets.iter().filter(is_old_only)) {
            let completed = projects.each_ref().map(|project| project.assuming(listed));
            let other_results = self.compare_kinds(&completed, files, progress)?.results;
            compared.reconcile(other_results, OtherBuild::Completed(listed), self.accepted);
        }
        if options.iter().any(|options| options.is_incomplete) {
            files
                .texts
                .iter()
                .filter_map(verdict::untried_macros)
                .for_each(|change| change.add_to(&mut compared.results));
        }
        Ok(compared)
    }

    /// Compares the files, and does so again with default reals of 8 bytes if that kind is unknown and may matter.
    fn compare_kinds(
        &self,
        projects: &[Project; 2],
        files: &Files,
        progress: &mut dyn FnMut(ResultProgress),
    ) -> anyhow::Result<ComparedResults> {
        let mut compared = self.compare_files(projects, files, &Settled::default(), progress)?;
        if !compared.mixes_kinds && !files.texts.iter().any(ChangedText::may_change_kinds) {
            return Ok(compared);
        }
        let promoted = [Old, New].map(|side| projects[side].with_promoted_reals(files.edited_paths(side)));
        if promoted.iter().all(Option::is_none) {
            return Ok(compared);
        }

        let promoted = [Old, New].map(|side| promoted[side].as_ref().unwrap_or(&projects[side]).clone());
        let promoted_results = self.compare_files(&promoted, files, &compared.settled, progress)?.results;
        compared.reconcile(promoted_results, OtherBuild::PromotedReals, self.accepted);
        Ok(compared)
    }

    fn compare_files(
        &self,
        projects: &[Project; 2],
        files: &Files,
        earlier: &Settled,
        progress: &mut dyn FnMut(ResultProgress),
    ) -> anyhow::Result<ComparedResults> {
        let driver = self.driver;
        let primary = &projects.each_ref().map(Program::new);
        let ResultComparer { versions, comparison, .. } = *self;
        let mut surroundings = driver.install(|| Surroundings::new(versions, primary, files, comparison));
        let search = DependentSearch {
            driver,
            projects,
            primary,
            surroundings: &surroundings,
            files,
            kind_configurations: OnceLock::new(),
        };
        let dependents = &search.run(&Vec::from_iter(files.edited()));
        let selection = &PathSelection::new(&search, self.named, dependents.files());
        surroundings.changed_names = dependents.changed_names();

        let programs = [primary].into_iter().chain(&dependents.further_programs);
        let pairs = Vec::from_iter(programs.map(|programs| ProgramPair::new(programs, &surroundings, files)));
        let tables = Vec::from_iter(pairs.iter().map(ChangeTable::new));
        let procedures = &self.changed_procedures(files, dependents, &tables, selection);
        let (mut results, settled) = schedule::run_all(self, procedures, files, &surroundings, earlier, progress)?;

        verdict::acquit_cleared_procedures(&mut results);
        unpaired::require_callers(procedures, &mut results);
        unmodelled_options::doubt_procedures(projects, files, procedures, &mut results);
        let outside_procedures = residence::add_faults(driver, &pairs[0], procedures, &mut results);
        // A merged finding stands for the code of all its procedures, so that is recorded first.
        verdict::add_changed_code(procedures, &dependents.facts, &mut results);
        verdict::merge_causes(procedures, files, &mut results);
        verdict::inherit_from_callees(procedures, &mut results);

        let readings = &dependents.readings(&tables, files);
        let unpaired = unpaired::unpaired_results(&pairs[0], readings, &results);
        results.extend(unpaired.into_iter().filter(|result| selection.has_path(&result.path)));

        // The account comes last, because the class of a line depends on the final verdicts.
        let auditor = Auditor {
            project: &projects[New],
            primary: &pairs[0],
            files,
            dependents,
            readings,
            selection,
            procedures,
            results: &results,
        };
        let (changes, mut untested) = driver.install(|| auditor.audit());
        untested.extend(unmodelled_options::doubt_texts(projects, files, selection, &results));
        untested.extend(outside_procedures);
        untested.into_iter().for_each(|change| change.add_to(&mut results));
        let mixes_kinds = procedures.iter().flat_map(|procedure| &procedure.variants).any(Variant::mixes_kinds);
        Ok(ComparedResults { results, changes, mixes_kinds, settled, ..ComparedResults::default() })
    }

    /// Returns the procedures that need a verdict. `tables` has an entry for each build of the `dependents`.
    fn changed_procedures<'p>(
        &self,
        files: &Files,
        dependents: &Dependents<'_>,
        tables: &'p [ChangeTable<'p>],
        selection: &PathSelection,
    ) -> Vec<ChangedProcedure<'p>> {
        let runs_unchanged = self.runs_unchanged;
        let tables = if runs_unchanged { &tables[..1] } else { tables };
        let lists = self.driver.map(&Vec::from_iter(dependents.files()), |&index| {
            let builds = tables.iter().zip(&dependents.builds).filter(|(_, build)| build.files.contains(&index));
            let tables = Vec::from_iter(builds.map(|(table, _)| table));
            let mut procedures = selection::changed_procedures(files, index, &tables, runs_unchanged);
            procedures.retain(|procedure| selection.has_name(index, procedure.unit().name()));
            procedures
        });
        lists.into_iter().flatten().collect()
    }
}
