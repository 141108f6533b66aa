//! Tests of the output of `shapes`.

use crate::common::Folder;

#[test]
fn a_unit_that_shapes_gives_up_is_counted() {
    let text = "subroutine s(a, n)\nreal a(n)\nif (n > 3) go to 1\ndo i = 1, n\n1 a(i) = 0\nend do\nend\n";
    let outcome = Folder::with(&[("a.f90", text)]).run(&["shapes", "--statistics", "a.f90"]);
    assert!(outcome.notes.contains("1 undecided"), "{}", outcome.notes);
}

#[test]
fn shapes_names_the_arrays_that_do_not_fit() {
    for (statement, expected_message) in [
        ("print *, 0.5*b*c", "'b' and 'c' have different extents"),
        ("print *, min(x, b, x, c)", "'b' and 'c' have different extents"),
        ("print *, cshift(a, [1, 2], dim=1)", "Dimension 2 of 'a' has extent 3"),
        ("d(3*(n/2) + 1) = 0", "subscript 1 is 3*(n/2)+1"),
        ("w(1, 1) = 0\nx = c(n) - c(n - 3)", ""),
    ] {
        let text = format!("subroutine s(n, w)\nreal a(2, 3), b(2), c(4), d(3*(n/2)), w(n, 4)\n{statement}\nend\n");
        let output = Folder::with(&[("a.f90", &text)]).run(&["shapes", "--format=concise", "a.f90"]).output;
        assert!(
            output.contains(expected_message) && output.is_empty() == expected_message.is_empty(),
            "{statement}: {output}"
        );
    }
}

#[test]
fn an_access_out_of_bounds_is_shown_with_its_region() {
    let text = "subroutine step(a, b, n)\n  integer :: n, i\n  real :: a(n), b(n)\n  do i = 1, n\n    \
                b(i) = a(i) + a(i-1)\n  end do\nend subroutine\n";
    let folder = Folder::with(&[("a.f90", text)]);
    let outcome = folder.run(&["shapes", "a.f90"]);
    assert!(outcome.output.contains("inferred: stencil 2*interp(dim=1, at=-1/2) :: a"), "{}", outcome.output);
}

#[test]
fn a_subroutine_of_another_file_is_found_however_its_statement_is_laid_out() {
    for (name, opening) in [
        ("b.f90", "subroutine fill(x, n)"),
        ("b.f90", "subroutine &\n  fill(x, n)"),
        ("b.f90", "subroutine & ! Comment\n  & fill(x, n)"),
        ("b.f90", "subroutine fi&\n  &ll(x, n)"),
        ("b.f90", "recursive &\n  & subroutine fill(x, n)"),
        ("b.f90", "subro&\n  &utine fill(x, n)"),
        ("b.f90", "subroutine other; end; subroutine fill(x, n)"),
        ("b.f", "      SUBROUTINE\n     $ FILL(X, N)"),
        ("b.f", "      SUBROUTINE FI\n     $LL(X, N)"),
        ("b.f", "      SUBROUTINEFILL(X, N)"),
    ] {
        let callee = format!("{opening}\n      real x(n)\n      x(n) = 0\n      end\n");
        let folder = Folder::with(&[("a.f90", "program p\nreal a(3)\ncall fill(a, 4)\nend\n"), (name, &callee)]);
        let outcome = folder.run(&["shapes", "."]);
        assert_eq!(outcome.status, 1, "{opening}: {}{}", outcome.output, outcome.notes);
    }
}

#[test]
fn debug_obligations_knows_the_modules_of_the_project() {
    let grid = "module grid\n  integer, parameter :: nx = 3\n  real :: a(nx)\nend\n";
    let user = "subroutine s\n  use grid\n  a(4) = 0\nend\n";
    let folder = Folder::with(&[("camfort.toml", ""), ("lib/grid.f90", grid), ("src/a.f90", user)]);
    let outcome = folder.run(&["debug", "obligations", "src/a.f90"]);
    assert!(outcome.output.contains("fails"), "{}{}", outcome.output, outcome.notes);
}

#[test]
fn a_count_that_is_read_again_may_be_the_same() {
    for (between, may_fail) in [
        ("close (20)\nopen (20, file='cells.dat')", false),
        ("rewind 20", false),
        ("backspace 20", false),
        ("close (20)\nopen (20, file='other.dat')", true),
        ("continue", true),
    ] {
        let source = format!(
            "integer, allocatable :: cell(:)\nopen (20, file='cells.dat')\nread (20,*) n\nallocate (cell(n))\n\
             {between}\nread (20,*) n\ndo k = 1, n\nread (20,*) cell(k)\nend do\nprint *, cell\nend\n"
        );
        let output = Folder::with(&[("a.f90", &source)]).run(&["shapes", "--possible"]).output;
        assert_eq!(output.contains("A020"), may_fail, "{between}: {output}");
    }
}

#[test]
fn a_size_is_known_however_many_procedures_call_the_set_up() {
    let callers = String::from_iter((0..600).map(|index| format!("subroutine c{index}(k)\ncall init(k)\nend\n")));
    let source = format!(
        "module m\ninteger :: n\nreal, allocatable :: a(:)\ncontains\nsubroutine init(k)\nn = k\nallocate (a(n))\nend\n\
         subroutine step\na(n+1) = 0\nend\n{callers}end module\nuse m\nread *, k\ncall c0(k)\ncall step\nend\n"
    );
    assert_eq!(Folder::with(&[("a.f90", &source)]).run(&["shapes", "."]).status, 1);
}
