//! Tests that `survey` has a fixture for each class, agrees with inference, and can read every file.

use std::path::PathBuf;

use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_stencil::StencilOptions;
use camfort_stencil::computations::{NoLibrary, survey_computations};
use camfort_stencil::infer::Reason;
use camfort_stencil::infer::{DraftCache, infer};
use camfort_survey::{
    Action, Assignment, Bound, Contiguity, LeftClass, Position, Relation, Reuse, RightClass, SpecificationOutcome,
    Survey, SurveyOptions,
};

use crate::common::{fortran_files, root};

fn fixtures() -> Vec<PathBuf> {
    fortran_files(&root().join("tests/fixtures/survey/classification"))
}

/// Every class has a file that states it.
#[test]
fn every_class_has_a_fixture() {
    let mut classes: Vec<(&str, &str)> = Vec::new();
    classes.extend(LeftClass::ALL.iter().map(|class| ("left", class.name())));
    classes.extend(RightClass::ALL.iter().map(|class| ("right", class.name())));
    classes.extend(Contiguity::ALL.iter().map(|class| ("contiguity", class.name())));
    classes.extend(Position::ALL.iter().map(|class| ("position", class.name())));
    classes.extend(Reuse::ALL.iter().map(|class| ("reuse", class.name())));
    classes.extend(Relation::ALL.iter().map(|class| ("relation", class.name())));
    classes.extend(Action::ALL.iter().map(|class| ("action", class.name())));
    // A lower bound alone arises only if the search for an upper bound gives up. The survey does not care whether an
    // included file may be edited, or whether the configurations agree on a comment. It counts only assignments.
    let is_elsewhere = |&outcome: &SpecificationOutcome| {
        matches!(
            outcome,
            SpecificationOutcome::Single(Bound::AtLeast)
                | SpecificationOutcome::Nothing(
                    Reason::InsideInclude | Reason::ConfigurationsDiffer | Reason::NotAComputation
                )
        )
    };
    let outcomes = SpecificationOutcome::all().filter(|outcome| !is_elsewhere(outcome));
    classes.extend(outcomes.map(|outcome| ("outcome", outcome.name())));
    let files = fixtures();
    for (key, name) in classes {
        // Use file names that every file system accepts.
        let parts = [("*", "product"), (" +", " sum"), ("+", "-and-"), (", ", "-"), (" ", "-")];
        let stem = parts.iter().fold(format!("{key}-{name}"), |stem, (from, to)| stem.replace(from, to));
        let path = files.iter().find(|path| path.file_stem().is_some_and(|file_stem| *file_stem == *stem));
        let text = std::fs::read_to_string(path.unwrap_or_else(|| panic!("no fixture {stem}"))).unwrap();
        let statement = format!(" {key}={}", name.replace(' ', "_"));
        assert!(text.split_whitespace().any(|word| word == statement.trim()), "{stem} does not state its class");
    }
}

/// The classification agrees with inference: the same computations, the same specifications, the same reasons.
#[test]
fn the_survey_agrees_with_inference() {
    let files: Vec<PathBuf> =
        ["corpus/examples", "tests/fixtures/infer/specifications", "tests/fixtures/infer/reasons"]
            .iter()
            .flat_map(|folder| fortran_files(&root().join(folder)))
            .collect();
    assert!(files.len() > 60, "{} files", files.len());
    for path in files {
        let bytes = std::fs::read(&path).unwrap();
        // Where configurations differ, the study classifies the first one, whereas `infer` writes nothing.
        let primary_only = SourceOptions { max_configurations: 0, ..SourceOptions::default() };
        let project = Project::load(std::slice::from_ref(&path), primary_only);
        let view = project.view(&path, bytes);
        // The survey has only DO variables and sections as origins.
        let surveyed = survey_computations(view.tree(), view.names(), &NoLibrary).into_iter();
        let array_computations: Vec<_> = surveyed.map(|entry| entry.computation).filter(|root| root.is_root).collect();
        let inferred =
            infer(view.tree(), &array_computations, &StencilOptions::default(), &DraftCache::default()).computations;
        let survey = analyse::<Survey>(&view, SurveyOptions::default());
        let roots: Vec<&Assignment> = survey.assignments.iter().filter(|assignment| assignment.is_root).collect();
        assert_eq!(roots.len(), inferred.len(), "{}", path.display());
        for (root, computation) in roots.iter().zip(&inferred) {
            let reasons = |name: &str| {
                computation.unspecified.iter().filter(|unspecified| unspecified.reason.name() == name).count()
            };
            for outcome in
                SpecificationOutcome::all().filter(|outcome| matches!(outcome, SpecificationOutcome::Nothing(_)))
            {
                let row_count = root.arrays.iter().filter(|row| row.outcome == outcome).count();
                assert_eq!(row_count, reasons(outcome.name()), "{}:{}", path.display(), root.line);
            }
            let specified: usize =
                computation.specifications.iter().map(|specification| specification.variables.len()).sum();
            let specification_count: usize = root.arrays.iter().map(|row| row.specifications.len()).sum();
            assert_eq!(specification_count, specified, "{}:{}", path.display(), root.line);
        }
    }
}

#[cfg(feature = "long-tests")]
mod long {
    use camfort_survey::Counts;
    use camfort_survey::render::tables::{StudyTables, TableTotal};

    use super::*;

    /// Every file can be surveyed, whatever it contains, and its tables add up.
    #[test]
    fn every_file_has_a_survey() {
        let files = fortran_files(&root().join("tests/fixtures"));
        assert!(files.len() > 150, "{} files", files.len());
        let project = Project::load(&files, SourceOptions::default());
        for path in files {
            let counts = Counts::from_file(&analyse::<Survey>(&project.read(&path).unwrap(), SurveyOptions::default()));
            assert_eq!(counts.outcomes.values().sum::<u64>(), counts.computations(), "{}", path.display());
            assert_eq!(
                counts.arrays.iter().map(|(&arrays, count)| u64::from(arrays) * count).sum::<u64>(),
                counts.computations()
            );
            assert!(counts.sizes.understood_files <= 1 && counts.sizes.physical_lines <= counts.sizes.raw_lines);
            for table in StudyTables::new(&counts).tables {
                let expected_total = match table.whole {
                    TableTotal::Computations => counts.computations(),
                    TableTotal::Assignments => counts.assignments,
                    TableTotal::Specifications => counts.specifications.values().sum(),
                };
                assert_eq!(table.total, expected_total, "{} of {}", table.id, path.display());
            }
        }
    }
}
