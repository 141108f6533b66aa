//! The format of partial results: JSON Lines, with a header and one record per file. Records are only appended, so an
//! interrupted run loses at most the line that it was writing.

use std::collections::BTreeMap;
use std::io::{self, BufRead};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::counts::{Counts, Study};
use crate::diagnostics::fingerprint::fnv1a;

/// The format version, which is raised when records change their meaning.
const VERSION: u32 = 1;

/// The first line of a partial result file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PartialHeader {
    /// The version of the records.
    #[serde(rename = "camfort-rs survey")]
    version: u32,
    /// The version of camfort-rs that wrote the file, because another version may classify differently.
    program: String,
    /// The options that affect classification.
    options: String,
}

impl PartialHeader {
    /// Creates the header for this program with these options.
    pub fn new(options: String) -> Self {
        PartialHeader { version: VERSION, program: env!("CARGO_PKG_VERSION").to_owned(), options }
    }
}

/// A file of a package.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileName {
    /// The package.
    pub package: String,
    /// The path below the package's directory, with slashes.
    pub path: String,
}

/// The record for one file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileCounts {
    /// The file.
    pub file: FileName,
    /// The digest of the file's contents.
    pub digest: Digest,
    /// The survey counts for the file.
    pub counts: Counts,
}

/// The 128-bit FNV-1a digest of a file's contents. It detects accidental differences, not malicious ones.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Digest(u128);

impl Digest {
    /// Computes the digest of the given bytes.
    pub fn new(bytes: &[u8]) -> Self {
        Digest(fnv1a(bytes))
    }
}

impl From<Digest> for String {
    fn from(digest: Digest) -> Self {
        format!("{:032x}", digest.0)
    }
}

impl TryFrom<String> for Digest {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        u128::from_str_radix(&text, 16).map(Digest).map_err(|error| error.to_string())
    }
}

/// The reason why a partial result cannot be used.
#[derive(Debug, Error)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum PartialError {
    #[error("cannot be read: {0}")]
    Io(#[from] io::Error),
    #[error("not a partial results file of `camfort-rs survey`")]
    NoHeader,
    #[error("line {0} is not a valid record: {1}")]
    Line(usize, String),
    #[error(
        "written by version {} with options '{}', but this is version {} with options '{}'",
        .0.program, .0.options, .1.program, .1.options
    )]
    OtherHeader(Box<PartialHeader>, Box<PartialHeader>),
    #[error(
        "'{}' in package '{}' differs between the results: two versions of a package cannot be merged",
        .0.path, .0.package
    )]
    OtherText(FileName),
}

/// Serialises a record as one line of a partial result.
pub fn line<T: Serialize>(of: &T) -> String {
    let text = serde_json::to_string(of);
    text.expect("records of texts and numbers can always be written") + "\n"
}

/// A reader that yields the records of a partial result file one at a time.
pub struct PartialReader<R> {
    input: R,
    header: PartialHeader,
    line: usize,
    /// Bytes up to the end of the last whole line.
    whole: u64,
}

impl<R: BufRead> PartialReader<R> {
    /// Reads the header. Returns `None` if the input is empty or has only an incomplete line.
    ///
    /// # Errors
    ///
    /// If the input is not a partial result.
    pub fn new(mut input: R) -> Result<Option<Self>, PartialError> {
        let mut text = Vec::new();
        input.read_until(b'\n', &mut text)?;
        let start = b"{\"camfort-rs survey\":";
        if !text.ends_with(b"\n") {
            let is_cut = text.starts_with(start) || start.starts_with(&text);
            return if is_cut { Ok(None) } else { Err(PartialError::NoHeader) };
        }
        let header: PartialHeader = serde_json::from_slice(&text).map_err(|_| PartialError::NoHeader)?;
        if header.version != VERSION {
            return Err(PartialError::NoHeader);
        }
        Ok(Some(PartialReader { input, header, line: 1, whole: text.len() as u64 }))
    }

    /// Returns the header.
    pub fn header(&self) -> &PartialHeader {
        &self.header
    }

    /// Returns the number of bytes up to the end of the last line that was read whole.
    pub fn whole(&self) -> u64 {
        self.whole
    }

    /// Returns the next record, or `None` at the end or before a truncated last line.
    ///
    /// # Errors
    ///
    /// If a line is not a valid record.
    pub fn next_record(&mut self) -> Result<Option<FileCounts>, PartialError> {
        let mut text = Vec::new();
        self.input.read_until(b'\n', &mut text)?;
        if !text.ends_with(b"\n") {
            return Ok(None);
        }
        self.line += 1;
        let record = serde_json::from_slice(&text).map_err(|error| PartialError::Line(self.line, error.to_string()))?;
        self.whole += text.len() as u64;
        Ok(Some(record))
    }
}

/// The sum of partial results, in which each file is counted once. Besides the sums, it stores a name and a digest per
/// file.
#[derive(Debug, Default)]
pub struct PartialMerge {
    /// The counts merged so far.
    pub study: Study,
    /// The number of records that were skipped because their file was already merged.
    pub met_again: u64,
    header: Option<PartialHeader>,
    known: BTreeMap<FileName, Digest>,
}

impl PartialMerge {
    /// Records a header.
    ///
    /// # Errors
    ///
    /// If the header differs from an earlier header.
    pub fn header(&mut self, header: &PartialHeader) -> Result<(), PartialError> {
        match &self.header {
            Some(known) if known != header => {
                Err(PartialError::OtherHeader(Box::new(header.clone()), Box::new(known.clone())))
            }
            _ => {
                self.header = Some(header.clone());
                Ok(())
            }
        }
    }

    /// Adds a record, and returns whether its file is new.
    ///
    /// # Errors
    ///
    /// If the file was already added with different contents.
    pub fn add(&mut self, record: &FileCounts) -> Result<bool, PartialError> {
        match self.known.get(&record.file) {
            Some(known) if *known != record.digest => return Err(PartialError::OtherText(record.file.clone())),
            Some(_) => {
                self.met_again += 1;
                return Ok(false);
            }
            None => {}
        }
        self.known.insert(record.file.clone(), record.digest);
        self.study.add(&record.file.package, &record.counts);
        Ok(true)
    }

    /// Returns the digests of the files.
    pub fn known(&self) -> &BTreeMap<FileName, Digest> {
        &self.known
    }
}
