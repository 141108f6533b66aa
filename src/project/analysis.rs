//! The interface of an analysis, and the session that runs an analysis over the files of a project.
//!
//! An [`Analysis`] reports on one file at a time. For other files it asks its [`Context`] for a *summary*: plain data
//! that the same analysis computes and that is cached for the run. A [`Session`] runs an analysis over the files of a
//! project, for a command or the server.
//!
//! An analysis is a value because it holds its options and its caches, such as the solver's answers. It is not used
//! through `dyn`, because each analysis has its own outcome type, which the caller prints.

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use camfort_diagnostics::{Finding, Registry, Rule};
use camfort_source::dependencies::untraced;
use camfort_source::{Configuration, limits};
use camfort_syntax::nesting::Omission;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::program::Collector;
use crate::workspace::{
    Driver, FileDependencies, FileSummaries, FileView, ListedOptions, Probed, Project, ResultCache, SummaryLookup,
    is_build_dependent_error, lower_errors_missing_from,
};

/// An analysis that reports on the files of a project, one at a time.
pub trait Analysis: Send + Sync {
    /// The name of the analysis's command.
    const NAME: &'static str;
    /// The rules that the analysis can report, excluding the rules of the front end (codes that start with F).
    const RULES: &'static [&'static Rule];
    /// Whether a file's summary depends on the summaries of other files, which [`Analysis::dependencies`] lists. Each
    /// file is then summarised once, after its dependencies.
    const HAS_DEPENDENCIES: bool = false;
    /// Whether the analysis uses facts from all files of the project, including files that the user did not name.
    const NEEDS_WHOLE_PROGRAM: bool = false;
    /// The declarations that the analysis does not need if a procedure includes them but never mentions their names.
    const OMISSION: Omission = Omission::Nothing;
    type Options: Clone + Send + Sync;
    /// The facts about a file that are needed to analyse other files.
    type Summary: Send + Sync;
    /// The result for one file.
    type Outcome;

    /// Creates the analysis at the start of a run.
    fn new(options: Self::Options) -> Self;

    /// Runs the whole-program phases, *collect* and *solve*, before any file is summarised or analysed.
    fn prepare(&mut self, _collector: &mut Collector<'_, '_>) {}

    /// Returns the files whose summaries may be needed to summarise this file.
    fn dependencies(&self, _view: &FileView<'_>) -> Vec<PathBuf> {
        Vec::new()
    }

    /// Computes the summary of a file. This function is called only when the analysis of another file needs the
    /// summary.
    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, Self::Summary>) -> Self::Summary;

    /// Analyses a file in one configuration, for which `context` must be made.
    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, Self::Summary>) -> Self::Outcome;

    /// Like [`Analysis::analyse`], but `context` may belong to another configuration.
    fn analyse_configuration(&self, view: &FileView<'_>, context: &Context<'_, Self::Summary>) -> Self::Outcome {
        self.analyse(view, &context.for_view(view))
    }

    /// Returns the outcome for all [configurations](FileView::configurations) of a file. The default analyses only the
    /// primary one.
    fn analyse_file(&self, view: &FileView<'_>, context: &Context<'_, Self::Summary>) -> Self::Outcome {
        self.analyse(view, context)
    }
}

/// An analysis whose outcome for a file is kept between runs, with the files and facts that it read.
pub trait CachedAnalysis: Analysis<Outcome: Serialize + DeserializeOwned> {
    /// Returns the rules that the findings in an outcome may name.
    fn registry(&self) -> Registry;

    /// Returns the cache for outcomes with the options of this analysis, or `None` if they are not kept.
    fn cache(&self, project: &Project) -> Option<ResultCache>;

    /// Like [`Analysis::analyse_file`], but also returns the [probe](CachedAnalysis::probe) of each configuration.
    fn analyse_with_probes(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, Self::Summary>,
    ) -> Probed<Self::Outcome, Configuration> {
        (self.analyse_file(view, context), Vec::new())
    }

    /// Repeats the part of the analysis of one configuration whose inputs are not recorded, and returns a hash of its
    /// result. By default there is no such part.
    fn probe(&self, _view: &FileView<'_>, _context: &Context<'_, Self::Summary>) -> Option<u128> {
        None
    }
}

