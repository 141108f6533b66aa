//! Tests `limited` operators: their verdicts, their inference and their upkeep.

use std::fs;

use crate::common::{Folder, root};

const THIRD_ORDER: &str = "!= stencil interp(dim=1, at=1/2, order=3, points=-1..1, cells, limited) :: q\n";
const DIFFERENCES: &str = "dl = q(i) - q(i-1)\ndr = q(i+1) - q(i)\n";
const KOREN: &str = "max(0., min(2*dr/dl, (1 + 2*dr/dl)/3, 2.))";
const MINMOD: &str = "max(0., min(dr/dl, 1.))";

/// Returns a file with a loop over the faces, followed by some procedures.
fn file(body: &str, procedures: &str) -> String {
    format!(
        "module m\nreal shared\ncontains\nsubroutine s(n, q, u, f, c, kind)\nreal q(-2:n), u(n), f(n), w(2)\ndo i = 1, n - 3\n{body}\n\
         end do\nend subroutine\n{procedures}\nend module\n"
    )
}

/// Returns a file whose result has a comment, given the statements that assign the limiter `phi`.
fn muscl(comment: &str, limiter: &str, procedures: &str) -> String {
    file(&format!("{DIFFERENCES}{limiter}\n{comment}f(i) = q(i) + phi*dl/2"), procedures)
}

fn checked(text: &str) -> String {
    let ran = Folder::with(&[("a.f90", text)]).run(&["check"]);
    ran.output + &ran.notes
}

fn gallery() -> String {
    fs::read_to_string(root().join("corpus/schemes/limited.f90")).unwrap()
}

fn without_comments(text: &str) -> String {
    text.lines().filter(|line| !line.contains("!= ")).map(|line| format!("{line}\n")).collect()
}

#[test]
fn each_failed_test_is_named_with_its_numbers() {
    let slips = [
        ("[0.1, 0.6, 0.3]/", "[0.3, 0.6, 0.1]/"),
        ("+ (q(i-1) - q(i+1))**2/4", "+ (q(i-1) - q(i+1))**2/4 + 1e-6*q(i)**2"),
        ("(beta + 1e-20))**2)", "(beta + 1e-20)**2))"),
        ("next = q(i)\n", "next = q(i-1)\n"),
        ("flux(i) = u(i)*", "flux(i) = 2*u(i)*"),
        ("flux(i) = u(i)*", "flux(i) = abs(u(i))*"),
    ];
    let output = |(right, wrong): (&str, &str)| {
        let (head, tail) = gallery().rsplit_once(right).map(|(head, tail)| (head.to_owned(), tail.to_owned())).unwrap();
        Folder::with(&[("a.f90", &format!("{head}{wrong}{tail}"))]).run(&["check"]).output
    };
    insta::assert_snapshot!(slips.map(output).concat());
}

#[test]
fn the_formula_follows_branches_loops_local_arrays_and_calls() {
    let function = "function g(a, b)\ng = 0\nif (a*b <= 0) return\ng = min(2*b/a, (1 + 2*b/a)/3, 2.)\nend function";
    let subroutine = "subroutine h(v, p, cap)\nreal v(2)\noptional cap\np = max(0., min(2*v(2)/v(1), (1 + 2*v(2)/v(1))/3))\n\
                      if (present(cap)) p = min(p, cap)\nend subroutine";
    for (limiter, procedures) in [
        ("phi = 0\nif (dl*dr > 0) phi = min(2*dr/dl, (1 + 2*dr/dl)/3, 2.)", ""),
        ("w = [2*dr/dl, (1 + 2*dr/dl)/3]\nphi = 2\ndo m = 1, 2\nphi = min(phi, w(m))\nend do\nphi = max(phi, 0.)", ""),
        ("w = [2*dr/dl, (1 + 2*dr/dl)/3]\nphi = max(0., min(minval(w), huge(1.)))", ""),
        ("phi = g(dl, dr)", function),
        ("w(1) = dl\nw(2) = dr\ncall h(w, phi, 2.)", subroutine),
    ] {
        let text = muscl(THIRD_ORDER, limiter, procedures);
        assert!(checked(&text).contains("all hold"), "{text}{}", checked(&text));
        let slip = text.replace(")/3", ")/3.5");
        assert!(checked(&slip).contains("fails the slope test"), "{slip}{}", checked(&slip));
    }
}

