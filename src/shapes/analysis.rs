//! The `shapes` analysis of one file, which checks array extents and bounds.

use std::path::PathBuf;
use std::sync::{Arc, LazyLock};

use camfort_diagnostics::counts::Additive;
use camfort_diagnostics::{Finding, Levels, Registry, Rule, Suppressions};
use camfort_project::analysis::{Analysis, Context};
use camfort_project::program::data::StatedFact;
use camfort_project::program::{Collector, ProgramModel};
use camfort_project::workspace::{FileView, SummaryLookup, analyse_branches};
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::SharedAnswers;
use camfort_syntax::nesting::Omission;

use super::file::FileRequest;
use super::kept::{DescribeReads, FileShapeSummary};
use super::reasons::Mitigation;
use super::rules;
use super::schedule::Schedule;
use super::selection::Selection;
use crate::forward::{ProgramFacts, VerdictCounts};

/// The options of `shapes`.
#[derive(Clone, Debug)]
pub struct ShapeOptions {
    /// The decision procedure that checks conditions on extents and subscripts.
    pub solver: DecisionProcedure,
    /// Whether to also report checks that fail only for some values.
    pub report_possible: bool,
    /// The rules that `allow` comments can name.
    pub rules: Registry,
    pub levels: Levels,
    /// The facts about variables that the user states in the configuration.
    pub facts: Vec<StatedFact>,
    /// The source of the notes that show the stencil of an array that is accessed out of bounds.
    pub describe_reads: Option<DescribeReads>,
}

/// The result of `shapes` for a file.
#[derive(Debug)]
pub struct ShapesOutcome {
    /// The findings, in source order.
    pub findings: Vec<Finding>,
    /// The number of proof obligations with each verdict, such as *holds* or *fails*.
    pub counts: VerdictCounts,
}

/// Checks the shapes of arrays.
#[derive(Debug)]
pub struct Shapes {
    options: ShapeOptions,
    answers: Arc<SharedAnswers>,
    program: Arc<ProgramModel>,
    selection: Option<Selection>,
}

impl Shapes {
    /// Sets the model of the whole program, which may be shared with other analyses.
    pub fn set_program(&mut self, program: Arc<ProgramModel>) {
        self.program = program;
    }

    /// Restricts the analysis to some procedures. Their findings then include those that their callers would excuse.
    pub fn restrict_to(&mut self, selection: Selection) {
        self.selection = Some(selection);
    }

    /// Returns the findings of the A rules in one configuration of a file, before levels and `allow` comments apply.
    pub fn findings(&self, view: &FileView<'_>, context: &Context<'_, FileShapeSummary>) -> Vec<Finding> {
        context.summaries.view_summary(view).findings(view, self.options.describe_reads)
    }

    /// Formats the proof obligations of a file and their verdicts as text.
    pub fn dump(
        &self,
        view: &FileView<'_>,
        summaries: &SummaryLookup<'_, FileShapeSummary>,
        solver: DecisionProcedure,
    ) -> String {
        let facts = self.facts(view);
        let request = FileRequest { solver, answers: Arc::default(), facts, report_possible: false, dump: true };
        let schedule = Schedule::new(view, &self.program, self.selection.as_ref(), summaries);
        schedule.run(schedule.new_components(), &request, None).dump(view.tree())
    }

    /// Returns the whole-program facts that apply to a file. Derived facts depend on the constants of the primary
    /// preprocessor configuration, so one that may have other constants gets only the facts that the user stated.
    fn facts(&self, view: &FileView<'_>) -> ProgramFacts<'_> {
        static EMPTY_PROGRAM: LazyLock<ProgramModel> = LazyLock::new(ProgramModel::default);
        let program =
            if view.project().only_selects_code(view.configuration()) { &*self.program } else { &*EMPTY_PROGRAM };
        ProgramFacts { derived: &program.data, effects: &program.effects, stated: &self.options.facts }
    }
}

impl Analysis for Shapes {
    const NAME: &'static str = "shapes";
    const RULES: &'static [&'static Rule] = rules::ALL;
    const HAS_DEPENDENCIES: bool = true;
    const NEEDS_WHOLE_PROGRAM: bool = true;
    const OMISSION: Omission = Omission::RepeatedCopies;
    type Options = ShapeOptions;
    type Summary = FileShapeSummary;
    type Outcome = ShapesOutcome;

