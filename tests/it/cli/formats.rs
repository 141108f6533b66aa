//! Tests the output formats.

#[cfg(feature = "long-tests")]
mod long;

use std::io;
use std::path::{Path, PathBuf};

use camfort_diagnostics::edit::LineChange;
use camfort_diagnostics::{
    Causes, Contents, DataRecord, Document, Finding, Fix, Format, GapPolicy, Levels, Location, Mark, Note, Output,
    Palette, Report, Severity, Suggestion, rules,
};
use camfort_rs::RULES;
use camfort_source::{LineColumn, SourceTexts};
use camfort_stencil::rules::REGION_DIFFERS;
use serde_json::Value;

use crate::common::{Folder, KERNEL};

const SOURCE: &str = "\
subroutine step(a, b, n)
  integer :: n, i, j
  real :: a(n, n), b(n, n)
  do concurrent (i = 2:n-1, j = 2:n-1)
    != stencil readOnce, centered(depth=1, dim=1)*pointed(dim=2) :: a
    b(i, j) = a(i-1, j) + a(i, j) + a(i, j+1)
  end do
end subroutine
";

/// A file with its findings.
struct Case {
    path: PathBuf,
    texts: Option<SourceTexts>,
    findings: Vec<Finding>,
}

fn location(path: &Path, line: u32, columns: (u32, u32)) -> Location {
    let position_at = |column| LineColumn { line, column };
    Location { path: path.to_path_buf(), start: position_at(columns.0), end: position_at(columns.1) }
}

/// Returns a finding with every optional part.
fn full_finding(path: &Path) -> Finding {
    let message = "The reads of 'a' do not match its specification";
    let mut finding = Finding::new(&REGION_DIFFERS, location(path, 6, (5, 46)), message);
    finding.marks = vec![
        Mark {
            location: location(path, 6, (37, 46)),
            label: "reads offset (0, 1), which the specification does not allow".into(),
            is_primary: true,
        },
        Mark { location: location(path, 5, (8, 70)), label: "allows offsets (-1..1, 0)".into(), is_primary: false },
    ];
    finding.notes = vec![
        Note::Remark("Specified but never read: offset (1, 0), that is 'a(i+1, j)'".into()),
        Note::Inferred("stencil readOnce, pointed(dim=1)*forward(depth=1, dim=2) :: a".into()),
    ];
    let witness = r#"{"offset":[0,1],"isRead":true,"reference":"a(i, j+1)"}"#.to_owned();
    finding.add_record(DataRecord::WITNESS, &serde_json::value::RawValue::from_string(witness).unwrap());
    finding.add_record("more", &[1, 2]);
    finding.suggestions = vec![Suggestion { location: location(path, 6, (37, 46)), replacement: "a(i+1, j)".into() }];
    finding.fix = Some(Fix {
        description: "Replace the specification by the inferred one".into(),
        changes: vec![LineChange {
            first_line: 5,
            line_count: 1,
            lines: vec![b"    != stencil readOnce, pointed(dim=1)*forward(depth=1, dim=2) :: a".to_vec()],
        }],
        safe_changes: None,
    });
    finding
}

/// A file with one finding of each severity, a clean one, and one that could not be read.
fn ordinary() -> Vec<Case> {
    let path = Path::new("./src/step 1.f90");
    let mut spanning = location(path, 2, (3, 1));
    spanning.end.line = 4;
    let note =
        Finding::new(&rules::MODULE_NOT_FOUND, location(path, 1, (1, 11)), "Module 'lost' is in none of the files");
    let findings = vec![
        note,
        Finding::new(&rules::STATEMENT_NOT_UNDERSTOOD, spanning, "Statement not understood: 100 %, or so: no"),
        full_finding(path),
    ];
    let missing = PathBuf::from("none.f90");
    let unreadable = Finding::new(&rules::UNREADABLE_FILE, location(&missing, 1, (1, 1)), "Cannot read 'none.f90'");
    vec![
        Case { path: path.into(), texts: Some(SourceTexts::new(path, Vec::from(SOURCE))), findings },
        Case {
            path: "clean.f90".into(),
            texts: Some(SourceTexts::new("clean.f90", Vec::from("end\n"))),
            findings: vec![],
        },
        Case { path: missing, texts: None, findings: vec![unreadable] },
    ]
}

const ALL: [Format; 9] = [
    Format::Full,
    Format::Concise,
    Format::Json,
    Format::Jsonl,
    Format::Sarif,
    Format::Github,
    Format::Gitlab,
    Format::Junit,
    Format::Html,
];

