//! The thread that analyses documents and answers requests.
//!
//! A session of the analysis works on one snapshot of the documents and the disk. It ends when a document is edited or
//! a file changes on disk, and the next session reuses the results whose inputs are unchanged. The module index is
//! rebuilt only when the modules that a file defines have changed.

use std::collections::{BTreeSet, HashMap};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_diagnostics::Finding;
use camfort_inputs::{InputFile, InputOptions, validate};
use camfort_lint_rules::{FILE_FAMILIES, context::FileContext};
use camfort_project::analysis::{Analysis, Session};
use camfort_project::workspace::{Driver, FileView, Fragments, ModuleSearch, Project, ResultStore, SourceOptions};
use camfort_semantics::names::ModuleSummary;
use camfort_stencil::{Assist, AssistOutcome, CheckOptions};
use crossbeam_channel::Sender;
use gen_lsp_types::{LogMessageParams, MessageType};
use lsp_server::{ErrorCode, Message, Notification, Response};

use super::answers;
use super::background::{BackgroundAnalysis, DiagnosticBoard};
use super::comparison::ProjectComparison;
use super::documents::{DocumentAnalysis, DocumentSnapshot, Documents, OpenDocument};
use super::queue::{Job, JobQueue};
use super::settings::{DataSettings, GuardSettings, LoadSettings, STACK_BYTES, ServerSettings};
use camfort_linter::{LintOptions, Reporter};

/// The maximum number of jobs that the worker runs before it starts a new analysis session. The limit bounds the growth
/// of the solver's cache.
const MAX_SESSION_LENGTH: usize = 500;

/// The state of the thread that analyses documents and answers requests.
pub(super) struct Worker<'w> {
    pub documents: &'w Documents,
    pub queue: &'w JobQueue,
    pub sender: Sender<Message>,
    pub board: DiagnosticBoard,
    pub load_settings: &'w LoadSettings<'w>,
    pub roots: Vec<PathBuf>,
    /// The threads that index files.
    pub driver: Driver,
    /// The older version with which `guard` compares, if the editor has configured it.
    pub guard_base: Option<String>,
}

/// The step that must be taken before the next job.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NextStep {
    NewSession,
    RebuildProject,
    ReloadSettings,
    Stop,
}

/// The state that the worker keeps from one analysis session to the next.
#[derive(Default)]
struct WorkerState {
    /// The files of the project, and the modules of each. The modules of generated files follow.
    paths: Vec<PathBuf>,
    modules: Vec<Vec<ModuleSummary>>,
    analyses: HashMap<PathBuf, DocumentAnalysis>,
    /// Whether a source file or the configuration has changed on disk since the last session began.
    has_changed_sources: bool,
}

impl WorkerState {
    /// Rescans the modules of a file, and returns whether they have changed.
    fn reindex(&mut self, search: &ModuleSearch<'_>, path: &Path) -> bool {
        let Ok(index) = self.paths.binary_search_by(|candidate| candidate.as_path().cmp(path)) else { return false };
        let current_modules = search.scan_file(path).modules;
        let is_new = current_modules != self.modules[index];
        self.modules[index] = current_modules;
        is_new
    }
}

