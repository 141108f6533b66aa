//! The cases for `guard` in `tests/fixtures/guard/changes`. The README in that folder explains their format.

use std::fs;
use std::path::Path;

use libtest_mimic::Trial;

use crate::common::Folder;
use crate::common::fixtures::{fixture, folders_in, read_files};
use crate::common::guarded::{
    OPENING, checked_output, compiled_output, guard, is_error_or_review, output_of_build, program_versions, status_of,
    version,
};
use crate::{has_long_runs, trial, trial_for_each, trial_name};

const COMMAND: [&str; 6] = ["guard", "--base", "old", "new", "--format", "concise"];

pub fn trials() -> Vec<Trial> {
    let tables = [
        table("edits.txt", |case| assert_lines(case, &[], |line| line.contains(" G008 ") || line.contains(" G009 "))),
        table("copies.txt", |case| assert_lines(case, &[], |line| line.contains(" G0"))),
        table("layouts.txt", |case| assert_lines(case, &["--verbose"], is_layout_fault)),
        table("dimensions.txt", |case| assert_lines(case, &[], is_layout_fault)),
        table("values.txt", |case| assert_lines(case, &[], is_layout_fault)),
        table("repairs.txt", |case| assert_lines(case, &["--fix", "--fix-code", "--verbose"], is_repair_or_fault)),
        oracle_table("moves.txt", agrees_with_the_compiled_programs),
        oracle_table("finished.txt", passes_only_if_finished),
        table("migration.txt", is_repaired_in_one_run),
        table("ranks.txt", has_the_expected_errors),
        table("storage.txt", has_the_expected_errors),
        table("calls.txt", has_the_expected_errors),
        table("shifts.txt", is_shifted_or_explained),
        table("strides.txt", has_the_expected_errors),
        oracle_table("sections.txt", passes_only_if_finished),
        table("overruns.txt", has_the_expected_errors),
        table("unknowns.txt", has_its_verdict_in_both_modes),
        oracle_table("declarations.txt", passes_only_the_right_version),
    ];
    let mut trials = trial_for_each(folders_in("guard/changes"), has_the_expected_output);
    trials.extend(tables.into_iter().flatten());
    trials
}

fn is_layout_fault(line: &str) -> bool {
    line.contains(" error: ") || line.contains(" warning: ") && line.contains(" G0")
}

fn is_repair_or_fault(line: &str) -> bool {
    line.starts_with('+') && !line.starts_with("+++") || line.contains(" error: ") || line.contains(" warning: ")
}

fn has_the_expected_output(case: &Path) {
    let files = read_files(case);
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));
    assert_eq!(folder.run(&COMMAND).output, folder.text("expected.txt").split_once('\n').unwrap().1);
}

fn table(name: &str, test: fn(&str)) -> Vec<Trial> {
    table_in("guard/changes", name, test)
}

/// Returns the tests of a table whose cases are judged by gfortran. All but a sample are long tests.
fn oracle_table(name: &str, test: fn(&str)) -> Vec<Trial> {
    sampled_table("guard/changes", name, 3, test)
}

/// Returns a test for each case of a table in a folder of fixtures, named after its title.
pub fn table_in(folder: &str, name: &str, test: fn(&str)) -> Vec<Trial> {
    sampled_table(folder, name, 1, test)
}

/// Returns the tests of a table. One case in `stride` is an ordinary test, and the others are long tests.
fn sampled_table(folder: &str, name: &str, stride: usize, test: fn(&str)) -> Vec<Trial> {
    let mut trials = Vec::new();
    for (index, case) in fs::read_to_string(fixture(folder).join(name)).unwrap().split("\n# ").enumerate() {
        let (title, lines) = case.trim_start_matches("# ").split_once('\n').unwrap();
        let lines = lines.to_owned();
        let name = trial_name(format!("{folder}/{name}: {title}"), index % stride != 0 || has_long_runs(case));
        trials.extend(name.map(|name| trial(name, move || test(&lines))));
    }
    trials
}

/// Returns the lines of a case that start with one of some signs, without that sign.
pub fn lines_with(case: &str, signs: &[char]) -> String {
    case.lines().filter_map(|line| line.strip_prefix(signs)).flat_map(|line| [line, "\n"]).collect()
}