#[test]
fn every_option_must_pass() {
    let limiter = format!("select case (kind)\ncase (7)\nphi = {MINMOD}\ncase default\nphi = {KOREN}\nend select");
    let output = checked(&muscl(THIRD_ORDER, &limiter, ""));
    assert!(output.contains("it has order 2, not 3") && output.contains("'kind' is 7"), "{output}");
    assert!(checked(&muscl(&THIRD_ORDER.replace("order=3", "order=2"), &limiter, "")).contains("all hold"));
}

#[test]
fn what_the_tests_cannot_decide_is_not_checked() {
    let procedures = "subroutine spoil()\nshared = 9\nend subroutine\nfunction spoilt(v)\nreal v(2)\nv = 9\nspoilt = 0\nend function\n\
                      function remembered(p)\nreal :: last = 0\nremembered = p + last\nlast = p\nend function\n\
                      function one_sided(p, wind)\nif (wind > 0) one_sided = p\nend function";
    for (limiter, reason) in [
        (format!("phi = (1 - c)*{KOREN}"), "the value of 'c' is unknown"),
        (format!("if (dl*dr > 0) phi = {KOREN}"), "cannot be followed"),
        (format!("phi = {KOREN}\nif (i < n - 9) phi = 1"), "every outcome of a condition"),
        (format!("phi = {KOREN}\ncall tune(phi)"), "cannot be followed"),
        ("phi = unknown(dr/dl)".to_owned(), "cannot evaluate 'unknown'"),
        (format!("phi = 1\nif (u(i) < 0) goto 1\nphi = {KOREN}\n1 continue"), "GO TO"),
        ("phi = 2*u(i)/dl".to_owned(), "also depends on 'u'"),
        (format!("phi = {KOREN}\nif (u(i) > 0) then\nif (u(i+1) < 0) phi = 9*phi\nend if"), "every outcome"),
        (format!("w = {KOREN}\nwhere (w > 1) w = 9\nphi = w(1)"), "cannot be followed"),
        (format!("w = {KOREN}\ncall tune(w)\nphi = w(1)"), "cannot be followed"),
        (format!("w = {KOREN}\nx = spoilt(w)\nphi = w(1)"), "cannot be followed"),
        (format!("w = {KOREN}\nphi = w(1) + norm2(w) - w(kind)"), "cannot be followed"),
        (format!("w = {KOREN}\nassociate (z => w)\nz = 9\nend associate\nphi = w(1)"), "alias"),
        (format!("shared = {KOREN}\ncall spoil()\nphi = shared"), "cannot be followed"),
        (format!("phi = remembered({KOREN})"), "cannot be followed"),
        (format!("phi = one_sided({KOREN}, u(i))"), "has no value"),
    ] {
        let output = checked(&muscl(THIRD_ORDER, &limiter, procedures));
        assert!(output.contains("S018") && output.contains(reason), "{limiter}\n{output}");
    }
}

#[test]
fn infer_writes_each_scheme_once_and_keeps_only_the_candidates() {
    let folder = Folder::with(&[("a.f90", &without_comments(&gallery()))]);
    assert_eq!(folder.run(&["check", "--require"]).status, 1);
    folder.run(&["infer"]);
    let text = folder.text("a.f90");
    insta::assert_snapshot!(
        Vec::from_iter(text.lines().map(str::trim).filter(|line| line.starts_with("!="))).join("\n")
    );
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
    folder.run(&["infer"]);
    assert_eq!(folder.text("a.f90"), text);
}

#[test]
fn a_function_gets_the_operator_at_each_call_and_not_where_it_is_scaled() {
    let function = format!("function g(a, b, c)\ndl = b - a\ndr = c - b\ng = b + {KOREN}*dl/2\nend function");
    let body =
        "if (u(i) > 0) then\nv = g(q(i-1), q(i), q(i+1))\nelse\nv = g(q(i+2), q(i+1), q(i))\nend if\nf(i) = u(i)*v";
    let folder = Folder::with(&[("a.f90", &file(body, &function))]);
    folder.run(&["infer"]);
    let text = folder.text("a.f90");
    assert!(text.contains(THIRD_ORDER) && text.contains(&THIRD_ORDER.replace("-1..1", "0..2")), "{text}");
    assert_eq!(text.matches("limited").count(), 2, "{text}");
}

