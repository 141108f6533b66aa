//! The rule M001, its explanation, and the reasons that lower its findings.

use camfort_diagnostics::{Example, Harm, Level, Rule};

/// All M rules.
pub const RULES: &[&Rule] = &[&MPI_DATATYPE];

/// Builds an example that broadcasts an integer with the given datatype.
macro_rules! example {
    ($datatype:literal) => {
        Example::File(concat!(
            "subroutine share(x)\n  use mpi\n  integer :: x, ierr\n  call mpi_bcast(x, 1, ",
            $datatype,
            ", 0, mpi_comm_world, ierr)\nend subroutine\n"
        ))
    };
}

pub(super) static MPI_DATATYPE: Rule = Rule {
    code: "M001",
    name: "mpi-datatype",
    level: Level::Warning,
    harm: Harm::Statement,
    commands: &["lint"],
    explanation: "\
**What it does.** Reports a buffer whose type or kind differs from its predefined MPI datatype, also through wrappers.
A datatype in a variable is reported if none of its values fits. A default kind matches every size, because compiler
options can change it. Another type of the same size is a note, unless a reduction computes with it.

**Why it matters.** MPI transfers only a part of the data, or overwrites the memory after the buffer.",
    bad_example: example!("mpi_double_precision"),
    good_example: example!("mpi_integer"),
    ..Rule::DEFAULT
};

camfort_diagnostics::reasons! {
    /// A reason why a datatype that does not match its buffer may still transfer the right bytes.
    pub(super) enum MpiReason {
        EqualSizes => Note: "Both types have the same size by default, so the bytes arrive unchanged",
        RawStorage => Note: "The buffer may be storage for another type, or the count may make up for the size",
    }
}
