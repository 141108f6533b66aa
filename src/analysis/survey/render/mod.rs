//! Renderers of a study: [`full`] for a person, [`json`] and [`csv`] for programs, [`html`] as a page that stands
//! alone.
//!
//! [`rows`] prints no tables but a row for each computation.
//!
//! All others print the same [`tables`], and numbers become percentages here and nowhere else.

pub mod csv;
pub mod full;
pub mod html;
pub mod json;
mod outline;
#[cfg(feature = "parquet")]
pub mod parquet;
mod picture;
pub mod rows;
pub mod tables;

pub use outline::{Heading, LevelOfDetail, TOTAL};

use super::Study;
use super::places::FirstOccurrences;

/// How a study is printed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "the values of the option")]
pub enum SurveyFormat {
    Full,
    Json,
    Csv,
    Html,
    Rows,
    #[cfg(feature = "parquet")]
    Parquet,
}

impl SurveyFormat {
    /// Whether it is a row for each computation, not tables: these are not kept in partial results.
    pub fn is_rows(self) -> bool {
        !matches!(self, SurveyFormat::Full | SurveyFormat::Json | SurveyFormat::Csv | SurveyFormat::Html)
    }
}

/// Prints a study; the page lists the places, if they were kept. Nothing if the format is one of rows.
pub fn render(
    study: &Study,
    format: SurveyFormat,
    extent: LevelOfDetail,
    heading: &Heading,
    places: Option<&FirstOccurrences>,
) -> String {
    match format {
        SurveyFormat::Full => full::render(study, extent),
        SurveyFormat::Json => json::render(study),
        SurveyFormat::Csv => csv::render(study),
        SurveyFormat::Html => html::render(study, heading, places),
        _ => String::new(),
    }
}
