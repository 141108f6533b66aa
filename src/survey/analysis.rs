//! The per-file analysis of `survey`.

use camfort_diagnostics::Rule;
use camfort_project::analysis::{Analysis, Context};
use camfort_project::workspace::{FileView, SummaryLookup};
use camfort_stencil::infer::Language;
use rustc_hash::FxHashSet;

use super::{Assignment, FileSurvey, survey};
use camfort_stencil::computations::{self, FileReadSummaries};
use camfort_stencil::summarise;

/// The options of `survey`.
#[derive(Clone, Copy, Debug, Default)]
pub struct SurveyOptions {
    /// Whether to restrict the computations to the paper's model.
    pub paper: bool,
}

/// Classifies the array computations of a file.
#[derive(Debug)]
pub struct Survey {
    options: SurveyOptions,
}

impl Analysis for Survey {
    const NAME: &'static str = "survey";
    const RULES: &'static [&'static Rule] = &[];
    type Options = SurveyOptions;
    type Summary = FileReadSummaries;
    type Outcome = FileSurvey;

    fn new(options: SurveyOptions) -> Self {
        Survey { options }
    }

    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, FileReadSummaries>) -> FileReadSummaries {
        summarise(view, summaries)
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileReadSummaries>) -> FileSurvey {
        let (tree, names) = (view.tree(), view.names());
        let mut computations = computations::survey_computations(tree, names, &context.summaries);
        if self.options.paper {
            computations::restrict_survey_to_paper(tree, &mut computations);
        }
        survey(tree, view.bytes(), &computations, Language { paper: self.options.paper, ..Language::default() })
    }

    /// Merges the results of all preprocessor configurations. Each assignment is counted once, in the first
    /// configuration that contains it.
    fn analyse_file(&self, view: &FileView<'_>, context: &Context<'_, Self::Summary>) -> FileSurvey {
        let analyse = &|view: &FileView<'_>| self.analyse_configuration(view, context);
        let mut merged = analyse(view);
        let location_of = |assignment: &Assignment| (assignment.unit.clone(), assignment.line, assignment.column);
        for configuration in view.configurations()[1..].iter().map(analyse) {
            let known_locations: FxHashSet<_> = merged.assignments.iter().map(location_of).collect();
            let is_new = |assignment: &Assignment| !known_locations.contains(&location_of(assignment));
            merged.assignments.extend(configuration.assignments.into_iter().filter(is_new));
            merged.sizes = merged.sizes.with_configuration(configuration.sizes);
        }
        merged.sizes.statements = view.statement_count() as u64;
        merged
    }
}
