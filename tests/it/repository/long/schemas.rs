//! The JSON Schemas in `docs` are those of the record types.

use camfort_diagnostics::documented::{assert_up_to_date, schema_of};

#[test]
fn the_documented_schemas_are_those_of_the_records() {
    for (command, schema) in [
        ("infer", camfort_stencil::document_schema::infer_schema()),
        ("check", camfort_stencil::document_schema::check_schema()),
        ("guard", camfort_rs::guard_schema()),
        ("requires", camfort_requires::document_schema()),
        ("inputs", schema_of::<camfort_inputs::Plan>()),
        ("survey", camfort_survey::render::json::document_schema()),
    ] {
        assert_up_to_date(&format!("schemas/{command}.schema.json"), &schema);
    }
}
