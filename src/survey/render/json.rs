//! Prints survey results as one JSON document (`docs/schemas/survey.schema.json`).

use serde::Serialize;

use super::tables::StudyTables;
use crate::Study;

/// The format version, which an incompatible change raises.
const VERSION: u32 = 1;

/// A study.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(title = "camfort-rs survey --format json"))]
struct StudyDocument<'a> {
    /// The format version, which an incompatible change raises.
    #[cfg_attr(feature = "schema", schemars(extend("const" = VERSION)))]
    version: u32,
    /// The packages by name.
    packages: Vec<PackageTables<'a>>,
    /// All packages together.
    total: StudyTables,
}

/// One package.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct PackageTables<'a> {
    name: &'a str,
    #[serde(flatten)]
    tables: StudyTables,
}

/// Renders survey results as a JSON document.
pub fn render(study: &Study) -> String {
    let packages = study.packages.iter().map(|(name, counts)| PackageTables { name, tables: StudyTables::new(counts) });
    let document =
        StudyDocument { version: VERSION, packages: packages.collect(), total: StudyTables::new(&study.total()) };
    let text = serde_json::to_string_pretty(&document);
    text.expect("records of texts, numbers and lists can always be written") + "\n"
}

/// Returns the JSON Schema of `survey --format json`.
#[cfg(feature = "schema")]
pub fn document_schema() -> String {
    camfort_diagnostics::documented::schema_of::<StudyDocument<'static>>()
}
