//! Checks that each output format gives a valid document for any input.

use super::*;

/// Returns findings that are hard to encode: control characters, invalid Unicode, line endings and markup.
fn nasty() -> Vec<Case> {
    #[cfg(unix)]
    let path = {
        use std::os::unix::ffi::OsStrExt;
        PathBuf::from(std::ffi::OsStr::from_bytes(b"sub/a:b,c%\xff\n\x1b<&\"']]>.f90"))
    };
    #[cfg(not(unix))]
    let path = PathBuf::from("sub/a,c%']].f90");
    let mut finding = full_finding(&path);
    finding.message = "Wrong \0\u{1b}[31m\r\n::error::\u{7}\u{fffe}]]> & <b> \"quoted\" \u{1f600}".into();
    finding.notes = vec![Note::Remark("\u{85}\u{2028}{0} [text](1)".into()), Note::Remark(String::new())];
    let change = LineChange { first_line: 1, line_count: 0, lines: vec![b"\xff\xfe".to_vec()] };
    finding.fix = Some(Fix { description: "Replace".into(), changes: vec![change], safe_changes: None });
    let texts = Some(SourceTexts::new(&path, b"\xff\xfe\r\n\0\r\n".to_vec()));
    vec![Case { path, texts, findings: vec![finding.clone(), finding] }]
}

/// Validates a document in a format, and returns its faults.
fn errors(format: Format, text: &str) -> Vec<String> {
    match format {
        Format::Full => lines_that(text, |line| line.contains(|character: char| character.is_control())),
        Format::Concise => {
            lines_that(text, |line| line.contains(|character: char| character.is_control()) || !line.contains(": "))
        }
        Format::Github => lines_that(text, |line| {
            let kinds = ["::error ", "::warning ", "::notice "];
            !kinds.iter().any(|kind| line.starts_with(kind)) || line.contains(|character: char| character.is_control())
        }),
        Format::Json => schema_errors("docs/schemas/check.schema.json", text),
        Format::Jsonl => lines_that(text, |line| serde_json::from_str::<Value>(line).is_err()),
        Format::Sarif => schema_errors("tests/schemas/sarif-2.1.0.json", text),
        Format::Gitlab => gitlab_errors(text),
        Format::Junit => junit_errors(text),
        Format::Html => html_errors(text),
    }
}

/// Finds control characters, and tags that the templates do not write or do not close.
fn html_errors(text: &str) -> Vec<String> {
    let body = text.split_once("<main>").and_then(|(_, rest)| rest.split_once("</main>")).unwrap().0;
    let mut errors = lines_that(text, |line| line.contains(char::is_control));
    let mut open = Vec::new();
    for tag in body.split('<').skip(1).filter_map(|rest| rest.split([' ', '>']).next()) {
        match tag.strip_prefix('/') {
            Some(name) if open.pop() == Some(name) => {}
            None if ["article", "h3", "p", "a", "b", "i", "code", "pre", "div", "mark", "span"].contains(&tag) => {
                open.push(tag)
            }
            _ => errors.push(format!("unexpected <{tag}>")),
        }
    }
    errors.extend(open.iter().map(|tag| format!("<{tag}> is not closed")));
    errors
}

/// Validates a JUnit report. The parser of `quick_junit` alone would accept characters that XML forbids.
fn junit_errors(text: &str) -> Vec<String> {
    let parsed = quick_junit::Report::deserialize_from_str(text).err().map(|error| error.to_string());
    let foreign = text.find(|character: char| {
        (character.is_ascii_control() && !"\t\r\n".contains(character)) || "\u{fffe}\u{ffff}".contains(character)
    });
    parsed.into_iter().chain(foreign.map(|offset| format!("no character of XML at {offset}"))).collect()
}

fn lines_that(text: &str, are_wrong: impl Fn(&str) -> bool) -> Vec<String> {
    text.split_terminator('\n').filter(|line| are_wrong(line)).map(str::to_owned).collect()
}