fn document(format: Format, lowest_severity: Severity, cases: &[Case]) -> String {
    let output = Output {
        format,
        registry: RULES,
        levels: Levels::default(),
        gaps: GapPolicy::default(),
        lowest_severity,
        palette: Palette::new(false),
        root: PathBuf::from("/home/me"),
        causes: Causes::default(),
        leading_rule: Some(&REGION_DIFFERS),
    };
    let mut document = Document::new(&output, Contents::Findings);
    let mut text = document.head();
    for case in cases {
        let report = Report::from_findings(&case.path, case.texts.as_ref(), case.findings.clone());
        text += &document.add(output.render(report)).unwrap().text;
    }
    let tail = document.print_tail(|part| {
        text.push_str(part);
        io::Result::Ok(())
    });
    tail.unwrap();
    text
}

/// Returns two files that use a missing module. One also includes a missing file.
fn elsewhere() -> Vec<Case> {
    let case = |name: &str, missing: &[&str]| {
        let path = PathBuf::from(name);
        let texts = Some(SourceTexts::new(&path, Vec::from("use lost\ninclude 'none'\nend\n")));
        let finding = |&name: &&str| {
            let (rule, line, message) = match name {
                "lost" => (&rules::MODULE_NOT_FOUND, 1, "Module 'lost' is in none of the files"),
                _ => (&rules::INCLUDE_NOT_FOUND, 2, "Included file 'none': not found"),
            };
            let cause = Some(name.to_owned());
            Finding { cause, ..Finding::new(rule, location(&path, line, (1, 4)), message) }
        };
        let findings = missing.iter().map(finding).collect();
        Case { path, texts, findings }
    };
    vec![case("one.f90", &["lost"]), case("two.f90", &["lost", "none"]), case("three.f90", &["lost"])]
}

#[test]
fn missing_files_and_modules_are_reported_once_in_text_output() {
    let count = |text: &str, part: &str| text.matches(part).count();
    let full = document(Format::Full, Severity::Note, &elsewhere());
    assert_eq!(count(&full, "[F004]"), 1, "{full}");
    assert_eq!(count(&full, "[F003]"), 1, "{full}");
    let end = "\
Shown once, but found in more places (--format json lists them all):
       3  Module 'lost' is in none of the files
";
    assert!(full.contains("--> one.f90:1:1") && full.ends_with(end), "{full}");
    // Findings below the selected severity are neither printed nor counted.
    let errors = document(Format::Full, Severity::Error, &elsewhere());
    assert_eq!((count(&errors, "F004"), count(&errors, "Shown once")), (0, 0), "{errors}");
    for format in [Format::Concise, Format::Github, Format::Sarif] {
        let text = document(format, Severity::Note, &elsewhere());
        assert_eq!(count(&text, "Module 'lost'"), 3, "{text}");
    }
}

#[test]
fn concise() {
    insta::assert_snapshot!(document(Format::Concise, Severity::Warning, &ordinary()));
}

#[test]
fn json() {
    insta::assert_snapshot!(document(Format::Json, Severity::Error, &ordinary()));
}

#[test]
fn github() {
    insta::assert_snapshot!(document(Format::Github, Severity::Note, &ordinary()));
}

#[test]
fn gitlab() {
    insta::assert_snapshot!(document(Format::Gitlab, Severity::Note, &ordinary()));
}

#[test]
fn junit() {
    insta::assert_snapshot!(document(Format::Junit, Severity::Note, &ordinary()));
}

#[test]
fn sarif() {
    // Leave out the list of rules and their indices, which change whenever a rule is added.
    let mut document: Value = serde_json::from_str(&document(Format::Sarif, Severity::Note, &ordinary())).unwrap();
    let results = document["runs"][0]["results"].as_array_mut().unwrap();
    results.iter_mut().for_each(|result| drop(result.as_object_mut().unwrap().remove("ruleIndex")));
    let results = serde_json::to_string_pretty(results).unwrap();
    insta::assert_snapshot!(results);
}

#[test]
fn sarif_knows_every_rule_and_refers_to_it() {
    let document: Value = serde_json::from_str(&document(Format::Sarif, Severity::Note, &ordinary())).unwrap();
    let run = &document["runs"][0];
    assert_eq!(run["columnKind"], "unicodeCodePoints");
    let rules = run["tool"]["driver"]["rules"].as_array().unwrap();
    assert_eq!(rules.len(), RULES.rules().count());
    for result in run["results"].as_array().unwrap() {
        let rule = &rules[result["ruleIndex"].as_u64().unwrap() as usize];
        assert_eq!(rule["id"], result["ruleId"]);
        assert!(rule["help"]["text"].as_str().unwrap().contains("**Why it matters.**"));
    }
}

