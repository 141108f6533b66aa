//! One test for each fixture, named after its path in `tests/fixtures`: `cargo test --test dynamic results/`.
#![allow(unreachable_pub, reason = "a test program exports nothing")]
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

#[path = "../common/mod.rs"]
mod common;

mod changes;
mod equality;
mod infer_fixtures;
mod inputs;
mod marked;
mod parse_cases;
mod requires;
mod requires_running;
mod results;
mod robust;
mod slips;
mod survey;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use libtest_mimic::{Arguments, Trial};

fn main() -> ExitCode {
    let groups = [
        changes::trials(),
        equality::trials(),
        infer_fixtures::trials(),
        inputs::trials(),
        marked::trials(),
        parse_cases::trials(),
        requires::trials(),
        requires_running::trials(),
        results::trials(),
        robust::trials(),
        slips::trials(),
        survey::trials(),
    ];
    libtest_mimic::run(&Arguments::from_args(), groups.into_iter().flatten().collect()).exit_code()
}

/// Returns a test that fails by panicking.
fn trial(name: impl Into<String>, test: impl FnOnce() + Send + 'static) -> Trial {
    Trial::test(name, || {
        test();
        Ok(())
    })
}

/// Returns a test for each of some fixtures, of which there must be at least one.
#[track_caller]
fn trial_for_each(fixtures: Vec<PathBuf>, test: fn(&Path)) -> Vec<Trial> {
    assert!(!fixtures.is_empty(), "the fixtures are missing");
    fixtures.into_iter().map(|path| trial(fixture_name(&path), move || test(&path))).collect()
}

fn fixture_name(path: &Path) -> String {
    path.strip_prefix(common::fixtures::fixture("")).unwrap().display().to_string()
}
