//! The rule about the weights of stencils.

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
the operators.

**Why it matters.** A wrong sign or coefficient compiles, runs and gives plausible results. Either the code or the
specification is wrong, and you must decide which.",
    bad_example: derivative!("+"),
    good_example: derivative!("-"),
    fix: Some("Replace the specification by the inferred one"),
    ..Rule::DEFAULT
};
