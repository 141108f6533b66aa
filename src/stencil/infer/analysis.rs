//! The analysis `infer`: finds the specifications of a file's computations, and selects the ones to insert.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use camfort_diagnostics::{Finding, Rule, Severity};
use camfort_project::analysis::{Analysis, Context};
use camfort_project::workspace::{FileView, PerFile, SummaryLookup, analyse_branches, digest};
use camfort_source::dependencies::Traced;
use camfort_source::{Configuration, SourceNote};
use camfort_syntax::nesting::Omission;
use camfort_syntax::{StatementId, Tree};
use rustc_hash::FxHashMap;

use super::included::{IncludedInsertions, Inclusion, InclusionAgreement, inclusions};
use super::outcome::InferOutcome;
use super::{CommentStyle, DraftCache, Inference, InferenceFilter, branches, infer};
use crate::builds::Combinations;
use crate::check::{CheckedFile, Verdict};
use crate::computations::FileReadSummaries;
use crate::{AnalysisDepth, StencilOptions, Stencils, rules};

/// The options of `infer`.
#[derive(Clone, Debug, Default)]
pub struct InferOptions {
    pub stencils: StencilOptions,
    /// The filter that restricts inference to a procedure, a range of lines or an array.
    pub filter: InferenceFilter,
    /// Whether the arrays of evidently pointwise statements may be missing from the result, unless they are annotated.
    /// This saves time if the result is not listed.
    pub omits_pointwise: bool,
    /// The arrays to annotate even if their statements show no neighbour.
    pub requested_arrays: RequestedArrays,
}

/// The lower-case names of arrays, by the resolved path of a file and the first line of a statement.
pub type RequestedArrays = BTreeMap<PathBuf, BTreeMap<u32, BTreeSet<String>>>;

/// The identity of a view: its path, its configuration, and a hash of its texts, into which a run may insert comments.
type ViewKey = (PathBuf, Configuration, u128);

fn view_key(view: &FileView<'_>) -> ViewKey {
    // Each procedure may include the same headers.
    let texts = BTreeMap::from_iter(view.texts().all().iter().map(|text| (text.path.as_os_str(), &text.bytes[..])));
    (view.path().to_path_buf(), view.configuration().clone(), digest(&texts))
}

/// Infers specifications.
#[derive(Debug)]
pub struct Infer {
    stencils: Stencils,
    options: InferOptions,
    inclusions: PerFile<Vec<Inclusion>>,
    /// The results that were computed for `inclusions`, until the analysis of their own file takes them.
    early_results: Mutex<FxHashMap<ViewKey, Traced<(Inference, CheckedFile)>>>,
    /// The program units in which the primary configuration of each file infers a specification.
    annotated_units: PerFile<BTreeSet<String>>,
}

impl Analysis for Infer {
    const NAME: &'static str = "infer";
    /// The rules of all stencil analyses.
    const RULES: &'static [&'static Rule] = rules::ALL;
    const OMISSION: Omission = Omission::AllCopies;
    type Options = InferOptions;
    type Summary = FileReadSummaries;
    type Outcome = InferOutcome;

    fn new(mut options: InferOptions) -> Self {
        options.omits_pointwise &= !options.stencils.annotates_all && options.requested_arrays.is_empty();
        Infer {
            stencils: Stencils::new(options.stencils.clone()),
            options,
            inclusions: PerFile::default(),
            early_results: Mutex::default(),
            annotated_units: PerFile::default(),
        }
    }

    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, FileReadSummaries>) -> FileReadSummaries {
        self.stencils.summarise(view, summaries)
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileReadSummaries>) -> InferOutcome {
        let has_inclusions = self.inclusions.get(view.path()).is_some();
        // The analysis of another file may already have analysed this one, to agree on a file that both include.
        let early_result = if has_inclusions { self.early_results().remove(&view_key(view)) } else { None };
        let (mut inference, mut checked_file) =
            early_result.map_or_else(|| self.infer_and_check(view, context), Traced::into_inner);
        let included_insertions = self.agreed_included_insertions(view, context, &mut inference, &checked_file);
        self.options.filter.apply(view.texts(), &mut inference);

        let style = CommentStyle::new(view.tree(), &self.stencils.options);
        let insertions = if checked_file.violated_rules.is_empty() {
            style.insertions(view.tree(), &inference.computations, &checked_file.covered)
        } else {
            Vec::new()
        };
        if !insertions.is_empty() {
            warn_of_guessed_form(view.tree(), &mut checked_file.findings);
        }

        InferOutcome {
            inference,
            findings: checked_file.findings,
            insertions,
            style,
            is_paper: self.stencils.options.paper,
            included: included_insertions,
            covered: checked_file.covered,
            blocking_rules: checked_file.violated_rules.into_iter().map(|rule| rule.code).collect(),
        }
    }

    fn merge_branches(view: &FileView<'_>, analyse: &dyn Fn(&FileView<'_>) -> InferOutcome) -> InferOutcome {
        let (primary, other_outcomes) = analyse_branches(view, analyse, |outcome| &mut outcome.findings);
        branches::merge_configurations(view, primary, other_outcomes, analyse)
    }
}

