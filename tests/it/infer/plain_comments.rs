//! The comments of a plain `infer`: the statements that get them, their forms, and the account of what is left out.
//! The slips that they catch are in `tests/fixtures/infer/slips/plain_comments`.

use crate::common::Folder;

fn procedure(body: &str) -> String {
    format!(
        "subroutine s(a, b, c, p, q, n, h)\nreal, parameter :: half = 0.5, two = 2, dt = 0.5\n\
         real :: a(n), b(n), c(n), p(n,n), q(n,n)\ndo j = 2, n - 1\ndo i = 2, n - 1\n{body}\nend do\nend do\nend\n"
    )
}

/// Asserts that `infer` with some options restores exactly the comments of a loop body, and that they then suffice.
#[track_caller]
fn assert_inferred(options: &[&str], body: &str) {
    let code = Vec::from_iter(body.lines().filter(|line| !line.starts_with("!="))).join("\n");
    let folder = Folder::with(&[("a.F90", &procedure(&code))]);
    let arguments = [&["infer"], options].concat();
    folder.run(&arguments);
    assert_eq!(folder.text("a.F90"), procedure(body));
    assert_eq!(folder.run(&["check", "--require"]).output, "");
    assert!(folder.run(&arguments).notes.contains("nothing to insert"));
}

#[test]
fn a_comment_stands_on_the_statement_that_has_the_subscripts() {
    for body in [
        "!= access diff(dim=1, at=1/2) :: a\nt = a(i+1) - a(i)\nb(i) = b(i) - t",
        "!= access diff(dim=1, at=1/2) :: a\nt = a(i+1) - a(i)\n!= stencil readOnce, pointed :: c\nb(i) = c(i)*t",
        "!= access diff(dim=1, at=1/2) :: p\nx = p(i+1,j) - p(i,j)\n\
         != access diff(dim=2, at=1/2) :: p\ny = p(i,j+1) - p(i,j)\nq(i,j) = max(x, y)",
        "!= access readOnce, backward(depth=1, dim=1, nonpointed) :: a\nx = a(i-1)\n\
         != access readOnce, pointed(dim=1) :: a\ny = a(i)\nb(i) = max(x, y)",
        "#ifdef A\n!= access diff(dim=1, at=1/2) :: a\nt = a(i+1) - a(i)\n\
         #else\n!= access diff(dim=1, at=1/2) :: c\nt = c(i+1) - c(i)\n#endif\nb(i) = -t",
        "#ifdef A\n!= access readOnce, forward(depth=1, dim=1, nonpointed) :: a\nt = a(i+1)\n\
         #else\n!= access readOnce, backward(depth=1, dim=1, nonpointed) :: a\nt = a(i-1)\n#endif\nb(i) = t - a(i)",
    ] {
        assert_inferred(&[], body);
    }
}

#[test]
fn a_later_statement_gets_the_comment_if_only_it_shows_the_weights_or_the_offsets() {
    for body in [
        "x = a(i-1)\ny = a(i+1)\n!= stencil diff(dim=1) :: a\nb(i) = (y - x)/2",
        "x = a(i-1); y = a(i+1)\n!= access diff(dim=1) :: a\nt = (y - x)/2\nb(i) = max(t, 0.0)",
        "t = a(i)\n!= stencil readOnce, backward(depth=1, dim=1, nonpointed) :: a\nb(i+1) = t",
        "x = a(i)\n!= stencil diff(dim=1, at=-1/2) :: a\nb(i) = x - y\ny = x",
        "!= access diff(dim=1, at=1/2) :: a\nx = a(i+1) - a(i)\n!= access diff(dim=1, at=-1/2) :: a\n\
         y = a(i) - a(i-1)\n!= stencil diff2(dim=1) :: a\nb(i) = x - y",
        "!= access diff(dim=1, at=1/2) :: p\nx = p(i+1,j) - p(i,j)\n!= access diff(dim=2, at=1/2) :: p\n\
         y = p(i,j+1) - p(i,j)\n!= stencil diff(dim=1, at=1/2) + diff(dim=2, at=1/2) :: p\nq(i,j) = x + y",
    ] {
        assert_inferred(&[], body);
    }
}

