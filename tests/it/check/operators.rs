//! Tests the messages about operators, the notes for stencils that were never right, and hostile input. The edits in
//! `tests/fixtures/infer/slips/operators` and `tests/it/infer/long/weights_oracle.rs` test the weights themselves.

use serde_json::{Value, json};

use crate::common::{Folder, Ran};

fn procedure(body: &str) -> String {
    format!(
        "subroutine s(q, p, d, e, dx, dy, n)\ninteger :: n, i, j\nreal :: q(0:n+1), d(n), p(n,n), e(n,n), dx, dy, t\n\
         do j = 3, n - 2\ndo i = 3, n - 2\n{body}\nend do\nend do\nend\n"
    )
}

fn run(body: &str, arguments: &[&str]) -> Ran {
    Folder::with(&[("a.f90", &procedure(body))]).run(arguments)
}

const FOURTH_ORDER: &str = "d(i) = (8*(q(i+1) - q(i-1)) - (q(i+2) - q(i-2)))/(12*dx)";

#[test]
fn a_failure_shows_both_weights_and_the_token_to_change() {
    let specified = format!("!= stencil diff(dim=1, order=4) :: q\n{FOURTH_ORDER}");
    let slips = [("- q(i-2)", "+ q(i-2)"), ("(8*", "(6*"), ("12*", "10*"), ("q(i-2)", "q(i-1)")];
    let outputs = slips.map(|(right, wrong)| run(&specified.replace(right, wrong), &["check"]).output);
    insta::assert_snapshot!(outputs.concat());
}

#[test]
fn a_malformed_or_impossible_operator_is_explained() {
    let operators = [
        "diff(order=4)",
        "diff(dim=1, order=4, points=-1..1)",
        "diff3(dim=1, points=0..1)",
        "diff(dim=1)*interp(dim=1)",
        "diff(dim=2)",
        "diff(dim=1, at=1/0)",
        "readOnce, diff(dim=1)",
        "diff(dim=1) :: q;",
        "diff(dim=1)/dx(:)",
        "diff(dim=1)/(dx + dy)",
        "dx/diff(dim=1)",
        "diff(dim=1)**2",
        "diff(dim=1)/dx**0.5",
        "(diff(dim=1) + value",
        "diff(dim=1) + dx",
        "diff(dim=1, grid=d(i))",
        "diff(dim=1, grid=d, widths=d)",
        "diff(dim=1)/d(i*2)",
        "-dif(dim=1)/dx",
    ];
    let output = |operator| {
        let body = format!("!= stencil {operator} :: q\n{FOURTH_ORDER}").replace("; :: q", ";");
        format!("{operator}\n    {}", run(&body, &["check", "--format", "concise"]).output)
    };
    insta::assert_snapshot!(operators.map(output).concat());
}

#[test]
fn weights_that_are_unknown_are_not_checked() {
    for statement in [
        "d(i) = max(q(i+1) - q(i-1), 0.)",
        "t = q(i-1)\nif (dx > 0) t = q(i)\nd(i) = q(i+1) - t",
        "t = q(i-1)\nq(i-1) = 0\nd(i) = q(i+1) - q(i-1) + q(i-1) - t",
    ] {
        let (before, last) = statement.rsplit_once("d(i) =").unwrap();
        let ran = run(&format!("{before}!= stencil 2*diff(dim=1) :: q\nd(i) ={last}"), &["check"]);
        assert!(ran.status == 1 && ran.notes.contains("0 hold, 1 not checked"), "{}{}", ran.output, ran.notes);
    }
}

