//! Inputs on which an analysis once took far more than linear time. Each input is so large that the old behaviour would
//! exceed the limits of `run_limited`, and the answer at its far end is checked. These tests need the feature
//! `long-tests`.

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
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn shapes_passes_many_checks() {
    let outcome = run(&["shapes", "--undecided"], &checked_namelist(4000));
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn shapes_passes_many_calls_that_may_stop() {
    let callee = "subroutine put(x, m, k)\nreal :: x(m)\nif (k > m) error stop 'k'\nx(k) = 0\nend\n";
    let calls = each(4000, |k| format!("call put(x, m, {})", k + 1));
    let outcome = run(
        &["shapes", "--undecided"],
        &format!("{callee}subroutine s(x, m)\nreal :: x(m), a(3)\n{calls}a(4) = 0\nend\n"),
    );
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn shapes_passes_many_calls_that_may_change_many_arrays() {
    let arrays = each(2_500, |k| format!("real, allocatable :: v{k}(:, :, :, :)"));
    let calls = each(2_500, |k| format!("call unknown(v{k})"));
    let text = format!("module d\n{arrays}end module\nsubroutine s\nuse d\nreal :: a(3)\n{calls}a(4) = 0\nend\n");
    let outcome = run(&["shapes"], &text);
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn shapes_reads_a_variable_after_a_long_chain_of_joins() {
    let joins = each(30_000, |k| format!("if (m == {k}) k = {k}"));
    let outcome = run(&["shapes"], &format!("subroutine s(k, m)\nreal :: a(3)\n{joins}m = k\na(4) = 0\nend\n"));
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn requires_lists_each_of_many_checks() {
    let outcome = run(&["requires"], &checked_namelist(4000));
    assert_eq!(outcome.output.matches(" exact ").count(), 4000, "{}", outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn requires_says_where_it_cuts_a_long_chain_of_calls() {
    let link = |k| format!("subroutine s{k}(m)\nif (m == {k}) error stop 'm'\ncall s{}(m)\nend", k + 1);
    let outcome = run(&["requires", "--undecided", "--entry", "s0"], &(each(800, link) + "subroutine s800(m)\nend\n"));
    assert!(outcome.output.contains("m /= 32 ") && !outcome.output.contains("m /= 33 "), "{}", outcome.output);
    assert!(outcome.output.contains("too many nested calls"), "{}", outcome.output);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn inputs_lowers_constants_that_use_the_previous_one_twice() {
    for (type_, first, operator) in [("character(len=*)", "'ab'", "//"), ("real", "sin(1.0)", "+")] {
        let constants = each(80, |k| format!("{type_}, parameter :: c{} = c{k}{operator}c{k}", k + 1));
        let checks = "read (*, *) m\nif (c80 == c1) print *, m\nif (m < 1) error stop 'm'";
        let outcome =
            run(&["inputs"], &format!("program p\n{type_}, parameter :: c0 = {first}\n{constants}{checks}\nend\n"));
        assert!(outcome.output.contains("m >= 1"), "{}{}", outcome.output, outcome.notes);
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn requires_compares_a_real_constant_with_a_large_integer() {
    let text = "subroutine s(n)\nreal(8), parameter :: x = 1d0\n\
                if (x < 9007199254740993_8 .and. n < 1) error stop 'a'\n\
                if (9007199254740993_8 < x) error stop 'b'\n\
                if (16777217 > 16777216.0) error stop 'c'\nend\n";
    let outcome = run(&["requires"], text);
    assert!(outcome.output.contains("n >= 1") && outcome.output.matches(" exact ").count() == 1, "{}", outcome.output);
}

/// Lints a subroutine that executes `body`, and asserts that the subscript out of bounds after it is reported.
/// `procedures` precede the subroutine in its module.
#[track_caller]
fn lint_passes(procedures: &str, body: &str) {
    let declarations = "real :: a(m), last(3)\ninteger :: next(m, m)\nlogical :: l";
    let subroutine = format!("subroutine s(a, next, k, m, l)\n{declarations}\n{body}\nlast(4) = 0\nend subroutine");
    let outcome = run(&["lint", "--no-cache"], &format!("module d\ncontains\n{procedures}{subroutine}\nend module\n"));
    assert!(outcome.output.contains("last(4)"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_scalars_that_use_their_previous_value_twice() {
    for value in ["max(k, m)*min(k, m - 1)", "max(k, m) + min(k, i)", "mod(k, 7) + k/3", "next(k, k)"] {
        lint_passes("", &format!("do i = 1, m\nk = i\n{}a(k) = 0\nend do", each(60, |_| format!("k = {value}"))));
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_associate_names_that_use_the_previous_one_twice() {
    let open = each(60, |n| format!("associate (k{} => max(k{n}, m)*k{n} + min(k{n}, k)/k{n})", n + 1));
    let close = "end associate\n".repeat(60);
    lint_passes("", &format!("k0 = k\n{open}if (k60 > 3) error stop\na(k60) = 0\n{close}"));
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn requires_passes_named_constants_that_use_the_previous_one_twice() {
    let constants = each(60, |n| format!("logical, parameter :: p{} = p{n} .neqv. (p{n} .and. erf({n}.) > 0)", n + 1));
    let checks = "if (p60 .and. m > 0) error stop\nif (n < 1) error stop";
    let text = format!("subroutine s(m, n)\nlogical, parameter :: p0 = gamma(1.5) > 1\n{constants}{checks}\nend\n");
    let outcome = run(&["requires", "--all"], &text);
    assert!(outcome.output.contains("n >= 1"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_nested_sizes_of_sections() {
    lint_passes("", &format!("a( &\n{}k &\n{}) = 0", "size(a(1: &\n".repeat(40), ")) &\n".repeat(40)));
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_preconditions_that_double_with_each_call() {
    for calls in ["call NEXT(a, 2*m, k)\ncall NEXT(a, 2*m + 1, k)", "call NEXT(a, max(m, k)*min(m, k - 1), k)"] {
        let procedure = |n, body: &str| format!("subroutine s{n}(a, m, k)\nreal :: a(*)\n{body}\nend subroutine\n");
        let chain = each(80, |n| procedure(n, &calls.replace("NEXT", &format!("s{}", n + 1))));
        lint_passes(&(chain + &procedure(80, "a(m) = 1")), "call s0(a, k, m)");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_long_logical_chains() {
    lint_passes("", &format!("l = k == 0 &\n{}.or. k < 0", each(10_000, |n| format!(".or. k == {n} &"))));
    lint_passes("", &format!("l = k > 0 &\n{}.and. l", each(4_000, |n| format!(".and. a(k + {n}) > 0 &"))));
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_nested_equivalences() {
    let operands = each(50, |n| format!(".neqv. k{n} > m) &"));
    lint_passes("", &format!("if ({}l &\n{operands}) error stop", "(".repeat(50)));
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_a_deep_nest_of_forall_constructs() {
    let open = each(4_000, |n| format!("forall (i{n} = 1:m)\na(i0) = a(i{n})"));
    let close = "end forall\n".repeat(4_000);
    lint_passes(&format!("subroutine nest(a, m)\nreal a(m)\n{open}{close}end subroutine\n"), "");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_a_deep_nest_of_loops() {
    let open = each(4_000, |n| format!("do i{n} = 1, m\na(i0) = a(i0) + next(i{n}, 1)"));
    let stale = "do j = 1, m\na(j) = 0\nend do\ndo i = 1, m\na(j) = a(i)\nend do";
    let text = format!("subroutine s(a, next, m)\nreal a(m)\ninteger next(m, m)\n{open}");
    let outcome = run(&["lint", "--no-cache"], &format!("{text}{}{stale}\nend\n", "end do\n".repeat(4_000)));
    assert!(outcome.output.contains("L001"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_many_preprocessor_branches_with_findings() {
    let branches = each(1_500, |n| format!("#ifdef M{n}\na({}) = 1\n#endif", n + 4));
    let text = format!("subroutine s(a, last)\nreal :: a(3), last(3)\n{branches}last(4) = 0\nend\n");
    let outcome = Folder::with(&[("a.F90", &text)]).run(&["lint", "--no-cache"]);
    assert!(outcome.output.contains("last(4)"), "{}{}", outcome.output, outcome.notes);
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn lint_passes_continued_strings_with_a_huge_line_length() {
    let string = format!("      print *, 'a\n{}     &c'\n", "     &b\n".repeat(20));
    let text = format!("      real last(3)\n{string}      last(4) = 0\n      end\n");
    let commands = r#"[{"directory": ".", "file": "a.f", "command": "gfortran -ffixed-line-length-2000000000"}]"#;
    let outcome = Folder::with(&[("a.f", &text), ("compile_commands.json", commands)]).run(&["lint"]);
    assert!(outcome.output.contains("last(4)"), "{}{}", outcome.output, outcome.notes);
}