#[test]
fn a_comment_on_the_last_statement_still_covers_its_scalars() {
    let body = "t = a(i+1) - a(i)\n!= stencil readOnce, forward(depth=1, dim=1) :: a\nb(i) = t";
    let folder = Folder::with(&[("a.f90", &procedure(body))]);
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
    assert_eq!(folder.run(&["infer", "--diff"]).output, "");
}

#[test]
fn an_operator_is_written_unless_its_name_would_be_contrived() {
    for (specification, statement) in [
        ("-value(dim=1, at=1) :: a", "b(i) = h - a(i+1)"),
        ("value + value(dim=1, at=-1) :: b", "b(i) = b(i) + b(i-1)"),
        ("(value + diff2(dim=1))*value(dim=2, at=-1) :: p", "p(i,j+1) = p(i,j) + h*(p(i-1,j) - 2*p(i,j) + p(i+1,j))"),
        ("interp(dim=1, order=2, points=-2..-1) :: a", "b(i) = 2*a(i-1) - a(i-2)"),
        ("readOnce, pointed(dim=1) + shifted(by=2, dim=1) :: a", "b(i) = (a(i) + a(i+2))/2"),
        ("readOnce, forward(depth=1, dim=1, nonpointed) :: a", "b(i) = a(i+1)"),
        ("readOnce, forward(depth=1, dim=1, nonpointed) :: a", "b(i) = 1 + h/a(i+1)"),
        ("readOnce, backward(depth=2, dim=1) :: a", "b(i) = -2*a(i-2) + 3*a(i-1) - a(i)"),
    ] {
        assert_inferred(&[], &format!("!= stencil {specification}\n{statement}"));
    }
}

#[test]
fn a_constant_is_named_unless_it_is_a_numeral() {
    for (operator, value) in [
        ("dt*diff(dim=1)/h", "dt*half*(a(i+1) - a(i-1))/h"),
        ("dt*diff(dim=1)/h", "half*dt*(a(i+1) - a(i-1))/h"),
        ("2*dt*diff(dim=1)/h", "dt*(a(i+1) - a(i-1))/h"),
        ("value - dt*diff(dim=1)/h", "a(i) - dt*(a(i+1) - a(i-1))/(two*h)"),
        ("1/2*diff(dim=1, at=1/2)", "half*(a(i+1) - a(i))"),
    ] {
        assert_inferred(&[], &format!("!= stencil {operator} :: a\nb(i) = {value}"));
    }
}

#[test]
fn an_update_follows_a_renamed_factor() {
    let body = |name: &str| format!("!= stencil {name}*diff(dim=1, at=1/2) :: a\nb(i) = dt*(a(i+1) - a(i))");
    let folder = Folder::with(&[("a.f90", &procedure(&body("tau")))]);
    assert_eq!(folder.run(&["infer", "--update"]).status, 0);
    assert_eq!(folder.text("a.f90"), procedure(&body("dt")));
}

#[test]
fn a_constant_stays_named_if_the_configurations_disagree_on_the_spacing() {
    let spacing = "#ifdef A\nr = 1/h\n#else\nr = 1/x\n#endif\n";
    assert_inferred(&[], &format!("{spacing}!= stencil dt*diff(dim=1, at=1/2) :: a\nb(i) = dt*r*(a(i+1) - a(i))"));
}

#[test]
fn a_macro_for_the_precision_of_a_literal_hides_no_weights() {
    for (literal, has_operator) in [("0.5 _d 0", true), ("5. _d -1", false)] {
        let statements =
            ["real a(9), b(9)", "do i = 1, 8", &format!("b(i) = {literal}*(a(i) + a(i+1))"), "end do", "end"];
        let text =
            format!("#ifdef CRAY\n#define _d\n#else\n#define _d D\n#endif\n      {}\n", statements.join("\n      "));
        let diff = Folder::with(&[("a.F", &text)]).run(&["infer", "--diff"]).output;
        assert_eq!(diff.contains("interp(dim=1, at=1/2)"), has_operator, "{diff}");
    }
}

