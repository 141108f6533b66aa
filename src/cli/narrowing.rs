//! Narrows a run to new findings: those that are not in a baseline, or not in an earlier revision.
//!
//! A command flattens [`NarrowingArguments`] into its own and loads its settings through them. The runner then passes a
//! [`FindingFilter`] to [`Task::process_file`].
//!
//! [`Task::process_file`]: super::run::Task::process_file

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context, ensure};
use camfort_diagnostics::baseline::{Baseline, BaselineError, KnownFinding};
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Harmless, Levels, Rule, edit, paths};
use camfort_project::analysis::{Analysis, Session};
use camfort_project::workspace::revision::{self, CloneGaps, Revision};
use camfort_project::workspace::{FileView, SourceOptions, digest, files};
use clap::Args;

use super::flags::Flags;
use super::settings::Settings;
use super::since::BaseSession;
use super::terminal::Terminal;
use crate::RULES;

/// The options that narrow a run to new findings.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Adoption")]
pub(super) struct NarrowingArguments {
    /// Hide the known findings that are listed in this file
    #[arg(long, value_name = "FILE|none")]
    pub baseline: Option<PathBuf>,
    /// Record the findings in the baseline, and report nothing
    #[arg(long, group = "narrowing")]
    pub write_baseline: bool,
    /// Report only findings that are new since the merge base with this git revision
    ///
    /// REV is a tag, a branch or a commit of the repository that contains the first path. Write `REV..` to compare with
    /// the revision itself, and not with the last commit that it shares with HEAD.
    #[arg(long, visible_alias = "base", value_name = "REV", group = "narrowing")]
    pub since: Option<String>,
    /// Report only findings that the changes staged in git introduce
    #[arg(long, group = "narrowing", conflicts_with = "stdin_filename")]
    pub staged: bool,
}

impl NarrowingArguments {
    /// Loads the settings of a run as [`Settings::load`] does, and reads the baseline and the revisions. With
    /// `--staged`, the settings and the baseline are the staged ones.
    pub(super) fn load_settings(
        &self,
        named_paths: &[PathBuf],
        flags: Flags,
        config: &[String],
    ) -> anyhow::Result<Settings> {
        let flags = Flags { baseline: self.baseline.clone(), ..flags };
        let first = named_paths.first().map_or(Path::new("."), PathBuf::as_path);
        let current = match (self.staged, &self.since) {
            (true, _) => Some(revision::read_staged(first)?),
            (false, Some(_)) => revision::read_sparse_work_tree(first)?,
            (false, None) => None,
        };
        let mut settings = Settings::load_from(current.as_ref(), named_paths, flags.clone(), config)?;
        let file = settings.baseline.as_deref();
        ensure!(
            file.is_some() || !self.write_baseline,
            "--write-baseline needs --baseline, or `baseline` in camfort.toml"
        );
        let baseline = file.map(|file| BaselineUse::open(file, self.write_baseline, current.as_ref())).transpose()?;
        let read_base = |name| -> anyhow::Result<BaseVersion> {
            let revision = revision::read_base(name, first, current.as_ref())
                .with_context(|| format!("cannot compare with '{name}'"))?;
            let base_settings = settings.for_base(&revision, named_paths, flags, config);
            let has_same_settings =
                base_settings.to_toml() == settings.to_toml() && base_settings.source.build == settings.source.build;
            Ok(BaseVersion { source: revision.source_options(&base_settings.source), revision, has_same_settings })
        };
        let base = self.since.as_deref().or(self.staged.then_some("HEAD")).map(read_base).transpose()?;
        settings.known_findings = Arc::new(KnownFindings { baseline, base, current });
        Ok(settings)
    }
}

/// The baseline and the revision that a run is compared with.
#[derive(Debug, Default)]
pub(super) struct KnownFindings {
    baseline: Option<BaselineUse>,
    /// The revision of `--since`, or `HEAD` with `--staged`.
    pub base: Option<BaseVersion>,
    /// The files that the run analyses instead of those on the disk: the staged ones, or all of a sparse checkout.
    pub current: Option<Revision>,
}

