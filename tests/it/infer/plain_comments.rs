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
fn a_comment_stands_on_the_statement_that_shows_a_neighbour() {
    for body in [
        "!= stencil backward(depth=1, dim=1)*pointed :: p; pointed :: c\n\
         t = max(p(i-1,j), p(i,j))*c(i)\nq(i,j) = t*b(i)",
        "!= stencil diff(dim=1, at=1/2) :: p\nx = p(i+1,j) - p(i,j)\n\
         != stencil diff(dim=2, at=1/2) :: p\ny = p(i,j+1) - p(i,j)\nq(i,j) = max(x, y)",
        "!= stencil value(dim=1, at=-1) :: a\nx = a(i-1)\ny = a(i)\nb(i) = max(x, y)",
        "!= stencil value(dim=1, at=1) :: a\nt = a(i+1)\nb(i) = t",
        "!= access diff(dim=1, at=1/2) :: a\ntotal = total + a(i+1) - a(i)",
        "b(i) = a(i+32)",
        "call whole(a, i, t)\nb(i) = t",
    ] {
        assert_inferred(&[], body);
    }
}

#[test]
fn a_further_configuration_votes_on_all_that_the_earlier_ones_left_open() {
    for body in [
        // The first configuration has no operator, so both get the region.
        "#ifdef LINEAR\ngain = 1\n#else\ngain = abs(a(i))\n#endif\n\
         != stencil forward(depth=1, dim=1) :: a\nb(i) = a(i+1) - gain*a(i)",
        // In one configuration, the operator of the last statement replaces that of `slope`.
        "!= stencil value(dim=1, at=1) :: a\nright = a(i+1)\nslope = right - a(i)\n\
         #ifdef LINEAR\nfactor = slope\n#else\nfactor = abs(slope)\n#endif\nb(i) = factor",
        // An optional term has an array that the first configuration does not read.
        "!= stencil centered(depth=1, dim=1, nonpointed) :: a; 2*diff(dim=1) :: c\n\
         b(i) = max(a(i-1), a(i+1)) &\n#ifdef SOURCE\n+ c(i+1) - c(i-1) &\n#endif\n+ 1",
        // A scalar brings `a` even without the optional term, so the comment cannot be about that term alone.
        "!= stencil backward(depth=1, dim=1) :: a\nx = max(a(i-1), a(i))\n!= stencil diff(dim=1, at=1/2) :: c\n\
         y = x + (c(i+1) - c(i)) &\n#ifdef SOURCE\n+ a(i+1) &\n#endif\n+ 1\nb(i) = max(y, 1.0)",
        // Both statements of a line vote in a combination of branches.
        "#ifndef UPWIND\n!= access backward(depth=1, dim=1) :: a\nx = max(a(i-1), a(i))\n\
         #else\n!= access backward(depth=1, dim=1) :: c\nx = max(c(i), c(i-1))\n#endif\n#ifdef BOTH\n\
         != stencil value(dim=1, at=1) :: b; atLeast, forward(depth=1, dim=1) :: c\n\
         != stencil atMost, centered(depth=1, dim=1) :: c\nq(i,j) = b(i+1) - x; p(i,j) = c(i+1) - c(i)\n#endif",
    ] {
        assert_inferred(&[], body);
        assert_inferred(&["--statistics"], body);
    }
}