/// Compares the lines of output that `is_result` accepts with the expected ones.
fn assert_lines(case: &str, options: &[&str], is_result: fn(&str) -> bool) {
    let [old, new] = ['-', '+'].map(|sign| format!("{OPENING}{}end subroutine\n", lines_with(case, &[' ', sign])));
    let outcome = Folder::with(&[("old/a.F90", &old), ("new/a.F90", &new)]).run(&[&COMMAND, options].concat());
    let report = format!("{case}\n{}{}", outcome.output, outcome.notes);
    assert!(outcome.notes.contains(" only the stencils") && !outcome.notes.contains("not be parsed"), "{report}");

    let actual = Vec::from_iter(outcome.output.lines().filter(|line| is_result(line)));
    let expected = lines_with(case, &['>']);
    assert_eq!(actual.len(), expected.lines().count(), "{report}");
    assert!(actual.iter().zip(expected.lines()).all(|(line, part)| line.contains(part.trim())), "{report}");
}

/// Compares the errors and reviews of plain `guard` on a whole program with the expected ones.
fn has_the_expected_errors(case: &str) {
    let folder = program_versions(&lines_with(case, &[' ', '-']), &lines_with(case, &[' ', '+']));
    let outcome = guard(&folder, &["--format", "concise"]);
    let report = format!("{case}\n{}{}", outcome.output, outcome.notes);

    let errors = Vec::from_iter(outcome.output.lines().filter(|line| is_error_or_review(line)));
    let expected = lines_with(case, &['>']);
    assert_eq!(errors.len(), expected.lines().count(), "{report}");
    assert!(errors.iter().zip(expected.lines()).all(|(line, part)| line.contains(part.trim())), "{report}");
    assert_eq!(outcome.status, status_of(&outcome.output), "{report}");
}

fn is_shifted_or_explained(case: &str) {
    let folder = program_versions(&lines_with(case, &[' ', '-']), &lines_with(case, &[' ', '+']));
    let outcome = guard(&folder, &["--fix", "--fix-code", "--verbose"]);
    let report = format!("{}{}", outcome.output, outcome.notes);
    let expected = lines_with(case, &['>']);
    assert!(expected.lines().all(|part| report.contains(part.trim())), "{report}");
    assert_eq!(outcome.status == 0, expected.starts_with(" +"), "{report}");
}

/// Apart from reviews, the gate must pass exactly if both versions print the same. `--fix-code` must restore the old
/// output if it leaves no error.
fn agrees_with_the_compiled_programs(case: &str) {
    let folder = program_versions(&lines_with(case, &[' ', '-']), &lines_with(case, &[' ', '+']));
    let expected = compiled_output(&folder, "old");
    let is_same = compiled_output(&folder, "new") == expected;
    let gate = guard(&folder, &["--same-results", "--ignore", "G004"]);
    assert!(
        if is_same { gate.status == 0 } else { matches!(gate.status, 1 | 3) },
        "{case}\n{}{}",
        gate.output,
        gate.notes
    );

    let is_repaired = guard(&folder, &[]).status != 0 && guard(&folder, &["--fix", "--fix-code"]).status == 0;
    assert_eq!(is_repaired, lines_with(case, &['>']).trim() == "repaired", "{case}");
    if is_repaired {
        assert_eq!(compiled_output(&folder, "new"), expected, "{case}");
    }
}

/// Plain `guard` must pass only a program that prints the old output, before and after `--fix-code`.
fn passes_only_if_finished(case: &str) {
    let folder = program_versions(&lines_with(case, &[' ', '-']), &lines_with(case, &[' ', '+']));
    let expected = checked_output(&folder, "old", "f*.f90").expect("the old version must run");
    let is_right = || checked_output(&folder, "new", "f*.f90").as_ref() == Some(&expected);
    let before = guard(&folder, &["--format", "concise"]);
    let report = format!("{}{}", before.output, before.notes);

    match lines_with(case, &['>']).trim() {
        "finished" => assert!(before.status == 0 && is_right(), "{report}"),
        "review" => assert!(before.status == 3 && is_right(), "{report}"),
        verdict => {
            assert!(matches!(before.status, 1 | 3) && (verdict == "repaired" || !is_right()), "{report}");
            let repair = guard(&folder, &["--fix", "--fix-code"]);
            let report = format!("{}{}", repair.output, repair.notes);
            assert_eq!(guard(&folder, &[]).status, repair.status, "{report}");
            assert!(if repair.status == 0 { is_right() } else { verdict == "unfinished" }, "{report}");
        }
    }
}

