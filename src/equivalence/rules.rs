//! The rules G012 to G015 and their explanations. Each example is a pair of program versions.

use camfort_diagnostics::{Example, Level, Rule};

/// The rules of `--same-results`, ordered by code.
pub const RULES: &[&Rule] = &[&RESULTS_DIFFER, &EFFECTS_DIFFER, &ROUNDING_DIFFERS, &RESULTS_NOT_COMPARED];

/// Builds the source of an example loop, given the assigned value and an optional line below the loop.
macro_rules! step {
    ($value:literal $(, $below:literal)?) => {
        concat!(
            "subroutine step(temp, b, nx, ny, nz)\n",
            "  integer :: nx, ny, nz, i, j, k\n",
            "  real :: temp(nx,ny), b(nx,ny)\n",
            "  do j = 1, ny\n",
            "    do i = 2, nx\n",
            "      b(i,j) = ",
            $value,
            "\n",
            "    end do\n",
            "  end do\n",
            $($below,)?
            "end subroutine\n"
        )
    };
}

/// The old version of the example loop.
const OLD_LOOP: &str = step!("temp(i,j) - temp(i-1,j)");

/// The rule G012.
pub(crate) static RESULTS_DIFFER: Rule = Rule {
    code: "G012",
    name: "results-differ",
    level: Level::Error,
    explanation: "\
**What it does.** Runs the old and the new version of a changed procedure on the same invented inputs, and reports an
element that both assign but that gets another value. It marks the edit that causes this, and shows the old
statement. It also reports a fault that only the new version has, such as a subscript out of bounds, a race, a stale
read of device data or a missing wait. Another initial value of a variable, or another default of a component, is
reported without a run.

**Why it matters.** A reversed condition, a lost floor or a recurrence that became a section changes no layout and no
read, but changes the results.

**Options.** Needs `--same-results`. If the program never has the listed inputs, state their relation in the
configuration: `[guard] assume = [\"nzm == nz - 1\"]`.",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("temp(i,j) - abs(temp(i-1,j))") },
    good_example: Example::Versions { before: OLD_LOOP, after: step!("-temp(i-1,j) + temp(i,j)") },
    commands: &["guard"],
    options: &["--same-results"],
    is_silenceable: false,
    ..Rule::DEFAULT
};

pub(crate) static EFFECTS_DIFFER: Rule = Rule {
    code: "G013",
    name: "effects-differ",
    asks_for_review: true,
    explanation: "\
**What it does.** Reports a changed procedure that assigns other elements than before, passes other values to a
procedure that is not inlined, or reads, writes or stops differently. Other elements or bounds are an error. Other calls
or output are a warning, with the exit status 3.

**Why it matters.** A lost row is usually a slip. A new call or message may be harmless, but the runs cannot tell.

**Options.** Needs `--same-results`. Accept a harmless difference with `--write-baseline`.",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("temp(i,j) - temp(i-1,j)", "  b(1,1) = 0\n") },
    ..RESULTS_DIFFER
};

pub(crate) static ROUNDING_DIFFERS: Rule = Rule {
    code: "G014",
    name: "rounding-differs",
    explanation: "\
**What it does.** Reports a changed procedure whose results are the same in exact arithmetic, but not in floating
point. It marks the first expression whose bits differ, or the clause of a new parallel sum.

**Why it matters.** A chaotic model amplifies the last bit, so its regression tests and restarts no longer reproduce.

**Options.** Needs `--same-results`. With `--same-results=algebraic`, such procedures are only counted, unless a value
has fewer digits than before (G015).",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("3*(temp(i,j)/3 - temp(i-1,j)/3)") },
    ..RESULTS_DIFFER
};

pub(crate) static RESULTS_NOT_COMPARED: Rule = Rule {
    code: "G015",
    name: "results-not-compared",
    level: Level::Warning,
    asks_for_review: true,
    explanation: "\
**What it does.** Reports a changed procedure in which the runs found no credible difference, but were not a full
test. It gives the reason: a missing module, a feature that the interpreter lacks, a change that had no effect on an
output, a difference for inputs that the program may never have, a narrower kind, a removed transfer, or an exhausted
budget. It also reports any other changed line that nothing has tested, such as a binding, an attribute or a template.

**Why it matters.** Such a procedure needs another test, or a careful reading, so the exit status is 3.

**Options.** Needs `--same-results`. Once you have tested the procedure in another way, accept the finding with
`--write-baseline`. To accept all such procedures, use `--ignore G015`.",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("temp(i,j) - temp(i-1,j)", "  sync all\n") },
    ..RESULTS_DIFFER
};