    fn new(options: ShapeOptions) -> Self {
        Shapes { options, answers: Arc::default(), program: Arc::default(), selection: None }
    }

    fn prepare(&mut self, collector: &mut Collector<'_, '_>) {
        self.set_program(Arc::new(ProgramModel::new(collector)));
    }

    fn dependencies(&self, view: &FileView<'_>) -> Vec<PathBuf> {
        match &self.selection {
            Some(selection) => selection.callee_files(view.path()),
            None => self.program.callee_files(view),
        }
    }

    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, FileShapeSummary>) -> FileShapeSummary {
        let ShapeOptions { solver, report_possible, rules, .. } = self.options;
        let (answers, facts) = (self.answers.clone(), self.facts(view));
        let request = FileRequest { solver, answers, facts, report_possible, dump: false };
        let cache = self.program.available_cache().map(|cache| cache.with_variant(&(solver, report_possible)));
        let cache = cache.as_ref();
        let summarise = || {
            let schedule = Schedule::new(view, &self.program, self.selection.as_ref(), summaries);
            let mut shapes = schedule.run(schedule.new_components(), &request, cache);
            let certain_units = shapes.units_with_certain_findings();
            if certain_units.is_empty() {
                return shapes;
            }
            // A halo width of 0 or a count of 1 selects a reduced build, in which the general code does not run.
            let reduced_build = (view.names().without_degenerate_imports(view.tree()), Mitigation::DegenerateConstant);
            for (names, reason) in [reduced_build, (view.names_in_any_build(), Mitigation::ConditionalConstant)] {
                let Some(view) = names.map(|names| view.with_names(names)) else { continue };
                let schedule = Schedule::new(&view, &self.program, self.selection.as_ref(), summaries);
                let results = schedule.run(schedule.components_containing_or_calling(&certain_units), &request, None);
                shapes.downgrade_unconfirmed(&results, &reason);
            }
            shapes
        };
        // A selection changes the summary of a file, but not the stored results of its procedures.
        let file_cache = if self.selection.is_none() { cache } else { None };
        rules.deserialise_with(|| summaries.load_or_summarise(file_cache, view, &summarise))
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileShapeSummary>) -> ShapesOutcome {
        let file_shapes = context.summaries.view_summary(view);
        let mut findings = view.front_end_findings();
        findings.extend(file_shapes.findings(view, self.options.describe_reads));
        let ShapeOptions { rules, levels, report_possible, .. } = &self.options;
        let was_run = |rule: &Rule| rule.is_reported_by(Self::NAME) && (rule.options.is_empty() || *report_possible);
        let findings = Suppressions::unsuppressed(&view.tree().source, *rules, levels, findings, was_run);
        let mut counts = VerdictCounts::default();
        file_shapes.outcomes.values().for_each(|outcome| counts.add(&outcome.counts));
        ShapesOutcome { findings, counts }
    }

    /// Merges the results of all preprocessor configurations. Obligations are counted each time that their procedure
    /// is analysed.
    fn analyse_file(&self, view: &FileView<'_>, context: &Context<'_, Self::Summary>) -> ShapesOutcome {
        let analyse = &|view: &FileView<'_>| self.analyse_configuration(view, context);
        let (mut merged, other_outcomes) = analyse_branches(view, analyse, |outcome| &mut outcome.findings);
        for outcome in other_outcomes {
            merged.counts.add(&outcome.counts);
        }
        merged
    }
}
