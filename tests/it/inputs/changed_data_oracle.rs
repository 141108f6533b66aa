//! Checks that every error from `inputs` makes the program fail. gfortran compiles the programs in
//! `tests/fixtures/inputs`, and runs them on randomly changed data files.

#![allow(clippy::print_stderr, reason = "the figures are a result of their own")]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

use super::data_random::Random;
use crate::common::inputs::base;
use crate::common::{Folder, sample_size};

/// The number of changed data sets for each program.
const TRIES: usize = 20;

#[test]
fn what_is_an_error_makes_the_program_fail() {
    let cases: Value = serde_json::from_str(&fs::read_to_string(base().join("cases.json")).unwrap()).unwrap();
    let mut random = Random::new(7);
    let (mut failing_runs, mut detected_failures, mut false_alarms) = (0, 0, Vec::new());
    for program in cases["inputs"].as_array().unwrap().iter().take(sample_size(2, usize::MAX)) {
        let folder = Folder::with(&[]);
        let directory = folder.path(".");
        compile(program, &directory);
        for _ in 0..TRIES {
            let data_sets = program["data"].as_array().unwrap();
            let case = &data_sets[random.below(data_sets.len())];
            let texts = changed(program, case, &directory, &mut random);
            let has_failed = fails(case, &directory);
            let errors = errors(program, case, &folder);
            failing_runs += usize::from(has_failed);
            detected_failures += usize::from(has_failed && !errors.is_empty());
            if !has_failed && !errors.is_empty() {
                false_alarms.push(format!("{}: {errors:?}\n{}", program["name"], texts.join("\n---\n")));
            }
        }
    }
    eprintln!("{failing_runs} changed data sets make a program fail; {detected_failures} of them are found");
    assert!(false_alarms.is_empty(), "{} errors that are none\n{}", false_alarms.len(), false_alarms.join("\n\n"));
    assert!(
        10 * detected_failures >= 9 * failing_runs,
        "only {detected_failures} of {failing_runs} failures are found"
    );
}

fn sources(program: &Value) -> Vec<PathBuf> {
    program["sources"].as_array().unwrap().iter().map(|source| base().join(source.as_str().unwrap())).collect()
}

fn compile(program: &Value, directory: &Path) {
    let compilation = Command::new("gfortran")
        .args(["-O0", "-w", "-o", "program"])
        .args(sources(program))
        .current_dir(directory)
        .output()
        .unwrap();
    assert!(compilation.status.success(), "{}", String::from_utf8_lossy(&compilation.stderr));
}

/// Returns the file name under which the program reads a unit.
fn file_name(program: &Value, unit: &str) -> String {
    program["files"][unit].as_str().unwrap_or("standard-input").to_owned()
}

/// Writes the data files of a case with some words changed.
fn changed(program: &Value, case: &Value, directory: &Path, random: &mut Random) -> Vec<String> {
    let mut texts = Vec::new();
    for (unit, file) in case["check"].as_object().unwrap() {
        let mut text = fs::read_to_string(base().join(file.as_str().unwrap())).unwrap();
        for _ in 0..random.below(3) {
            text = change(&text, random);
        }
        fs::write(directory.join(file_name(program, unit)), &text).unwrap();
        texts.push(text);
    }
    texts
}

/// Changes, duplicates or removes one word or line.
fn change(text: &str, random: &mut Random) -> String {
    let replacements =
        ["0", "-1", "1", "7", "60", "1e3", "0.5", "x", "2*3", "T", "'a b'", "/", ",", "99999999999", "", "5.5.5"];
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let line_index = random.below(lines.len());
    let Some(line) = lines.get(line_index).cloned() else {
        return replacements[random.below(replacements.len())].to_owned();
    };
    match random.below(8) {
        0 => {
            lines.remove(line_index);
        }
        1 => lines.insert(line_index, line),
        2 => lines.truncate(line_index),
        _ => {
            let mut tokens: Vec<&str> = line.split(' ').collect();
            let position = random.below(tokens.len());
            tokens[position] = replacements[random.below(replacements.len())];
            lines[line_index] = tokens.join(" ");
        }
    }
    lines.join("\n") + "\n"
}

/// Whether the program fails on the data files.
fn fails(case: &Value, directory: &Path) -> bool {
    let reads_input = case["check"].get("*").is_some();
    let input = match reads_input {
        true => Stdio::from(fs::File::open(directory.join("standard-input")).unwrap()),
        false => Stdio::null(),
    };
    let output = Command::new(directory.join("program")).current_dir(directory).stdin(input).output().unwrap();
    !output.status.success() || String::from_utf8_lossy(&output.stderr).contains("STOP")
}

/// Returns the errors that `inputs` reports for the data files.
fn errors(program: &Value, case: &Value, folder: &Folder) -> Vec<String> {
    let mut command = folder.command(&["inputs", "--isolated", "--format", "json"]);
    for unit in case["check"].as_object().unwrap().keys() {
        let file = file_name(program, unit);
        let is_unit = unit == "*" || unit.parse::<u32>().is_ok();
        let name = if is_unit { unit } else { &file };
        command.arg("--check").arg(format!("{name}={}", folder.path(&file).display()));
    }
    let output = command.args(sources(program)).output().unwrap();
    let document: Value = serde_json::from_slice(&output.stdout).unwrap();
    let findings = document["findings"].as_array().unwrap().iter();
    let errors = findings.filter(|finding| finding["severity"] == "error");
    errors.map(|finding| format!("{} {} {}", finding["code"], finding["span"]["start"], finding["message"])).collect()
}
