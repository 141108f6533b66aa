//! Inputs on which an analysis once took far more than linear time. Each function runs the program on an input of the
//! given size, checks the answer at its far end, and returns the work of each run.

use crate::common::{Folder, Ran};
use crate::{Work, run_counted};

pub fn each(count: usize, line: impl Fn(usize) -> String) -> String {
    (0..count).map(|number| line(number) + "\n").collect()
}

fn run(arguments: &[&str], text: &str) -> (Ran, Work) {
    run_counted(&Folder::with(&[("a.f90", text)]), &[arguments, &["a.f90"]].concat())
}

/// Returns a main program that reads and checks `count` namelist variables, and ends with a subscript out of bounds.
fn checked_namelist(count: usize) -> String {
    let declarations = each(count, |k| format!("integer :: v{k} = 1\nnamelist /run/ v{k}"));
    let checks = each(count, |k| format!("if (v{k} < 1 .or. v{k} > v{} + 9) error stop 'v{k}'", (k + 1) % count));
    format!("program p\nreal :: a(3)\n{declarations}read (*, nml=run)\n{checks}a(4) = 0\nend\n")
}

pub fn shapes_passes_many_checks(size: usize) -> Vec<Work> {
    let (outcome, work) = run(&["shapes"], &checked_namelist(size));
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn shapes_passes_many_calls_that_may_stop(size: usize) -> Vec<Work> {
    let callee = "subroutine put(x, m, k)\nreal :: x(m)\nif (k > m) error stop 'k'\nx(k) = 0\nend\n";
    let calls = each(size, |k| format!("call put(x, m, {})", k + 1));
    let (outcome, work) =
        run(&["shapes"], &format!("{callee}subroutine s(x, m)\nreal :: x(m), a(3)\n{calls}a(4) = 0\nend\n"));
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn shapes_passes_many_calls_that_may_change_many_arrays(size: usize) -> Vec<Work> {
    let arrays = each(size, |k| format!("real, allocatable :: v{k}(:, :, :, :)"));
    let calls = each(size, |k| format!("call unknown(v{k})"));
    let text = format!("module d\n{arrays}end module\nsubroutine s\nuse d\nreal :: a(3)\n{calls}a(4) = 0\nend\n");
    let (outcome, work) = run(&["shapes"], &text);
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn shapes_reads_a_variable_after_a_long_chain_of_joins(size: usize) -> Vec<Work> {
    let joins = each(size, |k| format!("if (m == {k}) k = {k}"));
    let (outcome, work) = run(&["shapes"], &format!("subroutine s(k, m)\nreal :: a(3)\n{joins}m = k\na(4) = 0\nend\n"));
    assert!(outcome.output.contains("a(4)"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn requires_lists_each_of_many_checks(size: usize) -> Vec<Work> {
    let (outcome, work) = run(&["requires"], &checked_namelist(size));
    assert_eq!(outcome.output.matches(" exact ").count(), size, "{}", outcome.notes);
    vec![work]
}

pub fn requires_says_where_it_cuts_a_long_chain_of_calls(size: usize) -> Vec<Work> {
    let link = |k| format!("subroutine s{k}(m)\nif (m == {k}) error stop 'm'\ncall s{}(m)\nend", k + 1);
    let (outcome, work) =
        run(&["requires", "--all", "--entry", "s0"], &(each(size, link) + &format!("subroutine s{size}(m)\nend\n")));
    assert!(outcome.output.contains("m /= 32 ") && !outcome.output.contains("m /= 33 "), "{}", outcome.output);
    assert!(outcome.output.contains("too many nested calls"), "{}", outcome.output);
    vec![work]
}

pub fn inputs_lowers_constants_that_use_the_previous_one_twice(size: usize) -> Vec<Work> {
    let mut runs = Vec::new();
    for (type_, first, operator) in [("character(len=*)", "'ab'", "//"), ("real", "sin(1.0)", "+")] {
        let constants = each(size, |k| format!("{type_}, parameter :: c{} = c{k}{operator}c{k}", k + 1));
        let checks = format!("read (*, *) m\nif (c{size} == c1) print *, m\nif (m < 1) error stop 'm'");
        let (outcome, work) =
            run(&["inputs"], &format!("program p\n{type_}, parameter :: c0 = {first}\n{constants}{checks}\nend\n"));
        assert!(outcome.output.contains("m >= 1"), "{}{}", outcome.output, outcome.notes);
        runs.push(work);
    }
    runs
}

pub fn inputs_reads_single_elements_of_a_large_array(size: usize) -> Vec<Work> {
    let program = format!("program p\nreal :: a({size}, 50)\nnamelist /run/ a\nread (*, nml=run)\nend\n");
    let data = format!("&run\n{}a(0,1) = 1\n/\n", each(size, |k| format!("a({},1) = 1.5", k + 1)));
    let (outcome, work) =
        run_counted(&Folder::with(&[("a.f90", &program), ("run.nml", &data)]), &["inputs", "--check", "run.nml"]);
    assert!(outcome.output.contains("I006"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn inputs_merges_the_paths_of_crossing_jumps(size: usize) -> Vec<Work> {
    let jumps = each(size, |k| format!("{} if (n == {k}) go to {}", k + 1, k + 4));
    let ends = each(3, |k| format!("{} n = n + 1", size + k + 1));
    let head = "program p\nnamelist /run/ m, n\nread (*, nml=run)\nif (m < 1) error stop 'm'";
    let program = format!("{head}\n{jumps}{ends}end\n");
    let folder = Folder::with(&[("a.f90", &program), ("run.nml", "&run m = 0, n = 1 /\n")]);
    let (outcome, work) = run_counted(&folder, &["inputs", "--check", "run.nml"]);
    assert!(outcome.output.contains("I002"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

/// Lints a subroutine that executes `body`, and asserts that the subscript out of bounds after it is reported.
/// `procedures` precede the subroutine in its module.
#[track_caller]
fn lint_passes(procedures: &str, body: &str) -> Work {
    let declarations = "real :: a(m), last(3)\ninteger :: next(m, m)\nlogical :: l";
    let subroutine = format!("subroutine s(a, next, k, m, l)\n{declarations}\n{body}\nlast(4) = 0\nend subroutine");
    let (outcome, work) =
        run(&["lint", "--no-cache"], &format!("module d\ncontains\n{procedures}{subroutine}\nend module\n"));
    assert!(outcome.output.contains("last(4)"), "{}{}", outcome.output, outcome.notes);
    work
}

pub fn lint_passes_scalars_that_use_their_previous_value_twice(size: usize) -> Vec<Work> {
    let mut runs = Vec::new();
    for value in ["max(k, m)*min(k, m - 1)", "max(k, m) + min(k, i)", "mod(k, 7) + k/3", "next(k, k)"] {
        runs.push(lint_passes(
            "",
            &format!("do i = 1, m\nk = i\n{}a(k) = 0\nend do", each(size, |_| format!("k = {value}"))),
        ));
    }
    runs
}

pub fn lint_passes_associate_names_that_use_the_previous_one_twice(size: usize) -> Vec<Work> {
    let open = each(size, |n| format!("associate (k{} => max(k{n}, m)*k{n} + min(k{n}, k)/k{n})", n + 1));
    let close = "end associate\n".repeat(size);
    vec![lint_passes("", &format!("k0 = k\n{open}if (k{size} > 3) error stop\na(k{size}) = 0\n{close}"))]
}

pub fn requires_passes_named_constants_that_use_the_previous_one_twice(size: usize) -> Vec<Work> {
    let constants =
        each(size, |n| format!("logical, parameter :: p{} = p{n} .neqv. (p{n} .and. erf({n}.) > 0)", n + 1));
    let checks = format!("if (p{size} .and. m > 0) error stop\nif (n < 1) error stop");
    let text = format!("subroutine s(m, n)\nlogical, parameter :: p0 = gamma(1.5) > 1\n{constants}{checks}\nend\n");
    let (outcome, work) = run(&["requires", "--all"], &text);
    assert!(outcome.output.contains("n >= 1"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn lint_passes_nested_sizes_of_sections(size: usize) -> Vec<Work> {
    vec![lint_passes("", &format!("a( &\n{}k &\n{}) = 0", "size(a(1: &\n".repeat(size), ")) &\n".repeat(size)))]
}

pub fn lint_passes_preconditions_that_double_with_each_call(size: usize) -> Vec<Work> {
    let mut runs = Vec::new();
    for calls in ["call NEXT(a, 2*m, k)\ncall NEXT(a, 2*m + 1, k)", "call NEXT(a, max(m, k)*min(m, k - 1), k)"] {
        let procedure = |n, body: &str| format!("subroutine s{n}(a, m, k)\nreal :: a(*)\n{body}\nend subroutine\n");
        let chain = each(size, |n| procedure(n, &calls.replace("NEXT", &format!("s{}", n + 1))));
        runs.push(lint_passes(&(chain + &procedure(size, "a(m) = 1")), "call s0(a, k, m)"));
    }
    runs
}

pub fn lint_passes_long_logical_chains(size: usize) -> Vec<Work> {
    vec![
        lint_passes("", &format!("l = k == 0 &\n{}.or. k < 0", each(size, |n| format!(".or. k == {n} &")))),
        lint_passes("", &format!("l = k > 0 &\n{}.and. l", each(size / 2, |n| format!(".and. a(k + {n}) > 0 &")))),
    ]
}

pub fn lint_passes_nested_equivalences(size: usize) -> Vec<Work> {
    let operands = each(size, |n| format!(".neqv. k{n} > m) &"));
    vec![lint_passes("", &format!("if ({}l &\n{operands}) error stop", "(".repeat(size)))]
}

pub fn lint_passes_a_deep_nest_of_forall_constructs(size: usize) -> Vec<Work> {
    let open = each(size, |n| format!("forall (i{n} = 1:m)\na(i0) = a(i{n})"));
    let close = "end forall\n".repeat(size);
    vec![lint_passes(&format!("subroutine nest(a, m)\nreal a(m)\n{open}{close}end subroutine\n"), "")]
}

pub fn lint_passes_a_deep_nest_of_loops(size: usize) -> Vec<Work> {
    let open = each(size, |n| format!("do i{n} = 1, m\na(i0) = a(i0) + next(i{n}, 1)"));
    let stale = "do j = 1, m\na(j) = 0\nend do\ndo i = 1, m\na(j) = a(i)\nend do";
    let text = format!("subroutine s(a, next, m)\nreal a(m)\ninteger next(m, m)\n{open}");
    let (outcome, work) = run(&["lint", "--no-cache"], &format!("{text}{}{stale}\nend\n", "end do\n".repeat(size)));
    assert!(outcome.output.contains("L001"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn lint_passes_many_preprocessor_branches_with_findings(size: usize) -> Vec<Work> {
    let branches = each(size, |n| format!("#ifdef M{n}\na({}) = 1\n#endif", n + 4));
    let text = format!("subroutine s(a, last)\nreal :: a(3), last(3)\n{branches}last(4) = 0\nend\n");
    let (outcome, work) = run_counted(&Folder::with(&[("a.F90", &text)]), &["lint", "--no-cache"]);
    assert!(outcome.output.contains("last(4)"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

pub fn lint_passes_continued_strings_with_a_huge_line_length(size: usize) -> Vec<Work> {
    let string = format!("      print *, 'a\n{}     &c'\n", "     &b\n".repeat(20));
    let text = format!("      real last(3)\n{string}      last(4) = 0\n      end\n");
    let commands =
        &format!(r#"[{{"directory": ".", "file": "a.f", "command": "gfortran -ffixed-line-length-{size}"}}]"#);
    let (outcome, work) = run_counted(&Folder::with(&[("a.f", &text), ("compile_commands.json", commands)]), &["lint"]);
    assert!(outcome.output.contains("last(4)"), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

/// Generated code has many similar statements, and very long ones.
pub fn guard_finds_the_stale_use_among_many_that_are_alike(size: usize) -> Vec<Work> {
    let program = |shape, uses: &str| format!("subroutine step(t)\n  real :: t({shape}), x\n{uses}end subroutine\n");
    let mut runs = Vec::new();
    for (start, item, first_line) in [("", "  t(1,2) = 0\n", 3), ("  x = 0", " &\n    + t(1,2)", 4)] {
        let swapped = item.replace("1,2", "2,1").repeat(size / 2);
        let old = program("4,5", &format!("{start}{}\n", item.repeat(size + 1)));
        let new = program("5,4", &format!("{start}{swapped}{item}{swapped}\n"));
        let folder = Folder::with(&[("old/a.f90", &old), ("new/a.f90", &new)]);
        let (outcome, work) = run_counted(&folder, &["guard", "--base", "old", "new", "--format", "concise"]);
        let stale_uses = Vec::from_iter(outcome.output.lines().filter(|line| line.contains(" G002 ")));
        let location = format!("a.f90:{}:", first_line + size / 2);
        assert!(matches!(stale_uses[..], [line] if line.contains(&location)), "{}{}", outcome.output, outcome.notes);
        runs.push(work);
    }
    runs
}

pub fn inputs_checks_many_tested_variables(size: usize) -> Vec<Work> {
    let declarations = each(size, |k| format!("real :: v{k} = 1\nnamelist /run/ v{k}"));
    let checks = each(size, |k| format!("if (v{k} <= 0) error stop 'v{k}'"));
    let program = format!("program p\n{declarations}open (10, file='run.nml')\nread (10, nml=run)\n{checks}end\n");
    let values = format!("&run\n{}v{} = -1\n/\n", each(size - 1, |k| format!("v{k} = 1.5")), size - 1);
    let folder = Folder::with(&[("a.f90", &program), ("run.nml", &values)]);
    let (outcome, work) = run_counted(&folder, &["inputs", "--check", "run.nml"]);
    assert!(outcome.output.contains(&format!("v{} = -1", size - 1)), "{}{}", outcome.output, outcome.notes);
    vec![work]
}
