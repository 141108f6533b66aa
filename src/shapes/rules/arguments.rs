//! The rules about the arguments of calls.

use camfort_diagnostics::{Example, Level, Rule};

use super::defaults::SHAPES_DEFAULTS;

pub(crate) static ARGUMENT_TOO_SMALL: Rule = Rule {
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
    ..SHAPES_DEFAULTS
};

pub(crate) static DUMMY_BOUNDS_DIFFER: Rule = Rule {
    code: "A007",
    name: "dummy-bounds-differ",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a whole array that is passed to an explicit-shape dummy argument of the same rank, if the
two disagree about the position of the elements. Either an extent other than the last differs, or both the lower bound
and the extent of a dimension differ. Arrays with equal extents are never reported. Nor is a deliberate view of the
same number of elements in another shape, such as `a(nx*ny,nz)` passed to `b(nx,ny*nz)`. The rule also ignores a
dummy argument whose first extent is 1, and a shift in the last dimension of a local array that is only passed to
procedures. The finding on an array of rank 1 is a note. A whole row of fixed size that is passed to `b(first:last)` is
reported if the caller itself runs through that row from `first` to `last`.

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
    ..SHAPES_DEFAULTS
};

pub(crate) static COUNT_EXCEEDS_BUFFER: Rule = Rule {
    code: "A009",
    name: "count-exceeds-buffer",
    explanation: "\
**What it does.** Reports a call of MPI or of a BLAS vector procedure whose count argument requires more elements than
the buffer has. An MPI call is checked if its datatype is a predefined one that matches the type of the buffer.
Point-to-point receives are not checked, because their count is only an upper limit. The rule also reports a call of
LAPACK whose LWORK exceeds the size of WORK. The libraries may be part of the project.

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
    ..SHAPES_DEFAULTS
};

pub(crate) static PERMUTED_EXTENTS: Rule = Rule {
    code: "A013",
    name: "permuted-extents",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a whole array that is passed to an explicit-shape dummy argument with the same extents in
a different order. Work space, which the caller neither sets before the call nor reads after it, is not reported.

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
    ..SHAPES_DEFAULTS
};

pub(crate) static CALL_BREAKS_ASSUMPTION: Rule = Rule {
    code: "A021",
    name: "call-breaks-assumption",
    explanation: "\
**What it does.** Reports a call whose arguments make a statement of the called procedure fail. The call is reported
only if the procedure reaches that statement with these arguments. The message gives the location of the failing
statement. The finding is a warning if the statement works only in a special case: when two extents are equal, or when
an extent is 1.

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
    ..SHAPES_DEFAULTS
};