#[test]
fn a_comment_holds_with_either_of_two_branches_that_override_or_undo_each_other() {
    let branches = |first, second| format!("k = i + 1\n#ifdef A\n{first}\n#endif\n#ifdef B\n{second}\n#endif");
    let overriding = branches("k = i + 2", "k = i + 1");
    for definitions in [
        branches("k = k + 1", "k = k - 1"),
        format!("{overriding}\nif (n < 0) k = i + 1"),
        format!("{overriding}\nc(i) = damping(k=3)"),
        "k = i + 1 &\n#ifdef A\n+ 1 &\n#endif\n+ 0\n#ifdef B\nk = i + 1\n#endif".to_owned(),
        overriding,
    ] {
        let folder = Folder::with(&[("a.F90", &procedure(&format!("{definitions}\nb(i) = a(k) - a(i)")))]);
        assert_eq!(folder.run(&["infer"]).status, 0);
        assert_eq!(folder.run(&["check", "--primary-only", "-DA"]).output, "");

        let claim = procedure(&format!("{definitions}\n!= stencil diff(dim=1, at=1/2) :: a\nb(i) = a(k) - a(i)"));
        let outcome = Folder::with(&[("a.F90", &claim)]).run(&["check"]);
        assert!(outcome.status == 1 && outcome.output.contains("This occurs when A is defined"), "{}", outcome.output);
    }
}

#[test]
fn the_last_statement_repeats_a_difference_or_an_interpolation() {
    for body in [
        "!= stencil diff(dim=1, at=1/2) :: a\nt = a(i+1) - a(i)\n!= stencil -diff(dim=1, at=1/2) :: a\nb(i) = b(i) - t",
        "!= stencil diff(dim=1, at=1/2) :: a\nx = a(i+1) - a(i)\ny = 2*x\n\
         != stencil 2*diff(dim=1, at=1/2) :: a\nb(i) = y",
        "x = a(i-1)\ny = a(i+1)\n!= stencil diff(dim=1) :: a\nb(i) = (y - x)/2",
        "x = a(i)\n!= stencil diff(dim=1, at=-1/2) :: a\nb(i) = x - y\ny = x",
        "!= stencil diff(dim=1, at=1/2) :: a\nx = a(i+1) - a(i)\n!= stencil diff(dim=1, at=-1/2) :: a\n\
         y = a(i) - a(i-1)\n!= stencil diff2(dim=1) :: a\nb(i) = x - y",
        // This mean is only a coefficient.
        "!= stencil interp(dim=1, at=1/2) :: a\nx = (a(i) + a(i+1))/2\nb(i) = x*c(i)",
    ] {
        assert_inferred(&[], body);
    }
}

#[test]
fn only_a_statement_that_shows_a_neighbour_needs_a_comment() {
    let part = "!= stencil diff(dim=1, at=1/2) :: a\nx = a(i+1) - a(i)";
    for (rest, missing) in [
        ("b(i) = c(i) - x", None),
        ("b(i) = c(i-1) - x", Some("'c'")),
        ("k = i + 1\nb(i) = c(k) - x", Some("'c'")),
        ("b(i+1) = c(i)", Some("'c'")),
        ("b(i) = 0; y = q(i,j-1)", Some("'q'")),
        ("if (c(i+1) > x) b(i) = 0", Some("'c'")),
        ("p(2:n,j) = q(1:n-1,j)", Some("'q'")),
        ("associate (east => c(i+1))\nb(i) = east\nend associate", Some("'c'")),
        ("!= stencil value(dim=1, at=1) :: c\nb(i) = c(i+1)*q(i,j)", Some("'q'")),
        ("y = c(2*i)\nb(i) = c(2*i+1) - y", Some("'c'")),
        ("y = c(i); b(i+1) = y", Some("'c'")),
        (
            "!= stencil pointed(dim=1) :: a\nb(i) = a(i) + (2100*(c(i+1) - c(i-1)) - 600*(c(i+2) - c(i-2)) &\n\
             + 150*(c(i+3) - c(i-3)) - 25*(c(i+4) - c(i-4)) + 2*(c(i+5) - c(i-5)))/2520",
            Some("'c'"),
        ),
        ("#ifdef WET\nb(i) = c(i+1)\n#endif", Some("'c'")),
        ("#ifdef WET\nk = 1\n#else\nk = -1\n#endif\nb(i) = c(i+k)", None),
    ] {
        let folder = Folder::with(&[("a.F90", &procedure(&format!("{part}\n{rest}")))]);
        let output = folder.run(&["check", "--require", "--format", "concise"]).output;
        let names = output.lines().filter_map(|line| line.split("No specification for ").nth(1)?.get(..3));
        assert_eq!(Vec::from_iter(names), Vec::from_iter(missing), "{rest}: {output}");
    }
}

