//! Compiled mutants of the programs in `corpus` judge `guard --same-results`: a mutant that prints something else must
//! not pass.

use std::process::Command;

use regex::Regex;

use crate::common::random::Random;
use crate::common::{Folder, root, sample_size};

/// The programs, each with its files in the order of compilation, and those that are mutated. They have only counted
/// loops, and the mutated procedures take few steps.
const PROGRAMS: [(&[&str], &[&str]); 2] = [
    (
        &["channel/grid.f90", "channel/dynamics.f90", "channel/diffuse.f", "channel/channel.f90"],
        &["channel/dynamics.f90", "channel/diffuse.f"],
    ),
    (&["examples/thomas.f"], &["examples/thomas.f"]),
];

/// The kinds of mutation, each as a pattern in a statement and its replacement.
const MUTATIONS: [(&str, &str); 9] = [
    (r" \+ ", " - "),
    (r" - ", " + "),
    (r"(\w|\))\*(\w|\()", "$1/$2"),
    (r"\b([ijk])[-+]1\b", "$1"),
    (r"\b(\d)\.(\d)", "$1.3$2"),
    (r"\babs\(", "("),
    (r"\bmax\(", "min("),
    (r"(\bdo .*= *\w+),", "$1+1,"),
    (r"^( +)[a-z]\w*(\(.*\))? = [^&]*$", "${1}continue"),
];

/// Returns a source with one mutation of one kind, or `None` if the source has no place for it.
fn mutant(source: &str, (pattern, replacement): (&str, &str), random: &mut Random) -> Option<String> {
    let (pattern, statement) =
        (Regex::new(&format!("(?i){pattern}")).unwrap(), Regex::new(r"(?i)^ +(do |[a-z]\w*(\(.*\))? = )").unwrap());
    let mut lines = Vec::from_iter(source.lines().map(str::to_owned));
    let is_place = |&index: &usize| statement.is_match(&lines[index]) && pattern.is_match(&lines[index]);
    let places = Vec::from_iter((0..lines.len()).filter(is_place));
    let index = *places.get(random.below(places.len().max(1) as u64) as usize)?;
    lines[index] = pattern.replace(&lines[index], replacement).into_owned();
    Some(lines.join("\n") + "\n")
}

/// Returns the output of the program in a directory, or `None` if it does not compile.
fn output(folder: &Folder, directory: &str, files: &[&str]) -> Option<Vec<u8>> {
    let (directory, executable) = (folder.path(directory), folder.path("program"));
    let mut compile = Command::new("gfortran");
    compile.args(["-O0", "-w", "-fcheck=bounds", "-ffixed-line-length-none", "-o"]).arg(&executable).args(files);
    let is_built = compile.current_dir(directory).output().unwrap().status.success();
    is_built.then(|| folder.external_command(executable).output().unwrap().stdout)
}

#[test]
fn no_mutant_that_changes_the_output_is_the_same() {
    let (mut changed, mut caught) = (0, 0);
    for seed in 0..sample_size(5, 40) {
        let (random, (files, mutated_files)) = (&mut Random(seed), PROGRAMS[seed as usize % PROGRAMS.len()]);
        let (file, mutation) = (*random.pick(mutated_files), *random.pick(&MUTATIONS));
        let read = |file: &str| std::fs::read_to_string(root().join("corpus").join(file)).unwrap();
        let Some(mutated) = mutant(&read(file), mutation, random) else { continue };
        let sources = ["old", "new"].map(|side| files.iter().map(move |own| (format!("{side}/{own}"), read(own))));
        let sources = Vec::from_iter(sources.into_iter().flatten());
        let folder = Folder::with(&Vec::from_iter(sources.iter().map(|(path, text)| (path.as_str(), text.as_str()))));
        std::fs::write(folder.path(&format!("new/{file}")), &mutated).unwrap();
        let [old, new] = ["old", "new"].map(|side| output(&folder, side, files));
        assert!(old.is_some(), "{files:?} do not compile");
        if new.is_none() || new == old {
            continue;
        }
        let result = folder.run(&["guard", "--same-results", "--base", "old", "--format", "json", "new"]);
        let document: serde_json::Value = serde_json::from_str(&result.output).unwrap();
        let has = |verdict: &str| document["results"].as_array().unwrap().iter().any(|own| own["verdict"] == verdict);
        assert!(
            matches!(result.status, 1 | 3) && (has("differs") || has("not-compared")),
            "seed {seed}:\n{mutated}\n{document}"
        );
        (changed, caught) = (changed + 1, caught + u32::from(has("differs")));
    }
    // The test must not pass because nothing is compared.
    assert!(changed > 0 && 4 * caught >= 3 * changed, "{caught} of {changed} mutants differ");
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    #[test]
    fn no_mutant_of_a_declaration_that_changes_the_output_passes() {
        let folder = Folder::with(&[]);
        let mut command = folder.external_command("python3");
        command.current_dir(root()).args(["corpus/scripts/mutate_declarations.py", env!("CARGO_BIN_EXE_camfort-rs")]);
        command.args([
            "tests/fixtures/guard/declaration_mutants",
            "units.F90",
            "tanks.f90",
            "leaks.f90",
            "main.f90",
            "--count",
            "80",
        ]);
        let run = command.output().unwrap();
        assert!(run.status.success(), "{}", String::from_utf8_lossy(&[run.stdout, run.stderr].concat()));
    }
}
