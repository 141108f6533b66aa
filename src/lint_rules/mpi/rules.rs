//! The M rules, their explanations, and the reasons that lower their findings.

use camfort_diagnostics::{Example, Harm, Level, Rule};

/// All M rules, ordered by code.
pub const RULES: &[&Rule] = &[&MPI_DATATYPE, &MPI_COUNT, &NOT_BROADCAST];

const MPI_RULE: Rule = Rule { level: Level::Warning, harm: Harm::Statement, commands: &["lint"], ..Rule::DEFAULT };

/// Builds an example from the first lines of a subroutine, and the first arguments of each broadcast that follows.
macro_rules! example {
    ($lines:literal, $($message:literal),+) => {
        Example::File(concat!(
            "subroutine share(rank)\n  use mpi\n  integer :: rank, ierr\n  save\n  ", $lines,
            $("\n  call mpi_bcast(", $message, ", 0, mpi_comm_world, ierr)",)+ "\nend subroutine\n"
        ))
    };
}

pub(super) static MPI_DATATYPE: Rule = Rule {
    code: "M001",
    name: "mpi-datatype",
    explanation: "\
**What it does.** Reports a buffer whose type or kind differs from its predefined MPI datatype, also through wrappers.
A datatype in a variable is reported if none of its values fits. A default kind matches every size, because compiler
options can change it. Another type of the same size is a note, unless a reduction computes with it.

**Why it matters.** MPI transfers only a part of the data, or overwrites the memory after the buffer.",
    bad_example: example!("integer :: x", "x, 1, mpi_double_precision"),
    good_example: example!("integer :: x", "x, 1, mpi_integer"),
    ..MPI_RULE
};

pub(super) static MPI_COUNT: Rule = Rule {
    code: "M002",
    name: "mpi-count",
    explanation: "\
**What it does.** Reports a string that is sent or broadcast with a constant count below its length, also through
wrappers. To send a part on purpose, pass a substring.

**Why it matters.** The count is in characters, so the other ranks receive only the start of a long value.",
    bad_example: example!("character(120) :: x", "x, 64, mpi_character"),
    good_example: example!("character(120) :: x", "x, len(x), mpi_character"),
    ..MPI_RULE
};

pub(super) static NOT_BROADCAST: Rule = Rule {
    code: "M003",
    name: "not-broadcast",
    explanation: "\
**What it does.** Reports a namelist variable that one rank reads and all ranks use, if the program broadcasts other
variables of the group but never this one. It follows calls. Printing the variable, or computing a value that is then
broadcast, is not a use. A test for one rank is recognised by MPI_COMM_RANK or by names such as `myid` and `masterproc`.

**Why it matters.** The other ranks keep the default, so they compute with another setting, or wait forever.",
    bad_example: example!("real :: x(9)\n  namelist /run/ n, x\n  if (rank == 0) read (5, run)", "x, n, mpi_real"),
    good_example: example!(
        "real :: x(9)\n  namelist /run/ n, x\n  if (rank == 0) read (5, run)",
        "n, 1, mpi_integer",
        "x, n, mpi_real"
    ),
    ..MPI_RULE
};

camfort_diagnostics::reasons! {
    /// A reason why a datatype or count that does not match its buffer may still transfer the right bytes.
    pub(super) enum MpiReason {
        EqualSizes => Note: "Both types have the same size by default, so the bytes arrive unchanged",
        RawStorage => Note: "The buffer may be storage for another type, or the count may make up for the size",
        PartInUse => Note: "An earlier call passes the same string and count, so only this part may be in use",
    }
}