impl Infer {
    /// Infers the specifications of the roots of a file. Their parts matter only for placing comments, and a chain of
    /// them takes quadratic time.
    pub(super) fn infer_roots(&self, view: &FileView<'_>, context: &Context<'_, FileReadSummaries>) -> Inference {
        let file = self.stencils.analyse_file(view, context, AnalysisDepth::Computations);
        let mut inference = infer(file.view.tree(), &file.computations, &self.stencils.options, &DraftCache::default());
        inference.computations.retain(|computation| computation.is_root);
        inference
    }

    /// Infers the specifications of a file, and checks its existing ones.
    fn infer_and_check(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
    ) -> (Inference, CheckedFile) {
        let wanted_units = self.wanted_units(view);
        let is_wanted = |unit: &str| wanted_units.as_ref().is_none_or(|units| units.contains(unit));
        let analyse = |depth| {
            let file = self.stencils.analyse_units(view, context, depth, &is_wanted);
            (self.stencils.check(&file, context, false, None), file)
        };

        // The explanation of a failure draws on all computations.
        let quick_result = self.options.omits_pointwise.then(|| analyse(AnalysisDepth::StencilInference));
        let quick_result = quick_result.filter(|(checked_file, _)| checked_file.verdicts.count(Verdict::Fails) == 0);
        let (mut checked_file, file) = quick_result.unwrap_or_else(|| analyse(AnalysisDepth::Inference));
        remove_check_only_findings(&mut checked_file);

        let inference = self.selected(view, file.inference, &checked_file);
        if view.configuration().is_primary() {
            self.annotated_units.get_or_compute(view.path(), |_| Some(annotated_units(&inference)));
        }
        (inference, checked_file)
    }

    /// Returns the units that a further configuration must analyse, or `None` for all. A statement that the primary
    /// configuration compiles too gets a comment only if both agree on it.
    fn wanted_units(&self, view: &FileView<'_>) -> Option<BTreeSet<String>> {
        let added_statements = view.added_statements()?;
        let mut units = BTreeSet::clone(&*self.annotated_units.get(view.path())?);
        let units_with_additions: BTreeSet<_> =
            added_statements.into_iter().filter_map(|id| view.tree().unit_of[id]).collect();
        units.extend(units_with_additions.into_iter().map(|unit| view.tree().unit_path(unit)));
        Some(units)
    }

    /// Returns the specifications that are to be written, and those of the requested arrays.
    fn selected(&self, view: &FileView<'_>, inference: Inference, checked_file: &CheckedFile) -> Inference {
        let tree = view.tree();
        let texts = view.texts();
        let requested_arrays = &self.options.requested_arrays;
        let requests = |path: &Path| requested_arrays.get(&path.canonicalize().unwrap_or_else(|_| path.into()));
        let requests = if requested_arrays.is_empty() {
            Vec::new()
        } else {
            texts.all().iter().map(|text| requests(&text.path)).collect()
        };
        let lost_arrays = |statement: StatementId| {
            let span = tree.statements[statement].span;
            let arrays = requests.get(texts.index_at(span.start)).copied().flatten();
            arrays.and_then(|arrays| arrays.get(&texts.locate(span).1.line)).cloned().unwrap_or_default()
        };
        inference.selected((&self.options.stencils).into(), &checked_file.covered, lost_arrays)
    }

