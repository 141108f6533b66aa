//! The inputs in `tests/fixtures/safety/former_failures`, on which the program once failed.

use std::path::Path;

use libtest_mimic::Trial;

use crate::common::Folder;
use crate::common::fixtures::{entries, fixture};
use crate::common::robust::{run, run_command};
use crate::trial_for_each;

pub fn trials() -> Vec<Trial> {
    trial_for_each(entries(&fixture("safety/former_failures")), is_survived)
}

fn is_survived(fixture: &Path) {
    // In its own place, the fixture would have the whole repository as its project.
    let folder = Folder::with(&[]);
    let path = &folder.path(fixture.file_name().unwrap().to_str().unwrap());
    std::fs::copy(fixture, path).unwrap();

    run_command(&["inputs"], path);
    run_command(&["requires"], path);
    run_command(&["shapes", "--possible"], path);
    let printed = run(path);
    let operator = match path.file_stem().and_then(|stem| stem.to_str()) {
        Some("nul_bytes" | "circular_modules") => "2*interp",
        Some("self_include" | "recursive_macro") => "diff",
        _ => return,
    };
    assert!(printed.contains(&format!("stencil {operator}(dim=1, at=-1/2) :: a")), "{printed}");
}