/// A revision to compare with.
#[derive(Debug)]
pub(super) struct BaseVersion {
    pub revision: Revision,
    /// The options that read the revision as its own configuration says.
    pub source: SourceOptions,
    /// Whether that configuration equals the current one, so that the two versions can share cached results.
    pub has_same_settings: bool,
}

/// Removes the findings that a run of the analysis `A` must not report.
pub(super) struct FindingFilter<'f, A: Analysis> {
    levels: &'f Levels,
    baseline: Option<&'f BaselineUse>,
    base: Option<BaseSession<'f, A>>,
}

/// A baseline, and the findings that a run compares with it.
#[derive(Debug)]
struct BaselineUse {
    file: PathBuf,
    is_to_be_written: bool,
    known: Baseline,
    current: Mutex<CurrentFindings>,
}

#[derive(Debug, Default)]
struct CurrentFindings {
    /// The analysed files and their included files, named as in the baseline.
    files: BTreeSet<String>,
    /// The entries that hide a finding of the run, or all its findings if the baseline is to be written.
    findings: BTreeSet<KnownFinding>,
}

impl<A: Analysis> FindingFilter<'_, A> {
    /// Removes the findings of a file that are turned off or already known. `analyse` returns the findings of a file,
    /// and is called for the file's version in the base revision.
    pub(super) fn apply(
        &self,
        view: &FileView<'_>,
        findings: &mut Vec<Finding>,
        analyse: impl Fn(&Session<'_, A>, &FileView<'_>) -> Vec<Finding>,
    ) {
        self.levels.apply(findings);
        if let Some(baseline) = self.baseline {
            baseline.apply(view, findings);
        }
        if let Some(base) = &self.base {
            base.retain_new(view, findings, |session, old_view| {
                let mut old = analyse(session, old_view);
                self.levels.apply(&mut old);
                // Otherwise a known finding could also stand for a new one on an equal line.
                let read = |path: &Path| old_view.project().options().files.read(path).ok();
                if let Some(baseline) = self.baseline {
                    baseline.known.remove_known(old_view.all_texts(), &mut old, &read);
                }
                old
            });
            findings.iter_mut().for_each(Harmless::restore);
            self.levels.apply(findings);
        }
    }
}

impl KnownFindings {
    /// Returns a hash of the known findings for the cache, or `None` if the run must not be replayed.
    pub(super) fn digest(&self) -> Option<u128> {
        let baseline = self.baseline.as_ref();
        let is_repeatable = self.base.is_none() && baseline.is_none_or(|baseline| !baseline.is_to_be_written);
        is_repeatable.then(|| digest(&baseline.map(|baseline| baseline.known.findings())))
    }

    /// Says which revision the run compares with, unless it is quiet, and warns about the parts of the `projects` that
    /// cannot be compared.
    pub(super) fn report_base(&self, projects: &[PathBuf], is_quiet: bool, terminal: &mut Terminal) {
        let Some(BaseVersion { revision, .. }) = &self.base else { return };
        revision.note.iter().filter(|_| !is_quiet).for_each(|note| terminal.note(&format!("note: {note}")));
        let gaps = CloneGaps::new(self.current.iter().chain([revision]), projects);
        let warnings = gaps.sources_text().into_iter().chain(gaps.submodule_texts(false));
        warnings.for_each(|warning| terminal.note(&format!("warning: {warning}")));
    }

    /// Returns the filter for a run. `base` analyses the project as it was in [`KnownFindings::base`].
    pub(super) fn filter<'f, A: Analysis>(
        &'f self,
        levels: &'f Levels,
        base: Option<Session<'f, A>>,
    ) -> FindingFilter<'f, A> {
        let base = self.base.as_ref().zip(base).map(|(base, session)| BaseSession::new(&base.revision, session));
        FindingFilter { levels, baseline: self.baseline.as_ref(), base }
    }

    /// Writes the baseline file if that was requested, and returns a sentence for the user about the baseline.
    ///
    /// # Errors
    ///
    /// When the baseline cannot be written, or if `has_failed` is set because some file could not be read. Also when
    /// the clone lacks an included file of the revision.
    pub(super) fn close(&self, command: &str, levels: &Levels, has_failed: bool) -> anyhow::Result<Option<String>> {
        self.base.iter().try_for_each(|base| base.revision.check_complete())?;
        self.baseline.as_ref().map(|baseline| baseline.close(command, levels, has_failed)).transpose()
    }
}

