//! Compares `inputs` with real runs. gfortran compiles random programs with loops, jumps and calls between their READs,
//! and runs them on random data. If `inputs` reports an error, the program must fail. Data on which the program
//! succeeds is cut to the lines that it needs, which exposes a plan that reads one record too many or too few.
//!
//! `CAMFORT_INPUTS=N` tries N programs, and `CAMFORT_SEED=N` sets the first seed.
#![allow(clippy::print_stderr, reason = "the figures are a result of their own")]

mod generate;

use std::process::Command;

use crate::common::{Folder, compiled_with_checks, round_size, setting};
use crate::data_random::Random;

/// The number of data files for each program.
const DATA_FILES: usize = 6;

pub fn errors_in_data_make_random_programs_fail() {
    let (first, programs) =
        (setting("CAMFORT_SEED").unwrap_or(0), setting("CAMFORT_INPUTS").unwrap_or(round_size(100)));
    let (mut passing, mut failing, mut found, mut wrong) = (0, 0, 0, Vec::new());
    for seed in first..first + programs {
        let mut random = Random::new(seed);
        let source = generate::program(&mut random);
        let folder = Folder::with(&[("main.f90", &source)]);
        let program = compiled_with_checks(&source, &folder.path(".")).unwrap_or_else(|said| panic!("{said}"));
        let fails = |lines: &[String]| {
            std::fs::write(folder.path("data"), lines.concat()).unwrap();
            !Command::new(&program).current_dir(folder.path(".")).output().unwrap().status.success()
        };
        for _ in 0..DATA_FILES {
            let mut lines = generate::data(&mut random);
            if !fails(&lines) {
                let lengths: Vec<usize> = (0..lines.len()).collect();
                lines.truncate(lengths.partition_point(|&length| fails(&lines[..length])));
            }
            let fails = fails(&lines);
            let checked = folder.run(&["inputs", "-v", "--format=concise", "--check=data", "main.f90"]);
            let has_errors = checked.status == 1;
            passing += usize::from(!fails);
            failing += usize::from(fails);
            found += usize::from(fails && has_errors);
            let told = checked.output + &checked.notes;
            if !fails && (has_errors || told.contains("I004")) || told.contains("internal error") {
                wrong.push(format!("== seed {seed}\n{source}--\n{}--\n{told}", lines.concat()));
                break;
            }
        }
    }
    eprintln!("{passing} runs pass, {failing} fail; {found} of these are found");
    assert!(wrong.is_empty(), "{} programs with errors that are none\n{}", wrong.len(), wrong.concat());
    assert!(passing >= failing / 2, "only {passing} runs pass: they say little");
    assert!(found * 2 >= failing, "only {found} of {failing} failures are found");
}
