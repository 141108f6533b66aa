//! The thread for slow analyses, which runs while the user is not typing.
//!
//! The thread lives as long as the project, runs `guard` and the interprocedural rules of `lint`, and builds the
//! catalogue of namelist groups. The worker thread's findings are published at once, those of the primary preprocessor
//! configuration first. They are published again together with this thread's findings, because the protocol has one
//! list of diagnostics per document.

use std::collections::{BTreeSet, HashMap};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use camfort_diagnostics::baseline::Baseline;
use camfort_diagnostics::{Finding, paths};
use camfort_inputs::{Catalogue, InputFile, InputOptions, Inputs, validate};
use camfort_lint_rules::axes::ProgramAxes;
use camfort_project::analysis::Session;
use camfort_project::program::Collector;
use camfort_project::workspace::{FileView, Project, files, findings_in_all_branches};
use camfort_source::SourceTexts;
use crossbeam_channel::{Receiver, RecvTimeoutError};
use gen_lsp_types::{Diagnostic, MessageType, PublishDiagnosticsParams};

use super::client::Client;
use super::comparison::ProjectComparison;
use super::diagnostics::{diagnostics, move_to_new_lines};
use super::documents::{Documents, OpenDocument};
use super::lines::PositionMap;
use super::namelist::NamelistIndex;
use super::queue::{IDLE_DELAY, Job, JobQueue};
use super::settings::DataSettings;
use camfort_linter::{Lint, LintOptions};

/// The published diagnostics of each document of a project, and the other results that the background thread shares.
#[derive(Debug)]
pub(super) struct DiagnosticBoard {
    client: Client,
    published: Mutex<HashMap<PathBuf, PublishedDiagnostics>>,
    /// The array axes (groups of dimensions with the same meaning) from the most recent background analysis.
    axes: Mutex<Arc<ProgramAxes>>,
    /// The file of known findings.
    baseline: Mutex<Option<PathBuf>>,
    /// The namelist groups of the project.
    pub namelists: NamelistIndex,
}

/// The diagnostics of one version of a document.
#[derive(Debug)]
struct PublishedDiagnostics {
    document: OpenDocument,
    /// The diagnostics that are computed after every edit.
    immediate: Vec<Diagnostic>,
    /// The part of `immediate` that the primary configuration alone does not give. It may come from an earlier version.
    further: Vec<Diagnostic>,
    /// The diagnostics of the background thread, which may come from an earlier version.
    background: Vec<Diagnostic>,
    /// The findings of the background thread, once it has analysed this version. Findings for older versions are
    /// dropped, because their fixes would edit the wrong text.
    findings: Vec<Finding>,
}

impl DiagnosticBoard {
    pub(super) fn new(client: Client) -> Self {
        let (published, axes, baseline, namelists) = Default::default();
        DiagnosticBoard { client, published, axes, baseline, namelists }
    }

    pub(super) fn set_baseline(&self, file: Option<&Path>) {
        *self.baseline.lock().unwrap_or_else(PoisonError::into_inner) = file.map(paths::normalised);
    }

    /// Converts the findings that are not in the baseline. A baseline that cannot be read hides nothing.
    fn diagnostics(&self, path: &Path, document: &OpenDocument, findings: &[Finding]) -> Vec<Diagnostic> {
        let read = |file: &Path| Baseline::parse(&files::read_text(file).ok()?, file.parent()?).ok();
        let mut findings = findings.to_vec();
        if let Some(baseline) = self.baseline.lock().unwrap_or_else(PoisonError::into_inner).as_deref().and_then(read) {
            let texts = SourceTexts::new(path, document.text.as_bytes().to_vec());
            baseline.remove_known(&texts, &mut findings, &|path| files::read(path).ok().map(Arc::new));
        }
        diagnostics(&findings, path, &document.uri, &PositionMap::new(&document.text))
    }

