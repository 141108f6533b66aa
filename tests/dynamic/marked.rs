//! The self-describing cases in `tests/fixtures/COMMAND/marked/TOPIC`. `tests/README.md` explains their format.

use std::collections::BTreeMap;
use std::fs;
use std::ops::RangeInclusive;

use camfort_diagnostics::{Harmless, reason_name};
use libtest_mimic::{Failed, Trial};
use regex::RegexBuilder;
use serde_json::Value;

use crate::common::Folder;
use crate::common::fixtures::{marked_cases, read_files};
use crate::trial_for_each;

/// Returns a test for each case, named `COMMAND/marked/TOPIC/CASE`, and the tests of this runner.
pub fn trials() -> Vec<Trial> {
    let cases = trial_for_each(marked_cases(), |case| run(&read_files(case)).unwrap_or_else(|fault| panic!("{fault}")));
    let runner_test = Trial::test("marked::wrong_expectations_fail", || {
        wrong_expectations_fail();
        Ok(())
    });
    cases
        .into_iter()
        .chain([runner_test, Trial::test("marked::every_reason_is_required_by_a_case", unasserted_reasons)])
        .collect()
}

/// Fails with the reasons that no case requires. `tests/it/front_end/syntax_errors.rs` requires those of the F rules.
fn unasserted_reasons() -> Result<(), Failed> {
    let families = [
        ("", Harmless::IDENTIFIERS),
        ("A", camfort_shapes::REASONS),
        ("I", camfort_inputs::REASONS),
        ("L", camfort_lint_rules::loops::REASONS),
        ("M", camfort_lint_rules::mpi::REASONS),
        ("C", camfort_lint_rules::formats::REASONS),
        ("P", camfort_lint_rules::parallel::REASONS),
        ("R", camfort_requires::REASONS),
        ("T", camfort_lint_rules::twins::REASONS),
        ("U", camfort_lint_rules::undefined::REASONS),
        ("X", camfort_lint_rules::axes::REASONS),
    ];
    let mut combined_case = Case::default();
    marked_cases().iter().flat_map(|case| read_files(case)).for_each(|(name, text)| combined_case.read(&name, &text));
    let mut unasserted = Vec::new();
    for (letter, identifiers) in families {
        let family_marks =
            || combined_case.expectations.iter().filter(|mark| mark.is_required && mark.codes[0].starts_with(letter));
        let names = identifiers.iter().map(|identifier| reason_name(identifier));
        let missing_names = names.filter(|name| !family_marks().any(|mark| mark.reason.as_ref() == Some(name)));
        unasserted.extend(missing_names.map(|name| format!("no case has the mark '!~ {letter}… SEVERITY {name}'")));
    }
    if unasserted.is_empty() { Ok(()) } else { Err(unasserted.join("\n").into()) }
}

/// A finding that must or may be reported.
#[derive(Debug)]
struct Expectation {
    file: String,
    lines: RangeInclusive<u64>,
    /// Any of these rules satisfies it.
    codes: Vec<String>,
    /// The exact severity, or `None` for an error or a warning.
    severity: Option<String>,
    /// A reason that must have lowered the finding.
    reason: Option<String>,
    is_required: bool,
}

impl Expectation {
    /// Parses a mark of the form `CODE|CODE SEVERITY REASON`. The last two words are optional.
    fn new(file: &str, lines: RangeInclusive<u64>, mark: &str, is_required: bool) -> Self {
        let mut words = mark.split_whitespace().map(str::to_owned);
        let codes = words.next().expect("a mark has a code").split('|').map(str::to_owned).collect();
        Expectation { file: file.to_owned(), lines, codes, severity: words.next(), reason: words.next(), is_required }
    }

    /// Whether the finding is of the expected kind, and it or a token that it blames touches the lines.
    fn matches(&self, finding: &Value) -> bool {
        let blamed_records = finding["related"].as_array().unwrap().iter().filter(|record| record["toBlame"] == true);
        let overlaps = |span: &Value| {
            let path = span.get("path").unwrap_or(&finding["path"]).as_str().unwrap();
            let line = |end: &str| span[end]["line"].as_u64().unwrap();
            path.trim_start_matches("./") == self.file
                && line("start") <= *self.lines.end()
                && *self.lines.start() <= line("end")
        };
        let mut reasons = finding["reasons"].as_array().into_iter().flatten();
        self.codes.iter().any(|code| finding["code"] == code.as_str())
            && self
                .severity
                .as_ref()
                .map_or(finding["severity"] != "note", |severity| finding["severity"] == **severity)
            && self.reason.as_ref().is_none_or(|expected| reasons.any(|reason| reason == expected))
            && blamed_records.chain([finding]).any(|record| overlaps(&record["span"]))
    }
}

