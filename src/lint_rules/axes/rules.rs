//! The X rules and their explanations.

use camfort_diagnostics::{Example, Harm, Level, Rule};

/// All X rules, ordered by code.
pub const RULES: &[&Rule] = &[&MIXED_AXIS_RANGE, &WRONG_AXIS_SUBSCRIPT, &WRONG_AXIS_ARGUMENT];

const AXIS_RULE: Rule = Rule { level: Level::Warning, harm: Harm::Statement, commands: &["lint"], ..Rule::DEFAULT };

/// Builds the examples of X001 and X002, which differ only in their last loop.
macro_rules! relaxation {
    ($last_bound:literal, $subscripts:literal) => {
        Example::File(concat!(
            "\
subroutine relax(t, goal, rate, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: t(nx,ny), goal(nx,ny), rate(nx,ny)
  integer :: i, j
  do j = 1, ny
    goal(1:nx,j) = max(goal(1:nx,j), 0.0)
    rate(1:nx,j) = min(rate(1:nx,j), 1.0)
  end do
  do j = 1, ny
    do i = 1, nx
      goal(i,j) = rate(i,j)*(goal(i,j) - t(i,j))
    end do
  end do
  do j = 1, ",
            $last_bound,
            "
    do i = 1, nx
      if (t(i,j) > 0.0) t(i,j) = t(i,j) + goal(",
            $subscripts,
            ")
    end do
  end do
end subroutine
"
        ))
    };
}

/// Builds the examples of X003.
macro_rules! smoothing {
    ($sizes:literal) => {
        Example::File(concat!(
            "\
subroutine prepare(height, rough, wet, nx, ny)
  integer, intent(in) :: nx, ny
  real, intent(inout) :: height(nx,ny), rough(nx,ny), wet(nx,ny)
  integer :: i, j
  do j = 1, ny
    do i = 1, nx
      if (wet(i,j) > 0.5) rough(i,j) = 1.0e-4*height(i,j)
    end do
  end do
  call smooth(height, nx, ny)
  call smooth(rough, ",
            $sizes,
            ")
end subroutine

subroutine smooth(a, m, n)
  integer, intent(in) :: m, n
  real, intent(inout) :: a(m,n)
  a(2:m,:) = 0.5*(a(1:m-1,:) + a(2:m,:))
end subroutine
"
        ))
    };
}

pub(super) static MIXED_AXIS_RANGE: Rule = Rule {
    code: "X001",
    name: "mixed-axis-range",
    explanation: "\
**What it does.** Reports a loop, section, declaration or allocation with a bound of the wrong axis. (An axis is a
direction of the data, such as x, y or the vertical.) Either the two bounds belong to different axes, as in
`do j = js, ie`, or both belong to one axis while the array dimensions that they are used for belong to another. Axes
are inferred from the whole program; `camfort-rs debug axes FILE` lists them. The finding is a note where the evidence
is weak.

**Why it matters.** The code works while both axes have the same size, as they often do in tests. On any other grid it
skips elements or accesses memory outside the array.",
    bad_example: relaxation!("nx", "i,j"),
    good_example: relaxation!("ny", "i,j"),
    fix: Some("Use the bound of the other axis"),
    ..AXIS_RULE
};

pub(super) static WRONG_AXIS_SUBSCRIPT: Rule = Rule {
    code: "X002",
    name: "wrong-axis-subscript",
    harm: Harm::Value,
    explanation: "\
**What it does.** Reports a subscript that runs along one axis (such as x) in an array dimension that belongs to a
different axis (such as y). Examples are `a(i,i)` or `a(j,i)` for `a(i,j)`, and a cell number used to index an array
that has one element per column. A loop variable takes its axis from the bounds of its loop. A dimension takes its
axis from its bounds and its other subscripts. Square matrices, arrays that are declared in transposed order, and
flattened indices are not reported.

**Why it matters.** The statement reads or writes the wrong element. That element is usually inside the array, so
bounds checking does not detect the mistake.",
    bad_example: relaxation!("ny", "i,i"),
    good_example: relaxation!("ny", "i,j"),
    fix: Some("Use the index of the dimension's axis"),
    ..AXIS_RULE
};

pub(super) static WRONG_AXIS_ARGUMENT: Rule = Rule {
    code: "X003",
    name: "wrong-axis-argument",
    explanation: "\
**What it does.** Reports a call whose arguments disagree about an axis: sizes in the wrong order, or an array whose
dimensions are in another order than those of its dummy argument. Different calls may apply a procedure to different
axes, as long as the arguments within each call agree.

**Why it matters.** An explicit-shape dummy argument takes its shape from its declaration, not from the actual
argument. The procedure then finds each element at the wrong position, and the compiler does not object.",
    bad_example: smoothing!("ny, nx"),
    good_example: smoothing!("nx, ny"),
    ..AXIS_RULE
};