    /// Returns the array axes that the most recent background analysis inferred for the project.
    pub(super) fn axes(&self) -> Arc<ProgramAxes> {
        Arc::clone(&self.axes.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<PathBuf, PublishedDiagnostics>> {
        self.published.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Publishes the findings of the primary configuration, while the other configurations are still being analysed.
    /// Their diagnostics from the previous version move with their lines and stay until they are replaced.
    pub(super) fn publish_primary(&self, path: &Path, document: &OpenDocument, findings: &[Finding]) {
        let primary = self.diagnostics(path, document, findings);
        let mut further = match self.lock().get(path) {
            // The editor shows the complete diagnostics of this text already.
            Some(old) if old.document == *document => return,
            Some(old) => move_to_new_lines(old.further.clone(), &old.document.text, &document.text),
            // An empty list would only suggest that a newly opened document has no faults.
            None if primary.is_empty() => return,
            None => Vec::new(),
        };
        further.retain(|diagnostic| !has_counterpart(diagnostic, &primary));
        self.publish_immediate(path, document, [&primary[..], &further].concat(), further);
    }

    /// Publishes the findings of all configurations. `primary_findings` are those of the primary one, if there are
    /// others.
    pub(super) fn publish(
        &self,
        path: &Path,
        document: &OpenDocument,
        findings: &[Finding],
        primary_findings: Option<&[Finding]>,
    ) {
        let immediate = self.diagnostics(path, document, findings);
        let mut further = Vec::new();
        if let Some(primary_findings) = primary_findings {
            let primary = self.diagnostics(path, document, primary_findings);
            further.extend(immediate.iter().filter(|diagnostic| !has_counterpart(diagnostic, &primary)).cloned());
        }
        self.publish_immediate(path, document, immediate, further);
    }

    /// Replaces the worker's diagnostics of a document. The background diagnostics of the previous version move with
    /// their lines and stay until they are replaced.
    fn publish_immediate(
        &self,
        path: &Path,
        document: &OpenDocument,
        immediate: Vec<Diagnostic>,
        further: Vec<Diagnostic>,
    ) {
        let mut published = self.lock();
        let (background, findings) = match published.remove(path) {
            Some(old) if old.document == *document => (old.background, old.findings),
            Some(old) => (move_to_new_lines(old.background, &old.document.text, &document.text), Vec::new()),
            None => (Vec::new(), Vec::new()),
        };
        let diagnostics = PublishedDiagnostics { document: document.clone(), immediate, further, background, findings };
        self.send(&diagnostics);
        published.insert(path.to_path_buf(), diagnostics);
    }

    /// Replaces the background diagnostics of a document, unless another version was published in the meantime.
    fn publish_background(&self, path: &Path, document: &OpenDocument, findings: Vec<Finding>) {
        let mut background = self.diagnostics(path, document, &findings);
        let mut published = self.lock();
        let Some(latest_diagnostics) = published.get_mut(path).filter(|diagnostics| diagnostics.document == *document)
        else {
            return;
        };
        background.retain(|diagnostic| !latest_diagnostics.immediate.contains(diagnostic));
        latest_diagnostics.findings = findings;
        if latest_diagnostics.background != background {
            latest_diagnostics.background = background;
            self.send(latest_diagnostics);
        }
    }

    /// Returns the findings of the background thread for a version of a document, or none if they are not ready.
    pub(super) fn background_findings(&self, path: &Path, document: &OpenDocument) -> Vec<Finding> {
        let published = self.lock();
        let diagnostics = published.get(path).filter(|diagnostics| diagnostics.document == *document);
        diagnostics.map(|diagnostics| diagnostics.findings.clone()).unwrap_or_default()
    }

    /// Forgets the diagnostics of the documents that are no longer open.
    pub(super) fn forget_closed(&self, documents: &Documents) {
        self.lock().retain(|path, _| documents.get(path).is_some());
    }

    fn send(&self, PublishedDiagnostics { document, immediate, background, .. }: &PublishedDiagnostics) {
        let (uri, version) = (document.uri.clone(), Some(document.version));
        let diagnostics = [&immediate[..], background].concat();
        let parameters = PublishDiagnosticsParams { uri, version, diagnostics };
        self.client.notify("textDocument/publishDiagnostics", parameters);
    }
}

/// Returns whether one of some diagnostics reports the same rule at the same place.
fn has_counterpart(diagnostic: &Diagnostic, others: &[Diagnostic]) -> bool {
    others.iter().any(|other| other.code == diagnostic.code && other.range == diagnostic.range)
}

/// The background analysis of documents.
pub(super) struct BackgroundAnalysis<'l> {
    pub project: &'l Project,
    pub lint: &'l LintOptions,
    pub inputs: &'l InputOptions,
    /// Data files, and the programs that read them.
    pub data: &'l [DataSettings],
    /// The comparison with an older version of the project (`guard`), if the editor has configured one.
    pub comparison: Option<ProjectComparison<'l>>,
    pub documents: &'l Documents,
    pub board: &'l DiagnosticBoard,
    pub queue: &'l JobQueue,
    pub client: &'l Client,
}

impl BackgroundAnalysis<'_> {
    /// Analyses the documents that arrive in `backlog` until its sender is dropped.
    pub(super) fn run(&self, backlog: &Receiver<PathBuf>) {
        let mut waiting = BTreeSet::new();
        while let Some(path) = next_when_idle(backlog, &mut waiting) {
            let documents = self.documents.snapshot();
            let Some(document) = documents.get(&path) else { continue };
            let analysis = BackgroundAnalysis { project: &self.project.with_files(documents.files()), ..*self };
            // The worker thread reports internal errors in the code that both threads use.
            let findings = catch_unwind(AssertUnwindSafe(|| analysis.findings(&path, document))).unwrap_or_default();
            if self.documents.get(&path).as_ref() == Some(document) {
                self.board.publish_background(&path, document, findings);
            }
        }
    }

    fn findings(&self, path: &Path, document: &OpenDocument) -> Vec<Finding> {
        if !document.is_fortran {
            self.update_catalogue(path, document);
            return self.data_file_findings(path, document);
        }
        let session: Session<'_, Lint> = Session::with_collector(Collector::new(self.project), self.lint.clone());
        *self.board.axes.lock().unwrap_or_else(PoisonError::into_inner) =
            session.query(|lint, _| Arc::clone(lint.axes()));
        let Ok(view) = self.project.read(path) else { return Vec::new() };
        let view = view.first_host().unwrap_or(view);
        let analyse = |session: &Session<'_, Lint>, view: &FileView<'_>| {
            findings_in_all_branches(view, &|view| {
                session.query_file(view, |lint, context| lint.program_findings(view, context))
            })
        };
        let mut findings = analyse(&session, &view);
        session.confirm_errors(&view, &mut findings, analyse);
        findings.retain(|finding| finding.location.path == path);
        // The comparison uses git, which sees only saved files.
        let is_saved = || files::read(path).is_ok_and(|bytes| bytes == document.text.as_bytes());
        if let Some(comparison) = &self.comparison
            && is_saved()
        {
            match comparison.findings(path, self.project.options()) {
                Ok(guard_findings) => findings.extend(guard_findings),
                Err(error) => self.client.log(MessageType::Warning, format!("{error:#}")),
            }
        }
        findings
    }

    /// Rebuilds the catalogue of namelist groups if a document needs it and the sources have changed. The worker then
    /// checks all data files again.
    fn update_catalogue(&self, path: &Path, document: &OpenDocument) {
        let file = InputFile::with_text(None, path.to_path_buf(), Arc::clone(&document.text));
        let build = || Catalogue::new(&mut Collector::new(self.project), &self.inputs.failures);
        if file.has_groups() && self.board.namelists.update(build) {
            let is_data = |path: &PathBuf| self.documents.get(path).is_some_and(|document| !document.is_fortran);
            self.documents.paths().into_iter().filter(is_data).for_each(|path| self.queue.add(Job::Check(path)));
        }
    }

    /// Validates a data file against the programs that the configuration names for it.
    fn data_file_findings(&self, path: &Path, document: &OpenDocument) -> Vec<Finding> {
        let (mut findings, catalogue) = (Vec::new(), self.board.namelists.catalogue());
        for DataSettings { name, sources, .. } in self.data.iter().filter(|settings| settings.path == path) {
            let session: Session<'_, Inputs> =
                Session::with_collector(Collector::new(self.project), self.inputs.clone());
            let mut plans = Vec::new();
            for source in self.project.paths().iter().filter(|source| source.starts_with(sources)) {
                let Ok(view) = self.project.read(source) else { continue };
                plans.extend(session.analyse(&view).plans);
            }
            let files = [InputFile::with_text(name.as_deref(), path.to_path_buf(), Arc::clone(&document.text))];
            let validation = validate(catalogue.as_deref(), &plans.iter().collect::<Vec<_>>(), &files);
            findings.extend(validation.files.into_iter().flat_map(|file| file.findings));
        }
        self.lint.shapes.levels.apply(&mut findings);
        findings
    }
}

/// Adds the documents that arrive to `waiting` until none has arrived for a while, and then takes out the first.
/// Returns `None` once the sender is dropped.
fn next_when_idle(backlog: &Receiver<PathBuf>, waiting: &mut BTreeSet<PathBuf>) -> Option<PathBuf> {
    if waiting.is_empty() {
        waiting.insert(backlog.recv().ok()?);
    }
    loop {
        match backlog.recv_timeout(IDLE_DELAY) {
            Ok(path) => _ = waiting.insert(path),
            Err(RecvTimeoutError::Timeout) => return waiting.pop_first(),
            Err(RecvTimeoutError::Disconnected) => return None,
        }
    }
}