/// The directives and the marks of a case.
#[derive(Default)]
struct Case {
    directives: BTreeMap<String, Vec<String>>,
    expectations: Vec<Expectation>,
}

impl Case {
    fn read(&mut self, name: &str, text: &str) {
        let is_fixed_form = name.to_ascii_lowercase().ends_with(".f");
        let (mut statement, mut is_continued) = (0..=0, false);
        for (number, line) in (1..).zip(text.lines()) {
            if let Some(directive) = line.strip_prefix("!case ") {
                let (key, value) = directive.split_once(':').expect("a directive has a colon");
                self.add_directive(key, value.trim());
            } else if let Some(mark) = line.trim().strip_prefix("!~") {
                let codes = mark.trim_start_matches('?').trim().split(',');
                let expect = |text| Expectation::new(name, statement.clone(), text, !mark.starts_with('?'));
                self.expectations.extend(codes.map(expect));
            } else {
                let sixth_column = line.strip_prefix("     ").and_then(|rest| rest.chars().next());
                let is_continuation = is_continued
                    || (is_fixed_form && sixth_column.is_some_and(|character| character != ' ' && character != '0'));
                statement = if is_continuation { *statement.start() } else { number }..=number;
                is_continued = line.split('!').next().unwrap().trim_end().ends_with('&');
            }
        }
    }

    fn add_directive(&mut self, key: &str, value: &str) {
        match key {
            "expect" | "allow" => {
                let (location, codes) = value.split_once(' ').expect("FILE:LINE CODE");
                let (file, line) = location.rsplit_once(':').expect("FILE:LINE");
                let line = line.parse().unwrap();
                self.expectations.push(Expectation::new(file, line..=line, codes.trim(), key == "expect"));
            }
            "run" | "strict" | "status" | "says" | "fix" => {
                self.directives.entry(key.to_owned()).or_default().push(value.to_owned())
            }
            _ => panic!("unknown directive '{key}'"),
        }
    }

    fn values(&self, key: &str) -> &[String] {
        self.directives.get(key).map_or(&[], Vec::as_slice)
    }

    /// Returns a line for each missing finding and for each unexpected one.
    fn differences(&self, findings: &[Value]) -> Vec<String> {
        let is_strict = self.values("strict") == ["yes"];
        let mut differences = Vec::new();
        for expected in self.expectations.iter().filter(|expected| expected.is_required) {
            let Expectation { file, lines, codes, .. } = expected;
            let count = findings.iter().filter(|finding| expected.matches(finding)).count();
            let is_equal = |mark: &&Expectation| (&mark.file, &mark.lines, &mark.codes) == (file, lines, codes);
            let min_count = if is_strict { self.expectations.iter().filter(is_equal).count() } else { 1 };
            if count < min_count {
                differences.push(format!("missing: {file}:{} {}", lines.start(), codes.join("|")));
            } else if is_strict && count > min_count {
                differences.push(format!("repeated: {file}:{} {}", lines.start(), codes.join("|")));
            }
        }
        for finding in
            findings.iter().filter(|finding| is_strict || !finding["code"].as_str().unwrap().starts_with('F'))
        {
            if !self.expectations.iter().any(|expected| expected.matches(finding)) {
                let (path, line) = (finding["path"].as_str().unwrap(), &finding["span"]["start"]["line"]);
                let mark = [&finding["code"], &finding["severity"], &finding["reasons"][0]].map(Value::as_str);
                let mark = mark.into_iter().flatten().collect::<Vec<_>>().join(" ");
                differences.push(format!("unexpected: {path}:{line} {mark}: {}", finding["message"]));
            }
        }
        differences
    }
}