#[test]
fn services_get_the_visible_findings_and_json_gets_everything() {
    for format in ALL {
        let text = document(format, Severity::Error, &ordinary()).replace("&#x27;", "'");
        let has_note = text.contains("Module 'lost'");
        assert_eq!(has_note, matches!(format, Format::Json | Format::Jsonl), "{format:?}:\n{text}");
        assert!(text.contains("The reads of 'a' do not match its specification") || format == Format::Junit, "{text}");
    }
}

#[test]
fn a_file_that_two_files_include_is_reported_once() {
    let doubled_cases = || {
        let mut cases = ordinary();
        cases.extend(ordinary());
        cases
    };
    for format in [Format::Sarif, Format::Gitlab] {
        let is_once =
            document(format, Severity::Note, &doubled_cases()) == document(format, Severity::Note, &ordinary());
        assert!(is_once, "{format:?}");
    }
}

/// Returns a folder with a fixable finding, an unfixable finding and a clean file.
fn checked_folder() -> Folder {
    let faulty_source = KERNEL.replace("    b(i)", "    != stencil readOnce, forward(depth=1, dim=1) :: a\r\n    b(i)");
    let right = KERNEL.replace("    b(i)", "    != stencil 2*interp(dim=1, at=-1/2) :: a\n    b(i)");
    let malformed = KERNEL.replace("    b(i)", "    != stencil \u{1b} :: a\n    b(i)");
    Folder::with(&[("a/wrong.f90", &faulty_source), ("a/right.f90", &right), ("b c.f90", &malformed)])
}

#[test]
fn the_output_of_check_has_its_fixes() {
    let folder = checked_folder();
    let output_in = |format: &str| folder.run(&["check", "-q", "--format", format, "."]).output;
    let json: Value = serde_json::from_str(&output_in("json")).unwrap();
    let finding = &json["findings"][0];
    assert_eq!(finding["code"], "S010");
    let change = &finding["fix"]["changes"][0];
    assert_eq!(change["lines"][0], "    != stencil 2*interp(dim=1, at=-1/2) :: a");
    // SARIF has the same fix, with the file's own line ending.
    let sarif: Value = serde_json::from_str(&output_in("sarif")).unwrap();
    let replacement = &sarif["runs"][0]["results"][0]["fixes"][0]["artifactChanges"][0]["replacements"][0];
    let text = replacement["insertedContent"]["text"].as_str().unwrap();
    assert_eq!(text, format!("{}\r\n", change["lines"][0].as_str().unwrap()));
    assert_eq!(replacement["deletedRegion"]["startLine"], change["firstLine"]);
    assert_eq!(output_in("junit").matches("<testcase").count(), 3);
}

/// Every file of a code base may include the same header that needs a macro.
#[test]
fn a_fault_in_an_included_file_is_reported_once() {
    let text = "module m\n#include \"uses.f90\"\ncontains\nsubroutine s\nend subroutine\nend module\n";
    let uses = "use iso_fortran_env, only: dp => real64\n#if !defined(_OPENMP)\n   \"OpenMP is required.\"\n#endif\n";
    let folder = Folder::with(&[
        ("a.F", &text.replace("module m", "module a")),
        ("b.F", &text.replace("module m", "module b")),
        ("c.F", &text.replace("module m", "module c")),
        ("uses.f90", uses),
    ]);
    for format in ["full", "concise", "json", "jsonl", "sarif", "github", "gitlab", "junit"] {
        let printed = folder.run(&["check", ".", "--select", "F001", "--format", format]).output;
        let marker = if format == "junit" { "<failure" } else { "-D _OPENMP" };
        assert_eq!(printed.matches(marker).count(), 1, "{format}: {printed}");
        assert!(!printed.contains("Expected"), "{format}: {printed}");
    }
    let defined = folder.run(&["check", ".", "-D", "_OPENMP"]).output;
    assert!(!defined.contains("F001"), "{defined}");
}

#[test]
fn the_page_begins_with_the_findings_of_its_leading_rule() {
    let page = document(Format::Html, Severity::Note, &ordinary());
    let articles = Vec::from_iter(page.split("<article").skip(1));
    assert!(articles.len() == 4 && articles[0].contains("data-rule=\"S010"), "{page}");
}
