//! Checks that the schemas in `docs` match the record types.

use camfort_diagnostics::documented::{assert_up_to_date, schema_of};
use camfort_diagnostics::render::json::{FileRecord, FindingRecord, VERSION};
use schemars::JsonSchema;

use super::check::WitnessRecord;
use super::infer::ComputationRecord;

#[derive(JsonSchema)]
#[schemars(title = "camfort-rs infer --format json")]
#[allow(dead_code, reason = "only its schema is asked for")]
struct InferDocument<'d> {
    /// The format version, which an incompatible change raises.
    #[schemars(extend("const" = VERSION))]
    version: u32,
    files: Vec<FileRecord>,
    computations: Vec<ComputationRecord<'d>>,
    findings: Vec<FindingRecord<'d, WitnessRecord>>,
}

#[derive(JsonSchema)]
#[schemars(title = "camfort-rs check --format json")]
#[allow(dead_code, reason = "only its schema is asked for")]
struct CheckDocument<'d> {
    /// The format version, which an incompatible change raises.
    #[schemars(extend("const" = VERSION))]
    version: u32,
    findings: Vec<FindingRecord<'d, WitnessRecord>>,
}

#[test]
fn the_documented_schemas_are_those_of_the_records() {
    assert_up_to_date("schemas/infer.schema.json", &schema_of::<InferDocument<'_>>());
    assert_up_to_date("schemas/check.schema.json", &schema_of::<CheckDocument<'_>>());
}
