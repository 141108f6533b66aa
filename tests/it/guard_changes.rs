//! Tests the changed reads and ranges that `guard` shows, and its repairs of stale uses. The README in
//! `tests/fixtures/changes` describes the cases.

use std::fs;

use crate::common::{Folder, Ran, git, root};

const OPENING: &str = "subroutine step(m, n, a, b, u, v, w)\nreal :: a(m,n), b(m,n), u(m), v(m), w(m)\n";

fn fixture(name: &str) -> String {
    fs::read_to_string(root().join("tests/fixtures/changes").join(name)).expect("part of the repository")
}

fn versions(case: &str, file: &str) -> Folder {
    let [old, new] = ["old", "new"].map(|side| (format!("{side}/{file}"), fixture(&format!("{case}/{side}/{file}"))));
    Folder::with(&[(&old.0, &old.1), (&new.0, &new.1)])
}

fn guard(folder: &Folder, format: &str, options: &[&str]) -> Ran {
    folder.run(&[&["guard", "--base", "old", "new", "--format", format], options].concat())
}

/// Runs each case of a table, and compares the lines of output that `is_result` accepts with the expected ones.
fn run_table(name: &str, options: &[&str], is_result: fn(&str) -> bool) {
    let mut failures = String::new();
    for case in fixture(name).split("\n# ") {
        let lines =
            |signs: [char; 2]| case.lines().skip(1).filter_map(|line| line.strip_prefix(signs)).collect::<Vec<_>>();
        let [old, new] = ['-', '+'].map(|sign| format!("{OPENING}{}\nend subroutine\n", lines([' ', sign]).join("\n")));
        let outcome = guard(&Folder::with(&[("old/a.F90", &old), ("new/a.F90", &new)]), "concise", options);
        let (actual, expected) =
            (Vec::from_iter(outcome.output.lines().filter(|line| is_result(line))), lines(['>'; 2]));
        let is_as_expected = actual.len() == expected.len()
            && actual.iter().zip(expected).all(|(line, part)| line.contains(part.trim()));
        if !is_as_expected || !outcome.notes.contains(" changed procedure") || outcome.notes.contains("not be parsed") {
            failures += &format!("{case}\n{}{}\n", outcome.output, outcome.notes);
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn slips_are_shown_and_refactorings_are_not() {
    for entry in
        fs::read_dir(root().join("tests/fixtures/changes")).unwrap().flatten().filter(|entry| entry.path().is_dir())
    {
        let case = entry.file_name().into_string().unwrap();
        let file = fs::read_dir(entry.path().join("new")).unwrap().next().unwrap().unwrap().file_name();
        let outcome = guard(&versions(&case, file.to_str().unwrap()), "concise", &[]);
        assert_eq!(outcome.output, fixture(&format!("{case}/expected.txt")).split_once('\n').unwrap().1, "{case}");
    }
}

#[test]
fn reads_and_ranges_are_compared_in_normal_form() {
    run_table("edits.txt", &[], |line| line.contains(" G008 ") || line.contains(" G009 "));
}

#[test]
fn each_copy_of_a_loop_is_compared_with_the_original() {
    run_table("copies.txt", &[], |line| line.contains(" G0"));
}

#[test]
fn every_use_of_a_changed_array_is_accounted_for() {
    run_table("layouts.txt", &[], |line| {
        line.contains(" error: ") || line.contains(" warning: ") && line.contains(" G0")
    });
}

#[test]
fn only_safe_repairs_are_applied() {
    run_table("repairs.txt", &["--fix", "--fix-code"], |line| {
        line.starts_with('+') && !line.starts_with("+++") || line.contains(" error: ") || line.contains(" warning: ")
    });
}

#[test]
fn every_format_shows_the_notes_by_default() {
    let folder = versions("promote_slip", "promote.f90");
    for format in ["full", "concise", "json", "jsonl", "sarif", "github", "gitlab", "junit", "html"] {
        let outcome = guard(&folder, format, &[]);
        let is_shown =
            outcome.output.contains("in place of") && outcome.output.contains("is written for a smaller range");
        assert!(is_shown && outcome.status == 0, "{format}: {}{}", outcome.output, outcome.notes);
    }
    assert_eq!(guard(&folder, "concise", &["--quiet"]).output, "");
}

#[test]
fn the_configuration_makes_the_notes_errors() {
    let folder = versions("offload_slip", "offload.f90");
    fs::write(folder.path("camfort.toml"), "[rules]\nrange-changed = \"error\"\n").unwrap();
    assert_eq!(guard(&folder, "concise", &["--config", "camfort.toml"]).status, 1);
}

#[test]
fn the_summary_states_the_assumptions_and_the_limits() {
    let notes = guard(&versions("interchange", "interchange.f90"), "concise", &[]).notes;
    assert!(notes.contains("'wet' is now 'moisture'") && notes.contains("pointwise formulas are not"), "{notes}");
}

#[test]
fn code_is_written_only_with_fix_and_fix_code() {
    let folder = versions("transposed_allocation", "a.f90");
    let original = folder.text("new/a.f90");
    assert_eq!(guard(&folder, "concise", &["--fix-code"]).status, 2);
    assert_eq!(guard(&folder, "concise", &["--fix"]).status, 1);
    let diff_run = guard(&folder, "concise", &["--diff", "--fix-code"]);
    assert!(diff_run.status == 1 && diff_run.output.contains("+        q(j,i) = i"), "{}", diff_run.output);
    assert_eq!(folder.text("new/a.f90"), original);
    let fixed = guard(&folder, "json", &["--fix", "--fix-code"]);
    assert!(fixed.status == 0 && fixed.output.starts_with('{'), "{}", fixed.output);
    assert_eq!(folder.text("new/a.f90"), original.replace("q(i,j)", "q(j,i)"));
}

#[test]
fn a_long_procedure_is_compared() {
    let [old, new] = ["u", "w"].map(|last| {
        let body: String = (0..2000).map(|k| format!("k = k*k; s = s + u({k}); v({k}) = {last}(k)\n")).collect();
        format!("{OPENING}{body}a(:,1) = {last}\nend\n")
    });
    let outcome = guard(&Folder::with(&[("old/a.f90", &old), ("new/a.f90", &new)]), "concise", &[]);
    assert!(outcome.output.contains("2003"), "{}", outcome.notes);
}

#[test]
fn an_unchanged_file_is_repaired_within_its_columns() {
    let long = format!("{:<68}Q(I)", "      Y =");
    let user = format!("      SUBROUTINE S\n      USE M\n      X = Q(I)\n{long}\n      END\n");
    let folder = Folder::with(&[("m.f90", "module m\nreal :: q(0:8)\nend module\n"), ("s.f", &user)]);
    for arguments in [&["init", "--quiet"][..], &["add", "."], &["commit", "--quiet", "--message", "Start"]] {
        git(&folder, ".", arguments, "");
    }
    fs::write(folder.path("m.f90"), "module m\nreal :: q(9)\nend module\n").unwrap();
    let outcome = folder.run(&["guard", "--base", "HEAD", "--fix", "--fix-code"]);
    assert!(
        outcome.status == 1 && outcome.notes.contains("1 is stale, 1 is up to date"),
        "{}{}",
        outcome.output,
        outcome.notes
    );
    assert_eq!(folder.text("s.f"), user.replacen("Q(I)", "Q(I+1)", 1));
}
