//! What a printed study consists of, in any format.

use serde::Serialize;

use super::tables::StudyTables;
use crate::analysis::survey::Study;

/// The name of the sum over all packages.
pub const TOTAL: &str = "all packages";

/// How much of a study a person reads.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LevelOfDetail {
    /// The numbers that matter most.
    Summary,
    /// The tables of the whole.
    Whole,
    /// The tables of each package, too.
    Each,
}

/// Where a study comes from.
#[derive(Clone, Debug, Serialize)]
pub struct Heading {
    /// The day, such as 2026-11-29.
    pub date: String,
    /// The command that made it.
    pub command: String,
}

/// The tables of each package by name, and of their sum if there are several.
pub fn parts(study: &Study) -> Vec<(&str, StudyTables)> {
    let mut parts: Vec<(&str, StudyTables)> =
        study.packages.iter().map(|(name, counts)| (name.as_str(), StudyTables::new(counts))).collect();
    if parts.len() != 1 {
        parts.push((TOTAL, StudyTables::new(&study.total())));
    }
    parts
}
