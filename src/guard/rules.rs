//! The rules G001 to G011 and G016, and their explanations. Each example is a pair of program versions.

use camfort_diagnostics::{Example, Level, Rule};

/// The rules of this crate that precede those of `--same-results`, ordered by code.
pub(crate) const ALL: &[&Rule] = &[
    &LAYOUT_CHANGED,
    &STALE_ARRAY_USE,
    &UNEXPLAINED_USE_CHANGE,
    &USE_NOT_COMPARED,
    &USE_FOLLOWS,
    &ARGUMENT_SHAPE_DIFFERS,
    &SPECIFICATION_OUT_OF_DATE,
    &READS_CHANGED,
    &RANGE_CHANGED,
    &FORMULA_CHANGED,
    &SPECIFICATION_REMOVED,
];
/// The rules of this crate that follow those of `--same-results`.
pub const LATER_RULES: &[&Rule] = &[&CHANGE_NOT_READ];

/// Builds the source of an example loop, given the array's declaration, the expression that reads the array, and
/// optional lines above the statement and below the loop.
macro_rules! step {
    ($declared:literal, $reads:literal) => {
        step!($declared, $reads, "", "")
    };
    ($declared:literal, $reads:literal, $above:literal, $below:literal) => {
        concat!(
            "subroutine step(temp, b, nx, ny, nz)\n",
            "  integer :: nx, ny, nz, i, j, k\n",
            "  real :: ",
            $declared,
            ", b(nx,ny)\n",
            "  do j = 1, ny\n",
            "    do i = 2, nx\n",
            $above,
            "      b(i,j) = ",
            $reads,
            "\n",
            "    end do\n",
            "  end do\n",
            $below,
            "end subroutine\n"
        )
    };
}

/// The old version of the example loop.
const OLD_LOOP: &str = step!("temp(nx,ny)", "temp(i,j) - temp(i-1,j)");

/// Builds the source of an example caller and callee, given the shapes of the actual and the dummy argument.
macro_rules! call {
    ($actual:literal, $dummy:literal, $element:literal) => {
        concat!(
            "subroutine run(t, nx, ny, nz)\n",
            "  integer :: nx, ny, nz\n",
            "  real :: t",
            $actual,
            "\n",
            "  call step(t, nx, ny, nz)\n",
            "end subroutine\n\n",
            "subroutine step(temp, nx, ny, nz)\n",
            "  integer :: nx, ny, nz\n",
            "  real :: temp",
            $dummy,
            "\n",
            "  temp",
            $element,
            " = 0\n",
            "end subroutine\n"
        )
    };
}

/// The example loop after a third dimension was added to the declaration and to all uses.
const UPDATED_LOOP: Example =
    Example::Versions { before: OLD_LOOP, after: step!("temp(nx,ny,nz)", "temp(i,j,1) - temp(i-1,j,1)") };

pub(crate) static LAYOUT_CHANGED: Rule = Rule {
    code: "G001",
    name: "layout-changed",
    level: Level::Note,
    explanation: "\
**What it does.** Reports an array whose layout has changed: its rank, the order of its dimensions, a bound, or the
kind of its declaration. Old dimensions are paired with new ones by their extents. If several extents are equal, the
pairing that fits most uses of the array is chosen.

**Why it matters.** Every use of the array must be updated to the new layout. The note itself is not a fault.

**Options.** By default, the arrays that need nothing share one line. `--verbose` describes each of them.",
    bad_example: UPDATED_LOOP,
    good_example: Example::Versions { before: OLD_LOOP, after: OLD_LOOP },
    commands: &["guard"],
    ..Rule::DEFAULT
};

pub(crate) static STALE_ARRAY_USE: Rule = Rule {
    code: "G002",
    name: "stale-array-use",
    level: Level::Error,
    explanation: "\
**What it does.** Reports a use of an array that was not updated when the array's layout changed. A subscript is
missing or is still in its old position, an intrinsic such as SIZE still has the old dimension number, or two operands
no longer conform. If the uses agree with each other, it reports the declaration or the loop header that does not fit
them. It also reports a procedure that still takes a variable from COMMON after that has moved to a module.

**Why it matters.** The use accesses the wrong element. Compilers catch a wrong rank if the declaration is visible,
but they do not catch swapped dimensions or shifted bounds.

**Options.** `--fix-code` rewrites the uses that were not edited, and the bounds of the arrays that must follow.
`--keep NAME` stops the change at an array. Each use that is left says why.",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("temp(nx,ny,nz)", "temp(i,j,1) - temp(i-1,j)") },
    good_example: UPDATED_LOOP,
    commands: &["guard"],
    ..Rule::DEFAULT
};

