//! Kinds of reals that the build chooses.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::fs;

use super::built_with;
use crate::cli::git_checkouts::expect;
use crate::cli::since::{committed, edit};
use crate::common::Folder;

const AREA: &str = "subroutine area(radius, disc)\n  real :: radius, disc\n  disc = 3.14159265358979*radius**2\nend\n";
const KINDS: &str =
    "module kinds\n#ifdef DBL\n  integer, parameter :: wp = 8\n#else\n  integer, parameter :: wp = 4\n#endif\nend\n";

/// Edits of [`AREA`], with the statuses of the gate for default reals of 4 and of 8 bytes.
const EDITS: [(&str, &str, [i32; 2]); 4] = [
    ("3.14159265358979", "3.1415927", [0, 1]),
    ("real :: radius, disc\n  disc = 3.14159265358979", "real(8) :: radius, disc\n  disc = 3.14159265358979_8", [1, 0]),
    ("real ::", "real(4) ::", [0, 1]),
    ("3.14", "3.15", [1, 1]),
];

#[test]
fn the_gate_runs_with_the_kinds_of_the_build() {
    for (old, new, statuses) in EDITS {
        for (options, status) in ["", "-fdefault-real-8 -fdefault-double-8"].into_iter().zip(statuses) {
            let folder = built_with("a.f90", AREA, options);
            edit(&folder, "a.f90", old, new);
            expect(&folder, ".", "guard --same-results", status, "");
        }
    }
}

#[test]
fn an_unknown_default_real_needs_a_review_only_if_the_verdicts_differ() {
    for (old, new, [single, double]) in EDITS {
        let folder = committed(&[("a.f90", AREA)]);
        edit(&folder, "a.f90", old, new);
        expect(&folder, ".", "guard --same-results --config default-real=4", single, "");
        expect(&folder, ".", "guard --same-results --config default-real=8", double, "");
        let (status, text) = if single == double { (single, "G012") } else { (3, "`default-real = 4`") };
        expect(&folder, ".", "guard --same-results", status, text);
    }
}

#[test]
fn a_kind_may_change_through_a_constant_and_digits_on_a_continuation_line() {
    let constants = "      parameter (k4 = 4, kd = kind(1.0))\n      parameter (k = kd)\n      real(k) x\n";
    let text = format!("      subroutine s(x)\n{constants}      x = x*3.14159 265\n     &358979\n      end\n");
    for (old, new) in [("k = kd", "k = k4"), ("     &358979\n", "")] {
        let folder = committed(&[("a.f", &text)]);
        edit(&folder, "a.f", old, new);
        expect(&folder, ".", "guard --same-results", 3, "`default-real = 4`");
    }
}

#[test]
fn only_the_procedures_that_an_edit_of_kinds_concerns_are_run_twice() {
    let text = format!("{AREA}subroutine twice(x)\n  x = 2*(x + 1)\nend\n");
    let folder = committed(&[("a.f90", &text)]);
    edit(&folder, "a.f90", "3.14159265358979*radius**2", "3.1415927*radius**2*2/2");
    edit(&folder, "a.f90", "2*(x + 1)", "2*x + 2");
    let runs = |options: &[&str]| {
        let arguments = [&["guard", "--same-results=algebraic", "--no-cache"], options].concat();
        let log = folder.command(&arguments).env("CAMFORT_LOG", "debug").output().unwrap().stderr;
        ["area", "twice"].map(|name| String::from_utf8_lossy(&log).matches(&format!("old version of {name},")).count())
    };
    let ([area, twice], [area_once, twice_once]) = (runs(&[]), runs(&["--config", "default-real=4"]));
    assert!(area > area_once && twice == twice_once && twice > 0, "{area} {area_once} {twice} {twice_once}");
}

#[test]
fn a_kind_that_a_module_takes_from_elsewhere_concerns_its_users() {
    let kinds =
        "module usual\n  integer, parameter :: k = kind(1.0)\nend\nmodule single\n  integer, parameter :: k = 4\nend\n";
    let user = "subroutine third(x)\n  use chosen\n  real(k) :: t\n  t = x/3\n  x = t\nend\n";
    let folder = committed(&[("a.f90", kinds), ("b.f90", "module chosen\n  use usual\nend\n"), ("c.f90", user)]);
    edit(&folder, "b.f90", "usual", "single");
    expect(&folder, ".", "guard --same-results", 3, "`default-real = 4`");
}

#[test]
fn a_new_default_real_beside_a_stated_kind_needs_a_review() {
    let folder = committed(&[("a.f90", "subroutine s(a, b)\n  real(8) :: a, b\n  b = a*a + 1\nend\n")]);
    edit(&folder, "a.f90", "b = a*a + 1", "t = a*a\n  b = t + 1");
    expect(&folder, ".", "guard --same-results", 3, "the same if it has 8");
}

#[test]
fn a_kind_that_another_file_chooses_is_run_both_ways() {
    let user = "subroutine s(a, x)\n  use kinds\n  real(wp) :: a\n  real(4) :: x, t\n  x = 0\n  a = 0.1_wp*a\nend\n";
    let second_kind = "#ifdef IO\n  integer, parameter :: io = 8\n#else\n  integer, parameter :: io = 4\n#endif\nend";
    let renamed = KINDS.replace("integer, parameter :: wp = ", "use iso_fortran_env, only: wp => real");
    let renamed = renamed.replace("real8", "real64").replace("real4", "real32");
    for kinds in [KINDS, &KINDS.replace("\nend", &format!("\n{second_kind}")), &renamed] {
        for (old, new) in [("0.1_wp", "0.1"), ("a = 0.1_wp*a", "t = 0.1_wp*a; a = t")] {
            let folder = committed(&[("k.F90", kinds), ("a.f90", user), ("camfort.toml", "default-real = 4\n")]);
            edit(&folder, "a.f90", old, new);
            expect(&folder, ".", "guard --same-results", 1, "DBL is defined");
            expect(&folder, ".", "guard --same-results -U DBL", 0, "");
        }
    }
}

#[test]
fn inputs_gives_no_error_that_holds_for_only_one_kind() {
    let program = "program p\n  use kinds\n  real(wp) :: y\n  open (10, file='in.dat')\n  read (10, *) x, y\n  \
                   if (1.0 + x == 1.0) error stop\n  if (1.0 + y == 1.0) error stop\nend\n";
    let folder = Folder::with(&[("k.F90", KINDS), ("p.f90", program)]);
    for (data, options, status) in [
        ("1e-10 1", "", 0),
        ("1e-10 1", " --config default-real=4", 1),
        ("1 1e-10", " --config default-real=4", 0),
        ("1 1e-10", " --config default-real=4 -U DBL", 1),
        ("0 1", "", 1),
    ] {
        fs::write(folder.path("in.dat"), format!("{data}\n")).unwrap();
        expect(&folder, ".", &format!("inputs --check in.dat{options}"), status, "I002");
    }
}
