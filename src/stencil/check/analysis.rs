//! The analysis `check`: verifies every specification of a file against its code.

use std::cell::{LazyCell, RefCell};
use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Location, Note, Registry, Rule, sort_findings};
use camfort_project::analysis::{Analysis, CachedAnalysis, Context};
use camfort_project::workspace::{
    Combinations, FileView, Project, ResultCache, SummaryLookup, analyse_branches, has_conditional_code, with_condition,
};
use camfort_solve::Solver;
use camfort_source::{Span, limits};
use camfort_syntax::nesting::Omission;
use serde::{Deserialize, Serialize};

use super::gaps::disabled_comments;
use super::input::{CheckInput, CheckedFile, ClaimFilter};
use super::missing::MissingSpecifications;
use super::verdict::{SpecificationVerdicts, Verdict};
use crate::attach::specified_spans;
use crate::builds::{OpenLines, is_among, is_auxiliary, summarise_for_any_build};
use crate::computations::FileReadSummaries;
use crate::infer::{Coverage, OpenComments, without_covered};
use crate::{AnalysisDepth, Infer, InferOptions, InferOutcome, StencilOptions, Stencils, rules};

/// The options of `check`.
#[derive(Clone, Debug, Default)]
pub struct CheckOptions {
    pub stencils: StencilOptions,
    /// Whether the statements that show a neighbour must have the specifications that `infer` would write.
    pub require: bool,
}

/// The result of `check` for one file.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CheckOutcome {
    /// The findings, sorted by location.
    pub findings: Vec<Finding>,
    pub verdicts: SpecificationVerdicts,
}

impl From<CheckedFile> for CheckOutcome {
    fn from(CheckedFile { mut findings, verdicts, .. }: CheckedFile) -> Self {
        // `--require` runs an inference too, whose notes belong to `infer`.
        findings.retain(|finding| finding.rule != &rules::LIMITER_FAILS);
        CheckOutcome { findings, verdicts }
    }
}

impl CheckOutcome {
    /// Adds the wrong reads that occur only where a statement meets other `#if` branches. Other findings are not added,
    /// because such a combination may lack declarations and never be built.
    fn add_combinations(
        &mut self,
        view: &FileView<'_>,
        check: &dyn Fn(&FileView<'_>, &BTreeSet<Span>) -> CheckOutcome,
    ) {
        if self.verdicts.attached.is_empty() {
            return;
        }
        let mut statements = BTreeSet::new();
        for configured_view in view.configurations() {
            let translate = view.all_texts().span_converter(configured_view.texts());
            statements.extend(specified_spans(configured_view.tree()).into_iter().map(translate));
        }

        let read_rules = [
            &rules::REGION_DIFFERS,
            &rules::REPEATED_READ,
            &rules::OTHER_LOOP_VARIABLE,
            &rules::FIXED_INDEX_DIFFERS,
            &rules::WEIGHTS_DIFFER,
        ];
        let (configurations, combinations) = (view.configurations(), Combinations::new(view, &statements));
        combinations.record_untested(view);
        // A failure in a further configuration has no finding yet if it needs the macros of several branches.
        let failing_views = if self.verdicts.count(Verdict::Fails) > 0 { &configurations[1..] } else { &[] };
        let failing_views = failing_views.iter().map(|view| (view, &statements));
        let combined_views = combinations.views.iter().map(|(view, statements)| (view, &**statements));

        for (combination, statements) in failing_views.chain(combined_views) {
            let CheckOutcome { mut findings, verdicts } = check(combination, statements);
            findings.retain(|new| {
                let is_same = |old: &Finding| old.rule == new.rule && old.location == new.location;
                read_rules.contains(&new.rule) && !self.findings.iter().any(is_same)
            });
            if !findings.is_empty() {
                self.verdicts.add_configuration(view, verdicts);
                // A fix would fit the comment to this combination alone, and could make it wrong in the other builds.
                findings.iter_mut().for_each(|finding| finding.fix = None);
                self.findings.extend(with_condition(&findings, combination.configuration()));
            }
        }
        sort_findings(&mut self.findings);
    }
}

fn all_hold(file: &CheckedFile) -> bool {
    file.verdicts.attached.iter().all(|(_, verdict)| *verdict == Verdict::Holds)
}

/// The analysis `check`, which verifies stencil specifications against the code.
#[derive(Debug)]
pub struct Check {
    pub(crate) stencils: Stencils,
    require: bool,
    /// The analysis that would write the required specifications.
    infer: Infer,
}

impl Analysis for Check {
    const NAME: &'static str = "check";
    /// Empty, because `infer` lists the rules of all stencil analyses.
    const RULES: &'static [&'static Rule] = &[];
    /// Any file may set up a weight.
    const NEEDS_WHOLE_PROGRAM: bool = true;
    const OMISSION: Omission = Omission::AllCopies;
    type Options = CheckOptions;
    type Summary = FileReadSummaries;
    type Outcome = CheckOutcome;

