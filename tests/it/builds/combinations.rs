//! A result does not depend on which `#if` branches happen to be compiled together.

use super::inferred;
use crate::cli::git_checkouts::expect;
use crate::cli::since::{committed, edit};
use crate::common::Folder;

fn flux(body: &str) -> String {
    format!(
        "subroutine flux(n, dx, wet, q, u, f)\nreal :: wet(n), q(n), u(n), f(n)\ndo i = 2, n-2\n{body}\nend do\nend\n"
    )
}

#[test]
fn the_gate_tries_an_edit_with_and_without_the_branches_on_which_it_depends() {
    let choice = "#ifdef UNIT_RATE\nrate = 1.0\n#else\nrate = 0.25\n#endif";
    let replacement = "rate = 0.25\n#ifdef UNIT_RATE\nrate = 1.0\n#endif";
    for rate in [choice, replacement, "call choose(rate)"] {
        let text = format!(
            "subroutine relax(t, dt)\n{rate}\n#ifdef FORCING\nt = t + rate*dt\n#endif\nend\n\
             subroutine choose(rate)\n{choice}\nend\n"
        );
        let folder = committed(&[("a.F90", &text)]);
        edit(&folder, "a.F90", "rate*dt", "dt");
        expect(&folder, ".", "guard --same-results", 1, "G012");
    }
}

#[test]
fn the_optional_term_of_a_one_line_if_is_protected() {
    let body = "if (wet(i+1) > 0) f(i) = (q(i+1) - q(i))/dx &\n#ifdef DRAG\n- 0.5*(u(i-1) + u(i)) &\n#endif\n+ 1";
    let folder = committed(&[("a.F90", &flux(body))]);
    assert!(inferred(&folder, "a.F90").iter().any(|comment| comment.ends_with(":: u")));
    edit(&folder, "a.F90", "u(i-1) + u(i)", "u(i+2) - u(i)");
    expect(&folder, ".", "check", 1, "'u'");
}

#[test]
fn an_optional_last_term_is_found_after_any_continuation_mark() {
    for mark in ["     &", "\t1", "&"] {
        let text = format!(
            "      subroutine flux(n, q, u, f)\n      real q(n), u(n), f(n)\n      do i = 2, n - 1\n      \
             f(i) = q(i+1) - q(i)\n#ifdef DRAG\n{mark} - u(i-1) - u(i)\n#endif\n      end do\n      end\n"
        );
        let folder = committed(&[("a.F", &text)]);
        inferred(&folder, "a.F");
        assert!(folder.text("a.F").contains(":: u\n"), "{mark}");
        edit(&folder, "a.F", "u(i-1)", "u(i+1)");
        expect(&folder, ".", "check", 1, "'u'");
    }
}

#[test]
fn an_optional_term_that_no_comment_can_describe_is_unprotected() {
    let body = "if (wet(i) > 0) s = q(i+1) - q(i) &\n#ifdef DRAG\n+ wet(i+1) - wet(i-1) &\n#endif\n+ 1";
    let output = Folder::with(&[("a.F90", &flux(body))]).run(&["infer", "--why"]).output;
    assert!(output.contains("'wet': configurations-differ"), "{output}");
}

#[test]
fn an_overrun_is_found_in_a_call_under_a_macro() {
    let text = "module mesh\ninteger :: cells, first, last\nreal, allocatable :: q(:)\nend module\n\
                subroutine prepare\nuse mesh\nread *, cells\nfirst = 2\nlast = cells + 1\nallocate (q(cells+2))\n\
                q = 1\nend\nsubroutine slope(n, lo, hi, f)\ninteger :: n, lo, hi, i\nreal :: f(n)\n\
                do i = lo, hi\nprint *, f(i+1) - f(i-1)\nend do\nend\n\
                subroutine advance\nuse mesh\n#ifdef FLAT\ncall slope(cells+2, first, last, q)\n#endif\nend\n\
                program main\ncall prepare\ncall advance\nend\n";
    let folder = committed(&[("a.F90", text)]);
    expect(&folder, ".", "lint --error-on-warning", 0, "");
    edit(&folder, "a.F90", "f(i-1)", "f(i-2)");
    expect(&folder, ".", "lint --error-on-warning", 1, "FLAT");
}

#[test]
fn a_size_is_no_fact_in_a_build_that_changes_its_macro() {
    let set_up = "#ifdef GHOST\n#define NG 1\n#else\n#define NG 0\n#endif\n\
                  program main\nuse mesh\nread *, cells\nallocate (q(cells+NG))\ncall close_domain\nend\n";
    let user = "subroutine close_domain\nuse mesh\n#ifdef GHOST\nq(cells+1) = 0\n#endif\nend\n";
    let module = "module mesh\ninteger :: cells\nreal, allocatable :: q(:)\nend module\n";
    let folder = Folder::with(&[("main.F90", set_up), ("close.F90", user), ("mesh.f90", module)]);
    expect(&folder, ".", "shapes --error-on-warning", 0, "");
}

#[test]
fn a_claim_on_an_optional_term_is_not_taken_for_one_on_the_earlier_terms_of_a_sum() {
    let body = "s = q(i-1) + dx\ns = 0.5*(wet(i) - wet(i+2)) &\n#ifdef MIXING\n+ q(i+1) - q(i) &\n#endif\n+ s";
    let folder = Folder::with(&[("a.F90", &flux(body))]);
    inferred(&folder, "a.F90");
    assert_eq!(folder.text("a.F90").matches(":: q").count(), 2);
}

#[test]
fn a_later_statement_in_a_branch_is_no_optional_term() {
    let body = "!= stencil value(dim=1, at=2) :: wet\nf(i) = q(i+1)\n#ifdef DRAG\nu(i) = wet(i+2)\n#endif";
    expect(&Folder::with(&[("a.F90", &flux(body))]), ".", "check --primary-only", 1, "S014");
}

#[test]
fn an_optional_term_gets_no_comment_if_a_scalar_brings_its_array_into_the_condition() {
    let body = "s = q(i-1)\nif (s > 0) s = wet(i+1) - wet(i) &\n#ifdef MIXING\n+ q(i+2) - q(i+1) &\n#endif\n+ 1";
    let folder = Folder::with(&[("a.F90", &flux(body))]);
    inferred(&folder, "a.F90");
    assert!(folder.text("a.F90").contains(":: wet"));
}
