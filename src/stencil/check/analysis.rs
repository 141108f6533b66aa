//! The analysis `check`: verifies every specification of a file against its code.

use camfort_diagnostics::{Finding, Rule};
use camfort_project::analysis::{Analysis, Context};
use camfort_project::workspace::{FileView, SummaryLookup, analyse_branches};
use camfort_solve::Solver;

use super::input::{CheckInput, CheckedFile, ClaimFilter, Require};
use super::verdict::SpecificationVerdicts;
use crate::computations::FileReadSummaries;
use crate::{AnalysisDepth, StencilOptions, Stencils, summarise};

/// The options of `check`.
#[derive(Clone, Debug, Default)]
pub struct CheckOptions {
    pub stencils: StencilOptions,
    /// Which computations must have a specification.
    pub require: Require,
}

/// The result of `check` for one file.
#[derive(Clone, Debug)]
pub struct CheckOutcome {
    /// The findings, sorted by location.
    pub findings: Vec<Finding>,
    pub verdicts: SpecificationVerdicts,
}

/// The analysis `check`, which verifies stencil specifications against the code.
#[derive(Debug)]
pub struct Check {
    stencils: Stencils,
    require: Require,
}

impl Analysis for Check {
    const NAME: &'static str = "check";
    /// Empty, because `infer` lists the rules of all stencil analyses.
    const RULES: &'static [&'static Rule] = &[];
    type Options = CheckOptions;
    type Summary = FileReadSummaries;
    type Outcome = CheckOutcome;

    fn new(options: CheckOptions) -> Self {
        Check { stencils: Stencils::new(options.stencils), require: options.require }
    }

    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, FileReadSummaries>) -> FileReadSummaries {
        summarise(view, summaries)
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileReadSummaries>) -> CheckOutcome {
        self.check(view, context, None)
    }

    fn merge_branches(view: &FileView<'_>, analyse: &dyn Fn(&FileView<'_>) -> CheckOutcome) -> CheckOutcome {
        let (mut merged_outcome, other_outcomes) = analyse_branches(view, analyse, |outcome| &mut outcome.findings);
        other_outcomes
            .into_iter()
            .for_each(|outcome| merged_outcome.verdicts.add_configuration(view, outcome.verdicts));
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
        let depth = match self.require {
            Require::Nontrivial | Require::All => AnalysisDepth::Inference,
            Require::Nothing => AnalysisDepth::Specified,
        };
        let file = self.stencils.analyse_file(view, context, depth);
        let CheckedFile { findings, verdicts, .. } = self.stencils.check(&file, context, self.require, filter);
        CheckOutcome { findings, verdicts }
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
