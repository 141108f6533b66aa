//! The file that `--partial` names. A record is appended to it as soon as a source file has been surveyed.

use std::fs::{File, OpenOptions};
use std::io::{BufReader, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow, bail};
use camfort_diagnostics::edit::{NewFile, refuse_escaping_links};
use camfort_project::workspace::files;

use super::partial::{Digest, FileCounts, FileName, PartialHeader, PartialMerge, json_line};

/// A partial result file that is open for appending.
pub struct PartialFile {
    path: PathBuf,
    file: File,
    /// The records that the partial result file already held when it was opened.
    existing_records: PartialMerge,
}

impl PartialFile {
    /// Opens or creates a partial result file, and removes a truncated last line.
    pub fn open(path: &Path, header: &PartialHeader) -> anyhow::Result<Self> {
        let error_context = || format!("partial result '{}'", path.display());
        refuse_escaping_links(path).with_context(|| format!("cannot write '{}'", path.display()))?;
        if path.exists() {
            files::open(path).with_context(|| format!("cannot open '{}'", path.display()))?;
        }
        let result = OpenOptions::new().read(true).append(true).create(true).open(path);
        let mut file = result.with_context(|| format!("cannot open '{}'", path.display()))?;
        if file.try_lock().is_err() {
            bail!("another run is writing to '{}'", path.display());
        }
        let mut existing_records = PartialMerge::default();
        existing_records.add_header(header)?;
        let complete_length =
            existing_records.read(BufReader::new(&file), |_, _| Ok(())).with_context(error_context)?;
        if file.metadata()?.len() > complete_length {
            file.set_len(complete_length).with_context(error_context)?;
        }
        file.seek(SeekFrom::End(0))?;
        if complete_length == 0 {
            file.write_all(json_line(header).as_bytes()).with_context(error_context)?;
        }
        Ok(PartialFile { path: path.to_path_buf(), file, existing_records })
    }

    /// Returns whether a source file with this digest already has a record. Fails if the file was recorded with a
    /// different digest.
    pub fn has_record(&self, file: &FileName, digest: Digest) -> anyhow::Result<bool> {
        match self.existing_records.digests.get(file) {
            Some(known_digest) if *known_digest != digest => Err(anyhow!(
                "'{}' in package '{}' has changed since '{}' was written; start a new partial results file",
                file.path,
                file.package,
                self.path.display()
            )),
            known_digest => Ok(known_digest.is_some()),
        }
    }

    /// Appends the record of one source file.
    pub fn add(&mut self, record: &FileCounts) -> anyhow::Result<()> {
        // Write in one call, so that an interruption damages at most one line.
        let result = self.file.write_all(json_line(record).as_bytes());
        result.with_context(|| format!("'{}' could not be written", self.path.display()))
    }

    /// Flushes all records to the disk.
    pub fn close(&mut self) -> anyhow::Result<()> {
        self.file.sync_all().with_context(|| format!("'{}' could not be written", self.path.display()))
    }
}

/// Merges partial results. If `output_path` is given, each distinct record is also written there. That file
/// appears only once it is complete.
///
/// The returned messages name the partial result files that are incomplete.
pub fn merge(paths: &[PathBuf], output_path: Option<&Path>) -> anyhow::Result<(PartialMerge, Vec<String>)> {
    let mut merged = PartialMerge::default();
    let mut notes = Vec::new();
    let begin = |path: &Path| NewFile::begin(path).with_context(|| format!("cannot write '{}'", path.display()));
    let mut output = output_path.map(begin).transpose()?;
    let mut has_header = false;
    for path in paths {
        let error_context = || format!("partial result '{}'", path.display());
        let file = refuse_escaping_links(path).and_then(|()| files::open(path));
        let file = file.with_context(|| format!("cannot open '{}'", path.display()))?;
        let add = |header: &PartialHeader, record: &FileCounts| {
            let Some(output) = &mut output else { return Ok(()) };
            if !has_header {
                output.write_all(json_line(header).as_bytes())?;
                has_header = true;
            }
            Ok(output.write_all(json_line(record).as_bytes())?)
        };
        let size = file.metadata()?.len();
        match merged.read(BufReader::new(file), add).with_context(error_context)? {
            0 => notes.push(format!("'{}' contains no results yet", path.display())),
            complete_length if complete_length < size => {
                let path = path.display();
                notes.push(format!("the last line of '{path}' is truncated, so the result for one file is missing"));
            }
            _ => {}
        }
    }
    if let Some((output, path)) = output.zip(output_path) {
        output.finish().with_context(|| format!("'{}' could not be written", path.display()))?;
    }
    Ok((merged, notes))
}
