//! Each step of the crates `guard` and `equivalence` imports only the steps before it, so the imports between their
//! folders have no cycle.

use std::path::Path;

/// The folders and top-level files of `src/guard`, in the order that its `lib.rs` documents.
const STEPS: [&str; 19] = [
    "rules",
    "base",
    "message",
    "snapshot",
    "record",
    "align",
    "influence",
    "layout",
    "footprint",
    "compare",
    "account",
    "other_edits",
    "comments",
    "rewrite",
    "findings",
    "plan",
    "scope",
    "index_changes",
    "pairing",
];

#[test]
fn steps_import_only_earlier_steps() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/guard");
    let mut faults = Vec::new();
    for entry in walkdir::WalkDir::new(&root).sort_by_file_name() {
        let path = entry.unwrap().into_path();
        let name = path.strip_prefix(&root).unwrap().to_string_lossy().replace('\\', "/");
        let Some(module) = name.strip_suffix(".rs").filter(|stem| !["lib", "tests"].contains(stem)) else {
            continue;
        };
        let modules: Vec<&str> = module.trim_end_matches("/mod").split('/').collect();
        let position = STEPS.iter().position(|&step| step == modules[0]).expect("every step is in `STEPS`");
        let is_allowed = |import: &str| {
            let step = import.split(|character: char| !character.is_alphanumeric() && character != '_').next();
            step.is_some_and(|step| STEPS[..=position].contains(&step))
        };
        // An import from another step must start with `crate::`, so `super::` must not reach the root of the crate.
        let path_to_root = "super::".repeat(modules.len());
        let text = std::fs::read_to_string(&path).unwrap();
        let lines = text.lines().map(str::trim_start).take_while(|&line| line != "mod tests {");
        for line in lines.filter(|line| !line.starts_with("//")) {
            if line.contains(&path_to_root) || !line.split("crate::").skip(1).all(is_allowed) {
                faults.push(format!("{name}: {line}"));
            }
        }
    }
    assert!(faults.is_empty(), "import only earlier steps, as `crate::step::...`:\n{}", faults.join("\n"));
}

/// The folders of `src/equivalence`, in the order that its `lib.rs` documents.
const EQUIVALENCE_STEPS: [&str; 11] = [
    "term",
    "changes",
    "equality",
    "selection",
    "coverage",
    "runs",
    "evidence",
    "search",
    "verdict",
    "acceptance",
    "account",
];

#[test]
fn steps_of_equivalence_import_no_later_step() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/equivalence");
    for entry in walkdir::WalkDir::new(&root) {
        let path = entry.unwrap().into_path();
        let name = path.strip_prefix(&root).unwrap().to_string_lossy().replace('\\', "/");
        if !name.ends_with(".rs") || name == "lib.rs" {
            continue;
        }
        // All steps share the files beside the folders, so these import no step.
        let first_forbidden = name.split_once('/').map_or(0, |(folder, _)| {
            1 + EQUIVALENCE_STEPS
                .iter()
                .position(|&step| step == folder)
                .expect("every folder is in `EQUIVALENCE_STEPS`")
        });
        let text = std::fs::read_to_string(&path).unwrap();
        for step in &EQUIVALENCE_STEPS[first_forbidden..] {
            for import in [format!("crate::{step}"), format!("super::{step}")] {
                assert!(!text.contains(&import), "{name} imports the later step `{step}`");
            }
        }
    }
}
