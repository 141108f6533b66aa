//! The T rules and their explanations.

use camfort_diagnostics::{Example, Harm, Level, Rule};

/// All T rules, ordered by code.
pub const RULES: &[&Rule] = &[&TWIN_OFFSET_DIFFERS, &TWIN_NAME_NOT_RENAMED, &TWIN_RANGE_DIFFERS, &ODD_ONE_OUT];

const TWIN_RULE: Rule = Rule { level: Level::Warning, harm: Harm::Value, commands: &["lint"], ..Rule::DEFAULT };

pub(super) static TWIN_OFFSET_DIFFERS: Rule = Rule {
    code: "T001",
    name: "twin-offset-differs",
    explanation: "\
**What it does.** Compares a statement with its twin: a near copy for another direction, level or component. It
reports an array reference whose subscripts are not transposed or shifted between the twins as the other references
are. If no other reference has an offset, the direction is deduced from the names, such as `u` in one twin and `v` in
the other.

**Why it matters.** The statement for y is usually copied from the one for x. An offset that is not changed reads a
valid neighbour, so the program runs, but the scheme is no longer symmetric or consistent.",
    bad_example: Example::File(
        "\
subroutine face_fluxes(n, h, wet, fx, fy)
  integer :: n, i, j
  real, dimension(0:n, 0:n) :: h, wet, fx, fy
  do j = 1, n
    do i = 1, n
      fx(i,j) = wet(i-1,j)*(h(i,j) + h(i-1,j))
      fy(i,j) = wet(i,j-1)*(h(i,j) + h(i-1,j))
    end do
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine face_fluxes(n, h, wet, fx, fy)
  integer :: n, i, j
  real, dimension(0:n, 0:n) :: h, wet, fx, fy
  do j = 1, n
    do i = 1, n
      fx(i,j) = wet(i-1,j)*(h(i,j) + h(i-1,j))
      fy(i,j) = wet(i,j-1)*(h(i,j) + h(i,j-1))
    end do
  end do
end subroutine
",
    ),
    fix: Some("Transpose the offsets"),
    ..TWIN_RULE
};

pub(super) static TWIN_NAME_NOT_RENAMED: Rule = Rule {
    code: "T002",
    name: "twin-name-not-renamed",
    explanation: "\
**What it does.** Learns the renaming that turns a statement or term into its twin (a near copy), such as `x` to `y`
or `heat` to `salt`. It reports a name that the renaming missed, if the renamed form is declared with the same type
and rank. The renaming may also come from the surrounding statements, or from other twins in the file. A name that
several twins share is taken to be shared on purpose.

**Why it matters.** The copy computes one field partly from another. The two fields usually have the same units and
similar values, so the result looks plausible.",
    bad_example: Example::File(
        "\
subroutine wind_stress(n, drag, u_air, v_air, u_sea, v_sea, tau_u, tau_v)
  integer :: n
  real, dimension(n) :: drag, u_air, v_air, u_sea, v_sea, tau_u, tau_v
  tau_u = drag*(u_air - u_sea)
  tau_v = drag*(v_air - u_sea)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine wind_stress(n, drag, u_air, v_air, u_sea, v_sea, tau_u, tau_v)
  integer :: n
  real, dimension(n) :: drag, u_air, v_air, u_sea, v_sea, tau_u, tau_v
  tau_u = drag*(u_air - u_sea)
  tau_v = drag*(v_air - v_sea)
end subroutine
",
    ),
    fix: Some("Rename the variable"),
    ..TWIN_RULE
};

pub(super) static TWIN_RANGE_DIFFERS: Rule = Rule {
    code: "T003",
    name: "twin-range-differs",
    harm: Harm::Statement,
    explanation: "\
**What it does.** Compares the bounds of twins: pairs of loops, sections, declarations or allocations that are near
copies of each other. It reports a bound that was not renamed like the rest of the copy, or that breaks the pattern of
the other pairs in the file.

**Why it matters.** On a staggered grid, the arrays for each direction have one more point along their own axis. With
the bounds of the other direction, one row of faces is missing and one column is outside the domain.",
    bad_example: Example::File(
        "\
subroutine create(m, n, u, v, u_old, v_old, u_new, v_new, u_mean, v_mean)
  integer :: m, n
  real, allocatable, dimension(:,:) :: u, v, u_old, v_old, u_new, v_new, u_mean, v_mean
  allocate (u(0:m,n), v(m,0:n))
  allocate (u_old(0:m,n), v_old(m,0:n))
  allocate (u_new(0:m,n), v_new(m,0:n))
  allocate (u_mean(0:m,n), v_mean(0:m,n))
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine create(m, n, u, v, u_old, v_old, u_new, v_new, u_mean, v_mean)
  integer :: m, n
  real, allocatable, dimension(:,:) :: u, v, u_old, v_old, u_new, v_new, u_mean, v_mean
  allocate (u(0:m,n), v(m,0:n))
  allocate (u_old(0:m,n), v_old(m,0:n))
  allocate (u_new(0:m,n), v_new(m,0:n))
  allocate (u_mean(0:m,n), v_mean(m,0:n))
end subroutine
",
    ),
    fix: Some("Use the bounds that the other pairs of similar loops or declarations have"),
    ..TWIN_RULE
};

pub(super) static ODD_ONE_OUT: Rule = Rule {
    code: "T004",
    name: "odd-one-out",
    explanation: "\
**What it does.** Compares the statements in a list of similar statements, and the similar terms of a sum. It reports
a name, subscript or number that breaks the pattern of the other statements or terms.

**Why it matters.** Such lists are written by copying a line and editing it. A missed edit adds to the wrong sum or
reads the wrong slot, and is easy to overlook among the correct lines.",
    bad_example: Example::File(
        "\
subroutine add_sample(total, sample, rate)
  real :: total(4), sample(4), rate
  total(1) = total(1) + rate*sample(1)
  total(2) = total(2) + rate*sample(2)
  total(3) = total(3) + rate*sample(2)
  total(4) = total(4) + rate*sample(4)
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine add_sample(total, sample, rate)
  real :: total(4), sample(4), rate
  total(1) = total(1) + rate*sample(1)
  total(2) = total(2) + rate*sample(2)
  total(3) = total(3) + rate*sample(3)
  total(4) = total(4) + rate*sample(4)
end subroutine
",
    ),
    fix: Some("Follow the pattern of the similar statements or terms"),
    ..TWIN_RULE
};
