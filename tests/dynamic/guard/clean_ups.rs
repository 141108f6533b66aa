//! The gate on the small clean-ups in `tests/fixtures/guard/clean_ups`. A case is a title and a unified diff.
//!
//! Those in `right.txt` keep every bit, and must pass. One that ends in `> review` may have no verdict, but never an
//! error. Those in `doubtful.txt` resemble a right one, but break one of its conditions, and must not pass without
//! runs. Those in `ports.txt` end in the exit status with `=algebraic`, and the codes of their errors and reviews.

use std::collections::BTreeSet;

use libtest_mimic::Trial;
use serde_json::Value;

use super::changes::{lines_with, table_in};
use crate::common::Folder;
use crate::common::guarded::{guard, is_error_or_review, versions};

pub fn trials() -> Vec<Trial> {
    let mut trials = table_in("guard/clean_ups", "right.txt", |case| {
        let (status, document) = gate(case);
        assert_eq!(status, if lines_with(case, &['>']).trim() == "review" { 3 } else { 0 }, "{document:#}");
    });
    trials.extend(table_in("guard/clean_ups", "doubtful.txt", |case| {
        let (status, document) = gate(case);
        let has_runs = document["results"].as_array().unwrap().iter().any(|result| result["runs"] != 0);
        assert!(status != 0 || has_runs, "{document:#}");
    }));
    trials.extend(table_in("guard/clean_ups", "ports.txt", has_the_expected_answer));
    trials
}

fn has_the_expected_answer(case: &str) {
    let result = guard(&versions_in(case), &["--same-results=algebraic", "--format", "concise"]);
    let objections = result.output.lines().filter(|line| is_error_or_review(line));
    let codes = BTreeSet::from_iter(objections.filter_map(|line| line.split(' ').nth(1)));
    let answer = codes.into_iter().fold(result.status.to_string(), |text, code| format!("{text} {code}"));
    assert_eq!(answer, lines_with(case, &['>']).trim(), "{}{}", result.output, result.notes);
}

fn versions_in(case: &str) -> Folder {
    versions(&lines_with(case, &[' ', '-']), &lines_with(case, &[' ', '+']))
}

fn gate(case: &str) -> (i32, Value) {
    let result = guard(&versions_in(case), &["--same-results", "--format", "json"]);
    (result.status, serde_json::from_str(&result.output).unwrap_or_else(|_| panic!("{}", result.notes)))
}
