//! Prints survey results as one JSON document (`docs/schemas/survey.schema.json`).

#[cfg(test)]
use schemars::JsonSchema;
use serde::Serialize;

use super::tables::StudyTables;
use crate::survey::Study;

/// The format version, which an incompatible change raises.
const VERSION: u32 = 1;

/// A study.
#[derive(Serialize, Debug)]
#[cfg_attr(test, derive(JsonSchema))]
#[cfg_attr(test, schemars(title = "camfort-rs survey --format json"))]
struct StudyDocument<'a> {
    /// The format version, which an incompatible change raises.
    #[cfg_attr(test, schemars(extend("const" = VERSION)))]
    version: u32,
    /// The packages by name.
    packages: Vec<PackageTables<'a>>,
    /// All packages together.
    total: StudyTables,
}

/// One package.
#[derive(Serialize, Debug)]
#[cfg_attr(test, derive(JsonSchema))]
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

#[cfg(test)]
mod tests {
    use super::*;
    use camfort_diagnostics::documented::{assert_made_from, schema_of};

    #[test]
    fn the_documented_schema_is_that_of_the_records() {
        assert_made_from("schemas/survey.schema.json", &schema_of::<StudyDocument<'static>>());
    }
}
