//! The rules about loop variables, fixed indices and bounds.

use camfort_diagnostics::{Example, Level, Rule};

use super::SPECIFIED_LOOP;

pub static OTHER_LOOP_VARIABLE: Rule = Rule {
    code: "S024",
    name: "other-loop-variable",
    level: Level::Error,
    explanation: "\
**What it does.** Reports a subscript that uses a different loop variable than the specification states. For example,
`along=2` requires the loop variable of dimension 2 of the assignment's left side. Without `along`, the loop variables
must appear in the same order as on the left side. The rule also reports a missing or superfluous `free`, which marks
a loop variable that is not on the left side.

**Why it matters.** Mistakes such as `x(i)` for `x(j)`, or `a(j,i)` for `a(i,j)`, cause this finding.

**Options.** This rule does not run with `--paper`.",
    bad_example: Example::File(
        "\
subroutine scale(x, b, n)
  integer :: n, i, j
  real :: x(n), b(n, n)
  do j = 1, n
    do i = 1, n
      != stencil readOnce, pointed(along=2, dim=1) :: x
      b(i, j) = x(i)
    end do
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine scale(x, b, n)
  integer :: n, i, j
  real :: x(n), b(n, n)
  do j = 1, n
    do i = 1, n
      != stencil readOnce, pointed(along=2, dim=1) :: x
      b(i, j) = x(j)
    end do
  end do
end subroutine
",
    ),
    fix: Some("Replace the specification by the inferred one"),
    ..Rule::DEFAULT
};

pub static FIXED_INDEX_DIFFERS: Rule = Rule {
    code: "S025",
    name: "fixed-index-differs",
    level: Level::Error,
    explanation: "\
**What it does.** Reports a read at a different fixed index from the one in `fixed(at=…)`, if the code and the
specification agree in everything else.

**Why it matters.** The code may read the wrong level or component, such as the old time level instead of the new
one.",
    bad_example: Example::File(
        "\
subroutine drop(x, y, n)
  integer :: n, i
  real :: x(n), y(n)
  do i = 1, n
    != stencil readOnce, pointed(dim=1) + fixed(at=1, dim=1) :: x
    y(i) = x(i) - x(2)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine drop(x, y, n)
  integer :: n, i
  real :: x(n), y(n)
  do i = 1, n
    != stencil readOnce, pointed(dim=1) + fixed(at=1, dim=1) :: x
    y(i) = x(i) - x(1)
  end do
end subroutine
",
    ),
    fix: Some("Replace the specification by the inferred one"),
    ..Rule::DEFAULT
};

pub static BOUND_NOT_TIGHT: Rule = Rule {
    code: "S026",
    name: "bound-not-tight",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports an `atMost` or `atLeast` specification that holds, but could be replaced by an exact
specification or a tighter bound.

**Why it matters.** A loose bound accepts mistakes that an exact specification would catch.

**Options.** This rule does not run with `--paper`, or in a file with preprocessor conditionals, where another
configuration may need the bound.",
    bad_example: Example::File(
        "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    != stencil readOnce, atMost, backward(depth=2, dim=1) :: a
    b(i) = a(i) + a(i-1)
  end do
end subroutine
",
    ),
    good_example: Example::File(SPECIFIED_LOOP),
    fix: Some("Replace the specification by the inferred one"),
    needs_all_configurations: true,
    ..Rule::DEFAULT
};
