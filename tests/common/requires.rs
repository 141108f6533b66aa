//! The cases in `tests/fixtures/requires`.

use std::path::{Path, PathBuf};

use serde_json::Value;

use super::Folder;

pub fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/requires")
}

pub fn cases() -> Vec<Value> {
    let text = std::fs::read_to_string(folder().join("cases.json")).unwrap();
    let Value::Array(cases) = serde_json::from_str::<Value>(&text).unwrap()["requires"].take() else { panic!() };
    cases
}

/// Runs the program on the files of a case.
pub fn run(case: &Value, arguments: &[&str]) -> Value {
    let scratch = Folder::with(&[]);
    let mut command = scratch.command(&["requires", "--isolated"]);
    command.current_dir(folder()).args(arguments);
    if let Some(fatal) = case["config"]["fatal"].as_array() {
        let list: Vec<String> = fatal.iter().map(Value::to_string).collect();
        command.arg("--config").arg(format!("requires.fatal = [{}]", list.join(", ")));
    }
    command.args(texts(&case["sources"]));
    let output = command.output().unwrap();
    serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(&output.stderr)))
}

fn texts(list: &Value) -> Vec<&str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str).collect()
}