    fn new(options: CheckOptions) -> Self {
        let CheckOptions { stencils, require } = options;

        let without_hints = StencilOptions { finds_hints: false, ..stencils.clone() };
        let options = InferOptions { stencils: without_hints, omits_pointwise: true, ..InferOptions::default() };
        let (mut stencils, infer) = (Stencils::new(stencils), Infer::new(options));
        stencils.share_facts_with(&infer.stencils);
        Check { stencils, require, infer }
    }

    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, FileReadSummaries>) -> FileReadSummaries {
        summarise_for_any_build(view, summaries)
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileReadSummaries>) -> CheckOutcome {
        self.check(view, context, None)
    }

    fn analyse_file(&self, view: &FileView<'_>, context: &Context<'_, Self::Summary>) -> CheckOutcome {
        // `infer` writes no comment on which the builds, or the users of an included file, disagree.
        let writable = LazyCell::new(|| self.uncommented_statements(view, context));
        let has_builds = LazyCell::new(|| has_conditional_code(view));
        if self.require && Coverage::required(&self.stencils.options) == Coverage::Neighbours {
            let missing = RefCell::<MissingSpecifications>::default();
            // Most files lack nothing, and a quick search shows that. The others are analysed again for the findings.
            let outcome = self.merge_branches(view, context, &|view| {
                self.check_lines(view, &context.for_view(view), &mut missing.borrow_mut())
            });
            // The statements of a file share one limit on combinations, which `infer` may reach with all of them.
            let suspects = || self.statements_to_comment(view, context, &missing.borrow().open_lines);
            if missing.borrow().is_empty() || *has_builds && (suspects().is_empty() || writable.is_empty()) {
                return outcome;
            }
        }

        let mut outcome = self.merge_branches(view, context, &|view| self.analyse_configuration(view, context));
        let is_doubtful = |finding: &Finding| {
            finding.rule == &rules::MISSING_SPECIFICATION
                && finding.notes.iter().any(|note| matches!(note, Note::Inferred(_)))
                && (finding.location.path != view.path() || *has_builds)
        };
        outcome.findings.retain(|finding| !is_doubtful(finding) || writable.contains(&finding.location));
        outcome
    }
}

impl CachedAnalysis for Check {
    fn registry(&self) -> Registry {
        self.stencils.options.rules
    }

    fn cache(&self, project: &Project) -> Option<ResultCache> {
        Some(project.cache()?.with_variant(&(&self.stencils.options, self.require)))
    }
}

