//! The P rules through `lint`. The cases in `tests/fixtures/lint/marked/parallel` cover what is and is not found.

use crate::common::Folder;

/// Returns a subroutine with one loop.
fn kernel(directive: &str, body: &str) -> String {
    format!(
        "subroutine s(n, a, s1)\n  integer :: n, i\n  real :: a(0:n), s1, t, u\n  u = 2\n  \
         {directive}\n  do i = 1, n\n    {body}\n  end do\n  a(0) = s1\nend\n"
    )
}

#[test]
fn a_finding_names_the_iterations_and_the_remedy() {
    let text = kernel("!$omp parallel do", "t = a(i-1)\n    a(i) = t*t");
    insta::assert_snapshot!(Folder::with(&[("a.f90", &text)]).run(&["lint", "--select", "P"]).output);
}

#[test]
fn the_fix_corrects_the_directive() {
    for (faulty_directive, body, right) in [
        ("!$omp parallel do ! rows", "t = a(i); a(i) = t*t", "!$omp parallel do private(t) ! rows"),
        ("!$OMP PARALLEL DO SHARED(a, t, n)", "t = a(i); a(i) = t*t", "!$OMP PARALLEL DO SHARED(a, n) PRIVATE(t)"),
        ("!$omp parallel do", "s1 = max(a(i), s1)", "!$omp parallel do reduction(max:s1)"),
        ("!$acc parallel loop copy(s1)", "s1 = s1 - a(i)", "!$acc parallel loop copy(s1) reduction(+:s1)"),
        ("!$omp parallel do private(u)", "a(i) = u", "!$omp parallel do shared(u)"),
        ("!$omp parallel do private(s1)", "s1 = a(i)", "!$omp parallel do lastprivate(s1)"),
    ] {
        let folder = Folder::with(&[("a.f90", &kernel(faulty_directive, body))]);
        folder.run(&["lint", "--select", "P", "--fix", "--fix-code"]);
        assert_eq!(folder.text("a.f90"), kernel(right, body));
        assert_eq!(folder.run(&["lint", "--select", "P", "--pedantic"]).output, "");
    }
}

#[test]
fn a_directive_that_is_not_understood_silences_its_region() {
    for (directive, expected) in [
        ("!$omp parallel do privte(t)", "warning[P007]"),
        ("!$omp parallel do LOCALS", "note[P007]"),
        ("!$omp parallel do\n  !$omp& private(t)", "error[P007]"),
    ] {
        let folder = Folder::with(&[("a.f90", &kernel(directive, "t = a(i); a(i) = t*t"))]);
        let output = folder.run(&["lint", "--select", "P", "--pedantic"]).output;
        assert!(output.starts_with(expected) && !output.contains("P001"), "{output}");
    }
}

#[test]
fn a_race_is_found_in_a_huge_loop_and_deep_tasks_end() {
    let stores: Vec<String> = (0..3000).map(|value| format!("t = {value}; a(i) = t")).collect();
    let tasks = "!$omp task\nx = 1\n".repeat(200) + &"!$omp end task\n".repeat(200);
    let text = format!("{}subroutine deep\n{tasks}end\n", kernel("!$omp parallel do", &stores.join("\n")));
    let output = Folder::with(&[("a.f90", &text)]).run(&["lint", "--select", "P", "--format", "concise"]).output;
    assert!(output.lines().count() == 1 && output.contains("P001"), "{output}");
}
