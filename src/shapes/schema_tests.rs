//! Checks that the schema in `docs` matches the record types.

use camfort_diagnostics::documented::{assert_up_to_date, schema_of};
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

#[test]
fn the_documented_schema_is_that_of_the_records() {
    assert_up_to_date("schemas/shapes.schema.json", &schema_of::<ShapesDocument<'_>>());
}
