//! The F rules, which concern the source text itself and apply to every analysis.

use super::{Example, Level, Rule};

/// All F rules, ordered by code.
pub const ALL: &[&Rule] = &[
    &STATEMENT_NOT_UNDERSTOOD,
    &UNREADABLE_FILE,
    &INCLUDE_NOT_FOUND,
    &MODULE_NOT_FOUND,
    &SOURCE_FORM_GUESSED,
    &UNBALANCED_CONSTRUCT,
    &UNUSED_ALLOW,
    &AMBIGUOUS_INCLUDE,
];

/// The rules about syntax. `lint` and `shapes` only count their findings in the coverage line, as all commands do for
/// missing modules and include files.
pub const SYNTAX: &[&Rule] = &[&STATEMENT_NOT_UNDERSTOOD, &SOURCE_FORM_GUESSED, &UNBALANCED_CONSTRUCT];

/// A correct loop, which is the corrected example of several rules.
pub const PLAIN_LOOP: &str = "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    b(i) = a(i) + a(i-1)
  end do
end subroutine
";

pub static STATEMENT_NOT_UNDERSTOOD: Rule = Rule {
    code: "F001",
    name: "statement-not-understood",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a statement that is neither standard Fortran nor a supported extension. The statement is
skipped, and the code around it is still analysed. If your compiler accepts the statement, please report it:
`camfort-rs debug statements FILE` shows how it was read.

**Why it matters.** Bugs in the statement cannot be found. A computation that may depend on the statement gets no
specification (the reason is `unparsed-statement-in-flow`).

**Options.** `lint` and `shapes` only count these statements, unless you select this rule. The finding is a note if
the statement probably fails to parse only because of its context, for example in a file that another file includes.
`guard` reports a statement that the old version did not have as an error.",
    bad_example: Example::File(
        "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    b(i) = a(i) +* a(i-1)
  end do
end subroutine
",
    ),
    good_example: Example::File(PLAIN_LOOP),
    ..Rule::DEFAULT
};

pub static UNREADABLE_FILE: Rule = Rule {
    code: "F002",
    name: "unreadable-file",
    level: Level::Error,
    explanation: "\
**What it does.** Reports a file or directory that is missing or cannot be read. The other files are still analysed.

**Why it matters.** The results are incomplete, so the exit status is 2.",
    bad_example: Example::CommandLine("$ camfort-rs infer no_such_file.f90\n"),
    good_example: Example::CommandLine("$ camfort-rs infer laplace.f90\n"),
    is_silenceable: false,
    ..Rule::DEFAULT
};

pub static INCLUDE_NOT_FOUND: Rule = Rule {
    code: "F003",
    name: "include-not-found",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports an INCLUDE line or `#include` directive whose file is not read. The file may be missing from
the include path and from the project, or it may include itself. A file is also refused if, after resolving symbolic
links, it is outside the input paths, the `-I` directories and the project. (The project is the nearest enclosing
directory with a `camfort.toml`, `fpm.toml` or `.git`.) Unless this rule is selected or configured, the summary at the
end of the run counts these files, and `-v` lists them as notes.

**Why it matters.** The declarations in the file are unknown, so its arrays may be mistaken for functions.

**Options.** Add the file's directory with `-I DIR`, or to `include-paths` in the configuration.",
    bad_example: Example::File(
        "\
subroutine step
  include 'no_such_file.inc'
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine step
  real :: a(10), b(10)
  common /fields/ a, b
end subroutine
",
    ),
    ..Rule::DEFAULT
};

pub static MODULE_NOT_FOUND: Rule = Rule {
    code: "F004",
    name: "module-not-found",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports a USE statement whose module is neither in the input files nor in their project. (The
project is the nearest enclosing directory with a `camfort.toml`, `fpm.toml` or `.git`.) It does not report the
modules of compilers and of well-known libraries. Unless this rule is selected or configured, the summary at the end
of the run counts the missing modules, and `-v` lists them as notes.

**Why it matters.** The module's declarations are unknown, so code and specifications that depend on them are not
checked.

**Options.** Add the module's file or directory to the command line. With `--isolated`, the rest of the project is
not searched.",
    bad_example: Example::File(
        "\
subroutine step
  use no_such_module
end subroutine
",
    ),
    good_example: Example::File(
        "\
module fields
  real :: a(10), b(10)
end module

subroutine step
  use fields
end subroutine
",
    ),
    ..Rule::DEFAULT
};