#[test]
fn factors_with_one_name_and_different_values_do_not_cancel() {
    for (before, value) in [
        ("if (dx > 0) then\nt = 1\nr = 0\nelse\nt = 0\nr = 1\nend if", "t*q(i+1) - r*q(i)"),
        ("", "i*q(i+1) - j*q(i)"),
        ("t = dx*q(i+1)\ncall change(dx)", "t - dx*q(i)"),
        ("dx = 1\nt = q(i+1)/dx\ndx = 2", "t - q(i)/dx"),
        ("", "g(a=dx, b=dy)*q(i+1) - g(b=dx, a=dy)*q(i)"),
        ("", "sign(a=dx, b=dy)*q(i+1) - sign(b=dx, a=dy)*q(i)"),
    ] {
        let body = format!("{before}\n!= stencil diff(dim=1, along=1, at=1/2) :: q\ne(i,j) = {value}");
        assert!(run(&body, &["check"]).notes.contains("0 hold"), "{body}");
    }
    let carried = "!= stencil diff(dim=1, at=1/2) :: q\nd(i) = i*q(i+1) - t\nt = i*q(i+1)";
    assert!(run(carried, &["check"]).output.contains("S030"));
    assert_eq!(run(&carried.replace("i*", "dx*"), &["check"]).output, "");
}

#[test]
fn terms_do_not_cancel_at_an_element_that_is_no_longer_read() {
    for (right, old, new) in [
        ("d(i) = (1 - dx)*q(i) + dx*q(i-1)", "q(i) ", "q(i-1) "),
        ("d(i) = 0.5*(1 + dx)*q(i-1) + 0.5*(1 - dx)*q(i+1)", "q(i+1)", "q(i-1)"),
        ("e(i,j) = 0.25*(p(i-1,j) + p(i+1,j) + p(i,j-1) + p(i,j+1))", "p(i+1,j)", "p(i-1,j)"),
    ] {
        let annotated = run(right, &["infer", "--diff"]).output;
        let comment = annotated.lines().find_map(|line| line.strip_prefix("+!= stencil value")).unwrap();
        let check = |body: &str| run(&format!("!= stencil value{comment}\n{body}"), &["check"]);
        assert_eq!(check(right).status, 0, "{right}");
        assert!(check(&right.replace(old, new)).output.contains("S030"), "{right}");
    }
}

#[test]
fn no_comment_has_a_name_with_two_meanings() {
    let shadowed = procedure("t = q(i+1)\nblock\nreal :: q(n)\nq = 1\nd(i) = t - q(i)\nend block");
    let with_macro = format!("#define diff(x) (x(i+1) - x(i))\n{}", procedure("d(i) = diff(q)"));
    for text in [shadowed, with_macro] {
        let ran = Folder::with(&[("a.F90", &text)]).run(&["infer", "--all", "--report", "--format", "json", "a.F90"]);
        assert!(ran.output.contains("name-clash") && !ran.output.contains("stencil diff"), "{}", ran.output);
    }
}

#[test]
fn a_symbolic_factor_leaves_no_number_or_sign_in_the_comment() {
    let comment = |declaration: &str, statement: &str| {
        let text = procedure(statement).replace("do j", &format!("real, parameter :: {declaration}\ndo j"));
        Folder::with(&[("a.f90", &text)]).run(&["infer", "--report", "--format", "concise", "a.f90"]).output
    };
    let advection = comment("nu = 0.5", "d(i) = (q(i) + q(i+1))/2 - nu*(q(i+1) - q(i))/2");
    assert!(advection.ends_with(" interp(dim=1, at=1/2) - 1/2*nu*diff(dim=1, at=1/2) :: q\n"), "{advection}");
    let table = comment("nu = 0.5", "t = (dx - d(i))/(d(i+1) - d(i))\ne(i,j) = q(i) + t*(q(i+1) - q(i))");
    assert!(table.contains(" value + t*diff(dim=1, at=1/2) :: q\n"), "{table}");
    let difference = comment("c1 = 9./8, c2 = -1./24", "d(i) = c1*(q(i+1) - q(i)) + c2*(q(i+2) - q(i-1))");
    assert!(difference.ends_with(" diff(dim=1, at=1/2, order=4) :: q\n"), "{difference}");
}

#[test]
fn json_and_explain_know_the_operators() {
    let report: Value =
        serde_json::from_str(&run(FOURTH_ORDER, &["infer", "--report", "--format", "json"]).output).unwrap();
    let term = json!({"text": "diff(dim=1, order=4)/dx", "factors": {"dx": -1}, "offsets": [[-2], [-1], [1], [2]], "weights": ["1/12", "-2/3", "2/3", "-1/12"], "unique": true});
    assert_eq!(report["computations"][0]["specifications"][0]["operator"], json!([term]));
    for word in ["diff", "diff2", "interp", "grid", "widths", "pointed", "readOnce"] {
        let ran = run("", &["explain", word]);
        assert!(ran.output.contains(word) && ran.output.lines().count() < 9, "{word}: {}{}", ran.output, ran.notes);
    }
    for kind in ["operator", "region"] {
        assert!(run("", &["explain", kind]).output.contains("!= stencil"), "{kind}");
    }
}

