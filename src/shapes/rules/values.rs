//! The rules about code that is correct only for some values, and about facts that the user states.

use camfort_diagnostics::{Example, Harm, Level, Rule};

use super::defaults::SHAPES_DEFAULTS;

pub(crate) static ONLY_WHEN_SQUARE: Rule = Rule {
    code: "A010",
    name: "only-when-square",
    is_rarely_harmful: true,
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a statement that is correct only if two extents of an array are equal, when nothing in the
code guarantees this. Typical causes are a loop over the second dimension that runs to the size of the first, or a
matrix product in the wrong order. If the loops skip a border, the extents need only be nearly equal, and the
message gives the allowed difference. The rule is silent if every call in the file passes suitable extents. The finding
is a warning only if the procedure receives both sizes as arguments. Otherwise it is a note, because the extents may be
equal by design.

**Why it matters.** The code passes its tests on a square grid, and fails on any other grid.",
    bad_example: Example::File(
        "\
subroutine add(h, rain, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: h(nx,ny)
  real, intent(in) :: rain
  integer :: i, j
  do j = 1, nx
    do i = 1, ny
      h(i,j) = h(i,j) + rain
    end do
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine add(h, rain, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: h(nx,ny)
  real, intent(in) :: rain
  integer :: i, j
  do j = 1, ny
    do i = 1, nx
      h(i,j) = h(i,j) + rain
    end do
  end do
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static ONLY_WHEN_ONE: Rule = Rule {
    code: "A011",
    name: "only-when-one",
    is_rarely_harmful: true,
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a statement that is correct only if an extent is 1, when nothing in the code guarantees
this. The finding is a note if the extent may be 1 by design: the extent does not come from an argument, the 1 is a
named constant, or another argument selects this case, as in `if (rule == 2)`.

**Why it matters.** Unlike NumPy or MATLAB, Fortran does not broadcast an extent of 1, so the program accesses
memory beyond the shorter array. Use SPREAD or a scalar instead.",
    bad_example: Example::File(
        "\
subroutine shift(y, n)
  integer, intent(in) :: n
  real, intent(inout) :: y(n)
  real :: bias(1)
  bias = 0.5
  y = y - bias
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine shift(y, n)
  integer, intent(in) :: n
  real, intent(inout) :: y(n)
  real :: bias(1)
  bias = 0.5
  y = y - bias(1)
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static MAY_FAIL: Rule = Rule {
    code: "A020",
    name: "may-fail",
    level: Level::Warning,
    options: &["--possible"],
    explanation: "\
**What it does.** Reports a statement that fails for some input, which is a value that its procedure reads. Each input
is reported once, with a failing value, the line of its READ and the check that is missing.

**Why it matters.** Nothing protects the statement from those values. Test the values before the statement, or size
the array from them.

**Options.** This rule runs only with `--possible`.",
    bad_example: Example::File(
        "\
program log
  integer :: n, i
  real :: level(50)
  read *, n
  do i = 1, n
    level(i) = 0.1*i
  end do
  print *, level(1)
end program
",
    ),
    good_example: Example::File(
        "\
program log
  integer :: n, i
  real :: level(50)
  read *, n
  if (n > 50) stop 'too many'
  do i = 1, n
    level(i) = 0.1*i
  end do
  print *, level(1)
end program
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static CONTRADICTED_FACT: Rule = Rule {
    code: "A023",
    name: "contradicted-fact",
    harm: Harm::Text,
    options: &["--config", "facts.assume=['halo>=2']"],
    explanation: "\
**What it does.** Reports code that contradicts a fact under `[facts] assume` in the configuration. Either a procedure
sets the variables to values that make the fact false, or the fact contradicts the named constants, the facts derived
from the code, or an earlier fact in the configuration.

**Why it matters.** Findings that rest on a wrong fact are wrong too. Correct the fact or the code.",
    bad_example: Example::File(
        "\
subroutine layout(halo)
  integer, intent(out) :: halo
  halo = 1
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine layout(halo)
  integer, intent(out) :: halo
  halo = 2
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};