#[test]
fn infer_notes_a_faulty_scheme_once_but_not_a_linear_one() {
    let notes = |text: &str, arguments: &[&str]| {
        let ran = Folder::with(&[("a.f90", text)]).run(arguments);
        (ran.output + &ran.notes).matches("S031").count()
    };
    let faulty = without_comments(&gallery()).replace("(beta + 1e-20))**2)", "(beta + 1e-20)**2))");
    assert_eq!(notes(&faulty, &["infer"]), 1);
    assert_eq!(notes(&faulty, &["explain", "weno_z"]), 1);
    assert_eq!(notes(&faulty, &["check", "--require"]), 0);
    assert_eq!(notes(&faulty.replace("      face(i) = sum", "! camfort: allow(S031)\nface(i) = sum"), &["infer"]), 0);

    let optional = format!("phi = (1 + 2*dr/dl)/3\nif (kind > 0) phi = {KOREN}");
    for text in [muscl("", &optional, ""), file("f(i) = max(2.5, (5*q(i) + 2*q(i+1) - q(i-1))/6)", "")] {
        assert_eq!(notes(&text, &["infer"]), 0, "{text}");
    }
}

#[test]
fn an_update_never_weakens_a_limited_operator() {
    let second_order = THIRD_ORDER.replace("order=3", "order=2");
    for limiter in [MINMOD, "(1 + 2*dr/dl)/3", "unknown(dl, dr)"] {
        let text = muscl(THIRD_ORDER, &format!("phi = {limiter}"), "");
        for arguments in [&["infer", "--update"][..], &["check", "--fix-code"]] {
            let folder = Folder::with(&[("a.f90", &text)]);
            assert_eq!(folder.run(arguments).status, 1, "{arguments:?} {limiter}");
            assert!(folder.text("a.f90").contains(&format!("{THIRD_ORDER}f(i)")), "{}", folder.text("a.f90"));
            folder.run(&["infer", "--remove"]);
            assert_eq!(folder.text("a.f90"), without_comments(&text));
        }
    }

    let folder =
        Folder::with(&[("a.f90", &muscl(&second_order.replace("1/2", "-1/2"), &format!("phi = {KOREN}"), ""))]);
    assert_eq!(folder.run(&["infer", "--update"]).status, 0);
    assert_eq!(folder.text("a.f90"), muscl(THIRD_ORDER, &format!("phi = {KOREN}"), ""));
}

#[test]
fn indicators_keep_their_comments_if_the_builds_disagree_on_the_scheme() {
    for (other_limiter, has_scheme) in [(KOREN, true), (MINMOD, false)] {
        let limiter = format!("#ifdef A\nphi = {KOREN}\n#else\nphi = {other_limiter}\n#endif");
        let folder = Folder::with(&[("a.F90", &muscl("", &limiter, ""))]);
        folder.run(&["infer"]);
        let text = folder.text("a.F90");
        assert_eq!((text.contains("limited"), text.contains("diff(")), (has_scheme, !has_scheme), "{text}");
        assert_eq!(folder.run(&["check", "--require"]).status, 0, "{text}");
    }
}

#[test]
fn an_array_that_is_its_own_wind_is_tested_with_both_signs() {
    let comment = THIRD_ORDER.replace("-1..1", "-1..2");
    let body = format!(
        "if (q(i) + q(i+1) > 0) then\n{DIFFERENCES}v = q(i)\nelse\ndl = q(i+1) - q(i+2)\ndr = q(i) - q(i+1)\nv = q(i+1)\n\
         end if\n{comment}f(i) = v + {KOREN}*dl/2"
    );
    assert!(checked(&file(&body, "")).contains("all hold"));
    let output = checked(&file(&body.replace("v = q(i+1)", "v = q(i)"), ""));
    assert!(output.contains("S030") && output.contains("the data are negative"), "{output}");
}

#[test]
fn a_scheme_is_found_on_a_window_and_at_an_index_from_a_table() {
    let scheme = |[left, centre, right]: [&str; 3], result| {
        format!("dl = {centre} - {left}\ndr = {right} - {centre}\n{result} = {centre} + {KOREN}*dl/2")
    };
    let at_index = format!("k = places(i)\n{}", scheme(["q(k-1)", "q(k)", "q(k+1)"], "f(k)"));
    let on_window = format!("function g(v)\nreal v(-2:2)\n{}\nend function", scheme(["v(-1)", "v(0)", "v(1)"], "g"));
    for text in [file(&at_index, "").replace("real shared", "integer places(9)"), file("", &on_window)] {
        let output = Folder::with(&[("a.f90", &text)]).run(&["infer", "--diff"]).output;
        assert_eq!(output.matches("limited)").count(), 1, "{output}");
    }
}