    /// Returns the inferred comment lines for a file and for the files that it includes, in all preprocessor
    /// configurations. `primary` is the result for the primary one. Returns `None` if errors in the file prevent
    /// insertions.
    fn all_inclusions(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        primary: (&Inference, &CheckedFile),
    ) -> Option<Vec<Inclusion>> {
        let mut inclusions = self.configuration_inclusions(view, primary.0, primary.1)?;
        if view.tree().source.conditionals.is_empty() {
            return Some(inclusions);
        }

        let mut statements = BTreeSet::from_iter(branches::annotated_spans(view, view, primary.0));
        let mut add = |configured_view: &FileView<'_>| {
            let (inference, checked_file) = self.infer_in_configuration_of(configured_view, context);
            inclusions.extend(self.configuration_inclusions(configured_view, &inference, &checked_file)?);
            Some(inference)
        };
        for configured_view in &view.configurations()[1..] {
            statements.extend(branches::annotated_spans(view, configured_view, &add(configured_view)?));
        }
        if !self.stencils.options.paper {
            let Combinations { views, untested } = Combinations::new(view, &statements);
            for combination in &views {
                add(combination)?;
            }
            // A combination that was not analysed may read other elements, so it counts as a disagreement.
            inclusions.extend(untested.into_iter().filter_map(|span| Inclusion::objection(view.all_texts(), span)));
        }
        Some(inclusions)
    }

    /// Like [`Infer::infer_and_check`], but `context` may belong to another file or configuration.
    fn infer_in_configuration_of(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
    ) -> (Inference, CheckedFile) {
        let summaries = context.summaries.in_configuration(view.configuration());
        let result = Traced::new(|| self.infer_and_check(view, &Context { summaries, ..*context }));
        self.early_results().insert(view_key(view), result.clone());
        result.into_inner()
    }

    fn early_results(&self) -> MutexGuard<'_, FxHashMap<ViewKey, Traced<(Inference, CheckedFile)>>> {
        self.early_results.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn configuration_inclusions(
        &self,
        view: &FileView<'_>,
        inference: &Inference,
        checked_file: &CheckedFile,
    ) -> Option<Vec<Inclusion>> {
        let style = CommentStyle::new(view.tree(), &self.stencils.options);
        checked_file.violated_rules.is_empty().then(|| inclusions(view.tree(), inference, &checked_file.covered, style))
    }

    /// Removes each inferred specification in an included file unless all including files infer the same one. Returns
    /// the comment lines to insert into the included files.
    fn agreed_included_insertions(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        inference: &mut Inference,
        checked_file: &CheckedFile,
    ) -> Vec<IncludedInsertions> {
        let tree = view.tree();
        let inclusions_for = |path: &Path| {
            self.inclusions.get_or_compute(path, |path| {
                let view = context.project.read(path).ok()?;
                let (inference, checked_file) = self.infer_in_configuration_of(&view, context);
                self.all_inclusions(&view, context, (&inference, &checked_file))
            })
        };
        let agreement = InclusionAgreement {
            project: context.project,
            options: &self.stencils.options,
            inclusions: &inclusions_for,
        };
        if agreement.included_computations(tree, inference).is_empty() {
            return Vec::new();
        }

        // The inclusions are cached before anything is withdrawn, so that they do not depend on the order of the files.
        let file_inclusions = if view.configuration().is_primary() {
            self.inclusions
                .get_or_compute(view.path(), |_| self.all_inclusions(view, context, (inference, checked_file)))
        } else {
            inclusions_for(view.path())
        };
        agreement.withdraw_disputed(tree, agreement.included_computations(tree, inference));

        let mut included_files =
            file_inclusions.map_or_else(Vec::new, |inclusions| agreement.insertions(view, &inclusions));
        // The lines for included files are not filtered, so they could include comments that the user has excluded.
        if self.options.filter != InferenceFilter::default() {
            included_files.clear();
        }
        included_files
    }
}

fn annotated_units(inference: &Inference) -> BTreeSet<String> {
    let annotated = inference.computations.iter().filter(|computation| !computation.specifications.is_empty());
    annotated.map(|computation| computation.unit.clone()).collect()
}

/// Removes the findings that matter only for `check`. For example, a specification in an inactive preprocessor branch
/// cannot conflict with an inferred one.
fn remove_check_only_findings(checked_file: &mut CheckedFile) {
    checked_file.findings.retain(|finding| finding.rule.is_reported_by(Infer::NAME));
    checked_file.violated_rules.retain(|rule| rule.is_reported_by(Infer::NAME));
}

/// Raises F005 (the source form was guessed) to a warning, because the comment character of an inserted line depends on
/// that guess.
fn warn_of_guessed_form(tree: &Tree, findings: &mut [Finding]) {
    let is_guessed = tree.source.notes.iter().any(|(_, note)| matches!(note, SourceNote::FormGuessed { .. }));
    for finding in findings {
        if is_guessed && finding.rule == &camfort_diagnostics::rules::SOURCE_FORM_GUESSED {
            finding.severity = Severity::Warning;
        }
    }
}