#[test]
fn a_subscript_may_be_free_in_one_read_and_follow_the_left_side_in_another() {
    let text = "subroutine s(n, a, r)\nreal :: a(n,n), r(n)\ndo i = 1, n\ndo j = 1, n\n\
                != stencil pointed(dim=1)*(pointed(along=1, dim=2) + pointed(dim=2, free)) :: a\n\
                r(i) = a(i,j)/a(i,i)\nend do\nend do\nend\n";
    let ran = Folder::with(&[("a.f90", text)]).run(&["check"]);
    assert!(ran.status == 0 && ran.notes.contains("all hold"), "{}{}", ran.output, ran.notes);
}

#[test]
fn a_sum_with_a_term_for_openmp_gets_a_comment_that_can_be_checked() {
    let folder = Folder::with(&[("a.f90", &procedure("d(i) = &\n!$ p(i,1) + &\n4*q(i+2) + 5*sum(q(i-1:i+1))"))]);
    assert!(folder.run(&["infer"]).status == 0 && folder.text("a.f90").contains(":: q"));
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
}

#[test]
fn guard_names_the_smallest_difference_of_a_formula() {
    let limited = "e(i,j) = max(p(i+1,j) - p(i,j), 0.)/dx + q(j)*dy";
    let edits = [
        (FOURTH_ORDER, "- q(i-2)", "+ q(i-2)"),
        (FOURTH_ORDER, "dx", "dy"),
        (limited, "+ q(j)", "- q(j)"),
        (limited, "0.)", "1.)"),
        (FOURTH_ORDER, "d(i) = (8*(q(i+1) - q(i-1))", "t = 4*(q(i+1) - q(i-1))\nd(i) = (t + t"),
    ];
    let output = |(statement, old, new): (&str, &str, &str)| {
        let folder = Folder::with(&[
            ("old/a.f90", &procedure(statement)),
            ("new/a.f90", &procedure(&statement.replace(old, new))),
        ]);
        format!(
            "{old} => {new:?}\n    {}\n",
            folder.run(&["guard", "--base", "old", "new", "--format", "concise"]).output.trim_end()
        )
    };
    insta::assert_snapshot!(edits.map(output).concat());
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    #[test]
    fn hostile_input_ends_with_an_error() {
        let product = ["(q(i+1) - q(i-1) + dx + dy + t)"; 40].join(" &\n* ");
        let chain = "t = t + dx*q(i+1)\n".repeat(3000);
        let sums: String = (0..8).map(|number| format!("r{number} = x{number} + y{number}\n")).collect();
        let nested = format!("{}q(i+1) - q(i-1){}", "(dx + &\n".repeat(100), ")".repeat(100));
        for (operator, before, value) in [
            ("diff(dim=1)", "", product.as_str()),
            ("diff(dim=1)", &chain, "t - q(i-1)"),
            ("diff(dim=1)", "", &nested),
            ("diff(dim=1)", &sums, "r0*r1*r2*r3*r4*r5*r6*r7*(q(i+1) + q(i-1))/2"),
            ("diff(dim=1)", "", "(q(i+1) - q(i-1))**999999999*1e300"),
            ("diff(dim=1, order=1000000000)", "", "q(i+1)"),
            ("diff999999999999(dim=1)", "", "q(i+1)"),
            ("interp(dim=1, at=1/999999999999999, points=-15..15)", "", "q(i+1)"),
            ("99999999999999999999999999999999999999999999*diff(dim=1)", "", "q(i+1)"),
        ] {
            let ran =
                run(&format!("{before}!= stencil {operator} :: q\nd(i) = {value}"), &["check", "--format", "concise"]);
            assert_eq!(ran.status, 1, "{operator}: {}{}", ran.output, ran.notes);
        }
    }
}
