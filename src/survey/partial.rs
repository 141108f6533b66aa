//! The format of the survey's partial results: JSON Lines, with a header and one record per source file. Records are
//! only appended, so an interrupted run loses at most the line that it was writing.

use std::collections::BTreeMap;
use std::io::{self, BufRead};

use camfort_diagnostics::fingerprint::fnv1a;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::counts::{Counts, Study};

/// The format version, which is raised when records change their meaning.
const VERSION: u32 = 1;

/// The first line of a partial result file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PartialHeader {
    /// The version of the record format.
    #[serde(rename = "camfort-rs survey")]
    version: u32,
    /// The version of camfort-rs that wrote the file, because another version may classify differently.
    program: String,
    /// The options that affect classification.
    options: String,
}

impl PartialHeader {
    /// Creates the header for this version of camfort-rs and the given classification options.
    pub fn new(options: String) -> Self {
        PartialHeader { version: VERSION, program: env!("CARGO_PKG_VERSION").to_owned(), options }
    }
}

/// The name of a source file in survey results: its package and its path within the package.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileName {
    pub package: String,
    /// The path below the package's directory, with slashes.
    pub path: String,
}

/// The record for one source file in a partial result file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileCounts {
    /// The package and path of the source file.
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

/// The reason why a file of partial survey results cannot be used.
#[derive(Debug, Error)]
pub enum PartialError {
    #[error("cannot be read: {0}")]
    Io(#[from] io::Error),
    #[error("not a partial results file of `camfort-rs survey`")]
    NoHeader,
    #[error("line {0} is not a valid record: {1}")]
    InvalidLine(usize, String),
    #[error(
        "written by version {} with options '{}', but this is version {} with options '{}'",
        .0.program, .0.options, .1.program, .1.options
    )]
    HeaderMismatch(Box<PartialHeader>, Box<PartialHeader>),
    #[error(
        "'{}' in package '{}' differs between the results: two versions of a package cannot be merged",
        .0.path, .0.package
    )]
    ContentsMismatch(FileName),
}

/// Serialises a header or record as one line of a partial result file.
pub fn json_line<T: Serialize>(value: &T) -> String {
    let text = serde_json::to_string(value);
    text.expect("records of texts and numbers can always be written") + "\n"
}

/// Reads the next line, and returns whether it is complete.
fn read_line(input: &mut impl BufRead, line: &mut Vec<u8>) -> Result<bool, PartialError> {
    line.clear();
    input.read_until(b'\n', line)?;
    Ok(line.ends_with(b"\n"))
}

/// The sum of several partial survey results, in which each source file is counted once. The name and digest of each
/// source file are stored to detect duplicates.
#[derive(Debug, Default)]
pub struct PartialMerge {
    /// The counts merged so far.
    pub study: Study,
    /// The number of records that were skipped because their source file was already merged.
    pub duplicate_count: u64,
    header: Option<PartialHeader>,
    /// The digest of each source file that has been merged.
    pub(crate) digests: BTreeMap<FileName, Digest>,
}

impl PartialMerge {
    /// Adds the records of a partial result file, and passes each new one to a callback. Returns the number of bytes up
    /// to the end of the last complete line.
    ///
    /// # Errors
    ///
    /// If the input is not a partial result or contradicts the earlier ones, or if the callback fails.
    pub fn read(
        &mut self,
        mut input: impl BufRead,
        mut on_record: impl FnMut(&PartialHeader, &FileCounts) -> anyhow::Result<()>,
    ) -> anyhow::Result<u64> {
        let mut line = Vec::new();
        if !read_line(&mut input, &mut line)? {
            let start = b"{\"camfort-rs survey\":";
            let is_cut = line.starts_with(start) || start.starts_with(&line);
            return if is_cut { Ok(0) } else { Err(PartialError::NoHeader.into()) };
        }
        let header = serde_json::from_slice::<PartialHeader>(&line).ok().filter(|header| header.version == VERSION);
        let header = header.ok_or(PartialError::NoHeader)?;
        self.add_header(&header)?;

        let (mut number, mut complete_length) = (1, line.len() as u64);
        while read_line(&mut input, &mut line)? {
            number += 1;
            complete_length += line.len() as u64;
            let record =
                serde_json::from_slice(&line).map_err(|error| PartialError::InvalidLine(number, error.to_string()))?;
            if self.add(&record)? {
                on_record(&header, &record)?;
            }
        }
        Ok(complete_length)
    }

    /// Records the header of a partial result file that is about to be merged.
    ///
    /// # Errors
    ///
    /// If the header differs from an earlier header.
    pub fn add_header(&mut self, header: &PartialHeader) -> Result<(), PartialError> {
        let first = self.header.get_or_insert_with(|| header.clone());
        if first != header {
            return Err(PartialError::HeaderMismatch(Box::new(header.clone()), Box::new(first.clone())));
        }
        Ok(())
    }

    /// Adds the record of one source file, and returns whether that file had not been added before.
    ///
    /// # Errors
    ///
    /// If the file was already added with different contents.
    pub fn add(&mut self, record: &FileCounts) -> Result<bool, PartialError> {
        if let Some(&digest) = self.digests.get(&record.file) {
            if digest != record.digest {
                return Err(PartialError::ContentsMismatch(record.file.clone()));
            }
            self.duplicate_count += 1;
            return Ok(false);
        }
        self.digests.insert(record.file.clone(), record.digest);
        self.study.add(&record.file.package, &record.counts);
        Ok(true)
    }
}
