//! The verdicts of `guard --same-results` on the pairs in `tests/fixtures/guard/same_results`.
//!
//! The first line of `new.f90` gives the verdict, as in `!expect differs`. Unless that is the true answer, the line
//! goes on with this answer and its evidence: `!expect not compared; truly differs: n = 0 leaves a(1) unset`. The true
//! answer is a fact about the pair, so it stays when the verdict changes. It is `unknown` if it depends on missing
//! code.
//!
//! A line that ends in `! guilty` must be blamed. A pair that ends in `! long runs` needs an optimised build, and so is
//! a long test.

use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use serde_json::Value;

use crate::common::fixtures::folders_in;
use crate::common::guarded::{guard, verdict, versions};
use crate::{fixture_name, has_long_runs, trial, trial_name};

pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for case in folders_in("guard/same_results") {
        let name = fixture_name(&case);
        let text = fs::read_to_string(case.join("new.f90")).unwrap();
        trials.extend(trial_name(name, has_long_runs(&text)).map(|name| trial(name, move || has_its_verdict(&case))));
    }
    trials
}

fn has_its_verdict(case: &Path) {
    let [old, new] = ["old.f90", "new.f90"].map(|name| fs::read_to_string(case.join(name)).unwrap());
    let (expected, truth) = answers(new.lines().next().unwrap());
    assert!(expected == truth || expected == "not compared", "'{expected}' contradicts the true answer '{truth}'");

    let result = guard(&versions(&old, &new), &["--same-results", "--format", "json"]);
    let document: Value = serde_json::from_str(&result.output).unwrap_or_else(|_| panic!("{}", result.notes));
    assert_eq!(verdict(&document).replace('-', " "), expected, "{document:#}");
    let has_error = document["findings"].as_array().unwrap().iter().any(|finding| finding["severity"] == "error");
    let status = match expected {
        "same" | "unchanged" => 0,
        _ if has_error => 1,
        _ => 3,
    };
    assert_eq!(result.status, status, "{document:#}");

    if let Some(index) = new.lines().position(|line| line.ends_with("! guilty")) {
        let findings = document["findings"].as_array().unwrap().iter();
        let mut differences = findings.filter(|finding| finding["difference"].is_object());
        assert!(differences.any(|finding| finding["span"]["start"]["line"] == index + 1), "{document:#}");
    }
}

/// Returns the expected verdict and the true answer in the first line of a pair.
fn answers(line: &str) -> (&str, &str) {
    let text = line.strip_prefix("!expect ").unwrap();
    let Some((expected, rest)) = text.split_once("; truly ") else {
        assert_ne!(text, "not compared", "add the true answer, as in `; truly differs: EVIDENCE`");
        return (text, text);
    };
    let (truth, _) = rest.split_once(": ").expect("the true answer is followed by its evidence");
    assert!(["same", "same up to rounding", "differs", "unknown"].contains(&truth), "'{truth}' is not an answer");
    (expected, truth)
}