#[test]
fn a_comment_suggests_no_other_formula() {
    for (specification, statement) in [
        ("value + w*diff(dim=1, at=1/2) :: a", "b(i) = a(i) + w*(a(i+1) - a(i))"),
        ("backward(depth=1, dim=1) :: a", "b(i) = (1 - w - v)*a(i) + (w + v)*a(i-1) + u*(a(i) - a(i-1))"),
        ("forward(depth=1, dim=1) :: a", "b(i) = (a(i) + a(i+1))**2"),
    ] {
        assert_inferred(&[], &format!("!= stencil {specification}\n{statement}"));
    }
}

#[test]
fn check_accepts_the_comments_on_a_line_with_several_interpretations() {
    for body in [
        "q(:,1) = p(:,1); q(:,n+1) = p(:,n)",
        "t = a(i+1) - a(i)\nif (a(i-1) > 0) t = t + c(i)\nb(i) = t",
        "#ifdef X\nt = 0\n#else\nt = p(i+1,j+1)\n#endif\nq(i,1) = t - p(i,j) + p(i-1,j)",
    ] {
        let folder = Folder::with(&[("a.F90", &procedure(body))]);
        assert_eq!(folder.run(&["infer"]).status, 0);
        assert_eq!(folder.run(&["check", "--require"]).output, "");
    }
}

#[test]
fn check_accepts_the_comments_on_constants_and_time_levels() {
    let lines = [
        "q(new,2) = a(m+1)*a(m)",
        "q(2,2) = a(m+1) - a(m)",
        "q(1,j) = p(m+1,j)*p(m,j)",
        "q(1,j) = p(m+1,2) - p(m,2); q(new,j) = p(i,new+1)*p(i,new)",
        "p(i,1) = p(i,m+1) - 2*p(i,m) + p(i,m-1)",
        "q(i,new) = a(i-1); q(0,j) = a(1)*a(0)",
        "p(i,j) = p(n,j) + p(m,2); p(1,m) = p(m,2)*p(m,1)",
        "q(i,2) = a(i); q(new,j) = a(new)",
        "b(n) = a(n); a(0) = a(m+1) - 2*a(m) + a(m-1)",
        "q(j,m) = p(j,m); q(n,m) = p(i-1,n)",
        "q(2,0) = p(i,j+1)*p(i,j); q(new,1) = p(n,0) + p(0,j)",
        "x = p(m-1,n); y = p(3,new) - p(2,new)",
    ];
    for line in lines {
        let text = format!(
            "subroutine s(a, b, p, q, n, new)\nparameter (m = 3)\nreal :: a(0:n), b(0:n), p(0:n,0:n), q(0:n,0:n)\n\
             do j = 1, n - 1\ndo i = 1, n - 1\n{line}\nend do\nend do\nend\n"
        );
        for arguments in [&["infer"][..], &["infer", "--regions"], &["infer", "--all"]] {
            let folder = Folder::with(&[("a.f90", &text)]);
            assert_eq!(folder.run(arguments).status, 0);
            assert_eq!(folder.run(&["check", "--require"]).output, "", "{arguments:?}");
        }
    }
}

#[test]
fn one_includer_does_not_dispute_the_comments_for_another() {
    let includer = |macros| format!("{macros}\n{}", procedure("#include \"step.h\""));
    let folder = Folder::with(&[
        ("east.F90", &includer("#define EAST")),
        ("west.F90", &includer("#undef EAST")),
        ("step.h", "#ifdef EAST\n!= stencil value(dim=1, at=1) :: a\nb(i) = a(i+1)\n#endif\n"),
    ]);
    let outcome = folder.run(&["check", "west.F90"]);
    assert_eq!((outcome.status, outcome.output.as_str()), (0, ""));
    assert!(outcome.notes.contains("1 not checked"), "{}", outcome.notes);

    std::fs::remove_file(folder.path("east.F90")).unwrap();
    assert!(folder.run(&["check"]).output.contains("S009"));
}

