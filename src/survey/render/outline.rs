//! The structure of a printed survey report, independent of the format.

use serde::Serialize;

use super::tables::StudyTables;
use crate::Study;

/// The label for the sum of all packages.
pub const TOTAL: &str = "all packages";

/// The date and the command line of a survey, for the heading of its report.
#[derive(Clone, Debug, Serialize)]
pub struct Heading {
    /// The day, such as 2026-11-29.
    pub date: String,
    /// The command line that ran the survey.
    pub command: String,
}

/// Returns the name and tables of each package. Unless there is exactly one package, the tables for all packages
/// together are appended.
pub(super) fn report_sections(study: &Study) -> Vec<(&str, StudyTables)> {
    let mut sections: Vec<(&str, StudyTables)> =
        study.packages.iter().map(|(name, counts)| (name.as_str(), StudyTables::new(counts))).collect();
    if sections.len() != 1 {
        sections.push((TOTAL, StudyTables::new(&study.total())));
    }
    sections
}