impl Check {
    /// Returns the outcome for all configurations of a file and their combinations, given a function that checks one.
    fn merge_branches(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        analyse: &dyn Fn(&FileView<'_>) -> CheckOutcome,
    ) -> CheckOutcome {
        let (mut merged, others) = analyse_branches(view, analyse, |outcome| &mut outcome.findings);
        others.into_iter().for_each(|outcome| merged.verdicts.add_configuration(view, outcome.verdicts));
        merged.add_combinations(view, &|view, statements| {
            self.check_statements(view, &context.for_view(view), statements)
        });
        // A comment that one configuration skips is stale only if all do, which the merged findings show.
        let inactive = merged.findings.iter().filter(|finding| finding.rule == &rules::INACTIVE_SPECIFICATION);
        let locations = Vec::from_iter(inactive.map(|finding| &finding.location));
        merged.verdicts.stale_claims.extend(disabled_comments(view, &locations));
        merged
    }

    /// Checks the specifications of the statements with some spans in [`FileView::all_texts`].
    fn check_statements(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        statements: &BTreeSet<Span>,
    ) -> CheckOutcome {
        let is_wanted = is_among(view, statements);
        let check = |depth| {
            let open = OpenComments::for_statements(&is_wanted);
            self.stencils.check(&self.stencils.analyse_specified(view, context, depth, open), false, None)
        };
        let quick_result = check(AnalysisDepth::Lines);
        if all_hold(&quick_result) { quick_result } else { check(AnalysisDepth::Specified) }.into()
    }

    /// Returns the statements of a file to which `infer` would add a specification.
    pub fn uncommented_statements(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
    ) -> BTreeSet<Location> {
        self.statements_to_comment(view, context, &OpenLines::default())
    }

    /// Returns the statements on some lines to which `infer` would add a specification.
    fn statements_to_comment(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        lines: &OpenLines,
    ) -> BTreeSet<Location> {
        // The cutoffs of the inference concern only the comments that `infer` would write.
        let InferOutcome { inference, covered, .. } =
            limits::ignore(|| self.infer.analyse_lines(view, context, lines.clone()));
        let mut statements = BTreeSet::new();
        for computation in inference.computations.iter().filter(|found| lines.contains(found.span.start)) {
            let covered_names = covered.get(&computation.id());
            if computation.specifications.iter().any(|line| without_covered(line, covered_names).is_some()) {
                statements.insert(Location::from_span(view.all_texts(), computation.span));
            }
        }
        statements
    }

    /// Checks one configuration of a file. The specifications that it lacks are added to `missing`, and not reported.
    fn check_lines(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        missing: &mut MissingSpecifications,
    ) -> CheckOutcome {
        let open_statements = missing.open_lines.statements(view);
        let is_open = |id| open_statements.contains(&id);
        let open = OpenComments::for_statements(&is_open);
        let mut file = self.stencils.analyse_statements(view, context, AnalysisDepth::MissingStencils, open);
        let inference = std::mem::take(&mut file.inference);
        let checked_file = self.stencils.check(&file, true, None);
        missing.add(view, inference, &checked_file.covered);
        if all_hold(&checked_file) {
            return checked_file.into();
        }
        let file = self.stencils.analyse_file(view, context, AnalysisDepth::Specified);
        self.stencils.check(&file, true, None).into()
    }

    /// Checks the specifications of a file. If a filter is given, only the claims (pairs of a specification and an
    /// array) that it selects are reported.
    pub fn check(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        filter: Option<&ClaimFilter<'_>>,
    ) -> CheckOutcome {
        let require = self.require && !is_auxiliary(view);
        let check = |depth| self.stencils.check(&self.stencils.analyse_file(view, context, depth), require, filter);

        // A quick analysis can show that all specifications hold, but the explanation of a failure needs more.
        let (quick_depth, depth) = match (require, self.stencils.options.annotates_all) {
            (false, _) => (Some(AnalysisDepth::Lines), AnalysisDepth::Specified),
            (true, false) => (Some(AnalysisDepth::StencilInference), AnalysisDepth::Inference),
            (true, true) => (None, AnalysisDepth::Inference),
        };
        quick_depth.map(check).filter(all_hold).unwrap_or_else(|| check(depth)).into()
    }

    /// Calls `action` on the specifications and computations of a file and on a solver, so that another analysis can
    /// use them.
    pub fn with_check_input<R>(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        action: impl FnOnce(CheckInput<'_>, &mut dyn Solver) -> R,
    ) -> R {
        let file = self.stencils.analyse_file(view, context, AnalysisDepth::Specified);
        let scopes = file.scopes();
        action(file.check_input(&scopes), &mut self.stencils.solver())
    }
}
