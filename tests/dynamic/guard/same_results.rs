//! The verdicts of `guard --same-results` on the pairs in `tests/fixtures/guard/same_results`.
//!
//! The first line of `new.f90` gives the verdict, as in `!expect not compared`. A line that ends in `! guilty` must be
//! blamed. A pair that ends in `! long runs` needs an optimised build, and so is a long test.

use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use serde_json::Value;

use crate::common::fixtures::folders_in;
use crate::common::guarded::{guard, verdict, versions};
use crate::{fixture_name, trial};

pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for case in folders_in("guard/same_results") {
        let name = fixture_name(&case);
        if !fs::read_to_string(case.join("new.f90")).unwrap().ends_with("! long runs\n") {
            trials.push(trial(name, move || has_its_verdict(&case)));
        } else if cfg!(feature = "long-tests") {
            trials.push(trial(format!("long::{name}"), move || has_its_verdict(&case)));
        }
    }
    trials
}

fn has_its_verdict(case: &Path) {
    let [old, new] = ["old.f90", "new.f90"].map(|name| fs::read_to_string(case.join(name)).unwrap());
    let expected = new.lines().next().unwrap().strip_prefix("!expect ").unwrap();
    let result = guard(&versions(&old, &new), &["--same-results", "--format", "json"]);
    let document: Value = serde_json::from_str(&result.output).unwrap_or_else(|_| panic!("{}", result.notes));
    assert_eq!(verdict(&document).replace('-', " "), expected, "{document:#}");
    assert_eq!(result.status, i32::from(!matches!(expected, "same" | "unchanged")), "{document:#}");

    // These pairs test the runs, which a proof must not keep from being tested.
    if expected == "same" && result.output.contains("normal form") {
        let result = guard(&versions(&old, &new), &["--same-results", "--debug-without-proofs"]);
        assert_eq!(result.status, 0, "{}", result.output);
    }

    if let Some(index) = new.lines().position(|line| line.ends_with("! guilty")) {
        let findings = document["findings"].as_array().unwrap().iter();
        let mut differences = findings.filter(|finding| finding["difference"].is_object());
        assert!(differences.any(|finding| finding["span"]["start"]["line"] == index + 1), "{document:#}");
    }
}
