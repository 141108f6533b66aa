//! The daily loop of `check --require`, `--fix-code` and `infer --update`, from the comments of a plain `infer`.

use std::fs;

use crate::cli::since::{committed, edit};
use crate::common::{Folder, KERNEL, annotated, git};

fn procedure(body: &str) -> String {
    format!(
        "subroutine s(n, dx, dt, k, p, q, u)\nreal :: k(n), p(n), q(n), u(n)\ndo i = 3, n - 2\n{body}\nend do\nend\n"
    )
}

/// Returns a folder with a procedure in `a.f90`, whose code is edited after `infer`.
fn edited(body: &str, old: &str, new: &str) -> Folder {
    let folder = Folder::with(&[("a.f90", &annotated(&procedure(body)))]);
    edit(&folder, "a.f90", old, new);
    folder
}

#[test]
fn one_edit_gives_one_finding_at_the_edited_line() {
    let divergence = "x = (p(i+1) - p(i))/dx\ny = (q(i) - q(i-1))/dx\nu(i) = x + y";
    for (body, old, new) in [
        (divergence, "p(i+1) - p(i)", "p(i+1) + p(i)"),
        (divergence, "q(i-1)", "q(i-2)"),
        (divergence, "x + y", "x - y"),
        ("x = max(p(i-1), p(i))\nu(i) = x*p(i+1)", "p(i-1)", "p(i-2)"),
        ("u(i) = k(i)*(p(i+1) - p(i))", "u(i) =", "u(i+1) ="),
    ] {
        let folder = edited(body, old, new);
        let line = folder.text("a.f90").lines().position(|line| line.contains(new)).unwrap() + 1;
        let output = folder.run(&["check", "--require", "--format", "concise"]).output;
        assert!(output.lines().count() == 1 && output.starts_with(&format!("./a.f90:{line}:")), "{new}: {output}");
    }
}

#[test]
fn a_repeated_read_does_not_hide_a_wrong_offset() {
    let text = procedure("!= stencil readOnce, centered(depth=1, dim=1) :: p\nu(i) = max(p(i-1), p(i), p(i))");
    let output = Folder::with(&[("a.f90", &text)]).run(&["check", "--format", "concise"]).output;
    assert!(output.lines().count() == 1 && output.contains("S010"), "{output}");
}

#[test]
fn fix_code_applies_the_one_replacement_of_a_subscript_or_sign() {
    let (second, fourth) =
        ("u(i) = (p(i+1) - 2*p(i) + p(i-1))/dx**2", "u(i) = (8*(p(i+1) - p(i-1)) - p(i+2) + p(i-2))/(12*dx)");
    let in_scalar = "x = p(i+1) - p(i)\nu(i) = max(x, 0.0)";
    for (body, old, new) in
        [(in_scalar, "p(i+1)", "p(i+2)"), (second, "- 2*p", "+ 2*p"), (fourth, "+ p(i-2)", "- p(i-2)")]
    {
        let folder = edited(body, old, new);
        assert_eq!(folder.run(&["check", "--fix", "--fix-code"]).status, 0, "{new}");
        assert_eq!(folder.text("a.f90"), annotated(&procedure(body)));
    }
}

#[test]
fn fix_code_leaves_the_code_alone_if_the_slip_may_be_another() {
    let folder = edited("u(i) = dt - dx*(p(i+1) - p(i) + k(i))", "p(i+1) - p(i)", "p(i) - p(i+1)");
    assert_eq!(folder.run(&["check", "--fix", "--fix-code"]).status, 1);

    let folder = edited("u(i) = k(i)*(p(i+1) - p(i))", "k(i)", "w(i)");
    edit(&folder, "a.f90", "k(n)", "w(n)");
    assert_eq!(folder.run(&["check", "--fix", "--fix-code"]).status, 1);
}

#[test]
fn a_slip_in_the_array_that_scalars_feed_is_reported_there() {
    let text = "subroutine s(n, p, q, u)\nreal :: p(n,n), q(n,n), u(n,n)\ndo j = 2, n\ndo i = 2, n\n\
                x = max(p(i-1,j), p(i,j))\ny = max(q(i,j-1), q(i,j))\nu(i,j) = x*y\nend do\nend do\nend\n";
    let slip = annotated(text).replace("u(i,j)", "u(j,i)");
    let folder = Folder::with(&[("a.f90", &slip)]);
    let output = folder.run(&["check", "--fix", "--fix-code", "--format", "concise"]).output;
    assert!(output.lines().count() == 1 && output.starts_with("./a.f90:9:"), "{output}");
    assert_eq!(folder.text("a.f90"), slip);
}

#[test]
fn the_array_that_scalars_feed_is_found_inside_a_do_while() {
    let text = "subroutine s(n, t, p, q, u)\nreal :: p(n,n), q(n,n), u(n,n)\ndo while (t < 9)\n\
                do j = 2, n\ndo i = 2, n\nx = max(p(i-1,j), p(i,j))\ny = max(q(i,j-1), q(i,j))\nu(i,j) = x*y\n\
                end do\nend do\nt = t + 1\nend do\nend\n";
    let slip = annotated(text).replace("u(i,j)", "u(j,i)");
    let output = Folder::with(&[("a.f90", &slip)]).run(&["check", "--format", "concise"]).output;
    assert!(output.lines().count() == 1 && output.starts_with("./a.f90:10:"), "{output}");
}

