//! The analysis `check`: verifies every specification of a file against its code.

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_project::analysis::{Analysis, Context};
use camfort_project::workspace::{FileView, SummaryLookup, analyse_branches};
use camfort_solve::Solver;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use super::check;
use super::input::{CheckInput, CheckRequest, CheckedFile, ClaimFilter, Require};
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

/// The specifications of a file, and which of them hold.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SpecificationVerdicts {
    /// Number of stencil and access specifications among the comments.
    pub specification_count: usize,
    /// Number of specifications that were verified and hold.
    pub holding_count: usize,
    /// The location of each attached specification, and whether it holds.
    attached: Vec<(Location, bool)>,
}

impl SpecificationVerdicts {
    /// Adds the verdicts of another preprocessor configuration. A specification holds if it holds in every
    /// configuration that contains it.
    pub fn add_configuration(&mut self, view: &FileView<'_>, other_verdicts: SpecificationVerdicts) {
        let other_verdicts = other_verdicts.attached;
        let mut verdict_by_location: FxHashMap<Location, bool> = other_verdicts.iter().cloned().collect();
        for (location, verdict) in &mut self.attached {
            *verdict &= verdict_by_location.remove(location).unwrap_or(true);
        }
        for (location, verdict) in
            other_verdicts.into_iter().filter(|(location, _)| verdict_by_location.contains_key(location))
        {
            // The primary configuration has already counted the specifications in inactive branches of included files.
            self.specification_count += usize::from(view.texts().find_by_path(&location.path).is_none());
            self.attached.push((location, verdict));
        }
        self.specification_count = self.specification_count.max(self.attached.len());
        self.holding_count = self.attached.iter().filter(|(_, is_satisfied)| *is_satisfied).count();
    }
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
        let (mut merged, other_outcomes) = analyse_branches(view, analyse, |outcome| &mut outcome.findings);
        other_outcomes.into_iter().for_each(|outcome| merged.verdicts.add_configuration(view, outcome.verdicts));
        merged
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
        let request = CheckRequest {
            require: self.require,
            registry: self.stencils.options.rules,
            levels: &self.stencils.options.levels,
            is_input_file: &|included| context.project.contains_file(included),
            filter,
        };
        let scopes = file.scopes();
        let front_end = view.front_end_findings();
        let CheckedFile { findings, specification_count: specifications, holding_count, verdicts, .. } =
            check(file.check_input(&scopes), &mut self.stencils.solver(), request, front_end);
        CheckOutcome {
            findings,
            verdicts: SpecificationVerdicts { specification_count: specifications, holding_count, attached: verdicts },
        }
    }

    /// Calls `action` on the specifications and computations of a file and on a solver, so that another analysis can use
    /// them.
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