#[test]
fn a_written_pointed_relates_the_constants_of_two_arrays() {
    for (statement, status) in [("b(1) = a(1)", 0), ("b(1) = a(2)", 1)] {
        let text = procedure(&format!("!= stencil pointed :: a\n{statement}"));
        assert_eq!(Folder::with(&[("a.f90", &text)]).run(&["check"]).status, status, "{statement}");
    }
}

#[test]
fn a_short_form_relates_the_constants_beside_a_time_level() {
    for (specification, value, status) in [
        ("diff(dim=1, at=-1/2)", "z(i,1) - z(i-1,1)", 0),
        ("diff(dim=1, at=-1/2)", "z(i,1) - z(i-1,2)", 1),
        ("pointed", "z(i,1)", 0),
        ("pointed", "z(i,2)", 1),
    ] {
        let text = format!(
            "subroutine s(w, z)\ncommon /time/ new\nreal :: w(9,9,9), z(9,9)\ndo i = 2, 9\n\
             != stencil {specification} :: z\nw(i,1,new) = {value}\nend do\nend\n"
        );
        assert_eq!(Folder::with(&[("a.f90", &text)]).run(&["check"]).status, status, "{specification}: {value}");
    }
}

#[test]
fn a_stencil_that_relates_constants_need_not_cover_the_accesses_on_its_line() {
    let previous = "stencil readOnce, backward(depth=1, dim=1, nonpointed) :: a";
    let east = "stencil forward(depth=1, dim=1, free, nonpointed)*shifted(along=1, by=-4, dim=2) :: p";
    for (specification, line, status) in [
        (previous, "c(2) = a(1); d = a(1)", 0),
        (previous, "d = a(1); c(2) = a(1)", 0),
        (previous, "c(2) = a(3); d = a(1)", 1),
        (previous, "c(2) = a(1); b(2) = a(2)", 1),
        (previous, "c(2) = a(1); b(2) = a(n)", 1),
        (previous, "c(2) = a(n); b(2) = a(1)", 1),
        ("stencil pointed :: p", "q(i,1) = p(i,1); q(i,j) = p(i,j)", 0),
        (previous, "c(i) = a(i-1); b(i) = a(i)", 1),
        (east, "c(1) = p(i,1); c(5) = p(i+1,1)", 0),
        (east, "c(1) = p(i-1,1); c(5) = p(i+1,1)", 1),
        (east, "c(1) = p(i,1); c(5) = p(i,1)", 1),
    ] {
        let text = procedure(&format!("!= {specification}\n{line}"));
        assert_eq!(Folder::with(&[("a.f90", &text)]).run(&["check"]).status, status, "{line}");
    }
}

#[test]
fn along_needs_no_dimension_for_an_array_of_rank_one() {
    assert_inferred(&[], "!= stencil diff(along=2, at=1/2) :: a\nq(i,j) = a(j+1) - a(j)");
    assert_inferred(&[], "!= stencil forward(along=2, depth=1) :: a\nq(i,j) = max(a(j+1), a(j))");
}

#[test]
fn a_comment_on_the_last_statement_still_covers_its_scalars() {
    let body = "t = a(i+1) - a(i)\n!= stencil readOnce, forward(depth=1, dim=1) :: a\nb(i) = t";
    let folder = Folder::with(&[("a.f90", &procedure(body))]);
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
    assert_eq!(folder.run(&["infer", "--diff"]).output, "");
}