impl BaselineUse {
    fn open(file: &Path, is_to_be_written: bool, current: Option<&Revision>) -> anyhow::Result<Self> {
        let (directory, name) = (paths::normalised(&file.join("..")), file.display());
        let current_text = current.and_then(|current| current.different_contents(file));
        ensure!(
            is_to_be_written || file.exists() || current_text.is_some(),
            "cannot read the baseline '{name}': --write-baseline creates it"
        );
        // Reading the old file first also keeps a configuration from having any other file overwritten.
        let baseline = match current_text {
            Some(Ok(text)) => {
                Baseline::parse(&String::from_utf8_lossy(&text), &directory).with_context(|| format!("'{name}'"))?
            }
            Some(Err(_)) => Baseline::new(&directory),
            None if is_to_be_written && file.metadata().map_or(0, |old| old.len()) == 0 => Baseline::new(&directory),
            None => {
                let text = files::read_text(file).with_context(|| format!("cannot read '{name}'"))?;
                // Writing the baseline again is the way to resolve a merge conflict in it.
                let should_keep = |line: &&str| !(is_to_be_written && line.starts_with(['<', '|', '=', '>']));
                let text = String::from_iter(text.split_inclusive('\n').filter(should_keep));
                match Baseline::parse(&text, &directory) {
                    Err(BaselineError::OtherVersion) if is_to_be_written => Baseline::new(&directory),
                    result => result.with_context(|| format!("'{name}'"))?,
                }
            }
        };
        Ok(BaselineUse { file: file.to_path_buf(), is_to_be_written, known: baseline, current: Mutex::default() })
    }

    fn apply(&self, view: &FileView<'_>, findings: &mut Vec<Finding>) {
        let (texts, read) = (view.all_texts(), |path: &Path| view.project().options().files.read(path).ok());
        let mut current_run = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        current_run.files.extend(texts.all().iter().map(|text| self.known.path_text(&text.path)));
        if self.is_to_be_written {
            current_run.findings.extend(self.known.entries_for(texts, findings));
            findings.clear();
        } else {
            current_run.findings.extend(self.known.remove_known(texts, findings, &read).into_iter().cloned());
        }
    }

    /// Ends a run of a command. The run says nothing about the entries of files and rules that it did not check.
    /// Returns a sentence for the user, which is empty if the baseline played no part.
    fn close(&self, command: &str, levels: &Levels, has_failed: bool) -> anyhow::Result<String> {
        let current_run = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        let file = self.file.display();
        let source = |entry: &KnownFinding| self.file.with_file_name(&entry.path);
        let was_checked = |entry: &KnownFinding| {
            let has_run =
                |rule: &'static Rule| rule.commands.contains(&command) && levels.is_any_on(&[rule], &source(entry));
            current_run.files.contains(&entry.path) && RULES.find(&entry.code).is_none_or(has_run)
        };
        let (present, absent): (Vec<_>, Vec<_>) =
            self.known.findings().iter().partition(|finding| current_run.findings.contains(finding));
        if self.is_to_be_written {
            ensure!(!has_failed, "'{file}' was not written, because some files could not be checked");
            let omitted_files = LazyCell::new(|| BTreeSet::from_iter(revision::omitted_files(&self.file)));
            let exists = |file: PathBuf| file.exists() || omitted_files.contains(&paths::canonical(&file));
            let unchecked_entries = absent.into_iter().filter(|entry| !was_checked(entry) && exists(source(entry)));
            let baseline = self.known.with_findings(unchecked_entries.chain(&current_run.findings).cloned().collect());
            edit::write_new(&self.file, baseline.text().as_bytes())
                .with_context(|| format!("cannot write '{file}'"))?;
            return Ok(format!("{} written to '{file}'", counted(baseline.findings().len(), "finding")));
        }
        let resolved_count = absent.iter().filter(|entry| was_checked(entry)).count();
        let sentence = format!("{} hidden by the baseline '{file}'", counted(present.len(), "finding"));
        Ok(match resolved_count {
            0 if present.is_empty() => String::new(),
            0 => sentence,
            _ => format!("{sentence}; {resolved_count} no longer found (`--write-baseline` updates the baseline)"),
        })
    }
}
