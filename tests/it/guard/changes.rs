//! Tests the changed reads and ranges that `guard` shows, and its repairs of stale uses. The README in
//! `tests/fixtures/guard/changes` describes the cases.

use std::fs;

use crate::common::{Folder, Ran, git, root};

fn fixture(name: &str) -> String {
    fs::read_to_string(root().join("tests/fixtures/guard/changes").join(name)).expect("part of the repository")
}

fn versions(case: &str, file: &str) -> Folder {
    let [old, new] = ["old", "new"].map(|side| (format!("{side}/{file}"), fixture(&format!("{case}/{side}/{file}"))));
    Folder::with(&[(&old.0, &old.1), (&new.0, &new.1)])
}

fn guard(folder: &Folder, format: &str, options: &[&str]) -> Ran {
    folder.run(&[&["guard", "--base", "old", "new", "--format", format], options].concat())
}

#[test]
fn every_format_shows_the_notes_by_default() {
    let folder = versions("promote_slip", "promote.f90");
    for format in ["full", "concise", "json", "jsonl", "sarif", "github", "gitlab", "junit", "html"] {
        let outcome = guard(&folder, format, &["--ignore", "U002"]);
        let is_shown =
            outcome.output.contains("in place of") && outcome.output.contains("is written for a smaller range");
        assert!(is_shown && outcome.status == 0, "{format}: {}{}", outcome.output, outcome.notes);
    }
    assert_eq!(guard(&folder, "concise", &["--quiet", "--ignore", "U002"]).output, "");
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
    assert!(notes.contains("'wet' is now 'moisture'") && notes.contains("only the stencils were compared"), "{notes}");
}

#[test]
fn code_is_written_only_with_fix_code() {
    let folder = versions("transposed_allocation", "a.f90");
    let original = folder.text("new/a.f90");
    assert_eq!(guard(&folder, "concise", &["--fix-code", "--write-baseline"]).status, 2);
    assert_eq!(guard(&folder, "concise", &["--fix"]).status, 1);
    let diff_run = guard(&folder, "concise", &["--diff", "--fix-code"]);
    assert!(diff_run.status == 1 && diff_run.output.contains("+        q(j,i) = i"), "{}", diff_run.output);
    assert_eq!(folder.text("new/a.f90"), original);
    let fixed = guard(&folder, "json", &["--fix-code"]);
    assert!(fixed.status == 0 && fixed.output.starts_with('{'), "{}", fixed.output);
    let interchanged = original.replace("do j = 1, n\n      do i = 1, m", "do i = 1, m\n      do j = 1, n");
    assert_eq!(folder.text("new/a.f90"), interchanged.replace("q(i,j)", "q(j,i)"));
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
    assert_eq!(outcome.status, 0, "{}{}", outcome.output, outcome.notes);

    assert_eq!(folder.text("s.f"), user.replace(&long, "      Y =\n     &    Q(I)").replace("Q(I)", "Q(I+1)"));
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;
    use crate::common::guarded::OPENING;

    #[test]
    fn a_long_procedure_is_compared() {
        let [old, new] = ["u", "w"].map(|last| {
            let body: String = (0..2000).map(|k| format!("k = k*k; s = s + u({k}); v({k}) = {last}(k)\n")).collect();
            format!("{OPENING}{body}a(:,1) = {last}\nend\n")
        });
        let outcome = guard(&Folder::with(&[("old/a.f90", &old), ("new/a.f90", &new)]), "concise", &[]);
        assert!(outcome.output.contains("2003"), "{}", outcome.notes);
    }
}

#[test]
fn an_array_is_followed_to_the_specific_procedure_of_its_type() {
    let specific =
        |name: &str, type_: &str| format!("subroutine {name}(a)\n{type_} :: a(4,3)\na = 0\nend subroutine\n");
    let module = format!(
        "module halos\ninterface fill\nmodule procedure fill_field, fill_mask\nend interface\ncontains\n{}{}end\n",
        specific("fill_field", "real"),
        specific("fill_mask", "integer")
    );
    for (type_, callee) in [("real", "fill_field"), ("integer", "fill_mask")] {
        let version =
            |bounds: &str| format!("{module}subroutine step\nuse halos\n{type_} u({bounds})\ncall fill(u)\nend\n");
        let folder = Folder::with(&[("old/a.f90", &version("4,3")), ("new/a.f90", &version("3,4"))]);
        let output = guard(&folder, "concise", &[]).output;
        assert!(output.contains(&format!("'halos::{callee}::a' is declared as before; uses: 1 cannot")), "{output}");
    }
}
