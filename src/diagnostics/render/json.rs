//! The JSON output. `docs/reference/json.md` explains it. `docs/schemas/infer.schema.json` and
//! `docs/schemas/check.schema.json` are generated from the record types here and in the analyses.
//!
//! The JSON Lines renderer shares these records. New fields may be added at any time. An incompatible change raises
//! [`VERSION`].

use std::io;
use std::path::Path;

#[cfg(feature = "schema")]
use schemars::JsonSchema;
use serde::Serialize;
use serde::ser::{SerializeMap, Serializer};
use serde_json::value::RawValue;

use super::piece::{Contents, Piece};
use super::spool::Spool;
use crate::edit::LineChange;
use crate::{DataRecord, Entry, FileSummary, Finding, Fix, Location, Mark, Report, Suggestion};
use camfort_source::{LineColumn, SourceForm, SourceTexts, Span};

pub const VERSION: u32 = 1;

/// The JSON document, with one record per line so that it works with `diff` and `grep`. The document's first array is
/// printed as it grows, and the other arrays are buffered until the end.
#[derive(Debug)]
pub struct JsonDocument {
    contents: Contents,
    files: JsonList,
    entries: JsonList,
    findings: JsonList,
    /// The text of the further arrays after the findings.
    further_lists: String,
}

impl JsonDocument {
    pub fn new(contents: Contents) -> Self {
        let findings = if contents == Contents::Findings { JsonList::default() } else { JsonList::spooled() };
        JsonDocument {
            contents,
            files: JsonList::default(),
            entries: JsonList::spooled(),
            findings,
            further_lists: String::new(),
        }
    }

    /// Adds an array to the end of the document. `name` is that of one record, and the array's is its plural.
    pub fn add_list<T: Serialize>(&mut self, name: &str, records: &[T]) {
        let lines = Vec::from_iter(records.iter().map(|record| format!("\n{}", to_json(record)))).join(",");
        self.further_lists += &format!(",\n\"{name}s\":[{lines}{}]", if records.is_empty() { "" } else { "\n" });
    }

    /// Returns the text before the first file.
    pub fn head(&self) -> String {
        let first = if self.contents == Contents::Findings { "findings" } else { "files" };
        format!("{{\"version\":{VERSION},\n\"{first}\":")
    }

    /// Adds the records of a file, skipping the findings that `accepts` rejects. Returns the text that can be printed
    /// now.
    ///
    /// # Errors
    ///
    /// If the buffered records cannot be written to a temporary file.
    pub fn add(&mut self, records: Records, accepts: impl Fn(&Piece) -> bool) -> io::Result<String> {
        let mut text = String::new();
        if self.contents != Contents::Findings {
            records.file.iter().try_for_each(|file| self.files.add(file, &mut text))?;
            records.entries.iter().try_for_each(|entry| self.entries.add(entry, &mut text))?;
        }
        let mut accepted_findings = records.findings.iter().filter(|piece| accepts(piece));
        accepted_findings.try_for_each(|piece| self.findings.add(&piece.text, &mut text))?;
        Ok(text)
    }

    /// Prints the text after the last file.
    ///
    /// # Errors
    ///
    /// If `print` fails, or the temporary file cannot be read.
    pub fn print_tail<E: From<io::Error>>(self, mut print: impl FnMut(&str) -> Result<(), E>) -> Result<(), E> {
        if let Contents::Entries(name) = self.contents {
            self.files.close(&mut print)?;
            print(&format!(",\n\"{name}s\":"))?;
            self.entries.close(&mut print)?;
            print(",\n\"findings\":")?;
        }
        self.findings.close(&mut print)?;
        print(&self.further_lists)?;
        print("}\n")
    }
}

/// One array of the JSON document, with each element on its own line.
#[derive(Debug, Default)]
struct JsonList {
    has_elements: bool,
    /// The buffer that holds this array's records until the end of the run, if other arrays precede it in the document.
    spool: Option<Spool>,
}

impl JsonList {
    fn spooled() -> Self {
        JsonList { spool: Some(Spool::default()), ..JsonList::default() }
    }

    /// Appends a record to `text` if it can be printed now, or else to the buffer.
    fn add(&mut self, record: &str, text: &mut String) -> io::Result<()> {
        let separator = if std::mem::replace(&mut self.has_elements, true) { ",\n" } else { "[\n" };
        match &mut self.spool {
            None => {
                *text += separator;
                *text += record;
                Ok(())
            }
            Some(spool) => spool.push(separator).and_then(|()| spool.push(record)),
        }
    }

    fn close<E: From<io::Error>>(self, mut print: impl FnMut(&str) -> Result<(), E>) -> Result<(), E> {
        if let Some(spool) = self.spool {
            spool.replay(&mut print)?;
        }
        print(if self.has_elements { "\n]" } else { "[]" })
    }
}

/// Serialises a value as one line of JSON.
pub(super) fn to_json<T: Serialize>(value: &T) -> String {
    serde_json::to_string(value).expect("records of strings, numbers and lists can always be written")
}

