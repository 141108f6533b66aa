//! Inputs on which an analysis once took far more than linear time. No test measures time: each input is so large that
//! the old behaviour would not end, and the answer at its far end is checked.

use crate::common::{Folder, Ran};

fn each(count: usize, line: impl Fn(usize) -> String) -> String {
    (0..count).map(|number| line(number) + "\n").collect()
}

fn run(arguments: &[&str], text: &str) -> Ran {
    Folder::with(&[("a.f90", text)]).run(&[arguments, &["a.f90"]].concat())
}

/// Returns a main program that reads and checks `count` namelist variables, and ends with a subscript out of bounds.
fn checked_namelist(count: usize) -> String {
    let declarations = each(count, |k| format!("integer :: v{k} = 1\nnamelist /run/ v{k}"));
    let checks = each(count, |k| format!("if (v{k} < 1 .or. v{k} > v{} + 9) error stop 'v{k}'", (k + 1) % count));
    format!("program p\nreal :: a(3)\n{declarations}read (*, nml=run)\n{checks}a(4) = 0\nend\n")
}

#[test]
fn shapes_passes_many_checks() {
    let ran = run(&["shapes", "--undecided"], &checked_namelist(4000));
    assert!(ran.output.contains("a(4)"), "{}{}", ran.output, ran.notes);
}

#[test]
fn shapes_passes_many_calls_that_may_stop() {
    let put = "subroutine put(x, m, k)\nreal :: x(m)\nif (k > m) error stop 'k'\nx(k) = 0\nend\n";
    let calls = each(4000, |k| format!("call put(x, m, {})", k + 1));
    let ran = run(
        &["shapes", "--undecided"],
        &format!("{put}subroutine s(x, m)\nreal :: x(m), a(3)\n{calls}a(4) = 0\nend\n"),
    );
    assert!(ran.output.contains("a(4)"), "{}{}", ran.output, ran.notes);
}

#[test]
fn requires_lists_each_of_many_checks() {
    let ran = run(&["requires"], &checked_namelist(4000));
    assert_eq!(ran.output.matches(" exact ").count(), 4000, "{}", ran.notes);
}

#[test]
fn requires_says_where_it_cuts_a_long_chain_of_calls() {
    let link = |k| format!("subroutine s{k}(m)\nif (m == {k}) error stop 'm'\ncall s{}(m)\nend", k + 1);
    let ran = run(&["requires", "--undecided", "--entry", "s0"], &(each(800, link) + "subroutine s800(m)\nend\n"));
    assert!(ran.output.contains("m /= 32 ") && !ran.output.contains("m /= 33 "), "{}", ran.output);
    assert!(ran.output.contains("too many nested calls"), "{}", ran.output);
}

#[test]
fn inputs_lowers_constants_that_use_the_previous_one_twice() {
    for (type_, first, operator) in [("character(len=*)", "'ab'", "//"), ("real", "sin(1.0)", "+")] {
        let constants = each(80, |k| format!("{type_}, parameter :: c{} = c{k}{operator}c{k}", k + 1));
        let checks = "read (*, *) m\nif (c80 == c1) print *, m\nif (m < 1) error stop 'm'";
        let ran =
            run(&["inputs"], &format!("program p\n{type_}, parameter :: c0 = {first}\n{constants}{checks}\nend\n"));
        assert!(ran.output.contains("m >= 1"), "{}{}", ran.output, ran.notes);
    }
}

#[test]
fn requires_compares_a_real_constant_with_a_large_integer() {
    let text = "subroutine s(n)\nreal(8), parameter :: x = 1d0\n\
                if (x < 9007199254740993_8 .and. n < 1) error stop 'a'\n\
                if (9007199254740993_8 < x) error stop 'b'\n\
                if (16777217 > 16777216.0) error stop 'c'\nend\n";
    let ran = run(&["requires"], text);
    assert!(ran.output.contains("n >= 1") && ran.output.matches(" exact ").count() == 1, "{}", ran.output);
}
