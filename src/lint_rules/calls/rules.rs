//! The rules about calls and their explanations.

use camfort_diagnostics::{Example, Harm, Level, Rule};

use crate::formats::FORMAT_MISMATCH;
use crate::loops::SWAPPED_ARGUMENTS;

/// The rules that this family checks.
pub(super) const CHECKED_RULES: &[&Rule] =
    &[&SWAPPED_ARGUMENTS, &ARGUMENT_COUNT, &ARGUMENT_TYPE, &ALIASED_ARGUMENTS, &ABSENT_OPTIONAL];

/// All C rules, ordered by code.
pub const RULES: &[&Rule] = &[&ARGUMENT_COUNT, &ARGUMENT_TYPE, &FORMAT_MISMATCH, &ALIASED_ARGUMENTS, &ABSENT_OPTIONAL];

const CALL_RULE: Rule =
    Rule { level: Level::Warning, is_provisional: true, harm: Harm::Statement, commands: &["lint"], ..Rule::DEFAULT };

/// Builds an example from a procedure and the body of a main program that calls it.
macro_rules! example {
    (show, $body:literal) => {
        example!("show(step, time)\n  integer :: step\n  real :: time\n  print *, step, time", $body)
    };
    (shift, $body:literal) => {
        example!("shift(a, b)\n  real :: a(9), b(9)\n  do i = 2, 9\n    b(i) = a(i-1)\n  end do", $body)
    };
    ($callee:literal, $body:literal) => {
        Example::File(concat!("subroutine ", $callee, "\nend subroutine\n\nprogram run\n  ", $body, "\nend program\n"))
    };
}

pub(super) static ARGUMENT_COUNT: Rule = Rule {
    code: "C001",
    name: "argument-count",
    explanation: "\
**What it does.** Reports a call of an external procedure with more or fewer arguments than its definition in the same
program has. The finding is a note if the arguments at the end are surplus or unused, and the others fit.

**Why it matters.** A compiler sees one file at a time. The procedure takes any address for a missing argument.",
    bad_example: example!(show, "call show(1)"),
    good_example: example!(show, "call show(1, 60.0)"),
    ..CALL_RULE
};

pub(super) static ARGUMENT_TYPE: Rule = Rule {
    code: "C002",
    name: "argument-type",
    explanation: "\
**What it does.** Reports an argument or a result of an external procedure whose type or kind differs from the
definition, and a scalar that is passed for several elements. Work arrays and placeholders give notes. So does a default
kind that `-r8` or `-i8` would correct, except for REAL in a project that states nearly all its real kinds.

**Why it matters.** Nothing converts the value, so its bits are read as another number, or memory is overwritten.",
    bad_example: example!(show, "call show(1, 60)"),
    good_example: example!(show, "call show(1, 60.0)"),
    ..CALL_RULE
};

pub(super) static ALIASED_ARGUMENTS: Rule = Rule {
    code: "C004",
    name: "aliased-arguments",
    explanation: "\
**What it does.** Reports one contiguous array or structure that is passed for an input and a result of equal shape, if
the procedure reads an element of the input after writing that element of the result. Pointwise updates are accepted.

**Why it matters.** The procedure reads new values where it expects old ones, as in a stencil applied in place.",
    bad_example: example!(shift, "real :: u(9)\n  read *, u\n  call shift(u, u)\n  print *, u"),
    good_example: example!(shift, "real :: u(9), old(9)\n  read *, u\n  old = u\n  call shift(old, u)\n  print *, u"),
    ..CALL_RULE
};

pub(super) static ABSENT_OPTIONAL: Rule = Rule {
    code: "C005",
    name: "absent-optional",
    explanation: "\
**What it does.** Reports a call that omits an optional argument which the procedure then uses. It also reports
`present(a) .and. a > 0`, in which both operands may be evaluated, and a short branch that repeats `present(a)` but uses
only the optional argument `b`. A missing PRESENT test alone is not reported.

**Why it matters.** An absent argument is usually a null address, so the program crashes.",
    bad_example: Example::File(
        "subroutine show(a)\n  real, optional :: a\n  if (present(a) .and. a > 0) print *, a\nend\n",
    ),
    good_example: Example::File(
        "subroutine show(a)\n  real, optional :: a\n  if (.not. present(a)) return\n  if (a > 0) print *, a\nend\n",
    ),
    ..CALL_RULE
};
