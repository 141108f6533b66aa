//! The files that a release wrote or read still open whole.

use std::fs;

use serde_json::Value;

use super::RELEASES;
use crate::common::fixtures::{fixture, read_files};
use crate::common::{Folder, Ran};

/// The JSON fields whose wording may change: those with prose, and those with an inferred specification.
const WORDED_FIELDS: [&str; 10] =
    ["description", "help", "inferred", "label", "lines", "message", "notes", "remedy", "statement", "title"];

/// Returns a copy of each release's folder with a name.
fn stored(name: &str) -> [Folder; RELEASES.len()] {
    RELEASES.map(|release| {
        let files = read_files(&fixture("released").join(release).join(name));
        Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))))
    })
}

/// Runs a command in a directory of a folder, and checks its exit status.
#[track_caller]
fn run(folder: &Folder, directory: &str, command: &str, status: i32) -> Ran {
    let result = folder.run_in(directory, &Vec::from_iter(command.split(' ')));
    assert_eq!(result.status, status, "{command}\n{}{}", result.output, result.notes);
    result
}

/// Asserts that a JSON value has all that a stored one has. It may have further fields, and other wording.
fn assert_extends(present: &Value, stored: &Value, path: &str) {
    match (present, stored) {
        (Value::Object(present), Value::Object(stored)) => {
            for (key, stored) in stored {
                let present = present.get(key).unwrap_or_else(|| panic!("{path}.{key} is gone"));
                if WORDED_FIELDS.contains(&key.as_str()) {
                    assert_eq!(present.is_array(), stored.is_array(), "{path}.{key}");
                } else {
                    assert_extends(present, stored, &format!("{path}.{key}"));
                }
            }
        }
        (Value::Array(present), Value::Array(stored)) => {
            assert_eq!(present.len(), stored.len(), "the length of {path}");
            for (index, (present, stored)) in present.iter().zip(stored).enumerate() {
                assert_extends(present, stored, &format!("{path}[{index}]"));
            }
        }
        _ => assert_eq!(present, stored, "{path}"),
    }
}

fn json(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

#[test]
fn every_form_of_specification_is_read_and_holds() {
    for folder in stored("comments") {
        run(&folder, ".", "check", 0);

        // `check` would also pass if it took a specification for a plain comment, but `--remove` would leave that one.
        run(&folder, ".", "infer --remove", 0);
        for (name, text) in read_files(&folder.path(".")) {
            let is_specification = |line: &&str| line.contains("::") && line.trim_start().starts_with(['!', '*', 'c']);
            assert_eq!(text.lines().find(is_specification), None, "{name}");
        }
    }
}

#[test]
fn allow_comments_silence_their_findings() {
    for folder in stored("comments") {
        let command = "lint --select A004,F007 --error-on-warning allowed.f90";
        run(&folder, ".", command, 0);

        fs::write(folder.path("allowed.f90"), folder.text("allowed.f90").replace("camfort: allow", "")).unwrap();
        run(&folder, ".", command, 1);
    }
}

#[test]
fn every_key_of_the_configuration_keeps_its_value() {
    for folder in stored("configuration") {
        let settings = |text: &str| toml::from_str::<Value>(text).unwrap();
        let shown = run(&folder, ".", "check --show-settings", 0).output;
        assert_extends(&settings(&shown), &settings(&folder.text("camfort.toml")), "settings");
    }
}

#[test]
fn the_baseline_hides_known_findings_and_accepted_changes() {
    for folder in stored("baseline") {
        for command in ["lint --error-on-warning", "guard --base ../old --same-results"] {
            run(&folder, "new", command, 0);
            run(&folder, "new", &format!("{command} --baseline none"), 1);
        }
    }
}

#[test]
fn the_json_of_a_finding_keeps_its_fields() {
    for folder in stored("json") {
        let present = run(&folder, ".", "check --format json slip.f90", 1).output;
        assert_extends(&json(&present), &json(&folder.text("check.json")), "check");
    }
}

#[test]
fn a_partial_survey_gives_the_same_tables() {
    for folder in stored("survey") {
        let present = run(&folder, ".", "survey merge --format json partial.jsonl", 0).output;
        assert_extends(&json(&present), &json(&folder.text("merged.json")), "survey");
    }
}
