//! Baselines: lists of known findings that are not reported again.
//!
//! A baseline is a text file with one line per finding, sorted by path, code and [fingerprint](super::fingerprint).
//! This keeps its diffs readable and lets branches merge. Paths and fingerprints are relative to the baseline's
//! directory, so the file does not depend on the working directory.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};

use camfort_source::SourceTexts;

use super::fingerprint::Fingerprints;
use super::render::quotation::printable;
use super::{Finding, paths};

/// The start of a baseline file, with the version of the format.
const HEADER: &str = "# camfort-rs baseline 1:";

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct KnownFinding {
    /// The path of the file, relative to the directory of the baseline.
    pub path: String,
    pub code: String,
    /// The [fingerprint](super::fingerprint) of the finding.
    pub fingerprint: String,
}

impl fmt::Display for KnownFinding {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {} {}", self.code, self.fingerprint, self.path)
    }
}

/// A set of known findings, with the directory to which their paths are relative.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Baseline {
    directory: PathBuf,
    findings: BTreeSet<KnownFinding>,
}

/// A syntax error in a baseline file.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum BaselineError {
    /// The first line is not the header of a baseline.
    #[error("not a baseline for this version of camfort-rs")]
    MissingHeader,
    /// The line with this number, counted from 1, is not a valid entry.
    #[error("line {0} is invalid: expected a rule code, a fingerprint and a path")]
    InvalidLine(usize),
}

impl Baseline {
    /// Creates an empty baseline for a file in `directory`.
    pub fn new(directory: &Path) -> Self {
        Baseline { directory: paths::normalised(directory), findings: BTreeSet::new() }
    }

    /// Parses a baseline file that is in `directory`. Empty lines and lines that begin with `#` are ignored.
    ///
    /// # Errors
    ///
    /// If the header is missing or a line is malformed.
    pub fn parse(text: &str, directory: &Path) -> Result<Self, BaselineError> {
        let mut baseline = Baseline::new(directory);
        if !text.starts_with(HEADER) {
            return Err(BaselineError::MissingHeader);
        }
        for (number, line) in text.lines().enumerate() {
            if !line.is_empty() && !line.starts_with('#') {
                baseline.findings.insert(parse_known_finding(line).ok_or(BaselineError::InvalidLine(number + 1))?);
            }
        }
        Ok(baseline)
    }

    /// Returns the contents of the baseline file.
    pub fn text(&self) -> String {
        let lines: String = self.findings.iter().map(|finding| format!("{finding}\n")).collect();
        format!("{HEADER} known findings, written by `--write-baseline`\n{lines}")
    }

    /// Returns the baseline entry for each finding of one file, in the order of the findings.
    pub fn entries_for(&self, texts: &SourceTexts, findings: &[Finding]) -> Vec<KnownFinding> {
        let absolute_path = |finding: &Finding| paths::normalised(&finding.location.path);
        let mut fingerprints = Fingerprints::new(&self.directory, Some(texts));
        let describe = |finding: &Finding| KnownFinding {
            path: self.path_text(&finding.location.path),
            code: finding.rule.code.to_owned(),
            fingerprint: fingerprints.next_with_path(finding, &absolute_path(finding)),
        };
        findings.iter().map(describe).collect()
    }

    /// Removes the known findings from the findings of one file.
    pub fn remove_known(&self, texts: &SourceTexts, findings: &mut Vec<Finding>) {
        let mut entries = self.entries_for(texts, findings).into_iter();
        findings.retain(|_| entries.next().is_some_and(|finding| !self.findings.contains(&finding)));
    }

    /// Returns a baseline for the same directory with different findings.
    pub fn with_findings(&self, findings: BTreeSet<KnownFinding>) -> Self {
        Baseline { directory: self.directory.clone(), findings }
    }

    /// Returns a path as it is written in the baseline.
    pub fn path_text(&self, path: &Path) -> String {
        printable(&paths::relative_text(&self.directory, &paths::normalised(path))).into_owned()
    }

    /// Returns the findings, in order.
    pub fn findings(&self) -> &BTreeSet<KnownFinding> {
        &self.findings
    }
}

/// Parses one line of a baseline.
fn parse_known_finding(line: &str) -> Option<KnownFinding> {
    let mut fields = line.splitn(3, ' ');
    let (code, fingerprint, path) = (fields.next()?, fields.next()?, fields.next()?);
    let is_fingerprint = fingerprint.len() == 32 && fingerprint.bytes().all(|byte| byte.is_ascii_hexdigit());
    let entry = || KnownFinding { path: path.into(), code: code.into(), fingerprint: fingerprint.into() };
    (is_fingerprint && !code.is_empty() && !path.is_empty()).then(entry)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Location, rules};
    use camfort_source::LineColumn;

    fn findings(path: &str, lines: &[u32]) -> Vec<Finding> {
        let location = |&line: &u32| {
            let position = LineColumn { line, column: 1 };
            Location { path: path.into(), start: position, end: position }
        };
        lines.iter().map(|line| Finding::new(&rules::UNBALANCED_CONSTRUCT, location(line), "Wrong")).collect()
    }

    #[test]
    fn written_data_reads_back() {
        let baseline = Baseline::new(Path::new("/top"));
        let texts = SourceTexts::new("/top/src/a b.f90", b"x\ny\nx\n".to_vec());
        let entries = baseline.entries_for(&texts, &findings("/top/src/a b.f90", &[1, 2, 3]));
        assert!(entries.iter().all(|entry| entry.path == "src/a b.f90" && entry.code == "F006"));
        let original = baseline.with_findings(entries.iter().cloned().collect());
        assert_eq!(original.findings().len(), 3);
        let read = Baseline::parse(&original.text(), Path::new("/top")).expect("a baseline");
        assert_eq!(read, original);
        assert!(entries.iter().all(|entry| read.findings().contains(entry)));
    }

    #[test]
    fn the_directory_in_which_the_program_runs_does_not_matter() {
        let working_directory = std::env::current_dir().expect("there is one");
        let describe = |path: &str| {
            let baseline = Baseline::new(&working_directory.join("top"));
            baseline.entries_for(&SourceTexts::new(path, b"x\n".to_vec()), &findings(path, &[1]))
        };
        let absolute_path = working_directory.join("top/src/a.f90");
        assert_eq!(describe("top/src/a.f90"), describe(absolute_path.to_str().expect("text")));
        assert_eq!(describe("./top/../top/src/a.f90"), describe("top/src/a.f90"));
    }

    #[test]
    fn an_invalid_baseline_is_rejected() {
        let parse = |text: &str| Baseline::parse(text, Path::new(".")).map(|_| ());
        assert_eq!(parse(""), Err(BaselineError::MissingHeader));
        assert_eq!(parse("{}"), Err(BaselineError::MissingHeader));
        assert_eq!(parse(&format!("{HEADER}\n\n# a remark\nS010 12 a.f90\n")), Err(BaselineError::InvalidLine(4)));
        assert_eq!(parse(&format!("{HEADER} any remark\n")), Ok(()));
    }
}
