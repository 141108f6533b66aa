//! Tests `inputs` on faulty data files for the programs that `tests/fixtures/inputs/cases.json` lists.
//!
//! Each case names its files by unit (`check`), and the file, line, column and code of each required finding
//! (`expect`). `optional` findings are allowed too. gfortran confirmed each finding: the program fails at `at`, and
//! continues once `fix` is applied.

use std::collections::BTreeSet;
use std::path::Path;

use libtest_mimic::Trial;
use serde_json::Value;

use crate::common::fortran_files;
use crate::common::inputs::{base, command, run_in};
use crate::{trial, trial_for_each};

/// A finding: file, line, column, code.
type Found = (String, u64, u64, String);

pub fn trials() -> Vec<Trial> {
    let mut trials = trial_for_each(fortran_files(&base().join("plans")), has_its_plan_and_findings);
    for program in programs() {
        let name = format!("inputs/{}", program["name"].as_str().unwrap());
        trials.push(trial(name, move || exactly_the_faults_in_the_data_are_found(&program)));
    }
    trials
}

/// Checks the data files of a program against its source.
fn exactly_the_faults_in_the_data_are_found(program: &Value) {
    for case in program["data"].as_array().unwrap() {
        assert_eq!(difference(program, case, &inputs(program, case)), None);
    }
}

/// Tests the small program for one feature of plans. `plans/x.plan` is the plan of `plans/x.f90`, and comments
/// `!! NAME=TEXT ; … -> CODE PLACE …` give the expected findings. `UPDATE_PLANS=1` regenerates the plans.
fn has_its_plan_and_findings(program: &Path) {
    let plan = program.with_extension("plan");
    let name = program.file_name().unwrap().to_string_lossy().into_owned();
    let printed_plan = run_in(program.parent().unwrap(), &["inputs".to_owned(), name]);
    if std::env::var_os("UPDATE_PLANS").is_some() {
        std::fs::write(&plan, &printed_plan).unwrap();
    }
    let expected = std::fs::read_to_string(&plan).unwrap_or_default();
    assert!(printed_plan == expected, "the plan is\n{printed_plan}\nand not\n{expected}");
    for case in std::fs::read_to_string(program).unwrap().lines().filter_map(|line| line.trim().strip_prefix("!! ")) {
        assert_eq!(wrong_case(program, case), None);
    }
}

/// Checks one line `NAME=TEXT ; … -> CODE NAME:LINE:COLUMN …`, and returns the difference if there is one.
fn wrong_case(program: &Path, case: &str) -> Option<String> {
    let directory = tempfile::tempdir().unwrap();
    let (data, expected) = case.split_once("->").unwrap();
    let mut arguments = vec!["inputs".to_owned(), "--format=json".to_owned(), program.display().to_string()];
    for data_file in data.split(" ; ") {
        let (name, text) = data_file.trim().split_once('=').unwrap();
        let file = if name == "*" { "stdin" } else { name };
        std::fs::write(directory.path().join(file), text.replace("\\n", "\n")).unwrap();
        arguments.extend(["--check".to_owned(), format!("{name}={file}")]);
    }
    let output = run_in(directory.path(), &arguments);
    let document: Value = serde_json::from_str(&output).unwrap_or_else(|_| panic!("{case}: {output}"));
    let findings = document["findings"].as_array().unwrap().iter();
    let descriptions = findings.map(|finding| {
        let start = &finding["span"]["start"];
        let (code, path) = (finding["code"].as_str().unwrap(), finding["path"].as_str().unwrap());
        format!("{code} {path}:{}:{}", start["line"], start["column"])
    });
    let actual: Vec<String> = descriptions.collect();
    let expected: Vec<&str> = expected.split(',').map(str::trim).filter(|entry| !entry.is_empty()).collect();
    (actual != expected).then(|| format!("{} {case}: {actual:?}", program.display()))
}

fn programs() -> Vec<Value> {
    let text = std::fs::read_to_string(base().join("cases.json")).unwrap();
    let cases: Value = serde_json::from_str(&text).unwrap();
    cases["inputs"].as_array().unwrap().clone()
}

fn sources(program: &Value) -> Vec<String> {
    let sources = program["sources"].as_array().unwrap().iter();
    sources.map(|source| base().join(source.as_str().unwrap()).display().to_string()).collect()
}

/// Returns the findings for the data files of a case. A unit from NEWUNIT is identified by its file name.
fn inputs(program: &Value, case: &Value) -> BTreeSet<Found> {
    let mut arguments: Vec<String> = Vec::new();
    for (unit, file) in case["check"].as_object().unwrap() {
        let is_unit = unit == "*" || unit.parse::<u32>().is_ok();
        let name = if is_unit { unit } else { program["files"][unit].as_str().unwrap() };
        let path = base().join(file.as_str().unwrap());
        arguments.extend(["--check".to_owned(), format!("{name}={}", path.display())]);
    }
    arguments.extend(sources(program));
    let output = command(&["inputs", "--format", "json"], &arguments);
    let text = String::from_utf8(output.stdout).unwrap();
    let document: Value = serde_json::from_str(&text).unwrap_or_else(|_| panic!("{text}"));
    let findings = document["findings"].as_array().unwrap().iter();
    let summaries = findings.map(|finding| {
        let start = &finding["span"]["start"];
        let path = finding["path"].as_str().unwrap();
        let name = Path::new(path).file_name().unwrap().to_string_lossy().into_owned();
        let (line, column) = (start["line"].as_u64().unwrap(), start["column"].as_u64().unwrap());
        (name, line, column, finding["code"].as_str().unwrap().to_owned())
    });
    summaries.filter(|finding| finding.3.starts_with('I')).collect()
}

fn difference(program: &Value, case: &Value, findings: &BTreeSet<Found>) -> Option<String> {
    let (mut required_findings, mut optional_findings) = (BTreeSet::new(), BTreeSet::new());
    for expectation in case["expect"].as_array().unwrap() {
        let file = Path::new(expectation["file"].as_str().unwrap()).file_name().unwrap().to_string_lossy().into_owned();
        let (line, column) = (expectation["line"].as_u64().unwrap(), expectation["column"].as_u64().unwrap());
        let expected = (file, line, column, expectation["code"].as_str().unwrap().to_owned());
        if expectation["optional"] == Value::Bool(true) {
            optional_findings.insert(expected)
        } else {
            required_findings.insert(expected)
        };
    }
    let missing: Vec<&Found> = required_findings.difference(findings).collect();
    let surplus: Vec<&Found> = findings
        .iter()
        .filter(|finding| !required_findings.contains(*finding) && !optional_findings.contains(*finding))
        .collect();
    let is_right = missing.is_empty() && surplus.is_empty();
    (!is_right).then(|| format!("{} {}: missing {missing:?}, surplus {surplus:?}", program["name"], case["name"]))
}
