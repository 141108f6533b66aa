//! Tests the classification of the files in `tests/fixtures/survey`.
//!
//! Above each assignment, a line `!~ ARRAY key=value …` gives the expected classes for each array that it reads. Blanks
//! in values are written as `_`. A file is named after the class that it shows, with `times` for `*`. A file that
//! begins with `! --paper` is surveyed with that option.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_stencil::StencilOptions;
use camfort_stencil::computations::{NoLibrary, survey_computations};
use camfort_stencil::infer::Reason;
use camfort_stencil::infer::{DraftCache, infer};
use camfort_survey::render::tables::{StudyTables, TableTotal};
use camfort_survey::{
    Action, ArrayRow, Assignment, Contiguity, Counts, LeftClass, Position, Relation, Reuse, RightClass,
    SpecificationOutcome, Survey, SurveyOptions,
};

use crate::common::{fortran_files, root};

fn fixtures() -> Vec<PathBuf> {
    fortran_files(&root().join("tests/fixtures/survey"))
}

/// Returns all properties of a computation that a mark can state.
fn facts(assignment: &Assignment, row: &ArrayRow) -> BTreeMap<&'static str, String> {
    let category = row.category;
    let or_dash = |name: Option<&str>| name.unwrap_or("-").to_owned();
    let yes_or_no = |is_true: bool| if is_true { "yes" } else { "no" }.to_owned();
    let first = row.specifications.first();
    let facts = [
        ("left", category.left.name().to_owned()),
        ("right", category.right.name().to_owned()),
        ("contiguity", or_dash(category.contiguity.map(Contiguity::name))),
        ("position", or_dash(category.position.map(Position::name))),
        ("reuse", or_dash(category.reuse.map(Reuse::name))),
        ("relation", or_dash(category.relation.map(Relation::name))),
        ("relativised", yes_or_no(category.relativised)),
        ("dims", row.dimensionality.to_string()),
        ("refs", row.reference_count.to_string()),
        ("flow", assignment.flow_length.to_string()),
        ("shape", or_dash(row.shape.as_deref())),
        ("outcome", row.outcome.name().to_owned()),
        ("action", or_dash(first.map(|class| class.action.name()))),
        ("products", or_dash(first.map(|class| class.products.to_string()).as_deref())),
        ("sums", or_dash(first.map(|class| class.sums.to_string()).as_deref())),
        ("hole", or_dash(first.map(|class| yes_or_no(class.has_hole)).as_deref())),
    ];
    facts.into_iter().map(|(key, value)| (key, value.replace(' ', "_"))).collect()
}

/// Returns the expected properties of each array, from the marks above a line.
fn stated<'t>(lines: &[&'t str], line: u32) -> BTreeMap<&'t str, Vec<(&'t str, &'t str)>> {
    let above = lines[..line as usize - 1].iter().rev();
    let marked = above.map_while(|line| line.trim().strip_prefix("!~ "));
    let statement = |text: &'t str| {
        let mut words = text.split_whitespace();
        let array = words.next().unwrap();
        (array, words.map(|word| word.split_once('=').unwrap()).collect())
    };
    marked.map(statement).collect()
}

fn check(path: &Path) -> Vec<String> {
    let text = std::fs::read_to_string(path).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    let project = Project::load(&[path.to_path_buf()], SourceOptions::default());
    let paper = lines.first() == Some(&"! --paper");
    let survey = analyse::<Survey>(&project.view(path, text.as_bytes()), SurveyOptions { paper });
    let mut mismatches = Vec::new();
    let mut matched_marks = 0;
    for assignment in &survey.assignments {
        let marks = stated(&lines, assignment.line);
        matched_marks += marks.len();
        let arrays: Vec<&str> = assignment.arrays.iter().map(|row| row.array.as_str()).collect();
        let mut expected: Vec<&str> = marks.keys().copied().collect();
        expected.sort_by_key(|array| arrays.iter().position(|candidate| candidate == array));
        if arrays != expected {
            mismatches.push(format!(
                "{}:{}: {arrays:?} are read, stated are {expected:?}",
                path.display(),
                assignment.line
            ));
            continue;
        }
        for row in &assignment.arrays {
            let facts = facts(assignment, row);
            for (key, value) in &marks[row.array.as_str()] {
                if facts.get(key).map(String::as_str) != Some(*value) {
                    let line = assignment.line;
                    mismatches.push(format!("{}:{line}: {key}={value} stated of {facts:?}", path.display()));
                }
            }
        }
    }
    let marked = lines.iter().filter(|line| line.trim().starts_with("!~ ")).count();
    if matched_marks != marked {
        mismatches.push(format!("{}: {marked} statements, {matched_marks} stand above computations", path.display()));
    }
    mismatches
}

#[test]
fn classes_are_as_stated() {
    let mismatches: Vec<String> = fixtures().iter().flat_map(|path| check(path)).collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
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
            SpecificationOutcome::AtLeast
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
    let files: Vec<PathBuf> = ["corpus/examples", "tests/fixtures/infer", "tests/fixtures/reasons"]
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
        let surveyed = survey_computations(view.tree(), view.names(), false, &NoLibrary).into_iter();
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

/// Every file can be surveyed, whatever it contains, and its tables add up.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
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
