//! The limits of `--fix-code`: a name, a number or another statement gets a hint, but no replacement.

use crate::common::Folder;

/// Checks that a finding gives a hint, and that no command offers or makes the change.
#[track_caller]
fn is_only_hinted(declarations: &str, body: &str, hint: &str) {
    let text = format!(
        "subroutine s(n, c, hx, hy, p, q, d)\nreal :: p(n), q(n), d(n)\n{declarations}\n\
         do i = 3, n - 2\n{body}\nend do\nend\n"
    );
    let folder = Folder::with(&[("a.f90", &text)]);
    for command in ["check", "lint"] {
        let output = folder.run(&[command, "--fix", "--fix-code"]).output;
        assert!(output.contains(hint) && output.contains("--fix-code does not make this change"), "{output}");
        assert_eq!(folder.text("a.f90"), text);
    }
    let json = folder.run(&["check", "--format", "json"]).output;
    assert!(json.contains(r#""repairs":[]"#) && !json.contains(r#""repairs":[{"#), "{json}");
}

#[test]
fn a_spacing_that_the_comment_omits_is_not_changed() {
    is_only_hinted(
        "real, parameter :: dx = 1.5\nreal, parameter :: wn = 9/(8*dx), wf = -1/(24*dx)",
        "!= stencil diff(dim=1, at=1/2, order=4) :: q\nd(i) = c*(wn*(q(i+1) - q(i)) + wf*(q(i+2) - q(i-1)))",
        "'1.5' is changed to '1' in line 3",
    );
}

#[test]
fn a_weight_that_is_written_out_is_not_divided_twice() {
    is_only_hinted(
        "real, parameter :: w = 9./8\ncommon wx",
        "!= stencil wx*diff(dim=1, at=1/2) :: q\nd(i) = (q(i+1) - q(i))*w/hx",
        "'w' is changed to 'wx'",
    );
}

#[test]
fn numbers_and_names_in_the_annotated_statement_are_not_changed() {
    for (specification, value, hint) in [
        ("diff2(dim=1)", "q(i+1) - 3*q(i) + q(i-1)", "'3' is changed to '2'"),
        ("diff2(dim=1)/hx**2", "(q(i+1) - 2*q(i) + q(i-1))/hx", "'hx' is changed to 'hx**2'"),
        ("diff(dim=1, at=1/2)/hx", "(q(i+1) - q(i))/hy", "'hy' is changed to 'hx'"),
        ("diff(dim=1, at=1/2)", "p(i+1) - q(i)", "'p(i+1)' is changed to 'q(i+1)'"),
    ] {
        is_only_hinted("", &format!("!= stencil {specification} :: q\nd(i) = {value}"), hint);
    }
}

#[test]
fn the_definition_of_an_index_is_not_changed() {
    let body = "m = i + 1\n!= stencil diff(dim=1, at=-1/2) :: q\nd(i) = q(i) - q(m)";
    is_only_hinted("", body, "'i+1' in line 5 is changed to 'i-1'");
}

#[test]
fn subscripts_and_signs_in_other_statements_are_not_changed() {
    for (definition, value, hint) in [
        ("x = q(i+2)", "x - 2*q(i) + q(i-1)", "'q(i+2)' in line 5 is changed to 'q(i+1)'"),
        ("x = q(i+1) + 2*q(i)", "x + q(i-1)", "is changed to '-' in line 5"),
    ] {
        is_only_hinted("", &format!("{definition}\n!= stencil diff2(dim=1) :: q\nd(i) = {value}"), hint);
    }
}