impl Worker<'_> {
    /// Works until the queue is closed.
    pub(super) fn run(&self) {
        loop {
            let settings = (self.load_settings)(&self.roots)
                .inspect_err(|error| self.log(MessageType::Error, format!("{error:#}")));
            let ServerSettings { source, paths, assist, lint, inputs, data: data_settings, guard, baseline } =
                settings.unwrap_or_default();
            self.board.set_baseline(baseline);
            let options = SourceOptions {
                files: self.documents.snapshot().files(),
                store: Some(ResultStore::in_memory()),
                ..source
            };
            let fragments = Fragments::find(&self.driver, &paths, &options);
            let modules = self.index_modules(&paths, &options);
            let mut state = WorkerState { paths, modules, analyses: HashMap::new(), has_changed_sources: true };
            self.check_all();
            loop {
                let project = Project::new(&state.paths, state.modules.concat(), options.clone())
                    .with_fragments(fragments.clone())
                    .reusing_results();
                let background = (&lint, &inputs, &data_settings[..], guard.as_ref());
                match self.work_on_project(&project, &assist, background, &mut state) {
                    NextStep::NewSession | NextStep::RebuildProject => {}
                    NextStep::ReloadSettings => break,
                    NextStep::Stop => return,
                }
            }
        }
    }

    /// Returns the modules of each file, followed by those of the generated files that they need.
    fn index_modules(&self, paths: &[PathBuf], options: &SourceOptions) -> Vec<Vec<ModuleSummary>> {
        let search = ModuleSearch::new(options);
        let scan_file = |path: &PathBuf| search.scan_file(path);
        let files = self.driver.map(paths, scan_file);
        let used_modules = files.iter().flat_map(|file| &file.used_modules).cloned().collect();
        let mut modules = Vec::from_iter(files.into_iter().map(|file| file.modules));

        let generated = self.driver.generated_modules(paths, &modules.concat(), &used_modules, options, &scan_file);
        modules.extend(generated.into_iter().map(|(_, modules)| modules));
        modules
    }

    /// Works until the project must be rebuilt, with the background thread running alongside.
    fn work_on_project(
        &self,
        project: &Project,
        assist: &CheckOptions,
        (lint, inputs, data_settings, guard): (&LintOptions, &InputOptions, &[DataSettings], Option<&GuardSettings>),
        state: &mut WorkerState,
    ) -> NextStep {
        let ((backlog, arrivals), paths) = (crossbeam_channel::unbounded(), state.paths.clone());
        let comparison = self.guard_base.as_deref().zip(guard).map(|(base, settings)| ProjectComparison {
            base,
            roots: &self.roots,
            paths: &paths,
            settings,
            driver: &self.driver,
        });
        let log = &|message| self.log(MessageType::Warning, message);
        let (documents, board, queue) = (self.documents, &self.board, self.queue);
        let background =
            BackgroundAnalysis { project, lint, inputs, data: data_settings, comparison, documents, board, queue, log };
        std::thread::scope(|scope| {
            let builder = std::thread::Builder::new().stack_size(STACK_BYTES);
            if let Err(error) = builder.spawn_scoped(scope, || background.run(&arrivals)) {
                self.log(MessageType::Error, format!("no thread could be started: {error}"));
            }
            let mut next = NextStep::NewSession;
            while next == NextStep::NewSession {
                // Only now is it certain that the background thread has the current project.
                if std::mem::take(&mut state.has_changed_sources) {
                    self.board.namelists.invalidate();
                }
                let documents = self.documents.snapshot();
                let project = project.with_files(documents.files());
                next = self.serve(&Session::new(&project, assist.clone()), &documents, state, &backlog);
            }
            drop(backlog);
            next
        })
    }

    /// Queues a check of every open document.
    fn check_all(&self) {
        self.documents.paths().into_iter().for_each(|path| self.queue.add(Job::Check(path)));
    }

    /// Runs jobs until the analysis session must end, for example because its cached results may be out of date.
    fn serve(
        &self,
        session: &Session<'_, Assist>,
        snapshot: &DocumentSnapshot,
        state: &mut WorkerState,
        backlog: &Sender<PathBuf>,
    ) -> NextStep {
        let search = ModuleSearch::new(session.project().options());
        for _ in 0..MAX_SESSION_LENGTH {
            let Some(job) = self.queue.next() else { return NextStep::Stop };
            let path = match &job {
                Job::Configure => return NextStep::ReloadSettings,
                Job::Refresh(files) => {
                    let has_new_modules = self.refresh(files, session.project(), state);
                    return if has_new_modules { NextStep::RebuildProject } else { NextStep::NewSession };
                }
                Job::Answer(_, path) | Job::Check(path) => path.clone(),
            };
            if self.documents.snapshot() != *snapshot {
                self.queue.put_back(job);
                return NextStep::NewSession;
            }
            let Some(document) = snapshot.get(&path).cloned() else {
                state.analyses.remove(&path);
                self.refuse(job);
                continue;
            };
            let is_known = state.analyses.get(&path).is_some_and(|analysis| analysis.document == document);
            // A data file is checked again when the catalogue has changed.
            if !is_known || !document.is_fortran && matches!(job, Job::Check(_)) {
                let is_edit = document.is_fortran && state.analyses.contains_key(&path);
                if is_edit && state.reindex(&search, &path) {
                    state.analyses.retain(|analysed_path, _| *analysed_path == path);
                    self.check_all();
                    self.queue.put_back(job);
                    return NextStep::RebuildProject;
                }
                if is_edit && self.documents.paths().len() > 1 {
                    self.queue.refresh_when_idle();
                }
                let outcome = self.analyse(session, &path, &document);
                self.board.publish(&path, &document, &outcome.findings);
                let _ = backlog.send(path.clone());
                state.analyses.insert(path.clone(), DocumentAnalysis { document, outcome });
            }
            if let (Job::Answer(request, _), Some(analysis)) = (job, state.analyses.get(&path)) {
                let id = request.id.clone();
                let response = answers::answer(request, &path, analysis, session, &self.board);
                let response = if self.queue.end_request() { response } else { cancelled_response(id) };
                self.send(response.into());
            }
        }
        NextStep::NewSession
    }

    /// Handles files that changed on disk, and returns whether their modules have changed.
    fn refresh(&self, files: &BTreeSet<PathBuf>, project: &Project, state: &mut WorkerState) -> bool {
        let options = SourceOptions { files: self.documents.snapshot().files(), ..project.options().clone() };
        let search = ModuleSearch::new(&options);
        let is_new: Vec<bool> = files.iter().map(|path| state.reindex(&search, path)).collect();
        let is_source = |path: &PathBuf| self.documents.get(path).is_none_or(|document| document.is_fortran);
        state.has_changed_sources |= files.iter().any(is_source);
        state.analyses.clear();
        self.board.forget_closed(self.documents);
        self.check_all();
        is_new.contains(&true)
    }

    /// Sends an error response to a request about a document that is not open.
    fn refuse(&self, job: Job) {
        if let Job::Answer(request, _) = job {
            self.queue.end_request();
            let message = "the document is not open".to_owned();
            self.send(Response::new_err(request.id, ErrorCode::InvalidParams as i32, message).into());
        }
    }

    /// Checks the specifications of a document and runs the file-local rules of `lint`, or checks the groups of a
    /// namelist file. After an internal error, logs it and returns an empty outcome.
    fn analyse(&self, session: &Session<'_, Assist>, path: &Path, document: &OpenDocument) -> AssistOutcome {
        let analyse = || {
            if !document.is_fortran {
                let mut findings = self.check_namelist(path, document);
                session.query(|assist, _| assist.options().levels.apply(&mut findings));
                return AssistOutcome { findings, ..AssistOutcome::default() };
            }
            let Ok(view) = session.project().read(path) else { return AssistOutcome::default() };
            let mut outcome = analyse_source(session, &view);
            if let Some(host) = view.first_host() {
                // A specification that is inferred without the declarations and macros of the host may be false.
                outcome.computations.clear();
                outcome.findings = analyse_source(session, &host).findings;
                outcome.findings.retain(|finding| finding.location.path == path);
            }
            outcome
        };
        catch_unwind(AssertUnwindSafe(analyse)).unwrap_or_else(|_| {
            let text = format!("internal error in '{}': please report it with this file", path.display());
            self.log(MessageType::Error, text);
            AssistOutcome::default()
        })
    }

    /// Returns the findings in the namelist groups of a document, or none until the catalogue of the project's groups
    /// has been built.
    fn check_namelist(&self, path: &Path, document: &OpenDocument) -> Vec<Finding> {
        let Some(catalogue) = self.board.namelists.catalogue() else { return Vec::new() };
        let files = [InputFile::with_text(None, path.to_path_buf(), Arc::clone(&document.text))];
        validate(Some(&catalogue), &[], &files).files.into_iter().flat_map(|file| file.findings).collect()
    }

    fn log(&self, severity: MessageType, message: String) {
        let parameters = LogMessageParams { kind: severity, message };
        self.send(Notification::new("window/logMessage".to_owned(), parameters).into());
    }

    /// Sends a message. A failure is ignored, because it means that the editor has disconnected.
    fn send(&self, message: Message) {
        let _ = self.sender.send(message);
    }
}

/// Checks the specifications of a source file, and runs the file-local rules of `lint`.
fn analyse_source(session: &Session<'_, Assist>, view: &FileView<'_>) -> AssistOutcome {
    Assist::merge_branches(view, &|view| {
        session.query_file(view, |assist, context| {
            let (outcome, options) = (assist.analyse(view, context), assist.options());
            let reporter = Reporter { rules: options.rules, levels: &options.levels };
            let findings = reporter.findings(&FileContext::new(view), None, FILE_FAMILIES, outcome.findings);
            AssistOutcome { findings, ..outcome }
        })
    })
}

pub(super) fn cancelled_response(id: lsp_server::RequestId) -> Response {
    Response::new_err(id, ErrorCode::RequestCanceled as i32, "cancelled".to_owned())
}
