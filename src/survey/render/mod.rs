//! The renderers of survey results: [`full`] for text, [`json`] and [`csv`] for programs, and [`html`] for a
//! self-contained page.
//!
//! They all print the same [`tables`], and only they compute percentages. [`rows`] instead prints one row per
//! computation.

pub mod csv;
pub mod full;
pub mod html;
pub mod json;
mod outline;
mod picture;
pub mod rows;
pub mod tables;

pub use outline::{Heading, TOTAL};

/// The output format of the survey.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SurveyFormat {
    Full,
    Json,
    Csv,
    Html,
    Rows,
}

impl SurveyFormat {
    /// Returns whether the format has one row per computation instead of tables. Partial result files do not store
    /// these rows.
    pub fn is_rows(self) -> bool {
        self == SurveyFormat::Rows
    }
}