/// Runs a case in a project of its own. The error says how the result differs from the expectations.
fn run(files: &[(String, String)]) -> Result<(), String> {
    let mut case = Case::default();
    files.iter().for_each(|(name, text)| case.read(name, text));
    let folder = Folder::with(&files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect::<Vec<_>>());
    fs::create_dir(folder.path(".git")).unwrap();
    for (name, text) in files.iter().filter(|(name, _)| name.ends_with("compile_commands.json")) {
        fs::write(folder.path(name), text.replace("@ROOT@", folder.path(".").to_str().unwrap())).unwrap();
    }
    if case.values("run").is_empty() {
        return Err("a case needs a '!case run:' line".to_owned());
    }
    case.values("run").iter().try_for_each(|command| run_command(&case, &folder, command))
}

fn run_command(case: &Case, folder: &Folder, command: &str) -> Result<(), String> {
    let arguments: Vec<&str> = command.split_whitespace().collect();
    let result = folder.run(&[&arguments[..], &["--format", "json"]].concat());
    let document: Value = serde_json::from_str(&result.output).map_err(|_| format!("no JSON: {}", result.notes))?;
    let mut failures = case.differences(document["findings"].as_array().unwrap());
    let allowed_statuses = case.values("status").first().map_or("0|1", String::as_str);
    if !allowed_statuses.split('|').any(|status| status == result.status.to_string()) {
        failures.push(format!("exit status {}: {}", result.status, result.notes));
    }
    if !case.values("says").is_empty() {
        let result = folder.run(&arguments);
        let text = result.output + &result.notes;
        for pattern in case.values("says") {
            if !RegexBuilder::new(pattern).case_insensitive(true).build().unwrap().is_match(&text) {
                failures.push(format!("the output does not match '{pattern}':\n{text}"));
            }
        }
    }
    if !case.values("fix").is_empty() {
        let result = folder.run(&[&arguments[..], &["--diff", "--fix-code"]].concat());
        let added_lines =
            result.output.lines().filter(|line| !line.starts_with("+++")).filter_map(|line| line.strip_prefix('+'));
        let added_lines: Vec<&str> = added_lines.map(str::trim).collect();
        if result.status == 2 || !added_lines.iter().eq(case.values("fix").iter().filter(|line| *line != "none")) {
            failures.push(format!("--fix-code writes {added_lines:?}: {}", result.notes));
        }
    }
    if failures.is_empty() { Ok(()) } else { Err(format!("{}\n(with `{command}`)", failures.join("\n"))) }
}

fn wrong_expectations_fail() {
    let outcome = |subscript: u32, lines: &str| {
        let text =
            format!("!case run: lint\nsubroutine s(a)\n  real :: a(3)\n  a({subscript}) = &\n    0\n{lines}\nend\n");
        run(&[("s.f90".to_owned(), text)]).err().unwrap_or_else(|| "passes".to_owned())
    };
    let table = [
        (4, "!~ A004", "passes"),
        (4, "!~ A001|A004\n!case status: 1\n!case says: 1 ERROR", "passes"),
        (3, "!~? A004", "passes"),
        (4, "!case expect: s.f90:4 A004", "passes"),
        (4, "!~ A004 error", "passes"),
        (4, "!~ A004 note", "missing: s.f90:4 A004"),
        (4, "!~ A004 error walk", "missing: s.f90:4 A004"),
        (3, "!~ A004", "missing: s.f90:4 A004"),
        (4, "!~ A004,A001", "missing: s.f90:4 A001"),
        (4, "a(1) = 0\n!~ A004", "missing: s.f90:6 A004"),
        (4, "", "unexpected: "),
        (4, "!~ A004\n!case run: check", "missing: s.f90:4 A004"),
        (3, "x = +*", "passes"),
        (3, "x = +*\n!case strict: yes", "unexpected: "),
        (4, "!~ A004,A004\n!case strict: yes", "missing: s.f90:4 A004"),
        (4, "!~ A004\n!case fix: none", "passes"),
        (4, "!~ A004\n!case fix: a(3) = &", "--fix-code writes []"),
        (4, "!~ A004\n!case status: 0", "exit status 1"),
        (4, "!~ A004\n!case says: 2 errors", "the output does not match"),
    ];
    for (subscript, lines, expected) in table {
        let outcome = outcome(subscript, lines);
        assert!(outcome.starts_with(expected), "{lines}: {outcome}");
    }
}