pub static SOURCE_FORM_GUESSED: Rule = Rule {
    code: "F005",
    name: "source-form-guessed",
    level: Level::Note,
    explanation: "\
**What it does.** Reports a file whose source form differs from the one that its extension suggests: fixed form for
`.f` or `.for`, free form for `.f90`. The file is read in the form that its contents suggest. The rule also reports a
fixed-form file whose statements continue beyond column 72, and that is read with longer lines. The finding is a
warning if `infer` would insert comments in the guessed form.

**Why it matters.** A compiler chooses the form by the extension, so it may read the file differently unless the
build passes a flag.

**Options.** `--form fixed` or `--form free` sets the form of all files. `--fixed-line-length` sets the line length.",
    bad_example: Example::File(
        "\
c     this text is in fixed form, its file ends in .f90
      subroutine step(a, b, n)
      integer n, i
      real a(n), b(n)
      do 10 i = 2, n
   10 b(i) = a(i-1)
      end
",
    ),
    good_example: Example::File(
        "\
! this text is in free form, its file ends in .f90
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    b(i) = a(i-1)
  end do
end subroutine
",
    ),
    ..Rule::DEFAULT
};

pub static UNBALANCED_CONSTRUCT: Rule = Rule {
    code: "F006",
    name: "unbalanced-construct",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports an END statement that is missing, is superfluous, or does not match the open construct.
The analysis continues with the most likely nesting.

**Why it matters.** Nearby loops may be analysed as longer or shorter than intended, which can cause false or missed
findings.

**Options.** `guard` reports a fault that the old version did not have as an error.",
    bad_example: Example::File(
        "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    b(i) = a(i-1)
end subroutine
",
    ),
    good_example: Example::File(PLAIN_LOOP),
    ..Rule::DEFAULT
};

pub static UNUSED_ALLOW: Rule = Rule {
    code: "F007",
    name: "unused-allow",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports an `allow` comment that suppresses nothing, or that names an unknown rule. A comment such
as `! camfort: allow(S012)` suppresses findings in the next statement and in the specifications of that statement.
At the end of a line, it applies to the statement on that line.

**Why it matters.** A leftover comment misleads readers, and would hide a new finding at the same place.",
    bad_example: Example::File(
        "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    ! camfort: allow(S012)
    != stencil readOnce, backward(depth=1, dim=1) :: a
    b(i) = a(i) + a(i-1)
  end do
end subroutine
",
    ),
    good_example: Example::File(
        "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    ! camfort: allow(S012)
    != stencil readOnce, backward(depth=1, dim=1) :: a
    b(i) = a(i)*a(i) + a(i-1)
  end do
end subroutine
",
    ),
    commands: &["check", "guard", "lint"],
    is_silenceable: false,
    needs_all_configurations: true,
    ..Rule::DEFAULT
};

pub static AMBIGUOUS_INCLUDE: Rule = Rule {
    code: "F008",
    name: "ambiguous-include",
    level: Level::Warning,
    explanation: "\
**What it does.** Reports an included file that is not on the include path, if the project has several files of that
name with different contents. The file that is nearest to the source file in the directory tree is used. Also
reports a template, such as `SIZE.template`, that is read because the included file has not been made yet.

**Why it matters.** If your build uses a different file, the analysis may see the wrong macros and declarations. The
values of the named constants in the file are treated as unknown, so faults that depend on them are not found.

**Options.** Name the right directory with `-I DIR`, or in `include-paths` in the configuration. If more than ten
include files have several versions, the findings are notes. The summary at the end of the run counts these files in
either case.",
    bad_example: Example::Sketch("$ ls config/*\nconfig/large/size.h  config/small/size.h\n$ camfort-rs lint\n"),
    good_example: Example::Sketch("$ camfort-rs lint -I config/small\n"),
    ..Rule::DEFAULT
};
