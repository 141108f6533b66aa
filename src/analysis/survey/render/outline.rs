//! The structure of a printed study, independent of the format.

use serde::Serialize;

use super::tables::StudyTables;
use crate::analysis::survey::Study;

/// The name of the sum over all packages.
pub const TOTAL: &str = "all packages";

/// The amount of detail in human-readable output.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LevelOfDetail {
    /// Only the most important numbers.
    Summary,
    /// The tables of the whole.
    Whole,
    /// The tables of each package, too.
    Each,
}

/// The origin of a study.
#[derive(Clone, Debug, Serialize)]
pub struct Heading {
    /// The day, such as 2026-11-29.
    pub date: String,
    /// The command that made it.
    pub command: String,
}

/// Returns the tables of each package by name, and of their sum if there are several.
pub fn parts(study: &Study) -> Vec<(&str, StudyTables)> {
    let mut parts: Vec<(&str, StudyTables)> =
        study.packages.iter().map(|(name, counts)| (name.as_str(), StudyTables::new(counts))).collect();
    if parts.len() != 1 {
        parts.push((TOTAL, StudyTables::new(&study.total())));
    }
    parts
}