/// The information about other files that is available while one file is analysed.
pub struct Context<'c, S> {
    /// The files that are analysed together, and their modules.
    pub project: &'c Project,
    /// The summaries that this analysis computes for the project's files.
    pub summaries: SummaryLookup<'c, S>,
}

impl<S> Context<'_, S> {
    /// Returns the context for the preprocessor configuration of a view.
    pub fn for_view<'v>(&'v self, view: &'v FileView<'_>) -> Context<'v, S> {
        Context { project: self.project, summaries: self.summaries.in_configuration(view.configuration()) }
    }
}

/// An analysis, together with the file summaries that it has computed so far. The state must be used with the files of
/// one project only. An analysis that runs inside another analysis is held in an `AnalysisState`, whereas a command
/// uses a [`Session`].
pub struct AnalysisState<A: Analysis> {
    analysis: A,
    summaries: FileSummaries<A::Summary>,
}

impl<A: Analysis> AnalysisState<A> {
    /// Creates the state at the start of a run.
    pub fn new(options: A::Options) -> Self {
        AnalysisState { analysis: A::new(options), summaries: FileSummaries::default() }
    }

    pub fn analysis(&self) -> &A {
        &self.analysis
    }

    /// Returns the analysis, so that it can be prepared before its first use.
    pub fn analysis_mut(&mut self) -> &mut A {
        &mut self.analysis
    }

    /// Analyses a file of the project in one preprocessor configuration, the configuration of `view`.
    pub fn analyse(&self, view: &FileView<'_>) -> A::Outcome {
        self.query_file(view, |analysis, context| analysis.analyse(view, context))
    }

    /// Calls `query` with the analysis and the context for a view's preprocessor configuration.
    pub fn query_file<R>(&self, view: &FileView<'_>, query: impl FnOnce(&A, &Context<'_, A::Summary>) -> R) -> R {
        self.query(view.project(), view.configuration(), query)
    }

    /// Computes and stores the summary of a file, so that the file need not be parsed when a caller needs it.
    pub fn summarise(&self, view: &FileView<'_>) {
        if view.configuration().is_primary() {
            self.query_file(view, |_, context| context.summaries.view_summary(view));
        }
    }

    fn query<R>(
        &self,
        project: &Project,
        configuration: &Configuration,
        query: impl FnOnce(&A, &Context<'_, A::Summary>) -> R,
    ) -> R {
        let summarise =
            |view: &FileView<'_>, summaries: &SummaryLookup<'_, A::Summary>| self.analysis.summarise(view, summaries);
        let dependencies: FileDependencies<'_> = &|view| self.analysis.dependencies(view);
        let dependencies = A::HAS_DEPENDENCIES.then_some(dependencies);
        let summaries =
            SummaryLookup::new(project, &self.summaries, &summarise, dependencies).in_configuration(configuration);
        query(&self.analysis, &Context { project, summaries })
    }
}

/// One run of an analysis over the files of a project.
pub struct Session<'p, A: Analysis> {
    project: &'p Project,
    state: Arc<AnalysisState<A>>,
    options: A::Options,
    /// The builds in which the files that the compilation database omits have other options, once an error needs them.
    completed_builds: OnceLock<Vec<CompletedBuild<A>>>,
}

/// A build in which the files that the compilation database omits have the options of some listed files.
struct CompletedBuild<A: Analysis> {
    listed: ListedOptions,
    prepared: OnceLock<(Project, Arc<AnalysisState<A>>)>,
}

impl<'p, A: Analysis> Session<'p, A> {
    /// Starts a run. The whole-program phases run on the calling thread.
    pub fn new(project: &'p Project, options: A::Options) -> Self {
        Session::with_collector(Collector::new(project), options)
    }

    /// Starts a run over the project that `collector` belongs to, and uses `collector` for the whole-program phases.
    pub fn with_collector(mut collector: Collector<'p, '_>, options: A::Options) -> Self {
        let mut state = AnalysisState::<A>::new(options.clone());
        state.analysis.prepare(&mut collector);
        Session { project: collector.project(), state: Arc::new(state), options, completed_builds: OnceLock::new() }
    }