pub(crate) static UNEXPLAINED_USE_CHANGE: Rule = Rule {
    code: "G003",
    name: "unexplained-use-change",
    level: Level::Error,
    explanation: "\
**What it does.** Reports a use of an array that changed in a way that the change of layout does not explain. It now
reads or writes a different element.

**Why it matters.** In a refactoring, this is a mistake that changes the results. If the change is intended, make it
in a separate commit.

**Options.** `--same-results` withdraws the finding if its runs have tested the use, and give the same results.",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("temp(nx,ny,nz)", "temp(i,j,1) - temp(i+1,j,1)") },
    good_example: UPDATED_LOOP,
    commands: &["guard"],
    ..Rule::DEFAULT
};

/// G004, the review of a use.
pub static USE_NOT_COMPARED: Rule = Rule {
    code: "G004",
    name: "use-not-compared",
    level: Level::Warning,
    asks_for_review: true,
    explanation: "\
**What it does.** Reports a use that may depend on the old layout of its array, and cannot be compared with its old
version. For example, the order or number of its elements matters, it still goes by a lost bound, or a library gets the
array. It also reports each place that may be a use but cannot be resolved, and the uses that new elements or a lost
initial value may have left behind.

**Why it matters.** The use may be wrong until someone has reviewed it, so the exit status is 3.

**Options.** Edit the use so that it can be compared, or review it and accept it with `--write-baseline`. The uses with
one reason are merged for each array, changed width, or procedure without source; `--verbose` lists them all.",
    bad_example: Example::Versions {
        before: step!("temp(nx,ny)", "temp(i,j) - temp(i-1,j)", "", "  write (*,*) temp\n"),
        after: step!("temp(nx,ny,nz)", "temp(i,j,1) - temp(i-1,j,1)", "", "  write (*,*) temp\n"),
    },
    good_example: UPDATED_LOOP,
    commands: &["guard"],
    is_silenceable: false,
    ..Rule::DEFAULT
};

pub(crate) static USE_FOLLOWS: Rule = Rule {
    code: "G005",
    name: "use-follows",
    level: Level::Note,
    explanation: "\
**What it does.** Reports a use that was updated correctly for the new layout of its array.

**Why it matters.** This is not a fault. The list shows which uses were verified.

**Options.** These notes are shown only with `--verbose`.",
    bad_example: UPDATED_LOOP,
    good_example: Example::Versions { before: OLD_LOOP, after: OLD_LOOP },
    commands: &["guard"],
    ..Rule::DEFAULT
};

pub(crate) static ARGUMENT_SHAPE_DIFFERS: Rule = Rule {
    code: "G006",
    name: "argument-shape-differs",
    level: Level::Error,
    explanation: "\
**What it does.** Reports an actual argument that used to have the shape of its dummy argument and no longer does.
Only one of the two changed its layout, they changed in different ways, or the call passes the wrong bounds. If the
other array can follow, its declaration is reported. Also reports a section that is no longer contiguous, although its
address is used after the call, as by MPI_IRECV.

**Why it matters.** The procedure accesses the wrong elements. Without an explicit interface, the compiler cannot
detect this.

**Options.** `--fix-code` changes the array that was not updated, or passes the old section.",
    bad_example: Example::Versions {
        before: call!("(nx,ny)", "(nx,ny)", "(1,1)"),
        after: call!("(nx,ny,nz)", "(nx,ny)", "(1,1)"),
    },
    good_example: Example::Versions {
        before: call!("(nx,ny)", "(nx,ny)", "(1,1)"),
        after: call!("(nx,ny,nz)", "(nx,ny,nz)", "(1,1,1)"),
    },
    commands: &["guard"],
    ..Rule::DEFAULT
};

pub(crate) static SPECIFICATION_OUT_OF_DATE: Rule = Rule {
    code: "G007",
    name: "specification-out-of-date",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a specification, or a region variable that it uses, that still describes the old layout
although the code was updated.

**Why it matters.** The comment no longer describes the code, so `camfort-rs check` will reject it.

**Options.** `--fix` writes the new specification. The fix renumbers the dimensions in a region variable if that one
change corrects every specification that uses the variable, in any file. Otherwise it rewrites the affected
specifications without the variable. Region variables in included files, and comments above macros, are reported but
not edited.",
    bad_example: Example::Versions {
        before: step!(
            "temp(nx,ny)",
            "temp(i,j) - temp(i-1,j)",
            "      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: temp\n",
            ""
        ),
        after: step!(
            "temp(ny,nx)",
            "temp(j,i) - temp(j,i-1)",
            "      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: temp\n",
            ""
        ),
    },
    good_example: Example::Versions {
        before: step!(
            "temp(nx,ny)",
            "temp(i,j) - temp(i-1,j)",
            "      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: temp\n",
            ""
        ),
        after: step!(
            "temp(ny,nx)",
            "temp(j,i) - temp(j,i-1)",
            "      != stencil readOnce, pointed(along=2, dim=1)*backward(along=1, depth=1, dim=2) :: temp\n",
            ""
        ),
    },
    fix: Some("Renumber the dimensions"),
    commands: &["guard"],
    ..Rule::DEFAULT
};

