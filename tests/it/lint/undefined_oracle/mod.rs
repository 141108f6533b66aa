//! The U rules against programs that run. gfortran fills the real variables of random programs with signalling NaNs,
//! so that any arithmetic on an undefined value stops the program.
//!
//! - A statement with an error or a U001 warning must stop the program whenever it is executed.
//! - A statement with a U002 warning must stop the program before the program ends, if it is executed at all.
//!
//! `CAMFORT_UNDEFINED=N` tries N programs, and `CAMFORT_SEED=N` begins with another one.
#![allow(clippy::print_stdout, reason = "the figures are a result of their own")]

mod generate;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::ops::Range;
use std::process::Command;

use crate::common::{Folder, sample_size, setting};
use generate::{RandomProgram, SUPPORT};

/// The number of programs that are compiled together.
const BATCH: u64 = 100;

/// The two sizes and the two options of each run. The sizes exceed the least extent that U002 assumes.
const INPUTS: [&str; 4] = ["9 8 T T", "8 10 T F", "11 9 F T", "8 8 F F"];

/// The observations of one run.
struct Trace {
    /// The lines that were executed to their end.
    completed: BTreeSet<u64>,
    /// The line at which the program was stopped.
    stopped: Option<u64>,
}

#[derive(Default)]
struct Figures {
    /// For each rule, the number of findings at which a run stopped.
    confirmed: BTreeMap<String, u64>,
    /// The statements at which a run stopped, and those among them with a finding of any severity.
    stopping: u64,
    reported: u64,
    disagreements: Vec<String>,
}

#[test]
fn undefined_values_stop_random_programs() {
    let (first, count) =
        (setting("CAMFORT_SEED").unwrap_or(0), setting("CAMFORT_UNDEFINED").unwrap_or(sample_size(10, BATCH)));
    let mut figures = Figures::default();
    for start in (first..first + count).step_by(BATCH as usize) {
        try_batch(start..(start + BATCH).min(first + count), &mut figures);
    }
    let Figures { confirmed, stopping, reported, disagreements } = figures;
    println!("{count} programs stop at {stopping} statements, {reported} of them reported; confirmed: {confirmed:?}");
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n\n"));
    if count >= BATCH {
        for code in ["U001", "U002", "U004"] {
            assert!(
                confirmed.contains_key(code),
                "no run confirms a finding of {code}, so the test says nothing about it"
            );
        }
    }
}

fn try_batch(seeds: Range<u64>, figures: &mut Figures) {
    let programs: Vec<RandomProgram> = seeds.map(RandomProgram::new).collect();
    let files: Vec<(String, String)> =
        programs.iter().map(|program| (format!("{}.f90", program.name), program.text())).collect();
    let folder = Folder::with(&files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect::<Vec<_>>());
    let report = folder.run(&["lint", "--select", "U", "--format", "json", "."]).output;
    let report: serde_json::Value = serde_json::from_str(&report).unwrap();
    compile(&programs, &folder);
    for (program, (file, text)) in programs.iter().zip(&files) {
        let traces = INPUTS.map(|input| run(&folder, &program.name, input));
        let stops: BTreeSet<u64> = traces.iter().filter_map(|trace| trace.stopped).collect();
        let mut reported = BTreeSet::new();
        let is_in_file = |finding: &&serde_json::Value| finding["path"].as_str().unwrap().ends_with(file);
        for finding in report["findings"].as_array().unwrap().iter().filter(is_in_file) {
            let (code, line) = (finding["code"].as_str().unwrap(), finding["span"]["start"]["line"].as_u64().unwrap());
            reported.insert(line);
            if finding["severity"] == "note" {
                continue;
            }
            let refutes =
                |trace: &Trace| trace.completed.contains(&line) && (code != "U002" || trace.stopped.is_none());
            if let Some(index) = traces.iter().position(refutes) {
                let (message, input) = (&finding["message"], INPUTS[index]);
                figures.disagreements.push(format!("{file}:{line}: {code} {message}, but not for {input}:\n{text}"));
            } else if stops.contains(&line) {
                *figures.confirmed.entry(code.to_owned()).or_default() += 1;
            }
        }
        figures.stopping += stops.len() as u64;
        figures.reported += stops.intersection(&reported).count() as u64;
    }
}

/// Builds one executable that runs the program named by its first argument.
fn compile(programs: &[RandomProgram], folder: &Folder) {
    let mut source = SUPPORT.to_owned();
    let (mut uses, mut calls) = (String::new(), String::new());
    for program in programs {
        let name = &program.name;
        source += &program.traced_text();
        writeln!(uses, "use {name}_module, only: {name}").unwrap();
        writeln!(calls, "if (name == '{name}') call {name}(n, m, p, q)").unwrap();
    }
    let input = "call get_command_argument(1, name)\ncall get_command_argument(2, text)\nread (text, *) n, m, p, q";
    write!(source, "program oracle\n{uses}character(40) :: name, text\nlogical :: p, q\n{input}\n{calls}end\n")
        .unwrap();
    std::fs::write(folder.path("all.f90"), source).unwrap();
    let options = ["-O0", "-w", "-fcheck=all", "-fno-backtrace", "-finit-real=snan", "-ffpe-trap=invalid"];
    let mut command = Command::new("gfortran");
    let compiled = command.args(options).args(["all.f90", "-o", "all"]).current_dir(folder.path("")).output().unwrap();
    assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
}

fn run(folder: &Folder, name: &str, input: &str) -> Trace {
    let output = folder.external_command(folder.path("all")).args([name, input]).output().unwrap();
    let text = String::from_utf8_lossy(&output.stderr);
    let lines = |prefix: &'static str| text.lines().filter_map(move |line| line.strip_prefix(prefix)?.parse().ok());
    Trace {
        completed: lines("end ").collect(),
        stopped: if output.status.success() { None } else { lines("begin ").next_back() },
    }
}
