//! The P rules and their explanations.

use camfort_diagnostics::{Example, Harm, Level, Rule};

/// All P rules, ordered by code.
pub const RULES: &[&Rule] = &[
    &SHARED_WRITE,
    &LOOP_CARRIED_DEPENDENCE,
    &PRIVATE_NOT_INITIALISED,
    &PRIVATE_VALUE_LOST,
    &MISSING_BARRIER,
    &DATA_CLAUSE_TOO_SMALL,
    &MALFORMED_DIRECTIVE,
];

const PARALLEL_RULE: Rule = Rule { harm: Harm::Variable, commands: &["lint"], ..Rule::DEFAULT };

pub(super) static SHARED_WRITE: Rule = Rule {
    code: "P001",
    name: "shared-write",
    level: Level::Error,
    explanation: "\
**What it does.** Reports a shared scalar, pointer or work array that several iterations or threads write without
protection. This includes a sum that is missing from REDUCTION, and a saved variable of a called procedure in the same
file. The finding is a note where the race is probably harmless, as for an error flag or a message.

**Why it matters.** The threads overwrite each other's values, so the result changes from run to run. An optimising
compiler often hides the fault by keeping the variable in a register, until the compiler or its options change.",
    bad_example: Example::File(
        "\
subroutine square(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n), t
  !$omp parallel do
  do i = 1, n
    t = 2*a(i)
    b(i) = t*t
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine square(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n), t
  !$omp parallel do private(t)
  do i = 1, n
    t = 2*a(i)
    b(i) = t*t
  end do
end subroutine
",
    ),
    fix: Some("Add the variable to a PRIVATE or REDUCTION clause"),
    ..PARALLEL_RULE
};

pub(super) static LOOP_CARRIED_DEPENDENCE: Rule = Rule {
    code: "P002",
    name: "loop-carried-dependence",
    level: Level::Error,
    explanation: "\
**What it does.** Reports an array element that one iteration of a parallel loop writes and another one reads or
writes. The finding names two such iterations. It is reported only if the conflict occurs for all sufficiently large
loop bounds; subscripts from index arrays and offsets of unknown size are not reported.

**Why it matters.** The iterations run in any order, so a read may see the old or the new value.",
    bad_example: Example::File(
        "\
subroutine smooth(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$omp parallel do
  do i = 1, n
    a(i) = a(i-1) + b(i)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine smooth(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$omp parallel do
  do i = 1, n
    b(i) = a(i-1) + b(i)
  end do
end subroutine
",
    ),
    ..PARALLEL_RULE
};

pub(super) static PRIVATE_NOT_INITIALISED: Rule = Rule {
    code: "P003",
    name: "private-not-initialised",
    level: Level::Error,
    explanation: "\
**What it does.** Reports a PRIVATE or LOCAL variable that is read before the region sets it, and a store through such
a pointer before the region associates it. It also reports a variable that is set just before the region as a default,
if the region sets it only under a condition, and a FIRSTPRIVATE scalar that carries data from one iteration to another.

**Why it matters.** A private copy starts undefined. It does not get the value that the variable had before the
region.",
    bad_example: Example::File(
        "\
subroutine rescale(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n), scale
  scale = 1.0/n
  !$omp parallel do private(scale)
  do i = 1, n
    b(i) = scale*a(i)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine rescale(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n), scale
  scale = 1.0/n
  !$omp parallel do firstprivate(scale)
  do i = 1, n
    b(i) = scale*a(i)
  end do
end subroutine
",
    ),
    fix: Some("Move the variable to a FIRSTPRIVATE, SHARED or REDUCTION clause"),
    ..PARALLEL_RULE
};

pub(super) static PRIVATE_VALUE_LOST: Rule = Rule {
    code: "P004",
    name: "private-value-lost",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a PRIVATE or LOCAL variable that the region sets, and that is read after the region before
anything sets it again.

**Why it matters.** The region changes only its private copies. The serial program sees the value of the last iteration,
but the parallel program sees the value from before the region.",
    bad_example: Example::File(
        "\
subroutine double(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n), t
  !$omp parallel do private(t)
  do i = 1, n
    t = 2*a(i)
    b(i) = t
  end do
  b(0) = t
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine double(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n), t
  !$omp parallel do lastprivate(t)
  do i = 1, n
    t = 2*a(i)
    b(i) = t
  end do
  b(0) = t
end subroutine
",
    ),
    fix: Some("Move the variable to a LASTPRIVATE clause"),
    ..PARALLEL_RULE
};

pub(super) static MISSING_BARRIER: Rule = Rule {
    code: "P005",
    name: "missing-barrier",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports shared data that one part of a parallel region writes while another part may access it:
after NOWAIT, MASTER or DISTRIBUTE, in two sections, or in a task that nothing waits for. Two loops with the same
static schedule are allowed to access the same elements, because the same thread then handles an element in both
loops.

**Why it matters.** Without a barrier, a fast thread uses data that a slow thread has not written yet.",
    bad_example: Example::File(
        "\
subroutine difference(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$omp parallel
  !$omp do
  do i = 1, n
    a(i) = 2*a(i)
  end do
  !$omp end do nowait
  !$omp do
  do i = 1, n
    b(i) = a(i) - a(i-1)
  end do
  !$omp end parallel
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine difference(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$omp parallel
  !$omp do
  do i = 1, n
    a(i) = 2*a(i)
  end do
  !$omp end do
  !$omp do
  do i = 1, n
    b(i) = a(i) - a(i-1)
  end do
  !$omp end parallel
end subroutine
",
    ),
    fix: Some("Remove NOWAIT"),
    ..PARALLEL_RULE
};

pub(super) static DATA_CLAUSE_TOO_SMALL: Rule = Rule {
    code: "P006",
    name: "data-clause-too-small",
    harm: Harm::Statement,
    level: Level::Error,
    explanation: "\
**What it does.** Reports an array section in MAP, COPY, COPYIN, COPYOUT or CREATE that lacks elements which the
device code accesses, or that exceeds the declared bounds of the array.

**Why it matters.** Only the section exists on the device. An access outside of it reads or overwrites other data. The
program still works on a machine with unified memory, or where the whole array is already present.",
    bad_example: Example::File(
        "\
subroutine difference(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$acc parallel loop copyin(a(1:n))
  do i = 1, n
    b(i) = a(i) - a(i-1)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine difference(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$acc parallel loop copyin(a(0:n))
  do i = 1, n
    b(i) = a(i) - a(i-1)
  end do
end subroutine
",
    ),
    ..PARALLEL_RULE
};

pub(super) static MALFORMED_DIRECTIVE: Rule = Rule {
    code: "P007",
    name: "malformed-directive",
    harm: Harm::Text,
    level: Level::Error,
    explanation: "\
**What it does.** Reports an OpenMP or OpenACC directive that does not parse, and a clause that names an undeclared
variable under IMPLICIT NONE. An unknown word is only a note unless it resembles a known one, because it may be an
extension or a macro. The other P rules are silent in the region of a directive that does not parse.

**Why it matters.** A build without OpenMP or OpenACC treats directives as comments, so they can stay broken
for years.",
    bad_example: Example::File(
        "\
subroutine copy(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$omp parallel do shared(a, b
  do i = 1, n
    b(i) = a(i)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine copy(n, a, b)
  integer :: n, i
  real :: a(0:n), b(0:n)
  !$omp parallel do shared(a, b)
  do i = 1, n
    b(i) = a(i)
  end do
end subroutine
",
    ),
    ..PARALLEL_RULE
};