/// The JSON records that one file contributes to a document.
#[derive(Debug, Default)]
pub struct Records {
    /// The record of the file itself, if files are listed.
    pub file: Option<String>,
    /// The JSON records of the file's entries (per-statement results), in source order.
    pub entries: Vec<String>,
    /// The findings of the file.
    pub findings: Vec<Piece>,
}

impl Records {
    /// Builds the records of a file, with or without type tags.
    pub fn new<E: Entry>(report: &Report<'_, E>, tags: Tags) -> Self {
        let mut records = Records::default();
        if let (Some(texts), Some((summary, entries))) = (report.texts, &report.listing) {
            records.file = Some(tags.serialise("file", &FileRecord::new(report.path, texts, summary)));
            records.entries = entries.iter().map(|entry| tags.serialise(E::NAME, &entry.json(texts))).collect();
        }
        let line = |finding| tags.serialise("finding", &FindingRecord::new(finding));
        let findings = report.findings.iter().enumerate();
        records.findings = findings.map(|(number, finding)| Piece::for_finding(number, line(finding))).collect();
        records
    }
}

/// Whether each record carries its type.
#[derive(Clone, Copy, Debug)]
pub enum Tags {
    /// Untagged, because the enclosing list determines the type.
    None,
    /// Tagged with a member `type`, and followed by a line end.
    Type,
}

impl Tags {
    /// Serialises a record whose type is called `name`.
    pub fn serialise<T: Serialize>(self, name: &'static str, record: &T) -> String {
        #[derive(Serialize)]
        struct Tagged<'r, T> {
            #[serde(rename = "type")]
            name: &'static str,
            #[serde(flatten)]
            record: &'r T,
        }
        match self {
            Tags::None => to_json(record),
            Tags::Type => to_json(&Tagged { name, record }) + "\n",
        }
    }
}

/// A position: line and column from 1, the column in characters.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
struct PositionRecord {
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    line: u32,
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    column: u32,
}

impl From<LineColumn> for PositionRecord {
    fn from(position: LineColumn) -> Self {
        PositionRecord { line: position.line, column: position.column }
    }
}

/// A range from the first character to the position after the last. `path` is present only if it differs from the
/// record's path, as for an included file.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
pub struct SpanRecord {
    start: PositionRecord,
    end: PositionRecord,
    #[serde(skip_serializing_if = "Option::is_none")]
    path: Option<String>,
}

impl SpanRecord {
    /// Converts a span to its JSON record. `texts` holds the source of the file that the record describes.
    pub fn new(texts: &SourceTexts, span: Span) -> Self {
        SpanRecord::from_location(&texts.root().path, &Location::from_span(texts, span))
    }

    /// Converts a location to its JSON record. The path is included only if it differs from `file`.
    fn from_location(file: &Path, location: &Location) -> Self {
        let path = (location.path != file).then(|| path_text(&location.path));
        SpanRecord { start: location.start.into(), end: location.end.into(), path }
    }
}

/// A file that was analysed.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct FileRecord {
    path: String,
    /// The source form in which it was read.
    #[cfg_attr(feature = "schema", schemars(extend("enum" = ["fixed", "free"])))]
    form: &'static str,
    /// Number of statements.
    statements: usize,
    /// The statements that could not be parsed.
    not_understood: Vec<NotUnderstoodRecord>,
}

impl FileRecord {
    fn new(path: &Path, texts: &SourceTexts, summary: &FileSummary<'_>) -> Self {
        let unparsed_statements = summary.unparsed_statements.iter();
        let records = unparsed_statements
            .map(|(span, reason)| NotUnderstoodRecord { span: SpanRecord::new(texts, *span), reason: reason.clone() });
        FileRecord {
            path: path_text(path),
            form: match summary.form {
                SourceForm::Fixed => "fixed",
                SourceForm::Free => "free",
            },
            statements: summary.statement_count,
            not_understood: records.collect(),
        }
    }
}

/// A statement that could not be parsed.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
struct NotUnderstoodRecord {
    span: SpanRecord,
    reason: String,
}

/// A finding.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(rename = "FindingRecord"))]
pub struct FindingRecord<'f, W> {
    /// The code of the rule.
    #[cfg_attr(feature = "schema", schemars(regex(pattern = "^[A-Z][0-9]{3}$")))]
    code: &'static str,
    /// The name of the rule.
    name: &'static str,
    #[cfg_attr(feature = "schema", schemars(extend("enum" = ["note", "warning", "error"])))]
    severity: &'static str,
    /// The names of the reasons for which the severity is lower than the default of the rule. The notes explain them.
    #[serde(skip_serializing_if = "<[String]>::is_empty")]
    reasons: &'f [String],
    path: String,
    span: SpanRecord,
    /// What is wrong, in one sentence.
    message: &'f str,
    /// Additional remarks.
    notes: Vec<&'f str>,
    /// Advice on how to remove the fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    help: Option<&'f str>,
    witness: Option<W>,
    /// The labelled locations, primary ones first.
    related: Vec<RelatedRecord<'f>>,
    /// The inferred specifications of the arrays concerned.
    inferred: Vec<&'f str>,
    /// Changes of one reference that would make the code conform, most likely first.
    repairs: Vec<RepairRecord<'f>>,
    fix: Option<FixRecord<'f>>,
    #[serde(flatten)]
    #[cfg_attr(feature = "schema", schemars(skip))]
    others: OtherRecords<'f>,
}

