//! A name in the interface of a release may go only with an upgrade step of a later version in the changelog.
//!
//! The present names come from the help, the registry of rules and the JSON Schemas in `docs`. The long tests check
//! that those schemas agree with the program.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use regex::Regex;
use serde::Deserialize;
use serde_json::Value;

use super::RELEASES;
use crate::common::fixtures::fixture;
use crate::common::{Folder, root};

type Names = BTreeSet<String>;

/// The names that users of a release can depend on.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Interface {
    /// The codes and the names of the rules.
    rules: Names,
    /// The options of each command with their values, such as `--format` and `--format=json`.
    commands: BTreeMap<String, Names>,
    /// The keys or fields of each schema with their parents and values, such as `files.form` and `files.form=free`.
    schemas: BTreeMap<String, Names>,
}

/// Returns the names that the program no longer has, and that no upgrade step gives.
///
/// A step may give an option with its command, as in `guard --base`, or alone if it concerns all commands.
fn unannounced_removals(released: &Interface, announced: &Names) -> Vec<String> {
    let is_gone = |name: &String, present: &Names| !present.contains(name) && !announced.contains(name);
    let rules = Names::from_iter(camfort_rs::RULES.codes_and_names().into_iter().map(str::to_owned));
    let mut removals = Vec::from_iter(released.rules.iter().filter(|rule| is_gone(rule, &rules)).cloned());

    let folder = Folder::with(&[]);
    for (command, options) in &released.commands {
        let help = folder.run(&Vec::from_iter(command.split_whitespace().chain(["--help"])));
        if help.status != 0 {
            removals.push(command.clone());
            continue;
        }
        let present = options_in_help(&help.output);
        let gone = options.iter().filter(|option| is_gone(option, &present));
        removals.extend(gone.map(|option| format!("{command} {option}")));
    }

    for (schema, fields) in &released.schemas {
        let present = fields_in_schema(schema);
        removals.extend(fields.iter().filter(|field| is_gone(field, &present)).cloned());
    }
    removals.retain(|name| !announced.contains(name));
    removals
}

/// Returns the options that a help text lists, and their values. The values of a positional argument stand alone.
fn options_in_help(help: &str) -> Names {
    // An entry starts with a line such as `  -o, --output-file <FILE>`. Its description is indented further.
    let entry = Regex::new(r"(?m)^(?:  |      )([-<\[]\S*(?: \S+)*)(.*(?:\n(?: {7}.*)?$)*)").unwrap();
    let spelling = Regex::new(r"(?:^|, )(-[\w-]+)").unwrap();
    let placeholder = Regex::new(r"<(.*)>").unwrap();
    let value_list = Regex::new(r"(?m)\[possible\s+values:([^\]]*)\]|^ +- ([\w-]+)").unwrap();
    let value = Regex::new(r"\b[a-z][a-z-]*").unwrap();

    let mut names = Names::new();
    for (_, [usage, description]) in entry.captures_iter(help).map(|found| found.extract()) {
        let spellings = Vec::from_iter(spelling.captures_iter(usage).map(|found| found[1].to_owned()));
        let prefix = spellings.last().map_or(String::new(), |option| format!("{option}="));
        names.extend(spellings);
        for list in placeholder.captures_iter(usage).chain(value_list.captures_iter(description)) {
            let (_, [values]) = list.extract();
            names.extend(value.find_iter(values).map(|value| format!("{prefix}{}", value.as_str())));
        }
    }
    names
}

/// Returns the fields of a schema in `docs`, and their values.
///
/// A field is named by its parent and itself. Whole paths would be endless, because some records are recursive.
fn fields_in_schema(name: &str) -> Names {
    let text = fs::read_to_string(root().join(format!("docs/schemas/{name}.schema.json"))).unwrap();
    let schema: Value = serde_json::from_str(&text).unwrap();

    let mut names = Names::new();
    let mut followed_references = BTreeSet::new();
    let mut pending = vec![(String::new(), &schema)];
    while let Some((field, node)) = pending.pop() {
        if let Some(reference) = node["$ref"].as_str()
            && followed_references.insert((field.clone(), reference))
        {
            pending.push((field.clone(), schema.pointer(reference.trim_start_matches('#')).unwrap()));
        }

        let lists = ["anyOf", "oneOf", "allOf", "prefixItems"].into_iter().filter_map(|key| node[key].as_array());
        let elements = ["items", "additionalProperties"].into_iter().filter_map(|key| node.get(key));
        pending.extend(lists.flatten().chain(elements).map(|part| (field.clone(), part)));

        let values = node["enum"].as_array().into_iter().flatten().chain(node.get("const"));
        names.extend(values.filter_map(Value::as_str).map(|value| format!("{field}={value}")));

        let parent = field.rsplit('.').next().unwrap();
        for (key, property) in node["properties"].as_object().into_iter().flatten() {
            let child = if parent.is_empty() { key.clone() } else { format!("{parent}.{key}") };
            names.insert(child.clone());
            pending.push((child, property));
        }
    }
    names
}

/// Returns the code spans in the upgrade steps of the versions after a release.
fn names_in_upgrade_steps(changelog: &str, release: &str) -> Names {
    let (later_versions, _) =
        changelog.split_once(&format!("\n## {release}\n")).expect("the changelog lists the release");
    let steps = later_versions.split("\n#").filter_map(|section| section.strip_prefix("## Upgrading\n"));
    steps.flat_map(|text| text.split('`').skip(1).step_by(2)).map(str::to_owned).collect()
}

#[test]
fn every_name_of_a_release_exists_or_has_an_upgrade_step() {
    let changelog = fs::read_to_string(root().join("CHANGELOG.md")).unwrap();
    for release in RELEASES {
        let interface = fs::read_to_string(fixture("released").join(release).join("interface.toml")).unwrap();
        let announced = names_in_upgrade_steps(&changelog, release);
        let removals = unannounced_removals(&toml::from_str(&interface).unwrap(), &announced);
        assert!(
            removals.is_empty(),
            "restore these names of {release}, or give them under \"Upgrading\" in CHANGELOG.md: {removals:#?}"
        );
    }
}

#[test]
fn a_removal_is_found_unless_a_later_upgrade_step_names_it() {
    let released = r#"
        rules = ["S010", "Z001", "Z002"]
        commands.gone = []
        commands.guard = ["--base", "--since", "--old", "--older", "--format=json", "--format=yaml"]
        schemas.camfort = ["files.defines", "files.define"]
        schemas.check = ["findings.code", "span.code", "findings.severity=fatal"]
    "#;
    let changelog = "\n## 0.2.0\n### Gains\n`Z001`\n### Upgrading\n`Z002`, `guard --old`, `--older`, `lint --since`\
                     \n## 0.1.0\n### Upgrading\n`guard --since`\n";
    assert_eq!(
        unannounced_removals(&toml::from_str(released).unwrap(), &names_in_upgrade_steps(changelog, "0.1.0")),
        [
            "Z001",
            "gone",
            "guard --format=yaml",
            "guard --since",
            "files.define",
            "findings.severity=fatal",
            "span.code"
        ]
    );
}

#[test]
fn the_changelog_lists_the_present_version_and_all_releases() {
    let changelog = fs::read_to_string(root().join("CHANGELOG.md")).unwrap();
    let versions = Vec::from_iter(changelog.lines().filter_map(|line| line.strip_prefix("## ")));
    let releases = RELEASES.into_iter().rev();
    assert_eq!(versions, Vec::from_iter([env!("CARGO_PKG_VERSION")].into_iter().chain(releases)));
}
