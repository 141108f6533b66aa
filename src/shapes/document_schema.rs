//! The JSON Schema of the output, generated from the record types.

use camfort_diagnostics::documented::schema_of;
use camfort_diagnostics::render::json::{FileRecord, FindingRecord, VERSION};
use schemars::JsonSchema;

use super::listed::ShapesProcedureRecord;

#[derive(JsonSchema)]
#[schemars(title = "camfort-rs shapes --assumptions, or --undecided, --format json")]
#[allow(dead_code, reason = "only its schema is asked for")]
struct ShapesDocument<'d> {
    /// The schema version. An incompatible change increments it.
    #[schemars(extend("const" = VERSION))]
    version: u32,
    files: Vec<FileRecord>,
    procedures: Vec<ShapesProcedureRecord<'d>>,
    findings: Vec<FindingRecord<'d, ()>>,
}

/// Returns the JSON Schema of `shapes --format json`.
pub fn document_schema() -> String {
    schema_of::<ShapesDocument<'_>>()
}
