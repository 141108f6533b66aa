//! `cargo test` must be able to reuse everything that `cargo run` has built.

use std::collections::BTreeSet;
use std::process::Command;

use crate::common::limited::run_limited;
use crate::common::root;

/// Returns the packages that some kinds of dependencies reach, each with its version and its features.
fn packages(kinds: &str) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(root()).args(["tree", "--frozen", "--color=never", "--prefix=none", "--format={p} {f}"]);
    cargo.args(["--edges", kinds]);
    let outcome = run_limited(cargo, "");
    assert_eq!(outcome.status, 0, "{}", outcome.notes);
    outcome.output.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

#[test]
fn the_tests_add_no_feature_to_a_dependency_of_the_program() {
    let changed = &packages("normal,build") - &packages("normal,build,dev");
    assert!(changed.is_empty(), "enable the further features of these packages in Cargo.toml: {changed:#?}");
}
