//! `guard --same-results` accounts for every changed line, and no path, option or comment turns it off by accident.

use std::fs;

use serde_json::{Value, json};

use crate::common::{Folder, Ran, git};

const COOL: &str = "subroutine cool(heat, loss)\nreal :: heat, loss\nheat = 0.9*heat\nheat = heat - loss\nend\n";
const SLIP: (&str, &str) = ("- loss", "+ loss");

fn commit(folder: &Folder, directory: &str) {
    for arguments in [&["init", "-q"][..], &["add", "-A"], &["commit", "-qm", "change"]] {
        git(folder, directory, arguments, "");
    }
}

/// Commits some files, and then makes some replacements in the first.
fn edited(files: &[(&str, &str)], edits: &[(&str, &str)]) -> Folder {
    let folder = Folder::with(files);
    commit(&folder, ".");
    let (name, text) = files[0];
    assert!(edits.iter().all(|(old, _)| text.contains(old)), "{edits:?}");
    fs::write(folder.path(name), edits.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new)))
        .unwrap();
    folder
}

#[track_caller]
fn gate(folder: &Folder, arguments: &[&str], status: i32) -> Ran {
    let result = folder.run(&[&["guard", "--same-results"], arguments].concat());
    assert_eq!(result.status, status, "{}{}", result.output, result.notes);
    result
}

#[test]
fn each_changed_line_has_a_class_and_a_reason() {
    let edits = [("0.9*heat", "(-heat)*(-0.9)"), ("end\n", "end\nsubroutine spare\nend subroutine\n")];
    let folder = edited(&[("a.f90", COOL), ("Makefile", ""), ("io.c", "")], &edits);
    ["Makefile", "io.c"].iter().for_each(|name| fs::write(folder.path(name), "\n").unwrap());

    let document: Value = serde_json::from_str(&gate(&folder, &["--format", "json"], 0).output).unwrap();
    let changes = document["changes"].as_array().unwrap().iter();
    assert_eq!(
        Value::from_iter(changes.map(|change| json!([change["version"], change["line"], change["reason"]]))),
        json!([["new", 3, "verdict"], ["new", 6, "unused"], ["new", 7, "unused"], ["old", 3, "verdict"]])
    );
    let notes = gate(&folder, &["--verbose"], 0).notes;
    assert!(notes.contains("a.f90:3 (old): tested: its procedure has a verdict"), "{notes}");
    assert!(notes.contains("1 C file and 1 build file changed"), "{notes}");
}

#[test]
fn changed_text_that_is_not_understood_is_an_error_at_its_line() {
    for (name, lines, edit) in [
        ("a.fypp", "#:if LEAKS\nloss = 0\n#:endif", ("if LEAKS", "if not LEAKS")),
        ("a.fypp", "@:STRETCH(heat, 2.0)", ("2.0", "3.0")),
        ("a.F90.in", "loss = @LOSS@", ("@LOSS@", "-@LOSS@")),
        ("a.f90", "include 'sources.inc'", ("include 'sources.inc'\n", "")),
        ("a.F90", "#include \"sources.h\"", ("sources", "sinks")),
        ("a.f90", "!dir$ novector", ("novector", "ivdep")),
        ("a.f90", "volatile :: loss", ("volatile", "asynchronous")),
    ] {
        let text = COOL.replace("heat = 0.9", &format!("{lines}\nheat = 0.9"));
        let files = [(name, text.as_str()), ("main.f90", "end\n")];
        let output = gate(&edited(&files, &[edit]), &["--format", "concise"], 1).output;
        assert!(output.lines().any(|line| line.contains(&format!("{name}:3:")) && line.contains("G015")), "{output}");
        gate(&edited(&files, &[("real ::", "! A comment.\n  REAL  ::")]), &[], 0);
    }
}

#[test]
fn a_name_must_come_from_the_same_entity_of_a_missing_module() {
    let files = [("a.f90", "subroutine fall(v)\nuse planet\nimplicit none\nreal :: v\nv = v + g\nend\n")];
    gate(&edited(&files, &[("planet", "planet, only: g")]), &[], 0);
    gate(&edited(&files, &[("planet", "planet, only: g => omega")]), &[], 1);
    gate(&edited(&files, &[("planet", "moon")]), &[], 1);
}

#[test]
fn a_comment_accepts_a_change_only_if_it_is_new_or_reworded() {
    let text = COOL.replace("- loss", "- loss ! camfort: allow(G012)");
    let files = [("a.f90", text.as_str())];
    gate(&edited(&files, &[SLIP]), &[], 1);
    gate(&edited(&files, &[SLIP, ("G012)", "G012) it is a gain")]), &[], 0);
    gate(&edited(&files, &[("0.9*heat", "0.8*heat ! camfort: allow(G012)")]), &[], 0);
    let output = gate(&edited(&files, &[("0.9*heat", "heat*0.9")]), &[], 0).output;
    assert!(output.contains("F007") && output.contains("an earlier change"), "{output}");
}

