//! An option of a build description is obeyed, or gives a review.

use super::{built_by, built_with, in_loop, inferred};
use crate::cli::git_checkouts::expect;
use crate::cli::since::{committed, edit};

const GATE: &str = "guard --same-results";
const FILTER: &str = "subroutine s(first, x, y)\n  logical :: first\n  real :: x, y, last\n  if (first) last = x\n  \
                      y = x + last\n  last = x + 1\nend\n";
const FILL: &str = "      subroutine s(x)\n      real x(2)\n      x(1) = 1\nD     x(2) = 2\n      end\n";

#[test]
fn a_compiler_defines_its_own_macros() {
    for (compiler, condition, line) in [
        ("/usr/bin/gfortran", "defined(__GFORTRAN__) && __GNUC__ > 8", 4),
        ("gfortran-7", "defined(__GFORTRAN__) && __GNUC__ > 8", 6),
        ("gfortran -U__GFORTRAN__", "defined(__GFORTRAN__)", 6),
        ("ifx", "defined(__GFORTRAN__)", 6),
        ("ifx", "defined(__INTEL_COMPILER)", 4),
        ("ifort -mp", "defined(_OPENMP)", 6),
        ("nvfortran -mp", "defined(_OPENMP) && defined(__NVCOMPILER)", 4),
    ] {
        let text =
            format!("subroutine s(w)\n  real :: w(4)\n#if {condition}\n  w(5) = 1\n#else\n  w(6) = 1\n#endif\nend\n");
        let output = expect(&built_by("a.F90", &text, compiler), ".", "lint", 1, "");
        let errors = Vec::from_iter(output.lines().filter(|text| text.contains("A004 error")));
        assert!(matches!(errors[..], [error] if error.contains(&format!("a.F90:{line}:"))), "{compiler}: {output}");
    }
}

#[test]
fn a_saved_local_variable_is_a_result() {
    for (compiler, key, prefix, status) in [
        ("gfortran", "", "", 0),
        ("gfortran -fno-automatic", "", "", 1),
        ("gfortran -fno-automatic", "", "recursive ", 0),
        ("gfortran -fno-automatic", " --config saved-locals=false", "", 0),
        ("gfortran", " --config saved-locals=true", "", 1),
        ("ifx -save -qopenmp", "", "", 1),
    ] {
        let folder = built_by("a.f90", &format!("{prefix}{FILTER}"), compiler);
        edit(&folder, "a.f90", "  last = x + 1\n", "");
        expect(&folder, ".", &format!("{GATE}{key}"), status, "");
    }
}

#[test]
fn a_saved_array_gives_an_error_only_if_a_later_call_reads_it() {
    for (before, after, status) in [("", "b = w", 3), ("b = w", "", 1)] {
        let text =
            format!("subroutine s(a, b)\n  real :: a(4), b(4), w(4)\n  {before}\n  w(1:4) = 2*a\n  {after}\nend\n");
        let folder = built_with("a.f90", &text, "-fno-automatic");
        edit(&folder, "a.f90", "2*a\n  ", "a\n  ");
        if !after.is_empty() {
            edit(&folder, "a.f90", "b = w", "b = 2*w");
        }
        expect(&folder, ".", GATE, status, "");
    }
}

#[test]
fn no_option_saves_an_automatic_variable() {
    for (declaration, status) in [("real :: t(2)", 0), ("real :: t(n)", 1), ("real, automatic :: t(2)", 1)] {
        let text = format!("subroutine s(n, y)\n  {declaration}\n  y = t(1)\n  t = 1\nend\n");
        expect(&built_with("a.f90", &text, "-fno-automatic"), ".", "lint", status, "");
    }
}

#[test]
fn saved_local_variables_change_no_comment() {
    let function = "contains\n  function half(x)\n    t = x/2\n    half = t\n  end function\nend\n";
    let body = "    k = i + 1\n    call log(n)\n    b(i) = half(a(k)) - half(a(i))";
    let text = in_loop(body).replace("\nend\n", &format!("\n{function}"));
    let [usual, saved] = ["", "-fno-automatic"].map(|options| inferred(&built_with("a.f90", &text, options), "a.f90"));
    assert!(!usual.is_empty() && usual == saved, "{usual:?} {saved:?}");
}

#[test]
fn a_d_line_is_code_only_under_its_option() {
    for (compiler, key, status) in [
        ("gfortran -fd-lines-as-comments", "", 0),
        ("gfortran -fd-lines-as-code", "", 1),
        ("gfortran -fd-lines-as-code", " --config d-lines=false", 0),
        ("ifx", "", 0),
        ("ifx", " --config d-lines=true", 1),
        ("ifx -DD", "", 1),
    ] {
        for (old, new) in [("= 2", "= 3"), ("D     x(2) = 2\n", ""), ("D     x(2) = 2", "d    &+ 2")] {
            let folder = built_by("a.f", FILL, compiler);
            edit(&folder, "a.f", old, new);
            expect(&folder, ".", &format!("{GATE}{key}"), status, "");
        }
        let folder = built_by("a.f", &FILL.replace("x(2) = 2", "x(3) = 2"), compiler);
        expect(&folder, ".", &format!("lint{key}"), status, "");
    }
}

#[test]
fn a_statement_that_becomes_a_d_line_is_lost() {
    let folder = committed(&[("a.f", FILL)]);
    edit(&folder, "a.f", "      x(1)", "D     x(1)");
    expect(&folder, ".", GATE, 1, "G013");
    expect(&folder, ".", &format!("{GATE} --config d-lines=true"), 0, "");
}

#[test]
fn an_unmodelled_option_gives_a_review_only_where_it_matters() {
    for (option, body, old, new) in [
        ("-freal-4-real-8", "y = kind(1.0_4)", "kind(1.0_4)", "4"),
        ("-freal-4-real-8", "real(8) :: y\n  real(8) :: t\n  t = y/3\n  y = t", "real(8) :: t", "real(4) :: t"),
        ("-finteger-4-integer-8", "integer(8) :: y\n  y = huge(1_4)", "huge(1_4)", "2147483647"),
        ("-finit-local-zero", "t = 0\n  y = y + t", "t = 0\n", "\n"),
        (
            "-fno-realloc-lhs",
            "real, allocatable :: t(:)\n  allocate (t(1))\n  t = [y]\n  y = 2*t(1)",
            "allocate (t(1))",
            "",
        ),
        ("-fbackslash", "y = len('\\n')", "len('\\n')", "2"),
        ("-onetrip", "do i = 1, n\n  y = y + 1\n  end do", "y = y + 1", "t = y + 1\n  y = t"),
    ] {
        let other = "subroutine other(a, b)\n  b = a*a + a\nend\n";
        let text = format!("subroutine s(n, y)\n  {body}\nend\n{other}");
        let folder = built_with("a.f90", &text, option);
        edit(&folder, "a.f90", "b = a*a + a", "real :: c\n  c = a*a\n  b = c + a");
        expect(&folder, ".", GATE, 0, "");
        edit(&folder, "a.f90", old, new);
        expect(&folder, ".", GATE, 3, option);
    }
}

#[test]
fn a_constant_of_a_module_may_depend_on_an_option() {
    let text = "module m\n  integer, parameter :: c = kind(1.0_4)\nend\nsubroutine s(y)\n  use m\n  y = c\nend\n";
    for (option, status) in [("", 0), ("-freal-4-real-8", 3)] {
        let folder = built_with("a.f90", text, option);
        edit(&folder, "a.f90", "kind(1.0_4)", "4");
        expect(&folder, ".", GATE, status, option);
    }
}
