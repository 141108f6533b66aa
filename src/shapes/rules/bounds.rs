//! The rules about subscripts, sections and substrings.

use camfort_diagnostics::{Example, Harm, Level, Rule};

use super::defaults::SHAPES_DEFAULTS;

pub(crate) static OUT_OF_BOUNDS: Rule = Rule {
    code: "A004",
    name: "out-of-bounds",
    harm: Harm::Element,
    explanation: "\
**What it does.** Reports a subscript that is outside the bounds of its dimension in some loop iteration, for all
values of the variables. The message gives the iteration, the value and the bounds. No upper bound is checked for the
last dimension of an assumed-size array, or of an array declared `a(1)` in the FORTRAN 66 style (a dummy argument, an
array in EQUIVALENCE or a Cray pointee). The finding is a note if the subscript treats several columns as one long
vector (`g(i,1)` for `i = 1, nx*ny`), if the branch is probably dead, or if the array is a dummy argument and every
call in the file passes enough elements.

**Why it matters.** The program reads or overwrites another element or another variable, usually without any error
message.

**Options.** A subscript is reported even if the element is still inside the array's storage. If that is deliberate,
put `! camfort: allow(A004)` above the statement.",
    bad_example: Example::File(
        "\
subroutine upwind(q, f, n)
  integer, intent(in) :: n
  real, intent(in) :: q(n)
  real, intent(out) :: f(n)
  integer :: i
  do i = 1, n
    f(i) = q(i) - q(i-1)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine upwind(q, f, n)
  integer, intent(in) :: n
  real, intent(in) :: q(0:n)
  real, intent(out) :: f(n)
  integer :: i
  do i = 1, n
    f(i) = q(i) - q(i-1)
  end do
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static SECTION_OUT_OF_BOUNDS: Rule = Rule {
    code: "A005",
    name: "section-out-of-bounds",
    explanation: "\
**What it does.** Reports a non-empty array section that begins or ends outside the bounds of its dimension, for all
values of the variables. An empty section may have any bounds.

**Why it matters.** The program reads or overwrites elements that do not belong to that dimension of the array.",
    bad_example: Example::File(
        "\
subroutine shift(x, n)
  integer, intent(in) :: n
  real, intent(inout) :: x(n)
  x(1:n) = x(2:n+1)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine shift(x, n)
  integer, intent(in) :: n
  real, intent(inout) :: x(n)
  x(1:n-1) = x(2:n)
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static SUBSTRING_OUT_OF_BOUNDS: Rule = Rule {
    code: "A008",
    name: "substring-out-of-bounds",
    is_rarely_harmful: true,
    explanation: "\
**What it does.** Reports a substring that starts before the first character or ends after the last character of its
string. An empty substring may have any bounds. The rule also reports a character argument that is shorter than the
declared length of its dummy argument. That finding is a note unless the procedure is known to access the missing
characters. Only constant lengths are checked.

**Why it matters.** The program reads or overwrites the memory next to the string. Declare a dummy argument with
`len=*` to accept any length.",
    bad_example: Example::File(
        "\
subroutine pairs(card, n)
  character(len=20), intent(in) :: card
  integer, intent(inout) :: n
  integer :: i
  do i = 1, 20
    if (card(i:i+1) == '//') n = n + 1
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine pairs(card, n)
  character(len=20), intent(in) :: card
  integer, intent(inout) :: n
  integer :: i
  do i = 1, 19
    if (card(i:i+1) == '//') n = n + 1
  end do
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};

pub(crate) static RELIES_ON_SHORT_CIRCUIT: Rule = Rule {
    code: "A022",
    name: "relies-on-short-circuit",
    is_rarely_harmful: true,
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a subscript that is protected only by an earlier operand of .AND. or .OR., as in
`j > 1 .and. key(j-1) == 0`. The subscript is out of bounds whenever that guard fails. The finding on a substring is
a note.

**Why it matters.** Fortran does not promise to skip the later operand. The program may read outside the array, and it
stops if it is compiled with bounds checks. Test the guard in an IF statement of its own.",
    bad_example: Example::File(
        "\
subroutine twice(key, n, m)
  integer, intent(in) :: n, key(n)
  integer, intent(inout) :: m
  integer :: j
  do j = 1, n
    if (j > 1 .and. key(j-1) == key(j)) m = m + 1
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine twice(key, n, m)
  integer, intent(in) :: n, key(n)
  integer, intent(inout) :: m
  integer :: j
  do j = 2, n
    if (key(j-1) == key(j)) m = m + 1
  end do
end subroutine
",
    ),
    ..SHAPES_DEFAULTS
};