    pub fn project(&self) -> &'p Project {
        self.project
    }

    /// Analyses a file in all its preprocessor configurations.
    pub fn analyse(&self, view: &FileView<'_>) -> A::Outcome {
        self.query_file(view, |analysis, context| analysis.analyse_file(view, context))
    }

    /// Calls `query` with the analysis and the context for a view's preprocessor configuration.
    pub fn query_file<R>(&self, view: &FileView<'_>, query: impl FnOnce(&A, &Context<'_, A::Summary>) -> R) -> R {
        self.state.query(self.project, view.configuration(), query)
    }

    /// Lowers each error of a file that would vanish if the files that the compilation database omits had the options
    /// of the listed ones. `analyse` has computed the `findings`. It runs again only if there is an error, and if these
    /// options change an omitted file.
    pub fn confirm_errors(
        &self,
        view: &FileView<'_>,
        findings: &mut [Finding],
        analyse: impl Fn(&Session<'_, A>, &FileView<'_>) -> Vec<Finding>,
    ) {
        let has_errors = |findings: &[Finding]| findings.iter().any(is_build_dependent_error);
        if !has_errors(findings) {
            return;
        }
        let find_builds = || {
            let listed = self.project.options_for_omitted_files().sets.iter().cloned();
            listed.map(|listed| CompletedBuild { listed, prepared: OnceLock::new() }).collect()
        };
        for build in self.completed_builds.get_or_init(find_builds) {
            let others = untraced(|| {
                limits::ignore(|| {
                    let session = self.in_build(build);
                    // The text of the view may be a fixed one, which the snapshot lacks.
                    let stored = session.project.read(view.path()).ok().filter(|stored| stored.bytes() == view.bytes());
                    analyse(&session, &stored.unwrap_or_else(|| session.project.view(view.path(), view.bytes())))
                })
            });
            lower_errors_missing_from(findings, &others, &build.listed);
            if !has_errors(findings) {
                return;
            }
        }
    }

    /// Returns the session for another build of the project, which is prepared on first use.
    fn in_build<'b>(&self, build: &'b CompletedBuild<A>) -> Session<'b, A> {
        let (project, state) = build.prepared.get_or_init(|| {
            let project = self.project.assuming(&build.listed);
            let options = &self.options;
            // The other threads of the run may be waiting for this one.
            let state = Driver::with_new_threads(|driver| {
                Session::<A>::with_collector(Collector::on_threads(&project, driver), options.clone()).state
            });
            (project, state)
        });
        Session {
            project,
            state: Arc::clone(state),
            options: self.options.clone(),
            completed_builds: Vec::new().into(),
        }
    }

    /// Calls `query` with the analysis and its context, for a query other than analysing a file.
    pub fn query<R>(&self, query: impl FnOnce(&A, &Context<'_, A::Summary>) -> R) -> R {
        self.state.query(self.project, &Configuration::default(), query)
    }
}

impl<A: CachedAnalysis> Session<'_, A> {
    /// Like [`Session::analyse`], but returns the stored outcome if nothing that it used has changed. The file is then
    /// not even parsed.
    pub fn outcome(&self, view: &FileView<'_>) -> A::Outcome {
        let analysis = self.state.analysis();
        let Some(cache) = analysis.cache(self.project) else { return self.analyse(view) };
        let probe = |configuration: &Configuration| {
            let other_view =
                (configuration != view.configuration()).then(|| view.in_configuration(configuration.clone()));
            let view = other_view.as_ref().unwrap_or(view);
            self.query_file(view, |analysis, context| analysis.probe(view, context))
        };
        let compute = || self.query_file(view, |analysis, context| analysis.analyse_with_probes(view, context));
        analysis.registry().deserialise_with(|| cache.get_or_probe(view, &probe, &compute))
    }
}

/// Analyses one file in a new run, which shares no cached results with other runs.
pub fn analyse<A: Analysis>(view: &FileView<'_>, options: A::Options) -> A::Outcome {
    Session::<A>::with_collector(Collector::with_view(view), options).analyse(view)
}
