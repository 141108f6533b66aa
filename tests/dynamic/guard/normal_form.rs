//! The rules of the normal form of `guard --same-results`, on the cases in `tests/fixtures/guard/normal_form`.
//!
//! A case is a title and a unified diff. Those in `proved.txt` must pass without any run. In those of `unproved.txt`,
//! the condition of a rule fails, so they must not.

use libtest_mimic::Trial;
use serde_json::Value;

use super::changes::{lines_with, table_in};
use crate::common::guarded::{guard, versions};

pub fn trials() -> Vec<Trial> {
    let mut trials = table_in("guard/normal_form", "proved.txt", |case| assert!(passes_without_runs(case)));
    trials.extend(table_in("guard/normal_form", "unproved.txt", |case| assert!(!passes_without_runs(case))));
    trials
}

fn passes_without_runs(case: &str) -> bool {
    let folder = versions(&lines_with(case, &[' ', '-']), &lines_with(case, &[' ', '+']));
    let result = guard(&folder, &["--same-results", "--format", "json"]);
    let document: Value = serde_json::from_str(&result.output).unwrap_or_else(|_| panic!("{}", result.notes));
    result.status == 0 && document["results"].as_array().unwrap().iter().all(|result| result["runs"] == 0)
}