#[test]
fn weights_are_named_one_by_one_if_a_name_would_be_contrived() {
    for (specification, statement) in [
        ("-value(dim=1, at=1) :: a", "b(i) = h - a(i+1)"),
        ("value + value(dim=1, at=-1) :: b", "b(i) = b(i) + b(i-1)"),
        ("(value + h*diff2(dim=1))*value(dim=2, at=-1) :: p", "p(i,j+1) = p(i,j) + h*(p(i-1,j) - 2*p(i,j) + p(i+1,j))"),
        ("interp(dim=1, order=2, points=-2..-1) :: a", "b(i) = 2*a(i-1) - a(i-2)"),
        ("1/2*(value + value(dim=1, at=2)) :: a", "b(i) = (a(i) + a(i+2))/2"),
        ("value + 1/2*value(dim=1, at=1) :: a", "b(i) = a(i) + a(i+1)/2"),
        ("value(dim=1, at=1) :: a", "b(i) = a(i+1)"),
        ("shifted(by=1, dim=1) :: a", "b(i) = 1 + h/a(i+1)"),
        ("diff(dim=1, order=1, points=-2..0) :: a", "b(i) = -2*a(i-2) + 3*a(i-1) - a(i)"),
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
        let diff = Folder::with(&[("a.f90", &text)]).run(&["infer", "--all", "--diff"]).output;
        assert!(diff.contains(expected), "{diff}");
    }
}

#[test]
fn regions_replace_all_operators_on_request() {
    for options in [&["--regions"][..], &["--config", "regions = true"]] {
        assert_inferred(options, "!= stencil readOnce, forward(depth=1, dim=1) :: a\nb(i) = a(i+1) - a(i)");
        assert_inferred(options, "!= stencil readOnce, shifted(by=1, dim=1) :: a\nb(i) = -a(i+1)");
        assert_inferred(options, "x = a(i)\n!= stencil readOnce, shifted(by=1, dim=1) :: a\ny = a(i+1)\nb(i) = y - x");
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
    let folder = Folder::with(&[("a.f90", &procedure("t = p(i,j)\nb(i) = t*c(i+32)*(a(i+1) - a(i))"))]);
    let ran = folder.run(&["infer", "--report", "--format", "jsonl", "--statistics"]);
    for part in [r#""c","reason":"table-offset""#, r#""p","reason":"no-neighbour""#] {
        assert!(ran.output.contains(part), "{}", ran.output);
    }
    assert!(ran.notes.contains("2 arrays left alone"), "{}", ran.notes);
}

#[test]
fn the_html_report_lists_the_specifications() {
    let folder = Folder::with(&[("a.f90", &procedure("b(i) = a(i-1) - 2*a(i) + a(i+1) ! <script>x"))]);
    for arguments in [&["infer", "--report"][..], &["infer"]] {
        let page = folder.run(&[arguments, &["--format", "html"]].concat()).output;
        assert!(page.contains("stencil diff2(dim=1) :: a") && page.contains("&lt;script&gt;x"), "{page}");
    }
}

#[test]
fn a_fixed_index_may_be_written_both_with_a_constant_and_with_a_number() {
    let text = "subroutine s(m, f, d)\nreal :: f(m,m), d(m,m)\ninteger, parameter :: one = 1\ndo i = 4, m-5\n\
                d(i,1) = f(i+1,m-one) + 2*f(i+2,m-1)\nend do\nend\n";
    let folder = Folder::with(&[("a.f90", text)]);
    folder.run(&["infer"]);
    assert!(folder.text("a.f90").contains("fixed(at=m-one, dim=2)"), "{}", folder.text("a.f90"));
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
}

#[test]
fn a_comment_may_take_an_index_as_written_although_no_call_changes_it() {
    let text = "module m\ninteger :: left\ncontains\nsubroutine s(n, w, p)\nreal :: w(n,3), p(2)\nii = 1\ndo l = 1, n\n\
                call search(ii)\nleft = ii\ndo iv = 1, 3\np(1) = w(left,iv)\n\
                != access value(dim=1, at=1)*value(dim=2) :: w\np(2) = w(left+1,iv)\ncall show(p)\nend do\nend do\n\
                end subroutine\nsubroutine show(p)\nreal :: p(2)\nprint *, p\nend subroutine\nend module\n";
    assert_eq!(Folder::with(&[("a.f90", text)]).run(&["check"]).output, "");
}
