//! Tests the files in `tests/fixtures/parse`, which other tools are known to misparse. Every statement must be parsed,
//! the source form must be right, and the findings must be those in `cases.toml`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_source::SourceForm;
use camfort_stencil::{Infer, InferOptions};
use serde::Deserialize;

/// The expected result for one file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    form: Form,
    #[serde(default)]
    findings: Vec<String>,
    #[serde(default)]
    defines: Vec<String>,
}

#[derive(Deserialize, PartialEq, Debug)]
#[serde(rename_all = "lowercase")]
enum Form {
    Fixed,
    Free,
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/parse")
}

/// Returns the differences from the expected result.
fn faults(name: &str, case: &Case) -> Vec<String> {
    let path = folder().join(name);
    let Ok(bytes) = std::fs::read(&path) else { return vec![format!("{name}: is not there")] };
    let options = SourceOptions { defines: case.defines.clone(), ..SourceOptions::default() };
    let project = Project::load(std::slice::from_ref(&path), options);
    let view = project.view(&path, bytes);
    let result = analyse::<Infer>(&view, InferOptions::default());
    let form = match view.tree().source.form {
        SourceForm::Fixed => Form::Fixed,
        SourceForm::Free => Form::Free,
    };
    let mut faults = Vec::new();
    if form != case.form {
        faults.push(format!("{name}: is read in {form:?} form"));
    }
    for (span, reason) in view.unparsed_statements() {
        let (path, start, _) = view.texts().locate(span);
        faults.push(format!("{}:{}:{}: {reason}", path.display(), start.line, start.column));
    }
    let mut codes: Vec<&str> = result.findings.iter().map(|finding| finding.rule.code).collect();
    codes.sort_unstable();
    codes.dedup();
    if codes != case.findings {
        let messages: Vec<String> = result.findings.iter().map(|finding| finding.message.clone()).collect();
        faults.push(format!("{name}: gives {codes:?} instead of {:?}: {messages:?}", case.findings));
    }
    faults
}

#[test]
fn every_statement_is_parsed_and_only_listed_findings_occur() {
    let table = std::fs::read_to_string(folder().join("cases.toml")).expect("the table is there");
    let cases: BTreeMap<String, Case> = toml::from_str(&table).expect("the table is valid TOML");
    let mut failures: Vec<String> = cases.iter().flat_map(|(name, case)| faults(name, case)).collect();
    for entry in std::fs::read_dir(folder()).expect("the folder is there").filter_map(Result::ok) {
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.path().is_file() && name != "cases.toml" && !cases.contains_key(&name) {
            failures.push(format!("{name}: is not in cases.toml"));
        }
    }
    assert!(cases.len() >= 30, "only {} cases", cases.len());
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
