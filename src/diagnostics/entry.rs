//! The report on one file: its findings, and the entries that an analysis lists in addition.

use std::path::Path;

use camfort_source::{SourceForm, SourceTexts, Span};
use serde::Serialize;

use super::{Finding, Palette, Scheme};

/// An item that an analysis lists in addition to findings: a statement and the analysis results for that statement.
pub trait Entry {
    /// The name of the record in JSON, such as `computation`.
    const NAME: &'static str;

    fn span(&self) -> Span;

    /// Returns the enclosing unit as `module::procedure`. It may be empty.
    fn unit(&self) -> &str;

    /// Returns the human-readable lines to print below the statement. If there are none, the entry is not listed.
    fn lines(&self, texts: &SourceTexts, palette: &Palette) -> Vec<String>;

    /// Returns the results for the statement as self-contained sentences, each with its span.
    fn sentences(&self) -> Vec<(Span, String)>;

    /// Returns the schemes of the statement, which the HTML page tabulates.
    fn schemes(&self) -> &[Scheme] {
        &[]
    }

    /// Returns the complete entry for JSON output.
    fn json<'e>(&'e self, texts: &'e SourceTexts) -> impl Serialize + 'e;
}

/// The entry type of an analysis that reports only findings.
#[derive(Clone, Copy, Debug)]
pub enum NoEntry {}

impl Entry for NoEntry {
    const NAME: &'static str = "";

    fn span(&self) -> Span {
        match *self {}
    }

    fn unit(&self) -> &str {
        match *self {}
    }

    fn lines(&self, _: &SourceTexts, _: &Palette) -> Vec<String> {
        match *self {}
    }

    fn sentences(&self) -> Vec<(Span, String)> {
        match *self {}
    }

    fn json<'e>(&'e self, _: &'e SourceTexts) -> impl Serialize + 'e {}
}

/// Everything that is reported for one file.
#[derive(Debug)]
pub struct Report<'a, E = NoEntry> {
    /// The path of the file, as the user gave it or as the directory search found it.
    pub path: &'a Path,
    /// The text of the file and of its included files, or `None` if the file could not be read.
    pub texts: Option<&'a SourceTexts>,
    /// The findings, sorted by location.
    pub findings: Vec<Finding>,
    /// The summary of the file and its entries (per-statement results), if the run lists entries in addition to
    /// findings.
    pub listing: Option<(FileSummary<'a>, Vec<E>)>,
}

impl<'a> Report<'a> {
    pub fn from_findings(path: &'a Path, texts: Option<&'a SourceTexts>, findings: Vec<Finding>) -> Self {
        Report { path, texts, findings, listing: None }
    }
}

/// The summary of an analysed file.
#[derive(Clone, Copy, Debug)]
pub struct FileSummary<'a> {
    /// The source form, fixed or free, in which the file was read.
    pub form: SourceForm,
    /// Number of logical statements.
    pub statement_count: usize,
    /// The statements that could not be parsed, each with the reason.
    pub unparsed_statements: &'a [(Span, String)],
}
