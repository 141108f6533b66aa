//! The growth of the commands that run on every commit. Most functions return the work of `guard`, `infer`,
//! `check` and `check --require` on an input of the given size.

use std::fs;

use crate::common::Folder;
use crate::inputs::each;
use crate::{Work, run_counted};

/// Returns a subroutine whose last loop follows `body`.
fn procedure(name: &str, body: &str) -> String {
    let last_loop = in_loop("b(i) = last(i+1) - last(i)\n");
    format!("subroutine {name}(n, a, b, last)\nreal :: a(n), b(n), last(n)\n{body}{last_loop}\nend\n")
}

fn in_loop(body: &str) -> String {
    format!("do i = 2, n - 1\n{body}end do")
}

/// Returns a formula with a scalar. Each number gives another one, so that no cache can hide the work.
fn formula(number: usize) -> String {
    format!("slope = a(i+1) - a(i)\nb(i) = b(i) + c{number}*slope\n")
}

/// Annotates and checks a procedure among some other files, and then makes its last loop read out of bounds.
fn run_commands(body: &str, other_file_count: usize) -> Vec<Work> {
    let text = procedure("step", body);
    let edited_text = text.replace("last(i+1)", "last(i+2)");
    let folder = Folder::with(&[("old/step.F90", &text), ("new/step.F90", &edited_text)]);
    for name in (0..other_file_count).map(|number| format!("other{number}")) {
        for version in ["old", "new"] {
            fs::write(folder.path(&format!("{version}/{name}.f90")), procedure(&name, "")).unwrap();
        }
    }

    let (outcome, work) = run_counted(&folder, &["guard", "--base", "old", "new"]);
    assert!(outcome.output.contains("A004"), "{}{}", outcome.output, outcome.notes);
    let mut runs = vec![work];
    for command in [&["infer"][..], &["check"], &["check", "--require"]] {
        let (outcome, work) = run_counted(&folder, &[command, &["--no-cache", "old"]].concat());
        assert_eq!(outcome.status, 0, "{}{}", outcome.output, outcome.notes);
        runs.push(work);
    }
    assert!(folder.text("old/step.F90").contains("diff(dim=1, at=1/2) :: last"));
    runs
}

pub fn stencil_commands_pass_a_long_procedure(size: usize) -> Vec<Work> {
    run_commands(&(in_loop(&each(size, formula)) + "\n"), 0)
}

pub fn stencil_commands_pass_many_loops(size: usize) -> Vec<Work> {
    run_commands(&each(size, |number| in_loop(&formula(number))), 0)
}

pub fn stencil_commands_pass_many_independent_options(size: usize) -> Vec<Work> {
    run_commands(&each(size, |number| format!("#ifdef OPTION{number}\n{}\n#endif", in_loop(&formula(number)))), 0)
}

pub fn stencil_commands_pass_many_optional_terms(size: usize) -> Vec<Work> {
    let optional_term = "#ifdef SOURCE\n+ last(i+1) - last(i) &\n#endif\n";
    run_commands(&each(size, |number| in_loop(&format!("b(i) = a(i+1) - a(i) &\n{optional_term}+ c{number}\n"))), 0)
}

pub fn stencil_commands_pass_many_branches_that_define_one_scalar(size: usize) -> Vec<Work> {
    let branches = each(size, |number| format!("#ifdef OPTION{number}\nt = c{number}\n#endif"));
    run_commands(&in_loop(&format!("t = 1\n{branches}b(i) = t*(a(i+1) - a(i))\n")), 0)
}

pub fn stencil_commands_pass_many_unchanged_files(size: usize) -> Vec<Work> {
    run_commands("", size)
}

/// Returns the work of `infer` alone.
pub fn infer_passes_a_long_sum_of_literal_elements(size: usize) -> Vec<Work> {
    let terms = each(size, |number| format!("+ a({})*{number} &", number + 2));
    let text = format!("subroutine total(a, x)\nreal :: a(*), x\nx = a(1) &\n{terms}+ 1\nend\n");
    let (outcome, work) = run_counted(&Folder::with(&[("a.f90", &text)]), &["infer", "--report", "a.f90"]);
    assert_eq!(outcome.status, 0, "{}{}", outcome.output, outcome.notes);
    vec![work]
}

/// Returns the work of `check` and `check --require` alone.
pub fn check_passes_many_conditional_accumulations(size: usize) -> Vec<Work> {
    let terms = each(size, |number| {
        format!("!= stencil diff(dim=1, at=1/2) :: a\nif (x > {number}) s = s + c{number}*(a(i+1) - a(i))")
    });
    let counts = each(size, |number| format!("!= access shifted(by=1, dim=1) :: a\nif (a(i+1) > {number}) k = k + 1"));
    let body = in_loop(&format!("s = 0\nk = 0\n{terms}{counts}b(i) = s/k\n"));
    let folder = Folder::with(&[("a.f90", &format!("subroutine step(n, a, b, x)\nreal :: a(n), b(n)\n{body}\nend\n"))]);
    let run = |arguments: &[&str]| {
        let (outcome, work) = run_counted(&folder, arguments);
        assert!(outcome.notes.contains("all hold"), "{}{}", outcome.output, outcome.notes);
        work
    };
    vec![run(&["check"]), run(&["check", "--require"])]
}

pub fn stencil_commands_pass_a_chain_of_scalars(size: usize) -> Vec<Work> {
    let links = each(size, |k| format!("w{} = 0.5*w{k} + a(i{:+})", k + 1, k as i64 % 3 - 1));
    run_commands(&(in_loop(&format!("w0 = a(i+1) - a(i)\n{links}b(i) = w{size}\n")) + "\n"), 0)
}

pub fn infer_passes_many_arrays_in_one_statement(size: usize) -> Vec<Work> {
    let arrays = each(size, |k| format!("real :: x{k}(n)"));
    let terms = each(size, |k| format!("+ x{k}(i+1) - x{k}(i) &"));
    let text = procedure("step", &format!("{arrays}{}\n", in_loop(&format!("b(i) = 0 &\n{terms}+ 1\n"))));
    let (outcome, work) = run_counted(&Folder::with(&[("a.f90", &text)]), &["infer", "--diff", "a.f90"]);
    assert!(outcome.output.lines().any(|line| line.contains("!=") && line.contains(&format!("x{}", size - 1))));
    vec![work]
}