#[test]
fn check_requires_only_the_comments_that_infer_can_write() {
    let body = "#define F a\n#include \"step.h\"\n#undef F\n#define F c\n#include \"step.h\"";
    let folder = Folder::with(&[("a.F90", &procedure(body)), ("step.h", "b(i) = F(i+1)\np(i,j) = q(i+1,j)\n")]);
    let missing = folder.run(&["check", "--require"]).output;
    assert!(missing.contains("for 'q'") && !missing.contains("for 'a'"), "{missing}");
    folder.run(&["infer"]);
    assert_eq!(folder.run(&["check", "--require"]).output, "");
}

#[test]
fn a_comment_in_an_inactive_branch_of_a_header_changes_no_other_verdict() {
    let header = "      do i = 1, 8\n#ifdef A\nc= stencil pointed :: a\n      e(i) = a(i)\n#endif\n\
                  c= stencil diff(dim=1, at=1/2) :: a\n      b(i) = a(i+1) - a(i)\n      end do\n";
    let main = "      real a(9), b(9), e(9)\n#include \"step.h\"\n      end\n";
    let output = Folder::with(&[("a.F", main), ("step.h", header)]).run(&["check"]).output;
    assert!(!output.contains("configurations-differ"), "{output}");
}

#[test]
fn outside_loops_a_comment_keeps_the_names_and_the_offsets_that_the_statement_shows() {
    for (body, expected) in [
        ("t = f(i+1,j) - f(i-1,j)", "fixed(at=j, dim=2)"),
        ("10 i = i + 1\nif (x(i) < t) go to 10\nt = x(i+1) - x(i)", "diff(dim=1, at=1/2)"),
    ] {
        let text = format!("subroutine s(i, j, f, x, t)\nreal :: f(:,:), x(:)\n{body}\nend\n");
        let diff = Folder::with(&[("a.f90", &text)]).run(&["infer", "--diff"]).output;
        assert!(diff.contains(expected), "{diff}");
    }
}

#[test]
fn regions_replace_all_operators_on_request() {
    for options in [&["--regions"][..], &["--config", "regions = true"]] {
        assert_inferred(options, "!= stencil readOnce, forward(depth=1, dim=1) :: a\nb(i) = a(i+1) - a(i)");
        assert_inferred(options, "!= stencil readOnce, forward(depth=1, dim=1, nonpointed) :: a\nb(i) = -a(i+1)");
        assert_inferred(
            options,
            "x = a(i)\ny = a(i+1)\n!= stencil readOnce, forward(depth=1, dim=1) :: a\nb(i) = y - x",
        );
    }
}

#[test]
fn check_says_if_comments_hold_only_as_in_the_paper() {
    let notes = |region: &str, value: &str| {
        let text = procedure(&format!("!= stencil readOnce, {region} :: p\nq(i,j) = {value}"));
        Folder::with(&[("a.f90", &text)]).run(&["check"]).notes
    };
    assert!(notes("pointed(dim=1)*pointed(dim=2)", "p(j,i)").contains("hold only with `--paper`"));
    assert!(!notes("pointed(dim=1)*pointed(dim=2)", "p(i+1,j)").contains("--paper"));
    assert!(!notes("pointed", "p(j,i)").contains("--paper"));
}

#[test]
fn every_array_that_is_left_out_has_a_reason_and_is_counted() {
    let folder = Folder::with(&[("a.f90", &procedure("t = p(i,j)\nb(i) = t*min(c(i), c(i+1))*(a(i+1) - a(i))"))]);
    let ran = folder.run(&["infer", "--report", "--why", "--statistics", "--annotate", "schemes"]);
    for part in ["'c' left alone: no-scheme", "'p' left alone: no-neighbour"] {
        assert!(ran.output.contains(part), "{}", ran.output);
    }
    assert!(ran.notes.contains("2 arrays without a specification"), "{}", ran.notes);
}

#[test]
fn the_html_report_lists_the_specifications() {
    let folder = Folder::with(&[("a.f90", &procedure("b(i) = a(i-1) - 2*a(i) + a(i+1) ! <script>x"))]);
    for arguments in [&["infer", "--report"][..], &["infer"]] {
        let page = folder.run(&[arguments, &["--format", "html"]].concat()).output;
        assert!(page.contains("stencil diff2(dim=1) :: a") && page.contains("&lt;script&gt;x"), "{page}");
    }
}