#[test]
fn an_accepted_edit_hides_no_other() {
    let accepted = ("0.9*heat", "0.8*heat ! camfort: allow(G012)");
    for (other, status) in [
        (SLIP, 1),
        (("heat = heat - loss\n", ""), 1),
        (("heat - loss", "-loss + heat"), 0),
        (("- loss", "+ loss ! camfort: allow(G012)"), 0),
    ] {
        gate(&edited(&[("a.f90", COOL)], &[accepted, other]), &[], status);
    }
}

#[test]
fn a_comment_accepts_a_default_or_a_line_that_is_not_a_statement() {
    let files = [("a.f90", "module m\ninclude 'a.inc'\nreal :: drag = 1\nend\n")];
    gate(&edited(&files, &[("= 1", "= 2 ! camfort: allow(G012)")]), &[], 0);
    gate(&edited(&files, &[("include 'a", "! camfort: allow(G015)\ninclude 'b")]), &[], 0);
}

#[test]
fn a_change_counts_if_it_or_one_of_its_users_is_in_the_paths() {
    for declaration in ["real, parameter", "real"] {
        let water = format!("module water\n{declaration} :: capacity = 4186.\nend\n");
        let warm = "subroutine warm(heat)\nuse water\nheat = heat/capacity\nend\n";
        let folder = edited(&[("water.f90", &water), ("src/warm.f90", warm), ("cool.f90", COOL)], &[("86", "68")]);
        for (path, status) in [("water.f90", 1), ("src", 1), ("cool.f90", 0)] {
            gate(&folder, &[path], status);
        }
    }
    let folder = edited(&[("cool.f90", COOL), ("a.f90", "call cool(x, y)\nend\n"), ("b.f90", "end\n")], &[SLIP]);
    gate(&folder, &["a.f90"], 1);
    gate(&folder, &["b.f90"], 0);
}

#[test]
fn the_old_version_of_a_named_file_may_be_anywhere() {
    for (edit, status) in [(SLIP, 1), (("0.9*heat", "heat*0.9"), 0)] {
        let folder = edited(&[("legacy/cool.f90", COOL), ("src/main.f90", "end\n")], &[edit]);
        git(&folder, ".", &["mv", "legacy/cool.f90", "src/heat.F90"], "");
        gate(&folder, &["src"], status);
        gate(&folder, &["src/heat.F90"], status);
    }
}

#[test]
fn only_ignore_turns_a_rule_off() {
    let folder = edited(&[("a.f90", COOL)], &[SLIP]);
    assert!(gate(&folder, &["--select", "L,G012"], 2).notes.contains("add G013,G014,G015 to it"));
    gate(&folder, &["--select", "G"], 1);
    gate(&folder, &["--select", "G013,G014,G015", "--ignore", "G012"], 0);
}

#[test]
fn a_changed_submodule_must_be_checked_out() {
    let folder = Folder::with(&[("lib/cool.f90", COOL), ("main.f90", "end\n")]);
    for text in [COOL.to_owned(), COOL.replace(SLIP.0, SLIP.1)] {
        fs::write(folder.path("lib/cool.f90"), text).unwrap();
        commit(&folder, "lib");
        commit(&folder, ".");
    }
    fs::remove_dir_all(folder.path("lib")).unwrap();
    gate(&folder, &[], 0);
    assert!(gate(&folder, &["--base", "HEAD~1"], 1).output.contains("not checked out"));
}

#[test]
fn implicit_none_changes_neither_a_dummy_procedure_nor_a_name_from_a_missing_module() {
    let text = "subroutine start(f)\nuse grid, only: rank, step\nprocedure(step) :: f\nrank = 0\ncall f()\nend\n";
    gate(&edited(&[("a.f90", text)], &[("procedure(", "implicit none\nprocedure(")]), &[], 0);

    let text = "module m\nuse grid, only: step\ntype t\nprocedure(step), pointer, nopass :: f\nend type\ncontains\n\
                subroutine start(a)\ntype(t) :: a\ninteger(int_ptr_kind()) :: n\ncall a%f(n)\nend\nend\n";
    let notes = gate(&edited(&[("a.f90", text)], &[("type t", "implicit none\ntype t")]), &[], 0).notes;
    assert!(notes.contains("no procedure changed"), "{notes}");
}

#[test]
fn files_with_namesakes_may_be_renamed() {
    let folder = edited(&[("mpi.f90", COOL), ("serial.f90", COOL)], &[]);
    git(&folder, ".", &["mv", "mpi.f90", "cool_mpi.f90"], "");
    git(&folder, ".", &["mv", "serial.f90", "cool_serial.f90"], "");
    gate(&folder, &[], 0);
}
