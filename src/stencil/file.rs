//! A file as the stencil analyses see it, and the caches that they share over a run.

use std::collections::BTreeSet;
use std::path::Path;

use camfort_diagnostics::{Levels, Registry};
use camfort_project::analysis::Context;
use camfort_project::workspace::{FileView, SummaryLookup};
use camfort_solve::{AnswerCache, DecisionProcedure, Solver};

use super::attach::{self, ModuleRegions, RegionScopes, RegionsByFile, Specifications};
use super::check::{self, CheckInput, CheckRequest, CheckedFile, ClaimFilter, Require, describe_as_specified};
use super::computations::{self, Computation, FileReadSummaries, SummaryLibrary};
use super::infer::{self, DraftCache, Inference, InferenceOptions, Language};
use super::rules;

/// The options that all stencil analyses share.
#[derive(Clone, Debug)]
pub struct StencilOptions {
    /// Whether to reproduce the behaviour of the paper and of CamFort, without the extensions in section 6 of
    /// docs/reference/semantics.md.
    pub paper: bool,
    /// Whether to omit inferred specifications that consist only of `pointed`.
    pub nontrivial: bool,
    /// Whether to infer `fixed` regions even for a dimension in which every read has a fixed index.
    pub fixed: bool,
    /// Whether the reads of every computation are listed.
    pub lists_reads: bool,
    /// The solver that compares code with specifications.
    pub solver: DecisionProcedure,
    /// The rules that `allow` comments can name.
    pub rules: Registry,
    /// The severities of the rules.
    pub levels: Levels,
}

impl Default for StencilOptions {
    fn default() -> Self {
        let rules = Registry::new(&[camfort_diagnostics::rules::ALL, rules::ALL]);
        let (solver, levels) = (DecisionProcedure::default(), Levels::default());
        StencilOptions { paper: false, nontrivial: false, fixed: false, lists_reads: false, solver, rules, levels }
    }
}

impl StencilOptions {
    fn inference_options(&self) -> InferenceOptions {
        InferenceOptions {
            language: Language { paper: self.paper, fixed: self.fixed },
            nontrivial: self.nontrivial,
            lists_reads: self.lists_reads,
        }
    }
}

/// How much of a file to analyse for array computations.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AnalysisDepth {
    /// The computations of the program units that hold a specification.
    Specified,
    /// All computations, with their inferred specifications.
    Inference,
}

/// The options and caches of a stencil analysis, which last for a whole run.
#[derive(Debug)]
pub struct Stencils {
    pub options: StencilOptions,
    solver_cache: AnswerCache,
    drafts: DraftCache,
    regions: RegionsByFile,
}

/// Supplies the read summaries of the procedures in other files.
impl SummaryLibrary for SummaryLookup<'_, FileReadSummaries> {
    fn file_summaries(&self, file: &Path) -> Option<std::sync::Arc<FileReadSummaries>> {
        self.file_summary(file)
    }
}

/// Returns the read summaries of a file's procedures, for use by other files.
pub fn summarise(view: &FileView<'_>, summaries: &SummaryLookup<'_, FileReadSummaries>) -> FileReadSummaries {
    computations::file_summaries(view.tree(), view.names(), summaries)
}

impl Stencils {
    pub fn new(options: StencilOptions) -> Self {
        let (solver_cache, drafts, regions) = Default::default();
        Stencils { options, solver_cache, drafts, regions }
    }

    /// Returns a solver that uses the run's cache.
    pub fn solver(&self) -> impl Solver + '_ {
        self.solver_cache.wrap(self.options.solver.solver())
    }

    /// Finds the specification comments of a file, and the array computations that `depth` selects.
    pub fn analyse_file<'v>(
        &'v self,
        view: &'v FileView<'v>,
        context: &'v Context<'_, FileReadSummaries>,
        depth: AnalysisDepth,
    ) -> StencilFile<'v> {
        let (tree, names) = (view.tree(), view.names());
        let mut file = self.read_comments(view, context);
        let specified_statements: BTreeSet<_> =
            file.specifications.attached.iter().map(|attachment| attachment.statement).collect();
        let (paper_mode, library) = (self.options.paper, &context.summaries);
        if depth == AnalysisDepth::Specified {
            file.computations =
                computations::specified_computations(tree, names, paper_mode, &specified_statements, library);
        } else {
            file.computations = computations::computations(tree, names, paper_mode, &specified_statements, library);
            file.inference = infer::infer(tree, &file.computations, self.options.inference_options(), &self.drafts);
        }
        let descriptions = describe_as_specified(file.check_input(&file.scopes()));
        for ((id, array), description) in descriptions {
            let index = file.computations.partition_point(|computation| computation.id() < id);
            file.computations[index].arrays[array] = description;
        }
        file
    }

    /// Finds the specification comments of a file, without analysing its computations.
    pub fn read_comments<'v>(
        &'v self,
        view: &'v FileView<'v>,
        context: &'v Context<'_, FileReadSummaries>,
    ) -> StencilFile<'v> {
        let modules = ModuleRegions::new(context.project, &self.regions);
        let specifications = attach::find_specifications(view.tree(), view.names(), modules);
        let (computations, inference) = (Vec::new(), Inference::default());
        StencilFile { view, modules, specifications, computations, inference, paper: self.options.paper }
    }

    /// Checks the specifications of a file. If a filter is given, only the claims that it selects are reported.
    pub(crate) fn check(
        &self,
        file: &StencilFile<'_>,
        context: &Context<'_, FileReadSummaries>,
        requirement: Require,
        filter: Option<&ClaimFilter<'_>>,
    ) -> CheckedFile {
        let request = CheckRequest {
            require: requirement,
            registry: self.options.rules,
            levels: &self.options.levels,
            is_input_file: &|path| context.project.contains_file(path),
            filter,
        };
        check::check(file.check_input(&file.scopes()), &mut self.solver(), request, file.view.front_end_findings())
    }
}

/// A file's specifications and computations. The computations include every statement that has a specification.
pub struct StencilFile<'v> {
    view: &'v FileView<'v>,
    modules: ModuleRegions<'v>,
    specifications: Specifications,
    computations: Vec<Computation>,
    /// The inferred specifications, if they were requested.
    pub inference: Inference,
    paper: bool,
}

impl StencilFile<'_> {
    /// Returns the resolver for the file's region variables.
    pub fn scopes(&self) -> RegionScopes<'_> {
        let (tree, resolved) = (self.view.tree(), self.view.names());
        RegionScopes { tree, resolved, modules: self.modules, regions: &self.specifications.regions }
    }

    pub fn check_input<'s>(&'s self, scopes: &'s RegionScopes<'s>) -> CheckInput<'s> {
        let StencilFile { specifications, computations, inference, paper, .. } = self;
        CheckInput { scopes, specifications, computations, inference, paper: *paper }
    }
}
