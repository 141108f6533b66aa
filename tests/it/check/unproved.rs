//! Tests that `check` does not pass a comment that only seems to hold.

use crate::common::Folder;

/// Returns the output of `check` for a loop body, and the body after an update.
fn checked(declaration: &str, loops: &str, body: &str) -> (String, String) {
    let text = format!(
        "subroutine s(nx, ny, h, r)\nreal {declaration}, r(:,:)\nt = 0\n{loops}\n{body}\nend do\nend do\nend\n"
    );
    let folder = Folder::with(&[("a.f90", &text)]);
    let output = folder.run(&["check"]).output;
    folder.run(&["infer", "--update"]);
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
    (output, folder.text("a.f90"))
}

const WHOLE_GRID: &str = "do j = 1, ny\ndo i = 1, nx";
const SOME_ROWS: &str = "do j = j1, j2\ndo i = i1, i2";

#[test]
fn a_total_that_is_never_reset_has_no_operator() {
    let operator = "!= stencil diff(dim=1, at=1/2) :: h\n";
    let sum = format!("{operator}t = t + h(i+1,j) - h(i,j)\n{operator}r(i,j) = t");
    assert_eq!(checked("h(:,:)", WHOLE_GRID, &format!("t = 0\n{sum}")).0, "");
    let (output, updated) = checked("h(:,:)", WHOLE_GRID, &sum);
    assert_eq!(output.matches("a total that the loop does not reset").count(), 1, "{output}");
    assert!(updated.contains(&format!("{operator}t = t")) && !updated.contains(&format!("{operator}r(")), "{updated}");
}

#[test]
fn a_clamp_at_the_size_of_another_axis_is_no_end() {
    let body = |limit: &str| format!("!= stencil diff(dim=1, at=1/2) :: h\nr(i,j) = h(min(i+1, {limit}),j) - h(i,j)");
    for (declaration, loops) in [("h(nx,ny)", SOME_ROWS), ("h(:,:)", WHOLE_GRID)] {
        assert_eq!(checked(declaration, loops, &body("nx")).0, "");
        let (output, _) = checked(declaration, loops, &body("ny"));
        assert!(output.contains("S018") && output.contains("size of another dimension"), "{output}");
    }
    assert_eq!(checked("h(:,:)", "do i = 1, nx\ndo j = 1, i", &body("nx")).0, "");
    assert_eq!(checked("h(ny,ny)", SOME_ROWS, &body("ny")).0, "");
    assert_eq!(checked("h(:,:)", SOME_ROWS, &body("ny")).0, "");
}

#[test]
fn a_call_of_fypp_may_hide_the_reads() {
    let text = "subroutine mean(n, q, r)\nreal q(n), r(n)\ndo i = 2, n\n!= stencil interp(dim=1, at=-1/2) :: q\n\
        r(i) = @{half(q(i) + q(i-1))}@\nend do\nend\n";
    let folder = Folder::with(&[("mean.fypp", text)]);
    let output = folder.run(&["check"]).output;
    assert!(output.contains("S018") && !output.contains("S014"), "{output}");
    folder.run(&["infer", "--update"]);
    assert_eq!(folder.text("mean.fypp"), text);
}