impl<'f> FindingRecord<'f, &'f RawValue> {
    fn new(finding: &'f Finding) -> Self {
        let Finding { rule, severity, location, message, marks, suggestions, fix, records, .. } = finding;
        let file = &location.path;
        let witness = records.iter().find(|record| record.name == DataRecord::WITNESS);
        let repeats = finding.repeats.iter().map(|location| RelatedRecord::for_repeat(location, file));
        let mut related_records: Vec<_> = marks.iter().map(|mark| RelatedRecord::new(mark, file)).collect();
        let primary_count = marks.iter().take_while(|mark| mark.is_primary).count();
        related_records.splice(primary_count..primary_count, repeats);
        FindingRecord {
            code: rule.code,
            name: rule.name,
            severity: severity.name(),
            reasons: &finding.reasons,
            path: path_text(file),
            span: SpanRecord::from_location(file, location),
            message,
            notes: finding.remarks().collect(),
            help: finding.help.as_deref(),
            witness: witness.map(|record| record.json.as_ref()),
            related: related_records,
            inferred: finding.inferred_specifications().collect(),
            repairs: suggestions.iter().map(|suggestion| RepairRecord::new(suggestion, file)).collect(),
            fix: fix.as_ref().and_then(FixRecord::new),
            others: OtherRecords(records),
        }
    }
}

/// The analysis-specific data of a finding, by name.
#[derive(Debug)]
struct OtherRecords<'f>(&'f [DataRecord]);

impl Serialize for OtherRecords<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        for record in self.0.iter().filter(|record| record.name != DataRecord::WITNESS) {
            map.serialize_entry(&record.name, &record.json)?;
        }
        map.end()
    }
}

/// A labelled location that is part of a finding.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(rename = "RelatedRecord"))]
#[serde(rename_all = "camelCase")]
struct RelatedRecord<'f> {
    span: SpanRecord,
    /// The label.
    label: &'f str,
    /// Whether the location is the fault, as opposed to evidence.
    to_blame: bool,
}

impl<'f> RelatedRecord<'f> {
    fn new(mark: &'f Mark, file: &Path) -> Self {
        let span = SpanRecord::from_location(file, &mark.location);
        RelatedRecord { span, label: &mark.label, to_blame: mark.is_primary }
    }

    fn for_repeat(location: &Location, file: &Path) -> Self {
        RelatedRecord { span: SpanRecord::from_location(file, location), label: "also here", to_blame: true }
    }
}

/// A change of one reference.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(rename = "RepairRecord"))]
struct RepairRecord<'f> {
    span: SpanRecord,
    /// The new text.
    replacement: &'f str,
}

impl<'f> RepairRecord<'f> {
    fn new(Suggestion { location, replacement }: &'f Suggestion, file: &Path) -> Self {
        RepairRecord { span: SpanRecord::from_location(file, location), replacement }
    }
}

/// A change of comment lines that removes the finding.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(rename = "FixRecord"))]
#[serde(rename_all = "camelCase")]
struct FixRecord<'f> {
    /// An imperative description.
    description: &'f str,
    /// Whether the fix is safe: it preserves the meaning of the comments, or only adds to them.
    is_safe: bool,
    /// The changed lines, sorted and non-overlapping.
    changes: Vec<ChangeRecord<'f>>,
}

/// A replacement of whole lines in the finding's file.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(rename = "ChangeRecord"))]
#[serde(rename_all = "camelCase")]
struct ChangeRecord<'f> {
    /// The first line to be replaced, from 1; or, with a count of 0, the line above which the new ones go.
    first_line: u32,
    /// Number of lines to be replaced.
    line_count: u32,
    /// The new lines, without line ends.
    lines: Vec<&'f str>,
}

impl<'f> FixRecord<'f> {
    /// Converts a fix to its JSON record. Returns `None` if the new lines are not valid Unicode, which JSON requires.
    fn new(fix: &'f Fix) -> Option<Self> {
        let changes = fix.changes.iter().map(ChangeRecord::new).collect::<Option<_>>()?;
        Some(FixRecord { description: &fix.description, is_safe: fix.safe_changes.is_some(), changes })
    }
}

impl<'f> ChangeRecord<'f> {
    fn new(change: &'f LineChange) -> Option<Self> {
        let LineChange { first_line, line_count, .. } = *change;
        Some(ChangeRecord { first_line, line_count, lines: change.unicode_lines()? })
    }
}

/// Converts a path to a string, replacing invalid Unicode.
pub fn path_text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}
