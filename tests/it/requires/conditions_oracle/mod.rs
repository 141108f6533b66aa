//! Compares `requires` with real runs. gfortran compiles random programs that validate their input, and runs each with
//! several sets of values. The values arrive as arguments and module variables, or in a namelist. Each failing
//! statement prints its line. The test asserts:
//!
//! - If an exact requirement is false, the program fails.
//! - If the program fails at a location whose requirements are all exact, one of them is false.
//! - A call that is reported as always stopping the program does stop it.
//!
//! `CAMFORT_REQUIRES=N` tries N programs, and `CAMFORT_SEED=N` sets the first seed. `CAMFORT_SHOW=1` prints the
//! programs that cause a disagreement.
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "the figures are a result of their own")]

mod expressions;
mod generate;
mod judge;
mod program;
mod run;
mod statements;

use crate::common::evaluate::Environment;
use crate::common::random::Random;
use crate::common::{Folder, sample_size, setting};
use judge::{Figures, said};
use program::Program;
use serde_json::Value;

/// The number of programs that are compiled together.
const TOGETHER: u64 = 20;
/// The number of runs of each program.
const VALUES: usize = 8;
/// The setting that names the fatal procedures, whose source is not analysed.
const FATAL: &str = r#"requires.fatal = ["oracle_fatal", "oracle_report(2 = 3)"]"#;

#[test]
fn what_is_required_decides_whether_programs_fail() {
    let (first, programs) =
        (setting("CAMFORT_SEED").unwrap_or(0), setting("CAMFORT_REQUIRES").unwrap_or(sample_size(5, 60)));
    let mut figures = Figures::default();
    for start in (first..first + programs).step_by(TOGETHER as usize) {
        together(start..(start + TOGETHER).min(first + programs), &mut figures);
    }
    print(&figures);
    assert!(figures.disagreements.is_empty(), "{}", figures.disagreements.join("\n\n"));
    assert!(figures.failing * 5 >= figures.runs, "only {} runs fail: they say little", figures.failing);
    assert!(figures.found_at * 10 >= figures.failing * 7, "only {} failures are found", figures.found_at);
}

/// Tests one batch of programs.
fn together(seeds: std::ops::Range<u64>, figures: &mut Figures) {
    let programs: Vec<Program> = seeds.clone().map(|seed| generate::program(seed, &format!("case{seed}"))).collect();
    let texts: Vec<(String, String)> = programs.iter().map(|program| (program.file(), program.text())).collect();
    let files: Vec<(&str, &str)> = texts.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
    let folder = Folder::with(&files);
    let mut arguments = vec!["requires", "--format", "json", "--config", FATAL];
    arguments.extend(files.iter().map(|(name, _)| *name));
    let document: Value = serde_json::from_str(&folder.run(&arguments).output).unwrap();
    let executable = run::compile(&programs, &folder.path(".")).unwrap_or_else(|errors| panic!("{errors}"));
    for ((program, seed), number) in programs.iter().zip(seeds).zip(1..) {
        let report = said(&document, program);
        figures.count(&report);
        let mut random = Random(seed ^ 0x5DEE_CE66);
        let mut disagreements: Vec<String> = Vec::new();
        for _ in 0..VALUES {
            let (valuation, input) = program.valuation(&mut random);
            let environment = Environment::new(&program.described(), &valuation);
            let run = run::run(&executable, number, &input);
            let run_disagreements = figures.judge(&report, &environment, &run);
            disagreements.extend(
                run_disagreements
                    .into_iter()
                    .map(|disagreement| format!("{disagreement}\n  with {valuation}, it ended {:?}", run.end)),
            );
        }
        if !disagreements.is_empty() {
            figures.disagreements.push(format!(
                "{}:\n{}{}",
                program.name,
                disagreements.join("\n"),
                shown(program, report.procedure)
            ));
        }
    }
}

/// Formats a program and its requirements if `CAMFORT_SHOW` is set.
fn shown(program: &Program, procedure: &Value) -> String {
    let mut text = String::new();
    if std::env::var_os("CAMFORT_SHOW").is_some() {
        for requirement in procedure["requirements"].as_array().unwrap() {
            let word = if requirement["exact"] == true { "exact" } else { "approx." };
            text += &format!("\n  {}: {word} {}", requirement["at"]["line"], requirement["text"]);
        }
        for (line, number) in program.text().lines().zip(1..) {
            text += &format!("\n{number:4} {line}");
        }
    }
    text
}

fn print(figures: &Figures) {
    let Figures {
        programs,
        runs,
        other: inconclusive_runs,
        failing,
        broken,
        broken_failing,
        found_at: located_failures,
        ..
    } = figures;
    let (exact, approximate, undecided) = figures.requirements;
    println!("{programs} programs: {exact} exact requirements, {approximate} approximate, {undecided} undecided");
    println!("{runs} runs: {failing} fail, {inconclusive_runs} end in a way that says nothing");
    println!("an exact requirement is false in {broken}: {broken_failing} of these fail");
    println!("{located_failures} of {failing} failures break an exact requirement at their place");
    println!("only approximate ones are false in {}: {} of these fail", figures.approximate.0, figures.approximate.1);
    println!("{} runs reach a call that always fails", figures.certain);
}
