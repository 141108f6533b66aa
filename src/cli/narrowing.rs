//! Narrows a run to new findings: those that are not in a baseline, or not in an earlier revision.
//!
//! A command flattens [`NarrowingArguments`] into its own and returns them from [`Task::narrowing`]. The runner then
//! passes a [`FindingFilter`] to [`Task::act`].
//!
//! [`Task::narrowing`]: super::run::Task::narrowing
//! [`Task::act`]: super::run::Task::act

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use anyhow::Context;
use camfort_diagnostics::baseline::{Baseline, KnownFinding};
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Levels, edit};
use camfort_project::analysis::{Analysis, Session};
use camfort_project::workspace::revision::{self, Revision};
use camfort_project::workspace::{FileView, files};
use camfort_source::SourceTexts;
use clap::Args;

use super::arguments::PathArguments;
use super::since::BaseSession;

/// The options that narrow a run to new findings.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = "Adoption")]
pub(super) struct NarrowingArguments {
    /// Ignore the findings that are listed in this file
    #[arg(long, value_name = "FILE")]
    pub baseline: Option<PathBuf>,
    /// Write the findings to the file that --baseline names, and report nothing
    #[arg(long, requires = "baseline", conflicts_with = "since")]
    pub write_baseline: bool,
    /// Report only findings that are new since this git revision (a tag, a branch, `HEAD`) of the repository that
    /// contains the first path
    #[arg(long, value_name = "REV")]
    pub since: Option<String>,
}

impl NarrowingArguments {
    /// Returns whether neither a baseline nor a revision is named.
    pub(super) fn is_empty(&self) -> bool {
        self.baseline.is_none() && self.since.is_none()
    }
}

/// The baseline and the revision that a run is compared with.
#[derive(Debug)]
pub(super) struct KnownFindings {
    baseline: Option<BaselineUse>,
    revision: Option<Revision>,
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
    found: Mutex<Found>,
}

#[derive(Debug, Default)]
struct Found {
    /// The analysed files, named as in the baseline.
    files: BTreeSet<String>,
    /// The findings of the analysed files, both known and new.
    findings: BTreeSet<KnownFinding>,
}

impl<A: Analysis> FindingFilter<'_, A> {
    /// Removes the findings of a file that are turned off or already known. `analyse` returns the findings of a file,
    /// and is called for the file's version in the base revision.
    pub(super) fn apply(
        &self,
        view: &FileView<'_>,
        findings: &mut Vec<Finding>,
        analyse: impl FnOnce(&Session<'_, A>, &FileView<'_>) -> Vec<Finding>,
    ) {
        self.levels.apply(findings);
        if let Some(baseline) = self.baseline {
            baseline.apply(view.path(), view.all_texts(), findings);
        }
        if let Some(base) = &self.base {
            base.retain_new(view, findings, analyse);
        }
    }
}

impl KnownFindings {
    /// Reads the baseline and the revision that the arguments name.
    ///
    /// # Errors
    ///
    /// When the baseline or the revision can't be read.
    pub(super) fn new(arguments: &NarrowingArguments, paths: &PathArguments) -> anyhow::Result<Self> {
        let baseline = arguments.baseline.as_deref().map(|file| BaselineUse::open(file, arguments.write_baseline));
        let named = paths.named();
        let first = named.first().map_or(Path::new("."), PathBuf::as_path);
        let read = |name| revision::read(name, first).with_context(|| format!("--since '{name}'"));
        let revision = arguments.since.as_deref().map(read);
        Ok(KnownFindings { baseline: baseline.transpose()?, revision: revision.transpose()? })
    }

    /// Returns the revision of `--since`.
    pub(super) fn revision(&self) -> Option<&Revision> {
        self.revision.as_ref()
    }

    /// Returns the filter for a run. `base` analyses the project as it was in [`KnownFindings::revision`].
    pub(super) fn filter<'f, A: Analysis>(
        &'f self,
        levels: &'f Levels,
        base: Option<Session<'f, A>>,
    ) -> FindingFilter<'f, A> {
        let base = self.revision().zip(base).map(|(revision, session)| BaseSession { revision, session });
        FindingFilter { levels, baseline: self.baseline.as_ref(), base }
    }

    /// Writes the baseline file if that was requested, and returns a sentence for the user about the baseline.
    ///
    /// # Errors
    ///
    /// When the baseline cannot be written, or if `failed` is set because some file could not be read. Also when
    /// the clone lacks an included file of the revision.
    pub(super) fn close(&self, failed: bool) -> anyhow::Result<Option<String>> {
        self.revision.iter().try_for_each(Revision::check_complete)?;
        self.baseline.as_ref().map(|baseline| baseline.close(failed)).transpose()
    }
}

impl BaselineUse {
    fn open(file: &Path, is_to_be_written: bool) -> anyhow::Result<Self> {
        let directory = match file.parent() {
            Some(parent) if !parent.as_os_str().is_empty() => parent,
            _ => Path::new("."),
        };
        let known = match is_to_be_written {
            true => Baseline::new(directory),
            false => {
                let text = files::read_text(file).with_context(|| format!("cannot read '{}'", file.display()))?;
                Baseline::parse(&text, directory).with_context(|| format!("'{}'", file.display()))?
            }
        };
        Ok(BaselineUse { file: file.to_path_buf(), is_to_be_written, known, found: Mutex::default() })
    }

    fn apply(&self, path: &Path, texts: &SourceTexts, findings: &mut Vec<Finding>) {
        let described = self.known.describe(texts, findings);
        let is_known: Vec<bool> =
            described.iter().map(|finding| self.is_to_be_written || self.known.contains(finding)).collect();
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        found.files.insert(self.known.path_text(path));
        found.findings.extend(described);
        let mut is_known = is_known.into_iter();
        findings.retain(|_| !is_known.next().unwrap_or(false));
    }

    fn close(&self, failed: bool) -> anyhow::Result<String> {
        let found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        let file = self.file.display();
        if self.is_to_be_written {
            anyhow::ensure!(!failed, "'{file}' was not written, because some files could not be checked");
            let baseline = self.known.with_findings(found.findings.clone());
            edit::write_new(&self.file, baseline.text().as_bytes())
                .with_context(|| format!("cannot write '{file}'"))?;
            return Ok(format!("{} written to '{file}'", counted(found.findings.len(), "finding")));
        }
        let (present, other): (Vec<_>, Vec<_>) =
            self.known.findings().iter().partition(|finding| found.findings.contains(finding));
        let gone = other.iter().filter(|finding| found.files.contains(&finding.path)).count();
        let sentence = format!("{} hidden by the baseline '{file}'", counted(present.len(), "finding"));
        Ok(match gone {
            0 => sentence,
            _ => format!("{sentence}; {gone} no longer found (`--write-baseline` updates the baseline)"),
        })
    }
}
