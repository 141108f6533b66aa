//! The analysis `check`: verifies every specification of a file against its code.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use camfort_diagnostics::{Finding, Location, Note, Rule, sort_findings};
use camfort_project::analysis::{Analysis, AnalysisState, Context};
use camfort_project::workspace::{FileView, SummaryLookup, analyse_branches, with_condition};
use camfort_solve::Solver;
use camfort_syntax::nesting::Omission;

use super::input::{CheckInput, CheckedFile, ClaimFilter};
use super::verdict::{SpecificationVerdicts, Verdict};
use crate::attach::specified_spans;
use crate::builds::Combinations;
use crate::computations::FileReadSummaries;
use crate::infer::without_covered;
use crate::{AnalysisDepth, Infer, InferOptions, InferOutcome, StencilOptions, Stencils, rules};

/// The options of `check`.
#[derive(Clone, Debug, Default)]
pub struct CheckOptions {
    pub stencils: StencilOptions,
    /// Whether the specifications that `infer` would write must be present.
    pub require: bool,
}

/// The result of `check` for one file.
#[derive(Clone, Debug)]
pub struct CheckOutcome {
    /// The findings, sorted by location.
    pub findings: Vec<Finding>,
    pub verdicts: SpecificationVerdicts,
    is_paper: bool,
    required: RequiredComments,
}

/// The analysis that would write the required specifications. All files share it, because the includers of a header
/// need each other's results.
#[derive(Clone)]
struct RequiredComments(Arc<AnalysisState<Infer>>);

impl fmt::Debug for RequiredComments {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("RequiredComments")
    }
}

impl CheckOutcome {
    /// Removes the findings for missing specifications that `infer` would not write, because the builds or the users of
    /// an included file need different ones.
    fn withdraw_impossible_requirements(&mut self, view: &FileView<'_>) {
        let has_builds = !view.tree().source.conditionals.is_empty();
        let is_doubtful = |finding: &Finding| {
            let has_inferred_text = finding.notes.iter().any(|note| matches!(note, Note::Inferred(_)));
            finding.rule == &rules::MISSING_SPECIFICATION
                && has_inferred_text
                && (has_builds || finding.location.path != view.path())
        };
        if !self.findings.iter().any(is_doubtful) {
            return;
        }

        let InferOutcome { inference, covered, .. } =
            Infer::merge_branches(view, &|view| self.required.0.analyse(view));
        let mut missing = BTreeSet::new();
        for computation in &inference.computations {
            let covered_names = covered.get(&computation.id());
            if computation.specifications.iter().any(|line| without_covered(line, covered_names).is_some()) {
                missing.insert(Location::from_span(view.all_texts(), computation.span));
            }
        }
        self.findings.retain(|finding| !is_doubtful(finding) || missing.contains(&finding.location));
    }

    /// Adds the wrong reads that occur only where a statement meets other `#if` branches. Other findings are not added,
    /// because such a combination may lack declarations and never be built.
    fn add_combinations(&mut self, view: &FileView<'_>, analyse: &dyn Fn(&FileView<'_>) -> CheckOutcome) {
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
        // A failure in a further configuration has no finding yet if it needs the macros of several branches.
        let mut views = Vec::new();
        if self.verdicts.count(Verdict::Fails) > 0 {
            views.extend(view.configurations().into_iter().skip(1));
        }
        views.extend(Combinations::new(view, &statements).views);

        for combination in views {
            let CheckOutcome { mut findings, verdicts, .. } = analyse(&combination);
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

/// The analysis `check`, which verifies stencil specifications against the code.
#[derive(Debug)]
pub struct Check {
    stencils: Stencils,
    require: bool,
    required: RequiredComments,
}

impl Analysis for Check {
    const NAME: &'static str = "check";
    /// Empty, because `infer` lists the rules of all stencil analyses.
    const RULES: &'static [&'static Rule] = &[];
    const OMISSION: Omission = Omission::AllCopies;
    type Options = CheckOptions;
    type Summary = FileReadSummaries;
    type Outcome = CheckOutcome;

    fn new(options: CheckOptions) -> Self {
        let CheckOptions { stencils, require } = options;

        let without_hints = StencilOptions { finds_hints: false, ..stencils.clone() };
        let options = InferOptions { stencils: without_hints, omits_pointwise: true, ..InferOptions::default() };
        let required = RequiredComments(Arc::new(AnalysisState::new(options)));
        Check { stencils: Stencils::new(stencils), require, required }
    }

    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, FileReadSummaries>) -> FileReadSummaries {
        self.stencils.summarise(view, summaries)
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileReadSummaries>) -> CheckOutcome {
        self.check(view, context, None)
    }

    fn merge_branches(view: &FileView<'_>, analyse: &dyn Fn(&FileView<'_>) -> CheckOutcome) -> CheckOutcome {
        let (mut merged_outcome, other_outcomes) = analyse_branches(view, analyse, |outcome| &mut outcome.findings);
        other_outcomes
            .into_iter()
            .for_each(|outcome| merged_outcome.verdicts.add_configuration(view, outcome.verdicts));
        if !merged_outcome.is_paper {
            merged_outcome.add_combinations(view, analyse);
        }
        merged_outcome.withdraw_impossible_requirements(view);
        merged_outcome
    }
}

impl Check {
    /// Checks the specifications of a file. If a filter is given, only the claims (pairs of a specification and an
    /// array) that it selects are reported.
    pub fn check(
        &self,
        view: &FileView<'_>,
        context: &Context<'_, FileReadSummaries>,
        filter: Option<&ClaimFilter<'_>>,
    ) -> CheckOutcome {
        // Other views only confirm a finding, or combine branches. No missing specification is reported for them.
        let is_this_view = |other: &FileView<'_>| other.configuration() == view.configuration();
        let require = self.require && view.primary().configurations().iter().any(is_this_view);
        let check =
            |depth| self.stencils.check(&self.stencils.analyse_file(view, context, depth), context, require, filter);
        let all_hold =
            |file: &CheckedFile| file.verdicts.attached.iter().all(|(_, verdict)| *verdict == Verdict::Holds);

        // A quick analysis can show that all specifications hold, but the explanation of a failure needs more.
        let (quick_depth, depth) = match (require, self.stencils.options.annotates_all) {
            (false, _) => (Some(AnalysisDepth::Lines), AnalysisDepth::Specified),
            (true, false) => (Some(AnalysisDepth::MissingStencils), AnalysisDepth::Inference),
            (true, true) => (None, AnalysisDepth::Inference),
        };
        let CheckedFile { findings, verdicts, .. } =
            quick_depth.map(check).filter(all_hold).unwrap_or_else(|| check(depth));
        CheckOutcome { findings, verdicts, is_paper: self.stencils.options.paper, required: self.required.clone() }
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
