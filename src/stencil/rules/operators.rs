//! The rules about the weights of stencils.

use camfort_diagnostics::{Example, Level, Rule};

/// A fourth-order derivative with its specification, and with the given sign before its last read.
macro_rules! derivative {
    ($sign:literal) => {
        Example::File(concat!(
            "subroutine slope(n, dx, q, d)\n  integer :: n, i\n  real :: dx, q(n), d(n)\n  do i = 3, n - 2\n",
            "    != stencil diff(dim=1, order=4) :: q\n",
            "    d(i) = (8*(q(i+1) - q(i-1)) - (q(i+2) ",
            $sign,
            " q(i-2)))/(12*dx)\n  end do\nend subroutine\n",
        ))
    };
}

pub static WEIGHTS_DIFFER: Rule = Rule {
    code: "S030",
    name: "weights-differ",
    level: Level::Error,
    explanation: "\
**What it does.** Reports an array whose weights differ from those of the operator in its specification, such as
`diff(dim=1, order=4)/dx`, or lack its named factors. The finding shows both sets of weights and what the code computes
instead. If one sign, number, name or subscript would repair the code, it is marked. `camfort-rs explain diff` describes
the operators. For a `limited` operator, the finding names the test that fails, and gives its numbers.

**Why it matters.** A wrong sign or coefficient compiles, runs and gives plausible results. Either the code or the
specification is wrong, and you must decide which.",
    bad_example: derivative!("+"),
    good_example: derivative!("-"),
    fix: Some("Replace the specification by the inferred one"),
    ..Rule::DEFAULT
};

/// A third-order WENO value, with the given weights of its two candidates.
macro_rules! blend {
    ($behind:literal, $ahead:literal) => {
        Example::File(concat!(
            "subroutine faces(n, q, f)\n  integer :: n, i\n  real :: q(n), f(n), dl, dr, gap, wl, wr\n",
            "  do i = 2, n - 1\n    dl = q(i) - q(i-1)\n    dr = q(i+1) - q(i)\n    gap = abs(dl**2 - dr**2)\n",
            "    wl = 1 + ",
            $behind,
            "\n    wr = 2 + 2*",
            $ahead,
            "\n    f(i) = q(i) + (wl*dl + wr*dr)/(2*(wl + wr))\n  end do\nend subroutine\n",
        ))
    };
}

pub static LIMITER_FAILS: Rule = Rule {
    code: "S031",
    name: "limiter-fails",
    level: Level::Note,
    explanation: "\
**What it does.** Reports a nonlinear formula that is an interpolation of order 2 or more on a slope, but fails another
test of a `limited` operator: its limiting depends on the level of the array, or it overshoots at a jump.

**Why it matters.** A wrong digit in a smoothness indicator or a misplaced bracket keeps the order, so a test of
convergence misses it. Some schemes overshoot by design.",
    bad_example: blend!("gap/(dl**2 + 1e-12)**2", "gap/(dr**2 + 1e-12)**2"),
    good_example: blend!("(gap/(dl**2 + 1e-12))**2", "(gap/(dr**2 + 1e-12))**2"),
    commands: &["infer"],
    ..Rule::DEFAULT
};
