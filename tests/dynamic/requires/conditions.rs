//! Tests `requires` on the procedures in tests/fixtures/requires. For many sets of values, `cases.json` says whether
//! and where each procedure stops; real runs confirmed this.
//!
//! The exact requirements must all be true if and only if the procedure does not stop. If it stops, a requirement at
//! that location must be false.

use std::collections::BTreeMap;

use libtest_mimic::Trial;
use serde_json::Value;

use crate::common::evaluate::{Environment, Truth, holds};
use crate::common::requires::{cases, run};
use crate::trial;

pub fn trials() -> Vec<Trial> {
    let name = |case: &Value| format!("requires/{}", case["name"].as_str().unwrap());
    cases().into_iter().map(|case| trial(name(&case), move || test_case(&case))).collect()
}

fn test_case(case: &Value) {
    let document = run(case, &["--format", "json"]);
    exact_requirements_hold_if_and_only_if_nothing_fails(case, &document);
    requirements_appear_only_where_the_program_can_fail(case, &document);
    findings_are_those_that_the_sources_expect(case, &document);
}

/// Returns the entries of a case, each with its record in the program's output.
fn entries<'c>(case: &'c Value, document: &'c Value) -> Vec<(&'c Value, &'c Value)> {
    let mut pairs = Vec::new();
    for entry in case["entries"].as_array().unwrap() {
        let procedures = document["procedures"].as_array().unwrap();
        let is_this = |procedure: &&Value| procedure["procedure"] == entry["procedure"];
        pairs.push((entry, procedures.iter().find(is_this).unwrap_or_else(|| panic!("{}", entry["procedure"]))));
    }
    pairs
}

fn place(location: &Value) -> String {
    format!("{}:{}", location["path"].as_str().unwrap().rsplit('/').next().unwrap(), location["line"])
}

fn exact_requirements_hold_if_and_only_if_nothing_fails(case: &Value, document: &Value) {
    let mut mismatches = Vec::new();
    for (entry, procedure) in entries(case, document) {
        for valuation in entry["valuations"].as_array().unwrap() {
            if valuation["approximate"] == true {
                continue;
            }
            let environment = Environment::new(entry, valuation);
            let exact =
                procedure["requirements"].as_array().unwrap().iter().filter(|requirement| requirement["exact"] == true);
            let broken: Vec<String> = exact
                .filter(|requirement| holds(&requirement["condition"], &environment) == Truth::False)
                .map(|requirement| place(&requirement["at"]))
                .collect();
            let should_fail = valuation["fails"] == true;
            let is_named = !should_fail || broken.iter().any(|location| valuation["at"] == **location);
            if broken.is_empty() == should_fail || !is_named {
                mismatches.push(format!("{} {valuation}: {broken:?}", entry["procedure"]));
            }
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}

/// Requirements appear only at the expected locations, and not at checks that can never fail.
fn requirements_appear_only_where_the_program_can_fail(case: &Value, document: &Value) {
    for (entry, procedure) in entries(case, document) {
        let expected: Vec<&str> = entry["requirements"]
            .as_array()
            .unwrap()
            .iter()
            .filter_map(|requirement| requirement["at"].as_str())
            .collect();
        // Code after a certain failure is unreachable.
        let returns =
            entry["requirements"].as_array().unwrap().iter().all(|requirement| requirement["text"] != ".false.");
        if returns {
            for requirement in procedure["requirements"].as_array().unwrap() {
                let location = place(&requirement["at"]);
                assert!(expected.contains(&location.as_str()), "{}: {requirement}", entry["procedure"]);
            }
        }
    }
}

fn findings_are_those_that_the_sources_expect(case: &Value, document: &Value) {
    let mut unmatched_findings: BTreeMap<(i64, String), bool> = BTreeMap::new();
    for finding in document["findings"].as_array().unwrap() {
        let code = finding["code"].as_str().unwrap().to_owned();
        unmatched_findings.insert((finding["span"]["start"]["line"].as_i64().unwrap_or_default(), code), true);
    }
    for expected in case["expect"].as_array().unwrap() {
        let key = (expected["line"].as_i64().unwrap(), expected["code"].as_str().unwrap().to_owned());
        let is_reported = unmatched_findings.remove(&key).is_some();
        assert!(is_reported || expected["optional"] == true, "{}: {expected} is missing", case["name"]);
    }
    assert!(unmatched_findings.is_empty(), "{}: {unmatched_findings:?}", case["name"]);
}
