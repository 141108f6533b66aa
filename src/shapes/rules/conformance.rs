//! The rules about the extents of operands and allocations.

use camfort_diagnostics::{Example, Level, Rule};

use super::defaults::SHAPES_DEFAULTS;

pub(crate) static SHAPES_DIFFER: Rule = Rule {
    code: "A001",
    name: "shapes-differ",
    explanation: "\
**What it does.** Reports arrays with different extents in an element-wise operation, on the two sides of an
assignment, or between a mask and the masked array. A mismatch is reported only if the extents differ for all values
of the variables, ignoring empty arrays. The rule does not report an assignment to a whole allocatable array, which
takes the shape of the right side.

**Why it matters.** Compilers catch the mismatch only if the extents are constants. Otherwise the program reads or
overwrites memory beyond the shorter array.",
    bad_example: Example::File(
        "\
subroutine centre(u, p, n)
  integer, intent(in) :: n
  real, intent(in) :: u(0:n)
  real, intent(out) :: p(n)
  p = abs(u)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine centre(u, p, n)
  integer, intent(in) :: n
  real, intent(in) :: u(0:n)
  real, intent(out) :: p(n)
  p = abs(u(1:n))
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static INTRINSIC_ARGUMENTS_DIFFER: Rule = Rule {
    code: "A002",
    name: "intrinsic-arguments-differ",
    explanation: "\
**What it does.** Reports arguments of an array intrinsic that are incompatible for all values of the variables. It
checks the inner extents of MATMUL, the vectors of DOT_PRODUCT, the size of the source of RESHAPE without PAD, DIM
against the rank, and the shape of a mask.

**Why it matters.** The intrinsic fails at run time, or reads beyond the end of an argument and returns a wrong
result.",
    bad_example: Example::File(
        "\
subroutine apply(a, x, y, n)
  integer, intent(in) :: n
  real, intent(in) :: a(n,n+2), x(n)
  real, intent(out) :: y(n)
  y = matmul(a, x)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine apply(a, x, y, n)
  integer, intent(in) :: n
  real, intent(in) :: a(n,n+2), x(n+2)
  real, intent(out) :: y(n)
  y = matmul(a, x)
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static EXTENT_NEGATIVE: Rule = Rule {
    code: "A006",
    name: "extent-negative",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports an ALLOCATE statement whose upper bound is more than 1 below the lower bound, for all
values of the variables. A negative extent in the SHAPE argument of RESHAPE is reported as an error.

**Why it matters.** The allocation is legal, but creates an empty array, which is rarely intended. Usually two sizes
were swapped.",
    bad_example: Example::File(
        "\
subroutine fill(n, m)
  integer, intent(in) :: n, m
  real, allocatable :: gap(:)
  if (n < m) allocate (gap(n - m))
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine fill(n, m)
  integer, intent(in) :: n, m
  real, allocatable :: gap(:)
  if (n < m) allocate (gap(m - n))
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static CONTRADICTORY_SIZES: Rule = Rule {
    code: "A012",
    name: "contradictory-sizes",
    is_rarely_harmful: true,
    explanation: "\
**What it does.** Reports a statement whose requirements on array sizes contradict each other, or contradict the
requirements of earlier statements. Each requirement could hold on its own.

**Why it matters.** Whatever the sizes are, at least one of the statements accesses an array incorrectly.",
    bad_example: Example::File(
        "\
subroutine blend(a, b, n, m)
  integer, intent(in) :: n, m
  real, intent(inout) :: a(n), b(m)
  if (n < 2) return
  a(2:n) = b
  b = 2.0*a
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine blend(a, b, n, m)
  integer, intent(in) :: n, m
  real, intent(inout) :: a(n), b(m)
  if (n < 2) return
  a(2:n) = b
  b = 2.0*a(2:n)
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};
