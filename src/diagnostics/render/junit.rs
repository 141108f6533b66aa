//! JUnit XML: one suite per file, one failed test case per finding, and a passed test case for a file without findings.

use std::path::Path;

use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use super::concise;
use super::quotation::printable;
use crate::{Finding, Severity, paths};

/// Returns the name of the JUnit test suite for a source file.
pub(super) fn suite_name(root: &Path, path: &Path) -> String {
    replace_forbidden_characters(&printable(&paths::relative_text(root, path)))
}

/// Returns the JUnit test suite for one source file.
pub(super) fn suite(name: &str, cases: Vec<TestCase>) -> TestSuite {
    let mut suite = TestSuite::new(name);
    if cases.is_empty() {
        let mut passing_case = TestCase::new("camfort-rs", TestCaseStatus::success());
        passing_case.set_classname(name);
        passing_case.extra.insert("file".into(), name.into());
        suite.add_test_case(passing_case);
    }
    suite.add_test_cases(cases);
    suite
}

pub(super) fn test_case(root: &Path, finding: &Finding) -> TestCase {
    let (location, rule) = (&finding.location, finding.rule);
    // A note requires no action, so it is not a failure.
    let mut status = TestCaseStatus::success();
    if finding.severity > Severity::Note {
        status = TestCaseStatus::non_success(NonSuccessKind::Failure);
        status.set_message(replace_forbidden_characters(&printable(&finding.message)));
        status.set_type(finding.severity.name());
        status.set_description(replace_forbidden_characters(&concise::render_finding(finding)));
    }
    let path = suite_name(root, &location.path);
    let mut case =
        TestCase::new(format!("{} {} {}:{}", rule.code, rule.name, location.start.line, location.start.column), status);
    case.set_classname(path.as_str());
    case.extra.insert("file".into(), path.as_str().into());
    case.extra.insert("line".into(), location.start.line.to_string().into());
    if finding.severity == Severity::Note {
        case.set_system_out(replace_forbidden_characters(&concise::render_finding(finding)));
    }
    case
}

/// Replaces each character that XML 1.0 forbids (production 2).
fn replace_forbidden_characters(text: &str) -> String {
    let is_forbidden = |character: char| {
        (character.is_ascii_control() && !"\t\n\r".contains(character)) || matches!(character, '\u{FFFE}' | '\u{FFFF}')
    };
    text.replace(is_forbidden, "\u{FFFD}")
}

/// Renders the whole document.
pub(super) fn render(suites: Vec<TestSuite>) -> String {
    let mut report = Report::new("camfort-rs");
    report.add_test_suites(suites);
    let mut text = report.to_string().expect("what an XmlString holds can always be written");
    if !text.ends_with('\n') {
        text.push('\n');
    }
    text
}
