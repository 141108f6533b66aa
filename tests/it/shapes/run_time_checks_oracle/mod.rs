//! Compares `shapes` with real runs. gfortran compiles random programs with all run-time checks, and runs each with
//! several sizes.
//!
//! gfortran detects subscripts and sections that are out of bounds, and most shape mismatches. A *canary* before the
//! statement tests the remaining rules of the standard: the size of an explicit-shape argument, and the shape of
//! function results and array constructors. The test asserts:
//!
//! - If a statement *fails*, *contradicts*, or holds *only if* two unequal extents are equal, then its enclosing
//!   construct never completes with non-empty arrays.
//! - A program aborts only at a statement with an unproved check. If it aborts at a subscript, that check is unproved.
//! - An *unreachable* statement is never reached.
//!
//! A006 and A013 are not tested, because they do not abort a run. `CAMFORT_SHAPES=N` tries N programs, and
//! `CAMFORT_SEED=N` sets the first seed. `CAMFORT_SHOW=1` prints the programs that cause a disagreement.
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "the figures are a result of their own")]

mod arrays;
mod calls;
mod generate;
mod judge;
mod loops;
mod program;
mod run;
mod scope;
mod verdicts;

use crate::common::{sample_size, setting};
use generate::SIZES;
use judge::{Figures, judge};
use program::Program;
use run::{Compiled, Run};
use verdicts::{Verdicts, Word, verdicts};

/// The number of programs that are compiled together.
const TOGETHER: u64 = 20;

#[test]
fn what_is_said_of_shapes_is_what_happens() {
    let (first, programs) =
        (setting("CAMFORT_SEED").unwrap_or(0), setting("CAMFORT_SHAPES").unwrap_or(sample_size(5, 60)));
    let mut figures = Figures::default();
    for start in (first..first + programs).step_by(TOGETHER as usize) {
        together(start..(start + TOGETHER).min(first + programs), &mut figures);
    }
    print(&figures);
    assert!(figures.disagreements.is_empty(), "{}", figures.disagreements.join("\n\n"));
    let failing = figures.of.get(&Word::Fails).map_or(0, |count| count.aborted);
    assert!(failing as u64 * 10 >= programs, "only {failing} statements fail: the runs say little");
    assert!(figures.refused * 10 <= figures.programs, "{} programs are refused", figures.refused);
}

/// Tests one batch of programs.
fn together(seeds: std::ops::Range<u64>, figures: &mut Figures) {
    let mut subjects: Vec<(String, Program, Verdicts)> = seeds
        .map(|seed| {
            let name = format!("case{seed}");
            let program = generate::program(seed, &name);
            let verdicts = verdicts(&program.text(), &name);
            (name, program, verdicts)
        })
        .collect();
    let directory = tempfile::tempdir().expect("a directory for some files");
    let compiled = loop {
        let texts: Vec<(String, String)> = subjects
            .iter()
            .map(|(name, program, verdicts)| (name.clone(), program.probed(&verdicts.counting)))
            .collect();
        match Compiled::new(&texts, directory.path()) {
            Ok(compiled) => break compiled,
            Err((refused, errors)) => {
                assert!(!refused.is_empty(), "{errors}");
                if std::env::var_os("CAMFORT_SHOW").is_some() {
                    println!("{errors}");
                }
                figures.refused += refused.len();
                subjects.retain(|(name, ..)| !refused.contains(name));
            }
        }
    };
    for ((name, program, verdicts), number) in subjects.iter().zip(1..) {
        let runs: Vec<([i64; 4], Run)> =
            SIZES.into_iter().filter_map(|sizes| Some((sizes, compiled.run(number, sizes)?))).collect();
        let disagreements = judge(verdicts, &program.joined(), &runs, figures);
        if !disagreements.is_empty() {
            let mut text = format!("{name}:\n{}\n{}", disagreements.join("\n"), verdicts.told.join("\n"));
            if std::env::var_os("CAMFORT_SHOW").is_some() {
                for (line, number) in program.text().lines().zip(1..) {
                    text += &format!("\n{number:4} {line}");
                }
            }
            figures.disagreements.push(text);
        }
    }
}

fn print(figures: &Figures) {
    let Figures { programs, refused, runs, aborted_runs, of: counts_by_verdict, .. } = figures;
    println!("{programs} programs, {refused} refused; {runs} runs, {aborted_runs} of them aborted");
    println!("| verdict | statements | reached | aborted there |\n|---|---|---|---|");
    for (word, count) in counts_by_verdict {
        println!("| {word:?} | {} | {} | {} |", count.statements, count.reached, count.aborted);
    }
}
