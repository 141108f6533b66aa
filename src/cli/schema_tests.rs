//! Generates the schema of the configuration file from its types, and checks that both accept the same settings.

use std::borrow::Cow;

use camfort_diagnostics::Level;
use camfort_diagnostics::documented::assert_up_to_date;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

use super::choices::Choice;
use super::config::Config;
use super::config_values::{EnumValue, Kind, LineLength, Located, value_names};
use crate::RULES;

impl<T: JsonSchema> JsonSchema for Located<T> {
    fn inline_schema() -> bool {
        T::inline_schema()
    }

    fn schema_name() -> Cow<'static, str> {
        T::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        T::json_schema(generator)
    }
}

impl<T: Choice> JsonSchema for EnumValue<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Choice".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "enum": value_names::<T>() })
    }
}

impl JsonSchema for LineLength {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "LineLength".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "anyOf": [{ "type": "integer", "minimum": 7 }, { "enum": ["auto", "none"] }] })
    }
}

impl JsonSchema for Kind {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Kind".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "enum": Kind::VALUES })
    }
}

/// Returns the JSON Schema of a `rules` table. It accepts rule codes and names in any letter case, and editors offer
/// the standard spellings as completions.
pub(super) fn rules_schema(generator: &mut SchemaGenerator) -> Schema {
    let level = EnumValue::<Level>::json_schema(generator);
    let names = RULES.codes_and_names();
    let properties: serde_json::Map<String, serde_json::Value> =
        names.iter().map(|name| ((*name).to_owned(), level.clone().to_value())).collect();
    json_schema!({ "type": "object", "properties": properties, "additionalProperties": false })
}

mod long {
    use super::*;

    fn schema() -> serde_json::Value {
        schemars::schema_for!(Config).to_value()
    }

    #[test]
    fn the_documented_schema_of_the_configuration_is_that_of_its_types() {
        let text = serde_json::to_string_pretty(&schema()).expect("a schema is JSON");
        assert_up_to_date("schemas/camfort.schema.json", &(text + "\n"));
    }

    /// A configuration that sets every key to a valid value.
    const VALID_CONFIG: &str = r#"
form = "fixed"
fixed-line-length = 132
default-real = 8
default-double = 16
default-integer = 4
preprocessed = true
openmp = true
saved-locals = true
d-lines = true
openacc = false
include-paths = ["include"]
defines = ["MPI", "N=3"]
compile-commands = "none"
baseline = "known.txt"
branches = "primary"
max-configurations = 4
exclude = ["vendor", "src/gen/**"]
require = true
paper = true
regions = true
schemes = false
format = "concise"

[rules]
S011 = "warning"
module-not-found = "off"

[[files]]
glob = "old/**"
form = "free"
fixed-line-length = "none"
default-real = 4
default-double = 8
default-integer = 8
preprocessed = false
openmp = false
openacc = true
types = ["MYREAL"]
defines = ["OLD"]
rules = { S010 = "off" }
preprocess = "fypp -n"

[requires]
fatal = ["endrun", "mom_error(level = FATAL)"]

[guard]
assume = ["dzi == 1/dz"]

[facts]
assume = ["halo >= 1"]

[inputs]
"run.nml" = "src/"
"10=grades.txt" = "src/grades.f90"
"#;

    /// Configuration lines that each contain one mistake.
    const INVALID_LINES: [&str; 17] = [
        "frm = \"fixed\"",
        "form = \"fix\"",
        "form = 1",
        "fixed-line-length = 6",
        "fixed-line-length = \"all\"",
        "include-paths = \"include\"",
        "defines = [1]",
        "paper = \"yes\"",
        "rules.S999 = \"off\"",
        "rules.S010 = \"fatal\"",
        "files = [{ form = \"free\" }]",
        "files = [{ glob = \"a\", frm = \"free\" }]",
        "files = [{ glob = \"a\", rules = { S010 = \"fatal\" } }]",
        "require = \"everything\"",
        "requires = { fatl = [] }",
        "requires = { fatal = \"endrun\" }",
        "inputs = { \"run.nml\" = 1 }",
    ];

    #[test]
    fn program_and_schema_accept_the_same_settings() {
        let validator = jsonschema::validator_for(&schema()).expect("a schema");
        let valid = |text: &str| {
            let table: toml::Table = text.parse().expect("TOML");
            validator.is_valid(&serde_json::to_value(table).expect("JSON"))
        };
        assert!(valid(VALID_CONFIG));
        let config: Config = toml::from_str(VALID_CONFIG).expect("right");
        let key_count = schema()["properties"].as_object().expect("an object").len();
        let table: toml::Table = VALID_CONFIG.parse().expect("TOML");
        assert_eq!(table.len(), key_count, "every key is tried");
        assert_eq!((config.rules.len(), config.files.len()), (2, 1));
        for line in INVALID_LINES {
            assert!(!valid(line), "{line}");
            let read = toml::from_str::<Config>(line);
            // Names of rules are looked up later.
            assert!(read.is_err() || line.contains("S999"), "{line}");
        }
    }
}