/// Builds the source of the example loop as an array assignment, given its range in the second dimension.
macro_rules! sections {
    ($rows:literal) => {
        concat!(
            "subroutine step(temp, b, nx, ny, nz)\n  integer :: nx, ny, nz\n  real :: temp(nx,ny), b(nx,ny)\n",
            concat!("  b(2:nx,", $rows, ") = temp(2:nx,", $rows, ") - temp(1:nx-1,", $rows, ")\n"),
            "end subroutine\n"
        )
    };
}

pub(crate) static READS_CHANGED: Rule = Rule {
    code: "G008",
    name: "reads-changed",
    level: Level::Note,
    explanation: "\
**What it does.** Reports an assignment, a condition or a CALL that reads an array at other offsets than in the base
version, or reads another array in its place. Reads through scalars, associate names and functions count.

**Why it matters.** The change may be intended. In a refactoring it is usually a slip, and hard to see in the diff.

**Options.** This note is shown by default. `--same-results` omits it in a procedure that gives the same results.",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("temp(nx,ny)", "temp(i,j) - temp(i,j-1)") },
    good_example: Example::Versions { before: OLD_LOOP, after: sections!(":") },
    commands: &["guard"],
    is_silenceable: false,
    ..Rule::DEFAULT
};

pub(crate) static RANGE_CHANGED: Rule = Rule {
    code: "G009",
    name: "range-changed",
    explanation: "\
**What it does.** Reports an assignment that writes another range of elements than in the base version, or writes
another array. It also reports new bounds of an array, a new value of an argument that gives a callee its bounds, and a
new local array that is written for a smaller range than is read.

**Why it matters.** When loops are fused, split or ported, a statement easily gets the range of its neighbour. It then
misses a row, or overwrites a boundary.

**Options.** This note is shown by default. `--same-results` omits it in a procedure that gives the same results.",
    bad_example: Example::Versions { before: OLD_LOOP, after: sections!("1:nx") },
    ..READS_CHANGED
};

pub(crate) static FORMULA_CHANGED: Rule = Rule {
    code: "G010",
    name: "formula-changed",
    explanation: "\
**What it does.** Reports a statement that reads a neighbour, and computes another function of the same elements than
in the base version. It names the sign, number or scalar that differs, and the old and the new operator if there are
any. Order, factoring and temporaries do not count, nor does rounding. The rule needs no specification.

**Why it matters.** A sign or a factor is easily lost when a formula is rearranged or ported, and the result still looks
plausible.

**Options.** This note is shown by default. `--same-results` omits it in a procedure that gives the same results.",
    bad_example: Example::Versions { before: OLD_LOOP, after: step!("temp(nx,ny)", "temp(i,j) + temp(i-1,j)") },
    ..READS_CHANGED
};

pub(crate) static SPECIFICATION_REMOVED: Rule = Rule {
    code: "G011",
    name: "specification-removed",
    level: Level::Error,
    explanation: "\
**What it does.** Reports an assignment whose reads or formula changed, if the same change removes its specification of
an array that it still reads, and `infer` would write one.

**Why it matters.** `check` cannot object to a comment that is gone, so a slip would pass unseen. If both changes are
intended, accept the finding with `--write-baseline`.",
    bad_example: Example::Versions {
        before: step!("temp(nx,ny)", "temp(i,j) - temp(i-1,j)", "      != stencil diff(dim=1, at=-1/2) :: temp\n", ""),
        after: step!("temp(nx,ny)", "temp(i,j) + temp(i-1,j)"),
    },
    good_example: Example::Versions { before: OLD_LOOP, after: OLD_LOOP },
    commands: &["guard"],
    ..Rule::DEFAULT
};

pub(crate) static CHANGE_NOT_READ: Rule = Rule {
    code: "G016",
    name: "change-not-read",
    level: Level::Warning,
    asks_for_review: true,
    explanation: "\
**What it does.** Reports a changed statement that could not be read, or placed in a program unit. For example, it uses
a macro that is not defined, no configuration compiles it, or the MODULE statement of its file was not found.

**Why it matters.** No other rule has seen the change, so the exit status is 3 until someone has reviewed it.

**Options.** Supply the missing macro or header, or review the change and accept it with `--write-baseline`. With
`--same-results`, G015 takes the place of this rule.",
    bad_example: Example::Versions {
        before: step!("temp(nx,ny)", "temp(i,j)", "", "  EXCHANGE(b, 1)\n"),
        after: step!("temp(nx,ny)", "temp(i,j)", "", "  EXCHANGE(b, 2)\n"),
    },
    good_example: Example::Versions {
        before: step!("temp(nx,ny)", "temp(i,j)", "", "  call exchange(b, 1)\n"),
        after: step!("temp(nx,ny)", "temp(i,j)", "", "  call exchange(b, 2)\n"),
    },
    commands: &["guard"],
    is_silenceable: false,
    ..Rule::DEFAULT
};
