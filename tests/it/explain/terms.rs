//! The questions that a user can ask: `explain` for terms and specifications, and `infer --why`.

use crate::common::{Folder, KERNEL};

/// Checks the exit status of `explain`, and that it prints some words, however they are spaced.
#[track_caller]
fn assert_explains(topic: &str, status: i32, words: &str) {
    let ran = Folder::with(&[]).run(&["explain", topic]);
    let text = Vec::from_iter((ran.output + &ran.notes).split_whitespace()).join(" ");
    assert!(ran.status == status && text.contains(words), "{topic}: {text}");
}

#[test]
fn the_terms_of_the_output_are_explained() {
    assert_explains("pointwise", 0, "reads no neighbour");
    assert_explains("Array computations", 0, "array computation A statement");
    assert_explains("symbolic-offset", 0, "not known at compile time");
    assert_explains("no-neighbour", 0, "--all");
    assert_explains("not compared", 0, "G015");
    assert_explains("could not be compared", 0, "G004");
    assert_explains("could not be specified", 0, "--statistics");
    assert_explains("along=", 0, "`along=`");
    assert_explains("pointwize", 2, "did you mean 'pointwise'?");
}

#[test]
fn a_whole_specification_is_explained() {
    let comment = "!= stencil diff(dim=1, at=-1/2, order=4)/dx :: p; readOnce, forward(depth=1, dim=2)*pointed :: u, v";
    assert_explains(comment, 0, "`1/dx`: 1/24 -9/8 9/8 -1/24 dim 1: -2 -1 0 +1");
    assert_explains(comment, 0, "`u` and `v` cover exactly the offsets (0, 0..1), if the rank is 2. No element");
    assert_explains(comment, 0, "`order=`: The order of accuracy");
    assert_explains("value - 2*diff2(dim=3)", 0, "-2 4 -2 dim 3: -1 0 +1");
    assert_explains("c= access atMost, centered(depth=2, dim=2) :: h", 0, "at most the offsets (any, -2..2)");
    assert_explains("region :: up = backward(depth=1, dim=1)", 0, "`up` stands for the offsets -1..0");
}

#[test]
fn every_line_of_a_comment_is_explained() {
    for comment in [
        "!= stencil diff(dim=1) + &\n    != & diff2(dim=2) :: a",
        "c= stencil diff(dim=1) + &\r\nc= & diff2(dim=2) :: a",
        "!= stencil pointed :: b\n\t!= stencil diff2(dim=2) :: a",
    ] {
        assert_explains(comment, 0, "1 -2 1 dim 2: -1 0 +1");
    }
}

#[test]
fn an_invalid_specification_is_refused() {
    assert_explains("diff(dim=", 2, "Expected");
    assert_explains("stencil star :: a", 2, "'star' is not declared");
    assert_explains("diff(dim=1000000000)", 2, "cannot explain");
}

#[test]
fn asking_why_writes_no_file() {
    let folder = Folder::with(&[("a.f90", KERNEL)]);
    assert_eq!(folder.run(&["infer", "--why"]).output, folder.run(&["infer", "--report", "--why"]).output);
    for option in ["--update", "--remove", "--output=copies"] {
        assert_eq!(folder.run(&["infer", "--why", option]).status, 2);
    }
    assert_eq!(folder.text("a.f90"), KERNEL);
}
