//! Lock files: the recorded arrays and uses of a program, in a text form that can be committed to version control.
//!
//! The format is JSON with one line per array and per statement. It has no line numbers, and its order depends only on
//! the program, so a change of the program changes only the corresponding lines.

use std::io::Write;

use serde::{Deserialize, Serialize};

use super::snapshot::Snapshot;

/// The version of the format. Files with another version are rejected.
const VERSION: u32 = 1;

/// The reason why a lock file cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum LockError {
    /// The JSON has the wrong structure, or contains an invalid reference.
    #[error("not a camfort-rs lock file: {0}")]
    Form(#[from] serde_json::Error),
    /// The file has another format version.
    #[error("the lock file has version {0}, but this program reads version {VERSION}; save it again")]
    Version(u32),
}

/// Writes a snapshot as a lock file.
///
/// # Errors
///
/// If writing fails.
pub fn write(snapshot: &Snapshot, to: &mut impl Write) -> std::io::Result<()> {
    write!(to, "{{\"camfort-rs lock\": {VERSION},\n\"units\": [")?;
    for (at, unit) in snapshot.units.iter().enumerate() {
        to.write_all(if at == 0 { b"\n" } else { b",\n" })?;
        writeln!(
            to,
            "{{\"unit\": {}, \"kind\": {}, \"file\": {}, \"dummies\": {},",
            serde_json::to_string(&unit.name)?,
            serde_json::to_string(&unit.kind)?,
            serde_json::to_string(&unit.file)?,
            serde_json::to_string(&unit.dummies)?
        )?;
        to.write_all(b" \"arrays\": [")?;
        lines(to, &unit.arrays)?;
        to.write_all(b"],\n \"statements\": [")?;
        lines(to, &unit.statements)?;
        to.write_all(b"]}")?;
    }
    to.write_all(b"\n]}\n")
}

/// Writes the items of a list, one per line.
fn lines(to: &mut impl Write, items: &[impl Serialize]) -> std::io::Result<()> {
    let mut separator = "\n  ";
    for item in items {
        to.write_all(separator.as_bytes())?;
        serde_json::to_writer(&mut *to, item)?;
        separator = ",\n  ";
    }
    Ok(())
}

/// Returns whether the contents of a file look like a lock file.
pub fn is_lock(text: &str) -> bool {
    text.trim_start().starts_with("{\"camfort-rs lock\"")
}

/// Parses a lock file.
///
/// # Errors
///
/// If the text is not a lock file, or has another version.
pub fn read(text: &str) -> Result<Snapshot, LockError> {
    #[derive(Deserialize)]
    struct Head {
        #[serde(rename = "camfort-rs lock")]
        version: u32,
    }
    let head: Head = serde_json::from_str(text)?;
    if head.version != VERSION {
        return Err(LockError::Version(head.version));
    }
    Ok(serde_json::from_str(text)?)
}
