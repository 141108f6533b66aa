//! Tests that `check` passes after `guard --fix` has finished a change of layout, unless the author made a slip.

use crate::common::Folder;

const SWAP: [&str; 2] = ["f(n,m)", "f(m,n)"];
const SHIFT: [&str; 2] = ["f(n,m)", "f(n,0:m-1)"];
const SCALARS: &str = "x = c(i,j)\ny = c(i,j+1)\nf(i,j) = x*y/(x + y)";

/// Infers the comments of a loop body, makes some edits, and returns whether `check` passes after `guard --fix`.
fn passes_after(body: &str, edits: &[[&str; 2]]) -> bool {
    let text = format!(
        "module grid\ninteger, parameter :: n = 8, m = 9\nreal :: c(n,m), f(n,m), g(n,m)\ncontains\n\
         subroutine step\nf = 0\nw = 2.\ndo j = 2, m - 2\ndo i = 2, n - 2\n{body}\nend do\nend do\nend subroutine\n\
         pure real function slope(k, l)\ninteger, intent(in) :: k, l\nslope = f(k,l+1) - f(k,l)\nend function\n\
         end module\n"
    );
    let folder = Folder::with(&[("old/a.F90", &text)]);
    assert_eq!(folder.run(&["infer", "old"]).status, 0);
    let edited = edits.iter().fold(folder.text("old/a.F90"), |text, [old, new]| text.replace(old, new));
    let folder = Folder::with(&[("old/a.F90", &folder.text("old/a.F90")), ("new/a.F90", &edited)]);
    folder.run(&["guard", "--base", "old", "--fix", "--fix-code", "new"]);
    assert_ne!(folder.text("new/a.F90"), edited, "the uses must be repaired");
    folder.run(&["check", "new"]).status == 0
}

#[test]
fn every_comment_follows_the_layout() {
    for body in [
        SCALARS,
        "x = c(i,j+1) - c(i,j)\ny = x*x\nf(i,j) = y",
        "#ifdef FAST\nf(i,j) = c(i,j+1)\n#else\nf(i,j) = c(i+1,j)\n#endif",
        "g(i,j) = slope(i,j) - slope(i,j-1)",
    ] {
        for layout in [SWAP, SHIFT, ["f(n,m)", "f(1,n,m)"]] {
            assert!(passes_after(body, &[layout]), "{body}\n{layout:?}");
        }
    }
}

#[test]
fn a_comment_follows_despite_an_edit_that_cannot_affect_it() {
    for body in ["g(i,j) = w*(slope(i,j) - slope(i,j-1))", "g(i,j) = w*slope(i,j)*slope(i,j-1)"] {
        assert!(passes_after(body, &[SWAP, ["f = 0", "f = 1"], ["w = 2.", "w = 3."]]), "{body}");
    }
}

#[test]
fn no_comment_follows_a_slip() {
    assert!(!passes_after("g(i,j) = f(i,j+1) - w*f(i,j) + f(i,j-1)", &[SWAP, ["w = 2.", "w = 3."]]));
    assert!(!passes_after("g(i,j) = slope(i,j) - slope(i,j-1)", &[SWAP, ["- slope", "+ slope"]]));
    assert!(!passes_after(SCALARS, &[SWAP, ["c(i,j+1)", "c(i+1,j)"]]));
    assert!(!passes_after(SCALARS, &[SHIFT, ["c(i,j+1)", "c(i,j+2)"]]));
}
