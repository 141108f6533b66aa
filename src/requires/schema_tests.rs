//! Checks that the documented schema matches the record types.

use camfort_diagnostics::documented::{assert_up_to_date, schema_of};
use camfort_diagnostics::render::json::{FileRecord, FindingRecord, VERSION};
use schemars::JsonSchema;

use super::entry::ProcedureRecord;

#[derive(JsonSchema)]
#[schemars(title = "camfort-rs requires --format json")]
#[allow(dead_code, reason = "only its schema is asked for")]
struct RequiresDocument<'d> {
    /// The format version, which an incompatible change raises.
    #[schemars(extend("const" = VERSION))]
    version: u32,
    files: Vec<FileRecord>,
    procedures: Vec<ProcedureRecord<'d>>,
    findings: Vec<FindingRecord<'d, ()>>,
}

#[test]
fn the_documented_schema_is_that_of_the_records() {
    assert_up_to_date("schemas/requires.schema.json", &schema_of::<RequiresDocument<'_>>());
}