#[test]
fn check_passes_after_an_update() {
    let fluxes = "left = k(i-1)\nright = k(i)\nu(i) = right*(p(i+1) - p(i)) - left*(p(i) - p(i-1))";
    for (body, old, new) in [
        (fluxes, "= k(i-1)", "= k(i-1)*k(i+1)"),
        ("u(i) = p(i+1) - p(i)", "p(i+1) - p(i)", "max(0.0, p(i+1) - p(i))"),
        ("u(i) = p(i+1) - p(i)", "p(i+1) - p(i)", "near*p(i+1) - far*p(i)"),
        ("u(i) = p(i+1) - p(i)", "p(i+1) - p(i)", "p(i+m) - p(i)"),
    ] {
        let folder = edited(body, old, new);
        assert_eq!(folder.run(&["infer", "--update"]).status, 0, "{new}");
        let checked = folder.run(&["check", "--require"]);
        assert_eq!(checked.status, 0, "{new}: {}", checked.output);
    }
}

#[test]
fn a_sign_stays_protected_after_its_difference_gets_a_name() {
    let statement = "u(i) = u(i) - dt*(p(i) - p(i-1))/dx";
    let folder = edited(statement, statement, "step = p(i) - p(i-1)\nu(i) = u(i) - dt*step/dx");
    assert_eq!(folder.run(&["infer", "--update"]).status, 0);
    edit(&folder, "a.f90", "u(i) - dt", "u(i) + dt");
    assert_eq!(folder.run(&["check"]).status, 1);
}

#[test]
fn the_account_of_an_update_names_the_array_that_is_now_read() {
    let folder = edited("u(i) = (p(i+1) - p(i))/dx", "(p(i+1) - p(i))", "(w(i+1) - w(i))");
    edit(&folder, "a.f90", "p, q", "w, q");
    edit(&folder, "a.f90", "p(n)", "w(n)");
    let notes = folder.run(&["infer", "--update"]).notes;
    assert!(notes.contains("'p' is renamed to 'w'") && notes.contains("0 changes of meaning"), "{notes}");

    for (new, expected) in [
        ("(q(i+1) - q(i))", "now reads 'q' instead, as `stencil diff(dim=1, at=1/2)/dx`"),
        ("(q(i) - q(i-1))", "now reads 'q' instead, as `stencil diff(dim=1, at=-1/2)/dx`"),
    ] {
        let notes = edited("u(i) = (p(i+1) - p(i))/dx", "(p(i+1) - p(i))", new).run(&["infer", "--update"]).notes;
        assert!(notes.contains(expected), "{notes}");
    }
}

#[test]
fn a_required_check_fails_if_it_finds_no_file() {
    let folder = Folder::with(&[("src/NOTES", "moved\n")]);
    assert_eq!(folder.run(&["check", "src"]).status, 0);
    assert_eq!(folder.run(&["check", "--require", "src"]).status, 2);
    assert_eq!(folder.run(&["check", "--config", "require = true", "src"]).status, 2);
}

#[test]
fn a_required_check_fails_if_a_statement_that_was_not_understood_may_be_a_stencil() {
    for (statement, status) in [
        ("u(i) = (p(i+1) - p(i))/dx SCALING", 1),
        ("x = p(i-1) SCALING\nu(i) = x", 1),
        ("x = y SCALING", 0),
        ("print * SCALING", 0),
        ("! camfort: allow(S020)\nu(i) = p(i+1) SCALING", 0),
    ] {
        let folder = Folder::with(&[("a.F90", &procedure(statement))]);
        assert_eq!(folder.run(&["check"]).status, 0, "{statement}");
        assert_eq!(folder.run(&["check", "--require"]).status, status, "{statement}");
    }
}

#[test]
fn a_submodule_is_edited_and_required_only_if_it_is_named() {
    let library = committed(&[("part.f90", KERNEL)]);
    let folder = committed(&[("a.f90", &procedure("u(i) = p(i+1)"))]);
    git(&folder, ".", &["submodule", "--quiet", "add", library.path(".").to_str().unwrap(), "lib"], "");

    assert_eq!(folder.run(&["infer"]).status, 0);
    assert!(folder.text("a.f90").contains("!= stencil"));
    assert_eq!(folder.run(&["check", "--require", "--fix"]).status, 0);
    assert_eq!(folder.text("lib/part.f90"), KERNEL);

    for path in ["lib", "lib/part.f90"] {
        fs::write(folder.path("lib/part.f90"), KERNEL).unwrap();
        assert_eq!(folder.run(&["check", "--require", path]).status, 1);
        assert_eq!(folder.run(&["infer", path]).status, 0);
        assert_eq!(folder.text("lib/part.f90"), annotated(KERNEL));
    }
}
