//! The U rules and their explanations.

use camfort_diagnostics::{Example, Harm, Level, Rule};

/// All U rules, ordered by code.
pub const RULES: &[&Rule] = &[&NEVER_DEFINED, &ELEMENTS_NOT_DEFINED, &CONDITIONALLY_DEFINED, &NOT_ALLOCATED];

const UNDEFINED_RULE: Rule = Rule { level: Level::Error, harm: Harm::Variable, commands: &["lint"], ..Rule::DEFAULT };

pub(super) static NEVER_DEFINED: Rule = Rule {
    code: "U001",
    name: "never-defined",
    explanation: "\
**What it does.** Reports a local variable, an INTENT(OUT) dummy argument or a component of either that is read
although no path from the entry defines any part of it first. A sum that was never set to zero is an example. The
finding is a warning if a called procedure performs the read, if a mask may make the value irrelevant, if an external
procedure or main program neither declares nor assigns the name, or if the variable is private module data that its
module never defines. It is a note if the variable is only passed to a procedure that may read it, or if an undeclared
name may be a macro or a variable of a host procedure in another file.

The rule also reports a local variable in the bounds of a declaration, and one that every call reads although only an
inactive `#if` sets it.

**Why it matters.** The value is whatever the memory held before. It is often zero in a small test, and changes with
the compiler, its options and the number of threads.",
    bad_example: Example::File(
        "\
subroutine column_mass(nz, rho, dz, mass)
  integer, intent(in) :: nz
  real, intent(in) :: rho(nz), dz(nz)
  real, intent(out) :: mass
  integer :: k
  do k = 1, nz
    mass = mass + rho(k)*dz(k)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine column_mass(nz, rho, dz, mass)
  integer, intent(in) :: nz
  real, intent(in) :: rho(nz), dz(nz)
  real, intent(out) :: mass
  integer :: k
  mass = 0.0
  do k = 1, nz
    mass = mass + rho(k)*dz(k)
  end do
end subroutine
",
    ),
    ..UNDEFINED_RULE
};

pub static ELEMENTS_NOT_DEFINED: Rule = Rule {
    code: "U002",
    name: "elements-not-defined",
    is_rarely_harmful: true,
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a read of a local or INTENT(OUT) array that goes past the defined elements by a constant
distance, such as a read of `flux(0:n)` when only `flux(1:n)` was assigned. The finding names the missing elements and
the loop or statement that falls short. It is a note if a mask may exclude those elements, if the read covers a
whole dimension, or if the element is only copied to a local array. `guard` fails on a new finding after a range or an
offset has changed.

**Why it matters.** The result is wrong at one edge of the domain, and changes from run to run. This typically happens
when a stencil is widened and the loop that fills its work array is not.",
    bad_example: Example::File(
        "\
subroutine diffuse(n, t)
  integer, intent(in) :: n
  real, intent(inout) :: t(0:n+1)
  real :: flux(0:n)
  integer :: i
  do i = 1, n
    flux(i) = t(i+1) - t(i)
  end do
  do i = 1, n
    t(i) = t(i) + 0.1*(flux(i) - flux(i-1))
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine diffuse(n, t)
  integer, intent(in) :: n
  real, intent(inout) :: t(0:n+1)
  real :: flux(0:n)
  integer :: i
  do i = 0, n
    flux(i) = t(i+1) - t(i)
  end do
  do i = 1, n
    t(i) = t(i) + 0.1*(flux(i) - flux(i-1))
  end do
end subroutine
",
    ),
    ..UNDEFINED_RULE
};

pub(super) static CONDITIONALLY_DEFINED: Rule = Rule {
    code: "U003",
    name: "conditionally-defined",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a variable that is assigned only when a certain condition holds, but is read whether or not
it holds. It does not report a chain of tests without a final ELSE, a search loop, a read under a condition that the
procedure computes itself, or a test whose other branch may stop the program. The finding is a warning if the test is of
an argument or a shared switch, and every call computes with the local variable. Otherwise it is a note.

**Why it matters.** The code works for the usual options and data. For others it silently uses an arbitrary value, or
the value of the previous iteration.",
    bad_example: Example::File(
        "\
subroutine shade(cloudy, light)
  logical, intent(in) :: cloudy
  real, intent(inout) :: light
  real :: factor
  if (cloudy) factor = 0.6
  light = factor*light
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine shade(cloudy, light)
  logical, intent(in) :: cloudy
  real, intent(inout) :: light
  real :: factor
  factor = 1.0
  if (cloudy) factor = 0.6
  light = factor*light
end subroutine
",
    ),
    ..UNDEFINED_RULE
};

pub static NOT_ALLOCATED: Rule = Rule {
    code: "U004",
    name: "not-allocated",
    is_rarely_harmful: true,
    harm: Harm::Allocation,
    explanation: "\
**What it does.** Reports an allocatable variable or a pointer that is used or deallocated where it certainly has no
storage, an allocatable variable that is allocated twice, and ASSOCIATED of a local pointer that nothing has set. It
checks local variables, dummy arguments and their components, and follows calls of subroutines in the same file. The
finding is a note if the variable is only passed to procedures that may ignore it. `guard` also reports a module
array or a component that a change has left without any allocation.

**Why it matters.** The program stops, or accesses memory that belongs to another variable.",
    bad_example: Example::File(
        "\
subroutine mean_square(x, mean)
  real, intent(in) :: x(:)
  real, intent(out) :: mean
  real, allocatable :: squares(:)
  squares = x**2
  mean = sum(squares)
  deallocate(squares)
  mean = mean/size(squares)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine mean_square(x, mean)
  real, intent(in) :: x(:)
  real, intent(out) :: mean
  real, allocatable :: squares(:)
  squares = x**2
  mean = sum(squares)/size(squares)
  deallocate(squares)
end subroutine
",
    ),
    ..UNDEFINED_RULE
};
