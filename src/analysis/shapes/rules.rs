//! The A rules and their explanations.

use crate::diagnostics::{Example, Level, Rule};

/// The rules of `shapes`.
pub const ALL: &[&Rule] = &[
    &SHAPES_DIFFER,
    &INTRINSIC_ARGUMENTS_DIFFER,
    &ARGUMENT_TOO_SMALL,
    &OUT_OF_BOUNDS,
    &SECTION_OUT_OF_BOUNDS,
    &EXTENT_NEGATIVE,
    &DUMMY_BOUNDS_DIFFER,
    &SUBSTRING_OUT_OF_BOUNDS,
    &COUNT_EXCEEDS_BUFFER,
    &ONLY_WHEN_SQUARE,
    &ONLY_WHEN_ONE,
    &CONTRADICTORY_SIZES,
    &PERMUTED_EXTENTS,
    &MAY_FAIL,
    &CALL_BREAKS_ASSUMPTION,
    &RELIES_ON_SHORT_CIRCUIT,
    &CONTRADICTED_FACT,
];

/// The fields that these rules share.
const OF_SHAPES: Rule = Rule { commands: &["shapes", "lint"], ..Rule::DEFAULT };

/// The rule A001, `shapes-differ`.
pub static SHAPES_DIFFER: Rule = Rule {
    code: "A001",
    name: "shapes-differ",
    explanation: "\
**What it does.** Reports arrays with different extents in an element-wise operation, on the two sides of an
assignment, or between a mask and the masked array. The extents differ for all values of the variables, unless the
arrays are empty. It does not report an assignment to a whole allocatable array, which takes the shape of the right
side.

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
    ..OF_SHAPES
};

/// The rule A002, `intrinsic-arguments-differ`.
pub static INTRINSIC_ARGUMENTS_DIFFER: Rule = Rule {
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
    ..OF_SHAPES
};

/// The rule A003, `argument-too-small`.
pub static ARGUMENT_TOO_SMALL: Rule = Rule {
    code: "A003",
    name: "argument-too-small",
    explanation: "\
**What it does.** Reports an actual argument that has fewer elements than its explicit-shape dummy argument, for all
values of the variables. If the argument is an array element, the elements from there to the end of the array are
counted. The rule also checks the target of a pointer assignment that remaps bounds. The finding is a note if the
procedure is not known to access the missing elements.

**Why it matters.** The procedure reads or overwrites memory beyond the array. Run-time bounds checks miss this,
because they trust the declaration of the dummy argument.",
    bad_example: Example::File(
        "\
subroutine solve(x, w, n)
  integer, intent(in) :: n
  real, intent(inout) :: x(n), w(2*n)
  w(n+1:) = x
end subroutine

subroutine run(x, n)
  integer, intent(in) :: n
  real, intent(inout) :: x(n)
  real :: work(2*n - 1)
  if (n < 1) return
  call solve(x, work, n)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine solve(x, w, n)
  integer, intent(in) :: n
  real, intent(inout) :: x(n), w(2*n)
  w(n+1:) = x
end subroutine

subroutine run(x, n)
  integer, intent(in) :: n
  real, intent(inout) :: x(n)
  real :: work(2*n)
  if (n < 1) return
  call solve(x, work, n)
end subroutine
",
    ),
    ..OF_SHAPES
};

/// The rule A004, `out-of-bounds`.
pub static OUT_OF_BOUNDS: Rule = Rule {
    code: "A004",
    name: "out-of-bounds",
    explanation: "\
**What it does.** Reports a subscript that is outside the bounds of its dimension in some loop iteration, for all
values of the variables. The message gives the iteration, the value and the bounds. No upper bound is checked for
the last dimension of an assumed-size array, or of an array declared `a(1)` in the FORTRAN 66 style (a dummy
argument, an array in EQUIVALENCE or a Cray pointee). The finding is a note if the subscript runs through whole
columns, if the branch is probably dead, or if the array is a dummy argument and every call in the file passes
enough elements.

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
    ..OF_SHAPES
};