/// One run must do all that it can. Unless a use is left, the result must pass and print the old output.
fn is_repaired_in_one_run(case: &str) {
    let folder = program_versions(&lines_with(case, &[' ', '-']), &lines_with(case, &[' ', '+']));
    let expectations = lines_with(case, &['>']);
    let parts = |keyword| Vec::from_iter(expectations.lines().filter_map(|line| line.strip_prefix(keyword)));
    let mut options = vec!["--fix", "--fix-code", "--format", "concise"];
    options.extend(parts(" with ").into_iter().flat_map(str::split_whitespace));

    let repair = guard(&folder, &options);
    let text = folder.text("new/f0.f90");
    let report = format!("{text}{}{}", repair.output, repair.notes);
    let code = Vec::from_iter(text.replace('\n', "| ").split_whitespace().map(str::to_owned)).join(" ");
    parts(" has ").iter().for_each(|part| assert!(code.contains(part), "{part}\n{report}"));
    parts(" says ").iter().for_each(|part| assert!(report.contains(part), "{part}\n{report}"));
    let obstacles = parts(" left");
    obstacles.iter().for_each(|part| assert!(report.contains(&format!("No automatic fix:{part}")), "{report}"));

    assert_eq!(guard(&folder, &options).status, repair.status, "{report}");
    assert_eq!(folder.text("new/f0.f90"), text, "a second run must change nothing");
    let verdict = guard(&folder, &[]);
    let status = status_of(&repair.output);
    assert_eq!([repair.status, verdict.status], [status; 2], "{report}{}", verdict.output);
    assert_eq!(status == 0, obstacles.is_empty(), "{report}");
    if obstacles.is_empty() {
        let output = |side| checked_output(&folder, side, "-cpp f*.f90").unwrap_or_else(|| panic!("{side}: {report}"));
        assert_eq!(output("new"), output("old"), "{report}");
    }
}

fn passes_only_the_right_version(case: &str) {
    let choices = regex::Regex::new(r"\{(?<old>[^|]*)\|(?<right>[^|]*)\|(?<wrong>[^}]*)\}").unwrap();
    let mut files = Vec::new();
    for version in ["old", "right", "wrong"] {
        let program = choices.replace_all(case, format!("${version}"));
        let texts = program.split("! file ").skip(1).map(|file| file.split_once('\n').unwrap());
        let texts = texts.filter(|(_, text)| !text.trim().is_empty()).chain([("camfort.toml", "")]);
        files.extend(texts.map(|(name, text)| (format!("{version}/{name}"), format!("{text}\n"))));
    }
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));

    let build = format!("{} [0-9]*90", lines_with(case, &['>']).trim());
    let expected = output_of_build(&folder, "old", &build);
    for (version, statuses) in [("right", &[0][..]), ("wrong", &[1, 3])] {
        let gate = folder.run_in(version, &["guard", "--same-results", "--base", "../old"]);
        assert!(statuses.contains(&gate.status), "{version}\n{}{}", gate.output, gate.notes);
        assert_eq!(output_of_build(&folder, version, &build) == expected, gate.status == 0, "the output of {version}");
    }
}

/// Runs the gate with and without `=algebraic`.
fn has_its_verdict_in_both_modes(case: &str) {
    let (expected, code) = case.strip_prefix("> ").unwrap().split_once('\n').unwrap();
    let (verdict, words) = expected.split_once(": ").unwrap_or((expected, ""));
    let code = if code.starts_with("! file ") { code.to_owned() } else { format!("! file a.F90\n{code}") };
    let mut files = vec![("new/camfort.toml".to_owned(), String::new())];
    for (name, text) in code.split("! file ").skip(1).map(|file| file.split_once('\n').unwrap()) {
        files.extend([(format!("old/{name}"), version(text, 0)), (format!("new/{name}"), version(text, 1))]);
    }
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));

    let [exact, algebraic] = ["--same-results", "--same-results=algebraic"].map(|mode| guard(&folder, &[mode]));
    let statuses = match verdict {
        "pass" => [0, 0],
        "review" => [3, 3],
        "error" => [1, 1],
        "rounding" => [1, 0],
        "rounding and review" => [1, 3],
        other => panic!("'{other}' is not a verdict"),
    };
    let report = format!("{}{}{}", exact.output, algebraic.output, algebraic.notes);
    assert_eq!([exact.status, algebraic.status], statuses, "{report}");
    assert!(algebraic.output.contains(words), "{report}");
}
