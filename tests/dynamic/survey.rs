//! Tests the classification of the files in `tests/fixtures/survey/classification`.
//!
//! Above each assignment, a line `!~ ARRAY key=value …` gives the expected classes for each array that it reads. Blanks
//! in values are written as `_`. A file is named after the class that it shows, with `times` for `*`. A file that
//! begins with `! --paper` is surveyed with that option.

use std::collections::BTreeMap;
use std::path::Path;

use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_survey::{ArrayRow, Assignment, Contiguity, Position, Relation, Reuse, Survey, SurveyOptions};
use libtest_mimic::Trial;

use crate::common::fixtures::fixture;
use crate::common::fortran_files;
use crate::trial_for_each;

pub fn trials() -> Vec<Trial> {
    trial_for_each(fortran_files(&fixture("survey/classification")), |path| assert_eq!(mismatches(path), [""; 0]))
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

fn mismatches(path: &Path) -> Vec<String> {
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
