//! Compares `inputs` with real runs. gfortran compiles random programs with loops, jumps and calls between their READs,
//! and runs them on random data. If `inputs` reports an error, the program must fail. Data on which the program
//! succeeds is cut to the lines that it needs, which exposes a plan that reads one record too many or too few.
//!
//! `CAMFORT_INPUTS=N` tries N programs, and `CAMFORT_SEED=N` sets the first seed.
#![allow(clippy::print_stderr, reason = "the figures are a result of their own")]

mod generate;

use super::data_random::Random;
use crate::common::{Folder, compiled_with_checks, sample_size, setting};

/// The number of data files for each program.
const DATA_FILES: usize = 6;

#[test]
fn errors_in_data_make_random_programs_fail() {
    let (first, program_count) =
        (setting("CAMFORT_SEED").unwrap_or(0), setting("CAMFORT_INPUTS").unwrap_or(sample_size(10, 100)));
    let (mut passing_runs, mut failing_runs, mut detected_failures, mut false_alarms) = (0, 0, 0, Vec::new());
    for seed in first..first + program_count {
        let mut random = Random::new(seed);
        let source = generate::program(&mut random);
        let folder = Folder::with(&[("main.f90", &source)]);
        let program = compiled_with_checks(&source, &folder.path(".")).unwrap_or_else(|errors| panic!("{errors}"));
        let fails_on = |lines: &[String]| {
            std::fs::write(folder.path("data"), lines.concat()).unwrap();
            !folder.external_command(&program).output().unwrap().status.success()
        };
        for _ in 0..DATA_FILES {
            let mut lines = generate::data(&mut random);
            if !fails_on(&lines) {
                let lengths: Vec<usize> = (0..lines.len()).collect();
                lines.truncate(lengths.partition_point(|&length| fails_on(&lines[..length])));
            }
            let has_failed = fails_on(&lines);
            let outcome = folder.run(&["inputs", "-v", "--format=concise", "--check=data", "main.f90"]);
            let has_errors = outcome.status == 1;
            passing_runs += usize::from(!has_failed);
            failing_runs += usize::from(has_failed);
            detected_failures += usize::from(has_failed && has_errors);
            let report = outcome.output + &outcome.notes;
            if !has_failed && (has_errors || report.contains("I004")) || report.contains("internal error") {
                false_alarms.push(format!("== seed {seed}\n{source}--\n{}--\n{report}", lines.concat()));
                break;
            }
        }
    }
    eprintln!("{passing_runs} runs pass, {failing_runs} fail; {detected_failures} of these are found");
    assert!(
        false_alarms.is_empty(),
        "{} programs with errors that are none\n{}",
        false_alarms.len(),
        false_alarms.concat()
    );
    assert!(passing_runs >= failing_runs / 2, "only {passing_runs} runs pass: they say little");
    assert!(detected_failures * 2 >= failing_runs, "only {detected_failures} of {failing_runs} failures are found");
}