/// The rule A005, `section-out-of-bounds`.
pub static SECTION_OUT_OF_BOUNDS: Rule = Rule {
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
    ..OF_SHAPES
};

/// The rule A006, `extent-negative`.
pub static EXTENT_NEGATIVE: Rule = Rule {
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
    ..OF_SHAPES
};

/// The rule A007, `dummy-bounds-differ`.
pub static DUMMY_BOUNDS_DIFFER: Rule = Rule {
    code: "A007",
    name: "dummy-bounds-differ",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a whole array that is passed to an explicit-shape dummy argument of the same rank, if the
two disagree about the position of the elements. Either an extent other than the last differs, or both the lower bound
and the extent of a dimension differ. Arrays with equal extents are never reported.

**Why it matters.** The procedure sees the elements shifted, and no compiler checks this. A typical cause is a halo
that only one side declares. Pass a section, or declare the same bounds.",
    bad_example: Example::File(
        "\
subroutine step(t, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: t(0:nx+1,ny)
  call damp(t, nx, ny)
end subroutine

subroutine damp(a, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: a(nx,ny)
  a = 0.5*a
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine step(t, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: t(0:nx+1,ny)
  call damp(t(1:nx,:), nx, ny)
end subroutine

subroutine damp(a, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: a(nx,ny)
  a = 0.5*a
end subroutine
",
    ),
    ..OF_SHAPES
};

/// The rule A008, `substring-out-of-bounds`.
pub static SUBSTRING_OUT_OF_BOUNDS: Rule = Rule {
    code: "A008",
    name: "substring-out-of-bounds",
    explanation: "\
**What it does.** Reports a substring that starts before the first character or ends after the last character of its
string. An empty substring may have any bounds. The rule also reports a character argument that is shorter than the
declared length of its dummy argument. Only constant lengths are checked.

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
    ..OF_SHAPES
};

/// The rule A009, `count-exceeds-buffer`.
pub static COUNT_EXCEEDS_BUFFER: Rule = Rule {
    code: "A009",
    name: "count-exceeds-buffer",
    explanation: "\
**What it does.** Reports a call of MPI or of a BLAS vector procedure whose count needs more elements than the buffer
has. An MPI call is checked if its datatype is a predefined one that matches the type of the buffer. Point-to-point
receives are not checked, because their count is only an upper limit.

**Why it matters.** The library reads or overwrites memory beyond the array. Run-time bounds checks do not cover
libraries.",
    bad_example: Example::File(
        "\
subroutine share(h, n, comm)
  use mpi
  integer, intent(in) :: n, comm
  real, intent(inout) :: h(n)
  integer :: ierr
  call mpi_bcast(h, n + 2, mpi_real, 0, comm, ierr)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine share(h, n, comm)
  use mpi
  integer, intent(in) :: n, comm
  real, intent(inout) :: h(n)
  integer :: ierr
  call mpi_bcast(h, size(h), mpi_real, 0, comm, ierr)
end subroutine
",
    ),
    ..OF_SHAPES
};

/// The rule A010, `only-when-square`.
pub static ONLY_WHEN_SQUARE: Rule = Rule {
    code: "A010",
    name: "only-when-square",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a statement that is correct only if two extents of an array are equal, when nothing in the
code guarantees this. Typical causes are a loop over the second dimension that runs to the size of the first, or a
matrix product in the wrong order. If the loops skip a border, the extents need only be nearly equal, and the
message gives the allowed difference. The rule is silent if every call in the file passes suitable extents.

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
    ..OF_SHAPES
};

/// The rule A011, `only-when-one`.
pub static ONLY_WHEN_ONE: Rule = Rule {
    code: "A011",
    name: "only-when-one",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a statement that is correct only if an extent is 1, when nothing in the code guarantees
this. The finding is a note if the extent may be 1 by design: it does not come from an argument, or the 1 is a named
constant.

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
    ..OF_SHAPES
};

/// The rule A012, `contradictory-sizes`.
pub static CONTRADICTORY_SIZES: Rule = Rule {
    code: "A012",
    name: "contradictory-sizes",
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
    ..OF_SHAPES
};

/// The rule A013, `permuted-extents`.
pub static PERMUTED_EXTENTS: Rule = Rule {
    code: "A013",
    name: "permuted-extents",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a whole array that is passed to an explicit-shape dummy argument with the same extents in
a different order.

**Why it matters.** The number of elements matches, so no run-time check fails. But the procedure finds the elements
at the wrong subscripts, unless the extents are equal. Usually two size arguments were swapped.",
    bad_example: Example::File(
        "\
subroutine warm(t, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: t(nx,ny)
  call smooth(t, ny, nx)
contains
  subroutine smooth(a, n, m)
    integer, intent(in) :: n, m
    real, intent(inout) :: a(n,m)
    a(:,1) = 0.5*a(:,1)
  end subroutine
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine warm(t, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: t(nx,ny)
  call smooth(t, nx, ny)
contains
  subroutine smooth(a, n, m)
    integer, intent(in) :: n, m
    real, intent(inout) :: a(n,m)
    a(:,1) = 0.5*a(:,1)
  end subroutine
end subroutine
",
    ),
    ..OF_SHAPES
};

/// The rule A020, `may-fail`.
pub static MAY_FAIL: Rule = Rule {
    code: "A020",
    name: "may-fail",
    level: Level::Warning,
    options: &["--possible"],
    explanation: "\
**What it does.** Reports a statement that is correct for some values and fails for others. It applies to main
programs, and to procedures that have no caller in their file. The message gives an example of failing values.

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
    ..OF_SHAPES
};

/// The rule A021, `call-breaks-assumption`.
pub static CALL_BREAKS_ASSUMPTION: Rule = Rule {
    code: "A021",
    name: "call-breaks-assumption",
    explanation: "\
**What it does.** Reports a call whose arguments make a statement of the called procedure fail. The call must take
the branches that lead to that statement, and the message gives its location. The finding is a warning if the
statement still works when two extents are equal, or when an extent is 1.

**Why it matters.** The procedure is correct for other arguments, so the bug is not visible in the caller or in the
callee alone.",
    bad_example: Example::File(
        "\
real function knot(t, n, k)
  integer, intent(in) :: n, k
  real, intent(in) :: t(n)
  knot = t(k)
end function

subroutine ends(t, n, s)
  integer, intent(in) :: n
  real, intent(in) :: t(n)
  real, intent(out) :: s
  real, external :: knot
  s = knot(t, n, n + 1)
end subroutine
",
    ),
    good_example: Example::File(
        "\
real function knot(t, n, k)
  integer, intent(in) :: n, k
  real, intent(in) :: t(n)
  knot = t(k)
end function

subroutine ends(t, n, s)
  integer, intent(in) :: n
  real, intent(in) :: t(n)
  real, intent(out) :: s
  real, external :: knot
  s = knot(t, n, n)
end subroutine
",
    ),
    ..OF_SHAPES
};

/// The rule A022, `relies-on-short-circuit`.
pub static RELIES_ON_SHORT_CIRCUIT: Rule = Rule {
    code: "A022",
    name: "relies-on-short-circuit",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a subscript that an earlier operand of .AND. or .OR. guards, if the subscript is out of
bounds whenever the guard fails.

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
    ..OF_SHAPES
};

/// The rule A023, `contradicted-fact`.
pub static CONTRADICTED_FACT: Rule = Rule {
    code: "A023",
    name: "contradicted-fact",
    options: &["--config", "facts.assume=['halo>=2']"],
    explanation: "\
**What it does.** Reports code that contradicts a fact under `[facts] assume` in the configuration. Either a procedure
leaves the variables of the fact with values for which it is false, or the fact cannot hold together with the named
constants, the facts derived from the code, or an earlier stated fact.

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
    ..OF_SHAPES
};
