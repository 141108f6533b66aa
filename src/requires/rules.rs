//! The R rules and their explanations.

use camfort_diagnostics::{Example, Harm, Level, Rule};

/// All R rules, ordered by code.
pub(super) const ALL: &[&Rule] = &[&CALL_ALWAYS_FAILS, &NEVER_RETURNS];

/// The defaults of the R rules.
const REQUIREMENT_RULE: Rule = Rule { commands: &["requires"], ..Rule::DEFAULT };

pub static CALL_ALWAYS_FAILS: Rule = Rule {
    code: "R001",
    name: "call-always-fails",
    harm: Harm::Statement,
    commands: &["requires", "lint"],
    explanation: "\
**What it does.** Reports a call that stops the program whenever it is reached. In such a call, the assignments and
conditions before it contradict the procedure's requirements on its arguments, module variables or COMMON variables.
The rule does not report calls that are meant to stop:

- a conditional call to a subroutine that only checks and reports;
- a call that passes a message, and constants that make the callee stop, if the call is conditional or in an abort
  routine;
- a call to a subroutine that stops for every input, and any call inside a procedure that `fatal` names in the
  configuration.

The finding is a note if the call is conditional and the procedure takes a message, because the procedure may be an
error handler.

`requires` always reports this rule. `lint` and the language server report it only if it is selected, as in
`lint --select R`, or if the configuration gives it a level.

**Why it matters.** The program cannot get past this call. If the branch is rarely taken, tests may never show the
failure.",
    bad_example: Example::File(
        "\
subroutine start(n)
  integer, intent(out) :: n
  n = 0
  call reserve(n)
end subroutine
subroutine reserve(count)
  integer, intent(in) :: count
  if (count < 1) error stop 'count'
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine start(n)
  integer, intent(out) :: n
  n = 1
  call reserve(n)
end subroutine
subroutine reserve(count)
  integer, intent(in) :: count
  if (count < 1) error stop 'count'
end subroutine
",
    ),
    ..REQUIREMENT_RULE
};

pub(super) static NEVER_RETURNS: Rule = Rule {
    code: "R002",
    name: "never-returns",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a procedure that stops the program for every input, although it has a result, or changes
an argument or a non-local variable. It does not report a procedure whose purpose is to stop: one that `fatal` names
in the configuration, or one that stops on every path without computing a result first, such as an abort routine or
a stub. If the cause is a call inside the procedure, R001 is reported instead.

**Why it matters.** The procedure can never deliver its result. Either its checks contradict each other, or a RETURN
is missing before its error branch.",
    bad_example: Example::File(
        "\
subroutine half(n, m)
  integer, intent(in) :: n
  integer, intent(out) :: m
  if (n < 5) error stop 'too small'
  if (n > 3) error stop 'too large'
  m = n/2
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine half(n, m)
  integer, intent(in) :: n
  integer, intent(out) :: m
  if (n < 3) error stop 'too small'
  if (n > 5) error stop 'too large'
  m = n/2
end subroutine
",
    ),
    ..REQUIREMENT_RULE
};
