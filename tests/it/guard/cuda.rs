//! CUDA Fortran under `guard`. The cases for `lint` are in `tests/fixtures/lint/marked/reading`.

use serde_json::Value;

use crate::common::guarded::{guard, verdict, versions};
use crate::common::{Folder, git};

const SOLVER: &str = "module solver
  integer, parameter :: threads = 32
  real, parameter :: offset = 3
  real, device :: table(8)
  real :: work(8)
  !@cuf attributes(managed) :: work
contains
  attributes(host, device) real function twice(x)
    real, value :: x
    twice = x + x
  end function
  attributes(global) launch_bounds(256) subroutine shift(a)
    real :: a(32)
    real, shared :: t(32)
    integer :: i
    i = threadIdx%x
    t(i) = a(i)
    call syncthreads()
    a(i) = t(33 - i)
  end subroutine
  subroutine launch(a)
    real, device :: a(32)
    integer :: blocks
    blocks = 1
    call shift<<<blocks, threads>>>(a)
  end subroutine
  subroutine scale(b)
    real :: b(8)
    attributes(device) :: b
    integer :: i
    !$cuf kernel do <<<*, *>>>
    do i = 1, 8
      b(i) = 2*b(i)
    end do
  end subroutine
  subroutine reset(y)
    real, parameter :: c = 1
    y = 0
    !@cuf y = c
    !@cuf y = y + offset
  end subroutine
  subroutine serial(b)
    real :: b(8)
    do j = 1, 8
      b(j) = 2*b(j)
    end do
  end subroutine
end module
";

fn verdict_after(old: &str, new: &str) -> String {
    assert!(SOLVER.contains(old), "{old}");
    verdict_between(SOLVER, &SOLVER.replace(old, new))
}

fn verdict_between(old: &str, new: &str) -> String {
    let result = guard(&versions(old, new), &["--same-results", "--format", "json"]);
    let document: Value = serde_json::from_str(&result.output).unwrap_or_else(|_| panic!("{}", result.notes));
    verdict(&document).to_owned()
}

#[test]
fn changes_that_need_a_device_are_not_compared() {
    for (old, new) in [
        ("<<<blocks, threads>>>", "<<<threads, blocks>>>"),
        ("threads>>>", "threads, 0, 1>>>"),
        ("<<<blocks, threads>>>", ""),
        ("blocks = 1", "blocks = 2"),
        ("threads = 32", "threads = 16"),
        ("call syncthreads()", ""),
        ("threadIdx%x", "blockIdx%x"),
        ("real, shared", "real"),
        ("(global)", "(grid_global)"),
        ("(256)", "(16)"),
        ("device :: table", "constant :: table"),
        ("attributes(device) :: b", ""),
        ("(managed)", "(device)"),
        ("<<<*, *>>>", "<<<1, 4>>>"),
        ("2*b(i)", "b(i) + b(i)"),
        ("do j", "!$cuf kernel do\ndo j"),
        ("do j = 1, 8\n      b(j) = 2*b(j)\n    end do", "call scale(b)"),
        ("y = c", "y = -c"),
        ("c = 1", "c = 2"),
        ("offset = 3", "offset = 4"),
        ("y = 0\n    !@cuf y = c", "!@cuf y = c\ny = 0"),
    ] {
        assert_eq!(verdict_after(old, new), "not-compared", "{old} => {new}");
    }
}

#[test]
fn code_that_the_host_can_run_is_compared() {
    assert_eq!(verdict_after("x + x", "2*x"), "same");
    assert_eq!(verdict_after("x + x", "3*x"), "differs");
}

#[test]
fn a_generic_is_not_resolved_by_guessing_the_memory() {
    let old = "module m\ninterface fill\nmodule procedure on_host, on_device\nend interface\ncontains\n\
        subroutine on_host(a)\nreal :: a(4)\na = 0\nend subroutine\n\
        subroutine on_device(a)\nreal, device :: a(4)\na = 1\nend subroutine\n\
        subroutine clear(b)\nreal, device :: b(4)\nb = 0\nend subroutine\nend module\n";
    let result = guard(&versions(old, &old.replace("b = 0", "call fill(b)")), &["--same-results"]);
    assert!(result.output.contains("warning[G015]"), "{}", result.output);
}

#[test]
fn another_spelling_is_no_change() {
    assert_eq!(verdict_after("<<<blocks, threads>>>", " <<< Blocks, &\n threads >>> "), "unchanged");
    assert_eq!(verdict_after("real, device :: a(32)", "real :: a(32)\nattributes(device) a"), "unchanged");
}

#[test]
fn a_stale_use_is_found() {
    for (name, statement, finding) in [
        ("edge.cuf", "t(8,1) = 0", "G002"),
        ("edge.CUF", "call k<<<t(8,1), 1>>>()", "G002"),
        ("edge.cuf", "!@cuf t(8,1) = 0", "G002"),
        ("edge.f90", "!@cuf t(8,1) = 0", "G004"),
    ] {
        let store = |shape: &str| format!("module store\ninteger, managed :: t({shape})\nend module\n");
        let edge = format!("subroutine edge\nuse store\n{statement}\nend subroutine\n");
        let folder = Folder::with(&[("store.cuf", &store("8,4")), (name, &edge)]);
        for arguments in [&["init"][..], &["add", "."], &["commit", "-m", "Start"]] {
            git(&folder, ".", arguments, "");
        }
        std::fs::write(folder.path("store.cuf"), store("4,8")).unwrap();

        let output = folder.run(&["guard", "--format", "concise"]).output;
        let is_expected = |line: &str| line.contains(&format!("{name}:3:")) && line.contains(finding);
        assert!(output.lines().any(is_expected), "{statement}: {output}");
    }
}

#[test]
fn an_attribute_does_not_depend_on_the_layout() {
    let store = |shape: &str| format!("module store\nreal :: t({shape})\n!@cuf attributes(managed) :: t\nend module\n");
    let folder = Folder::with(&[("old/a.f90", &store("8,4")), ("new/a.f90", &store("4,8"))]);
    let outcome = folder.run(&["guard", "--base", "old", "new"]);
    assert_eq!(outcome.status, 0, "{}", outcome.output);
}

#[test]
fn memory_that_the_host_can_use_does_not_prevent_a_comparison() {
    let source = |line: &str, value: &str| format!("subroutine s(a)\nreal :: a(4)\n!@cuf {line}\na = {value}\nend\n");
    let managed = "attributes(managed) :: a";
    for ([old_line, new_line], value, expected) in [
        ([managed; 2], "2*a", "same"),
        (["ATTRIBUTES (Pinned) :: a ! (fast)"; 2], "3*a", "differs"),
        (["attributes(device) :: a"; 2], "2*a", "not-compared"),
        (["attributes(managed) :: a; a = 0"; 2], "2*a", "not-compared"),
        ([managed, "attributes(pinned) :: a"], "2*a", "not-compared"),
    ] {
        assert_eq!(verdict_between(&source(old_line, "a + a"), &source(new_line, value)), expected, "{new_line}");
    }

    let with_local =
        |name: &str| format!("subroutine s(x)\nreal :: {name}(4)\n!@cuf {managed}\n{name} = x\nx = sum({name})\nend\n");
    assert_eq!(verdict_between(&with_local("a"), &with_local("b")), "not-compared");
}
