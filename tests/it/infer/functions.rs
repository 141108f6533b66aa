//! Stencils in the functions that a statement calls.

use crate::common::Folder;

#[test]
fn a_stencil_is_found_in_a_function_of_another_file() {
    let library = "module operators\ncontains\n  pure real function across(v, at)\n    real, intent(in) :: v(:)\n    \
                   integer, intent(in) :: at\n    across = v(at+1) - v(at-1)\n  end function\nend module\n";
    let user = "subroutine step(a, b, n)\n  use operators, only: slope => across\n  integer :: n, i\n  real :: a(n), b(n)\n  \
                do i = 2, n - 1\n    b(i) = slope(at=i, v=a)\n  end do\nend subroutine\n";
    let folder = Folder::with(&[("z_library.f90", library), ("user.f90", user)]);
    let outcome = folder.run(&["infer", "--report", "--list", "."]);
    assert!(outcome.output.contains("stencil 2*diff(dim=1) :: a"), "{}", outcome.output);
    // Without that file, the function is unknown.
    let single_file_run = folder.run(&["infer", "--report", "user.f90"]);
    assert!(!single_file_run.output.contains("stencil"), "{}", single_file_run.output);
}

#[test]
fn a_function_that_may_write_or_call_is_not_followed() {
    let function = |action: &str, prefix: &str| {
        format!("{prefix}real function across(v, k)\nreal v(9)\ninteger k\n{action}\nacross = v(k+1) - v(k-1)\nend\n")
    };
    let user = "subroutine step(a, b)\nreal a(9), b(9)\nreal, external :: across\ninteger i\n\
                do i = 2, 8\nb(i) = across(a, i)\nend do\nend\n";
    for (action, is_inlined) in
        [("", true), ("if (k > 7) print *, v", false), ("call log(k)", false), ("if (k > 7) call log(k)", false)]
    {
        let in_two = Folder::with(&[("across.f90", &function(action, "")), ("step.f90", user)]);
        let in_one_file = Folder::with(&[("both.f90", &(function(action, "") + user))]);
        for folder in [in_two, in_one_file] {
            let outcome = folder.run(&["infer", "--report", "--list", "."]);
            assert_eq!(outcome.output.contains("stencil"), is_inlined, "{action}: {}", outcome.output);
        }
    }
    // A PURE declaration is trusted.
    let folder = Folder::with(&[("across.f90", &function("call check", "pure ")), ("step.f90", user)]);
    assert!(folder.run(&["infer", "--report", "--list", "."]).output.contains("stencil"));
}

#[test]
fn an_external_function_is_followed_where_there_is_one_of_its_name() {
    let function = "      REAL FUNCTION ACROSS(V, K)\n      REAL V(9)\n      INTEGER K\n      ACROSS = V(K+1) - V(K-1)\n      END\n";
    let user = "      SUBROUTINE STEP(A, B)\n      REAL A(9), B(9), ACROSS\n      INTEGER I\n      EXTERNAL ACROSS\n      \
                DO 10 I = 2, 8\n   10 B(I) = ACROSS(A, I)\n      END\n";
    let folder = Folder::with(&[("across.f", function), ("step.f", user)]);
    let outcome = folder.run(&["infer", "--report", "--list", "."]);
    assert!(outcome.output.contains("stencil 2*diff(dim=1) :: A"), "{}", outcome.output);
    // An identical copy changes nothing, but two different definitions are ambiguous.
    let copy = function.replace("V(K+1) - V(K-1)", "V( K+1 )-V(K-1)").to_lowercase();
    let variant = function.replace("V(K-1)", "V(K-2)");
    for (second_definition, is_known) in [(copy, true), (variant, false)] {
        let folder =
            Folder::with(&[("across.f", function), ("another.f", second_definition.as_str()), ("step.f", user)]);
        let outcome = folder.run(&["infer", "--report", "--list", "."]);
        assert_eq!(outcome.output.contains("stencil"), is_known, "{}", outcome.output);
    }
}
