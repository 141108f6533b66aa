//! The growth of `guard --same-results`, and of the pairing of procedures.

use crate::common::Folder;
use crate::inputs::each;
use crate::{Work, run_counted};

/// Compares a module with a version in which a text is replaced, and checks the closing line.
fn run_after_edit(procedures: &str, [old, new]: [&str; 2], options: &[&str], expected: &str) -> Vec<Work> {
    let text = format!("module m\ncontains\n{procedures}end module\n");
    let folder = Folder::with(&[("old/a.f90", &text), ("new/a.f90", &text.replace(old, new))]);
    let (outcome, work) = run_counted(&folder, &[&["guard", "--base", "old", "new"], options].concat());
    assert!(outcome.status == 0 && outcome.notes.contains(expected), "{}{}", outcome.output, outcome.notes);
    vec![work]
}

fn run_gate(procedures: &str, changed_count: usize) -> Vec<Work> {
    let expected = format!("{changed_count} gave the same results");
    run_after_edit(procedures, [" ! edit", "*2/2"], &["--same-results"], &expected)
}

fn procedure(number: usize, body: &str) -> String {
    format!("subroutine step{number}(n, a, b)\ninteger :: n, i\nreal(8) :: a(n), b(n)\n{body}\nend subroutine")
}

fn edited_loop(number: usize) -> String {
    format!("do i = 2, n - 1\nb(i) = (b(i) + {}d-3*(a(i+1) - a(i))) ! edit\nend do", number + 1)
}

pub fn gate_passes_many_changed_loops(size: usize) -> Vec<Work> {
    run_gate(&(procedure(0, &each(size, edited_loop)) + "\n"), 1)
}

pub fn gate_passes_a_long_chain_of_calls(size: usize) -> Vec<Work> {
    let links = each(size, |number| procedure(number, &format!("call step{}(n, a, b)", number + 1)));
    run_gate(&format!("{links}{}\n", procedure(size, &edited_loop(0))), 2)
}

pub fn gate_passes_many_procedures_of_one_file(size: usize) -> Vec<Work> {
    run_gate(&each(size, |number| procedure(number, &edited_loop(number))), size)
}

pub fn guard_pairs_many_renamed_procedures(size: usize) -> Vec<Work> {
    let procedures = each(size, |number| procedure(number, &edited_loop(number)));
    run_after_edit(&procedures, ["step", "advance"], &[], &format!("{size} procedures changed"))
}
