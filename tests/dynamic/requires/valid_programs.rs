//! Checks that `requires` reports no failure in tests/fixtures/requires/valid_programs. gfortran confirms that these
//! self-testing programs end normally. Each represents a kind of program from the test suites of compilers.

use std::path::Path;

use libtest_mimic::Trial;

use crate::common::fixtures::fixture;
use crate::common::{Folder, compiled_with_checks, fortran_files};
use crate::trial_for_each;

pub fn trials() -> Vec<Trial> {
    trial_for_each(fortran_files(&fixture("requires/valid_programs")), a_program_that_runs_is_not_said_to_fail)
}

fn a_program_that_runs_is_not_said_to_fail(path: &Path) {
    let source = std::fs::read_to_string(path).expect("a fixture");
    let folder = Folder::with(&[("a.f90", &source)]);
    let outcome = folder.run(&["requires", "a.f90"]);
    let report = outcome.output + &outcome.notes;
    assert!(outcome.status == 0 && !report.contains("R002"), "{}: {report}", path.display());
    let program = compiled_with_checks(&source, &folder.path("")).expect("valid Fortran");
    assert!(folder.external_command(program).status().expect("a program").success(), "{}", path.display());
}
