//! A test helper that compares generated files in `docs` with the code.

use std::path::Path;

/// Returns the schema of a type's serialised form. It allows additional fields, because later versions may add some.
#[cfg(feature = "schema")]
pub fn schema_of<T: schemars::JsonSchema>() -> String {
    let settings = schemars::generate::SchemaSettings::draft2020_12().for_serialize();
    let schema = settings.into_generator().into_root_schema_for::<T>();
    serde_json::to_string_pretty(&schema).expect("a schema is JSON") + "\n"
}

/// Asserts that a file in `docs` has the given contents. Rewrites the file instead if `UPDATE_DOCS` is set.
pub fn assert_up_to_date(name: &str, text: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs").join(name);
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(&path, text).expect("docs is writable");
    }
    let contents = std::fs::read_to_string(&path).unwrap_or_default();
    assert!(contents == text, "docs/{name} is out of date; run this test with UPDATE_DOCS=1 to regenerate it");
}