fn schema_errors(schema: &str, text: &str) -> Vec<String> {
    let schema = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(schema)).unwrap();
    // SARIF's schema has a typo: an unmatched `]` makes one regular expression invalid.
    let schema = schema.replace("{2}]?$", "{2}$");
    let schema: Value = serde_json::from_str(&schema).unwrap();
    let mut options = jsonschema::options().should_validate_formats(true);
    if schema["$schema"] == "http://json-schema.org/draft-04/schema#" {
        // SARIF's schema uses the format `uri-reference`, which draft 4 lacks. The schema means the same in draft 7.
        options = options.with_draft(jsonschema::Draft::Draft7);
    }
    let validator = options.build(&schema).unwrap();
    let document: Value = serde_json::from_str(text).unwrap();
    validator.iter_errors(&document).map(|error| format!("{error} at {}", error.instance_path())).collect()
}

/// Validates a Code Quality report against GitLab's documentation, because there is no schema.
fn gitlab_errors(text: &str) -> Vec<String> {
    let issues: Vec<Value> = serde_json::from_str(text).unwrap();
    let mut fingerprints = Vec::new();
    let mut invalid_issues = Vec::new();
    for issue in &issues {
        let is_text = |value: &Value| value.as_str().is_some_and(|text| !text.is_empty());
        let severities = ["info", "minor", "major", "critical", "blocker"];
        let right = is_text(&issue["description"])
            && is_text(&issue["check_name"])
            && is_text(&issue["fingerprint"])
            && is_text(&issue["location"]["path"])
            && issue["location"]["lines"]["begin"].as_u64() > Some(0)
            && severities.contains(&issue["severity"].as_str().unwrap_or_default());
        if !right || fingerprints.contains(&&issue["fingerprint"]) {
            invalid_issues.push(issue.to_string());
        }
        fingerprints.push(&issue["fingerprint"]);
    }
    invalid_issues
}

#[test]
fn every_document_is_valid() {
    for format in ALL {
        for (name, cases) in [("empty", Vec::new()), ("ordinary", ordinary()), ("nasty", nasty())] {
            let text = document(format, Severity::Note, &cases);
            assert_eq!(errors(format, &text), [""; 0], "{format:?}, {name}:\n{text}");
        }
    }
}

#[test]
fn the_validators_reject_invalid_documents() {
    let document_in = |format| document(format, Severity::Note, &ordinary());
    let broken = [
        (Format::Concise, "a line\n".to_owned()),
        (Format::Github, document_in(Format::Github).replace("::error ", "::fatal ")),
        (Format::Json, document_in(Format::Json).replace("\"message\"", "\"text\"")),
        (Format::Jsonl, document_in(Format::Jsonl).replace('}', "")),
        (Format::Sarif, document_in(Format::Sarif).replace("\"startLine\":6", "\"startLine\":0")),
        (Format::Sarif, document_in(Format::Sarif).replace("src/step%201.f90", "src/step 1.f90")),
        (Format::Gitlab, document_in(Format::Gitlab).replace("\"major\"", "\"grave\"")),
        (Format::Junit, document_in(Format::Junit).replace("</testsuite>", "")),
        (Format::Html, document_in(Format::Html).replace("</code>", "<img>")),
    ];
    for (format, text) in broken {
        assert!(!errors(format, &text).is_empty(), "{format:?}:\n{text}");
    }
}

#[test]
fn the_output_of_check_is_valid() {
    let folder = checked_folder();
    for (format, name) in
        ALL.into_iter().zip(["full", "concise", "json", "jsonl", "sarif", "github", "gitlab", "junit"])
    {
        let result = folder.run(&["check", "-q", "--format", name, "."]);
        assert_eq!((result.status, result.notes.as_str()), (1, ""), "{name}");
        assert_eq!(errors(format, &result.output), [""; 0], "{name}:\n{}", result.output);
    }
}
