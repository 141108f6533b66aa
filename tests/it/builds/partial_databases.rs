//! Compilation databases that list only the files of an incremental build.

use serde_json::json;

use crate::cli::git_checkouts::expect;
use crate::cli::since::{committed, edit};
use crate::common::Folder;

const GATE: &str = "guard --same-results";
const FACTORS: &str =
    "module m\n  real, parameter :: third = 1.0/3.0\n  real(4), parameter :: short = 1.0_4/3.0_4\nend\n";
const SCALE: &str = "subroutine s(q)\n  use m\n  q = third*q\nend\n";
const STORE: &str = "module m\n#ifdef SALT\n  integer, parameter :: tracers = 2\n#else\n  \
                     integer, parameter :: tracers = 1\n#endif\n  real :: amount(tracers)\nend\n";
const TANK: &str = "subroutine s\n  use m\n#ifdef SALT\n  amount(2) = 35\n#endif\nend\n";

/// Returns a repository with `m.F90` and `s.F90`, and a database that compiles the `listed` files with some options.
fn partly_built([module, user]: [&str; 2], listed: &[&str], options: &str) -> Folder {
    let entry = |file| json!({ "directory": "..", "file": file, "command": format!("gfortran {options} -c {file}") });
    let database = json!(Vec::from_iter(listed.iter().map(entry))).to_string();
    committed(&[
        ("m.F90", module),
        ("s.F90", user),
        (".gitignore", "build\n"),
        ("build/compile_commands.json", &database),
    ])
}

#[test]
fn a_verdict_that_depends_on_the_options_of_an_omitted_file_needs_a_review() {
    for (listed, key, status, text) in [
        (&["m.F90", "s.F90"][..], "", 1, ""),
        (&["s.F90"], "", 3, "the options of 's.F90'"),
        (&["s.F90"], " --config default-real=8", 1, ""),
        (&["s.F90"], " --config default-real=4", 0, ""),
    ] {
        let folder = partly_built([FACTORS, SCALE], listed, "-fdefault-real-8");
        edit(&folder, "s.F90", "third", "short");
        expect(&folder, ".", &format!("{GATE}{key}"), status, text);
    }
}

#[test]
fn a_verdict_that_holds_with_and_without_the_options_stands() {
    for listed in ["m.F90", "s.F90"] {
        for (new, status) in [("t = q\n  q = third*t", 0), ("q = third + q", 1)] {
            let folder = partly_built([FACTORS, SCALE], &[listed], "-fdefault-real-8 -fdefault-double-8");
            edit(&folder, "s.F90", "q = third*q", new);
            expect(&folder, ".", GATE, status, "");
        }
    }
}

#[test]
fn the_edited_file_may_be_the_omitted_one() {
    let text = "subroutine s(first, x, y)\n  logical :: first\n  if (first) t = x\n  y = x + t\n  t = x + 1\nend\n";
    let folder = partly_built([FACTORS, text], &["m.F90"], "-fno-automatic");
    edit(&folder, "s.F90", "  t = x + 1\n", "");
    expect(&folder, ".", GATE, 3, "the options of 'm.F90'");
}

/// Returns a repository whose database omits `s.F90`, and lists an empty procedure for each of the `options`.
fn built_with_each(text: &str, options: &[String]) -> Folder {
    let (mut files, mut entries) = (vec![("s.F90".to_owned(), text.to_owned())], Vec::new());
    for (index, options) in options.iter().enumerate() {
        let file = format!("p{index}.f90");
        entries.push(json!({ "directory": ".", "file": file, "command": format!("gfortran {options} -c {file}") }));
        files.push((file, format!("subroutine p{index}\nend\n")));
    }
    files.push(("compile_commands.json".to_owned(), json!(entries).to_string()));
    committed(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))))
}

#[test]
fn many_sets_of_macros_do_not_hide_a_dialect() {
    let mut options = Vec::from_iter((0..8).map(|index| format!("-DF{index}")));
    options.push("-fno-automatic".to_owned());
    let folder = built_with_each("subroutine s(x)\n  if (x > 0) k = 1\n  x = k\n  k = k + 1\nend\n", &options);
    edit(&folder, "s.F90", "k + 1", "k + 2");
    expect(&folder, ".", GATE, 3, "the options of 'p8.f90'");
}

#[test]
fn a_set_of_macros_that_is_not_tried_needs_a_review() {
    for (name, count, status, text) in [("UNUSED", 40, 0, ""), ("N", 5, 0, ""), ("N", 6, 3, "more sets of macros")] {
        let options = Vec::from_iter((0..count).map(|value| format!("-D{name}={value}")));
        let folder = built_with_each("subroutine s(x, k)\n  k = N\n  x = 2*x\nend\n", &options);
        edit(&folder, "s.F90", "x = 2*x", "t = x\n  x = 2*t");
        expect(&folder, ".", GATE, status, text);
    }
}

#[test]
fn an_omitted_file_matters_only_if_it_is_linked_to_the_edit() {
    let options = Vec::from_iter((0..6).map(|value| format!("-DN={value}")));
    for (call, status) in [("", 0), ("  call p0\n", 3)] {
        let folder = built_with_each(&format!("subroutine s(k)\n  k = N\n{call}end\n"), &options);
        edit(&folder, "p0.f90", "\nend", "\n  continue\nend");
        expect(&folder, ".", GATE, status, "");
    }
}

#[test]
fn no_error_needs_two_files_to_disagree_on_a_macro() {
    let with_openmp = [STORE, TANK].map(|text| text.replace("SALT", "_OPENMP"));
    for (texts, option) in [([STORE, TANK], "-DSALT"), (with_openmp.each_ref().map(String::as_str), "-fopenmp")] {
        let folder = partly_built(texts, &["s.F90"], option);
        for command in ["lint", "lint", "shapes"] {
            expect(&folder, ".", command, 0, "the options of 's.F90'");
        }
        edit(&folder, "s.F90", "amount(2)", "amount(3)");
        expect(&folder, ".", "lint", 1, "A004 error");
    }
    expect(&partly_built([STORE, TANK], &["s.F90"], "-DSALT"), ".", "lint -D SALT", 0, "0 warnings");
}

#[test]
fn no_new_overrun_needs_two_files_to_disagree_on_a_macro() {
    let text = "subroutine s(x)\n  use m\n#ifdef SALT\n  do i = 1, 1\n    amount(i) = x\n  end do\n#endif\nend\n";
    let folder = partly_built([STORE, text], &["s.F90"], "-DSALT");
    edit(&folder, "s.F90", "1, 1", "1, 2");
    expect(&folder, ".", "guard", 0, "the options of 's.F90'");
}
